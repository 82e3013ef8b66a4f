//! The pipelined commands of one connection. The commands run concurrently if the client cannot observe the difference, and are
//! answered in order.
//!
//! A command on keys may start before earlier commands have finished, on two conditions. The commands must have no key in common,
//! and they must be either all reads or all updates. Any other command waits for all earlier commands.
//!
//! A short command can request the same long value many times, for example `MGET k k k`. The results share that value in memory, but
//! the encoded response has a copy for each. So a long response is encoded only when it is the next to be sent, and there is room
//! for it.

use std::collections::VecDeque;
use std::time::Instant;

use holdfast_models::vocabulary::{Context, LogPosition, Operation};

use crate::redis::commands::{
    Answered, Command, Ending, Look, Meaning, Plan, Scripted, Step, Task, Wait, Watched,
};
use crate::redis::resp::{Arguments, Response};

/// The greatest number of unanswered commands of a connection.
pub(super) const MOST_COMMANDS: usize = 128;

/// The maximum number of keys in the commands that run concurrently. A command with more keys runs by itself.
const MOST_KEYS: usize = 2048;

/// The longest response that is made before its turn, in bytes: a whole pipeline of them takes a MiB.
const SHORT: usize = (1 << 20) / MOST_COMMANDS;

/// The number of a command, counted from the start of its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Place(u64);

impl Place {
    /// For an operation of no command.
    pub(super) const NONE: Self = Self(0);
}

/// The unanswered commands.
#[derive(Default)]
pub(super) struct Pipeline {
    entries: VecDeque<Entry>,
    /// The number of the first one.
    first: u64,
    /// The number of their keys.
    keys: usize,
    /// Watched keys, each with the log position from which on changes count.
    watched: Watched,
}

struct Entry {
    keys: usize,
    stage: Stage,
}

enum Stage {
    /// Waiting to start.
    Task(Task),
    Connection(&'static Command, Arguments),
    Look(Look),
    Wait(Wait),
    /// In execution.
    Running(Running),
    Looking,
    /// In a lane of scripts.
    Scripting,
    Waiting(Wait, Option<Instant>),
    /// Answered, but not sent.
    Answered(Response, Ending),
}

/// A command with unfinished operations.
struct Running {
    task: Task,
    answers: Vec<Option<Answered>>,
    missing: usize,
    /// The length of the values in its response, in bytes, once all answers are there.
    weight: usize,
    /// When it began, or when it last had to wait for something else than the cluster.
    since: Instant,
}

/// The work for a command that starts.
pub(super) enum Start {
    /// Execute these operations.
    Ask(Place, Vec<Operation>),
    /// Answer a command about the connection or the node.
    Connection(Place, &'static Command, Arguments),
    /// Read the local store.
    Look(Place, Look),
    /// Execute a transaction with scripts.
    Scripted(Place, Box<Scripted>),
    /// Nothing: the command is answered.
    Answered,
}

impl Pipeline {
    pub(super) fn is_full(&self) -> bool {
        self.entries.len() >= MOST_COMMANDS || self.keys >= MOST_KEYS
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Adds the next command.
    pub(super) fn push(&mut self, plan: Plan) {
        let (keys, stage) = match plan {
            Plan::Answer(response) => (0, Stage::Answered(response, Ending::Open)),
            Plan::Task(task) => (task.keys(), Stage::Task(task)),
            Plan::Connection(command, arguments) => (0, Stage::Connection(command, arguments)),
            Plan::Look(look) => (0, Stage::Look(look)),
            Plan::Wait(wait) => (0, Stage::Wait(wait)),
        };
        self.keys += keys;
        self.entries.push_back(Entry { keys, stage });
    }

    /// Adds a final response, after which the connection is closed.
    pub(super) fn push_last(&mut self, response: Response) {
        let stage = Stage::Answered(response, Ending::Close);
        self.entries.push_back(Entry { keys: 0, stage });
    }

    /// The response to the first command, if it is finished.
    pub(super) fn pop(&mut self) -> Option<(Response, Ending)> {
        let entry = self.entries.pop_front()?;
        let Stage::Answered(response, ending) = entry.stage else {
            self.entries.push_front(entry);
            return None;
        };
        self.first += 1;
        self.keys -= entry.keys;
        Some((response, ending))
    }

    /// Starts the next command that may start.
    pub(super) fn start(&mut self, now: Instant) -> Option<Start> {
        let at = self.next_start()?;
        let place = Place(self.first + at as u64);
        let stage = &mut self.entries[at].stage;
        let (next, start) = match std::mem::replace(stage, Stage::Looking) {
            Stage::Task(mut task) => {
                task.take_watched(&mut self.watched);
                match task.into_scripted() {
                    Ok(scripted) => (Stage::Scripting, Some(Start::Scripted(place, scripted))),
                    Err(task) => begun(*task, place, now),
                }
            }
            Stage::Connection(command, arguments) => {
                if command.meaning == Meaning::Reset {
                    self.watched.clear();
                }
                (Stage::Looking, Some(Start::Connection(place, command, arguments)))
            }
            Stage::Look(look) => (Stage::Looking, Some(Start::Look(place, look))),
            Stage::Wait(wait) => {
                (Stage::Waiting(wait, wait.patience.map(|patience| now + patience)), None)
            }
            other @ (Stage::Running(_)
            | Stage::Looking
            | Stage::Scripting
            | Stage::Waiting(..)
            | Stage::Answered(..)) => (other, None),
        };
        *stage = next;
        start
    }

    fn next_start(&self) -> Option<usize> {
        let is_new = |entry: &Entry| match entry.stage {
            Stage::Task(_) | Stage::Connection(..) | Stage::Look(_) | Stage::Wait(_) => true,
            Stage::Running(_)
            | Stage::Looking
            | Stage::Scripting
            | Stage::Waiting(..)
            | Stage::Answered(..) => false,
        };
        let at = self.entries.iter().position(is_new)?;
        let may_start = self.entries.iter().take(at).all(|earlier| {
            match (&earlier.stage, &self.entries[at].stage) {
                // The length of its response is unknown, so it starts only once there was room for all earlier ones.
                (_, Stage::Task(task)) if task.is_scripted() => false,
                (Stage::Answered(_, ending), Stage::Task(_)) => *ending == Ending::Open,
                (Stage::Running(earlier), Stage::Task(task)) => task.may_overlap(&earlier.task),
                (_, _) => false,
            }
        });
        may_start.then_some(at)
    }

    /// Handles the answer to one operation of a command. Returns its next work, if there is more.
    pub(super) fn answer(
        &mut self,
        place: Place,
        index: usize,
        answered: Answered,
    ) -> Option<Vec<Operation>> {
        let at = self.index(place)?;
        let stage = &mut self.entries.get_mut(at)?.stage;
        let Stage::Running(running) = stage else { return None };
        let answer = running.answers.get_mut(index)?;
        if answer.replace(answered).is_none() {
            running.missing -= 1;
        }
        if running.missing > 0 {
            return None;
        }
        let outcomes: Vec<_> = running.answers.iter().flatten().flatten().collect();
        running.weight = running.task.weight(&outcomes);
        if running.weight > SHORT {
            return None;
        }
        self.resume(place)
    }

    /// The first command, if it has all its answers and waits for room, with the bytes that its response may take.
    pub(super) fn postponed(&self) -> Option<(Place, usize)> {
        let Stage::Running(running) = &self.entries.front()?.stage else { return None };
        (running.missing == 0).then_some((Place(self.first), running.weight))
    }

    /// Lets a command go on that has all its answers. Returns its next work, if there is more.
    pub(super) fn resume(&mut self, place: Place) -> Option<Vec<Operation>> {
        let at = self.index(place)?;
        let stage = &mut self.entries.get_mut(at)?.stage;
        let Stage::Running(running) = stage else { return None };
        let answers = std::mem::take(&mut running.answers).into_iter().flatten().collect();
        match running.task.resume(answers) {
            Step::Ask(operations) => {
                running.missing = operations.len();
                running.answers = vec![None; operations.len()];
                Some(operations)
            }
            Step::Answer(response) => {
                // If there is no room for more watched keys, the connection stops watching all keys, and the client gets an error.
                let response = if running.task.put_watched(&mut self.watched) {
                    response
                } else {
                    self.watched.clear();
                    Response::error("so many keys cannot be watched; now none is")
                };
                *stage = Stage::Answered(response, Ending::Open);
                None
            }
        }
    }

    /// The time from which the deadline of a command's next operations counts. It begins anew with each round of a command that has
    /// very many keys, and if the command `has_waited` for its client to read.
    pub(super) fn since(&mut self, place: Place, has_waited: bool, now: Instant) -> Instant {
        let Some(Stage::Running(running)) = self.stage(place) else { return now };
        if has_waited || running.task.keys() > MOST_COMMANDS {
            running.since = now;
        }
        running.since
    }

    /// The causal context that a command names, if it does.
    pub(super) fn known(&mut self, place: Place) -> Option<&Context> {
        match self.stage(place)? {
            Stage::Running(running) => running.task.known(),
            Stage::Task(_)
            | Stage::Connection(..)
            | Stage::Look(_)
            | Stage::Wait(_)
            | Stage::Looking
            | Stage::Scripting
            | Stage::Waiting(..)
            | Stage::Answered(..) => None,
        }
    }

    /// Notes the causal context of a command's next answer.
    pub(super) fn show(&mut self, place: Place, context: &Context) {
        if let Some(Stage::Running(running)) = self.stage(place) {
            running.task.show(context);
        }
    }

    /// Notes the log position of a command's next answer.
    pub(super) fn see(&mut self, place: Place, position: LogPosition) {
        if let Some(Stage::Running(running)) = self.stage(place) {
            running.task.see(position);
        }
    }

    /// Answers a command that needs no operations.
    pub(super) fn respond(&mut self, place: Place, response: Response, ending: Ending) {
        if let Some(stage) = self.stage(place) {
            *stage = Stage::Answered(response, ending);
        }
    }

    /// The command that waits for followers, and its deadline. There is at most one, the first.
    pub(super) fn waiting(&self) -> Option<(Place, Wait, Option<Instant>)> {
        match self.entries.front().map(|entry| &entry.stage) {
            Some(Stage::Waiting(wait, until)) => Some((Place(self.first), *wait, *until)),
            Some(
                Stage::Task(_)
                | Stage::Connection(..)
                | Stage::Look(_)
                | Stage::Wait(_)
                | Stage::Running(_)
                | Stage::Looking
                | Stage::Scripting
                | Stage::Answered(..),
            )
            | None => None,
        }
    }

    /// Whether the connection only waits for followers, without a deadline.
    pub(super) fn waits_for_ever(&self) -> bool {
        matches!(self.waiting(), Some((_, _, None)))
    }

    /// Answers all commands that have not started, or only wait for followers, with `response`.
    pub(super) fn refuse(&mut self, response: &Response) {
        for entry in &mut self.entries {
            match entry.stage {
                Stage::Task(_)
                | Stage::Connection(..)
                | Stage::Look(_)
                | Stage::Wait(_)
                | Stage::Looking
                | Stage::Waiting(..) => {
                    entry.stage = Stage::Answered(response.clone(), Ending::Open);
                }
                Stage::Running(_) | Stage::Scripting | Stage::Answered(..) => {}
            }
        }
    }

    fn stage(&mut self, place: Place) -> Option<&mut Stage> {
        let at = self.index(place)?;
        self.entries.get_mut(at).map(|entry| &mut entry.stage)
    }

    fn index(&self, place: Place) -> Option<usize> {
        usize::try_from(place.0.checked_sub(self.first)?).ok()
    }
}

/// The stage of a task after its first step, and the work for it.
fn begun(mut task: Task, place: Place, since: Instant) -> (Stage, Option<Start>) {
    match task.begin() {
        Step::Ask(operations) => {
            let (answers, missing) = (vec![None; operations.len()], operations.len());
            let running = Running { task, answers, missing, weight: 0, since };
            (Stage::Running(running), Some(Start::Ask(place, operations)))
        }
        Step::Answer(response) => (Stage::Answered(response, Ending::Open), Some(Start::Answered)),
    }
}

#[cfg(test)]
mod tests;
