//! Explores several scenarios in parallel. When one search answers the question of other searches
//! too, those searches are stopped.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use super::alike::Alike;
use super::search::Search;
use crate::explore::{Cause, End, Exploration, SearchHandle};

/// Paused searches with the indices of their scenarios, the oldest first.
pub(super) type Paused = Vec<(usize, Search)>;

/// Scenarios on their way, by their index.
pub(super) struct Race<'a> {
    alike: &'a Alike,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    waiting: VecDeque<usize>,
    running: Vec<(usize, Arc<SearchHandle>)>,
    ended: Vec<(usize, Exploration)>,
    paused: Paused,
}

impl<'a> Race<'a> {
    pub(super) fn of(scenarios: &[usize], alike: &'a Alike) -> Self {
        let state = State { waiting: scenarios.iter().copied().collect(), ..State::default() };
        Self { alike, state: Mutex::new(state) }
    }

    /// Gives each scenario a turn of `time`, on this number of threads. `search` begins the search
    /// of one, or finds the paused one. Returns the results of those that have ended, and the
    /// others.
    pub(super) fn run(
        self,
        threads: usize,
        time: Duration,
        search: &(impl Fn(usize) -> Search + Sync),
    ) -> (Vec<(usize, Exploration)>, Paused) {
        let one_after_the_other = || {
            while let Some((scenario, search)) = self.start(search) {
                match search.turn(time) {
                    Ok(exploration) => self.end(scenario, exploration),
                    Err(search) => self.state().paused.push((scenario, search)),
                }
            }
        };
        thread::scope(|scope| {
            for _ in 0..threads {
                scope.spawn(one_after_the_other);
            }
        });
        let State { ended, paused, .. } =
            self.state.into_inner().unwrap_or_else(PoisonError::into_inner);
        (ended, paused)
    }

    /// The next scenario that no other one has decided.
    fn start(&self, search: impl Fn(usize) -> Search) -> Option<(usize, Search)> {
        let mut state = self.state();
        let State { waiting, running, ended, .. } = &mut *state;
        let is_decided = |scenario: usize| {
            let mut whole =
                ended.iter().filter(|(other, it)| is_whole(it) && self.alike.counts(*other, it));
            whole.any(|(other, _)| self.alike.deciding[scenario].contains(other))
        };
        let scenario =
            std::iter::from_fn(|| waiting.pop_front()).find(|scenario| !is_decided(*scenario))?;
        let search = search(scenario);
        running.push((scenario, Arc::clone(&search.handle)));
        Some((scenario, search))
    }

    fn end(&self, scenario: usize, exploration: Exploration) {
        let mut state = self.state();
        if is_whole(&exploration) && self.alike.counts(scenario, &exploration) {
            let running = state.running.iter();
            let decided =
                running.filter(|(other, _)| self.alike.deciding[*other].contains(&scenario));
            decided.for_each(|(_, handle)| handle.stop(Cause::Time));
        }
        state.ended.push((scenario, exploration));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

const fn is_whole(exploration: &Exploration) -> bool {
    !matches!(exploration.end, End::Truncated(_))
}
