//! Searches for one order of all updates that explains every answer (Wing and Gong, 1993).
//!
//! The order grows by one update, or by the expiry of one key. An update may come next once all
//! calls that were answered before it began are explained. A call that changes nothing is explained
//! by the first state that is fresh enough and gives its answer.

use std::collections::{BTreeMap, BTreeSet};

use fixedbitset::FixedBitSet;
use holdfast_contract::vocabulary::{Key, LogPosition, Operation, Outcome, Refusal, Timed, Value};
use rustc_hash::FxHashMap;

use crate::call::{Call, is_read};
use crate::model::{Freshness, Verdict};
use crate::register::is_special;
use crate::register::keys;
use crate::store::{Store, Writes, execute};

/// The search is exponential in the number of updates without an answer, so it gives up after this
/// many detours.
const MOST_DETOURS: usize = 300_000;

/// Many orders can lead to one prefix, and each is compared with the others. So the search also
/// gives up after this many comparisons.
const MOST_COMPARISONS: usize = 200_000_000;

/// With more unanswered updates than this, a narrow search comes first.
const FEW_UNANSWERED: usize = 4;

/// A call, with the constraints on its place in the order.
struct Constrained<'a> {
    call: &'a Call<'a>,
    keys: Vec<Key>,
    /// The calls that must be explained before it reads.
    before_snapshot: FixedBitSet,
    /// The calls that must be explained before it writes.
    before_commit: FixedBitSet,
    access: Access,
    /// Only a leader deletes expired keys, so a stale read may still find one.
    may_find_expired: bool,
}

/// Where in the order a call reads and writes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// It reads and writes in one place.
    Atomic,
    /// Its answer shows that it has only read.
    ReadOnly,
    /// It reads a key that a transaction watches from there on. It is a step of the order, so that
    /// a later expiry counts as a change.
    Watched,
    /// It reads a snapshot, and writes later.
    Transaction,
    /// It either reads and writes in one place, or its condition fails in a snapshot. Its answer
    /// does not show which.
    Conditional,
}

/// The state after a prefix of the order.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Prefix {
    store: Store,
    /// The answered calls that the prefix explains.
    explained: FixedBitSet,
    /// The updates that have read a snapshot, and whose written keys are unchanged since then.
    prepared: FixedBitSet,
    /// For each key that some transaction watches, a lower bound for the log position of its last
    /// change.
    changed: BTreeMap<Key, LogPosition>,
    /// A lower bound for the log position of the prefix's end. It stays 0 if no transaction watches
    /// a key.
    position: LogPosition,
}

struct Search<'a> {
    calls: Vec<Constrained<'a>>,
    /// Whether it places an unanswered update only where a call of the same key can come next. That
    /// avoids trying all subsets of unrelated updates, but may miss an order.
    is_narrow: bool,
}

/// `updates` is the freshness of an update's snapshot, or `None` if updates are atomic.
pub(crate) fn check(calls: &[Call<'_>], reads: Freshness, updates: Option<Freshness>) -> Verdict {
    let constrained = calls.iter().map(|it| constrained(it, calls, reads, updates)).collect();
    let is_narrow = calls.iter().filter(|it| it.outcome.is_none()).count() > FEW_UNANSWERED;
    let mut search = Search { calls: constrained, is_narrow };
    if is_narrow && matches!(explain(calls, &search), Verdict::Allowed) {
        return Verdict::Allowed;
    }
    search.is_narrow = false;
    explain(calls, &search)
}

/// Looks for an order of the `calls` that explains all their answers.
fn explain(calls: &[Call<'_>], search: &Search<'_>) -> Verdict {
    let none = FixedBitSet::with_capacity(calls.iter().filter(|it| it.outcome.is_some()).count());
    let watched = calls.iter().flat_map(watches).map(|(key, _)| (key.clone(), LogPosition::ZERO));
    let (explained, prepared) = (none.clone(), none);
    let empty = Prefix {
        explained,
        prepared,
        changed: watched.collect(),
        position: LogPosition::ZERO,
        store: Store::new(),
    };
    // Each prefix comes with the unanswered updates in it. Of two equal prefixes, one that has used
    // more of them is no better.
    let mut stack = vec![(search.with_reads(empty), FixedBitSet::with_capacity(calls.len()))];
    let mut known: FxHashMap<Prefix, Vec<FixedBitSet>> = FxHashMap::default();
    let (mut furthest, mut stuck, mut comparisons) = (0, Vec::new(), 0);
    for _ in 0..MOST_DETOURS + 2 * calls.len() {
        let Some((prefix, used)) = stack.pop() else { return search.wrong(furthest, &stuck) };
        let Some(next) = prefix.explained.zeroes().next() else { return Verdict::Allowed };
        for (longer, unanswered) in search.successors(&prefix, &used).into_iter().rev() {
            let (mut used, others) = (used.clone(), known.entry(longer.clone()).or_default());
            used.extend(unanswered);
            comparisons += others.len();
            if !others.iter().any(|other| other.is_subset(&used)) {
                others.push(used.clone());
                stack.push((longer, used));
            }
        }
        if comparisons > MOST_COMPARISONS {
            break;
        }
        if next > furthest {
            (furthest, stuck) = (next, Vec::new());
        }
        stuck.extend((next == furthest).then_some(prefix));
    }
    Verdict::Undecided
}

fn constrained<'a>(
    call: &'a Call<'a>,
    all: &[Call<'a>],
    reads: Freshness,
    updates: Option<Freshness>,
) -> Constrained<'a> {
    let those = |is_one: &dyn Fn(&Call<'a>) -> bool| {
        (0..all.len()).filter(|at| is_one(&all[*at])).collect()
    };
    let keys = keys(call.operation);
    let snapshot = if is_read(call.operation) { Some(reads) } else { updates };
    let snapshot = snapshot.filter(|_| !call.is_final && !call.is_atomic);
    // `WATCH` names the position of a read. It protects what was read only if the read includes all
    // updates up to that position.
    let is_watched = is_read(call.operation)
        && all.iter().flat_map(watches).any(|(_, since)| *since == call.position);
    let is_logged_by = |other: &Call<'a>, position| {
        !is_read(other.operation) && (1..=position).contains(&other.position.0)
    };
    let is_before_an_expiry = is_watched
        && all
            .iter()
            .flat_map(watches)
            .any(|(key, since)| *since == call.position && keys.contains(key))
        && all.iter().any(|it| sets_a_ttl(it.operation));
    let access = match (call.operation, call.outcome) {
        (_, _) if is_before_an_expiry => Access::Watched,
        (_, Some(Outcome::Swapped(false) | Outcome::Found(None) | Outcome::Refused(_))) => {
            Access::ReadOnly
        }
        (operation, _) if is_read(operation) => Access::ReadOnly,
        (Operation::Transact { .. }, _) if snapshot.is_some() => Access::Transaction,
        (_, Some(Outcome::Transacted(_))) if snapshot.is_some() => Access::Conditional,
        (_, _) => Access::Atomic,
    };
    Constrained {
        call,
        keys,
        before_snapshot: those(&|it| {
            call.includes(it, snapshot.unwrap_or(Freshness::Latest))
                || is_watched && is_logged_by(it, call.position.0)
        }),
        before_commit: those(&|it| {
            it.precedes(call) || is_logged_by(it, call.position.0.saturating_sub(1))
        }),
        access,
        may_find_expired: updates.is_none() && snapshot.is_some_and(|it| it != Freshness::Latest),
    }
}

fn sets_a_ttl(operation: &Operation) -> bool {
    Timed::of(operation).is_some() || operation.is_update() && operation.keys().any(is_special)
}

fn watches<'a>(call: &Call<'a>) -> &'a [(Key, LogPosition)] {
    if let Operation::Transact { unchanged, .. } = call.operation { unchanged } else { &[] }
}

impl Constrained<'_> {
    /// The results that the call may have directly after `prefix`. There are none while one of its
    /// keys has to expire first.
    fn results(&self, prefix: &Prefix) -> Vec<(Outcome, Writes)> {
        let mut entries = self.keys.iter().filter_map(|key| prefix.store.get(key));
        if !self.may_find_expired
            && entries.any(|it| *self.call.timing.remaining(it.expiry).end() == 0)
        {
            Vec::new()
        } else if watches(self.call).iter().any(|(key, since)| prefix.changed[key] > *since) {
            vec![(Outcome::Refused(Refusal::Conflict), Vec::new())]
        } else {
            execute(&prefix.store, self.call)
        }
    }

    /// The writes with which the call may come next after `prefix`.
    fn commits(&self, prefix: &Prefix, is_prepared: bool) -> impl Iterator<Item = Writes> {
        let needs_no_answer =
            self.call.outcome.is_none() || is_prepared && self.access == Access::Transaction;
        let fitting =
            self.results(prefix).into_iter().filter(
                move |(outcome, writes)| match needs_no_answer {
                    true => !writes.is_empty(),
                    false => Some(outcome) == self.call.outcome,
                },
            );
        let has_failed = is_prepared && self.access == Access::Conditional;
        fitting.map(|(_, writes)| writes).chain(has_failed.then(Vec::new))
    }

    /// The keys that the call writes, if it is a transaction.
    fn write_set(&self) -> &[(Key, Option<Value>)] {
        if let Operation::Transact { writes, .. } = self.call.operation { writes } else { &[] }
    }
}

impl Search<'_> {
    /// The prefixes that are one step longer, the most promising first, each with the unanswered
    /// update that it adds.
    fn successors(&self, prefix: &Prefix, used: &FixedBitSet) -> Vec<(Prefix, Option<usize>)> {
        let mut successors = Vec::new();
        for (at, it) in self.calls.iter().enumerate() {
            let before =
                if it.access == Access::Watched { &it.before_snapshot } else { &it.before_commit };
            if prefix.explained[at] || used[at] || !before.is_subset(&prefix.explained) {
                continue;
            }
            if self.is_narrow && it.call.outcome.is_none() && !self.is_awaited(it, prefix) {
                continue;
            }
            for writes in it.commits(prefix, prefix.prepared[at]) {
                let mut longer = prefix.clone();
                if it.call.outcome.is_some() {
                    longer.explained.insert(at);
                    longer.prepared.remove(at);
                }
                let longer = self.with_writes(longer, writes, it.call.position);
                successors.push((longer, it.call.outcome.is_none().then_some(at)));
            }
        }
        let now = prefix.explained.zeroes().map(|at| self.calls[at].call.timing.ended).min();
        for (key, entry) in &prefix.store {
            if let Some(expiry) = entry.expiry.filter(|it| Some(it.earliest) <= now) {
                let written = prefix.changed.get(key).filter(|_| expiry.may_be_past);
                let (deletion, position) =
                    (vec![(key.clone(), None)], written.copied().unwrap_or_default());
                successors.push((self.with_writes(prefix.clone(), deletion, position), None));
            }
        }
        successors.sort_by_key(|(it, unanswered)| {
            (it.explained == prefix.explained, unanswered.is_some())
        });
        successors
    }

    /// Whether an answered call that can come next shares a key with `update`.
    fn is_awaited(&self, update: &Constrained<'_>, prefix: &Prefix) -> bool {
        let open = prefix.explained.zeroes().map(|at| &self.calls[at]);
        let mut next = open.filter(|it| it.before_snapshot.is_subset(&prefix.explained));
        update.keys.is_empty() || next.any(|it| it.keys.iter().any(|key| update.keys.contains(key)))
    }

    /// Applies `writes`, which are at `position` of the log if that is not 0. An expiry is such a
    /// write, too. Its position is not known, but comes after all positions of the prefix.
    fn with_writes(&self, mut prefix: Prefix, writes: Writes, position: LogPosition) -> Prefix {
        let written_at =
            if position == LogPosition::ZERO { prefix.position.next() } else { position };
        if !prefix.changed.is_empty() {
            prefix.position = prefix.position.max(position);
        }
        for (key, entry) in writes {
            if let Some(entry) = entry {
                prefix.store.insert(key.clone(), entry);
            } else if prefix.store.remove(&key).is_none() {
                continue;
            }
            if let Some(changed) = prefix.changed.get_mut(&key) {
                *changed = written_at.max(*changed);
            }
            for at in prefix.prepared.clone().ones() {
                prefix
                    .prepared
                    .set(at, self.calls[at].write_set().iter().all(|(it, _)| *it != key));
            }
        }
        self.with_reads(prefix)
    }

    /// Lets every call read the store that may do so and then gets its answer. Reading later would
    /// explain nothing more.
    fn with_reads(&self, mut prefix: Prefix) -> Prefix {
        loop {
            let before = prefix.explained.clone();
            for at in before.zeroes() {
                let it = &self.calls[at];
                if matches!(it.access, Access::Atomic | Access::Watched)
                    || prefix.prepared[at]
                    || !it.before_snapshot.is_subset(&prefix.explained)
                {
                    continue;
                }
                let mut results = it.results(&prefix);
                results.retain(|(outcome, _)| Some(outcome) == it.call.outcome);
                match it.access {
                    Access::ReadOnly => prefix.explained.set(at, !results.is_empty()),
                    Access::Transaction => prefix.prepared.set(at, !results.is_empty()),
                    Access::Conditional => {
                        prefix.prepared.set(at, results.iter().any(|(_, writes)| writes.is_empty()))
                    }
                    Access::Atomic | Access::Watched => {}
                }
            }
            if prefix.explained == before {
                return prefix;
            }
        }
    }

    /// The verdict on the call `at`, which none of the longest prefixes explains.
    fn wrong(&self, at: usize, longest: &[Prefix]) -> Verdict {
        let results = longest.iter().flat_map(|prefix| self.calls[at].results(prefix));
        let allowed: BTreeSet<_> = results.map(|(outcome, _)| format!("\"{outcome}\"")).collect();
        if allowed.is_empty()
            || self.calls[at].call.outcome.is_some_and(|it| allowed.contains(&format!("\"{it}\"")))
        {
            return self.calls[at].call.is_wrong(
                "no order of the requests explains it together with the other answers".to_owned(),
            );
        }
        let allowed = Vec::from_iter(allowed).join(" or ");
        self.calls[at]
            .call
            .is_wrong(format!("after the earlier answers, a single store would answer {allowed}"))
    }
}
