//! Checks the order of messages in a Kafka-style log. The offsets of a client's sends and polls
//! must increase, and no message may appear at two offsets.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use crate::history::History;
use crate::judgement::Evidence;
use crate::transactions::{Graph, Why};
use crate::value::Value;

/// A message that a transaction sent, with its offset if that was returned.
pub(super) struct Sent<'h> {
    pub(super) operation: usize,
    pub(super) key: &'h Value,
    pub(super) value: &'h Value,
    pub(super) offset: Option<i64>,
}

/// A message that a transaction polled.
pub(super) struct Polled<'h> {
    pub(super) operation: usize,
    /// The position of the poll in its transaction.
    pub(super) step: usize,
    pub(super) key: &'h Value,
    pub(super) value: &'h Value,
    pub(super) offset: i64,
}

/// Transactions that polled each other's messages: each would have to come first. `reads` are polls
/// with the operation that sent the message.
pub(super) fn circular<'p>(
    history: &History,
    reads: impl Iterator<Item = (usize, &'p Polled<'p>)>,
) -> Option<Evidence> {
    let mut graph = Graph::new(history.operations.len());
    let mut read: FxHashMap<(u32, u32), &Polled<'_>> = FxHashMap::default();
    for (sender, polled) in reads {
        let edge = (sender as u32, polled.operation as u32);
        if read.insert(edge, polled).is_none() {
            graph.add(edge.0, edge.1, Why::Read { key: 0 });
        }
    }
    let cycle = graph.cycle()?;
    let messages = cycle.iter().filter_map(|edge| read.get(&(edge.from, edge.to)));
    let reasons = messages.map(|polled| {
        let reader = history.name(polled.operation);
        format!("{reader} polled {}, which the transaction before it sent.", polled.value)
    });
    let reasons: Vec<String> = reasons.collect();
    let key = read.get(&(cycle[0].from, cycle[0].to))?.key;
    let operations = cycle.iter().map(|edge| edge.from as usize).collect();
    let anomaly = "G1c, circular information flow".to_owned();
    Some(Evidence { anomaly, operations, reasons, ..Evidence::default() }.at(Some(key)))
}

/// A message with two offsets.
pub(super) fn duplicate(sent: &[Sent<'_>], polled: &[Polled<'_>]) -> Option<Evidence> {
    let mut known: FxHashMap<(&Value, &Value), (i64, usize)> = FxHashMap::default();
    let told =
        sent.iter().filter_map(|sent| Some((sent.key, sent.value, sent.offset?, sent.operation)));
    let seen = polled.iter().map(|one| (one.key, one.value, one.offset, one.operation));
    told.chain(seen).find_map(|(key, value, offset, operation)| {
        let (first, other) = *known.entry((key, value)).or_insert((offset, operation));
        (first != offset).then(|| {
            let reason = format!("{value} is at offset {first} and at offset {offset}.");
            Evidence::new("duplicate message", vec![other, operation], reason).at(Some(key))
        })
    })
}

/// Two messages that a client sent, and that the log has in the other order.
pub(super) fn sends(history: &History, sent: &[Sent<'_>]) -> Option<Evidence> {
    let mut last: FxHashMap<(usize, &Value), (i64, usize)> = FxHashMap::default();
    sent.iter().find_map(|sent| {
        let offset = sent.offset?;
        let session = history.operations[sent.operation].session;
        let before = last.insert((session, sent.key), (offset, sent.operation));
        let (before, first) = before.filter(|(before, _)| *before > offset)?;
        let reason = format!(
            "The client sent the message at offset {offset} after the one at offset {before}."
        );
        let operations = vec![first, sent.operation];
        Some(Evidence::new("reordered sends", operations, reason).at(Some(sent.key)))
    })
}

/// A poll that goes back, or that passes over a message. With `subscribe`, the partitions of a
/// client can change between any two polls, but not within one.
pub(super) fn polls(
    history: &History,
    sent: &[Sent<'_>],
    polled: &[Polled<'_>],
) -> Option<Evidence> {
    let subscribes = history.operations.iter().any(|one| &*one.function == "subscribe");
    let mut offsets: BTreeMap<&Value, BTreeSet<i64>> = BTreeMap::new();
    let sent = sent.iter().filter(|sent| !history.operations[sent.operation].is_failed());
    let known = sent.filter_map(|sent| Some((sent.key, sent.offset?)));
    for (key, offset) in known.chain(polled.iter().map(|one| (one.key, one.offset))) {
        offsets.entry(key).or_default().insert(offset);
    }
    // A new assignment begins anywhere.
    let mut assigned: FxHashMap<usize, Vec<usize>> = FxHashMap::default();
    for (index, one) in history.operations.iter().enumerate() {
        if &*one.function == "assign" {
            assigned.entry(one.session).or_default().push(index);
        }
    }
    let is_assigned = |session: usize, from: usize, to: usize| {
        let all = assigned.get(&session).map(Vec::as_slice).unwrap_or_default();
        all.iter().any(|index| (from..to).contains(index))
    };
    let mut last: FxHashMap<(usize, &Value), &Polled<'_>> = FxHashMap::default();
    polled.iter().find_map(|one| {
        let session = history.operations[one.operation].session;
        let &Polled { offset: before, operation: first, step, .. } =
            last.insert((session, one.key), one)?;
        let is_one_poll = (first, step) == (one.operation, one.step);
        if subscribes && !is_one_poll || is_assigned(session, first, one.operation) {
            return None;
        }
        let (anomaly, reason) = if one.offset <= before {
            let reason = format!("The client polled offset {} after offset {before}.", one.offset);
            ("reordered polls", reason)
        } else {
            let between = offsets.get(one.key)?.range(before + 1..one.offset).next()?;
            let reason = format!(
                "The client polled offset {before} and then {}, without {between}.",
                one.offset
            );
            ("skipped message", reason)
        };
        let mut operations = vec![first, one.operation];
        operations.dedup();
        Some(Evidence::new(anomaly, operations, reason).at(Some(one.key)))
    })
}
