//! Determines which isolation levels a history of transactions satisfies.

use super::initial::Initial;
use super::{Case, initial, stores};
use crate::budget::Budget;
use crate::data::Data;
use crate::guarantee::Guarantee;
use crate::history::History;
use crate::input::Unusable;
use crate::judgement::{Evidence, Verdict};
use crate::transactions::{
    Action, Decision, Edge, Observed, Transaction, Why, anomaly, level, observe_lists,
    observe_registers, transactions,
};
use crate::value::Value;

pub(super) fn judge(case: &mut Case<'_>) -> Result<(), Unusable> {
    let all = transactions(case.history)?;
    let mut steps = all.iter().flat_map(|transaction| &transaction.steps);
    if !steps.any(|step| matches!(step.action, Action::Read(Some(_)))) {
        case.nothing("no read");
        return Ok(());
    }
    if case.data == Data::ListAppend {
        require_lists(case.history, &all)?;
    }
    let mut initial = Initial::default();
    let observed = if case.data == Data::ListAppend {
        lists(case, all)
    } else {
        initial = Initial::of_transactions(case, &all);
        observe_registers(all, &|key| initial.of(Some(key)))
    };
    // The strongest level first: weaker ones then need no work.
    let mut kept: Option<Guarantee> = None;
    for &guarantee in super::questions(case.data) {
        if !applies(case.history, guarantee) {
            if case.question.guarantee.is_some() {
                let reason = "the file does not tell what came first".to_owned();
                case.answer(&[guarantee], &Verdict::Undecided(reason));
            }
        } else if kept.is_some_and(|kept| kept.implies(guarantee)) {
            case.answer(&[guarantee], &Verdict::Kept);
        } else if case.wants(guarantee) {
            let verdict = decide(case, &observed, &initial, guarantee);
            if verdict == Verdict::Kept {
                kept = Some(guarantee);
            }
            case.answer(&[guarantee], &verdict);
        }
    }
    Ok(())
}

/// Rejects a read that returns neither a list nor nil.
fn require_lists(history: &History, all: &[Transaction]) -> Result<(), Unusable> {
    for transaction in all {
        for step in &transaction.steps {
            if let Action::Read(Some(value)) = &step.action
                && !(value.is_nil() || value.elements().is_some())
            {
                let line = history.operations[transaction.operation].last_line();
                return Err(Unusable::expected(line, "a list in each read", &value.to_string()));
            }
        }
    }
    Ok(())
}

/// The versions of lists. If elements are there from the beginning, they are left out.
fn lists(case: &mut Case<'_>, all: Vec<Transaction>) -> Observed {
    let observed = observe_lists(all);
    let has_unwritten = observed.direct.iter().any(|direct| direct.anomaly == "unwritten read");
    if !has_unwritten || case.question.initial.is_some() {
        return observed;
    }
    let mut all = observed.transactions;
    let begun = initial::take_first_elements(case.history, &mut all);
    if !begun.is_empty() {
        case.guess = Some(Value::Map(begun.clone()));
        let begun = Vec::from_iter(begun.iter().map(|(key, list)| format!("{key} = {list}")));
        let begun = begun.join(", ");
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
        let operations = direct.transactions.iter().map(|one| observed.operation(*one)).collect();
        return Evidence::new(direct.anomaly, operations, format!("{}.", direct.reason)).into();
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
    verdict(case.history, observed, guarantee, &case.budget)
}

/// The verdict that the order of transactions gives.
pub(super) fn verdict(
    history: &History,
    observed: &Observed,
    guarantee: Guarantee,
    budget: &Budget,
) -> Verdict {
    let (edges, guessed) = match level(history, observed, guarantee, budget) {
        Decision::Kept => return Verdict::Kept,
        Decision::Undecided(reason) => return Verdict::Undecided(reason),
        Decision::Cycle { edges, guessed } => (edges, guessed),
    };
    let anomaly = match guarantee {
        Guarantee::ReadAtomic => "fractured read".to_owned(),
        Guarantee::CausalTransactions => "causality violated".to_owned(),
        _ => anomaly(&edges),
    };
    Evidence { anomaly, ..evidence(history, observed, &edges, guessed) }.into()
}

/// The evidence for a cycle, with a sentence for each edge.
fn evidence(history: &History, observed: &Observed, edges: &[Edge], guessed: bool) -> Evidence {
    let mut found = Evidence::default();
    let name = |one: u32| history.name(observed.operation(one));
    for edge in edges {
        let (from, to) = (name(edge.from), name(edge.to));
        let key = edge.why.key().map(|key| &observed.keys[key as usize].key);
        found.keys.extend(key.cloned());
        let key = key.filter(|key| !key.is_nil());
        let key = key.map_or_else(|| "the register".to_owned(), Value::to_string);
        let wrote = format!("{from} wrote {key} before {to} did");
        let (kind, reason) = match edge.why {
            Why::Overwritten { .. } => ("ww", format!("{wrote}.")),
            Why::Forced { reader: None, .. } => ("ww", format!("{wrote}: no other order fits.")),
            Why::Forced { reader: Some(reader), .. } => {
                found.operations.push(observed.operation(reader));
                let reader = name(reader);
                ("ww", format!("{wrote}: {reader} came after {from} and read what {to} wrote."))
            }
            Why::Read { .. } => ("wr", format!("{to} read {key} as {from} wrote it.")),
            Why::Missed { .. } => ("rw", format!("{from} read {key} without the write of {to}.")),
            Why::Session => {
                ("client", format!("{from} and {to} are of one client, in this order."))
            }
            Why::Time => ("time", format!("{from} returned before {to} was called.")),
            Why::Within => ("time", format!("{from} began before it committed.")),
        };
        found.reasons.push(reason);
        found.operations.push(observed.operation(edge.from));
        found.dependencies.push((observed.operation(edge.from), observed.operation(edge.to), kind));
    }
    if guessed {
        let reason = "The writes might have another order: that closes a cycle as well.";
        found.reasons.push(reason.to_owned());
    }
    found.operations.sort_unstable();
    found.operations.dedup();
    found
}
