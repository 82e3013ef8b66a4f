//! Searches for a valid order of the operations in a history of any length, such as the recording
//! of a real run.
//!
//! The search builds the order by placing one operation after another. Each session's operations
//! form a chain that has to be placed in order, so the search's progress is one position in each
//! chain. It first tries the operation that returned earliest, which is nearly always the right
//! choice if the store is correct. Three more rules limit the time that is spent on wrong choices:
//!
//! - The search does not overwrite a value that a remaining operation still has to read, unless a
//!   remaining update can write that value again.
//! - If none of the operations that remain to be ordered reads a write's value, that write is
//!   placed directly before another write that overwrites it. The search need not try any other
//!   place for it.
//! - An operation that got no reply is placed only where it makes a difference. If several such
//!   operations have the same effect, only one is tried. If two search states have advanced equally
//!   far in every session, the search keeps the one that has placed fewer unanswered operations.

mod plan;

use std::collections::BTreeMap;

use self::plan::{Plan, Slot};
use super::Precedence;
use crate::consistency::facts::Fact;
use crate::consistency::history::Phase;
use crate::consistency::register::{Content, Effect, Found};
use crate::consistency::set::OperationSet;

/// Whether a legal order exists: see [`super::legal_order_exists`].
pub(super) fn legal_order_exists(facts: &[Fact<'_>], precedence: Precedence) -> bool {
    let Some(first) = facts.first() else { return true };
    let first_register = first.register;
    let facts: Vec<Fact<'_>> = facts
        .iter()
        .map(|fact| Fact { register: fact.register - first_register, ..*fact })
        .collect();
    Plan::new(&facts, precedence).finds_an_order()
}

/// How far each chain has come, and what the registers hold then.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Progress<'h> {
    placed: Box<[u32]>,
    contents: Box<[Content<'h>]>,
}

/// Progress, and which of the unanswered operations took effect for it.
#[derive(Clone)]
struct Situation<'h> {
    progress: Progress<'h>,
    taken: OperationSet,
}

/// A situation, and the operations still to be tried next, the best one last.
struct Step<'h> {
    situation: Situation<'h>,
    untried: Vec<usize>,
}

/// The situations met so far. One that needed more unanswered operations than another for the same
/// progress leads nowhere that the other does not.
#[derive(Default)]
struct Met<'h>(BTreeMap<Progress<'h>, Vec<OperationSet>>);

impl<'h> Met<'h> {
    /// Whether `situation` promises anything new.
    fn is_news(&mut self, situation: &Situation<'h>) -> bool {
        let taken = self.0.entry(situation.progress.clone()).or_default();
        let is_news = !taken.iter().any(|fewer| fewer.is_subset(&situation.taken));
        if is_news {
            taken.retain(|more| !situation.taken.is_subset(more));
            taken.push(situation.taken.clone());
        }
        is_news
    }
}

impl<'h> Plan<'_, 'h> {
    fn finds_an_order(&self) -> bool {
        let mut met = Met::default();
        let mut steps: Vec<Step<'h>> = Vec::new();
        let mut next = Some(Situation {
            progress: Progress {
                placed: vec![0; self.chains.len()].into_boxed_slice(),
                contents: vec![Content::Nothing; self.registers].into_boxed_slice(),
            },
            taken: OperationSet::empty(self.alone.len()),
        });
        loop {
            if let Some(mut situation) = next {
                let horizons = self.place_effectless(&mut situation);
                if (0..self.chains.len()).all(|chain| self.next(&situation, chain).is_none()) {
                    return true;
                }
                if met.is_news(&situation) {
                    let untried = self.candidates(&situation, &horizons);
                    steps.push(Step { situation, untried });
                }
            }
            let Some(step) = steps.last_mut() else { return false };
            next = step.untried.pop().map(|index| self.place(&step.situation, index));
            if next.is_none() {
                steps.pop();
            }
        }
    }

    /// The next operation of `chain`.
    fn next(&self, situation: &Situation<'h>, chain: usize) -> Option<usize> {
        self.chains[chain].get(situation.progress.placed[chain] as usize).copied()
    }

    fn is_left(&self, situation: &Situation<'h>, index: usize) -> bool {
        match self.places[index] {
            Slot::InChain { chain, position } => position >= situation.progress.placed[chain],
            Slot::Alone { number } => !situation.taken.contains(number),
        }
    }

    /// For each scope, when the first of the operations left to place returned. What was invoked
    /// later cannot be placed yet.
    fn horizons(&self, situation: &Situation<'h>) -> Vec<Phase> {
        let mut horizons = vec![Phase(u32::MAX); self.scopes];
        for index in (0..self.chains.len()).filter_map(|chain| self.next(situation, chain)) {
            let horizon = &mut horizons[self.scope_of[index]];
            if let Some(returned) = self.facts[index].returned {
                *horizon = returned.min(*horizon);
            }
        }
        horizons
    }

    fn place_effectless(&self, situation: &mut Situation<'h>) -> Vec<Phase> {
        loop {
            let horizons = self.horizons(situation);
            let mut is_done = true;
            for chain in 0..self.chains.len() {
                while let Some(index) = self.next(situation, chain)
                    && self.facts[index].invoked <= horizons[self.scope_of[index]]
                    && !self.facts[index].is_update()
                    && self.fits(situation, index)
                {
                    situation.progress.placed[chain] += 1;
                    is_done = false;
                }
            }
            if is_done {
                return horizons;
            }
        }
    }

    fn fits(&self, situation: &Situation<'h>, index: usize) -> bool {
        let fact = &self.facts[index];
        fact.on(situation.progress.contents[fact.register]).is_some()
    }

    /// The updates worth placing next: the one that returned first comes last, and unanswered ones
    /// come before all others.
    fn candidates(&self, situation: &Situation<'h>, horizons: &[Phase]) -> Vec<usize> {
        let facts = self.facts;
        let is_open = |index: &usize| {
            let fact = &facts[*index];
            fact.is_update()
                && fact.invoked <= horizons[self.scope_of[*index]]
                && self.fits(situation, *index)
                && !self.replaces_what_is_needed(situation, *index)
        };
        let chains = 0..self.chains.len();
        let mut settled: Vec<usize> =
            chains.filter_map(|chain| self.next(situation, chain)).filter(is_open).collect();
        settled.sort_by_key(|index| std::cmp::Reverse(facts[*index].returned));
        let mut candidates: Vec<usize> = Vec::new();
        for index in self.alone.iter().copied() {
            let fact = &facts[index];
            let does_the_same = |other: &usize| {
                let other = &facts[*other];
                (other.register, other.found, other.effect)
                    == (fact.register, fact.found, fact.effect)
            };
            if self.is_left(situation, index)
                && !self.is_unneeded(situation, index)
                && !candidates.iter().any(does_the_same)
                && is_open(&index)
            {
                candidates.push(index);
            }
        }
        candidates.extend(settled);
        candidates
    }

    /// Whether placing the operation at `index` replaces a content that a settled operation has yet
    /// to find and that nothing left to place leaves behind.
    fn replaces_what_is_needed(&self, situation: &Situation<'h>, index: usize) -> bool {
        let fact = &self.facts[index];
        let content = situation.progress.contents[fact.register];
        if fact.on(content) == Some(content) {
            return false;
        }
        let Some(uses) = self.uses(fact.register, content) else { return false };
        let is_left = |other: &usize| *other != index && self.is_left(situation, *other);
        let must_be_placed = |other: &usize| self.facts[*other].is_settled();
        uses.finders.iter().filter(|other| must_be_placed(other)).any(is_left)
            && !uses.sources.iter().any(is_left)
    }

    /// Whether no operation has yet to find the content that the one at `index` leaves behind.
    fn is_unneeded(&self, situation: &Situation<'h>, index: usize) -> bool {
        let finders = self.finders_of(&self.facts[index]);
        finders.is_some_and(|finders| {
            !finders.iter().any(|other| *other != index && self.is_left(situation, *other))
        })
    }

    fn place(&self, situation: &Situation<'h>, index: usize) -> Situation<'h> {
        let fact = &self.facts[index];
        let mut next = situation.clone();
        if is_write(fact) {
            self.place_unneeded_before(&mut next, index);
        }
        let content = fact.on(next.progress.contents[fact.register]);
        next.progress.contents[fact.register] = content.expect("a candidate can take effect");
        match self.places[index] {
            Slot::InChain { chain, .. } => next.progress.placed[chain] += 1,
            Slot::Alone { number } => next.taken.insert(number),
        }
        next
    }

    /// Places the writes that the one at `index` replaces before any operation could find them.
    fn place_unneeded_before(&self, situation: &mut Situation<'h>, index: usize) {
        let horizons = self.horizons(situation);
        for chain in 0..self.chains.len() {
            if let Some(other) = self.next(situation, chain)
                && other != index
                && is_write(&self.facts[other])
                && self.facts[other].register == self.facts[index].register
                && self.facts[other].invoked <= horizons[self.scope_of[other]]
                && self.is_unneeded(situation, other)
            {
                situation.progress.placed[chain] += 1;
            }
        }
    }
}

/// Whether it replaces the content without reading it.
fn is_write(fact: &Fact<'_>) -> bool {
    matches!((fact.found, fact.effect), (Found::Untold, Effect::Put(_)))
}
