//! Explores the scenarios for one `check ask` question in rounds with growing time limits. A search
//! that exceeds the limit is paused until the next round.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::Decision;
use super::alike::can_violate;
use super::race::{Paused, Race};
use super::search::Search;
use crate::explore::{Exploration, Resources, SearchHandle, Supervisor, interrupt};
use crate::verdict::Judgement;

/// How many scenarios are explored before their violations are compared.
const TOGETHER: usize = 4;

/// The time for each scenario at first, so that a large one does not keep the others waiting.
const AT_FIRST: Duration = Duration::from_millis(500);

/// The number of paused searches that are kept, with their memory. Others begin again.
const MOST_PAUSED: usize = 16;

impl Decision {
    /// Explores until every property is decided, or `time` is used.
    pub fn run(&mut self, time: Duration, resources: &Resources) {
        let mut paused = Paused::new();
        self.rounds(time, resources, &mut paused);
        for (index, search) in paused {
            self.note(index, search.end());
        }
    }

    fn rounds(&mut self, time: Duration, resources: &Resources, paused: &mut Paused) {
        let begun = Instant::now();
        let supervisor = Supervisor::new(resources.memory).storing(resources.storage.clone());
        for (round, limit) in [AT_FIRST, AT_FIRST * 10, Duration::MAX].into_iter().enumerate() {
            let mut open: Vec<_> = (0..self.scenarios.len()).collect();
            if round > 0 {
                if self.ended_early() {
                    return;
                }
                open.retain(|scenario| !self.alike.is_part[*scenario]);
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
                let watch = || supervisor.watch(time.saturating_sub(begun.elapsed()));
                self.explore(&some, (limit, &watch), resources, paused);
                self.keep_useful(paused);
            }
        }
    }

    /// Takes the next scenarios out of `open`, which are explored together: with those that decide
    /// the same, if they may take long.
    fn next_of(&self, open: &mut Vec<usize>, takes_long: bool) -> Vec<usize> {
        let mut some = Vec::new();
        open.retain(|scenario| !self.open_in(*scenario).is_empty());
        while let Some(next) = open.first().copied()
            && some.len() < TOGETHER
        {
            let is_alike = |one: usize| takes_long && self.alike.are(one, next);
            some.extend(open.extract_if(.., |one| *one == next || is_alike(*one)));
        }
        some
    }

    /// The indices of the properties that scenario `index` can still decide.
    fn open_in(&self, index: usize) -> Vec<usize> {
        if self.is_over(index) || self.given_up.contains(&index) {
            return Vec::new();
        }
        let scenario = &self.scenarios[index];
        let judged = scenario.statements().enumerate();
        let is_open = |name| self.wanted.contains(&name) && !self.violated.contains(name);
        let open =
            judged.filter(|(_, judged)| is_open(judged.name) && can_violate(scenario, judged));
        open.map(|(index, _)| index).collect()
    }

    /// Gives `some` scenarios a turn of `time`. `watch` starts the clock of a new search.
    fn explore(
        &mut self,
        some: &[usize],
        (time, watch): (Duration, &(impl Fn() -> Arc<SearchHandle> + Sync)),
        resources: &Resources,
        paused: &mut Paused,
    ) {
        let earlier = Mutex::new(&mut *paused);
        let search = |index: usize| {
            let mut earlier = earlier.lock().unwrap_or_else(PoisonError::into_inner);
            let own = earlier.extract_if(.., |(scenario, _)| *scenario == index).next();
            own.map(|(_, search)| search).unwrap_or_else(|| {
                let cluster = self.scenarios[index].cluster.clone();
                Search::begin(cluster, self.open_in(index), resources.whole, watch())
            })
        };
        let threads = resources.threads.min(some.len());
        let (ended, more) = Race::of(some, &self.alike).run(threads, time, &search);
        paused.extend(more);
        for (index, exploration) in ended {
            self.note(index, exploration);
        }
    }

    /// Ends the paused searches that will not go on: first looks, those that were stopped or seek
    /// what is decided by now, and the oldest of too many.
    fn keep_useful(&mut self, paused: &mut Paused) {
        let is_useless = |(index, search): &(usize, Search)| {
            self.alike.is_part[*index]
                || search.handle.is_stopped()
                || search.sought != self.open_in(*index)
        };
        let mut ending: Vec<_> = paused.extract_if(.., |it| is_useless(it)).collect();
        ending.extend(paused.drain(..paused.len().saturating_sub(MOST_PAUSED)));
        for (index, search) in ending {
            self.note(index, search.end());
        }
    }

    pub(super) fn note(&mut self, index: usize, exploration: Exploration) {
        if !self.alike.counts(index, &exploration) {
            self.given_up.insert(index);
            return;
        }
        let scenario = &self.scenarios[index];
        let claims = scenario.statements().map(|statement| (*statement, None));
        let judgement = Judgement::new(exploration, claims);
        for judged in &judgement.judged {
            // A violation by clients that read, modify and write is none by those that only read
            // and write.
            if judged.finding.is_violation() && can_violate(scenario, &judged.statement) {
                self.violated.insert(judged.statement.name);
            }
        }
        self.judgements[index] = Some(judgement);
    }
}
