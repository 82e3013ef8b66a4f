//! Searches for an order of the writes to each key under which the dependency graph of the
//! transactions has no cycle.

use super::closure::{Closure, force, is_open, open_pair};
use super::frame::Moments;
use super::graph::{Edge, Why};
use super::observed::Observed;
use super::schedule::{Schedule, schedule};
use crate::budget::Budget;
use crate::history::History;

/// The answer for one isolation level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Some order of the transactions satisfies the level.
    Kept,
    /// No valid order exists, as this cycle shows. If `guessed`, the cycle assumes one order of two
    /// writes, and the opposite order has a cycle too.
    Cycle {
        /// The edges, between transactions.
        edges: Vec<Edge>,
        /// Whether the cycle depends on an order of writes that was tried.
        guessed: bool,
    },
    /// The search exceeded its limits.
    Undecided(String),
}

/// The greatest depth of a search. Each level has its own graph.
pub(super) const DEEPEST: u32 = 200;

pub(super) fn spent() -> Decision {
    Decision::Undecided("time or memory ran out".to_owned())
}

/// Returns a short cycle of the graph, or `Kept` if there is none.
pub(super) fn acyclic(moments: &Moments, guessed: bool) -> Decision {
    let edges = moments.graph.cycle().map(|cycle| moments.condensed(&cycle));
    edges.map_or(Decision::Kept, |edges| Decision::Cycle { edges, guessed })
}

/// Searches for an order of all transactions. `depth` is the number of guessed orders of writes in
/// `moments`.
#[must_use]
pub(super) fn decide(
    history: &History,
    observed: &Observed,
    mut moments: Moments,
    budget: &Budget,
    depth: u32,
) -> Decision {
    let mut first = true;
    loop {
        let Some(_held) = budget.hold(moments.graph.size()).filter(|_| !budget.is_over()) else {
            return spent();
        };
        let Some(sorted) = moments.graph.sorted() else { return acyclic(&moments, depth > 0) };
        if first && let Schedule::Complete = schedule(history, observed, &moments, budget) {
            return Decision::Kept;
        }
        first = false;
        if budget.is_over() || depth == DEEPEST {
            return spent();
        }
        let Some(closure) = Closure::new(&moments.graph, &sorted, budget) else {
            let transactions = observed.transactions.len();
            return Decision::Undecided(format!(
                "{transactions} transactions need more time or memory"
            ));
        };
        match force(&mut moments, observed, &closure, budget) {
            Some(true) => continue,
            Some(false) => {}
            None => return spent(),
        }
        let stuck = match schedule(history, observed, &moments, budget) {
            Schedule::Complete => return Decision::Kept,
            Schedule::Stuck(stuck) => stuck,
        };
        let open = stuck.filter(|(_, a, b)| is_open(&moments, &closure, *a, *b));
        let Some((key, a, b)) = open.or_else(|| open_pair(&moments, observed, &closure)) else {
            return Decision::Undecided("no schedule was found".to_owned());
        };
        drop(closure);
        return either_order(b, a, &|first, second| {
            let mut moments = moments.clone();
            let versions = &observed.keys[key as usize].all;
            let version = versions.iter().find(|version| version.writer == Some(first));
            let readers = version.map(|version| version.readers.as_slice()).unwrap_or_default();
            moments.write_order(key, Some(first), readers, second);
            decide(history, observed, moments, budget, depth + 1)
        });
    }
}

/// Tries one order of two writers, and the other one if that closes a cycle.
pub(super) fn either_order(a: u32, b: u32, decide: &dyn Fn(u32, u32) -> Decision) -> Decision {
    match decide(a, b) {
        Decision::Cycle { .. } => decide(b, a),
        decided => decided,
    }
}

/// The name of the anomaly for a cycle (Adya 1999).
#[must_use]
pub(crate) fn anomaly(cycle: &[Edge]) -> String {
    let count = |is: fn(&Why) -> bool| cycle.iter().filter(|edge| is(&edge.why)).count();
    let missed = count(|why| matches!(why, Why::Missed { .. }));
    let read = count(|why| matches!(why, Why::Read { .. }));
    let is_missed = |edge: &Edge| matches!(edge.why, Why::Missed { .. });
    let adjacent = (0..cycle.len())
        .any(|at| is_missed(&cycle[at]) && is_missed(&cycle[(at + 1) % cycle.len()]));
    let is_pair_on_one_key = matches!(cycle, [one, other] if one.why.key() == other.why.key());
    let name = match (missed, read) {
        // Two transactions that both write a key, one of them over a version that it has not seen.
        (1.., 0) if is_pair_on_one_key => "lost update",
        (0, 0) => "G0, write cycle",
        (0, _) => "G1c, circular information flow",
        (1, _) => "G-single, read skew",
        _ if !adjacent => "G-nonadjacent",
        _ => "G2-item, write skew",
    };
    let suffix = if count(|why| *why == Why::Time) > 0 {
        ", in real time"
    } else if count(|why| *why == Why::Session) > 0 {
        ", in the order of a client"
    } else {
        ""
    };
    format!("{name}{suffix}")
}
