//! Evaluates a property in a state, and records which parts of the state the result depends on.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::Ordering;

use holdfast_cluster::erased::Erased;
use holdfast_cluster::{self as cluster, Memory, View, Watch};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_search::silence::message;
use holdfast_search::space::{Judged, Seen};
use holdfast_search::walk::Properties;

use crate::model::{Place, State};
use crate::parts::Parts;

/// The cached property results for the replicas of one state.
struct Cached<'a> {
    parts: &'a Parts,
    row: &'a [u32],
}

impl Cached<'_> {
    fn key(&self, question: usize, replicas: [ReplicaId; 2]) -> [u32; 3] {
        let [one, other] = replicas.map(|replica| usize::from(replica.0));
        let place = |me: usize| self.parts.tables.node(me, self.row[me]).place;
        let question = self.parts.questions.intern(question);
        [question << 8 | (one << 4 | other) as u32, place(one), place(other)]
    }
}

impl Memory for Cached<'_> {
    fn recall(&self, question: usize, replicas: [ReplicaId; 2]) -> Option<bool> {
        let known = self.parts.answers.get(self.key(question, replicas));
        known.map(|[answer, _]| answer == 1)
    }

    fn keep(&self, question: usize, replicas: [ReplicaId; 2], answer: bool) {
        let key = self.key(question, replicas);
        self.parts.answers.put(key, [u32::from(answer), 0]);
    }
}

impl Parts {
    /// Evaluates `properties` in a state. Each result names the parts that it depends on.
    pub(crate) fn judgements(
        &self,
        row: &[u32],
        quiescent: bool,
        properties: Properties,
    ) -> Vec<Judged> {
        let places = self.places_of(row);
        let memory = Cached { parts: self, row };
        let wanted = (0..self.properties.len()).filter(|index| properties & 1 << index != 0);
        wanted
            .map(|property| {
                let watch = Watch { quiescent, ..Watch::default() };
                let view = self.view(row, &places, &watch).remembering(&memory);
                let judge = || self.judged.judge_view(property, &view);
                let is_witness = self.properties[property].is_witness();
                let found = catch_unwind(AssertUnwindSafe(judge))
                    .map(|is_true| is_true == is_witness)
                    .map_err(|payload| message(&*payload));
                let seen = seen(&watch);
                if seen.quiescence {
                    self.states_read_quiescence.store(true, Ordering::Relaxed);
                }
                Judged { property, found, seen }
            })
            .collect()
    }

    /// The properties that a step violates, as bits, and whether that only depends on the replicas'
    /// states.
    pub(crate) fn broken_by(&self, before: &[u32], after: &[u32]) -> (u32, bool) {
        let places = [before, after].map(|row| self.places_of(row));
        let watches = [Watch::default(), Watch::default()];
        let broken = catch_unwind(AssertUnwindSafe(|| {
            self.judged.broken_between(
                &self.view(before, &places[0], &watches[0]),
                &self.view(after, &places[1], &watches[1]),
            )
        }));
        let looked_at = watches.each_ref().map(seen);
        // These states do not show whether the cluster is quiescent.
        if looked_at.iter().any(|seen| seen.quiescence) {
            self.steps_read_quiescence.store(true, Ordering::Relaxed);
            let states: [State; 2] = [before, after].map(|row| self.join(row));
            let views = states.each_ref().map(|state| View::new(&self.judged, state));
            return (self.judged.broken_between(&views[0], &views[1]), false);
        }
        let broken = broken.unwrap_or_else(|payload| resume_unwind(payload));
        let is_about_places =
            |seen: &Seen| *seen == Seen { places: seen.places, ..Seen::default() };
        (broken, looked_at.iter().all(is_about_places))
    }

    /// A view of the state `row` with its `places`. It has no messages to replicas.
    fn view<'a>(
        &'a self,
        row: &[u32],
        places: &'a [&'a Place],
        watch: &'a Watch,
    ) -> View<'a, Erased> {
        let (front, broken) = (row[places.len()], row[places.len() + 1]);
        View::of_parts(&self.judged, (places, &self.fronts.get(front).state, broken), watch)
    }
}

fn seen(watch: &Watch) -> Seen {
    let cluster::Seen { places, history, clients, quiescence, broken } = watch.seen.get();
    Seen { places, history, clients, quiescence, broken }
}
