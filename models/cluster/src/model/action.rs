//! The actions of a cluster. Each action is one step of the model, such as the delivery of a
//! message, a timeout or a crash.

use crate::{Address, Cluster, Crash, Envelope, FaultBudget, Shared};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet};

/// One step of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action<P: Protocol> {
    /// A client sends the next request of its script.
    Ask {
        /// The client.
        client: ClientId,
        /// The replica.
        at: ReplicaId,
        /// The index of the request in a [`Step::OneOf`](crate::Step::OneOf), and otherwise 0.
        choice: u8,
    },
    /// A client tells another one, outside the store, what it has done.
    Tell {
        /// The client that tells.
        client: ClientId,
    },
    /// A client retries its unanswered request.
    Retry {
        /// The client.
        client: ClientId,
        /// The replica.
        at: ReplicaId,
    },
    /// A client times out and goes on, without knowing the result of its request.
    GiveUp {
        /// The client.
        client: ClientId,
    },
    /// A message arrives.
    Deliver(Shared<Envelope<P::Message>>),
    /// A message is lost, with all its copies. If its sender is down, the crash has lost it
    /// instead, and only its last copy.
    Lose(Shared<Envelope<P::Message>>),
    /// A timer fires.
    Fire {
        /// The replica.
        replica: ReplicaId,
        /// The timer.
        timer: P::Timer,
    },
    /// A replica crashes in the middle of a step.
    CrashDuring {
        /// The step.
        stimulus: Stimulus<P>,
        /// How many of its effects happen; none if the crash interrupts the saving of its durable
        /// state.
        effects: u8,
        /// How it goes down.
        crash: Crash,
    },
    /// A replica crashes between two steps.
    Crash {
        /// The replica.
        replica: ReplicaId,
        /// The kind of crash.
        crash: Crash,
    },
    /// A replica restarts.
    Restart {
        /// The replica.
        replica: ReplicaId,
    },
    /// A disk is flushed: what was written is synced. If the replica waits for that, the notice
    /// arrives in a later step.
    Flush {
        /// The replica.
        replica: ReplicaId,
    },
    /// The synced state of a disk is copied. Later the disk may return to that copy.
    Copy {
        /// The replica.
        replica: ReplicaId,
    },
    /// Clocks advance by one tick.
    Tick {
        /// The replicas whose clocks advance.
        clocks: ReplicaSet,
    },
    /// A clock is set back or ahead.
    SetClock {
        /// The replica.
        replica: ReplicaId,
    },
    /// The partition appears.
    Cut,
    /// The partition goes away.
    Heal,
    /// The faults end: see [`Stability`](crate::Stability).
    Stabilize,
}

/// The cause of a replica's step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Stimulus<P: Protocol> {
    /// A message arrives.
    Deliver(Shared<Envelope<P::Message>>),
    /// A timer fires.
    Fire {
        /// The replica.
        replica: ReplicaId,
        /// The timer.
        timer: P::Timer,
    },
}

impl<P: Protocol> Action<P> {
    /// The participant that takes the step, if one does.
    pub fn place(&self) -> Option<Address> {
        match self {
            Self::Ask { client, .. }
            | Self::Tell { client }
            | Self::Retry { client, .. }
            | Self::GiveUp { client } => Some(Address::Client(*client)),
            Self::Deliver(envelope)
            | Self::CrashDuring { stimulus: Stimulus::Deliver(envelope), .. } => Some(envelope.to),
            Self::Fire { replica, .. }
            | Self::CrashDuring { stimulus: Stimulus::Fire { replica, .. }, .. }
            | Self::Crash { replica, .. }
            | Self::Restart { replica }
            | Self::Flush { replica }
            | Self::Copy { replica }
            | Self::SetClock { replica } => Some(Address::Replica(*replica)),
            Self::Lose(_) | Self::Tick { .. } | Self::Cut | Self::Heal | Self::Stabilize => None,
        }
    }

    /// The message that arrives in the step, if one does.
    pub const fn arriving(&self) -> Option<&Shared<Envelope<P::Message>>> {
        match self {
            Self::Deliver(envelope)
            | Self::CrashDuring { stimulus: Stimulus::Deliver(envelope), .. } => Some(envelope),
            _ => None,
        }
    }

    /// Whether the action is a fault before a run is stable. [`Cluster::is_due`] looks at the
    /// state, too.
    #[must_use]
    pub fn is_fault(&self, cluster: &Cluster<P>) -> bool {
        match self {
            Self::Fire { timer, .. } => cluster.protocol.purpose(*timer) == Purpose::Suspicion,
            // A client with unlimited retries goes on until it is answered.
            Self::Retry { .. } => cluster.environment.faults.retries != FaultBudget::UNLIMITED,
            Self::GiveUp { .. }
            | Self::Lose(_)
            | Self::CrashDuring { .. }
            | Self::Crash { .. }
            | Self::Copy { .. }
            | Self::Tick { .. }
            | Self::SetClock { .. }
            | Self::Cut => true,
            Self::Ask { .. }
            | Self::Tell { .. }
            | Self::Deliver(_)
            | Self::Restart { .. }
            | Self::Flush { .. }
            | Self::Heal
            | Self::Stabilize => false,
        }
    }
}
