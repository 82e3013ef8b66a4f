//! Reads: which replica answers, and what it checks first.

use super::turn::Leading;
use super::turn::Turn;
use crate::{Leader, Message, PendingRead, Progress, ReadRule, Safeguard};
use holdfast_contract::vocabulary::{
    ClientId, Clocks, Epoch, Operation, Refusal, ReplicaId, ReplicaSet, Reply, Request, RequestId,
    StateMachine, Timestamp, Token,
};

impl Turn<'_> {
    /// Handles a client's read at a follower or candidate. Part of rule 4.1.
    pub(crate) fn on_read(&mut self, client: ClientId, request: &Request) {
        if self.policy.reads_anywhere() && !self.keeps_no_data() {
            self.read_locally(client, request);
        } else {
            self.redirect(client, request.id);
        }
    }

    /// The leader asks this member whether it still leads.
    ///
    /// # Rule 4.2: On message `Confirm`
    /// 1. *Follow* the sender, and answer `Confirmed` with the same fields.
    pub(crate) fn on_confirm(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        round: u64,
        asked_at: Timestamp,
    ) {
        if !self.follow(from, epoch) {
            // ignored: it does not, and will hear from the new leader.
            return;
        }
        if self.keeps_back(Safeguard::NoConfirmationInDoubt) {
            // ignored: it may have promised another leader to follow no older one.
            return;
        }
        self.replica.promised_at = self.replica.promised_at.max(self.lease_clock());
        self.send(from, Message::Confirmed { epoch, round, asked_at });
    }
}

impl<L> Turn<'_, L> {
    /// Answers from this replica's store, unless that is behind the client's token and the rule forbids it.
    fn read_locally(&mut self, client: ClientId, request: &Request) {
        let exposed = &self.replica.exposed;
        if self.policy.read == ReadRule::FollowerWithToken
            && request.token.0 > exposed.applied.position
        {
            return self.refuse(client, request.id, Refusal::Behind);
        }
        self.effects
            .reply
            .push((client, answer(exposed, request.id, &request.operation, self.clocks())));
    }

    /// The clock, where leases depend on it.
    fn lease_clock(&self) -> Timestamp {
        match self.policy.read {
            ReadRule::Lease { .. } => self.now,
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => Timestamp::default(),
        }
    }
}

impl Leading<'_> {
    /// Handles a client's read at the leader. Part of rule 4.1.
    pub(crate) fn on_read(&mut self, client: ClientId, request: Request) {
        if self.policy.reads_anywhere() {
            self.read_locally(client, &request);
        } else {
            self.await_confirmation(client, request.id, request.operation);
        }
    }

    /// Read index: a read waits until a majority has confirmed, after it arrived, that this replica still
    /// leads. A lease is a confirmation that lasts.
    ///
    /// A duplicate of an answered read gets the same answer, which was current at some moment since the
    /// client first asked. It starts no new round: duplicates may arrive without end.
    ///
    /// # Rule 4.1: On request to read
    /// 1. A replica that does not lead refuses with `NotLeader`, which carries `leader`.
    /// 2. If the client's entry in `served` is this request, repeat that answer. Drop the request if the entry is a
    ///    later one, or if the request is in `reads`. Otherwise add it to `reads` for `round` + 1, and *serve reads*.
    ///
    /// # Other settings
    /// - `read follower`: every replica answers at once from `exposed`.
    /// - `read token`: as `follower`, but it refuses with `Behind` if the request's token is beyond `exposed`.
    fn await_confirmation(&mut self, client: ClientId, request: RequestId, operation: Operation) {
        if let Some(last) = self.leader.served.get(&client).filter(|last| last.request >= request) {
            if last.request == request {
                let last = last.clone();
                self.effects.reply.push((client, last));
            }
            return;
        }
        if self.leader.reads.iter().any(|read| read.client == client && read.request == request) {
            return;
        }
        // A round that is under way may have been confirmed before this read arrived.
        let is_under_way = self.leader.reads.iter().any(|read| read.round == self.leader.round);
        let joins = is_under_way && !self.policy.has(Safeguard::ReadsAwaitNextRound);
        let round = if joins { self.leader.round } else { self.leader.round + 1 };
        self.leader.reads.push(PendingRead { client, request, operation, round });
        self.serve_reads();
    }

    /// Repeats the round that waiting reads need, and renews a lease before any read has to wait for it.
    pub(crate) fn repeat_confirmation(&mut self) {
        match self.policy.read {
            ReadRule::Lease { .. } => self.ask_for_confirmation(self.leader.round.max(1)),
            ReadRule::ReadIndex if !self.leader.reads.is_empty() => {
                self.ask_for_confirmation(self.leader.round);
            }
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => {}
        }
    }

    fn ask_for_confirmation(&mut self, round: u64) {
        self.leader.round = round;
        let epoch = self.replica.durable.epoch;
        let asked_at = self.lease_clock();
        for member in self.others().iter() {
            self.send(member, Message::Confirm { epoch, round, asked_at });
        }
    }

    /// A member confirms that we lead.
    ///
    /// # Rule 4.3: On message `Confirmed`, at a leader
    /// 1. Add the sender to `heard`, raise its `round` to `m.round`, and *serve reads*.
    pub(crate) fn on_confirmed(&mut self, from: ReplicaId, round: u64, asked_at: Timestamp) {
        let Some(progress) = self.leader.followers.get_mut(&from) else { return };
        progress.round = progress.round.max(round);
        progress.asked_at = progress.asked_at.max(asked_at);
        self.serve_reads();
    }

    /// Answers the reads that need wait no longer.
    ///
    /// A new leader may hold acknowledged entries without knowing that they are. So it answers no read
    /// before an entry of its own epoch is acknowledged (Ongaro, *Consensus*, 2014, §6.4).
    ///
    /// # Rule 4.4: *Serve reads*, also after each *commit*
    /// 1. If `commit_position` ≥ `epoch_start`: answer from `exposed` each read whose round a majority has confirmed,
    ///    in the order of arrival. The leader counts as having confirmed every round. Move the answer to `served`.
    /// 2. If reads wait, all of them for `round` + 1: add 1 to `round`, and send `Confirm` to the other members, with
    ///    `asked_at` = 0.
    /// 3. While reads wait, `Heartbeat` repeats `Confirm` with `round` to all other members, after its `Append`.
    ///
    /// # Other settings
    /// - `read leader`: 4.4 waits for no confirmation, and sends none.
    /// - `read lease=D/P`: every 3.9 sends `Confirm` with the leader's clock. 4.4 answers while a majority has
    ///   confirmed one from less than D ticks ago. For P ticks after 4.2, and after its start, a replica ignores
    ///   `PreVote` and `RequestVote`, and does not stand.
    pub(crate) fn serve_reads(&mut self) {
        let knows_all = self.replica.commit_position >= self.leader.epoch_start;
        if knows_all || !self.policy.has(Safeguard::ReadsAfterOwnCommit) {
            let confirmed = self.served_round();
            let clocks = self.clocks();
            let replies =
                self.leader.serve_confirmed_reads(&self.replica.exposed, confirmed, clocks);
            self.effects.reply.extend(replies);
        }
        if let Some(next) = self.leader.next_round()
            && self.policy.read != ReadRule::LeaderLocal
        {
            self.ask_for_confirmation(next);
        }
    }

    /// The last round whose reads may be answered.
    fn served_round(&self) -> u64 {
        match self.policy.read {
            ReadRule::LeaderLocal => u64::MAX,
            ReadRule::Lease { .. } if self.lease_runs() => u64::MAX,
            ReadRule::Lease { .. } => 0,
            ReadRule::ReadIndex | ReadRule::FollowerLocal | ReadRule::FollowerWithToken => {
                self.confirmed_round()
            }
        }
    }

    /// The last round that a majority has confirmed. This replica confirms all of its own.
    fn confirmed_round(&self) -> u64 {
        self.confirmed(u64::MAX, |of| of.round)
    }

    /// Whether a majority promises to follow no other leader yet.
    pub(crate) fn lease_runs(&self) -> bool {
        let ReadRule::Lease { duration, .. } = self.policy.read else { return false };
        let promised = |of: &Progress| (of.round > 0).then_some(of.asked_at);
        let asked_at = self.confirmed(Some(Timestamp(u64::MAX)), promised);
        asked_at.is_some_and(|asked_at| self.now < asked_at.plus(duration))
    }

    /// The greatest value that a majority has confirmed: `own` is this replica's, `value` finds those of the followers.
    fn confirmed<T: Copy + Default + Ord>(&self, own: T, value: impl Fn(&Progress) -> T) -> T {
        let value = |id| {
            let follower = || self.leader.followers.get(&id).map(&value).unwrap_or_default();
            if id == self.me { own } else { follower() }
        };
        self.policy.reached_by_majority(self.replica, ReplicaSet::EMPTY, value)
    }
}

impl Leader {
    /// Answers from `store` the reads that wait for round `confirmed` or an earlier one.
    fn serve_confirmed_reads(
        &mut self,
        store: &StateMachine,
        confirmed: u64,
        clocks: Clocks,
    ) -> Vec<(ClientId, Reply)> {
        let mut replies = Vec::new();
        for read in self.reads.extract_if(.., |read| read.round <= confirmed) {
            let answer = answer(store, read.request, &read.operation, clocks);
            self.served.insert(read.client, answer.clone());
            replies.push((read.client, answer));
        }
        replies
    }

    /// The next round of confirmations, if reads wait for it and none is under way. Reads that arrive in the meantime
    /// share the round after it.
    fn next_round(&self) -> Option<u64> {
        let next = self.round + 1;
        let is_due = !self.reads.is_empty() && self.reads.iter().all(|r| r.round == next);
        is_due.then_some(next)
    }
}

/// The result of the read-only `operation` on `store`.
fn answer(
    store: &StateMachine,
    request: RequestId,
    operation: &Operation,
    clocks: Clocks,
) -> Reply {
    let shown = store.shown_to(operation, clocks);
    let store = shown.as_ref().unwrap_or(store);
    // The leader has settled deadlines at the end of its log. Here, one may be left that no longer counts; none expires at time 0.
    let settled = store.settled(operation, Timestamp(0));
    let outcome = settled.map_or_else(|| store.after(operation).1, |executed| executed.outcome);
    Reply { request, outcome, token: Token(store.applied.position), context: None }
}
