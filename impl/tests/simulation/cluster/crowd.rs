//! Redis clients that repeat one kind of request, for tests of sustained load.

use std::time::Duration;

use holdfast_node::moment::Moment;
use holdfast_node::redis::Response;

use super::Simulation;
use super::session::Link;
use crate::simulation::commands::Words;
use crate::simulation::subject::Subject;

/// The commands of a request, given the number of its client and that of the request.
pub(crate) type Habit = fn(usize, usize) -> Vec<Words>;

/// A crowd sends at most one request in this time, or local reads, which take no simulated time,
/// would have no bound.
const INTERVAL: Duration = Duration::from_millis(2);

pub(crate) struct Caller {
    site: usize,
    link: Link,
    habit: (Habit, usize),
    requests: usize,
    /// The least time between its requests, and when it may send the next.
    pace: (Duration, Moment),
    /// The number of responses that it waits for.
    awaited: usize,
    /// The times at which its requests succeeded.
    pub(crate) served_at: Vec<Moment>,
    pub(crate) failures: Vec<Response>,
}

impl<P: Subject> Simulation<P> {
    pub(crate) fn callers(&mut self, site: usize, count: usize, habit: Habit) -> Vec<Caller> {
        let caller = |number| {
            let link = self.connect(site).expect("no node is down");
            Caller {
                site,
                link,
                habit: (habit, number),
                requests: 0,
                pace: (INTERVAL * count as u32, self.now),
                awaited: 0,
                served_at: Vec::new(),
                failures: Vec::new(),
            }
        };
        (0..count).map(caller).collect()
    }

    /// Lets the callers send requests for `duration`. Their last ones are not answered yet.
    pub(crate) fn keep_calling(&mut self, callers: &mut [Caller], duration: Duration) {
        self.run_until(duration, |simulation| {
            for caller in callers.iter_mut().filter_map(|it| {
                (it.is_idle(simulation.now) && it.pace.1 <= simulation.now).then_some(it)
            }) {
                caller.pace.1 = simulation.now + caller.pace.0;
                let (habit, number) = caller.habit;
                let commands = habit(number, caller.requests);
                (caller.requests, caller.awaited) = (caller.requests + 1, commands.len());
                caller.link.send(commands.iter());
                simulation.sites[caller.site].poke(caller.link.id);
            }
            false
        });
    }

    /// Waits until each caller has its last answer, for at most `limit`. Returns whether all have.
    pub(crate) fn stop_calling(&mut self, callers: &mut [Caller], limit: Duration) -> bool {
        self.run_until(limit, |simulation| callers.iter_mut().all(|it| it.is_idle(simulation.now)))
    }
}

impl Caller {
    fn is_idle(&mut self, now: Moment) -> bool {
        if self.awaited > 0 && self.link.has(self.awaited) {
            let responses = std::mem::take(&mut self.link.responses);
            match responses.into_iter().find(|it| matches!(it, Response::Error(_))) {
                Some(error) => self.failures.push(error),
                None => self.served_at.push(now),
            }
            self.awaited = 0;
        }
        self.awaited == 0
    }
}
