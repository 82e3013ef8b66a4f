//! `kv replace`, `kv join` and `kv leave`: changes of the members of a replica group.

use std::time::{Duration, Instant};

use crate::native::Client;
use clap::Args;
use holdfast_models::vocabulary::{Context, Operation, Outcome, Refusal, ReplicaId, Terms};

use super::Problem;

/// The time limit for one replica's answer.
const PATIENCE: Duration = Duration::from_secs(1);

/// The first time limit for a replica that may have left long ago. It doubles once none has answered.
const FIRST_PROBE: Duration = Duration::from_millis(100);

/// The pause after a temporary refusal.
const PAUSE: Duration = Duration::from_millis(100);

/// Options of `kv replace`.
#[derive(Args, Debug)]
pub(crate) struct Replace {
    /// The id of the lost replica. It must never run again.
    lost: u8,
    /// The id of its replacement: a new replica with a new disk.
    new: u8,
}

impl Replace {
    /// Removes the old member before it adds the new one: so majorities never grow. Both steps may be repeated.
    pub(crate) fn execute(&self, client: &mut Client, patience: Duration) -> Result<(), Problem> {
        if self.lost == self.new {
            let problem = "a replica that has lost its disk does not come back under its id: the new one has \
                           another";
            return Err(Problem::Usage(problem.to_owned()));
        }
        let deadline = Instant::now() + patience;
        change(client, &Operation::RemoveReplica(ReplicaId(self.lost)), &usual(), deadline)?;
        println!("replica {} decides no more", self.lost);
        join(client, self.new, deadline)
    }
}

/// Options of `kv join`.
#[derive(Args, Debug)]
pub(crate) struct Join {
    /// The id of the new replica. It has to run.
    new: u8,
}

impl Join {
    pub(crate) fn execute(&self, client: &mut Client, patience: Duration) -> Result<(), Problem> {
        join(client, self.new, Instant::now() + patience)
    }
}

/// Options of `kv leave`.
#[derive(Args, Debug)]
pub(crate) struct Leave {
    /// The id of the member. Its node may run or not.
    member: u8,
    /// Also if no majority of the other members answers. Then no write completes until one does.
    #[arg(long)]
    force: bool,
}

impl Leave {
    pub(crate) fn execute(&self, client: &mut Client, patience: Duration) -> Result<(), Problem> {
        let deadline = Instant::now() + patience;
        let terms = if self.force { usual().forced() } else { usual() };
        change(client, &Operation::RemoveReplica(ReplicaId(self.member)), &terms, deadline)?;
        println!("replica {} decides no more: its node can be stopped", self.member);
        Ok(())
    }
}

fn join(client: &mut Client, new: u8, deadline: Instant) -> Result<(), Problem> {
    change(client, &Operation::AddReplica(ReplicaId(new)), &usual(), deadline).map_err(
        |problem| match problem {
            Problem::No(reason) => Problem::No(format!(
                "{reason}. Replica {new} has to run, and to copy the data first"
            )),
            other @ (Problem::Usage(_) | Problem::Failed(_)) => other,
        },
    )?;
    println!("replica {new} decides from now on");
    Ok(())
}

fn usual() -> Terms {
    Terms::knowing(Context::default())
}

/// Sends a membership change to the leader until it is done. Repeating one changes nothing.
fn change(
    client: &mut Client,
    change: &Operation,
    terms: &Terms,
    deadline: Instant,
) -> Result<(), Problem> {
    let mut whom = ReplicaId(0);
    let mut heard = "no replica answered".to_owned();
    let (mut silent, mut is_named) = (0, false);
    while Instant::now() < deadline {
        let rounds = silent / u32::from(client.replicas());
        let probe = FIRST_PROBE.saturating_mul(2_u32.saturating_pow(rounds)).min(PATIENCE);
        let patience = if is_named { PATIENCE } else { probe };
        let next = ReplicaId((whom.0 + 1) % client.replicas());
        let Ok(reply) = client.ask_once_on(terms.clone(), whom, change.clone(), patience) else {
            (whom, silent, is_named) = (next, silent + 1, false);
            continue;
        };
        heard = reply.outcome.to_string();
        if let (Operation::RemoveReplica(member), Outcome::Refused(Refusal::Unavailable)) =
            (change, &reply.outcome)
        {
            heard += &format!(
                ". Without replica {}, a majority has to answer: remove a lost member first, or see `kv leave --force`",
                member.0
            );
        }
        is_named = reply.outcome != Outcome::Refused(Refusal::NotLeader { leader: None });
        whom = match reply.outcome {
            Outcome::Done => return Ok(()),
            Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) if leader != whom => {
                leader
            }
            Outcome::Refused(Refusal::NotLeader { .. }) => next,
            Outcome::Refused(Refusal::ChangeUnderWay | Refusal::Unavailable)
            | Outcome::Indeterminate => whom,
            other => return Err(Problem::No(other.to_string())),
        };
        std::thread::sleep(PAUSE);
    }
    Err(Problem::No(format!("not done until the deadline, and may be repeated: {heard}")))
}
