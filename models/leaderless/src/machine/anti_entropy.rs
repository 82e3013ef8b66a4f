//! Anti-entropy: replicas compare ranges of keys, in messages of bounded size (Demers et al. 1987). A range
//! has a digest. If it differs, the digests of its parts are compared, and so on down to keys and versions: a
//! hash tree (Merkle 1987; DeCandia et al. 2007, §4.7). *Deviation:* Dynamo stores its trees. Here the
//! replica that holds more of a range divides it by its own keys, and computes digests on request (as in
//! range-based set reconciliation, Meyer 2023).

use std::hash::{Hash, Hasher};

use super::step::Turn;
use crate::config::placement::Fingerprint;
use crate::{AntiEntropy, Leaderless, Message, Part, Register, Timer};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet, Version};

/// A range of keys: after the first, up to and including the second.
pub(crate) type Range = (Option<Key>, Option<Key>);

/// A range that differs is divided into so many parts at most: a digest for each of them, with the key
/// that it ends with, fits a datagram.
const PARTS: usize = 16;

impl Leaderless {
    /// How many keys are compared at a time: few enough that a replica can send all repairs even if every
    /// key differs.
    #[must_use]
    pub fn compared_at_once(&self) -> usize {
        PARTS * usize::from(self.batch)
    }
}

impl Turn<'_> {
    /// Compares the next range with every replica that is a home of some of its keys.
    ///
    /// # Rule 5.1: On timer `Compare`
    /// 1. Arm the timer. Take the next 16 × `batch` keys after `compared`, and begin again after the last.
    /// 2. Send each other replica `Compare` for the keys of which it is a home: up to 16 parts of at least `batch`
    ///    keys, each with a digest of keys and versions.
    ///
    /// # Other settings
    /// - `anti-entropy ranges`: 1.1 arms `Compare` (5.1).
    /// - `batch N`: the most keys in one message of 3.4, 5.2 and 7.2.
    pub(crate) fn on_compare_timer(&mut self) {
        if self.policy.anti_entropy == AntiEntropy::Off {
            return;
        }
        self.effects.arm.push(Timer::Compare);
        let after = self.replica.compared.take();
        let last = self.last_of(self.policy.compared_at_once(), after.as_ref());
        let range = (after, last);
        for peer in ReplicaSet::first(self.policy.replicas).without(self.me).iter() {
            let parts = self.parts(peer, &range);
            self.send(peer, Message::Compare { after: range.0.clone(), parts });
        }
        self.replica.compared = range.1;
    }

    /// The last of so many keys after `after`; nothing if that is to the end.
    pub(crate) fn last_of(&self, keys: usize, after: Option<&Key>) -> Option<Key> {
        let mut following = self.replica.durable.registers.after(after).map(|(key, _)| key);
        let last = following.by_ref().take(keys).last().cloned();
        last.filter(|_| following.next().is_some())
    }

    /// This replica's registers in a range.
    pub(crate) fn within(&self, (after, last): &Range) -> impl Iterator<Item = (&Key, &Register)> {
        let following = self.replica.durable.registers.after(after.as_ref());
        following.take_while(move |(key, _)| last.as_ref().is_none_or(|last| *key <= last))
    }

    /// This replica's versions in `range`, at keys that `peer` is a home of too.
    fn summary(&self, peer: ReplicaId, range: &Range) -> Vec<(Key, Vec<Version>)> {
        let shared = self.within(range).filter(|(key, _)| self.homes(key).contains(peer));
        shared.map(|(key, register)| (key.clone(), register.versions())).collect()
    }

    /// The parts of `range`, of equal size as far as possible, none of fewer keys than one message
    /// covers.
    fn parts(&self, peer: ReplicaId, range: &Range) -> Vec<Part> {
        let held = self.summary(peer, range);
        let size = held.len().div_ceil(PARTS).max(usize::from(self.policy.batch));
        let mut parts: Vec<_> = held.chunks(size).map(part_of).collect();
        match parts.last_mut() {
            Some(part) => part.last = range.1.clone(),
            None => parts.push(Part { last: range.1.clone(), ..part_of(&[]) }),
        }
        parts
    }

    /// Handles another home's digests. Where they differ, the replica that holds more keys divides the
    /// range, until one message covers it.
    ///
    /// # Rule 5.2: On message `Compare`, unless it is in doubt
    /// 1. For each part whose digest differs from its own: if neither has more than `batch` keys there, answer
    ///    `Summary`.
    /// 2. Otherwise answer `Compare`: with that range divided if it has at least as many keys as the sender, else with
    ///    its own digest of it.
    pub(crate) fn on_compare(&mut self, from: ReplicaId, mut after: Option<Key>, parts: Vec<Part>) {
        let most = u64::from(self.policy.batch);
        for theirs in parts {
            let range = (after, theirs.last.clone());
            let versions = self.summary(from, &range);
            let own = Part { last: range.1.clone(), ..part_of(&versions) };
            if own.digest != theirs.digest {
                let after = range.0.clone();
                let message = if own.keys.max(theirs.keys) <= most {
                    Message::Summary { after, last: own.last, versions }
                } else if own.keys >= theirs.keys {
                    Message::Compare { after, parts: self.parts(from, &range) }
                } else {
                    Message::Compare { after, parts: vec![own] }
                };
                self.send(from, message);
            }
            after = theirs.last;
        }
    }

    /// Another home holds other versions in this range: each sends the other the newer ones.
    ///
    /// # Rule 5.3: On message `Summary`, unless it is in doubt
    /// 1. Send `Repair` for each own key in the range of which the sender is a home, and whose versions are not in it;
    ///    and `Fetch` for each key whose versions it does not hold.
    pub(crate) fn on_summary(
        &mut self,
        from: ReplicaId,
        after: Option<Key>,
        last: Option<Key>,
        theirs: Vec<(Key, Vec<Version>)>,
    ) {
        let own = self.summary(from, &(after, last));
        let differing = own.iter().filter(|entry| !theirs.contains(entry));
        let keys: Vec<_> = differing.map(|(key, _)| key.clone()).collect();
        self.on_fetch(from, &keys);
        let wanted = theirs.into_iter().filter(|entry| !own.contains(entry));
        let keys: Vec<_> = wanted.map(|(key, _)| key).collect();
        if !keys.is_empty() {
            self.send(from, Message::Fetch { keys });
        }
    }

    /// Another home asks for the contents of `keys`.
    ///
    /// # Rule 5.4: On message `Fetch`, unless it is in doubt
    /// 1. Send `Repair` for each of the keys that it holds, and of which the sender is a home.
    pub(crate) fn on_fetch(&mut self, from: ReplicaId, keys: &[Key]) {
        for key in keys {
            let register = self.replica.durable.registers.get(key).cloned();
            if let Some(register) = register.filter(|_| self.homes(key).contains(from)) {
                self.send(from, Message::Repair { key: key.clone(), register });
            }
        }
    }
}

/// The part that consists of these keys.
pub(crate) fn part_of(versions: &[(Key, Vec<Version>)]) -> Part {
    let mut fingerprint = Fingerprint::default();
    versions.hash(&mut fingerprint);
    let last = versions.last().map(|(key, _)| key.clone());
    Part { last, keys: versions.len() as u64, digest: fingerprint.finish() }
}
