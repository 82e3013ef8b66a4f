//! Search for an order of writes that lets all transactions fit into one order.

use super::closure::{Closure, force, is_open, open_pair};
use super::frame::{Frame, Moments, moments};
use super::graph::{Edge, Why};
use super::observed::Observed;
use super::schedule::{Schedule, schedule};
use crate::budget::Budget;
use crate::history::History;

/// The answer for one isolation level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// There is an order.
    Kept,
    /// None exists: this cycle closes. If `guessed`, it closes for one order of two writes, and
    /// another one for the other.
    Cycle {
        /// The edges, between transactions.
        edges: Vec<Edge>,
        /// Whether it depends on an order of writes that was tried.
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

/// A short cycle of the graph; kept if it has none.
pub(super) fn acyclic(moments: &Moments, guessed: bool) -> Decision {
    let edges = moments.graph.cycle().map(|cycle| moments.condensed(&cycle));
    edges.map_or(Decision::Kept, |edges| Decision::Cycle { edges, guessed })
}

/// Searches for an order of all transactions.
#[must_use]
pub(super) fn decide(
    history: &History,
    observed: &Observed,
    frame: Frame,
    budget: &Budget,
) -> Decision {
    let start = moments(history, observed, frame);
    Decider { history, observed, budget }.decide(start, 0)
}

struct Decider<'a> {
    history: &'a History,
    observed: &'a Observed,
    budget: &'a Budget,
}

impl Decider<'_> {
    fn decide(&self, mut moments: Moments, depth: u32) -> Decision {
        let mut first = true;
        loop {
            let Some(_held) =
                self.budget.hold(moments.graph.size()).filter(|_| !self.budget.is_over())
            else {
                return spent();
            };
            let Some(sorted) = moments.graph.sorted() else { return acyclic(&moments, depth > 0) };
            let scheduled = || schedule(self.history, self.observed, &moments, self.budget);
            if first && let Schedule::Complete = scheduled() {
                return Decision::Kept;
            }
            first = false;
            if self.budget.is_over() || depth == DEEPEST {
                return spent();
            }
            let Some(closure) = Closure::new(&moments, &sorted, self.budget) else {
                let transactions = self.observed.transactions.len();
                let reason = format!("{transactions} transactions need more time or memory");
                return Decision::Undecided(reason);
            };
            match force(&mut moments, self.observed, &closure, self.budget) {
                Some(true) => continue,
                Some(false) => {}
                None => return spent(),
            }
            let stuck = match schedule(self.history, self.observed, &moments, self.budget) {
                Schedule::Complete => return Decision::Kept,
                Schedule::Stuck(stuck) => stuck,
            };
            let open = stuck.filter(|(_, a, b)| is_open(&moments, &closure, *a, *b));
            let Some(pair) = open.or_else(|| open_pair(&moments, self.observed, &closure)) else {
                return Decision::Undecided("no schedule was found".to_owned());
            };
            drop(closure);
            return self.split(&moments, pair, depth);
        }
    }

    /// Tries both orders of two writes.
    fn split(&self, moments: &Moments, (key, a, b): (u32, u32, u32), depth: u32) -> Decision {
        let mut last = None;
        for (first, second) in [(b, a), (a, b)] {
            let mut moments = moments.clone();
            let versions = &self.observed.keys[key as usize].all;
            let version = versions.iter().find(|version| version.writer == Some(first));
            let readers = version.map(|version| version.readers.as_slice()).unwrap_or_default();
            moments.write_order(key, Some(first), readers, second);
            match self.decide(moments, depth + 1) {
                cycle @ Decision::Cycle { .. } => last = Some(cycle),
                decided => return decided,
            }
        }
        last.unwrap_or(Decision::Kept)
    }
}

/// The name of the anomaly for a cycle (Adya 1999).
#[must_use]
pub fn anomaly(cycle: &[Edge]) -> String {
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
