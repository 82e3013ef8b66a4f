//! Runs the commands and scripts of one transaction on a snapshot.
//!
//! A script may access any key, so the keys to read are not known in advance. The first snapshot
//! has the keys that the script declares. If the script accesses another key, its run is discarded,
//! and it runs again on a snapshot that includes that key.

use std::sync::atomic::Ordering;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use super::snapshot::{MOST_KEYS, too_many_keys};
use super::{Job, Queued, Ran, Room, Snapshot, Transaction};
use crate::redis::codec::{Arguments, Response};
use crate::redis::command::arguments::shorten;
use crate::redis::command::connection::pong;
use crate::redis::command::database::Database;
use crate::redis::command::gather::{MAX_RESPONSE, too_long, weight};
use crate::redis::command::plan::{Plan, Planned, plan_alone};
use crate::redis::command::scope::Scope;
use crate::redis::command::scripts::Invocation;
use crate::redis::command::table::{Kind, Local, Meaning, find};
use crate::redis::lua::{Limits, Stop, Time, Timer, processor_time};

/// What a script may use on the gateway's own thread, while all other clients wait. One that needs
/// more runs again on another thread.
const INLINE: Limits = Limits { time: Time::Processor(Duration::from_millis(5)), memory: 2 << 20 };

/// The most processor time for a transaction's scripts. The deadline of its command may end it
/// earlier.
const TIME: Duration = Duration::from_secs(2);

/// The most memory of one script, in bytes.
const MEMORY: usize = 64 << 20;

/// A script that needs more memory than this runs again, once it holds one of the locks. That
/// bounds the memory of all scripts together.
const SMALL: usize = 8 << 20;
static LARGE: [Mutex<()>; 2] = [const { Mutex::new(()) }; 2];

/// The result of a run. Only a completed run can have changed the snapshot.
pub(super) enum RunResult {
    Done(Response),
    /// The transaction needs another snapshot.
    Again,
    /// The transaction needs further keys, and the same time of day, from which it may have
    /// computed their names.
    Incomplete,
    /// The transaction needs a thread.
    Slow,
    /// The transaction needs room for a response of this length.
    Long(usize),
}

impl Job {
    /// Runs the job after the transactions that `snapshot` has already seen.
    pub(super) fn run_inline(&mut self, snapshot: &mut Snapshot) -> RunResult {
        self.run(snapshot, INLINE).unwrap_or_else(|stop| match stop {
            Stop::Time | Stop::Memory => RunResult::Slow,
            Stop::Refused(response) => RunResult::Done(response),
        })
    }

    /// Runs the job with the full limits, for at most the time that is `left`.
    pub(crate) fn run_slowly(mut self, mut snapshot: Snapshot, left: Duration) -> Ran {
        let (deadline, end) = (Instant::now() + left, processor_time() + TIME);
        let mut run_with = |memory| {
            let time = Time::ProcessorUntil(end.saturating_sub(processor_time()), deadline);
            self.run(&mut snapshot, Limits { time, memory })
        };
        let mut run = run_with(SMALL);
        if matches!(run, Err(Stop::Memory)) {
            run = lock_large(deadline).and_then(|_lock| run_with(MEMORY));
        }
        let run = run.unwrap_or_else(|stop| RunResult::Done(exceeded(stop)));
        Ran { job: self, snapshot, run }
    }

    fn run(&mut self, snapshot: &mut Snapshot, limits: Limits) -> Result<RunResult, Stop> {
        let (Room::Next(room) | Room::Behind(room)) = self.room;
        let foreseen = self.transaction.weight(snapshot);
        if foreseen > room {
            return Ok(RunResult::Long(foreseen));
        }
        let mut changed = snapshot.clone();
        let response = self.transaction.responses(&mut changed, limits);
        if !changed.missing.is_empty() || changed.misses_time {
            self.transaction.needs_time |= changed.misses_time;
            let reads = &mut self.transaction.reads;
            reads.append(&mut changed.missing);
            return Ok(if reads.len() > MOST_KEYS {
                RunResult::Done(too_many_keys())
            } else if self.transaction.needs_time && snapshot.advance_to(&changed) {
                RunResult::Incomplete
            } else {
                RunResult::Again
            });
        }
        let response = response?;
        let is_typed = |it: &Queued| matches!(it, Queued::Task(task) if task.is_typed());
        let is_limited =
            matches!(self.room, Room::Behind(_)) || self.transaction.commands.iter().any(is_typed);
        if is_limited && response.size() > room {
            return Ok(RunResult::Long(response.size()));
        }
        changed.finish();
        *snapshot = changed;
        Ok(RunResult::Done(response))
    }
}

/// Waits until a script may use the full memory.
fn lock_large(deadline: Instant) -> Result<MutexGuard<'static, ()>, Stop> {
    while Instant::now() < deadline {
        if let Some(lock) = LARGE.iter().find_map(|it| it.try_lock().ok()) {
            return Ok(lock);
        }
        std::thread::sleep(Duration::from_millis(2));
    }
    let text = "BUSY too many large scripts are running at this node, nothing was changed";
    Err(Stop::Refused(Response::Error(text.to_owned())))
}

/// The error for a script that was stopped on its thread.
fn exceeded(stop: Stop) -> Response {
    match stop {
        Stop::Time => Response::error(format!(
            "the script was stopped at its time limit of at most {TIME:?}, nothing was changed"
        )),
        Stop::Memory => Response::error(format!(
            "the script was stopped at its memory limit of {} MiB, or its reply is too long, nothing was changed",
            MEMORY >> 20
        )),
        Stop::Refused(response) => response,
    }
}

impl Transaction {
    /// The length of the values that its commands copy from the snapshot into the response, in
    /// bytes. Scripts are not counted.
    fn weight(&self, snapshot: &Snapshot) -> usize {
        let returned = self.commands.iter().flat_map(|command| match command {
            Queued::Task(task) if task.returns_values() => task.names(),
            Queued::Task(_) | Queued::Answer(_) | Queued::Script(_) | Queued::Time => &[],
        });
        let lengths = returned.filter_map(|key| Some(snapshot.at(key)?.as_bytes().len()));
        lengths.sum::<usize>().min(MAX_RESPONSE)
    }

    fn responses(&self, snapshot: &mut Snapshot, limits: Limits) -> Result<Response, Stop> {
        let (mut responses, mut length) = (Vec::new(), 0);
        // The scripts of one `EXEC` share the limit, or else a thousand short ones would stall all
        // other clients.
        let timer = Timer::new(limits.time);
        for command in &self.commands {
            snapshot.tick();
            let response = match command {
                Queued::Task(task) if self.is_exec && task.is_typed() && timer.is_over() => {
                    return Err(Stop::Time);
                }
                Queued::Time => snapshot.time()?,
                Queued::Script(_) if self.is_exec && timer.is_over() => return Err(Stop::Time),
                Queued::Answer(response) => response.clone(),
                Queued::Task(task) => snapshot.execute(task)?,
                Queued::Script(invocation) => {
                    let Invocation { script, keys, arguments, seed, .. } = invocation;
                    let mut scope = Scope { database: invocation.database, ..self.scope };
                    let call = &mut |words| Self::call(invocation, words, &mut scope, snapshot);
                    let result = script.program.run((keys, arguments, *seed), limits, call);
                    script.needs_time.fetch_or(snapshot.misses_time, Ordering::Relaxed);
                    result?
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

    /// `redis.call`. A command that scripts cannot use here ends the script even under
    /// `redis.pcall`: Redis might have executed it, so going on without it would give a wrong
    /// result.
    fn call(
        invocation: &Invocation,
        words: Arguments,
        scope: &mut Scope,
        snapshot: &mut Snapshot,
    ) -> Result<Response, Stop> {
        let name = shorten(&words[0]).to_uppercase();
        let refused = |problem| {
            Err(Stop::Refused(Response::unknown(
                &name,
                format!("{problem}: {name}, nothing was changed"),
            )))
        };
        let Some(command) = find(&words[0]) else {
            return refused("Unknown Redis command called from script");
        };
        if !command.takes(words.len()) {
            return Ok(Response::error("Wrong number of args calling Redis command from script"));
        }
        match (plan_alone(words, *scope), invocation.read_only) {
            (Planned::Plan(Plan::Answer(response)) | Planned::Invalid(response), _) => Ok(response),
            (Planned::Plan(Plan::Task(_)), Some(error)) if command.kind == Kind::Update => {
                Ok(Response::Error(error.to_owned()))
            }
            (Planned::Plan(Plan::Task(task)), _)
                if task.may_be_queued() && !is_of_sets(command.meaning) =>
            {
                snapshot.execute(&task)
            }
            (Planned::Plan(Plan::Connection(local, words)), _) => match local {
                Local::Ping => Ok(pong(&words[1..])),
                Local::Echo => Ok(Response::bulk(&words[1])),
                Local::Time => snapshot.time(),
                Local::Select => {
                    let selected = Database::parse(&words[1], scope.databases());
                    Ok(selected
                        .map(|database| scope.database = database)
                        .err()
                        .unwrap_or(Response::OK))
                }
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
