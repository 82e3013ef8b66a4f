//! Carries messages from the node's event loop to the thread that serves clients (the *gateway*).

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use holdfast_models::vocabulary::{ClientId, Key, LogPosition, Map, ReplicaId, Reply};

use super::pipeline::CommandNumber;
use crate::hosted::{Found, Listed};
use crate::redis::command::{Inspection, Ran};
use crate::submission::{Announcer, Submitter};

/// A message from the driver's thread to the gateway's.
pub(super) enum Notification {
    /// The answer to an operation of a connection.
    Answer(ClientId, Reply, Option<Found>),
    /// The answer to an operation of a native client at this address, and whether that was an
    /// update.
    Native(SocketAddr, ClientId, Reply, bool),
    /// The reply of this node's replica to a client that did not ask it.
    Stray(ClientId, Reply),
    /// The keys for a command that lists them. They are `None` while a restarted replica catches
    /// up, and if too few peers answer.
    Store(Looking, Option<Listed>),
    /// The result of a script's thread.
    Ran(LaneId, Box<Ran>),
    /// The result of a scan for expired keys.
    Scanned(Scan),
}

/// What the [sweep](super::sweep) has found in the local store.
#[derive(Default)]
pub(super) struct Scan {
    /// The deadlines of expired keys, and those that no longer count.
    pub(super) expired: Vec<Key>,
    /// The last deadline that was compared, if there are more after it.
    pub(super) cursor: Option<Key>,
    /// Whether the scan found so many expired keys that there are probably more.
    pub(super) is_full: bool,
    pub(super) has_deadlines: bool,
    pub(super) registers: usize,
    /// The position of the last timestamp, or 0.
    pub(super) stamped: LogPosition,
}

/// A command that waits for the local store.
pub(super) struct Looking {
    pub(super) connection: u64,
    pub(super) place: CommandNumber,
    pub(super) look: Inspection,
    /// The position that the store must have applied, if there is a log.
    pub(super) needed: LogPosition,
    /// The writes that the store must have, if there are home regions.
    pub(super) written: Written,
    /// The connection's own read quorum, if it has one.
    pub(super) read_quorum: Option<u8>,
    pub(super) deadline: Instant,
}

/// Acknowledged writes by their time and key, each with the region that seemed to be its home.
pub(super) type Written = Map<(u64, Key), ReplicaId>;

/// The number of a lane. It is never used again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LaneId(pub(super) usize);

/// A queue that wakes the gateway. The driver's limits bound its length.
pub(super) struct Mailbox {
    inside: Mutex<Inside>,
    wake: Announcer,
    submitter: Submitter,
}

#[derive(Default)]
struct Inside {
    notifications: Vec<Notification>,
    /// Whether the gateway has been woken for the queued messages.
    is_announced: bool,
}

impl Mailbox {
    /// A queue for a gateway that `wake` wakes. A driver that gives several answers at once wakes
    /// it after the last.
    pub(super) fn new(wake: Announcer, submitter: &Submitter) -> Arc<Self> {
        let (inside, submitter) = (Mutex::default(), submitter.clone());
        let mailbox = Arc::new(Self { inside, wake, submitter });
        let announced = Arc::downgrade(&mailbox);
        mailbox.submitter.announce_by(Box::new(move || {
            announced.upgrade().iter().for_each(|mailbox| mailbox.announce());
        }));
        mailbox
    }

    fn inside(&self) -> MutexGuard<'_, Inside> {
        self.inside.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn put(&self, notification: Notification) {
        self.inside().notifications.push(notification);
        if !self.submitter.is_announcing() {
            self.announce();
        }
    }

    /// Queues a message and wakes the gateway at once. Threads other than the driver use this,
    /// since an idle driver would not wake it.
    pub(super) fn put_now(&self, notification: Notification) {
        self.inside().notifications.push(notification);
        self.announce();
    }

    /// Wakes the gateway if there are new messages.
    pub(super) fn announce(&self) {
        let mut inside = self.inside();
        if !inside.notifications.is_empty() && !std::mem::replace(&mut inside.is_announced, true) {
            drop(inside);
            (self.wake)();
        }
    }

    pub(super) fn take(&self) -> Vec<Notification> {
        std::mem::take(&mut *self.inside()).notifications
    }
}
