//! Recovers a replica whose disk may have lost synced data, for example after a restore from a
//! backup (Liskov & Cowling 2012, *Viewstamped Replication Revisited*, §4.3).
//!
//! The recovery keeps this invariant: a replica that answers queries has every acknowledged update
//! and every Paxos ballot that it was counted for, or later ones. It holds while fewer disks lose
//! data than store an update. A recovering replica stores new updates, but answers no queries until
//! it has taken two steps:
//!
//! 1. Every other replica stops counting the recovering replica's earlier acknowledgements. From
//!    then on, every acknowledged update is also stored on another replica, unless the write quorum
//!    is 1.
//! 2. The recovering replica copies the data of all other replicas, one range of keys at a time.

use super::agreement::rank;
use super::step::StepContext;
use crate::{
    Durable, Leaderless, Message, Pending, Piece, Recovery, Register, Safeguard, Stage, Timer,
};
use holdfast_contract::vocabulary::{Key, Map, ReplicaId, ReplicaSet, Version};

/// The bytes of values that a batch may have for each key of the setting `batch`.
const BYTES_PER_KEY: usize = 16 << 10;

impl Leaderless {
    /// Returns the durable state with which to start a recovery, or `None` if no recovery is
    /// needed. See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn begin_recovery(
        &self,
        durable: &Durable,
        is_short: bool,
        nonce: u64,
    ) -> Option<Durable> {
        let must_recover =
            is_short && self.replicas > 1 && self.has(Safeguard::LostRegistersRecovered);
        // The restart counter (`incarnation`) on the disk may be outdated. Raise it above all its
        // earlier values, so that answers to messages from before the data loss are ignored.
        let incarnation = durable.incarnation.saturating_add(1).max(nonce);
        let mut next = Durable { recovering: Some(nonce), incarnation, ..durable.clone() };
        if self.has(Safeguard::LostDotsSkipped) {
            // Forgotten dots may follow those in `issued`, which are above the new range if the
            // clock was set back.
            next.issued = Map::default();
            next.dot_base = dot_base(nonce);
        }
        must_recover.then_some(next)
    }
}

/// The counter after which the dots of the incarnation `nonce` begin. The nonces of a node differ
/// by a thousand for each microsecond on its clock, and no counter grows that fast. Models have
/// small nonces, whose ranges descend as if the clock were set back before each recovery.
fn dot_base(nonce: u64) -> u64 {
    if nonce < 100 { 1_000 * (100 - nonce) } else { nonce }
}

impl StepContext<'_> {
    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// If this replica is recovering, sends its current request, `Disregard` or `Recover`, to the
    /// replicas that have not answered it.
    ///
    /// # Rule 3.1: *Recover*
    /// 1. Send `Disregard` with the nonce to each other replica that has not yet answered
    ///    `Disregarded`.
    /// 2. Once all have answered, send `Recover` to each other replica that has not yet sent the
    ///    current range. The message has the nonce and `recovery.after`, which is empty for the
    ///    first range.
    /// 3. Arm `Resend`. While the replica is recovering, that timer runs this rule again.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.recovering else { return };
        let Recovery { disregarding, after, pieces } = &self.replica.recovery;
        let told: ReplicaSet = pieces.keys().copied().collect();
        let (silent, message) = if *disregarding == self.others() {
            (self.others().difference(told), Message::Recover { nonce, after: after.clone() })
        } else {
            (self.others().difference(*disregarding), Message::Disregard(nonce))
        };
        for other in silent.iter() {
            self.send(other, message.clone());
        }
        self.effects.arm.push(Timer::Resend);
    }

    /// Stops relying on the acknowledgements and Paxos promises of a replica that may have lost
    /// them.
    ///
    /// # Rule 3.2: On message `Disregard`
    /// 1. In every entry of `pending` and `reaping`, remove the sender from the sets of replicas
    ///    that have stored, promised or accepted. Also stop counting the request's hints (clear
    ///    `hinted`), because any of them may have been on the sender's disk. An `Answer` from the
    ///    sender still counts, because it was correct when it was sent.
    /// 2. If the sender is a replica of the key of a request in its store phase, resend it `Store`.
    /// 3. Answer `Disregarded` with the same nonce.
    pub(crate) fn on_disregard(&mut self, from: ReplicaId, nonce: u64) {
        for Pending { stage, .. } in self.replica.pending.values_mut() {
            match stage {
                Stage::Storing { holders, hinted, .. } => {
                    // `hinted` does not record for whom the sender has kept a hint.
                    (*holders, *hinted) = (holders.without(from), ReplicaSet::EMPTY);
                }
                Stage::Preparing { promises, .. } => drop(promises.remove(&from)),
                Stage::Accepting { accepted, .. } => *accepted = accepted.without(from),
                Stage::Settling { holders, .. } => *holders = holders.without(from),
                // The sender's answer was correct when it was sent, so it still counts.
                Stage::Asking { .. } | Stage::Gathering { .. } => {}
            }
        }
        for reaping in self.replica.reaping.values_mut() {
            reaping.holders = reaping.holders.without(from);
        }
        self.store_again(from);
        self.send(from, Message::Disregarded(nonce));
    }

    /// Gives a recovering replica the updates that are being stored. They are on no disk that it
    /// copies if their coordinator is not a replica of the key.
    fn store_again(&mut self, to: ReplicaId) {
        for (author, Pending { operation, stage, .. }) in self.replica.pending.clone() {
            if let (Some(key), Stage::Storing { register, .. }) = (operation.key().cloned(), stage)
                && self.homes(&key).contains(to)
            {
                self.send(to, Message::Store { tag: self.tag(author), key, register });
            }
        }
    }

    /// # Rule 3.3: On message `Disregarded`, with the nonce of the current recovery
    /// 1. Add the sender to `recovery.disregarding`. If all other replicas have now answered,
    ///    *recover*.
    pub(crate) fn on_disregarded(&mut self, from: ReplicaId, nonce: u64) {
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        if self.replica.durable.recovering != Some(nonce) || recovery.disregarding.contains(from) {
            // ignored: the message is a duplicate, or belongs to another recovery.
            return;
        }
        recovery.disregarding = recovery.disregarding.with(from);
        if recovery.disregarding == others {
            self.recover();
        }
    }

    /// # Rule 3.4: On message `Recover`
    /// 1. Collect a batch of up to `batch` keys that follow `m.after`, in key order. Stop early
    ///    once their values have `batch` × 16 KiB in all, or `batch` bytes if `batch` is 1 or 2, as
    ///    in models. Set the batch's `last` to the last of these keys, or leave `last` empty if
    ///    this replica has no further key.
    /// 2. Answer `Recovered` with the batch, `m.nonce` and `m.after`. Include the ballots in
    ///    `promised` for the keys in the batch's range.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, after: Option<Key>) {
        let piece = self.piece_of(self.keys_in_batch(after.as_ref()), after.as_ref());
        let promised = self.replica.durable.promised.after(after.as_ref());
        let promised =
            promised.take_while(|(key, _)| piece.last.as_ref().is_none_or(|last| *key <= last));
        let promised = promised.map(|(key, ballot)| (key.clone(), *ballot)).collect();
        self.send(from, Message::Recovered { nonce, after, piece, promised });
    }

    /// The number of keys in the batch that follows `after`. A node encodes a batch again for each
    /// repeated request, so a long one would keep it from serving.
    fn keys_in_batch(&self, after: Option<&Key>) -> usize {
        let batch = usize::from(self.policy.batch);
        let most = if batch <= 2 { batch } else { batch * BYTES_PER_KEY };
        let mut bytes = 0;
        let is_full = |(_, register): (&Key, &Register)| {
            let values = register.cells.iter().filter_map(|cell| cell.value.as_ref());
            bytes += values.map(|value| value.as_bytes().len()).sum::<usize>();
            bytes >= most
        };
        let mut following = self.replica.durable.registers.after(after).take(batch);
        following.position(is_full).map_or(batch, |last| last + 1)
    }

    /// Handles the data that another replica has sent for the key range that is being recovered.
    /// Once all other replicas have answered, the recovery moves to the next range.
    ///
    /// # Rule 3.5: On message `Recovered`, with the nonce and the range of the current recovery
    /// 1. Record the sender's batch in `recovery.pieces`. For each ballot in `m.promised`, set
    ///    `promised[key] := max(promised[key], ballot)`. Persist. Stop unless all other replicas
    ///    have sent a batch.
    /// 2. Let `end` be the smallest `last` of the batches, or the end of the key space if every
    ///    `last` is empty. *Hold* each received register up to and including the key `end`, but
    ///    skip keys that this replica is not a replica of. Clear `recovery.pieces`.
    /// 3. If every `last` is empty, the recovery is complete: clear `recovering`, and persist.
    ///    Otherwise set `recovery.after := end`, and *recover*.
    pub(crate) fn on_recovered(
        &mut self,
        from: ReplicaId,
        (nonce, after): (u64, &Option<Key>),
        piece: Piece,
        promised: &[(Key, Version)],
    ) {
        let recovery = &mut self.replica.recovery;
        let durable = &mut self.replica.durable;
        if durable.recovering != Some(nonce) || recovery.after != *after {
            // ignored: the message belongs to another recovery, or to another range of keys.
            return;
        }
        recovery.pieces.insert(from, piece);
        for (key, ballot) in promised {
            if durable.promised.get(key).is_none_or(|own| rank(*own) < rank(*ballot)) {
                durable.promised.insert(key.clone(), *ballot);
            }
        }
        if self.replica.recovery.pieces.len() < self.others().len() {
            return self.persist();
        }
        let pieces = std::mem::take(&mut self.replica.recovery.pieces);
        let Piece { registers, last } = self.together(&pieces);
        for (key, register) in &registers {
            if self.is_home(key) {
                self.hold(key, register);
            }
        }
        if last.is_some() {
            self.replica.recovery.after = last;
        } else {
            self.replica.recovery = Recovery::default();
            self.replica.durable.recovering = None;
        }
        self.persist();
        self.recover();
    }
}
