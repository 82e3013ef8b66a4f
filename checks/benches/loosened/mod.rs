//! The scenarios with deep violations, with bounds that were not fitted to the bug.

use holdfast_check::catalog::AnyScenario;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::{
    Environment, FaultBudget, Judge, Links, NetworkKind, Scenario, Symmetry, Verdict,
};
use holdfast_models::{leaderless, single_leader};

/// The least number of steps of a deep violation.
const DEEP: u16 = 14;

/// Each scenario wrongly claims that its first property holds.
pub(crate) fn all() -> Vec<AnyScenario> {
    of(&single_leader::definition::DEFINITION)
        .chain(of(&leaderless::definition::DEFINITION))
        .collect()
}

fn of(definition: &'static AnyDefinition) -> impl Iterator<Item = AnyScenario> {
    let scenarios = definition.scenarios().filter(|it| !it.name.starts_with("design-"));
    scenarios.filter_map(move |scenario| {
        let violated = scenario.verdicts.iter().filter_map(|(property, verdict)| {
            let Verdict::Violated { steps: steps @ DEEP.. } = *verdict else { return None };
            matches!(
                property.judge,
                Judge::Guarantee(_) | Judge::Invariant(_) | Judge::Transition(_)
            )
            .then_some((steps, *property))
        });
        let verdicts = vec![(violated.max_by_key(|it| it.0)?.1, Verdict::Holds)].leak();
        let (protocol, environment) = (scenario.protocol.clone(), loosened(scenario.environment));
        Some(AnyScenario::of(
            definition,
            "",
            &Scenario { protocol, environment, verdicts, ..*scenario },
        ))
        .filter(|it| it.problem().is_none())
    })
}

/// The bounds of a user who knows which kinds of faults matter, but not how many, nor where.
fn loosened(fitted: Environment) -> Environment {
    let mut faults = FaultBudget { crashes: fitted.faults.crashes + 2, ..fitted.faults };
    let FaultBudget { suspicions, ticks, repeats, retries, losses, .. } = &mut faults;
    for limit in [suspicions, ticks, repeats, retries, losses].into_iter().filter(|it| **it > 0) {
        *limit = limit.saturating_add(2);
    }
    let Environment { down, suspecting, spared, .. } = Environment::CALM;
    let cut = if fitted.network == NetworkKind::Fifo { fitted.cut } else { Links::NONE };
    Environment { faults, cut, down, suspecting, spared, symmetry: Symmetry::NONE, ..fitted }
}
