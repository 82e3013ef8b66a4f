//! Wraps the methods and properties of one protocol in a trait object that takes and returns
//! type-erased values.

use std::any::Any;
use std::collections::BTreeSet;
use std::fmt;

use super::typed_views::{Places, typed_input};
use super::{AnyMessage, AnyTimer, AnyValue, Erased, Stepped, erased_properties};
use crate::model::shared::digest;
use crate::{
    Client, Conditions, Description, Environment, Judge, Kind, Narrate, Past, Property, View,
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
    fn replaced(&self, protocol: &dyn Any) -> Erased;

    fn purpose(&self, timer: AnyTimer) -> Purpose;
    fn start(&self, me: ReplicaId, durable: Option<&AnyValue>, now: Timestamp) -> Stepped;
    fn step(
        &self,
        me: ReplicaId,
        replica: &AnyValue,
        now: Readings,
        input: &Input<Erased>,
    ) -> Stepped;
    fn step_unhashed(
        &self,
        me: ReplicaId,
        replica: &mut AnyValue,
        now: Readings,
        input: &Input<Erased>,
    ) -> Effects<Erased>;
    fn doubting(&self, durable: &AnyValue, is_short: bool, nonce: u64) -> Option<AnyValue>;
    fn half_saved(&self, earlier: &AnyValue, later: &AnyValue) -> Option<AnyValue>;
    fn is_obsolete(&self, message: &AnyMessage, from: ReplicaId, receiver: &AnyValue) -> bool;
    fn synced(&self, durable: &AnyValue) -> Option<AnyMessage>;
    fn ignored_messages_stay(&self) -> bool;

    /// Whether the property that `view` was made for is true of its state.
    fn holds(&self, view: &View<'_, Erased>) -> bool;
    /// Whether the property that `after` was made for is true of a step.
    fn keeps(&self, before: &View<'_, Erased>, after: &View<'_, Erased>) -> bool;

    fn is_restatement(&self, property: &str) -> bool;
    fn guaranteed(&self, under: &Conditions) -> Vec<Property<Erased>>;
    fn shared_invariants(&self) -> Vec<Property<Erased>>;
    fn patient(&self, environment: Environment, clients: &[Client]) -> Environment;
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

pub(super) struct Typed<P: Narrate> {
    pub(super) protocol: P,
}

fn judge<P: Narrate>(view: &View<'_, Erased>) -> Judge<P> {
    let typed = view.typed_judge().and_then(|it| it.downcast_ref());
    *typed.expect("the view was made for a property of this protocol")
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
        Erased::of(renamed)
    }

    fn replaced(&self, protocol: &dyn Any) -> Erased {
        Erased::of(protocol.downcast_ref::<P>().expect("it is the same protocol").clone())
    }

    fn purpose(&self, timer: AnyTimer) -> Purpose {
        self.protocol.purpose(timer.typed())
    }

    fn start(&self, me: ReplicaId, durable: Option<&AnyValue>, now: Timestamp) -> Stepped {
        let mut effects = Effects::none();
        let replica = self.protocol.start(me, durable.map(AnyValue::typed), now, &mut effects);
        Stepped {
            replica: AnyValue::replica::<P>(replica),
            effects: erased(effects, AnyValue::durable::<P>),
        }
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
        Stepped { replica, effects: erased(effects, AnyValue::durable::<P>) }
    }

    fn step_unhashed(
        &self,
        me: ReplicaId,
        replica: &mut AnyValue,
        now: Readings,
        input: &Input<Erased>,
    ) -> Effects<Erased> {
        let mut effects = Effects::none();
        self.protocol.step_at(me, replica.typed_mut(), now, typed_input(input), &mut effects);
        erased(effects, AnyValue::unhashed_durable::<P>)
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

    fn holds(&self, view: &View<'_, Erased>) -> bool {
        match judge::<P>(view) {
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

    fn keeps(&self, before: &View<'_, Erased>, after: &View<'_, Erased>) -> bool {
        let Judge::Transition(keeps) = judge::<P>(after) else {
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

    fn guaranteed(&self, under: &Conditions) -> Vec<Property<Erased>> {
        let made = P::ALL_GUARANTEES.iter().filter(|it| it.is_made(&self.protocol, under));
        made.flat_map(|it| erased_properties(it.properties)).collect()
    }

    fn shared_invariants(&self) -> Vec<Property<Erased>> {
        let (liveness, overwrite) = (&const { P::SHARED_LIVENESS }, &const { P::OVERWRITE });
        let all = [P::SHARED_INVARIANTS, liveness.as_slice(), overwrite.as_slice()];
        all.into_iter().flat_map(erased_properties).collect()
    }

    fn patient(&self, environment: Environment, clients: &[Client]) -> Environment {
        self.protocol.patient(environment, clients)
    }

    fn overwrite(&self) -> Option<&'static str> {
        P::OVERWRITE.map(|it| it.name)
    }

    fn is_black_box(&self) -> bool {
        P::IS_BLACK_BOX
    }

    fn in_place(&self) -> Erased {
        Erased::of(self.protocol.in_place())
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

fn erased<P: Narrate>(effects: Effects<P>, disk: fn(P::Durable) -> AnyValue) -> Effects<Erased> {
    let Effects { persist, send, reply, arm } = effects;
    let erase = |Persist { durable, sync }| Persist { durable: disk(durable), sync };
    Effects {
        persist: persist.map(erase),
        send: send.into_iter().map(|(to, message)| (to, AnyMessage::of::<P>(message))).collect(),
        reply,
        arm: arm.into_iter().map(AnyTimer::of::<P>).collect(),
    }
}
