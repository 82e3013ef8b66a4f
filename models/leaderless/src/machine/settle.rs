//! Transfers the data after a membership change. Replica 0, which manages the membership, reads the
//! data of the old members and writes it to the new members. It does so one range of keys at a
//! time, so that messages have a bounded size.

use std::collections::BTreeMap;

use super::step::StepContext;
use crate::{Durable, Membership, Message, Pending, Piece, Register, Safeguard, Stage, Tag};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, ReplicaId, ReplicaSet, is_majority,
};

impl Durable {
    /// Returns the old members, whose data the unfinished membership change transfers. If no change
    /// is in progress, returns the current members.
    fn before(&self) -> ReplicaSet {
        self.unsettled.unwrap_or(self.homes.members)
    }
}

impl Piece {
    /// Returns a copy of this batch without the keys after `last`.
    fn up_to(&self, last: Option<&Key>) -> Self {
        let registers = self.registers.iter();
        let registers = registers.filter(|(key, _)| last.is_none_or(|last| key <= last));
        Self { registers: registers.cloned().collect(), last: last.cloned() }
    }
}

impl StepContext<'_> {
    /// Asks the old and the new members for their data in the key range that starts after `after`.
    /// A member that answers has adopted the new membership. So once a majority of the old members
    /// has answered, no coordinator can reach a quorum with the old membership.
    pub(crate) fn gather(&mut self, author: Author, operation: Operation, after: Option<Key>) {
        let asked = self.replica.durable.before().union(self.replica.durable.homes.members);
        let mut pieces = BTreeMap::new();
        if asked.contains(self.me) {
            pieces.insert(self.me, self.piece(after.as_ref()));
        }
        let tag = self.tag(author);
        for home in asked.without(self.me).iter() {
            self.send(home, Message::Gather { tag, after: after.clone() });
        }
        self.wait(author, operation, Stage::Gathering { after, pieces });
        self.spread_if_gathered(author);
    }

    /// Returns the next batch of this replica's data, starting after the key `after`. It has up to
    /// `batch` keys, so that it fits into one message.
    fn piece(&self, after: Option<&Key>) -> Piece {
        self.piece_of(usize::from(self.policy.batch), after)
    }

    /// Returns a batch with up to so many `keys`, starting after the key `after`.
    pub(crate) fn piece_of(&self, keys: usize, after: Option<&Key>) -> Piece {
        let range = (after.cloned(), self.last_of(keys, after));
        let within = self.within(&range);
        let registers = within.map(|(key, register)| (key.clone(), register.clone())).collect();
        Piece { registers, last: range.1 }
    }

    /// Whether a data transfer message may be handled. The configuration must allow membership
    /// changes, and the sender's membership, which `tag` carries, must not be outdated.
    fn accepts_transfer(&mut self, from: ReplicaId, tag: Tag) -> bool {
        match self.policy.membership {
            // ignored: the membership is fixed here, so the sender must have a different
            // configuration.
            Membership::Configured => false,
            Membership::OneByOne => self.is_current(from, tag),
        }
    }

    /// Sends this replica's data in one range of keys to the replica that manages the membership.
    ///
    /// # Rule 7.2: On message `Gather`, unless the replica is recovering
    /// 1. Answer `Gathered` with the batch that follows `m.after`, built as in rule 3.4. It does
    ///    not end early, because all batches of a change have to arrive within one deadline.
    pub(crate) fn on_gather(&mut self, from: ReplicaId, tag: Tag, after: Option<Key>) {
        if self.accepts_transfer(from, tag) {
            let piece = self.piece(after.as_ref());
            self.send(from, Message::Gathered { tag, after, piece });
        }
    }

    /// Handles the data that a member has sent for the current key range of a membership change.
    ///
    /// # Rule 7.3: On message `Gathered`, for the current range
    /// 1. Record the sender's batch. Once a majority of the old members has answered, merge all
    ///    batches. The batches may end at different keys, so the merged batch ends at the smallest
    ///    of their last keys (`last`, if it is not empty).
    /// 2. A new member whose own batch already equals the merged batch counts as having stored it.
    ///    If this replica is a new member, it *holds* each merged register, and counts itself, too.
    ///    Send the merged batch as `Settle` to the remaining new members. Then check whether a
    ///    majority has stored the range (rule 7.5).
    pub(crate) fn on_gathered(
        &mut self,
        from: ReplicaId,
        tag: Tag,
        asked: &Option<Key>,
        piece: Piece,
    ) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Gathering { after, pieces }) if after == asked => {
                pieces.entry(from).or_insert(piece);
                self.spread_if_gathered(tag.author);
            }
            // ignored: this batch is late, because the membership change no longer waits for data
            // of its key range.
            Some(
                Stage::Gathering { .. }
                | Stage::Settling { .. }
                | Stage::Asking { .. }
                | Stage::Storing { .. }
                | Stage::Preparing { .. }
                | Stage::Accepting { .. },
            )
            | None => {}
        }
    }

    /// Once a majority of the old members has answered, sends their merged data to the new members
    /// that may lack some of it.
    fn spread_if_gathered(&mut self, author: Author) {
        let Some(Pending { operation, stage: Stage::Gathering { pieces, .. }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        let answered = pieces.keys().copied().collect();
        if !is_majority(answered, self.replica.durable.before()) {
            return;
        }
        if !self.policy.has(Safeguard::ChangesHandOver) {
            self.settle(author);
            return;
        }
        let (operation, piece) = (operation.clone(), self.together(pieces));
        let members = self.replica.durable.homes.members;
        let holds = |held: &Piece| held.up_to(piece.last.as_ref()) == piece;
        let holding = pieces.iter().filter(|(_, held)| holds(held)).map(|(id, _)| *id);
        let mut holders: ReplicaSet = holding.filter(|id| members.contains(*id)).collect();
        if members.contains(self.me) {
            self.hold_all(&piece);
            holders = holders.with(self.me);
        }
        let tag = self.tag(author);
        for home in members.difference(holders).iter() {
            self.send(home, Message::Settle { tag, piece: piece.clone() });
        }
        self.wait(author, operation, Stage::Settling { piece, holders });
        self.next_range_if_stored(author);
    }

    /// Merges the batches of keys that several replicas have sent. The batches may end at different
    /// keys, so the result ends where the shortest one ends.
    pub(crate) fn together(&self, pieces: &BTreeMap<ReplicaId, Piece>) -> Piece {
        let last = pieces.values().filter_map(|piece| piece.last.clone()).min();
        let told = pieces.values().flat_map(|piece| piece.up_to(last.as_ref()).registers);
        let mut registers: BTreeMap<Key, Register> = BTreeMap::new();
        for (key, register) in told {
            let known = registers.entry(key).or_default();
            *known = self.policy.merge(known, &register);
        }
        Piece { registers: registers.into_iter().collect(), last }
    }

    fn hold_all(&mut self, piece: &Piece) {
        for (key, register) in &piece.registers {
            self.hold(key, register);
        }
    }

    /// Stores the old members' data for one range of keys, during a membership change.
    ///
    /// # Rule 7.4: On message `Settle`
    /// 1. *Hold* each register in `m.piece`. Answer `Settled` with the batch's `last`.
    pub(crate) fn on_settle(&mut self, from: ReplicaId, tag: Tag, piece: Piece) {
        if self.accepts_transfer(from, tag) {
            self.hold_all(&piece);
            self.send(from, Message::Settled { tag, last: piece.last });
        }
    }

    /// Handles a new member's acknowledgement during a membership change. The member has stored the
    /// current range of keys.
    ///
    /// # Rule 7.5: On message `Settled`, for the current range
    /// 1. Record that the sender has stored the current key range. Once a majority of the new
    ///    members has done so, send `Gather` for the next range.
    /// 2. If that was the last key range, the membership change is complete: clear `unsettled`,
    ///    persist, and reply `Done` to the operator.
    pub(crate) fn on_settled(&mut self, from: ReplicaId, tag: Tag, until: &Option<Key>) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Settling { piece, holders }) if piece.last == *until => {
                *holders = holders.with(from);
                self.next_range_if_stored(tag.author);
            }
            // ignored: this acknowledgement is late, because the membership change no longer waits
            // for its key range.
            Some(
                Stage::Settling { .. }
                | Stage::Gathering { .. }
                | Stage::Asking { .. }
                | Stage::Storing { .. }
                | Stage::Preparing { .. }
                | Stage::Accepting { .. },
            )
            | None => {}
        }
    }

    /// Moves the data transfer to the next key range once a majority of the new members has stored
    /// the current one. After the last range, completes the membership change.
    fn next_range_if_stored(&mut self, author: Author) {
        let Some(Pending { operation, stage: Stage::Settling { piece, holders }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        if !is_majority(*holders, self.replica.durable.homes.members) {
            return;
        }
        match piece.last.clone() {
            Some(last) => {
                let operation = operation.clone();
                self.gather(author, operation, Some(last));
            }
            None => self.settle(author),
        }
    }

    /// Completes the membership change, which allows the next change to begin.
    fn settle(&mut self, author: Author) {
        self.replica.durable.unsettled = None;
        self.persist();
        self.finish(author, Outcome::Done);
    }

    /// Resends the `Gather` or `Settle` of a membership change to the members that have not
    /// answered it.
    pub(crate) fn resend_transfer(&mut self, author: Author, stage: &Stage) {
        let durable = &self.replica.durable;
        let members = durable.homes.members;
        let (silent, message) = match stage {
            Stage::Gathering { after, pieces } => {
                let told: ReplicaSet = pieces.keys().copied().collect();
                let asked = durable.before().union(members);
                let (tag, after) = (self.tag(author), after.clone());
                (asked.difference(told), Message::Gather { tag, after })
            }
            Stage::Settling { piece, holders } => {
                let (tag, piece) = (self.tag(author), piece.clone());
                (members.difference(*holders), Message::Settle { tag, piece })
            }
            // These stages belong to requests for a single key. The function `ask_again` resends
            // their messages.
            Stage::Asking { .. }
            | Stage::Storing { .. }
            | Stage::Preparing { .. }
            | Stage::Accepting { .. } => return,
        };
        for home in silent.without(self.me).iter() {
            self.send(home, message.clone());
        }
    }
}
