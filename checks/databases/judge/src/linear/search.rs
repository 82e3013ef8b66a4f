//! The main loop of the linearizability search, which takes one step for each call and each return
//! in the history.

use std::collections::VecDeque;

use rustc_hash::FxHashMap;

use super::configuration::{Configuration, Frontier, Slots};
use super::trace::Trace;
use super::{Call, Effect, Found, Object, State, Step};
use crate::budget::Budget;
use crate::order::Moment;

/// A pending call that will return.
#[derive(Clone, Copy, Debug)]
struct Pending {
    slot: usize,
    call: u32,
    end: u64,
    step: Step,
    effect: Effect,
}

/// Operations of unknown outcome with the same effect that have been called.
#[derive(Debug)]
struct Class {
    step: Step,
    effect: Effect,
    calls: Vec<u32>,
}

pub(super) struct Search<'a> {
    object: &'a dyn Object,
    calls: &'a [Call],
    budget: &'a Budget,
    /// By the time of return.
    pending: Vec<Pending>,
    /// Free slots, in the order in which they were released.
    free: Vec<usize>,
    /// Pending operations that a write can hide.
    hideable: Slots,
    classes: Vec<Class>,
    class_of: FxHashMap<Step, u32>,
    /// Classes that can still matter, each with the last time at which they do, in decreasing
    /// order.
    active: Vec<(u64, u32)>,
    last_uses: Vec<u64>,
    trace: Trace,
    frontier: Vec<Configuration>,
    tried: Vec<Step>,
}

/// The next operation to take effect.
#[derive(Clone, Copy)]
struct Next {
    step: Step,
    effect: Effect,
    call: u32,
    slot: Option<usize>,
    class: Option<u32>,
}

impl From<&Pending> for Next {
    fn from(pending: &Pending) -> Self {
        let Pending { slot, call, step, effect, .. } = *pending;
        Self { step, effect, call, slot: Some(slot), class: None }
    }
}

impl<'a> Search<'a> {
    pub(super) fn new(object: &'a dyn Object, calls: &'a [Call], budget: &'a Budget) -> Self {
        Self {
            object,
            calls,
            budget,
            pending: Vec::new(),
            free: Vec::new(),
            hideable: Slots::EMPTY,
            classes: Vec::new(),
            class_of: FxHashMap::default(),
            active: Vec::new(),
            last_uses: object.last_uses(calls),
            trace: Trace::new(calls.len()),
            frontier: vec![Configuration::new(object.initial())],
            tried: Vec::new(),
        }
    }

    pub(super) fn run(mut self, events: &[Moment]) -> Found {
        let mut next = Frontier::default();
        for event in events {
            self.trace.advance();
            if !event.ends {
                self.begin(event.operation);
                continue;
            }
            let before = self.frontier.iter().map(|known| known.last).max();
            if let Err(reason) = self.end(event.operation, &mut next) {
                return Found::Undecided(reason);
            }
            if self.frontier.is_empty() {
                let order = before.map(|last| self.order(last)).unwrap_or_default();
                return Found::Nothing { stuck: event.operation, order, core: None };
            }
        }
        Found::Order(self.order(self.frontier[0].last))
    }

    fn order(&self, last: u32) -> Vec<usize> {
        let effect = |call: usize| self.object.effect(self.calls[call].step);
        self.trace.order(
            last,
            |call| effect(call) == Effect::Overwrites,
            |call| self.calls[call].end.is_some() && effect(call).can_be_hidden(),
        )
    }

    fn begin(&mut self, call: usize) {
        let Call { step, begin, end } = self.calls[call];
        let effect = self.object.effect(step);
        self.trace.begin(call);
        let Some(end) = end else {
            let last = self.last_uses[call];
            if effect != Effect::Observes && last >= begin {
                let class = *self.class_of.entry(step).or_insert_with(|| {
                    self.classes.push(Class { step, effect, calls: Vec::new() });
                    self.classes.len() as u32 - 1
                });
                self.classes[class as usize].calls.push(call as u32);
                let index = self.active.partition_point(|known| *known > (last, class));
                if self.active.get(index) != Some(&(last, class)) {
                    self.active.insert(index, (last, class));
                }
            }
            return;
        };
        // Without a free slot, pending calls hold all slots so far.
        let slot = self.free.pop().unwrap_or(self.pending.len());
        let index = self.pending.partition_point(|other| other.end <= end);
        self.pending.insert(index, Pending { slot, call: call as u32, end, step, effect });
        if effect.can_be_hidden() {
            self.hideable.insert(slot);
        }
        if effect == Effect::Observes {
            for known in &mut self.frontier {
                if self.object.apply(known.state, step).is_some() {
                    known.used.insert(slot);
                    known.last = self.trace.push(known.last, call as u32);
                }
            }
        }
    }

    /// Lets operations take effect in each configuration, until the returning call has. `next` is
    /// empty.
    fn end(&mut self, call: usize, next: &mut Frontier) -> Result<(), String> {
        self.retire(self.calls[call].end);
        let at = self.pending.iter().position(|pending| pending.call == call as u32);
        let Some(wanted) = at.map(|at| self.pending.remove(at)) else { return Ok(()) };
        // The returning call comes before others with the same effect.
        self.pending.insert(0, wanted);
        let slot = wanted.slot;
        let mut seen = Frontier::default();
        let mut waiting = VecDeque::new();
        for mut known in std::mem::take(&mut self.frontier) {
            if known.used.contains(slot) {
                known.used.remove(slot);
                next.add(&known);
                continue;
            }
            if known.hidden.contains(slot) {
                // The operation stays hidden, or takes effect now.
                let mut unseen = known.clone();
                unseen.hidden.remove(slot);
                next.add(&unseen);
            }
            if let Some(done) = self.at_once(&known, &wanted) {
                next.add(&done);
            } else {
                seen.add(&known);
                waiting.push_back(known);
            }
        }
        while let Some(known) = waiting.pop_front() {
            if self.budget.is_spent() {
                return Err("the time limit was reached".to_owned());
            }
            self.follow(&known, slot, |new| {
                if new.used.contains(slot) {
                    new.used.remove(slot);
                    new.unseen = false;
                    next.add(new);
                } else if seen.add(new) {
                    waiting.push_back(new.clone());
                }
            });
            let size = size_of::<Configuration>() + 64;
            if (seen.len() + next.len()) * size + self.trace.size() > self.budget.memory {
                return Err("the memory limit was reached".to_owned());
            }
        }
        self.pending.remove(0);
        self.hideable.remove(slot);
        self.free.push(slot);
        self.frontier = next.take();
        Ok(())
    }

    /// Drops operations of unknown outcome that can no longer matter.
    fn retire(&mut self, now: Option<u64>) {
        while let Some((last, class)) = self.active.last().copied()
            && Some(last) < now
        {
            self.active.pop();
            for known in &mut self.frontier {
                known.spent.retain(|(spent, _)| *spent != class);
            }
        }
    }

    /// The configuration after only this operation, if letting others go first has no advantage.
    fn at_once(&mut self, known: &Configuration, wanted: &Pending) -> Option<Configuration> {
        let overwrites = wanted.effect == Effect::Overwrites;
        // A pending write that is not hidden yet might be hidden before this operation.
        let can_wait = |effect| match effect {
            Effect::Commutes => true,
            Effect::Overwrites | Effect::Extends => overwrites,
            Effect::Observes | Effect::Changes => false,
        };
        let all_can_wait = self.pending[1..].iter().all(|other| {
            can_wait(other.effect)
                || known.used.contains(other.slot)
                || known.hidden.contains(other.slot)
        });
        if !(all_can_wait && (overwrites || self.object.forgets())) {
            return None;
        }
        let state = self.object.apply(known.state, wanted.step)?;
        let mut done = known.clone();
        self.take_effect(&mut done, state, &wanted.into());
        done.used.remove(wanted.slot);
        done.unseen = false;
        Some(done)
    }

    /// All configurations after one more operation.
    fn follow(
        &mut self,
        known: &Configuration,
        wanted: usize,
        mut found: impl FnMut(&mut Configuration),
    ) {
        self.tried.clear();
        for index in 0..self.pending.len() {
            let next = Next::from(&self.pending[index]);
            let is_used = next.slot.is_some_and(|slot| known.used.contains(slot));
            if !is_used && !self.tried.contains(&next.step) {
                self.tried.push(next.step);
                self.try_one(known, &next, next.slot == Some(wanted), &mut found);
            }
        }
        for index in 0..self.active.len() {
            let (_, class) = self.active[index];
            let Class { step, effect, ref calls } = self.classes[class as usize];
            let spent = known.spent.iter().find(|(other, _)| *other == class);
            let spent = spent.map_or(0, |(_, count)| *count);
            let Some(call) = calls.get(spent as usize).copied() else { continue };
            if !self.tried.contains(&step) {
                let next = Next { step, effect, call, slot: None, class: Some(class) };
                self.try_one(known, &next, false, &mut found);
            }
        }
    }

    fn try_one(
        &mut self,
        known: &Configuration,
        next: &Next,
        is_wanted: bool,
        found: &mut impl FnMut(&mut Configuration),
    ) {
        if known.unseen && next.effect == Effect::Overwrites {
            return;
        }
        let Some(state) = self.object.apply(known.state, next.step) else { return };
        // The operation can take effect later, or be hidden.
        if next.effect == Effect::Extends && state == known.state && !is_wanted {
            return;
        }
        // A write that no pending answer depends on can also take effect later.
        if next.effect == Effect::Overwrites && !is_wanted && !self.matters(known, state) {
            return;
        }
        let mut new = known.clone();
        if let Some(class) = next.class {
            match new.spent.binary_search_by_key(&class, |(class, _)| *class) {
                Ok(index) => new.spent[index].1 += 1,
                Err(index) => new.spent.insert(index, (class, 1)),
            }
        }
        self.take_effect(&mut new, state, next);
        found(&mut new);
    }

    /// Whether a pending operation depends on the state.
    fn matters(&self, known: &Configuration, state: State) -> bool {
        let depends =
            |step, effect| effect != Effect::Overwrites && self.object.apply(state, step).is_some();
        let mut pending = self.pending.iter().filter(|other| !known.used.contains(other.slot));
        pending.any(|other| depends(other.step, other.effect))
            || self.active.iter().any(|(_, class)| {
                let class = &self.classes[*class as usize];
                depends(class.step, class.effect)
            })
    }

    fn take_effect(&mut self, new: &mut Configuration, state: State, next: &Next) {
        new.state = state;
        new.unseen = next.effect == Effect::Overwrites;
        if new.unseen {
            new.hide(&self.hideable);
        }
        new.last = self.trace.push(new.last, next.call);
        if let Some(slot) = next.slot {
            new.used.insert(slot);
            new.hidden.remove(slot);
        }
        for other in self.pending.iter().filter(|other| other.effect == Effect::Observes) {
            if !new.used.contains(other.slot) && self.object.apply(state, other.step).is_some() {
                new.used.insert(other.slot);
                new.unseen = false;
                new.last = self.trace.push(new.last, other.call);
            }
        }
    }
}
