//! The results of all stages. The exit code, the headline and what `--accept` may write follow from
//! them alone, so that all formats agree.

use std::collections::BTreeMap;

use super::gaps::Gap;
use super::plan::Plan;
use super::stages::backlogs::BacklogResult;
use super::stages::counts::Counts;
use super::stages::generated::GeneratedResult;
use super::stages::random::RandomResult;
use super::stages::scenarios::Part;
use super::stages::single_replica::SingleReplicaResult;
use super::stages::stateright::StaterightResult;
use super::stages::theorems::{self, TheoremResult};
use super::stages::too_large::Fallback;
use super::stages::vanished::Vanished;
use super::stages::vectors::BehaviourDiff;
use super::stages::workloads::WorkloadResult;
use super::{STAGES, Stage};
use crate::designs::Designs;
use crate::outcome::differences::{Difference, Gravity, differences};
use crate::outcome::locate::Locate;
use crate::outcome::{Outcome, status};
use crate::partition::Partition;
use crate::verdict::Status;

const HARM: &str = "a check is violated, or a handler panics";

/// The results of a run.
#[derive(Clone, Default)]
pub(crate) struct Findings<'a> {
    pub(crate) vectors: Vec<BehaviourDiff>,
    pub(crate) scenarios: Vec<Outcome<'a>>,
    /// The table of a user's designs, which have no claims.
    pub(crate) own_designs: Option<Designs>,
    /// The stage of each handwritten scenario, by its name.
    pub(crate) parts: BTreeMap<&'static str, Part>,
    /// The recorded numbers of states, and those that this run has seen.
    pub(crate) counts: Counts,
    pub(crate) single_replica: Vec<SingleReplicaResult>,
    pub(crate) random: Vec<RandomResult>,
    pub(crate) backlogs: Vec<BacklogResult>,
    pub(crate) workloads: Vec<WorkloadResult>,
    pub(crate) longer_workloads: Vec<WorkloadResult>,
    pub(crate) generated: Vec<GeneratedResult>,
    /// The scenarios that were explored again without dropping obsolete messages, and that did not
    /// pass then.
    pub(crate) relaxed: Vec<Outcome<'a>>,
    /// What was covered of the scenarios that are too large to finish.
    pub(crate) fallbacks: Vec<Fallback<'a>>,
    /// The known counterexamples that have disappeared, with what larger bounds show.
    pub(crate) vanished: Vec<Vanished>,
    pub(crate) theorems: Vec<TheoremResult>,
    pub(crate) stateright: Vec<StaterightResult>,
    pub(crate) gaps: Vec<Gap>,
    /// The entries of `NEVER_DELIVERED` of the protocols in the run, each after the name of its
    /// protocol.
    pub(crate) excused: Vec<String>,
    /// Whether `--fail-fast` or Ctrl-C has ended the run.
    pub(crate) has_stopped: bool,
    /// Whether Ctrl-C has ended the run.
    pub(crate) is_interrupted: bool,
    /// A sentence for each scenario with many more states than before.
    pub(crate) explosions: Vec<String>,
    /// The part of the run that was explored, unless all of it was.
    pub(crate) partition: Option<Partition>,
}

impl<'a> Findings<'a> {
    pub(super) fn before(plan: &Plan<'_>) -> Self {
        Self {
            theorems: theorems::relied_on(plan),
            partition: plan.options.partition,
            ..Self::default()
        }
    }

    /// The results of these scenarios alone.
    pub(crate) fn of(scenarios: &[Outcome<'a>]) -> Self {
        Self { scenarios: scenarios.to_vec(), ..Self::default() }
    }

    /// The handwritten scenarios, followed by those of the other stages that did not pass.
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = &Outcome<'a>> {
        let single = self.single_replica.iter().flat_map(|it| &it.failed);
        let generated = self.generated.iter().flat_map(|it| &it.failed);
        let random = self.random.iter().flat_map(|it| &it.failed);
        let workloads =
            self.workloads.iter().chain(&self.longer_workloads).flat_map(|it| &it.failed);
        let others = single.chain(random).chain(workloads).chain(generated);
        self.scenarios.iter().chain(others).chain(&self.relaxed)
    }

    /// The handwritten scenarios of one stage.
    pub(crate) fn part(&self, part: Part) -> impl Iterator<Item = &Outcome<'a>> {
        self.scenarios
            .iter()
            .filter(move |it| *self.parts.get(it.entry.name).unwrap_or(&Part::Cheap) == part)
    }

    /// The worst status of a `stage`, unless it has no results.
    pub(crate) fn status_of(&self, stage: Stage) -> Option<Status> {
        let of_part = |part| self.part(part).map(|it| it.judgement.status()).max();
        match stage {
            Stage::Vectors => self.vectors.iter().map(BehaviourDiff::status).max(),
            Stage::Table => {
                of_part(Part::Table).max(self.own_designs.as_ref().and_then(Designs::status))
            }
            Stage::SingleReplica => {
                self.single_replica.iter().map(SingleReplicaResult::status).max()
            }
            Stage::RandomRuns => self.random.iter().map(RandomResult::status).max(),
            Stage::Backlogs => self.backlogs.iter().map(BacklogResult::status).max(),
            Stage::Workloads => self.workloads.iter().map(WorkloadResult::status).max(),
            Stage::LongerWorkloads => {
                self.longer_workloads.iter().map(WorkloadResult::status).max()
            }
            Stage::CheapScenarios => of_part(Part::Cheap),
            Stage::Theorems => self.theorems.iter().map(TheoremResult::status).max(),
            Stage::SlowScenarios => of_part(Part::Slow),
            Stage::Generated => self.generated.iter().map(GeneratedResult::status).max(),
            Stage::FollowUp => {
                let relaxed = self.relaxed.first().map(|_| status(&self.relaxed));
                relaxed.max(self.gaps.first().map(|_| Status::Differs))
            }
            Stage::Stateright => self.stateright.iter().map(StaterightResult::status).max(),
        }
    }

    /// The worst status of all stages, which gives the exit code.
    pub(crate) fn status(&self) -> Status {
        let least = if self.is_interrupted { Status::Truncated } else { Status::Fine };
        STAGES.iter().filter_map(|(stage, _)| self.status_of(*stage)).fold(least, Status::max)
    }

    /// The differences of all scenarios: the most serious first, and of these the one with the
    /// shortest trace.
    pub(crate) fn differences(&self) -> Vec<Difference<'_>> {
        differences(self.outcomes())
    }

    /// The rows of the table of designs whose cells the run has. After any failure, the theorems
    /// may say nothing about the code.
    pub(crate) fn designs(&self) -> Option<Designs> {
        let designs =
            Designs::of(&Vec::from_iter(self.scenarios.iter().map(|it| it.entry)), &|theorem| {
                self.theorems
                    .iter()
                    .any(|it| it.theorem.name == theorem.name && it.status() == Status::Fine)
            });
        // A user's table says itself which of its cells are not decided.
        let own = self.own_designs.clone().filter(|_| !self.has_violation());
        designs.filter(|_| self.status() == Status::Fine).or(own)
    }

    pub(crate) fn refuted(&self) -> impl Iterator<Item = &TheoremResult> {
        self.theorems.iter().filter(|it| it.status() == Status::Differs)
    }

    /// Sentences about what was never exercised, and where to add it.
    pub(crate) fn unexercised(&self, locator: &dyn Locate) -> Vec<String> {
        let gaps = self.gaps.iter().map(|gap| gap.explained(locator));
        gaps.chain(self.generated.iter().filter_map(|it| it.never_acting(locator))).collect()
    }

    /// The behaviour diffs that are not accepted, as sentences.
    pub(crate) fn changed_behaviour(&self) -> Vec<String> {
        let open = self.vectors.iter().filter(|it| it.gravity().is_some());
        open.flat_map(|diff| {
            diff.sentences().into_iter().map(|it| format!("{}: {it}", diff.protocol))
        })
        .collect()
    }

    /// Whether any stage has found a panic, a broken guarantee or a broken proof.
    pub(crate) fn has_harm(&self) -> bool {
        self.gravities(&self.differences()).iter().any(|it| it.is_harm())
    }

    /// Whether any check is violated, or a handler panics.
    pub(crate) fn has_violation(&self) -> bool {
        self.gravities(&self.differences()).iter().any(|it| it.is_violation())
    }

    /// The protocol with the most serious violation, if that is not known to harm clients.
    pub(super) fn suspected_protocol(&self) -> Option<&'static str> {
        let gravest = *self.differences().first()?;
        matches!(gravest.gravity, Gravity::Proof | Gravity::Check).then_some(gravest.entry.protocol)
    }

    /// Whether `protocol` behaves differently than recorded, takes a step that a check rejects or
    /// `is_remapped`, while no client is known to be harmed.
    pub(super) fn is_in_question(&self, protocol: &str, is_remapped: bool) -> bool {
        let differences = self.differences();
        let is_rejected =
            |it: &Difference<'_>| it.entry.protocol == protocol && it.gravity.is_violation();
        let has_changed = self.vectors.iter().any(|it| it.protocol == protocol && !it.is_empty());
        (is_remapped || has_changed || differences.iter().any(is_rejected))
            && self.gravities(&differences).first().is_none_or(|it| *it >= Gravity::Proof)
    }

    /// Whether each protocol with a step that its proof rejects has passed all workloads that it
    /// has faced, the longer ones too.
    pub(crate) fn is_harmless_so_far(&self) -> bool {
        let has_passed = |protocol| {
            self.longer_workloads.iter().any(|it| it.protocol == protocol && it.passed > 0)
        };
        let mut rejected = self.differences();
        rejected.retain(|it| it.gravity == Gravity::Proof);
        [Stage::Workloads, Stage::LongerWorkloads]
            .iter()
            .all(|it| self.status_of(*it) == Some(Status::Fine))
            && rejected.iter().all(|it| has_passed(it.entry.protocol))
            && self.refuted().next().is_none()
            && self.partition.is_none()
            && !self.is_interrupted
    }

    pub(crate) fn disagreements(&self) -> impl Iterator<Item = String> {
        self.stateright.iter().flat_map(|it| &it.disagreements).cloned()
    }

    /// The theorems that have no refinement mapping, as a sentence.
    pub(crate) fn untied(&self) -> Option<String> {
        theorems::not_tied(self.theorems.iter().filter(|it| it.is_untied).map(|it| it.theorem.name))
    }

    /// Why `--accept` must write nothing at all, if it must. Naming a scenario declares that its
    /// own violations are intended.
    pub(crate) fn why_nothing_is_acceptable(&self, named: &[String]) -> Option<&'static str> {
        let is_named = |scenario: &str| named.iter().any(|it| it == scenario);
        let mut differences = self.differences();
        differences.retain(|it| it.gravity == Gravity::Panic || !is_named(it.entry.name));
        if self.gravities(&differences).iter().any(|it| it.is_violation()) {
            Some(HARM)
        } else if self.vanished.iter().any(|it| it.is_only_hidden() && is_named(it.scenario)) {
            Some("the scenario may only hide the counterexample that has disappeared")
        } else if self.has_stopped && !named.is_empty() && !self.has_violation() {
            Some("the run was interrupted")
        } else {
            None
        }
    }

    /// Why `--accept` must leave the test vectors as they are, if it must.
    pub(crate) fn why_behaviour_is_unacceptable(&self) -> Option<&'static str> {
        if self.has_violation() {
            Some(HARM)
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
        open.chain(self.backlogs.iter().filter_map(|it| it.sentences().into_iter().next()))
            .chain(self.disagreements())
            .chain(self.changed_behaviour())
            .chain(self.unexercised(locator))
            .chain(self.vanished.iter().map(Vanished::to_string))
            .chain(self.generated.iter().filter_map(GeneratedResult::lost))
            .collect()
    }

    /// The gravities that occur among `differences` and the other results, the most serious first.
    pub(crate) fn gravities(&self, differences: &[Difference<'_>]) -> Vec<Gravity> {
        let mut all: Vec<_> = differences.iter().map(|it| it.gravity).collect();
        all.extend(self.refuted().map(|_| Gravity::Proof));
        all.extend(self.unexercised(&()).iter().map(|_| Gravity::Unexercised));
        all.extend(
            self.generated.iter().filter_map(GeneratedResult::lost).map(|_| Gravity::Behaviour),
        );
        all.extend(self.disagreements().map(|_| Gravity::Disagreement));
        // A run that is not deterministic may fail without leaving a counterexample.
        all.extend(
            self.random
                .iter()
                .filter(|it| it.failures() > 0 && it.failed.is_empty())
                .map(|_| Gravity::Check),
        );
        all.extend(self.vectors.iter().filter_map(BehaviourDiff::gravity));
        all.extend(self.backlogs.iter().filter_map(BacklogResult::gravity));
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
        let differences = self.differences();
        let Some(&gravity) = self.gravities(&differences).first() else {
            let failed = STAGES.iter().find(|(it, _)| self.status_of(*it) >= Some(Status::Differs));
            let has_open_cell = self.own_designs.iter().any(|it| it.open_cells().next().is_some());
            let why = match has_open_cell {
                true => "a cell of the table has no answer",
                false => "a search or a proof ended early",
            };
            let open = format!("Not decided: {why}. Nothing was found broken so far.");
            let failed = failed.map(|(_, name)| format!("✗ A stage has failed: {name}."));
            return failed.or((self.status() != Status::Fine).then_some(open));
        };
        if gravity < Gravity::Behaviour {
            let check =
                differences.first().filter(|it| it.gravity == gravity).and_then(Difference::check);
            let theorem = self.refuted().find(|_| gravity == Gravity::Proof);
            let check = check.or(theorem.map(|it| format!("the theorem {}", it.theorem.name)));
            let backlog = self.backlogs.iter().find(|it| it.gravity() == Some(gravity));
            let check = check.or(backlog.map(|it| format!("a backlog run of {}", it.protocol)));
            let bounds = match gravity == Gravity::Proof && self.is_harmless_so_far() {
                true => {
                    " No client gets a wrong answer in the explored workloads, which have up to three \
                     requests, or four with two updates. If the change is right, the proof needs an edit."
                }
                false => "",
            };
            return Some(format!(
                "✗ {}{}.{bounds}",
                gravity.heading(),
                check.map(|it| format!(": {it}")).unwrap_or_default()
            ));
        }
        let mut headline = "Behaviour changed, and no guarantee was found broken.".to_owned();
        if gravity == Gravity::Length {
            headline += &format!(" {}.", gravity.heading());
        }
        // Only whole clusters can show that a guarantee is broken.
        if self.scenarios.is_empty() && self.generated.is_empty() {
            headline += " No whole cluster was searched exhaustively.";
        } else if !self.is_complete() {
            headline += " Some searches ended early.";
        }
        Some(headline)
    }
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::overclaimed;
    use crate::run::exploring::explore;
    use crate::run::stages::vanished::Beyond;

    #[test]
    fn a_broken_guarantee_prevents_accepting_unless_its_scenario_is_named() {
        let entry = overclaimed();
        let results = Findings::of(&explore(vec![&entry], &Default::default(), false));
        assert_eq!(results.why_nothing_is_acceptable(&[]), Some(HARM));
        assert_eq!(results.why_nothing_is_acceptable(&["another".to_owned()]), Some(HARM));
        assert_eq!(results.why_nothing_is_acceptable(&[entry.name.to_owned()]), None);
    }

    #[test]
    fn a_counterexample_that_returns_with_larger_bounds_is_not_accepted_as_gone() {
        let refusal = |beyond| {
            let vanished = vec![Vanished { scenario: "stale", property: "safe", beyond }];
            Findings { vanished, ..Findings::default() }
                .why_nothing_is_acceptable(&["stale".to_owned()])
        };
        assert!(refusal(Beyond::Violated(".with_repeats(1)".to_owned())).is_some());
        assert!(refusal(Beyond::NeverQuiescent).is_some());
        assert!(refusal(Beyond::NotFound { tried: 2, finished: 2 }).is_none());
    }
}
