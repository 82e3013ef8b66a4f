//! A relay between two servers. It forwards their traffic, and can hold that traffic back to
//! simulate a slow or broken link.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddrV4, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread;

/// What a relay does with the bytes that it receives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Gate {
    #[default]
    Open,
    Held,
    /// Connections end, and what was held back is lost.
    Ended,
    /// The relay ends, too.
    Closed,
}

/// A gate on the way between servers, shared by threads.
#[derive(Debug, Default)]
pub(super) struct Valve(Mutex<Gate>, Condvar);

impl Valve {
    /// Lets everything pass.
    pub(super) fn open(&self) {
        self.set(Gate::Open);
    }

    /// Holds everything back.
    pub(super) fn hold(&self) {
        self.set(Gate::Held);
    }

    /// Ends connections that are held back, and loses what was on its way.
    pub(super) fn end(&self) {
        if self.gate() == Gate::Held {
            self.set(Gate::Ended);
        }
    }

    /// Whether it lets everything pass.
    pub(super) fn is_open(&self) -> bool {
        self.gate() == Gate::Open
    }

    fn gate(&self) -> Gate {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn set(&self, gate: Gate) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = gate;
        self.1.notify_all();
    }

    /// Blocks while traffic is held back, and returns whether the gate is then open.
    fn passes(&self) -> bool {
        let gate = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let gate = self.1.wait_while(gate, |gate| *gate == Gate::Held);
        *gate.unwrap_or_else(PoisonError::into_inner) == Gate::Open
    }
}

/// Any free port of loopback.
pub(super) const ANYWHERE: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::LOCALHOST, 0);

/// A relay on loopback. What it holds back when it is dropped is lost.
#[derive(Debug)]
pub(super) struct Relay {
    /// The port that a follower connects to.
    pub(super) port: u16,
    address: Ipv4Addr,
    /// The gate that all its connections pass.
    pub(super) valve: Arc<Valve>,
}

impl Relay {
    /// A relay to the server at `port`.
    pub(super) fn to(port: u16) -> io::Result<Self> {
        Self::between(ANYWHERE, port, Arc::default(), |_, _| None)
    }

    /// A relay at `address` to the server at `port`, through `valve`. From the ports of a
    /// connection's ends, `other` finds a second valve that it has to pass.
    pub(super) fn between(
        address: SocketAddrV4,
        port: u16,
        valve: Arc<Valve>,
        other: impl Fn(u16, u16) -> Option<Arc<Valve>> + Send + 'static,
    ) -> io::Result<Self> {
        let listener = TcpListener::bind(address)?;
        let relay = Self { port: listener.local_addr()?.port(), address: *address.ip(), valve };
        let (valve, own_port) = (Arc::clone(&relay.valve), relay.port);
        thread::spawn(move || {
            for follower in listener.incoming().flatten() {
                if valve.gate() == Gate::Closed {
                    break;
                }
                let other = follower.peer_addr().ok().and_then(|from| other(from.port(), own_port));
                let valves = std::iter::once(Arc::clone(&valve)).chain(other).collect();
                // A connection that ends at once is opened again by the follower.
                thread::spawn(move || join(&follower, port, valves));
            }
        });
        Ok(relay)
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.valve.set(Gate::Closed);
        // The thread waits for a connection: this one lets it end.
        drop(TcpStream::connect((self.address, self.port)));
    }
}

/// Connects `follower` to the server at `port`, and carries bytes in both directions while `valves`
/// are open.
fn join(follower: &TcpStream, port: u16, valves: Vec<Arc<Valve>>) -> io::Result<()> {
    if !valves.iter().all(|valve| valve.passes()) {
        return Ok(());
    }
    let leader = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    let (from, to, back) = (follower.try_clone()?, leader.try_clone()?, valves.clone());
    thread::spawn(move || carry(from, to, &valves));
    carry(leader, follower.try_clone()?, &back);
    Ok(())
}

fn carry(mut from: TcpStream, mut to: TcpStream, valves: &[Arc<Valve>]) {
    let mut bytes = [0; 16384];
    while let Ok(count) = from.read(&mut bytes) {
        let passes = count > 0 && valves.iter().all(|valve| valve.passes());
        if !passes || to.write_all(&bytes[..count]).is_err() {
            break;
        }
    }
    // ignored: the other direction may have ended first.
    let _ = (from.shutdown(Shutdown::Both), to.shutdown(Shutdown::Both));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_killed_server_had_on_its_way_is_lost_and_nobody_waits_for_it() -> io::Result<()> {
        let server = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let relay = Relay::to(server.local_addr()?.port())?;
        let mut follower = TcpStream::connect((Ipv4Addr::LOCALHOST, relay.port))?;
        let (mut leader, _) = server.accept()?;
        relay.valve.hold();
        leader.write_all(b"held back")?;
        relay.valve.end();
        assert_eq!(follower.read(&mut [0; 16])?, 0);
        Ok(())
    }
}
