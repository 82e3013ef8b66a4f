//! Checks counters in two ways: each read must lie between a lower and an upper bound, and a search
//! decides linearizability.

use rustc_hash::FxHashMap;

use super::Case;
use super::objects::{Part, each_key};
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::linear::{Counter, Gauge, Step};
use crate::value::Value;

/// The amount of an addition.
fn amount(operation: &Operation) -> Option<i64> {
    let amount = if operation.input.is_nil() { Some(1) } else { operation.input.number() };
    match &*operation.function {
        "add" | "increment" | "inc" => amount,
        "decrement" | "dec" => amount.and_then(i64::checked_neg),
        _ => None,
    }
}

fn shown(operation: &Operation) -> Option<i64> {
    let reads = matches!(&*operation.function, "read" | "get");
    // A counter that was never written reads as nil.
    let answer = operation.answer().filter(|_| reads)?;
    if answer.is_nil() { Some(0) } else { answer.number() }
}

/// The number that a client set the counter to.
fn reset(operation: &Operation) -> Option<i64> {
    match &*operation.function {
        "set" | "put" | "write" => operation.input.number(),
        "delete" => Some(0),
        _ => None,
    }
}

/// Whether clients also set the counter, in which case the bounds do not apply.
pub(super) fn is_reset(history: &History) -> bool {
    history.operations.iter().any(|one| reset(one).is_some())
}

/// Whether additions answer with the new sum, as `INCR` of Redis does. Others repeat their amount.
pub(super) fn shows_sums(history: &History) -> bool {
    let mut adds = history.operations.iter().filter(|one| amount(one).is_some());
    adds.any(|add| {
        let answer = add.answer().and_then(Value::number);
        answer.is_some() && answer != add.input.number()
    })
}

/// The value before the first addition, if a client read it.
fn early(history: &History, operations: &[usize]) -> Option<i64> {
    let all = || history.pick(operations);
    let changes = |one: &&Operation| amount(one).is_some() || reset(one).is_some();
    let first = all().filter(changes).map(|one| one.call).min();
    let mut reads = all().filter(|read| read.returned < first.or(Some(u64::MAX)));
    reads.find_map(shown)
}

/// The value before the first addition, if the counter would have been negative when it was first
/// read. Accounts have something on them before clients withdraw.
fn before_withdrawals(history: &History, operations: &[usize]) -> Option<i64> {
    let all = || history.pick(operations);
    let read = all().filter(|one| shown(one).is_some()).min_by_key(|one| one.call)?;
    let sum = all().filter_map(|one| Some((one, amount(one)?)));
    let is_before = |one: &Operation| one.returned.is_some_and(|end| end < read.call);
    let mut total = 0_i64;
    for (one, amount) in sum.filter(|(one, _)| Some(one.call) <= read.returned && !one.is_failed())
    {
        is_before(one).then_some(())?;
        total = total.checked_add(amount)?;
    }
    shown(read).filter(|shown| total < 0 && *shown >= 0)?.checked_sub(total)
}

/// The value before the additions that came first, if they answered with the sum after them.
fn before_sums(history: &History, operations: &[usize]) -> Option<i64> {
    let all = || history.pick(operations);
    let told = |add: &Operation| {
        let sum = add.answer().and_then(Value::number)?;
        Some((sum.checked_sub(amount(add)?)?, sum))
    };
    let first = all().filter(|add| told(add).is_some()).filter_map(|add| add.returned).min()?;
    let early = || all().filter(|one| one.call <= first && !one.is_failed());
    if early().any(|one| reset(one).is_some()) {
        return None;
    }
    // Prefer zero. Otherwise, the first addition started from a sum that no other addition
    // produced.
    let left: Vec<i64> = all().filter_map(told).map(|(_, sum)| sum).collect();
    let found: Vec<i64> = early().filter_map(told).map(|(before, _)| before).collect();
    let is_first = |before: &&i64| **before == 0 || !left.contains(before);
    let least = || found.iter().min_by_key(|before| before.abs());
    found.iter().filter(is_first).min_by_key(|before| before.abs()).or_else(least).copied()
}

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let shows_sums = shows_sums(history);
    if !(shows_sums || history.operations.iter().any(|operation| shown(operation).is_some())) {
        return case.nothing("no read");
    }
    let is_reset = is_reset(history);
    let given = case.question.initial.as_ref().map(|it| it.number().unwrap_or(0));
    let initial = |operations: &[usize]| {
        let sums = || before_sums(history, operations).filter(|_| shows_sums);
        let known = given.or_else(|| early(history, operations)).or_else(sums);
        let withdrawals =
            || before_withdrawals(history, operations).filter(|_| !(shows_sums || is_reset));
        known.or_else(withdrawals).unwrap_or(0)
    };
    let mut begins: Vec<i64> = history.by_key().iter().map(|key| initial(key)).collect();
    begins.sort_unstable();
    begins.dedup();
    case.guess = begins.iter().find(|it| given.is_none() && **it != 0).copied().map(Value::Int);
    case.assumed.push(match begins.as_slice() {
        [one] => format!("The counter begins at {one}."),
        _ => "Each counter begins at what was read first.".to_owned(),
    });
    if shows_sums {
        case.assumed.push("Additions answer with the new sum.".to_owned());
    }
    if is_reset {
        let reason = "clients set the counter, so additions give no bounds".to_owned();
        case.answer(&[Guarantee::CounterBounds], &Verdict::Undecided(reason));
    } else {
        case.broken_if(Guarantee::CounterBounds, &|| {
            history.by_key().iter().find_map(|key| outside(history, key, initial(key)))
        });
    }
    if !is_reset && !shows_sums {
        case.measured.extend(convergence(history, &initial));
    }
    let part = |operations: &[usize]| {
        let counter = Counter { initial: initial(operations) };
        let part = if is_reset { Part::new(Gauge(counter)) } else { Part::new(counter) };
        part.with(history, operations, &mut |one| step(one, shows_sums))
    };
    case.decide(Guarantee::Linearizable, &|case| each_key(case, &part));
}

/// A sentence on whether the final reads are within the bounds, which is all that Maelstrom
/// requires. A final read is a client's last read of a key, if it began after all additions.
fn convergence(history: &History, initial: &dyn Fn(&[usize]) -> i64) -> Option<String> {
    let (mut count, mut is_within) = (0, true);
    for key in history.by_key() {
        let one = |index: &usize| &history.operations[*index];
        let mut judged: Vec<usize> =
            key.iter().copied().filter(|it| amount(one(it)).is_some()).collect();
        let end = judged.iter().map(one).map(|add| add.returned.unwrap_or(add.call)).max();
        let late = key.iter().filter(|it| shown(one(it)).is_some() && Some(one(it).call) > end);
        let last: FxHashMap<_, _> = late.map(|it| (&one(it).process, *it)).collect();
        count += last.len();
        judged.extend(last.into_values());
        is_within &= outside(history, &judged, initial(&key)).is_none();
    }
    let verdict = if is_within { "converge: each shows a possible sum" } else { "do not converge" };
    (count > 0)
        .then(|| format!("The final reads ({count}) {verdict}. Maelstrom judges these alone."))
}

/// The possible effect of an operation.
fn step(operation: &Operation, shows_sums: bool) -> Option<Step> {
    let sum = operation.answer().and_then(Value::number).filter(|_| shows_sums);
    match (amount(operation), sum) {
        _ if operation.is_failed() => None,
        // To keep `Step` small, the returned sum is ignored if the amount exceeds 32 bits.
        (Some(add), Some(sum)) if let Ok(add) = add.try_into() => Some(Step::AddTo(add, sum)),
        (Some(add), _) => Some(Step::Add(add)),
        (None, _) => reset(operation).map(Step::Reset).or_else(|| shown(operation).map(Step::Sum)),
    }
}

/// Sums of additions over time, with positive and negative ones separate.
struct Sums(Vec<(u64, i64, i64)>);

impl Sums {
    fn new(mut changes: Vec<(u64, i64)>) -> Self {
        changes.sort_unstable();
        let (mut more, mut less) = (0_i64, 0_i64);
        let sums = changes.into_iter().map(|(at, amount)| {
            more = more.saturating_add(amount.max(0));
            less = less.saturating_add(amount.min(0));
            (at, more, less)
        });
        Self(sums.collect())
    }

    /// The sums of all additions before a time.
    fn before(&self, moment: u64) -> (i64, i64) {
        let count = self.0.partition_point(|(at, ..)| *at < moment);
        count.checked_sub(1).map_or((0, 0), |last| (self.0[last].1, self.0[last].2))
    }
}

/// The first read that no choice of pending additions explains.
fn outside(history: &History, operations: &[usize], initial: i64) -> Option<Evidence> {
    let possible = || history.pick(operations).filter(|one| !one.is_failed());
    let adds = || possible().filter_map(|one| Some((one, amount(one)?)));
    let begun = Sums::new(adds().map(|(add, amount)| (add.call, amount)).collect());
    let done = adds().filter(|(add, _)| add.outcome != Outcome::Unknown);
    let done = Sums::new(done.filter_map(|(add, amount)| Some((add.returned?, amount))).collect());
    operations.iter().zip(history.pick(operations)).find_map(|(index, read)| {
        let shown = shown(read)?;
        let (sure_more, sure_less) = done.before(read.call);
        let (may_more, may_less) = begun.before(read.returned?.saturating_add(1));
        let least = initial.saturating_add(sure_more).saturating_add(may_less);
        let most = initial.saturating_add(may_more).saturating_add(sure_less);
        (!(least..=most).contains(&shown)).then(|| {
            let anomaly = if shown < least { "lost addition" } else { "unexplained sum" };
            let reason = format!(
                "It shows {shown}; possible are {least} to {most}, if the counter began at {initial}."
            );
            Evidence::new(anomaly, vec![*index], reason).at(read.key.as_ref())
        })
    })
}
