//! Checks after a search that replicas ignore the dropped messages in all their later states, too.
//!
//! The memoised steps of one replica form a small graph. Each dropped message is delivered in every
//! state of that graph that follows the one in which it was dropped. If the replica never acts on
//! it, dropping it has hidden nothing.
//!
//! A path in that graph may join steps of different runs, or exceed the fault budget. So a message
//! with an effect is only a suspect, and a second search looks for a real run that drops it and
//! then reaches a state in which it matters.

use std::collections::BTreeSet;

use holdfast_cluster::dropped::{Dropping, Entered};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Address, Shared};
use holdfast_search::found::Then;
use holdfast_search::supervisor::SearchHandle;
use holdfast_search::{Interner, Space};
use rustc_hash::FxHashSet;

use crate::found::{End, Exploration};
use crate::model::{Action, Envelope, Property, State};
use crate::parts::Parts;
use crate::trace::{describe_path, path_of};

type Messages = BTreeSet<Shared<Envelope>>;

impl Parts {
    /// Notes that an explored state has a replica at `place`.
    pub(crate) fn note_reached(&self, place: u32) {
        if self.cluster.environment.forgets {
            self.local_steps.reached.intern(place);
        }
    }

    /// Notes a step of replica `me` from one place to another, during which messages to it stay in
    /// flight.
    pub(crate) fn note_move(&self, me: usize, from: u32, to: u32) {
        if self.cluster.environment.forgets && from != to {
            self.local_steps.moves.intern((me, from, to));
        }
    }

    /// Settles a `state` that has only the replica at `place`, and notes the messages that this
    /// drops. Returns the violations.
    pub(crate) fn settle_alone(&self, state: &mut State, place: u32) -> u32 {
        let all = state.network.clone();
        let broken = self.cluster.settle(state);
        if all != state.network {
            for sent in all.iter().filter(|sent| state.network.iter().all(|kept| kept != *sent)) {
                self.local_steps.drops.intern((sent.clone(), place));
            }
        }
        broken
    }

    /// Adds a violation of `obsolete-messages-are-ignored` to a complete search, if a dropped
    /// message matters later.
    pub(crate) fn audit_dropped(&self, found: &mut Exploration, handle: &SearchHandle) {
        let (cluster, name) = (&self.judged, Property::OBSOLETE_MESSAGES_ARE_IGNORED.name);
        let Some(property) = cluster.properties.iter().position(|it| it.name == name) else {
            return;
        };
        // The adapter of a black box also drops messages to bound its duplicates, which claims
        // nothing about the program.
        let is_claimed = cluster.environment.forgets && !cluster.protocol.is_black_box();
        if !is_claimed || !matches!(found.end, End::Exhausted) || found.traces[property].is_some() {
            return;
        }
        let dropping = Dropping::of(&self.cluster);
        let suspects = self.suspects(&dropping);
        if suspects.is_empty() {
            return;
        }
        match self.run_that_misses(&suspects, &dropping, handle) {
            Some(actions) => {
                let path = path_of(cluster, actions).expect("the cluster has taken these steps");
                found.traces[property] =
                    Some(describe_path(cluster, &path, Then::Found, Some(property)));
            }
            None => found.end = handle.cause().map_or(End::Exhausted, End::Truncated),
        }
    }

    /// The dropped messages that their receiver acts on after some of its memoised steps.
    fn suspects(&self, dropping: &Dropping<'_, Erased>) -> Messages {
        let mut drops: Vec<_> = self.local_steps.drops.values().cloned().collect();
        for sent in dropping.at_start() {
            let me = receiver(&sent);
            drops.push((sent, self.tables.node(me, self.initial()[me]).place));
        }
        let reached = self.reached();
        drops.retain(|(_, place)| reached.contains(place));
        drops.sort_unstable();
        let (moves, mut suspects) = (self.moves(&reached), Messages::new());
        for of_one in drops.chunk_by(|one, next| one.0 == next.0) {
            let (sent, me) = (&of_one[0].0, receiver(&of_one[0].0));
            let mut open: Vec<_> = of_one.iter().map(|(_, place)| *place).collect();
            let mut seen: FxHashSet<_> = open.iter().copied().collect();
            while let Some(place) = open.pop() {
                if dropping.affects(sent, self.places.get(place)) {
                    suspects.insert(sent.clone());
                    suspects.extend(self.renamed.others().map(|by| self.renamed_message(sent, by)));
                    break;
                }
                let later = &moves[moves.partition_point(|it| *it < (me, place, 0))..];
                let next = later.iter().take_while(|it| (it.0, it.1) == (me, place));
                open.extend(next.map(|it| it.2).filter(|next| seen.insert(*next)));
            }
        }
        suspects
    }

    /// The places in explored states, with their renamed copies.
    fn reached(&self) -> FxHashSet<u32> {
        let copies = |&place: &u32| {
            self.renamed.others().map(move |by| self.renamed_place(place, by)).chain([place])
        };
        self.local_steps.reached.values().flat_map(copies).collect()
    }

    /// The moves to `reached` places in order, with those that symmetry reduction has skipped.
    fn moves(&self, reached: &FxHashSet<u32>) -> Vec<(usize, u32, u32)> {
        let mut moves = Vec::new();
        for &(me, from, to) in self.local_steps.moves.values().filter(|it| reached.contains(&it.2))
        {
            moves.push((me, from, to));
            moves.extend(self.renamed.others().map(|by| {
                (
                    self.renamed.replica(me, by),
                    self.renamed_place(from, by),
                    self.renamed_place(to, by),
                )
            }));
        }
        moves.sort_unstable();
        moves.dedup();
        moves
    }

    /// The actions of a shortest run that drops one of the `suspects`, and reaches a state in which
    /// its receiver would act on it.
    fn run_that_misses(
        &self,
        suspects: &Messages,
        dropping: &Dropping<'_, Erased>,
        handle: &SearchHandle,
    ) -> Option<Vec<Action>> {
        let among = |all: &[Shared<Envelope>]| -> Messages {
            all.iter().filter(|it| suspects.contains(*it)).cloned().collect()
        };
        // A state of this search is a row with the suspects that were dropped on the way to it.
        let visited = Interner::new();
        visited.intern((self.initial(), among(&dropping.at_start())));
        let (mut parents, mut at) = (vec![None::<(usize, Action)>], 0);
        while at < parents.len() && !handle.is_stopped() {
            handle.visit(1);
            let (row, earlier) = visited.get(at as u32);
            let (before, mut earlier) = (self.join(row), earlier.clone());
            let (loops, steps): (Vec<_>, Vec<_>) =
                dropping.steps(&before).partition(|(_, it)| it.state == before);
            earlier.extend(loops.iter().flat_map(|(_, it)| among(&it.dropped)));
            if earlier.iter().any(|sent| dropping.matters_in(sent, &before)) {
                let back = std::iter::successors(parents[at].as_ref(), |it| parents[it.0].as_ref());
                let mut actions: Vec<_> = back.map(|(_, action)| action.clone()).collect();
                actions.reverse();
                return Some(actions);
            }
            for (action, Entered { state, dropped }) in steps {
                let mut all = &earlier | &among(&dropped);
                all.retain(|sent| dropping.survives(sent, &action));
                if visited.intern((self.split(&state), all)) as usize == parents.len() {
                    parents.push(Some((at, action)));
                }
            }
            at += 1;
        }
        None
    }
}

fn receiver(sent: &Envelope) -> usize {
    let Address::Replica(to) = sent.to else {
        unreachable!("only messages to replicas are obsolete")
    };
    to.0.into()
}
