//! Reports the replica's state and the event loop's counters to the admin pages and to the code
//! that serves clients.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::ReplicaId;

use super::clock::timestamp;
use super::recovery::Recovering;
use super::{Driver, Messages, Settings};
use crate::disk::Disk;
use crate::hosted::{Contents, Facts, Hosted, Observation};
use crate::submission::{Inspection, Status, Submitter};
use crate::wire::Counters;

/// The minimum time after which a silent replica counts as out of reach. A slow disk delays its
/// answers.
const ANSWERS_WITHIN: Duration = Duration::from_secs(1);

/// The number of unanswered heartbeats after which a replica counts as unreachable.
const HEARTBEATS: u32 = 4;

/// Counters of the driver's work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// Inputs that the state machine handled.
    pub steps: u64,
    /// Timers that fired.
    pub timers: u64,
    /// Commits that wrote to the disk.
    pub writes: u64,
    /// Commits that synced the disk.
    pub syncs: u64,
    /// Requests that were answered.
    pub answers: u64,
    /// Requests that were answered after their clients had given up.
    pub late_answers: u64,
}

/// The space that a durable state takes on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stored {
    /// The bytes of the latest snapshot, and of the log since then.
    pub bytes: u64,
    /// The number of bytes from which only deletions are accepted.
    pub limit: u64,
}

/// A report of the driver about its replica and itself.
#[derive(Clone, Debug)]
pub struct Report {
    /// The replica's role and state.
    pub status: Status,
    /// The driver's counters.
    pub work: Work,
    /// Counters of protocol messages.
    pub messages: Messages,
    /// Counters of datagrams.
    pub counters: Counters,
    /// Datagrams that the operating system did not take.
    pub unsent: u64,
    /// The disk space that the durable state takes.
    pub stored: Stored,
    /// The reason why the node cannot serve clients now, if there is one.
    pub hindrance: Option<&'static str>,
    /// The time of the report.
    pub at: Instant,
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Creates a report, and publishes the replica's status to `submitter`.
    pub fn report(&mut self, submitter: &Submitter, unsent: u64) -> Report {
        let at = Instant::now();
        let observation = self.observe();
        let before = submitter.status();
        let part = |of: &Observation| (of.role, of.facts.epoch(), of.facts.leader());
        if part(&before.observation) != part(&observation) {
            let (role, epoch, leader) = part(&observation);
            let leader = leader.map(|leader| leader.0);
            tracing::info!(
                role,
                epoch = epoch.0,
                leader,
                "the replica's role, epoch or leader has changed"
            );
        }
        let (waiting, boot) = (self.waiting(), self.boot());
        let status = Status { observation, waiting, boot, ..before };
        submitter.set_reads_may_lag(self.machine.reads_may_lag());
        submitter.publish(status.clone());
        submitter.set_placement(self.machine.placement());
        submitter.set_lengths(self.machine.lengths());
        let (work, counters, messages) = (self.work(), *self.counters(), self.messages());
        let hindrance = self.hindrance(&status);
        submitter.set_ready(hindrance.is_none());
        let stored = Stored { bytes: self.storage.store.size(), limit: self.settings.limits.store };
        Report { status, work, messages, counters, unsent, stored, hindrance, at }
    }

    /// The reason why the node cannot serve clients now, if there is one.
    fn hindrance(&self, status: &Status) -> Option<&'static str> {
        let Settings { me, timers, .. } = self.settings;
        let patience = ANSWERS_WITHIN.max(timers.heartbeat * HEARTBEATS);
        let heard = self.peers.heard_within(patience, self.alarms.checked_at()).with(me);
        let log = status.facts().log();
        let may_reconcile = P::NAMES_UPDATES && status.facts().in_recovery();
        let has_leader = log.is_none_or(|log| log.leader.is_some());
        // Only members are sent heartbeats. A candidate still names the leader that it has missed.
        let misses_leader = status.observation.role == "candidate"
            || log.is_some_and(|log| {
                log.members.contains(&me) && log.leader.is_some_and(|id| !heard.contains(id))
            });
        if self.storage.store.is_replacing() {
            Some("writing a snapshot of the leader")
        } else if self.storage.store.has_diverged() && !may_reconcile {
            Some(
                "replicas may differ: this disk has lost writes, and the cluster cannot recover unless the replicas turn out to be equal. See spec-docs/nodes/runbook.md#replicas-may-differ",
            )
        } else if self.storage.hangs() {
            Some("the disk hangs")
        } else if status.facts().in_recovery() {
            Some(match status.facts().log() {
                Some(_) => {
                    "recovering: the disk may have lost writes, so this replica waits until the others commit an entry. If they cannot, restart it with rejoin = \"trusted\". See spec-docs/nodes/runbook.md#a-disk-has-lost-synced-data"
                }
                None => {
                    "recovering: the disk may have lost writes, so this replica waits until all others have sent what they have"
                }
            })
        } else if is_outside(status.facts(), me) {
            Some("no member: this replica waits for `kv join`, or has left")
        } else if !has_leader {
            Some("no leader is known")
        } else if misses_leader {
            Some("no leader is heard")
        } else if !self.recovery.has_caught_up() {
            Some("applying the log that this replica had when it was started")
        } else if !self.machine.can_serve(heard) {
            Some("this replica leads, and too few others answer it")
        } else {
            None
        }
    }

    /// [Shows](Self::show) the store, once it has every update that may have been acknowledged.
    pub(crate) fn inspect(&mut self, inspection: Inspection) {
        match self.machine.undecided() {
            awaited if awaited.is_empty() => self.show(inspection),
            awaited => self.held.hold_look(inspection, awaited, self.alarms.checked_at()),
        }
    }

    /// Calls `inspection` with the [shown](Self::shown) store, or else drops it.
    pub(super) fn show(&self, inspection: Inspection) {
        if let Some(contents) = self.shown() {
            inspection(contents);
        }
    }

    /// The replica's store, unless the replica is not a member, or has not caught up with its state
    /// from before the restart.
    pub(super) fn shown(&self) -> Option<Contents> {
        let is_member = || !is_outside(&self.machine.observe().facts, self.settings.me);
        (self.recovery.has_caught_up() && !self.machine.is_recovering() && is_member()).then(|| {
            self.machine.contents_at(timestamp(self.alarms.checked_at(), &self.settings.timers))
        })
    }

    /// The replica's role and state.
    #[must_use]
    pub fn observe(&mut self) -> Observation {
        self.machine.observe()
    }

    /// Counters of protocol messages.
    #[must_use]
    pub fn messages(&self) -> Messages {
        self.peers.messages().clone()
    }

    /// The number of clients that wait for answers.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.clients.count()
    }

    /// The driver's counters.
    #[must_use]
    pub(crate) const fn work(&self) -> Work {
        self.work
    }

    /// The bytes of messages that the loop has decoded, and of records that it has written. A
    /// simulation charges time for them.
    #[must_use]
    pub const fn bytes_handled(&self) -> (u64, u64) {
        (self.peers.bytes_received(), self.storage.store.written())
    }

    /// Counters of datagrams.
    #[must_use]
    pub const fn counters(&self) -> &Counters {
        self.peers.wire.counters()
    }

    /// Whether some peer has found nothing missing on this disk, and so accepts this replica's
    /// messages.
    #[must_use]
    pub fn is_trusted_by_a_peer(&self) -> bool {
        !self.peers.wire.connected().is_empty()
    }

    /// The number of boots on this disk.
    #[must_use]
    pub const fn boot(&self) -> u64 {
        self.storage.store.boot()
    }
}

/// Whether this replica has a log but is not a voting member. A controller has no list of members.
fn is_outside(facts: &Facts, me: ReplicaId) -> bool {
    facts.log().is_some_and(|log| !log.members.is_empty() && !log.members.contains(&me))
}
