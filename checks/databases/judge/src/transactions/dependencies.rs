//! Builds a graph from selected kinds of dependencies between transactions, and finds cycles in it.

use super::frame::{Frame, Moments, moments};
use super::graph::{Edge, Graph, Why};
use super::observed::Observed;
use crate::history::History;

/// The dependencies of some kinds between transactions.
pub(super) fn dependencies(
    history: &History,
    observed: &Observed,
    session: bool,
    counts: impl Fn(&Why) -> bool,
) -> Moments {
    let mut moments = moments(history, observed, Frame { split: false, session, time: false });
    let mut graph = Graph::new(moments.graph.len());
    for from in 0..moments.graph.len() as u32 {
        for (to, why) in moments.graph.after(from) {
            if counts(why) {
                graph.add(from, *to, *why);
            }
        }
    }
    moments.graph = graph;
    moments
}

/// The path from a write to a reader that misses it, and back.
pub(super) fn missed(seen: &Moments, writer: u32, reader: u32, key: u32) -> Vec<Edge> {
    let everywhere = vec![0; seen.graph.len()];
    let mut edges = seen.graph.path(writer, reader, &everywhere).unwrap_or_default();
    edges.push(Edge { from: reader, to: writer, why: Why::Missed { key } });
    edges
}
