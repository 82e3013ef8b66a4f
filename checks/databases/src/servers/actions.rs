//! Translates the steps of a trace into actions on real servers (`ServerAction` in the code), such
//! as sending a command or killing a process.

use holdfast_cluster::{Act, Crash};
use holdfast_contract::vocabulary::{ClientId, Operation};

/// A step on real servers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ServerAction {
    /// A client sends a command, and does not wait yet.
    Ask { client: ClientId, at: usize, operation: Operation },
    /// A client waits for its answer.
    Hear { client: ClientId },
    /// A follower receives all that the leader has.
    Replicate { to: usize },
    /// The process of a server is killed.
    Kill(usize),
    /// A server starts again.
    Start(usize),
    /// A server does not hear from the others any more, nor they from it.
    CutOff(usize),
    /// A leader answers although its followers do not.
    StopWaiting(usize),
    /// A follower becomes the leader. The old one is killed, unless a client asks it again.
    Promote { follower: usize, old: Option<usize> },
}

impl ServerAction {
    /// Translates the step's replica numbers into server numbers with `server`.
    pub(super) fn played(&self, server: impl Fn(usize) -> usize) -> Self {
        let mut deed = self.clone();
        match &mut deed {
            Self::Ask { at: id, .. }
            | Self::Replicate { to: id }
            | Self::Kill(id)
            | Self::Start(id)
            | Self::CutOff(id)
            | Self::StopWaiting(id)
            | Self::Promote { follower: id, old: None } => *id = server(*id),
            Self::Promote { follower, old: Some(old) } => {
                (*follower, *old) = (server(*follower), server(*old));
            }
            Self::Hear { .. } => {}
        }
        deed
    }
}

/// Converts a single-leader trace into steps on real servers. Also returns the final leader.
///
/// # Errors
/// With the reason why servers cannot repeat the trace.
pub(super) fn deeds(acts: &[Act]) -> Result<(Vec<ServerAction>, usize), String> {
    if let Some(operation) = acts.iter().find_map(unusual) {
        return Err(format!("a client asks to {operation}"));
    }
    let (mut deeds, mut leader, mut down) = (Vec::new(), 0, None);
    // The old leader has time to answer until something depends on the new one.
    let mut promotion = None;
    for (index, act) in acts.iter().enumerate() {
        if !matches!(act, Act::Message { .. } | Act::Reply { .. }) {
            deeds.extend(promotion.take());
        }
        match act {
            Act::Request { client, at, operation, .. } => {
                deeds.push(ServerAction::Ask {
                    client: *client,
                    at: usize::from(at.0),
                    operation: operation.clone(),
                });
            }
            Act::Reply { client, .. } => deeds.push(ServerAction::Hear { client: *client }),
            // Only the first leader has followers on servers: a later one has to be told of them.
            Act::Message { from, to, .. }
                if from.0 == 0
                    && (leader == 0 || is_left(promotion.as_ref(), usize::from(to.0))) =>
            {
                deeds.push(ServerAction::Replicate { to: usize::from(to.0) });
            }
            Act::Timer { replica, timer } => {
                let replica = appointed(timer).unwrap_or(usize::from(replica.0));
                match timer.split('(').next().unwrap_or_default() {
                    "Suspect" | "Appoint" if replica != leader => {
                        let is_asked = |act: &Act| matches!(act, Act::Request { at, .. } if usize::from(at.0) == leader);
                        let is_used = acts[index..].iter().any(is_asked) || down == Some(leader);
                        let old = (!is_used).then_some(leader);
                        promotion = Some(ServerAction::Promote { follower: replica, old });
                        leader = replica;
                    }
                    "AckTimeout" => deeds.push(ServerAction::StopWaiting(replica)),
                    "Suspect" | "Heartbeat" | "Decide" => {}
                    other => return Err(format!("{other} takes a tool that watches the servers")),
                }
            }
            Act::Crash { replica, crash: Crash::Clean | Crash::Permanent, .. } => {
                down = Some(usize::from(replica.0));
                deeds.push(ServerAction::Kill(usize::from(replica.0)));
            }
            Act::Crash { .. } => {
                return Err("a machine loses power, and a process that is killed does not lose \
                            what the operating system has"
                    .to_owned());
            }
            Act::Restart(replica) => {
                down = None;
                deeds.push(ServerAction::Start(usize::from(replica.0)));
            }
            Act::Retry(_) => return Err("a client sends its request again".to_owned()),
            // Votes and acknowledgements travel with the servers' own connections.
            Act::Message { .. } | Act::GiveUp(_) | Act::Tick | Act::Aside => {}
        }
    }
    deeds.extend(promotion);
    deeds.dedup();
    Ok((deeds, leader))
}

/// An operation that not every database has a command for.
fn unusual(act: &Act) -> Option<&Operation> {
    let Act::Request { operation, .. } = act else { return None };
    let is_usual = matches!(operation, Operation::Read { .. } | Operation::Write { .. });
    (!is_usual).then_some(operation)
}

/// The replica that a controller makes the leader when `timer` fires.
fn appointed(timer: &str) -> Option<usize> {
    timer.strip_prefix("Appoint(ReplicaId(")?.trim_end_matches(')').parse().ok()
}

/// Whether a follower still follows the first leader, although another one is to be promoted.
fn is_left(promotion: Option<&ServerAction>, follower: usize) -> bool {
    matches!(promotion, Some(ServerAction::Promote { follower: next, old: Some(0) }) if *next != follower)
}

/// Adapts the steps to servers that replicate to a majority on their own, by partitioning one
/// server instead of delaying single messages. That server is the leader if the trace elects
/// another, and otherwise a follower that a client contacts.
pub(super) fn with_partition(deeds: Vec<ServerAction>) -> Vec<ServerAction> {
    let is_elected = |deed: &ServerAction| matches!(deed, ServerAction::Promote { .. });
    let asked = deeds.iter().find_map(|deed| match deed {
        ServerAction::Ask { at, .. } if *at != 0 => Some(*at),
        _ => None,
    });
    let alone = if deeds.iter().any(is_elected) { Some(0) } else { asked };
    // What the others have of the leader, they have before it is cut off.
    let known = deeds.iter().rposition(|deed| matches!(deed, ServerAction::Replicate { .. }));
    let known = known.filter(|_| alone == Some(0)).map_or(0, |last| last + 1);
    let (before, after) = deeds.split_at(known);
    let cut = alone.map(ServerAction::CutOff);
    let all = before.iter().cloned().chain(cut).chain(after.iter().cloned());
    let all = all.filter(|deed| !matches!(deed, ServerAction::Replicate { .. }));
    all.map(|deed| match deed {
        ServerAction::Promote { follower, .. } => ServerAction::Promote { follower, old: None },
        deed => deed,
    })
    .collect()
}

#[cfg(test)]
mod tests {
    use holdfast_contract::vocabulary::{Key, ReplicaId};

    use super::*;

    fn read(at: usize) -> ServerAction {
        ServerAction::Ask {
            client: ClientId(0),
            at,
            operation: Operation::Read { key: Key::from("x") },
        }
    }

    #[test]
    fn a_leader_that_others_replace_is_cut_off_after_they_have_heard_from_it() {
        let promote = |old| ServerAction::Promote { follower: 2, old };
        let deeds =
            vec![read(0), ServerAction::Replicate { to: 1 }, read(0), promote(Some(0)), read(2)];
        let expected = vec![read(0), ServerAction::CutOff(0), read(0), promote(None), read(2)];
        assert_eq!(with_partition(deeds), expected);
    }

    #[test]
    fn a_leader_answers_before_another_one_replaces_it() {
        let message = Act::Message { from: ReplicaId(0), to: ReplicaId(2), sent_after: 0 };
        let acts = [Act::Timer { replica: ReplicaId(1), timer: "Suspect".to_owned() }, message];
        let promote = ServerAction::Promote { follower: 1, old: Some(0) };
        assert_eq!(deeds(&acts), Ok((vec![ServerAction::Replicate { to: 2 }, promote], 1)));
    }

    #[test]
    fn a_controller_appoints_the_next_leader() {
        let timer = "Appoint(ReplicaId(1))".to_owned();
        let acts = [Act::Timer { replica: ReplicaId(3), timer }];
        let promote = ServerAction::Promote { follower: 1, old: Some(0) };
        assert_eq!(deeds(&acts), Ok((vec![promote], 1)));
    }

    #[test]
    fn a_follower_that_is_asked_is_cut_off_from_the_start() {
        let deeds = vec![read(0), ServerAction::Replicate { to: 1 }, read(1)];
        assert_eq!(with_partition(deeds), vec![ServerAction::CutOff(1), read(0), read(1)]);
    }
}
