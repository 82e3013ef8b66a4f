//! Builds the graph of ordering constraints that an isolation level places on the starts and
//! commits of transactions.

use super::graph::{Edge, Graph, Why};
use super::observed::Observed;
use crate::history::{History, Operation};
use crate::order::Moment;

/// The constraints of an isolation level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Frame {
    /// Whether a transaction starts and commits at two times: snapshot isolation.
    pub(super) split: bool,
    /// Whether the order of each client counts.
    pub(super) session: bool,
    /// Whether real time counts.
    pub(super) time: bool,
}

/// A graph of the starts and commits of transactions.
#[derive(Clone, Debug)]
pub(super) struct Moments {
    /// The known edges.
    pub(super) graph: Graph,
    /// Whether start and commit are two nodes.
    pub(super) split: bool,
    /// Whether readers may start after writes that they miss: parallel snapshot isolation.
    pub(super) parallel: bool,
    /// The first node without a transaction. These nodes reduce the number of edges.
    pub(super) helpers: u32,
}

impl Moments {
    /// The node from which a transaction reads.
    #[must_use]
    pub(super) const fn begin(&self, transaction: u32) -> u32 {
        if self.split { 2 * transaction } else { transaction }
    }

    /// The node at which its writes become visible.
    #[must_use]
    pub(super) const fn commit(&self, transaction: u32) -> u32 {
        if self.split { 2 * transaction + 1 } else { transaction }
    }

    /// The transaction of a node.
    #[must_use]
    pub(super) const fn transaction(&self, node: u32) -> Option<u32> {
        match node {
            node if node >= self.helpers => None,
            node if self.split => Some(node / 2),
            node => Some(node),
        }
    }

    /// Adds that `first` writes the key before `second`, and that the readers of its version miss
    /// that write.
    pub(super) fn write_order(
        &mut self,
        key: u32,
        first: Option<u32>,
        readers: &[u32],
        second: u32,
    ) {
        if let Some(first) = first.filter(|first| *first != second) {
            self.graph.add(self.commit(first), self.begin(second), Why::Overwritten { key });
        }
        for reader in readers.iter().filter(|reader| **reader != second) {
            let (from, to) = (self.begin(*reader), self.commit(second));
            self.graph.add(from, to, Why::Missed { key });
        }
    }

    /// Converts a cycle of start and commit nodes into a cycle of transactions.
    #[must_use]
    pub(super) fn condensed(&self, cycle: &[Edge]) -> Vec<Edge> {
        let start = cycle.iter().position(|edge| self.transaction(edge.from).is_some());
        let Some(start) = start else { return Vec::new() };
        let mut condensed: Vec<Edge> = Vec::new();
        let mut open: Option<(u32, Why)> = None;
        for edge in cycle[start..].iter().chain(&cycle[..start]) {
            let (from, why) = open
                .take()
                .unwrap_or_else(|| (self.transaction(edge.from).unwrap_or_default(), edge.why));
            match self.transaction(edge.to) {
                Some(to) if to != from => condensed.push(Edge { from, to, why }),
                Some(_) => {}
                None => open = Some((from, why)),
            }
        }
        condensed
    }
}

/// The edges that are known without choosing an order of writes.
#[must_use]
pub(super) fn moments(history: &History, observed: &Observed, frame: Frame) -> Moments {
    let count = observed.transactions.len() as u32;
    let nodes = if frame.split { 2 * count } else { count };
    let graph = Graph::new(nodes as usize);
    let mut moments = Moments { graph, split: frame.split, parallel: false, helpers: nodes };
    if frame.split {
        for transaction in 0..count {
            let (begin, commit) = (moments.begin(transaction), moments.commit(transaction));
            moments.graph.add(begin, commit, Why::Within);
        }
    }
    for key in 0..observed.keys.len() as u32 {
        add_key(&mut moments, observed, key);
    }
    let effective = (0..count).filter(|one| observed.effective[*one as usize]);
    let effective = effective.map(|one| (one, &history.operations[observed.operation(one)]));
    if frame.session {
        add_sessions(&mut moments, effective.clone());
    }
    if frame.time {
        add_time(&mut moments, effective);
    }
    moments
}

fn add_key(moments: &mut Moments, observed: &Observed, key: u32) {
    let versions = &observed.keys[key as usize];
    for version in &versions.all {
        let Some(writer) = version.writer else { continue };
        for reader in version.readers.iter().filter(|reader| **reader != writer) {
            let (from, to) = (moments.commit(writer), moments.begin(*reader));
            moments.graph.add(from, to, Why::Read { key });
        }
    }
    let (ordered, unordered) = versions.all.split_at(versions.ordered);
    for [first, second] in ordered.array_windows() {
        let Some(second) = second.writer else { continue };
        moments.write_order(key, first.writer, &first.readers, second);
    }
    let Some(last) = ordered.last().filter(|_| !unordered.is_empty()) else { return };
    // All others follow the last writer with a known position.
    let written = moments.graph.grow();
    let missed = moments.graph.grow();
    if let Some(writer) = last.writer {
        moments.graph.add(moments.commit(writer), written, Why::Overwritten { key });
    }
    for reader in &last.readers {
        moments.graph.add(moments.begin(*reader), missed, Why::Missed { key });
    }
    for writer in unordered.iter().filter_map(|version| version.writer) {
        if last.writer != Some(writer) {
            moments.graph.add(written, moments.begin(writer), Why::Overwritten { key });
        }
        if !last.readers.contains(&writer) {
            moments.graph.add(missed, moments.commit(writer), Why::Missed { key });
        } else {
            // The writer may overwrite what it read itself; other readers come first.
            moments.write_order(key, None, &last.readers, writer);
        }
    }
}

fn add_sessions<'h>(moments: &mut Moments, effective: impl Iterator<Item = (u32, &'h Operation)>) {
    let mut last: rustc_hash::FxHashMap<usize, u32> = rustc_hash::FxHashMap::default();
    for (index, operation) in effective {
        if let Some(before) = last.insert(operation.session, index) {
            moments.graph.add(moments.commit(before), moments.begin(index), Why::Session);
        }
    }
}

fn add_time<'h>(moments: &mut Moments, effective: impl Iterator<Item = (u32, &'h Operation)>) {
    let mut events = Vec::new();
    for (index, operation) in effective {
        events.extend(Moment::both((operation.call, operation.returned), 0, index as usize));
    }
    events.sort_unstable();
    // A node for each time between a return and a later call.
    let mut barrier = None;
    let mut returned: Vec<u32> = Vec::new();
    for Moment { ends, operation, .. } in events {
        let index = operation as u32;
        if ends {
            returned.push(index);
            continue;
        }
        if !returned.is_empty() {
            let next = moments.graph.grow();
            if let Some(before) = barrier.replace(next) {
                moments.graph.add(before, next, Why::Time);
            }
            for done in returned.drain(..) {
                moments.graph.add(moments.commit(done), next, Why::Time);
            }
        }
        if let Some(barrier) = barrier {
            moments.graph.add(barrier, moments.begin(index), Why::Time);
        }
    }
}
