//! Checks linearizability and sequential consistency for a user-defined data type. The user
//! supplies a sequential specification, which says how a single copy of the data would answer each
//! call.

use std::collections::BTreeSet;

use serde::de::DeserializeOwned;

use super::history::{History, Phase, Record};

/// A sequential specification: what one copy of the data answers, one call after the other.
///
/// ```
/// use holdfast_reference::consistency::{History, Specification, is_linearizable_by};
/// use holdfast_contract::vocabulary::{Operation, Outcome};
///
/// struct Counter;
///
/// impl Specification for Counter {
///     type State = u64;
///     type Call = ();
///     type Answer = u64;
///
///     fn apply(count: &mut u64, (): &()) -> u64 {
///         *count += 1;
///         *count
///     }
/// }
///
/// let mut history = History::new(2);
/// for (client, count) in [(0, 1), (1, 1)] {
///     let call = history.invoke(client, Operation::custom(&()));
///     history.complete(call, Outcome::custom(&count));
/// }
/// assert!(!is_linearizable_by::<Counter>(&history), "the second client has to count 2");
/// ```
pub trait Specification: 'static {
    /// The data. It begins with its default.
    type State: Clone + Default + Ord;
    /// A request, as in [`Operation::custom`](holdfast_contract::vocabulary::Operation::custom).
    type Call: DeserializeOwned;
    /// An answer, as in [`Outcome::custom`](holdfast_contract::vocabulary::Outcome::custom).
    type Answer: DeserializeOwned + PartialEq;

    /// Executes a call, and answers it.
    fn apply(state: &mut Self::State, call: &Self::Call) -> Self::Answer;
}

/// Whether one order of all calls explains all answers and keeps real time (Herlihy & Wing 1990).
/// Operations of other types are left out.
#[must_use]
pub fn is_linearizable_by<S: Specification>(history: &History) -> bool {
    Search::<S>::of(history).is_some_and(|search| {
        search.finds_an_order(|earlier, later| {
            earlier.returned.is_some_and(|returned| returned < later.invoked)
        })
    })
}

/// Whether one order of all calls explains all answers and keeps the order of each client (Lamport
/// 1979).
#[must_use]
pub fn is_sequential_by<S: Specification>(history: &History) -> bool {
    Search::<S>::of(history).is_some_and(|search| {
        // A call that was given up may take effect later.
        search.finds_an_order(|earlier, later| {
            earlier.client == later.client && earlier.returned.is_some()
        })
    })
}

/// A call as its client saw it.
struct Event<S: Specification> {
    client: usize,
    call: S::Call,
    /// `None` if it is unanswered: it may have taken effect, or not.
    answer: Option<S::Answer>,
    invoked: Phase,
    returned: Option<Phase>,
}

/// The search for an order (Wing & Gong 1993), which never visits a situation twice (Lowe 2017).
struct Search<S: Specification> {
    /// In the order of their invocation.
    events: Vec<Event<S>>,
}

/// The events that have their place in the order: all before `first`, and some later ones.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Placed {
    first: usize,
    others: BTreeSet<usize>,
}

impl Placed {
    fn contains(&self, event: usize) -> bool {
        event < self.first || self.others.contains(&event)
    }

    fn with(&self, event: usize) -> Self {
        let mut placed = self.clone();
        placed.others.insert(event);
        while placed.others.remove(&placed.first) {
            placed.first += 1;
        }
        placed
    }
}

impl<S: Specification> Search<S> {
    /// `None` if an answer is of another type.
    fn of(history: &History) -> Option<Self> {
        let mut events = Vec::new();
        for (client, records) in history.sessions().iter().enumerate() {
            for record in records.iter().filter(|record| !record.is_refused()) {
                let Some(call) = record.operation.as_custom() else { continue };
                let Record { invoked, returned, .. } = record;
                let answer = match returned {
                    Some(returned) => Some(returned.outcome.as_custom()?),
                    None => None,
                };
                let (invoked, returned) = (*invoked, returned.as_ref().map(|returned| returned.at));
                events.push(Event { client, call, answer, invoked, returned });
            }
        }
        events.sort_by_key(|event| event.invoked);
        Some(Self { events })
    }

    /// Whether an order exists in which `precedes` holds of no later and earlier event.
    fn finds_an_order(&self, precedes: impl Fn(&Event<S>, &Event<S>) -> bool) -> bool {
        let is_settled = |event: usize| self.events[event].answer.is_some();
        let mut tried = BTreeSet::new();
        let mut path = vec![(Placed::default(), S::State::default(), 0)];
        while let Some((placed, state, next)) = path.last_mut() {
            let left =
                || (placed.first..self.events.len()).filter(|event| !placed.contains(*event));
            if !left().any(is_settled) {
                return true;
            }
            // Whatever precedes an event was invoked before it.
            let is_next = |event: &usize| {
                let mut earlier = left().take_while(|other| other < event);
                !earlier.any(|other| precedes(&self.events[other], &self.events[*event]))
            };
            let Some(event) = left().filter(|event| *event >= *next).find(is_next) else {
                path.pop();
                continue;
            };
            *next = event + 1;
            let (mut state, placed) = (state.clone(), placed.with(event));
            let Event { call, answer, .. } = &self.events[event];
            let given = S::apply(&mut state, call);
            if answer.as_ref().is_none_or(|answer| *answer == given)
                && tried.insert((placed.clone(), state.clone()))
            {
                path.push((placed, state, 0));
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_contract::vocabulary::{Operation, Outcome, Refusal};

    /// A queue: a number is pushed, nothing is popped.
    struct Queue;

    impl Specification for Queue {
        type State = Vec<u8>;
        type Call = Option<u8>;
        type Answer = Option<u8>;

        fn apply(jobs: &mut Vec<u8>, call: &Option<u8>) -> Option<u8> {
            match call {
                Some(job) => jobs.push(*job),
                None if jobs.is_empty() => {}
                None => return Some(jobs.remove(0)),
            }
            None
        }
    }

    const PUSH: Option<u8> = Some(7);
    const POP: Option<u8> = None;

    /// Calls one after the other: the client, the call, and its answer.
    fn one_by_one(calls: &[(usize, Option<u8>, Option<u8>)]) -> History {
        let mut history = History::new(3);
        for (client, call, answer) in calls {
            let id = history.invoke(*client, Operation::custom(call));
            history.complete(id, Outcome::custom(answer));
        }
        history
    }

    fn judged(history: &History) -> (bool, bool) {
        (is_linearizable_by::<Queue>(history), is_sequential_by::<Queue>(history))
    }

    #[test]
    fn what_one_queue_answers_is_linearizable() {
        assert_eq!(judged(&one_by_one(&[(0, PUSH, None), (1, POP, Some(7))])), (true, true));
        assert_eq!(judged(&one_by_one(&[])), (true, true));
    }

    #[test]
    fn an_answer_from_the_past_is_sequential_only() {
        assert_eq!(judged(&one_by_one(&[(0, PUSH, None), (1, POP, None)])), (false, true));
        assert_eq!(judged(&one_by_one(&[(0, PUSH, None), (0, POP, None)])), (false, false));
        let twice = [(0, PUSH, None), (1, POP, Some(7)), (2, POP, Some(7))];
        assert_eq!(judged(&one_by_one(&twice)), (false, false));
    }

    #[test]
    fn an_unanswered_call_takes_effect_later_or_never() {
        for found in [None, Some(7)] {
            let mut history = History::new(2);
            history.invoke(0, Operation::custom(&PUSH));
            let pop = history.invoke(1, Operation::custom(&POP));
            history.complete(pop, Outcome::custom(&found));
            assert_eq!(judged(&history), (true, true), "{found:?}");
        }
    }

    #[test]
    fn a_refused_call_has_no_effect() {
        let mut history = History::new(2);
        let push = history.invoke(0, Operation::custom(&PUSH));
        history.complete(push, Outcome::Refused(Refusal::Unavailable));
        let pop = history.invoke(1, Operation::custom(&POP));
        history.complete(pop, Outcome::custom(&Some(7)));
        assert_eq!(judged(&history), (false, false));
    }

    #[test]
    fn long_histories_are_judged() {
        let calls = (0..2_000).map(|call| {
            let answer = if call % 2 == 0 { None } else { Some(7) };
            (call % 3, if call % 2 == 0 { PUSH } else { POP }, answer)
        });
        assert!(is_linearizable_by::<Queue>(&one_by_one(&calls.collect::<Vec<_>>())));
    }
}
