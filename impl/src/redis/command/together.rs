//! Runs `MGET`, `EXISTS`, `MSET` and `DEL` on several keys as one transaction, in the protocols
//! with a replicated log.
//!
//! The transaction for a multi-key command does not require any key to stay unchanged, so
//! concurrent updates cannot starve it. If the values are too long for one answer, the command
//! *collects* them key by key, and then *confirms* that none has changed since its first read.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Key, LogPosition, Operation, Outcome, Refusal, Value};

use super::each::Each;
use super::failure::{failed, too_much_named};
use super::gather::{all, lengths, longest_in, too_long, unexpected};
use super::step::{Answered, MOST_OVERTAKEN, Step};
use crate::native::{Failure, MAX_KEY, MAX_VALUE, fits, fits_answer};
use crate::redis::codec::Response;

/// This many of the longest keys fit into the conditions of one transaction.
const CONFIRMED_AT_ONCE: usize = MAX_VALUE / MAX_KEY;

/// What a failed confirmation counts as, in attempts. It has read every key in vain.
const COLLECTION_COSTS: u16 = MOST_OVERTAKEN / 32;

/// A command on several keys, during its execution as a transaction.
#[derive(Clone, Debug)]
pub(super) struct Together {
    /// The equivalent operations on single keys.
    pub(super) each: Box<Each>,
    /// The keys whose values the command returns or counts, each once, in ascending order.
    pub(super) reads: Vec<Key>,
    writes: Vec<(Key, Option<Value>)>,
    phase: Phase,
    tries: u16,
}

#[derive(Clone, Debug)]
enum Phase {
    /// `DEL` reads first too: an update whose result is too long would have no answer.
    Reading,
    Writing,
    /// The reads of single keys, and the lowest log position of their answers.
    Collecting(Box<Each>, LogPosition),
    /// The values that were collected.
    Confirming(Vec<Option<Value>>),
}

/// What follows an answer.
pub(super) enum Then {
    Step(Step),
    /// The outcomes that the operations on single keys would have had, one after another.
    Outcomes(Vec<Outcome>),
}

const fn answer(response: Response) -> Then {
    Then::Step(Step::Answer(response))
}

impl Together {
    /// The transaction for `each`, if that has several operations. Writes that do not fit into one
    /// update are refused.
    pub(super) fn of(each: &Each) -> Result<Option<Self>, Response> {
        if each.operations.len() < 2 {
            return Ok(None);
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
                return Ok(None);
            }
        }
        reads.sort_unstable();
        reads.dedup();
        let (each, writes) = (Box::new(each.clone()), writes.into_iter().collect());
        let phase = if reads.is_empty() { Phase::Writing } else { Phase::Reading };
        let together = Self { each, phase, reads, writes, tries: 0 };
        let is_possible = together.writes.is_empty() || fits(&together.transaction(true));
        is_possible.then_some(Some(together)).ok_or_else(too_much_named)
    }

    fn transaction(&self, is_writing: bool) -> Operation {
        let writes = if is_writing { self.writes.clone() } else { Vec::new() };
        Operation::Transact { reads: self.reads.clone(), writes, unchanged: Vec::new() }
    }

    pub(super) fn ask(&self) -> Step {
        Step::Ask(vec![self.transaction(matches!(self.phase, Phase::Writing))])
    }

    /// Notes the log position of the answer that comes next.
    pub(super) fn see(&mut self, position: LogPosition) {
        if let Phase::Collecting(_, since) = &mut self.phase {
            *since = position.min(*since);
        }
    }

    /// The length of the values that the response for `keys` copies, given the last `outcomes`.
    pub(super) fn weight(&self, keys: &[Key], outcomes: &[&Outcome]) -> usize {
        let of = |outcomes: &[&Outcome]| {
            let lengths = lengths(self.reads.iter(), outcomes);
            keys.iter().filter_map(|key| lengths.get(key)).sum()
        };
        match &self.phase {
            Phase::Reading | Phase::Writing => of(outcomes),
            Phase::Collecting(each, _) => {
                each.length + outcomes.iter().map(|it| longest_in(it)).sum::<usize>()
            }
            Phase::Confirming(found) => of(&[&Outcome::Transacted(found.clone())]),
        }
    }

    pub(super) fn resume(&mut self, answers: Vec<Answered>) -> Then {
        let is_reading = matches!(self.phase, Phase::Reading);
        let is_overtaken = answers.contains(&Err(Failure::Refused(Refusal::Conflict)))
            && self.tries < MOST_OVERTAKEN;
        match &mut self.phase {
            Phase::Collecting(each, since) => match (*since, each.take(answers)) {
                (since, Some(answers)) => self.confirm(answers, since),
                (_, None) => Then::Step(each.missing()),
            },
            Phase::Confirming(_) if is_overtaken => {
                self.tries += COLLECTION_COSTS;
                self.collect()
            }
            Phase::Confirming(found) => match (std::mem::take(found), all(answers, false)) {
                (found, Ok(_)) => Then::Outcomes(self.outcomes(found)),
                (_, Err(response)) => answer(response),
            },
            // Certification refuses the later of two transactions that write one key.
            Phase::Reading | Phase::Writing if is_overtaken => {
                self.tries += 1;
                Then::Step(self.ask())
            }
            Phase::Reading | Phase::Writing => match answers.into_iter().next() {
                Some(Err(Failure::TooLong | Failure::AnswerTooLong)) if is_reading => {
                    self.collect()
                }
                Some(Ok(outcome)) if is_reading && !fits_answer(&outcome) => self.collect(),
                // Also if no key was found: the read may have been stale.
                Some(Ok(_)) if is_reading && !self.writes.is_empty() => {
                    self.phase = Phase::Writing;
                    Then::Step(self.ask())
                }
                Some(Ok(Outcome::Transacted(found))) if found.len() == self.reads.len() => {
                    Then::Outcomes(self.outcomes(found))
                }
                Some(Err(failure)) => answer(failed(failure)),
                Some(Ok(_)) | None => answer(unexpected()),
            },
        }
    }

    fn collect(&mut self) -> Then {
        let reads = self.reads.iter().map(|key| Operation::Read { key: key.clone() });
        let each = Each::new(reads.collect(), self.each.gather.clone());
        let step = each.missing();
        self.phase = Phase::Collecting(Box::new(each), LogPosition(u64::MAX));
        Then::Step(step)
    }

    /// Asks whether the keys are unchanged `since` their collection began, and if so writes.
    fn confirm(&mut self, answers: Vec<Answered>, since: LogPosition) -> Then {
        let value = |it| if let Outcome::Found(value) = it { value } else { None };
        self.phase = match all(answers, false) {
            Ok(found) if found.len() == self.reads.len() => {
                Phase::Confirming(found.into_iter().map(value).collect())
            }
            Ok(_) => return answer(too_long()),
            Err(response) => return answer(response),
        };
        let transaction = |keys: &[Key]| Operation::Transact {
            reads: Vec::new(),
            writes: self.writes.clone(),
            unchanged: keys.iter().map(|key| (key.clone(), since)).collect(),
        };
        let at_once = if self.writes.is_empty() { CONFIRMED_AT_ONCE } else { usize::MAX };
        Then::Step(Step::Ask(self.reads.chunks(at_once).map(transaction).collect()))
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
