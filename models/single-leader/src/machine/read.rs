//! Decides which replicas may answer a read, and what they check first. By default only the leader
//! does, using Raft's read index.

use super::step_context::Leading;
use super::step_context::StepContext;
use crate::{Leader, Message, PendingRead, Progress, ReadRule, Safeguard};
use holdfast_contract::vocabulary::{
    Author, ClientId, Clocks, Epoch, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Reply,
    Request, RequestId, StateMachine, Timestamp, Token,
};

impl StepContext<'_> {
    /// Handles a client's read at a follower or candidate. Part of rule 4.1.
    pub(crate) fn on_read(&mut self, client: ClientId, request: &Request) {
        let has_a_copy = self.replica.members.contains(self.me) && !self.keeps_no_data();
        if self.policy.reads_anywhere() && has_a_copy && !self.may_be_left_out() {
            self.read_locally(client, request);
        } else {
            self.redirect(client, request.id);
        }
    }

    /// Handles a leader's question whether it still leads. The answer is yes if this replica can
    /// follow the sender in `epoch`.
    ///
    /// # Rule 4.2: On message `Confirm`
    /// 1. *Follow* the sender. Answer `Confirmed`, and copy the fields `epoch`, `round` and
    ///    `asked_at` from the `Confirm`.
    pub(crate) fn on_confirm(
        &mut self,
        from: ReplicaId,
        epoch: Epoch,
        round: u64,
        asked_at: Timestamp,
    ) {
        if !self.follow(from, epoch) {
            // ignored: the sender has been deposed, and will hear from the new leader.
            return;
        }
        if self.withholds_during_recovery(Safeguard::NoConfirmationInDoubt) {
            // ignored: a recovering replica does not confirm the leader, because it may have voted
            // for a later one before it lost data.
            return;
        }
        self.replica.promised_at = self.replica.promised_at.max(self.lease_clock());
        self.send(from, Message::Confirmed { epoch, round, asked_at });
    }
}

impl<L> StepContext<'_, L> {
    /// Answers a read from this replica's applied state. With the setting `read token`, the replica
    /// refuses instead if the client has already seen a later position. A recovering replica always
    /// refuses, because it may lack writes that it has shown before.
    fn read_locally(&mut self, client: ClientId, request: &Request) {
        let exposed = &self.replica.exposed;
        let is_behind = self.policy.read == ReadRule::FollowerWithToken
            && request.token.0 > exposed.applied.position;
        if is_behind || self.replica.recovering.is_some() {
            return self.refuse(client, request.id, Refusal::Behind);
        }
        self.effects
            .reply
            .push((client, answer(exposed, request.id, &request.operation, self.clocks())));
    }

    /// The current time if leases are used, and otherwise 0.
    fn lease_clock(&self) -> Timestamp {
        match self.policy.read {
            ReadRule::Lease { .. } => self.now.monotonic,
            ReadRule::LeaderLocal
            | ReadRule::ReadIndex
            | ReadRule::FollowerLocal
            | ReadRule::FollowerWithToken => Timestamp::default(),
        }
    }
}

impl<L> StepContext<'_, L> {
    /// Whether a leader may acknowledge writes without this replica, although it waits for all.
    ///
    /// # Other settings
    /// - `ack all`: a replica answers no read from its own copy until it knows that the entry which
    ///   adds it is committed. A new leader may lack that entry, and would not wait for it. A
    ///   follower redirects the read, and a leader refuses it with `Behind`.
    fn may_be_left_out(&self) -> bool {
        let mut later = self.replica.commands_after(self.replica.commit_position);
        self.policy.waits_for_all()
            && later.any(|it| it.members_after(ReplicaSet::EMPTY).contains(self.me))
    }
}

impl Leading<'_> {
    /// Handles a client's read at the leader. Part of rule 4.1.
    pub(crate) fn on_read(&mut self, client: ClientId, request: Request) {
        if !self.policy.reads_anywhere() {
            self.await_confirmation(client, request.id, request.operation);
        } else if self.may_be_left_out() {
            self.refuse(client, request.id, Refusal::Behind);
        } else {
            self.read_locally(client, &request);
        }
    }

    /// Queues a read until a majority has confirmed, after the read arrived, that this replica is
    /// still the leader (read index). With leases, an earlier confirmation is enough until the
    /// lease expires.
    ///
    /// A retry of an answered read gets the same answer again. That is linearizable, because the
    /// answer was current at some moment after the client first asked. A retry does not trigger a
    /// new leadership check, since any number of duplicates may arrive.
    ///
    /// # Rule 4.1: On request to read
    /// 1. If this replica is not the leader, refuse the request with `NotLeader`, which names
    ///    `leader`.
    /// 2. If `served` has the reply to this request, send that reply again, and stop. If `served`
    ///    has a later request of the same client, or this request is already queued in `reads`,
    ///    drop the request.
    /// 3. Add the read to `reads`, where it waits for `round + 1`. The read cannot use the current
    ///    round, whose confirmations may have been sent before the read arrived. Then *serve
    ///    reads*.
    ///
    /// # Other settings
    /// - `read follower`: every member answers a read at once from its own `exposed`, which may be
    ///   stale. A recovering replica refuses with `Behind`.
    /// - `read token`: like `read follower`, but each request carries a session token, the latest
    ///   log position that the client has seen. A replica that has not yet applied the log up to
    ///   that position refuses with `Behind`.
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
        // The read must wait for the next round of leadership confirmations, because followers may
        // have answered the current round before the read arrived.
        let is_under_way = self.leader.reads.iter().any(|read| read.round == self.leader.round);
        let joins = is_under_way && !self.policy.has(Safeguard::ReadsAwaitNextRound);
        let round = if joins { self.leader.round } else { self.leader.round + 1 };
        self.leader.reads.push(PendingRead { client, request, operation, round });
        self.serve_reads();
    }

    /// Resends `Confirm` on a heartbeat if reads are waiting. With leases it always does, so that
    /// the lease is renewed before a read has to wait for it.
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

    /// Handles a member's confirmation that this replica is still the leader.
    ///
    /// # Rule 4.3: On message `Confirmed`, at a leader
    /// 1. Add the sender to `heard`, and set `round := max(round, m.round)` in its `Progress`. Then
    ///    *serve reads*.
    pub(crate) fn on_confirmed(&mut self, from: ReplicaId, round: u64, asked_at: Timestamp) {
        let Some(progress) = self.leader.followers.get_mut(&from) else { return };
        progress.round = progress.round.max(round);
        progress.asked_at = progress.asked_at.max(asked_at);
        self.serve_reads();
    }

    /// Answers the queued reads for which a majority has confirmed this leader. Starts a new round
    /// of `Confirm` messages if other reads need one.
    ///
    /// A new leader has all committed entries, but may not know yet that they are committed. So it
    /// answers no read until it has committed an entry of its own epoch (Ongaro, *Consensus*, 2014,
    /// §6.4).
    ///
    /// # Rule 4.4: *Serve reads*, which also runs after each *commit*
    /// 1. If `commit_position ≥ epoch_start`, answer each read in `reads` whose round a majority
    ///    has confirmed. A follower has confirmed all rounds up to the `round` in its `Progress`,
    ///    and the leader counts as having confirmed every round. Answer from `exposed`, in the
    ///    order of arrival. Remove each answered read from `reads`, and record its reply in
    ///    `served`. But if a key of the read has expired in `exposed`, and `tip` has overwritten
    ///    or deleted it, refuse with `ReadAgain` and record nothing, unless the client table
    ///    already
    ///    has that outcome for the read. The client then repeats the read.
    /// 2. If reads remain queued, and all of them wait for `round + 1`, start that round: set
    ///    `round := round + 1`, and send `Confirm` with `asked_at = 0` to the other members.
    /// 3. While reads are queued, the leader repeats its current `Confirm` (with the same `round`)
    ///    on each `Heartbeat`, in case it was lost. It sends the `Confirm` to the other members
    ///    after the heartbeat's `Append` messages.
    ///
    /// # Other settings
    /// - `read leader`: the leader serves reads (rule 4.4) without sending `Confirm` or waiting for
    ///   confirmations, so a deposed leader can return stale values.
    /// - `read lease=D/P`: the leader answers reads under a lease of D ticks. Every heartbeat (rule
    ///   3.9) sends `Confirm`, with the leader's clock as `asked_at`. The leader holds a lease
    ///   while a majority has answered a `Confirm` that was sent less than D ticks ago. During that
    ///   time it answers reads without asking the followers (rule 4.4). For P ticks after answering
    ///   a `Confirm` (rule 4.2), a replica ignores `PreVote` and `RequestVote`, and starts no
    ///   election. It does the same for P ticks after it starts.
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

    /// The last round of leadership confirmations whose reads may be answered.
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

    /// The latest round of leadership confirmations (`Confirm` messages) that a majority has
    /// answered. The leader counts as having confirmed every round.
    fn confirmed_round(&self) -> u64 {
        self.confirmed(u64::MAX, |of| of.round)
    }

    /// Whether the leader holds a valid lease, which means that a majority has recently agreed not
    /// to elect another leader.
    pub(crate) fn lease_runs(&self) -> bool {
        let ReadRule::Lease { duration, .. } = self.policy.read else { return false };
        let promised = |of: &Progress| (of.round > 0).then_some(of.asked_at);
        let asked_at = self.confirmed(Some(Timestamp(u64::MAX)), promised);
        asked_at.is_some_and(|asked_at| self.now.monotonic < asked_at.plus(duration))
    }

    /// The greatest value that a majority has reached, for example the latest round of `Confirm`
    /// messages that a majority has answered. The leader counts with `own`, and each follower with
    /// the result of `value` for its progress.
    fn confirmed<T: Copy + Default + Ord>(&self, own: T, value: impl Fn(&Progress) -> T) -> T {
        let value = |id| {
            let follower = || self.leader.followers.get(&id).map(&value).unwrap_or_default();
            if id == self.me { own } else { follower() }
        };
        self.policy.reached_by_majority(self.replica, ReplicaSet::EMPTY, value)
    }
}

impl Leader {
    /// Answers from `store` the queued reads that wait for the leadership check with the number
    /// `confirmed`, or for an earlier check.
    fn serve_confirmed_reads(
        &mut self,
        store: &StateMachine,
        confirmed: u64,
        clocks: Clocks,
    ) -> Vec<(ClientId, Reply)> {
        let mut replies = Vec::new();
        for read in self.reads.extract_if(.., |read| read.round <= confirmed) {
            let mut answer = answer(store, read.request, &read.operation, clocks);
            // Only the version in `tip` is known not to have expired before the read arrived.
            if store.finds_outdated(&read.operation, clocks, &self.tip)
                && !store.has_deferred(Author { client: read.client, request: read.request })
            {
                answer.outcome = Outcome::Refused(Refusal::ReadAgain);
            } else {
                self.served.insert(read.client, answer.clone());
            }
            replies.push((read.client, answer));
        }
        replies
    }

    /// The number of the next leadership check (a round of `Confirm` messages), if it should start
    /// now. It starts once the reads of earlier checks are answered and further reads are queued.
    /// So reads that arrive during one check are batched into the next.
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
    // The leader has already checked for expired keys, against its whole log.
    let outcome = store.read_without_expiry(operation, clocks);
    Reply { request, outcome, token: Token(store.applied.position), context: None }
}
