//! Runs scripts on a snapshot of the store.
//!
//! A script may access any key, so the keys to read are not known in advance. The first snapshot has the keys that the script
//! declares. If the script accesses another key, its run is discarded, and it runs again on a snapshot that includes that key.

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{Key, LogPosition, Value};

use super::Invocation;
use crate::native::MAX_KEY;
use crate::redis::commands::connection::{pong, select, time};
use crate::redis::commands::deadline::Expiry;
use crate::redis::commands::failure::too_much_named;
use crate::redis::commands::gather::{MAX_RESPONSE, too_long, weight};
use crate::redis::commands::plan::{Plan, Planned, plan_alone, shorten};
use crate::redis::commands::planner::checked;
use crate::redis::commands::table::{Kind, Meaning, find};
use crate::redis::commands::task::{Queued, Task, Watched};
use crate::redis::commands::view::View;
use crate::redis::lua::{Limits, Stop, Timer};
use crate::redis::resp::{Arguments, Response};

/// The greatest number of keys that a transaction with scripts reads, and that it writes.
const MOST_KEYS: usize = 16_384;

/// The most bytes that the writes of a snapshot may take while scripts run. Fewer can be committed.
const MOST_WRITTEN: usize = 64 << 20;

/// One script, or the commands of an `EXEC` among which is a script.
#[derive(Clone, Debug)]
pub(crate) struct Scripted {
    commands: Vec<Queued>,
    /// Whether the response is an array with one response for each command.
    is_exec: bool,
    pub(crate) watched: Watched,
    /// The keys that its snapshot needs, as far as they are known.
    keys: BTreeSet<Key>,
    /// Whether keys can have TTLs, and the longest value.
    store: (Expiry, usize),
}

/// What the transactions of one batch have read, and what they have written so far.
#[derive(Clone, Debug)]
pub(crate) struct Snapshot {
    view: View,
    /// The keys on whose values in the store the responses depend.
    read: BTreeSet<Key>,
    /// The keys that the present transaction needs, and that were not read.
    missing: BTreeSet<Key>,
}

impl Scripted {
    pub(in crate::redis::commands) fn new(
        commands: Vec<Queued>,
        is_exec: bool,
        store: (Expiry, usize),
    ) -> Self {
        let mut keys: BTreeSet<_> = commands.iter().flat_map(Queued::reads).collect();
        // A command with such a key is refused when the script calls it.
        keys.retain(|key| !key.is_reserved() && key.as_bytes().len() <= MAX_KEY);
        Self { commands, is_exec, watched: Watched::new(), keys, store }
    }

    /// Moves the connection's watched keys into it, if it is an `EXEC`.
    pub(in crate::redis::commands) fn take_watched(&mut self, watched: &mut Watched) {
        if self.is_exec {
            self.watched = std::mem::take(watched);
        }
    }

    /// The first key that a script declares. Transactions with the same one are likely to conflict.
    pub(crate) fn first_key(&self) -> Option<Key> {
        self.commands.iter().find_map(|command| match command {
            Queued::Script(invocation) => invocation.keys().next(),
            Queued::Answer(_) | Queued::Task(_) => None,
        })
    }

    /// The registers to read: keys, their deadlines, and the cluster time.
    pub(crate) fn registers(&self) -> impl Iterator<Item = Key> {
        let timed = self.keys.iter().filter(|_| self.store.0 == Expiry::Possible);
        let times = timed.flat_map(|key| [key.deadline(), Key::cluster_time()]);
        self.keys.iter().cloned().chain(times)
    }

    /// Executes it after the transactions that `snapshot` has already seen, and returns its response. Without a response, it needs
    /// more [registers](Self::registers). Only a run with a response changes the snapshot.
    pub(crate) fn run(
        &mut self,
        snapshot: &mut Snapshot,
        limits: Limits,
    ) -> Result<Option<Response>, Stop> {
        let mut changed = snapshot.clone();
        let response = self.responses(&mut changed, limits);
        if changed.missing.is_empty() {
            let response = response?;
            *snapshot = changed;
            return Ok(Some(response));
        }
        self.keys.append(&mut changed.missing);
        if self.keys.len() > MOST_KEYS { Err(too_many_keys()) } else { Ok(None) }
    }

    fn responses(&self, snapshot: &mut Snapshot, limits: Limits) -> Result<Response, Stop> {
        let (mut responses, mut length) = (Vec::new(), 0);
        // The scripts of one `EXEC` share the limit, or else a thousand short ones would stall all other clients.
        let timer = Timer::new(limits.time);
        for command in &self.commands {
            let response = match command {
                Queued::Script(_) if self.is_exec && timer.is_over() => return Err(Stop::Time),
                Queued::Answer(response) => response.clone(),
                Queued::Task(task) => snapshot.execute(task)?,
                Queued::Script(invocation) => {
                    let Invocation { script, keys, arguments, .. } = invocation;
                    let call = &mut |words| self.call(invocation, words, snapshot);
                    script.program.run((keys, arguments), limits, call)?
                }
            };
            length += weight(&response);
            if length > MAX_RESPONSE {
                return Err(Stop::Refused(too_long()));
            }
            responses.push(response);
        }
        Ok(responses.pop_if(|_| !self.is_exec).unwrap_or(Response::Array(responses)))
    }

    /// `redis.call`. A command that scripts cannot use here ends the script even under `redis.pcall`: Redis might have executed it,
    /// so going on without it would give a wrong result.
    fn call(
        &self,
        invocation: &Invocation,
        words: Arguments,
        snapshot: &mut Snapshot,
    ) -> Result<Response, Stop> {
        let name = shorten(&words[0]).to_uppercase();
        let refused = |problem| {
            Err(Stop::Refused(Response::error(format!("{problem}: {name}, nothing was changed"))))
        };
        let Some(command) = find(&words[0]) else {
            return refused("Unknown Redis command called from script");
        };
        if !command.takes(words.len()) {
            return Ok(Response::error("Wrong number of args calling Redis command from script"));
        }
        let (expiry, longest) = self.store;
        match (checked(plan_alone(words, expiry), expiry, longest), invocation.read_only) {
            (Planned::Plan(Plan::Answer(response)), _) => Ok(response),
            (Planned::Plan(Plan::Task(_)), Some(error)) if command.kind == Kind::Update => {
                Ok(Response::Error(error.to_owned()))
            }
            (Planned::Plan(Plan::Task(task)), _)
                if task.may_be_queued() && !is_of_sets(command.meaning) =>
            {
                snapshot.execute(&task)
            }
            (Planned::Plan(Plan::Connection(_, words)), _) => match command.name {
                "ping" => Ok(pong(&words[1..])),
                "echo" => Ok(Response::bulk(&words[1])),
                "time" => Ok(time()),
                "select" if select(&words[1]) == Response::OK => Ok(Response::OK),
                _ => refused(NOT_ALLOWED),
            },
            (_, _) => refused(NOT_ALLOWED),
        }
    }
}

const NOT_ALLOWED: &str = "This Redis command is not allowed from script";

const fn is_of_sets(meaning: Meaning) -> bool {
    matches!(meaning, Meaning::SCard | Meaning::SIsMember | Meaning::SMembers)
}

fn too_many_keys() -> Stop {
    let text = format!("a script reads or writes at most {MOST_KEYS} keys, nothing was changed");
    Stop::Refused(Response::error(text))
}

impl Snapshot {
    pub(crate) fn of(found: impl Iterator<Item = (Key, Option<Value>)>) -> Self {
        Self { view: View::of(found), read: BTreeSet::new(), missing: BTreeSet::new() }
    }

    /// The value of a register.
    pub(crate) fn at(&self, key: &Key) -> Option<&Value> {
        self.view.at(key)
    }

    /// Executes a command. A key that was not read counts as absent, so that one run finds most of the keys that the script needs.
    fn execute(&mut self, task: &Task) -> Result<Response, Stop> {
        for key in task.reads().iter().filter(|key| !self.view.has_written(key)) {
            if self.view.has_found(key) { &mut self.read } else { &mut self.missing }
                .insert(key.clone());
        }
        let response = task.on(&mut self.view);
        if self.view.written() > 2 * MOST_KEYS || self.missing.len() > MOST_KEYS {
            return Err(too_many_keys());
        }
        if self.view.written_bytes() > MOST_WRITTEN {
            return Err(Stop::Refused(too_much_named()));
        }
        Ok(response)
    }

    /// The writes, and their conditions if the snapshot was taken at `position`.
    pub(crate) fn into_update(self, position: LogPosition) -> (Vec<(Key, Option<Value>)>, Watched) {
        (self.view.into_written(), self.read.into_iter().map(|key| (key, position)).collect())
    }
}
