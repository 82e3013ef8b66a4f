//! The Redis clients that send the requests of a counterexample to the nodes.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};

/// The message of `redis-cli` after the node has closed the connection.
const CLOSED: &str = "Error: Server closed the connection";

/// A connection with one command in flight.
pub(super) struct Call {
    stream: TcpStream,
    bytes: Vec<u8>,
}

impl Call {
    pub(super) fn connect(address: SocketAddr) -> io::Result<Self> {
        let stream = TcpStream::connect(address)?;
        stream.set_nonblocking(true)?;
        Ok(Self { stream, bytes: Vec::new() })
    }

    pub(super) fn send(&mut self, command: &[String]) -> io::Result<()> {
        let mut text = format!("*{}\r\n", command.len());
        command.iter().for_each(|word| text += &format!("${}\r\n{word}\r\n", word.len()));
        self.stream.write_all(text.as_bytes())
    }

    /// The answer as `redis-cli` prints it, if it has arrived.
    pub(super) fn answer(&mut self) -> Option<String> {
        let mut chunk = [0; 4_096];
        loop {
            match self.stream.read(&mut chunk) {
                Ok(0) => return Some(CLOSED.to_owned()),
                Ok(length) => self.bytes.extend_from_slice(&chunk[..length]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => break,
            }
        }
        let text = String::from_utf8_lossy(&self.bytes).into_owned();
        let (shown, rest) = shown(&text)?;
        self.bytes = rest.as_bytes().to_vec();
        Some(shown)
    }
}

/// The first response in `text` as `redis-cli` prints it, and the rest of the text. `None` if the
/// response is incomplete.
fn shown(text: &str) -> Option<(String, &str)> {
    let (line, rest) = text.split_once("\r\n")?;
    let (kind, line) = line.split_at_checked(1)?;
    match (kind, line) {
        ("+", _) => Some((line.to_owned(), rest)),
        ("-", _) => Some((format!("(error) {line}"), rest)),
        (":", _) => Some((format!("(integer) {line}"), rest)),
        ("$" | "*", "-1") => Some(("(nil)".to_owned(), rest)),
        ("$", _) => {
            let length: usize = line.parse().ok()?;
            let value = rest.get(..length)?;
            Some((format!("{value:?}"), rest[length..].strip_prefix("\r\n")?))
        }
        ("*", "0") => Some(("(empty array)".to_owned(), rest)),
        ("*", _) => {
            let (mut rest, mut items) = (rest, Vec::new());
            for number in 1..=line.parse().ok()? {
                let (item, after): (String, _) = shown(rest)?;
                items.push(format!("{number}) {item}"));
                rest = after;
            }
            Some((items.join("  "), rest))
        }
        (_, _) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_are_shown_as_redis_cli_shows_them_and_only_once_they_are_whole() {
        for (text, expected) in [
            ("+OK\r\n", "OK"),
            ("-ERR no\r\n", "(error) ERR no"),
            (":7\r\n", "(integer) 7"),
            ("$-1\r\n", "(nil)"),
            ("$3\r\nred\r\n", "\"red\""),
            ("*2\r\n$1\r\na\r\n$1\r\nb\r\n", "1) \"a\"  2) \"b\""),
        ] {
            assert_eq!(shown(text), Some((expected.to_owned(), "")));
            assert_eq!(shown(&text[..text.len() - 2]), None, "{text}");
        }
    }
}
