//! Checks logs with offsets, as in Kafka. Every message that was sent must be polled, and every
//! message that is polled must have been sent.

use rustc_hash::{FxHashMap, FxHashSet};

use super::log_order::{Polled, Sent};
use super::{Case, log_order};
use crate::guarantee::Guarantee;
use crate::history::{Operation, Outcome};
use crate::input::Unusable;
use crate::judgement::{Evidence, Verdict};
use crate::value::Value;

/// What the errors of unusable replies expect.
const STEPS: &str = "steps such as [[:send :x [0 5]] [:poll {:x [[0 5]]}]]";
const MESSAGES: &str = "a list of pairs of an offset and a message";

pub(super) fn judge(case: &mut Case<'_>) -> Result<(), Unusable> {
    let history = case.history;
    let operations = &history.operations;
    let mut sent = Vec::new();
    let mut polled = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        read_steps(index, operation, &mut sent, &mut polled)?;
    }
    // The offset of a send counts if its transaction took effect: it was acknowledged, or one of
    // its messages was polled.
    let seen: FxHashSet<_> = polled.iter().map(|one| (one.key, one.value)).collect();
    let shown = sent.iter().filter(|it| seen.contains(&(it.key, it.value)));
    let shown: FxHashSet<usize> = shown.map(|it| it.operation).collect();
    for sent in &mut sent {
        if operations[sent.operation].outcome == Outcome::Unknown
            && !shown.contains(&sent.operation)
        {
            sent.offset = None;
        }
    }
    let mut senders: FxHashMap<(&Value, &Value), &Sent<'_>> = FxHashMap::default();
    for sent in &sent {
        // After a failed send, another send of the same message may have succeeded.
        let known = senders.entry((sent.key, sent.value)).or_insert(sent);
        if operations[known.operation].is_failed() {
            *known = sent;
        }
    }
    // A transaction took effect completely if one of its messages was polled.
    let mut effective: FxHashSet<usize> =
        (0..operations.len()).filter(|index| operations[*index].answer().is_some()).collect();
    let sender = |polled: &Polled<'_>| senders.get(&(polled.key, polled.value)).copied();
    effective.extend(polled.iter().filter_map(sender).map(|sent| sent.operation));
    case.broken_if(Guarantee::NoUnwrittenReads, &|| {
        let one = polled.iter().find(|polled| sender(polled).is_none())?;
        let reason = format!("{} is polled, and no client sent it.", one.value);
        Some(Evidence::new("unwritten read", vec![one.operation], reason).at(Some(one.key)))
    });
    case.broken_if(Guarantee::ReadCommitted, &|| {
        let reads = || polled.iter().filter_map(|one| Some((sender(one)?.operation, one)));
        let aborted = reads().find(|(sent, _)| operations[*sent].is_failed()).map(|(sent, one)| {
            let reason = format!("{} is polled, and sending it failed.", one.value);
            Evidence::new("G1a, aborted read", vec![sent, one.operation], reason).at(Some(one.key))
        });
        let found = aborted.or_else(|| offsets(&sent, &polled));
        found.or_else(|| log_order::circular(history, reads()))
    });
    case.decide(Guarantee::NoLostWrites, &|_| {
        let unseen = |it: &&Sent<'_>| {
            effective.contains(&it.operation) && !seen.contains(&(it.key, it.value))
        };
        match (lost(&sent, &polled, &effective), sent.iter().filter(unseen).count()) {
            (Some(evidence), _) => evidence.into(),
            (None, 0) => Verdict::Kept,
            (None, count) => Verdict::Undecided(format!(
                "{count} messages took effect and were never polled: poll each key to its end"
            )),
        }
    });
    case.broken_if(Guarantee::NoDuplicates, &|| log_order::duplicate(&sent, &polled));
    case.broken_if(Guarantee::MonotonicWrites, &|| log_order::sends(history, &sent));
    case.broken_if(Guarantee::MonotonicReads, &|| log_order::polls(history, &sent, &polled));
    Ok(())
}

fn read_steps<'h>(
    index: usize,
    operation: &'h Operation,
    sent: &mut Vec<Sent<'h>>,
    polled: &mut Vec<Polled<'h>>,
) -> Result<(), Unusable> {
    let steps = operation.answer().filter(|it| !it.is_nil()).unwrap_or(&operation.input);
    let wrong = |what, found: &Value| {
        Err(Unusable::expected(operation.last_line(), what, &found.to_string()))
    };
    // Other operations, such as `assign`, have lists of keys.
    let has_steps = matches!(&*operation.function, "send" | "poll" | "txn");
    if has_steps && !steps.is_nil() && steps.elements().is_none() {
        return wrong(STEPS, steps);
    }
    for (position, step) in steps.elements().unwrap_or_default().iter().enumerate() {
        match step.elements().unwrap_or_default() {
            [name, key, value] if name.word() == Some("send") => {
                // An acknowledged message is a pair of offset and value.
                let (offset, value) = match value.elements() {
                    Some([offset, value]) if offset.number().is_some() || offset.is_nil() => {
                        (offset.number(), value)
                    }
                    _ => (None, value),
                };
                sent.push(Sent { operation: index, key, value, offset });
            }
            [name] | [name, Value::Nil] if name.word() == Some("poll") => {}
            [name, Value::Map(keys)] if name.word() == Some("poll") => {
                for (key, messages) in keys {
                    let Some(messages) = messages.elements().or(messages.is_nil().then_some(&[]))
                    else {
                        return wrong(MESSAGES, messages);
                    };
                    for message in messages {
                        let pair = message.elements().unwrap_or_default();
                        let ([_, value], Some(offset)) =
                            (pair, pair.first().and_then(Value::number))
                        else {
                            return wrong(MESSAGES, message);
                        };
                        polled.push(Polled {
                            operation: index,
                            step: position,
                            key,
                            value,
                            offset,
                        });
                    }
                }
            }
            _ if has_steps => return wrong(STEPS, step),
            _ => {}
        }
    }
    Ok(())
}

/// An offset with two values.
fn offsets(sent: &[Sent<'_>], polled: &[Polled<'_>]) -> Option<Evidence> {
    let mut known: FxHashMap<(&Value, i64), (&Value, usize)> = FxHashMap::default();
    let told =
        sent.iter().filter_map(|sent| Some((sent.key, sent.offset?, sent.value, sent.operation)));
    let seen = polled.iter().map(|one| (one.key, one.offset, one.value, one.operation));
    told.chain(seen).find_map(|(key, offset, value, operation)| {
        let (other, first) = *known.entry((key, offset)).or_insert((value, operation));
        (other != value).then(|| {
            let reason = format!("Offset {offset} holds {other} and {value}.");
            Evidence::new("inconsistent offsets", vec![first, operation], reason).at(Some(key))
        })
    })
}

/// A message that took effect and was never polled, although a later one with its key was.
fn lost(
    sent: &[Sent<'_>],
    polled: &[Polled<'_>],
    effective: &FxHashSet<usize>,
) -> Option<Evidence> {
    let mut highest: FxHashMap<&Value, (i64, usize)> = FxHashMap::default();
    for one in polled {
        let known = highest.entry(one.key).or_insert((one.offset, one.operation));
        *known = (*known).max((one.offset, one.operation));
    }
    let seen: FxHashSet<(&Value, &Value)> = polled.iter().map(|one| (one.key, one.value)).collect();
    sent.iter().find_map(|sent| {
        let (offset, (last, poll)) = (sent.offset?, *highest.get(sent.key)?);
        let is_lost = effective.contains(&sent.operation)
            && offset < last
            && !seen.contains(&(sent.key, sent.value));
        is_lost.then(|| {
            let reason = format!(
                "{} took effect at offset {offset}; offset {last} was polled, and it never was.",
                sent.value
            );
            Evidence::new("lost write", vec![sent.operation, poll], reason).at(Some(sent.key))
        })
    })
}
