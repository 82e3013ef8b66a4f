//! Checks grow-only sets for lost and unexpected elements, and decides their linearizability
//! without a search.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Case;
use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judgement::{Evidence, Verdict};
use crate::order::{Moment, by_key, contradiction};
use crate::value::Value;

/// A read of all elements.
struct Read<'h> {
    operation: usize,
    elements: FxHashSet<&'h Value>,
}

/// A key with its operations.
struct Key<'h> {
    history: &'h History,
    /// The first addition of each element.
    adds: FxHashMap<&'h Value, usize>,
    reads: Vec<Read<'h>>,
    /// Elements in the order of the file.
    order: Vec<&'h Value>,
    repeated: bool,
}

pub(super) fn judge(case: &mut Case<'_>) {
    let keys: Vec<Key<'_>> =
        case.history.by_key().iter().map(|all| Key::new(case.history, all)).collect();
    if keys.iter().all(|key| key.reads.is_empty()) {
        return case.nothing("no read");
    }
    case.broken_if(Guarantee::NoUnwrittenReads, &|| keys.iter().find_map(Key::unwritten));
    case.decide(Guarantee::NoLostWrites, &|_| match keys.iter().find_map(Key::lost) {
        Some(evidence) => evidence.into(),
        None if keys.iter().any(Key::is_unread) => {
            Verdict::Undecided("a set was never read after an addition to it".to_owned())
        }
        None => Verdict::Kept,
    });
    case.decide(Guarantee::Linearizable, &|_| {
        let verdicts = keys.iter().map(Key::linearizable);
        // Broken before undecided before kept.
        let worst = verdicts.max_by_key(|verdict| match verdict {
            Verdict::Broken(_) => 2,
            Verdict::Undecided(_) => 1,
            Verdict::Kept => 0,
        });
        worst.unwrap_or(Verdict::Kept)
    });
}

impl<'h> Key<'h> {
    fn new(history: &'h History, operations: &[usize]) -> Self {
        let (adds, reads) = (FxHashMap::default(), Vec::new());
        let mut key = Self { history, adds, reads, order: Vec::new(), repeated: false };
        for index in operations {
            let operation = &history.operations[*index];
            if &*operation.function == "add" {
                let first = key.adds.entry(&operation.input).or_insert(*index);
                if first == index {
                    key.order.push(&operation.input);
                } else {
                    key.repeated = true;
                    // The addition that shows most counts: a retry may have succeeded.
                    let earlier = &history.operations[*first];
                    if earlier.is_failed()
                        || earlier.answer().is_none() && operation.answer().is_some()
                    {
                        *first = *index;
                    }
                }
            } else if let Some(answer) = operation.answer() {
                // A set that does not exist reads as nil.
                let elements = answer.elements().unwrap_or_default();
                key.reads.push(Read { operation: *index, elements: elements.iter().collect() });
            }
        }
        key
    }

    fn operation(&self, index: usize) -> &'h Operation {
        &self.history.operations[index]
    }

    fn evidence(&self, anomaly: &str, operations: Vec<usize>, reason: String) -> Evidence {
        let key = self.operation(operations[0]).key.as_ref();
        Evidence::new(anomaly, operations, reason).at(key)
    }

    fn unwritten(&self) -> Option<Evidence> {
        self.reads.iter().find_map(|read| {
            let is_unknown = |element: &&&Value| !self.adds.contains_key(**element);
            let unknown = || read.elements.iter().filter(is_unknown);
            let (first, count) = (unknown().min()?, unknown().count());
            let reason =
                format!("{first} is read, and no client added it ({count} such elements).");
            Some(self.evidence("unwritten read", vec![read.operation], reason))
        })
    }

    /// Whether additions were acknowledged, and no read shows one or began after one.
    fn is_unread(&self) -> bool {
        let adds = self.adds.values().map(|add| self.operation(*add));
        let first = adds.filter(|add| add.answer().is_some()).filter_map(|add| add.returned).min();
        first.is_some_and(|first| {
            let is_early = |read: &Read<'_>| self.operation(read.operation).call <= first;
            self.reads.iter().all(|read| read.elements.is_empty() && is_early(read))
        })
    }

    /// A lost element: known before the last read began, and missing in it.
    fn lost(&self) -> Option<Evidence> {
        let call = |read: &&Read<'_>| self.operation(read.operation).call;
        let last = self.reads.iter().max_by_key(call)?;
        let mut lost = Vec::new();
        for element in &self.order {
            if last.elements.contains(element) {
                continue;
            }
            let add = self.adds[element];
            let added = self.operation(add).answer().and(self.operation(add).returned);
            let shown = self.reads.iter().filter(|read| read.elements.contains(element));
            let seen = shown.filter_map(|read| self.operation(read.operation).returned).min();
            let known = added.into_iter().chain(seen).min();
            if known.is_some_and(|known| known < self.operation(last.operation).call) {
                lost.push((*element, add));
            }
        }
        let (element, add) = *lost.first()?;
        let reason = format!(
            "{element} was acknowledged or read, and is missing later ({} lost in all).",
            lost.len()
        );
        Some(self.evidence("lost write", vec![add, last.operation], reason))
    }

    /// Checks linearizability. Reads of a growing set are ordered by inclusion, which also
    /// determines the position of each addition.
    fn linearizable(&self) -> Verdict {
        if let Some(evidence) = self.unwritten().or_else(|| self.aborted()) {
            return evidence.into();
        }
        if self.repeated {
            return Verdict::Undecided("elements are added more than once".to_owned());
        }
        let mut indices: Vec<usize> = (0..self.reads.len()).collect();
        by_key(&mut indices, &|read| {
            let read = &self.reads[read];
            (read.elements.len() as u64, self.operation(read.operation).call)
        });
        let reads: Vec<&Read<'_>> = indices.into_iter().map(|read| &self.reads[read]).collect();
        for pair in reads.windows(2) {
            if let Some(element) = pair[0].elements.difference(&pair[1].elements).min() {
                let reason = format!(
                    "One read shows {element} and misses another element; the other is the reverse."
                );
                let operations = vec![pair[0].operation, pair[1].operation];
                return self.evidence("long fork", operations, reason).into();
            }
        }
        let mut rank: Vec<(usize, usize)> = Vec::new();
        let mut shown: FxHashSet<&Value> = FxHashSet::default();
        let mut group = 0;
        for read in &reads {
            if read.elements.len() > shown.len() {
                group += 2;
                let mut new: Vec<&Value> = read.elements.difference(&shown).copied().collect();
                new.sort_unstable();
                rank.extend(new.iter().map(|element| (self.adds[element], group)));
                shown.extend(new);
            }
            rank.push((read.operation, group + 1));
        }
        let hidden = self.order.iter().filter(|element| !shown.contains(*element));
        let hidden = hidden.map(|element| self.adds[element]);
        let acknowledged = hidden.filter(|add| self.operation(*add).answer().is_some());
        rank.extend(acknowledged.map(|add| (add, group + 2)));
        self.against_time(&rank).map_or(Verdict::Kept, Verdict::from)
    }

    fn aborted(&self) -> Option<Evidence> {
        self.reads.iter().find_map(|read| {
            let failed = |element: &&&Value| self.operation(self.adds[**element]).is_failed();
            let element = read.elements.iter().filter(failed).min()?;
            let reason = format!("{element} is read, and adding it failed.");
            let operations = vec![self.adds[element], read.operation];
            Some(self.evidence("aborted read", operations, reason))
        })
    }

    /// Two operations whose positions contradict real time.
    fn against_time(&self, rank: &[(usize, usize)]) -> Option<Evidence> {
        let moments = rank.iter().flat_map(|(operation, rank)| {
            let one = self.operation(*operation);
            let end = one.returned.filter(|_| one.outcome != Outcome::Unknown);
            Moment::both((one.call, end), *rank as u64, *operation)
        });
        let (first, second) = contradiction(moments.collect())?;
        let operations = vec![first.operation, second.operation];
        let reason = format!(
            "`{}` returned before `{}` was called; the reads show them the other way.",
            self.operation(first.operation),
            self.operation(second.operation)
        );
        Some(self.evidence("stale read", operations, reason))
    }
}
