//! `EXEC`: runs several commands as one atomic transaction.
//!
//! `EXEC` reads all keys that the commands need at one log position, and runs the commands on those values. Their writes are committed
//! if no key that was read or watched has changed since. If a watched key has changed, the transaction is aborted. After any other
//! conflict, it starts again. Commands that only write need no reads.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_models::vocabulary::{Key, LogPosition, Operation, Outcome, Refusal};

use super::Task;
use crate::native::{Failure, fits_answer};
use crate::redis::commands::deadline::Expiry;
use crate::redis::commands::failure::{failed, too_much_named};
use crate::redis::commands::gather::{MAX_RESPONSE, lengths, too_long, unexpected, weight};
use crate::redis::commands::scripts::Invocation;
use crate::redis::commands::step::{Answered, MOST_OVERTAKEN, Step};
use crate::redis::commands::view::View;
use crate::redis::resp::Response;

/// A command between `MULTI` and `EXEC`.
#[derive(Clone, Debug)]
pub(in crate::redis::commands) enum Queued {
    /// Answered already.
    Answer(Response),
    /// A command about keys.
    Task(Task),
    /// A script. A transaction with one is [`Scripted`](crate::redis::commands::Scripted).
    Script(Invocation),
}

impl Queued {
    /// The number of its keys.
    pub(in crate::redis::commands) fn keys(&self) -> usize {
        match self {
            Self::Answer(_) => 0,
            Self::Task(task) => task.keys(),
            Self::Script(invocation) => invocation.keys().len(),
        }
    }

    /// The keys whose values it needs, as far as that is known before it runs.
    pub(in crate::redis::commands) fn reads(&self) -> Vec<Key> {
        match self {
            Self::Answer(_) => Vec::new(),
            Self::Task(task) => task.reads().to_vec(),
            Self::Script(invocation) => invocation.keys().collect(),
        }
    }
}

/// Watched keys, each with the log position from which on changes count.
pub type Watched = BTreeMap<Key, LogPosition>;

/// A transaction during its execution.
#[derive(Clone, Debug)]
pub(super) struct Exec {
    commands: Vec<Queued>,
    watched: Watched,
    /// The keys to read.
    reads: Vec<Key>,
    /// Their deadlines and the cluster time, where keys can have some.
    deadlines: Vec<Key>,
    /// The log position of the reads.
    read_at: LogPosition,
    /// The responses of the commands, once their writes are submitted.
    responses: Option<Vec<Response>>,
    tries: u16,
}

impl Exec {
    /// The length of the values in the responses of its commands, in bytes, given the outcome of its last operation.
    pub(super) fn weight(&self, outcomes: &[&Outcome]) -> usize {
        if let Some(responses) = &self.responses {
            return responses.iter().map(weight).sum();
        }
        let lengths = lengths(self.named(), outcomes);
        let returned = self.commands.iter().flat_map(|command| match command {
            Queued::Task(task) if task.returns_values() => task.names(),
            Queued::Task(_) | Queued::Answer(_) | Queued::Script(_) => &[],
        });
        returned.filter_map(|key| lengths.get(key)).sum()
    }

    pub(super) fn new(commands: Vec<Queued>, expiry: Expiry) -> Self {
        let reads: BTreeSet<Key> = commands.iter().flat_map(Queued::reads).collect();
        let limited = reads.iter().filter(|_| expiry == Expiry::Possible);
        let mut deadlines: Vec<_> = limited.map(Key::deadline).collect();
        deadlines.extend((!deadlines.is_empty()).then(Key::cluster_time));
        Self {
            commands,
            watched: Watched::new(),
            deadlines,
            reads: reads.into_iter().collect(),
            read_at: LogPosition::ZERO,
            responses: None,
            tries: 0,
        }
    }

    /// Sets the watched keys.
    pub(super) fn watch(&mut self, watched: Watched) {
        self.watched = watched;
    }

    /// Notes the log position of the last answer.
    pub(super) const fn see(&mut self, position: LogPosition) {
        self.read_at = position;
    }

    pub(super) fn begin(&mut self) -> Step {
        if self.reads.is_empty() && self.watched.is_empty() {
            return self.change(View::of(std::iter::empty()));
        }
        Step::Ask(vec![Operation::Transact {
            reads: self.named().cloned().collect(),
            writes: Vec::new(),
            unchanged: self.watched.clone().into_iter().collect(),
        }])
    }

    /// The registers to read.
    fn named(&self) -> impl Iterator<Item = &Key> {
        self.reads.iter().chain(&self.deadlines)
    }

    pub(super) fn resume(&mut self, answer: Option<Answered>) -> Step {
        let conflict = Failure::Refused(Refusal::Conflict);
        match (answer, self.responses.take()) {
            // Another node could not send such a long answer, and the result must not depend on the node.
            (Some(Ok(outcome)), None) if !fits_answer(&outcome) => {
                Step::Answer(failed(Failure::AnswerTooLong))
            }
            (Some(Ok(Outcome::Transacted(found))), None) => {
                self.change(View::of(self.named().cloned().zip(found)))
            }
            (Some(Ok(Outcome::Transacted(_))), Some(responses)) => {
                Step::Answer(Response::Array(responses))
            }
            // Under certification, a read without conditions can conflict too, because it deletes the expired keys that it finds.
            (Some(Err(failure)), None) if failure == conflict && !self.watched.is_empty() => {
                Step::Answer(Response::NoArray)
            }
            (Some(Err(failure)), _) if failure == conflict && self.tries < MOST_OVERTAKEN => {
                self.tries += 1;
                self.begin()
            }
            (Some(Err(Failure::TooLong)), _) => Step::Answer(too_much_named()),
            (Some(Err(failure)), _) => Step::Answer(failed(failure)),
            (Some(Ok(_)) | None, _) => Step::Answer(unexpected()),
        }
    }

    /// Executes the commands on their view, and submits their writes.
    fn change(&mut self, mut view: View) -> Step {
        let (mut responses, mut length) = (Vec::new(), 0);
        for command in &self.commands {
            let response = match command {
                Queued::Answer(response) => response.clone(),
                Queued::Task(task) => task.on(&mut view),
                Queued::Script(_) => unexpected(),
            };
            length += weight(&response);
            if length > MAX_RESPONSE {
                return Step::Answer(too_long());
            }
            responses.push(response);
        }
        let writes = view.into_written();
        if writes.is_empty() {
            return Step::Answer(Response::Array(responses));
        }
        self.responses = Some(responses);
        let mut unchanged = self.watched.clone();
        for key in &self.reads {
            // A watched key keeps its older position.
            unchanged.entry(key.clone()).or_insert(self.read_at);
        }
        let unchanged = unchanged.into_iter().collect();
        Step::Ask(vec![Operation::Transact { reads: Vec::new(), writes, unchanged }])
    }
}

#[cfg(test)]
mod tests;
