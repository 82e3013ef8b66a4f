//! A read-only view of one state of a cluster. Properties inspect the state through this view.

mod scene;

use std::cell::Cell;
use std::sync::atomic::Ordering;

use crate::erased::{Erased, KeptPlace, Places};
use crate::inspection::notes;
use crate::model::clocks::wall_clock_steps;
use crate::model::handled::{Handled, Trial};
use crate::properties::property::TypedJudge;
use crate::{
    Client, ClientState, Cluster, Disk, Environment, FaultBudget, Place, Property, Shared, State,
    Step,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet, RequestOptions, Timestamp};
use holdfast_reference::consistency::History;
pub(crate) use scene::{Check, CopyOf, Data, Goal, Rules};
use scene::{Own, Scene};

/// View of one state, for properties.
pub struct View<'a, P: Protocol> {
    scene: Scene<'a, P>,
    reads: Reads<'a>,
}

/// The record of what a judgement reads, and the cache that relies on it.
#[derive(Clone, Copy)]
struct Reads<'a> {
    watch: Option<&'a Watch>,
    /// In a fault-free period, the record for the state before it. Both have the same history.
    origin: Option<&'a Watch>,
    /// The replicas that a cached judgement has looked at.
    replicas: Option<&'a Cell<ReplicaSet>>,
    memory: Option<&'a dyn Memory>,
    /// The index of the property that is being evaluated.
    property: Option<usize>,
    /// Its judge with the protocol's own types, if it is erased.
    typed: Option<TypedJudge>,
}

/// Evaluates an expression that does not depend on the protocol's types, in the state of a view.
macro_rules! untyped {
    ($view:expr, |$own:ident| $value:expr) => {
        match &$view.scene {
            Scene::Own($own) => $value,
            Scene::Typed { erased: $own, .. } => $value,
        }
    };
}

/// Cache of judgements about one or two replicas.
pub trait Memory {
    /// The cached answer to `question` about these replicas in their current states.
    fn recall(&self, question: usize, replicas: [ReplicaId; 2]) -> Option<bool>;

    /// Stores the answer: it is the same whenever these replicas are in these states.
    fn keep(&self, question: usize, replicas: [ReplicaId; 2], answer: bool);
}

/// Record of what a property looks at. Judging is deterministic and sees nothing else, so states
/// that are equal in these parts are judged equally.
#[derive(Debug, Default)]
pub struct Watch {
    /// The parts looked at so far.
    pub seen: Cell<Seen>,
    /// Whether the state is quiescent. The caller knows: a state that is assembled only to be
    /// judged may lack the parts that decide it.
    pub quiescent: bool,
}

/// The parts of a state that were looked at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Seen {
    /// Replicas and disks.
    pub places: bool,
    /// The clients' history.
    pub history: bool,
    /// The clients' states.
    pub clients: bool,
    /// Whether an action is due.
    pub quiescence: bool,
    /// The violations of the last step.
    pub broken: bool,
}

impl<'a, P: Protocol> View<'a, P> {
    /// A view of `state`.
    #[must_use]
    pub const fn new(cluster: &'a Cluster<P>, state: &'a State<P>) -> Self {
        let reads = Reads::NONE;
        Self { scene: Scene::Own(Own::new(cluster, state)), reads }
    }

    /// A view of `state` that records what is looked at.
    #[must_use]
    pub const fn watched(cluster: &'a Cluster<P>, state: &'a State<P>, watch: &'a Watch) -> Self {
        let reads = Reads { watch: Some(watch), ..Reads::NONE };
        Self { scene: Scene::Own(Own::new(cluster, state)), reads }
    }

    /// The same for a state in parts: `rest` with these `places`, after a step that violates the
    /// properties `broken`.
    #[doc(hidden)]
    #[must_use]
    pub const fn of_parts(
        cluster: &'a Cluster<P>,
        (places, rest, broken): (&'a [&'a KeptPlace<P>], &'a State<P>, u32),
        watch: &'a Watch,
    ) -> Self {
        let scene = Scene::Own(Own { places: Some(places), broken, ..Own::new(cluster, rest) });
        Self { scene, ..Self::watched(cluster, rest, watch) }
    }

    /// A view of `state`, to which the step on `trial` has led.
    pub(crate) const fn trying(
        cluster: &'a Cluster<P>,
        state: &'a State<P>,
        trial: &'a Trial<'a, P>,
    ) -> Self {
        let scene = Scene::Own(Own { trial: Some(trial), ..Own::new(cluster, state) });
        Self { scene, ..Self::new(cluster, state) }
    }

    /// The same view, with a cache for judgements about one or two replicas.
    #[must_use]
    pub const fn remembering(self, memory: &'a dyn Memory) -> Self {
        Self { reads: Reads { memory: Some(memory), ..self.reads }, ..self }
    }

    /// The same view, for the evaluation of the property with this `index`.
    pub(crate) const fn of_property(&self, index: usize) -> Self {
        Self { scene: self.scene, reads: Reads { property: Some(index), ..self.reads } }
    }

    /// The same view, for the judge of `property`. An erased judge finds the typed one in it.
    pub(crate) const fn for_judge(&self, property: &Property<P>) -> Self {
        Self { scene: self.scene, reads: Reads { typed: property.typed, ..self.reads } }
    }

    /// See [`Self::for_judge`].
    pub(crate) const fn typed_judge(&self) -> Option<TypedJudge> {
        self.reads.typed
    }

    /// The record of what is read through this view.
    pub(crate) const fn watch(&self) -> Option<&'a Watch> {
        self.reads.watch
    }

    /// The same view, of a state in a fault-free period. A read of its history is recorded in
    /// `origin`.
    pub(crate) const fn continuing(self, origin: Option<&'a Watch>) -> Self {
        Self { reads: Reads { origin, ..self.reads }, ..self }
    }

    /// The name of the property that is being evaluated, if the cluster records no steps for it.
    pub(crate) fn property_without_steps(&self) -> Option<&'static str> {
        untyped!(self, |own| {
            let property = &own.cluster.properties[self.reads.property?];
            (!property.is_refinement()).then_some(property.name)
        })
    }

    /// The erased view that this is a typed view of, if it is one.
    pub(crate) const fn erased(&self) -> Option<View<'a, Erased>> {
        let Scene::Typed { erased, .. } = self.scene else { return None };
        Some(View { scene: Scene::Own(*erased), reads: self.reads })
    }

    /// The state of a view that is not a typed view.
    pub(crate) fn own(&self) -> &Own<'a, P> {
        let Scene::Own(own) = &self.scene else {
            unreachable!("steps are taken behind a typed view")
        };
        own
    }

    /// Whether something holds for every running replica.
    ///
    /// A search judges each replica once in each of its states, if `holds` looks at that replica
    /// alone.
    #[must_use]
    pub fn every_running(&self, holds: fn(&View<'_, P>, ReplicaId, &P::Replica) -> bool) -> bool {
        self.ids().all(|id| {
            self.reads.recall(holds as usize, [id; 2], &|reads| {
                let view = View { scene: self.scene, reads };
                view.replica(id).is_none_or(|replica| holds(&view, id, replica))
            })
        })
    }

    /// Whether something holds for every pair of running replicas, the one with the lower id first.
    ///
    /// A search judges each pair once in each pair of their states.
    #[must_use]
    pub fn every_two_running(&self, hold: fn(&P::Replica, &P::Replica) -> bool) -> bool {
        self.ids().all(|one| {
            let mut others = self.ids().filter(|other| *other > one);
            others.all(|other| {
                self.reads.recall(hold as usize, [one, other], &|reads| {
                    let view = View { scene: self.scene, reads };
                    let both = view.replica(one).zip(view.replica(other));
                    let holds = both.is_none_or(|(one, other)| hold(one, other));
                    if !holds {
                        notes::note(|it| it.pair = Some([one, other]));
                    }
                    holds
                })
            })
        })
    }

    /// The verdict of `allows` on the step that is being taken, if one is. Its trial keeps the
    /// reason.
    pub(crate) fn try_step(
        &self,
        allows: fn(&Handled<'_, P>) -> Result<(), String>,
    ) -> Option<bool> {
        match self.scene {
            Scene::Own(own) => own.trial.map(|trial| trial.note(allows(&trial.step))),
            Scene::Typed { protocol, erased, .. } => {
                erased.trial.map(|trial| trial.note(trial.step.typed(protocol, allows)))
            }
        }
    }

    /// The violations of the last step.
    pub(crate) fn broken(&self) -> u32 {
        self.reads.look(|seen| seen.broken = true);
        untyped!(self, |own| own.broken)
    }

    /// The replicas' configuration.
    #[must_use]
    pub const fn protocol(&self) -> &'a P {
        match self.scene {
            Scene::Own(own) => &own.cluster.protocol,
            Scene::Typed { protocol, .. } => protocol,
        }
    }

    /// The clients' history.
    #[must_use]
    pub fn history(&self) -> &'a History {
        let reads = Reads { watch: self.reads.watch.or(self.reads.origin), ..self.reads };
        reads.look(|seen| seen.history = true);
        untyped!(self, |own| &own.state.history)
    }

    /// The ids of all replicas, running or not.
    #[inline]
    pub fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<P> {
        (0..untyped!(self, |own| own.cluster.protocol.replicas())).map(ReplicaId)
    }

    /// The state of `replica`, if it runs.
    #[must_use]
    pub fn replica(&self, replica: ReplicaId) -> Option<&'a P::Replica> {
        self.reads.look_at(replica);
        Some(match &self.scene {
            Scene::Own(own) => &own.place(replica).process.as_ref()?.replica,
            Scene::Typed { erased, .. } => erased.place(replica).process.as_ref()?.replica.typed(),
        })
    }

    /// The reading of `replica`'s own clock.
    #[must_use]
    pub fn clock(&self, replica: ReplicaId) -> Timestamp {
        self.reads.look_at(replica);
        untyped!(self, |own| own.place(replica).reading())
    }

    /// The reading of `replica`'s wall clock. It differs from [`Self::clock`] only after a
    /// [correction](crate::Stage::StepWallClock).
    #[must_use]
    pub fn wall_clock(&self, replica: ReplicaId) -> Timestamp {
        self.reads.look_at(replica);
        untyped!(self, |own| own.cluster.readings(replica, own.place(replica)).wall)
    }

    /// By how many ticks the wall clock of `replica` steps back in the whole run.
    #[doc(hidden)]
    #[must_use]
    pub fn steps_back(&self, replica: ReplicaId) -> u64 {
        wall_clock_steps(self.clients(), replica).map(|(_, by)| by.min(0).unsigned_abs()).sum()
    }

    /// The timers that `replica` has armed, if it runs.
    #[must_use]
    pub fn timers(&self, replica: ReplicaId) -> &'a [P::Timer] {
        self.place(replica).process.as_ref().map_or(&[], |process| &process.timers)
    }

    /// The replicas that run.
    pub fn running(&self) -> impl Iterator<Item = (ReplicaId, &'a P::Replica)> {
        self.ids().filter_map(|id| Some((id, self.replica(id)?)))
    }

    /// The disk of `replica`.
    #[must_use]
    pub fn disk(&self, replica: ReplicaId) -> &'a Disk<P::Durable> {
        &self.place(replica).disk
    }

    pub(crate) fn place(&self, replica: ReplicaId) -> &'a Place<P> {
        self.reads.look_at(replica);
        match self.scene {
            Scene::Own(own) => own.place(replica),
            Scene::Typed { erased, places, .. } => places.of(erased.places, erased.state, replica),
        }
    }

    /// The place of `replica` for the key of a cache, unless this is a typed view.
    pub(crate) fn shared_place(&self, replica: ReplicaId) -> Shared<Place<P>> {
        self.reads.look_at(replica);
        self.own().shared_place(replica)
    }

    /// How often `replica` had to recover from a possible loss of synced data.
    #[must_use]
    pub fn doubts(&self, replica: ReplicaId) -> u64 {
        self.reads.look_at(replica);
        untyped!(self, |own| own.place(replica).doubts)
    }

    /// Whether `replica` has gone down for good.
    #[must_use]
    pub fn is_gone(&self, replica: ReplicaId) -> bool {
        self.reads.look_at(replica);
        untyped!(self, |own| own.place(replica).is_gone)
    }

    /// The number of replicas that have gone down for good. No judgement depends on this reading.
    pub(crate) fn gone(&self) -> usize {
        self.ids().filter(|id| untyped!(self, |own| own.place(*id).is_gone)).count()
    }

    pub(crate) fn has_panicked(&self) -> bool {
        untyped!(self, |own| own.state.panicked.is_some())
    }

    pub(crate) fn is_stopped(&self) -> bool {
        untyped!(self, |own| own.cluster.stop.load(Ordering::Relaxed))
    }

    /// The clients with their scripts.
    pub(crate) const fn clients(&self) -> &'static [Client] {
        untyped!(self, |own| own.cluster.clients)
    }

    /// The terms of the clients' requests: see [`Conditions::terms`](crate::Conditions::terms).
    #[doc(hidden)]
    pub fn terms(&self) -> impl Iterator<Item = RequestOptions> + use<P> {
        self.clients().iter().flat_map(Client::terms)
    }

    pub(crate) const fn environment(&self) -> Environment {
        untyped!(self, |own| own.cluster.environment)
    }

    /// The steps of all scripts that are not finished.
    pub(crate) fn steps_left(&self) -> impl Iterator<Item = &'static Step> {
        self.reads.look(|seen| seen.clients = true);
        let clients = self.clients().iter().zip(untyped!(self, |own| &own.state.clients));
        clients.flat_map(|(client, at)| &client.script[at.next..])
    }

    /// The states of the clients.
    pub(crate) fn client_states(&self) -> &'a [ClientState] {
        self.reads.look(|seen| seen.clients = true);
        untyped!(self, |own| &own.state.clients)
    }

    /// The ticks that have passed since the preparation, if their budget is limited.
    pub(crate) fn ticks_passed(&self) -> u8 {
        self.reads.look(|seen| seen.clients = true);
        untyped!(self, |own| own.cluster.ticks_passed(own.state))
    }

    /// How often a clock may have jumped so far.
    pub(crate) fn clock_jumps(&self) -> u8 {
        let budget = self.environment().faults.clock_jumps;
        self.reads.look(|seen| seen.clients |= budget > 0);
        match untyped!(self, |own| own.state.budget.clock_jumps) {
            FaultBudget::UNLIMITED => budget,
            left => budget.saturating_sub(left),
        }
    }

    /// Whether every fault of the budget has happened, and every copy of a disk was put back.
    pub(crate) fn faults_are_spent(&self) -> bool {
        self.reads.look(|seen| seen.clients = true);
        untyped!(self, |own| own.state.budget) == FaultBudget::NONE
            && self.ids().all(|id| self.disk(id).copied.is_none())
    }

    /// Quiescence: whether only faults could change anything.
    #[must_use]
    pub fn is_quiescent(&self) -> bool {
        assert!(
            !self.protocol().ignored_messages_stay(),
            "with IGNORED_MESSAGES_STAY, no property may ask whether the cluster is quiescent"
        );
        self.reads.look(|seen| seen.quiescence = true);
        match self.reads.watch {
            Some(watch) => watch.quiescent,
            None => untyped!(self, |own| (own.runs.is_quiescent)(own.cluster, own.state)),
        }
    }

    /// Whether every client has finished its script.
    #[must_use]
    pub fn clients_are_done(&self) -> bool {
        self.steps_left().next().is_none()
    }
}

impl View<'_, Erased> {
    /// The same view with the types of `protocol`, which the cluster has erased.
    #[inline]
    pub(crate) fn typed_view<'a, P: Protocol>(
        &'a self,
        protocol: &'a P,
        places: &'a Places<P>,
    ) -> View<'a, P> {
        View { scene: Scene::Typed { protocol, erased: self.own(), places }, reads: self.reads }
    }

    /// The result of `look` for the same view with the types of `P`, which the cluster has erased.
    pub fn typed<P: Protocol, T>(&self, look: impl FnOnce(&View<'_, P>) -> T) -> T {
        look(&self.typed_view(self.protocol().typed(), &Places::new()))
    }
}

impl Reads<'_> {
    const NONE: Self = Self {
        watch: None,
        origin: None,
        replicas: None,
        memory: None,
        property: None,
        typed: None,
    };

    /// Looks in the cache first. A new judgement is recorded, and cached if it looked at these
    /// replicas alone.
    fn recall(
        self,
        question: usize,
        replicas: [ReplicaId; 2],
        judge: &dyn Fn(Reads<'_>) -> bool,
    ) -> bool {
        let Some(memory) = self.memory else { return judge(self) };
        if let Some(answer) = memory.recall(question, replicas) {
            replicas.into_iter().for_each(|replica| self.look_at(replica));
            return answer;
        }
        let quiescent = self.watch.is_some_and(|watch| watch.quiescent);
        let (watch, looked_at) = (Watch { quiescent, ..Watch::default() }, Cell::default());
        let answer =
            judge(Reads { watch: Some(&watch), replicas: Some(&looked_at), memory: None, ..self });
        let (seen, looked_at): (_, ReplicaSet) = (watch.seen.get(), looked_at.get());
        let only_replicas = seen == Seen { places: seen.places, ..Seen::default() };
        if only_replicas && looked_at.iter().all(|replica| replicas.contains(&replica)) {
            memory.keep(question, replicas, answer);
        }
        self.look(|all| {
            all.places |= seen.places;
            all.history |= seen.history;
            all.clients |= seen.clients;
            all.quiescence |= seen.quiescence;
            all.broken |= seen.broken;
        });
        looked_at.iter().for_each(|replica| self.look_at(replica));
        answer
    }

    #[inline]
    fn look_at(self, replica: ReplicaId) {
        self.look(|seen| seen.places = true);
        if let Some(replicas) = self.replicas {
            replicas.set(replicas.get().with(replica));
        }
    }

    #[inline]
    fn look(self, at: impl FnOnce(&mut Seen)) {
        if let Some(watch) = self.watch {
            let mut seen = watch.seen.get();
            at(&mut seen);
            watch.seen.set(seen);
        }
    }
}

impl<P: Protocol> std::fmt::Debug for View<'_, P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut view = f.debug_struct("View");
        untyped!(self, |own| view.field("state", own.state)).finish_non_exhaustive()
    }
}
