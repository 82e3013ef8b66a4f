//! Runs the fault-free periods of a probe: lets some replicas settle, and sends them requests. Each
//! run ends in a [`Pause`], from which several requests can be tried. A search computes each run
//! once.

use std::hash::Hash;

use super::cache::{Cache, Table};
use super::pause::{Pace, Pause, Paused, Pauses, Start};
use super::{ATTEMPTS, FaultFreeRun, subsets};
use crate::inspection::notes;
use crate::model::fixed_order::FixedOrderRun;
use crate::model::recording::Event;
use crate::properties::view::Rules;
use crate::{Place, Room, Shared, View, Watch};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Context, Operation, ReplicaId, ReplicaSet};
use holdfast_reference::consistency::History;

/// The fault-free periods that start from one state.
pub(super) struct Periods<'a, P: Protocol> {
    pub(super) view: &'a View<'a, P>,
    rules: &'a Rules<P>,
    cache: Option<&'a Cache<P>>,
    /// Records whether the computation under way has read the history.
    watch: Watch,
}

impl<'a, P: Protocol> Periods<'a, P> {
    pub(super) fn new(
        view: &'a View<'a, P>,
        rules: &'a Rules<P>,
        cache: Option<&'a Cache<P>>,
    ) -> Self {
        // The explanation of a violation needs every step.
        let cache = cache.filter(|it| it.is_for(view.own().cluster) && !notes::are_collected());
        Self { view, rules, cache, watch: Watch::default() }
    }

    /// The clients' history. A cached computation must read it here, and not from the view.
    pub(super) fn history(&self) -> &'a History {
        self.note_history(true);
        self.view.history()
    }

    /// The answer in `table`, or else that of `compute`.
    pub(super) fn recall<Q: Eq + Hash, A: Clone>(
        &self,
        table: fn(&Cache<P>) -> &Table<Q, A>,
        question: impl FnOnce() -> Q,
        compute: impl FnOnce() -> A,
    ) -> A {
        let has_read_before = self.watch.seen.take().history;
        let answer = match self.cache {
            Some(cache) => self.look_up(table(cache), &cache.room, question(), compute),
            None => compute(),
        };
        if self.watch.seen.get().history {
            let _ = self.view.history();
        }
        self.note_history(has_read_before);
        answer
    }

    fn look_up<Q: Eq + Hash, A: Clone>(
        &self,
        table: &Table<Q, A>,
        room: &Room,
        question: Q,
        compute: impl FnOnce() -> A,
    ) -> A {
        let mut question = (question, None);
        if let Some(answer) = table.get(&question) {
            return answer;
        }
        question.1 = Some(self.view.own().state.history.clone());
        if let Some(answer) = table.get(&question) {
            self.note_history(true);
            return answer;
        }
        let answer = compute();
        question.1.take_if(|_| !self.watch.seen.get().history);
        table.insert(question, answer.clone(), room);
        answer
    }

    fn note_history(&self, is_read: bool) {
        let mut seen = self.watch.seen.get();
        seen.history |= is_read;
        self.watch.seen.set(seen);
    }

    /// The replicas that run, or can restart.
    pub(super) fn survivors(&self) -> ReplicaSet {
        let down = self.view.environment().down;
        self.view.ids().filter(|id| !self.view.is_gone(*id) && !down.contains(*id)).collect()
    }

    /// Lets the replicas of `side` run without the others. If that takes a timeout, there is one
    /// result for each replica that may time out first.
    pub(super) fn settle(&self, side: ReplicaSet) -> Pauses<P> {
        let absent = self.survivors().difference(side);
        let settled = |first| {
            let fault_free = self.begin(absent, first);
            let rounds = fault_free.rounds();
            self.settled(fault_free, rounds)
        };
        let for_each_first = || {
            let mut firsts = side.iter();
            let earliest = settled(firsts.next().unwrap_or(ReplicaId(0)));
            let next =
                |last: &Pause<P>| firsts.next().filter(|_| last.state.has_timed_out).map(settled);
            std::iter::successors(Some(earliest), next).collect()
        };
        self.recall(|it| &it.starts, || self.start(absent), for_each_first)
    }

    /// Lets each set of survivors [settle](Self::settle). A set comes after its own subsets.
    pub(super) fn settle_each_side(&self) -> Pauses<P> {
        let each = || subsets(self.survivors()).flat_map(|it| self.settle(it).to_vec()).collect();
        self.recall(|it| &it.sides, || self.start(ReplicaSet::EMPTY), each)
    }

    fn start(&self, absent: ReplicaSet) -> Start<P> {
        let place = |id| (!absent.contains(id)).then(|| self.view.shared_place(id));
        Start { places: self.view.ids().map(place).collect(), pace: self.pace() }
    }

    /// The places of a run, in which those of `absent` replicas are blank.
    fn places(&self, absent: ReplicaSet) -> Vec<Place<P>> {
        let place =
            |id| if absent.contains(id) { Place::blank() } else { self.view.place(id).clone() };
        self.view.ids().map(place).collect()
    }

    const fn pace(&self) -> Pace {
        (self.rules.ticks_per_round, self.rules.tolerates_partial_partitions)
    }

    fn begin(&self, absent: ReplicaSet, next: ReplicaId) -> FaultFreeRun<'_, P> {
        let mut fault_free = FaultFreeRun::new(self.view, self.rules, self.places(absent));
        if !absent.is_empty() {
            fault_free.run.record(|| Event::Isolate(absent));
        }
        // A probe starts from any state, and a search does not show it the notices in flight.
        fault_free.run.repeat_notices();
        // The guarantees may rest on the read quorum that the clients choose.
        fault_free.run.terms.read_quorum = self.view.terms().next().and_then(|it| it.read_quorum);
        FaultFreeRun { next, origin: Some(&self.watch), ..fault_free.restarted(self.view, absent) }
    }

    /// Runs up to so many `rounds`, until the replicas are idle and have recovered.
    fn settled(&self, mut fault_free: FaultFreeRun<'_, P>, rounds: usize) -> Pause<P> {
        if rounds == 0 {
            // The last timeout may have elected a leader, whose heartbeat carries its commit index.
            fault_free.pass_time();
            fault_free.pass_on_panic();
            return self.pause(fault_free);
        }
        if !fault_free.round() && (self.rules.has_recovered)(&fault_free.view()) {
            return self.pause(fault_free);
        }
        // Runs from different states often meet after a round.
        let question = self.cache.map(|_| (self.paused(&fault_free), rounds - 1));
        let question = || question.expect("only a cache asks for it");
        self.recall(|it| &it.rounds, question, || self.settled(fault_free, rounds - 1))
    }

    /// The run in which a new client has asked `replica` after `pause`, and waited for its answer.
    pub(super) fn after(
        &self,
        pause: &Pause<P>,
        operation: &Operation,
        replica: ReplicaId,
    ) -> Pause<P> {
        let question = || (pause.state.clone(), operation.clone(), replica);
        self.recall(
            |it| &it.requests,
            question,
            || {
                let mut fault_free = self.resume(pause);
                // Only a read with a causal context shows all siblings.
                fault_free.run.terms.context = Some(Context::default());
                fault_free.ask(operation.clone(), replica);
                for _ in 0..ATTEMPTS {
                    if fault_free.run.answer().is_none() {
                        fault_free.round();
                    }
                }
                fault_free.pass_on_panic();
                self.pause(fault_free)
            },
        )
    }

    fn paused(&self, fault_free: &FaultFreeRun<'_, P>) -> Paused<P> {
        // A probe never changes the fields that are skipped here.
        let FaultFreeRun {
            rules: _,
            origin: _,
            first_asked: _,
            trusted_by: _,
            ref run,
            side,
            next,
            has_timed_out,
            turns,
            client,
        } = *fault_free;
        Paused { run: run.saved(), side, next, has_timed_out, turns, client, pace: self.pace() }
    }

    fn pause(&self, fault_free: FaultFreeRun<'_, P>) -> Pause<P> {
        Pause { state: Shared::new(self.paused(&fault_free)), recording: fault_free.run.recording }
    }

    pub(super) fn resume(&self, pause: &Pause<P>) -> FaultFreeRun<'_, P> {
        let Paused { ref run, side, next, has_timed_out, turns, client, pace: _ } = *pause.state;
        let own = self.view.own();
        let mut run = FixedOrderRun::resumed(own.cluster, own.state, run.clone());
        run.recording.clone_from(&pause.recording);
        let (rules, origin) = (self.rules, Some(&self.watch));
        let (first_asked, trusted_by) = (ReplicaId(0), FixedOrderRun::side_of);
        FaultFreeRun {
            rules,
            run,
            origin,
            side,
            next,
            first_asked,
            trusted_by,
            has_timed_out,
            turns,
            client,
        }
    }
}

impl<P: Protocol> FaultFreeRun<'_, P> {
    /// Lets time pass and one replica time out. Returns whether anything has happened.
    fn round(&mut self) -> bool {
        let (before, turns) = (self.run.state.places.clone(), self.turns);
        self.pass_time();
        self.time_out();
        self.pass_on_panic();
        let mut places = before.iter().zip(&self.run.state.places);
        self.turns > turns || places.any(|(before, after)| before.process != after.process)
    }

    /// A handler's panic must not pass for silence.
    fn pass_on_panic(&mut self) {
        self.run.end_livelock();
        if let Some(message) = &self.run.state.panicked {
            panic!("after the faults, a handler panics: {message}");
        }
    }
}
