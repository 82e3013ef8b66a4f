//! Runs single-leader replication on a node.

mod plausible;

use std::time::Duration;

use holdfast_models::protocol::Kinds;
use holdfast_models::single_leader::{
    AckRule, Controller, FIRST_EPOCH, FIRST_LEADER, Message, Monitor, Participant, Persistence,
    PersistentState, Replica, Role, SingleLeader, Timer,
};
use holdfast_models::vocabulary::{
    Author, ClientId, Refusal, ReplicaId, ReplicaSet, Request, RequestId, StateMachine, Timestamp,
};

pub(super) use plausible::LONGEST_LOG;
use plausible::{is_plausible, names_possible_members};

use super::guarantee::guaranteed_followers;
use super::{
    Backlog, Carried, Contents, Coordination, Facts, Hosted, LogFacts, Need, Observation, Pace,
    Service, Snapshot, UpdateOrder,
};
use crate::config::{Patience, Timers};

/// Ten years, for a timer that only a stopping node fires.
const NEVER: Duration = Duration::from_secs(10 * 365 * 24 * 60 * 60);

impl Hosted for SingleLeader {
    type Observer = ();

    const KINDS: &'static [&'static str] = Message::LABELS;

    const TRANSACTS: bool = true;

    const UPDATE_ORDER: UpdateOrder = UpdateOrder::Logged;

    const EXPIRES: bool = true;

    fn lacks(&self) -> &'static [Need] {
        &[Need::Sets, Need::Calls]
    }

    /// Only a leader accepts updates.
    fn follows(participant: &Participant, earlier: Author) -> bool {
        let Participant::Replica(replica) = participant else { return true };
        let Role::Leader(leader) = &replica.role else { return true };
        leader.tip.answered(earlier.client).is_some_and(|last| last.request >= earlier.request)
    }

    fn backlog(&self, me: ReplicaId, participant: &Participant) -> Option<Backlog> {
        let Participant::Replica(replica) = participant else { return None };
        let Role::Leader(leader) = &replica.role else { return None };
        (guaranteed_followers(self, replica.members) == 0).then_some(())?;
        let followers = replica.members.difference(self.without_data()).without(me).iter();
        let confirmed = followers.map(|id| (id, leader.matched(id).0)).collect();
        Some(Backlog { last: replica.durable.log.last_position().0, confirmed })
    }

    fn used_numbers(persistent: &Self::Durable, me: ReplicaId) -> Option<u64> {
        let durable = persistent.durable()?;
        let epoch =
            if durable.vote.is_some() { durable.epoch } else { durable.log.last_id().epoch };
        // The first epoch has no election, so only its leader can use it twice.
        Some(if epoch == FIRST_EPOCH && me != FIRST_LEADER { 0 } else { epoch.0 })
    }

    fn kind(message: &Message) -> usize {
        message.number()
    }

    fn at_pace(self, pace: Pace) -> Self {
        match pace {
            Pace::Usual => self,
            Pace::Patient => self.keeping_entries(),
            Pace::Mark => self.marking(),
            Pace::Compact => self.compacting(),
        }
    }

    fn durable(&self, participant: &Participant) -> Option<PersistentState> {
        let Participant::Replica(replica) = participant else { return None };
        let durable = match self.persistence {
            Persistence::BeforeAck
            | Persistence::WhileSending
            | Persistence::InParallel
            | Persistence::Lazy => replica.durable.clone(),
            Persistence::EpochOnly | Persistence::LogOnly | Persistence::Nothing => return None,
        };
        Some(match replica.recovering {
            Some(nonce) => PersistentState::Recovering { durable, nonce },
            None => PersistentState::Replica(durable),
        })
    }

    fn reads_may_lag(&self) -> bool {
        self.reads_anywhere()
    }

    fn trusts_every_disk(&self) -> bool {
        !self.recovers()
    }

    fn is_recovering(participant: &Participant) -> bool {
        matches!(participant, Participant::Replica(replica) if replica.recovering.is_some())
    }

    fn syncs_at_once(&self) -> bool {
        self.sends_first()
    }

    fn has_mark(participant: &Participant) -> bool {
        match participant {
            Participant::Replica(replica) => replica.compacts_to.is_some(),
            Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_) => false,
        }
    }

    fn lagging(participant: &Participant) -> Vec<ReplicaId> {
        let Participant::Replica(replica) = participant else { return Vec::new() };
        let (Role::Leader(leader), Some(store)) = (&replica.role, &replica.compacts_to) else {
            return Vec::new();
        };
        let mark = store.applied.position;
        let lagging = leader.followers.iter().filter(|(_, of)| of.matched.max(of.held) < mark);
        lagging.map(|(id, _)| *id).collect()
    }

    fn last_request(participant: &Participant, client: ClientId) -> Option<RequestId> {
        let Participant::Replica(replica) = participant else { return None };
        replica.exposed.answered(client).map(|last| last.request)
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match timer {
            Timer::Heartbeat => Patience::exactly(timers.heartbeat),
            Timer::Suspect => {
                Patience { at_least: timers.suspect, at_most: timers.suspect_at_most }
            }
            Timer::Decide => Patience::exactly(timers.decide),
            Timer::AckTimeout => Patience::exactly(timers.ack_timeout),
            // A leader gives up no earlier than a follower would suspect it.
            Timer::CheckQuorum => Patience::exactly(timers.suspect_at_most),
            Timer::HandOver(_) => Patience::exactly(NEVER),
            // A request may come at any point of a round, so a learner has half of this on average.
            Timer::CatchUp => Patience::exactly(timers.suspect_at_most),
            Timer::Evict(_) => Patience::exactly(timers.evict),
            // Randomised, so that the controller does not appoint several replicas at once.
            Timer::Appoint(_) => Patience { at_least: timers.appoint, at_most: timers.appoint * 2 },
        }
    }

    /// The follower with the longest log is ready first.
    fn farewell(&self, participant: &Participant) -> Option<Timer> {
        let Participant::Replica(replica) = participant else { return None };
        let Role::Leader(leader) = &replica.role else { return None };
        let others = replica.members.difference(self.without_data()).iter();
        let others = others.filter(|id| leader.followers.contains_key(id));
        let successor = others.max_by_key(|id| leader.matched(*id))?;
        self.hands_over().then_some(Timer::HandOver(successor))
    }

    /// A message from the leader restarts the election timeout; a message to a follower postpones
    /// the next heartbeat.
    fn is_put_off(&self, _: Timer) -> bool {
        true
    }

    fn is_bulky(message: &Message) -> bool {
        matches!(message, Message::Snapshot { .. })
    }

    fn snapshot_in(message: &mut Message) -> Option<Snapshot<'_>> {
        let Message::Snapshot { snapshot, entries, .. } = message else { return None };
        Some((snapshot, entries))
    }

    /// A follower would reject an `Append` that overtakes the entries before it.
    fn is_control(message: &Message) -> bool {
        !matches!(message, Message::Append { .. } | Message::Snapshot { .. })
    }

    fn sign_of_life(message: &Message) -> Option<Message> {
        message.heartbeat()
    }

    fn carried(message: &Message) -> Option<Carried> {
        let Message::Append { epoch, previous, entries, commit: _, .. } = message else {
            return None;
        };
        Some(Carried { epoch: *epoch, first: previous.position.next(), count: entries.len() })
    }

    fn leave_out(message: &mut Message, count: usize) {
        message.leave_out(count);
    }

    fn split(message: &mut Message) -> Option<Message> {
        message.split()
    }

    fn is_refusal(message: &Message) -> bool {
        matches!(message, Message::NotAppended { .. })
    }

    /// Where clients are answered before replication, each message would carry little more than its
    /// header.
    fn may_linger(&self, message: &Message) -> bool {
        match message {
            Message::Append { .. } | Message::Appended { .. } => self.ack == AckRule::Asynchronous,
            Message::NotAppended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::Remind { .. }
            | Message::Readmit { .. }
            | Message::NewerEpoch { .. }
            | Message::Snapshot { .. }
            | Message::RequestVote { .. }
            | Message::Vote { .. }
            | Message::PreVote { .. }
            | Message::PreVoted { .. }
            | Message::TakeOver { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. }
            | Message::Propose { .. }
            | Message::Register { .. }
            | Message::Announce(_) => false,
        }
    }

    fn coalesce(&self, earlier: &mut Message, later: Message, room: usize) -> Option<Message> {
        // Consecutive equal rejections ask for the same entries: one is enough.
        if Self::is_refusal(earlier) && *earlier == later {
            return None;
        }
        self.with_long_batches().coalesce(earlier, later, room)
    }

    fn is_plausible(&self, message: &Message) -> bool {
        is_plausible(message)
    }

    fn service(&self) -> Service {
        let guaranteed_followers = guaranteed_followers(self, self.members);
        Service {
            coordination: Coordination::Leader,
            guaranteed_followers,
            reads_compete: false,
            reports_aborts: false,
        }
    }

    fn can_serve(&self, participant: &Participant, heard: ReplicaSet) -> bool {
        match participant {
            Participant::Replica(replica) => self.can_serve(replica, heard),
            Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_) => true,
        }
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        let is_plausible = names_possible_members(&request.operation);
        if is_plausible && self.supports(request) { Ok(()) } else { Err(Refusal::Unsupported) }
    }

    fn observe(&self, participant: &Participant, (): &mut ()) -> Observation {
        match participant {
            // Such a witness gets no entries, so it would never learn that it has joined.
            Participant::Witness(replica) if !self.without_data().is_subset(self.members) => {
                observe(self, replica, ReplicaSet::EMPTY)
            }
            Participant::Replica(replica) | Participant::Witness(replica) => {
                observe(self, replica, replica.members)
            }
            Participant::Monitor(Monitor { seen: registry })
            | Participant::Controller(Controller { registry }) => {
                let (leader, epoch) = (registry.leader, registry.epoch);
                let facts = LogFacts { leader, epoch, ..LogFacts::default() };
                Observation { role: "controller", facts: Facts::Log(facts) }
            }
        }
    }

    fn contents(participant: &Participant) -> Contents {
        Contents::Log(match participant {
            Participant::Replica(replica) | Participant::Witness(replica) => {
                replica.exposed.clone()
            }
            Participant::Controller(_) | Participant::Monitor(_) => StateMachine::default(),
        })
    }

    fn contents_at(&self, participant: &Participant, now: Timestamp) -> Contents {
        // Other participants keep no data, and their empty store would be a wrong answer.
        let Participant::Replica(replica) = participant else { return Contents::Own };
        Contents::Log(replica.exposed.showing(self.clocks(replica, now)))
    }
}

fn observe(policy: &SingleLeader, replica: &Replica, members: ReplicaSet) -> Observation {
    let (role, matched) = match &replica.role {
        Role::Follower => ("follower", Vec::new()),
        Role::Candidate(_) => ("candidate", Vec::new()),
        Role::Leader(leader) => {
            let followers = leader.followers.iter();
            ("leader", followers.map(|(id, progress)| (*id, progress.matched)).collect())
        }
    };
    let facts = LogFacts {
        leader: replica.leader,
        epoch: replica.durable.epoch,
        last: replica.durable.log.last_position(),
        committed: replica.commit_position,
        applied: replica.exposed.applied.position,
        matched,
        members: members.iter().collect(),
        holders: members.difference(policy.without_data()),
        guaranteed_followers: guaranteed_followers(policy, members),
        in_recovery: replica.recovering.is_some(),
    };
    Observation { role, facts: Facts::Log(facts) }
}

#[cfg(test)]
mod tests;
