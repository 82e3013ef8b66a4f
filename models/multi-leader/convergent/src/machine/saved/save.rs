//! Extracts a replica's own updates from an old copy of its disk.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{Baseline, Kind, Origin, SavedWrite, Update};
use crate::{
    Cell, Change, Convergent, Durable, Event, Incarnation, Propagation, Stamp, Sum, Version,
};
use holdfast_contract::recovery::Attempt;
use holdfast_contract::vocabulary::{Author, Context, Dot, Key, Outcome, ReplicaId, RequestId};

/// Where the history of an old copy has left that of the lost disk, in numbers of the replica's own
/// updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Fork {
    earliest: u64,
    latest: u64,
    is_isolated: bool,
}

impl Fork {
    /// A fork after at least `earliest` and at most `latest` updates. The copy `is_isolated` if it
    /// has exchanged no message with a peer since `latest`.
    #[must_use]
    pub const fn new(earliest: u64, latest: u64, is_isolated: bool) -> Self {
        Self { earliest, latest, is_isolated }
    }

    /// Whether a replica that has made so many `updates` may have used an id twice.
    #[must_use]
    pub const fn precedes(self, updates: u64) -> bool {
        self.earliest < updates
    }

    /// Whether no peer has received an update from the copy.
    #[must_use]
    pub const fn is_isolated(self) -> bool {
        self.is_isolated
    }

    /// Prepares the `blank` state from which replica `me` recovers after this fork.
    ///
    /// # Rule 6.4: Contexts of the clients of an old copy
    /// 1. Before the recovery, add an incarnation with the replica's first counter after the fork,
    ///    and with the generation `nonce / 2¹⁶`. A context from the copy could
    ///    otherwise seem to cover updates of the lost disk. It is now outdated (rule 4.6).
    pub fn mark(self, me: ReplicaId, blank: &mut Durable) {
        let (generation, first) = (
            blank.recovering.map_or(0, Attempt::generation_floor),
            self.earliest.saturating_add(1),
        );
        blank.incarnations.insert(Incarnation { replica: me, generation, first });
    }

    const fn origin(self, dot: Dot) -> Origin {
        match dot.counter {
            number if number <= self.earliest => Origin::Shared,
            number if number <= self.latest => Origin::Unknown,
            _ if self.is_isolated => Origin::Unsent,
            _ => Origin::Sent,
        }
    }
}

impl Convergent {
    /// The updates of replica `me` on the old copy `durable`, in the order in which to repeat them.
    ///
    /// # Rule 6.1: *Save* the updates of an old copy
    /// 1. Take the replica's own updates in `events`, and its versions of registers from after the
    ///    fork. Leave out versions that were overwritten, and elements that were removed again.
    ///    With `propagation states` there are no events, so take all its versions, elements,
    ///    erasures and sums from `cells`.
    /// 2. Record for each update whether it is from before the fork, from after it, or of unknown
    ///    age. An update from after the fork is *unsent* if the copy has exchanged no message with
    ///    a peer.
    /// 3. The amount of an `Add` is the difference from the replica's previous sum, in an earlier
    ///    event or in the baseline.
    /// 4. Drop the references of a removal or an erasure to unsent updates, because the lost disk
    ///    may have used their dots.
    #[must_use]
    pub fn save(
        &self,
        me: ReplicaId,
        durable: &Durable,
        fork: Fork,
        baseline: Option<&Baseline>,
    ) -> Vec<SavedWrite> {
        let has_events = self.propagation == Propagation::Events;
        let implied =
            if has_events { Vec::new() } else { implied_events(me, durable, fork, baseline) };
        let events = durable.events.iter().map(|(_, event)| event).chain(&implied);
        let mut by_key = BTreeMap::<&Key, Vec<&Event>>::new();
        events
            .filter(|it| it.dot.replica == me)
            .for_each(|it| by_key.entry(&it.key).or_default().push(it));
        let baseline = baseline.filter(|it| it.reaches(durable, me));
        let may_be_missing = |dot: Dot| {
            !has_events || fork.precedes(dot.counter) || durable.events.get(&dot).is_some()
        };
        let is_unsent = |dot: Dot| dot.replica == me && fork.origin(dot) == Origin::Unsent;
        let mut saved = Vec::new();
        for (key, cell) in durable.cells.iter() {
            let events = by_key.remove(key).unwrap_or_default();
            let own = cell.register.versions().iter().filter(|it| it.dot.replica == me);
            for version in own.filter(|it| may_be_missing(it.dot)).cloned() {
                let later =
                    events.iter().filter(|it| fork.precedes(it.dot.counter) && !is_unsent(it.dot));
                let later = later.map(|it| (it.dot, it.author)).collect();
                let kind =
                    Kind::Write { origin: fork.origin(version.dot), shared: fork.earliest, later };
                saved.push(SavedWrite { key: key.clone(), version, kind });
            }
            for (&Event { dot, ref past, stamp, author, .. }, update) in
                Update::all_in(cell, &events, baseline)
            {
                let Some(update) = update.without(is_unsent) else { continue };
                // A removal also covers the additions that the ones in its list had replaced.
                let past = past.clone().up_to(Dot { replica: me, counter: fork.earliest });
                let version =
                    Version { dot, past, beside: BTreeSet::new(), stamp, author, value: None };
                let kind = Kind::Update { origin: fork.origin(dot), update };
                saved.push(SavedWrite { key: key.clone(), version, kind });
            }
        }
        saved
    }
}

/// Events that would have led to the counters, sets and texts in `durable`. A removal from a set
/// leaves nothing to derive it from.
fn implied_events(
    me: ReplicaId,
    durable: &Durable,
    fork: Fork,
    baseline: Option<&Baseline>,
) -> Vec<Event> {
    // Their real clients are not recorded.
    let client = durable
        .answered
        .iter()
        .max_by_key(|(_, last)| last.dot.is_some_and(|dot| dot.replica == me));
    let Some((&client, _)) = client else { return Vec::new() };
    let author = Author { client, request: RequestId(0) };
    let mut events = Vec::new();
    for (key, Cell { counter, set, text, .. }) in durable.cells.iter() {
        let mut push = |dot, time, change| {
            let (past, stamp) = (Context::default(), Stamp { time, replica: me });
            events.push(Event {
                dot,
                past,
                stamp,
                author,
                outcome: Outcome::Done,
                key: key.clone(),
                change,
            });
        };
        let (share, deleted) =
            (counter.of(me), counter.cleared.get(&me).copied().unwrap_or_default());
        let before = baseline
            .map(|it| (it.taken, it.share(key).joined(deleted)))
            .filter(|(taken, sum)| *taken >= fork.latest || *sum == share);
        let after = before.is_none_or(|(_, sum)| sum != share).then_some((durable.taken, share));
        for (counter, sum) in before.into_iter().chain(after).filter(|_| share != Sum::default()) {
            push(Dot { replica: me, counter }, 0, Change::Bring(sum));
        }
        for element in set.elements() {
            set.additions_of(element)
                .into_iter()
                .for_each(|dot| push(dot, 0, Change::Include(element.clone())));
        }
        for it in text.elements() {
            let element = it.value.clone().unwrap_or_else(|| "".into());
            push(it.dot, it.name.time, Change::Insert { between: it.between, element });
            it.erased_by.iter().for_each(|dot| push(*dot, 0, Change::Erase(it.name)));
        }
    }
    events
}
