//! What a simulated node has in place of an operating system: sockets, wake-ups and clocks.

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::gateway::Datagrams;
use holdfast_node::moment::Moment;
use holdfast_node::time;

/// When each run begins: in January 2027.
pub(crate) const BEGINNING: Moment = Moment(1_800_000_000 * 1_000_000_000);

/// The reading of a monotonic clock at a moment.
pub(crate) fn instant(at: Moment) -> Instant {
    static BASE: LazyLock<Instant> = LazyLock::new(Instant::now);
    *BASE + (at - BEGINNING)
}

/// Sets the clocks that the node's code reads outside its event loop. The wall clock is ahead by
/// `ahead`.
pub(crate) fn set_clock(now: Moment, ahead: Duration) {
    time::simulate(Some((instant(now), Duration::from_nanos(now.0) + ahead)));
}

/// The address of a simulated UDP socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Address {
    Replica(ReplicaId),
    Gateway(ReplicaId),
    Operator,
}

impl Address {
    pub(crate) fn socket(self) -> SocketAddr {
        let port = match self {
            Self::Replica(id) => 100 + u16::from(id.0),
            Self::Gateway(id) => 200 + u16::from(id.0),
            Self::Operator => 1,
        };
        (Ipv4Addr::LOCALHOST, port).into()
    }

    /// The index of its machine, unless that is the operator's.
    pub(crate) fn site(self) -> Option<usize> {
        match self {
            Self::Replica(id) | Self::Gateway(id) => Some(usize::from(id.0)),
            Self::Operator => None,
        }
    }
}

/// A datagram on its way.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Sent {
    pub(crate) from: Address,
    pub(crate) to: Address,
    pub(crate) bytes: Vec<u8>,
}

/// A gateway's socket of the native protocol.
#[derive(Clone)]
pub(crate) struct NativeSocket(Address, Arc<Mutex<Queues>>);

#[derive(Default)]
struct Queues {
    arrived: VecDeque<(Address, Vec<u8>)>,
    sent: Vec<Sent>,
}

impl NativeSocket {
    pub(crate) fn of(address: Address) -> Self {
        Self(address, Arc::default())
    }

    pub(crate) fn arrive(&self, from: Address, bytes: Vec<u8>) {
        inside(&self.1).arrived.push_back((from, bytes));
    }

    pub(crate) fn take_sent(&self) -> Vec<Sent> {
        std::mem::take(&mut inside(&self.1).sent)
    }
}

impl Datagrams for NativeSocket {
    fn send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<usize> {
        let gateway = to.port().checked_sub(200).map(|id| Address::Gateway(ReplicaId(id as u8)));
        let (from, to) = (self.0, gateway.unwrap_or(Address::Operator));
        inside(&self.1).sent.push(Sent { from, to, bytes: datagram.to_vec() });
        Ok(datagram.len())
    }

    fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        let (from, bytes) = inside(&self.1).arrived.pop_front().ok_or(ErrorKind::WouldBlock)?;
        buffer[..bytes.len()].copy_from_slice(&bytes);
        Ok((bytes.len(), from.socket()))
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.0.socket())
    }
}

/// One end of a TCP connection. It reads and writes as the node does.
#[derive(Clone, Default)]
pub(crate) struct Connection(Arc<Mutex<Buffers>>);

#[derive(Default)]
pub(crate) struct Buffers {
    pub(crate) requests: VecDeque<u8>,
    pub(crate) responses: Vec<u8>,
    /// Whether the client has stopped reading.
    pub(crate) is_stalled: bool,
}

impl Connection {
    pub(crate) fn buffers(&self) -> MutexGuard<'_, Buffers> {
        inside(&self.0)
    }

    /// Whether the other end was dropped.
    pub(crate) fn is_closed(&self) -> bool {
        Arc::strong_count(&self.0) == 1
    }
}

impl Read for Connection {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.buffers().requests.read(buffer)?;
        if length > 0 || self.is_closed() { Ok(length) } else { Err(ErrorKind::WouldBlock.into()) }
    }
}

impl Write for Connection {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut buffers = self.buffers();
        if buffers.is_stalled {
            return Err(ErrorKind::WouldBlock.into());
        }
        buffers.responses.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A wake-up of a node.
#[derive(Clone, Default)]
pub(crate) struct Alarm(Arc<AtomicBool>);

impl Alarm {
    pub(crate) fn set(&self) {
        self.0.store(true, Relaxed);
    }

    pub(crate) fn setter(&self) -> impl Fn() + Send + Sync + use<> {
        let alarm = self.clone();
        move || alarm.set()
    }

    pub(crate) fn clear(&self) {
        self.0.store(false, Relaxed);
    }

    pub(crate) fn has_setter(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }

    pub(crate) fn is_set(&self) -> bool {
        self.0.load(Relaxed)
    }
}

fn inside<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("there is one thread")
}
