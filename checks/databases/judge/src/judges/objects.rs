//! Checks linearizability of objects such as registers or counters, separately for each key.

use rustc_hash::FxHashMap;

use super::Case;
use super::shrink::smallest;
use crate::budget::Budget;
use crate::clock::length;
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::linear::{Call, Found, Mutex, Object, Step, search};
use crate::order::by_key;

/// The operations on one key.
pub(super) struct Part<'a> {
    /// The sequential specification.
    pub(super) object: Box<dyn Object + 'a>,
    /// The operations with their effects.
    pub(super) calls: Vec<Call>,
    /// For each call, its operation in the history.
    pub(super) operations: Vec<usize>,
}

impl<'a> Part<'a> {
    pub(super) fn new(object: impl Object + 'a) -> Self {
        Self { object: Box::new(object), calls: Vec::new(), operations: Vec::new() }
    }

    /// Adds an operation with its possible effect `step`.
    pub(super) fn add(&mut self, index: usize, operation: &Operation, step: Step) {
        let end = operation.returned.filter(|_| operation.outcome != Outcome::Unknown);
        self.calls.push(Call { step, begin: operation.call, end });
        self.operations.push(index);
    }

    /// Adds each of `operations` for which `step` returns a step.
    pub(super) fn with<'h>(
        mut self,
        history: &'h History,
        operations: &[usize],
        step: &mut dyn FnMut(&'h Operation) -> Option<Step>,
    ) -> Self {
        for (index, operation) in operations.iter().zip(history.pick(operations)) {
            if let Some(step) = step(operation) {
                self.add(*index, operation, step);
            }
        }
        self
    }
}

/// The share of the remaining time for each step towards smaller evidence.
const SHARE: u32 = 4;

/// The operations on a key that have no order.
struct Broken<'a> {
    part: Part<'a>,
    /// The call after whose return no order is left.
    stuck: usize,
    /// The longest order before it.
    order: Vec<usize>,
    /// Calls that are known to have no order.
    core: Option<Vec<usize>>,
    /// Whether all that returned before `stuck` have an order.
    is_first: bool,
}

/// Checks each key for linearizability. `part` converts the operations of one key.
pub(super) fn each_key<'p>(case: &mut Case<'_>, part: &dyn Fn(&[usize]) -> Part<'p>) -> Verdict {
    let mut parts = case.history.by_key().into_iter().map(|operations| part(&operations));
    linearizable(case.history, &case.budget, &mut parts, &mut case.orders)
}

/// Judges each key, and explains the one that is the first to have no order. Found orders are kept.
pub(super) fn linearizable(
    history: &History,
    budget: &Budget,
    parts: &mut dyn Iterator<Item = Part<'_>>,
    orders: &mut Vec<Vec<usize>>,
) -> Verdict {
    let mut earliest: Option<Broken<'_>> = None;
    let mut undecided = None;
    let (mut count, mut bad) = (0, 0);
    for part in parts {
        count += 1;
        match search(&*part.object, &part.calls, budget) {
            Found::Order(order) => {
                orders.push(order.iter().map(|call| part.operations[*call]).collect());
            }
            Found::Undecided(reason) => undecided = Some(reason),
            Found::Nothing { stuck, order, core } => {
                bad += 1;
                let broken = Broken { part, stuck, order, is_first: core.is_none(), core };
                let broken = broken.at_the_first_wrong(&budget.share(SHARE));
                earliest = earliest.into_iter().chain([broken]).min_by_key(Broken::time);
            }
        }
    }
    let Some(broken) = earliest else {
        return undecided.map_or(Verdict::Kept, Verdict::Undecided);
    };
    let mut evidence = explain(history, broken, budget);
    if count > 1 {
        evidence.reasons.push(format!("So it is with {bad} of {count} keys."));
    }
    evidence.into()
}

impl Broken<'_> {
    /// When the impossible call returns.
    fn time(&self) -> u64 {
        self.part.calls[self.stuck].end.unwrap_or(u64::MAX)
    }

    /// Bisects for the first return that leaves no valid order, if the budget allows. A shortcut
    /// may have found a later one.
    fn at_the_first_wrong(self, budget: &Budget) -> Self {
        /// The greatest number of calls for which bisecting is tried.
        const MOST: usize = 200_000;
        let Part { object, calls, operations } = &self.part;
        let ends = calls.iter().filter_map(|call| call.end);
        let mut ends: Vec<u64> = ends.filter(|end| *end <= self.time()).collect();
        if self.is_first || ends.len() > MOST {
            return self;
        }
        ends.sort_unstable();
        let found = |until| search(&**object, &known_at(calls, until), budget);
        let first = ends.partition_point(|end| matches!(found(*end), Found::Order(_)));
        let Some(until) = ends.get(first).copied().filter(|_| !budget.is_over()) else {
            return self;
        };
        let Found::Nothing { stuck, order, core } = found(until) else { return self };
        let begun = calls.iter().zip(operations).filter(|(call, _)| call.begin <= until);
        let operations = begun.map(|(_, operation)| *operation).collect();
        let part = Part { calls: known_at(calls, until), operations, object: self.part.object };
        Self { part, stuck, order, core, is_first: true }
    }
}

/// The calls as they are known at the time `until`.
fn known_at(calls: &[Call], until: u64) -> Vec<Call> {
    let begun = calls.iter().filter(|call| call.begin <= until);
    begun.map(|call| Call { end: call.end.filter(|end| *end <= until), ..*call }).collect()
}

fn explain(history: &History, broken: Broken<'_>, budget: &Budget) -> Evidence {
    let Broken { part, stuck, order, core, is_first } = broken;
    let core = smallest(&*part.object, &part.calls, (stuck, core), &budget.share(SHARE));
    let operations: Vec<usize> = core.iter().map(|call| part.operations[*call]).collect();
    let operation = &history.operations[part.operations[stuck]];
    let last = history.pick(&operations).max_by_key(|one| one.call).unwrap_or(operation);
    let until = is_first.then(|| {
        let place = history.place(operation.last_line());
        format!("All is well until {place}, where `{operation}` returns.")
    });
    Evidence {
        until,
        anomaly: "no order".to_owned(),
        key: last.key.clone(),
        reasons: precedences(history, &operations),
        order: order.iter().map(|call| part.operations[*call]).collect(),
        stuck: Some(part.operations[stuck]),
        operations,
        ..Evidence::default()
    }
}

/// Sentences about operations that returned before others were called, without implied ones.
fn precedences(history: &History, operations: &[usize]) -> Vec<String> {
    /// The greatest number of such sentences.
    const MOST: usize = 8;
    /// Clocks of different machines may differ by this many nanoseconds.
    const DOUBTFUL: i128 = 100_000_000;
    let all = &history.operations;
    let precedes = |a: usize, b: usize| all[a].returned.is_some_and(|end| end < all[b].call);
    let mut sorted = operations.to_vec();
    by_key(&mut sorted, &|one| (all[one].call, 0));
    // The comparison is cubic, and evidence that could not be shrunk may be the whole history.
    sorted.drain(..sorted.len().saturating_sub(MOST * MOST));
    let mut sentences = Vec::new();
    // The shortest time between operations of different clients.
    let mut least: Option<i128> = None;
    for second in &sorted {
        for first in sorted.iter().filter(|first| precedes(**first, *second)) {
            let between = |one: &usize| precedes(*first, *one) && precedes(*one, *second);
            if !sorted.iter().any(between) {
                let (first, second) = (&all[*first], &all[*second]);
                let gap = history.gap(first, second);
                let long = gap.map_or_else(String::new, |gap| format!("{} ", length(gap)));
                sentences.push(format!("`{first}` returned {long}before `{second}` was called."));
                if first.process != second.process {
                    least = least.into_iter().chain(gap).min();
                }
            }
        }
    }
    sentences.truncate(MOST);
    if let Some(least) = least.filter(|least| *least < DOUBTFUL) {
        sentences.push(format!(
            "Clients on machines whose clocks differ by {} would log the same.",
            length(least)
        ));
    }
    sentences
}

/// Judges mutexes: held by one client at a time.
pub(super) fn judge_mutexes(case: &mut Case<'_>) {
    let history = case.history;
    let step = |operation: &Operation| match &*operation.function {
        _ if operation.is_failed() => None,
        "acquire" | "lock" => Some(Step::Acquire),
        "release" | "unlock" => Some(Step::Release),
        _ => None,
    };
    let part = |key: &[usize]| Part::new(Mutex).with(history, key, &mut |one| step(one));
    let mut verdict = each_key(case, &part);
    if matches!(verdict, Verdict::Broken(_)) {
        let found = history.by_key().iter().find_map(|key| two_holders(history, key));
        verdict = found.map_or(verdict, Verdict::from);
    }
    case.answer(&[Guarantee::Linearizable], &verdict);
}

/// Two clients that hold a mutex at once: the second acquired it before the first one called
/// release.
fn two_holders(history: &History, operations: &[usize]) -> Option<Evidence> {
    let all = &history.operations;
    let acquires = |index: &usize| matches!(&*all[*index].function, "acquire" | "lock");
    let mut held: Vec<(u64, u64, usize)> = Vec::new();
    // The latest acquisition of each client, which its next release ends.
    let mut open: FxHashMap<&str, usize> = FxHashMap::default();
    for index in operations {
        let operation = &all[*index];
        if !acquires(index) {
            if let Some(place) = open.remove(&*operation.process).filter(|_| !operation.is_failed())
            {
                held[place].1 = operation.call;
            }
        } else if let (Some(_), Some(since)) = (operation.answer(), operation.returned) {
            open.insert(&operation.process, held.len());
            held.push((since, u64::MAX, *index));
        }
    }
    held.sort_unstable();
    let [(.., first), (.., second)] = held.array_windows().find(|[one, next]| next.0 < one.1)?;
    let (one, other) = (&all[*first], &all[*second]);
    let place = history.place(other.last_line());
    let reason =
        format!("Clients {} and {} both hold it from {place} on.", one.process, other.process);
    Some(Evidence::new("two holders", vec![*first, *second], reason).at(other.key.as_ref()))
}
