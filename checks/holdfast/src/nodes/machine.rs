//! Adapts a user's state machine to the interface through which a node drives a protocol.

use std::fmt::{self, Debug};

use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, Readings, Renamer};
use holdfast_contract::vocabulary::{Refusal, ReplicaId, Request, Timestamp};
use holdfast_node::config::{Patience, Timers};
use holdfast_node::disk::Journal;
use holdfast_node::hosted::{
    Contents, Coordination, Facts, Hosted, Observation, Printed, Service, variant, variants,
};
use serde::{Deserialize, Serialize};

use super::Sendable;

/// Adapts a user's protocol to the interface that a node runs.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct AsNode<P>(pub P);

impl<P: Debug> Debug for AsNode<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A durable state that is written whole at each change.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Kept<D>(pub D);

impl<D> Journal for Kept<D>
where
    D: Clone + Debug + PartialEq + Send + Serialize + for<'de> Deserialize<'de> + 'static,
{
    type Change = Self;

    fn change(&self, later: &Self) -> Self {
        later.clone()
    }

    fn changed(self, change: Self) -> Result<Self, String> {
        Ok(change)
    }
}

// A method that is not forwarded would make nodes run other code than the model checker has
// checked.
#[deny(clippy::missing_trait_methods)]
impl<P: Sendable> Protocol for AsNode<P> {
    type Replica = P::Replica;
    type Durable = Kept<P::Durable>;
    type Message = P::Message;
    type Timer = P::Timer;

    /// Nodes use no symmetry reduction.
    fn renamer(&self) -> Option<Renamer<Self>> {
        None
    }

    fn isolation(&self) -> Option<&dyn std::any::Any> {
        self.0.isolation()
    }

    fn replicas(&self) -> u8 {
        self.0.replicas()
    }

    fn purpose(&self, timer: P::Timer) -> Purpose {
        self.0.purpose(timer)
    }

    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Kept<P::Durable>>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> P::Replica {
        let mut own = Effects::none();
        let replica = self.0.start(me, durable.map(|kept| &kept.0), now, &mut own);
        *effects = kept(own);
        replica
    }

    fn doubting(
        &self,
        durable: &Kept<P::Durable>,
        is_short: bool,
        nonce: u64,
    ) -> Option<Kept<P::Durable>> {
        self.0.doubting(&durable.0, is_short, nonce).map(Kept)
    }

    fn half_saved(&self, earlier: &Self::Durable, later: &Self::Durable) -> Option<Self::Durable> {
        self.0.half_saved(&earlier.0, &later.0).map(Kept)
    }

    fn is_obsolete(&self, message: &P::Message, from: ReplicaId, receiver: &P::Replica) -> bool {
        self.0.is_obsolete(message, from, receiver)
    }

    fn synced(&self, durable: &Kept<P::Durable>) -> Option<P::Message> {
        self.0.synced(&durable.0)
    }

    fn ignored_messages_stay(&self) -> bool {
        self.0.ignored_messages_stay()
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut P::Replica,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let mut own = Effects::none();
        self.0.step(me, replica, now, unwrapped(input), &mut own);
        *effects = kept(own);
    }

    fn step_at(
        &self,
        me: ReplicaId,
        replica: &mut P::Replica,
        readings: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let mut own = Effects::none();
        self.0.step_at(me, replica, readings, unwrapped(input), &mut own);
        *effects = kept(own);
    }
}

fn unwrapped<P: Sendable>(input: Input<AsNode<P>>) -> Input<P> {
    match input {
        Input::Request { from, request } => Input::Request { from, request },
        Input::Message { from, message } => Input::Message { from, message },
        Input::Timeout(timer) => Input::Timeout(timer),
    }
}

fn kept<P: Sendable>(effects: Effects<P>) -> Effects<AsNode<P>> {
    let Effects { persist, send, reply, arm } = effects;
    let persist = persist.map(|Persist { durable, sync }| Persist { durable: Kept(durable), sync });
    Effects { persist, send, reply, arm }
}

impl<P: Sendable> Hosted for AsNode<P> {
    type Observer = ();

    const KINDS: &'static [&'static str] = &["message"];

    fn kinds() -> Vec<&'static str> {
        match variants::<P::Message>() {
            [] => Self::KINDS.to_vec(),
            variants => variants.to_vec(),
        }
    }

    fn kind(message: &P::Message) -> usize {
        match variants::<P::Message>().len() {
            0 => 0,
            count => variant(message).min(count - 1),
        }
    }

    fn patience(&self, timer: P::Timer, timers: &Timers) -> Patience {
        match self.purpose(timer) {
            Purpose::Progress => Patience::exactly(timers.heartbeat),
            Purpose::Suspicion => {
                Patience { at_least: timers.suspect, at_most: timers.suspect_at_most }
            }
        }
    }

    /// Arming a failure detector again postpones it. A retransmission timer is never postponed, or
    /// it would not fire under load.
    fn is_put_off(&self, timer: P::Timer) -> bool {
        self.purpose(timer) == Purpose::Suspicion
    }

    fn is_bulky(_: &P::Message) -> bool {
        false
    }

    fn is_plausible(&self, _: &P::Message) -> bool {
        true
    }

    /// Clients may retry at any replica. Which followers hold an acknowledged write is unknown.
    fn service(&self) -> Service {
        Service {
            coordination: Coordination::Leader,
            guaranteed_followers: 0,
            reads_compete: false,
            reports_aborts: false,
        }
    }

    /// The protocol itself refuses unknown requests.
    fn admits(&self, _: &Request) -> Result<(), Refusal> {
        Ok(())
    }

    fn observe(&self, replica: &P::Replica, (): &mut ()) -> Observation {
        Observation { role: "replica", facts: Facts::Own(Printed::new(replica.clone())) }
    }

    fn contents(_: &P::Replica) -> Contents {
        Contents::Own
    }
}
