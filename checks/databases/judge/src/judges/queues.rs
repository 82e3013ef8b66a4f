//! Checks queues for lost elements and for elements that were never enqueued. For
//! first-in-first-out queues, it also checks the order.

use rustc_hash::FxHashMap;

use super::Case;
use super::objects::{Part, each_key};
use crate::data::Data;
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::linear::{Fifo, Step};
use crate::value::{Numbers, Value};

/// The elements that an operation dequeued.
fn taken(operation: &Operation) -> &[Value] {
    let Some(answer) = operation.answer() else { return &[] };
    match &*operation.function {
        "dequeue" if !answer.is_nil() => std::slice::from_ref(answer),
        "drain" => answer.elements().unwrap_or_default(),
        _ => &[],
    }
}

/// An element with the operations that enqueued and dequeued it.
struct Element<'h> {
    value: &'h Value,
    enqueued: Vec<usize>,
    dequeued: Vec<usize>,
}

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let mut elements: FxHashMap<(Option<&Value>, &Value), Element<'_>> = FxHashMap::default();
    let new = |&(_, value): &_| Element { value, enqueued: Vec::new(), dequeued: Vec::new() };
    for (index, operation) in history.operations.iter().enumerate() {
        let key = operation.key.as_ref();
        if &*operation.function == "enqueue" {
            elements.entry((key, &operation.input)).or_insert_with_key(new).enqueued.push(index);
        }
        for element in taken(operation) {
            elements.entry((key, element)).or_insert_with_key(new).dequeued.push(index);
        }
    }
    if elements.values().all(|element| element.dequeued.is_empty()) {
        return case.nothing("nothing was dequeued");
    }
    let mut elements: Vec<Element<'_>> = elements.into_values().collect();
    elements.sort_by_key(|element| element.enqueued.iter().chain(&element.dequeued).min().copied());
    case.broken_if(Guarantee::NoUnwrittenReads, &|| unwritten(&elements));
    case.decide(Guarantee::NoLostWrites, &|_| lost(history, &elements));
    let twice = elements.iter().filter(|one| one.dequeued.len() > one.enqueued.len().max(1));
    let twice = twice.count();
    if twice > 0 {
        case.measured.push(format!("{twice} elements were delivered more than once."));
    }
    case.decide(Guarantee::Linearizable, &|case| match case.data {
        Data::Fifo => first_in_first_out(case),
        _ => unordered(history, &elements),
    });
}

/// Whether a client takes all elements at once.
pub(super) fn is_drained(history: &History) -> bool {
    history.operations.iter().any(|one| &*one.function == "drain")
}

/// The dequeues and drains without an answer.
fn unanswered(history: &History) -> impl Iterator<Item = &Operation> {
    let all = history.operations.iter();
    all.filter(|one| one.outcome == Outcome::Unknown && &*one.function != "enqueue")
}

fn unwritten(elements: &[Element<'_>]) -> Option<Evidence> {
    let Element { value, dequeued, .. } = elements.iter().find(|one| one.enqueued.is_empty())?;
    let reason = format!("{value} came out, and no client enqueued it.");
    Some(Evidence::new("unwritten read", vec![dequeued[0]], reason))
}

/// Lost elements: acknowledged and never dequeued, unless an unanswered dequeue may have taken
/// them.
fn lost(history: &History, elements: &[Element<'_>]) -> Verdict {
    let is_acknowledged = |index: &&usize| history.operations[**index].answer().is_some();
    let mut lost: Vec<(&Value, usize)> = elements
        .iter()
        .filter(|one| one.dequeued.is_empty())
        .filter_map(|one| Some((one.value, *one.enqueued.iter().find(is_acknowledged)?)))
        .collect();
    if lost.is_empty() {
        return Verdict::Kept;
    }
    let left = lost.len();
    // Others may still be in the queue: it was not found empty after they went in.
    let empty = last_empty(history);
    lost.retain(|(_, enqueue)| {
        let enqueue = &history.operations[*enqueue];
        enqueue.returned < empty.get(&enqueue.key.as_ref()).copied()
    });
    let Some((value, enqueue)) = lost.first() else {
        let reason = format!(
            "{left} elements did not come out, and the queue was not drained after them: dequeue until \
             nothing comes"
        );
        return Verdict::Undecided(reason);
    };
    let pending = unanswered(history).count();
    if unanswered(history).any(|one| &*one.function == "drain") {
        return Verdict::Undecided("a drain has no answer: it may hold what is missing".to_owned());
    }
    if lost.len() <= pending {
        let reason = format!(
            "{} acknowledged elements did not come out, and {pending} dequeues have no answer",
            lost.len()
        );
        return Verdict::Undecided(reason);
    }
    let reason = format!(
        "{value} was acknowledged and never came out ({} such elements, {pending} dequeues without \
         an answer).",
        lost.len()
    );
    Evidence::new("lost write", vec![*enqueue], reason).into()
}

/// Whether an operation empties a queue, or found it empty.
fn is_empty(one: &Operation) -> bool {
    match &*one.function {
        "drain" => one.answer().is_some(),
        // Jepsen's clients fail with `:exhausted`, or without a reason.
        "dequeue" => match &one.outcome {
            Outcome::Ok(answer) => answer.is_nil(),
            Outcome::Failed(error) => {
                error.is_nil() || matches!(error.word(), Some("exhausted" | "empty"))
            }
            Outcome::Unknown => false,
        },
        _ => false,
    }
}

/// For each queue, the last call that emptied it or found it empty.
fn last_empty(history: &History) -> FxHashMap<Option<&Value>, u64> {
    let mut last: FxHashMap<Option<&Value>, u64> = FxHashMap::default();
    for one in history.operations.iter().filter(|one| is_empty(one)) {
        let call = last.entry(one.key.as_ref()).or_default();
        *call = one.call.max(*call);
    }
    last
}

/// An element that was in the queue from the beginning to the end of a dequeue that found nothing.
fn overlooked(history: &History, elements: &[Element<'_>]) -> Option<Evidence> {
    let all = &history.operations;
    let has_pending = unanswered(history).next().is_some();
    let empty = |index: &usize| {
        &*all[*index].function == "dequeue" && all[*index].answer() == Some(&Value::Nil)
    };
    let empty: Vec<usize> = (0..all.len()).filter(empty).collect();
    elements.iter().find_map(|Element { value, enqueued, dequeued }| {
        // A dequeue without an answer may have taken what never came out.
        let ([enqueue], false) = (&**enqueued, has_pending && dequeued.is_empty()) else {
            return None;
        };
        let since = all[*enqueue].returned.filter(|_| all[*enqueue].answer().is_some())?;
        let until = dequeued.iter().map(|one| all[*one].call).min().unwrap_or(u64::MAX);
        // They are in the order of their calls.
        let first = empty.partition_point(|one| all[*one].call <= since);
        let within = empty[first..].iter().take_while(|one| all[**one].call < until);
        let mut within = within.filter(|one| all[**one].key == all[*enqueue].key);
        let found = within.find(|one| all[**one].returned.is_some_and(|end| end < until))?;
        let reason = format!("{value} was in the queue, and a dequeue found nothing.");
        Some(Evidence::new("overlooked element", vec![*enqueue, *found], reason))
    })
}

/// For a queue without order, each element is judged alone: it is dequeued at most once, not before
/// it was enqueued, and before the queue is found empty.
fn unordered(history: &History, elements: &[Element<'_>]) -> Verdict {
    let found = elements.iter().find_map(|Element { value, enqueued, dequeued }| {
        let possible = history.pick(enqueued).filter(|enqueue| !enqueue.is_failed());
        let mut begins: Vec<u64> = possible.map(|enqueue| enqueue.call).collect();
        if dequeued.len() > begins.len() {
            let operations = enqueued.iter().chain(dequeued).copied().collect();
            let reason = format!("{value} came out more often than it went in.");
            return Some(Evidence::new("duplicate delivery", operations, reason));
        }
        // The n-th dequeue of a value needs n earlier enqueues.
        let end = |index: &usize| Some((history.operations[*index].returned?, *index));
        let mut ends: Vec<(u64, usize)> = dequeued.iter().filter_map(end).collect();
        ends.sort_unstable();
        begins.sort_unstable();
        let early = ends.iter().zip(begins).find(|((end, _), begin)| end < begin);
        early.map(|((_, index), _)| {
            let reason = format!("{value} came out before it went in.");
            Evidence::new("future read", vec![*index, enqueued[0]], reason)
        })
    });
    found.or_else(|| overlooked(history, elements)).map_or(Verdict::Kept, Verdict::from)
}

fn first_in_first_out(case: &mut Case<'_>) -> Verdict {
    let history = case.history;
    if is_drained(history) {
        let reason = "a drain takes many elements at once: its order is not judged".to_owned();
        return Verdict::Undecided(reason);
    }
    each_key(case, &|operations| {
        let mut numbers = Numbers::default();
        let part = Part::new(Fifo::default());
        part.with(history, operations, &mut |one| match (&*one.function, one.answer()) {
            ("enqueue", _) if !one.is_failed() => Some(Step::Enqueue(numbers.of(&one.input))),
            ("dequeue", Some(Value::Nil)) => Some(Step::Empty),
            ("dequeue", Some(element)) => Some(Step::Dequeue(numbers.of(element))),
            _ => None,
        })
    })
}
