//! Checks that a theorem's actions are local to one replica. A replica's step can then be checked
//! using only what that replica knows.

use super::Relation;
use crate::formula::{Formula, Term, Variable, implies};
use crate::protocol::{Described, Effect, System, plain};
use crate::solver::Solver;

/// The work limit, in lookups of relations, for proving that an action leaves a relation unchanged.
const WORK: u64 = 1_000_000;

/// Whether the guard of `effect` is local, it changes no other replica's relations, and facts that
/// guards read stay true.
pub(super) fn check(
    system: &System,
    effect: &Effect,
    relations: &[Relation],
) -> Result<(), String> {
    let actor = effect.arguments.first().copied().ok_or("names no replica that takes it")?;
    if let Some(name) = foreign(&effect.guard, true, &[actor], relations) {
        return Err(format!("depends on `{name}` in a way that one replica cannot know"));
    }
    let changed = relations.iter().zip(&effect.relations).filter(|(_, it)| !it.is_unchanged());
    for (Relation { is_own, .. }, after) in changed {
        let terms: Vec<_> = after.variables.iter().copied().map(plain).collect();
        let (was, is) = (Formula::Holds(after.name, terms.clone()), after.holds.clone());
        let is_read = |other: &Effect| other.guard.mentions(&|name| name == after.name);
        let (demand, flaw) = if *is_own {
            let is_actor = Formula::Holds("=", vec![terms[0], plain(actor)]);
            let stays = implies(was.clone(), is.clone()) & implies(is, was);
            (is_actor | stays, "of another replica")
        } else if system.actions.iter().any(is_read) {
            (implies(was, is), "from true to false")
        } else {
            continue;
        };
        let owners = [actor, after.variables.first().copied().unwrap_or(actor)];
        let is_exact = |positive| foreign(&after.holds, positive, &owners, relations).is_none();
        if *is_own && !(is_exact(true) && is_exact(false)) {
            return Err(format!("changes `{}` by what one replica cannot know", after.name));
        }
        if !is_valid(effect.arguments.iter().chain(&after.variables), demand) {
            return Err(format!("changes `{}` {flaw}", after.name));
        }
    }
    Ok(())
}

/// Whether a fact that holds `after` by what one replica knows holds in the whole state, too.
pub(super) fn is_local(after: &Described, effect: &Effect, relations: &[Relation]) -> bool {
    foreign(&after.holds, true, &effect.arguments[..effect.arguments.len().min(1)], relations)
        .is_none()
}

/// A fact that `formula` needs to be false, or a relation of a replica other than `owners`.
fn foreign(
    formula: &Formula,
    positive: bool,
    owners: &[Variable],
    relations: &[Relation],
) -> Option<&'static str> {
    let within = |inner, positive| foreign(inner, positive, owners, relations);
    match formula {
        Formula::Holds(name, terms) => {
            let relation = relations.iter().find(|it| it.described.name == *name)?;
            let is_owner = |term: &Term| term.function.is_none() && owners.contains(&term.variable);
            let is_known = if relation.is_own { is_owner(&terms[0]) } else { positive };
            (!is_known).then_some(name)
        }
        Formula::Not(inner) => within(inner, !positive),
        Formula::Join { parts, .. } => parts.iter().find_map(|part| within(part, positive)),
        Formula::Quantified { body, .. } => within(body, positive),
    }
}

fn is_valid<'a>(variables: impl Iterator<Item = &'a Variable>, formula: Formula) -> bool {
    let mut solver = Solver::default();
    variables.for_each(|variable| solver.fix(*variable));
    solver.assert(&!formula);
    solver.give_up_after(WORK);
    matches!(solver.solve(&[]), Ok(None))
}
