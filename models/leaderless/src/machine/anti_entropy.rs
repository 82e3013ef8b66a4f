//! Implements anti-entropy: replicas compare their data in the background, and repair the
//! differences (Demers et al. 1987).
//!
//! Two replicas first compare the digests of a range of keys. If the digests differ, they split the
//! range and compare the digests of its parts, until a part is small enough to list its keys and
//! versions. Every message therefore has a bounded size. This amounts to descending a Merkle tree
//! (Merkle 1987; DeCandia et al. 2007, §4.7).
//!
//! Unlike in Dynamo, no tree is stored. The replica that has more keys in a range splits the range
//! at its own keys, and computes the digests on demand, as in range-based set reconciliation (Meyer
//! 2023).

use std::hash::{Hash, Hasher};

use super::step::StepContext;
use crate::config::placement::Fingerprint;
use crate::{AntiEntropy, Leaderless, Message, Part, Register, Timer};
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet, Version};

/// A range of keys, from the first bound (exclusive) to the second (inclusive). `None` means that
/// the range is unbounded on that side.
pub(crate) type Range = (Option<Key>, Option<Key>);

/// The maximum number of parts that a range is split into. The limit lets the digests of all parts,
/// each with the part's last key, fit into one datagram.
const PARTS: usize = 16;

impl Leaderless {
    /// The number of keys that one round of anti-entropy compares. It is small enough that a
    /// replica can send all repairs even if every key differs.
    #[must_use]
    pub fn compared_at_once(&self) -> usize {
        self.most_parts() * usize::from(self.batch)
    }

    /// With the tiny batches of models, a range is only halved, so that a few keys need several
    /// rounds.
    const fn most_parts(&self) -> usize {
        if self.batch <= 2 { 2 } else { PARTS }
    }
}

impl StepContext<'_> {
    /// Starts a round of anti-entropy: sends digests of the next range of keys to every other
    /// replica.
    ///
    /// # Rule 5.1: On timer `Compare`
    /// 1. Arm `Compare` again. This round's range starts after the key `compared`, and covers up to
    ///    16 × `batch` of this replica's keys. Set `compared` to the last of these keys. If no key
    ///    follows, the range extends to the end of the key space, and the next round starts from
    ///    the first key again.
    /// 2. Send `Compare` to each other replica. The message covers the keys in this round's range,
    ///    but only those that the receiver is a replica of. Split these keys into at most 16 parts.
    ///    Each part except the last has at least `batch` keys. The message has a digest of each
    ///    part's keys and versions.
    ///
    /// # Other settings
    /// - `anti-entropy off`: a replica that starts (rule 1.1) does not arm the timer `Compare`, so
    ///   it never runs a round of anti-entropy (rule 5.1).
    /// - `batch N`: one message lists the values or versions of at most N keys. This limit applies
    ///   to recovery (rule 3.4), anti-entropy (rule 5.2) and membership changes (rule 7.2). If N is
    ///   1 or 2, as in models, the number 16 in rules 5.1 and 5.2 becomes 2.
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

    /// Returns the last key of a range that starts after the key `after` and contains up to `keys`
    /// of this replica's keys. Returns `None` if no key follows that range.
    pub(crate) fn last_of(&self, keys: usize, after: Option<&Key>) -> Option<Key> {
        let mut following = self.replica.durable.registers.after(after).map(|(key, _)| key);
        let last = following.by_ref().take(keys).last().cloned();
        last.filter(|_| following.next().is_some())
    }

    /// Iterates over the keys that this replica stores in a range, each with its versioned value
    /// (register).
    pub(crate) fn within(&self, (after, last): &Range) -> impl Iterator<Item = (&Key, &Register)> {
        let following = self.replica.durable.registers.after(after.as_ref());
        following.take_while(move |(key, _)| last.as_ref().is_none_or(|last| *key <= last))
    }

    /// This replica's versions in `range`, for those keys that `peer` is a replica of, too.
    fn summary(&self, peer: ReplicaId, range: &Range) -> Vec<(Key, Vec<Version>)> {
        let shared = self.within(range).filter(|(key, _)| self.homes(key).contains(peer));
        shared.map(|(key, register)| (key.clone(), register.versions())).collect()
    }

    /// Splits `range` into parts of equal size, with at least `batch` keys each. Only the last part
    /// may be smaller.
    fn parts(&self, peer: ReplicaId, range: &Range) -> Vec<Part> {
        let held = self.summary(peer, range);
        let size =
            held.len().div_ceil(self.policy.most_parts()).max(usize::from(self.policy.batch));
        let mut parts: Vec<_> = held.chunks(size).map(part_of).collect();
        match parts.last_mut() {
            Some(part) => part.last = range.1.clone(),
            None => parts.push(Part { last: range.1.clone(), ..part_of(&[]) }),
        }
        parts
    }

    /// Compares another replica's digests with this replica's own. The replica that has more keys
    /// in a differing range splits that range, until its versions fit into one message.
    ///
    /// # Rule 5.2: On message `Compare`, unless the replica is recovering
    /// 1. For each range in the message, compute this replica's own digest. If the two digests
    ///    differ, take the first of the following steps that applies.
    /// 2. If the range is small, with at most `batch` keys on each of the two replicas, answer
    ///    `Summary` with this replica's versions in the range.
    /// 3. If this replica has at least as many keys in the range as the sender, split the range
    ///    into at most 16 parts, as at the start of a round (rule 5.1). Answer `Compare` with the
    ///    digests of the parts.
    /// 4. Otherwise the sender has more keys in the range. Answer `Compare` with this replica's
    ///    digest of the whole range, so that the sender splits the range.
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

    /// Handles another replica's list of versions for a key range whose digests differ. The two
    /// replicas exchange the values whose versions differ, and each keeps the newer ones.
    ///
    /// # Rule 5.3: On message `Summary`, unless the replica is recovering
    /// 1. Send `Repair` for each of this replica's keys in the message's range that `m.versions`
    ///    omits, or has with different versions. Skip keys that the sender is not a replica of.
    /// 2. If `m.versions` has keys that this replica lacks, or stores with different versions,
    ///    request those keys with one `Fetch`.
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

    /// Sends another replica the values and versions of `keys`, which it has asked for during
    /// anti-entropy.
    ///
    /// # Rule 5.4: On message `Fetch`, unless the replica is recovering
    /// 1. For each key in `m.keys`, send `Repair` with the key's register. Skip a key if this
    ///    replica stores nothing for it, or if the sender is not a replica of that key.
    pub(crate) fn on_fetch(&mut self, from: ReplicaId, keys: &[Key]) {
        for key in keys {
            let register = self.replica.durable.registers.get(key).cloned();
            if let Some(register) = register.filter(|_| self.homes(key).contains(from)) {
                self.send(from, Message::Repair { key: key.clone(), register });
            }
        }
    }
}

/// Summarises a range of keys as a `Part`, which has the last key, the number of keys, and the
/// digest of the keys and versions.
pub(crate) fn part_of(versions: &[(Key, Vec<Version>)]) -> Part {
    let mut fingerprint = Fingerprint::default();
    versions.hash(&mut fingerprint);
    let last = versions.last().map(|(key, _)| key.clone());
    Part { last, keys: versions.len() as u64, digest: fingerprint.finish() }
}
