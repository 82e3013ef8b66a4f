//! Step traces. A trace records the inputs of one replica with digests of their effects, so that
//! the run can be replayed and compared.
//!
//! A trace is a sequence of checksummed records. Each boot of the node has a record with the
//! durable state, and each step has a record with its input and a digest of its effects. Only some
//! steps also have a digest of the whole state, because computing it takes time proportional to the
//! size of the store. Disk writes and replies to clients have their own records, because the node,
//! and not the state machine, decides when they happen.

mod hasher;
mod joined;
mod own_disk;
mod replay;
mod replies;
mod tracer;

#[cfg(test)]
pub(crate) mod tests;

use holdfast_models::protocol::{Effects, Input};
use holdfast_models::vocabulary::{ClientId, ReplicaId, Request, Timestamp};
use serde::{Deserialize, Serialize};

pub use joined::{Disagreement, Faults, Joined, join};
pub use replay::{Divergence, Replayed, replay};
pub use tracer::Tracer;

use crate::hosted::{Hosted, Pace};

/// A record of a trace.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
enum Entry<P: Hosted> {
    /// A boot of the replica.
    Started {
        me: ReplicaId,
        /// The identifier of the configuration.
        configuration: u64,
        durable: Option<P::Durable>,
        now: Timestamp,
        digests: Digests,
    },
    /// A handled input.
    Stepped {
        now: Timestamp,
        /// The rule of log compaction: see [`Hosted::at_pace`].
        pace: Pace,
        input: Given<P>,
        digests: Digests,
    },
    /// The durable state after the last step was written. Earlier releases did not go on before it
    /// was synced.
    Wrote { is_synced: bool },
    /// A reply left for its client.
    Replied { to: ClientId, digest: u64 },
    /// All writes but the last `unsynced` are on stable storage.
    Synced { unsynced: u64 },
    /// In the following steps, the wall clock is this many ticks ahead of `now`.
    WallClock { ahead: i64 },
}

/// An input in a trace.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
enum Given<P: Hosted> {
    Request { from: ClientId, request: Request },
    Message { from: ReplicaId, message: P::Message },
    Timeout(P::Timer),
}

impl<P: Hosted> Given<P> {
    fn of(input: &Input<P>) -> Self {
        match input.clone() {
            Input::Request { from, request } => Self::Request { from, request },
            Input::Message { from, message } => Self::Message { from, message },
            Input::Timeout(timer) => Self::Timeout(timer),
        }
    }

    fn input(self) -> Input<P> {
        match self {
            Self::Request { from, request } => Input::Request { from, request },
            Self::Message { from, message } => Input::Message { from, message },
            Self::Timeout(timer) => Input::Timeout(timer),
        }
    }
}

/// Digests of the result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Digests {
    /// The digest of messages, replies, timers and the sync policy.
    effects: u64,
    /// The digest of the replica's volatile and durable state. Only some steps have one.
    state: Option<u64>,
}

impl Digests {
    fn of<P: Hosted>(replica: &P::Replica, effects: &Effects<P>, includes_state: bool) -> Self {
        let sync = effects.persist.as_ref().map(|persist| persist.sync);
        let durable = effects.persist.as_ref().map(|persist| &persist.durable);
        Self {
            effects: hasher::digest(&(sync, &effects.send, &effects.reply, &effects.arm)),
            state: includes_state.then(|| hasher::digest(&(replica, durable))),
        }
    }
}
