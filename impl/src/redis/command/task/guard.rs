//! Keeps plain commands such as `GET` from taking a collection for a string.
//!
//! Only a transaction can tell a value's type. So a command that meets a marked value starts again
//! as a transaction. `GETDEL` and `GETEX` would have changed the key by then, so they first *probe*
//! it with a read. They are not always transactions, because the increments of a busy counter would
//! starve them. Where leaderless replicas keep siblings, `GETDEL` probes too, so that it deletes
//! only the value that it returns.

use holdfast_models::vocabulary::{Operation, Outcome, Refusal, Value};

use super::{Form, Freshness, Task};
use crate::native::Failure;
use crate::redis::codec::Response;
use crate::redis::command::each::Each;
use crate::redis::command::failure::failed;
use crate::redis::command::gather::{Gather, value};
use crate::redis::command::scope::Scope;
use crate::redis::command::step::{Answered, Step};
use crate::redis::command::tag::is_marked;

#[derive(Clone, Copy, Debug)]
pub(super) struct Guard {
    scope: Scope,
    is_probing: bool,
    /// Whether the probe lacks writes that its connection has seen.
    is_stale: bool,
}

impl Task {
    /// Adds a guard to the task, if it needs one in this scope.
    pub(in crate::redis::command) fn guarded(self, scope: Scope) -> Self {
        let is_needed = (scope.has_collections || scope.has_siblings && self.needs_probe())
            && matches!(&self.form, Form::Each(each) if each.gather.depends_on_type());
        Self {
            guard: is_needed.then(|| Guard {
                scope,
                is_probing: self.needs_probe(),
                is_stale: false,
            }),
            ..self
        }
    }

    /// The scope of the transaction that the task may become.
    pub(in crate::redis::command) fn scope(&self) -> Option<Scope> {
        self.guard.map(|guard| guard.scope)
    }

    fn needs_probe(&self) -> bool {
        self.is_update && self.returns_values()
    }

    pub(super) fn is_probing(&self) -> bool {
        self.guard.is_some_and(|guard| guard.is_probing)
    }

    /// Notes that the next answer comes from a replica that lags.
    pub(crate) fn distrust(&mut self) {
        self.guard.iter_mut().for_each(|guard| guard.is_stale = true);
        if let Form::Change { read: read @ Freshness::Assumed, .. } = &mut self.form {
            *read = Freshness::Doubted;
        }
    }

    pub(super) fn on_probed(&mut self, answers: &[Answered]) -> Step {
        self.guard = self.guard.map(|guard| Guard { is_probing: false, ..guard });
        let has_siblings = self.scope().is_some_and(|scope| scope.has_siblings);
        match answers {
            [Err(Failure::Refused(Refusal::Conflict))] => Step::Replan,
            [Err(failure)] => Step::Answer(failed(*failure)),
            [Ok(siblings @ Outcome::Siblings(_))] => Step::Answer(value(siblings.clone())),
            [Ok(Outcome::Found(None))] if has_siblings => Step::Answer(value(Outcome::Found(None))),
            [Ok(Outcome::Found(found))] if has_siblings => self.delete_only(found.clone()),
            _ if has_siblings => self.begin(),
            _ if self.guard.is_some_and(|guard| guard.is_stale) => Step::Replan,
            _ if answers.iter().any(may_be_collection) => Step::Replan,
            _ => self.begin(),
        }
    }

    /// Deletes what the probe has found, and leaves siblings that have arrived since.
    fn delete_only(&mut self, found: Option<Value>) -> Step {
        let deletions = self.keys.iter().map(|key| Operation::Delete { key: key.clone() });
        let gather = Gather::Taken(found);
        self.form = Form::Each(Box::new(Each::new(deletions.collect(), gather)));
        self.known = Some(self.shown.clone());
        self.begin()
    }

    /// The next step, if one of the task's final answers may be about a collection.
    pub(super) fn on_possible_collection(&self, answers: &[Answered]) -> Option<Step> {
        self.scope()
            .filter(|scope| scope.has_collections && answers.iter().any(may_be_collection))?;
        let text = "INDETERMINATE the key became a hash or sorted set during the command, which may have changed it";
        Some(if self.needs_probe() {
            Step::Answer(Response::Error(text.to_owned()))
        } else {
            Step::Replan
        })
    }
}

fn may_be_collection(answer: &Answered) -> bool {
    let is_marked = |value: &Value| is_marked(value.as_bytes());
    matches!(answer, Err(Failure::Refused(Refusal::NotANumber)))
        || matches!(answer, Ok(Outcome::Found(Some(value))) if is_marked(value))
        || matches!(answer, Ok(Outcome::Transacted(found)) if found.iter().flatten().any(is_marked))
}
