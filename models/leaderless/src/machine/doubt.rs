//! Recovery of a replica whose disk may have forgotten part of what was synced (Liskov & Cowling 2012, *Viewstamped
//! Replication Revisited*, §4.3).
//!
//! Such a replica may have forgotten updates that it counted for, and ballots that it promised. So it is in doubt: it
//! stores updates, but answers no question. First, no coordinator may count on what it said before. Then every update
//! that is acknowledged is stored by other replicas, too, unless the write quorum is one. They send what they hold, range
//! by range.

use super::agreement::rank;
use super::step::Turn;
use crate::{Durable, Leaderless, Message, Pending, Piece, Recovery, Safeguard, Stage, Timer};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet, Version};

impl Leaderless {
    /// See [`holdfast_contract::protocol::Protocol::doubting`].
    pub(crate) fn doubts(&self, durable: &Durable, is_short: bool, nonce: u64) -> Option<Durable> {
        let doubts = is_short && self.replicas > 1 && self.has(Safeguard::LostRegistersRecovered);
        // Later than any before, so that no answer to an earlier question counts.
        let incarnation = durable.incarnation.saturating_add(1).max(nonce);
        doubts.then(|| Durable { doubt: Some(nonce), incarnation, ..durable.clone() })
    }
}

impl Turn<'_> {
    fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.policy.replicas).without(self.me)
    }

    /// Asks the replicas that have not answered, if this one is in doubt.
    ///
    /// # Rule 3.1: *Recover*
    /// 1. Send `Disregard` with the nonce to the other replicas that have not answered it. Once all have, send
    ///    `Recover` instead, to those that have not answered for the present range of keys. The first range has no
    ///    `after`.
    /// 2. Arm `Resend`. In doubt, that timer runs this rule again.
    pub(crate) fn recover(&mut self) {
        let Some(nonce) = self.replica.durable.doubt else { return };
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

    /// Another replica may have forgotten what it stored and promised.
    ///
    /// # Rule 3.2: On message `Disregard`
    /// 1. In every request and deletion, stop counting what the sender has stored, promised or accepted, and all hints.
    ///    An `Answer` of the sender still counts. Answer `Disregarded` with the same nonce.
    pub(crate) fn on_disregard(&mut self, from: ReplicaId, nonce: u64) {
        for Pending { stage, .. } in self.replica.pending.values_mut() {
            match stage {
                Stage::Storing { holders, hinted, .. } => {
                    // It may have kept any of the hints.
                    (*holders, *hinted) = (holders.without(from), ReplicaSet::EMPTY);
                }
                Stage::Preparing { promises, .. } => drop(promises.remove(&from)),
                Stage::Accepting { accepted, .. } => *accepted = accepted.without(from),
                Stage::Settling { holders, .. } => *holders = holders.without(from),
                // What it held then is a right answer.
                Stage::Asking { .. } | Stage::Gathering { .. } => {}
            }
        }
        for reaping in self.replica.reaping.values_mut() {
            reaping.holders = reaping.holders.without(from);
        }
        self.send(from, Message::Disregarded(nonce));
    }

    /// # Rule 3.3: On message `Disregarded`, with its nonce
    /// 1. Count the sender. If it is the last one that was missing, *recover*.
    pub(crate) fn on_disregarded(&mut self, from: ReplicaId, nonce: u64) {
        let others = self.others();
        let recovery = &mut self.replica.recovery;
        if self.replica.durable.doubt != Some(nonce) || recovery.disregarding.contains(from) {
            // ignored: this replica is not in that doubt.
            return;
        }
        recovery.disregarding = recovery.disregarding.with(from);
        if recovery.disregarding == others {
            self.recover();
        }
    }

    /// # Rule 3.4: On message `Recover`
    /// 1. Answer `Recovered` with `m.nonce`, `m.after`, the first `batch` registers after `m.after`, and the promised
    ///    ballots in that range. `last` is the key of the last of these registers, or empty if no register follows.
    pub(crate) fn on_recover(&mut self, from: ReplicaId, nonce: u64, after: Option<Key>) {
        let piece = self.piece(after.as_ref());
        let promised = self.replica.durable.promised.after(after.as_ref());
        let promised =
            promised.take_while(|(key, _)| piece.last.as_ref().is_none_or(|last| *key <= last));
        let promised = promised.map(|(key, ballot)| (key.clone(), *ballot)).collect();
        self.send(from, Message::Recovered { nonce, after, piece, promised });
    }

    /// Another replica has sent what it holds in a range of keys. Once all have, the next range follows.
    ///
    /// # Rule 3.5: On message `Recovered`, with its nonce and range
    /// 1. Keep the piece, raise `promised` to the sender's ballots, and persist. Once all others have answered, *hold*
    ///    their registers up to the least `last` that is not empty, where it is a home.
    /// 2. *Recover* the range after that key. If every `last` is empty, clear `doubt` instead, and persist.
    pub(crate) fn on_recovered(
        &mut self,
        from: ReplicaId,
        (nonce, after): (u64, &Option<Key>),
        piece: Piece,
        promised: &[(Key, Version)],
    ) {
        let recovery = &mut self.replica.recovery;
        let durable = &mut self.replica.durable;
        if durable.doubt != Some(nonce) || recovery.after != *after {
            // ignored: this replica is not in that doubt, or has this range.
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
            self.replica.durable.doubt = None;
        }
        self.persist();
        self.recover();
    }
}
