//! Checks causal and sequential consistency of registers, for histories in which each value is
//! written only once.

use super::facts::{Fact, Source};
use super::transactional;
use crate::budget::Budget;
use crate::guarantee::Guarantee;
use crate::history::History;
use crate::judgement::{Evidence, Verdict};
use crate::transactions::{Closure, End, Graph, Observed, Transaction, Version, Versions};
use crate::value::Value;

/// A partial order of facts. Edges lead to earlier facts, so each row of the closure is a causal
/// past.
#[derive(Clone)]
pub(super) struct Order(Graph<()>);

impl Order {
    fn new(count: usize) -> Self {
        Self(Graph::new(count))
    }

    /// The order of writes in each session.
    pub(super) fn of_writes(facts: &[Fact]) -> Self {
        let mut order = Self::new(facts.len());
        let mut last: Option<usize> = None;
        for (index, fact) in facts.iter().enumerate().filter(|(_, fact)| fact.writes) {
            if let Some(last) = last.filter(|last| facts[*last].session == fact.session) {
                order.add(last, index);
            }
            last = Some(index);
        }
        order
    }

    /// Like `of_writes`, but each write also follows the writes that its session had read.
    pub(super) fn of_followers(facts: &[Fact]) -> Self {
        let mut order = Self::of_writes(facts);
        let mut read: Vec<usize> = Vec::new();
        for (index, fact) in facts.iter().enumerate() {
            if index > 0 && facts[index - 1].session != fact.session {
                read.clear();
            }
            if let Some(Source::Write(write)) = fact.read {
                read.push(write);
            }
            if fact.writes {
                // Later writes follow through this one.
                read.drain(..).for_each(|write| order.add(write, index));
            }
        }
        order
    }

    /// The order of all operations in each session, and each write before its reads.
    fn of_causes(facts: &[Fact]) -> Self {
        let mut order = Self::new(facts.len());
        for (index, fact) in facts.iter().enumerate() {
            if index > 0 && facts[index - 1].session == fact.session {
                order.add(index - 1, index);
            }
            if let Some(Source::Write(write)) = fact.read {
                order.add(write, index);
            }
        }
        order
    }

    pub(super) fn add(&mut self, first: usize, second: usize) {
        self.0.add(second as u32, first as u32, ());
    }

    pub(super) fn is_acyclic(&self) -> bool {
        self.0.sorted().is_some()
    }
}

/// Causal memory (Ahamad et al. 1995): each session has its own order of all writes and its own
/// reads. A write that precedes a read, and is not the one that it returns, precedes that one
/// (Bouajjani et al. 2017).
pub(super) fn causal(history: &History, facts: &[Fact], budget: &Budget) -> Verdict {
    let causes = Order::of_causes(facts);
    let saturated = |session| saturate(history, facts, &causes, session, budget);
    // One order for all sessions is more than necessary, but usually exists.
    let for_all = saturated(None);
    if !matches!(for_all, Verdict::Broken(_)) {
        return for_all;
    }
    let sessions = facts.chunk_by(|one, next| one.session == next.session);
    let mut verdicts = sessions.map(|own| saturated(Some(own[0].session)));
    verdicts.find(|verdict| *verdict != Verdict::Kept).unwrap_or(Verdict::Kept)
}

fn spent() -> Verdict {
    Verdict::Undecided("time or memory ran out".to_owned())
}

/// The writes of each key.
fn writes_by_key(facts: &[Fact]) -> Vec<Vec<usize>> {
    let mut writes = vec![Vec::new(); facts.iter().map(|fact| fact.key + 1).max().unwrap_or(0)];
    for (index, fact) in facts.iter().enumerate().filter(|(_, fact)| fact.writes) {
        writes[fact.key].push(index);
    }
    writes
}

/// Adds the consequences of the reads of one session, or of all.
fn saturate(
    history: &History,
    facts: &[Fact],
    causes: &Order,
    session: Option<usize>,
    budget: &Budget,
) -> Verdict {
    let mut order = causes.clone();
    let mut last = None;
    let counts = |fact: &Fact| session.is_none_or(|session| fact.session == session);
    let writes = writes_by_key(facts);
    // The time limit counts between rounds only.
    let untimed = Budget::new(None, budget.memory);
    loop {
        let Some(sorted) = order.0.sorted() else { return broken(history, facts, last) };
        let past = Closure::new(&order.0, &sorted, &untimed);
        let Some(past) = past.filter(|_| !budget.is_spent()) else { return spent() };
        let precedes = |first: usize, second: usize| past.leads(second as u32, first as u32);
        let mut grew = false;
        for (reader, fact) in facts.iter().enumerate().filter(|(_, fact)| counts(fact)) {
            let Some(source) = fact.read else { continue };
            for &write in writes[fact.key].iter().filter(|write| precedes(**write, reader)) {
                match source {
                    Source::Initial => {
                        return broken(history, facts, Some(Required { write, reader }));
                    }
                    Source::Write(shown) if shown == write || precedes(write, shown) => {}
                    Source::Write(shown) => {
                        order.add(write, shown);
                        grew = true;
                        if precedes(shown, write) {
                            last = Some(Required { write, reader });
                        }
                    }
                }
            }
        }
        if !grew {
            return Verdict::Kept;
        }
    }
}

/// The verdict if a write precedes the read, and follows the write that it returns.
fn broken(history: &History, facts: &[Fact], conflict: Option<Required>) -> Verdict {
    let all = &history.operations;
    let Some(Required { write, reader }) = conflict else { return cycle() };
    let mut operations = vec![facts[write].operation, facts[reader].operation];
    if let Some(Source::Write(shown)) = facts[reader].read {
        operations.insert(0, facts[shown].operation);
    }
    let reason = format!(
        "`{}` depends on `{}`, and shows what was there before it.",
        all[facts[reader].operation], all[facts[write].operation]
    );
    let key = all[facts[reader].operation].key.as_ref();
    Evidence::new("causality violated", operations, reason).at(key).into()
}

fn cycle() -> Verdict {
    let reason = "Operations come before their own causes.".to_owned();
    Evidence::new("causal cycle", Vec::new(), reason).into()
}

/// A write, and a read that must not miss it, as indices of facts.
#[derive(Clone, Copy)]
pub(super) struct Required {
    pub(super) write: usize,
    pub(super) reader: usize,
}

/// For "writes follow reads": pairs of a write and a read that must not miss it, since the client
/// has seen a write whose author had seen the first. Or the verdict, if it is clear without them.
pub(super) fn followed(facts: &[Fact], budget: &Budget) -> Result<Vec<Required>, Verdict> {
    // Each fact has two nodes: its effect, and the knowledge of its session at that time.
    let count = facts.len();
    let mut order = Order::new(2 * count);
    for (index, fact) in facts.iter().enumerate() {
        if index > 0 && facts[index - 1].session == fact.session {
            order.add(count + index - 1, count + index);
            if fact.writes {
                order.add(count + index - 1, index);
            }
        }
        if let Some(Source::Write(write)) = fact.read {
            order.add(write, count + index);
            if fact.writes {
                order.add(write, index);
            }
        }
    }
    let sorted = order.0.sorted().ok_or_else(cycle)?;
    // One pass is judged even after the time limit.
    let untimed = Budget::new(None, budget.memory);
    let past = Closure::new(&order.0, &sorted, &untimed).ok_or_else(spent)?;
    let writes = writes_by_key(facts);
    let mut required = Vec::new();
    // The causal past of the session.
    let mut known = vec![0_u64; count.div_ceil(64)];
    for (index, fact) in facts.iter().enumerate() {
        if index > 0 && facts[index - 1].session != fact.session {
            known.fill(0);
        }
        let Some(source) = fact.read else { continue };
        if let Source::Write(write) = source {
            known.iter_mut().zip(past.row(write as u32)).for_each(|(known, word)| *known |= word);
        }
        let is_known = |write: &usize| known[write / 64] >> (write % 64) & 1 == 1;
        let missed = writes[fact.key].iter().copied().filter(is_known);
        let missed = missed.filter(|write| source != Source::Write(*write) && *write != index);
        required.extend(missed.map(|write| Required { write, reader: index }));
    }
    Ok(required)
}

/// One order for all clients that keeps the order of each session: serializability of single
/// operations.
pub(super) fn sequential(history: &History, facts: &[Fact], budget: &Budget) -> Verdict {
    let keys = facts.iter().map(|fact| fact.key + 1).max().unwrap_or(0);
    let mut observed = Observed {
        effective: vec![true; facts.len()],
        keys: vec![Versions { ordered: 1, all: vec![Version::default()], key: Value::Nil }; keys],
        ..Observed::default()
    };
    let mut versions = vec![0; facts.len()];
    for (index, fact) in facts.iter().enumerate() {
        let transaction =
            Transaction { operation: fact.operation, steps: Vec::new(), end: End::Committed };
        observed.transactions.push(transaction);
        if fact.writes {
            let all = &mut observed.keys[fact.key].all;
            versions[index] = all.len();
            all.push(Version { writer: Some(index as u32), readers: Vec::new() });
        }
    }
    for (index, fact) in facts.iter().enumerate() {
        let version = match fact.read {
            None => continue,
            Some(Source::Initial) => 0,
            Some(Source::Write(write)) => versions[write],
        };
        observed.keys[fact.key].all[version].readers.push(index as u32);
    }
    transactional::verdict(history, &observed, Guarantee::Sequential, budget)
}
