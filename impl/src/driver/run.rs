//! Runs a node's event loop with real sockets and a real clock.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Receiver;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use mio::net::UdpSocket;
use mio::{Events, Interest, Poll, Token};

use super::clock::since_boot;
use super::trains::{Arriving, Leaving};
use super::{Clock, Driver, EventLoop, Host, Report};
use crate::bell::Bell;
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
use crate::loan::Loop;
use crate::moment::Moment;
use crate::socket_buffer::make_room;
use crate::submission::{Submitted, Submitter};
use crate::time;
use crate::udp::Udp;

/// Why a node stopped.
#[derive(Debug)]
pub enum NodeError {
    /// The disk failed.
    Disk(DiskError),
    /// Waiting for sockets failed.
    Waiting(io::Error),
}

impl fmt::Display for NodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Disk(error) => write!(f, "the disk failed, so this replica stops: {error}"),
            Self::Waiting(error) => write!(f, "waiting for sockets failed: {error}"),
        }
    }
}

impl std::error::Error for NodeError {}

impl From<DiskError> for NodeError {
    fn from(error: DiskError) -> Self {
        Self::Disk(error)
    }
}

const PEERS: Token = Token(0);
const SUBMISSIONS: Token = Token(1);

/// The longest time that the loop waits for input, so that it reacts promptly to a signal to stop.
const LONGEST_WAIT: Duration = Duration::from_millis(50);

/// How often the published status of the replica is renewed.
const PUBLISHED_EVERY: Duration = Duration::from_millis(5);

/// How long the node keeps answering waiting clients after it was asked to stop.
const DRAINED_WITHIN: Duration = Duration::from_secs(2);

/// The time after its start at which a node warns of the peers that it has not heard.
const HEARD_WITHIN: Duration = Duration::from_secs(5);

/// The socket for messages between replicas, with the poller on which the event loop waits.
pub struct Sockets {
    poll: Poll,
    peers: Udp,
    arriving: Arriving,
    leaving: Leaving,
    /// The addresses of all replicas, from replica 0. A host name may have none yet.
    addresses: Arc<Mutex<Vec<Option<SocketAddr>>>>,
    events: Events,
    bell: Arc<Bell>,
    /// Whether datagrams may be waiting: the operating system reports that once.
    is_readable: bool,
    failures: Failures,
}

/// The datagrams that the operating system did not take. They count as lost.
#[derive(Default)]
struct Failures {
    unsent: u64,
    /// For each address, the number of datagrams that failed for another reason than a full socket
    /// buffer.
    failed: BTreeMap<SocketAddr, u64>,
}

impl Failures {
    fn send(&mut self, peers: &Udp, address: SocketAddr, datagram: &[u8]) {
        let Err(error) = peers.send(datagram, address) else { return };
        self.unsent += 1;
        if error.kind() != io::ErrorKind::WouldBlock {
            let count = self.failed.entry(address).or_default();
            *count += 1;
            if *count == 10_u64.pow(count.ilog10()) {
                tracing::warn!(
                    %address, %error, count,
                    "datagrams cannot be sent: check the replica's `peers` address, the route to it, and the firewall"
                );
            }
        }
    }
}

impl Sockets {
    /// Binds `own` for messages of other replicas. `addresses` has all replicas, from replica 0.
    ///
    /// # Errors
    /// If it cannot be bound.
    pub(crate) fn bind(own: SocketAddr, addresses: Vec<Option<SocketAddr>>) -> io::Result<Self> {
        let poll = Poll::new()?;
        let mut peers = UdpSocket::bind(own)?;
        make_room(&peers);
        poll.registry().register(&mut peers, PEERS, Interest::READABLE)?;
        let bell = Arc::new(Bell::new(poll.registry(), SUBMISSIONS)?);
        let (events, addresses) = (Events::with_capacity(16), Arc::new(Mutex::new(addresses)));
        let (arriving, leaving) = (Arriving::at(&peers), Leaving::at(&peers));
        let (peers, failures) = (Udp::new(peers), Failures::default());
        Ok(Self {
            poll,
            peers,
            arriving,
            leaving,
            addresses,
            events,
            bell,
            is_readable: true,
            failures,
        })
    }

    /// A function that wakes the driver from another thread, after that thread has submitted
    /// something.
    pub(crate) fn waker(&self) -> impl Fn() + Send + Sync + 'static {
        let bell = Arc::clone(&self.bell);
        move || bell.ring()
    }

    /// A function that changes the address of a replica.
    pub(crate) fn relocator(&self) -> impl Fn(ReplicaId, SocketAddr) + Send + 'static {
        let addresses = Arc::clone(&self.addresses);
        move |replica, address| {
            let mut addresses = addresses.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(known) = addresses.get_mut(usize::from(replica.0)) {
                *known = Some(address);
            }
        }
    }

    fn warn_of(&self, is_silent: impl Fn(ReplicaId) -> bool) {
        let addresses = self.addresses.lock().unwrap_or_else(PoisonError::into_inner);
        for (replica, address) in (0..).zip(&*addresses) {
            if let Some(address) = address
                && is_silent(ReplicaId(replica))
            {
                tracing::warn!(
                    replica, %address,
                    "this replica has not been heard yet. If it runs, check its address, and that the firewalls of both machines pass UDP to the `peers` ports"
                );
            }
        }
    }

    /// Waits for input. Submissions wake no thread from then until the next call.
    fn wait(&mut self, timeout: Duration) -> Result<(), NodeError> {
        let timeout = if self.bell.take() || self.is_readable { Duration::ZERO } else { timeout };
        match self.poll.poll(&mut self.events, Some(timeout)) {
            Ok(()) => {}
            // A signal. Its handler has set the flag to stop.
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(NodeError::Waiting(error)),
        }
        self.bell.mute();
        self.is_readable |= self.events.iter().any(|event| event.token() == PEERS);
        Ok(())
    }

    /// The length of the next datagram, if one is there.
    fn receive(&mut self, buffer: &mut [u8]) -> Option<usize> {
        loop {
            match self.arriving.next(&self.peers.socket) {
                Ok(datagram) => {
                    buffer[..datagram.len()].copy_from_slice(datagram);
                    return Some(datagram.len());
                }
                // A peer's port is closed: the reply to an earlier datagram.
                Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {}
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(_) => {
                    self.is_readable = false;
                    return None;
                }
            }
        }
    }
}

/// A receiver of reports about the replica.
pub trait Audience: Send + Sync {
    /// Whether a report was asked for since the last call.
    fn is_wanted(&self) -> bool;

    /// Takes a report.
    fn tell(&self, report: Report);
}

/// Runs a replica until `stop` is set, its submitter asks it to stop, or its disk fails.
///
/// # Errors
/// If the disk fails. Then nothing that depends on the failed write has left.
pub fn run<P: Hosted, D: Disk>(
    mut driver: Driver<P, D>,
    sockets: Sockets,
    submitter: &Submitter,
    submitted: Receiver<Submitted>,
    audience: Arc<dyn Audience>,
    stop: &AtomicBool,
) -> Result<(), NodeError> {
    let announcing = submitter.clone();
    driver.clients.announce = Some(Box::new(move || announcing.announce()));
    driver.storage.store.wake_by(sockets.waker());
    driver.bulk.wake_by(sockets.waker());
    let poller = sockets.poll.registry().try_clone().map_err(NodeError::Waiting)?;
    submitter.loan().poller.get_or_init(|| poller);
    let (clock, bell) = (Clock::new(), Arc::clone(&sockets.bell));
    let mut running = Box::new(Running {
        node: EventLoop::new(driver, clock.clone(), submitter.clone()),
        host: RealHost { sockets, submitted },
        submitter: submitter.clone(),
        audience,
        has_more: true,
        due: Moment(0),
        published: Moment(0),
        expects_peers_at: Some(clock.now() + HEARD_WITHIN),
        clock,
        failure: None,
    });
    while !stop.load(Ordering::Acquire) {
        running.wait_and_run()?;
        let is_needed = |it: &Running<P, D>| it.failure.is_some() || stop.load(Ordering::Acquire);
        running = submitter.loan().lend(running, || bell.wake(), is_needed);
        running.failure.take().map_or(Ok(()), Err)?;
    }
    running.drain()
}

/// An event loop with all that it needs, so that either of two threads can run it.
struct Running<P: Hosted, D> {
    node: EventLoop<P, D>,
    host: RealHost,
    clock: Clock,
    submitter: Submitter,
    audience: Arc<dyn Audience>,
    /// Whether inputs were left for the next round, and when that is due otherwise.
    has_more: bool,
    due: Moment,
    published: Moment,
    expects_peers_at: Option<Moment>,
    /// The failure of a round on the gateway's thread. No round follows it.
    failure: Option<NodeError>,
}

impl<P: Hosted, D: Disk> Running<P, D> {
    fn wait_and_run(&mut self) -> Result<(), NodeError> {
        self.host.sockets.wait(self.due - self.clock.now())?;
        self.round()
    }

    fn round(&mut self) -> Result<(), NodeError> {
        self.has_more = self.node.round(&mut self.host)?;
        let now = self.clock.now();
        if now >= self.published + PUBLISHED_EVERY || self.audience.is_wanted() {
            self.published = now;
            self.report();
        }
        let driver = &self.node.driver;
        if self.expects_peers_at.take_if(|at| now >= *at).is_some() {
            // Two followers may exchange nothing after their greetings.
            let is_silent = |id| driver.peers.wire.boot_of(id).is_none();
            self.host.sockets.warn_of(|id| id != driver.settings.me && is_silent(id));
        }
        let latest = if self.has_more { now } else { now + LONGEST_WAIT };
        self.due = driver.deadline().map_or(latest, |at| at.min(latest));
        Ok(())
    }

    fn report(&mut self) {
        self.audience
            .tell(self.node.driver.report(&self.submitter, self.host.sockets.failures.unsent));
    }

    /// Answers the clients that wait, and stops.
    fn drain(mut self) -> Result<(), NodeError> {
        let waiting = self.node.driver.waiting();
        tracing::info!(waiting, "shutting down: no new requests are accepted");
        self.submitter.stop();
        let until = self.clock.now() + DRAINED_WITHIN;
        loop {
            self.wait_and_run()?;
            let now = self.clock.now();
            if now >= until || !self.has_more && !self.node.driver.has_more_to_say(now) {
                self.report();
                return self.node.finish(&mut self.host).map_err(NodeError::Disk);
            }
        }
    }
}

impl<P: Hosted, D: Disk> Loop for Running<P, D> {
    fn enter(&mut self, has_events: bool) {
        let sockets = &mut self.host.sockets;
        if self.failure.is_none() && has_events {
            self.failure = sockets.wait(Duration::ZERO).err();
        }
        let is_due = sockets.bell.mute() || has_events || self.clock.now() >= self.due;
        if self.failure.is_none() && is_due {
            self.failure = self.round().err();
        }
    }

    fn leave(&mut self) -> Duration {
        if self.failure.is_none() && self.host.sockets.bell.take() {
            self.failure = self.round().err();
        }
        if self.failure.is_some() { LONGEST_WAIT } else { self.due - self.clock.now() }
    }
}

struct RealHost {
    sockets: Sockets,
    submitted: Receiver<Submitted>,
}

impl Host for RealHost {
    fn since_boot(&mut self) -> Duration {
        since_boot()
    }

    fn time_of_day(&mut self) -> Duration {
        time::of_day()
    }

    fn receive(&mut self, buffer: &mut [u8]) -> Option<usize> {
        self.sockets.receive(buffer)
    }

    fn submitted(&mut self) -> Option<Submitted> {
        self.submitted.try_recv().ok()
    }

    fn send(&mut self, to: ReplicaId, datagram: &[u8]) {
        let Sockets { peers, addresses, leaving, failures, .. } = &mut self.sockets;
        let addresses = addresses.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(Some(address)) = addresses.get(usize::from(to.0)) {
            leaving.add(&peers.socket, (*address, datagram), |to, it| failures.send(peers, to, it));
        }
    }

    fn flush(&mut self) {
        let Sockets { peers, leaving, failures, .. } = &mut self.sockets;
        leaving.flush(&peers.socket, |to, it| failures.send(peers, to, it));
    }
}
