//! Runs operations on several keys concurrently, as one batch (round) of the operations that a
//! Redis command needs.

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{Key, Operation, Outcome, Refusal};

use super::gather::{Gather, MAX_RESPONSE, found_length};
use super::step::{Answered, MOST_OVERTAKEN, Step};
use crate::native::{Failure, MAX_VALUE};

/// The maximum number of concurrent operations of one command.
const MOST_AT_ONCE: usize = 1_024;

/// The maximum number of concurrent reads of `MGET`, which holds all values until the last arrives.
/// This many of the longest values fit into a response.
const MOST_VALUES_AT_ONCE: usize = MAX_RESPONSE / MAX_VALUE;

/// One operation for each key, all concurrent. Those that conflict with another transaction are
/// retried.
#[derive(Clone, Debug)]
pub(super) struct Each {
    pub(super) operations: Vec<Operation>,
    pub(super) gather: Gather,
    /// The final answers so far.
    answers: Vec<Option<Answered>>,
    /// The length of the values in the answers, in bytes.
    pub(super) length: usize,
    tries: u16,
    /// The keys of other types that `DEL` has deleted.
    deleted: BTreeSet<Key>,
}

impl Each {
    pub(super) fn new(operations: Vec<Operation>, gather: Gather) -> Self {
        Self {
            answers: vec![None; operations.len()],
            operations,
            gather,
            length: 0,
            tries: 0,
            deleted: BTreeSet::new(),
        }
    }

    /// The next operations without an answer. Their number is limited, so that one command does not
    /// fill the node's queue.
    pub(super) fn missing(&self) -> Step {
        let open = self.operations.iter().zip(&self.answers).filter(|(_, answer)| answer.is_none());
        let most = if self.is_mget() { MOST_VALUES_AT_ONCE } else { MOST_AT_ONCE };
        Step::Ask(open.take(most).map(|(operation, _)| operation.clone()).collect())
    }

    const fn is_mget(&self) -> bool {
        matches!(self.gather, Gather::Values)
    }

    /// `DEL` takes each key, to learn whether it had a value. Only a register can be taken, so this
    /// replaces a refused `Take` by a `Delete`, to be sent like a retry after a conflict.
    fn delete_other_types(&mut self, mut answers: Vec<Answered>) -> Vec<Answered> {
        if !matches!(self.gather, Gather::Present) {
            return answers;
        }
        let open = self.operations.iter_mut().zip(&self.answers).filter(|(_, it)| it.is_none());
        for ((operation, _), answer) in open.zip(&mut answers) {
            match (&*operation, &*answer) {
                (Operation::Take { key }, Err(Failure::Refused(Refusal::AnotherKind))) => {
                    *operation = Operation::Delete { key: key.clone() };
                    *answer = Err(Failure::Refused(Refusal::Conflict));
                }
                // A key that the command names twice counts once.
                (Operation::Delete { key }, Ok(_)) => {
                    *answer =
                        Ok(Outcome::Found(self.deleted.insert(key.clone()).then(|| "".into())));
                }
                _ => {}
            }
        }
        answers
    }

    /// Takes the answers to the last operations. Returns all answers, or nothing if some are
    /// missing or have to be retried: after a conflict, an operation had no effect.
    pub(super) fn take(&mut self, answers: Vec<Answered>) -> Option<Vec<Answered>> {
        let answers = self.delete_other_types(answers);
        let has_overtaken = |answer: &Answered| *answer == Err(Failure::Refused(Refusal::Conflict));
        let may_repeat = self.tries < MOST_OVERTAKEN;
        if may_repeat && answers.iter().any(has_overtaken) {
            self.tries += 1;
        }
        let has_failed = answers.iter().any(|answer| answer.is_err() && !has_overtaken(answer));
        self.length += answers.iter().flatten().map(found_length).sum::<usize>();
        let is_open = |answer: &&mut Option<Answered>| answer.is_none();
        for (open, answer) in self.answers.iter_mut().filter(is_open).zip(answers) {
            *open = Some(answer).filter(|answer| !may_repeat || !has_overtaken(answer));
        }
        if has_failed {
            // The remaining operations are not sent.
            for answer in &mut self.answers {
                answer.get_or_insert(Err(Failure::Busy));
            }
        }
        // The response is an error then, whatever the others hold.
        let is_too_long = self.is_mget() && self.length > MAX_RESPONSE;
        let is_complete = is_too_long || self.answers.iter().all(Option::is_some);
        is_complete.then(|| std::mem::take(&mut self.answers).into_iter().flatten().collect())
    }
}
