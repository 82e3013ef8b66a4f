//! Chooses the main property of a scenario, which is the one that the scenario was written to test.
//! Reports show this property unless the user names another.

use holdfast_cluster::Verdict;
use holdfast_cluster::designs::{TRIALS, WRITABLE};

use crate::catalog::AnyScenario;
use crate::error::Failure;
use crate::verdict::{Kind, Statement};

/// The property that answers the scenario's question. Tables and `explain` show it.
///
/// Claims list causes before consequences, so it is the last violation; else an unreachable
/// witness; else the last property that holds, except that a single invariant does not count
/// besides a liveness property.
#[must_use]
pub fn known_for(entry: &AnyScenario) -> usize {
    of_a_trial(entry).unwrap_or_else(|| chosen(&entry.claims))
}

/// A trial of the table of designs checks several columns, but asks about the first. Where it also
/// asks whether writes go on, that is the answer unless a write is lost.
fn of_a_trial(entry: &AnyScenario) -> Option<usize> {
    let name = entry.name.strip_prefix("design-")?.split('+').next()?;
    let trials =
        TRIALS.iter().filter(|it| name.strip_suffix(it.name).is_some_and(|it| it.ends_with('-')));
    let asked = trials.max_by_key(|it| it.name.len())?.properties;
    let at = |name: &str| entry.claims.iter().position(|it| it.0.name == name);
    let first = at(asked.first()?)?;
    let is_about_writing = asked.contains(&WRITABLE) && entry.claims[first].1 == Verdict::Holds;
    if is_about_writing { at(WRITABLE) } else { Some(first) }
}

fn chosen(claims: &[(Statement, Verdict)]) -> usize {
    let guarantees = || claims.iter().enumerate().filter(|(_, (what, _))| what.kind.is_guarantee());
    let violated =
        guarantees().rfind(|(_, (_, claimed))| matches!(claimed, Verdict::Violated { .. }));
    let unreachable = || claims.iter().position(|(_, claimed)| *claimed == Verdict::Unreachable);
    let last = || match guarantees().collect::<Vec<_>>().as_slice() {
        [(only, (what, _))] if what.kind == Kind::Guarantee => Some(*only),
        [] | [_] => None,
        [.., (last, _)] => Some(*last),
    };
    violated.map(|(index, _)| index).or_else(unreachable).or_else(last).unwrap_or_default()
}

/// The property to show, as an index into the claims of the returned scenario. An invariant that
/// `entry` does not claim is added to it.
pub(crate) fn to_show<'a>(
    entry: &'a AnyScenario,
    name: Option<&str>,
) -> Result<(&'a AnyScenario, usize), Failure> {
    let Some(name) = name else { return Ok((entry, known_for(entry))) };
    // The leak is bounded by the scenarios that a user opens.
    let entry = entry.with_fair_invariant(name).map_or(entry, |it| Box::leak(Box::new(it)));
    Ok((entry, entry.property(name)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(kind: Kind, verdict: Verdict) -> (Statement, Verdict) {
        (Statement { name: "it", sentence: "It.", kind }, verdict)
    }

    #[test]
    fn consequences_are_preferred_to_causes_and_guarantees_to_witnesses() {
        let reached = claim(Kind::Witness, Verdict::Reached);
        let violated = claim(Kind::Invariant, Verdict::Violated { steps: 4 });
        let holds = claim(Kind::Guarantee, Verdict::Holds);
        let foundation = claim(Kind::Foundation, Verdict::Holds);
        assert_eq!(chosen(&[reached, violated, violated, holds, foundation]), 2);
        assert_eq!(chosen(&[reached, claim(Kind::Witness, Verdict::Unreachable), holds]), 1);
        assert_eq!(chosen(&[reached, holds, foundation]), 1);
        assert_eq!(chosen(&[reached, claim(Kind::Invariant, Verdict::Holds)]), 0);
    }
}
