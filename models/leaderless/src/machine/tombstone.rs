//! Garbage collection of tombstones.

use super::step::Turn;
use crate::{Cell, Deletion, Message, Reaping, Register, Timer};
use holdfast_contract::vocabulary::{Author, Key, ReplicaId, ReplicaSet, Version};

impl Turn<'_> {
    /// Starts to track a deletion that is acknowledged: its coordinator counts the homes that have stored
    /// it.
    pub(crate) fn begin_reaping(
        &mut self,
        author: Author,
        key: Key,
        register: Register,
        holders: ReplicaSet,
    ) {
        // A repeated deletion may find siblings beside its tombstone.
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

    /// Another home has stored a tombstone whose client has been answered.
    pub(crate) fn note_tombstone(&mut self, from: ReplicaId, versions: &[Version]) {
        let mut reaping = self.replica.reaping.iter_mut();
        let found = reaping.find(|(_, of)| of.register.versions() == versions);
        let Some((key, reaping)) = found else {
            // ignored: enough others were faster.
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

    /// Repeats the tombstone to homes that have not stored it.
    pub(crate) fn reap_again(&mut self) {
        for (key, Reaping { version, register, holders }) in self.replica.reaping.clone() {
            let tag = self.tag(version.author);
            for home in self.other_homes(&key).difference(holders).iter() {
                let (key, register) = (key.clone(), register.clone());
                self.send(home, Message::Store { tag, key, register });
            }
        }
    }

    /// Drops a tombstone that all homes hold. Siblings that it had not seen stay.
    ///
    /// # Rule 4.10: On message `Reap`
    /// 1. Drop the tombstone of `m.version`, if the key has it, and persist.
    ///
    /// # Other settings
    /// - `deletion reaped-everywhere`: the coordinator of a deletion repeats `Store` in 2.7 until every home has
    ///   answered. Then it sends them `Reap` (4.10).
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

    /// Tombstones expire on every replica that holds them.
    ///
    /// # Rule 4.11: On timer `Reap`
    /// 1. Drop every register that has only tombstones, and persist.
    ///
    /// # Other settings
    /// - `deletion reaped-after-a-while`: each change in 1.2 arms `Reap` (4.11) if there are tombstones.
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
