//! Dependency graphs with labelled edges, and short cycles in them.

use std::collections::VecDeque;

/// The reason why one transaction precedes another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Why {
    /// The later transaction overwrites the earlier one's version (ww).
    Overwritten {
        /// The key that both transactions write.
        key: u32,
    },
    /// The later transaction reads the earlier one's version (wr).
    Read {
        /// The key that is written and then read.
        key: u32,
    },
    /// The earlier transaction reads a version that the later one overwrites (rw).
    Missed {
        /// The key that is read and then overwritten.
        key: u32,
    },
    /// Both transactions write a key, and other dependencies force this order of the writes.
    Forced {
        /// The key that both transactions write.
        key: u32,
        /// A transaction that had seen the earlier writer, and read the later writer's version.
        reader: Option<u32>,
    },
    /// One client ran both transactions in this order.
    Session,
    /// The earlier transaction returned before the later one was called.
    Time,
    /// A transaction begins before it commits.
    Within,
}

impl Why {
    /// The key, if the edge concerns one.
    pub(crate) const fn key(self) -> Option<u32> {
        match self {
            Self::Overwritten { key } | Self::Forced { key, .. } => Some(key),
            Self::Read { key } | Self::Missed { key } => Some(key),
            Self::Session | Self::Time | Self::Within => None,
        }
    }
}

/// A dependency, which says that one node of the graph must precede another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edge {
    /// The earlier node.
    pub from: u32,
    /// The later node.
    pub to: u32,
    /// The kind of dependency.
    pub why: Why,
}

/// A directed graph with a label on each edge.
#[derive(Clone, Debug)]
pub(crate) struct Graph<Label = Why> {
    edges: Vec<Vec<(u32, Label)>>,
    count: usize,
}

impl<Label: Clone> Graph<Label> {
    /// A graph without edges.
    #[must_use]
    pub(crate) fn new(nodes: usize) -> Self {
        Self { edges: vec![Vec::new(); nodes], count: 0 }
    }

    /// Adds an edge. Edges to the same node are ignored.
    pub(crate) fn add(&mut self, from: u32, to: u32, label: Label) {
        if from != to {
            self.count += 1;
            self.edges[from as usize].push((to, label));
        }
    }

    /// Adds a node.
    pub(super) fn grow(&mut self) -> u32 {
        self.edges.push(Vec::new());
        self.edges.len() as u32 - 1
    }

    /// The number of nodes.
    #[must_use]
    pub(super) const fn len(&self) -> usize {
        self.edges.len()
    }

    /// The approximate size in bytes. It allows for edge lists with twice the capacity that they
    /// need.
    #[must_use]
    pub(super) const fn size(&self) -> usize {
        self.edges.len() * size_of::<Vec<(u32, Label)>>()
            + 2 * self.count * size_of::<(u32, Label)>()
    }

    /// The direct successors of a node.
    #[must_use]
    pub(super) fn after(&self, node: u32) -> &[(u32, Label)] {
        &self.edges[node as usize]
    }

    /// A topological order; nothing if there is a cycle.
    #[must_use]
    pub(crate) fn sorted(&self) -> Option<Vec<u32>> {
        let mut missing = vec![0_u32; self.len()];
        for (to, _) in self.edges.iter().flatten() {
            missing[*to as usize] += 1;
        }
        let mut order: Vec<u32> = (0..self.len() as u32).collect();
        order.retain(|node| missing[*node as usize] == 0);
        let mut next = 0;
        while let Some(node) = order.get(next).copied() {
            next += 1;
            for (to, _) in &self.edges[node as usize] {
                missing[*to as usize] -= 1;
                if missing[*to as usize] == 0 {
                    order.push(*to);
                }
            }
        }
        (order.len() == self.len()).then_some(order)
    }
}

impl Graph {
    /// A short cycle, if there is one.
    #[must_use]
    pub(crate) fn cycle(&self) -> Option<Vec<Edge>> {
        /// The greatest number of starting nodes that are tried.
        const TRIED: usize = 64;
        /// The greatest number of edges that are followed in all. Each start may follow every edge.
        const FOLLOWED: usize = 50_000_000;
        if self.sorted().is_some() {
            return None;
        }
        let component = self.components();
        let mut sizes = vec![0_u32; self.len()];
        component.iter().for_each(|root| sizes[*root as usize] += 1);
        let mut nodes: Vec<u32> = (0..self.len() as u32)
            .filter(|node| sizes[component[*node as usize] as usize] > 1)
            .collect();
        nodes.sort_by_key(|node| sizes[component[*node as usize] as usize]);
        let cycles = nodes
            .iter()
            .take((FOLLOWED / (self.count + 1)).clamp(1, TRIED))
            .filter_map(|node| self.path(*node, *node, &component));
        cycles.min_by_key(Vec::len)
    }

    /// The shortest path between two nodes of one component.
    #[must_use]
    pub(super) fn path(&self, from: u32, to: u32, component: &[u32]) -> Option<Vec<Edge>> {
        let mut reached: Vec<Option<Edge>> = vec![None; self.len()];
        let mut waiting = VecDeque::from([from]);
        while let Some(node) = waiting.pop_front() {
            for (next, why) in &self.edges[node as usize] {
                let known = &mut reached[*next as usize];
                if known.is_some() || component[*next as usize] != component[from as usize] {
                    continue;
                }
                *known = Some(Edge { from: node, to: *next, why: *why });
                if *next == to {
                    return Some(trace(&reached, from, to));
                }
                waiting.push_back(*next);
            }
        }
        None
    }

    /// For each node, a representative of its strongly connected component (Tarjan 1972).
    #[must_use]
    pub(super) fn components(&self) -> Vec<u32> {
        const NONE: u32 = u32::MAX;
        let nodes = self.len();
        let mut component = vec![NONE; nodes];
        let mut index = vec![NONE; nodes];
        let mut low = vec![0_u32; nodes];
        let mut stack: Vec<u32> = Vec::new();
        let mut calls: Vec<(u32, usize)> = Vec::new();
        let mut count = 0;
        for start in 0..nodes as u32 {
            if index[start as usize] != NONE {
                continue;
            }
            calls.push((start, 0));
            while let Some((node, edge)) = calls.pop() {
                let at = node as usize;
                if edge == 0 {
                    index[at] = count;
                    low[at] = count;
                    count += 1;
                    stack.push(node);
                }
                if let Some((next, _)) = self.edges[at].get(edge) {
                    calls.push((node, edge + 1));
                    if index[*next as usize] == NONE {
                        calls.push((*next, 0));
                    } else if component[*next as usize] == NONE {
                        low[at] = low[at].min(index[*next as usize]);
                    }
                    continue;
                }
                if low[at] == index[at] {
                    while let Some(member) = stack.pop() {
                        component[member as usize] = node;
                        if member == node {
                            break;
                        }
                    }
                }
                if let Some((caller, _)) = calls.last() {
                    low[*caller as usize] = low[*caller as usize].min(low[at]);
                }
            }
        }
        component
    }
}

fn trace(reached: &[Option<Edge>], from: u32, to: u32) -> Vec<Edge> {
    let previous = |edge: &Edge| reached[edge.from as usize].filter(|_| edge.from != from);
    let mut path: Vec<Edge> = std::iter::successors(reached[to as usize], previous).collect();
    path.reverse();
    path
}
