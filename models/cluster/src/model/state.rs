//! The state of a cluster.

use std::sync::Arc;

use crate::{ClientState, FaultBudget, Network, Shared};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use holdfast_reference::consistency::History;

/// Everything that may differ between two states of one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State<P: Protocol> {
    /// The machine of each replica.
    pub places: Vec<Place<P>>,
    /// The messages in flight.
    pub network: Network<P::Message>,
    /// The state of each client.
    pub clients: Vec<ClientState>,
    /// The requests and replies of all clients.
    pub history: Shared<History>,
    /// Faults that may still happen.
    pub budget: FaultBudget,
    /// Whether the partition is up.
    pub partitioned: bool,
    /// Whether the faults have ended: see [`Stability`](crate::Stability).
    pub stable: bool,
    /// Transition invariants that the last step broke: bit `i` for the scenario's property `i`.
    pub broken: u32,
    /// The message of a handler that panicked. Nothing happens after that.
    pub panicked: Option<Arc<str>>,
}

/// A machine: a disk, a clock, and a process while it runs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Place<P: Protocol> {
    /// The disk, which survives the process.
    pub disk: Disk<P::Durable>,
    /// Its clock, as if it had never been set.
    pub clock: Timestamp,
    /// By how many ticks the clock has been set ahead, or back if negative.
    pub set_by: i64,
    /// How often its replica had to recover from a possible loss of synced data. Kept outside that
    /// disk, so that no copy resets it.
    pub doubts: u64,
    /// Whether its replica has gone down for good.
    pub is_gone: bool,
    /// The replica, unless it is down.
    pub process: Option<Process<P>>,
}

/// A running replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process<P: Protocol> {
    /// Its state.
    pub replica: Shared<P::Replica>,
    /// Its armed timers, in order.
    pub timers: Vec<P::Timer>,
}

/// The persisted states of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Disk<D> {
    /// The state that survives a crash of the process.
    pub written: Option<Shared<D>>,
    /// The state that survives a crash of the machine.
    pub synced: Option<Shared<D>>,
    /// An earlier synced state that the disk may return to.
    pub copied: Option<Shared<D>>,
}

impl<P: Protocol> Place<P> {
    /// The clock reading that its replica sees.
    #[must_use]
    pub const fn reading(&self) -> Timestamp {
        Timestamp(self.clock.0.saturating_add_signed(self.set_by))
    }
}

impl<P: Protocol> State<P> {
    /// The machine of `replica`.
    #[must_use]
    pub fn place(&self, replica: ReplicaId) -> &Place<P> {
        &self.places[usize::from(replica.0)]
    }

    /// The bit of [`State::broken`] for refinement, if the last step has violated it; otherwise 0.
    #[must_use]
    pub const fn left_the_proof(&self) -> u32 {
        self.broken & LEFT_THE_PROOF
    }

    pub(crate) fn place_mut(&mut self, replica: ReplicaId) -> &mut Place<P> {
        &mut self.places[usize::from(replica.0)]
    }
}

/// The bit of [`State::broken`] for [`crate::Property::OBSOLETE_MESSAGES_ARE_IGNORED`]. Scenarios
/// judge fewer properties than there are bits.
pub(crate) const ACTED_ON_OBSOLETE: u32 = 1 << 31;

/// The bit of [`State::broken`] for [`crate::Property::refinement`].
pub(crate) const LEFT_THE_PROOF: u32 = 1 << 30;
