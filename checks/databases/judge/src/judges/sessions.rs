//! Checks the session guarantees (Terry et al. 1994), for registers in which each value is written
//! only once.
//!
//! Each session guarantee defines which writes a read must not miss. The read must either return
//! such a write, or return a write that overwrote it. The second case forces an order between the
//! two writes. The guarantee holds if these forced orders form no cycle with the order of each
//! client's own writes. For writes-follow-reads, each write must also come after the writes that
//! its client had read. Different clients may see different orders.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::causal::{self, Order, Required};
use super::facts::{Fact, Obstacle, Source, facts};
use super::initial::Initial;
use super::sequence::sequential;
use super::{Case, freshness};
use crate::budget::Budget;
use crate::guarantee::Guarantee;
use crate::history::History;
use crate::judgement::{Evidence, Verdict};

const RULES: [Guarantee; 4] = [
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];

/// Judges all guarantees weaker than linearizability.
pub(super) fn judge(case: &mut Case<'_>, initial: &Initial) {
    let history = case.history;
    case.decide(Guarantee::Regular, &|case| {
        let Some((missed, found)) = freshness::stale(history, initial) else {
            return Verdict::Kept;
        };
        if missed > 0 {
            let sentence = format!("Reads miss up to {missed} acknowledged writes of their key.");
            case.measured.push(sentence);
        }
        found.into()
    });
    let facts = match facts(history, initial) {
        Ok(facts) => facts,
        Err(Obstacle::Ambiguous(reason)) => return judge_repeated(case, initial, &reason),
        Err(Obstacle::Unexplained(broken)) => {
            case.answer(&RULES, &broken);
            return case.answer(&[Guarantee::Causal, Guarantee::Sequential], &broken);
        }
    };
    for rule in RULES {
        case.decide(rule, &|case| keeps(history, &facts, rule, &case.budget));
    }
    case.decide(Guarantee::Causal, &|case| causal::causal(history, &facts, &case.budget));
    case.decide(Guarantee::Sequential, &|case| causal::sequential(history, &facts, &case.budget));
}

/// With repeated values, a single order of all operations is searched, which implies all weaker
/// guarantees.
fn judge_repeated(case: &mut Case<'_>, initial: &Initial, reason: &str) {
    let sequential = sequential(case.history, initial, &case.budget.share(4));
    let weaker = match sequential {
        Verdict::Kept => Verdict::Kept,
        _ => Verdict::Undecided(reason.to_owned()),
    };
    case.answer(&RULES, &weaker);
    case.answer(&[Guarantee::Causal], &weaker);
    case.answer(&[Guarantee::Sequential], &sequential);
}

fn keeps(history: &History, facts: &[Fact], rule: Guarantee, budget: &Budget) -> Verdict {
    let required = match rule {
        Guarantee::WritesFollowReads => match causal::followed(facts, budget) {
            Ok(required) => required,
            Err(verdict) => return verdict,
        },
        _ => required(facts, rule),
    };
    let reads_initial = |one: &&Required| facts[one.reader].read == Some(Source::Initial);
    if let Some(first) = required.iter().find(reads_initial) {
        return missed(history, facts, rule, *first);
    }
    let order = match rule {
        Guarantee::WritesFollowReads => Order::of_followers(facts),
        _ => Order::of_writes(facts),
    };
    if is_acyclic(&order, facts, &required) {
        return Verdict::Kept;
    }
    let session = |one: &Required| facts[one.reader].session;
    let mut sessions = required.chunk_by(|one, next| session(one) == session(next));
    let Some(own) = sessions.find(|own| !is_acyclic(&order, facts, own)) else {
        return Verdict::Kept;
    };
    // The first read that creates a cycle.
    let counts: Vec<usize> = (1..own.len()).collect();
    let at = counts.partition_point(|count| is_acyclic(&order, facts, &own[..*count]));
    missed(history, facts, rule, own[at])
}

/// The writes that each read must not miss under a guarantee, in the order of the reads.
fn required(facts: &[Fact], rule: Guarantee) -> Vec<Required> {
    let mut writes: FxHashMap<(usize, usize), Vec<usize>> = FxHashMap::default();
    for (index, fact) in facts.iter().enumerate().filter(|(_, fact)| fact.writes) {
        writes.entry((fact.session, fact.key)).or_default().push(index);
    }
    // The latest write that a session has written or seen for each key, and its knowledge of other
    // sessions.
    let mut last: FxHashMap<usize, usize> = FxHashMap::default();
    let mut seen: BTreeMap<usize, usize> = BTreeMap::new();
    let mut required = Vec::new();
    for (index, fact) in facts.iter().enumerate() {
        if index > 0 && facts[index - 1].session != fact.session {
            (last, seen) = Default::default();
        }
        let shown = match fact.read {
            Some(Source::Write(shown)) => Some(shown),
            _ => None,
        };
        if rule == Guarantee::MonotonicWrites
            && let Some(shown) = shown
        {
            let latest = seen.entry(facts[shown].session).or_insert(shown);
            *latest = shown.max(*latest);
        }
        if fact.read.is_some() {
            let mut add = |write: usize| {
                if Some(write) != shown && write != index {
                    required.push(Required { write, reader: index });
                }
            };
            last.get(&fact.key).copied().into_iter().for_each(&mut add);
            for (writer, until) in &seen {
                let earlier =
                    writes.get(&(*writer, fact.key)).map(Vec::as_slice).unwrap_or_default();
                let count = earlier.partition_point(|write| write < until);
                earlier[..count].last().copied().into_iter().for_each(&mut add);
            }
        }
        let latest = match rule {
            Guarantee::ReadYourWrites if fact.writes => Some(index),
            Guarantee::MonotonicReads => shown,
            _ => None,
        };
        last.extend(latest.map(|write| (fact.key, write)));
    }
    required
}

/// Whether `order` can be extended such that each required write precedes the one that was returned
/// instead.
fn is_acyclic(order: &Order, facts: &[Fact], required: &[Required]) -> bool {
    let mut graph = order.clone();
    for Required { write, reader } in required {
        if let Some(Source::Write(shown)) = facts[*reader].read {
            graph.add(*write, shown);
        }
    }
    graph.is_acyclic()
}

fn missed(history: &History, facts: &[Fact], rule: Guarantee, required: Required) -> Verdict {
    let Required { write, reader } = required;
    let [write, reader] = [write, reader].map(|fact| facts[fact].operation);
    let why = match rule {
        Guarantee::ReadYourWrites => "the same client had written it before",
        Guarantee::MonotonicReads => "the same client had seen it before",
        Guarantee::MonotonicWrites => "the client had seen a later write of the same writer",
        _ => "the client had seen a write that followed it",
    };
    let all = &history.operations;
    let reason = format!("`{}` misses `{}`: {why}.", all[reader], all[write]);
    let found = Evidence::new(&format!("{rule} violated"), vec![write, reader], reason);
    found.at(all[reader].key.as_ref()).into()
}
