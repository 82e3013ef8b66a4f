//! Log replication at the leader: what it sends, and what it learns from the answers.

use super::leading::Leading;
use super::{Election, Message, Progress, Safeguard, Timer};
use holdfast_contract::vocabulary::{LogMark, LogPosition, ReplicaId, ReplicaSet, Timestamp};

impl Leading<'_> {
    /// Sends every follower and learner what it has not been sent.
    pub(super) fn replicate(&mut self) {
        if self.has_stepped_down() {
            return;
        }
        for follower in self.others().union(self.leader.learners).iter() {
            self.send_entries(follower);
        }
    }

    /// Sends `follower` the next entries, as many as one message carries; none is a heartbeat.
    pub(super) fn send_entries(&mut self, follower: ReplicaId) {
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

    /// Heartbeat: repeats what followers have not acknowledged, and keeps them from suspecting the
    /// leader.
    pub(super) fn on_heartbeat(&mut self) {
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
    }

    /// Handles a follower's acknowledgement: its log matches this one up to `position`.
    pub(super) fn on_appended(&mut self, from: ReplicaId, position: LogPosition, incarnation: u64) {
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
        self.acknowledge_more();
    }

    /// Handles a follower's rejection: its log does not match where this leader tried to continue.
    pub(super) fn on_not_appended(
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
    pub(super) fn heard_from(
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
}

impl Progress {
    /// Nothing is known of the follower: try to continue where the leader's log ends.
    pub(super) const fn unknown(last: LogPosition) -> Self {
        let asked_at = Timestamp(0);
        let (matched, held) = (LogPosition::ZERO, LogPosition::ZERO);
        Self { matched, held, next: last.next(), incarnation: 0, round: 0, asked_at }
    }

    /// The follower has restarted this often. If that is news, nothing is known of what it holds.
    pub(super) const fn restarted(&mut self, incarnation: u64) {
        if incarnation > self.incarnation {
            self.incarnation = incarnation;
            self.matched = LogPosition::ZERO;
            self.held = LogPosition::ZERO;
        }
    }
}
