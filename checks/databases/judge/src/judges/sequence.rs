//! Checks sequential consistency of registers in which a value may be written more than once. It
//! uses a best-first search whose states record how many operations of each client have been
//! ordered.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::access::access;
use super::initial::Initial;
use crate::budget::Budget;
use crate::history::{History, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::linear::{Effect, Object, Register, State, Step};
use crate::value::{Numbers, Value};

/// An operation of a client.
struct Next {
    key: usize,
    step: Step,
    call: u64,
    /// Whether the outcome is unknown, so that the operation need not take effect.
    optional: bool,
}

/// The progress of each client, and the value of each key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Configuration {
    places: Box<[u32]>,
    values: Box<[State]>,
}

/// The specification of each key. Initial values are in the first configuration.
const REGISTER: Register = Register { initial: 0 };

struct Sequence {
    sessions: Vec<Vec<Next>>,
}

/// Searches for one order of all operations that keeps the order of each client.
pub(super) fn sequential(history: &History, initial: &Initial, budget: &Budget) -> Verdict {
    let (sequence, values) = Sequence::new(history, initial);
    let keys = values.len();
    let start =
        Configuration { places: vec![0; sequence.sessions.len()].into(), values: values.into() };
    let start = sequence.advanced(start);
    let mut seen: FxHashSet<Configuration> = FxHashSet::default();
    // The least advanced state comes first, so that an impossible operation is found early.
    let mut waiting = BinaryHeap::new();
    waiting.push((sequence.oldest(&start), Reverse(0_u32), 0_usize));
    let mut all = vec![start.clone()];
    seen.insert(start);
    let size = 2 * (4 * sequence.sessions.len() + 16 * keys) + 96;
    while let Some((oldest, _, index)) = waiting.pop() {
        if oldest == u64::MAX {
            return Verdict::Kept;
        }
        for session in 0..sequence.sessions.len() {
            if budget.is_spent() || all.len() * size > budget.memory {
                let reason =
                    "values are written more than once, and a search took too long".to_owned();
                return Verdict::Undecided(reason);
            }
            let Some(next) = sequence.after(&all[index], session) else { continue };
            let next = sequence.advanced(next);
            if seen.insert(next.clone()) {
                waiting.push((sequence.oldest(&next), Reverse(session as u32), all.len()));
                all.push(next);
            }
        }
    }
    let reason = format!("All {} ways to order the clients contradict an answer.", all.len());
    Evidence::new("no order of all clients", Vec::new(), reason).into()
}

impl Sequence {
    fn new(history: &History, initial: &Initial) -> (Self, Vec<State>) {
        let mut numbers = Numbers::default();
        let mut values: Vec<State> = Vec::new();
        let mut keys: FxHashMap<Option<&Value>, usize> = FxHashMap::default();
        let mut sessions: Vec<Vec<Next>> = Vec::new();
        for operation in &history.operations {
            let next = keys.len();
            let key = *keys.entry(operation.key.as_ref()).or_insert(next);
            if key == next {
                values.push(numbers.of(initial.of(operation.key.as_ref())).into());
            }
            let Some(access) = access(history, operation) else { continue };
            let step = access.step(&mut numbers);
            let optional = operation.outcome == Outcome::Unknown;
            sessions.resize_with(sessions.len().max(operation.session + 1), Vec::new);
            sessions[operation.session].push(Next { key, step, call: operation.call, optional });
        }
        sessions.retain(|session| !session.is_empty());
        (Self { sessions }, values)
    }

    fn next(&self, known: &Configuration, session: usize) -> Option<&Next> {
        self.sessions[session].get(known.places[session] as usize)
    }

    /// The state after the next operation of a client, if that is possible.
    fn after(&self, known: &Configuration, session: usize) -> Option<Configuration> {
        let step = self.next(known, session)?;
        let value = REGISTER.apply(known.values[step.key], step.step)?;
        let mut after = known.clone();
        after.places[session] += 1;
        after.values[step.key] = value;
        Some(after)
    }

    /// The state after all possible reads, which have no effect.
    fn advanced(&self, mut known: Configuration) -> Configuration {
        for session in 0..self.sessions.len() {
            while let Some(step) = self.next(&known, session)
                && REGISTER.effect(step.step) == Effect::Observes
                && REGISTER.apply(known.values[step.key], step.step).is_some()
            {
                known.places[session] += 1;
            }
        }
        known
    }

    /// The call of the oldest remaining operation.
    fn oldest(&self, known: &Configuration) -> u64 {
        let left = (0..self.sessions.len()).filter_map(|session| self.next(known, session));
        left.filter(|step| !step.optional).map(|step| step.call).min().unwrap_or(u64::MAX)
    }
}
