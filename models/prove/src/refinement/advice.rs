//! Produces advice for when the code takes a step that its theorem does not allow. The advice says
//! whether to edit the theorem, or the mapping from the code's steps to the theorem's actions.

use std::panic::Location;

use super::evaluation::{Cause, Mismatch};
use super::{Refinement, Relation};

/// The clause of `mismatch`, followed by lines of advice. `lines` has the line of the mapping
/// behind each record of the account. It is empty during a search, which needs no advice.
pub(super) fn explained(
    refinement: &Refinement,
    Mismatch { clause, cause, record }: Mismatch<'_>,
    lines: &[&Location<'_>],
) -> String {
    if lines.is_empty() {
        return clause;
    }
    let (theorem, mapping) = (refinement.theorem, record.map(|at| file_and_line(lines[at])));
    let mapping = mapping.as_deref().unwrap_or_default();
    let advice = match cause {
        Cause::FalseGuard { action, lacking } => {
            let (name, guard) = (action.name, file_and_line(action.defined_at));
            let of_mapping = lacking.map(|fact| {
                format!(
                    "If the replica's state or input does justify `{0}`, the refinement mapping needs an edit: \
                     show `{0}` before the step.",
                    fact.described.name
                )
            });
            let taken = format!("The refinement mapping takes the action \"{name}\" at {mapping}.");
            let of_theorem = format!(
                "If the replica is meant to act under a weaker condition, the theorem {theorem} needs an edit: weaken the \
                 guard of \"{name}\" at {guard}. The prover then decides whether that is safe."
            );
            [taken].into_iter().chain(of_mapping).chain([of_theorem]).collect()
        }
        Cause::Omission(action) => vec![format!(
            "If the replica may skip this action now, the refinement mapping needs an edit: it requires the action at \
             {mapping}. Progress relies on required actions, so review the guard in the theorem {theorem}, at {}.",
            file_and_line(action.defined_at)
        )],
        Cause::Difference(relation) => of_difference(refinement, relation, mapping),
    };
    let of_a_bug = "If you did not intend this step, fix the handler.".to_owned();
    [clause, of_a_bug].into_iter().chain(advice).collect::<Vec<String>>().join("\n")
}

/// Advice for a relation that differs from the computed one. `mapping` is the line that claims too
/// much, or empty if a tuple is missing.
fn of_difference(refinement: &Refinement, relation: &Relation, mapping: &str) -> Vec<String> {
    let (theorem, name) = (refinement.theorem, relation.described.name);
    // The first action only makes the initial state.
    let actions = refinement.actions.iter().skip(1);
    let changing = actions.filter(|it| it.updates.iter().any(|(id, ..)| *id == relation.id));
    let changing: Vec<_> = changing
        .map(|it| format!("\"{}\" (guard at {})", it.name, file_and_line(it.defined_at)))
        .collect();
    let mut advice = Vec::new();
    if !mapping.is_empty() {
        advice.push(format!("The refinement mapping claims `{name}` at {mapping}."));
    }
    if !relation.is_own {
        advice.push(format!(
            "If the replica learns this from its input, only the refinement mapping needs an edit: show that the message \
             claims `{name}`. The sender then has to justify that claim."
        ));
    }
    if !changing.is_empty() {
        advice.push(format!(
            "In the theorem {theorem}, `{name}` is changed by {}. If the step is such an action, the mapping has to take \
             it. If the step is of a new kind, the theorem needs a new action.",
            changing.join(", ")
        ));
    }
    advice
}

fn file_and_line(location: &Location<'_>) -> String {
    format!("{}:{}", location.file(), location.line())
}
