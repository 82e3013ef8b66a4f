//! Explores scenarios with the limits and options of a run.

use std::sync::LazyLock;
use std::time::Duration;

use holdfast_cluster::traffic::Traffic;
use holdfast_cluster::{Tier, Verdict};

use crate::catalog::{AnyScenario, is_own};
use crate::explore::{Reductions, Resources, Storage, interrupt};
use crate::outcome::Outcome;
use crate::outcome::differences::has_violation;
use crate::resources::Limits;
use crate::run::deliveries::Deliveries;
use crate::run::gaps::Deliverer;
use crate::schedule::{self, Allowance, Caller, Observer, Schedule};
use crate::verdict::{Judgement, Kind, Status};

/// The scenarios that are explored again with every message get 15 seconds in total, or 5 after the
/// first violation. `--time` replaces that with a limit for each.
const RELAXED: Allowance =
    Allowance::Shared { time: Duration::from_secs(15), once_violated: Duration::from_secs(5) };

/// The time for all quick scenarios that have exploded. `--time` replaces it with a limit for each.
const EXPLODED: Duration = Duration::from_secs(30);

/// How `check run` explores scenarios.
#[derive(Clone)]
pub(crate) struct Exploring<'a> {
    pub(crate) limits: &'a Limits,
    /// Whether the run ends at the first panic or violated check.
    pub(crate) fail_fast: bool,
    /// Whether a failure goes to standard error at once.
    pub(crate) reports_progressively: bool,
    /// Whether the guided search takes turns with a large search.
    pub(crate) is_guided: bool,
    /// Whether a search ends once traces have confirmed all its claims.
    pub(crate) ends_early: bool,
    pub(crate) storage: Storage,
    pub(crate) deliveries: &'a Deliveries,
}

/// The scenarios of one call, as the scheduler asks about them.
struct Batch<'a> {
    entries: &'a [&'a AnyScenario],
    deliveries: &'a Deliveries,
    is_guided: bool,
}

impl Caller for Batch<'_> {
    fn is_failure(&self, job: usize, judgement: &Judgement) -> bool {
        has_violation(self.entries[job], judgement)
    }

    fn decisive(&self, job: usize) -> Vec<usize> {
        let entry = self.entries[job];
        let is_excluded = |at: &usize| {
            entry.claims[*at].1 == Verdict::Unreachable || entry.guaranteed().contains(at)
        };
        (0..entry.claims.len()).filter(is_excluded).collect()
    }

    fn guided(&self, job: usize) -> Vec<usize> {
        if self.is_guided { self.entries[job].guaranteed() } else { Vec::new() }
    }

    fn reductions(&self) -> Reductions {
        Reductions::USUAL
    }

    fn traffic(&self, job: usize) -> Option<&Traffic> {
        // Only the quick tier counts, so that the result is the same with any other tier beside it.
        let entry = Some(self.entries[job]).filter(|it| it.tier == Tier::Quick)?;
        self.deliveries.traffic(entry.protocol, Deliverer::Scenarios)
    }
}

impl<'l> Exploring<'l> {
    /// Explores every state within `limits`, and neither announces nor records anything.
    pub(crate) fn plain(limits: &'l Limits) -> Self {
        static UNRECORDED: LazyLock<Deliveries> = LazyLock::new(Deliveries::default);
        Self {
            limits,
            fail_fast: false,
            reports_progressively: false,
            is_guided: false,
            ends_early: false,
            storage: Storage::PLAIN,
            deliveries: &UNRECORDED,
        }
    }

    pub(crate) fn explore<'a>(
        &self,
        entries: &[&'a AnyScenario],
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        self.run(entries, &|it| Allowance::Own(self.limits.time(it.tier)), observer)
    }

    /// Explores scenarios that have exploded. The quick ones share their time, so that the run ends
    /// however many there are.
    pub(crate) fn explore_exploded<'a>(
        &self,
        entries: &[&'a AnyScenario],
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        let time = |entry: &AnyScenario| match (self.limits.time, entry.tier) {
            (None, Tier::Quick) => Allowance::Shared { time: EXPLODED, once_violated: EXPLODED },
            (_, tier) => Allowance::Own(self.limits.time(tier)),
        };
        self.run(entries, &time, observer)
    }

    fn run<'a>(
        &self,
        entries: &[&'a AnyScenario],
        time: &(dyn Fn(&AnyScenario) -> Allowance + Sync),
        observer: &mut dyn Observer,
    ) -> Vec<Outcome<'a>> {
        let resources = self.limits.resources(entries.iter().map(|it| it.tier), self.fail_fast);
        let resources = Resources { storage: self.storage.clone(), ..resources };
        let batch = Batch { entries, deliveries: self.deliveries, is_guided: self.is_guided };
        let schedule = Schedule { resources, time, ends_early: self.ends_early };
        outcomes(entries, schedule::run(entries, schedule, &batch, observer))
    }

    /// Looks for violations that a wrong `is_obsolete` has hidden: the scenarios among `explored`
    /// that dropped a message with an effect are explored again with all messages, smallest first.
    /// Returns those that do not pass then.
    pub(crate) fn explore_relaxed<'a>(
        &self,
        explored: impl Iterator<Item = &'a Outcome<'a>>,
    ) -> Vec<Outcome<'static>> {
        let has_dropped = |it: &&Outcome<'_>| {
            it.judgement
                .judged
                .iter()
                .any(|it| it.statement.kind == Kind::Foundation && it.is_wrong())
        };
        let mut misled: Vec<_> = explored.filter(has_dropped).collect();
        misled.sort_by_key(|it| it.judgement.exploration.states);
        // The leak is bounded, because the process ends after its report.
        let relaxed = Vec::leak(misled.iter().filter_map(|it| it.entry.relaxed()).collect());
        let entries: Vec<&AnyScenario> = relaxed.iter().collect();
        let time = &|_: &AnyScenario| self.limits.time.map_or(RELAXED, Allowance::Own);
        let Self { limits, fail_fast, ends_early, .. } = *self;
        let exploring = Self { fail_fast, ends_early, ..Self::plain(limits) };
        let mut outcomes = exploring.run(&entries, time, &mut ());
        outcomes.retain(|it| it.judgement.status() != Status::Fine);
        outcomes
    }

    /// Whether Ctrl-C or `--fail-fast` ends the run after these outcomes.
    pub(crate) fn is_over<'a>(&self, outcomes: impl IntoIterator<Item = &'a Outcome<'a>>) -> bool {
        interrupt::is_raised()
            || self.fail_fast
                && outcomes.into_iter().any(|it| has_violation(it.entry, &it.judgement))
    }
}

pub(crate) fn outcomes<'a>(
    entries: &[&'a AnyScenario],
    judgements: Vec<Judgement>,
) -> Vec<Outcome<'a>> {
    entries.iter().zip(judgements).map(|(entry, judgement)| Outcome { entry, judgement }).collect()
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::overclaimed;
    use crate::explore::Cause;

    #[test]
    fn fail_fast_stops_inside_a_scenario() {
        let (entry, limits) = (overclaimed(), Limits::default());
        let [whole, stopped] = [false, true].map(|fail_fast| {
            let exploring = Exploring { fail_fast, ..Exploring::plain(&limits) };
            exploring.explore(&[&entry], &mut ()).remove(0).judgement
        });
        assert_eq!(
            (stopped.status(), stopped.truncated()),
            (Status::Differs, Some(Cause::Failure))
        );
        assert!(stopped.exploration.states < whole.exploration.states);
    }
}

/// Explores scenarios within `limits`. With `fail_fast`, it stops at the first difference from a
/// claim.
pub fn explore<'a>(
    entries: Vec<&'a AnyScenario>,
    limits: &Limits,
    fail_fast: bool,
) -> Vec<Outcome<'a>> {
    observed(&entries, limits, fail_fast, &mut ())
}

/// Like [`explore`], for an `observer` that follows the searches and may stop them.
pub(crate) fn observed<'a>(
    entries: &[&'a AnyScenario],
    limits: &Limits,
    fail_fast: bool,
    observer: &mut dyn Observer,
) -> Vec<Outcome<'a>> {
    let resources = limits.resources(entries.iter().map(|entry| entry.tier), fail_fast);
    let time = &|it: &AnyScenario| Allowance::Own(limits.time(it.tier));
    let schedule = Schedule { resources, time, ends_early: is_own() };
    outcomes(entries, schedule::run(entries, schedule, &(), observer))
}
