//! Passes a series of datagrams to the kernel in one system call, and takes it in one.
//!
//! A *train* is a series of datagrams to one address, of which all but the last have the same
//! length, like the pieces of a long message. Linux takes a train through most of its network stack
//! as one packet (`UDP_SEGMENT` and `UDP_GRO`). The network carries the same datagrams as without.

use std::io;
use std::net::SocketAddr;

use mio::net::UdpSocket;

/// Shorter datagrams begin no train, so that a vote or a short update leaves at once.
const SHORTEST: usize = 1_000;

/// The limits of a train, which are below those of Linux.
const MOST_DATAGRAMS: usize = 48;
const MOST_BYTES: usize = 60_000;

/// The longest train or datagram that can arrive.
const LONGEST: usize = 65_536;

/// Datagrams that wait for further ones.
pub(super) struct Leaving {
    /// The most datagrams in a train.
    most: usize,
    bytes: Vec<u8>,
    /// Their address and the length of each, if there are any.
    kind: Option<(SocketAddr, usize)>,
}

impl Leaving {
    pub(super) fn at(socket: &UdpSocket) -> Self {
        let most = if kernel::sends_trains(socket) { MOST_DATAGRAMS } else { 1 };
        Self { most, bytes: Vec::new(), kind: None }
    }

    /// Adds a datagram. `alone` sends one that goes in no train, and deals with its errors.
    pub(super) fn add(
        &mut self,
        socket: &UdpSocket,
        (to, datagram): (SocketAddr, &[u8]),
        mut alone: impl FnMut(SocketAddr, &[u8]),
    ) {
        let fits = |(address, length): (SocketAddr, usize)| {
            address == to
                && datagram.len() <= length
                && self.bytes.len() + datagram.len() <= MOST_BYTES.min(self.most * length)
        };
        if !self.kind.is_some_and(fits) {
            self.flush(socket, &mut alone);
        }
        let (_, length) = *self.kind.get_or_insert((to, datagram.len()));
        self.bytes.extend_from_slice(datagram);
        if datagram.len() < length.max(SHORTEST) {
            self.flush(socket, alone);
        }
    }

    /// Sends the datagrams that wait. A kernel refuses a train if its datagrams would have to be
    /// fragmented, for example, or if the socket's buffer is full. They then leave one by one.
    pub(super) fn flush(&mut self, socket: &UdpSocket, mut alone: impl FnMut(SocketAddr, &[u8])) {
        let Some((to, length)) = self.kind.take() else { return };
        if self.bytes.len() == length || kernel::send(socket, &self.bytes, length, to).is_err() {
            self.bytes.chunks(length.max(1)).for_each(|datagram| alone(to, datagram));
        }
        self.bytes.clear();
    }
}

/// The train that has arrived last.
pub(super) struct Arriving {
    bytes: Vec<u8>,
    /// The part of `bytes` that was not taken yet, and the length of its datagrams.
    left: std::ops::Range<usize>,
    length: usize,
}

impl Arriving {
    pub(super) fn at(socket: &UdpSocket) -> Self {
        kernel::accept_trains(socket);
        Self { bytes: vec![0; LONGEST], left: 0..0, length: 0 }
    }

    /// The next datagram.
    pub(super) fn next(&mut self, socket: &UdpSocket) -> io::Result<&[u8]> {
        if self.left.is_empty() {
            let (all, each) = kernel::receive(socket, &mut self.bytes)?;
            (self.left, self.length) = (0..all, each.filter(|it| *it > 0).unwrap_or(all));
        }
        let start = self.left.start;
        self.left.start = self.left.end.min(start + self.length);
        Ok(&self.bytes[start..self.left.start])
    }
}

#[cfg(target_os = "linux")]
mod kernel {
    use std::io::{self, IoSlice, IoSliceMut};
    use std::net::SocketAddr;
    use std::os::fd::AsRawFd;

    use mio::net::UdpSocket;
    use nix::sys::socket::{
        ControlMessage, ControlMessageOwned, MsgFlags, SockaddrStorage, getsockopt, recvmsg,
        sendmsg, setsockopt, sockopt,
    };

    pub(super) fn send(
        socket: &UdpSocket,
        all: &[u8],
        each: usize,
        to: SocketAddr,
    ) -> io::Result<usize> {
        let (each, to) = (each as u16, SockaddrStorage::from(to));
        let (all, control) = ([IoSlice::new(all)], [ControlMessage::UdpGsoSegments(&each)]);
        Ok(sendmsg(socket.as_raw_fd(), &all, &control, MsgFlags::empty(), Some(&to))?)
    }

    /// Before version 4.18, Linux would send a whole train as one datagram.
    pub(super) fn sends_trains(socket: &UdpSocket) -> bool {
        getsockopt(socket, sockopt::UdpGsoSegment).is_ok()
    }

    pub(super) fn accept_trains(socket: &UdpSocket) {
        // Without it, datagrams arrive one by one.
        let _ = setsockopt(socket, sockopt::UdpGroSegment, &true);
    }

    /// Returns the length of what has arrived, and that of each datagram if it is a train.
    pub(super) fn receive(
        socket: &UdpSocket,
        into: &mut [u8],
    ) -> io::Result<(usize, Option<usize>)> {
        let (into, mut control) = (&mut [IoSliceMut::new(into)], nix::cmsg_space!(i32));
        let got = recvmsg::<()>(socket.as_raw_fd(), into, Some(&mut control), MsgFlags::empty())?;
        let each = got.cmsgs()?.find_map(|it| {
            let ControlMessageOwned::UdpGroSegments(each) = it else { return None };
            usize::try_from(each).ok()
        });
        Ok((got.bytes, each))
    }
}

#[cfg(not(target_os = "linux"))]
mod kernel {
    use super::{SocketAddr, UdpSocket, io};

    pub(super) fn send(_: &UdpSocket, _: &[u8], _: usize, _: SocketAddr) -> io::Result<usize> {
        Err(io::ErrorKind::Unsupported.into())
    }

    pub(super) const fn sends_trains(_: &UdpSocket) -> bool {
        false
    }

    pub(super) const fn accept_trains(_: &UdpSocket) {}

    pub(super) fn receive(
        socket: &UdpSocket,
        into: &mut [u8],
    ) -> io::Result<(usize, Option<usize>)> {
        Ok((socket.recv(into)?, None))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::socket_buffer::make_room;

    fn bound() -> UdpSocket {
        let socket = UdpSocket::bind(([127, 0, 0, 1], 0).into()).expect("some port is free");
        make_room(&socket);
        socket
    }

    /// Sends datagrams to two receivers, of which only the first accepts trains. Returns how many
    /// have left alone.
    fn assert_arrive(datagrams: &[(usize, usize)]) -> usize {
        let (sender, receivers) = (bound(), [bound(), bound()]);
        let (mut leaving, mut arriving) = (Leaving::at(&sender), Arriving::at(&receivers[0]));
        let mut count = 0;
        let mut alone = |to, datagram: &[u8]| {
            count += 1;
            sender.send_to(datagram, to).expect("there is room");
        };
        for (index, (to, length)) in datagrams.iter().enumerate() {
            let to = receivers[*to].local_addr().expect("it is bound");
            leaving.add(&sender, (to, &vec![index as u8; *length]), &mut alone);
        }
        leaving.flush(&sender, alone);
        let mut buffer = vec![0; LONGEST];
        for (index, (to, length)) in datagrams.iter().enumerate() {
            let mut next = || match to {
                0 => arriving.next(&receivers[0]).map(<[u8]>::to_vec),
                _ => receivers[1].recv(&mut buffer).map(|length| buffer[..length].to_vec()),
            };
            let mut wait = || next().inspect_err(|_| std::thread::yield_now()).ok();
            assert_eq!((0..1_000_000).find_map(|_| wait()), Some(vec![index as u8; *length]));
        }
        count
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn the_pieces_of_a_long_message_leave_in_trains() {
        let pieces = [vec![(0, 1_200); 60], vec![(0, 300), (0, 300)]].concat();
        assert_eq!(assert_arrive(&pieces), 1);
    }

    proptest! {
        #[test]
        fn datagrams_arrive_as_they_were_sent(
            runs in prop::collection::vec(
                (0..2_usize, prop::sample::select(vec![1, 999, 1_000, 1_199, 1_200, 9_000]), 1..4_usize),
                0..6,
            )
        ) {
            let all = runs.iter().flat_map(|(to, length, count)| vec![(*to, *length); *count]);
            assert_arrive(&Vec::from_iter(all));
        }
    }
}
