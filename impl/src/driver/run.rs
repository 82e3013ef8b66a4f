//! Runs a node's event loop with real sockets and a real clock.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, TryRecvError};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use mio::net::UdpSocket;
use mio::{Events, Interest, Poll, Token, Waker};

use super::{Clock, Driver, Report};
use crate::disk::{Disk, DiskError};
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::room::make_room;
use crate::submission::{Submitted, Submitter};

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

/// The longest datagram.
const LONGEST_DATAGRAM: usize = 65_536;

/// The sockets of a node, and the wait for them.
pub struct Sockets {
    poll: Poll,
    peers: UdpSocket,
    /// The addresses of all replicas, from replica 0.
    addresses: Arc<Mutex<Vec<SocketAddr>>>,
    waker: Arc<Waker>,
    /// Whether another thread has woken the driver since it last looked.
    is_woken: Arc<AtomicBool>,
    /// Whether datagrams may be waiting: the operating system reports that once.
    is_readable: bool,
    unsent: u64,
    /// For each address, the number of datagrams that failed for another reason than a full socket buffer.
    failed: BTreeMap<SocketAddr, u64>,
}

impl Sockets {
    /// Binds `own` for messages of other replicas. `addresses` has all replicas, from replica 0.
    ///
    /// # Errors
    /// If it cannot be bound.
    pub fn bind(own: SocketAddr, addresses: Vec<SocketAddr>) -> io::Result<Self> {
        let poll = Poll::new()?;
        let mut peers = UdpSocket::bind(own)?;
        make_room(&peers);
        poll.registry().register(&mut peers, PEERS, Interest::READABLE)?;
        let waker = Arc::new(Waker::new(poll.registry(), SUBMISSIONS)?);
        let (is_woken, addresses) = (Arc::default(), Arc::new(Mutex::new(addresses)));
        let (unsent, failed) = (0, BTreeMap::new());
        Ok(Self { poll, peers, addresses, waker, is_woken, is_readable: true, unsent, failed })
    }

    /// A function that wakes the driver from another thread, after that thread has submitted something.
    pub fn waker(&self) -> impl Fn() + Send + Sync + 'static {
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
    pub fn relocator(&self) -> impl Fn(ReplicaId, SocketAddr) + Send + 'static {
        let addresses = Arc::clone(&self.addresses);
        move |replica, address| {
            let mut addresses = addresses.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(known) = addresses.get_mut(usize::from(replica.0)) {
                *known = address;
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

    /// The next datagram, if one is there.
    fn receive<'a>(&mut self, buffer: &'a mut [u8]) -> Option<&'a mut [u8]> {
        loop {
            match self.peers.recv(buffer) {
                Ok(length) => return Some(&mut buffer[..length]),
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
    mut sockets: Sockets,
    submitter: &Submitter,
    submitted: &Receiver<Submitted>,
    audience: &dyn Audience,
    stop: &AtomicBool,
) -> Result<(), NodeError> {
    let clock = Clock::new();
    let batch = driver.settings.limits.batch;
    let mut events = Events::with_capacity(16);
    let mut buffer = vec![0; LONGEST_DATAGRAM];
    let mut published = Moment(0);
    let mut drain_until: Option<Moment> = None;
    let mut has_more = false;
    let announcing = submitter.clone();
    driver.announce = Box::new(move || announcing.announce());
    driver.store.wake_by(sockets.waker());
    driver.workers.wake = Arc::new(sockets.waker());
    commit(&mut driver, &mut sockets, clock.now())?;
    loop {
        let wait = driver.deadline().map_or(LONGEST_WAIT, |at| at - clock.now());
        let wait = if has_more { Duration::ZERO } else { wait.min(LONGEST_WAIT) };
        sockets.wait(&mut events, wait)?;
        let steps = driver.work().steps;
        let now = clock.now();
        for _ in 0..batch {
            let Some(datagram) = sockets.receive(&mut buffer) else { break };
            driver.datagram(datagram, now);
        }
        has_more = driver.take_in(submitter, submitted, now);
        commit(&mut driver, &mut sockets, clock.now())?;
        driver.hand_out(submitter);
        if driver.work().steps == steps && driver.waiting() == 0 {
            driver.idle()?;
        }
        if now >= published + PUBLISHED_EVERY || audience.is_wanted() {
            published = now;
            audience.tell(driver.report(submitter, sockets.unsent));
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
        if drain_until.is_some_and(|until| now >= until || !has_more && !driver.has_more_to_say()) {
            audience.tell(driver.report(submitter, sockets.unsent));
            driver.leave(clock.now());
            transmitting(&mut sockets, |transmit| driver.commit_all(clock.now(), transmit))?;
            return driver.close().map_err(NodeError::Disk);
        }
    }
}

/// The two halves of a round, before and after its commit. A simulation takes them, too.
#[doc(hidden)]
impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Fires timers, and takes submissions of clients. Returns whether there may be more. Datagrams come first: a leader
    /// that was heard while this replica was busy is not suspected.
    pub fn take_in(
        &mut self,
        submitter: &Submitter,
        submitted: &Receiver<Submitted>,
        now: Moment,
    ) -> bool {
        self.fire(now);
        for (client, reply) in submitter.take_forwarded() {
            self.answer(client, reply);
        }
        for _ in 0..self.settings.limits.batch {
            match submitted.try_recv() {
                Ok(Submitted::Request(submission)) => self.submit(submission, now),
                Ok(Submitted::Inspection(inspection)) => self.inspect(inspection),
                Err(TryRecvError::Empty | TryRecvError::Disconnected) => return false,
            }
        }
        true
    }

    /// Passes to the gateway the results that a commit has released.
    pub fn hand_out(&mut self, submitter: &Submitter) {
        for (client, reply) in self.take_strays() {
            submitter.pass_on(client, reply);
        }
        submitter.announce();
        submitter.set_waiting(self.waiting());
    }
}

fn commit<P: Hosted, D: Disk>(
    driver: &mut Driver<P, D>,
    sockets: &mut Sockets,
    now: Moment,
) -> Result<(), NodeError> {
    transmitting(sockets, |transmit| driver.commit(now, transmit))
}

/// Runs `commit` with a function that sends its datagrams.
fn transmitting(
    sockets: &mut Sockets,
    commit: impl FnOnce(&mut dyn FnMut(ReplicaId, &[u8])) -> Result<(), DiskError>,
) -> Result<(), NodeError> {
    let Sockets { peers, addresses, unsent, failed, .. } = sockets;
    let addresses = addresses.lock().unwrap_or_else(PoisonError::into_inner);
    commit(&mut |to, datagram| {
        let Some(address) = addresses.get(usize::from(to.0)) else { return };
        let Err(error) = peers.send_to(datagram, *address) else { return };
        // A lost message, as any network may lose it.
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
    })?;
    Ok(())
}
