//! Buffers encoded responses until the client's socket can accept them.

use std::collections::VecDeque;

use super::encode::{END, Response, Version, begin_array, begin_bulk};

/// The length from which a piece takes no further bytes, and from which a value is a piece of its
/// own.
const PIECE: usize = 64 << 10;

/// A queue of bytes, in pieces. It takes little more memory than its length: long values are moved
/// into it, and each piece is freed once it is sent.
#[derive(Default)]
pub(crate) struct Output {
    pieces: VecDeque<Vec<u8>>,
    /// The sent part of the first piece.
    sent: usize,
    unsent: usize,
}

impl Output {
    /// The number of bytes that are not sent.
    pub(crate) const fn len(&self) -> usize {
        self.unsent
    }

    /// Appends the bytes of [`Response::encode`].
    pub(crate) fn push(&mut self, response: Response, version: Version) {
        match response {
            Response::Array(items) => {
                self.append(|out| begin_array(items.len(), out));
                items.into_iter().for_each(|item| self.push(item, version));
            }
            Response::Bulk(bytes) if bytes.len() >= PIECE => {
                self.append(|out| begin_bulk(bytes.len(), out));
                self.unsent += bytes.len();
                self.pieces.push_back(bytes);
                self.append(|out| out.extend_from_slice(END));
            }
            short => self.append(|out| short.encode(version, out)),
        }
    }

    fn append(&mut self, write: impl FnOnce(&mut Vec<u8>)) {
        let mut last = self.pieces.pop_back_if(|last| last.len() < PIECE).unwrap_or_default();
        let before = last.len();
        write(&mut last);
        self.unsent += last.len() - before;
        if last.len() >= PIECE {
            last.shrink_to_fit();
        }
        self.pieces.push_back(last);
    }

    /// The bytes to send next. They are empty only if the queue is.
    pub(crate) fn front(&self) -> &[u8] {
        self.pieces.front().map_or(&[], |first| &first[self.sent..])
    }

    /// Removes the first `length` bytes of the [front](Self::front).
    pub(crate) fn advance(&mut self, length: usize) {
        (self.sent, self.unsent) = (self.sent + length, self.unsent - length);
        if self.pieces.pop_front_if(|first| first.len() == self.sent).is_some() {
            self.sent = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mixed() -> Response {
        let value = |length: usize| Response::Bulk((0..length).map(|at| at as u8).collect());
        let many = Response::Array(vec![value(1_000); 500]);
        Response::Array(vec![value(PIECE), value(1 << 20), Response::Nil, many, value(PIECE - 1)])
    }

    #[test]
    fn the_bytes_are_those_of_the_encoding_however_the_socket_takes_them() {
        for at_once in [7, 50_000, usize::MAX] {
            let (mut output, mut expected, mut sent) = (Output::default(), Vec::new(), Vec::new());
            for response in [Response::OK, mixed(), Response::Nil, mixed()] {
                response.encode(Version::Three, &mut expected);
                output.push(response, Version::Three);
                while output.len() > 3 {
                    let length = at_once.min(output.front().len());
                    sent.extend_from_slice(&output.front()[..length]);
                    output.advance(length);
                    assert_eq!(output.len(), expected.len() - sent.len());
                }
            }
            sent.extend_from_slice(output.front());
            assert!(sent == expected, "{at_once} bytes at once");
        }
    }

    #[test]
    fn memory_follows_the_unsent_bytes() {
        let mut output = Output::default();
        (0..20).for_each(|_| output.push(mixed(), Version::Two));
        while output.len() > 0 {
            let taken: usize = output.pieces.iter().map(Vec::capacity).sum();
            assert!(taken < output.len() + PIECE, "{taken} for {}", output.len());
            output.advance(output.front().len());
        }
        assert!(output.pieces.is_empty());
    }
}
