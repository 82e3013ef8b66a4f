//! Tests a proof with a short search before an answer cites it.
//!
//! A theorem is about an abstract model, and handwritten code decides which configurations and
//! faults it covers. A change to the protocol can outdate that code while the theorem stays true.
//! For example, smaller commit quorums tolerate fewer lost replicas.

use std::time::Duration;

use crate::ask::Attempt;
use crate::catalog::{AnyProtocol, Configuration};
use crate::error::Failure;
use crate::explore::{End, Exploration, Reductions, SearchOptions, Sought, Supervisor};
use crate::explore::{Resources, on_threads};
use crate::invariants::Invariant;

use super::Decision;
use super::alike::can_violate;
use super::ways::ways;

/// The states that the scenarios of one question share. Unlike a time limit, this gives every
/// machine the same answer.
const STATES: usize = 100_000;

/// The states of a scenario that checks an invariant, and so takes a fault-free period in each.
const SLOW_STATES: usize = 300;

impl Decision {
    /// The same question, after a short search for a violation of its proved properties. If that
    /// search finds a violation or a panic, no theorem is cited, and searches decide every
    /// property.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn cross_checked(
        self,
        protocol: &AnyProtocol,
        configuration: &Configuration,
        resources: &Resources,
    ) -> Result<Self, Failure> {
        let mut proved = self.wanted.clone();
        proved.retain(|name| self.theorem(name).is_some());
        if proved.is_empty() {
            return Ok(self);
        }
        let mut scenarios = configuration.own_scenarios(&proved)?;
        scenarios.extend(configuration.tried(&ways(protocol, &proved))?);
        let (supervisor, each) =
            (Supervisor::new(resources.memory), STATES / scenarios.len().max(1));
        let found = on_threads(&scenarios, resources.threads, |it| {
            refutation(it, &proved, each, &supervisor)
        });
        let Some((scenario, found)) =
            scenarios.into_iter().zip(found).find_map(|(scenario, found)| Some((scenario, found?)))
        else {
            return Ok(self);
        };
        let mut searched = Self::except(protocol, configuration, &self.wanted, None)?;
        searched.add_explored(scenario, found);
        let contradicted = proved.iter().find(|name| searched.is_violated(name));
        let contradicted = contradicted.and_then(|name| self.theorem(name));
        Ok(Self { contradicted, first: self.first, fewer: None, ..searched })
    }

    /// The theorem that was said to cover the configuration, although a search violates its
    /// guarantee.
    #[must_use]
    pub const fn contradicted(&self) -> Option<&'static str> {
        self.contradicted
    }

    fn add_explored(&mut self, scenario: Attempt, found: Exploration) {
        let index = self.scenarios.len();
        self.append(Self::of(vec![scenario], &[]));
        self.note(index, found);
    }
}

/// Searches up to `states` states of `scenario`. Returns the result if it has a panic or a
/// violation of a `proved` property.
fn refutation(
    scenario: &Attempt,
    proved: &[&str],
    states: usize,
    supervisor: &Supervisor,
) -> Option<Exploration> {
    let judged = scenario.statements().enumerate();
    let sought = judged.filter(|(_, it)| proved.contains(&it.name) && can_violate(scenario, it));
    let sought: Vec<_> = sought.map(|(index, _)| index).collect();
    sought.first()?;
    let handle = supervisor.watch(Duration::MAX);
    let is_slow = scenario.statements().any(|it| Invariant::named(it.name).is_some());
    handle.limit_states(if is_slow { states.min(SLOW_STATES) } else { states });
    // With many replicas, the renamings would cost more than a search of this size.
    let found = scenario.cluster.explore(
        &Sought::Any(sought.clone()),
        SearchOptions::with(Reductions::None),
        &handle,
    );
    let is_violated = sought.iter().any(|index| found.traces[*index].is_some());
    (is_violated || matches!(found.end, End::Panicked { .. })).then_some(found)
}
