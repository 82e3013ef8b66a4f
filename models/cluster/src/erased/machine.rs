//! Wraps the methods and properties of one protocol in a trait object that takes and returns
//! type-erased values.

use std::any::Any;
use std::collections::BTreeSet;
use std::fmt;

use super::typed_views::{Places, typed_input};
use super::{AnyMessage, AnyTimer, AnyValue, Erased, Stepped};
use crate::model::shared::digest;
use crate::{
    Cluster, Conditions, Description, Environment, Judge, Kind, Narrate, Past, Property, View,
    Violation,
};
use holdfast_contract::protocol::{Effects, Input, Persist, Purpose, Readings};
use holdfast_contract::renaming::Renaming;
use holdfast_contract::vocabulary::{Key, ReplicaId, Timestamp};

/// The methods of `Protocol` and `Narrate` that have the same names, and the judges of the
/// protocol's properties.
pub(super) trait Machine: Send + Sync {
    fn protocol(&self) -> &dyn Any;
    fn equals(&self, protocol: &dyn Any) -> bool;
    fn digest(&self) -> u64;
    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn has_renamer(&self) -> bool;
    fn renamed(&self, by: &Renaming) -> Erased;

    fn purpose(&self, timer: AnyTimer) -> Purpose;
    fn start(&self, me: ReplicaId, durable: Option<&AnyValue>, now: Timestamp) -> Stepped;
    fn step(
        &self,
        me: ReplicaId,
        replica: &AnyValue,
        now: Readings,
        input: &Input<Erased>,
    ) -> Stepped;
    fn doubting(&self, durable: &AnyValue, is_short: bool, nonce: u64) -> Option<AnyValue>;
    fn half_saved(&self, earlier: &AnyValue, later: &AnyValue) -> Option<AnyValue>;
    fn is_obsolete(&self, message: &AnyMessage, from: ReplicaId, receiver: &AnyValue) -> bool;
    fn synced(&self, durable: &AnyValue) -> Option<AnyMessage>;
    fn ignored_messages_stay(&self) -> bool;

    /// Whether property `index` is true of a state.
    fn holds(&self, index: usize, view: &View<'_, Erased>) -> bool;
    /// Whether property `index` is true of a step.
    fn keeps(&self, index: usize, before: &View<'_, Erased>, after: &View<'_, Erased>) -> bool;

    fn is_restatement(&self, property: &str) -> bool;
    fn guaranteed(&self, under: &Conditions) -> Cluster<Erased>;
    fn shared_invariants(&self) -> Cluster<Erased>;
    fn overwrite(&self) -> Option<&'static str>;
    fn is_black_box(&self) -> bool;
    fn in_place(&self) -> Erased;
    fn kinds(&self) -> Vec<Kind>;
    fn problem(&self, environment: &Environment) -> Option<String>;
    fn audit(&self) -> Result<Option<usize>, String>;
    fn change(&self, before: Option<&AnyValue>, after: &AnyValue) -> Vec<String>;
    fn describe(&self, replica: &AnyValue) -> Description;
    fn describe_durable(&self, durable: &AnyValue) -> Description;
    fn describe_keys(&self, durable: &AnyValue, keys: &BTreeSet<Key>) -> Description;
    fn refusal(
        &self,
        before: &AnyValue,
        from: ReplicaId,
        message: &AnyMessage,
        after: &AnyValue,
    ) -> Option<String>;
    fn title(&self, replica: ReplicaId) -> String;
    fn violation_after(&self, property: &str, past: &Past<'_, Erased>) -> Option<Violation>;
    fn staleness(&self, view: &View<'_, Erased>, replica: ReplicaId) -> String;
}

/// A protocol with its properties.
pub(super) struct Typed<P: Narrate> {
    pub(super) protocol: P,
    pub(super) properties: Vec<Property<P>>,
}

impl<P: Narrate> Machine for Typed<P> {
    fn protocol(&self) -> &dyn Any {
        &self.protocol
    }

    fn equals(&self, protocol: &dyn Any) -> bool {
        protocol.downcast_ref() == Some(&self.protocol)
    }

    fn digest(&self) -> u64 {
        digest(&self.protocol)
    }

    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.protocol.fmt(f)
    }

    fn has_renamer(&self) -> bool {
        P::RENAMER.is_some()
    }

    fn renamed(&self, by: &Renaming) -> Erased {
        let renamed = (super::value::renamer::<P>().configuration)(&self.protocol, by);
        Erased::of(renamed, self.properties.clone())
    }

    fn purpose(&self, timer: AnyTimer) -> Purpose {
        self.protocol.purpose(timer.typed())
    }

    fn start(&self, me: ReplicaId, durable: Option<&AnyValue>, now: Timestamp) -> Stepped {
        let mut effects = Effects::none();
        let replica = self.protocol.start(me, durable.map(AnyValue::typed), now, &mut effects);
        Stepped { replica: AnyValue::replica::<P>(replica), effects: erased(effects) }
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &AnyValue,
        now: Readings,
        input: &Input<Erased>,
    ) -> Stepped {
        let before: &P::Replica = replica.typed();
        let (mut after, mut effects) = (before.clone(), Effects::none());
        self.protocol.step_at(me, &mut after, now, typed_input(input), &mut effects);
        let replica =
            if after == *before { replica.clone() } else { AnyValue::replica::<P>(after) };
        Stepped { replica, effects: erased(effects) }
    }

    fn doubting(&self, durable: &AnyValue, is_short: bool, nonce: u64) -> Option<AnyValue> {
        self.protocol.doubting(durable.typed(), is_short, nonce).map(AnyValue::durable::<P>)
    }

    fn half_saved(&self, earlier: &AnyValue, later: &AnyValue) -> Option<AnyValue> {
        self.protocol.half_saved(earlier.typed(), later.typed()).map(AnyValue::durable::<P>)
    }

    fn is_obsolete(&self, message: &AnyMessage, from: ReplicaId, receiver: &AnyValue) -> bool {
        self.protocol.is_obsolete(message.typed(), from, receiver.typed())
    }

    fn synced(&self, durable: &AnyValue) -> Option<AnyMessage> {
        self.protocol.synced(durable.typed()).map(AnyMessage::of::<P>)
    }

    fn ignored_messages_stay(&self) -> bool {
        self.protocol.ignored_messages_stay()
    }

    fn holds(&self, index: usize, view: &View<'_, Erased>) -> bool {
        match self.properties[index].judge {
            Judge::Invariant(is_true)
            | Judge::Witness(is_true)
            | Judge::Eventually(is_true)
            | Judge::Recoverable(is_true) => {
                is_true(&view.typed_view(&self.protocol, &Places::new()))
            }
            Judge::Guarantee(_) | Judge::Transition(_) => {
                unreachable!("other code checks these kinds of property")
            }
        }
    }

    fn keeps(&self, index: usize, before: &View<'_, Erased>, after: &View<'_, Erased>) -> bool {
        let Judge::Transition(keeps) = self.properties[index].judge else {
            unreachable!("only a transition invariant checks steps")
        };
        let protocol = &self.protocol;
        keeps(
            &before.typed_view(protocol, &Places::new()),
            &after.typed_view(protocol, &Places::new()),
        )
    }

    fn is_restatement(&self, property: &str) -> bool {
        P::RESTATEMENTS.iter().any(|it| it.name == property)
    }

    fn guaranteed(&self, under: &Conditions) -> Cluster<Erased> {
        let made = P::PROMISES.iter().filter(|it| it.is_made(&self.protocol, under));
        let properties = made.flat_map(|it| it.properties).copied().collect();
        let (protocol, Conditions { environment, clients, .. }) = (self.protocol.clone(), under);
        Cluster {
            protocol,
            environment: *environment,
            clients,
            properties,
            stop: Default::default(),
        }
        .erased()
    }

    fn shared_invariants(&self) -> Cluster<Erased> {
        Cluster {
            protocol: self.protocol.clone(),
            environment: Environment::CALM,
            clients: &[],
            properties: [
                &self.properties,
                P::SHARED_INVARIANTS,
                P::SHARED_LIVENESS.as_slice(),
                P::OVERWRITE.as_slice(),
            ]
            .concat(),
            stop: Default::default(),
        }
        .erased()
    }

    fn overwrite(&self) -> Option<&'static str> {
        P::OVERWRITE.map(|it| it.name)
    }

    fn is_black_box(&self) -> bool {
        P::IS_BLACK_BOX
    }

    fn in_place(&self) -> Erased {
        Erased::of(self.protocol.in_place(), self.properties.clone())
    }

    fn kinds(&self) -> Vec<Kind> {
        Kind::all::<P>()
    }

    fn problem(&self, environment: &Environment) -> Option<String> {
        self.protocol.problem(environment)
    }

    fn audit(&self) -> Result<Option<usize>, String> {
        self.protocol.audit()
    }

    fn change(&self, before: Option<&AnyValue>, after: &AnyValue) -> Vec<String> {
        self.protocol.change(before.map(AnyValue::typed), after.typed())
    }

    fn describe(&self, replica: &AnyValue) -> Description {
        self.protocol.describe(replica.typed())
    }

    fn describe_durable(&self, durable: &AnyValue) -> Description {
        self.protocol.describe_durable(durable.typed())
    }

    fn describe_keys(&self, durable: &AnyValue, keys: &BTreeSet<Key>) -> Description {
        self.protocol.describe_keys(durable.typed(), keys)
    }

    fn refusal(
        &self,
        before: &AnyValue,
        from: ReplicaId,
        message: &AnyMessage,
        after: &AnyValue,
    ) -> Option<String> {
        self.protocol.refusal(before.typed(), from, message.typed(), after.typed())
    }

    fn title(&self, replica: ReplicaId) -> String {
        self.protocol.title(replica)
    }

    fn violation_after(&self, property: &str, past: &Past<'_, Erased>) -> Option<Violation> {
        let places: Vec<_> = past.views.iter().map(|_| Places::new()).collect();
        let views = past.views.iter().zip(&places);
        let views = views.map(|(view, places)| view.typed_view(&self.protocol, places)).collect();
        P::violation_after(property, &Past { views, first: past.first })
    }

    fn staleness(&self, view: &View<'_, Erased>, replica: ReplicaId) -> String {
        P::staleness(&view.typed_view(&self.protocol, &Places::new()), replica)
    }
}

fn erased<P: Narrate>(effects: Effects<P>) -> Effects<Erased> {
    let Effects { persist, send, reply, arm } = effects;
    let erase =
        |Persist { durable, sync }| Persist { durable: AnyValue::durable::<P>(durable), sync };
    Effects {
        persist: persist.map(erase),
        send: send.into_iter().map(|(to, message)| (to, AnyMessage::of::<P>(message))).collect(),
        reply,
        arm: arm.into_iter().map(AnyTimer::of::<P>).collect(),
    }
}
