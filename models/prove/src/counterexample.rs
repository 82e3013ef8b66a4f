//! Describes a counterexample to induction in words: a state in which all statements hold, and one
//! step that makes a statement false.

use std::cell::Cell;

use crate::formula::{Formula, Variable};
use crate::protocol::{Described, Effect, System};
use crate::solver::{Proposal, Solver};
use crate::structure::Evaluation;
use crate::vocabulary::SortId;

/// A state in which all statements hold, and a step after which one does not.
///
/// The state need not be reachable: then the statements are too weak.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The step, in words.
    pub step: String,
    /// The values of the statement's variables for which it is false after the step.
    pub broken_for: Vec<String>,
    /// What no action changes, such as the members of quorums.
    pub setting: Vec<String>,
    /// What holds before the step, after it, or both.
    pub facts: Vec<Fact>,
}

/// One tuple of a relation that holds before the step, after it, or both.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The fact as a sentence.
    pub words: String,
    /// The name of the fact's first argument, if it has any.
    pub about: Option<String>,
    /// Whether the fact holds before the step.
    pub before: bool,
    /// Whether the fact holds after the step.
    pub after: bool,
    /// Whether the step changes the fact, or needs it for the elements that violate the statement.
    pub matters: bool,
}

/// Names the elements of a counterexample. Their numbers follow the protocol's own orders.
struct Names<'a> {
    solver: &'a Solver,
    found: &'a Proposal,
    /// The pairs of all orders: relations of a sort with itself that no action changes.
    orders: Vec<(SortId, Vec<Vec<usize>>)>,
    /// The elements that the step and the broken statement are about.
    concerned: Vec<(SortId, usize)>,
}

impl Names<'_> {
    fn name(&self, sort: SortId, element: usize) -> String {
        let below = |element: usize| {
            let orders = self.orders.iter().filter(|(of, _)| *of == sort);
            orders.flat_map(|(_, pairs)| pairs).filter(|pair| pair[1] == element).count()
        };
        let index = (below(element), element);
        let all = 0..self.found.structure.sizes[sort];
        let number = all.filter(|other| (below(*other), *other) <= index).count();
        format!("{} {number}", spaced(self.solver.vocabulary.sorts[sort]))
    }

    fn tuple(&self, sorts: &[SortId], elements: &[usize]) -> Vec<String> {
        sorts.iter().zip(elements).map(|(sort, element)| self.name(*sort, *element)).collect()
    }
}

/// "ReadQuorum" as "read quorum".
fn spaced(name: &str) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    words
}

/// Describes the structure `found`, in which `goal` is false after `effect`.
pub(crate) fn describe_structure(
    solver: &mut Solver,
    found: &Proposal,
    system: &System,
    effect: &Effect,
    goal: &Formula,
) -> Counterexample {
    let sort_of = |solver: &mut Solver, variables: &[Variable]| -> Vec<SortId> {
        variables.iter().map(|variable| solver.vocabulary.sort(variable.sort)).collect()
    };
    let changing: Vec<_> = system.relations.iter().map(|relation| relation.name).collect();
    let facts: Vec<_> = system
        .relations
        .iter()
        .zip(&effect.relations)
        .map(|(before, after)| {
            let sorts = sort_of(solver, &before.variables);
            (before, sorts, holding(solver, found, before), holding(solver, found, after))
        })
        .collect();
    let arguments = sort_of(solver, &effect.arguments);
    let at: Vec<_> = effect.arguments.iter().map(|of| element(solver, found, *of)).collect();
    let (broken, broken_for) = first_violation(solver, found, goal);
    let broken = sort_of(solver, &broken);

    let vocabulary = &solver.vocabulary;
    let fixed = (1..vocabulary.relations.len()).filter(|relation| {
        !changing.contains(&vocabulary.relations[*relation].0)
            && *relation < found.structure.tables.len()
    });
    let fixed = Vec::from_iter(fixed.map(|relation| {
        let (name, sorts) = &vocabulary.relations[relation];
        FixedRelation { name, sorts, tuples: found.structure.tuples(vocabulary, relation) }
    }));
    let orders =
        fixed.iter().filter_map(|it| Some((it.ordered_sort()?, it.tuples.clone()))).collect();
    let of_step = arguments.iter().copied().zip(at.iter().copied());
    let of_statement = broken.iter().copied().zip(broken_for.iter().copied());
    let concerned = of_step.chain(of_statement).collect();
    let names = Names { solver, found, orders, concerned };
    let is_needed =
        |name: &str| [goal, &effect.guard].iter().any(|of| of.mentions(&|other| other == name));
    Counterexample {
        step: filled(called(effect.name), &numbers(arguments.len()), &names.tuple(&arguments, &at)),
        broken_for: names.tuple(&broken, &broken_for),
        setting: setting(&names, &fixed),
        facts: facts
            .iter()
            .flat_map(|(relation, sorts, before, after)| {
                changes(&names, relation, sorts, [before, after], is_needed(relation.name))
            })
            .collect(),
    }
}

fn called(name: &'static str) -> &'static str {
    name.split_once(": ").map_or(name, |(_, words)| words)
}

pub(crate) fn numbers(count: usize) -> Vec<String> {
    (0..count).map(|number| number.to_string()).collect()
}

/// `words` with the names of `arguments`, in braces, replaced by `things`.
pub(crate) fn filled(words: &str, arguments: &[impl AsRef<str>], things: &[String]) -> String {
    let pairs = arguments.iter().zip(things);
    pairs.fold(words.to_owned(), |words, (argument, thing)| {
        words.replace(&format!("{{{}}}", argument.as_ref()), thing)
    })
}

/// What an argument of the action stands for.
fn element(solver: &mut Solver, found: &Proposal, argument: Variable) -> usize {
    found.element[solver.values[solver.vocabulary.slot(argument)]]
}

/// The tuples for which a relation holds.
fn holding(solver: &mut Solver, found: &Proposal, relation: &Described) -> Vec<Vec<usize>> {
    let mut tuples = Vec::new();
    satisfying(solver, found, &relation.variables, &relation.holds, &mut |tuple| {
        tuples.push(tuple);
        false
    });
    tuples
}

/// Values of the variables of a "for all" for which its body is false, with those variables.
fn first_violation(
    solver: &mut Solver,
    found: &Proposal,
    goal: &Formula,
) -> (Vec<Variable>, Vec<usize>) {
    if let Formula::Join { all: true, parts } = goal {
        let each = parts.iter().map(|part| first_violation(solver, found, part));
        return each.into_iter().find(|(variables, _)| !variables.is_empty()).unwrap_or_default();
    }
    let Formula::Quantified { all: true, variables, body } = goal else {
        return Default::default();
    };
    let mut first = None;
    satisfying(solver, found, variables, &!Formula::clone(body), &mut |tuple| {
        first = Some(tuple);
        true
    });
    first.map_or_else(Default::default, |tuple| (variables.clone(), tuple))
}

/// Calls `each` with all values of `variables` for which `formula` is true, until it returns true.
fn satisfying(
    solver: &mut Solver,
    found: &Proposal,
    variables: &[Variable],
    formula: &Formula,
    each: &mut dyn FnMut(Vec<usize>) -> bool,
) {
    let node = solver.read(formula, false);
    let slots: Vec<_> = variables.iter().map(|of| solver.vocabulary.slot(*of)).collect();
    let known = |thing: &usize| found.element.get(*thing).copied().unwrap_or(0);
    let mut values: Vec<_> = solver.values.iter().map(known).collect();
    values.resize(solver.vocabulary.variables.len(), 0);
    let mut parts = vec![Vec::new(); slots.len()];
    // A "for all" that is violated where `formula` is true.
    parts.push(vec![node]);
    let evaluation = Evaluation {
        vocabulary: &solver.vocabulary,
        structure: &found.structure,
        work: &Cell::new(0),
        limit: u64::MAX,
    };
    evaluation.search(true, &slots, &parts, &mut values, &mut |values| {
        each(slots.iter().map(|slot| values[*slot]).collect())
    });
}

/// A relation that no action changes.
struct FixedRelation<'a> {
    name: &'a str,
    sorts: &'a [SortId],
    tuples: Vec<Vec<usize>>,
}

impl FixedRelation<'_> {
    /// The sort of both arguments, if this is a binary relation on one sort.
    fn ordered_sort(&self) -> Option<SortId> {
        matches!(self.sorts, [one, other] if one == other).then(|| self.sorts[0])
    }

    /// For example `member: (replica 1, quorum 1), (replica 2, quorum 1)`.
    fn line(&self, names: &Names<'_>) -> String {
        let mut tuples: Vec<_> = self.tuples.iter().map(|it| names.tuple(self.sorts, it)).collect();
        tuples.sort();
        if let Some(sort) = self.ordered_sort() {
            let mut all: Vec<_> =
                (0..names.found.structure.sizes[sort]).map(|it| names.name(sort, it)).collect();
            all.sort();
            for (gap, sign) in [(0, " ≤ "), (1, " < ")] {
                let ascending = (0..all.len())
                    .flat_map(|low| (low + gap..all.len()).map(move |high| [low, high]));
                if all.len() > 1
                    && tuples
                        .iter()
                        .cloned()
                        .eq(ascending.map(|pair| pair.map(|at| all[at].clone())))
                {
                    return format!("{}: {}", self.name, all.join(sign));
                }
            }
        }
        let each: Vec<_> = tuples.iter().map(|it| format!("({})", it.join(", "))).collect();
        format!(
            "{}: {}",
            self.name,
            if each.is_empty() { "none".to_owned() } else { each.join(", ") }
        )
    }
}

/// The fixed relations, and the values of functions.
fn setting(names: &Names<'_>, relations: &[FixedRelation<'_>]) -> Vec<String> {
    let mut lines: Vec<_> = relations.iter().map(|it| it.line(names)).collect();
    let functions = names.solver.vocabulary.functions.iter().zip(&names.found.structure.functions);
    for ((name, from, to), values) in functions {
        let pair = |(element, value): (usize, &usize)| {
            format!("{} → {}", names.name(*from, element), names.name(*to, *value))
        };
        lines.push(format!(
            "{name}: {}",
            Vec::from_iter(values.iter().enumerate().map(pair)).join(", ")
        ));
    }
    lines.sort();
    lines
}

fn changes(
    names: &Names<'_>,
    relation: &Described,
    sorts: &[SortId],
    [before, after]: [&[Vec<usize>]; 2],
    is_needed: bool,
) -> Vec<Fact> {
    let new = after.iter().filter(|tuple| !before.contains(tuple));
    let mut tuples: Vec<_> = before.iter().chain(new).collect();
    tuples.sort();
    let fact = |tuple: &Vec<usize>| {
        let things = names.tuple(sorts, tuple);
        let (was, is) = (before.contains(tuple), after.contains(tuple));
        let mut elements = sorts.iter().copied().zip(tuple.iter().copied());
        Fact {
            words: filled(relation.words, relation.arguments, &things),
            about: things.first().cloned(),
            before: was,
            after: is,
            matters: was != is || is_needed && elements.all(|of| names.concerned.contains(&of)),
        }
    };
    tuples.into_iter().map(fact).collect()
}
