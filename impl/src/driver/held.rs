//! Holds requests back until it is their turn: an update until the replica has accepted its
//! predecessor and the [throttle](super::throttle) lets it pass, and a look at the store until the
//! updates that were undecided at its arrival are decided. To the model, this is a delay.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{ClientId, Dot};

use crate::moment::Moment;
use crate::submission::{Inspection, Submission};

/// Anything that has waited for so long is dropped. Its client has given up, or will ask again.
const HELD_AT_MOST: Duration = Duration::from_secs(2);

#[derive(Default)]
pub(super) struct Held {
    /// The updates in the order of their first arrival, each with the time of its last one.
    updates: BTreeMap<u64, (Submission, Moment)>,
    places: BTreeMap<ClientId, u64>,
    arrivals: u64,
    looks: Vec<(Inspection, Vec<Dot>, Moment)>,
}

impl Held {
    pub(super) fn has_updates(&self) -> bool {
        !self.updates.is_empty()
    }

    pub(super) fn has(&self, client: ClientId) -> bool {
        self.places.contains_key(&client)
    }

    /// Holds an update. A client has one place, so this returns what it has replaced, or the update
    /// itself if that is outdated.
    pub(super) fn hold(&mut self, submission: Submission, now: Moment) -> Option<Submission> {
        self.arrivals += 1;
        let place = *self.places.entry(submission.client).or_insert(self.arrivals);
        if self.updates.get(&place).is_some_and(|(it, _)| it.request.id > submission.request.id) {
            return Some(submission);
        }
        Some(self.updates.insert(place, (submission, now))?.0)
    }

    /// Takes the oldest update after the place `from` that `is_ready`, and advances `from` to it.
    pub(super) fn take(
        &mut self,
        from: &mut u64,
        mut is_ready: impl FnMut(&Submission) -> bool,
    ) -> Option<Submission> {
        *from = *self.updates.range(*from..).find(|(_, (it, _))| is_ready(it))?.0;
        let (submission, _) = self.updates.remove(from)?;
        self.places.remove(&submission.client);
        Some(submission)
    }

    pub(super) fn hold_look(&mut self, inspection: Inspection, awaited: Vec<Dot>, now: Moment) {
        self.looks.push((inspection, awaited, now));
    }

    /// Takes the looks that await none of the updates that are `undecided` now.
    pub(super) fn take_looks(&mut self, undecided: impl Fn() -> Vec<Dot>) -> Vec<Inspection> {
        let mut open = if self.looks.is_empty() { Vec::new() } else { undecided() };
        open.sort_unstable();
        let is_decided = |dot| open.binary_search(&dot).is_err();
        let ready =
            self.looks.extract_if(.., |(_, awaited, _)| awaited.iter().copied().all(is_decided));
        ready.map(|(inspection, ..)| inspection).collect()
    }

    pub(super) fn forget(&mut self, now: Moment) {
        self.looks.retain(|(.., since)| now < *since + HELD_AT_MOST);
        for (_, (it, _)) in
            self.updates.extract_if(.., |_, (_, since)| *since + HELD_AT_MOST <= now)
        {
            self.places.remove(&it.client);
        }
    }
}
