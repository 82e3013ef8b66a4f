//! Runs a planned command one round of operations at a time, so that a test can answer them.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{LogPosition, Operation, Token};

use super::{Answered, Ended, Job, JobId, Lane, Next, Plan, Room, Step, Task, Watched};
use crate::redis::codec::Response;

/// A command on keys, which is a task or a transaction in a lane of its own.
pub(super) struct Execution {
    plan: Plan,
    lane: Lane,
    seen: Token,
    /// The lane's time stands still, so that no deadline passes.
    now: Instant,
}

impl Execution {
    /// Hands the `watched` keys of the connection to the command, if it takes them.
    pub(super) fn of(mut plan: Plan, watched: &mut Watched) -> Self {
        match &mut plan {
            Plan::Task(task) => task.drop_watched(watched),
            Plan::Transaction(transaction) => transaction.take_watched(watched),
            Plan::Answer(_) | Plan::Connection(..) | Plan::Look(_) | Plan::Wait(_) => {}
        }
        Self { plan, lane: Lane::new(None, false), seen: Token::default(), now: Instant::now() }
    }

    pub(super) const fn task(&mut self) -> Option<&mut Task> {
        if let Plan::Task(task) = &mut self.plan { Some(task) } else { None }
    }

    pub(super) fn begin(&mut self) -> Step {
        match &mut self.plan {
            Plan::Answer(response) => Step::Answer(response.clone()),
            Plan::Task(task) => task.begin(),
            Plan::Transaction(transaction) => {
                self.lane.push(Job {
                    job_id: JobId::default(),
                    transaction: transaction.clone(),
                    seen: self.seen,
                    deadline: self.now + Duration::from_secs(1),
                    room: Room::Next(usize::MAX),
                });
                let next = self.lane.begin(self.now);
                self.step(next)
            }
            other @ (Plan::Connection(..) | Plan::Look(_) | Plan::Wait(_)) => panic!("{other:?}"),
        }
    }

    /// Takes the answers to the last operations, the latest of which has this log `position`.
    pub(super) fn resume(&mut self, mut answers: Vec<Answered>, position: LogPosition) -> Step {
        self.seen = Token(position);
        let Plan::Task(task) = &mut self.plan else {
            let next = self.lane.on_answer(answers.remove(0), (self.seen, None), self.now);
            return self.step(next);
        };
        task.see(position);
        let step = task.resume(answers);
        if step != Step::Replan {
            return step;
        }
        self.plan = Plan::after(task);
        self.begin()
    }

    /// Runs the command to its end. `ask` answers one round of operations.
    pub(super) fn run(
        &mut self,
        mut ask: impl FnMut(Vec<Operation>) -> Vec<(Answered, LogPosition)>,
    ) -> Response {
        let mut step = self.begin();
        loop {
            let operations = match step {
                Step::Answer(response) => return response,
                Step::Ask(operations) => operations,
                Step::Replan => panic!("only an answer leads to another plan"),
            };
            let (answers, positions): (_, Vec<_>) = ask(operations).into_iter().unzip();
            step = self.resume(answers, positions.into_iter().max().unwrap_or_default());
        }
    }

    fn step(&mut self, next: Next) -> Step {
        match (next, self.lane.take_ended().pop()) {
            (Next::Ask(operation, ..), _) => Step::Ask(vec![operation]),
            (_, Some((_, Ended::Answered(response, ..)))) => Step::Answer(response),
            (Next::Run(..) | Next::End, _) => panic!("only scripts need a thread or more room"),
        }
    }
}
