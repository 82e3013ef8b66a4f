//! Lets concurrent reads of the same keys share one fetch, so that a hundred readers of a long
//! value do not transfer it a hundred times.
//!
//! A read never joins a fetch that is already under way, because that fetch could miss a write that
//! was acknowledged before the read began. It waits for the next one instead.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use holdfast_models::vocabulary::{Operation, RequestOptions, Token};

use super::wanted::{Finished, Owner, Wanted};
use crate::hosted::{Coordination, Service};
use crate::native::Failure;

/// The number of equal fetches that may be under way. With fewer readers than that, none has to
/// wait.
const MOST_FETCHES: usize = 4;

type Read = Arc<(Operation, RequestOptions)>;

pub(super) struct SharedReads {
    service: Service,
    queues: BTreeMap<Read, Queue>,
    fetches: BTreeMap<Owner, Fetch>,
}

#[derive(Default)]
struct Queue {
    fetches: usize,
    waiting: Vec<Wanted>,
}

struct Fetch {
    read: Read,
    deadline: Option<Instant>,
    /// The reads that get the same answer as the fetch's owner.
    riders: Vec<Wanted>,
}

impl SharedReads {
    pub(super) const fn new(service: Service) -> Self {
        Self { service, queues: BTreeMap::new(), fetches: BTreeMap::new() }
    }

    /// Returns the operation, unless it waits for a shared fetch.
    pub(super) fn admit(&mut self, wanted: Wanted) -> Option<Wanted> {
        // A fetch carries the latest session token of its readers. Without a leader, that could get
        // all of them refused.
        let may_share =
            self.service.coordination == Coordination::Leader || wanted.seen == Token::default();
        if wanted.operation.is_update() || !may_share {
            return Some(wanted);
        }
        let read = Arc::new((wanted.operation.clone(), wanted.terms.clone()));
        let queue = self.queues.entry(Arc::clone(&read)).or_default();
        // Competing fetches would fail together, and be retried together, for ever.
        if queue.fetches == if self.service.reads_compete { 1 } else { MOST_FETCHES } {
            queue.waiting.push(wanted);
            return None;
        }
        queue.fetches += 1;
        self.fetches
            .insert(wanted.owner, Fetch { read, deadline: wanted.deadline, riders: Vec::new() });
        Some(wanted)
    }

    /// Adds a finished operation to `all`, once for each of its readers. Returns the fetch that
    /// takes its place.
    pub(super) fn finish(
        &mut self,
        finished: Finished,
        all: &mut Vec<Finished>,
        now: Instant,
    ) -> Option<Wanted> {
        let Some(Fetch { read, deadline, mut riders }) = self.fetches.remove(&finished.owner)
        else {
            all.push(finished);
            return None;
        };
        let queue = self.queues.get_mut(&read).expect("a queue outlives its fetches");
        let is_over = finished.answered.is_err() && deadline.is_some_and(|it| it <= now);
        if is_over || finished.answered == Err(Failure::Unanswered) {
            // The others came later, and still have time.
            queue.waiting.splice(..0, riders.drain(..));
        }
        let owners = std::iter::once(finished.owner).chain(riders.iter().map(|it| it.owner));
        all.extend(owners.map(|owner| Finished { owner, ..finished.clone() }));
        let mut riders = std::mem::take(&mut queue.waiting);
        let Some(oldest) = (0..riders.len()).min_by_key(|at| riders[*at].deadline) else {
            queue.fetches -= 1;
            if queue.fetches == 0 {
                self.queues.remove(&read);
            }
            return None;
        };
        let mut next = riders.remove(oldest);
        next.seen = riders.iter().map(|it| it.seen).fold(next.seen, Token::max);
        self.fetches.insert(next.owner, Fetch { read, deadline: next.deadline, riders });
        Some(next)
    }

    /// Removes the reads that wait for a fetch.
    pub(super) fn take_waiting(&mut self) -> impl Iterator<Item = Wanted> {
        self.queues.values_mut().flat_map(|queue| std::mem::take(&mut queue.waiting))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use holdfast_models::vocabulary::{LogPosition, Outcome};

    use super::*;
    use crate::redis::command::Answered;

    /// Ten readers. The later ones have later deadlines and tokens.
    fn crowded(now: Instant) -> SharedReads {
        let mut shared = SharedReads::new(Service {
            coordination: Coordination::Leader,
            guaranteed_followers: 0,
            reads_compete: false,
            reports_aborts: false,
        });
        let read = |index: usize| Wanted {
            owner: Owner::of_lane(index),
            seen: Token(LogPosition(index as u64)),
            deadline: Some(now + Duration::from_secs(index as u64)),
            ..Wanted::by_no_client(Operation::Read { key: "x".into() })
        };
        assert_eq!((0..10).filter_map(|index| shared.admit(read(index))).count(), MOST_FETCHES);
        shared
    }

    /// The readers that get the answer of a fetch, and the owner and the token of the next fetch.
    fn finish(
        shared: &mut SharedReads,
        owner: usize,
        answered: Answered,
        now: Instant,
    ) -> (Vec<usize>, Option<(usize, u64)>) {
        let (owner, seen, mut all) = (Owner::of_lane(owner), Token::default(), Vec::new());
        let next = shared.finish(
            Finished {
                owner,
                answered,
                seen,
                shown: None,
                found: None,
                updated: None,
                written: None,
            },
            &mut all,
            now,
        );
        (
            all.iter().map(|it| it.owner.index).collect(),
            next.map(|it| (it.owner.index, it.seen.0.0)),
        )
    }

    #[test]
    fn readers_share_only_a_fetch_that_begins_after_them_and_has_their_tokens() {
        let now = Instant::now();
        let shared = &mut crowded(now);
        assert_eq!(finish(shared, 1, Ok(Outcome::Found(None)), now), (vec![1], Some((4, 9))));
        assert_eq!(finish(shared, 4, Ok(Outcome::Found(None)), now), ((4..10).collect(), None));
        for owner in [0, 2, 3] {
            assert_eq!(finish(shared, owner, Ok(Outcome::Found(None)), now), (vec![owner], None));
        }
        assert!(shared.queues.is_empty() && shared.fetches.is_empty());
    }

    #[test]
    fn a_timeout_fails_only_the_reader_whose_deadline_it_is() {
        let now = Instant::now();
        let shared = &mut crowded(now);
        finish(shared, 0, Ok(Outcome::Found(None)), now);
        let later = now + Duration::from_secs(4);
        assert_eq!(finish(shared, 4, Err(Failure::NoLeader), later), (vec![4], Some((5, 9))));
        assert_eq!(finish(shared, 5, Err(Failure::Unanswered), later), (vec![5], Some((6, 9))));
        assert_eq!(
            finish(shared, 6, Err(Failure::AnswerTooLong), later),
            ((6..10).collect(), None)
        );
    }
}
