//! Hinted handoff: a stand-in keeps updates for a home that does not answer, and hands them over (DeCandia et
//! al. 2007, §4.6).

use super::step::Turn;
use crate::{
    Fallback, Hint, HintExpiry, Leaderless, Message, Owed, Pending, Register, Safeguard, Stage,
    Tag, Timer, Wanted,
};
use holdfast_contract::vocabulary::{Author, Key, ReplicaId, ReplicaSet, Version};

impl Leaderless {
    /// Whether reads ask stand-ins too, and count their answers for r.
    pub(crate) const fn reads_from_stand_ins(&self) -> bool {
        matches!(self.fallback, Fallback::CountsForReads)
    }
}

impl Turn<'_> {
    /// Fallback timeout: homes do not answer, so the coordinator turns to stand-ins.
    ///
    /// # Rule 4.3: On timer `Fallback`
    /// 1. A request is overdue here once the clock is at least 200 ticks (`fallback`) beyond its `since`. For each
    ///    overdue request that waits for w homes, pair the silent homes, by id, with the stand-ins, by preference. Send
    ///    each stand-in `Keep`; it may be this replica.
    /// 2. Do the same once for each overdue update in `owed`: those that were answered before every home had stored
    ///    them. Arm the timer while any waits.
    ///
    /// # Other settings
    /// - `fallback keeps-hints`: requests also arm `Fallback` (4.3). Stand-ins are the replicas after the homes in the
    ///   preference list.
    /// - `fallback counts-for-writes`: as `keeps-hints`, and 2.6 counts a home for which a hint is kept.
    /// - `fallback counts-for-reads`: as `keeps-hints`, and 4.3 sends `Ask` to the stand-ins. They answer with their
    ///   hints, and count in 2.3.
    pub(crate) fn on_fallback(&mut self) {
        for author in self.authors_since(|patience| patience.fallback) {
            let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
                continue;
            };
            let Some(key) = operation.key().cloned() else { continue };
            match stage {
                Stage::Storing { register, holders, hinted, wanted: Wanted::Homes(_), .. } => {
                    let missing = self.homes(&key).difference(holders.union(*hinted));
                    let register = register.clone();
                    self.turn_to_fallbacks(author, &key, &register, missing);
                }
                Stage::Asking { .. } if self.policy.reads_from_stand_ins() => {
                    self.ask_fallbacks(author, &key);
                }
                // Those repair what homes hold, or need homes to agree.
                Stage::Storing { .. }
                | Stage::Asking { .. }
                | Stage::Preparing { .. }
                | Stage::Accepting { .. }
                | Stage::Gathering { .. }
                | Stage::Settling { .. } => {}
            }
        }
        self.hint_what_is_owed();
        if !self.replica.pending.is_empty() || !self.replica.owed.is_empty() {
            self.effects.arm.push(Timer::Fallback);
        }
    }

    /// Records an acknowledged update that is certainly stored only by the homes in `stored`. The others
    /// may be down, and are not asked again.
    pub(crate) fn owe(
        &mut self,
        author: Author,
        key: &Key,
        register: &Register,
        stored: ReplicaSet,
    ) {
        let homes = self.homes(key).difference(stored);
        if self.policy.fallback == Fallback::Nobody || homes == ReplicaSet::EMPTY {
            return;
        }
        let since = self.replica.pending.get(&author).and_then(|pending| pending.since);
        let (key, register) = (key.clone(), register.clone());
        self.replica.owed.insert(author, Owed { key, register, homes, since });
    }

    /// A home has stored an update whose client has been answered.
    pub(crate) fn note_owed(&mut self, from: ReplicaId, tag: Tag) {
        let is_asked = tag == self.tag(tag.author);
        let Some(owed) = self.replica.owed.get_mut(&tag.author).filter(|_| is_asked) else {
            return;
        };
        owed.homes = owed.homes.without(from);
        if owed.homes == ReplicaSet::EMPTY {
            self.replica.owed.remove(&tag.author);
        }
    }

    /// Sends hints to stand-ins, once. What is lost on the way is left to reads and to anti-entropy, so
    /// that owed updates do not pile up.
    fn hint_what_is_owed(&mut self) {
        let given = self.policy.patience.map_or(0, |patience| patience.fallback);
        for (author, owed) in std::mem::take(&mut self.replica.owed) {
            if self.is_due(owed.since, given) {
                self.turn_to_fallbacks(author, &owed.key, &owed.register, owed.homes);
            } else {
                self.replica.owed.insert(author, owed);
            }
        }
    }

    fn turn_to_fallbacks(
        &mut self,
        author: Author,
        key: &Key,
        register: &Register,
        missing: ReplicaSet,
    ) {
        let tag = self.tag(author);
        let fallbacks: Vec<_> = self.policy.fallbacks(key).collect();
        for (owner, stand_in) in missing.iter().zip(fallbacks) {
            if stand_in == self.me {
                self.keep(owner, key, register);
                self.count_as_kept(tag, owner, &register.versions());
            } else {
                let (key, register) = (key.clone(), register.clone());
                self.send(stand_in, Message::Keep { tag, owner, key, register });
            }
        }
    }

    fn ask_fallbacks(&mut self, author: Author, key: &Key) {
        let tag = self.tag(author);
        let fallbacks: Vec<_> = self.policy.fallbacks(key).collect();
        for stand_in in fallbacks {
            if stand_in == self.me {
                let register = self.held(key);
                self.on_answer(self.me, tag, register);
            } else {
                self.send(stand_in, Message::Ask { tag, key: key.clone() });
            }
        }
    }

    fn keep(&mut self, owner: ReplicaId, key: &Key, register: &Register) {
        let hint = Hint { owner, key: key.clone() };
        let kept = self.replica.durable.hints.get(&hint).cloned().unwrap_or_default();
        let next = self.policy.merge(&kept, register);
        self.observe(register);
        if next != kept {
            self.replica.durable.hints.insert(hint, next);
            self.persist();
        }
        self.arm_for_hints();
    }

    /// Handles a coordinator's request to keep a hint for a home.
    ///
    /// # Rule 4.4: On message `Keep`, at a stand-in of the home `m.owner`
    /// 1. Merge the register into `hints` as 1.2 does, and persist. Arm `Handoff`, and answer `Kept`.
    pub(crate) fn on_keep(
        &mut self,
        from: ReplicaId,
        tag: Tag,
        owner: ReplicaId,
        key: &Key,
        register: &Register,
    ) {
        let homes = self.homes(key);
        if homes.contains(self.me) || !homes.contains(owner) {
            // ignored: the sender has another configuration.
            return;
        }
        self.keep(owner, key, register);
        self.send(from, Message::Kept { tag, owner, versions: register.versions() });
    }

    /// A stand-in keeps the update for `owner`.
    ///
    /// # Rule 4.5: On message `Kept`, while the request is `Storing` these versions
    /// 1. Add `m.owner` to `hinted`, and go on with 2.6.
    pub(crate) fn on_kept(&mut self, tag: Tag, owner: ReplicaId, versions: &[Version]) {
        self.count_as_kept(tag, owner, versions);
    }

    fn count_as_kept(&mut self, tag: Tag, owner: ReplicaId, versions: &[Version]) {
        let Some(Pending { stage: Stage::Storing { register, hinted, .. }, .. }) =
            self.pending_for(tag)
        else {
            // ignored: enough homes have stored it.
            return;
        };
        if register.versions() == versions && owner.0 < ReplicaSet::CAPACITY {
            *hinted = hinted.with(owner);
            self.conclude(tag.author);
        }
    }

    pub(crate) fn arm_for_hints(&mut self) {
        if self.replica.durable.hints.is_empty() {
            return;
        }
        self.effects.arm.push(Timer::Handoff);
        match self.policy.hints {
            HintExpiry::Never => {}
            HintExpiry::AfterAWhile => self.effects.arm.push(Timer::ExpireHints),
        }
    }

    /// Offers every hint to its owner.
    ///
    /// # Rule 4.6: On timer `Handoff`
    /// 1. Send each hint to its owner as `HandOver`. Arm the timer while any is left.
    pub(crate) fn on_handoff(&mut self) {
        for (hint, register) in self.hints() {
            let receiver = self.receiver(&hint);
            let key = hint.key.clone();
            if receiver != self.me {
                self.send(receiver, Message::HandOver { key, register });
            }
            if !self.policy.has(Safeguard::HintsKeptUntilStored) {
                self.drop_hint(&hint);
            }
        }
        if !self.replica.durable.hints.is_empty() {
            self.effects.arm.push(Timer::Handoff);
        }
    }

    fn hints(&self) -> Vec<(Hint, Register)> {
        let hints = self.replica.durable.hints.iter();
        hints.map(|(hint, register)| (hint.clone(), register.clone())).collect()
    }

    /// The replica that a hint is handed to.
    fn receiver(&self, hint: &Hint) -> ReplicaId {
        if self.policy.has(Safeguard::HintsGoToTheirOwner) {
            return hint.owner;
        }
        let homes = self.homes(&hint.key).without(hint.owner);
        homes.iter().next().unwrap_or(hint.owner)
    }

    fn drop_hint(&mut self, hint: &Hint) {
        self.replica.durable.hints.remove(hint);
        self.persist();
    }

    /// Handles a stand-in's hint for this home.
    ///
    /// # Rule 4.7: On message `HandOver`, at a home
    /// 1. Hold the register (1.2), and answer `HandedOver` with its versions.
    pub(crate) fn on_hand_over(&mut self, from: ReplicaId, key: &Key, register: &Register) {
        if self.is_home(key) {
            self.hold(key, register);
            let versions = register.versions();
            self.send(from, Message::HandedOver { key: key.clone(), versions });
        }
    }

    /// A home has stored the hint that was kept for it.
    ///
    /// # Rule 4.8: On message `HandedOver`
    /// 1. Drop the sender's hint for the key if it has exactly these versions, and persist.
    pub(crate) fn on_handed_over(&mut self, from: ReplicaId, key: &Key, versions: &[Version]) {
        for (hint, register) in self.hints() {
            let is_meant = hint.key == *key && self.receiver(&hint) == from;
            // A newer hint for the same home is still to be handed over.
            if is_meant && register.versions() == versions {
                self.drop_hint(&hint);
            }
        }
    }

    /// Hints expire.
    ///
    /// # Rule 4.9: On timer `ExpireHints`
    /// 1. Drop all hints, and persist.
    ///
    /// # Other settings
    /// - `hints expire`: whatever arms `Handoff` for a new hint, or at a start, also arms `ExpireHints` (4.9).
    pub(crate) fn on_expire_hints(&mut self) {
        if self.policy.hints == HintExpiry::Never {
            return;
        }
        for (hint, _) in self.hints() {
            self.drop_hint(&hint);
        }
    }
}
