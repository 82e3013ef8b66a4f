//! Worlds that are explored side by side. Where one decides what others would, these end.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use super::alike::Alike;
use holdfast_family::explore::{Cause, End, Exploration, Ticket};

/// Worlds on their way, by their index.
pub(super) struct Race<'a> {
    alike: &'a Alike,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    waiting: VecDeque<usize>,
    running: Vec<(usize, Arc<Ticket>)>,
    ended: Vec<(usize, Exploration)>,
}

impl<'a> Race<'a> {
    pub(super) fn of(worlds: &[usize], alike: &'a Alike) -> Self {
        let state = State { waiting: worlds.iter().copied().collect(), ..State::default() };
        Self { alike, state: Mutex::new(state) }
    }

    /// Explores the worlds on this number of threads. `watch` starts the clock of one.
    pub(super) fn run(
        self,
        threads: usize,
        watch: &(impl Fn() -> Arc<Ticket> + Sync),
        explore: &(impl Fn(usize, &Arc<Ticket>) -> Exploration + Sync),
    ) -> Vec<(usize, Exploration)> {
        let one_after_the_other = || {
            while let Some((world, ticket)) = self.start(watch) {
                self.end(world, explore(world, &ticket));
            }
        };
        thread::scope(|scope| {
            for _ in 0..threads {
                scope.spawn(one_after_the_other);
            }
        });
        self.state.into_inner().unwrap_or_else(PoisonError::into_inner).ended
    }

    /// The next world that no other one has decided.
    fn start(&self, watch: impl Fn() -> Arc<Ticket>) -> Option<(usize, Arc<Ticket>)> {
        let mut state = self.state();
        let State { waiting, running, ended } = &mut *state;
        let is_decided = |world: usize| {
            let mut whole = ended.iter().filter(|(_, exploration)| is_whole(exploration));
            whole.any(|(other, _)| self.alike.deciding[world].contains(other))
        };
        let world = std::iter::from_fn(|| waiting.pop_front()).find(|world| !is_decided(*world))?;
        let ticket = watch();
        running.push((world, Arc::clone(&ticket)));
        Some((world, ticket))
    }

    fn end(&self, world: usize, exploration: Exploration) {
        let mut state = self.state();
        if is_whole(&exploration) {
            let running = state.running.iter();
            let decided = running.filter(|(other, _)| self.alike.deciding[*other].contains(&world));
            decided.for_each(|(_, ticket)| ticket.stop(Cause::Time));
        }
        state.ended.push((world, exploration));
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

const fn is_whole(exploration: &Exploration) -> bool {
    !matches!(exploration.end, End::Truncated(_))
}
