//! Transactions: `EXEC`, scripts, and commands such as `APPEND` that read a key before they write
//! it.
//!
//! A transaction reads a snapshot, runs on it, and then writes on the condition that nothing it has
//! read has changed. After a conflict it starts again, unless a key that its client watches has
//! changed. A [`Lane`] takes transactions through these phases.

mod clock;
mod job;
mod lane;
mod run;
mod snapshot;
mod turn;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use holdfast_models::vocabulary::{Key, LogPosition, Reserved};

pub(crate) use job::{Ended, Job, JobId, Manner, Room};
pub(crate) use lane::{Lane, Next, Ran};
pub(crate) use snapshot::Snapshot;

use super::deadline::Expiry;
use super::scope::Scope;
use super::scripts::Invocation;
use super::task::Task;
use crate::native::MAX_KEY;
use crate::redis::codec::Response;

/// Watched keys, each with the log position from which changes count.
pub(crate) type Watched = BTreeMap<Key, LogPosition>;

/// A command of a transaction.
#[derive(Clone, Debug)]
pub(super) enum Queued {
    /// Answered already.
    Answer(Response),
    /// A command about keys.
    Task(Task),
    Script(Invocation),
    Time,
}

impl Queued {
    /// The keys that the command names.
    pub(super) fn keys(&self) -> Vec<Key> {
        match self {
            Self::Answer(_) | Self::Time => Vec::new(),
            Self::Task(task) => task.names().to_vec(),
            Self::Script(invocation) => invocation.keys().collect(),
        }
    }

    /// The keys whose values the command needs, as far as that is known before it runs.
    fn reads(&self) -> Vec<Key> {
        match self {
            Self::Task(task) => task.reads().to_vec(),
            Self::Answer(_) | Self::Time | Self::Script(_) => self.keys(),
        }
    }

    /// Whether the command needs the time of day, as far as that is known before it runs.
    fn needs_time(&self) -> bool {
        match self {
            Self::Answer(_) => false,
            Self::Task(task) => task.needs_time_of_day(|_| None),
            Self::Script(invocation) => invocation.script.needs_time.load(Ordering::Relaxed),
            Self::Time => true,
        }
    }

    const fn may_write(&self) -> bool {
        match self {
            Self::Answer(_) | Self::Time => false,
            Self::Task(task) => task.is_update(),
            Self::Script(invocation) => invocation.read_only.is_none(),
        }
    }
}

/// Commands that take effect together.
#[derive(Clone, Debug)]
pub(crate) struct Transaction {
    commands: Vec<Queued>,
    /// Whether the response is an array with one response for each command.
    is_exec: bool,
    watched: Watched,
    /// The keys that the transaction's snapshot needs, as far as they are known.
    reads: BTreeSet<Key>,
    needs_time: bool,
    scope: Scope,
    manner: Manner,
    /// The number of the transaction's attempts that have ended in a conflict.
    conflicts: u16,
}

impl Transaction {
    /// `EXEC` with the commands since `MULTI`.
    pub(super) fn exec(commands: Vec<Queued>, scope: Scope) -> Box<Self> {
        let mut reads: BTreeSet<_> = commands.iter().flat_map(Queued::reads).collect();
        // A command with such a key is refused when a script calls it.
        reads.retain(|key| key.in_database().is_some() && key.as_bytes().len() <= MAX_KEY);
        // A reader causes no conflict. In a batch, it would wait for the others' commit, and share
        // their failures.
        let may_write = commands.iter().any(Queued::may_write);
        let manner = if may_write { Manner::Pipelined } else { Manner::Alone };
        let (watched, needs_time) = (Watched::new(), commands.iter().any(Queued::needs_time));
        Box::new(Self {
            commands,
            is_exec: true,
            watched,
            reads,
            needs_time,
            scope,
            manner,
            conflicts: 0,
        })
    }

    /// One command outside of `MULTI`.
    pub(super) fn single(command: Queued, scope: Scope) -> Box<Self> {
        let mut single = Self::exec(vec![command], scope);
        single.is_exec = false;
        single
    }

    /// Moves the connection's watched keys into the transaction, if it is an `EXEC`.
    pub(crate) fn take_watched(&mut self, watched: &mut Watched) {
        self.manner = self.manner_with(watched);
        if self.is_exec {
            self.watched.append(watched);
        }
    }

    pub(crate) const fn is_exec(&self) -> bool {
        self.is_exec
    }

    pub(crate) const fn manner(&self) -> Manner {
        self.manner
    }

    /// The transaction's manner on a connection that watches these keys. A watched key that has
    /// changed would fail a whole batch.
    pub(crate) fn manner_with(&self, watched: &Watched) -> Manner {
        if self.is_exec && !watched.is_empty() {
            self.manner.max(Manner::Alone)
        } else {
            self.manner
        }
    }

    /// The keys that the transaction's commands name.
    pub(crate) fn keys(&self) -> impl Iterator<Item = Key> {
        self.commands.iter().flat_map(Queued::keys)
    }

    /// The key of a single update such as `APPEND`, which is known to touch no other.
    pub(crate) fn only_key(&self) -> Option<&Key> {
        self.key_of_single(true)
    }

    /// The same for a single read such as `HGET`.
    pub(crate) fn read_key(&self) -> Option<&Key> {
        self.key_of_single(false)
    }

    fn key_of_single(&self, is_update: bool) -> Option<&Key> {
        let ([Queued::Task(task)], false) = (&self.commands[..], self.is_exec) else { return None };
        task.names().first().filter(|_| task.keys() == 1 && task.is_update() == is_update)
    }

    /// Whether a conflict can make the transaction start again.
    pub(crate) fn is_repeatable(&self) -> bool {
        self.watched.is_empty() && self.may_write()
    }

    pub(super) fn may_write(&self) -> bool {
        self.commands.iter().any(Queued::may_write)
    }

    /// The registers to read: keys, their deadlines, the cluster time, and the salt of collections.
    fn registers(&self) -> impl Iterator<Item = Key> {
        let timed = self.reads.iter().filter(|_| self.scope.expiry == Expiry::Possible);
        let time = timed.clone().next().map(|_| Key::cluster_time());
        let salt = (!self.reads.is_empty()).then(|| Reserved::Salt.key());
        self.reads.iter().cloned().chain(timed.map(Key::deadline)).chain(time).chain(salt)
    }
}

#[cfg(test)]
mod tests;
