//! The parts of a running command (a task) that concern transactions: `WATCH`, `EXEC`, and queued commands.

use holdfast_models::vocabulary::{Key, LogPosition, Only, Operation, Timed, Until};

use super::transaction::{Exec, Queued, Watched};
use super::{Form, Task};
use crate::redis::commands::deadline::Expiry;
use crate::redis::commands::each::Each;
use crate::redis::commands::edit::Edited;
use crate::redis::commands::failure::failed;
use crate::redis::commands::gather::{Gather, all, unexpected};
use crate::redis::commands::scripts::Scripted;
use crate::redis::commands::view::View;
use crate::redis::resp::Response;

/// The greatest number of keys that a connection watches.
const MOST_WATCHED: usize = 1_024;

impl Task {
    /// `WATCH`.
    pub(in crate::redis::commands) fn watch(keys: Vec<Key>) -> Self {
        Self { keys, ..Self::of(Form::Watch { at: LogPosition::ZERO }) }
    }

    /// Drops all watched keys, and sends `response`.
    pub(in crate::redis::commands) fn unwatch(response: Response) -> Self {
        Self::of(Form::Unwatch(response))
    }

    /// `EXEC`: executes queued commands as one transaction.
    pub(in crate::redis::commands) fn exec(commands: Vec<Queued>, expiry: Expiry) -> Self {
        Self { is_update: true, ..Self::of(Form::Exec(Box::new(Exec::new(commands, expiry)))) }
    }

    /// A transaction with scripts. It uses the watched keys if it is an `EXEC`.
    pub(in crate::redis::commands) fn scripted(scripted: Scripted) -> Self {
        Self { is_update: true, ..Self::of(Form::Scripted(Box::new(scripted))) }
    }

    pub(crate) const fn is_scripted(&self) -> bool {
        matches!(self.form, Form::Scripted(_))
    }

    /// Its transaction with scripts, or else itself.
    pub(crate) fn into_scripted(self) -> Result<Box<Scripted>, Box<Self>> {
        if let Form::Scripted(scripted) = self.form { Ok(scripted) } else { Err(Box::new(self)) }
    }

    /// Moves the watched keys into the task if it is `EXEC`, and drops them if it ends watching.
    pub fn take_watched(&mut self, watched: &mut Watched) {
        match &mut self.form {
            Form::Exec(exec) => exec.watch(std::mem::take(watched)),
            Form::Scripted(scripted) => scripted.take_watched(watched),
            Form::Unwatch(_) => watched.clear(),
            Form::Each(_)
            | Form::Together(_)
            | Form::Include { .. }
            | Form::Change { .. }
            | Form::Watch { .. } => {}
        }
    }

    /// Adds the keys of an answered `WATCH`. A key that is watched already keeps its older position. Returns whether
    /// the limit is kept.
    #[must_use]
    pub fn put_watched(&self, watched: &mut Watched) -> bool {
        if let Form::Watch { at } = &self.form {
            for key in &self.keys {
                watched.entry(key.clone()).or_insert(*at);
            }
        }
        watched.len() <= MOST_WATCHED
    }

    /// Notes the log position of the answer that comes next.
    pub fn see(&mut self, position: LogPosition) {
        match &mut self.form {
            Form::Watch { at } => *at = position,
            Form::Exec(exec) => exec.see(position),
            Form::Change { read_at: Some(at), .. } => *at = position,
            Form::Each(_)
            | Form::Together(_)
            | Form::Include { .. }
            | Form::Change { .. }
            | Form::Unwatch(_)
            | Form::Scripted(_) => {}
        }
    }

    /// Whether the command may be queued in a transaction.
    #[must_use]
    pub(in crate::redis::commands) fn may_be_queued(&self) -> bool {
        let is_possible = |operation: &Operation| match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. } => true,
            // `TTL`
            Operation::Transact { writes, .. } => writes.is_empty(),
            Operation::Custom(_) => Timed::of(operation).is_some(),
            Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Certify(_) => false,
        };
        match &self.form {
            Form::Each(each) if matches!(each.gather, Gather::Siblings) => false,
            Form::Each(each) => self.known.is_none() && each.operations.iter().all(is_possible),
            Form::Change { .. } => true,
            Form::Together(_)
            | Form::Include { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Exec(_)
            | Form::Scripted(_) => false,
        }
    }

    /// The keys whose values the command needs.
    pub(in crate::redis::commands) fn reads(&self) -> &[Key] {
        let is_blind = |operation: &Operation| match Timed::of(operation) {
            Some(Timed { value, until, only, tells, .. }) => {
                value.is_some() && until != Until::Kept && only == Only::Always && !tells
            }
            None => matches!(operation, Operation::Write { .. } | Operation::Delete { .. }),
        };
        match &self.form {
            Form::Each(each) if each.operations.iter().all(is_blind) => &[],
            Form::Each(_) | Form::Together(_) | Form::Include { .. } | Form::Change { .. } => {
                &self.keys
            }
            Form::Watch { .. } | Form::Unwatch(_) | Form::Exec(_) | Form::Scripted(_) => &[],
        }
    }

    /// Executes the command on the transaction's view.
    pub(in crate::redis::commands) fn on(&self, view: &mut View) -> Response {
        match (&self.form, self.keys.first()) {
            (Form::Each(each), _) => {
                let Each { operations, gather, .. } = &**each;
                let answers = operations.iter().map(|operation| view.apply(operation)).collect();
                all(answers, self.is_update).map_or_else(
                    |failure| failure,
                    |outcomes| gather.answer(self.keys.first(), outcomes, &self.shown),
                )
            }
            (Form::Change { edit, .. }, Some(key)) => match edit.apply(view.at(key)) {
                Edited::Leave(response) => response,
                Edited::Put(value, response) => {
                    let (key, expected) = (key.clone(), view.at(key).cloned());
                    let operation = if edit.replaces() {
                        Operation::Write { key, value }
                    } else {
                        Operation::CompareAndSet { key, expected, value }
                    };
                    view.apply(&operation).map_or_else(failed, |_| response)
                }
            },
            (Form::Change { .. }, None)
            | (
                Form::Together(_)
                | Form::Include { .. }
                | Form::Watch { .. }
                | Form::Unwatch(_)
                | Form::Exec(_)
                | Form::Scripted(_),
                _,
            ) => unexpected(),
        }
    }

    /// A read of one watched key. Its answer has the log position for all of them.
    pub(super) fn look(&self) -> Operation {
        let reads = self.keys.first().cloned().into_iter().collect();
        Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() }
    }
}
