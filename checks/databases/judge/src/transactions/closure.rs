//! Computes the transitive closure of the known order between transactions, and derives from it
//! which writes must precede which others.

use super::frame::Moments;
use super::graph::{Graph, Why};
use super::observed::Observed;
use crate::budget::{Budget, Held};

/// For each node, the set of nodes that it precedes.
#[derive(Debug)]
pub(crate) struct Closure<'b> {
    words: usize,
    bits: Vec<u64>,
    _held: Held<'b>,
}

impl<'b> Closure<'b> {
    /// The closure of an acyclic graph, given a topological order; nothing if it would exceed the
    /// memory limit.
    #[must_use]
    pub(crate) fn new(
        graph: &Graph<impl Clone>,
        sorted: &[u32],
        budget: &'b Budget,
    ) -> Option<Self> {
        let nodes = graph.len();
        let words = nodes.div_ceil(64);
        let _held = budget.hold(words * nodes * 8)?;
        let mut closure = Self { words, bits: vec![0; words * nodes], _held };
        let mut row = vec![0; words];
        for node in sorted.iter().rev() {
            if budget.is_spent() {
                return None;
            }
            row.fill(0);
            for (next, _) in graph.after(*node) {
                row[*next as usize / 64] |= 1 << (next % 64);
                row.iter_mut().zip(closure.row(*next)).for_each(|(word, known)| *word |= known);
            }
            closure.bits[*node as usize * words..][..words].copy_from_slice(&row);
        }
        Some(closure)
    }

    /// The nodes that a node precedes, one bit each.
    #[must_use]
    pub(crate) fn row(&self, node: u32) -> &[u64] {
        &self.bits[node as usize * self.words..][..self.words]
    }

    /// Whether one node precedes another.
    #[must_use]
    pub(crate) fn leads(&self, from: u32, to: u32) -> bool {
        self.bits[from as usize * self.words + to as usize / 64] >> (to % 64) & 1 == 1
    }
}

/// Whether neither of two writers is known to precede the other.
pub(super) fn is_open(moments: &Moments, closure: &Closure<'_>, a: u32, b: u32) -> bool {
    a != b
        && !closure.leads(moments.commit(a), moments.begin(b))
        && !closure.leads(moments.commit(b), moments.begin(a))
}

/// Two writes of a key whose order is open.
pub(super) fn open_pair(
    moments: &Moments,
    observed: &Observed,
    closure: &Closure<'_>,
) -> Option<(u32, u32, u32)> {
    (0..).zip(&observed.keys).find_map(|(key, versions)| {
        let unordered = &versions.all[versions.ordered..];
        let writers: Vec<u32> = unordered.iter().filter_map(|version| version.writer).collect();
        writers.iter().enumerate().find_map(|(index, a)| {
            let other = writers[index + 1..].iter().find(|b| is_open(moments, closure, *a, **b));
            other.map(|b| (key, *a, *b))
        })
    })
}

/// Adds the orders of writes that the closure implies. Returns whether there were any, or nothing
/// if a limit was exceeded.
pub(super) fn force(
    moments: &mut Moments,
    observed: &Observed,
    closure: &Closure<'_>,
    budget: &Budget,
) -> Option<bool> {
    let mut forced = false;
    for (key, versions) in (0..).zip(&observed.keys) {
        let unordered = &versions.all[versions.ordered..];
        for (index, one) in unordered.iter().enumerate() {
            budget.hold(moments.graph.size())?;
            for other in &unordered[index + 1..] {
                let (Some(a), Some(b)) = (one.writer, other.writer) else { continue };
                if a == b {
                    continue;
                }
                if budget.is_spent() {
                    return None;
                }
                // If each has to be first, the graph gets a cycle.
                let (a, b) = ((a, &one.readers[..]), (b, &other.readers[..]));
                forced |= force_order(moments, closure, key, a, b);
                forced |= force_order(moments, closure, key, b, a);
            }
        }
    }
    Some(forced)
}

/// Orders the write of `first` before that of `second`, if `first` begins before `second` commits,
/// or precedes a reader of `second`. Returns whether an edge was added.
fn force_order(
    moments: &mut Moments,
    closure: &Closure<'_>,
    key: u32,
    (first, readers): (u32, &[u32]),
    (second, later_readers): (u32, &[u32]),
) -> bool {
    let comes_after = |reader: &&u32| {
        **reader != first && closure.leads(moments.commit(first), moments.begin(**reader))
    };
    let reader = later_readers.iter().find(comes_after).copied();
    if reader.is_none() && !closure.leads(moments.begin(first), moments.commit(second)) {
        return false;
    }
    let mut added = false;
    let (commit, begin) = (moments.commit(first), moments.begin(second));
    if !closure.leads(commit, begin) {
        moments.graph.add(commit, begin, Why::Forced { key, reader });
        added = true;
    }
    if moments.parallel {
        return added;
    }
    for reader in readers.iter().filter(|reader| **reader != second) {
        let (from, to) = (moments.begin(*reader), moments.commit(second));
        if !closure.leads(from, to) {
            moments.graph.add(from, to, Why::Missed { key });
            added = true;
        }
    }
    added
}
