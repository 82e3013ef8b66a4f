//! Defines how requests pass from the code that talks to clients (a *gateway*) to the event loop
//! that owns the state machine (the *driver*).
//!
//! A gateway submits a request together with a callback for the answer. The callback runs at most
//! once, on the event loop's thread, and must not block. A state machine may never answer a
//! request. The callback is then dropped without being called, which is why gateways have
//! deadlines.
//!
//! Each client has at most one outstanding request. Submitting the same request again replaces its
//! callback.

use std::fmt;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock, RwLockReadGuard};

use holdfast_models::vocabulary::{Author, ClientId, Key, ReplicaId, ReplicaSet, Reply, Request};
use serde::Serialize;

pub use crate::config::Addresses;
use crate::hosted::{
    Contents, Facts, Found, Lengths, Listed, LogFacts, Observation, Placement, Span,
};
use crate::loan::Loan;

/// The maximum number of replies from other replicas that wait for the driver.
const MOST_FORWARDED: usize = 10_000;

/// A callback for the answer to one request. For a read, it may also get the version that the
/// replica's own copy had from the request to the reply.
pub type Answer = Box<dyn FnOnce(Reply, Option<Found>) + Send>;

/// A callback for a copy of the local store. Copying takes constant time. It is dropped while a
/// restarted replica catches up.
pub type Inspection = Box<dyn FnOnce(Contents) + Send>;

/// A callback for a page of the cluster's keys. It is dropped if there is no fresh one.
pub type Lister = Box<dyn FnOnce(Listed) + Send>;

/// Wakes the thread that waits for answers.
pub type Announcer = Box<dyn Fn() + Send + Sync>;

/// Forwards replies to clients that wait at another replica.
pub(crate) type Forwarder = Box<dyn Fn(ClientId, Reply) + Send + Sync>;

/// A request of a client.
pub struct Submission {
    /// The id of the sending client.
    pub client: ClientId,
    /// The operation, with its request number and session token.
    pub request: Request,
    /// An update that has to take effect before this one, unless it fails.
    pub after: Option<Author>,
    /// The callback for the reply. It runs on the driver's thread, and must not block.
    pub answer: Answer,
}

/// An element of the driver's queue.
pub enum Submitted {
    /// A request for the state machine.
    Request(Submission),
    /// A read of the local store, which may lag.
    Inspection(Inspection),
    /// A read of the keys in a span.
    Listing(Span, Lister),
}

/// The node refuses the submission: its queue is full, or it is stopping. The request will have no
/// effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Busy;

impl fmt::Display for Busy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "busy: this node has no room for more requests, and the request has no effect")
    }
}

impl std::error::Error for Busy {}

/// The status of a replica after its last inputs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Status {
    /// The name of the cluster.
    pub cluster: String,
    /// The id of this replica.
    pub replica: ReplicaId,
    /// The number of boots on the replica's disk.
    pub boot: u64,
    /// The replica's role and state.
    #[serde(flatten)]
    pub observation: Observation,
    /// The number of clients that wait for answers.
    pub waiting: usize,
}

/// The sending side of the driver's queue. Every thread that talks to clients has a clone.
#[derive(Clone)]
pub struct Submitter {
    queue: SyncSender<Submitted>,
    shared: Arc<Shared>,
}

struct Shared {
    wake: Box<dyn Fn() + Send + Sync>,
    loan: Loan,
    forwarder: OnceLock<Forwarder>,
    announcer: OnceLock<Announcer>,
    /// Whether the driver calls the announcer after its answers.
    is_announcing: AtomicBool,
    /// Replies of other replicas to clients that may wait here.
    forwarded: Mutex<Vec<(ClientId, Reply)>>,
    directory: RwLock<Vec<Addresses>>,
    status: RwLock<Status>,
    placement: RwLock<Option<Placement>>,
    lengths: RwLock<Option<Lengths>>,
    /// Whether a transaction that only reads may miss updates that other clients have completed.
    reads_may_lag: AtomicBool,
    is_stopping: AtomicBool,
    /// Whether the replica could serve clients at the last report.
    is_ready: AtomicBool,
    has_been_ready: AtomicBool,
    waiting: AtomicUsize,
    waiting_at_most: AtomicUsize,
    longest_datagram: AtomicUsize,
}

impl Status {
    /// The status before the first report.
    #[must_use]
    pub fn new(cluster: String, replica: ReplicaId, boot: u64) -> Self {
        let observation = Observation { role: "starting", facts: Facts::Log(LogFacts::default()) };
        Self { cluster, replica, boot, observation, waiting: 0 }
    }

    /// The replica's state.
    #[must_use]
    pub const fn facts(&self) -> &Facts {
        &self.observation.facts
    }

    /// Whether the replica believes that it is the leader.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.facts().leader() == Some(self.replica)
    }
}

impl Submitter {
    /// A queue of at most `capacity` submissions, and its receiving side for the driver.
    ///
    /// `wake` wakes the driver. `directory` has the addresses of each replica, from 0.
    #[must_use]
    pub fn new(
        capacity: usize,
        directory: Vec<Addresses>,
        status: Status,
        wake: impl Fn() + Send + Sync + 'static,
    ) -> (Self, Receiver<Submitted>) {
        let (queue, taken) = sync_channel(capacity);
        let shared = Shared {
            wake: Box::new(wake),
            loan: Loan::default(),
            forwarder: OnceLock::new(),
            announcer: OnceLock::new(),
            is_announcing: AtomicBool::new(false),
            forwarded: Mutex::default(),
            directory: RwLock::new(directory),
            status: RwLock::new(status),
            placement: RwLock::default(),
            lengths: RwLock::default(),
            // That is the safe assumption until the driver has reported.
            reads_may_lag: AtomicBool::new(true),
            is_stopping: AtomicBool::new(false),
            is_ready: AtomicBool::new(false),
            has_been_ready: AtomicBool::new(false),
            waiting: AtomicUsize::new(0),
            waiting_at_most: AtomicUsize::new(usize::MAX),
            longest_datagram: AtomicUsize::new(usize::MAX),
        };
        (Self { queue, shared: Arc::new(shared) }, taken)
    }

    /// Submits a request.
    ///
    /// # Errors
    /// If the queue is full or the node is stopping: the request will have no effect.
    pub fn submit(&self, submission: Submission) -> Result<(), Busy> {
        self.put(Submitted::Request(submission)).inspect(|()| self.wake())
    }

    /// Submits a request without waking the driver. After the last request, the caller has to call
    /// [`Self::wake`]: the driver then handles all at once, with one sync.
    ///
    /// # Errors
    /// If the queue is full or the node is stopping: the request will have no effect.
    pub(crate) fn submit_one_of_several(&self, submission: Submission) -> Result<(), Busy> {
        self.put(Submitted::Request(submission))
    }

    /// Requests a copy of the local store.
    ///
    /// # Errors
    /// If the queue is full or the node is stopping.
    pub(crate) fn inspect(&self, inspection: Inspection) -> Result<(), Busy> {
        self.put(Submitted::Inspection(inspection)).inspect(|()| self.wake())
    }

    /// Requests the first keys of `span`.
    ///
    /// # Errors
    /// If the queue is full or the node is stopping.
    pub(crate) fn list(&self, span: Span, lister: Lister) -> Result<(), Busy> {
        self.put(Submitted::Listing(span, lister)).inspect(|()| self.wake())
    }

    /// Submits the reply of another replica to a client that may wait here. If there are too many,
    /// it is dropped: the client asks again.
    pub fn answer(&self, client: ClientId, reply: Reply) {
        let mut forwarded = self.shared.forwarded.lock().unwrap_or_else(PoisonError::into_inner);
        if forwarded.len() < MOST_FORWARDED {
            forwarded.push((client, reply));
            drop(forwarded);
            self.wake();
        }
    }

    /// Takes the replies of other replicas, for the driver.
    #[must_use]
    pub fn take_forwarded(&self) -> Vec<(ClientId, Reply)> {
        let forwarded = self.shared.forwarded.lock();
        std::mem::take(&mut *forwarded.unwrap_or_else(PoisonError::into_inner))
    }

    /// Sets the function that is called after answers of a driver that announces them. Later calls
    /// have no effect.
    pub(crate) fn announce_by(&self, announcer: Announcer) {
        let _ = self.shared.announcer.set(announcer);
    }

    /// Whether the driver announces its answers. Otherwise each has to wake the thread that waits
    /// for it.
    #[must_use]
    pub(crate) fn is_announcing(&self) -> bool {
        self.shared.is_announcing.load(Ordering::Relaxed)
    }

    /// Announces the answers that were given since the last call. Called by the driver, from its
    /// start on.
    pub(crate) fn announce(&self) {
        self.shared.is_announcing.store(true, Ordering::Relaxed);
        self.shared.announcer.get().into_iter().for_each(|announce| announce());
    }

    /// Sets the forwarder for replies to clients that wait at another replica. Later calls have no
    /// effect.
    pub(crate) fn forward_by(&self, forwarder: Forwarder) {
        let _ = self.shared.forwarder.set(forwarder);
    }

    /// Forwards a reply to a client that waits at another replica. Without a gateway, it is
    /// dropped.
    pub fn pass_on(&self, client: ClientId, reply: Reply) {
        if let Some(forwarder) = self.shared.forwarder.get() {
            forwarder(client, reply);
        }
    }

    fn put(&self, submitted: Submitted) -> Result<(), Busy> {
        let Shared { waiting, waiting_at_most, .. } = &*self.shared;
        let is_full = waiting.load(Ordering::Relaxed) >= waiting_at_most.load(Ordering::Relaxed);
        if is_full || self.is_stopping() {
            return Err(Busy);
        }
        match self.queue.try_send(submitted) {
            Ok(()) => Ok(()),
            Err(TrySendError::Full(_) | TrySendError::Disconnected(_)) => Err(Busy),
        }
    }

    /// The number of replicas.
    #[must_use]
    pub fn replicas(&self) -> usize {
        self.directory().len()
    }

    /// The addresses of `replica` for clients, if it exists.
    #[must_use]
    pub(crate) fn redirect(&self, replica: ReplicaId) -> Option<Addresses> {
        self.directory().get(usize::from(replica.0)).copied()
    }

    /// Whether the replica can serve clients, as `GET /readyz` says.
    pub(crate) fn is_ready(&self) -> bool {
        self.shared.is_ready.load(Ordering::Relaxed) && !self.is_stopping()
    }

    /// Whether the replica could serve clients before, and cannot now.
    pub(crate) fn is_hindered(&self) -> bool {
        self.shared.has_been_ready.load(Ordering::Relaxed)
            && !self.shared.is_ready.load(Ordering::Relaxed)
    }

    pub(crate) fn set_ready(&self, is_ready: bool) {
        self.shared.is_ready.store(is_ready, Ordering::Relaxed);
        self.shared.has_been_ready.fetch_or(is_ready, Ordering::Relaxed);
    }

    fn directory(&self) -> RwLockReadGuard<'_, Vec<Addresses>> {
        self.shared.directory.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes the address of `replica` for native clients and gateways.
    pub fn relocate(&self, replica: ReplicaId, client: SocketAddr) {
        let mut directory = self.shared.directory.write().unwrap_or_else(PoisonError::into_inner);
        if let Some(addresses) = directory.get_mut(usize::from(replica.0)) {
            let before = addresses.client.replace(client.into()).map(|it| it.ip);
            // The address for Redis clients usually has the same host name.
            addresses
                .resp
                .iter_mut()
                .filter(|it| Some(it.ip) == before)
                .for_each(|it| it.ip = Some(client.ip()));
        }
    }

    /// The last status of this replica.
    #[must_use]
    pub fn status(&self) -> Status {
        self.shared.status.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether the node was asked to stop. Gateways then accept no new connections.
    #[must_use]
    pub(crate) fn is_stopping(&self) -> bool {
        self.shared.is_stopping.load(Ordering::Acquire)
    }

    /// Refuses all submissions from now on.
    pub fn stop(&self) {
        self.shared.is_stopping.store(true, Ordering::Release);
        self.wake();
    }

    /// The place in which the gateway can borrow the driver's event loop.
    pub(crate) fn loan(&self) -> &Loan {
        &self.shared.loan
    }

    /// Wakes the driver.
    pub fn wake(&self) {
        (self.shared.wake)();
    }

    /// Sets the number of unanswered requests above which the node is busy.
    pub(crate) fn limit_waiting(&self, at_most: usize) {
        self.shared.waiting_at_most.store(at_most, Ordering::Relaxed);
    }

    /// Sets the number of unanswered requests. Called by the driver.
    pub(crate) fn set_waiting(&self, waiting: usize) {
        self.shared.waiting.store(waiting, Ordering::Relaxed);
    }

    /// Sets the status. Called by the driver.
    pub fn publish(&self, status: Status) {
        *self.shared.status.write().unwrap_or_else(PoisonError::into_inner) = status;
    }

    /// The replicas that are in charge of `key`, if a dead one stops only some requests.
    pub(crate) fn homes(&self, key: &Key) -> Option<ReplicaSet> {
        self.shared
            .placement
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .as_ref()
            .map(|homes| homes(key))
    }

    pub(crate) fn set_placement(&self, placement: Option<Placement>) {
        *self.shared.placement.write().unwrap_or_else(PoisonError::into_inner) = placement;
    }

    /// The bytes that a read of `key` will probably transfer, judging by the replica's own copy.
    pub(crate) fn length(&self, key: &Key) -> usize {
        let lengths = self.shared.lengths.read().unwrap_or_else(PoisonError::into_inner);
        lengths.as_ref().map_or(0, |length| length(key))
    }

    pub(crate) fn set_lengths(&self, lengths: Option<Lengths>) {
        *self.shared.lengths.write().unwrap_or_else(PoisonError::into_inner) = lengths;
    }

    /// The longest datagram that the network between the nodes carries, in bytes.
    pub(crate) fn longest_datagram(&self) -> usize {
        self.shared.longest_datagram.load(Ordering::Relaxed)
    }

    pub(crate) fn limit_datagrams(&self, longest: usize) {
        self.shared.longest_datagram.store(longest, Ordering::Relaxed);
    }

    pub(crate) fn reads_may_lag(&self) -> bool {
        self.shared.reads_may_lag.load(Ordering::Relaxed)
    }

    pub(crate) fn set_reads_may_lag(&self, may_lag: bool) {
        self.shared.reads_may_lag.store(may_lag, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests;
