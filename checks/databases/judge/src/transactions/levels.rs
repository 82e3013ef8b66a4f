//! Isolation levels, from read uncommitted to strict serializable.

use super::closure::Closure;
use super::decide::{Decision, acyclic, decide};
use super::dependencies::{dependencies, missed};
use super::frame::{Frame, moments};
use super::graph::Why;
use super::observed::Observed;
use super::parallel::parallel;
use crate::budget::Budget;
use crate::guarantee::Guarantee;
use crate::history::History;

/// Decides one isolation level by the order of transactions. Violations that are visible without a
/// graph are in [`Observed::direct`].
#[must_use]
pub fn level(
    history: &History,
    observed: &Observed,
    guarantee: Guarantee,
    budget: &Budget,
) -> Decision {
    let ordered = |split, session, time| {
        let known = moments(history, observed, Frame { split, session, time });
        decide(history, observed, known, budget, 0)
    };
    let only =
        |counts: fn(&Why) -> bool| acyclic(&dependencies(history, observed, false, counts), false);
    match guarantee {
        Guarantee::StrictSerializable | Guarantee::Linearizable => ordered(false, true, true),
        Guarantee::StrongSessionSerializable | Guarantee::Sequential => ordered(false, true, false),
        Guarantee::Serializable | Guarantee::RepeatableRead => ordered(false, false, false),
        Guarantee::StrongSessionSnapshotIsolation => ordered(true, true, false),
        Guarantee::SnapshotIsolation => ordered(true, false, false),
        Guarantee::ParallelSnapshotIsolation => parallel(history, observed, budget),
        Guarantee::CausalTransactions | Guarantee::Causal => {
            visible(history, observed, Sight::Causal, budget)
        }
        Guarantee::StrongSessionReadAtomic => visible(history, observed, Sight::Session, budget),
        Guarantee::ReadAtomic => visible(history, observed, Sight::Reads, budget),
        Guarantee::ReadCommitted => only(|why| !matches!(why, Why::Missed { .. })),
        Guarantee::ReadUncommitted => only(|why| matches!(why, Why::Overwritten { .. })),
        _ => Decision::Kept,
    }
}

/// Which other transactions a transaction sees.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sight {
    /// The transactions whose writes it reads.
    Reads,
    /// As `Reads`, plus the earlier transactions of its session.
    Session,
    /// The transitive closure of `Session`.
    Causal,
}

/// Read atomic and causal consistency: a transaction that another one sees, directly or through
/// others, precedes the versions that it reads (Biswas and Enea 2019).
fn visible(history: &History, observed: &Observed, sight: Sight, budget: &Budget) -> Decision {
    let sessions = sight != Sight::Reads;
    let is_seen = |why: &Why| matches!(why, Why::Read { .. } | Why::Session);
    let seen = dependencies(history, observed, sessions, is_seen);
    let closure = match seen.graph.sorted() {
        None => return acyclic(&seen, false),
        Some(sorted) if sight == Sight::Causal => {
            match Closure::new(&seen.graph, &sorted, budget) {
                None => return Decision::Undecided("the memory limit was reached".to_owned()),
                closure => closure,
            }
        }
        Some(_) => None,
    };
    let session = |one: u32| history.operations[observed.operation(one)].session;
    let sees = |writer: u32, reader: u32| match &closure {
        Some(closure) => closure.leads(writer, reader),
        None if sessions && writer < reader && session(writer) == session(reader) => true,
        None => seen.graph.after(writer).iter().any(|(next, _)| *next == reader),
    };
    let mut order =
        dependencies(history, observed, sessions, |why| !matches!(why, Why::Missed { .. }));
    for (key, versions) in (0..).zip(&observed.keys) {
        for version in &versions.all {
            if budget.hold(order.graph.size()).is_none() {
                return Decision::Undecided("the memory limit was reached".to_owned());
            }
            for reader in &version.readers {
                if budget.is_over() {
                    return Decision::Undecided("the time limit was reached".to_owned());
                }
                for other in versions.all.iter().filter_map(|other| other.writer) {
                    let is_other = Some(other) != version.writer && other != *reader;
                    if !is_other || !sees(other, *reader) {
                        continue;
                    }
                    let Some(writer) = version.writer else {
                        // The transaction sees a write, but reads the initial value.
                        let edges = missed(&seen, other, *reader, key);
                        return Decision::Cycle { edges, guessed: false };
                    };
                    order.graph.add(other, writer, Why::Forced { key, reader: Some(*reader) });
                }
            }
        }
    }
    acyclic(&order, false)
}
