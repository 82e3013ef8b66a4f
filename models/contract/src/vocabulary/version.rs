//! Versions and causal contexts. They determine which of two values of a key is newer, or whether
//! the two were written concurrently.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize, Serializer};

use super::{ClientId, ReplicaId, RequestId};

/// The client and request of an update. No two updates have the same author.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Author {
    /// The client that sent the update.
    pub client: ClientId,
    /// The number of the client's request.
    pub request: RequestId,
}

/// The version of a value. Comparing the fields in order gives a total order. A policy decides how
/// much of that order is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version {
    /// A counter, or a clock reading.
    pub time: u64,
    /// Distinguishes versions that one replica issued at the same time. It is the counter of a
    /// hybrid logical clock (Kulkarni et al. 2014), or the number of times that the replica has
    /// restarted.
    pub tick: u64,
    /// The author of the update (Lynch & Shvartsman 1997: the writer's id breaks ties).
    pub author: Author,
    /// The replica that issued the version.
    pub origin: ReplicaId,
}

impl Version {
    /// The dot of this write. It is meaningful only if `time` counts the origin's updates of the
    /// register.
    #[must_use]
    pub const fn dot(&self) -> Dot {
        Dot { replica: self.origin, counter: self.time }
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "version {}", self.time)?;
        if self.tick > 0 {
            write!(f, ".{}", self.tick)?;
        }
        write!(f, " of {}", self.author.client)
    }
}

/// One update of a register: the `counter`-th that `replica` issued, from 1 (Preguiça et al. 2010).
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Dot {
    /// The replica that issued it.
    pub replica: ReplicaId,
    /// The sequence number among that replica's updates of the register.
    pub counter: u64,
}

/// Causal context: the updates of a register that a client or replica has seen. A version vector,
/// and dots beyond it (dotted version vectors, Preguiça et al. 2010).
///
/// Dots that the vector covers, or that directly follow it, are merged into the vector, and other
/// consecutive dots form a run. Equal sets of updates therefore compare equal, and a dot that never
/// arrives costs one entry.
#[cfg_attr(feature = "model-checking", derive(holdfast_derive::Rename))]
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(from = "Encoded<BTreeMap<ReplicaId, u64>>")]
#[doc(alias("version vector", "vector clock"))]
pub struct Context {
    vector: BTreeMap<ReplicaId, u64>,
    beyond: Runs,
}

/// The first dot of each run, with the last counter.
type Runs = BTreeMap<Dot, u64>;

/// A context in messages, in tokens and on disk.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Context")]
struct Encoded<V> {
    vector: V,
    beyond: BTreeSet<Dot>,
}

/// Up to this many dots beyond the vector are listed one by one. Of more, only the ends of each run
/// are listed.
const MOST_LISTED: u64 = 16;

/// Added to the replica id of a dot that ends a run. No replica has such an id.
const END_OF_RUN: u8 = 128;

impl Serialize for Context {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let is_short = self.is_short();
        let mut beyond = BTreeSet::from_iter(self.beyond.keys().copied());
        for (&Dot { replica, counter }, &last) in &self.beyond {
            if is_short {
                beyond.extend((counter..=last).map(|counter| Dot { replica, counter }));
            } else if last > counter {
                beyond.insert(Dot { replica: ReplicaId(replica.0 | END_OF_RUN), counter: last });
            }
        }
        Encoded { vector: &self.vector, beyond }.serialize(serializer)
    }
}

impl From<Encoded<BTreeMap<ReplicaId, u64>>> for Context {
    fn from(Encoded { vector, beyond }: Encoded<BTreeMap<ReplicaId, u64>>) -> Self {
        let mut context = Self { vector, beyond: BTreeMap::new() };
        for dot in &beyond {
            let last = Dot { replica: ReplicaId(dot.replica.0 & !END_OF_RUN), ..*dot };
            let first = beyond.range(..=last).next_back().filter(|it| it.replica == last.replica);
            context.insert_run(*first.unwrap_or(&last), last.counter);
        }
        context
    }
}

impl Context {
    /// Whether `dot` has been seen.
    #[must_use]
    pub fn contains(&self, dot: Dot) -> bool {
        self.contains_run(dot, dot.counter)
    }

    fn contains_run(&self, first: Dot, last: u64) -> bool {
        last <= self.counter(first.replica)
            || self.run_before(first).is_some_and(|(_, end)| last <= end)
    }

    /// The last run of the same replica that begins at `dot` or before it.
    fn run_before(&self, dot: Dot) -> Option<(Dot, u64)> {
        let (first, last) = self.beyond.range(..=dot).next_back()?;
        (first.replica == dot.replica).then_some((*first, *last))
    }

    /// Adds `dot`.
    pub fn insert(&mut self, dot: Dot) {
        self.insert_run(dot, dot.counter);
    }

    /// Adds the dots from `first` up to the counter `last`, and joins the runs that they touch.
    fn insert_run(&mut self, mut first: Dot, mut last: u64) {
        if self.contains_run(first, last) {
            return;
        }
        let after = Dot { counter: last.saturating_add(1), ..first };
        while let Some((start, end)) = self.run_before(after)
            && first.counter <= end.saturating_add(1)
        {
            self.beyond.remove(&start);
            (first, last) = (first.min(start), last.max(end));
        }
        if first <= self.next(first.replica) {
            self.vector.insert(first.replica, last);
        } else {
            self.beyond.insert(first, last);
        }
    }

    /// Adds everything that `other` has seen.
    pub fn merge(&mut self, other: &Self) {
        for (&replica, &last) in &other.vector {
            self.insert_run(Dot { replica, counter: 1 }, last);
        }
        other.beyond.iter().for_each(|(first, last)| self.insert_run(*first, *last));
    }

    /// The replicas whose updates it contains.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> {
        self.vector.keys().copied().chain(self.beyond.keys().map(|dot| dot.replica))
    }

    /// Whether nothing has been seen.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.vector.is_empty() && self.beyond.is_empty()
    }

    /// Whether `other` has seen everything that this has.
    #[must_use]
    pub fn is_subset(&self, other: &Self) -> bool {
        self.vector.iter().all(|(replica, counter)| *counter <= other.counter(*replica))
            && self.beyond.iter().all(|(first, last)| other.contains_run(*first, *last))
    }

    /// The first update of `replica` that has not been seen.
    #[must_use]
    pub fn next(&self, replica: ReplicaId) -> Dot {
        Dot { replica, counter: self.counter(replica).saturating_add(1) }
    }

    /// The highest counter up to which all updates of `replica` have been seen.
    #[must_use]
    pub fn counter(&self, replica: ReplicaId) -> u64 {
        self.vector.get(&replica).copied().unwrap_or_default()
    }

    /// The counter of the latest update of `replica` that has been seen, or 0.
    #[must_use]
    pub fn latest(&self, replica: ReplicaId) -> u64 {
        let run = self.run_before(Dot { replica, counter: u64::MAX });
        run.map_or_else(|| self.counter(replica), |(_, last)| last)
    }

    /// Whether no counter exceeds `counter`, and at most `gaps` runs of consecutive dots are beyond
    /// the vector. Use it to validate an untrusted context.
    #[must_use]
    pub fn is_within(&self, counter: u64, gaps: usize) -> bool {
        let mut counters = self.vector.values().chain(self.beyond.values());
        self.beyond.len() <= gaps && counters.all(|reached| *reached <= counter)
    }

    fn is_short(&self) -> bool {
        let lengths = self.beyond.iter().map(|(first, last)| last - first.counter + 1);
        lengths.fold(0, u64::saturating_add) <= MOST_LISTED
    }

    /// The context in two parts. The second has those runs beyond the vector that begin at
    /// `counter` or later, and the first has the rest.
    #[must_use]
    pub fn split_at(&self, counter: u64) -> (Self, Self) {
        let (low, high) = self.beyond.iter().partition(|(first, _)| first.counter < counter);
        let with = |vector, beyond| Self { vector, beyond };
        (with(self.vector.clone(), low), with(BTreeMap::new(), high))
    }

    /// The context without the updates of the same replica that come after `last`.
    #[must_use]
    pub fn up_to(mut self, last: Dot) -> Self {
        let reached = self.counter(last.replica).min(last.counter);
        self.vector.remove(&last.replica);
        self.insert_run(Dot { counter: 1, ..last }, reached);
        self.beyond.retain(|first, _| first.replica != last.replica || *first <= last);
        let runs = self.beyond.iter_mut().filter(|(first, _)| first.replica == last.replica);
        runs.for_each(|(_, end)| *end = last.counter.min(*end));
        self
    }

    /// Whether it contains an update without all earlier ones of that replica.
    #[must_use]
    pub fn has_gaps(&self) -> bool {
        !self.beyond.is_empty()
    }
}

impl FromIterator<Dot> for Context {
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut context = Self::default();
        dots.into_iter().for_each(|dot| context.insert(dot));
        context
    }
}

impl fmt::Display for Dot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.replica.0, self.counter)
    }
}

impl fmt::Display for Context {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let vector = self.vector.iter().map(|(replica, upto)| format!("{}.1-{upto}", replica.0));
        let beyond = self.beyond.iter().map(|(first, last)| {
            if first.counter == *last { first.to_string() } else { format!("{first}-{last}") }
        });
        write!(f, "{{{}}}", vector.chain(beyond).collect::<Vec<_>>().join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn dot(replica: u8, counter: u64) -> Dot {
        Dot { replica: ReplicaId(replica), counter }
    }

    /// Every set of four dots of two replicas, and the context that has seen it.
    fn contexts() -> impl Iterator<Item = (u8, Context)> {
        (0..16_u8).map(|set| {
            let mut context = Context::default();
            dots(set).for_each(|dot| context.insert(dot));
            (set, context)
        })
    }

    fn dots(set: u8) -> impl DoubleEndedIterator<Item = Dot> {
        let all = [dot(0, 1), dot(0, 2), dot(0, 3), dot(1, 1)];
        all.into_iter()
            .enumerate()
            .filter(move |(bit, _)| set & (1 << bit) != 0)
            .map(|(_, dot)| dot)
    }

    #[test]
    fn a_context_has_seen_what_was_inserted_and_nothing_else() {
        for (set, context) in contexts() {
            for (bit, dot) in dots(15).enumerate() {
                assert_eq!(context.contains(dot), set & (1 << bit) != 0, "{set} {dot:?}");
            }
            assert_eq!(context.is_empty(), set == 0);
        }
    }

    #[test]
    fn the_order_of_insertion_leaves_no_trace() {
        for (set, context) in contexts() {
            let mut backwards = Context::default();
            dots(set).rev().for_each(|dot| backwards.insert(dot));
            assert_eq!(backwards, context, "{set}");
        }
    }

    #[test]
    fn merging_is_the_union() {
        for (one, left) in contexts() {
            for (other, right) in contexts() {
                let mut merged = left.clone();
                merged.merge(&right);
                let union = contexts().find(|(set, _)| *set == one | other);
                assert_eq!(Some(merged), union.map(|(_, context)| context), "{one} {other}");
            }
        }
    }

    #[test]
    fn subsets_latest_updates_and_gaps_follow_from_the_dots() {
        for (set, context) in contexts() {
            let of_first = dots(set).filter(|dot| dot.replica == ReplicaId(0));
            let latest = of_first.map(|dot| dot.counter).max().unwrap_or_default();
            assert_eq!(context.latest(ReplicaId(0)), latest);
            assert_eq!(context.latest(ReplicaId(1)), u64::from(set >> 3));
            assert_eq!(context.has_gaps(), ![0, 1, 3, 7].contains(&(set & 7)), "{context}");
            for (other_set, other) in contexts() {
                assert_eq!(context.is_subset(&other), set & !other_set == 0, "{context}, {other}");
            }
        }
    }

    #[test]
    fn a_context_is_cut_after_a_dot_of_one_replica() {
        for ((set, context), last) in
            contexts().flat_map(|it| (0..4).map(move |last| (it.clone(), last)))
        {
            let left = dots(set).filter(|it| it.replica != ReplicaId(0) || it.counter <= last);
            assert_eq!(context.up_to(dot(0, last)), left.collect(), "{set} {last}");
        }
    }

    #[test]
    fn a_context_is_within_bounds_that_it_just_reaches() {
        let context: Context = [dot(0, 1), dot(0, 3)].into_iter().collect();
        assert!(context.is_within(3, 1) && context.is_within(4, 2));
        assert!(!context.is_within(2, 1) && !context.is_within(3, 0));
    }

    #[test]
    fn runs_are_joined_in_any_order() {
        let of = |set: u16| (1..=7).filter(move |it| set & (1 << it) != 0).map(|it| dot(0, it));
        for (one, other) in (0..1_u16 << 14).map(|both| (both >> 7 << 1, (both & 127) << 1)) {
            let mut merged = Context::from_iter(of(one));
            merged.merge(&of(other).rev().collect());
            assert_eq!(merged, of(one | other).collect());
            assert!(of(254).filter(|it| merged.contains(*it)).eq(of(one | other)));
            assert_eq!(merged.is_subset(&of(one).collect()), other & !one == 0);
        }
    }

    #[test]
    fn counters_at_their_end_do_not_overflow() {
        let mut context = Context::default();
        context.insert(dot(0, u64::MAX));
        assert!(context.contains(dot(0, u64::MAX)));
        assert!(!context.contains(dot(0, 1)));
    }

    #[test]
    fn versions_compare_by_time_then_tick_then_author() {
        let version = |time, tick, client| Version {
            time,
            tick,
            author: Author { client: ClientId(client), request: RequestId(1) },
            origin: ReplicaId(0),
        };
        let ascending = [version(1, 0, 2), version(1, 1, 1), version(1, 1, 2), version(2, 0, 0)];
        assert!(ascending.is_sorted_by(|one, next| one < next));
    }
}
