//! The released `Task`, which is either a task of the node or a transaction in a lane of its own.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{Context, LogPosition, Operation, Outcome, Token};

use super::resp::{Response, outer};
use crate::redis::command::{
    self, Answered, Ended, Footprint, Job, Lane, Next, Room, Ticket, Transaction, Watched,
};

/// The next step of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Execute these operations, in any order, and resume with their answers.
    Ask(Vec<Operation>),
    /// Send this response.
    Answer(Response),
}

impl Step {
    fn of(step: command::Step) -> Self {
        match step {
            command::Step::Ask(operations) => Self::Ask(operations),
            command::Step::Answer(response) => Self::Answer(outer(response)),
            command::Step::Replan => unreachable!("only the planner of a node makes such tasks"),
        }
    }
}

/// A command about keys, during its execution.
#[derive(Clone, Debug)]
pub struct Task {
    form: Form,
    keys: usize,
}

#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "most tasks are plain")]
enum Form {
    Plain(command::Task),
    Transaction(Box<Alone>),
}

#[derive(Clone, Debug)]
struct Alone {
    transaction: Box<Transaction>,
    lane: Lane,
    seen: Token,
    /// The lane's time stands still, because the caller decides when to give up.
    now: Instant,
}

impl Task {
    pub(super) const fn plain(task: command::Task) -> Self {
        Self { keys: task.keys(), form: Form::Plain(task) }
    }

    pub(super) fn transaction(transaction: Box<Transaction>) -> Self {
        // The released API does not require callers to report the log position of such a command's
        // read.
        if let Some(task) = transaction.as_task() {
            return Self::plain(task.clone());
        }
        let keys = usize::from(transaction.only_key().is_some());
        let (lane, seen, now) = (Lane::new(None, false), Token::default(), Instant::now());
        Self { keys, form: Form::Transaction(Box::new(Alone { transaction, lane, seen, now })) }
    }

    /// The causal context that the client passed with the command, if any.
    #[must_use]
    pub const fn known(&self) -> Option<&Context> {
        if let Form::Plain(task) = &self.form { task.known() } else { None }
    }

    /// Notes the causal context of the answer that comes next.
    pub fn show(&mut self, context: &Context) {
        if let Form::Plain(task) = &mut self.form {
            task.show(context);
        }
    }

    /// Whether this task may start before `earlier` has finished: both read or both update, and
    /// they have no key in common. A task without keys conflicts with every other task.
    #[must_use]
    pub fn may_overlap(&self, earlier: &Self) -> bool {
        self.footprint().overlapping()(earlier.footprint())
    }

    fn footprint(&self) -> Footprint<'_> {
        match &self.form {
            Form::Plain(task) => task.footprint(),
            Form::Transaction(alone) => Footprint::of_transaction(alone.transaction.only_key()),
        }
    }

    /// The number of keys that the command accesses.
    #[must_use]
    pub const fn keys(&self) -> usize {
        self.keys
    }

    /// Moves the watched keys into the task if it is `EXEC`, and drops them if it ends watching.
    pub fn take_watched(&mut self, watched: &mut Watched) {
        match &mut self.form {
            Form::Plain(task) => task.drop_watched(watched),
            Form::Transaction(alone) => alone.transaction.take_watched(watched),
        }
    }

    /// Adds the keys of an answered `WATCH`. A key that is watched already keeps its older
    /// position. Returns whether the limit is kept.
    #[must_use]
    pub fn put_watched(&self, watched: &mut Watched) -> bool {
        if let Form::Plain(task) = &self.form { task.put_watched(watched) } else { true }
    }

    /// Notes the log position of the answer that comes next.
    pub fn see(&mut self, position: LogPosition) {
        match &mut self.form {
            Form::Plain(task) => task.see(position),
            Form::Transaction(alone) => alone.seen = Token(position),
        }
    }

    /// Starts the task, and returns its first step.
    #[must_use]
    pub fn begin(&mut self) -> Step {
        match &mut self.form {
            Form::Plain(task) => Step::of(task.begin()),
            Form::Transaction(alone) => alone.begin(),
        }
    }

    /// Takes the answers to the last [`Step::Ask`], and returns the next step.
    #[must_use]
    pub fn resume(&mut self, answers: Vec<Answered>) -> Step {
        match &mut self.form {
            Form::Plain(task) => Step::of(task.resume(answers)),
            Form::Transaction(alone) => alone.resume(answers),
        }
    }
}

impl Alone {
    fn begin(&mut self) -> Step {
        self.lane = Lane::new(None, false);
        self.lane.push(Job {
            ticket: Ticket::default(),
            transaction: self.transaction.clone(),
            seen: self.seen,
            deadline: self.now + Duration::from_secs(1),
            room: Room::Next(usize::MAX),
        });
        let next = self.lane.begin(self.now);
        self.step(next)
    }

    fn resume(&mut self, answers: Vec<Answered>) -> Step {
        // A missing answer is reported like one that does not fit the operation.
        let answered = answers.into_iter().next().unwrap_or(Ok(Outcome::Done));
        let next = self.lane.on_answer(answered, (self.seen, None), self.now);
        self.step(next)
    }

    fn step(&mut self, next: Next) -> Step {
        match (next, self.lane.take_ended().pop()) {
            (Next::Ask(operation, ..), _) => Step::Ask(vec![operation]),
            (_, Some((_, Ended::Answered(response, ..)))) => Step::Answer(outer(response)),
            // Without scripts, other jobs and a limit on room, a lane neither needs a thread nor
            // returns its job.
            (Next::Run(..) | Next::End, _) => {
                Step::Answer(Response::error("the task is not running"))
            }
        }
    }
}
