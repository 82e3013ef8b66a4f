//! Proof by induction: if the statements hold in the initial state, and every action preserves
//! them, they hold in every reachable state.
//!
//! Each pair of an action and a statement is one proof obligation. The solver is asked whether the
//! statement can be false after the action, given that all statements held before it.

use std::sync::Arc;

use crate::counterexample::{Counterexample, describe_structure};
use crate::formula::{Formula, Variable, fresh};
use crate::protocol::{Effect, System, plain};
use crate::sat::Lit;
use crate::solver::{Exhausted, Proposal, Solver};

/// The work limit, in lookups of relations, for the first attempt at a proof and for each search
/// for a small counterexample.
const WORK_AT_FIRST: u64 = 1_000_000;
/// The work limit for further attempts if there is no small counterexample. It amounts to about a
/// second.
const WORK_AT_LAST: u64 = 20_000_000;
/// The most elements of each sort in a counterexample.
const MOST_OF_A_SORT: usize = 5;

/// A proof obligation, which says that one action preserves one statement, together with its
/// result.
#[derive(Debug)]
pub struct Obligation {
    /// The name of the action.
    pub action: &'static str,
    /// The name of the statement.
    pub statement: &'static str,
    /// Whether the action preserves the statement.
    pub answer: Answer,
}

/// The result of a proof obligation.
#[derive(Debug)]
pub enum Answer {
    /// The action preserves the statement, for sorts of any size.
    Proved,
    /// The action breaks the statement, or the statements are too weak to prove that it does not.
    Broken(Box<Counterexample>),
    /// The solver could not decide the obligation, for the given reason.
    Undecided(String),
}

/// The number of obligations of `system`.
pub(crate) fn count(system: &System) -> usize {
    system.actions.iter().map(|action| action.statements.len()).sum()
}

/// Decides the obligation with number `index`.
pub(crate) fn decide(system: &System, index: usize) -> Obligation {
    let claim = Claim::new(system, index);
    if claim.is_untouched() {
        return claim.answered(Answer::Proved);
    }
    let mut solver = claim.solver();
    claim.answered(match solver.solve(&[]) {
        Ok(None) => Answer::Proved,
        Ok(Some(_)) => claim.broken(),
        Err(Exhausted) if solver.has_cycle() && claim.is_proved_frugally() => Answer::Proved,
        Err(Exhausted) => match claim.broken() {
            Answer::Undecided(_) => insist(&claim, solver),
            found @ (Answer::Proved | Answer::Broken(_)) => found,
        },
    })
}

/// The statement name that is reported if an action can never happen. Such an action would preserve
/// every statement vacuously.
pub const POSSIBLE: &str = "the step can happen";

/// The reason for that obligation if the solver has neither found a state that allows the action
/// nor ruled one out.
pub(crate) const NO_SMALL_STATE: &str = "no small state allows it";

/// The first action that no state allows in which the axioms and statements hold. For the start,
/// that means the axioms. The guard `FALSE` switches an action off on purpose: that is how an
/// assumption is written.
pub(crate) fn impossible(system: &System) -> Option<Obligation> {
    let is_off =
        |it: &Effect| matches!(&it.guard, Formula::Join { all: false, parts } if parts.is_empty());
    let actions = system.actions.iter().enumerate();
    actions.filter(|(index, effect)| *index == 0 || !is_off(effect)).find_map(|(index, effect)| {
        let solver = || Claim { system, effect, statement: 0, is_first: index == 0 }.before();
        let is_small = |most| limited(&mut solver(), &|_| most).is_some();
        let why = match solver().solve(&[]) {
            Ok(Some(_)) => return None,
            Err(Exhausted) if (1..=MOST_OF_A_SORT).any(is_small) => return None,
            Err(Exhausted) => NO_SMALL_STATE,
            Ok(None) if index == 0 => "the axioms contradict each other, or the first state",
            Ok(None) => "its guard contradicts the axioms and statements",
        };
        let (action, _) = called(effect.name);
        Some(Obligation { action, statement: POSSIBLE, answer: Answer::Undecided(why.to_owned()) })
    })
}

/// The name of each obligation, with formulas that are unsatisfiable if it holds. Statements that
/// the proof does not use are left out. That is sound, and keeps other solvers from getting lost in
/// premises.
pub(crate) fn negated(system: &System) -> impl Iterator<Item = (String, Vec<Formula>)> {
    (0..count(system)).map(|index| {
        let claim = Claim::new(system, index);
        let Obligation { action, statement, .. } = claim.answered(Answer::Proved);
        let held = claim.statements_in_use();
        let before = system.axioms.iter().chain(held).cloned().chain([claim.effect.premise()]);
        (format!("{action}: {statement}"), before.chain([!claim.goal().clone()]).collect())
    })
}

/// The obligation with number `index`, if it has a small counterexample. Quicker than [`decide`] if
/// it has none.
pub(crate) fn refuted(system: &System, index: usize) -> Option<Obligation> {
    let claim = Claim::new(system, index);
    if claim.is_untouched() || matches!(claim.solver().solve(&[]), Ok(None)) {
        return None;
    }
    let answer = claim.broken();
    matches!(answer, Answer::Broken(_)).then(|| claim.answered(answer))
}

/// Tries again to decide `claim`, with a higher work limit.
fn insist(claim: &Claim<'_>, mut solver: Solver) -> Answer {
    solver.give_up_after(WORK_AT_LAST);
    let why = match solver.solve(&[]) {
        Ok(None) => return Answer::Proved,
        Ok(Some(_)) => "the smallest counterexample is large".to_owned(),
        Err(Exhausted) => {
            match Solver::describe_cycle(claim.named_formulas()).filter(|_| solver.has_cycle()) {
                Some(cycle) => format!(
                    "there can always be one more: {cycle}. See spec-docs/internals/proofs.md#breaking-a-cycle"
                ),
                None => "it takes too long".to_owned(),
            }
        }
    };
    Answer::Undecided(why)
}

/// The claim that an action preserves a statement.
struct Claim<'a> {
    system: &'a System,
    effect: &'a Effect,
    /// The position of the statement.
    statement: usize,
    /// Whether the action is the start, before which nothing holds.
    is_first: bool,
}

impl<'a> Claim<'a> {
    fn new(system: &'a System, index: usize) -> Self {
        let statements = system.statements.len();
        let (action, statement) = (index / statements, index % statements);
        Self { system, effect: &system.actions[action], statement, is_first: action == 0 }
    }

    fn answered(&self, answer: Answer) -> Obligation {
        let (action, _) = called(self.effect.name);
        Obligation { action, statement: self.effect.statements[self.statement].0, answer }
    }

    /// Whether the action changes no relation that the statement mentions.
    fn is_untouched(&self) -> bool {
        let relations = &self.effect.relations;
        let is_changed = |name: &str| {
            relations.iter().any(|relation| relation.name == name && !relation.is_unchanged())
        };
        !self.is_first && !self.system.statements[self.statement].1.mentions(&is_changed)
    }

    /// A solver that has the premises of the step, and the negation of the statement after the
    /// step.
    fn solver(&self) -> Solver {
        let mut solver = self.before();
        solver.assert(&!self.goal().clone());
        solver
    }

    /// The formulas of `solver`, each with a label by which the theorem's author can find it.
    fn named_formulas(&self) -> impl Iterator<Item = (String, Formula)> {
        let axioms = self
            .system
            .axioms
            .iter()
            .zip(1..)
            .map(|(it, number)| (format!("axiom {number}"), it.clone()));
        let statements = self.system.statements.iter().filter(|_| !self.is_first);
        let goal = self.effect.statements[self.statement].0;
        axioms
            .chain(statements.map(|(name, it)| (format!("the statement \"{name}\""), it.clone())))
            .chain([
                (format!("the guard of \"{}\"", called(self.effect.name).0), self.effect.premise()),
                (format!("the negation of \"{goal}\""), !self.goal().clone()),
            ])
    }

    /// A solver that adds witnesses one at a time, for formulas that can demand infinitely many.
    fn frugal(&self) -> Solver {
        let mut solver = self.solver();
        solver.is_frugal = true;
        solver.give_up_after(WORK_AT_LAST);
        solver
    }

    fn is_proved_frugally(&self) -> bool {
        matches!(self.frugal().solve(&[]), Ok(None))
    }

    /// The statements that the proof of this claim uses, or all statements if the claim is not
    /// proved.
    fn statements_in_use(&self) -> Vec<&'a Formula> {
        let all = self.system.statements.iter().filter(|_| !self.is_first).map(|(_, it)| it);
        if self.is_untouched() {
            return vec![&self.system.statements[self.statement].1];
        }
        let used = |mut solver: Solver| {
            let expected = solver.expected.clone();
            let is_proved = matches!(solver.solve(&[]), Ok(None));
            let used =
                all.clone().zip(expected).filter(|(_, node)| !solver.expected.contains(node));
            is_proved.then(|| used.map(|(statement, _)| statement).collect())
        };
        used(self.solver()).or_else(|| used(self.frugal())).unwrap_or_else(|| all.clone().collect())
    }

    /// A solver that has only the premises: the axioms, the statements before the step, and the
    /// action's guard and assumption.
    fn before(&self) -> Solver {
        let mut solver = Solver::default();
        self.effect.arguments.iter().for_each(|argument| solver.fix(*argument));
        self.system.axioms.iter().for_each(|axiom| solver.assert(axiom));
        if !self.is_first {
            self.system.statements.iter().for_each(|(_, statement)| solver.expect(statement));
        }
        solver.assert(&self.effect.premise());
        solver.give_up_after(WORK_AT_FIRST);
        solver
    }

    fn goal(&self) -> &Formula {
        &self.effect.statements[self.statement].1
    }

    /// A counterexample with few elements of each sort.
    fn broken(&self) -> Answer {
        for most in 1..=MOST_OF_A_SORT {
            let mut solver = self.solver();
            for relation in self.system.relations.iter().chain(&self.effect.relations) {
                // A counterexample shows all relations, so the solver has to know each.
                solver.read(&relation.holds, true);
            }
            let Some(found) = smallest(&mut solver, most) else { continue };
            let told =
                describe_structure(&mut solver, &found, self.system, self.effect, self.goal());
            return Answer::Broken(Box::new(told));
        }
        Answer::Undecided("no counterexample is small".to_owned())
    }
}

/// Finds a structure with at most `most` elements of each sort, and minimises each sort.
fn smallest(solver: &mut Solver, most: usize) -> Option<Proposal> {
    let mut found = limited(solver, &|_| most)?;
    for sort in 0..solver.vocabulary.sorts.len() {
        for size in 1..found.structure.sizes[sort] {
            let mut sizes = found.structure.sizes.clone();
            sizes[sort] = size;
            if let Some(smaller) = limited(solver, &|sort| sizes[sort]) {
                found = smaller;
                break;
            }
        }
    }
    Some(found)
}

/// Finds a structure in which each sort has at most `size(sort)` elements.
fn limited(solver: &mut Solver, size: &dyn Fn(usize) -> usize) -> Option<Proposal> {
    let sorts = solver.vocabulary.sorts.clone().into_iter().enumerate();
    let assumed: Vec<Lit> =
        sorts.map(|(at, sort)| solver.claim(&at_most(size(at), sort))).collect();
    solver.give_up_after(WORK_AT_FIRST);
    solver.solve(&assumed).ok().flatten()
}

/// There are at most `size` elements of a sort.
fn at_most(size: usize, sort: &'static str) -> Formula {
    let variable = || Variable { sort, name: fresh() };
    let (any, few) = (variable(), (0..size).map(|_| variable()).collect::<Vec<_>>());
    let is = |one: &Variable| Formula::Holds("=", vec![plain(any), plain(*one)]);
    let is_one_of_them = Formula::Join { all: false, parts: few.iter().map(is).collect() };
    let body = Arc::new(is_one_of_them);
    let all_are = Formula::Quantified { all: true, variables: vec![any], body };
    Formula::Quantified { all: false, variables: few, body: Arc::new(all_are) }
}

/// Splits an action's label into its name and its description.
pub(crate) fn called(name: &'static str) -> (&'static str, &'static str) {
    name.split_once(": ").unwrap_or((name, name))
}
