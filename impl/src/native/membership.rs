//! The client side of membership changes: the procedures behind `kv join`, `kv leave` and
//! `kv replace`.
//!
//! `kv replace` adds the new replica before it removes the lost one, so that a failed join changes
//! nothing. This has a price in a cluster of three: if the new replica is also lost between the two
//! steps, the remaining members have no majority.

use std::time::{Duration, Instant};

use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::single_leader::{Election, FIRST_LEADER};
use holdfast_models::vocabulary::{
    Context, Key, Operation, Outcome, Refusal, ReplicaId, Reply, RequestOptions,
};

use super::Client;
use super::turn::Turn;
use crate::config::{Chosen, Cluster, ProtocolSettings};

/// The time limit for one replica's answer.
const PATIENCE: Duration = Duration::from_secs(1);

/// The initial timeout for a replica that may have left long ago. It doubles if no replica answers.
const FIRST_PROBE: Duration = Duration::from_millis(100);

/// The pause after a temporary refusal.
const PAUSE: Duration = Duration::from_millis(100);

/// The number of refusals in a row after which too few replicas are taken to be available. One may
/// be due to timing.
const UNAVAILABLE: u32 = 10;

/// The connection through which a procedure reaches a cluster: a [`Client`], or a simulation.
pub trait Operator {
    /// The number of replicas in the cluster file.
    fn replicas(&self) -> u8;

    /// Sends a request to one replica, once. Returns its answer, if that arrives within `patience`.
    fn ask(
        &mut self,
        whom: ReplicaId,
        asked: (&Operation, &RequestOptions),
        patience: Duration,
    ) -> Option<Reply>;

    /// The present time.
    fn now(&self) -> Instant;

    /// Lets time pass.
    fn pause(&mut self, duration: Duration);
}

/// A membership change. Each procedure is safe to repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Procedure {
    /// A new replica copies the data, and becomes a member.
    Join(ReplicaId),
    /// A member leaves.
    Leave {
        /// The member to remove.
        member: ReplicaId,
        /// Whether to remove the member even if no majority of the remaining members answers.
        is_forced: bool,
    },
    /// A new replica joins, and then a member leaves. So the cluster never has fewer live members
    /// than before. If the member is down and the addition cannot commit without it, as with
    /// `ack = "all"`, the member leaves first.
    Replace {
        /// The member to replace.
        lost: ReplicaId,
        /// The new replica.
        new: ReplicaId,
    },
}

impl Procedure {
    /// Refuses a replacement if the cluster file shows that the old replica cannot be removed, or
    /// that the other one is not new. Call it before [`Self::execute`], which would add the new
    /// replica first and fail only afterwards.
    ///
    /// # Errors
    /// With the reason in words.
    pub fn check(self, cluster: &Cluster) -> Result<(), String> {
        let Self::Replace { lost, new } = self else { return Ok(()) };
        let first_members = cluster.protocol.first_members(cluster.members.len() as u8);
        let reason = if cluster.member(lost).is_none() {
            "the cluster file does not list it"
        } else if has_fixed_leader(&cluster.protocol) && lost == FIRST_LEADER {
            "it is the leader, and with `election = \"never\"` no other replica can take over"
        } else if matches!(cluster.protocol, ProtocolSettings::SingleLeader(_))
            && first_members.contains(new)
        {
            &format!(
                "{new} is not new: by the cluster file, it is one of the first `members`. To add or remove a single member, use `kv join` or \
                 `kv leave`"
            )
        } else {
            return Ok(());
        };
        Err(format!(
            "refused: replica {} cannot be replaced, because {reason}. Nothing was changed",
            lost.0
        ))
    }

    /// Makes the change, and gives each of its steps to `done` once it is committed.
    ///
    /// # Errors
    /// With the reason in words, if it is refused for good or `deadline` passes.
    pub fn execute(
        self,
        operator: &mut dyn Operator,
        deadline: Instant,
        done: &mut dyn FnMut(&Operation),
    ) -> Result<(), String> {
        if let Self::Replace { new, .. } = self
            && !runs(operator, new, deadline)
        {
            return Err(format!(
                "replica {} does not answer, so nothing was changed. Start its node, and repeat the command",
                new.0
            ));
        }
        let usual = RequestOptions::knowing(Context::default());
        let mut step = |operation: Operation, terms: &RequestOptions, gives_way: GivesWay<'_>| {
            let ending = change(operator, (&operation, terms), deadline, gives_way)?;
            if ending == Ending::Done {
                done(&operation);
            }
            Ok(ending)
        };
        let never = &|_: &mut dyn Operator| false;
        let ending: Result<_, String> = match self {
            Self::Join(new) => step(Operation::AddReplica(new), &usual, never),
            Self::Leave { member, is_forced } => {
                let terms = RequestOptions { forced: is_forced, ..usual };
                step(Operation::RemoveReplica(member), &terms, never)
            }
            Self::Replace { lost, new } => {
                let is_lost_needed = |operator: &mut dyn Operator| {
                    !answers(operator, lost) && answers(operator, new)
                };
                let addition = step(Operation::AddReplica(new), &usual, &is_lost_needed)?;
                // The addition has shown that enough members answer without a silent one.
                let is_gone =
                    |it: &mut dyn Operator| addition == Ending::Done && !answers(it, lost);
                let removal = match step(Operation::RemoveReplica(lost), &usual, &is_gone)? {
                    Ending::Done => Ending::Done,
                    Ending::GaveWay => step(
                        Operation::RemoveReplica(lost),
                        &RequestOptions { forced: true, ..usual.clone() },
                        never,
                    )?,
                };
                match addition {
                    Ending::Done => Ok(removal),
                    Ending::GaveWay => step(Operation::AddReplica(new), &usual, never),
                }
            }
        };
        ending.map(drop)
    }
}

fn has_fixed_leader(protocol: &ProtocolSettings) -> bool {
    match protocol {
        ProtocolSettings::SingleLeader(log)
        | ProtocolSettings::Certification(Certification { log, .. }) => {
            log.election == Election::Never
        }
        ProtocolSettings::Leaderless(_)
        | ProtocolSettings::Convergent(_)
        | ProtocolSettings::HomeRegion(_)
        | ProtocolSettings::Locking(_) => false,
    }
}

/// Decides whether to put off a change that the leader keeps refusing because too few replicas
/// answer.
type GivesWay<'a> = &'a dyn Fn(&mut dyn Operator) -> bool;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    Done,
    GaveWay,
}

/// Whether a replica answers before the deadline. With `joining = "at-once"`, the leader would add
/// an unreachable replica, which stalls a cluster that has already lost a member.
fn runs(operator: &mut dyn Operator, replica: ReplicaId, deadline: Instant) -> bool {
    while operator.now() < deadline {
        if answers(operator, replica) {
            return true;
        }
    }
    false
}

fn answers(operator: &mut dyn Operator, replica: ReplicaId) -> bool {
    let (nothing, terms) =
        (Operation::Read { key: Key::from("") }, RequestOptions::knowing(Context::default()));
    operator.ask(replica, (&nothing, &terms), PATIENCE).is_some()
}

/// Sends a change to the leader until it is done. Repeating one changes nothing.
fn change(
    operator: &mut dyn Operator,
    (change, terms): (&Operation, &RequestOptions),
    deadline: Instant,
    gives_way: GivesWay<'_>,
) -> Result<Ending, String> {
    let mut whom = ReplicaId(0);
    let mut turn = Turn::after(whom, operator.replicas());
    let mut heard = "no replica answered".to_owned();
    let (mut silent, mut is_named, mut unavailable) = (0, false, 0);
    while operator.now() < deadline {
        let rounds = silent / u32::from(operator.replicas());
        let probe = FIRST_PROBE.saturating_mul(2_u32.saturating_pow(rounds)).min(PATIENCE);
        let patience = if is_named { PATIENCE } else { probe };
        let Some(reply) = operator.ask(whom, (change, terms), patience) else {
            (whom, silent, is_named) = (turn.pass_on(), silent + 1, false);
            continue;
        };
        heard = explained(change, &reply.outcome);
        is_named = true;
        let is_unavailable = reply.outcome == Outcome::Refused(Refusal::Unavailable);
        unavailable = if is_unavailable { unavailable + 1 } else { 0 };
        if unavailable >= UNAVAILABLE && gives_way(operator) {
            return Ok(Ending::GaveWay);
        }
        whom = match reply.outcome {
            Outcome::Done => return Ok(Ending::Done),
            Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) if leader != whom => {
                leader
            }
            Outcome::Refused(Refusal::NotLeader { .. }) => {
                is_named = false;
                turn.pass_on()
            }
            Outcome::Refused(Refusal::ChangeUnderWay | Refusal::Unavailable)
            | Outcome::Indeterminate => whom,
            other => return Err(other.to_string()),
        };
        operator.pause(PAUSE);
    }
    Err(format!(
        "the change was not confirmed before the deadline, and the command can safely be repeated: {heard}"
    ))
}

/// What an outcome means for a change, in words.
fn explained(change: &Operation, outcome: &Outcome) -> String {
    match (change, outcome) {
        // A leader has one refusal for both causes.
        (Operation::AddReplica(new), Outcome::Refused(Refusal::ChangeUnderWay)) => format!(
            "{new} has to run, and to catch up with the log first. If it has caught up, an earlier membership change is not \
             committed yet"
        ),
        (Operation::AddReplica(new), Outcome::Refused(Refusal::Unavailable)) => format!(
            "{outcome}. After adding {new}, too few members would be answering to commit a write: remove a lost member first"
        ),
        (Operation::RemoveReplica(member), Outcome::Refused(Refusal::Unavailable)) => format!(
            "{outcome}. After removing {member}, too few members would be answering to commit a write. Or {member} has not \
             followed this leader, and may still be serving. Remove a lost member first, or see `kv leave --force`"
        ),
        _ => outcome.to_string(),
    }
}

impl Operator for Client {
    fn replicas(&self) -> u8 {
        Self::replicas(self)
    }

    fn ask(
        &mut self,
        whom: ReplicaId,
        (operation, terms): (&Operation, &RequestOptions),
        patience: Duration,
    ) -> Option<Reply> {
        self.ask_once_on(terms.clone(), whom, operation.clone(), patience).ok()
    }

    fn now(&self) -> Instant {
        Instant::now()
    }

    fn pause(&mut self, duration: Duration) {
        std::thread::sleep(duration);
    }
}
