//! Free ports for nodes of tests.

use std::net::{IpAddr, TcpListener, UdpSocket};
use std::sync::atomic::{AtomicU16, Ordering};

/// A free port below the range for outgoing connections: so it is still free when a node binds it,
/// also after a restart.
pub(crate) fn free_port(ip: IpAddr) -> u16 {
    static CHOSEN: AtomicU16 = AtomicU16::new(0);
    // Processes that start one after another use different ranges. Those of demos begin at 22,000.
    let first = 10_000 + 20 * (std::process::id() % 500) as u16;
    let mut ports = (0..2_000).map(|_| first + CHOSEN.fetch_add(1, Ordering::Relaxed) % 2_000);
    let is_free =
        |port: &u16| UdpSocket::bind((ip, *port)).is_ok() && TcpListener::bind((ip, *port)).is_ok();
    ports.find(is_free).expect("there are free ports")
}
