//! A network with delays, for nodes on one machine.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::mpsc::channel;
use std::sync::{Arc, Weak};
use std::thread;
use std::time::{Duration, Instant};

use socket2::SockRef;

use crate::systems::Network;

/// The threads that delay datagrams. They end when this is dropped.
pub(crate) struct Relays {
    /// The round trip between two nodes, in milliseconds.
    round_trip: fn([usize; 2]) -> u64,
    is_used: Arc<()>,
}

impl Relays {
    pub(crate) fn new(round_trip: fn([usize; 2]) -> u64) -> Self {
        Self { round_trip, is_used: Arc::default() }
    }
}

impl Network for Relays {
    fn route(&self, nodes: [usize; 2], [own, other]: [SocketAddr; 2]) -> io::Result<SocketAddr> {
        let delay = Duration::from_millis((self.round_trip)(nodes)) / 2;
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        SockRef::from(&socket).set_recv_buffer_size(4 << 20)?;
        socket.set_read_timeout(Some(Duration::from_millis(100)))?;
        let (address, sending, is_used) =
            (socket.local_addr()?, socket.try_clone()?, Arc::downgrade(&self.is_used));
        let (delayed, due) = channel::<(Instant, Vec<u8>, SocketAddr)>();
        thread::spawn(move || {
            let mut buffer = vec![0; 1 << 16];
            while Weak::strong_count(&is_used) > 0 {
                if let Ok((length, source)) = socket.recv_from(&mut buffer) {
                    // A reply takes the way of its request back.
                    let to = if source == other { own } else { other };
                    let _ = delayed.send((Instant::now() + delay, buffer[..length].to_vec(), to));
                }
            }
        });
        thread::spawn(move || {
            for (at, bytes, to) in due {
                thread::sleep(at.saturating_duration_since(Instant::now()));
                // Ignored: datagrams may be lost.
                let _ = sending.send_to(&bytes, to);
            }
        });
        Ok(address)
    }
}
