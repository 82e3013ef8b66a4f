//! Interprets a solution of the SAT solver as a finite structure (a candidate model of the
//! first-order formulas). That works only if the solution respects the laws of equality.

use rustc_hash::FxHashMap;

use super::{Solver, Thing};
use crate::sat::Lit;
use crate::structure::Structure;
use crate::vocabulary::EQUAL;

/// A structure, and which element each term is.
pub(crate) struct Proposal {
    pub(crate) structure: Structure,
    /// The element that each term is, in its sort.
    pub(crate) element: Vec<usize>,
    /// For each sort, a term that is that element.
    pub(crate) things: Vec<Vec<Thing>>,
}

/// A clause that the solution violates, as the SAT solver knows nothing of equality; with an
/// equality to add.
pub(crate) struct Conflict {
    pub(crate) clause: Vec<Lit>,
    pub(crate) equal: Option<(Thing, Thing)>,
}

impl Proposal {
    pub(crate) fn of(solver: &Solver) -> Result<Self, Vec<Conflict>> {
        let equalities = Equalities::of(solver);
        let first = &equalities.first;
        let mut things = vec![Vec::new(); solver.vocabulary.sorts.len()];
        let mut element = vec![0; first.len()];
        for (thing, sort) in solver.things.iter().enumerate() {
            if first[thing] == thing {
                element[thing] = things[*sort].len();
                things[*sort].push(thing);
            } else {
                element[thing] = element[first[thing]];
            }
        }
        let sizes = things.iter().map(Vec::len).collect();
        let structure = Structure { sizes, tables: Vec::new(), functions: Vec::new() };
        let mut proposal = Self { structure, element, things };
        let mut conflicts = Vec::new();
        proposal.map_functions(solver, &equalities, &mut conflicts);
        proposal.fill_tables(solver, &equalities, &mut conflicts);
        if conflicts.is_empty() { Ok(proposal) } else { Err(conflicts) }
    }

    /// Equal terms have equal images.
    fn map_functions(
        &mut self,
        solver: &Solver,
        equalities: &Equalities,
        conflicts: &mut Vec<Conflict>,
    ) {
        let first = &equalities.first;
        for (function, (_, from, _)) in solver.vocabulary.functions.iter().enumerate() {
            let mut values = vec![0; self.structure.sizes[*from]];
            for (thing, same) in first.iter().enumerate() {
                let Some(image) = solver.images.get(&(function, thing)) else { continue };
                let other = solver.images[&(function, *same)];
                values[self.element[thing]] = self.element[other];
                if first[*image] != first[other] {
                    let clause = equalities.path(thing, *same);
                    conflicts.push(Conflict { clause, equal: Some((*image, other)) });
                }
            }
            self.structure.functions.push(values);
        }
    }

    /// A relation that holds for some terms holds for equal ones.
    fn fill_tables(
        &mut self,
        solver: &Solver,
        equalities: &Equalities,
        conflicts: &mut Vec<Conflict>,
    ) {
        let first = &equalities.first;
        let size =
            |sorts: &Vec<usize>| sorts.iter().map(|sort| self.structure.sizes[*sort]).product();
        let relations = &solver.vocabulary.relations;
        let tables = relations.iter().map(|(_, sorts)| vec![false; size(sorts)]).collect();
        self.structure.tables = tables;
        let mut seen: FxHashMap<_, (&Vec<Thing>, Lit)> = FxHashMap::default();
        for atom in &solver.atoms {
            let holds = solver.sat.is(atom.literal);
            if atom.relation == EQUAL {
                let (one, other) = (atom.things[0], atom.things[1]);
                if !holds && first[one] == first[other] {
                    let mut clause = equalities.path(one, other);
                    clause.push(atom.literal);
                    conflicts.push(Conflict { clause, equal: None });
                }
                continue;
            }
            let tuple = atom.things.iter().map(|thing| self.element[*thing]);
            let row = self.structure.row(&solver.vocabulary, atom.relation, tuple);
            self.structure.tables[atom.relation][row] = holds;
            let (others, literal) =
                *seen.entry((atom.relation, row)).or_insert((&atom.things, atom.literal));
            if solver.sat.is(literal) != holds {
                let pairs = atom.things.iter().zip(others);
                let mut clause: Vec<_> =
                    pairs.flat_map(|(one, other)| equalities.path(*one, *other)).collect();
                clause.extend(if holds {
                    [!atom.literal, literal]
                } else {
                    [atom.literal, !literal]
                });
                conflicts.push(Conflict { clause, equal: None });
            }
        }
    }
}

/// The equalities that the solution asserts, as a graph of terms.
struct Equalities {
    /// For each term, those that an atom says are equal to it, with the literal of that atom.
    neighbours: Vec<Vec<(Thing, Lit)>>,
    /// For each term, the first term that is equal to it.
    first: Vec<Thing>,
}

impl Equalities {
    fn of(solver: &Solver) -> Self {
        let mut neighbours = vec![Vec::new(); solver.things.len()];
        let mut first: Vec<Thing> = (0..solver.things.len()).collect();
        let equalities = solver.atoms.iter().filter(|atom| atom.relation == EQUAL);
        for atom in equalities.filter(|atom| solver.sat.is(atom.literal)) {
            let (one, other) = (atom.things[0], atom.things[1]);
            neighbours[one].push((other, atom.literal));
            neighbours[other].push((one, atom.literal));
            let (kept, merged) = (first[one].min(first[other]), first[one].max(first[other]));
            first.iter_mut().filter(|thing| **thing == merged).for_each(|thing| *thing = kept);
        }
        Self { neighbours, first }
    }

    /// The negated literals of a shortest chain of equalities between two terms, for use in a
    /// conflict clause.
    fn path(&self, from: Thing, to: Thing) -> Vec<Lit> {
        let mut reached: Vec<(Thing, Vec<Lit>)> = vec![(from, Vec::new())];
        let mut next = 0;
        while let Some((here, path)) = reached.get(next).cloned() {
            if here == to {
                return path;
            }
            for (there, literal) in &self.neighbours[here] {
                if !reached.iter().any(|(known, _)| known == there) {
                    reached.push((*there, [&path[..], &[!*literal]].concat()));
                }
            }
            next += 1;
        }
        unreachable!("equal things are connected by equalities")
    }
}
