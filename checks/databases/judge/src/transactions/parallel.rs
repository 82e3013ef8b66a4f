//! Checks parallel snapshot isolation (Cerone and Gotsman 2016). A transaction must see all
//! transactions that it depends on. Every cycle of dependencies must contain at least two
//! anti-dependencies, which are reads of a version that another transaction overwrote.

use super::closure::{Closure, force, open_pair};
use super::decide::{DEEPEST, Decision, acyclic, either_order, spent};
use super::dependencies::{dependencies, missed};
use super::frame::Moments;
use super::graph::{Edge, Why};
use super::observed::{Observed, Version, Versions};
use crate::budget::Budget;
use crate::history::History;

/// Searches for an order of the writes of each key.
pub(super) fn parallel(history: &History, observed: &Observed, budget: &Budget) -> Decision {
    let counts = |why: &Why| !matches!(why, Why::Missed { .. });
    let mut moments = dependencies(history, observed, false, counts);
    moments.parallel = true;
    decide(&moments, observed, budget, 0)
}

fn decide(start: &Moments, observed: &Observed, budget: &Budget, depth: u32) -> Decision {
    let Some(_held) = budget.hold(start.graph.size()) else { return spent() };
    let mut moments = start.clone();
    let guessed = depth > 0;
    loop {
        let Some(sorted) = moments.graph.sorted() else { return acyclic(&moments, guessed) };
        let closure = Closure::new(&moments.graph, &sorted, budget);
        let Some(closure) = closure.filter(|_| !budget.is_over() && depth < DEEPEST) else {
            return spent();
        };
        let known = |versions: &Versions| versions.all[..versions.ordered].to_vec();
        if let Some(edges) = skew(&moments, observed, &closure, known) {
            return Decision::Cycle { edges, guessed };
        }
        match force(&mut moments, observed, &closure, budget) {
            Some(true) => continue,
            Some(false) => {}
            None => return spent(),
        }
        // Any order that fits the known one is tried.
        let mut index = vec![0; moments.graph.len()];
        sorted.iter().enumerate().for_each(|(at, node)| index[*node as usize] = at);
        let complete = |versions: &Versions| {
            let mut all = versions.all.clone();
            all[versions.ordered..]
                .sort_by_key(|version| version.writer.map_or(0, |writer| index[writer as usize]));
            all
        };
        if is_complete(&moments, observed, budget, complete) {
            return Decision::Kept;
        }
        let Some((key, a, b)) = open_pair(&moments, observed, &closure) else {
            return Decision::Kept;
        };
        drop(closure);
        return either_order(a, b, &|first, second| {
            let mut moments = moments.clone();
            moments.graph.add(first, second, Why::Overwritten { key });
            decide(&moments, observed, budget, depth + 1)
        });
    }
}

/// A transaction that sees a write but reads an earlier version.
fn skew(
    moments: &Moments,
    observed: &Observed,
    closure: &Closure<'_>,
    order: impl Fn(&Versions) -> Vec<Version>,
) -> Option<Vec<Edge>> {
    for (key, versions) in (0..).zip(&observed.keys) {
        let all = order(versions);
        for (index, version) in all.iter().enumerate() {
            // After the last write with a known position, any other may be next.
            let unordered = &versions.all[all.len()..];
            let next = all.get(index + 1).map_or(unordered, std::slice::from_ref);
            for writer in next.iter().filter_map(|next| next.writer) {
                let sees = |reader: &&u32| **reader != writer && closure.leads(writer, **reader);
                if let Some(reader) = version.readers.iter().find(sees) {
                    return Some(moments.condensed(&missed(moments, writer, *reader, key)));
                }
            }
        }
    }
    None
}

/// Whether an order of all writes explains all reads.
fn is_complete(
    moments: &Moments,
    observed: &Observed,
    budget: &Budget,
    order: impl Fn(&Versions) -> Vec<Version>,
) -> bool {
    let mut moments = moments.clone();
    for (key, versions) in (0..).zip(&observed.keys) {
        for pair in order(versions).windows(2) {
            if let (Some(first), Some(second)) = (pair[0].writer, pair[1].writer) {
                moments.graph.add(first, second, Why::Overwritten { key });
            }
        }
    }
    let Some(sorted) = moments.graph.sorted() else { return false };
    let closure = Closure::new(&moments.graph, &sorted, budget);
    closure.is_some_and(|closure| skew(&moments, observed, &closure, order).is_none())
}
