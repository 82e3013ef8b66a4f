//! Implements hinted handoff (DeCandia et al. 2007, §4.6). If a replica of a key does not answer, a
//! fallback replica keeps the update as a *hint*, and delivers it later. The replica that a hint is
//! meant for is the hint's *owner*. Identifiers call a fallback replica a stand-in.

use super::step::StepContext;
use crate::{
    Fallback, Hint, HintExpiry, Leaderless, Message, Owed, Pending, Register, Safeguard, Stage,
    Tag, Timer, Wanted,
};
use holdfast_contract::vocabulary::{Author, Key, ReplicaId, ReplicaSet, Version};

impl Leaderless {
    /// Whether reads also query fallback replicas, and count their answers toward r.
    pub(crate) const fn reads_from_stand_ins(&self) -> bool {
        matches!(self.fallback, Fallback::CountsForReads)
    }
}

/// The set `hinted`, which begins again if a replica has answered after all. That frees the
/// fallback replica that has stood in for it.
fn still_needed(hinted: ReplicaSet, holders: ReplicaSet) -> ReplicaSet {
    if hinted.intersection(holders).is_empty() { hinted } else { ReplicaSet::EMPTY }
}

impl StepContext<'_> {
    /// Contacts fallback replicas for each request that some replicas of its key have not answered
    /// in time.
    ///
    /// # Rule 4.3: On timer `Fallback`
    /// 1. This rule applies to the requests that have waited for the fallback timeout:
    ///    `now ≥ since + 200`, where 200 ticks is the default of `fallback`.
    /// 2. Send hints for each overdue request that is in its store phase and waits for w replicas.
    ///    A replica of the key is *missing* if it is in neither `holders` nor `hinted`. Pair the
    ///    missing replicas, in order of id, with the key's fallback replicas, in the order of the
    ///    preference list, but with those in `hinted` last. Send `Keep` to each paired fallback
    ///    replica, and name the missing replica as `owner`. If the coordinator is itself that
    ///    fallback replica, it keeps the hint directly. If a replica is in both `hinted` and
    ///    `holders`, take `hinted` as empty.
    /// 3. For each entry of `owed` that has waited for the fallback timeout, send hints as in
    ///    step 2. Then remove the entry, so that its hints are sent only once.
    /// 4. If `pending` or `owed` is not empty, arm `Fallback` again.
    ///
    /// # Other settings
    /// - `fallback keeps-hints`: every request also arms the timer `Fallback`, which starts hinted
    ///   handoff (rule 4.3).
    /// - `fallback counts-for-writes`: hinted handoff works as with `keeps-hints`. In addition, the
    ///   coordinator counts the key's replicas in `hinted` toward the write quorum w (rule 2.6).
    ///   This is a sloppy quorum.
    /// - `fallback counts-for-reads`: hinted handoff works as with `keeps-hints`. In addition, if a
    ///   request is still in its query phase after the fallback timeout, the coordinator sends
    ///   `Ask` to the fallback replicas (rule 4.3). They answer with their hints, and these answers
    ///   count toward the read quorum r (rule 2.3).
    pub(crate) fn on_fallback(&mut self) {
        for author in self.authors_since(|patience| patience.fallback) {
            let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
                continue;
            };
            let Some(key) = operation.key().cloned() else { continue };
            match stage {
                Stage::Storing { register, holders, hinted, wanted: Wanted::Homes(_), .. } => {
                    let (register, hinted) = (register.clone(), still_needed(*hinted, *holders));
                    let missing = self.homes(&key).difference(holders.union(hinted));
                    self.turn_to_fallbacks(author, &key, &register, missing, hinted);
                }
                Stage::Asking { .. } if self.policy.reads_from_stand_ins() => {
                    self.ask_fallbacks(author, &key);
                }
                // Fallback replicas cannot help in these stages, which need answers from the key's
                // own replicas.
                Stage::Storing { .. }
                | Stage::Asking { .. }
                | Stage::Preparing { .. }
                | Stage::Accepting { .. }
                | Stage::Gathering { .. }
                | Stage::Settling { .. } => {}
            }
        }
        self.send_owed_hints();
        if !self.replica.pending.is_empty() || !self.replica.owed.is_empty() {
            self.effects.arm.push(Timer::Fallback);
        }
    }

    /// Records in `owed` that an acknowledged update may still need hints. Only the replicas in
    /// `stored` are known to have the update. The key's other replicas may be down, and the
    /// coordinator does not resend the update to them.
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

    /// Handles an acknowledgement that arrives after the client got its reply: the replica `from`
    /// no longer needs a hint.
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

    /// Sends hints for the acknowledged updates that some replicas have not confirmed in time
    /// (`owed`). Each hint is sent only once, so that the entries do not pile up. If the message is
    /// lost, read repair or anti-entropy has to deliver the update.
    fn send_owed_hints(&mut self) {
        let given = self.policy.patience.map_or(0, |patience| patience.fallback);
        for (author, owed) in std::mem::take(&mut self.replica.owed) {
            if self.is_due(owed.since, given) {
                let Owed { key, register, homes, .. } = &owed;
                self.turn_to_fallbacks(author, key, register, *homes, ReplicaSet::EMPTY);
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
        hinted: ReplicaSet,
    ) {
        let tag = self.tag(author);
        let mut fallbacks: Vec<_> = self.policy.fallbacks(key).collect();
        fallbacks.sort_by_key(|it| hinted.contains(*it));
        for (owner, stand_in) in missing.iter().zip(fallbacks) {
            if stand_in == self.me {
                self.keep(owner, key, register);
                self.on_kept(self.me, tag, owner, &register.versions());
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

    /// Keeps a hint for a replica that has not answered the coordinator.
    ///
    /// # Rule 4.4: On message `Keep`, if `m.owner` is a replica of the key and the receiver is not
    /// 1. Keep `m.register` as a hint for `m.owner`. If `hints` already has an entry for that
    ///    replica and key, merge the two, so that the newer version wins (rule 1.2). Persist if the
    ///    entry has changed.
    /// 2. Arm `Handoff`, and answer `Kept`.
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
            // ignored: the hint's owner does not store the key, or this replica does, so the sender
            // must have a different configuration.
            return;
        }
        self.keep(owner, key, register);
        self.send(from, Message::Kept { tag, owner, versions: register.versions() });
    }

    /// Handles a fallback replica's confirmation that it keeps the update for `owner`.
    ///
    /// # Rule 4.5: On message `Kept`, while the request is `Storing` the versions that the message names
    /// 1. If a replica is in both `hinted` and `holders`, clear `hinted`. This frees the fallback
    ///    replica that has stood in for it.
    /// 2. Add `m.owner` and the sender to the request's set `hinted`, unless it has one of them. So
    ///    each replica of the key in `hinted` has a fallback disk of its own. Reply to the client
    ///    if the write quorum is now complete (rule 2.6).
    pub(crate) fn on_kept(
        &mut self,
        from: ReplicaId,
        tag: Tag,
        owner: ReplicaId,
        versions: &[Version],
    ) {
        let Some(Pending { stage: Stage::Storing { register, holders, hinted, .. }, .. }) =
            self.pending_for(tag)
        else {
            // ignored: this confirmation is late, because the request is no longer in its store
            // phase.
            return;
        };
        if register.versions() == versions && owner.0 < ReplicaSet::CAPACITY {
            *hinted = still_needed(*hinted, *holders);
            if !hinted.contains(owner) && !hinted.contains(from) {
                *hinted = hinted.with(owner).with(from);
            }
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

    /// Tries to deliver every hint to the replica that it is meant for, its owner.
    ///
    /// # Rule 4.6: On timer `Handoff`
    /// 1. Send each hint, as `HandOver`, to its owner. If any hint remains, arm `Handoff` again.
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

    /// The hints that this replica keeps of `key`, for any owner.
    pub(crate) fn hints_of(&self, key: &Key) -> Vec<(Hint, Register)> {
        let hints = &self.replica.durable.hints;
        let owners = ReplicaSet::first(if hints.is_empty() { 0 } else { self.policy.replicas });
        let each = owners.iter().map(|owner| Hint { owner, key: key.clone() });
        each.filter_map(|hint| Some((hint.clone(), hints.get(&hint)?.clone()))).collect()
    }

    /// Returns the replica to deliver `hint` to. This is the replica that the hint is meant for,
    /// unless a model-checking scenario has switched that rule off to show why it is needed.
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

    /// Stores an update that a fallback replica has kept for this replica.
    ///
    /// # Rule 4.7: On message `HandOver`, at a replica of the key
    /// 1. *Hold* `m.register`. Answer `HandedOver` with the versions of `m.register`.
    pub(crate) fn on_hand_over(&mut self, from: ReplicaId, key: &Key, register: &Register) {
        if self.is_home(key) {
            self.hold(key, register);
            let versions = register.versions();
            self.send(from, Message::HandedOver { key: key.clone(), versions });
        }
    }

    /// Drops a hint once the replica that it was meant for has stored the update.
    ///
    /// # Rule 4.8: On message `HandedOver`
    /// 1. If the hint for the sender and `m.key` still has exactly `m.versions`, drop the hint, and
    ///    persist. A hint with other versions has changed in the meantime, and still has to be
    ///    delivered.
    pub(crate) fn on_handed_over(&mut self, from: ReplicaId, key: &Key, versions: &[Version]) {
        for (hint, register) in self.hints_of(key) {
            // If the hint has changed since it was sent, keep it: its owner does not have the newer
            // version yet.
            if self.receiver(&hint) == from && register.versions() == versions {
                self.drop_hint(&hint);
            }
        }
    }

    /// Drops all hints, if the configuration lets hints expire.
    ///
    /// # Rule 4.9: On timer `ExpireHints`
    /// 1. Drop all hints, and persist.
    ///
    /// # Other settings
    /// - `hints expire`: whenever a replica arms `Handoff`, for a new hint or at startup, it also
    ///   arms `ExpireHints`. When `ExpireHints` fires, the replica drops all its hints (rule 4.9).
    pub(crate) fn on_expire_hints(&mut self) {
        if self.policy.hints == HintExpiry::Never {
            return;
        }
        for (hint, _) in self.hints() {
            self.drop_hint(&hint);
        }
    }
}
