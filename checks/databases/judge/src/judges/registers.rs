//! Checks registers. A search decides linearizability, and weaker guarantees are checked if each
//! value is written only once.

use rustc_hash::FxHashSet;

use super::access::{Access, access, attempted, shown};
use super::initial::Initial;
use super::objects::{Part, each_key};
use super::{Case, sessions};
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Answer, Evidence, Verdict};
use crate::linear::Register;
use crate::value::{Numbers, Value};

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let observes = |operation| match access(history, operation) {
        Some(Access::Read(_) | Access::ReadOther(_)) => true,
        Some(Access::Swap(..)) => operation.outcome != Outcome::Unknown,
        _ => false,
    };
    if !history.operations.iter().any(observes) {
        return case.nothing("no read");
    }
    let initial = Initial::of_registers(case);
    case.decide(Guarantee::Linearizable, &|case| {
        let mut verdict = each_key(case, &|operations| part(history, operations, &initial));
        if let Verdict::Broken(evidence) = &mut verdict {
            explain(history, evidence, &initial);
        }
        verdict
    });
    if let [Answer { guarantee: Guarantee::Linearizable, verdict: Verdict::Kept }] =
        case.answers[..]
    {
        // Linearizability implies the others, also if the question does not include them.
        for &guarantee in &super::questions(case.data)[1..] {
            case.answers.push(Answer { guarantee, verdict: Verdict::Kept });
        }
    } else {
        case.broken_if(Guarantee::NoUnwrittenReads, &|| {
            history.by_key().iter().find_map(|key| unwritten(history, key, &initial))
        });
        sessions::judge(case, &initial);
    }
}

fn part(history: &History, operations: &[usize], initial: &Initial) -> Part<'static> {
    let mut numbers = Numbers::default();
    let key = history.operations[operations[0]].key.as_ref();
    let part = Part::new(Register { initial: numbers.of(initial.of(key)) });
    part.with(history, operations, &mut |one| Some(access(history, one)?.step(&mut numbers)))
}

/// A read of a value that no client has written.
fn unwritten(history: &History, operations: &[usize], initial: &Initial) -> Option<Evidence> {
    let key = history.operations[operations[0]].key.as_ref();
    // A failed write may have been visible, too.
    let mut tried: FxHashSet<&Value> = history.pick(operations).filter_map(attempted).collect();
    tried.insert(initial.of(key));
    operations.iter().zip(history.pick(operations)).find_map(|(index, read)| {
        let value = shown(history, read).filter(|value| !tried.contains(value))?;
        let reason = format!("{value} is read, and no client wrote it.");
        Some(Evidence::new("unwritten read", vec![*index], reason).at(key))
    })
}

/// Names the anomaly, from the last operation of the evidence and the writes before it.
fn explain(history: &History, evidence: &mut Evidence, initial: &Initial) {
    let Some(last) = history.pick(&evidence.operations).max_by_key(|one| one.call) else { return };
    let value = match access(history, last) {
        Some(Access::Read(value)) => value,
        Some(Access::Swap(..) | Access::ReadOther(_)) => {
            return "impossible compare-and-set".clone_into(&mut evidence.anomaly);
        }
        _ => return,
    };
    let is_initial = value == initial.of(last.key.as_ref());
    let writes = |one: &Operation| one.key == last.key && attempted(one) == Some(value);
    let has_no_effect = |one: &Operation| !writes(one) || one.is_failed();
    let anomaly = match history.operations.iter().position(writes) {
        None if !is_initial => "unwritten read",
        Some(first) if !is_initial && history.operations[first..].iter().all(has_no_effect) => {
            name_failure(evidence, first, value);
            "aborted read"
        }
        None | Some(_) => missed_write(history, evidence, last, value),
    };
    evidence.anomaly = anomaly.to_owned();
    if is_initial && !value.is_nil() {
        evidence.reasons.push(format!("{value} was there before the first write."));
    }
}

/// Adds the failed write whose value was read.
fn name_failure(evidence: &mut Evidence, failed: usize, value: &Value) {
    if !evidence.operations.contains(&failed) {
        evidence.operations.insert(0, failed);
    }
    evidence.reasons.insert(0, format!("{value} is read, and its write failed."));
}

/// The name of the anomaly if a read returns an old value.
fn missed_write(
    history: &History,
    found: &Evidence,
    read: &Operation,
    old: &Value,
) -> &'static str {
    let is_earlier = |one: &Operation| one.returned.is_some_and(|returned| returned < read.call);
    // Acknowledged before the read began, with another value.
    let earlier = history.pick(&found.operations).filter(|one| is_earlier(one));
    let written = earlier.filter_map(|one| access(history, one)?.written());
    let missed: Vec<&Value> = written.filter(|value| *value != old).collect();
    // Whether a read returned one of them before this one began.
    let mut is_known = false;
    for one in history.operations.iter().filter(|one| one.key == read.key) {
        let shows = shown(history, one).is_some_and(|value| missed.contains(&value));
        // Nil was never written, so reading it is not a resurrected write.
        if shows && is_earlier(one) && !old.is_nil() {
            return "resurrected write";
        }
        is_known |= shows && !is_earlier(one);
    }
    if missed.is_empty() || is_known { "stale read" } else { "lost write" }
}
