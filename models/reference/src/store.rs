//! Specifies what each request does to a single store.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use holdfast_contract::vocabulary::{Key, Only, Operation, Outcome, Refusal, Timed, Until, Value};

use crate::ttl::{Expiry, Timing, owner, written_ttl};

/// Clients cannot predict the number in which a deadline is stored. So a read of a TTL only shows whether there is one.
const SOME_TTL: &str = "a TTL";

pub(crate) type Store = BTreeMap<Key, Entry>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Entry {
    value: Value,
    pub(crate) expiry: Option<Expiry>,
}

/// New entries, in order. `None` deletes a key.
pub(crate) type Writes = Vec<(Key, Option<Entry>)>;

/// The answers that `operation` may get, each with its writes. There are several only if it compares deadlines.
pub(crate) fn execute(store: &Store, operation: &Operation, at: Timing) -> Vec<(Outcome, Writes)> {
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
        Operation::Transact { reads, writes, unchanged: _ } => transact(store, reads, writes, at),
        Operation::AddReplica(_) | Operation::RemoveReplica(_) => (Outcome::Done, Vec::new()),
        Operation::Edit { .. } | Operation::Certify(_) | Operation::Custom(_) => {
            match Timed::of(operation) {
                Some(timed) => return set_with_ttl(store.get(&timed.key), &timed, at),
                None => refused(Refusal::Unsupported),
            }
        }
    }]
}

fn entry(value: Option<Value>, expiry: Option<Expiry>) -> Option<Entry> {
    value.map(|value| Entry { value, expiry })
}

/// As in Redis, only the shortest decimal text is a number, so `07` is none.
fn number(value: &Value) -> Option<i64> {
    let text = str::from_utf8(value.as_bytes()).ok()?;
    text.parse().ok().filter(|number: &i64| number.to_string() == text)
}

/// A transaction reads before it writes. A written key loses its TTL, unless the transaction also writes that.
fn transact(
    store: &Store,
    reads: &[Key],
    writes: &[(Key, Option<Value>)],
    at: Timing,
) -> (Outcome, Writes) {
    let read = |name| match owner(name) {
        Some(key) => store.get(&key)?.expiry.map(|_| SOME_TTL.into()),
        None => Some(store.get(name)?.value.clone()),
    };
    let expiry = |key| {
        let (_, ttl) = writes.iter().rfind(|(name, _)| owner(name).as_ref() == Some(key))?;
        Some(at.after(written_ttl(ttl.as_ref()?)?))
    };
    let values = writes.iter().filter(|(name, _)| owner(name).is_none());
    let entries = values.map(|(key, value)| (key.clone(), entry(value.clone(), expiry(key))));
    (Outcome::Transacted(reads.iter().map(read).collect()), entries.collect())
}

/// Redis's `SET`, `EXPIRE`, `PERSIST` and `GETEX`, with their conditions.
fn set_with_ttl(old: Option<&Entry>, timed: &Timed, at: Timing) -> Vec<(Outcome, Writes)> {
    let Timed { key, value, until, only, tells } = timed;
    let (found, old_expiry) = (old.map(|it| it.value.clone()), old.and_then(|it| it.expiry));
    let expiry = match until {
        Until::Never => None,
        Until::Kept => old_expiry,
        Until::At(time) => Some(at.at(time.0)),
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

/// The keys that `operation` names.
pub(crate) fn keys(operation: &Operation) -> Vec<Key> {
    let names = operation.keys().map(|name| owner(name).unwrap_or_else(|| name.clone()));
    names.chain(Timed::of(operation).map(|it| it.key)).collect()
}

/// A cluster's answer to `operation`, in the form in which [`execute`] gives it.
pub(crate) fn comparable(operation: &Operation, outcome: &Outcome) -> Outcome {
    let mut outcome = outcome.clone();
    if let (Operation::Transact { reads, .. }, Outcome::Transacted(found)) =
        (operation, &mut outcome)
    {
        for (_, ttl) in reads.iter().zip(found).filter(|(name, _)| owner(name).is_some()) {
            *ttl = ttl.take().map(|_| SOME_TTL.into());
        }
    }
    outcome
}
