//! The consistency models to which a history can be held, and the result of doing so.

use crate::consistency::{OperationId, Phase};

/// A consistency model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consistency {
    /// Each update takes effect atomically between its request and its answer. A read sees a
    /// snapshot that is this fresh.
    Serializable(Freshness),
    /// Updates also read from a snapshot. An update commits only if the keys that it writes are
    /// unchanged since that snapshot.
    SnapshotIsolation(Freshness),
    /// Each replica answers from the updates that it has received, and receives them in causal
    /// order.
    Convergent(Overwrites),
    /// Any update may be lost. But every value that a client sees results from updates that had
    /// begun by then, and that were not refused.
    Lossy,
    /// The same, where a request may reach two leaders. One of them may refuse it because of the
    /// data, for example with `Conflict`, while the other executes it.
    LossyWithRetries,
}

impl Consistency {
    /// Every request takes effect atomically between its start and its answer.
    pub const LINEARIZABLE: Self = Self::Serializable(Freshness::Latest);
}

/// Which updates a snapshot has to include.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Freshness {
    /// All that any client had written or seen before the request.
    Latest,
    /// All that the same client had written or seen.
    Session,
    /// None, so any earlier state of the store will do.
    Any,
}

/// Which values of a convergent register a write replaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Overwrites {
    /// At least those that its replica had applied.
    Applied,
    /// Exactly those that its client had written or read. A read returns all remaining values.
    Seen,
    /// Any, because the winner is chosen by something else, such as wall clocks.
    Any,
}

/// A consistency model, together with what is known about the cluster's clocks. Times are ticks
/// since the history began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reference {
    pub(crate) consistency: Consistency,
    pub(crate) wall_clocks: (i64, i64),
    pub(crate) has_one_log: bool,
    pub(crate) has_one_leader: bool,
    pub(crate) has_dirty_reads: bool,
    pub(crate) certifies_single_keys: bool,
    pub(crate) takes_in_two_steps: bool,
    pub(crate) has_pipelines: bool,
    pub(crate) keeps_updates: bool,
    pub(crate) recovered: Option<(Phase, u64)>,
}

impl Reference {
    /// The reference for `consistency`, where all wall clocks start at 0.
    #[must_use]
    pub const fn new(consistency: Consistency) -> Self {
        Self {
            consistency,
            wall_clocks: (0, 0),
            has_one_log: false,
            has_one_leader: false,
            has_dirty_reads: false,
            certifies_single_keys: false,
            takes_in_two_steps: false,
            has_pipelines: false,
            keeps_updates: false,
            recovered: None,
        }
    }

    /// Whether its model is linearizability.
    #[must_use]
    pub const fn is_linearizable(&self) -> bool {
        matches!(self.consistency, Consistency::LINEARIZABLE) && !self.has_dirty_reads
    }

    /// States that a read may show an update that has not taken effect yet, and perhaps never will.
    /// Such reads need not fit the order of the updates.
    #[must_use]
    pub const fn with_dirty_reads(self) -> Self {
        Self { has_dirty_reads: true, ..self }
    }

    /// States that an update of a single key is atomic under snapshot isolation, even if it writes
    /// nothing. For example, a deletion finds every key that was written before it began.
    #[must_use]
    pub const fn with_atomic_updates(self) -> Self {
        Self { certifies_single_keys: true, ..self }
    }

    /// States that a `Take` is a read and a separate deletion. Two concurrent ones may then both
    /// return the value.
    #[must_use]
    pub const fn with_takes_in_two_steps(self) -> Self {
        Self { takes_in_two_steps: true, ..self }
    }

    /// States that a client may send requests before earlier ones are answered. Those that get an
    /// answer take effect in their order.
    #[must_use]
    pub const fn with_pipelines(self) -> Self {
        Self { has_pipelines: true, ..self }
    }

    /// States that no acknowledged update is lost, although the model is a lossy one. A late copy
    /// of its request is then recognised, and cannot take effect after the answer.
    #[must_use]
    pub const fn with_kept_updates(self) -> Self {
        Self { keeps_updates: true, ..self }
    }

    /// Sets by how much the slowest and the fastest wall clock are ahead of the history's time.
    #[must_use]
    pub const fn with_wall_clocks(self, slowest: i64, fastest: i64) -> Self {
        Self { wall_clocks: (slowest, fastest), ..self }
    }

    /// States that all keys share one log, and that a session token is a position in that log.
    /// Otherwise, the model holds for each key separately, unless a request spans several keys.
    #[must_use]
    pub const fn with_one_log(self) -> Self {
        Self { has_one_log: true, ..self }
    }

    /// States that one leader measures all TTLs, and never restarts. Then no TTL may last longer
    /// than was asked.
    #[must_use]
    pub const fn with_one_leader(self) -> Self {
        Self { has_one_leader: true, ..self }
    }

    /// States that the cluster had recovered from all faults at `time`, before the requests of
    /// `phase` and later phases. Those requests must see every acknowledged update, and no TTL may
    /// last longer than if it had been set at `time`.
    #[must_use]
    pub const fn recovered_before(self, phase: Phase, time: u64) -> Self {
        Self { recovered: Some((phase, time)), ..self }
    }
}

/// The result of checking a history. The worst is the greatest.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Verdict {
    /// The model allows every answer.
    Allowed,
    /// So many requests have no answer that the search for an order reached its limit.
    Undecided,
    /// The model does not allow this answer after the earlier ones.
    Wrong(WrongAnswer),
}

/// An answer that the model does not allow.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct WrongAnswer {
    /// The request.
    pub id: OperationId,
    /// Why the answer is wrong, as a clause.
    pub reason: String,
}
