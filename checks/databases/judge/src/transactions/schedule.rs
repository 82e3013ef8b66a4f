//! Builds a schedule, which is one order of all transactions that explains the results of their
//! reads.

use std::collections::BTreeSet;

use super::frame::Moments;
use super::observed::Observed;
use crate::budget::Budget;
use crate::history::History;

/// The result of looking for a schedule.
#[derive(Debug)]
pub(super) enum Schedule {
    /// All transactions fit.
    Complete,
    /// No transaction fits next. The data names a key whose present version still has readers, the
    /// transaction that wrote it, and the one that would overwrite it.
    Stuck(Option<(u32, u32, u32)>),
}

/// The state of each key whose order of writes is open.
struct Keys {
    /// The writer of the present version, and the number of its remaining readers.
    current: Vec<(Option<u32>, usize)>,
    /// A transaction that has started and will write the key.
    writer: Vec<Option<u32>>,
    /// The keys that each transaction writes, with the number of readers of its version.
    writes: Vec<Vec<(u32, usize)>>,
    /// The keys that each transaction reads.
    reads: Vec<Vec<u32>>,
}

impl Keys {
    fn new(observed: &Observed) -> Self {
        let count = observed.transactions.len();
        let mut keys = Self {
            current: vec![(None, 0); observed.keys.len()],
            writer: vec![None; observed.keys.len()],
            writes: vec![Vec::new(); count],
            reads: vec![Vec::new(); count],
        };
        for (key, versions) in (0..).zip(&observed.keys) {
            for version in &versions.all[versions.ordered..] {
                if let Some(writer) = version.writer {
                    keys.writes[writer as usize].push((key, version.readers.len()));
                }
                for reader in &version.readers {
                    keys.reads[*reader as usize].push(key);
                }
            }
        }
        keys
    }

    /// A key that prevents the transaction from starting or committing.
    fn obstacle(&self, transaction: u32, begins: bool, commits: bool) -> Option<u32> {
        let blocked = |key: &u32| {
            let key = *key as usize;
            let is_written = self.writer[key].is_some_and(|writer| writer != transaction);
            let own = self.reads[transaction as usize].iter().filter(|read| **read == key as u32);
            // A transaction's own read does not prevent its write, if it starts now.
            let own = if begins { own.count() } else { 0 };
            begins && is_written || commits && self.current[key].1 > own
        };
        self.writes[transaction as usize].iter().map(|(key, _)| *key).find(blocked)
    }

    fn begin(&mut self, transaction: u32) {
        for key in &self.reads[transaction as usize] {
            self.current[*key as usize].1 -= 1;
        }
        for (key, _) in &self.writes[transaction as usize] {
            self.writer[*key as usize] = Some(transaction);
        }
    }

    fn commit(&mut self, transaction: u32) {
        for (key, readers) in &self.writes[transaction as usize] {
            self.current[*key as usize] = (Some(transaction), *readers);
            self.writer[*key as usize] = None;
        }
    }
}

/// Schedules transactions greedily, the earliest first. The graph has no cycle.
#[must_use]
pub(super) fn schedule(
    history: &History,
    observed: &Observed,
    moments: &Moments,
    budget: &Budget,
) -> Schedule {
    let graph = &moments.graph;
    let mut missing = vec![0_u32; graph.len()];
    for node in 0..graph.len() as u32 {
        graph.after(node).iter().for_each(|(next, _)| missing[*next as usize] += 1);
    }
    let time = |node: u32| {
        let Some(transaction) = moments.transaction(node) else { return 0 };
        let operation = &history.operations[observed.operation(transaction)];
        let is_begin = moments.split && node == moments.begin(transaction);
        if is_begin { operation.call } else { operation.returned.unwrap_or(operation.call) }
    };
    let mut ready: BTreeSet<(u64, u32)> = (0..graph.len() as u32)
        .filter(|node| missing[*node as usize] == 0)
        .map(|node| (time(node), node))
        .collect();
    let mut keys = Keys::new(observed);
    loop {
        if budget.is_spent() {
            return Schedule::Stuck(None);
        }
        let roles = |node: u32| {
            let transaction = moments.transaction(node)?;
            let begins = node == moments.begin(transaction);
            Some((transaction, begins, node == moments.commit(transaction)))
        };
        let obstacle = |node: u32| {
            let (transaction, begins, commits) = roles(node)?;
            keys.obstacle(transaction, begins, commits)
        };
        let next = ready.iter().copied().find(|(_, node)| obstacle(*node).is_none());
        let Some(next) = next else {
            let conflict = ready.iter().find_map(|(_, node)| {
                let key = obstacle(*node)?;
                let current = keys.current[key as usize].0?;
                Some((key, current, roles(*node)?.0))
            });
            return if ready.is_empty() { Schedule::Complete } else { Schedule::Stuck(conflict) };
        };
        ready.remove(&next);
        if let Some((transaction, begins, commits)) = roles(next.1) {
            if begins {
                keys.begin(transaction);
            }
            if commits {
                keys.commit(transaction);
            }
        }
        for (after, _) in graph.after(next.1) {
            missing[*after as usize] -= 1;
            if missing[*after as usize] == 0 {
                ready.insert((time(*after), *after));
            }
        }
    }
}
