//! Computes the successors of states, using only the numeric ids of their parts, such as the id of
//! each replica's state.
//!
//! A few hundred states are expanded together, in passes over all their steps. The passes take the
//! steps, put the sent messages into the receivers' inboxes, apply replies and used faults to the
//! front (the part with the clients and the fault budget), and evaluate properties. Each pass reads
//! one table, and its reads are independent of each other, so the processor can overlap many cache
//! misses.

use super::effects::Effects;
use super::judge::Judges;
use super::known::{Known, KnownFront};
use super::parts::Parts;
use super::taken::{Taken, packed, unpacked};
use crate::silence::each;
use crate::store::batch::{Batch, Expanded};
use crate::store::cache::Cache;
use crate::store::rows::{are_same, digest, width, with_width};
use crate::tables::{Front, Tables};

/// The expander of one thread.
pub(crate) struct Expander<'a> {
    parts: Parts<'a>,
    judges: &'a Judges<'a>,
    known: Known<'a>,
    effects: Effects<'a>,
    /// Possible steps of one state, packed.
    possible: Vec<u64>,
    /// The step to each successor.
    pub(crate) taken: Vec<Taken>,
    /// The successors whose steps send messages, each with those messages.
    messages: Vec<(u32, Message)>,
    /// Successors after a clock tick, with the clocks.
    ticks: Vec<(u32, u32)>,
    /// Successors whose steps charge the front, with the charges.
    charges: Vec<(u32, u32)>,
    /// Successors whose steps panicked, with the message.
    panics: Vec<(u32, String)>,
    /// Violations of steps that change the place of one replica: by the places before, the replica,
    /// and its new place.
    broken: Cache<u32>,
    /// Combinations of places, pair by pair.
    combinations: Cache<u32>,
    /// Whether the rows are merged. A step that adds no message to a merged row may add one to a
    /// real state, so it counts.
    is_merging: bool,
    is_hasty: bool,
    tick_kind: u8,
    /// The number of steps of each kind.
    pub(crate) counts: Box<[usize; KINDS]>,
}

/// Messages that a step sends to one replica.
struct Message {
    parcel: u32,
    to: u8,
    /// Whether the step only counts if there are new messages.
    counts_if_new: bool,
}

impl<'a> Expander<'a> {
    pub(crate) fn new(parts: Parts<'a>, judges: &'a Judges<'a>) -> Self {
        Self {
            parts,
            judges,
            known: Known::new(parts),
            effects: Effects::new(parts),
            possible: Vec::new(),
            taken: Vec::new(),
            messages: Vec::new(),
            ticks: Vec::new(),
            charges: Vec::new(),
            panics: Vec::new(),
            broken: Cache::new(1 << 13),
            combinations: Cache::new(1 << 13),
            is_merging: false,
            is_hasty: parts.space.is_hasty(),
            tick_kind: parts.space.tick_kind(),
            counts: Box::new([0; KINDS]),
        }
    }

    /// An expander of merged rows.
    pub(crate) fn merging(parts: Parts<'a>, judges: &'a Judges<'a>) -> Self {
        Self { is_merging: true, ..Self::new(parts, judges) }
    }

    /// Expands `states` with these rows. Then `batch` has their successors, in the order of
    /// actions, with the properties that each step violates.
    pub(crate) fn expand(&mut self, rows: &[u32], states: &mut [Expanded], batch: &mut Batch) {
        with_width!(self.parts.columns(), self.expand_of(rows, states, batch));
    }

    fn expand_of<const N: usize>(
        &mut self,
        rows: &[u32],
        states: &mut [Expanded],
        batch: &mut Batch,
    ) {
        let columns = width::<N>(self.parts.columns());
        let replicas = columns - 2;
        batch.clear();
        self.taken.clear();
        for (row, state) in rows.chunks_exact(columns).zip(&mut *states) {
            let Self { judges, known, combinations, .. } = self;
            let nodes = row[..replicas].iter().enumerate();
            let places = nodes.map(|(me, node)| known.node(me, *node).place);
            state.combination = judges.combination(places, combinations);
        }
        for ((parent, row), state) in (0..).zip(rows.chunks_exact(columns)).zip(&mut *states) {
            let front = self.known.front(row[replicas]);
            let Front { history, has_panicked, is_stable, .. } = front.is;
            *state = Expanded { history, has_panicked, is_stable, ..*state };
            if !has_panicked {
                self.list::<N>(row, front);
                self.take::<N>(parent, row, front, batch);
            }
            batch.end_state();
        }
        self.deliver::<N>(rows, batch);
        self.tick_and_charge::<N>(batch);
        self.panic(rows, batch);
        self.judge::<N>(rows, states, batch);
    }

    /// Lists the possible steps of a state in the order of actions.
    #[inline(always)]
    fn list<const N: usize>(&mut self, row: &[u32], front: KnownFront<'a>) {
        let Self { parts, known, effects, possible, .. } = self;
        let replicas = width::<N>(parts.columns()) - 2;
        possible.clear();
        let mut down = 0;
        for (me, node) in row[..replicas].iter().enumerate() {
            down |= u32::from(known.node(me, *node).is_down) << me;
        }
        for (index, step) in (0..).zip(front.steps) {
            if !front.has_gates || parts.space.gate(step.action).is_open(down) {
                possible.push(packed(step.order, replicas, index));
            }
        }
        for (me, node) in row[..replicas].iter().enumerate() {
            let node = known.node(me, *node);
            for (number, step) in known.steps(node) {
                if step.conditions.are_in(front.is.conditions) && step.gate.is_open(down) {
                    possible.push(packed(step.order, me, number));
                }
            }
        }
        if front.is.may_tick {
            let nodes = row[..replicas].iter().enumerate();
            let places = nodes.map(|(me, node)| known.node(me, *node).place);
            for (index, clocks) in (0..).zip(effects.tick_together(places)) {
                debug_assert!(*clocks < 1 << 16, "there are at most 16 replicas");
                possible.push(packed(TICK, replicas + 1, index << 16 | clocks));
            }
        }
        possible.sort_unstable();
    }

    /// Begins the successors of `row`: only the part that takes a step changes.
    #[inline(always)]
    fn take<const N: usize>(
        &mut self,
        parent: u32,
        row: &[u32],
        front: KnownFront<'a>,
        batch: &mut Batch,
    ) {
        let Self { parts, known, possible, taken, messages, ticks, charges, tick_kind, .. } = self;
        let replicas = width::<N>(parts.columns()) - 2;
        for (at, step) in (taken.len() as u32..).zip(possible) {
            let (owner, which) = unpacked(*step);
            let next = batch.begin::<N>(row);
            next[replicas + 1] = 0;
            if owner < replicas {
                let step = known.step(which);
                (next[owner], next[replicas + 1]) = (step.node, step.broken);
                for (to, parcel) in known.mail(step) {
                    messages.push((at, Message { parcel: *parcel, to: *to, counts_if_new: false }));
                }
                if step.charge != Tables::NO_CHARGE {
                    charges.push((at, step.charge));
                }
                taken.push(Taken::by_node(parent, owner as u8, step));
            } else if owner == replicas {
                let step = &front.steps[which as usize];
                next[replicas] = step.front;
                if let Some((to, parcel)) = step.mail {
                    messages.push((at, Message { parcel, to, counts_if_new: step.counts_if_new }));
                }
                taken.push(Taken::by_front(parent, step));
            } else {
                let clocks = which & 0xffff;
                ticks.push((at, clocks));
                charges.push((at, Tables::ONE_TICK));
                let is_due = front.is.is_stable;
                let action = if is_due { parts.space.tick_action(clocks) } else { u32::MAX };
                taken.push(Taken::by_clocks(parent, action, *tick_kind));
            }
        }
    }

    /// Lets the sent messages arrive.
    #[inline(always)]
    fn deliver<const N: usize>(&mut self, rows: &[u32], batch: &mut Batch) {
        let Self { parts, effects, taken, messages, panics, is_merging, .. } = self;
        each(messages, panics, |at, Message { parcel, to, counts_if_new }| {
            let row = batch.row_mut::<N>(at);
            let node = row[usize::from(*to)];
            let (arrived, breaks) = effects.arrive(*to, node, *parcel);
            if *counts_if_new && arrived == node && !*is_merging {
                let columns = parts.columns();
                let parent = taken[at as usize].parent as usize * columns;
                row.copy_from_slice(&rows[parent..parent + columns]);
            } else {
                row[usize::from(*to)] = arrived;
                row[parts.replicas() + 1] |= breaks;
            }
        });
    }

    /// Lets clocks tick, and changes fronts by the faults and replies of replicas.
    #[inline(always)]
    fn tick_and_charge<const N: usize>(&mut self, batch: &mut Batch) {
        let Self { parts, effects, taken, ticks, charges, panics, .. } = self;
        let front = width::<N>(parts.columns()) - 2;
        each(ticks, panics, |at, clocks| effects.tick(batch.row_mut::<N>(at), *clocks));
        each(charges, panics, |at, charge| {
            let (row, taken) = (batch.row_mut::<N>(at), &mut taken[at as usize]);
            let after = effects.charge(row[front], *charge);
            row[front] = after.front;
            taken.panicked |= after.has_panicked;
        });
    }

    /// Replaces the successors of steps that panicked.
    fn panic(&mut self, rows: &[u32], batch: &mut Batch) {
        let columns = self.parts.columns();
        // If a step panicked twice, the first message counts.
        for (at, message) in self.panics.drain(..).rev() {
            let taken = &mut self.taken[at as usize];
            *taken = Taken::panic(taken.parent);
            let row = batch.row_mut::<0>(at);
            row.copy_from_slice(&rows[taken.parent as usize * columns..][..columns]);
            self.parts.panic(row, &message);
        }
    }

    /// Finds the stable states in which ticks and timeouts have to wait, since another step changes
    /// something.
    fn find_busy<const N: usize>(&self, rows: &[u32], states: &mut [Expanded], batch: &mut Batch) {
        if self.is_hasty || states.iter().all(|state| !state.is_stable) {
            return;
        }
        let columns = width::<N>(self.parts.columns());
        for (at, step) in (0..).zip(&self.taken) {
            let Expanded { is_stable, is_busy, .. } = &mut states[step.parent as usize];
            if *is_stable && !*is_busy && !step.is_fault {
                let before = &rows[step.parent as usize * columns..][..columns];
                *is_busy = has_effect(before, batch.row_mut::<N>(at));
            }
        }
    }

    /// Checks all steps, and removes those that change nothing, or that wait for others.
    #[inline(always)]
    fn judge<const N: usize>(&mut self, rows: &[u32], states: &mut [Expanded], batch: &mut Batch) {
        self.find_busy::<N>(rows, states, batch);
        let Self { parts, judges, taken, broken, combinations, counts, is_merging, .. } = self;
        let columns = width::<N>(parts.columns());
        let mut kept = 0;
        batch.complete::<N>(|at, row, _| {
            let mut step = taken[at];
            let before = &rows[step.parent as usize * columns..][..columns];
            if !has_effect(before, row) && !*is_merging {
                return None;
            }
            let state = &mut states[step.parent as usize];
            if state.is_stable {
                if step.is_fault && state.is_busy {
                    return None;
                }
                step.is_fault = false;
            }
            state.is_quiescent &= step.is_fault;
            counts[usize::from(step.kind)] += state.weight;
            judges.judge_step(before, state.combination, row, step, broken, combinations);
            taken[kept] = step;
            kept += 1;
            Some(digest(row))
        });
        taken.truncate(kept);
    }
}

/// Whether a step changes a part of the row `before`, or violates something new.
#[inline(always)]
fn has_effect(before: &[u32], after: &[u32]) -> bool {
    let last = before.len() - 1;
    !are_same(&before[..last], &after[..last]) || after[last] & !before[last] != 0
}

/// Numbers of kinds of steps fit into a byte.
pub(crate) const KINDS: usize = 256;

/// The position of ticks among the steps of a state.
pub const TICK: u32 = 7 << 20;
