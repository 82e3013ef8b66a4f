//! The snapshot on which the transactions of one batch run.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_models::vocabulary::{Key, LogPosition, Reserved, Timestamp, Value};

use super::Watched;
use super::clock::Reading;
use crate::native::MAX_VALUE;
use crate::redis::codec::Response;
use crate::redis::command::collection::Indexes;
use crate::redis::command::connection::time;
use crate::redis::command::failure::too_much_named;
use crate::redis::command::tag::is_marked;
use crate::redis::command::task::Task;
use crate::redis::command::view::View;
use crate::redis::lua::Stop;

/// The maximum number of keys that a transaction reads, and that it writes.
pub(super) const MOST_KEYS: usize = 16_384;

/// The most bytes that the writes of a snapshot may take while scripts run. Fewer can be committed.
const MOST_WRITTEN: usize = 64 << 20;

/// What the transactions of one batch have read, and what they have written so far.
#[derive(Clone, Debug)]
pub(crate) struct Snapshot {
    view: View,
    indexes: Indexes,
    /// The keys on whose values in the store the responses depend.
    read: BTreeSet<Key>,
    /// The keys that the present transaction needs, and that were not read.
    pub(super) missing: BTreeSet<Key>,
    time: Option<Reading>,
    /// Whether the present transaction needs the time of day, and there is none.
    pub(super) misses_time: bool,
}

pub(super) fn too_many_keys() -> Response {
    let text = format!("a script reads or writes at most {MOST_KEYS} keys, nothing was changed");
    Response::error(text)
}

impl Snapshot {
    pub(super) fn of(found: impl Iterator<Item = (Key, Option<Value>)>) -> Self {
        Self {
            view: View::of(found),
            indexes: Indexes::default(),
            read: BTreeSet::new(),
            missing: BTreeSet::new(),
            time: None,
            misses_time: false,
        }
    }

    /// Without a time of day, no absolute deadline passes during the batch. The read has already
    /// checked those deadlines.
    pub(super) fn set_time(&mut self, time: Option<Reading>) {
        self.time = time;
        self.view.set_time_of_day(Timestamp(time.map_or(0, |it| it.microseconds / 1_000)));
    }

    /// Advances the time of day for the next command or script.
    pub(super) fn tick(&mut self) {
        self.time.iter_mut().for_each(|time| time.microseconds += 1);
    }

    /// Takes over the time of day of a discarded run, so that later transactions see the same time
    /// when it is repeated. Returns whether there is a time of day.
    pub(super) const fn advance_to(&mut self, discarded: &Self) -> bool {
        self.time = discarded.time;
        self.time.is_some()
    }

    /// `TIME`. Without a time of day, the run is stopped and its result is not used.
    pub(super) fn time(&mut self) -> Result<Response, Stop> {
        self.misses_time = self.time.is_none();
        Ok(time(Duration::from_micros(self.time.ok_or(Stop::Time)?.microseconds)))
    }

    /// The value of a register.
    pub(super) fn at(&self, key: &Key) -> Option<&Value> {
        self.view.at(key)
    }

    /// Executes a command. A key that was not read counts as absent, so that one run finds most of
    /// the keys that the script needs.
    pub(super) fn execute(&mut self, task: &Task) -> Result<Response, Stop> {
        for key in task.reads().iter().filter(|key| !self.view.has_written(key)) {
            if self.view.has_found(key) { &mut self.read } else { &mut self.missing }
                .insert(key.clone());
        }
        if self.time.is_none() && task.needs_time_of_day(|key| self.view.deadline(key)) {
            return self.time();
        }
        let response = task.on(&mut self.view, &mut self.indexes);
        let is_marked = |key| self.view.at(key).is_some_and(|it| is_marked(it.as_bytes()));
        if task.names().iter().any(is_marked) {
            // `FLUSHALL` deletes the salt, and two transactions may both draw the first one.
            let salt = Reserved::Salt.key();
            if !self.view.has_found(&salt) {
                self.missing.extend(task.names().iter().cloned());
            }
            self.read.insert(salt);
        }

        if self.view.written() > 2 * MOST_KEYS || self.missing.len() > MOST_KEYS {
            return Err(Stop::Refused(too_many_keys()));
        }
        if self.view.written_bytes() > MOST_WRITTEN {
            return Err(Stop::Refused(too_much_named()));
        }
        response.map_err(Stop::Refused)
    }

    /// Completes the writes of a transaction.
    pub(super) fn finish(&mut self) {
        self.indexes.close_all(&mut self.view);
    }

    /// Whether the snapshot has so many writes that those of another transaction might not fit into
    /// the same commit.
    pub(super) fn is_full(&self) -> bool {
        self.view.written() > MOST_KEYS / 16 || self.view.written_bytes() > MAX_VALUE / 8 * 5
    }

    /// The writes, and their conditions if the snapshot was taken at `position`.
    pub(super) fn into_update(self, position: LogPosition) -> (Vec<(Key, Option<Value>)>, Watched) {
        let mut writes = self.view.into_written(&self.read);
        // A full store has to accept a batch that only deletes.
        if writes.iter().any(|(_, value)| value.is_some()) {
            writes.extend(self.time.and_then(Reading::floor));
        }
        (writes, self.read.into_iter().map(|key| (key, position)).collect())
    }
}
