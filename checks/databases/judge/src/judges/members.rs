//! Checks linearizability of sets whose clients also remove elements, or ask whether the set
//! contains an element.

use super::Case;
use super::objects::{Part, each_key};
use crate::guarantee::Guarantee;
use crate::history::{History, Operation};
use crate::judgement::{Evidence, Verdict};
use crate::linear::{Member, Members, Step};
use crate::value::{Numbers, Value};

/// Whether clients do more than adding elements and reading all.
pub(super) fn applies(history: &History) -> bool {
    history.operations.iter().any(|one| matches!(&*one.function, "remove" | "contains"))
}

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let tells = reports_changes(history);
    let shows = |one: &Operation| {
        one.answer().is_some() && (tells || matches!(&*one.function, "read" | "get" | "contains"))
    };
    if !history.operations.iter().any(shows) {
        return case.nothing("no read");
    }
    case.assumed.push("The set is empty at first.".to_owned());
    if tells {
        let note = "Additions and removals answer whether they changed the set.";
        case.assumed.push(note.to_owned());
    }
    case.decide(Guarantee::Linearizable, &|case| {
        let mut verdict = each_key(case, &|operations| part(history, operations, tells));
        if let Verdict::Broken(evidence) = &mut verdict {
            evidence.anomaly = anomaly(history, evidence).to_owned();
        }
        verdict
    });
}

/// The name of the anomaly: the last operation shows an element that was removed, or misses one.
fn anomaly(history: &History, evidence: &Evidence) -> &'static str {
    let all = || history.pick(&evidence.operations);
    let Some(last) = all().max_by_key(|one| one.call) else { return "no order" };
    let shows = |element: &Value| match last.answer() {
        Some(answer) if &*last.function == "contains" => {
            (last.input == *element).then(|| told(answer) == Some(true))
        }
        Some(answer) => answer.elements().map(|elements| elements.contains(element)),
        None => None,
    };
    let is = |name: &str, shown: bool| {
        all().any(|one| &*one.function == name && shows(&one.input) == Some(shown))
    };
    match () {
        () if is("remove", true) => "removed element is back",
        () if is("add", false) && !is("remove", false) => "lost write",
        () => "no order",
    }
}

/// What an answer says about a change: true or 1, false or 0.
pub(super) fn told(answer: &Value) -> Option<bool> {
    match answer {
        Value::Bool(told) => Some(*told),
        Value::Int(count @ 0..=1) => Some(*count == 1),
        _ => None,
    }
}

/// Whether the replies to additions and removals say if the set changed. Replies that are always
/// `true` do not.
fn reports_changes(history: &History) -> bool {
    let changes =
        history.operations.iter().filter(|one| matches!(&*one.function, "add" | "remove"));
    let mut answers = changes.filter(|one| one.answer() != Some(&one.input)).map(Operation::answer);
    // `true` may say that all went well, and 1 is the number of changed elements.
    answers.clone().flatten().all(|answer| told(answer).is_some())
        && answers.any(|answer| matches!(answer, Some(Value::Int(_) | Value::Bool(false))))
}

fn part(history: &History, operations: &[usize], tells: bool) -> Part<'static> {
    let mut numbers = Numbers::default();
    let mut read: Vec<Box<[u32]>> = Vec::new();
    let mut steps = Vec::new();
    for index in operations {
        let operation = &history.operations[*index];
        let answer = operation.answer();
        let found = answer.filter(|answer| **answer != operation.input).and_then(told);
        let change = match (&*operation.function, found.filter(|_| tells)) {
            ("add" | "remove", _) if operation.is_failed() => continue,
            ("add", None) => Member::Add,
            ("add", Some(true)) => Member::AddNew,
            ("add", Some(false)) => Member::Present,
            ("remove", None) => Member::Remove,
            ("remove", Some(true)) => Member::RemoveKnown,
            ("remove", Some(false)) => Member::Absent,
            ("contains", _) => match answer.and_then(told) {
                Some(true) => Member::Present,
                Some(false) => Member::Absent,
                None => continue,
            },
            _ => {
                let Some(shown) = answer else { continue };
                let shown = shown.elements().unwrap_or_default();
                let mut content: Vec<u32> = shown.iter().map(|one| numbers.of(one)).collect();
                content.sort_unstable();
                content.dedup();
                steps.push((*index, Step::Get(read.len() as u32)));
                read.push(content.into());
                continue;
            }
        };
        steps.push((*index, Step::Member(numbers.of(&operation.input), change)));
    }
    let mut part = Part::new(Members::new(read));
    for (index, step) in steps {
        part.add(index, &history.operations[index], step);
    }
    part
}
