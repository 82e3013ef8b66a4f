//! Corrects the status of properties in the responses of Stateright's Explorer.
//!
//! Stateright's page receives each property as an expectation, a name, and the path to a
//! *discovery*, which is a counterexample or an example. In the last state of that path, the page
//! shows the property as violated or reached. In the earlier states of the path, it points to that
//! last state. In all other states, it shows the property as holding.

use std::sync::Arc;

use serde_json::{Value, json};

use super::open_scenario::{OpenScenario, no_path};
use crate::report::html::trace::spelt;
use crate::verdict::{Judged, Kind, Statement};

/// The steps after `path`, each with the properties of the state that it leads to.
pub(super) fn states(scenario: &OpenScenario, path: &[usize]) -> Result<Value, String> {
    // The Explorer would panic on some paths that do not exist.
    let choices = if path.is_empty() {
        Arc::default()
    } else {
        scenario.paths.choices(path).ok_or_else(|| no_path(path))?
    };
    let steps = scenario.forward(&format!("/.states/{}", spelt(path)))?;
    let mut steps: Vec<Value> = serde_json::from_str(&steps).map_err(|error| error.to_string())?;
    for (index, step) in steps.iter_mut().enumerate() {
        let after = [path, &[index]].concat();
        let has_effect = step.get("state").is_some();
        step["properties"] = if has_effect { in_state(scenario, &after) } else { json!([]) };
        if let Some(choice) = choices.get(index) {
            step["headline"] = choice.headline.as_str().into();
            step["details"] = choice.details.clone().into();
            step["fault"] = choice.is_fault.into();
        }
    }
    Ok(steps.into())
}

fn in_state(scenario: &OpenScenario, path: &[usize]) -> Value {
    let Some(frame) = scenario.paths.frame(path) else { return json!([]) };
    let judged = scenario.exhibit.case.statements().zip(&frame.truths);
    let told = judged.filter_map(|(statement, is_true)| {
        let ahead =
            known(&scenario.exhibit.findings, statement).filter(|known| known.starts_with(path));
        let discovery = match statement.kind {
            // Liveness cannot be decided from a single state.
            Kind::Liveness => Some(ahead?),
            kind if *is_true == (kind == Kind::Witness) => Some(path),
            Kind::Guarantee | Kind::Invariant | Kind::Witness | Kind::Foundation => ahead,
        };
        Some(property(statement, discovery))
    });
    told.collect()
}

/// The verdicts about all states. A property without a discovery counts as kept only after a search
/// that was exhausted.
pub(super) fn status(scenario: &Arc<OpenScenario>) -> Value {
    let (exhibit, complete) = (&scenario.exhibit, scenario.complete());
    let complete = complete.as_deref();
    let properties = exhibit.case.statements().map(|statement| {
        let by_all = || known(&complete?.judged, statement);
        property(statement, known(&exhibit.findings, statement).or_else(by_all))
    });
    let exploration = complete.map(|it| &it.exploration);
    let progress = complete.map_or(Some("searching".to_owned()), |it| {
        Some(format!("not decided: {}", it.truncated()?))
    });
    let is_decided = |it: &Judged| it.finding != crate::verdict::Finding::Undecided;
    json!({
        "model": format!("{}: {}", exhibit.case.name, exhibit.question),
        "done": complete.is_some_and(|it| it.judged.iter().all(is_decided)),
        "state_count": exploration.and_then(|it| it.generated).unwrap_or_default(),
        "unique_state_count": exploration.map_or(0, |it| it.states),
        "max_depth": exploration.and_then(|it| it.depth).unwrap_or_default(),
        "properties": properties.collect::<Value>(),
        "recent_path": progress,
    })
}

/// The path to the violation or witness of `statement`, if it is among the `findings`.
fn known<'a>(findings: &'a [Judged], statement: &Statement) -> Option<&'a [usize]> {
    Some(&findings.iter().find(|it| it.statement.name == statement.name)?.trace.as_ref()?.path)
}

fn property(statement: &Statement, discovery: Option<&[usize]>) -> Value {
    let expectation = match statement.kind {
        Kind::Witness => "Sometimes",
        Kind::Liveness => "Eventually",
        Kind::Guarantee | Kind::Invariant | Kind::Foundation => "Always",
    };
    json!([expectation, statement.name, discovery.map(spelt)])
}
