//! Converts the state of a participant into structured data, for tables and diagrams.

use crate::{
    AckRule, Durable, Participant, PersistentState, Registry, Replica, Role, SingleLeader,
};
use holdfast_cluster::{Description, Item};
use holdfast_contract::vocabulary::{Command, Epoch, LogEntry, LogId, LogPosition, Operation};

pub(super) fn participant(policy: &SingleLeader, participant: &Participant) -> Description {
    match participant {
        Participant::Replica(running) | Participant::Witness(running) => replica(policy, running),
        Participant::Controller(controller) => registry(&controller.registry),
        Participant::Monitor(monitor) => registry(&monitor.seen),
    }
}

pub(super) fn persistent(persistent: &PersistentState) -> Description {
    match persistent {
        PersistentState::Replica(durable) | PersistentState::Recovering { durable, .. } => {
            promises(durable).with_items("log", log(durable, LogPosition::ZERO))
        }
        PersistentState::Controller(kept) => registry(kept),
    }
}

fn replica(policy: &SingleLeader, replica: &Replica) -> Description {
    let recovering = if replica.recovering.is_some() { ", recovering" } else { "" };
    let waits_for_all = matches!(policy.ack, AckRule::All | AckRule::InSync { .. });
    let in_sync = match &replica.role {
        Role::Leader(leader) if waits_for_all => Some(leader.in_sync),
        Role::Leader(_) | Role::Follower | Role::Candidate(_) => None,
    };
    let applied = replica.exposed.applied.position;
    Description::default()
        .with("role", format!("{}{recovering}", role_name(&replica.role)))
        .and(promises(&replica.durable))
        .with_some("members", Some(replica.members).filter(|now| *now != policy.members))
        .with_some("in sync", in_sync)
        .with("commit index", replica.commit_position)
        .with_some("applied", Some(applied).filter(|applied| *applied != replica.commit_position))
        .with_items("log", log(&replica.durable, replica.commit_position))
}

fn promises(durable: &Durable) -> Description {
    Description::default()
        .with("epoch", durable.epoch.0)
        .with_some("voted for", durable.vote.map(|id| id.0))
}

fn registry(registry: &Registry) -> Description {
    let role = registry.leader.map_or("names no leader".to_owned(), |id| format!("names {id}"));
    Description::default()
        .with("role", role)
        .with("epoch", registry.epoch.0)
        .with("in sync", registry.in_sync)
        .with_some("eligible", Some(registry.eligible).filter(|eligible| !eligible.is_empty()))
}

/// The snapshot, if there is one, and the entries after it.
fn log(durable: &Durable, committed: LogPosition) -> impl Iterator<Item = Item> {
    let base = durable.log.base();
    let snapshot = Item::new(format!("snapshot to {}", base.position)).of_epoch(base.epoch.0);
    let entries = items(base.epoch, durable.log.iter().map(|(_, entry)| entry));
    let entries = entries.zip(base.position.0 + 1..);
    let entries = entries.map(move |(item, position)| item.tentative(position > committed.0));
    (base.position > LogPosition::ZERO).then_some(snapshot).into_iter().chain(entries)
}

/// The entries after one of `epoch`.
pub(super) fn items<'a>(
    epoch: Epoch,
    entries: impl Iterator<Item = &'a LogEntry>,
) -> impl Iterator<Item = Item> {
    entries.scan(epoch, |before, entry| {
        let is_first = std::mem::replace(before, entry.epoch) != entry.epoch;
        let text = match &entry.command {
            Command::NewEpoch if !is_first => "members have changed".to_owned(),
            command => content(command),
        };
        Some(Item::new(text).of_epoch(entry.epoch.0))
    })
}

pub(super) fn content(command: &Command) -> String {
    match command {
        Command::NewEpoch => "no-op".to_owned(),
        Command::Update { client, operation, .. } => match (client.replica(), operation) {
            (Some(replica), _) => format!("{replica} has returned"),
            (None, Operation::Write { key, value }) => format!("{key} = {value}"),
            (None, other) => other.to_string(),
        },
    }
}

/// An entry by its position and epoch.
pub(super) fn marked(log_id: LogId) -> String {
    if log_id.position == LogPosition::ZERO {
        "none".to_owned()
    } else {
        format!("{} · e{}", log_id.position, log_id.epoch.0)
    }
}

pub(super) const fn role_name(role: &Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::Candidate(_) => "candidate",
        Role::Leader(_) => "leader",
    }
}
