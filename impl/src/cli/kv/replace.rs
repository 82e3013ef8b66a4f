//! `kv replace`, `kv join` and `kv leave` change which replicas are members of a cluster.

use std::time::{Duration, Instant};

use clap::Args;
use holdfast_models::vocabulary::{Operation, Outcome, Refusal, ReplicaId, Reply, RequestOptions};

use super::Problem;
use crate::config::Cluster;
use crate::native::{Client, Operator, Procedure};

/// Options of `kv replace`.
#[derive(Args, Debug)]
pub(crate) struct Replace {
    /// The id of the lost replica. It must never run again.
    lost: u8,
    /// The id of its replacement. That replica must be listed in the cluster file, and running with
    /// a new data folder.
    new: u8,
}

impl Replace {
    pub(crate) fn execute(
        &self,
        file: Option<&Cluster>,
        client: &mut Client,
        patience: Duration,
    ) -> Result<(), Problem> {
        if self.lost == self.new {
            let problem = "the two ids must differ: a replica that has lost its disk must not come back under its id";
            return Err(Problem::Usage(problem.to_owned()));
        }
        let (lost, new) = (ReplicaId(self.lost), ReplicaId(self.new));
        let procedure = Procedure::Replace { lost, new };
        file.map_or(Ok(()), |cluster| procedure.check(cluster)).map_err(Problem::No)?;
        let mut watched = Watched { client, has_waited: false };
        execute(procedure, &mut watched, patience)?;
        if !watched.has_waited {
            eprintln!(
                "warning: {new} did not have to catch up. If it was a member before, the cluster now has one member fewer. \
                 `GET /state` lists the members"
            );
        }
        Ok(())
    }
}

/// A client that notes whether an addition had to wait. A leader does not say whether the replica
/// was a member already.
struct Watched<'a> {
    client: &'a mut dyn Operator,
    has_waited: bool,
}

impl Operator for Watched<'_> {
    fn replicas(&self) -> u8 {
        self.client.replicas()
    }

    fn ask(
        &mut self,
        whom: ReplicaId,
        asked: (&Operation, &RequestOptions),
        patience: Duration,
    ) -> Option<Reply> {
        let reply = self.client.ask(whom, asked, patience)?;
        self.has_waited |= matches!(
            (asked.0, &reply.outcome),
            (Operation::AddReplica(_), Outcome::Refused(Refusal::ChangeUnderWay))
        );
        Some(reply)
    }

    fn now(&self) -> Instant {
        self.client.now()
    }

    fn pause(&mut self, duration: Duration) {
        self.client.pause(duration);
    }
}

/// Options of `kv join`.
#[derive(Args, Debug)]
pub(crate) struct Join {
    /// The id of the new replica. It must be listed in the cluster file, and running.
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
    /// The id of the member to remove. Its node does not have to be running.
    member: u8,
    /// Removes the member even if no majority of the remaining members answers. Writes then stall
    /// until such a majority is back. Also removes a member that has never followed the leader.
    #[arg(long)]
    force: bool,
}

impl Leave {
    pub(crate) fn execute(&self, client: &mut Client, patience: Duration) -> Result<(), Problem> {
        let (member, is_forced) = (ReplicaId(self.member), self.force);
        execute(Procedure::Leave { member, is_forced }, client, patience)
    }
}

fn execute(
    procedure: Procedure,
    client: &mut dyn Operator,
    patience: Duration,
) -> Result<(), Problem> {
    let is_leaving = matches!(procedure, Procedure::Leave { .. });
    let advice = if is_leaving { ": its node can be stopped" } else { "" };
    let mut tell = |step: &Operation| {
        if let Operation::AddReplica(new) = step {
            println!("replica {} is now a voting member", new.0);
        } else if let Operation::RemoveReplica(member) = step {
            println!("replica {} is no longer a member{advice}", member.0);
        }
    };
    procedure.execute(client, Instant::now() + patience, &mut tell).map_err(Problem::No)
}
