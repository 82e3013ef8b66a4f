//! Executes commands on keys as successive batches (rounds) of operations on the store.
//!
//! A simple command is one operation of the store. A command on several keys is one operation too
//! if the store supports transactions, and otherwise is executed separately for each key. A command
//! such as `APPEND` becomes a [transaction](super::transaction) if it can. In other stores it reads
//! the key and then compare-and-sets it, until no concurrent change comes between the two.

mod guard;
mod transactional;

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{
    self, Context, Key, LogPosition, Operation, Outcome, Refusal, Reserved, Value,
};

use super::collection::Typed;
use super::each::Each;
use super::edit::{Edit, Edited, length};
use super::gather::{Gather, MAX_RESPONSE, all, longest_in, members, unexpected, value, weight};
use super::look::Inspection;
use super::step::{Answered, Step};
use super::together::{Then, Together};
use crate::native::{Failure, MAX_KEY, fits_within};
use crate::redis::codec::Response;
use guard::Guard;

/// The number of attempts of a compare-and-set loop.
const MOST_TRIES: u8 = 32;

/// A command about keys, during its execution.
#[derive(Clone, Debug)]
pub(crate) struct Task {
    keys: Vec<Key>,
    is_update: bool,
    form: Form,
    /// The causal context that the client passed with the command, if any.
    known: Option<Context>,
    /// The causal context of the last answer.
    shown: Context,
    /// Set if the task's keys may hold collections.
    guard: Option<Guard>,
}

#[derive(Clone, Debug)]
enum Form {
    /// One operation for each key, all concurrent.
    Each(Box<Each>),
    /// The operations on all keys, as one transaction.
    Together(Box<Together>),
    /// `SADD`: read the set, add all members, and return the number of new ones.
    Include { members: BTreeSet<Value>, included: Option<i64> },
    /// A read-modify-write command: read, then compare-and-set.
    Change { edit: Edit, tries: u8, pending: Option<Response>, read: Freshness },
    /// A command of collections, with the arguments after its keys.
    Typed(Typed, Vec<Vec<u8>>),
    /// `WATCH`: the log position from which changes count.
    Watch { at: LogPosition, tries: u8 },
    /// A command that drops all watched keys, with its response.
    Unwatch(Response),
    /// The read before a look at the local store. Its answer has the log position that a `GET`
    /// would see.
    Look(Box<Inspection>),
}

/// Whether the read of a read-modify-write command may be trusted if its condition fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Freshness {
    Assumed,
    /// The replica's copy may lag.
    Doubted,
    /// An update of the key has been answered since the command began. Its token makes the next
    /// read wait for all earlier updates.
    Confirmed,
}

/// The keys that a command may touch. Without any, it concerns all.
#[derive(Clone, Copy)]
pub(crate) struct Footprint<'a> {
    keys: &'a [Key],
    is_update: bool,
}

impl<'a> Footprint<'a> {
    /// The footprint of a transaction, which may update any key.
    pub(crate) const OF_TRANSACTION: Self = Self { keys: &[], is_update: true };

    pub(crate) const fn of_read(key: &'a Key) -> Self {
        Self { keys: std::slice::from_ref(key), is_update: false }
    }

    pub(crate) const fn is_update(self) -> bool {
        self.is_update
    }

    /// A test of whether its command may start before an earlier one has finished: both read or
    /// both update, and they have no key in common.
    pub(crate) fn overlapping(self) -> impl Fn(Footprint<'_>) -> bool {
        // Comparing all pairs of many keys would hold up other clients.
        let index = (self.keys.len() > 8).then(|| BTreeSet::from_iter(self.keys));
        let has = move |key: &Key| match &index {
            Some(index) => index.contains(key),
            None => self.keys.contains(key),
        };
        move |earlier| {
            self.is_update == earlier.is_update
                && !self.keys.is_empty()
                && !earlier.keys.is_empty()
                && !earlier.keys.iter().any(&has)
        }
    }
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

    pub(super) fn change(key: Key, edit: Edit) -> Self {
        let form = Form::Change { edit, tries: 0, pending: None, read: Freshness::Assumed };
        Self { keys: vec![key], is_update: true, ..Self::of(form) }
    }

    /// Adds members to a set.
    pub(super) fn include(key: Key, members: BTreeSet<Value>) -> Self {
        let form = Form::Include { members, included: None };
        Self { keys: vec![key], is_update: true, ..Self::of(form) }
    }

    pub(super) fn typed(
        command: Typed,
        keys: Vec<Key>,
        words: Vec<Vec<u8>>,
        is_update: bool,
    ) -> Self {
        Self { keys, is_update, ..Self::of(Form::Typed(command, words)) }
    }

    pub(super) fn before(look: Inspection) -> Self {
        Self::of(Form::Look(Box::new(look)))
    }

    /// The look that follows the task, if there is one.
    pub(super) fn look_after(&self) -> Option<Inspection> {
        if let Form::Look(look) = &self.form { Some(Inspection::clone(look)) } else { None }
    }

    pub(super) const fn is_typed(&self) -> bool {
        matches!(self.form, Form::Typed(..))
    }

    fn of(form: Form) -> Self {
        Self {
            keys: Vec::new(),
            is_update: false,
            form,
            known: None,
            shown: Context::default(),
            guard: None,
        }
    }

    /// Converts a command on several keys into one transaction, or refuses it.
    pub(super) fn together(self) -> Result<Self, Response> {
        let Form::Each(each) = &self.form else { return Ok(self) };
        Ok(match Together::of(each)? {
            Some(together) => Self { form: Form::Together(Box::new(together)), ..self },
            None => self,
        })
    }

    /// Whether the task is one update, after whose answer it changes nothing more. Only such a task
    /// can be named as the predecessor of another.
    pub(crate) fn is_one_update(&self, has_log: bool) -> bool {
        match &self.form {
            Form::Each(each) if self.is_update && !self.is_taking() => match each.operations[..] {
                // Without a log, `DEL` needs a second operation for other types than strings.
                [Operation::Take { .. }] => has_log,
                [_] => true,
                _ => false,
            },
            Form::Together(together) => together.reads.is_empty(),
            Form::Each(_)
            | Form::Include { .. }
            | Form::Change { .. }
            | Form::Typed(..)
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Look(_) => false,
        }
    }

    /// Whether the task is an update that also succeeds as a transaction of a lane.
    pub(super) fn may_be_batched(&self) -> bool {
        let is_small = self.keys.len() == 1 || self.reads().is_empty() && self.keys.len() <= 1_024;
        self.is_update && is_small && self.may_be_queued()
    }

    /// Sets the causal context that the client has passed.
    pub(super) fn knowing(self, known: Context) -> Self {
        Self { known: Some(known), ..self }
    }

    /// The causal context that the client passed with the command, if any.
    #[must_use]
    pub(crate) const fn known(&self) -> Option<&Context> {
        self.known.as_ref()
    }

    /// Notes the causal context of the answer that comes next.
    pub(crate) fn show(&mut self, context: &Context) {
        self.shown.clone_from(context);
    }

    /// Whether the client learns the values in this answer, or has had them replaced. Only then may
    /// its next write replace them.
    pub(crate) fn reveals(&self, answered: &Answered) -> bool {
        let Form::Each(each) = &self.form else { return false };
        match answered {
            Err(Failure::Refused(Refusal::Behind)) => false,
            _ if self.is_update => true,
            Ok(Outcome::Found(None)) => true,
            Ok(Outcome::Siblings(_)) => matches!(each.gather, Gather::Siblings),
            Ok(_) => each.gather.returns_values(),
            Err(_) => false,
        }
    }

    /// The keys that the task may access, and whether it writes.
    pub(crate) fn footprint(&self) -> Footprint<'_> {
        let is_watch = matches!(self.form, Form::Watch { .. });
        Footprint { keys: if is_watch { &[] } else { &self.keys }, is_update: self.is_update }
    }

    pub(super) const fn is_update(&self) -> bool {
        self.is_update
    }

    /// Whether the update depends on the old value of its key, or on the type of that value.
    pub(super) fn reads_before_writing(&self) -> bool {
        matches!(self.form, Form::Change { .. })
            || matches!(&self.form, Form::Each(each) if matches!(each.gather, Gather::Former))
    }

    /// The task's keys.
    pub(crate) fn names(&self) -> &[Key] {
        &self.keys
    }

    /// The number of the task's keys.
    #[must_use]
    pub(crate) const fn keys(&self) -> usize {
        self.keys.len()
    }

    /// Whether all the task's keys, and the values that it names, are within the limits.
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
                | Form::Typed(..)
                | Form::Change { .. }
                | Form::Watch { .. }
                | Form::Unwatch(_)
                | Form::Look(_) => true,
            }
    }

    /// The length of the values that the task's response copies, in bytes, given the `outcomes` of
    /// its last operations.
    pub(crate) fn weight(&self, outcomes: &[&Outcome]) -> usize {
        let found = || outcomes.iter().map(|outcome| longest_in(outcome)).sum::<usize>();
        let weight = match &self.form {
            _ if !self.returns_values() => 0,
            Form::Each(each) => each.length + found(),
            Form::Together(together) => together.weight(&self.keys, outcomes),
            Form::Change { pending, .. } => found() + pending.as_ref().map_or(0, weight),
            Form::Include { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Typed(..)
            | Form::Look(_) => 0,
        };
        weight.min(MAX_RESPONSE)
    }

    /// Whether the task's response may contain values of the store.
    pub(super) fn returns_values(&self) -> bool {
        match &self.form {
            Form::Each(each) => each.gather.returns_values(),
            Form::Together(together) => together.each.gather.returns_values(),
            Form::Change { edit, .. } => matches!(edit, Edit::Replace { tell: true, .. }),
            Form::Include { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Typed(..)
            | Form::Look(_) => false,
        }
    }

    /// The first step.
    #[must_use]
    pub(crate) fn begin(&mut self) -> Step {
        if self.is_taking() {
            return self.probe();
        }
        match &mut self.form {
            Form::Typed(..) => Step::Answer(unexpected()),
            Form::Each(each) => each.missing(),
            Form::Together(together) => together.ask(),
            Form::Include { .. } | Form::Change { .. } => self.read(),
            Form::Watch { .. } => Step::Ask(vec![self.look()]),
            Form::Unwatch(response) => Step::Answer(response.clone()),
            Form::Look(_) => {
                let (reads, (writes, unchanged)) = (vec![Reserved::Salt.key()], Default::default());
                Step::Ask(vec![Operation::Transact { reads, writes, unchanged }])
            }
        }
    }

    fn read(&self) -> Step {
        Step::Ask(self.keys.iter().map(|key| Operation::Read { key: key.clone() }).collect())
    }

    /// The next step, given the answers to the last.
    #[must_use]
    pub(crate) fn resume(&mut self, answers: Vec<Answered>) -> Step {
        if self.is_taking() {
            return self.resume_taking(&answers);
        }
        let is_refused = answers == [Err(Failure::Refused(Refusal::Conflict))];
        let answers = match &mut self.form {
            Form::Each(each) => match each.take(answers) {
                Some(answers) => answers,
                None => return each.missing(),
            },
            Form::Together(together) => match together.resume(answers) {
                Then::Step(step) => return step,
                Then::Outcomes(outcomes) => {
                    self.form = Form::Each(together.each.clone());
                    outcomes.into_iter().map(Ok).collect()
                }
            },
            // A concurrent update has changed the value.
            Form::Change { pending: Some(_), .. } if is_refused => {
                vec![Ok(Outcome::Swapped(false))]
            }
            // The read has found a key expired, and another replica has deleted it first.
            Form::Change { tries, .. } | Form::Watch { tries, .. }
                if is_refused && *tries + 1 < MOST_TRIES =>
            {
                *tries += 1;
                return self.begin();
            }
            // The log position suffices, although an expired key may then abort `EXEC`.
            Form::Watch { .. } if is_refused => return Step::Answer(Response::OK),
            Form::Include { .. }
            | Form::Change { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Typed(..)
            | Form::Look(_) => answers,
        };
        self.on_possible_collection(&answers).unwrap_or_else(|| self.conclude(answers))
    }

    /// The step after the final answers of a round.
    fn conclude(&mut self, answers: Vec<Answered>) -> Step {
        let outcomes = match all(answers, self.is_update) {
            Ok(outcomes) => outcomes,
            Err(response) => return Step::Answer(response),
        };
        match &mut self.form {
            Form::Each(each) => {
                Step::Answer(each.gather.answer(self.keys.first(), outcomes, &self.shown))
            }
            Form::Include { included: Some(count), .. } => Step::Answer(Response::Integer(*count)),
            Form::Include { .. } => self.include_all(outcomes),
            Form::Watch { .. } => Step::Answer(Response::OK),
            Form::Look(_) => Step::Replan,
            Form::Together(_) | Form::Unwatch(_) | Form::Typed(..) => Step::Answer(unexpected()),
            Form::Change { pending: Some(response), .. }
                if outcomes == [Outcome::Swapped(true)] =>
            {
                Step::Answer(response.clone())
            }
            Form::Change { pending, read, .. } if matches!(outcomes[..], [Outcome::Swapped(_)]) => {
                (*pending, *read) = (None, Freshness::Confirmed);
                self.read()
            }
            Form::Change { .. } => self.compare_and_set(outcomes.into_iter().next()),
        }
    }

    /// Adds even the members that the set has. Another replica may have removed them, and only a
    /// new addition wins over that removal.
    fn include_all(&mut self, outcomes: Vec<Outcome>) -> Step {
        let (Form::Include { members: wanted, included }, Some(key)) =
            (&mut self.form, self.keys.first())
        else {
            return Step::Answer(unexpected());
        };
        let found = match members(outcomes, &self.shown) {
            Ok(found) => found,
            Err(wrong) => return Step::Answer(wrong),
        };
        // The members are sorted.
        *included =
            Some(length(wanted.iter().filter(|it| found.binary_search(it).is_err()).count()));
        let include = |element| Operation::Edit {
            key: key.clone(),
            edit: vocabulary::Edit::Include(element),
        };
        Step::Ask(std::mem::take(wanted).into_iter().map(include).collect())
    }

    fn compare_and_set(&mut self, found: Option<Outcome>) -> Step {
        let (Form::Change { edit, tries, pending, read }, Some(key)) =
            (&mut self.form, self.keys.first())
        else {
            return Step::Answer(unexpected());
        };
        let expected = match found {
            Some(Outcome::Found(expected)) => expected,
            Some(other) => return Step::Answer(value(other)),
            None => return Step::Answer(unexpected()),
        };
        match edit.apply(expected.as_ref()) {
            // This update changes nothing, whatever the key holds.
            Edited::Leave(_) if *read == Freshness::Doubted => {
                let (key, value) = (key.clone(), Value::from(""));
                Step::Ask(vec![Operation::CompareAndSet {
                    key,
                    expected: Some(value.clone()),
                    value,
                }])
            }
            Edited::Leave(response) => Step::Answer(response),
            Edited::Put(..) if *tries == MOST_TRIES => Step::Answer(Response::Error(format!(
                "TRYAGAIN concurrent updates changed the key {MOST_TRIES} times, nothing was changed"
            ))),
            Edited::Put(value, response) => {
                *tries += 1;
                *pending = Some(response);
                Step::Ask(vec![Operation::CompareAndSet { key: key.clone(), expected, value }])
            }
        }
    }
}
