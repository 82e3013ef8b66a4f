//! Collects all results of one `check run`. The exit code and the headline are computed here, so
//! that all output formats agree on them.

use super::differences::{Difference, Gravity, differences};
use super::fallback::Fallback;
use super::gaps::Gap;
use super::locate::Locate;
use super::random::Tried;
use super::single_replica::Isolated;
use super::theorems::Attempt;
use super::vanished::Vanished;
use super::vectors::BehaviourDiff;
use super::{Outcome, Surveyed, status};
use crate::catalog::is_own;
use crate::designs::Designs;
use crate::partition::Partition;
use crate::units::thousands;
use crate::verdict::Status;

const HARM: &str = "a guarantee or a proof is broken, or a handler panics";

/// The results of a run.
#[derive(Debug, Default)]
pub(crate) struct Results<'a> {
    pub(crate) vectors: Vec<BehaviourDiff>,
    pub(crate) scenarios: Vec<Outcome<'a>>,
    pub(crate) isolated: Vec<Isolated>,
    pub(crate) random: Vec<Tried>,
    pub(crate) surveys: Vec<Surveyed>,
    /// The scenarios that were explored again without dropping obsolete messages, and that did not
    /// pass then.
    pub(crate) relaxed: Vec<Outcome<'a>>,
    /// What was covered of the scenarios that are too large to finish.
    pub(crate) fallbacks: Vec<Fallback<'a>>,
    /// The known counterexamples that have disappeared, with what larger bounds show.
    pub(crate) vanished: Vec<Vanished>,
    pub(crate) theorems: Vec<Attempt>,
    /// The theorems of a user's protocol that have no refinement mapping.
    pub(crate) untied: Vec<&'static str>,
    pub(crate) gaps: Vec<Gap>,
    /// The entries of `NEVER_DELIVERED` of the families in the run, each after the name of its
    /// family.
    pub(crate) excused: Vec<String>,
    /// Whether `--fail-fast` or Ctrl-C has ended the run, so that scenarios may be missing here.
    pub(crate) has_stopped: bool,
    /// Whether Ctrl-C has ended the run before some stage began.
    pub(crate) is_cut_short: bool,
    /// A sentence for each scenario with many more states than before.
    pub(crate) explosions: Vec<String>,
    /// The part of the run that was explored, unless all of it was.
    pub(crate) partition: Option<Partition>,
}

impl<'a> Results<'a> {
    /// The results of these scenarios alone.
    pub(crate) fn of(scenarios: &[Outcome<'a>]) -> Self {
        Self { scenarios: scenarios.to_vec(), ..Self::default() }
    }

    /// The handwritten scenarios, followed by the single-replica, random, generated and relaxed
    /// ones that did not pass.
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = &Outcome<'a>> {
        let isolated = self.isolated.iter().flat_map(|it| &it.failed);
        let generated = self.surveys.iter().flat_map(|it| &it.failed);
        let random = self.random.iter().flat_map(|it| &it.failed);
        self.scenarios.iter().chain(isolated).chain(random).chain(generated).chain(&self.relaxed)
    }

    /// The worst status of all results.
    pub(crate) fn status(&self) -> Status {
        let statuses = [
            status(&self.scenarios),
            status(&self.relaxed),
            if self.gaps.is_empty() { Status::Fine } else { Status::Differs },
            if self.is_cut_short { Status::Truncated } else { Status::Fine },
        ];
        let statuses = statuses.into_iter().chain(self.isolated.iter().map(Isolated::status));
        let statuses = statuses.chain(self.random.iter().map(Tried::status));
        let statuses = statuses.chain(self.surveys.iter().map(Surveyed::status));
        let statuses = statuses.chain(self.vectors.iter().map(BehaviourDiff::status));
        statuses.chain(self.theorems.iter().map(Attempt::status)).max().unwrap_or(Status::Fine)
    }

    /// The differences of all scenarios: the most serious first, and of these the one with the
    /// shortest trace.
    pub(crate) fn differences(&self) -> Vec<Difference<'_>> {
        differences(self.outcomes())
    }

    /// The table of designs, if the run has all its cells. After any failure, the theorems may say
    /// nothing about the code.
    pub(super) fn designs(&self) -> Option<Designs> {
        let designs =
            Designs::of(&Vec::from_iter(self.scenarios.iter().map(|it| it.entry)), &|theorem| {
                self.theorems
                    .iter()
                    .any(|it| it.theorem.name == theorem.name && it.status() == Status::Fine)
            });
        designs.filter(|_| self.status() == Status::Fine)
    }

    pub(crate) fn refuted(&self) -> impl Iterator<Item = &Attempt> {
        self.theorems.iter().filter(|it| it.status() == Status::Differs)
    }

    /// Sentences about what was never exercised, and where to add it.
    pub(crate) fn unexercised(&self, locator: &dyn Locate) -> Vec<String> {
        let gaps = self.gaps.iter().map(|gap| gap.explained(locator));
        gaps.chain(self.surveys.iter().filter_map(Surveyed::never_acting)).collect()
    }

    /// The behaviour diffs that are not accepted, as sentences.
    pub(crate) fn changed_behaviour(&self) -> Vec<String> {
        let open = self.vectors.iter().filter(|it| it.gravity().is_some());
        open.flat_map(|diff| {
            diff.sentences().into_iter().map(|it| format!("{}: {it}", diff.family))
        })
        .collect()
    }

    /// Whether any stage has found a panic, a broken guarantee or a broken proof.
    pub(crate) fn has_harm(&self) -> bool {
        self.gravities(&self.differences()).iter().any(|it| it.is_harm())
    }

    /// Why `--accept` must write nothing at all, if it must. Naming a scenario declares that its
    /// own violations are intended.
    pub(crate) fn why_nothing_is_acceptable(&self, named: &[String]) -> Option<&'static str> {
        let is_named = |scenario: &str| named.iter().any(|it| it == scenario);
        let mut differences = self.differences();
        differences.retain(|it| it.gravity == Gravity::Panic || !is_named(it.entry.name));
        if self.gravities(&differences).iter().any(|it| it.is_harm()) {
            Some(HARM)
        } else if self.vanished.iter().any(|it| it.is_only_hidden() && is_named(it.scenario)) {
            Some("the scenario may only hide the counterexample that has disappeared")
        } else if self.has_stopped && !named.is_empty() && !self.has_harm() {
            Some("the run was interrupted")
        } else {
            None
        }
    }

    /// Why `--accept` must leave the test vectors as they are, if it must.
    pub(crate) fn why_behaviour_is_unacceptable(&self) -> Option<&'static str> {
        if self.has_harm() {
            Some(HARM)
        } else if self.differences().iter().any(|it| it.gravity.is_violation()) {
            Some("a hand-written check still disagrees with the code")
        } else if self.scenarios.is_empty() || !self.is_complete() {
            Some(
                "the run has not decided all quick scenarios and theorems, so a guarantee may be broken",
            )
        } else {
            None
        }
    }

    /// Sentences about all that is not as claimed, except the verdicts of scenarios.
    pub(crate) fn other_findings(&self, locator: &dyn Locate) -> Vec<String> {
        let open = self.theorems.iter().filter(|it| it.status() != Status::Fine).map(|it| {
            format!(
                "The theorem {} is {}. {}",
                it.theorem.name,
                it.verdict(),
                it.reasons(locator).join(" ")
            )
        });
        open.chain(self.changed_behaviour())
            .chain(self.unexercised(locator))
            .chain(self.vanished.iter().map(Vanished::to_string))
            .chain(self.surveys.iter().filter_map(Surveyed::lost))
            .collect()
    }

    /// The gravities that occur among `differences` and the other results, the most serious first.
    pub(crate) fn gravities(&self, differences: &[Difference<'_>]) -> Vec<Gravity> {
        let mut all: Vec<_> = differences.iter().map(|it| it.gravity).collect();
        all.extend(self.refuted().map(|_| Gravity::Proof));
        all.extend(self.unexercised(&()).iter().map(|_| Gravity::Unexercised));
        all.extend(self.surveys.iter().filter_map(Surveyed::lost).map(|_| Gravity::Gone));
        all.extend(self.vectors.iter().filter_map(BehaviourDiff::gravity));
        all.sort();
        all.dedup();
        all
    }

    /// Whether the checks that connect the theorems with the code have all passed.
    pub(crate) fn is_refinement_checked(&self) -> bool {
        self.outcomes().all(|it| it.judgement.status() != Status::Truncated)
            && self.differences().iter().all(|it| !it.gravity.is_violation())
    }

    /// Whether every search that could have found harm has run to its end.
    pub(crate) fn is_complete(&self) -> bool {
        !self.has_stopped
            && self.outcomes().all(|it| it.judgement.truncated().is_none())
            && self.theorems.iter().all(|it| it.status() != Status::Truncated)
    }

    /// The first line of a report, unless everything is as claimed.
    pub(crate) fn headline(&self) -> Option<String> {
        let Some(&gravity) = self.gravities(&self.differences()).first() else {
            let open =
                "Not decided: a search or a proof ended early. Nothing was found broken so far.";
            return (self.status() != Status::Fine).then(|| open.to_owned());
        };
        let changed = "Behaviour changed, and no guarantee was found broken.";
        let mut headline = match gravity {
            Gravity::Panic | Gravity::Guarantee => {
                return Some(format!("✗ {}.", gravity.heading()));
            }
            Gravity::Proof | Gravity::Unexercised => format!("✗ {}.", gravity.heading()),
            Gravity::Behaviour => changed.to_owned(),
            Gravity::Gone | Gravity::Length => format!("{changed} {}.", gravity.heading()),
        };
        // The run of a user's protocol ends at the step outside the proof, and so says nothing
        // about its harm.
        let family = self.differences().first().map(|it| it.entry.family).filter(|_| !is_own());
        let tried =
            self.random.iter().find(|it| gravity == Gravity::Proof && Some(it.family) == family);
        headline.extend(tried.map(|it| {
            format!(
                " No guarantee was found broken in {} random runs.",
                thousands(it.runs - it.undecided)
            )
        }));
        // Only whole clusters can show that a guarantee is broken.
        if self.scenarios.is_empty() && self.surveys.is_empty() {
            headline += " No whole cluster was searched exhaustively.";
        } else if !self.is_complete() {
            headline += " Some searches ended early.";
        }
        Some(headline)
    }
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use holdfast_cluster::Verdict;

    use super::*;
    use crate::catalog::{families, find};
    use crate::explore::{Sought, Supervisor};
    use crate::report::vanished::Beyond;

    #[test]
    fn a_broken_guarantee_prevents_accepting_unless_its_scenario_is_named() {
        let mut entry = find(&families(), "asynchronous-failover").expect("a scenario").clone();
        entry
            .claims
            .iter_mut()
            .filter(|it| it.0.kind.is_safety())
            .for_each(|it| it.1 = Verdict::Holds);
        let ticket = Supervisor::new(u64::MAX).watch(std::time::Duration::MAX);
        let judgement = entry.judgement(entry.cluster.explore(&Sought::Everything, 1, &ticket));
        let results = Results::of(&[Outcome { entry: &entry, judgement }]);
        assert_eq!(results.why_nothing_is_acceptable(&[]), Some(HARM));
        assert_eq!(results.why_nothing_is_acceptable(&["another".to_owned()]), Some(HARM));
        assert_eq!(results.why_nothing_is_acceptable(&[entry.name.to_owned()]), None);
    }

    #[test]
    fn a_counterexample_that_returns_with_larger_bounds_is_not_accepted_as_gone() {
        let refusal = |beyond| {
            let vanished = vec![Vanished { scenario: "stale", property: "safe", beyond }];
            Results { vanished, ..Results::default() }
                .why_nothing_is_acceptable(&["stale".to_owned()])
        };
        assert!(refusal(Beyond::Violated(".with_repeats(1)".to_owned())).is_some());
        assert!(refusal(Beyond::NeverQuiescent).is_some());
        assert!(refusal(Beyond::NotFound { tried: 2, finished: 2 }).is_none());
    }
}
