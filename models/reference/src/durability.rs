//! Specifies when the content of a key shows every acknowledged update, or one that may replace it.
//!
//! An update may replace another unless it had finished before the other began. A request without
//! an answer may take effect or not, and a key that was given a TTL may be absent.

use std::collections::BTreeSet;

use crate::consistency::{History, OperationId, Record};
use holdfast_contract::vocabulary::{
    Edit, Key, Only, Operation, Outcome, Refusal, ReplicaId, Timed, Until, Value,
};

use crate::register::{Register, database, is_special, number};

/// Whether an addition may be executed more than once.
#[derive(Clone, Copy, PartialEq)]
enum Repeats {
    Never,
    /// Again if its first execution was lost. It counts once, but may follow a later write.
    IfLost,
    Any,
}

#[derive(Clone, PartialEq)]
enum Effect {
    /// Writes a register, or deletes it.
    Put(Option<Value>),
    Add(i64),
    /// Adds an element to a set or a text.
    Include(Value),
    /// Removes an element. An erasure without an answer may remove any.
    Exclude(Option<Value>),
    Expire,
}

/// What one request may have done to one key.
#[derive(Clone)]
struct Update<'a> {
    record: &'a Record,
    effect: Effect,
    /// Whether its client was told that it took effect.
    is_certain: bool,
    /// The replica that answered, if that is known.
    replica: Option<ReplicaId>,
    /// Whether it resets only the additions that its replica has applied.
    is_local: bool,
}

/// The keys that clients have tried to update.
#[must_use]
pub fn updated_keys(history: &History) -> BTreeSet<Key> {
    let updates = history.operations().map(|(_, it)| &it.operation).filter(|it| it.is_update());
    let keys = updates.flat_map(|it| it.keys().cloned().chain(Timed::of(it).map(|it| it.key)));
    // Most updates have the same key, so inserting is faster than collecting and sorting.
    let mut distinct = BTreeSet::new();
    distinct.extend(keys);
    distinct.retain(|key| !is_special(key));
    distinct
}

/// An acknowledged update of `key` that is missing although the key has these `versions`, each in
/// the form of a read's answer. Of several versions, such as siblings, one has to be up to date.
#[must_use]
pub fn missing_update<'a>(
    history: &'a History,
    key: &Key,
    versions: &[Outcome],
) -> Option<&'a Record> {
    missing_among(history, key, (versions, false), |_| true)
}

/// Like [`missing_update`], for counters whose deletion removes only the additions that its replica
/// has applied. An earlier addition at another replica may then remain.
#[must_use]
pub fn missing_despite_local_resets<'a>(
    history: &'a History,
    key: &Key,
    versions: &[Outcome],
) -> Option<&'a Record> {
    missing_among(history, key, (versions, true), |_| true)
}

/// Whether `versions` show every acknowledged update of `key` even if no unanswered update has
/// taken effect. All deletions look alike, so an unanswered one may be what `versions` show.
#[must_use]
pub fn shows_only_acknowledged(history: &History, key: &Key, versions: &[Outcome]) -> bool {
    let may_be_shown = |record: &Record| {
        matches!(&record.operation, Operation::Delete { key: it } | Operation::Take { key: it } if it == key)
            && record.returned.is_none()
            && versions.contains(&Outcome::Found(None))
    };
    !history.operations().any(|(_, it)| may_be_shown(it))
        && missing_among(history, key, (versions, false), |it| it.returned.is_some()).is_none()
}

fn missing_among<'a>(
    history: &'a History,
    key: &Key,
    (versions, is_local): (&[Outcome], bool),
    counts: impl Fn(&Record) -> bool,
) -> Option<&'a Record> {
    let versions = if versions.is_empty() { &[Outcome::Found(None)] } else { versions };
    let missing = |is_effective: fn(&Record) -> bool| {
        let records = history.operations();
        let records = records.filter(|(_, it)| !it.is_refused() && counts(it) && is_effective(it));
        let updates = records.flat_map(|it| updates(history, it, key));
        let updates = Vec::from_iter(updates.map(|it| Update { is_local, ..it }));
        let missing = versions.iter().map(|it| missing_in(it, &updates));
        Some(missing.reduce(Option::and)??.record)
    };
    // A deletion that has found nothing excuses no loss. But the key must not come back after it.
    missing(|it| !it.changed_nothing()).or_else(|| {
        missing(|it| !it.changed_nothing() || matches!(it.operation, Operation::Take { .. }))
    })
}

/// What a value has to satisfy if updates may be lost or undone.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Demand {
    /// It results from updates that some replica may have executed. That includes one which
    /// another replica has refused because of the data.
    Least,
    /// As [`Self::Least`], but a copy of a lost update may run again after its answer.
    LeastWithLosses,
    /// It results from updates that were not refused.
    NoInvention,
    /// As [`Self::Least`], and it shows every update that was acknowledged before the read.
    Freshness,
}

/// Whether the updates of `key` that had begun when `read` was answered can result in `value`.
pub(crate) fn can_show(
    history: &History,
    (read, key, value): (&Record, &Key, Option<&Value>),
    demand: Demand,
) -> bool {
    let may_act = |record: &Record| match record.outcome() {
        Some(Outcome::Refused(Refusal::Conflict | Refusal::NotANumber | Refusal::OutOfRange)) => {
            demand != Demand::NoInvention
        }
        _ => !record.is_refused(),
    };
    let is_fresh = demand == Demand::Freshness;
    let records = history.operations().filter(|(_, it)| may_act(it) && !read.precedes(it));
    let each = records.flat_map(|it| updates(history, it, key)).map(|it| {
        let is_due = is_fresh && it.record.precedes(read) && !it.record.changed_nothing();
        Update { is_certain: it.is_certain && is_due, ..it }
    });
    let repeats = if demand == Demand::LeastWithLosses { Repeats::IfLost } else { Repeats::Never };
    is_result(value, &Vec::from_iter(each), repeats)
}

/// An acknowledged write whose value is in none of these `versions`, although no client that had
/// seen it has updated `key` since. A store that keeps siblings must not drop such a write.
#[must_use]
pub fn missing_sibling<'a>(
    history: &'a History,
    key: &Key,
    versions: &[Outcome],
) -> Option<&'a Record> {
    missing_unseen(history, key, versions, true)
}

/// Like [`missing_sibling`]. Unless the clients send causal contexts, a read without an answer may
/// count as having seen a value, because a replica cannot know whether its answer has arrived.
#[must_use]
pub fn missing_unseen<'a>(
    history: &'a History,
    key: &Key,
    versions: &[Outcome],
    has_contexts: bool,
) -> Option<&'a Record> {
    let is_of_key = |it: &Record| it.operation.key() == Some(key);
    history.acknowledged_updates().map(|(_, it)| it).filter(|it| is_of_key(it)).find(|write| {
        let Operation::Write { value, .. } = &write.operation else { return false };
        let shows = |it: &Outcome| values(it).contains(value);
        let may_have_read = |it: &Record| {
            !has_contexts
                && is_of_key(it)
                && !it.operation.is_update()
                && it.outcome().is_none_or(|it| *it == Outcome::Indeterminate)
        };
        let sees = |it: &Record| {
            it == *write
                || !it.told.is_empty()
                || it.outcome().is_some_and(shows)
                || may_have_read(it)
        };
        let mut others = history
            .operations()
            .filter(|(_, it)| it != write && it.operation.is_update() && is_of_key(it))
            .filter(|(_, it)| !it.precedes(write));
        let is_replaced = others.any(|(id, other)| {
            // Any other update reads the key itself.
            let is_blind =
                matches!(other.operation, Operation::Write { .. } | Operation::Delete { .. });
            !is_blind || history.sessions()[id.session][..=id.index].iter().any(sees)
        });
        !is_replaced && !versions.iter().any(shows)
    })
}

/// The values of a register or a counter in an answer.
fn values(answer: &Outcome) -> &[Value] {
    match answer {
        Outcome::Found(value) => value.as_slice(),
        Outcome::Siblings(values) => values,
        _ => &[],
    }
}

fn missing_in<'u, 'a>(version: &Outcome, updates: &'u [Update<'a>]) -> Option<&'u Update<'a>> {
    if matches!(version, Outcome::Siblings(_)) && mixes_types(updates) {
        return missing_in_mixed(values(version), updates);
    }
    let values = values(version);
    let elements = if let Outcome::Elements(elements) = version { &elements[..] } else { &[] };
    let is_current = values.iter().any(|it| is_current(Some(it), updates))
        || values.is_empty() && is_current(None, updates);
    let is_missing = |update: &&Update<'_>| match &update.effect {
        Effect::Put(_) | Effect::Add(_) => !is_current,
        Effect::Include(it) => !elements.contains(it) && !may_be_removed(update, it, updates),
        Effect::Exclude(Some(it)) => elements.contains(it) && !may_remain(update, it, updates),
        Effect::Exclude(None) | Effect::Expire => false,
    };
    updates.iter().filter(|it| it.is_certain).filter(is_missing).max_by_key(|it| it.record.invoked)
}

/// Whether a register or counter with `value` has lost none of the `updates`.
fn is_current(value: Option<&Value>, updates: &[Update<'_>]) -> bool {
    // An addition that counts twice violates `exactly-once`, but is not lost. That explanation
    // comes last, because it would also fit a counter whose reset was lost.
    let optional = updates.iter().map(|it| Update { is_certain: false, ..it.clone() });
    is_result(value, updates, Repeats::Never)
        || is_result(value, updates, Repeats::Any)
            && !is_result(value, &Vec::from_iter(optional), Repeats::Never)
}

/// Whether `updates` use their key for more than one of a register, a counter, a set and a text.
fn mixes_types(updates: &[Update<'_>]) -> bool {
    let types = updates.iter().filter_map(|it| match (&it.effect, &it.record.operation) {
        (Effect::Put(Some(_)), _) => Some("register"),
        (Effect::Add(_), _) => Some("counter"),
        (Effect::Include(_), Operation::Edit { edit: Edit::Include(_), .. }) => Some("set"),
        (Effect::Include(_), _) => Some("text"),
        (Effect::Put(None) | Effect::Exclude(_) | Effect::Expire, _) => None,
    });
    types.collect::<BTreeSet<_>>().len() > 1
}

/// An update that is missing from `values`, which list the data of several types side by side. Each
/// type is judged alone. A text is one value.
fn missing_in_mixed<'u, 'a>(values: &[Value], updates: &'u [Update<'a>]) -> Option<&'u Update<'a>> {
    let shows =
        |fits: &dyn Fn(Option<&Value>) -> bool| values.iter().map(Some).chain([None]).any(fits);
    let writes =
        Vec::from_iter(updates.iter().filter(|it| matches!(it.effect, Effect::Put(_))).cloned());
    // A write removes the additions that its replica has seen, which may be any of the earlier
    // ones.
    let may_be_cleared =
        |addition: &Update<'_>| writes.iter().any(|it| !it.record.precedes(addition.record));
    let additions = updates.iter().filter(|it| matches!(it.effect, Effect::Add(_)));
    let additions = additions
        .map(|it| Update { is_certain: it.is_certain && !may_be_cleared(it), ..it.clone() });
    let additions = Vec::from_iter(additions);
    let has = |element: &Value| {
        let (element, length) = (element.as_bytes(), element.as_bytes().len());
        length == 0 || values.iter().any(|it| it.as_bytes().windows(length).any(|it| it == element))
    };
    updates.iter().filter(|it| it.is_certain).find(|update| match &update.effect {
        Effect::Put(_) => !shows(&|it| is_current(it, &writes)),
        Effect::Add(_) => !shows(&|it| is_current(it, &additions)),
        Effect::Include(it) => !has(it) && !may_be_removed(update, it, updates),
        Effect::Exclude(_) | Effect::Expire => false,
    })
}

/// Whether a register or counter can end with `value`: after a write that may be the last one, and
/// the additions that may follow it.
fn is_result(value: Option<&Value>, updates: &[Update<'_>], repeats: Repeats) -> bool {
    let writes =
        || updates.iter().filter(|it| it.is_certain && matches!(it.effect, Effect::Put(_)));
    let mut last_writes = updates.iter().filter_map(|last| match &last.effect {
        Effect::Put(_) if writes().any(|it| last.record.precedes(it.record)) => None,
        Effect::Put(written) => Some((written.as_ref(), last, last.record.clone())),
        Effect::Expire => Some((None, last, Record { returned: None, ..last.record.clone() })),
        Effect::Add(_) | Effect::Include(_) | Effect::Exclude(_) => None,
    });
    writes().next().is_none() && is_sum(value, (None, None), updates, repeats)
        || last_writes.any(|(written, last, record)| {
            let last = Update { record: &record, ..last.clone() };
            is_sum(value, (written, Some(&last)), updates, repeats)
        })
}

/// Whether `value` is `base` plus the additions after the `write` of `base`.
fn is_sum(
    value: Option<&Value>,
    (base, write): (Option<&Value>, Option<&Update<'_>>),
    updates: &[Update<'_>],
    repeats: Repeats,
) -> bool {
    let additions = updates.iter().filter_map(|it| {
        let Effect::Add(amount) = it.effect else { return None };
        let is_required =
            it.is_certain && write.is_none_or(|write| write.record.precedes(it.record));
        let is_replaced = write.is_some_and(|write| {
            let is_beside = it.replica.is_some() && it.replica == write.replica;
            it.record.precedes(write.record) && (is_beside || !write.is_local)
        });
        (!is_replaced || repeats == Repeats::IfLost).then_some((i128::from(amount), is_required))
    });
    let additions: Vec<_> = additions.collect();
    if value == base && additions.iter().all(|(amount, is_required)| *amount == 0 || !is_required) {
        return true;
    }
    let numbers = value.and_then(number).zip(base.map_or(Some(0), number));
    let Some((value, base)) = numbers.filter(|_| !additions.is_empty()) else { return false };
    let (value, mut sums) = (i128::from(value), BTreeSet::from([i128::from(base)]));
    for (amount, is_required) in &additions {
        let without = sums.iter().copied().filter(|_| !is_required);
        sums = sums.iter().map(|sum| sum + amount).chain(without).collect();
    }
    let is_exceeded =
        |sum: &i128| additions.iter().all(|(it, _)| it.signum() == (value - sum).signum());
    sums.iter().any(|sum| value == *sum.clamp(&i64::MIN.into(), &i64::MAX.into()))
        || repeats == Repeats::Any && sums.iter().all(is_exceeded)
}

fn may_be_removed(inclusion: &Update<'_>, element: &Value, updates: &[Update<'_>]) -> bool {
    updates.iter().filter(|it| !it.record.precedes(inclusion.record)).any(|it| match &it.effect {
        Effect::Exclude(removed) => removed.as_ref().is_none_or(|it| it == element),
        Effect::Put(_) | Effect::Expire => true,
        Effect::Add(_) | Effect::Include(_) => false,
    })
}

/// A removal takes only the inclusions that its replica has seen, so one of several may remain. The
/// replica has seen those that it has acknowledged itself.
fn may_remain(removal: &Update<'_>, element: &Value, updates: &[Update<'_>]) -> bool {
    let inclusions = || updates.iter().filter(|it| it.effect == Effect::Include(element.clone()));
    let is_seen = |it: &Update<'_>| it.replica.is_some() && it.replica == removal.replica;
    inclusions().any(|it| !it.record.precedes(removal.record))
        || inclusions().count() > 1 && !inclusions().all(is_seen)
}

fn updates<'a>(
    history: &History,
    (id, record): (OperationId, &'a Record),
    key: &Key,
) -> impl Iterator<Item = Update<'a>> + use<'a> {
    let timed = Timed::of(&record.operation).filter(|it| it.key == *key);
    // Such a request is answered with the previous value, whether or not its condition was met.
    let is_unclear = timed.as_ref().is_some_and(|it| it.tells && it.only != Only::Always);
    let effects = timed.map_or_else(
        || effects(record, key),
        |Timed { value, until, .. }| {
            let expires = matches!(until, Until::At(_) | Until::After(_)).then_some(Effect::Expire);
            value.map(|it| Effect::Put(Some(it))).into_iter().chain(expires).collect()
        },
    );
    let is_certain = record.is_acknowledged() && !is_unclear;
    let replica = history.details(id).and_then(|it| Some(it.answer?.replica));
    effects.into_iter().map(move |effect| Update {
        record,
        effect,
        is_certain,
        replica,
        is_local: false,
    })
}

fn effects(record: &Record, key: &Key) -> Vec<Effect> {
    let effect = match &record.operation {
        other if other.key().is_some_and(|it| it != key) => return Vec::new(),
        Operation::Write { value, .. } | Operation::CompareAndSet { value, .. } => {
            Effect::Put(Some(value.clone()))
        }
        Operation::Delete { .. } | Operation::Take { .. } | Operation::Clear => Effect::Put(None),
        Operation::Add { amount, .. } => Effect::Add(*amount),
        Operation::Edit { edit, .. } => match (edit, record.outcome()) {
            (Edit::Include(it) | Edit::Insert { element: it, .. }, _) => {
                Effect::Include(it.clone())
            }
            (Edit::Exclude(it), _) | (Edit::Erase { .. }, Some(Outcome::Found(Some(it)))) => {
                Effect::Exclude(Some(it.clone()))
            }
            (Edit::Erase { .. }, _) => Effect::Exclude(None),
        },
        Operation::Transact { writes, .. } => {
            let writes_to = |register| writes.iter().any(|(it, _)| Register::of(it) == register);
            let is_flushed = database(key).is_some_and(|it| writes_to(Register::Database(it)));
            let written = writes.iter().rfind(|(it, _)| it == key).map(|(_, it)| it.clone());
            let put = written.or(is_flushed.then_some(None)).map(Effect::Put);
            let expires = writes_to(Register::Ttl(key.clone())).then_some(Effect::Expire);
            return put.into_iter().chain(expires).collect();
        }
        Operation::Read { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => return Vec::new(),
    };
    vec![effect]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One client for each word, in turn: `=1` writes, `-` deletes, `+1` adds, `<a` includes and
    /// `>a` excludes. `!` deletes and finds nothing. A request with `?` gets no answer.
    /// `~` deletes at another replica.
    fn history(words: &str) -> History {
        let mut history = History::detailed(words.len());
        for (client, word) in words.split(' ').enumerate() {
            let (key, (kind, rest)) = (Key::from("x"), word.trim_end_matches('?').split_at(1));
            let operation = match kind {
                "=" => Operation::Write { key, value: rest.into() },
                "+" => Operation::Add { key, amount: rest.parse().expect("a number") },
                "<" => Operation::Edit { key, edit: Edit::Include(rest.into()) },
                ">" => Operation::Edit { key, edit: Edit::Exclude(rest.into()) },
                "!" => Operation::Take { key },
                _ => Operation::Delete { key },
            };
            let id = history.invoke_at(client, operation, 0);
            if !word.ends_with('?') {
                let outcome = if kind == "!" { Outcome::Found(None) } else { Outcome::Done };
                let replica = ReplicaId((kind == "~").into());
                history.complete_at(id, outcome, 0, replica, Default::default());
            }
        }
        history
    }

    #[test]
    fn a_key_has_to_show_each_acknowledged_update_or_a_later_one() {
        let (nothing, found) =
            (|| Outcome::Found(None), |it: &str| Outcome::Found(Some(it.into())));
        let set = |it: &str| Outcome::Elements(it.split_whitespace().map(Value::from).collect());
        for (words, kept, lost) in [
            ("=1", found("1"), nothing()),
            ("=1 =2", found("2"), found("1")),
            ("=1 =2", Outcome::Siblings(vec!["1".into(), "2".into()]), nothing()),
            ("=1? =2", found("1"), nothing()),
            ("=1 -", nothing(), found("1")),
            ("- =1", found("1"), nothing()),
            ("+1 +2", found("3"), found("2")),
            ("+1 +4?", found("5"), found("4")),
            ("+1", found("2"), nothing()),
            ("+1 +-1", found("0"), found("1")),
            ("+2 =5 +1", found("6"), found("5")),
            ("=100 =0 +1", found("1"), found("101")),
            ("+5 - +1", found("1"), found("6")),
            ("=1 -? !", nothing(), found("1")),
            ("=1 ! =2", found("2"), nothing()),
            ("<a <b", set("a b"), set("b")),
            ("<a >a", set(""), set("a")),
            ("<a >a <a", set("a"), set("")),
            ("<a <a >a", set(""), set("a")),
        ] {
            let is_lost = |it| missing_update(&history(words), &"x".into(), &[it]).is_some();
            assert_eq!([kept, lost].map(is_lost), [false, true], "{words}");
        }
    }

    #[test]
    fn a_local_reset_may_keep_an_earlier_addition_but_drops_no_later_one() {
        let is_lost = |(words, it): (&str, &str)| {
            let versions = [Outcome::Found(Some(it.into()))];
            missing_despite_local_resets(&history(words), &"x".into(), &versions).is_some()
        };
        assert_eq!(["1", "6", "5"].map(|it| is_lost(("+5 ~ +1", it))), [false, false, true]);
        assert!(is_lost(("+5 - +1", "6")), "the replica had applied its own addition");
    }

    #[test]
    fn an_addition_follows_a_later_write_only_if_it_was_lost_and_then_only_once() {
        let (history, key) = (history("+1 =10 !"), Key::from("x"));
        let (_, read) = history.operations().last().expect("there are three");
        let shows =
            |value: &str, demand| can_show(&history, (read, &key, Some(&value.into())), demand);
        assert!(shows("11", Demand::LeastWithLosses));
        assert!(!shows("11", Demand::Least) && !shows("12", Demand::LeastWithLosses));
    }

    #[test]
    fn a_sibling_is_replaced_only_by_a_client_that_has_seen_it() {
        let (mut history, key) = (history("=1 =2"), Key::from("x"));
        let second = [Outcome::Found(Some("2".into()))];
        assert!(missing_sibling(&history, &key, &second).is_some());
        history.invoke_at(0, Operation::Delete { key: key.clone() }, 0);
        assert!(missing_sibling(&history, &key, &second).is_none());
        assert!(missing_sibling(&self::history("! =1 =2"), &key, &second).is_some());
    }
}
