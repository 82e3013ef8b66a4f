//! Separates the messages in flight from the rest of each part of a state, for the search that
//! treats states as one if they differ only in those messages.

use std::sync::atomic::Ordering;

use holdfast_cluster::{NetworkKind, Property, Stability};
use holdfast_search::Inboxes;

use crate::model::{Network, State};
use crate::parts::Parts;

impl Parts {
    /// The interface for merging. `None` if the cluster has steps or properties that are known to
    /// depend on a message being absent. Whether an invariant reads quiescence shows only during
    /// the search.
    pub(crate) fn mergeable(&self) -> Option<&dyn Inboxes> {
        let (cluster, environment) = (&self.judged, self.judged.environment);
        // In a stable period, timeouts wait until no message is left.
        let is_lossy =
            environment.network != NetworkKind::Fifo && environment.stability == Stability::NONE;
        let is_mergeable = is_lossy
            && !cluster.properties.iter().any(Property::is_liveness)
            && !cluster.is_single_replica()
            && !cluster.protocol.is_black_box();
        is_mergeable.then_some(self)
    }

    fn front_with(&self, front: u32, network: Network) -> u32 {
        self.front_of(&State { network, ..self.fronts.get(front).state.clone() })
    }
}

impl Inboxes for Parts {
    fn emptied(&self, column: usize, part: u32) -> u32 {
        if column == self.replicas() {
            return self.front_with(part, Network::empty());
        }
        let node = self.tables.node(column, part);
        // A disk's notice is part of the core, because it keeps the next notice from being sent.
        let mut notice = self.inboxes.get(node.inbox).clone();
        notice.forget(|it| !it.is_notice());
        self.node(column, node.place, self.inboxes.intern(notice))
    }

    fn merged(&self, column: usize, one: u32, other: u32) -> u32 {
        let kind = self.cluster.environment.network;
        if column == self.replicas() {
            let [merged, _] = self.unions.get_or([one, other, 1], || {
                let [these, those] =
                    [one, other].map(|front| &self.fronts.get(front).state.network);
                [self.front_with(one, these.merged(kind, those)), 0]
            });
            return merged;
        }
        let [one, other] = [one, other].map(|node| self.tables.node(column, node));
        let [inbox, _] = self.unions.get_or([one.inbox, other.inbox, 0], || {
            let merged = self.inboxes.get(one.inbox).merged(kind, self.inboxes.get(other.inbox));
            [self.inboxes.intern(merged), 0]
        });
        self.node(column, one.place, inbox)
    }

    fn steps_read_quiescence(&self) -> bool {
        self.steps_read_quiescence.load(Ordering::Relaxed)
    }
}
