//! Explains why the solver may not terminate, by finding a chain of functions and "for all … exists …" quantifiers that leads from a
//! sort (a type) back to the same sort.

use super::Solver;
use crate::vocabulary::{Node, NodeId, SortId};

impl Solver {
    /// Sorts on a way from a sort back to it, through functions and "for all … exists …".
    pub(crate) fn cycle(&self) -> Option<String> {
        let mut steps: Vec<_> = self.vocabulary.functions.iter().map(|of| (of.1, of.2)).collect();
        for node in &self.asserted {
            self.steps(*node, &mut Vec::new(), &mut steps);
        }
        let mut ways: Vec<Vec<SortId>> =
            (0..self.vocabulary.sorts.len()).map(|at| vec![at]).collect();
        while let Some(way) = ways.pop() {
            for (_, to) in steps.iter().filter(|(from, _)| Some(from) == way.last()) {
                if *to == way[0] {
                    let names = way.iter().chain([to]).map(|sort| self.vocabulary.sorts[*sort]);
                    return Some(names.collect::<Vec<_>>().join(" → "));
                }
                if !way.contains(to) {
                    ways.push([&way[..], &[*to]].concat());
                }
            }
        }
        None
    }

    /// Adds a step for each "exists" below a "for all", from the sort of the latter to that of the former.
    fn steps(&self, node: NodeId, outer: &mut Vec<SortId>, steps: &mut Vec<(SortId, SortId)>) {
        match &self.vocabulary.nodes[node] {
            Node::Holds { .. } => {}
            Node::Join { parts, .. } => {
                parts.iter().for_each(|part| self.steps(*part, outer, steps));
            }
            Node::Quantified { all, variables, parts } => {
                let depth = outer.len();
                let sorts = variables.iter().map(|slot| self.vocabulary.variables[*slot].1);
                if *all {
                    outer.extend(sorts);
                } else {
                    for to in sorts {
                        steps.extend(outer.iter().map(|from| (*from, to)));
                    }
                }
                parts.iter().flatten().for_each(|part| self.steps(*part, outer, steps));
                outer.truncate(depth);
            }
        }
    }
}
