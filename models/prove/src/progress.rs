//! Proves progress with an inductive invariant: from every state that satisfies a starting
//! condition, the required actions reach a goal.
//!
//! A required action (`obliged` in the code) is one that a replica must take when it can. A [`Run`]
//! lists such actions, each with a condition for being *ready* and a condition for being *done*.
//!
//! An action is *due* if it is ready and not yet done. The proof adds three statements to the
//! invariant: the guard of every due action holds, some action is due until the goal is reached,
//! and an action that was taken stays done. The goal is therefore reached, provided that only
//! finitely many actions can ever be ready, and that replicas take the due actions and no others.

use std::panic::Location;

use crate::formula::{Arguments, FALSE, Formula, TRUE, Term, Variable, fresh, implies};
use crate::induction::called;
use crate::protocol::{Action, Described, Effect, State, Statements, System, plain};

/// The names of an action's arguments in its sentence.
const NUMBERS: &[&str] = &["0", "1", "2", "3", "4", "5"];

/// A required action, with its arguments and the condition under which it is due.
#[derive(Clone, Debug)]
pub struct Stage<S> {
    action: Action<S>,
    /// The variables in the other fields.
    free: Vec<Variable>,
    arguments: Vec<Term>,
    due: Formula,
    done: Formula,
}

/// The stage of a [`Run`] in which the action called `name` is taken. For each value of the
/// variables `F`, `when` returns the action's arguments, whether it is ready, and whether it is
/// done.
///
/// # Panics
/// If `actions` have no such action, or it is not [required](Action::obliged), or it has other
/// arguments.
pub fn stage<S: Clone, F: Arguments, A: Arguments>(
    actions: &[Action<S>],
    name: &str,
    when: impl Fn(F) -> (A, Formula, Formula),
) -> Stage<S> {
    let action = actions.iter().find(|it| called(it.name).0 == name && it.is_obliged);
    let action = action.unwrap_or_else(|| panic!("no obliged action is called `{name}`")).clone();
    let free = F::fresh();
    let (arguments, ready, done) = when(free);
    let sorts = A::fresh().variables().into_iter().map(|it| it.sort);
    assert!(sorts.eq(action.arguments.iter().map(|it| it.sort)), "`{name}` has other arguments");
    Stage {
        action,
        free: free.variables(),
        arguments: arguments.terms(),
        due: ready & !done.clone(),
        done,
    }
}

impl<S> Stage<S> {
    fn own_arguments(&self) -> Vec<Term> {
        self.action.arguments.iter().copied().map(plain).collect()
    }

    fn closed(&self, all: bool, body: Formula) -> Formula {
        if self.free.is_empty() {
            body
        } else {
            Formula::Quantified { all, variables: self.free.clone(), body: body.into() }
        }
    }
}

fn are_equal(these: &[Term], those: &[Term]) -> Formula {
    these
        .iter()
        .zip(those)
        .fold(TRUE, |all, (one, other)| all & Formula::Holds("=", vec![*one, *other]))
}

/// A sequence of required actions that reaches a goal.
#[derive(Debug)]
pub struct Run<S> {
    /// Facts about relations that no action changes.
    pub axioms: Vec<Formula>,
    /// The starting condition. The proof knows nothing else about the first state.
    pub from: fn(&S) -> Formula,
    /// The required actions, each built with [`stage`].
    pub stages: fn(&S) -> Vec<Stage<S>>,
    /// The condition that the run must reach.
    pub goal: fn(&S) -> Formula,
    /// The invariants that hold during the run.
    pub statements: fn(&S) -> Statements,
}

/// For each stage, the arguments with which it was taken.
type Taken<'a> = &'a dyn Fn(usize, &[Term]) -> Formula;

impl<S: State> From<Run<S>> for System {
    #[track_caller]
    fn from(run: Run<S>) -> Self {
        let (before, stages) = (S::before(), (run.stages)(&S::before()));
        let so_far = |stage: usize, terms: &[Term]| {
            Formula::Holds(called(stages[stage].action.name).0, terms.to_vec())
        };
        let start = Effect {
            defined_at: Location::caller(),
            name: "start: the run begins",
            arguments: Vec::new(),
            guard: (run.from)(&before),
            is_obliged: false,
            assumption: None,
            relations: relations(&before, &stages, &|_, _| FALSE),
            statements: run.all_statements(&before, &|_, _| FALSE),
        };
        let effects = stages.iter().enumerate().map(|(index, it @ Stage { action, .. })| {
            let taken = |stage: usize, terms: &[Term]| {
                let earlier = so_far(stage, terms);
                if stage == index {
                    earlier | are_equal(terms, &it.own_arguments())
                } else {
                    earlier
                }
            };
            Effect {
                defined_at: action.defined_at,
                name: action.name,
                arguments: [&action.arguments[..], &it.free].concat(),
                guard: are_equal(&it.own_arguments(), &it.arguments) & it.due.clone(),
                is_obliged: true,
                assumption: None,
                relations: relations(&action.step.then, &stages, &taken),
                statements: run.all_statements(&action.step.then, &taken),
            }
        });
        Self {
            relations: relations(&before, &stages, &so_far),
            statements: run.all_statements(&before, &so_far),
            actions: [start].into_iter().chain(effects).collect(),
            axioms: run.axioms,
            left_out: &[],
            terms: &[],
            headings: &[],
        }
    }
}

impl<S> Run<S> {
    fn all_statements(&self, state: &S, taken: Taken<'_>) -> Statements {
        let (mut possible, mut open, mut stays) = (TRUE, (self.goal)(state), TRUE);
        for (index, it) in (self.stages)(state).iter().enumerate() {
            let guard = it.action.step.when.replace(&it.own_arguments(), &it.arguments);
            possible = possible & it.closed(true, implies(it.due.clone(), guard));
            open = open | it.closed(false, it.due.clone());
            stays = stays & it.closed(true, implies(taken(index, &it.arguments), it.done.clone()));
        }
        let progress = [
            ("an action is due until the goal is reached", open),
            ("the guard of a due action holds", possible),
            ("an action that was taken stays done", stays),
        ];
        progress.into_iter().chain((self.statements)(state)).collect()
    }
}

/// The relations of `state`, and one for each stage that is named after its action.
fn relations<S: State>(state: &S, stages: &[Stage<S>], taken: Taken<'_>) -> Vec<Described> {
    let of_stages = stages.iter().enumerate().map(|(index, Stage { action, .. })| {
        let renamed = |it: &Variable| Variable { name: fresh(), ..*it };
        let variables: Vec<_> = action.arguments.iter().map(renamed).collect();
        let holds = taken(index, &Vec::from_iter(variables.iter().copied().map(plain)));
        let (name, words) = called(action.name);
        Described { name, words, arguments: &NUMBERS[..variables.len()], variables, holds }
    });
    state.relations().into_iter().chain(of_stages).collect()
}
