//! The leader's path of a write, top to bottom: request, append, replicate, acknowledgements, commit, reply. Then what
//! happens when that stalls: heartbeats, rejections and timeouts.
//!
//! Under [`crate::Persistence::InParallel`] a leader sends entries while its disk syncs them, and counts that disk as it
//! counts a follower (Ongaro, *Consensus*, 2014, §10.2.1).

use crate::machine::turn::Leading;
use crate::{
    Accepting, AckRule, AckTimeout, Durable, Election, Message, Notice, PendingUpdate, Progress,
    Remembered, Safeguard, SingleLeader, Timer, Visibility,
};
use holdfast_contract::protocol::{Persist, SyncPolicy};
use holdfast_contract::vocabulary::{
    Answered, ClientId, Command, Epoch, Executed, LogEntry, LogMark, LogPosition, Operation,
    Outcome, Refusal, ReplicaId, ReplicaSet, Reply, Request, RequestId, Terms, Timestamp, Token,
};

impl Leading<'_> {
    /// Handles a client's request. A read that finds an expired key becomes an update: it is answered once the deletion
    /// is acknowledged, so no later read finds the key again, whatever the clock of its leader says.
    ///
    /// # Rule 5.5: Settle TTLs, at a leader, before each request
    /// 1. Relax each condition in `unchanged` whose key is absent from `tip` and whose position is below `deleted`: if
    ///    the log still has all entries after that position, and none is an update of that key or a `Clear` that removed
    ///    it, replace the position by the last position. In a `Certify`, also drop such keys from `compared`, judged by its
    ///    snapshot.
    /// 2. The operation *concerns* the key of a `Read`, `Add`, `CompareAndSet`, `Take` or `Timed` update, and every key
    ///    that a `Transact` names, also through the key's TTL register. Steps 3 and 4 work on a copy of `tip`, as the
    ///    next entry would.
    /// 3. A TTL register holds a *cluster time* (5.7), or 5 × 10¹⁸ + a reading of the leader's clock. Delete each concerned
    ///    key whose TTL has come, with its TTL register. Delete a TTL register that the operation names and that no longer
    ///    counts. Then execute the operation. A `Transact` that reads `\0expires;` finds the cluster time there.
    /// 4. If `Add` or `CompareAndSet` has written a key with a TTL, write that TTL again. If the operation has written a
    ///    key with a TTL of N ticks from now, write `+N` to its TTL register, and then the cluster time + N.
    /// 5. If step 3 deleted something before the operation, step 4 wrote a TTL, or the operation is a `Timed` update,
    ///    go on as for an update, also for a read, with `Certify` in place of the operation. It has the position of
    ///    `tip` as its snapshot, no conditions, and the outcome. Its writes are the registers that changed, by
    ///    ascending key, each key before its TTL register.
    /// 6. In any `Certify` or `Transact`, replace each pair of writes of step 4 by one write of this leader's cluster time + N.
    ///    If there was such a pair, or a write to `\0expires;`, the last write puts the cluster time there.
    pub(crate) fn on_request(&mut self, client: ClientId, mut request: Request) {
        let Durable { snapshot, log, .. } = &self.replica.durable;
        self.leader.tip.discount_deletions(snapshot, log, &mut request.operation);
        if let Some(executed) = self.settled(&request.operation) {
            let is_read = !request.operation.is_update();
            if is_read && !self.policy.has(Safeguard::ExpiryLogged) {
                let token = Token(self.replica.exposed.applied.position);
                return self.reply(client, request.id, executed.outcome, token);
            }
            let deletion = Operation::Certify(Box::new(executed));
            // A key that cannot be deleted now is still there.
            if !is_read || self.refusal(&deletion, &request.terms).is_none() {
                request.operation = deletion;
            }
        }
        if request.operation.is_update() {
            request.operation.stamp(self.clocks());
            self.on_update(client, request);
        } else {
            self.on_read(client, request);
        }
    }

    /// What the leader has to log instead of the operation, if it concerns a deadline. It decides at the end of its log:
    /// a deadline may have been extended by an entry that is not committed yet.
    fn settled(&self, operation: &Operation) -> Option<Executed> {
        let is_current = self.policy.has(Safeguard::LatestDeadlineCounts);
        let store = if is_current { &self.leader.tip } else { &self.replica.exposed };
        store.settled_by(operation, self.clocks())
    }

    /// Handles a client's update: appends it, replicates it, and answers once the acknowledgement rule is
    /// satisfied.
    ///
    /// # Rule 3.1: On request to update
    /// 1. Unless it leads, refuse with `NotLeader`, which carries `leader`.
    /// 2. If the client table of `tip` has a later request of the client, drop this one. If it has this one, answer
    ///    with the recorded outcome and token if that entry is committed, and otherwise make sure that it is in
    ///    `pending`.
    /// 3. Refuse a new `Edit` with `Unsupported`. Add any other new update to `pending`, and *append* it as `Update`.
    ///
    /// On the first page.
    pub(crate) fn on_update(&mut self, client: ClientId, request: Request) {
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
        self.advance_commit_index();
        self.replicate();
    }

    /// The log holds the request already: answer from the client table, now or when acknowledged. Part of rule 3.1.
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

    /// Why the update cannot be appended now, if it cannot.
    ///
    /// # Other settings
    /// - `lag-limit N`: 3.1 refuses with `Unavailable` while a follower's `matched` is N or more behind the last
    ///   position.
    /// - `accepting while-leased`: 3.1 refuses with `Unavailable` unless the lease runs.
    pub(crate) fn refusal(&self, operation: &Operation, terms: &Terms) -> Option<Refusal> {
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
    ///
    /// # Rule 3.2: *Append* a command
    /// 1. Add an entry of `epoch` to the log, and apply it to `tip`. Persist lazily. If this input syncs the disk for
    ///    another reason, set `synced` to the entry's position.
    /// 2. *Commit*, and *replicate* to all others.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `persistence before-ack`: 3.2 syncs before anything is sent, and the leader counts its whole log in 3.7.
    /// - `persistence while-sending`: the leader counts its whole log in 3.7, and syncs it whenever `commit_position`
    ///   grows.
    pub(crate) fn append(&mut self, command: Command) -> LogPosition {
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

    /// Counts this disk for the whole log, if what the leader says in this step waits until that is synced. A replica alone
    /// is elected in the step in which it votes and appends, and its disk has nothing to tell afterwards.
    pub(crate) fn await_own_disk(&mut self) {
        let waits =
            matches!(self.effects.persist, Some(Persist { sync: SyncPolicy::BeforeRelease, .. }));
        if waits && self.policy.awaits_own_disk() {
            self.leader.synced = self.replica.durable.log.last_position();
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

    /// Sends every follower and learner what it has not been sent.
    pub(crate) fn replicate(&mut self) {
        if self.has_stepped_down() {
            return;
        }
        for follower in self.others().union(self.leader.learners).iter() {
            self.send_entries(follower);
        }
    }

    /// Sends `follower` the next entries, as many as one message carries; none is a heartbeat.
    ///
    /// # Rule 3.3: *Replicate* to a follower
    /// 1. Send `Append` with the mark before `next`, up to `batch` entries from `next` on, and `commit_position`. Send
    ///    it even if there are no such entries. Move `next` past the entries.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `batch N`: the most entries in one `Append`.
    pub(crate) fn send_entries(&mut self, follower: ReplicaId) {
        let commit = self.shared_position();
        let log = &self.replica.durable.log;
        let unknown = Progress::unknown(log.last_position());
        let progress = self.leader.followers.entry(follower).or_insert(unknown);
        let mut position = progress.next.previous();
        if self.policy.without_data().contains(follower) {
            // It learns from an empty message where the log ends, and needs no entries.
            position = log.last_position();
            progress.held = position;
        }
        if position < log.base().position {
            if self.policy.has(Safeguard::SnapshotForPurged) {
                return self.send_snapshot(follower);
            }
            position = log.base().position;
        }
        let epoch = log.epoch_at(position).expect("a leader continues after what it holds");
        let previous = LogMark { epoch, position };
        let entries = log.after(position, usize::from(self.policy.batch));
        progress.next = position.plus(entries.len()).next();
        let epoch = self.replica.durable.epoch;
        self.send(follower, Message::Append { epoch, previous, entries, commit });
    }

    /// Handles a follower's acknowledgement: its log matches this one up to `position`.
    ///
    /// # Rule 3.6: On message `Appended`, at a leader
    /// 1. From its own disk: drop the message unless it is of this epoch and `m.position` is above `synced`. Set
    ///    `synced` to `m.position`.
    /// 2. From a follower: raise `matched` to `m.position`, at most the last position, and `next` to `matched` + 1. If
    ///    `matched` has grown and entries are unsent, *replicate* to it.
    /// 3. *Commit*.
    ///
    /// On the first page.
    pub(crate) fn on_appended(&mut self, from: ReplicaId, position: LogPosition, incarnation: u64) {
        let last = self.replica.durable.log.last_position();
        let Some(progress) = self.heard_from(from, incarnation) else { return };
        let is_news = position.min(last) > progress.matched;
        progress.matched = progress.matched.max(position.min(last));
        progress.next = progress.next.max(progress.matched.next());
        if is_news && progress.next <= last {
            self.send_entries(from);
        }
        self.watch_follower(from);
        self.recover_from_degradation();
        self.consider_in_sync(from);
        self.advance_and_notify();
    }

    /// Handles the acknowledgement of this replica's own disk: it holds the log up to `position`.
    /// Part of rule 3.6.
    pub(crate) fn on_synced(&mut self, epoch: Epoch, position: LogPosition) {
        if epoch != self.replica.durable.epoch || position <= self.leader.synced {
            // ignored: the disk tells nothing new about the log of this epoch.
            return;
        }
        self.leader.synced = position;
        self.recover_from_degradation();
        self.advance_and_notify();
    }

    /// Advances the commit index after an acknowledgement, and tells the followers if the policy says so.
    ///
    /// # Other settings
    /// - `notice at-once`: if `commit_position` grows in 3.6, the leader replicates to all.
    pub(crate) fn advance_and_notify(&mut self) {
        let known = self.replica.commit_position;
        self.advance_commit_index();
        if self.policy.notice == Notice::AtOnce && self.replica.commit_position > known {
            self.replicate();
        }
    }

    /// Advances the commit index as far as the rule allows, answers the clients that waited for it, and
    /// exposes what readers may see.
    ///
    /// # Rule 3.7: *Commit*
    /// 1. Take the highest position that a majority holds, by `matched` and `synced`. If it is at least `epoch_start`,
    ///    raise `commit_position` to it.
    /// 2. Apply the log up to `commit_position` to `exposed`. Followers learn of the commit from the next `Append`.
    /// 3. Remove the committed updates from `pending`. Answer each with the outcome and token in the client table of
    ///    `tip`, unless that table has a later request of the client by now.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `visibility appended`: `exposed` follows the whole log, at leaders and followers.
    /// - `visibility committed`: `exposed` and the `commit` of messages follow what a majority holds, whatever `ack`
    ///   is.
    pub(crate) fn advance_commit_index(&mut self) {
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
            return self.advance_commit_index();
        }
        self.expose();
        self.answer_committed();
        self.serve_reads();
        self.leave_if_removed();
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

    fn answer_committed(&mut self) {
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

    /// Heartbeat: repeats what followers have not acknowledged, and keeps them from suspecting the
    /// leader.
    ///
    /// # Rule 3.9: On timer `Heartbeat`, at a leader
    /// 1. Set each `next` back to `matched` + 1, *replicate* to all others, and arm the timer.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `election appointed`: 3.9 also sends `Propose` with the open proposal, or else with `in_sync`.
    pub(crate) fn on_heartbeat(&mut self) {
        for progress in self.leader.followers.values_mut() {
            progress.next = progress.matched.max(progress.held).next();
        }
        if self.policy.election != Election::PreVote {
            // With pre-vote, check-quorum does this.
            self.leader.heard = ReplicaSet::EMPTY;
        }
        let proposal = self.leader.proposal(self.policy);
        self.effects.arm.push(Timer::Heartbeat);
        self.replicate();
        self.effects.send.extend(proposal);
        self.repeat_confirmation();
        if self.others().is_empty() {
            self.expose();
        }
    }

    /// Handles a follower's rejection: its log does not match where this leader tried to continue.
    ///
    /// # Rule 3.8: On message `NotAppended`, at a leader
    /// 1. Without `m.resume`, send the follower a snapshot. If `m.resume` is below `matched`, the answer is stale or the
    ///    follower has lost data. Send no entries, and only *remind* it, as [the section on lost disks](#lost-disks) says.
    /// 2. Otherwise set `next` = min(`m.resume`, the last position) + 1, and *replicate* to the follower.
    ///
    /// On the first page.
    pub(crate) fn on_not_appended(
        &mut self,
        from: ReplicaId,
        resume: Option<LogPosition>,
        incarnation: u64,
    ) {
        let last = self.replica.durable.log.last_position();
        resume.into_iter().for_each(|position| self.remind(from, position, incarnation));
        let Some(progress) = self.heard_from(from, incarnation) else { return };
        match resume {
            None => self.send_snapshot(from),
            // ignored: it has continued there since, or is about to doubt its disk.
            Some(position) if position < progress.matched => {}
            Some(position) => {
                progress.next = position.min(last).next();
                self.send_entries(from);
            }
        }
    }

    /// The progress of a follower that answers, unless the answer is from before its last restart: what it held then
    /// may be gone (Kafka, KIP-903).
    ///
    /// # Rule 3.10: Before the rule of a follower's answer
    /// 1. A leader adds the sender of `Appended` or `NotAppended` to `heard`, unless the sender is its own disk. It
    ///    drops the answer of a replica that has no `Progress`.
    ///
    /// On the first page.
    ///
    /// # Rule 6.8: Notice a follower's return, at a leader
    /// 1. Drop an `Appended`, `AppendedInDoubt` or `NotAppended` whose `incarnation` is below the known one. Take a
    ///    higher one, and set `matched` = `held` = 0.
    /// 2. `Heartbeat` sets `next` back to `held` + 1, if `held` is above `matched`.
    pub(crate) fn heard_from(
        &mut self,
        follower: ReplicaId,
        incarnation: u64,
    ) -> Option<&mut Progress> {
        let checked = self.policy.has(Safeguard::StaleAcksRejected);
        let progress = self.leader.followers.get_mut(&follower)?;
        if checked {
            progress.restarted(incarnation);
        }
        (!checked || incarnation == progress.incarnation).then_some(progress)
    }

    /// Acknowledgement timeout: the acknowledgements did not come in time.
    ///
    /// # Rule 7.3: On timer `AckTimeout`, at a leader
    /// 1. It is armed when `pending` gets its first update. If updates still wait, do what `ack-timeout` says.
    ///
    /// # Other settings
    /// - `ack-timeout degrade`: 7.3 sets `degraded`: 3.7 counts the leader alone, until the rule of `ack` covers the
    ///   whole log again.
    /// - `ack-timeout indeterminate`: 7.3 answers all of `pending` with `Indeterminate`.
    /// - `ack-timeout expose`: as `indeterminate`, and it applies the whole log to `exposed`. So does a leader that
    ///   leads again after a crash.
    pub(crate) fn on_ack_timeout(&mut self) {
        if self.leader.pending.is_empty() {
            // ignored: they came.
            return;
        }
        match self.policy.ack_timeout {
            AckTimeout::Block => {}
            AckTimeout::Degrade => {
                self.leader.degraded = true;
                self.advance_commit_index();
            }
            AckTimeout::Indeterminate => self.answer_indeterminate(),
            AckTimeout::Expose => {
                self.answer_indeterminate();
                self.expose_to(self.replica.durable.log.last_position());
            }
        }
    }

    /// Waits for acknowledgements again once they have caught up with the log.
    pub(crate) fn recover_from_degradation(&mut self) {
        let last = self.replica.durable.log.last_position();
        self.leader.degraded = self.leader.degraded && self.held_by_rule() != last;
    }

    fn answer_indeterminate(&mut self) {
        for update in std::mem::take(&mut self.leader.pending) {
            self.reply(update.client, update.request, Outcome::Indeterminate, Token::default());
        }
    }
}

impl Progress {
    /// Nothing is known of the follower: try to continue where the leader's log ends.
    pub(crate) const fn unknown(last: LogPosition) -> Self {
        let asked_at = Timestamp(0);
        let (matched, held) = (LogPosition::ZERO, LogPosition::ZERO);
        Self { matched, held, next: last.next(), incarnation: 0, round: 0, asked_at }
    }

    /// The follower has restarted this often. If that is news, nothing is known of what it holds.
    pub(crate) const fn restarted(&mut self, incarnation: u64) {
        if incarnation > self.incarnation {
            self.incarnation = incarnation;
            self.matched = LogPosition::ZERO;
            self.held = LogPosition::ZERO;
        }
    }
}

impl SingleLeader {
    /// The acknowledgement of a disk that has synced `durable`: the one that a follower would send.
    pub(crate) fn own_acknowledgement(&self, durable: &Remembered) -> Option<Message> {
        let durable = durable.durable().filter(|_| self.awaits_own_disk())?;
        let (epoch, position) = (durable.epoch, durable.log.last_position());
        Some(Message::Appended { epoch, position, incarnation: durable.incarnation })
    }
}
