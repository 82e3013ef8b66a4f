//! Specifies what each request does to a single store.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use holdfast_contract::vocabulary::{Key, Only, Operation, Outcome, Refusal, Timed, Until, Value};

use crate::call::Call;
use crate::register::{Register, TIME_OF_DAY, database, number};
use crate::ttl::{Expiry, Timing};

pub(crate) type Store = BTreeMap<Key, Entry>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Entry {
    value: Value,
    pub(crate) expiry: Option<Expiry>,
}

/// New entries, in order. `None` deletes a key.
pub(crate) type Writes = Vec<(Key, Option<Entry>)>;

/// The answers that `call` may get, each with its writes. There are several only if it compares
/// deadlines.
pub(crate) fn execute(store: &Store, call: &Call<'_>) -> Vec<(Outcome, Writes)> {
    let (operation, at) = (call.operation, call.timing);
    let get = |key| store.get(key).map(|it: &Entry| it.value.clone());
    let set = |key: &Key, value: Option<Value>| vec![(key.clone(), entry(value, None))];
    let keeping_ttl = |key: &Key, value| {
        vec![(key.clone(), entry(Some(value), store.get(key).and_then(|it| it.expiry)))]
    };
    let refused = |refusal| (Outcome::Refused(refusal), Vec::new());
    vec![match operation {
        Operation::Read { key } => (Outcome::Found(get(key)), Vec::new()),
        Operation::Write { key, value } => (Outcome::Done, set(key, Some(value.clone()))),
        Operation::Delete { key } => (Outcome::Done, set(key, None)),
        Operation::Take { key } if get(key).is_none() => (Outcome::Found(None), Vec::new()),
        Operation::Take { key } => (Outcome::Found(get(key)), set(key, None)),
        Operation::Clear => (Outcome::Done, store.keys().map(|key| (key.clone(), None)).collect()),
        Operation::Add { key, amount } => {
            match get(key).as_ref().map_or(Some(0), number).map(|it| it.checked_add(*amount)) {
                None => refused(Refusal::NotANumber),
                Some(None) => refused(Refusal::OutOfRange),
                Some(Some(sum)) => (Outcome::Counted(sum), keeping_ttl(key, sum.into())),
            }
        }
        Operation::CompareAndSet { key, expected, value } if get(key) == *expected => {
            (Outcome::Swapped(true), keeping_ttl(key, value.clone()))
        }
        Operation::CompareAndSet { .. } => (Outcome::Swapped(false), Vec::new()),
        Operation::Transact { reads, writes, unchanged: _ } => {
            (Outcome::Transacted(read(store, reads, call)), write(store, writes, at))
        }
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => (Outcome::Done, Vec::new()),
        Operation::Timed(timed) => return set_with_ttl(store.get(&timed.key), timed, at),
        Operation::Edit { .. } | Operation::Certify(_) | Operation::Custom(_) => {
            refused(Refusal::Unsupported)
        }
    }]
}

fn entry(value: Option<Value>, expiry: Option<Expiry>) -> Option<Entry> {
    value.map(|value| Entry { value, expiry })
}

/// What a transaction reads, before it writes. A TTL or a clock may show any of several numbers.
/// The result then has the number of the call's own answer if that is one of them, and otherwise
/// describes them.
fn read(store: &Store, names: &[Key], call: &Call<'_>) -> Vec<Option<Value>> {
    let answered = |at: usize| {
        let Some(Outcome::Transacted(values)) = call.outcome else { return None };
        number(values.get(at)?.as_ref()?)
    };
    let clock = names.iter().position(|name| Register::of(name) == Register::ClusterTime);
    let one = |(at, name): (usize, &Key)| {
        let allowed = match Register::of(name) {
            Register::Plain => return Some(store.get(name)?.value.clone()),
            Register::TimeRequest | Register::Database(_) => return None,
            Register::Ttl(key) => {
                call.timing.shown(store.get(&key)?.expiry?, clock.and_then(answered))
            }
            Register::TimeOfDay => store.get(name).map(|_| 0..=i64::MAX.into())?,
            Register::ClusterTime => 0..=i64::MAX.into(),
        };
        let described = || format!("a time from {} to {}", allowed.start(), allowed.end());
        let fitting = answered(at).filter(|it| allowed.contains(&(*it).into()));
        Some(fitting.map_or_else(|| described().as_str().into(), Value::from))
    };
    names.iter().enumerate().map(one).collect()
}

/// What a transaction writes. A written key loses its TTL, unless the transaction also writes that.
fn write(store: &Store, writes: &[(Key, Option<Value>)], at: Timing) -> Writes {
    let expiry = |key: &Key| {
        let register = Register::Ttl(key.clone());
        at.written(writes.iter().rfind(|(name, _)| Register::of(name) == register)?.1.as_ref()?)
    };
    let one = |(name, value): &(Key, Option<Value>)| match Register::of(name) {
        Register::Ttl(_) => None,
        Register::Database(_) => Some((name.clone(), None)),
        // `time_of_day` specifies the number.
        Register::TimeRequest => Some((TIME_OF_DAY.into(), entry(Some("".into()), None))),
        Register::Plain | Register::ClusterTime | Register::TimeOfDay => {
            Some((name.clone(), entry(value.clone(), expiry(name))))
        }
    };
    let is_flushed = |key: &&Key| {
        writes.iter().any(|(name, value)| {
            value.is_none() && Some(Register::of(name)) == database(key).map(Register::Database)
        })
    };
    let flushed = store.keys().filter(is_flushed).map(|key| (key.clone(), None));
    flushed.chain(writes.iter().filter_map(one)).collect()
}

/// Redis's `SET`, `EXPIRE`, `PERSIST` and `GETEX`, with their conditions.
fn set_with_ttl(old: Option<&Entry>, timed: &Timed, at: Timing) -> Vec<(Outcome, Writes)> {
    let Timed { key, value, until, only, tells } = timed;
    let (found, old_expiry) = (old.map(|it| it.value.clone()), old.and_then(|it| it.expiry));
    let expiry = match until {
        Until::Never => None,
        Until::Kept => old_expiry,
        Until::At(time) => Some(at.at(time.0.into())),
        Until::After(ttl) => Some(at.after(*ttl)),
    };
    let (new, old) = (at.remaining(expiry), at.remaining(old_expiry));
    let comparisons = [
        (Ordering::Less, *until != Until::Kept && new.start() < old.end()),
        (Ordering::Equal, new.start() <= old.end() && old.start() <= new.end()),
        (Ordering::Greater, *until != Until::Kept && new.end() > old.start()),
    ];
    let result = |(comparison, _): (Ordering, bool)| {
        let is_met = match only {
            Only::Always => true,
            Only::IfPresent => found.is_some(),
            Only::IfAbsent => found.is_none(),
            Only::IfEndless => old_expiry.is_none(),
            Only::IfLimited => old_expiry.is_some(),
            Only::IfLater => comparison.is_gt(),
            Only::IfEarlier => comparison.is_lt(),
            Only::IfShortened => old_expiry.is_some() && comparison.is_lt(),
        };
        let written = entry(value.clone().or(found.clone()), expiry).filter(|_| is_met);
        let outcome = match tells {
            true => Outcome::Transacted(vec![found.clone()]),
            false => Outcome::Swapped(written.is_some()),
        };
        (outcome, Vec::from_iter(written.map(|it| (key.clone(), Some(it)))))
    };
    let mut results: Vec<_> = comparisons.into_iter().filter(|it| it.1).map(result).collect();
    results.dedup();
    results
}
