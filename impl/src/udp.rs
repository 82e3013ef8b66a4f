//! Sends datagrams so that a dead host cannot hold up those to other hosts.

use std::collections::btree_map::{BTreeMap, Entry};
use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Mutex, PoisonError};

use mio::net::UdpSocket;

/// One for each replica of the largest cluster.
const MOST_SPARES: usize = 16;

/// A socket that does not block.
///
/// Linux keeps datagrams for a host that answers no ARP request in the sender's buffer for seconds.
/// While that buffer is full, each host gets its datagrams from a spare socket of its own. Their
/// source port differs, but replicas know each other by their keys.
pub(crate) struct Udp {
    pub(crate) socket: UdpSocket,
    spares: Mutex<BTreeMap<IpAddr, UdpSocket>>,
}

impl Udp {
    pub(crate) fn new(socket: UdpSocket) -> Self {
        Self { socket, spares: Mutex::default() }
    }

    pub(crate) fn send(&self, datagram: &[u8], to: SocketAddr) -> io::Result<usize> {
        match self.socket.send_to(datagram, to) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            sent => return sent,
        }
        let mut spares = self.spares.lock().unwrap_or_else(PoisonError::into_inner);
        if spares.len() == MOST_SPARES && !spares.contains_key(&to.ip()) {
            spares.pop_first();
        }
        let spare = match spares.entry(to.ip()) {
            Entry::Occupied(spare) => spare.into_mut(),
            Entry::Vacant(place) => {
                let mut own = self.socket.local_addr()?;
                own.set_port(0);
                place.insert(UdpSocket::bind(own)?)
            }
        };
        spare.send_to(datagram, to)
    }
}
