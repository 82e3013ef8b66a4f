//! The states at which a fault-free period begins or pauses, and what reads find there.

use std::sync::Arc;

use crate::model::fixed_order::RunState;
use crate::model::recording::Recording;
use crate::{Place, Shared};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet};

/// The items of a protocol's `Rules` that may differ between the states of one search.
pub(super) type Pace = (u64, bool);

/// Everything that the beginning of a fault-free period reads.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Start<P: Protocol> {
    /// Nothing is kept of a replica that is cut off, so that its state cannot matter to the others.
    pub(super) places: Vec<Option<Shared<Place<P>>>>,
    pub(super) pace: Pace,
}

/// Everything that the rest of a fault-free period reads, besides the history.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Paused<P: Protocol> {
    pub(super) run: RunState<P>,
    pub(super) side: ReplicaSet,
    pub(super) next: ReplicaId,
    pub(super) has_timed_out: bool,
    pub(super) turns: usize,
    pub(super) client: ClientId,
    pub(super) pace: Pace,
}

/// A fault-free period between two steps.
#[derive(Clone)]
pub(super) struct Pause<P: Protocol> {
    pub(super) state: Shared<Paused<P>>,
    pub(super) recording: Option<Recording<P>>,
}

/// The ends of several fault-free periods.
pub(super) type Pauses<P> = Arc<[Pause<P>]>;

/// What the replicas of one side answer to a read.
#[derive(Clone)]
pub(super) enum Reads<P: Protocol> {
    /// Every answer shows all acknowledged updates, or updates that may replace them.
    Complete {
        /// Whether that is also true if no unanswered update has taken effect.
        is_certain: bool,
    },
    /// This replica's answer lacks an update, as the text describes. The run ends with that answer.
    Miss(ReplicaId, String, Pause<P>),
    /// No read succeeds. The run ends with the last one that was tried, if any was.
    Unanswered(Option<Pause<P>>),
}
