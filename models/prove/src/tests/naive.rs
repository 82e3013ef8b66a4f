//! Formulas evaluated in the simplest way, apart from the code that is tested.

use std::collections::{BTreeMap, BTreeSet};

use crate::formula::{Formula, Name, Term, Variable};
use crate::solver::{Proposal, Solver};

/// A finite structure, by the names that formulas use.
#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    sizes: BTreeMap<&'static str, usize>,
    relations: BTreeMap<&'static str, BTreeSet<Vec<usize>>>,
    functions: BTreeMap<&'static str, Vec<usize>>,
    constants: BTreeMap<&'static str, usize>,
}

impl Model {
    pub(super) fn of(solver: &Solver, found: &Proposal) -> Self {
        let (vocabulary, structure) = (&solver.vocabulary, &found.structure);
        let relations = vocabulary.relations.iter().enumerate().skip(1);
        let functions = vocabulary.functions.iter().zip(&structure.functions);
        let constants = vocabulary.variables.iter().zip(&solver.values);
        Self {
            sizes: vocabulary.sorts.iter().copied().zip(structure.sizes.iter().copied()).collect(),
            relations: relations
                .map(|(id, (name, _))| {
                    (*name, structure.tuples(vocabulary, id).into_iter().collect())
                })
                .collect(),
            functions: functions.map(|((name, _, _), values)| (*name, values.clone())).collect(),
            constants: constants
                .filter_map(|((variable, _), thing)| match variable.name {
                    Name::Constant(name) => Some((name, found.element[*thing])),
                    Name::Variable(_) => None,
                })
                .collect(),
        }
    }

    pub(super) fn satisfies(&self, formula: &Formula) -> bool {
        self.is_true(formula, &mut Vec::new())
    }

    fn is_true(&self, formula: &Formula, values: &mut Vec<(Variable, usize)>) -> bool {
        match formula {
            Formula::Holds(name, terms) => {
                let tuple: Vec<_> = terms.iter().map(|term| self.value(term, values)).collect();
                if *name == "=" {
                    return tuple[0] == tuple[1];
                }
                self.relations.get(name).is_some_and(|tuples| tuples.contains(&tuple))
            }
            Formula::Not(inner) => !self.is_true(inner, values),
            Formula::Join { all: true, parts } => parts.iter().all(|of| self.is_true(of, values)),
            Formula::Join { all: false, parts } => parts.iter().any(|of| self.is_true(of, values)),
            Formula::Quantified { all, variables, body } => match variables.split_first() {
                None => self.is_true(body, values),
                Some((first, rest)) => {
                    let inner = Formula::Quantified {
                        all: *all,
                        variables: rest.to_vec(),
                        body: body.clone(),
                    };
                    let size = self.sizes.get(first.sort).copied().unwrap_or(1);
                    let mut each = (0..size).map(|value| {
                        values.push((*first, value));
                        let is_true = self.is_true(&inner, values);
                        values.pop();
                        is_true
                    });
                    if *all { each.all(|is_true| is_true) } else { each.any(|is_true| is_true) }
                }
            },
        }
    }

    fn value(&self, term: &Term, values: &[(Variable, usize)]) -> usize {
        let value = match term.variable.name {
            Name::Constant(name) => self.constants.get(name).copied().unwrap_or(0),
            Name::Variable(_) => {
                let bound = values.iter().rev().find(|(known, _)| *known == term.variable);
                bound.expect("formulas are closed").1
            }
        };
        match term.function {
            Some((name, _)) => self.functions.get(name).map_or(0, |images| images[value]),
            None => value,
        }
    }
}

/// All structures with one or two elements of each sort, for the names in [`super::random`].
pub(super) fn small_models() -> impl Iterator<Item = Model> {
    let sizes = [(1, 1), (1, 2), (2, 1), (2, 2)];
    sizes.into_iter().flat_map(|(a, b)| {
        let indices = [a, a * b, b * b, a, 1, 1];
        let bits: usize = indices.iter().sum();
        (0..1_usize << bits).filter_map(move |code| model(a, b, code))
    })
}

/// The structure with these sizes and bits; `None` if a bit names an element that is not there.
fn model(a: usize, b: usize, mut code: usize) -> Option<Model> {
    let mut bit = || {
        let bit = code & 1;
        code >>= 1;
        bit
    };
    let mut table = |rows: usize, columns: usize| -> BTreeSet<Vec<usize>> {
        let tuples = (0..rows).flat_map(|row| {
            (0..columns.max(1)).map(move |at| if columns == 0 { vec![row] } else { vec![row, at] })
        });
        tuples.filter(|_| bit() == 1).collect()
    };
    let relations = [("p", table(a, 0)), ("r", table(a, b)), ("t", table(b, b))];
    let images: Vec<_> = (0..a).map(|_| bit()).collect();
    let constants = [("c", bit()), ("d", bit())];
    let fits = images.iter().all(|image| *image < b) && constants[0].1 < a && constants[1].1 < b;
    fits.then(|| Model {
        sizes: [("a", a), ("b", b)].into(),
        relations: relations.into(),
        functions: [("f", images)].into(),
        constants: constants.into(),
    })
}
