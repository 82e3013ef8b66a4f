//! The pipelined commands of one connection. The commands run concurrently if the client cannot
//! observe the difference, and are answered in order.
//!
//! A command on keys may start before earlier commands have finished, on two conditions. The
//! commands must have no key in common, and they must be either all reads or all updates. Any
//! other command waits for all earlier commands. A read that has overtaken an earlier one
//! [runs again](reads).
//!
//! An update must not overtake an earlier one at all. It starts early only if something else keeps
//! the order: a [chain](super::chains), or the lane of earlier transactions.
//!
//! A short command can request the same long value many times, for example `MGET k k k`. The
//! results share that value in memory, but the encoded response has a copy for each. So a long
//! response is encoded only when it is the next to be sent, and there is room for it.

mod memory;
mod reads;

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::time::Instant;

use holdfast_models::vocabulary::{Context, Key, LogPosition, Operation};

use crate::hosted::{Found, UpdateOrder};
use crate::redis::codec::{Arguments, Response};
use crate::redis::command::{
    Answered, Ending, Footprint, Inspection, Local, Manner, Plan, Room, Step, Task, Transaction,
    Wait, Watched,
};
pub(super) use reads::ReadOrder;

/// The maximum number of unanswered commands of a connection.
pub(super) const MOST_COMMANDS: usize = 512;

/// The number of commands that may run concurrently. Reads of short values may exceed it.
const RUNNING: usize = 128;

/// The maximum number of keys in the commands that run concurrently. A command with more keys runs
/// by itself.
const MOST_KEYS: usize = 2048;

/// The size of a connection's own output buffer. It may also use a buffer that all share.
pub(super) const OWN_OUTPUT: usize = 1 << 20;

/// The longest response that is made before its turn, in bytes: [`RUNNING`] of them take a MiB.
const SHORT: usize = OWN_OUTPUT / RUNNING;

/// The name of the command `WATCH`.
const WATCH: &str = "watch";

/// The number of a command, counted from the start of its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct CommandNumber(pub(super) u64);

impl CommandNumber {
    /// The placeholder for an operation that belongs to no command.
    pub(super) const NONE: Self = Self(0);
}

/// The unanswered commands.
#[derive(Default)]
pub(super) struct Pipeline {
    entries: VecDeque<Entry>,
    /// The number of the oldest unanswered command.
    first: u64,
    /// The total number of keys in the unanswered commands.
    keys: usize,
    /// The memory of their arguments, in bytes.
    input: usize,
    /// Watched keys, each with the log position from which changes count.
    watched: Watched,
    /// Whether a `WATCH` was refused, so that the next `EXEC` has to fail.
    is_watch_refused: bool,
    /// Whether results were dropped for lack of memory. Then no read starts ahead of its turn.
    pub(super) is_tight: bool,
    /// The number of entries at the front whose responses are final, and their last mark.
    settled: usize,
    settled_id: u64,
    pub(super) read_order: ReadOrder,
    /// Whether the node has so many operations under way that only [`RUNNING`] reads overlap.
    pub(super) is_crowded: bool,
    /// The number of short responses in a row since the pipeline was last empty.
    short_responses: usize,
    /// The amount by which the window of concurrent reads has shrunk, because keys keep changing.
    narrowing: usize,
    /// Whether a command has failed since the last success. Then even serial reads overlap, so that
    /// a dead peer costs them one deadline together. Those that succeed run again.
    is_failing: bool,
    update_order: UpdateOrder,
    /// The key and the start of a serial update that has just waited in vain for other replicas.
    pub(super) timed_out: Option<(Key, Instant)>,
    /// The causal contexts that responses have revealed, until the session takes them.
    pub(super) revealed: Vec<(Key, Context)>,
}

struct Entry {
    /// The name of the command, if it is in the table.
    name: &'static str,
    keys: usize,
    /// The memory of its arguments, in bytes.
    input: usize,
    /// The room that its connection has reserved for the response of a transaction.
    reserved: usize,
    stage: Stage,
    /// The plan of a read that may have to run again.
    again: Option<Plan>,
    /// Whether it has started before an earlier command was final.
    overlaps: bool,
    /// The lowest and the highest mark of its answers.
    marks: Option<RangeInclusive<u64>>,
    /// The bytes that its reads will probably transfer between replicas.
    expected: usize,
    /// The versions in its answers, if all are known.
    found: Option<Found>,
    /// The same for its last run, with the mark by which they were current.
    earlier: Option<(Option<Found>, u64)>,
    /// The causal contexts that its response reveals, once that is final.
    revealed: Vec<(Key, Context)>,
}

impl Entry {
    const fn new(name: &'static str, keys: usize, stage: Stage) -> Self {
        Self {
            name,
            keys,
            input: 0,
            reserved: 0,
            stage,
            again: None,
            overlaps: false,
            marks: None,
            expected: 0,
            found: None,
            earlier: None,
            revealed: Vec::new(),
        }
    }
}

enum Stage {
    /// Waiting to start. A transaction that starts again may have a deadline already.
    New(Plan, Option<Instant>),
    Running(Running),
    Looking,
    /// In a lane.
    Transacting(Manner),
    /// In a lane, as a single command that only reads this key.
    Reading(Key),
    /// Waiting for room for a response of this length, before it starts again.
    Postponed(Plan, usize),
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
    /// When the command began, or when it last waited for something other than the cluster.
    since: Instant,
    /// The causal contexts that its response reveals, unless that is an error.
    shown: Vec<(Key, Context)>,
}

/// The work for a command that starts.
pub(super) enum Start {
    /// Execute these operations.
    Ask(CommandNumber, Vec<Operation>),
    /// Answer a command about the connection or the node.
    Connection(CommandNumber, Local, Arguments),
    /// Read the local store.
    Look(CommandNumber, Inspection),
    /// Execute a transaction, until this deadline if it has one already.
    Transaction(CommandNumber, Box<Transaction>, Room, Option<Instant>),
    /// Nothing: the command is answered.
    Answered,
}

impl Pipeline {
    pub(super) fn new(update_order: UpdateOrder) -> Self {
        Self { update_order, ..Self::default() }
    }

    /// Whether the next update should be a transaction, so that it need not wait for the last one.
    pub(super) fn batches_next_update(&self) -> bool {
        let is_update = |last: &Entry| match &last.stage {
            Stage::New(Plan::Task(task), _) | Stage::Running(Running { task, .. }) => {
                task.footprint().is_update()
            }
            Stage::New(Plan::Transaction(_), _) | Stage::Transacting(..) => true,
            Stage::New(..)
            | Stage::Looking
            | Stage::Reading(_)
            | Stage::Postponed(..)
            | Stage::Waiting(..)
            | Stage::Answered(..) => false,
        };
        self.update_order == UpdateOrder::Batched && self.entries.back().is_some_and(is_update)
    }

    /// Whether the command is an update that names its predecessor.
    pub(super) fn is_chained(&self, place: CommandNumber) -> bool {
        let stage = self.index(place).and_then(|at| self.entries.get(at)).map(|it| &it.stage);
        matches!(stage, Some(Stage::Running(running)) if self.chains(&running.task))
    }

    fn chains(&self, task: &Task) -> bool {
        self.update_order.is_chained()
            && task.is_one_update(self.update_order == UpdateOrder::Logged)
    }

    pub(super) fn is_full(&self) -> bool {
        self.entries.len() >= MOST_COMMANDS || self.keys >= MOST_KEYS
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Adds a command whose arguments take `input` bytes of memory.
    pub(super) fn push(&mut self, name: &'static str, plan: Plan, input: usize) {
        let input = if matches!(plan, Plan::Answer(_)) { 0 } else { input };
        let (keys, stage) = match plan {
            Plan::Answer(response) => (0, Stage::Answered(response, Ending::Open)),
            Plan::Task(ref task) => (task.keys(), Stage::New(plan, None)),
            Plan::Transaction(ref it) => (it.keys().count(), Stage::New(plan, None)),
            Plan::Connection(..) | Plan::Look(_) | Plan::Wait(_) => (0, Stage::New(plan, None)),
        };
        (self.keys, self.input) = (self.keys + keys, self.input + input);
        self.entries.push_back(Entry { input, ..Entry::new(name, keys, stage) });
    }

    /// Adds a refused `WATCH`. It waits for its turn, so that it fails no earlier `EXEC`.
    pub(super) fn push_refused_watch(&mut self, error: Response) {
        self.entries.push_back(Entry::new(WATCH, 0, Stage::New(Plan::Answer(error), None)));
    }

    /// Adds a final response, after which the connection is closed.
    pub(super) fn push_last(&mut self, response: Response) {
        let stage = Stage::Answered(response, Ending::Close);
        self.entries.push_back(Entry::new("", 0, stage));
    }

    pub(super) fn first_name(&self) -> Option<&'static str> {
        self.entries.front().map(|entry| entry.name)
    }

    /// The response to the first command, if it is finished.
    pub(super) fn pop(&mut self) -> Option<(Response, Ending)> {
        self.settle();
        let entry = self.entries.pop_front_if(|_| self.settled > 0)?;
        let Stage::Answered(response, ending) = entry.stage else {
            self.entries.push_front(entry);
            return None;
        };
        self.first += 1;
        self.settled -= 1;
        let is_short = response.size() <= reads::SHORT_RESPONSE && !self.entries.is_empty();
        self.short_responses = if is_short { self.short_responses + 1 } else { 0 };
        (self.keys, self.input) = (self.keys - entry.keys, self.input - entry.input);
        Some((response, ending))
    }

    /// Starts the next command that may start.
    pub(super) fn start(&mut self, now: Instant) -> Option<Start> {
        self.settle();
        self.read_again();
        let at = self.next_start()?;
        let place = CommandNumber(self.first + at as u64);
        let Entry { name, stage, reserved, again, overlaps, marks, found, revealed, .. } =
            &mut self.entries[at];
        let Stage::New(plan, deadline) = std::mem::replace(stage, Stage::Looking) else {
            return None;
        };
        (*overlaps, *marks) = (at > self.settled, None);
        (*found, *revealed) = (Some(Found::default()), Vec::new());
        let may_repeat = *overlaps || matches!(plan, Plan::Task(_));
        *again = may_repeat.then(|| plan.copy_of_read()).flatten();
        let (next, start) = match plan {
            Plan::Task(task) => {
                task.drop_watched(&mut self.watched);
                self.is_watch_refused &= !task.ends_watching();
                begun(task, place, now)
            }
            Plan::Transaction(it) if it.is_exec() && std::mem::take(&mut self.is_watch_refused) => {
                self.watched.clear();
                let text = "EXECABORT Transaction discarded because a WATCH was refused.";
                let response = Response::Error(text.to_owned());
                (Stage::Answered(response, Ending::Open), Some(Start::Answered))
            }
            Plan::Transaction(mut it) => {
                it.take_watched(&mut self.watched);
                let room =
                    if at == 0 { Room::Next(*reserved + OWN_OUTPUT) } else { Room::Behind(SHORT) };
                let stage = match it.read_key() {
                    Some(key) => Stage::Reading(key.clone()),
                    None => Stage::Transacting(it.manner()),
                };
                (stage, Some(Start::Transaction(place, it, room, deadline)))
            }
            Plan::Connection(command, arguments) => {
                if command == Local::Reset {
                    (self.watched, self.is_watch_refused) = Default::default();
                }
                (Stage::Looking, Some(Start::Connection(place, command, arguments)))
            }
            Plan::Look(look) => (Stage::Looking, Some(Start::Look(place, look))),
            Plan::Wait(wait) => {
                (Stage::Waiting(wait, wait.patience.map(|patience| now + patience)), None)
            }
            Plan::Answer(response) => {
                self.is_watch_refused |= *name == WATCH;
                (Stage::Answered(response, Ending::Open), Some(Start::Answered))
            }
        };
        *stage = next;
        start
    }

    fn next_start(&self) -> Option<usize> {
        let (at, plan) = self.entries.iter().enumerate().find_map(|(at, entry)| {
            if let Stage::New(plan, _) = &entry.stage { Some((at, plan)) } else { None }
        })?;
        let (footprint, is_transaction) = match plan {
            Plan::Task(task) => (task.footprint(), false),
            Plan::Transaction(it) if it.manner_with(&self.watched) == Manner::Pipelined => {
                (Footprint::OF_TRANSACTION, true)
            }
            Plan::Transaction(it) if at > 0 => (Footprint::of_read(it.read_key()?), false),
            Plan::Transaction(_)
            | Plan::Answer(_)
            | Plan::Connection(..)
            | Plan::Look(_)
            | Plan::Wait(_) => return (at == 0).then_some(at),
        };
        let waits = match footprint.is_update() {
            true => at >= RUNNING,
            false => !self.has_room_for_read(at) || self.is_tight,
        };
        if at == 0 {
            return Some(at);
        } else if waits || self.entries[at].keys > MOST_KEYS {
            return None;
        }
        let may_overlap = footprint.overlapping();
        let is_chained = matches!(plan, Plan::Task(task) if self.chains(task));
        let is_read = !footprint.is_update();
        let may_start = self.entries.iter().take(at).all(|earlier| match &earlier.stage {
            Stage::Answered(_, ending) => *ending == Ending::Open,
            Stage::Running(Running { task, .. }) => {
                (is_read || is_chained && self.chains(task)) && may_overlap(task.footprint())
            }
            Stage::Reading(key) => may_overlap(Footprint::of_read(key)),
            Stage::Transacting(manner) => is_transaction && *manner < Manner::Alone,
            Stage::New(..) | Stage::Looking | Stage::Postponed(..) | Stage::Waiting(..) => false,
        });
        may_start.then_some(at)
    }

    /// Lets a command start again, with this plan.
    pub(super) fn restart(&mut self, place: CommandNumber, plan: Plan, deadline: Option<Instant>) {
        if let Some(stage) = self.stage(place).filter(|stage| !matches!(stage, Stage::Answered(..)))
        {
            *stage = Stage::New(plan, deadline);
        }
    }

    /// Takes back a transaction, until there is room for a response of this length.
    pub(super) fn postpone(
        &mut self,
        place: CommandNumber,
        transaction: Box<Transaction>,
        length: usize,
    ) {
        if let Some(stage) = self.stage(place) {
            *stage = Stage::Postponed(Plan::Transaction(transaction), length);
        }
    }

    /// Handles the answer to one operation of a command. Returns its next work, if there is more.
    pub(super) fn answer(
        &mut self,
        place: CommandNumber,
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

    /// The first command, if it waits for room, with the bytes that its response may take.
    pub(super) fn postponed(&self) -> Option<(CommandNumber, usize)> {
        let stage = &self.entries.front()?.stage;
        if let Stage::Postponed(_, length) = stage {
            return Some((CommandNumber(self.first), *length));
        }
        let Stage::Running(running) = stage else { return None };
        (running.missing == 0).then_some((CommandNumber(self.first), running.weight))
    }

    /// Resumes a command that has all its answers and room for its response. Returns its next
    /// operations, if any.
    pub(super) fn resume(&mut self, place: CommandNumber) -> Option<Vec<Operation>> {
        let at = self.index(place)?;
        let Entry { stage, reserved, overlaps, revealed, .. } = self.entries.get_mut(at)?;
        if let Stage::Postponed(plan, length) = stage {
            *reserved = *length;
            *stage = Stage::New(std::mem::replace(plan, Plan::Answer(Response::Nil)), None);
        }
        let Stage::Running(running) = stage else { return None };
        let answers = std::mem::take(&mut running.answers).into_iter().flatten().collect();
        match running.task.resume(answers) {
            Step::Ask(operations) => {
                running.missing = operations.len();
                running.answers = vec![None; operations.len()];
                Some(operations)
            }
            Step::Replan => {
                *stage = Stage::New(Plan::after(&running.task), None);
                None
            }
            Step::Answer(response) => {
                let is_update = running.task.footprint().is_update();
                if response.code().is_none() || is_update {
                    let is_final = is_update || !*overlaps;
                    (if is_final { &mut self.revealed } else { revealed })
                        .append(&mut running.shown);
                }
                if self.update_order == UpdateOrder::Serial
                    && is_update
                    && matches!(response.code(), Some("INDETERMINATE" | "NOREPLICAS" | "LOCKED"))
                {
                    self.timed_out =
                        running.task.names().first().map(|key| (key.clone(), running.since));
                }
                let response = if running.task.put_watched(&mut self.watched) {
                    response
                } else {
                    (self.watched, self.is_watch_refused) = (Watched::new(), true);
                    Response::error("so many keys cannot be watched, so the next EXEC fails")
                };
                *stage = Stage::Answered(response, Ending::Open);
                None
            }
        }
    }

    /// The time from which the deadline of a command's next operations counts. It begins anew with
    /// each round of a command that has very many keys, and if the command `has_waited` for its
    /// client to read.
    pub(super) fn since(
        &mut self,
        place: CommandNumber,
        has_waited: bool,
        now: Instant,
    ) -> Instant {
        let Some(Stage::Running(running)) = self.stage(place) else { return now };
        if has_waited || running.task.keys() > RUNNING {
            running.since = now;
        }
        running.since
    }

    /// The causal context that a command names, if it does.
    pub(super) fn known(&mut self, place: CommandNumber) -> Option<&Context> {
        let Stage::Running(running) = self.stage(place)? else { return None };
        running.task.known()
    }

    /// Notes the key and the causal context of a command's next answer.
    pub(super) fn show(
        &mut self,
        place: CommandNumber,
        shown: (Key, Context),
        answered: &Answered,
    ) {
        if let Some(Stage::Running(running)) = self.stage(place) {
            running.task.show(&shown.1);
            running.shown.extend(running.task.reveals(answered).then_some(shown));
        }
    }

    /// Notes the log position of a command's next answer, and whether that answer may be
    /// stale.
    pub(super) fn see(&mut self, place: CommandNumber, position: LogPosition, is_stale: bool) {
        if let Some(Stage::Running(running)) = self.stage(place) {
            running.task.see(position);
            if is_stale {
                running.task.distrust();
            }
        }
    }

    /// Answers a command that needs no operations.
    pub(super) fn respond(&mut self, place: CommandNumber, response: Response, ending: Ending) {
        if let Some(stage) = self.stage(place) {
            *stage = Stage::Answered(response, ending);
        }
    }

    /// The command that waits for followers, and its deadline. There is at most one, the first.
    pub(super) fn waiting(&self) -> Option<(CommandNumber, Wait, Option<Instant>)> {
        let Stage::Waiting(wait, until) = self.entries.front()?.stage else { return None };
        Some((CommandNumber(self.first), wait, until))
    }

    /// Whether the connection only waits for followers, without a deadline.
    pub(super) fn waits_for_ever(&self) -> bool {
        matches!(self.waiting(), Some((_, _, None)))
    }

    /// Answers all commands that have not started, or only wait for followers, with `response`.
    pub(super) fn refuse(&mut self, response: &Response) {
        for entry in &mut self.entries {
            match entry.stage {
                Stage::New(..) | Stage::Postponed(..) | Stage::Looking | Stage::Waiting(..) => {
                    entry.stage = Stage::Answered(response.clone(), Ending::Open);
                }
                Stage::Running(_)
                | Stage::Transacting(..)
                | Stage::Reading(_)
                | Stage::Answered(..) => {}
            }
        }
    }

    /// Refuses the waiting updates that have a key which `is_affected` by a timeout. Each would
    /// otherwise wait for a deadline of its own.
    pub(super) fn refuse_behind_timeout(&mut self, is_affected: impl Fn(&Key) -> bool) {
        let text = "BUSY an earlier update has waited in vain for the replicas of this key, nothing was changed";
        for Entry { stage, .. } in &mut self.entries {
            if matches!(stage, Stage::New(Plan::Task(task), _) if task.footprint().is_update() && task.names().iter().any(&is_affected))
            {
                *stage = Stage::Answered(Response::Error(text.to_owned()), Ending::Open);
            }
        }
    }

    /// Answers all commands that may write, and have not started, with `error`.
    pub(super) fn refuse_updates(&mut self, error: &Response) {
        for Entry { stage, .. } in &mut self.entries {
            let refused = match stage {
                Stage::New(plan, _) | Stage::Postponed(plan, _) => plan.without_writes(error),
                Stage::Running(_)
                | Stage::Looking
                | Stage::Transacting(..)
                | Stage::Reading(_)
                | Stage::Waiting(..)
                | Stage::Answered(..) => None,
            };
            if let Some(plan) = refused {
                *stage = Stage::New(plan, None);
            }
        }
    }

    fn stage(&mut self, place: CommandNumber) -> Option<&mut Stage> {
        let at = self.index(place)?;
        self.entries.get_mut(at).map(|entry| &mut entry.stage)
    }

    fn index(&self, place: CommandNumber) -> Option<usize> {
        usize::try_from(place.0.checked_sub(self.first)?).ok()
    }
}

/// The stage of a task after its first step, and the work for it.
fn begun(mut task: Task, place: CommandNumber, since: Instant) -> (Stage, Option<Start>) {
    match task.begin() {
        Step::Ask(operations) => {
            let (answers, missing) = (vec![None; operations.len()], operations.len());
            let running = Running { task, answers, missing, weight: 0, since, shown: Vec::new() };
            (Stage::Running(running), Some(Start::Ask(place, operations)))
        }
        Step::Replan => (Stage::New(Plan::after(&task), None), Some(Start::Answered)),
        Step::Answer(response) => (Stage::Answered(response, Ending::Open), Some(Start::Answered)),
    }
}

#[cfg(test)]
mod tests;
