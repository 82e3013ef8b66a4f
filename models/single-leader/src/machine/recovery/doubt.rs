//! Replicas whose disk may have forgotten part of what was synced.
//!
//! A majority counts on promises that disks keep: acknowledgements, votes, confirmations. A replica that may have
//! forgotten some is in doubt. It copies the log as any follower, and promises nothing, until an entry that a leader
//! appended after its return is committed without it. By then the forgotten promises are worth nothing: the leader
//! that they helped has lost, or this replica holds its log.
//!
//! A candidate may forget its candidacy, too, and stand in the same epoch again. A vote does not say which of the two it
//! answers, so this relies on the contract: an answer reaches only the start that has asked.
//!
//! A disk that looks whole gives no reason for doubt. But the leader knows what each follower has acknowledged: one that
//! claims less is reminded, and compares. Nothing reminds a replica once that leader has stopped leading.

use crate::machine::turn::Leading;
use crate::machine::turn::Turn;
use crate::{AckRule, Message, Rejoin, Remembered, Replica, Safeguard, SingleLeader};
use holdfast_contract::protocol::SyncPolicy;
use holdfast_contract::vocabulary::{
    ClientId, Command, Epoch, LogPosition, Operation, ReplicaId, ReplicaSet, RequestId,
};

/// The nonce of no return. With it, [`Message::AppendedInDoubt`] goes the other way: a leader reminds a follower of its
/// acknowledgement. Earlier releases ignore that, as any answer to a replica that does not lead.
pub(crate) const REMINDER: u64 = 0;

impl SingleLeader {
    /// Whether replicas can be in doubt: the others have to be a majority, and to go on as one. The members may grow to
    /// all replicas.
    #[must_use]
    pub fn can_doubt(&self) -> bool {
        // A witness would not learn that its return is in the log.
        self.ack == AckRule::Majority
            && self.elects_by_majority()
            && self.replicas >= 3
            && self.without_data().is_empty()
    }

    /// Whether `me` takes part although its disk may have forgotten: its log has it as one of fewer than three `members`,
    /// who could never end its doubt. In a cluster that began with three, such a log may be from the middle of a replacement.
    #[must_use]
    pub const fn is_indispensable(&self, me: ReplicaId, members: ReplicaSet) -> bool {
        self.members.len() < 3 && members.len() < 3 && members.contains(me)
    }

    /// See [`holdfast_contract::protocol::Protocol::doubting`].
    ///
    /// # Rule 6.1: *Doubt* the disk, at a start
    /// 1. If something is missing that was synced, and there are three replicas or more: set `doubt` = a nonce above
    ///    all earlier ones, and `incarnation` = max(`incarnation` + 1, the nonce). Persist both.
    /// 2. A replica stays in doubt through restarts. It is never in doubt as one of fewer than three members of a
    ///    cluster that began so small.
    ///
    /// # Other settings
    /// - `rejoin trusted`: no replica is ever in doubt, and 6.4 sends nothing. Nor does 6.1 apply unless majorities
    ///   acknowledge and elect, and all members keep data.
    /// - `rejoin always-in-doubt`: 6.1 applies at every restart.
    pub(crate) fn doubts(
        &self,
        remembered: &Remembered,
        is_short: bool,
        nonce: u64,
    ) -> Option<Remembered> {
        let doubts = match self.rejoin {
            Rejoin::Trusted => false,
            Rejoin::InDoubt => is_short,
            Rejoin::AlwaysInDoubt => true,
        };
        let mut durable = remembered.durable().filter(|_| doubts && self.can_doubt())?.clone();
        // Later than any that a leader knows, so that it believes no older acknowledgement.
        durable.incarnation = durable.incarnation.saturating_add(1).max(nonce);
        Some(Remembered::InDoubt { durable, nonce })
    }
}

impl Replica {
    /// Whether it lacks something that it has acknowledged in `incarnation` and in its present epoch.
    pub(crate) fn has_forgotten(&self, position: LogPosition, incarnation: u64) -> bool {
        (self.durable.incarnation, self.durable.log.last_position()) < (incarnation, position)
    }
}

impl Turn<'_> {
    /// The leader says that this replica has acknowledged its log up to `position`.
    ///
    /// # Rule 6.5: On message `AppendedInDoubt` with the nonce 0
    /// 1. It takes no later epoch. If `m.epoch` = `epoch`, and (`incarnation`, the last position) is below
    ///    (`m.incarnation`, `m.position`): *doubt* the disk, with the nonce `m.incarnation` + 1.
    pub(crate) fn on_reminder(&mut self, epoch: Epoch, position: LogPosition, incarnation: u64) {
        if epoch != self.replica.durable.epoch || !self.replica.has_forgotten(position, incarnation)
        {
            // ignored: the leader has changed, or the message that claimed less was late.
            return;
        }
        // No earlier return has had this nonce: an incarnation is at least the nonce of its return.
        let nonce = incarnation.saturating_add(1);
        let remembered = Remembered::Replica(self.replica.durable.clone());
        if let Some(Remembered::InDoubt { durable, nonce }) =
            self.policy.doubts(&remembered, true, nonce)
            && !self.policy.is_indispensable(self.me, self.replica.members)
        {
            (self.replica.durable, self.replica.doubt) = (durable, Some(nonce));
            self.keep(SyncPolicy::BeforeRelease);
        }
    }

    /// Whether this replica is in doubt, so that `safeguard` withholds its votes, acknowledgements or
    /// confirmations.
    pub(crate) fn keeps_back(&self, safeguard: Safeguard) -> bool {
        self.replica.doubt.is_some() && self.policy.has(safeguard)
    }

    /// A recovering replica ignores a leader of an earlier epoch, and starts no election that would replace that leader. It may
    /// have raised its epoch before it noticed the loss, so it sends that epoch to the others. Part of rule 6.7.
    pub(crate) fn announce_epoch(&mut self) {
        if self.replica.doubt.is_some() {
            let epoch = self.replica.durable.epoch;
            self.others()
                .iter()
                .for_each(|to| self.send(to, Message::Vote { epoch, granted: false }));
        }
    }

    /// Ends the doubt once the entry that tells of this return is known to be committed. With an entry of its epoch, the
    /// replica refuses all candidates of that epoch: it may have voted there.
    ///
    /// # Rule 6.2: In doubt, in place of answering `Appended`
    /// 1. If the client table of `exposed` has the nonce as the request of client 2⁶³ + its id, and the entry at
    ///    `commit_position` is of `epoch`: clear `doubt`, persist, and answer `Appended`.
    /// 2. Otherwise answer `AppendedInDoubt` with the nonce.
    ///
    /// # Rule 6.7: Keep back in doubt
    /// 1. On `Suspect`, start no election. Send `Vote`, not `granted`, to the other members, so that a leader of an earlier
    ///    epoch steps down. Arm the timer again.
    /// 2. On `Confirm`, *follow* the sender, but do not answer. After 2.9, drop `PreVote` and `RequestVote` without taking
    ///    their epoch.
    pub(crate) fn end_doubt(&mut self) {
        let Some(nonce) = self.replica.doubt else { return };
        let committed = self.replica.commit_position;
        let returned = self.replica.exposed.answered(ClientId::of(self.me));
        let is_told = returned
            .is_some_and(|last| last.request == RequestId(nonce) && last.token.0 <= committed);
        let is_told = is_told
            && self.replica.durable.log.epoch_at(committed) == Some(self.replica.durable.epoch);
        let is_any_enough = !self.policy.has(Safeguard::FreshEntryAwaited);
        if is_told || is_any_enough && committed > self.replica.durable.log.base().position {
            self.replica.doubt = None;
            self.persist(SyncPolicy::BeforeRelease);
        }
    }
}

impl Leading<'_> {
    /// Reminds a follower whose log ends at `position` in `incarnation`, if it has acknowledged more.
    ///
    /// # Rule 6.4: *Remind* a follower, on `NotAppended`, before its `incarnation` is compared
    /// 1. If the message has a `resume`, and (`m.incarnation`, `m.resume`) is below the follower's known
    ///    (`incarnation`, `matched`), send it `AppendedInDoubt` with these known values and the nonce 0. A cluster of
    ///    fewer than three replicas sends nothing, because its replicas trust their disks.
    pub(crate) fn remind(&mut self, follower: ReplicaId, position: LogPosition, incarnation: u64) {
        let Some(known) = self.leader.followers.get(&follower) else { return };
        if self.policy.rejoin != Rejoin::Trusted
            && (incarnation, position) < (known.incarnation, known.matched)
        {
            let (epoch, position, incarnation) =
                (self.replica.durable.epoch, known.matched, known.incarnation);
            self.send(
                follower,
                Message::AppendedInDoubt { epoch, position, incarnation, nonce: REMINDER },
            );
        }
    }

    /// A follower in doubt holds our log up to `position`. This is no acknowledgement, and the log has to
    /// record the follower's return.
    ///
    /// # Rule 6.3: On message `AppendedInDoubt` with a nonce, at a leader
    /// 1. Go on as for `Appended`, with `held` in place of `matched`, and without committing.
    /// 2. Unless `tip` has the nonce as the request of client 2⁶³ + the sender: append an empty `Transact` as that
    ///    request, commit, and replicate.
    pub(crate) fn on_appended_in_doubt(
        &mut self,
        from: ReplicaId,
        position: LogPosition,
        incarnation: u64,
        nonce: u64,
    ) {
        let last = self.replica.durable.log.last_position();
        let Some(progress) = self.heard_from(from, incarnation) else { return };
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
    }
}

/// Changes nothing. The entry matters, not what it does.
const NOTHING: Operation =
    Operation::Transact { reads: Vec::new(), writes: Vec::new(), unchanged: Vec::new() };
