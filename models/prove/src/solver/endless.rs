//! Explains why the solver may not terminate, by finding a chain of functions and "for all … exists
//! …" quantifiers that leads from a sort (a type) back to the same sort.

use std::collections::{BTreeSet, VecDeque};

use super::Solver;
use crate::formula::Formula;
use crate::vocabulary::{Node, NodeId, SortId};

/// For each element of the first sort there is one of the second.
type Edge = (SortId, SortId);

/// The edges of a shortest cycle, in order.
fn cycle(edges: &[Edge]) -> Option<Vec<Edge>> {
    let edges = BTreeSet::from_iter(edges.iter().copied());
    let mut paths: VecDeque<_> = edges.iter().map(|edge| vec![*edge]).collect();
    while let Some(path) = paths.pop_front() {
        let (_, end) = *path.last()?;
        if end == path[0].0 {
            return Some(path);
        }
        let next =
            edges.iter().filter(|(from, to)| *from == end && path.iter().all(|it| it.1 != *to));
        paths.extend(next.map(|edge| [&path[..], &[*edge]].concat()));
    }
    None
}

impl Solver {
    /// Whether the formulas in use lead from a sort back to it.
    pub(crate) fn has_cycle(&self) -> bool {
        let mut edges: Vec<_> = self.vocabulary.functions.iter().map(|of| (of.1, of.2)).collect();
        self.asserted.iter().for_each(|node| self.steps(*node, &mut Vec::new(), &mut edges));
        cycle(&edges).is_some()
    }

    /// Describes a cycle in the `named` formulas, with the origins of each of its edges.
    pub(crate) fn describe_cycle(named: impl Iterator<Item = (String, Formula)>) -> Option<String> {
        let (mut solver, mut origins) = (Self::default(), Vec::new());
        for (name, formula) in named {
            let (node, mut edges) = (solver.vocabulary.read(&formula, true), Vec::new());
            solver.steps(node, &mut Vec::new(), &mut edges);
            origins.push((name, edges));
        }
        let functions = solver.vocabulary.functions.iter();
        origins.extend(
            functions.map(|(name, from, to)| (format!("the function {name}"), vec![(*from, *to)])),
        );
        let cycle = cycle(&Vec::from_iter(origins.iter().flat_map(|(_, edges)| edges).copied()))?;
        let sorts = &solver.vocabulary.sorts;
        let mut text = sorts[cycle[0].0].to_owned();
        cycle.iter().for_each(|(_, to)| text += &format!(" → {}", sorts[*to]));
        for edge in cycle {
            let names: Vec<_> =
                origins.iter().filter(|it| it.1.contains(&edge)).map(|it| &*it.0).collect();
            text += &format!(
                ". {} → {} comes from {}",
                sorts[edge.0],
                sorts[edge.1],
                names.join(", and from ")
            );
        }
        Some(text)
    }

    /// Adds a step for each "exists" below a "for all", from the sort of the latter to that of the
    /// former.
    fn steps(&self, node: NodeId, outer: &mut Vec<SortId>, steps: &mut Vec<Edge>) {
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
