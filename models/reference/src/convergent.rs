//! Specifies replicated registers, counters, sets and texts.
//!
//! An answer depends on the updates that its replica had applied. A history gives two bounds for
//! those updates. The replica *may* have applied any update that began before the answer. It *must*
//! have applied what it had acknowledged or shown before, together with the causes of those
//! updates. After a recovery, it must have applied every acknowledged update.
//!
//! An answer need not reveal which updates it has shown. For example, a counter shows 1 after
//! either of two increments. So each answer is also compared with the earlier answers that it must
//! include.

use std::collections::BTreeSet;

use fixedbitset::FixedBitSet;
use holdfast_contract::vocabulary::{Edit, Operation, Outcome, Refusal, Value};

use crate::call::Call;
use crate::model::{Overwrites, Verdict};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum DataType {
    Register,
    Counter,
    Set,
    Text,
}

/// One answer, with the updates of its key that it may depend on. Calls are named by their index.
struct Answer<'a> {
    calls: &'a [Call<'a>],
    /// For each call, the calls that its replica must have applied.
    past: &'a [FixedBitSet],
    at: usize,
    updates: Vec<usize>,
}

pub(crate) fn check(calls: &[Call<'_>], overwrites: Overwrites) -> Verdict {
    let past = &causal_pasts(calls);
    for (at, call) in calls.iter().enumerate() {
        let Some(outcome) = call.outcome else { break };
        let same_key = (0..calls.len()).filter(|it| {
            calls[*it].operation.key() == call.operation.key() && !call.precedes(&calls[*it])
        });
        let types: BTreeSet<_> =
            same_key.clone().filter_map(|it| data_type(calls[it].operation)).collect();
        let is_update = |it: &Call<'_>| {
            data_type(it.operation).is_some() && !matches!(it.outcome, Some(Outcome::Refused(_)))
        };
        let updates = same_key.filter(|it| *it != at && is_update(&calls[*it])).collect();
        let answer = Answer { calls, past, at, updates };
        let result = match (types.first(), outcome) {
            // Which type a key shows after updates of several types is not specified here.
            _ if types.len() > 1 => Ok(()),
            (Some(DataType::Counter), _) => answer.of_counter(outcome),
            (_, Outcome::Refused(_)) => Err("the key has data of the right type".to_owned()),
            (_, Outcome::Done) if matches!(call.operation, Operation::Read { .. }) => {
                Err("a read returns data".to_owned())
            }
            (_, Outcome::Done) => Ok(()),
            (Some(DataType::Register) | None, _) => answer.of_register(overwrites),
            (Some(DataType::Set), _) => answer.of_set(),
            (Some(DataType::Text), _) => answer.of_text(overwrites),
        };
        if let Err(reason) = result {
            return call.is_wrong(reason);
        }
    }
    Verdict::Allowed
}

const fn data_type(operation: &Operation) -> Option<DataType> {
    match operation {
        Operation::Write { .. } | Operation::Delete { .. } | Operation::Take { .. } => {
            Some(DataType::Register)
        }
        Operation::Add { .. } => Some(DataType::Counter),
        Operation::Edit { edit: Edit::Include(_) | Edit::Exclude(_), .. } => Some(DataType::Set),
        Operation::Edit { edit: Edit::Insert { .. } | Edit::Erase { .. }, .. } => {
            Some(DataType::Text)
        }
        Operation::Read { .. }
        | Operation::CompareAndSet { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Clear
        | Operation::Transact { .. }
        | Operation::Certify(_)
        | Operation::Custom(_)
        | Operation::Timed(_) => None,
    }
}

/// The value or element that a call adds.
const fn added<'a>(call: &Call<'a>) -> Option<&'a Value> {
    let (Operation::Write { value, .. }
    | Operation::Edit {
        edit: Edit::Include(value) | Edit::Insert { element: value, .. }, ..
    }) = call.operation
    else {
        return None;
    };
    Some(value)
}

/// The values or elements in a call's answer.
fn shown<'a>(call: &Call<'a>) -> &'a [Value] {
    match call.outcome {
        Some(Outcome::Found(value)) => value.as_slice(),
        Some(Outcome::Siblings(values) | Outcome::Elements(values)) => values,
        Some(_) | None => &[],
    }
}

/// The amount that a call adds to a counter.
fn amount(call: &Call<'_>) -> i128 {
    if let Operation::Add { amount, .. } = call.operation { i128::from(*amount) } else { 0 }
}

/// The sum in a call's answer. A read of a sum beyond the range of `i64` does not show it.
fn count(call: &Call<'_>) -> Option<i128> {
    let count = match call.outcome? {
        Outcome::Counted(sum) => *sum,
        Outcome::Found(value) => value.as_ref().map_or(Some(0), Value::as_number)?,
        _ => return None,
    };
    (i64::MIN < count && count < i64::MAX).then_some(count.into())
}

/// The results of adding any subset of `amounts` to `base`.
fn sums(base: i128, amounts: impl Iterator<Item = i128>) -> BTreeSet<i128> {
    amounts.fold(BTreeSet::from([base]), |sums, amount| {
        sums.into_iter().flat_map(|sum| [sum, sum + amount]).collect()
    })
}

fn causal_pasts(calls: &[Call<'_>]) -> Vec<FixedBitSet> {
    let direct = |call: &Call<'_>| {
        let same_key =
            || (0..calls.len()).filter(|it| calls[*it].operation.key() == call.operation.key());
        let only_source = |value| {
            let mut sources = same_key().filter(|it| {
                added(&calls[*it]) == Some(value)
                    || matches!(calls[*it].operation, Operation::Add { .. })
            });
            sources.next().filter(|it| sources.next().is_none() && added(&calls[*it]).is_some())
        };
        let is_local = |other: &Call<'_>| {
            call.is_final || call.replica.is_some() && other.replica == call.replica
        };
        let earlier =
            (0..calls.len()).filter(|it| calls[*it].precedes(call) && is_local(&calls[*it]));
        earlier.chain(shown(call).iter().filter_map(only_source)).collect()
    };
    let mut pasts: Vec<FixedBitSet> = calls.iter().map(direct).collect();
    for cause in 0..calls.len() {
        let further = pasts[cause].clone();
        pasts.iter_mut().filter(|it| it[cause]).for_each(|it| it.union_with(&further));
    }
    pasts
}

fn require(is_true: bool, otherwise: impl FnOnce() -> String) -> Result<(), String> {
    if is_true { Ok(()) } else { Err(otherwise()) }
}

impl Answer<'_> {
    fn possible(&self) -> impl Iterator<Item = usize> {
        self.updates.iter().copied()
    }

    fn certain(&self) -> impl Iterator<Item = usize> {
        self.possible().filter(|it| self.past[self.at][*it])
    }

    /// The earlier answers about the same key that this one must include.
    fn earlier(&self) -> impl Iterator<Item = usize> {
        let own = &self.calls[self.at];
        self.past[self.at].ones().filter(move |it| {
            let call = &self.calls[*it];
            call.precedes(own)
                && call.has_succeeded()
                && call.operation.key() == own.operation.key()
        })
    }

    /// Whether an earlier read has shown that the value of `update` was removed. A register with
    /// another value does not show that, since it may hide siblings.
    fn was_shown_removed(&self, update: usize) -> bool {
        self.earlier().any(|it| {
            let read = &self.calls[it];
            let lacks_it = match read.outcome {
                Some(Outcome::Elements(all)) => {
                    all.iter().all(|it| Some(it) != added(&self.calls[update]))
                }
                outcome => outcome == Some(&Outcome::Found(None)),
            };
            matches!(read.operation, Operation::Read { .. }) && self.past[it][update] && lacks_it
        })
    }

    /// Each shown value comes from a different update, which no applied update `removes`.
    fn shows_only_live(&self, removes: impl Fn(usize, usize) -> bool) -> Result<(), String> {
        let shown = shown(&self.calls[self.at]);
        shown.iter().try_for_each(|value| {
            let sources = self.possible().filter(|it| added(&self.calls[*it]) == Some(value));
            let live = sources.filter(|it| {
                !self.certain().any(|later| removes(later, *it)) && !self.was_shown_removed(*it)
            });
            require(live.count() >= shown.iter().filter(|it| *it == value).count(), || {
                format!("{value} was never added, or has been removed")
            })
        })
    }

    /// The applied updates whose values are not shown.
    fn missing(&self) -> impl Iterator<Item = (usize, &Value)> {
        let values = self.certain().filter_map(|it| Some((it, added(&self.calls[it])?)));
        // The answer to a removal shows only the removed element.
        let is_asked = |value: &Value| match self.calls[self.at].operation {
            Operation::Edit { edit, .. } => edit.element() == Some(value),
            _ => true,
        };
        values.filter(move |(_, value)| {
            is_asked(value) && !shown(&self.calls[self.at]).contains(value)
        })
    }

    /// Each applied value is shown, unless an update `may_remove` it.
    fn shows_all_live(&self, may_remove: impl Fn(usize, usize) -> bool) -> Result<(), String> {
        self.missing().try_for_each(|(update, value)| {
            let mut others = self
                .possible()
                .filter(|it| *it != update && !self.calls[*it].precedes(&self.calls[update]));
            require(others.any(|it| may_remove(it, update)), || {
                format!("no request has removed {value}")
            })
        })
    }

    fn of_register(&self, overwrites: Overwrites) -> Result<(), String> {
        let calls = self.calls;
        let has_seen = |later: usize, write: usize| {
            let session = calls
                .iter()
                .filter(|it| it.id.session == calls[later].id.session && it.id <= calls[later].id);
            later != write
                && session.filter(|it| it.operation.key() == calls[write].operation.key()).any(
                    |it| {
                        it.id == calls[write].id && it.has_succeeded()
                            || added(&calls[write]).is_some_and(|value| shown(it).contains(value))
                    },
                )
        };
        let replaces = |later: usize, write: usize| match overwrites {
            Overwrites::Applied => self.past[later][write],
            Overwrites::Seen => has_seen(later, write),
            Overwrites::Any => false,
        };
        self.shows_only_live(replaces)?;
        // A final read has no causal context, so it shows only one of the values.
        if overwrites == Overwrites::Seen && !calls[self.at].is_final {
            let is_open_take = |it: &Call<'_>| {
                matches!((it.operation, it.outcome), (Operation::Take { .. }, None))
            };
            return self.shows_all_live(|later, write| {
                has_seen(later, write) || is_open_take(&calls[later])
            });
        }
        let mut deletions = self.possible().filter(|it| added(&calls[*it]).is_none());
        let may_be_empty = self.certain().next().is_none()
            || deletions.any(|it| !self.certain().any(|later| replaces(later, it)));
        require(may_be_empty || !shown(&calls[self.at]).is_empty(), || {
            "the key has a value".to_owned()
        })
    }

    /// A counter is the sum of the applied additions. A read shows the nearest `i64`.
    fn of_counter(&self, outcome: &Outcome) -> Result<(), String> {
        let amount = |at: usize| amount(&self.calls[at]);
        let certain = self.certain().chain([self.at]).map(amount).sum();
        let uncertain = self.possible().filter(|it| !self.past[self.at][*it]);
        let sums = sums(certain, uncertain.map(amount));
        // A replica also refuses an addition once its increments or its decrements total more than
        // a `u64`.
        let volume: i128 = self.possible().chain([self.at]).map(|it| amount(it).abs()).sum();
        if *outcome == Outcome::Refused(Refusal::OutOfRange) && volume > u64::MAX.into() {
            return Ok(());
        }
        let gives_it = |sum: &i128| match (self.calls[self.at].operation, outcome) {
            (Operation::Read { .. }, Outcome::Found(None)) => {
                self.certain().all(|it| amount(it) == 0)
            }
            (Operation::Read { .. }, _) => {
                *outcome
                    == Outcome::Found(Some(
                        i64::try_from(*sum)
                            .unwrap_or(if *sum < 0 { i64::MIN } else { i64::MAX })
                            .into(),
                    ))
            }
            (_, _) => {
                *outcome
                    == i64::try_from(*sum)
                        .map_or(Outcome::Refused(Refusal::OutOfRange), Outcome::Counted)
            }
        };
        require(sums.iter().any(gives_it), || {
            format!("the additions can only sum to one of {sums:?}")
        })?;
        self.continues_earlier_counts()
    }

    /// A counter differs from each earlier answer only by additions that the earlier one may lack.
    fn continues_earlier_counts(&self) -> Result<(), String> {
        let Some(now) = count(&self.calls[self.at]) else { return Ok(()) };
        self.earlier().try_for_each(|earlier| {
            let Some(then) = count(&self.calls[earlier]) else { return Ok(()) };
            let later = self.possible().filter(|it| *it != earlier && !self.past[earlier][*it]);
            let (mut surely, mut maybe) = (then + amount(&self.calls[self.at]), Vec::new());
            for (it, call) in later.map(|it| (it, &self.calls[it])) {
                match self.past[self.at][it] && self.calls[earlier].precedes(call) {
                    true => surely += amount(call),
                    false => maybe.push(amount(call)),
                }
            }
            require(sums(surely, maybe.into_iter()).contains(&now), || {
                format!("the counter has shown {then}, and no further additions lead from there to {now}")
            })
        })
    }

    /// A removal from a set removes the additions that its replica had applied.
    fn of_set(&self) -> Result<(), String> {
        let excludes = |later: usize, addition: usize| matches!(self.calls[later].operation, Operation::Edit { edit: Edit::Exclude(it), .. } if Some(it) == added(&self.calls[addition]));
        self.shows_only_live(|later, addition| {
            excludes(later, addition) && self.past[later][addition]
        })?;
        self.shows_all_live(|later, addition| {
            excludes(later, addition) && self.calls[later].outcome != Some(&Outcome::Found(None))
        })
    }

    /// An erasure answers with the element that it removes. If each edit has seen the one before,
    /// the text is that of a single editor.
    fn of_text(&self, overwrites: Overwrites) -> Result<(), String> {
        let (calls, own) = (self.calls, self.calls[self.at].operation);
        let erases = |later: usize, insertion: usize| {
            shown(&calls[later]).first() == added(&calls[insertion])
        };
        // With a causal context, a client may erase an element again.
        let is_read = matches!(own, Operation::Read { .. });
        self.shows_only_live(|later, insertion| is_read && erases(later, insertion))?;
        self.shows_all_live(|later, insertion| {
            erases(later, insertion)
                || calls[later].outcome.is_none() && added(&calls[later]).is_none()
        })?;
        let mut pairs = self.possible().zip(self.possible().skip(1).chain([self.at]));
        // With a causal context, a place refers to the text as the client last saw it.
        if overwrites != Overwrites::Applied
            || !pairs.all(|(edit, next)| {
                self.past[next][edit] && self.calls[edit].precedes(&self.calls[next])
            })
        {
            return Ok(());
        }
        let mut text = Vec::new();
        for operation in self.possible().map(|it| self.calls[it].operation) {
            if let Operation::Edit { edit: Edit::Insert { place, element }, .. } = operation {
                text.insert(text.len().min(place.index()), element.clone());
            } else if let Operation::Edit { edit: Edit::Erase { place }, .. } = operation
                && place.index() < text.len()
            {
                text.remove(place.index());
            }
        }
        if let Operation::Edit { edit: Edit::Erase { place }, .. } = own {
            text = Vec::from_iter(text.get(place.index()).cloned());
        }
        require(text == shown(&self.calls[self.at]), || format!("the edits give {text:?}"))
    }
}
