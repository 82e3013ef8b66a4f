//! Transactions: the isolation levels that a history satisfies.

use super::initial::Initial;
use super::{Case, initial, stores};
use crate::data::Data;
use crate::guarantee::Guarantee;
use crate::history::History;
use crate::input::Unusable;
use crate::judgement::{Evidence, Verdict};
use crate::transactions::{
    Action, Decision, Direct, Edge, Observed, Transaction, Why, anomaly, level, observe_lists,
    observe_registers, transactions,
};

pub(super) fn judge(case: &mut Case<'_>) -> Result<(), Unusable> {
    let all = transactions(case.history)?;
    let mut steps = all.iter().flat_map(|transaction| &transaction.steps);
    if !steps.any(|step| matches!(step.action, Action::Read(Some(_)))) {
        case.nothing("no read");
        return Ok(());
    }
    let mut initial = Initial::default();
    let observed = if case.data == Data::ListAppend {
        lists(case, all)
    } else {
        initial = Initial::of_transactions(case, &all);
        observe_registers(all, &|key| initial.of(Some(key)))
    };
    let levels = super::questions(case.data);
    // The strongest level first: weaker ones then need no work.
    let mut kept: Option<Guarantee> = None;
    for guarantee in levels.iter().copied() {
        let wanted = case.wants(guarantee);
        if !wanted || !applies(case.history, guarantee) {
            if case.question.guarantee == Some(guarantee) {
                let reason = "the file does not tell what came first".to_owned();
                case.answer(guarantee, Verdict::Undecided(reason));
            }
            continue;
        }
        let verdict = if kept.is_some_and(|kept| kept.implies(guarantee)) {
            Verdict::Kept
        } else {
            decide(case, &observed, &initial, guarantee)
        };
        if verdict == Verdict::Kept && kept.is_none_or(|kept| !kept.implies(guarantee)) {
            kept = Some(guarantee);
        }
        case.answer(guarantee, verdict);
    }
    Ok(())
}

/// The versions of lists. If elements are there from the beginning, they are left out.
fn lists(case: &mut Case<'_>, all: Vec<Transaction>) -> Observed {
    let observed = observe_lists(all);
    if !observed.direct.iter().any(|direct| direct.anomaly == "unwritten read") {
        return observed;
    }
    let mut all = observed.transactions;
    let begun = initial::take_first_elements(case.history, &mut all);
    if !begun.is_empty() {
        case.assumed.push(format!("Lists that every read begins with were there before: {begun}."));
    }
    observe_lists(all)
}

/// Whether the file has the information that the guarantee needs.
pub(super) fn applies(history: &History, guarantee: Guarantee) -> bool {
    match guarantee {
        Guarantee::StrictSerializable => history.has_time,
        Guarantee::StrongSessionSerializable
        | Guarantee::StrongSessionSnapshotIsolation
        | Guarantee::CausalTransactions
        | Guarantee::StrongSessionReadAtomic => history.has_sessions,
        _ => true,
    }
}

fn decide(
    case: &Case<'_>,
    observed: &Observed,
    initial: &Initial,
    guarantee: Guarantee,
) -> Verdict {
    let direct = observed.direct.iter().filter(|direct| guarantee.implies(direct.breaks));
    // An error in a single read is more specific than a cycle.
    if let Some(direct) = direct.max_by_key(|direct| direct.breaks) {
        return Verdict::Broken(Box::new(direct_evidence(observed, direct)));
    }
    if guarantee == Guarantee::NoUnwrittenReads {
        return Verdict::Kept;
    }
    let is_searched = case.data == Data::RwRegister && guarantee == Guarantee::StrictSerializable;
    if observed.ambiguous.is_some() && is_searched {
        let all = &observed.transactions;
        return stores::strict_serializable(case.history, all, initial, &case.budget);
    }
    if let Some(reason) = &observed.ambiguous {
        return Verdict::Undecided(reason.clone());
    }
    match level(case.history, observed, guarantee, &case.budget) {
        Decision::Kept => Verdict::Kept,
        Decision::Undecided(reason) => Verdict::Undecided(reason),
        Decision::Cycle { edges, guessed } => {
            let mut found = evidence(case.history, observed, &edges, guessed);
            match guarantee {
                Guarantee::ReadAtomic => "fractured read".clone_into(&mut found.anomaly),
                Guarantee::CausalTransactions => {
                    "causality violated".clone_into(&mut found.anomaly);
                }
                _ => {}
            }
            Verdict::Broken(Box::new(found))
        }
    }
}

fn direct_evidence(observed: &Observed, direct: &Direct) -> Evidence {
    let operation = |one: &u32| observed.transactions[*one as usize].operation;
    Evidence {
        anomaly: direct.anomaly.to_owned(),
        operations: direct.transactions.iter().map(operation).collect(),
        reasons: vec![format!("{}.", direct.reason)],
        ..Evidence::default()
    }
}

/// The evidence for a cycle, with a sentence for each edge.
pub(super) fn evidence(
    history: &History,
    observed: &Observed,
    edges: &[Edge],
    guessed: bool,
) -> Evidence {
    let operation = |one: u32| observed.transactions[one as usize].operation;
    let name = |one: u32| history.name(operation(one));
    let mut reasons: Vec<String> = edges
        .iter()
        .map(|edge| {
            let (from, to) = (name(edge.from), name(edge.to));
            let key = |key: u32| {
                let key = &observed.keys[key as usize].key;
                if key.is_nil() { "the register".to_owned() } else { key.to_string() }
            };
            match edge.why {
                Why::Overwritten { key: one } => {
                    format!("{from} wrote {} before {to} did.", key(one))
                }
                Why::Forced { key: one, reader: Some(reader) } => format!(
                    "{from} wrote {} before {to} did: {} came after {from} and read what {to} wrote.",
                    key(one),
                    name(reader)
                ),
                Why::Forced { key: one, reader: None } => {
                    format!("{from} wrote {} before {to} did: no other order fits.", key(one))
                }
                Why::Read { key: one } => format!("{to} read {} as {from} wrote it.", key(one)),
                Why::Missed { key: one } => {
                    format!("{from} read {} without the write of {to}.", key(one))
                }
                Why::Session => format!("{from} and {to} are of one client, in this order."),
                Why::Time => format!("{from} returned before {to} was called."),
                Why::Within => format!("{from} began before it committed."),
            }
        })
        .collect();
    if guessed {
        reasons
            .push("The writes might have another order: that closes a cycle as well.".to_owned());
    }
    let keys = edges.iter().filter_map(|edge| match edge.why {
        Why::Overwritten { key }
        | Why::Forced { key, .. }
        | Why::Read { key }
        | Why::Missed { key } => Some(observed.keys[key as usize].key.clone()),
        _ => None,
    });
    let keys = keys.collect();
    let readers = edges.iter().filter_map(|edge| match edge.why {
        Why::Forced { reader, .. } => reader,
        _ => None,
    });
    let all = edges.iter().map(|edge| edge.from).chain(readers);
    let mut operations: Vec<usize> = all.map(operation).collect();
    operations.sort_unstable();
    operations.dedup();
    let dependencies = edges.iter().map(|edge| {
        let kind = match edge.why {
            Why::Overwritten { .. } | Why::Forced { .. } => "ww",
            Why::Read { .. } => "wr",
            Why::Missed { .. } => "rw",
            Why::Session => "client",
            Why::Time | Why::Within => "time",
        };
        (operation(edge.from), operation(edge.to), kind)
    });
    let dependencies = dependencies.collect();
    let anomaly = anomaly(edges);
    Evidence { anomaly, operations, keys, reasons, dependencies, ..Evidence::default() }
}
