//! A run of `check`: a [`Plan`] goes through the [`STAGES`], whose results are the [`Findings`].
//!
//! To add a stage:
//!
//! 1. Give it a file in `stages/`, with its result type and a function `run`.
//! 2. Give that result a field in [`Findings`].
//! 3. Add it to [`Stage`] and to [`STAGES`]. The compiler then asks for its call in [`perform`],
//!    its status in `findings.rs`, and its line in `report/stages.rs`.
//!
//! The exit code, the headline and every format then include it.

pub(crate) mod accept;
pub(crate) mod deliveries;
pub(crate) mod exploring;
pub(crate) mod findings;
pub(crate) mod gaps;
pub(crate) mod plan;
pub(crate) mod rows;
pub(crate) mod stages;

use crate::progress::labelled;
use holdfast_cluster::Tier;
use holdfast_scenarios::workloads::Depth;

use crate::catalog::is_own;
use crate::designs::Designs;
use crate::error::Failure;
use crate::explore::interrupt;
use findings::Findings;
use plan::{Options, Plan};
use stages::scenarios::{Part, Scenarios};
use stages::{
    backlogs, follow_up, generated, random, single_replica, stateright, theorems, vectors,
    workloads,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// Is the behaviour the same as in the recorded test vectors?
    Vectors,
    /// Do the scenarios behind the table of designs have their claimed verdicts?
    Table,
    /// Does one replica take only the right steps, whatever its peers send?
    SingleReplica,
    /// Are the guarantees kept in long runs that no scenario has foreseen?
    RandomRuns,
    /// Are the answers right when thousands of requests pile up, with the nodes' real sizes?
    /// They run for an edited protocol, or for all in the thorough tier.
    Backlogs,
    /// Do the table's designs keep their guarantees, whichever few requests clients send?
    Workloads,
    /// The same with one more request, for the protocols that have changed.
    LongerWorkloads,
    /// Do the handwritten scenarios with few states have their claimed verdicts?
    CheapScenarios,
    /// Does the prover still prove the theorems?
    Theorems,
    /// The other handwritten scenarios.
    SlowScenarios,
    /// Are the guarantees kept for each pair of features?
    Generated,
    /// Searches again where a result is in question, and lists messages that no stage has
    /// delivered.
    FollowUp,
    /// Does Stateright's own checker find the same verdicts?
    Stateright,
}

/// The stages with their names, in the order of a run. Those that find most in a second come first,
/// and the last two use the results of the others.
pub(crate) const STAGES: [(Stage, &str); 13] = [
    (Stage::Vectors, "Test vectors"),
    (Stage::Table, "Table of designs"),
    (Stage::SingleReplica, "Single-replica check"),
    (Stage::RandomRuns, "Random runs"),
    (Stage::Backlogs, "Backlogs"),
    (Stage::CheapScenarios, "Cheap scenarios"),
    (Stage::Workloads, "Small workloads"),
    (Stage::Theorems, "Theorems"),
    (Stage::SlowScenarios, "Slow scenarios"),
    (Stage::Generated, "Generated scenarios"),
    (Stage::LongerWorkloads, "Longer workloads"),
    (Stage::FollowUp, "Follow-up"),
    (Stage::Stateright, "Stateright"),
];

impl Stage {
    /// Whether it explores handwritten scenarios, which reports list together.
    pub(crate) const fn explores_scenarios(self) -> bool {
        matches!(self, Self::Table | Self::CheapScenarios | Self::SlowScenarios)
    }
}

/// Runs all stages, and calls `ended` after each.
pub(crate) fn run<'a>(
    plan: &Plan<'a>,
    ended: &dyn Fn(Stage, &Findings<'_>),
) -> Result<Findings<'a>, Failure> {
    let (mut findings, mut scenarios) = (Findings::before(plan), Scenarios::new(plan));
    findings.parts = scenarios.parts();
    for (stage, name) in STAGES {
        if !is_skipped(stage, plan, &findings) {
            labelled(name, || perform(stage, plan, &mut scenarios, &mut findings))?;
            ended(stage, &findings);
        }
    }
    findings.has_stopped = has_to_stop(plan, &findings);
    findings.is_interrupted = interrupt::is_raised();
    findings.explosions = scenarios.counts.explosions(&findings.scenarios);
    findings.fallbacks.extend(findings.scenarios.iter().filter_map(stages::too_large::of_guided));
    scenarios.finish(&mut findings.scenarios);
    findings.counts = scenarios.counts;
    Ok(findings)
}

/// The rule for stopping: after Ctrl-C, and with `--fail-fast` after any violated check.
fn has_to_stop(plan: &Plan<'_>, findings: &Findings<'_>) -> bool {
    interrupt::is_raised() || plan.options.fail_fast && findings.has_violation()
}

/// A run that stops at a wrong step still takes that protocol's random runs and workloads, which
/// show whether the step harms clients.
fn is_skipped(stage: Stage, plan: &Plan<'_>, findings: &Findings<'_>) -> bool {
    let seeks_harm = matches!(stage, Stage::RandomRuns | Stage::Workloads | Stage::LongerWorkloads);
    has_to_stop(plan, findings) && !(seeks_harm && findings.suspected_protocol().is_some())
}

fn perform<'a>(
    stage: Stage,
    plan: &Plan<'a>,
    scenarios: &mut Scenarios<'_, 'a>,
    findings: &mut Findings<'a>,
) -> Result<(), Failure> {
    let only = findings.suspected_protocol().filter(|_| has_to_stop(plan, findings));
    let mut explore = |part| scenarios.run(part, &mut findings.scenarios);
    match stage {
        Stage::Vectors => findings.vectors = vectors::run(plan)?,
        Stage::Table => {
            explore(Part::Table);
            if is_own() && plan.options.filter.is_none() {
                let designs = Designs::searched(plan.whole(), &plan.options.limits, &mut ())?;
                findings.own_designs = Some(designs).filter(|it| !it.0.is_empty());
            }
        }
        Stage::SingleReplica => findings.single_replica = single_replica::run(plan),
        Stage::RandomRuns => findings.random = random::run(plan, only),
        Stage::Workloads => {
            for (tier, depth) in [(Tier::Quick, Depth::Usual), (Tier::Thorough, Depth::Thorough)] {
                findings.workloads.extend(workloads::run(plan, &plan.tabled(tier, only), depth)?);
            }
        }
        Stage::LongerWorkloads => {
            let mut changed = plan.tabled(Tier::Quick, only);
            changed.retain(|it| findings.is_in_question(it.name, plan.is_remapped(it.name)));
            findings.longer_workloads = workloads::run(plan, &changed, Depth::Deeper)?;
        }
        Stage::Backlogs => findings.backlogs = backlogs::run(plan),
        Stage::CheapScenarios => explore(Part::Cheap),
        Stage::Theorems => theorems::run(plan, &mut findings.theorems),
        Stage::SlowScenarios => explore(Part::Slow),
        Stage::Generated => findings.generated = generated::run(plan),
        Stage::FollowUp => follow_up::run(plan, scenarios, findings),
        Stage::Stateright => {
            let Options { confirms_all, limits, .. } = &plan.options;
            findings.stateright = stateright::run(&findings.scenarios, *confirms_all, limits);
        }
    }
    Ok(())
}
