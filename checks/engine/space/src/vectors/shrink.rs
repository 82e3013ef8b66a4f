//! Gives the shrinker a random run, and turns the result into a small test case.

use crate::shrinker::delta::{self, Failing};

use crate::vectors::case::Case;
use crate::vectors::cluster::{Action, Cluster, Options};
use crate::vectors::random::Run;
use crate::vectors::replica::Machine;
use crate::vectors::specification::{Configuration, Specification};

/// A short case in which a mutant behaves differently, if it does so in `run`. `switch` turns the
/// mutant on and off.
#[must_use]
pub fn detecting(specification: &Specification, run: Run, switch: &dyn Fn(bool)) -> Option<Case> {
    shrunk(specification, run, &|cluster| {
        switch(true);
        let difference = cluster.first_difference();
        switch(false);
        difference
    })
}

/// Finds the index of the first step of a run that is of interest.
pub(crate) type Find<'a> = &'a dyn Fn(&Cluster) -> Option<usize>;

/// A short case that ends with a step of interest, if `run` has one.
pub(crate) fn shrunk(specification: &Specification, run: Run, find: Find<'_>) -> Option<Case> {
    let Run { configuration, actions, cluster } = run;
    let (last, machine) = (find(&cluster)?, cluster.machine.clone());
    let mut shrinker = Shrinker { specification, find, configuration, machine, actions };
    shrinker.cut_after(last);
    delta::shrink(&mut shrinker);
    let cluster = Cluster::after(&shrinker.machine, &shrinker.actions);
    Some(cluster.case(specification, shrinker.configuration, find(&cluster)?))
}

struct Shrinker<'a> {
    specification: &'a Specification,
    find: Find<'a>,
    configuration: Configuration,
    machine: Machine,
    actions: Vec<Action>,
}

impl Failing for Shrinker<'_> {
    fn steps(&self) -> usize {
        self.actions.len()
    }

    fn remove(&mut self, is_removed: &dyn Fn(usize) -> bool) {
        let kept = self.actions.iter().enumerate().filter(|(at, _)| !is_removed(*at));
        let kept: Vec<_> = kept.map(|(_, action)| action).collect();
        if kept.len() < self.actions.len() && self.is_of_interest(&self.machine, kept.clone()) {
            self.actions = kept.into_iter().cloned().collect();
        }
    }

    /// Settings go first, because an action may only be needed for the sake of one.
    fn simplify(&mut self) {
        self.drop_settings();
        self.simplify_actions();
    }
}

impl Shrinker<'_> {
    fn is_of_interest<'a>(
        &self,
        machine: &Machine,
        actions: impl IntoIterator<Item = &'a Action>,
    ) -> bool {
        (self.find)(&Cluster::after(machine, actions)).is_some()
    }

    /// Drops the actions after the step with the index `last`.
    fn cut_after(&mut self, last: usize) {
        let mut cluster = Cluster::new(&self.machine);
        self.actions.retain(|action| {
            let is_needed = cluster.steps.len() <= last;
            if is_needed {
                cluster.take(action);
            }
            is_needed
        });
    }

    fn drop_settings(&mut self) {
        for name in Vec::from_iter(self.configuration.settings.keys().cloned()) {
            let mut configuration = self.configuration.clone();
            configuration.settings.remove(&name);
            let machine = self.specification.machine(&configuration).ok();
            if let Some(machine) = machine.filter(|it| self.is_of_interest(it, &self.actions)) {
                (self.configuration, self.machine) = (configuration, machine);
            }
        }
    }

    /// Tries plain requests, and the latest message in place of an earlier one.
    fn simplify_actions(&mut self) {
        for at in 0..self.actions.len() {
            let mut simpler = self.actions[at].clone();
            match &mut simpler {
                Action::Request { options, .. } if *options != Options::default() => {
                    *options = Options::default()
                }
                Action::Deliver { age: age @ 1.., .. } => *age = 0,
                _ => continue,
            }
            let actions =
                self.actions[..at].iter().chain([&simpler]).chain(&self.actions[at + 1..]);
            if self.is_of_interest(&self.machine, actions) {
                self.actions[at] = simpler;
            }
        }
    }
}
