//! Runs `MGET`, `EXISTS`, `MSET` and `DEL` on several keys as one transaction, in the protocols
//! with a replicated log.
//!
//! The transaction for a multi-key command does not require any key to stay unchanged, so
//! concurrent updates cannot starve it. A command that exceeds the limits of a transaction is
//! executed key by key.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Key, Operation, Outcome, Refusal, Value};

use super::each::Each;
use super::failure::failed;
use super::gather::unexpected;
use super::step::{Answered, MOST_OVERTAKEN, Step};
use crate::native::{Failure, fits, fits_answer};

/// A command on several keys, during its execution as a transaction.
#[derive(Clone, Debug)]
pub(super) struct Together {
    /// The equivalent operations on single keys.
    pub(super) each: Box<Each>,
    /// The keys whose values the command returns or counts, each once, in ascending order.
    pub(super) reads: Vec<Key>,
    writes: Vec<(Key, Option<Value>)>,
    /// Whether the writes are submitted. `DEL` reads first: an update whose result is too long
    /// would have no answer.
    is_writing: bool,
    tries: u16,
}

/// What follows an answer.
pub(super) enum Then {
    Step(Step),
    /// The outcomes that the operations on single keys would have had, one after another.
    Outcomes(Vec<Outcome>),
    /// Nothing was changed, and the command has to be executed key by key.
    Apart,
}

impl Together {
    /// The transaction for `each`, if that has several operations, and they fit into one.
    pub(super) fn of(each: &Each) -> Option<Self> {
        if each.operations.len() < 2 {
            return None;
        }
        let (mut reads, mut writes) = (Vec::new(), BTreeMap::new());
        for operation in &each.operations {
            if let Operation::Write { key, value } = operation {
                writes.insert(key.clone(), Some(value.clone()));
            } else if let Operation::Take { key } = operation {
                reads.push(key.clone());
                writes.insert(key.clone(), None);
            } else if let Operation::Read { key } = operation {
                reads.push(key.clone());
            } else {
                return None;
            }
        }
        reads.sort_unstable();
        reads.dedup();
        let (each, writes) = (Box::new(each.clone()), writes.into_iter().collect());
        let together = Self { each, is_writing: reads.is_empty(), reads, writes, tries: 0 };
        fits(&together.transaction(true)).then_some(together)
    }

    fn transaction(&self, is_writing: bool) -> Operation {
        let writes = if is_writing { self.writes.clone() } else { Vec::new() };
        Operation::Transact { reads: self.reads.clone(), writes, unchanged: Vec::new() }
    }

    pub(super) fn ask(&self) -> Step {
        Step::Ask(vec![self.transaction(self.is_writing)])
    }

    pub(super) fn resume(&mut self, answer: Option<Answered>) -> Then {
        match answer {
            Some(Err(Failure::TooLong | Failure::AnswerTooLong)) => Then::Apart,
            Some(Ok(outcome)) if !self.is_writing && !fits_answer(&outcome) => Then::Apart,
            Some(Ok(Outcome::Transacted(found))) if found.len() == self.reads.len() => {
                // Also if no key was found: the read may have been stale.
                if !self.writes.is_empty() && !std::mem::replace(&mut self.is_writing, true) {
                    return Then::Step(self.ask());
                }
                Then::Outcomes(self.outcomes(found))
            }
            // Certification refuses the later of two transactions that write one key.
            Some(Err(Failure::Refused(Refusal::Conflict))) if self.tries < MOST_OVERTAKEN => {
                self.tries += 1;
                Then::Step(self.ask())
            }
            Some(Err(failure)) => Then::Step(Step::Answer(failed(failure))),
            Some(Ok(_)) | None => Then::Step(Step::Answer(unexpected())),
        }
    }

    fn outcomes(&self, found: Vec<Option<Value>>) -> Vec<Outcome> {
        let mut found: BTreeMap<_, _> = self.reads.iter().zip(found).collect();
        let outcome = |operation: &Operation| {
            if let Operation::Take { key } = operation {
                Outcome::Found(found.remove(key).flatten())
            } else if let Operation::Read { key } = operation {
                Outcome::Found(found.get(key).cloned().flatten())
            } else {
                Outcome::Done
            }
        };
        self.each.operations.iter().map(outcome).collect()
    }
}
