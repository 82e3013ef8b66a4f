//! `kv replace`, `kv join` and `kv leave`: changes of the members of a replica group.

use std::time::{Duration, Instant};

use clap::Args;
use holdfast_models::vocabulary::{Operation, ReplicaId};

use super::Problem;
use crate::native::{Client, Procedure};

/// Options of `kv replace`.
#[derive(Args, Debug)]
pub(crate) struct Replace {
    /// The id of the lost replica. It must never run again.
    lost: u8,
    /// The id of its replacement: a new replica with a new disk.
    new: u8,
}

impl Replace {
    pub(crate) fn execute(&self, client: &mut Client, patience: Duration) -> Result<(), Problem> {
        if self.lost == self.new {
            let problem = "a replica that has lost its disk does not come back under its id: the new one has \
                           another";
            return Err(Problem::Usage(problem.to_owned()));
        }
        let (lost, new) = (ReplicaId(self.lost), ReplicaId(self.new));
        execute(Procedure::Replace { lost, new }, client, patience)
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
        execute(Procedure::Join(ReplicaId(self.new)), client, patience)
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
        let (member, is_forced) = (ReplicaId(self.member), self.force);
        execute(Procedure::Leave { member, is_forced }, client, patience)
    }
}

fn execute(procedure: Procedure, client: &mut Client, patience: Duration) -> Result<(), Problem> {
    let is_leaving = matches!(procedure, Procedure::Leave { .. });
    let advice = if is_leaving { ": its node can be stopped" } else { "" };
    let mut tell = |step: &Operation| {
        if let Operation::AddReplica(new) = step {
            println!("replica {} decides from now on", new.0);
        } else if let Operation::RemoveReplica(member) = step {
            println!("replica {} decides no more{advice}", member.0);
        }
    };
    procedure.execute(client, Instant::now() + patience, &mut tell).map_err(Problem::No)
}
