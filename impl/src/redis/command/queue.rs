//! The commands between `MULTI` and `EXEC`.

use super::connection::pong;
use super::database::Database;
use super::plan::Plan;
use super::table::{Command, Local};
use super::transaction::Queued;
use crate::redis::codec::{Arguments, Response};

/// The maximum number of commands in a transaction.
const MOST_COMMANDS: usize = 1_024;

/// The maximum number of keys in a transaction, repetitions included.
const MOST_KEYS: usize = 2_048;

/// The maximum total length of a transaction's arguments, in bytes.
const MOST_BYTES: usize = 1 << 20;

#[derive(Debug)]
pub(super) struct Queue {
    /// The database that is selected again if the transaction is discarded.
    pub(super) database: Database,
    /// The commands, unless one was refused. Then `EXEC` fails.
    pub(super) commands: Option<Vec<Pending>>,
    bytes: usize,
    keys: usize,
}

#[derive(Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "most commands are tasks, which a box would allocate"
)]
pub(super) enum Pending {
    Ready(Queued),
    /// A command that uses the cache of scripts, which must not change before `EXEC`.
    Script(&'static Command, Arguments, Database),
}

impl Queue {
    pub(super) const fn new(database: Database) -> Self {
        Self { database, commands: Some(Vec::new()), bytes: 0, keys: 0 }
    }

    /// Queues a command, or refuses it and with it the transaction.
    pub(super) fn take(&mut self, name: &str, plan: Plan, bytes: usize) -> Plan {
        let queued = match plan {
            Plan::Task(task) if task.may_be_queued() => Queued::Task(task),
            Plan::Connection(Local::Ping, arguments) => Queued::Answer(pong(&arguments[1..])),
            Plan::Connection(Local::Echo, arguments) => {
                Queued::Answer(Response::bulk(&arguments[1]))
            }
            Plan::Connection(Local::Time, _) => Queued::Time,
            Plan::Answer(response) => return self.refuse(response),
            Plan::Task(_)
            | Plan::Connection(..)
            | Plan::Transaction(_)
            | Plan::Look(_)
            | Plan::Wait(_) => {
                return self
                    .refuse(Response::unknown(name, "Command not allowed inside a transaction"));
            }
        };
        self.keep(Pending::Ready(queued), bytes)
    }

    /// Queues a command whose response is known.
    pub(super) fn answer(&mut self, response: Response, bytes: usize) -> Plan {
        self.keep(Pending::Ready(Queued::Answer(response)), bytes)
    }

    pub(super) fn keep(&mut self, command: Pending, bytes: usize) -> Plan {
        if let Some(commands) = &mut self.commands {
            self.bytes += bytes;
            self.keys += match &command {
                Pending::Ready(queued) => queued.keys().len(),
                Pending::Script(command, words, _) => command.key_indices(words).count(),
            };
            if commands.len() == MOST_COMMANDS || self.bytes > MOST_BYTES || self.keys > MOST_KEYS {
                return self.refuse(Response::error(format!(
                    "a transaction has at most {MOST_COMMANDS} commands, about {MOST_KEYS} keys, with \
                     {MOST_BYTES} bytes together"
                )));
            }
            commands.push(command);
        }
        Plan::Answer(Response::simple("QUEUED"))
    }

    /// Drops the queued commands.
    pub(super) fn refuse(&mut self, response: Response) -> Plan {
        self.commands = None;
        Plan::Answer(response)
    }
}
