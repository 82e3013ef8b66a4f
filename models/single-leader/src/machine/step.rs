//! The entry points of the state machine. They start a participant, and pass each input to its
//! handler.

use super::state::{Controller, Durable, Replica, Role};
use super::step_context::StepContext;
use crate::{
    Message, Monitor, Participant, PersistentState, Registry, Safeguard, SingleLeader, Timer,
};
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose, Readings};
#[cfg(feature = "model-checking")]
use holdfast_contract::renaming::Renamer;
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Request, Timestamp};

impl Protocol for SingleLeader {
    type Replica = Participant;
    type Durable = PersistentState;
    type Message = Message;
    type Timer = Timer;

    #[cfg(feature = "model-checking")]
    const RENAMER: Option<Renamer<Self>> = Some(Renamer::of_each());

    fn replicas(&self) -> u8 {
        self.replicas + self.controller().is_some() as u8 + self.second_monitor().is_some() as u8
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {
            Timer::Heartbeat | Timer::CatchUp => Purpose::Progress,
            Timer::Suspect
            | Timer::Decide
            | Timer::AckTimeout
            | Timer::Evict(_)
            | Timer::Appoint(_)
            | Timer::CheckQuorum
            | Timer::HandOver(_) => Purpose::Suspicion,
        }
    }

    fn start(
        &self,
        me: ReplicaId,
        persistent: Option<&PersistentState>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Participant {
        if self.controller() == Some(me) {
            let registry = match persistent {
                Some(PersistentState::Controller(registry)) => registry.clone(),
                Some(PersistentState::Replica(_) | PersistentState::Recovering { .. }) | None => {
                    Registry::first(self)
                }
            };
            let controller = Controller { registry };
            controller.start(self, effects);
            return Participant::Controller(controller);
        }
        if self.second_monitor() == Some(me) {
            return Participant::Monitor(Monitor::start(self, effects));
        }
        let durable = persistent.and_then(PersistentState::durable);
        let durable = durable.cloned().unwrap_or_else(|| Durable::first(self));
        let mut replica = Replica::from_durable(durable, now);
        replica.recovering = persistent.and_then(PersistentState::recovering);
        let mut step = StepContext::new(self, me, now, &mut replica, effects);
        step.skip_impossible_recovery();
        match persistent {
            None => step.start_first(),
            Some(_) => step.start_again(),
        }
        step.follow_cluster_time();
        if self.without_data().contains(me) {
            return Participant::Witness(Box::new(replica));
        }
        Participant::Replica(Box::new(replica))
    }

    fn doubting(
        &self,
        durable: &PersistentState,
        is_short: bool,
        nonce: u64,
    ) -> Option<PersistentState> {
        self.begin_recovery(durable, is_short, nonce)
    }

    fn synced(&self, durable: &PersistentState) -> Option<Message> {
        self.own_acknowledgement(durable)
    }

    #[cfg(feature = "model-checking")]
    fn half_saved(
        &self,
        earlier: &PersistentState,
        later: &PersistentState,
    ) -> Option<PersistentState> {
        super::recovery::half_saved::half_saved(self, earlier, later)
    }

    fn is_obsolete(&self, message: &Message, from: ReplicaId, receiver: &Participant) -> bool {
        super::obsolete::is_obsolete(self, message, from, receiver)
    }

    fn step(
        &self,
        me: ReplicaId,
        participant: &mut Participant,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        self.step_at(me, participant, Readings::new(now, 0), input, effects);
    }

    fn step_at(
        &self,
        me: ReplicaId,
        participant: &mut Participant,
        readings: Readings,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        if matches!(input, Input::Message { from, .. } if from.0 >= self.replicas()) {
            // ignored: the message is from an id that is not in the cluster.
            return;
        }
        match participant {
            Participant::Controller(controller) => controller.step(self, input, effects),
            Participant::Monitor(monitor) => monitor.step(self, input, effects),
            Participant::Replica(replica) | Participant::Witness(replica) => {
                StepContext { policy: self, me, now: readings, replica, effects, leader: () }
                    .step(input);
            }
        }
    }
}

impl StepContext<'_> {
    fn step(&mut self, input: Input<SingleLeader>) {
        match input {
            Input::Request { from, request } => self.on_request(from, request),
            Input::Message { from, message } => {
                if self.policy.failover().admit(self, from, &message) {
                    self.on_message(from, message);
                }
            }

            Input::Timeout(timer) => self.on_timeout(timer),
        }
        self.follow_cluster_time();
    }

    fn on_request(&mut self, client: ClientId, request: Request) {
        match self.replica.role {
            Role::Leader(_) => self.as_leader(|step| step.on_request(client, request)),
            Role::Follower | Role::Candidate(_) if request.operation.is_update() => {
                self.redirect(client, request.id);
            }
            Role::Follower | Role::Candidate(_) => self.on_read(client, &request),
        }
    }

    fn on_message(&mut self, from: ReplicaId, message: Message) {
        let failover = self.policy.failover();
        match message {
            Message::Append { epoch, previous, entries, commit, incarnation: _ } => {
                self.on_append(from, epoch, previous, entries, commit);
            }
            Message::Appended { epoch, position, .. } if from == self.me => {
                self.as_leader(|step| step.on_synced(epoch, position));
            }
            Message::Appended { epoch, position, incarnation } => {
                self.on_answer(from, epoch, |step| step.on_appended(from, position, incarnation));
            }
            Message::Remind { epoch, position, incarnation } => {
                self.on_reminder(epoch, position, incarnation);
            }
            Message::Readmit { epoch, position, incarnation } => {
                self.on_readmit(from, epoch, position, incarnation);
            }
            Message::AppendedInDoubt { epoch, position, incarnation, nonce } => {
                if self.observe_epoch(epoch) {
                    self.as_leader(|step| {
                        step.on_appended_in_doubt(from, position, incarnation, nonce);
                    });
                }
            }
            Message::NotAppended { epoch, resume, incarnation } => {
                self.on_answer(from, epoch, |step| step.on_not_appended(from, resume, incarnation));
            }
            Message::Snapshot { epoch, snapshot, entries, commit, incarnation: _ } => {
                self.on_snapshot(from, epoch, snapshot, entries, commit);
            }
            Message::RequestVote { epoch, last, incarnation } => {
                failover.on_request_vote(self, from, (epoch, incarnation), last);
            }
            // ignored: the vote is for an election that this replica started before it lost data.
            Message::Vote { incarnation, .. }
                if incarnation != self.replica.durable.incarnation
                    && self.policy.has(Safeguard::LostVotesUncounted) => {}
            Message::Vote { epoch, granted, .. } => failover.on_vote(self, from, epoch, granted),
            Message::NewerEpoch { epoch } => failover.on_newer_epoch(self, from, epoch),
            // ignored: only Raft has pre-votes and leadership transfer.
            Message::PreVote { .. } | Message::TakeOver { .. }
                if !self.policy.elects_by_majority() => {}
            Message::PreVote { epoch, last } => self.on_pre_vote(from, epoch, last),
            Message::PreVoted { epoch } => self.on_pre_voted(from, epoch),
            Message::TakeOver { epoch, last } => self.on_take_over(epoch, last),
            Message::Confirm { epoch, round, asked_at } => {
                self.on_confirm(from, epoch, round, asked_at);
            }
            Message::Confirmed { epoch, round, asked_at } => {
                self.on_answer(from, epoch, |step| step.on_confirmed(from, round, asked_at));
            }
            Message::Announce(registry) => self.on_announce(&registry),
            // ignored: these messages are for the controller.
            Message::Propose { .. } | Message::Register { .. } => {}
        }
    }

    fn on_timeout(&mut self, timer: Timer) {
        match timer {
            Timer::Heartbeat => self.as_leader(|step| step.on_heartbeat()),
            Timer::Suspect => self.policy.failover().on_suspect(self),
            Timer::Decide => self.policy.failover().on_decide(self),
            Timer::AckTimeout => self.as_leader(|step| step.on_ack_timeout()),
            Timer::Evict(follower) => self.as_leader(|step| step.on_evict(follower)),
            Timer::CheckQuorum => self.as_leader(|step| step.on_check_quorum()),
            Timer::HandOver(successor) => self.as_leader(|step| step.on_hand_over(successor)),
            Timer::CatchUp => self.as_leader(|step| step.on_catch_up()),
            // ignored: this timer is for the controller.
            Timer::Appoint(_) => {}
        }
    }
}
