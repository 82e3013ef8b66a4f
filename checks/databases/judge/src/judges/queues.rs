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

impl Element<'_> {
    /// The acknowledged enqueues with the times of their returns, the earliest first.
    fn acknowledged(&self, history: &History) -> Vec<(u64, usize)> {
        let end = |index: &usize| {
            let enqueue = &history.operations[*index];
            Some((enqueue.answer().and(enqueue.returned)?, *index))
        };
        let mut ends = Vec::from_iter(self.enqueued.iter().filter_map(end));
        ends.sort_unstable();
        ends
    }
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
    let is_observed = history.operations.iter().any(is_empty);
    if !is_observed && elements.values().all(|element| element.dequeued.is_empty()) {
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
        Data::Fifo => first_in_first_out(case, &elements),
        _ => unordered(history, &elements),
    });
}

/// Whether a client takes all elements at once.
pub(super) fn is_drained(history: &History) -> bool {
    history.operations.iter().any(|one| &*one.function == "drain")
}

/// The dequeues and drains without an answer.
fn unanswered(history: &History) -> impl Iterator<Item = &Operation> {
    history.operations.iter().filter(|one| is_unanswered(one))
}

fn is_unanswered(operation: &Operation) -> bool {
    operation.outcome == Outcome::Unknown && &*operation.function != "enqueue"
}

fn unwritten(elements: &[Element<'_>]) -> Option<Evidence> {
    let Element { value, dequeued, .. } = elements.iter().find(|one| one.enqueued.is_empty())?;
    let reason = format!("{value} came out, and no client enqueued it.");
    Some(Evidence::new("unwritten read", vec![dequeued[0]], reason))
}

/// Lost elements: acknowledged and never dequeued, unless an unanswered dequeue may have taken
/// them.
fn lost(history: &History, elements: &[Element<'_>]) -> Verdict {
    let mut lost: Vec<(&Value, usize)> = Vec::new();
    for element in elements {
        let left = element.acknowledged(history).into_iter().skip(element.dequeued.len());
        lost.extend(left.map(|(_, enqueue)| (element.value, enqueue)));
    }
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
        // Jepsen's clients fail with `:exhausted`.
        "dequeue" => match &one.outcome {
            Outcome::Ok(answer) => answer.is_nil(),
            Outcome::Failed(error) => matches!(error.word(), Some("exhausted" | "empty")),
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

/// A time in which one copy of an element was certainly in the queue. Its ends are excluded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Stay {
    since: u64,
    until: u64,
    enqueue: usize,
}

/// The stays of the `elements` of the queue with these `operations`, the earliest first. Each copy
/// leaves as early as it can.
fn stays(history: &History, operations: &[usize], elements: &[&Element<'_>]) -> Vec<Stay> {
    let mut stays = Vec::new();
    for element in elements {
        let mut calls = history.pick(&element.dequeued).map(|dequeue| dequeue.call);
        for (since, enqueue) in element.acknowledged(history) {
            stays.push(Stay { since, until: calls.next().unwrap_or(u64::MAX), enqueue });
        }
    }
    stays.sort_unstable();
    // A dequeue without an answer may have taken one copy that never came out, and a drain all.
    let mut pending = history.pick(operations).filter(|it| is_unanswered(it)).peekable();
    for stay in stays.iter_mut().filter(|it| it.until == u64::MAX) {
        let Some(taker) = pending.peek() else { break };
        stay.until = taker.call;
        pending.next_if(|it| &*it.function != "drain");
    }
    stays
}

/// A dequeue or a drain that ends with an empty queue, although the `stays` cover all its time.
fn overlooked(history: &History, operations: &[usize], stays: &[Stay]) -> Option<Evidence> {
    // Each stay here ends later than all that began before it.
    let mut longest: Vec<Stay> = Vec::new();
    for stay in stays {
        longest.extend(longest.last().is_none_or(|it| it.until < stay.until).then_some(*stay));
    }
    let mut empty = operations.iter().filter(|it| is_empty(&history.operations[**it]));
    empty.find_map(|index| {
        let operation = &history.operations[*index];
        let (mut at, end, mut cover) = (operation.call, operation.returned?, Vec::new());
        while at <= end {
            let stay = longest[..longest.partition_point(|it| it.since < at)].last();
            let stay = stay.filter(|it| at < it.until)?;
            cover.push(stay.enqueue);
            at = stay.until;
        }
        let value = &history.operations[*cover.last()?].input;
        let reason = format!("{value} was in the queue, and a {} missed it.", operation.function);
        cover.push(*index);
        Some(Evidence::new("overlooked element", cover, reason))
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
    let overlooked = || {
        let mut by_key: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for element in elements {
            let key = history.pick(&element.enqueued).next().and_then(|it| it.key.as_ref());
            by_key.entry(key).or_default().push(element);
        }
        history.by_key().iter().find_map(|operations| {
            let own = by_key.get(&history.operations[operations[0]].key.as_ref())?;
            overlooked(history, operations, &stays(history, operations, own))
        })
    };
    found.or_else(overlooked).map_or(Verdict::Kept, Verdict::from)
}

fn first_in_first_out(case: &mut Case<'_>, elements: &[Element<'_>]) -> Verdict {
    let history = case.history;
    if is_drained(history) {
        let reason = "a drain takes many elements at once: its order is not judged".to_owned();
        return Verdict::Undecided(reason);
    }
    let verdict = each_key(case, &|operations| {
        let mut numbers = Numbers::default();
        let part = Part::new(Fifo::default());
        part.with(history, operations, &mut |one| match (&*one.function, one.answer()) {
            ("enqueue", _) if !one.is_failed() => Some(Step::Enqueue(numbers.of(&one.input))),
            ("dequeue", _) if is_empty(one) => Some(Step::Empty),
            ("dequeue", Some(element)) => Some(Step::Dequeue(numbers.of(element))),
            _ => None,
        })
    });
    if !matches!(verdict, Verdict::Broken(_)) || unanswered(history).next().is_none() {
        return verdict;
    }
    // The search has left out the dequeues without an answer.
    match unordered(history, elements) {
        Verdict::Kept => Verdict::Undecided(
            "a dequeue has no answer: it may have taken the element that is missing".to_owned(),
        ),
        broken => broken,
    }
}
