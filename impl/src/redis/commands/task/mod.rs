//! Executes commands on keys as successive batches (rounds) of operations on the store.
//!
//! A simple command is one operation of the store. Other commands read the key and then compare-and-set it, and retry after a
//! concurrent change, so each key changes atomically. A command on several keys is one transaction if the store supports
//! transactions, and otherwise is executed separately for each key.

mod transaction;
mod transactional;

use transaction::Exec;
pub(super) use transaction::Queued;
pub use transaction::Watched;

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{
    self, Context, Key, LogPosition, Operation, Outcome, Refusal, Value,
};

use super::deadline::Expiry;
use super::each::Each;
use super::edit::{Edit, Edited, length};
use super::gather::{
    Gather, MAX_RESPONSE, all, lengths, longest_in, members, unexpected, value, weight,
};
use super::scripts::Scripted;
use super::step::{Answered, Step};
use super::together::{Then, Together};
use crate::native::{Failure, MAX_KEY, fits, fits_within};
use crate::redis::resp::Response;

/// The number of attempts of a compare-and-set loop.
const MOST_TRIES: u8 = 32;

/// A command about keys, during its execution.
#[derive(Clone, Debug)]
pub struct Task {
    keys: Vec<Key>,
    is_update: bool,
    form: Form,
    /// The causal context that the command names, if it does.
    known: Option<Context>,
    /// The causal context of the last answer.
    shown: Context,
}

#[derive(Clone, Debug)]
enum Form {
    /// One operation for each key, all concurrent.
    Each(Box<Each>),
    /// The same as one transaction.
    Together(Box<Together>),
    /// `SADD`: read the set, then add the missing members and return their number.
    Include { members: BTreeSet<Value>, included: Option<i64> },
    /// A read-modify-write command: read, then compare-and-set.
    Change {
        edit: Edit,
        tries: u8,
        pending: Option<Response>,
        /// The log position of the read, if the write is one of a transaction.
        read_at: Option<LogPosition>,
    },
    /// `WATCH`: the log position from which on changes count.
    Watch { at: LogPosition },
    /// A command that drops all watched keys, with its response.
    Unwatch(Response),
    /// A transaction.
    Exec(Box<Exec>),
    /// A transaction with scripts. It has no steps here: the gateway executes it together with those of other connections.
    Scripted(Box<Scripted>),
}

impl Task {
    pub(super) fn each(operations: Vec<Operation>, gather: Gather) -> Self {
        let keys = operations.iter().filter_map(Operation::key).cloned().collect();
        let is_update = operations.iter().any(Operation::is_update);
        Self { keys, is_update, ..Self::of(Form::Each(Box::new(Each::new(operations, gather)))) }
    }

    /// One operation that concerns `key`, although it does not name it.
    pub(super) fn about(key: Key, operation: Operation, gather: Gather) -> Self {
        Self { keys: vec![key], ..Self::each(vec![operation], gather) }
    }

    pub(super) fn change(key: Key, edit: Edit, expiry: Expiry) -> Self {
        // A compare-and-set would keep the deadline of the old value.
        let ends_deadline = edit.replaces() && expiry == Expiry::Possible;
        let read_at = ends_deadline.then_some(LogPosition::ZERO);
        let form = Form::Change { edit, tries: 0, pending: None, read_at };
        Self { keys: vec![key], is_update: true, ..Self::of(form) }
    }

    /// Adds members to a set.
    pub(super) fn include(key: Key, members: BTreeSet<Value>) -> Self {
        let form = Form::Include { members, included: None };
        Self { keys: vec![key], is_update: true, ..Self::of(form) }
    }

    fn of(form: Form) -> Self {
        Self { keys: Vec::new(), is_update: false, form, known: None, shown: Context::default() }
    }

    /// The same as one transaction, if it is a command on several keys.
    pub(super) fn together(self) -> Self {
        let Form::Each(each) = &self.form else { return self };
        match Together::of(each) {
            Some(together) => Self { form: Form::Together(Box::new(together)), ..self },
            None => self,
        }
    }

    /// The same with a causal context.
    pub(super) fn knowing(self, known: Context) -> Self {
        Self { known: Some(known), ..self }
    }

    /// The causal context that the command names, if it does.
    #[must_use]
    pub const fn known(&self) -> Option<&Context> {
        self.known.as_ref()
    }

    /// Notes the causal context of the answer that comes next.
    pub fn show(&mut self, context: &Context) {
        self.shown.clone_from(context);
    }

    /// Whether it may start before `earlier` has finished: both read or both update, and they have no key in common.
    /// A task without keys concerns all.
    #[must_use]
    pub fn may_overlap(&self, earlier: &Self) -> bool {
        let is_watch = |task: &Self| matches!(task.form, Form::Watch { .. });
        self.is_update == earlier.is_update
            && !is_watch(self)
            && !is_watch(earlier)
            && !self.keys.is_empty()
            && !earlier.keys.is_empty()
            && !self.keys.iter().any(|key| earlier.keys.contains(key))
    }

    /// Its keys.
    pub(super) fn names(&self) -> &[Key] {
        &self.keys
    }

    /// The number of its keys.
    #[must_use]
    pub const fn keys(&self) -> usize {
        self.keys.len()
    }

    /// Whether all its keys, and the values that it names, are within the limits.
    pub(super) fn fits(&self, longest: usize) -> bool {
        let are_short = self.keys.iter().all(|key| key.as_bytes().len() <= MAX_KEY);
        are_short
            && match &self.form {
                Form::Each(each) => each.operations.iter().all(|one| fits_within(one, longest)),
                Form::Include { members, .. } => {
                    members.iter().all(|member| member.as_bytes().len() <= longest)
                }
                // Each has one update, which is checked when it is known.
                Form::Together(_)
                | Form::Change { .. }
                | Form::Watch { .. }
                | Form::Unwatch(_)
                | Form::Exec(_)
                | Form::Scripted(_) => true,
            }
    }

    /// The length of the values that its response copies, in bytes, given the `outcomes` of its last operations.
    pub(crate) fn weight(&self, outcomes: &[&Outcome]) -> usize {
        let found = || outcomes.iter().map(|outcome| longest_in(outcome)).sum::<usize>();
        let weight = match &self.form {
            _ if !self.returns_values() => 0,
            Form::Each(each) => each.length + found(),
            Form::Together(together) => {
                let lengths = lengths(together.reads.iter(), outcomes);
                self.keys.iter().filter_map(|key| lengths.get(key)).sum()
            }
            Form::Exec(exec) => exec.weight(outcomes),
            Form::Change { pending, .. } => found() + pending.as_ref().map_or(0, weight),
            Form::Include { .. } | Form::Watch { .. } | Form::Unwatch(_) | Form::Scripted(_) => 0,
        };
        weight.min(MAX_RESPONSE)
    }

    /// Whether its response may contain values of the store.
    fn returns_values(&self) -> bool {
        match &self.form {
            Form::Each(each) => each.gather.returns_values(),
            Form::Together(together) => together.each.gather.returns_values(),
            Form::Change { .. } | Form::Exec(_) | Form::Scripted(_) => true,
            Form::Include { .. } | Form::Watch { .. } | Form::Unwatch(_) => false,
        }
    }

    /// The first step.
    #[must_use]
    pub fn begin(&mut self) -> Step {
        match &mut self.form {
            Form::Each(each) => each.missing(),
            Form::Together(together) => together.ask(),
            Form::Include { .. } | Form::Change { .. } => self.read(),
            Form::Watch { .. } => Step::Ask(vec![self.look()]),
            Form::Unwatch(response) => Step::Answer(response.clone()),
            Form::Exec(exec) => exec.begin(),
            Form::Scripted(_) => Step::Answer(unexpected()),
        }
    }

    fn read(&self) -> Step {
        Step::Ask(self.keys.iter().map(|key| Operation::Read { key: key.clone() }).collect())
    }

    /// The next step, given the answers to the last.
    #[must_use]
    pub fn resume(&mut self, answers: Vec<Answered>) -> Step {
        let is_refused = answers == [Err(Failure::Refused(Refusal::Conflict))];
        let answers = match &mut self.form {
            Form::Each(each) => match each.take(answers) {
                Some(answers) => answers,
                None => return each.missing(),
            },
            Form::Together(together) => match together.resume(answers.into_iter().next()) {
                Then::Step(step) => return step,
                Then::Outcomes(outcomes) => {
                    self.form = Form::Each(together.each.clone());
                    outcomes.into_iter().map(Ok).collect()
                }
                Then::Apart => {
                    self.form = Form::Each(together.each.clone());
                    return self.begin();
                }
            },
            Form::Exec(exec) => return exec.resume(answers.into_iter().next()),
            // A concurrent update has changed the value.
            Form::Change { pending: Some(_), .. } if is_refused => {
                vec![Ok(Outcome::Swapped(false))]
            }
            // The read has found the key expired, and another replica has deleted it first.
            Form::Change { tries, .. } if is_refused && *tries + 1 < MOST_TRIES => {
                *tries += 1;
                return self.read();
            }
            // It needs only the log position.
            Form::Watch { .. } if is_refused => return Step::Answer(Response::OK),
            Form::Include { .. }
            | Form::Change { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Scripted(_) => answers,
        };
        let outcomes = match all(answers, self.is_update) {
            Ok(outcomes) => outcomes,
            Err(response) => return Step::Answer(response),
        };
        match &mut self.form {
            Form::Each(each) => {
                Step::Answer(each.gather.answer(self.keys.first(), outcomes, &self.shown))
            }
            Form::Include { included: Some(count), .. } => Step::Answer(Response::Integer(*count)),
            Form::Include { .. } => self.include_others(outcomes),
            Form::Watch { .. } => Step::Answer(Response::OK),
            Form::Together(_) | Form::Unwatch(_) | Form::Exec(_) | Form::Scripted(_) => {
                Step::Answer(unexpected())
            }
            Form::Change { pending: Some(response), .. }
                if matches!(outcomes[..], [Outcome::Swapped(true) | Outcome::Transacted(_)]) =>
            {
                Step::Answer(response.clone())
            }
            Form::Change { pending: pending @ Some(_), .. } => {
                *pending = None;
                self.read()
            }
            Form::Change { .. } => self.compare_and_set(outcomes.into_iter().next()),
        }
    }

    /// Adds the members that the set lacks.
    fn include_others(&mut self, outcomes: Vec<Outcome>) -> Step {
        let (Form::Include { members: wanted, included }, Some(key)) =
            (&mut self.form, self.keys.first())
        else {
            return Step::Answer(unexpected());
        };
        match members(outcomes, &self.shown) {
            // The members are sorted.
            Ok(found) => wanted.retain(|member| found.binary_search(member).is_err()),
            Err(wrong) => return Step::Answer(wrong),
        }
        *included = Some(length(wanted.len()));
        if wanted.is_empty() {
            return Step::Answer(Response::Integer(0));
        }
        let include = |element| Operation::Edit {
            key: key.clone(),
            edit: vocabulary::Edit::Include(element),
        };
        Step::Ask(std::mem::take(wanted).into_iter().map(include).collect())
    }

    fn compare_and_set(&mut self, read: Option<Outcome>) -> Step {
        let (Form::Change { edit, tries, pending, read_at }, Some(key)) =
            (&mut self.form, self.keys.first())
        else {
            return Step::Answer(unexpected());
        };
        let expected = match read {
            Some(Outcome::Found(expected)) => expected,
            Some(other) => return Step::Answer(value(other)),
            None => return Step::Answer(unexpected()),
        };
        match edit.apply(expected.as_ref()) {
            Edited::Leave(response) => Step::Answer(response),
            Edited::Put(..) if *tries == MOST_TRIES => Step::Answer(Response::Error(format!(
                "TRYAGAIN concurrent updates changed the key {MOST_TRIES} times, nothing was changed"
            ))),
            Edited::Put(value, response) => {
                *tries += 1;
                *pending = Some(response);
                let key = key.clone();
                let replace = |at| Operation::Transact {
                    reads: Vec::new(),
                    writes: vec![(key.clone(), Some(value.clone()))],
                    unchanged: vec![(key.clone(), at)],
                };
                let replace = read_at.filter(|_| expected.is_some()).map(replace);
                // A transaction has less room for the longest values.
                let replace = replace.filter(fits);
                let change = || Operation::CompareAndSet {
                    key: key.clone(),
                    expected,
                    value: value.clone(),
                };
                Step::Ask(vec![replace.unwrap_or_else(change)])
            }
        }
    }
}
