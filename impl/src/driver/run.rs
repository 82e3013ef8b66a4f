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
use mio::{Events, Interest, Poll, Token, Waker};

use super::clock::since_boot;
use super::{Clock, Driver, EventLoop, Host, Report};
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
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
    /// The addresses of all replicas, from replica 0. A host name may have none yet.
    addresses: Arc<Mutex<Vec<Option<SocketAddr>>>>,
    waker: Arc<Waker>,
    /// Whether another thread has woken the driver since it last looked.
    is_woken: Arc<AtomicBool>,
    /// Whether datagrams may be waiting: the operating system reports that once.
    is_readable: bool,
    unsent: u64,
    /// For each address, the number of datagrams that failed for another reason than a full socket
    /// buffer.
    failed: BTreeMap<SocketAddr, u64>,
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
        let waker = Arc::new(Waker::new(poll.registry(), SUBMISSIONS)?);
        let (is_woken, addresses) = (Arc::default(), Arc::new(Mutex::new(addresses)));
        let (peers, unsent, failed) = (Udp::new(peers), 0, BTreeMap::new());
        Ok(Self { poll, peers, addresses, waker, is_woken, is_readable: true, unsent, failed })
    }

    /// A function that wakes the driver from another thread, after that thread has submitted
    /// something.
    pub(crate) fn waker(&self) -> impl Fn() + Send + Sync + 'static {
        let (waker, is_woken) = (Arc::clone(&self.waker), Arc::clone(&self.is_woken));
        move || {
            // One wake-up is enough until the driver looks at submissions.
            if !is_woken.swap(true, Ordering::AcqRel) {
                // A failed wake-up costs at most the longest wait.
                let _ = waker.wake();
            }
        }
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

    fn wait(&mut self, events: &mut Events, timeout: Duration) -> Result<(), NodeError> {
        let timeout = if self.is_readable { Duration::ZERO } else { timeout };
        match self.poll.poll(events, Some(timeout)) {
            Ok(()) => {}
            // A signal. Its handler has set the flag to stop.
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(NodeError::Waiting(error)),
        }
        // From here on, submissions may come too late for this round.
        self.is_woken.swap(false, Ordering::AcqRel);
        self.is_readable |= events.iter().any(|event| event.token() == PEERS);
        Ok(())
    }

    /// The length of the next datagram, if one is there.
    fn receive(&mut self, buffer: &mut [u8]) -> Option<usize> {
        loop {
            match self.peers.socket.recv(buffer) {
                Ok(length) => return Some(length),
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
pub trait Audience {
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
    submitted: &Receiver<Submitted>,
    audience: &dyn Audience,
    stop: &AtomicBool,
) -> Result<(), NodeError> {
    let announcing = submitter.clone();
    driver.clients.announce = Some(Box::new(move || announcing.announce()));
    driver.storage.store.wake_by(sockets.waker());
    driver.bulk.wake_by(sockets.waker());
    let (clock, mut host) = (Clock::new(), RealHost { sockets, submitted });
    let mut node = EventLoop::new(driver, clock.clone(), submitter.clone());
    let mut events = Events::with_capacity(16);
    let mut published = Moment(0);
    let mut drain_until: Option<Moment> = None;
    let (mut has_more, mut expects_peers_at) = (true, Some(clock.now() + HEARD_WITHIN));
    loop {
        let wait = node.driver.deadline().map_or(LONGEST_WAIT, |at| at - clock.now());
        let wait = if has_more { Duration::ZERO } else { wait.min(LONGEST_WAIT) };
        host.sockets.wait(&mut events, wait)?;
        has_more = node.round(&mut host)?;
        let (now, driver, sockets) = (clock.now(), &mut node.driver, &host.sockets);
        if now >= published + PUBLISHED_EVERY || audience.is_wanted() {
            published = now;
            audience.tell(driver.report(submitter, sockets.unsent));
        }
        if expects_peers_at.take_if(|at| now >= *at).is_some() {
            // Two followers may exchange nothing after their greetings.
            let is_silent = |id| driver.peers.wire.boot_of(id).is_none();
            sockets.warn_of(|id| id != driver.settings.me && is_silent(id));
        }
        if stop.load(Ordering::Acquire) && drain_until.is_none() {
            tracing::info!(
                waiting = driver.waiting(),
                "shutting down: no new requests are accepted"
            );
            submitter.stop();
            drain_until = Some(now + DRAINED_WITHIN);
            // Submissions that arrived during this commit are handled in the next round.
            continue;
        }
        if drain_until
            .is_some_and(|until| now >= until || !has_more && !driver.has_more_to_say(now))
        {
            audience.tell(driver.report(submitter, sockets.unsent));
            return node.finish(&mut host).map_err(NodeError::Disk);
        }
    }
}

struct RealHost<'a> {
    sockets: Sockets,
    submitted: &'a Receiver<Submitted>,
}

impl Host for RealHost<'_> {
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
        let Sockets { peers, addresses, unsent, failed, .. } = &mut self.sockets;
        let addresses = addresses.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(Some(address)) = addresses.get(usize::from(to.0)) else {
            return;
        };
        let Err(error) = peers.send(datagram, *address) else { return };
        // Treat the failure as a lost message.
        *unsent += 1;
        if error.kind() != io::ErrorKind::WouldBlock {
            let count = failed.entry(*address).or_default();
            *count += 1;
            if *count == 10_u64.pow(count.ilog10()) {
                tracing::warn!(
                    replica = to.0, %address, %error, count,
                    "datagrams cannot be sent: check the replica's `peers` address, the route to it, and the firewall"
                );
            }
        }
    }
}
