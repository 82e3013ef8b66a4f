//! These scenarios check the guarantees of a job queue, and show how they can be violated.

use holdfast::prelude::*;

use crate::protocol::{Answer, Call, Disk, Queue, Requests};

pub static SECTIONS: &[Section<Queue>] = &[JOBS];

/// The answers that clients have received.
fn answers(view: &View<'_, Queue>) -> Vec<Answer> {
    let heard = view.history().operations().filter_map(|(_, record)| record.outcome()?.as_custom());
    heard.collect()
}

properties! { for Queue;
    /// No job is handed out twice.
    pub const NO_JOB_IS_DONE_TWICE = invariant("no-job-is-done-twice", |view| {
        let mut jobs = answers(view);
        jobs.retain(|answer| matches!(answer, Answer::Job(_)));
        (0..jobs.len()).all(|next| !jobs[..next].contains(&jobs[next]))
    });

    /// Every pop finds a job.
    pub const EVERY_POP_FINDS_A_JOB = invariant("every-pop-finds-a-job", |view| {
        !answers(view).contains(&Answer::Empty)
    });
}

const QUEUE: Queue = Queue { replicas: 1, requests: Requests::Recognised, disk: Disk::Synced };

/// An environment where clients repeat requests and the broker may restart.
const RESTART: Environment = Environment {
    faults: FaultBudget { retries: 1, unclean_crashes: 1, ..FaultBudget::NONE },
    ..Environment::CALM.at_most_once()
};

const TWO_POPS: &[Client] =
    &[client(&[call(&Call::Push(7), 0), call(&Call::Pop, 0), call(&Call::Pop, 0)])];

const JOBS: Section<Queue> = scenarios! { "Jobs";
    "requests-recognised"
        "Is each job done once if the broker recognises requests that arrive again?"
        QUEUE, RESTART, TWO_POPS;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds NO_JOB_IS_DONE_TWICE;

    "requests-forgotten"
        "Is each job done once if the broker executes every request that arrives?"
        Queue { requests: Requests::Forgotten, ..QUEUE }, RESTART, TWO_POPS;
        reached Property::EVERY_CLIENT_IS_DONE;
        violated NO_JOB_IS_DONE_TWICE 11;

    "power-fails"
        "Is a job lost if the broker loses power before it has synced?"
        Queue { disk: Disk::Cached, ..QUEUE }, RESTART,
        &[client(&[call(&Call::Push(7), 0), call(&Call::Pop, 0)])];
        reached Property::EVERY_CLIENT_IS_DONE;
        violated EVERY_POP_FINDS_A_JOB 8;
};
