//! Finite structures of first-order logic (sets of objects with relations and functions), and the
//! evaluation of a formula in such a structure.

use std::cell::Cell;

use crate::vocabulary::{EQUAL, FunctionId, Node, NodeId, RelationId, Slot, Vocabulary};

/// A finite structure: the elements of each sort are numbered from 0.
#[derive(Clone, Debug)]
pub(crate) struct Structure {
    /// The number of elements of each sort.
    pub(crate) sizes: Vec<usize>,
    /// For each relation, whether it holds for each tuple; the last element varies fastest. None
    /// for equality.
    pub(crate) tables: Vec<Vec<bool>>,
    /// For each function, its values.
    pub(crate) functions: Vec<Vec<usize>>,
}

impl Structure {
    /// The row of a tuple in the table of `relation`.
    pub(crate) fn row(
        &self,
        vocabulary: &Vocabulary,
        relation: RelationId,
        tuple: impl IntoIterator<Item = usize>,
    ) -> usize {
        let sorts = &vocabulary.relations[relation].1;
        tuple.into_iter().zip(sorts).fold(0, |row, (at, sort)| row * self.sizes[*sort] + at)
    }

    /// The tuples for which `relation` holds.
    pub(crate) fn tuples(&self, vocabulary: &Vocabulary, relation: RelationId) -> Vec<Vec<usize>> {
        let sorts = &vocabulary.relations[relation].1;
        let holding = self.tables[relation].iter().enumerate().filter(|(_, holds)| **holds);
        holding.map(|(row, _)| self.tuple(sorts, row)).collect()
    }

    pub(crate) fn tuple(&self, sorts: &[usize], mut row: usize) -> Vec<usize> {
        let mut tuple: Vec<_> = sorts
            .iter()
            .rev()
            .map(|sort| {
                let element = row % self.sizes[*sort];
                row /= self.sizes[*sort];
                element
            })
            .collect();
        tuple.reverse();
        tuple
    }
}

/// A structure in which formulas are evaluated, with a limit to the work.
pub(crate) struct Evaluation<'a> {
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) structure: &'a Structure,
    /// How many relations have been looked up.
    pub(crate) work: &'a Cell<u64>,
    pub(crate) limit: u64,
}

impl Evaluation<'_> {
    /// Whether `node` is true for these values of its variables. Meaningless once the limit is
    /// reached.
    pub(crate) fn is_true(&self, node: NodeId, values: &mut Vec<usize>) -> bool {
        match &self.vocabulary.nodes[node] {
            Node::Holds { positive, relation, arguments } => {
                self.holds(*relation, arguments, values) == *positive
            }
            Node::Join { all, parts } => {
                parts.iter().all(|part| self.is_true(*part, values) == *all) == *all
            }
            Node::Quantified { all, variables, parts } => {
                self.search(*all, variables, parts, values, &mut |_| true) != *all
            }
        }
    }

    fn holds(
        &self,
        relation: RelationId,
        arguments: &[(Slot, Option<FunctionId>)],
        values: &[usize],
    ) -> bool {
        self.work.set(self.work.get() + 1);
        let value = |(slot, function): &(Slot, Option<FunctionId>)| match function {
            Some(function) => self.structure.functions[*function][values[*slot]],
            None => values[*slot],
        };
        if relation == EQUAL {
            return value(&arguments[0]) == value(&arguments[1]);
        }
        let row = self.structure.row(self.vocabulary, relation, arguments.iter().map(value));
        self.structure.tables[relation][row]
    }

    /// Looks for values of `variables` that violate a "for all", or satisfy an "exists". `found`
    /// says when to stop. Returns whether it did.
    pub(crate) fn search(
        &self,
        all: bool,
        variables: &[Slot],
        parts: &[Vec<NodeId>],
        values: &mut Vec<usize>,
        found: &mut dyn FnMut(&[usize]) -> bool,
    ) -> bool {
        if self.work.get() > self.limit
            || parts[0].iter().any(|part| self.is_true(*part, values) == all)
        {
            return false;
        }
        let Some((variable, others)) = variables.split_first() else { return found(values) };
        let sort = self.vocabulary.variables[*variable].1;
        (0..self.structure.sizes[sort]).any(|value| {
            values[*variable] = value;
            self.search(all, others, &parts[1..], values, found)
        })
    }
}
