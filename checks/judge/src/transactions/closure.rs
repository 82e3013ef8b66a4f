//! Consequences of known orders: reachability, and forced orders of writes.

use super::frame::Moments;
use super::graph::Why;
use super::observed::Observed;
use crate::budget::{Budget, Held};

/// For each node, the set of nodes that it precedes.
#[derive(Debug)]
pub(super) struct Closure<'b> {
    words: usize,
    bits: Vec<u64>,
    _held: Held<'b>,
}

impl<'b> Closure<'b> {
    /// The closure of an acyclic graph, given a topological order; nothing if it would exceed the memory limit.
    #[must_use]
    pub(super) fn new(moments: &Moments, sorted: &[u32], budget: &'b Budget) -> Option<Self> {
        let nodes = moments.graph.len();
        let words = nodes.div_ceil(64);
        let _held = budget.hold(words * nodes * 8)?;
        let mut closure = Self { words, bits: vec![0; words * nodes], _held };
        let mut row = vec![0; words];
        for node in sorted.iter().rev() {
            if budget.is_spent() {
                return None;
            }
            row.fill(0);
            for (next, _) in moments.graph.after(*node) {
                let next = *next as usize;
                row[next / 64] |= 1 << (next % 64);
                let known = &closure.bits[next * words..][..words];
                row.iter_mut().zip(known).for_each(|(word, known)| *word |= known);
            }
            closure.bits[*node as usize * words..][..words].copy_from_slice(&row);
        }
        Some(closure)
    }

    /// Whether one node precedes another.
    #[must_use]
    pub(super) fn leads(&self, from: u32, to: u32) -> bool {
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
        writers.iter().enumerate().find_map(|(place, a)| {
            let other = writers[place + 1..].iter().find(|b| is_open(moments, closure, *a, **b));
            other.map(|b| (key, *a, *b))
        })
    })
}

/// Adds the orders of writes that the closure implies. Returns whether there were any, or nothing if a limit was
/// exceeded.
pub(super) fn force(
    moments: &mut Moments,
    observed: &Observed,
    closure: &Closure<'_>,
    budget: &Budget,
) -> Option<bool> {
    let mut forced = false;
    for (key, versions) in (0..).zip(&observed.keys) {
        let unordered = &versions.all[versions.ordered..];
        for (place, one) in unordered.iter().enumerate() {
            budget.hold(moments.graph.size())?;
            for other in &unordered[place + 1..] {
                let (Some(a), Some(b)) = (one.writer, other.writer) else { continue };
                if a == b {
                    continue;
                }
                if budget.is_spent() {
                    return None;
                }
                // If each has to be first, the graph gets a cycle.
                let first = reason(moments, closure, a, (b, &other.readers));
                let second = reason(moments, closure, b, (a, &one.readers));
                if let Some(reader) = first {
                    let order = (a, one.readers.as_slice(), b);
                    forced |= add_order(moments, closure, key, order, reader);
                }
                if let Some(reader) = second {
                    let order = (b, other.readers.as_slice(), a);
                    forced |= add_order(moments, closure, key, order, reader);
                }
            }
        }
    }
    Some(forced)
}

/// Why `first` has to write before `second`: that one starts too late, or a reader of `second`, which is named,
/// follows `first`.
fn reason(
    moments: &Moments,
    closure: &Closure<'_>,
    first: u32,
    (second, readers): (u32, &[u32]),
) -> Option<Option<u32>> {
    let comes_after = |reader: &&u32| {
        **reader != first && closure.leads(moments.commit(first), moments.begin(**reader))
    };
    let reader = readers.iter().find(comes_after).copied();
    let is_late = || closure.leads(moments.begin(first), moments.commit(second));
    reader.map(Some).or_else(|| is_late().then_some(None))
}

fn add_order(
    moments: &mut Moments,
    closure: &Closure<'_>,
    key: u32,
    (first, readers, second): (u32, &[u32], u32),
    reader: Option<u32>,
) -> bool {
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
