//! Runs the generated scenarios: plans them, explores each one, and shrinks those that violate a
//! guarantee.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use crate::progress::counting;
use holdfast_cluster::{Tier, Verdict};
use holdfast_scenarios::generated::{Coverage, Generated, Plan, SEPARATOR};
use serde::Serialize;

use super::bounded;
use crate::catalog::{AnyProtocol, AnyScenario};
use crate::explore::Storage;
use crate::explore::on_threads;
use crate::outcome::Outcome;
use crate::outcome::locate::Locate;
use crate::partition::Partition;
use crate::run::deliveries::Deliveries;
use crate::run::exploring::Exploring;
use crate::run::plan;
use crate::verdict::Status;

/// The results of the generated scenarios of one protocol and tier.
#[derive(Clone, Debug)]
pub(crate) struct GeneratedResult {
    pub(crate) protocol: &'static str,
    pub(crate) tier: Tier,
    pub(crate) coverage: Coverage,
    pub(crate) scenarios: usize,
    /// The number of scenarios that were explored completely and passed.
    pub(crate) kept: usize,
    pub(crate) states: usize,
    /// The time for planning and searching.
    pub(crate) time: Duration,
    /// For each property, the number of scenarios in which it has to hold.
    pub(crate) claims: BTreeMap<&'static str, usize>,
    /// The scenarios that did not pass.
    pub(crate) failed: Vec<Outcome<'static>>,
    /// The number of states beyond which a scenario is dropped.
    pub(crate) most_states: Option<usize>,
    /// The names of the dropped scenarios. They count nowhere else, except in `time`.
    pub(crate) dropped: Vec<&'static str>,
    /// The features that are covered less than when a change was last accepted.
    pub(crate) losses: Vec<Loss>,
}

/// A feature whose coverage has dropped, with its numbers of covered combinations before and now.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Loss {
    pub(crate) feature: String,
    pub(crate) before: usize,
    pub(crate) now: usize,
}

/// The number of losses of one protocol that a summary lists.
const MOST_LOSSES: usize = 6;

impl GeneratedResult {
    /// A survey before its first scenario.
    pub(crate) fn new(protocol: &'static str, tier: Tier, most_states: Option<usize>) -> Self {
        Self {
            protocol,
            tier,
            coverage: Coverage::default(),
            scenarios: 0,
            kept: 0,
            states: 0,
            time: Duration::ZERO,
            claims: BTreeMap::new(),
            failed: Vec::new(),
            most_states,
            dropped: Vec::new(),
            losses: Vec::new(),
        }
    }

    pub(crate) fn status(&self) -> Status {
        let is_tested = self.coverage.never_acting.is_empty() && self.losses.is_empty();
        crate::outcome::status(&self.failed).max(if is_tested {
            Status::Fine
        } else {
            Status::Differs
        })
    }

    /// Describes the lost coverage, if there is any.
    pub(crate) fn lost(&self) -> Option<String> {
        let told =
            |Loss { feature, before, now }: &Loss| format!("{feature} ({now}, from {before})");
        let mut listed: Vec<_> = self.losses.iter().take(MOST_LOSSES).map(told).collect();
        let others = self.losses.len() - listed.len();
        listed.extend((others > 0).then(|| format!("and {others} more")));
        let (protocol, combinations) = (self.protocol, self.combinations());
        (!listed.is_empty()).then(|| {
            format!(
                "The generated scenarios of {protocol} cover fewer {combinations} with {}.",
                listed.join(", ")
            )
        })
    }

    /// Names the features that never took effect, if there are any, and where to help them.
    pub(crate) fn never_acting(&self, locator: &dyn Locate) -> Option<String> {
        let features = Some(self.coverage.never_acting.join(", ")).filter(|it| !it.is_empty())?;
        let location = locator.function(self.protocol, "definition", "repertoire");
        Some(format!(
            "These features had no effect in any generated scenario of {}: {features}. List the \
             features that each of them depends on in the `needs` of the protocol's repertoire{}.",
            self.protocol,
            location.map(|it| format!(", at {it}")).unwrap_or_default()
        ))
    }

    pub(crate) const fn combinations(&self) -> &'static str {
        match self.tier {
            Tier::Quick => "pairs",
            Tier::Thorough => "triples",
        }
    }
}

/// The number of scenarios that are explored before the next ones are made.
const BATCH: usize = 4_096;

/// The thorough tier drops a generated scenario with more states. The plan only estimates sizes,
/// and without this limit the few scenarios that it misjudges take longer than all others together.
const MOST_THOROUGH_STATES: usize = 200_000;

/// The number of broken guarantees of one protocol for which a smaller scenario is sought.
const SHRUNK: usize = 3;

/// Explores the generated scenarios of the plan, tier by tier.
pub(crate) fn run(plan: &plan::Plan<'_>) -> Vec<GeneratedResult> {
    let exploring = Exploring { storage: Storage::PLAIN, ..plan.exploring() };
    let mut all: Vec<GeneratedResult> = Vec::new();
    for tier in [Tier::Quick, Tier::Thorough] {
        if plan.options.tiers.include(tier)
            && !exploring.is_over(all.iter().flat_map(|it| &it.failed))
        {
            all.extend(survey(
                &plan.edited_first(&plan.generating),
                tier,
                plan.options.partition,
                &exploring,
            ));
        }
    }
    all
}

/// Explores the generated scenarios of `protocols` in `tier`, or those in `partition`. With
/// `fail_fast`, none is begun after a serious failure.
fn survey(
    protocols: &[&AnyProtocol],
    tier: Tier,
    partition: Option<Partition>,
    exploring: &Exploring<'_>,
) -> Vec<GeneratedResult> {
    let limits = exploring.limits;
    let generated: Vec<_> = protocols
        .iter()
        .filter_map(|protocol| Some((protocol.name, protocol.generated()?)))
        .collect();
    let advance = counting("planning", generated.len());
    let plans = on_threads(&generated, limits.of_a_question().threads, |(_, generated)| {
        let begun = Instant::now();
        let plan = generated.plan(tier);
        advance();
        (plan, begun.elapsed())
    });
    let mut surveys = Vec::new();
    for ((protocol, generated), (plan, planning)) in generated.iter().zip(plans) {
        let most_states = (tier == Tier::Thorough).then_some(MOST_THOROUGH_STATES);
        let mut survey = explore_all((protocol, tier), &plan, partition, most_states, exploring);
        survey.time += planning;
        shrink(&mut survey.failed, generated, exploring);
        let is_over = exploring.is_over(&survey.failed);
        surveys.push(survey);
        if is_over {
            break;
        }
    }
    surveys
}

/// Explores the scenarios of `plan`. One with over `most_states` states is dropped, unless it has
/// failed by then.
fn explore_all(
    (protocol, tier): (&'static str, Tier),
    plan: &Plan,
    partition: Option<Partition>,
    most_states: Option<usize>,
    exploring: &Exploring<'_>,
) -> GeneratedResult {
    let mut survey = GeneratedResult::new(protocol, tier, most_states);
    let mut scenarios =
        plan.scenarios().filter(|scenario| partition.is_none_or(|it| it.has(scenario.name)));
    let mut told = BTreeSet::new();
    while !exploring.is_over(&survey.failed) {
        let batch: Vec<_> = scenarios.by_ref().take(BATCH).collect();
        if batch.is_empty() {
            break;
        }
        let told = exploring.reports_progressively.then_some(&mut told);
        let outcomes = bounded::explore(&Vec::from_iter(&batch), most_states, told, exploring);
        for (Outcome { entry, judgement }, is_too_large) in outcomes {
            survey.time += judgement.exploration.time;
            if is_too_large {
                survey.dropped.push(entry.name);
                continue;
            }
            for (property, _) in entry.claims.iter().filter(|(_, it)| *it == Verdict::Holds) {
                *survey.claims.entry(property.name).or_default() += 1;
            }
            survey.scenarios += 1;
            survey.states += judgement.exploration.states;
            if judgement.status() == Status::Fine {
                survey.kept += 1;
            } else {
                survey.failed.push(Outcome { entry: kept(entry.clone()), judgement });
            }
        }
    }
    GeneratedResult { coverage: plan.coverage_without(&survey.dropped), ..survey }
}

/// For the first few violated guarantees, replaces the scenario with the shortest trace by one with
/// fewer features.
fn shrink(failed: &mut [Outcome<'static>], generated: &Generated, exploring: &Exploring<'_>) {
    let violations = failed.iter().enumerate().flat_map(|(at, outcome)| {
        let wrong = outcome.judgement.judged.iter().filter(|judged| judged.is_wrong());
        wrong.filter_map(move |judged| {
            Some((judged.trace.as_ref()?.length(), at, judged.statement.name))
        })
    });
    let (mut properties, mut scenarios) = (BTreeSet::new(), BTreeSet::new());
    for (_, at, property) in violations.collect::<BTreeSet<_>>() {
        if scenarios.len() < SHRUNK && properties.insert(property) && scenarios.insert(at) {
            while let Some(smaller) =
                without_a_feature(failed[at].entry, property, generated, exploring)
            {
                failed[at] = smaller;
            }
        }
    }
}

/// A scenario with one feature less than `scenario` that guarantees `property`, and breaks it.
fn without_a_feature(
    scenario: &AnyScenario,
    property: &str,
    generated: &Generated,
    exploring: &Exploring<'_>,
) -> Option<Outcome<'static>> {
    let features: Vec<_> = scenario.name.split_once(SEPARATOR)?.1.split_terminator('+').collect();
    // Settings come last, and are the first to go.
    (0..features.len()).rev().filter(|at| features[*at] != "lean").find_map(|at| {
        let smaller =
            generated.scenario(&[&features[..at], &features[at + 1..]].concat().join("+")).ok()?;
        let judged = smaller.property(property).ok()?;
        let Outcome { judgement, .. } =
            Exploring { fail_fast: false, deliveries: &Deliveries::default(), ..exploring.clone() }
                .explore(&[&smaller], &mut ())
                .pop()?;
        judgement.judged[judged]
            .finding
            .is_violation()
            .then(|| Outcome { entry: kept(smaller.clone()), judgement })
    })
}

/// Leaks a failed scenario. The leak is bounded, because the process ends after its report.
fn kept(scenario: AnyScenario) -> &'static AnyScenario {
    Box::leak(Box::new(scenario))
}

#[cfg(all(test, feature = "home-region"))]
mod tests {
    use super::*;
    use crate::catalog::{find_protocol, protocols};
    use crate::resources::Limits;

    #[test]
    fn a_dropped_scenario_neither_passes_nor_covers_anything() {
        let protocols = protocols();
        let protocol = find_protocol(&protocols, "home-region").expect("it is compiled");
        let plan = protocol.generated().expect("nodes run it").plan(Tier::Quick);
        let survey = |threads, most_states| {
            let limits = Limits { threads: Some(threads), ..Limits::default() };
            let exploring = Exploring::plain(&limits);
            explore_all((protocol.name, Tier::Quick), &plan, None, most_states, &exploring)
        };
        let (whole, limited) = (survey(2, None), survey(2, Some(300)));
        assert!(whole.dropped.is_empty() && whole.coverage == plan.coverage);
        assert!(!limited.dropped.is_empty() && limited.status() == Status::Fine);
        assert_eq!(limited.kept + limited.dropped.len(), whole.kept);
        let withdrawn = limited.coverage.too_large.len() - whole.coverage.too_large.len();
        assert!(withdrawn >= limited.dropped.len());
        assert_eq!(limited.coverage.covered + withdrawn, whole.coverage.covered);
        assert_eq!(survey(1, Some(300)).dropped, limited.dropped);
    }
}
