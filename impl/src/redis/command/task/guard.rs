//! Keeps plain commands such as `GET` from taking a collection for a string.
//!
//! Only a transaction can tell a value's type. So a command that meets a marked value starts again
//! as a transaction.
//!
//! `GETDEL` would have deleted the key by then. It is not always a transaction, because the
//! increments of a busy counter would starve it. Instead it first *probes* the key with a read. If
//! that finds a string, it takes the key on the condition that no transaction has made a collection
//! of it since.

use holdfast_models::vocabulary::{LogPosition, Operation, Outcome, Refusal, Value};

use super::{Form, Freshness, Task};
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::each::Each;
use crate::redis::command::failure::failed;
use crate::redis::command::gather::{Gather, unexpected, value};
use crate::redis::command::scope::Scope;
use crate::redis::command::step::{Answered, MOST_OVERTAKEN, Step};
use crate::redis::command::tag::{is_marked, type_register};

#[derive(Clone, Copy, Debug)]
pub(super) struct Guard {
    scope: Scope,
    /// The log position of the last answer.
    pub(super) seen: LogPosition,
    /// Whether the last operation was the probe.
    is_probing: bool,
    probes: u16,
}

impl Task {
    /// Adds a guard to the task, if it needs one.
    pub(in crate::redis::command) fn guarded(self, scope: Scope) -> Self {
        let is_needed = matches!(&self.form, Form::Each(each) if each.gather.depends_on_type());
        let guard = Guard { scope, seen: LogPosition::ZERO, is_probing: false, probes: 0 };
        Self { guard: is_needed.then_some(guard), ..self }
    }

    /// The scope of the transaction that the task may become.
    pub(in crate::redis::command) fn scope(&self) -> Option<Scope> {
        self.guard.map(|guard| guard.scope)
    }

    /// Whether the task is a `GETDEL` of a key that may hold a collection.
    pub(super) fn is_taking(&self) -> bool {
        self.guard.is_some() && self.is_update && self.returns_values()
    }

    /// Notes that the next answer comes from a replica that lags.
    pub(crate) fn distrust(&mut self) {
        if let Form::Change { read: read @ Freshness::Assumed, .. } = &mut self.form {
            *read = Freshness::Doubted;
        }
    }

    pub(super) fn probe(&mut self) -> Step {
        self.guard = self.guard.map(|it| Guard { is_probing: true, probes: it.probes + 1, ..it });
        self.read()
    }

    pub(super) fn resume_taking(&mut self, answers: &[Answered]) -> Step {
        let (Some(guard), [key]) = (&mut self.guard, &self.keys[..]) else {
            return Step::Answer(unexpected());
        };
        match (answers, std::mem::take(&mut guard.is_probing)) {
            ([Err(Failure::Refused(Refusal::Conflict))], _) if guard.probes < MOST_OVERTAKEN => {
                self.probe()
            }
            ([Err(failure)], _) => Step::Answer(failed(*failure)),
            ([Ok(Outcome::Found(None))], true) if !guard.scope.reads_may_lag => {
                Step::Answer(Response::Nil)
            }
            ([answer], true) if may_be_collection(answer) => Step::Replan,
            (_, true) => Step::Ask(vec![Operation::Transact {
                reads: vec![key.clone()],
                writes: vec![(key.clone(), None)],
                unchanged: vec![(type_register(key), guard.seen)],
            }]),
            ([Ok(Outcome::Transacted(found))], false) => {
                Step::Answer(value(Outcome::Found(found.first().cloned().flatten())))
            }
            (_, false) => Step::Answer(unexpected()),
        }
    }

    /// The next step, if one of the task's final answers may be about a collection.
    pub(super) fn on_possible_collection(&mut self, answers: &[Answered]) -> Option<Step> {
        self.guard.filter(|_| answers.iter().any(may_be_collection))?;
        if std::mem::take(&mut self.is_update) {
            // An addition has failed, and later updates may have taken effect. So it is not
            // repeated, and the type only decides between two errors.
            let reads = self.keys.iter().map(|key| Operation::Read { key: key.clone() });
            self.form = Form::Each(Box::new(Each::new(reads.collect(), Gather::NoNumber)));
        }
        Some(Step::Replan)
    }
}

fn may_be_collection(answer: &Answered) -> bool {
    let is_marked = |value: &Value| is_marked(value.as_bytes());
    matches!(answer, Err(Failure::Refused(Refusal::NotANumber)))
        || matches!(answer, Ok(Outcome::Found(Some(value))) if is_marked(value))
        || matches!(answer, Ok(Outcome::Transacted(found)) if found.iter().flatten().any(is_marked))
}
