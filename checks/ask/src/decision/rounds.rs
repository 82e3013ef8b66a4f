//! Exploration of a question's worlds, in rounds with growing time limits.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Decision;
use super::alike::can_violate;
use super::race::Race;
use holdfast_family::explore::{Exploration, Sought, Supervisor, Ticket, interrupt};
use holdfast_family::schedule::Resources;
use holdfast_family::verdict::Judgement;

/// How many worlds are explored before their violations are compared.
const TOGETHER: usize = 4;

/// The time for each world at first, so that a large one does not keep the others waiting.
const AT_FIRST: Duration = Duration::from_millis(500);

impl Decision {
    /// Explores until every property is decided, or `time` is used.
    pub fn run(&mut self, time: Duration, resources: &Resources) {
        let begun = Instant::now();
        let supervisor = Supervisor::new(resources.memory).storing(resources.storage.clone());
        for (round, limit) in [AT_FIRST, AT_FIRST * 10, Duration::MAX].into_iter().enumerate() {
            let mut open: Vec<_> = (0..self.worlds.len()).collect();
            if round > 0 {
                if self.ended_early() {
                    return;
                }
                open.retain(|world| !self.alike.is_part[*world]);
                // Twins come last, and what the first ones could not end soon they may.
                open.reverse();
            }
            loop {
                let some = self.next_of(&mut open, round > 0);
                if some.is_empty() {
                    break;
                }
                let is_over = begun.elapsed() >= time;
                if interrupt::is_raised() || is_over && round > 0 {
                    return;
                }
                let left = || time.saturating_sub(begun.elapsed()).min(limit);
                self.explore(&some, &left, resources, &supervisor);
            }
        }
    }

    /// Takes the next worlds out of `open`, which are explored together: with those that decide the same, if they may
    /// take long.
    fn next_of(&self, open: &mut Vec<usize>, takes_long: bool) -> Vec<usize> {
        let mut some = Vec::new();
        open.retain(|world| !self.open_in(*world).is_empty());
        while let Some(next) = open.first().copied()
            && some.len() < TOGETHER
        {
            let is_alike = |one: usize| takes_long && self.alike.are(one, next);
            some.extend(open.extract_if(.., |one| *one == next || is_alike(*one)));
        }
        some
    }

    /// The indices of the properties that world `index` can still decide.
    fn open_in(&self, index: usize) -> Vec<usize> {
        if self.is_over(index) {
            return Vec::new();
        }
        let world = &self.worlds[index];
        let judged = world.statements.iter().enumerate();
        let is_open = |name| self.wanted.contains(&name) && !self.violated.contains(name);
        let open = judged.filter(|(_, judged)| is_open(judged.name) && can_violate(world, judged));
        open.map(|(index, _)| index).collect()
    }

    fn explore(
        &mut self,
        some: &[usize],
        left: &(impl Fn() -> Duration + Sync),
        resources: &Resources,
        supervisor: &Supervisor,
    ) {
        let explore = |index: usize, ticket: &Arc<Ticket>| {
            let sought = Sought::Nearest(self.open_in(index));
            let cluster = &self.worlds[index].cluster;
            if resources.whole {
                cluster.explore_whole(&sought, 1, ticket)
            } else {
                cluster.explore(&sought, 1, ticket)
            }
        };
        let threads = resources.threads.min(some.len());
        let watch = || supervisor.watch(left());
        for (index, exploration) in Race::of(some, &self.alike).run(threads, &watch, &explore) {
            self.note(index, exploration);
        }
    }

    fn note(&mut self, index: usize, exploration: Exploration) {
        let world = &self.worlds[index];
        let claims = world.statements.iter().map(|statement| (*statement, None));
        let judgement = Judgement::new(exploration, claims);
        for judged in &judgement.judged {
            // A violation by clients that read, modify and write is none by those that only read and write.
            if judged.finding.is_violation() && can_violate(world, &judged.statement) {
                self.violated.insert(judged.statement.name);
            }
        }
        self.judgements[index] = Some(judgement);
    }
}
