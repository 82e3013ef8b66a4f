//! The parts of a running command (a task) that concern transactions: `WATCH` and queued commands.

use holdfast_models::vocabulary::{
    Deadline, Key, LogPosition, Only, Operation, Outcome, Timed, Until,
};

use super::{Form, Task};
use crate::bounds::LEAST_VALUE;
use crate::redis::codec::Response;
use crate::redis::command::collection::{Indexes, forged, wrong_type};
use crate::redis::command::deadline::TimeForm;
use crate::redis::command::each::Each;
use crate::redis::command::edit::Edited;
use crate::redis::command::gather::{Gather, all, unexpected};
use crate::redis::command::tag::is_marked;
use crate::redis::command::transaction::Watched;
use crate::redis::command::view::View;

/// The maximum number of keys that a connection watches.
const MOST_WATCHED: usize = 1_024;

impl Task {
    pub(in crate::redis::command) fn watch(keys: Vec<Key>) -> Self {
        Self { keys, ..Self::of(Form::Watch { at: LogPosition::ZERO, tries: 0 }) }
    }

    /// Drops all watched keys, and sends `response`.
    pub(in crate::redis::command) fn unwatch(response: Response) -> Self {
        Self::of(Form::Unwatch(response))
    }

    pub(crate) const fn ends_watching(&self) -> bool {
        matches!(self.form, Form::Unwatch(_))
    }

    /// Drops the watched keys if the command ends watching.
    pub(crate) fn drop_watched(&self, watched: &mut Watched) {
        if self.ends_watching() {
            watched.clear();
        }
    }

    /// Adds the keys of an answered `WATCH`. A key that is watched already keeps its older
    /// position. Returns whether the limit is kept.
    #[must_use]
    pub(crate) fn put_watched(&self, watched: &mut Watched) -> bool {
        if let Form::Watch { at, .. } = &self.form {
            for key in &self.keys {
                watched.entry(key.clone()).or_insert(*at);
            }
        }
        watched.len() <= MOST_WATCHED
    }

    /// Notes the log position of the answer that comes next.
    pub(crate) fn see(&mut self, position: LogPosition) {
        if let Form::Watch { at, .. } = &mut self.form {
            *at = position;
        } else if let Form::Together(together) = &mut self.form {
            together.see(position);
        }
        self.guard.iter_mut().for_each(|guard| guard.seen = position);
    }

    /// Whether the command may be queued in a transaction.
    #[must_use]
    pub(in crate::redis::command) fn may_be_queued(&self) -> bool {
        let is_possible = |operation: &Operation| match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Timed(_) => true,
            // `TTL`
            Operation::Transact { writes, .. } => writes.is_empty(),
            Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => false,
        };
        match &self.form {
            Form::Each(each) if matches!(each.gather, Gather::Siblings) => false,
            Form::Each(each) => self.known.is_none() && each.operations.iter().all(is_possible),
            Form::Change { .. } | Form::Typed(..) => true,
            Form::Together(_)
            | Form::Include { .. }
            | Form::Watch { .. }
            | Form::Unwatch(_)
            | Form::Look(_) => false,
        }
    }

    /// The keys whose values the command needs.
    pub(in crate::redis::command) fn reads(&self) -> &[Key] {
        let is_blind = |operation: &Operation| match Timed::of(operation) {
            Some(Timed { value, until, only, tells, .. }) => {
                value.is_some() && until != Until::Kept && only == Only::Always && !tells
            }
            None => matches!(operation, Operation::Write { .. } | Operation::Delete { .. }),
        };
        match &self.form {
            Form::Each(each) if each.operations.iter().all(is_blind) => &[],
            Form::Typed(..)
            | Form::Each(_)
            | Form::Together(_)
            | Form::Include { .. }
            | Form::Change { .. } => &self.keys,
            Form::Watch { .. } | Form::Unwatch(_) | Form::Look(_) => &[],
        }
    }

    fn operations(&self) -> &[Operation] {
        if let Form::Each(each) = &self.form { &each.operations } else { &[] }
    }

    /// Whether the command writes a string that begins like a collection.
    pub(in crate::redis::command) fn writes_marked(&self) -> bool {
        self.operations().iter().any(|operation| {
            if let Operation::Write { value, .. } | Operation::CompareAndSet { value, .. } =
                operation
            {
                return is_marked(value.as_bytes());
            }
            Timed::of(operation)
                .and_then(|timed| timed.value)
                .is_some_and(|it| is_marked(it.as_bytes()))
        })
    }

    /// Whether the command needs the time of day, if its key has the deadline that `deadline`
    /// returns.
    pub(in crate::redis::command) fn needs_time_of_day(
        &self,
        deadline: impl Fn(&Key) -> Option<Deadline>,
    ) -> bool {
        let (Form::Each(each), [key]) = (&self.form, &self.keys[..]) else { return false };
        let is_absolute = || deadline(key).map(|it| matches!(it, Deadline::Wall(_)));
        if let Gather::Deadline(form) = each.gather {
            return is_absolute()
                == Some(matches!(form, TimeForm::Seconds | TimeForm::Milliseconds));
        }
        each.operations
            .iter()
            .filter_map(Timed::of)
            .any(|it| matches!(it.until, Until::At(_)) || is_absolute() == Some(true))
    }

    /// Executes the command on the transaction's view. After an error, the whole transaction has to
    /// fail.
    pub(in crate::redis::command) fn on(
        &self,
        view: &mut View,
        indexes: &mut Indexes,
    ) -> Result<Response, Response> {
        self.keys.iter().for_each(|key| view.expire(key));
        let before: Vec<_> = self.keys.iter().map(|key| view.at(key).cloned()).collect();
        let response = match (&self.form, self.keys.first()) {
            (Form::Typed(command, words), _) => {
                return indexes.execute(*command, &self.keys, words, view);
            }
            (Form::Each(each), _) => self.each_on(each, view),
            (Form::Change { edit, .. }, Some(key))
                if (self.returns_values() || !edit.replaces()) && view.type_at(key).is_some() =>
            {
                wrong_type()
            }
            (Form::Change { edit, .. }, Some(key)) => match edit.apply(view.at(key)) {
                Edited::Leave(response) => response,
                Edited::Put(value, response) if edit.replaces() => {
                    view.replace(key, Some(value));
                    response
                }
                Edited::Put(value, response) => {
                    view.change(key, value);
                    response
                }
            },
            (Form::Change { .. }, None)
            | (
                Form::Together(_)
                | Form::Include { .. }
                | Form::Watch { .. }
                | Form::Unwatch(_)
                | Form::Look(_),
                _,
            ) => unexpected(),
        };
        let mut collections =
            self.keys.iter().zip(&before).filter(|(key, _)| view.type_at(key).is_some());
        let is_forged =
            collections.any(|(key, old)| view.at(key) != old.as_ref() || response == Response::OK);
        if is_forged { Err(forged()) } else { Ok(response) }
    }

    fn each_on(&self, Each { operations, gather, .. }: &Each, view: &mut View) -> Response {
        let is_mget = matches!(gather, Gather::Values);
        let first = self.keys.first();
        if let Some(kind) =
            first.filter(|_| gather.depends_on_type() && !is_mget).and_then(|key| view.type_at(key))
        {
            return if matches!(gather, Gather::Type) {
                Response::simple(kind.name())
            } else {
                wrong_type()
            };
        }
        if let (Gather::Deadline(form), Some(key)) = (gather, first) {
            return form.answer(view.at(key), view.at(&key.deadline()), view.clocks());
        }
        let answer = |operation: &Operation| {
            let is_hidden =
                is_mget && operation.key().is_some_and(|key| view.type_at(key).is_some());
            if is_hidden { Ok(Outcome::Found(None)) } else { view.apply(operation) }
        };
        all(operations.iter().map(answer).collect(), self.is_update)
            .map_or_else(|failure| failure, |outcomes| gather.answer(first, outcomes, &self.shown))
    }

    /// A read whose answer has the log position for all watched keys. It names their TTLs, so that
    /// keys which have already expired are deleted before that position, and do not count as
    /// changed.
    pub(super) fn look(&self) -> Operation {
        let mut room = LEAST_VALUE;
        let fits =
            |name: &Key| room.checked_sub(name.as_bytes().len()).map(|left| room = left).is_some();
        let reads =
            self.keys.iter().take(MOST_WATCHED).map(Key::deadline).take_while(fits).collect();
        Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() }
    }
}
