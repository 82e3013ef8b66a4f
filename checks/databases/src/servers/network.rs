//! A network for database servers that are all configured with the same list of member addresses.
//! The network can cut any server off from the others.

use std::fs;
use std::io;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use super::machine::{Machine, until};
use super::relay::{ANYWHERE, Relay, Valve};
use holdfast_scenarios::error::Failure;

/// A relay in front of each server. Each server runs in a folder that is called by its id.
#[derive(Debug)]
pub(super) struct Network {
    relays: Vec<Relay>,
}

impl Network {
    /// A network among the servers at `ports`, which run in folders below `folder`.
    pub(super) fn among(ports: &[u16], folder: &Path) -> Result<Self, Failure> {
        Self::with_relays(ports, folder, |_| ANYWHERE)
    }

    /// Creates relays at `address` on the servers' own port numbers, for servers that can advertise
    /// another address but not another port.
    pub(super) fn at(address: Ipv4Addr, ports: &[u16], folder: &Path) -> Result<Self, Failure> {
        Self::with_relays(ports, folder, |port| SocketAddrV4::new(address, port))
    }

    fn with_relays(
        ports: &[u16],
        folder: &Path,
        address: impl Fn(u16) -> SocketAddrV4,
    ) -> Result<Self, Failure> {
        let valves: Vec<_> = ports.iter().map(|_| Arc::new(Valve::default())).collect();
        let relay = |(id, port): (usize, &u16)| {
            let (folder, valves) = (folder.to_owned(), valves.clone());
            // A connection passes if neither of its ends is cut off.
            Relay::between(address(*port), *port, Arc::clone(&valves[id]), move |from, to| {
                let one = sender(&folder, from, to)?;
                valves.get(one).map(Arc::clone)
            })
        };
        let relays: io::Result<_> = ports.iter().enumerate().map(relay).collect();
        Ok(Self { relays: relays.map_err(Failure::while_doing("starting relays"))? })
    }

    /// The port at which the others reach a server.
    pub(super) fn port(&self, id: usize) -> u16 {
        self.relays[id].port
    }

    /// Holds back all messages between a server and the others.
    pub(super) fn cut_off(&self, id: usize) {
        self.relays[id].valve.hold();
    }

    /// Whether messages between a server and the others are held back.
    pub(super) fn is_cut_off(&self, id: usize) -> bool {
        !self.relays[id].valve.is_open()
    }

    /// Whether a write waits for other servers, for products that do not report this. It is assumed
    /// to wait if its server is cut off.
    pub(super) fn keeps_waiting(&self, id: usize) -> bool {
        if self.is_cut_off(id) {
            sleep(Duration::from_secs(1));
        }
        self.is_cut_off(id)
    }

    /// Waits until the leader that is `known` is neither killed nor cut off.
    ///
    /// # Errors
    /// If the servers of `product` elect none.
    pub(super) fn elected(
        &self,
        product: &str,
        machine: &Machine,
        known: impl Fn() -> Option<usize>,
    ) -> Result<usize, Failure> {
        let mut elected = None;
        until(|| {
            elected = known().filter(|id| machine.is_started(*id) && !self.is_cut_off(*id));
            elected.is_some()
        });
        elected.ok_or_else(|| Failure::Usage(format!("{product}: no server is elected")))
    }

    /// Ends the connections of a server that was killed while it was cut off: the others would wait
    /// for it.
    pub(super) fn end(&self, id: usize) {
        self.relays[id].valve.end();
    }

    /// Lets messages pass again between a server and the others.
    pub(super) fn connect(&self, id: usize) {
        self.relays[id].valve.open();
    }
}

/// The server that opened the connection from port `from` to port `to`. This works only on Linux.
fn sender(folder: &Path, from: u16, to: u16) -> Option<usize> {
    let inode = inode(from, to)?;
    let processes = fs::read_dir("/proc").ok()?.flatten().map(|process| process.path());
    processes.filter_map(|process| Some((server(folder, &process)?, process))).find_map(
        |(id, process)| {
            let mut open = fs::read_dir(process.join("fd")).ok()?.flatten();
            let socket = PathBuf::from(format!("socket:[{inode}]"));
            open.any(|one| fs::read_link(one.path()).is_ok_and(|link| link == socket)).then_some(id)
        },
    )
}

/// The id of the server that runs as `process`, by its working folder.
fn server(folder: &Path, process: &Path) -> Option<usize> {
    let works_in = fs::read_link(process.join("cwd")).ok()?;
    works_in.strip_prefix(folder).ok()?.to_str()?.parse().ok()
}

/// The number of the socket at the port `from` that is connected to the port `to`.
fn inode(from: u16, to: u16) -> Option<String> {
    let ends = [format!(":{from:04X}"), format!(":{to:04X}")];
    // Some programs use sockets of IPv6 for both.
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"];
    let tables: String = tables.iter().filter_map(|table| fs::read_to_string(table).ok()).collect();
    tables.lines().find_map(|line| {
        let fields: Vec<_> = line.split_whitespace().collect();
        let is_wanted = fields.get(1)?.ends_with(&ends[0]) && fields.get(2)?.ends_with(&ends[1]);
        is_wanted.then(|| fields.get(9).map(|inode| (*inode).to_owned()))?
    })
}
