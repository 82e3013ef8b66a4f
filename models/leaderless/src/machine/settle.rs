//! State transfer after a membership change. Replica 0, which manages the membership, reads the registers of the old members and
//! writes them to the new members. It does so one range of keys at a time, so that messages have a bounded size.

use std::collections::BTreeMap;

use super::step::Turn;
use crate::{Durable, Membership, Message, Pending, Piece, Register, Safeguard, Stage, Tag};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, ReplicaId, ReplicaSet, is_majority,
};

impl Durable {
    /// The members before the unsettled change, whose data is transferred. Without such a change, these are the current members.
    fn before(&self) -> ReplicaSet {
        self.unsettled.unwrap_or(self.homes.members)
    }
}

impl Piece {
    /// A copy of this piece that ends at the key `last`, inclusive.
    fn up_to(&self, last: Option<&Key>) -> Self {
        let registers = self.registers.iter();
        let registers = registers.filter(|(key, _)| last.is_none_or(|last| key <= last));
        Self { registers: registers.cloned().collect(), last: last.cloned() }
    }
}

impl Turn<'_> {
    /// Asks the old and the new members for their registers in the range after `after`. A member that answers has adopted the new
    /// membership. So once a majority of the old members has answered, no coordinator can reach a quorum with the old membership.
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

    /// This replica's next registers after the key `after`: at most `batch`, so that they fit into one message.
    pub(crate) fn piece(&self, after: Option<&Key>) -> Piece {
        let range = (after.cloned(), self.last_of(usize::from(self.policy.batch), after));
        let within = self.within(&range);
        let registers = within.map(|(key, register)| (key.clone(), register.clone())).collect();
        Piece { registers, last: range.1 }
    }

    /// Whether a message of the state transfer may be handled: the membership can change, and the one in `tag` is not outdated.
    fn is_about_changes(&mut self, from: ReplicaId, tag: Tag) -> bool {
        match self.policy.membership {
            // ignored: the membership is fixed here, so the sender must have a different configuration.
            Membership::Configured => false,
            Membership::OneByOne => self.is_current(from, tag),
        }
    }

    /// Sends one range of this replica's registers to the replica that manages the membership.
    ///
    /// # Rule 7.2: On message `Gather`, unless the replica is recovering
    /// 1. Answer `Gathered` with a piece that has this replica's first `batch` registers after `m.after`, as in 3.4.
    pub(crate) fn on_gather(&mut self, from: ReplicaId, tag: Tag, after: Option<Key>) {
        if self.is_about_changes(from, tag) {
            let piece = self.piece(after.as_ref());
            self.send(from, Message::Gathered { tag, after, piece });
        }
    }

    /// Handles a member's registers in the range that is being transferred.
    ///
    /// # Rule 7.3: On message `Gathered`, for the current range
    /// 1. Record the sender's piece. Once a majority of the old members has answered, merge the registers of all pieces, up to
    ///    the smallest `last` that is not empty.
    /// 2. A new member counts as having stored the range if its own piece already equals the merged registers. If this replica is
    ///    a new member, it holds the registers (1.2), and counts, too. Send the merged registers as `Settle` to the remaining new
    ///    members, and continue with 7.5.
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
            // ignored: the change no longer waits for the registers of this range.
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

    /// Once a majority of the old members has answered, sends their merged registers to the new members that may lack some of
    /// them.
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
        self.go_on_if_spread(author);
    }

    /// Merges the pieces of several replicas. The pieces may end at different keys, so the result ends where the shortest one
    /// ends.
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

    /// Stores one range of the old members' registers.
    ///
    /// # Rule 7.4: On message `Settle`
    /// 1. Hold each register of `m.piece` (1.2), and answer `Settled` with the piece's `last`.
    pub(crate) fn on_settle(&mut self, from: ReplicaId, tag: Tag, piece: Piece) {
        if self.is_about_changes(from, tag) {
            self.hold_all(&piece);
            self.send(from, Message::Settled { tag, last: piece.last });
        }
    }

    /// Counts a new member that has stored the range that is being transferred.
    ///
    /// # Rule 7.5: On message `Settled`, for the current range
    /// 1. Count the sender. Once a majority of the new members has stored the range, send `Gather` for the next range.
    /// 2. If there is no next range, the change is settled: clear `unsettled`, persist, and reply `Done` to the operator.
    pub(crate) fn on_settled(&mut self, from: ReplicaId, tag: Tag, until: &Option<Key>) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Settling { piece, holders }) if piece.last == *until => {
                *holders = holders.with(from);
                self.go_on_if_spread(tag.author);
            }
            // ignored: the change no longer waits for acknowledgements of this range.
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

    /// Once a majority of the new members has stored the current range, moves to the next range, or settles the change after the
    /// last one.
    fn go_on_if_spread(&mut self, author: Author) {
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

    /// Resends the `Gather` or `Settle` of a membership change to the members that have not answered it.
    pub(crate) fn change_again(&mut self, author: Author, stage: &Stage) {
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
            // These stages belong to requests for a single key, which `ask_again` handles.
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
