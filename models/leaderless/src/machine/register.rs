//! Resolves conflicts: decides which of two versions of a key wins, and which versions are kept as
//! siblings.

use std::cmp::Ordering;

use super::step::StepContext;
use crate::{Agreement, Cell, Deletion, Leaderless, Register, Safeguard, TieBreak};
use holdfast_contract::vocabulary::{Key, Value, Version};

impl Register {
    /// Creates a key's stored state (register) from one versioned value, `cell`. The causal context
    /// is empty.
    #[must_use]
    pub fn of(cell: Cell) -> Self {
        Self { cells: vec![cell], ..Self::default() }
    }

    /// Whether nothing is stored for the key, not even a tombstone, as for a key that was never
    /// written.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.cells.is_empty()
    }

    /// The stored value or tombstone (cell) with the highest version.
    #[must_use]
    pub fn latest(&self) -> Option<&Cell> {
        self.cells.last()
    }

    /// The versions that are stored for the key, in ascending order.
    #[must_use]
    pub fn versions(&self) -> Vec<Version> {
        self.cells.iter().map(|cell| cell.version).collect()
    }

    /// The distinct values that are stored for the key, in ascending order. Tombstones are left
    /// out.
    #[must_use]
    pub fn values(&self) -> Vec<Value> {
        let mut values: Vec<_> = self.cells.iter().filter_map(|cell| cell.value.clone()).collect();
        values.sort();
        values.dedup();
        values
    }

    /// Merges two copies of a key, and keeps concurrent versions as siblings. A version is dropped
    /// if the other copy has seen it, according to its causal context, but no longer stores it. In
    /// that case a later update has replaced the version (Preguiça et al. 2010). If a coordinator
    /// has lost its disk and given one dot to two updates, neither replaces the other.
    fn union(&self, other: &Self) -> Self {
        let stays = |cell: &&Cell, there: &Self| {
            let dot = cell.version.dot();
            there.cells.iter().any(|it| it.version.dot() == dot) || !there.seen.contains(dot)
        };
        let own = self.cells.iter().filter(|cell| stays(cell, other));
        let theirs = other.cells.iter().filter(|cell| stays(cell, self));
        let mut cells: Vec<_> = own.chain(theirs).cloned().collect();
        cells.sort();
        cells.dedup();
        let mut seen = self.seen.clone();
        seen.merge(&other.seen);
        Self { cells, seen }
    }
}

impl Leaderless {
    /// Merges an incoming copy of a key (`heard`) into the stored copy (`held`). The result has the
    /// winning version, or all siblings.
    #[must_use]
    pub fn merge(&self, held: &Register, heard: &Register) -> Register {
        if self.keeps_siblings() {
            return held.union(heard);
        }
        match (held.latest(), heard.latest()) {
            (_, None) => held.clone(),
            (Some(old), Some(new)) if !self.supersedes(new, old) => held.clone(),
            (Some(_) | None, Some(_)) => heard.clone(),
        }
    }

    /// Whether the incoming versioned value `new` replaces the stored one, `old`.
    fn supersedes(&self, new: &Cell, old: &Cell) -> bool {
        let (at, was) = (new.version, old.version);
        let by_time = (at.time, at.tick).cmp(&(was.time, was.tick));
        let by_author = (at.author, at.origin).cmp(&(was.author, was.origin));
        let order = match (self.agreement, self.ties) {
            // Versions are Paxos ballots here. No two proposers share a ballot, so the proposer
            // (`origin`) breaks ties.
            (Agreement::Conditional | Agreement::Everything, _) => {
                by_time.then(at.origin.cmp(&was.origin)).then(by_author)
            }
            (Agreement::Nothing, TieBreak::Author) => by_time.then(by_author),
            // Two writes of the same value need an order, too. Otherwise replicas could keep
            // different versions of the same value, and anti-entropy would try to repair them
            // forever.
            (Agreement::Nothing, TieBreak::Value) => {
                by_time.then(new.value.cmp(&old.value)).then(by_author)
            }
            (Agreement::Nothing, TieBreak::Arrival) if new == old => Ordering::Equal,
            (Agreement::Nothing, TieBreak::Arrival) => by_time.then(Ordering::Greater),
        };
        order == Ordering::Greater
    }
}

impl StepContext<'_> {
    /// Returns this replica's value and version of `key`. If it stores none, it merges the hints
    /// that it keeps for `key` and returns the result. Without hints, the result is empty.
    pub(crate) fn held(&self, key: &Key) -> Register {
        if let Some(register) = self.replica.durable.registers.get(key) {
            return register.clone();
        }
        self.hints_of(key)
            .iter()
            .fold(Register::default(), |all, (_, kept)| self.policy.merge(&all, kept))
    }

    /// Merges `register` into this replica's register for `key`, and persists any change.
    ///
    /// # Core rule 1.2: *Hold* a register, which means to store it locally if it is newer
    /// 1. If the given register is newer than `registers[key]`, store it there, and persist.
    ///    Otherwise change nothing. An empty register counts as older than any other, and is never
    ///    put into `registers`.
    ///
    /// # Other settings
    /// - `ties value`, `ties arrival`: these settings break the tie between two writes whose
    ///   versions have the same timestamp (`time` and `tick`). With `value`, the greater value
    ///   wins, and if the values are equal, the higher version. With `arrival`, the write that
    ///   arrives later wins.
    /// - `versions siblings`: a replica merges an incoming copy of a key with its own copy, instead
    ///   of keeping only the newer one (rule 1.2). It drops a value from one copy only if the other
    ///   copy has replaced that value. A copy has replaced a value if it has the value's dot in its
    ///   causal context `seen`, but contains no value with that dot. The new `seen` is the union of
    ///   both contexts.
    /// - `deletion erased`: a replica keeps no tombstones. If an incoming tombstone wins over the
    ///   stored value (rule 1.2), the replica removes the value and stores nothing in its place.
    pub(crate) fn hold(&mut self, key: &Key, register: &Register) {
        let held = self.replica.durable.registers.get(key).cloned().unwrap_or_default();
        let mut next = if self.policy.has(Safeguard::OlderContentsIgnored) {
            self.policy.merge(&held, register)
        } else {
            register.clone()
        };
        self.observe(register);
        if self.policy.deletion == Deletion::Erased {
            next.cells.retain(|cell| cell.value.is_some());
        }
        if next == held {
            return;
        }
        let registers = &mut self.replica.durable.registers;
        if next == Register::default() {
            registers.remove(key);
        } else {
            registers.insert(key.clone(), next);
        }
        self.persist();
        self.arm_for_tombstones();
    }
}
