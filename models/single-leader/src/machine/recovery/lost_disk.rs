//! Recovers a replica whose disk may have lost synced data. Such a replica is *recovering*.
//!
//! Raft relies on each replica remembering its acknowledgements and votes. A recovering replica may
//! have lost some of them. So it copies the log like any follower, but it does not acknowledge,
//! vote or confirm reads. The leader appends a *recovery entry* for it, and the recovery ends when
//! the other replicas have committed that entry. By then the lost acknowledgements and votes no
//! longer matter: either the leader that they supported has been replaced, or the recovering
//! replica has that leader's log.
//!
//! A candidate may also lose the record of its candidacy, and start a second election in the same
//! epoch. So a vote names the candidate's incarnation, which every recovery raises.
//!
//! A disk that was restored from a backup may look intact, so the replica does not start a recovery
//! by itself. But the leader knows what each follower has acknowledged. If a follower reports less
//! than that, the leader sends it a *reminder*, and the follower detects the loss. This works only
//! until that leader is replaced.
//!
//! Recovery ends only with a committed entry of the current epoch. The replica's log then makes it
//! refuse every candidate of that epoch, so it cannot vote twice in the epoch, and no extra field
//! is needed for that.
//!
//! Under other rules of commit or failover, the leader ends the recovery: see `readmission.rs`.
//!
//! With a controller, a recovery ends once the controller has taken the replica out of the in-sync
//! set. A trusted replica takes part at once. It still raises its incarnation, so that the leader
//! sends it the log again.

use crate::machine::step_context::Leading;
use crate::machine::step_context::StepContext;
use crate::{
    AckRule, Election, Message, PersistentState, Progress, Rejoin, Replica, Safeguard, SingleLeader,
};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    ClientId, Command, Epoch, LogPosition, Operation, ReplicaId, RequestId,
};

impl SingleLeader {
    /// Whether the other replicas can commit and elect without one that is recovering, which needs
    /// majority quorums and at least three replicas. All replicas count here, because any of them
    /// may become a member.
    #[must_use]
    pub(crate) fn recovers_as_raft(&self) -> bool {
        // A recovery ends when a special log entry is committed. A witness stores no entries, so it
        // could not see that happen.
        self.ack == AckRule::Majority
            && self.elects_by_majority()
            && self.replicas >= 3
            && self.without_data().is_empty()
    }

    /// Whether the other replicas can choose a leader without one that is recovering. Without a
    /// controller, that is all that a recovery needs.
    #[must_use]
    pub(crate) fn can_recover(&self) -> bool {
        let fewest = match self.election {
            Election::Anyone | Election::BestReachable => 2,
            Election::Majority | Election::PreVote => 3,
            Election::Never | Election::Fenced | Election::Appointed { .. } => return false,
        };
        self.replicas >= fewest && self.without_data().is_empty()
    }

    /// Whether a replica recovers if its disk has lost data. Otherwise it takes part at once.
    #[must_use]
    pub fn recovers(&self) -> bool {
        self.controller().is_some() || self.rejoin != Rejoin::Trusted && self.can_recover()
    }

    /// The durable state with which a replica starts a recovery, or `None` if it does not need one.
    /// `is_short` says that the disk is known to lack synced data. See
    /// [`holdfast_contract::protocol::Protocol::doubting`].
    ///
    /// # Rule 6.1: *Start a recovery*, when the replica starts
    /// 1. If the disk lacks data that was synced, choose a nonce that is greater than all earlier
    ///    ones, and store it in `recovering`. Set `incarnation := max(incarnation + 1, nonce)`, and
    ///    persist both fields.
    /// 2. A restart does not end a recovery. Neither does a log that names too few members to end
    ///    it, because the cluster may have grown since.
    ///
    /// # Other settings
    /// - `rejoin trusted`: a replica that starts a recovery (rule 6.1) clears `recovering` at once,
    ///   and keeps only the new `incarnation`. If epochs have owners, it also clears `vote`, so
    ///   that it does not resume its epoch. The other values of `rejoin` need members that all
    ///   store data, and elections that can choose a leader without the recovering replica.
    /// - `election appointed`: whatever `rejoin` is, a replica keeps `recovering` (rule 6.1) until
    ///   an `Announce` has its incarnation. Meanwhile, its `Register` has `unclean = true`.
    /// - `rejoin always-in-doubt`: at every restart, a replica assumes that its disk has lost data,
    ///   even if the disk looks intact. It starts a recovery (rule 6.1), unless both its log and
    ///   the initial members name fewer than three replicas.
    pub(crate) fn begin_recovery(
        &self,
        persistent: &PersistentState,
        is_short: bool,
        nonce: u64,
    ) -> Option<PersistentState> {
        let durable = persistent.durable()?;
        // A cluster that has never had three members would stop at every restart.
        let is_large = self.members.len().max(durable.members().len()) >= 3;
        let must_recover = match self.rejoin {
            Rejoin::Trusted | Rejoin::InDoubt => is_short,
            Rejoin::AlwaysInDoubt => is_short || self.recovers_as_raft() && is_large,
        };
        let mut durable = must_recover.then(|| durable.clone())?;
        // Acknowledgements carry the counter `incarnation`. Raise it above any value that a leader
        // has seen, so that the leader discards the acknowledgements from before the data loss.
        durable.incarnation = durable.incarnation.saturating_add(1).max(nonce);
        Some(PersistentState::Recovering { durable, nonce })
    }

    /// Whether `replica` may have lost data, given that it acknowledged `position` earlier in its
    /// epoch. `incarnation` is the value that its counter of possible data losses had then.
    pub(crate) fn has_forgotten(
        &self,
        replica: &Replica,
        position: LogPosition,
        incarnation: u64,
    ) -> bool {
        let (durable, last) = (&replica.durable, replica.durable.log.last_id());
        // A replica that is trusted after a loss can take other entries from a deposed leader.
        // Where any replica can, the incarnation would grow without end.
        let is_trusted = self.rejoin == Rejoin::Trusted
            && self.controller().is_none()
            && self.has(Safeguard::StaleEpochsRejected);
        let counts = replica.recovering.is_none() && (!is_trusted || last.epoch == durable.epoch);
        let acknowledged = if counts { last.position } else { LogPosition::ZERO };
        (durable.incarnation, acknowledged) < (incarnation, position)
    }
}

impl StepContext<'_> {
    /// Handles the leader's reminder that this replica has acknowledged the log up to `position`.
    ///
    /// # Rule 6.5: On message `Remind`
    /// 1. Do not adopt a later epoch from this message, unlike from other messages (rule 1.3). Drop
    ///    the message unless `m.epoch = epoch`.
    /// 2. The message says what this replica has acknowledged earlier. If
    ///    `(incarnation, last_position) < (m.incarnation, m.position)`, comparing incarnations
    ///    first, the replica has lost data: *start a recovery* with the nonce `m.incarnation + 1`.
    /// 3. A recovering replica has acknowledged nothing in its incarnation, so it uses 0 as its
    ///    `last_position` in that test. It thus detects if its lost disk had the same incarnation.
    ///
    /// # Other settings
    /// - `rejoin trusted`: a replica whose last entry is from an earlier epoch also uses 0 (step 3
    ///   of rule 6.5), since a deposed leader may have refilled its log.
    pub(crate) fn on_reminder(&mut self, epoch: Epoch, position: LogPosition, incarnation: u64) {
        if epoch != self.replica.durable.epoch
            || !self.policy.has_forgotten(self.replica, position, incarnation)
        {
            // ignored: the leader's message is from another epoch, or this replica still has
            // everything that it acknowledged.
            return;
        }
        self.detect_loss(incarnation);
    }

    /// Starts a recovery, because a peer knows of data that this replica has lost. `incarnation` is
    /// the latest one that the peer has seen.
    pub(crate) fn detect_loss(&mut self, incarnation: u64) {
        // Each recovery needs an unused number (nonce). This one is unused, because every recovery
        // raises the counter `incarnation` to at least its own nonce.
        let nonce = incarnation.saturating_add(1);
        let persistent = PersistentState::Replica(self.replica.durable.clone());
        if let Some(PersistentState::Recovering { durable, nonce }) =
            self.policy.begin_recovery(&persistent, true, nonce)
        {
            (self.replica.durable, self.replica.recovering) = (durable, Some(nonce));
            self.keep(SyncPolicy::BeforeRelease);
            self.skip_impossible_recovery();
            self.register();
        }
    }

    /// Ends a recovery at once if the settings trust every disk. Part of rule 6.1.
    pub(crate) fn skip_impossible_recovery(&mut self) {
        if self.replica.recovering.is_none() || self.policy.recovers() {
            return;
        }
        self.replica.recovering = None;
        if self.policy.owns_epochs() {
            // A leader that resumed its epoch would write new entries under the ids of lost ones.
            self.replica.durable.vote = None;
        }
        self.keep(SyncPolicy::BeforeRelease);
    }

    /// Whether this replica must withhold a vote, acknowledgement or read confirmation because it
    /// is recovering from data loss. `safeguard` names the restriction, which only the model
    /// checker can switch off.
    pub(crate) fn withholds_during_recovery(&self, safeguard: Safeguard) -> bool {
        self.replica.recovering.is_some() && self.policy.has(safeguard)
    }

    /// Ends the recovery from data loss, once the entry that the leader appended for this recovery
    /// is known to be committed.
    ///
    /// The replica must also have a committed entry of its current epoch. It may have voted in that
    /// epoch and lost the vote, and such an entry makes it refuse every candidate of that epoch.
    ///
    /// # Rule 6.2: While recovering, instead of answering `Appended`
    /// 1. The recovery is complete if the client table of `exposed` has this replica's recovery
    ///    entry with the nonce in `recovering`, and the entry at `commit_position` has the current
    ///    `epoch`. In that case, clear `recovering`, persist, and answer `Appended`.
    /// 2. Otherwise answer `AppendedInDoubt`, with the nonce and the position that `Appended` would
    ///    have had.
    ///
    /// # Rule 6.7: While recovering, do not vote or confirm
    /// 1. When `Suspect` fires, start no election. *Spread the epoch*, and arm `Suspect` again.
    /// 2. On `Confirm`, *follow* the sender, but do not answer.
    /// 3. Drop a `PreVote` or `RequestVote` without adopting its epoch.
    pub(crate) fn end_recovery(&mut self) {
        let Some(nonce) = self.replica.recovering.filter(|_| !self.policy.readmits()) else {
            return;
        };
        let committed = self.replica.commit_position;
        let returned = self.replica.exposed.answered(ClientId::of(self.me));
        let is_told = returned
            .is_some_and(|last| last.request == RequestId(nonce) && last.token.0 <= committed);
        let is_told = is_told
            && self.replica.durable.log.epoch_at(committed) == Some(self.replica.durable.epoch);
        let is_any_enough = !self.policy.has(Safeguard::FreshEntryAwaited);
        if is_told || is_any_enough && committed > self.replica.durable.log.base().position {
            self.replica.recovering = None;
            self.persist(SyncPolicy::BeforeRelease);
        }
    }
}

impl Progress {
    /// The warning that this follower may have lost data, if it has earlier acknowledged more than
    /// it reports now. `resume` and `incarnation` are from the follower's report.
    ///
    /// # Rule 6.4: *Remind* a follower, before the incarnations are compared (6.8)
    /// 1. Compare the message with the follower's `Progress`. The follower may have lost data if
    ///    `m.incarnation < incarnation`, or if the two are equal and a `NotAppended` has
    ///    `m.resume < matched`. In that case, send it `Remind` with that `incarnation`, and with
    ///    `matched` as the position.
    ///
    /// # Other settings
    /// - `rejoin trusted`: a leader sends a reminder (rule 6.4) only in answer to a `NotAppended`
    ///   that has a `resume`.
    pub(crate) fn reminder(
        &self,
        epoch: Epoch,
        resume: Option<LogPosition>,
        incarnation: u64,
    ) -> Option<Message> {
        let reported = (incarnation, resume.unwrap_or(self.matched));
        let (incarnation, position) = (self.incarnation, self.matched);
        (reported < (incarnation, position)).then_some(Message::Remind {
            epoch,
            position,
            incarnation,
        })
    }
}

impl Leading<'_> {
    /// Handles a recovering follower's report that it has the log up to `position`. The report does
    /// not count as an acknowledgement. The leader appends an entry whose commit will end
    /// the follower's recovery, unless the log already has that entry.
    ///
    /// # Rule 6.3: On message `AppendedInDoubt`, at a leader
    /// 1. Handle the message like a follower's `Appended` (rule 3.6), but do not commit. Record its
    ///    position in `held` instead of `matched`, so that it does not count towards a majority. Do
    ///    not add the sender to `heard`: a leader that reaches only recovering followers has to
    ///    step down.
    /// 2. *Append* the sender's recovery entry for `m.nonce`, unless the log already has it
    ///    according to the client table of `tip`. Appending also runs *commit* and *replicate*.
    pub(crate) fn on_appended_in_doubt(
        &mut self,
        from: ReplicaId,
        position: LogPosition,
        incarnation: u64,
        nonce: u64,
    ) {
        let last = self.replica.durable.log.last_position();
        let Some(progress) = self.heard_from(from, None, incarnation) else { return };
        let held = position.min(last);
        let is_news = held > progress.held;
        progress.held = progress.held.max(held);
        progress.next = progress.next.max(progress.held.next());
        if is_news && progress.next <= last {
            self.send_entries(from);
        }
        self.watch_follower(from);
        let (client, request) = (ClientId::of(from), RequestId(nonce));
        if self.leader.tip.answered(client).is_none_or(|last| last.request != request) {
            self.append(Command::Update { client, request, operation: NOTHING });
            self.advance_commit_index();
            self.replicate();
        }
        if self.policy.readmits() && !self.has_stepped_down() {
            self.readmit(from, incarnation);
        }
    }
}

/// The operation of the log entry whose commit ends a follower's recovery: an empty transaction.
/// Only the entry's client id and request id matter.
const NOTHING: Operation =
    Operation::Transact { reads: Vec::new(), writes: Vec::new(), unchanged: Vec::new() };
