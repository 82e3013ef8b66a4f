//! Updates at the leader: appending, acknowledging, exposing.

use super::leading::Leading;
use super::replayed::apply_to;
use super::turn::Turn;
use super::{
    Accepting, AckRule, AckTimeout, PendingUpdate, Replayed, Safeguard, Timer, Visibility,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    Answered, ClientId, Command, LogEntry, LogPosition, Operation, Outcome, Refusal, Reply,
    Request, RequestId, Terms, Token,
};

impl Leading<'_> {
    /// Handles a client's update: appends it, replicates it, and answers once the acknowledgement rule is
    /// satisfied.
    pub(super) fn on_update(&mut self, client: ClientId, request: Request) {
        let known = self.leader.tip.answered(client).filter(|last| last.request >= request.id);
        if let Some(last) = known
            && self.policy.has(Safeguard::DuplicatesRecognised)
        {
            return self.on_duplicate(client, request.id, last.clone());
        }
        if self.has_to_learn(&request.operation) {
            return self.refuse(client, request.id, Refusal::ChangeUnderWay);
        }
        if let Some(refusal) = self.refusal(&request.operation, &request.terms) {
            return self.refuse(client, request.id, refusal);
        }
        let command = Command::Update { client, request: request.id, operation: request.operation };
        let position = self.append(command);
        self.await_acknowledgement(PendingUpdate { position, client, request: request.id });
        // First, so that followers learn at once of updates that need no acknowledgement.
        self.acknowledge();
        self.replicate();
    }

    /// The log holds the request already: answer from the client table, now or when acknowledged.
    fn on_duplicate(&mut self, client: ClientId, request: RequestId, last: Answered) {
        if last.request > request {
            // ignored: the client has gone on since, so it has its answer.
            return;
        }
        let Answered { outcome, token, .. } = last;
        let awaits_end = self.awaits_end() && self.replica.durable.changes_members(token.0);
        if token.0 <= self.replica.commit_position && !awaits_end {
            self.reply(client, request, outcome, token);
        } else {
            self.await_acknowledgement(PendingUpdate { position: token.0, client, request });
        }
    }

    fn await_acknowledgement(&mut self, update: PendingUpdate) {
        let is_first = self.leader.pending.is_empty();
        let place = self.leader.pending.partition_point(|other| other.position <= update.position);
        // In the order of the log, equal ones are neighbours.
        let same = self.leader.pending[..place].iter().rev();
        if same.take_while(|other| other.position == update.position).any(|other| *other == update)
        {
            return;
        }
        self.leader.pending.insert(place, update);
        if is_first && self.policy.ack_timeout != AckTimeout::Block {
            self.effects.arm.push(Timer::AckTimeout);
        }
    }

    /// Why the update cannot be appended now, if it cannot.
    pub(super) fn refusal(&self, operation: &Operation, terms: &Terms) -> Option<Refusal> {
        if let AckRule::InSync { at_least } = self.policy.ack
            && self.leader.surely_in_sync().len() < usize::from(at_least)
        {
            return Some(Refusal::Unavailable);
        }
        if self.policy.accepting == Accepting::WhileLeased && !self.lease_runs() {
            return Some(Refusal::Unavailable);
        }
        if let Some(limit) = self.policy.lag_limit {
            let last = self.replica.durable.log.last_position();
            let lags = |matched: LogPosition| last.0 - matched.0.min(last.0) >= limit;
            let followers = self.others().difference(self.policy.arbiters);
            if followers.iter().any(|follower| lags(self.leader.matched(follower))) {
                return Some(Refusal::Unavailable);
            }
        }
        match operation {
            Operation::AddReplica(_) | Operation::RemoveReplica(_) => {
                self.change_refusal(operation, terms)
            }
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Transact { .. }
            | Operation::Certify(_) => None,
            // Sets, texts and requests of other types are for others.
            Operation::Edit { .. } | Operation::Custom(_) => Some(Refusal::Unsupported),
        }
    }

    /// Appends an entry of the leader's own epoch and keeps it.
    pub(super) fn append(&mut self, command: Command) -> LogPosition {
        let entry = LogEntry { epoch: self.replica.durable.epoch, command };
        let before = self.replica.members;
        self.leader.tip.apply(&entry);
        self.leader.wait_for_members(before);
        let position = self.append_entry(entry);
        let sends_first = self.policy.sends_first();
        self.persist(if sends_first { SyncPolicy::Lazy } else { SyncPolicy::BeforeRelease });
        self.await_own_disk();
        // A new member may never answer.
        let joined = self.others().difference(before);
        joined.iter().for_each(|follower| self.watch_follower(follower));
        joined.iter().for_each(|follower| self.may_hand_over(follower));
        position
    }

    /// Advances the commit index as far as the rule allows, answers the clients that waited for it, and
    /// exposes what readers may see.
    pub(super) fn acknowledge(&mut self) {
        let (known, reached) = (self.replica.commit_position, self.acknowledged_position());
        let own_epoch = reached >= self.leader.epoch_start;
        if own_epoch || !self.policy.has(Safeguard::OwnEpochCommits) {
            self.replica.commit_position = self.replica.commit_position.max(reached);
        }
        let counts_itself = self.policy.sends_first() && !self.policy.awaits_own_disk();
        if counts_itself && self.replica.commit_position > known {
            self.persist(SyncPolicy::BeforeRelease);
        }
        if self.end_joint_change() || self.counts_others_since(known) {
            return self.acknowledge();
        }
        self.expose();
        self.answer_acknowledged();
        self.serve_reads();
        self.leave_if_removed();
    }

    fn answer_acknowledged(&mut self) {
        let committed = self.replica.commit_position;
        let awaits_end = self.awaits_end();
        let durable = &self.replica.durable;
        let done = self.leader.pending.partition_point(|update| update.position <= committed);
        let is_answered =
            |update: &mut PendingUpdate| !awaits_end || !durable.changes_members(update.position);
        for update in self.leader.pending.extract_if(..done, is_answered) {
            if let Some(last) = self.leader.tip.answered(update.client)
                && last.request == update.request
            {
                let Answered { request, outcome, token } = last.clone();
                let reply = Reply { request, outcome, token, context: None };
                self.effects.reply.push((update.client, reply));
            }
        }
    }

    /// Lets readers see what the policy allows. They never see less than before.
    fn expose(&mut self) {
        let last = self.replica.durable.log.last_position();
        let target = match self.policy.visibility {
            Visibility::Appended => last,
            Visibility::Acknowledged | Visibility::Committed => self.shared_position(),
        };
        self.expose_to(target.min(last));
        self.compact(self.sync_of_compaction());
    }

    /// Acknowledgement timeout: the acknowledgements did not come in time.
    pub(super) fn on_ack_timeout(&mut self) {
        if self.leader.pending.is_empty() {
            // ignored: they came.
            return;
        }
        match self.policy.ack_timeout {
            AckTimeout::Block => {}
            AckTimeout::Degrade => {
                self.leader.degraded = true;
                self.acknowledge();
            }
            AckTimeout::Indeterminate => self.answer_indeterminate(),
            AckTimeout::Expose => {
                self.answer_indeterminate();
                self.expose_to(self.replica.durable.log.last_position());
            }
        }
    }

    /// Waits for acknowledgements again once they have caught up with the log.
    pub(super) fn recover_from_degradation(&mut self) {
        let last = self.replica.durable.log.last_position();
        self.leader.degraded = self.leader.degraded && self.held_by_rule() != last;
    }

    fn answer_indeterminate(&mut self) {
        for update in std::mem::take(&mut self.leader.pending) {
            self.reply(update.client, update.request, Outcome::Indeterminate, Token::default());
        }
    }
}

impl<L> Turn<'_, L> {
    /// Appends an entry to this replica's log. A change of members takes effect at once (Ongaro,
    /// *Consensus*, 2014, §4.1).
    pub(super) fn append_entry(&mut self, entry: LogEntry) -> LogPosition {
        self.replica.members = entry.command.members_after(self.replica.members);
        self.replica.durable.log.append(entry)
    }

    /// Lets readers see the log up to `target`.
    pub(super) fn expose_to(&mut self, target: LogPosition) {
        let replica = &mut *self.replica;
        if let Some(store) = replica.replayed.between(replica.exposed.applied.position, target) {
            replica.exposed = store.clone();
            replica.replayed = Replayed::default();
        }
        apply_to(&mut replica.exposed, &replica.durable.log, target);
    }
}
