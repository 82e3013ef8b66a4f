//! A replacement for Erlang's port mapper (EPMD), which makes Erlang nodes connect to each other
//! through relays. The real port mapper would return each node's own port, so the nodes would
//! bypass the relays.
//!
//! The protocol is described under "EPMD protocol" in the ERTS User's Guide.

use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

/// The requests: to register a node, for the port of a node, and for all nodes.
const ALIVE: u8 = 120;
const PORT: u8 = 122;
const NAMES: u8 = 110;

/// The ports of nodes by their names.
type Ports = BTreeMap<String, u16>;

/// A port mapper on loopback.
#[derive(Debug)]
pub(super) struct PortMapper {
    pub(super) port: u16,
    has_ended: Arc<AtomicBool>,
}

impl PortMapper {
    /// A port mapper that answers with the relay's port for nodes in `relays`, and with the
    /// registered port for others.
    pub(super) fn start(relays: Ports) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let mapper = Self { port: listener.local_addr()?.port(), has_ended: Arc::default() };
        let has_ended = Arc::clone(&mapper.has_ended);
        let (relays, running) = (Arc::new(relays), Arc::new(Mutex::new(Ports::new())));
        thread::spawn(move || {
            for node in listener.incoming().flatten() {
                if has_ended.load(Ordering::Relaxed) {
                    break;
                }
                let (relays, running) = (Arc::clone(&relays), Arc::clone(&running));
                // A connection that breaks is that of a node that was killed.
                thread::spawn(move || answer(node, &relays, &running));
            }
        });
        Ok(mapper)
    }
}

impl Drop for PortMapper {
    fn drop(&mut self) {
        self.has_ended.store(true, Ordering::Relaxed);
        // The thread waits for a connection: this one lets it end.
        drop(TcpStream::connect((Ipv4Addr::LOCALHOST, self.port)));
    }
}

/// Answers one request.
fn answer(mut node: TcpStream, relays: &Ports, running: &Mutex<Ports>) -> io::Result<()> {
    let mut length = [0; 2];
    node.read_exact(&mut length)?;
    let mut request = vec![0; usize::from(u16::from_be_bytes(length))];
    node.read_exact(&mut request)?;
    let ports = || running.lock().unwrap_or_else(PoisonError::into_inner);
    match request.split_first() {
        // Port, type, protocol, versions, length of the name, name.
        Some((&ALIVE, [high, low, _, _, _, _, _, _, long, short, rest @ ..])) => {
            let length = usize::from(u16::from_be_bytes([*long, *short]));
            let name = String::from_utf8_lossy(&rest[..length.min(rest.len())]).into_owned();
            ports().insert(name.clone(), u16::from_be_bytes([*high, *low]));
            // The number tells apart the lives of a node.
            node.write_all(&[118, 0, 0, 0, 0, 1])?;
            // The node runs as long as the connection lasts.
            let ended = io::copy(&mut node, &mut io::sink());
            ports().remove(&name);
            ended.map(drop)
        }
        Some((&PORT, name)) => {
            let name = String::from_utf8_lossy(name).into_owned();
            let Some(port) = ports().get(&name).copied() else { return node.write_all(&[119, 1]) };
            let [high, low] = relays.get(&name).copied().unwrap_or(port).to_be_bytes();
            // A usual node with the versions 5 and 6 of the protocol.
            let [long, short] = u16::try_from(name.len()).unwrap_or_default().to_be_bytes();
            node.write_all(&[119, 0, high, low, 77, 0, 0, 6, 0, 5, long, short])?;
            node.write_all(&[name.as_bytes(), &[0, 0]].concat())
        }
        Some((&NAMES, _)) => {
            node.write_all(&u32::from(node.local_addr()?.port()).to_be_bytes())?;
            let names: String = ports()
                .iter()
                .map(|(name, port)| format!("name {name} at port {port}\n"))
                .collect();
            node.write_all(names.as_bytes())
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends `request` to the port mapper at `port`, and reads until the connection closes.
    fn said(port: u16, request: &[u8]) -> io::Result<Vec<u8>> {
        let mut node = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        node.write_all(request)?;
        let mut answer = Vec::new();
        node.read_to_end(&mut answer)?;
        Ok(answer)
    }

    #[test]
    fn a_node_that_runs_is_reached_through_its_relay() -> io::Result<()> {
        let mapper = PortMapper::start(Ports::from([("a".to_owned(), 0x0102)]))?;
        assert_eq!(said(mapper.port, &[0, 2, PORT, b'a'])?, [119, 1]);
        let mut node = TcpStream::connect((Ipv4Addr::LOCALHOST, mapper.port))?;
        node.write_all(&[0, 14, ALIVE, 3, 4, 77, 0, 0, 6, 0, 5, 0, 1, b'a', 0, 0])?;
        let mut answer = [0; 6];
        node.read_exact(&mut answer)?;
        assert_eq!(answer[..2], [118, 0]);
        assert_eq!(said(mapper.port, &[0, 2, PORT, b'a'])?[..4], [119, 0, 1, 2]);
        Ok(())
    }
}
