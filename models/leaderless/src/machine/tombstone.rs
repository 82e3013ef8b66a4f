//! Garbage-collects tombstones. Identifiers call this reaping.

use super::step::StepContext;
use crate::{Cell, Deletion, Message, Reaping, Register, Timer};
use holdfast_contract::vocabulary::{Author, Key, ReplicaId, ReplicaSet, Version};

impl StepContext<'_> {
    /// Starts to track which replicas have stored the tombstone of an acknowledged deletion, so
    /// that it can be dropped once all have.
    pub(crate) fn begin_reaping(
        &mut self,
        author: Author,
        key: Key,
        register: Register,
        holders: ReplicaSet,
    ) {
        // If the deletion is a retry, the key may have siblings beside the tombstone. So find the
        // tombstone by the deletion's request id.
        let mut versions = register.cells.iter().map(|cell| cell.version);
        let Some(version) = versions.find(|version| version.author == author) else { return };
        match self.policy.deletion {
            Deletion::ReapedEverywhere => {
                let reaping = Reaping { version, register, holders };
                self.replica.reaping.insert(key.clone(), reaping);
                self.reap_if_everywhere(&key);
            }
            Deletion::Tombstone | Deletion::ReapedAfterAWhile | Deletion::Erased => {}
        }
    }

    /// Handles a replica's acknowledgement of a tombstone that arrives after the client got its
    /// reply.
    pub(crate) fn note_tombstone(&mut self, from: ReplicaId, versions: &[Version]) {
        let mut reaping = self.replica.reaping.iter_mut();
        let found = reaping.find(|(_, of)| of.register.versions() == versions);
        let Some((key, reaping)) = found else {
            // ignored: no deletion waits for this late acknowledgement.
            return;
        };
        reaping.holders = reaping.holders.with(from);
        let key = key.clone();
        self.reap_if_everywhere(&key);
    }

    fn reap_if_everywhere(&mut self, key: &Key) {
        let Some(Reaping { version, holders, .. }) = self.replica.reaping.get(key) else { return };
        let version = *version;
        if !self.homes(key).is_subset(*holders) {
            return;
        }
        self.replica.reaping.remove(key);
        for home in self.other_homes(key).iter() {
            self.send(home, Message::Reap { key: key.clone(), version });
        }
        self.on_reap(key, version);
    }

    /// Resends each tracked tombstone to the replicas that have not acknowledged it.
    pub(crate) fn reap_again(&mut self) {
        for (key, Reaping { version, register, holders }) in self.replica.reaping.clone() {
            let tag = self.tag(version.author);
            for home in self.other_homes(&key).difference(holders).iter() {
                let (key, register) = (key.clone(), register.clone());
                self.send(home, Message::Store { tag, key, register });
            }
        }
    }

    /// Drops a tombstone that all replicas of the key have stored. Siblings that are concurrent
    /// with the deletion are kept.
    ///
    /// # Rule 4.10: On message `Reap`
    /// 1. If this replica stores a tombstone for the key with the version `m.version`, drop that
    ///    tombstone, and persist.
    ///
    /// # Other settings
    /// - `deletion reaped-everywhere`: the coordinator of a deletion keeps resending `Store` after
    ///   it has replied to the client (rule 2.7). Once every replica of the key has acknowledged
    ///   the tombstone, the coordinator sends them `Reap`, and they drop the tombstone (rule 4.10).
    pub(crate) fn on_reap(&mut self, key: &Key, version: Version) {
        let registers = &mut self.replica.durable.registers;
        let Some(mut register) = registers.get(key).cloned() else { return };
        let is_it = |cell: &Cell| cell.version == version && cell.value.is_none();
        if !register.cells.iter().any(is_it) {
            return;
        }
        register.cells.retain(|cell| !is_it(cell));
        if register.is_empty() {
            registers.remove(key);
        } else {
            registers.insert(key.clone(), register);
        }
        self.persist();
    }

    pub(crate) fn arm_for_tombstones(&mut self) {
        match self.policy.deletion {
            Deletion::ReapedAfterAWhile if self.tombstones().next().is_some() => {
                self.effects.arm.push(Timer::Reap);
            }
            Deletion::ReapedAfterAWhile
            | Deletion::Tombstone
            | Deletion::ReapedEverywhere
            | Deletion::Erased => {}
        }
    }

    fn tombstones(&self) -> impl Iterator<Item = &Key> {
        let registers = self.replica.durable.registers.iter();
        let is_dead = |register: &Register| register.cells.iter().all(|cell| cell.value.is_none());
        registers.filter(move |(_, register)| is_dead(register)).map(|(key, _)| key)
    }

    /// Drops this replica's tombstones when their grace period ends, whether or not the other
    /// replicas have stored them.
    ///
    /// # Rule 4.11: On timer `Reap`
    /// 1. Drop every key for which this replica stores only tombstones, and persist.
    ///
    /// # Other settings
    /// - `deletion reaped-after-a-while`: tombstones are dropped after a grace period. A replica
    ///   that has any tombstones arms the timer `Reap` whenever it stores a change to a key (rule
    ///   1.2). When that timer fires, the replica drops its tombstones (rule 4.11).
    pub(crate) fn on_reap_timer(&mut self) {
        if self.policy.deletion != Deletion::ReapedAfterAWhile {
            return;
        }
        let keys: Vec<_> = self.tombstones().cloned().collect();
        for key in &keys {
            self.replica.durable.registers.remove(key);
        }
        if !keys.is_empty() {
            self.persist();
        }
    }
}
