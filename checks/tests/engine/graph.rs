//! A graph as a protocol: one replica, whose state is a node, with a timer for each edge label.

use holdfast_models::cluster::{Cluster, Environment, FaultBudget, Narrate, Property};
use holdfast_models::protocol::{Effects, Input, Protocol, Purpose};
use holdfast_models::vocabulary::{ReplicaId, Timestamp};
use proptest::prelude::*;

use crate::support::supervised::cluster_of;

/// For each node and each label, the target of the edge. An edge to the same node is absent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Graph {
    pub(crate) edges: Vec<Vec<u8>>,
    /// The number of labels for due steps; the others are faults.
    pub(crate) due: u8,
    /// The good nodes, as bits.
    pub(crate) good: u32,
}

impl Protocol for Graph {
    type Replica = u8;
    type Durable = u8;
    type Message = u8;
    type Timer = u8;

    fn replicas(&self) -> u8 {
        1
    }

    fn purpose(&self, label: u8) -> Purpose {
        if label < self.due { Purpose::Progress } else { Purpose::Suspicion }
    }

    fn start(&self, _: ReplicaId, _: Option<&u8>, _: Timestamp, effects: &mut Effects<Self>) -> u8 {
        effects.arm.extend(0..self.edges[0].len() as u8);
        0
    }

    fn step(
        &self,
        _: ReplicaId,
        node: &mut u8,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        match input {
            Input::Timeout(label) => {
                *node = self.edges[usize::from(*node)][usize::from(label)];
                effects.arm.push(label);
            }
            Input::Request { .. } | Input::Message { .. } => {}
        }
    }
}

impl Narrate for Graph {
    fn timeout(label: u8) -> String {
        format!("follows {label}")
    }

    fn change(&self, _: Option<&u8>, after: &u8) -> Vec<String> {
        vec![format!("is at {after}")]
    }
}

impl Graph {
    /// The graph as a cluster with `properties`.
    pub(crate) fn cluster(self, properties: Vec<Property<Self>>) -> Cluster<Self> {
        let unlimited = FaultBudget::UNLIMITED;
        let faults = FaultBudget { repeats: unlimited, suspicions: unlimited, ..FaultBudget::NONE };
        cluster_of(self, Environment { faults, ..Environment::CALM }, &[], properties)
    }

    fn is_good(&self, node: u8) -> bool {
        self.good & 1 << node != 0
    }
}

/// "Eventually for good": the run ends in good nodes.
pub(crate) const SETTLES: Property<Graph> = Property::eventually("settles", "", |view| {
    view.running().all(|(_, node)| view.protocol().is_good(*node))
});

/// "Recoverable": a good node always stays reachable.
pub(crate) const RECOVERS: Property<Graph> = Property::recoverable("recovers", "", |view| {
    view.running().all(|(_, node)| view.protocol().is_good(*node))
});

/// Random graphs with few nodes, in which about half of the edges are present.
pub(crate) fn graphs() -> impl Strategy<Value = Graph> {
    (1..12_u8, 1..4_usize, 0..2_usize).prop_flat_map(|(nodes, due, faults)| {
        let edge = prop_oneof![Just(None), (0..nodes).prop_map(Some)];
        let edges = prop::collection::vec(edge, due + faults);
        (prop::collection::vec(edges, usize::from(nodes)), any::<u32>(), any::<u32>()).prop_map(
            move |(edges, some, others)| Graph {
                edges: (0..)
                    .zip(edges)
                    .map(|(node, edges)| edges.iter().map(|to| to.unwrap_or(node)).collect())
                    .collect(),
                due: due as u8,
                good: some | others,
            },
        )
    })
}
