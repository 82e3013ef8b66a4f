//! The relay that acts as the network between the replicas. It holds each datagram until the
//! counterexample delivers it, and drops the others. Once the network heals, it forwards all
//! datagrams.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};

const LONGEST_DATAGRAM: usize = 65_536;

/// The UDP addresses of a replica.
#[derive(Clone, Copy)]
pub(super) struct Ends {
    /// For other replicas.
    pub(super) peers: SocketAddr,
    /// For clients, and for replicas that forward requests.
    pub(super) client: SocketAddr,
}

pub(super) struct Relay {
    links: Vec<Link>,
    is_healed: bool,
}

/// The link from one replica to another.
struct Link {
    from: usize,
    to: usize,
    messages: UdpSocket,
    requests: UdpSocket,
    /// The addresses of both replicas.
    ends: (Ends, Ends),
    waiting: Vec<Datagram>,
}

struct Datagram {
    /// The step of the trace that sent it.
    sent: usize,
    bytes: Vec<u8>,
    has_passed: bool,
}

/// The result of a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Passed {
    /// The message was forwarded.
    Now,
    /// The message was in an earlier datagram, which carries all messages of a step to one replica.
    Before,
    /// The message was not sent yet.
    Nothing,
}

impl Relay {
    /// The links between replicas with the addresses `ends`.
    pub(super) fn new(ends: &[Ends]) -> io::Result<Self> {
        let mut links = Vec::new();
        let socket = || {
            let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
            socket.set_nonblocking(true)?;
            io::Result::Ok(socket)
        };
        for (from, source) in ends.iter().enumerate() {
            for (to, target) in ends.iter().enumerate().filter(|(to, _)| *to != from) {
                let (messages, requests) = (socket()?, socket()?);
                let (ends, waiting) = ((*source, *target), Vec::new());
                links.push(Link { from, to, messages, requests, ends, waiting });
            }
        }
        Ok(Self { links, is_healed: false })
    }

    /// The addresses at which replica `from` reaches replica `to`.
    pub(super) fn ends(&self, from: usize, to: usize) -> io::Result<Option<Ends>> {
        let Some(link) = self.links.iter().find(|link| (link.from, link.to) == (from, to)) else {
            return Ok(None);
        };
        let (peers, client) = (link.messages.local_addr()?, link.requests.local_addr()?);
        Ok(Some(Ends { peers, client }))
    }

    /// Receives datagrams, which step `now` of the trace has sent.
    pub(super) fn listen(&mut self, now: usize) {
        let mut buffer = vec![0; LONGEST_DATAGRAM];
        for link in &mut self.links {
            while let Ok((length, _)) = link.messages.recv_from(&mut buffer) {
                let bytes = &buffer[..length];
                if self.is_healed {
                    link.pass(bytes);
                } else {
                    let bytes = bytes.to_vec();
                    link.waiting.push(Datagram { sent: now, bytes, has_passed: false });
                }
            }
            while let Ok((length, source)) = link.requests.recv_from(&mut buffer) {
                let (asking, asked) = (link.ends.0.client, link.ends.1.client);
                let to = if source == asked { asking } else { asked };
                // In a trace, replicas forward no requests.
                if self.is_healed {
                    // ignored: datagrams may be lost.
                    let _ = link.requests.send_to(&buffer[..length], to);
                }
            }
        }
    }

    /// Delivers the message that replica `from` sent to replica `to` in step `sent`.
    pub(super) fn deliver(&mut self, from: usize, to: usize, sent: usize) -> Passed {
        let mut links = self.links.iter_mut();
        let Some(link) = links.find(|link| (link.from, link.to) == (from, to)) else {
            return Passed::Nothing;
        };
        let of_step = |datagram: &&mut Datagram| datagram.sent == sent;
        let mut passed = Passed::Nothing;
        let mut bytes = None;
        for datagram in link.waiting.iter_mut().filter(of_step) {
            if !datagram.has_passed {
                datagram.has_passed = true;
                bytes = Some(datagram.bytes.clone());
                break;
            }
            passed = Passed::Before;
        }
        let Some(bytes) = bytes else { return passed };
        link.pass(&bytes);
        Passed::Now
    }

    /// Forwards all datagrams from now on. The held ones are lost.
    pub(super) fn heal(&mut self) {
        self.is_healed = true;
    }
}

impl Link {
    fn pass(&self, bytes: &[u8]) {
        // ignored: datagrams may be lost.
        let _ = self.messages.send_to(bytes, self.ends.1.peers);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::uninterrupted::uninterrupted;

    #[test]
    fn a_datagram_passes_when_its_step_is_delivered_and_everything_once_the_network_has_healed() {
        let socket = || UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).expect("there are ports");
        let sockets = [socket(), socket()];
        let ends = sockets.each_ref().map(|socket| {
            let peers = socket.local_addr().expect("it is bound");
            Ends { peers, client: peers }
        });
        let [from, to] = &sockets;
        to.set_read_timeout(Some(Duration::from_secs(10))).expect("it is no zero");
        let mut relay = Relay::new(&ends).expect("there are ports");
        let way = relay.ends(0, 1).expect("it is bound").expect("there is a way").peers;
        let mut received = [0; 8];
        for step in [1, 2, 3] {
            from.send_to(&[step], way).expect("loopback takes it");
            while relay.links[0].waiting.len() < usize::from(step) {
                relay.listen(step.into());
            }
        }
        assert_eq!(relay.deliver(0, 1, 4), Passed::Nothing);
        assert_eq!(relay.deliver(0, 1, 2), Passed::Now);
        assert_eq!(relay.deliver(0, 1, 2), Passed::Before);
        assert_eq!(uninterrupted(|| to.recv(&mut received)).expect("it was delivered"), 1);
        assert_eq!(received[0], 2);
        relay.heal();
        from.send_to(&[9], way).expect("loopback takes it");
        to.set_read_timeout(Some(Duration::from_millis(1))).expect("it is no zero");
        while to.recv(&mut received).is_err() {
            relay.listen(5);
        }
        assert_eq!(received[0], 9, "the others are lost");
    }
}
