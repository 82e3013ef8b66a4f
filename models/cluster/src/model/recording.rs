//! Records the steps of a fault-free period, so that a trace can show the one that fails. A search
//! records nothing.

use std::sync::Arc;

use crate::{Action, Envelope, Shared, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;

/// A step of a fault-free period.
pub(crate) enum Event<P: Protocol> {
    /// The messages in flight are lost.
    Begin,
    /// These replicas take no further part.
    Isolate(ReplicaSet),
    /// For each replica, those that its messages do not reach from now on.
    Cut(Vec<ReplicaSet>),
    /// All clocks advance by so many ticks.
    Wait(u64),
    /// A new client sends this request.
    Ask(Shared<Envelope<P::Message>>),
    Act(Action<P>),
    /// The run gives up on replicas that never stop answering each other.
    Livelock,
}

/// The events of one run, each with the state after it. A run is cloned for every request that a
/// property tries, so the clones share their events.
pub(crate) type Recording<P> = Vec<Arc<(Event<P>, State<P>)>>;
