//! Implements the search's interface for a cluster, by presenting each state of the cluster as a
//! row of numbers that identify the state's parts.

use std::hash::{Hash, Hasher};

use holdfast_contract::digest::Digest;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet, Timestamp};
use holdfast_search::Space;
use holdfast_search::space::{Image, Judged, Property, Renamings};
use holdfast_search::tables::{Charged, Front, FrontStep, Gate, Node, Step, Tables};

use crate::action::conditions_met;
use crate::model::{Action, State};
use crate::parts::Parts;

impl Space for Parts {
    fn tables(&self) -> &Tables {
        &self.tables
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn kinds(&self) -> usize {
        self.kinds.len()
    }

    fn tick_kind(&self) -> u8 {
        self.counts_as(&Action::Tick { clocks: ReplicaSet::EMPTY })
    }

    fn tick_action(&self, clocks: u32) -> u32 {
        let replicas = (0..ReplicaSet::CAPACITY).filter(|id| clocks & 1 << id != 0).map(ReplicaId);
        self.actions.intern(Action::Tick { clocks: replicas.collect() })
    }

    fn is_hasty(&self) -> bool {
        self.cluster.environment.stability.is_hasty
    }

    fn ticking(&self, clocks: &[u64]) -> Vec<u32> {
        let clocks: Vec<_> = clocks.iter().copied().map(Timestamp).collect();
        let bits = |set: ReplicaSet| set.iter().fold(0, |bits, replica| bits | 1 << replica.0);
        self.cluster.ticking(&clocks).map(bits).collect()
    }

    fn initial(&self) -> Vec<u32> {
        match self.start.last() {
            Some((state, _)) => self.split(&State { broken: 0, ..state.clone() }),
            None => self.split(&self.cluster.initial_state()),
        }
    }

    fn clock(&self, place: u32) -> u64 {
        self.places.get(place).clock.0
    }

    fn is_down(&self, place: u32) -> bool {
        self.places.get(place).process.is_none()
    }

    fn gate(&self, action: u32) -> Gate {
        self.gate_of(action)
    }

    fn front(&self, front: u32) -> Front {
        let front = self.fronts.get(front);
        let State { budget, partitioned, stable, .. } = front.state;
        Front {
            history: front.history,
            conditions: conditions_met(budget, partitioned, stable),
            is_stable: stable,
            may_tick: budget.ticks > 0,
            has_panicked: front.state.panicked.is_some(),
        }
    }

    fn front_steps(&self, front: u32) -> &[FrontStep] {
        let front = self.fronts.get(front);
        front.steps.get_or_init(|| self.work_out_front_steps(front))
    }

    fn node_steps(&self, me: usize, node: &Node) -> Vec<Step> {
        self.work_out_steps(me, node)
    }

    fn arrive(&self, me: usize, node: u32, parcel: u32) -> (u32, u32) {
        self.with_parcel(me, self.tables.node(me, node), parcel)
    }

    fn tick(&self, me: usize, node: u32) -> (u32, u32) {
        self.changed(me, node, |state| {
            let place = &mut state.places[me];
            place.clock = place.clock.plus(1);
        })
    }

    /// The front after a replica's step.
    fn charge(&self, front: u32, charge: u32) -> Charged {
        let charge = self.charges.get(charge);
        let mut state = self.fronts.get(front).state.clone();
        state.budget = state.budget.less(charge.price);
        self.cluster.send(&mut state, charge.replies.iter().cloned());
        state.panicked.clone_from(&charge.panicked);
        Charged { front: self.front_of(&state), has_panicked: state.panicked.is_some() }
    }

    fn panicked(&self, front: u32, message: &str) -> u32 {
        let state = self.fronts.get(front).state.clone();
        self.front_of(&State { panicked: Some(message.into()), ..state })
    }

    fn judge(&self, row: &[u32], is_quiescent: bool, properties: u32) -> Vec<Judged> {
        self.judgements(row, is_quiescent, properties.into())
    }

    fn judge_step(&self, before: &[u32], after: &[u32]) -> (u32, bool) {
        self.broken_by(before, after)
    }

    fn digest(&self, column: usize, id: u32) -> u64 {
        let mut hasher = Digest::default();
        if column < self.replicas() {
            let node = self.tables.node(column, id);
            self.places.get(node.place).hash(&mut hasher);
            self.inboxes.get(node.inbox).hash(&mut hasher);
        } else {
            self.fronts.get(id).state.hash(&mut hasher);
        }
        hasher.finish()
    }

    fn symmetry(&self) -> Result<Option<Renamings>, String> {
        self.renamings()
    }

    fn renamed(&self, column: usize, id: u32, by: usize) -> Image {
        self.image(column, id, by)
    }

    fn is_asymmetric(&self, me: usize, node: u32) -> bool {
        self.renamed.asymmetric_nodes.get([me as u32, node, 0]).is_some()
    }

    /// The size of the tables in bytes, without the data that parts refer to.
    fn bytes(&self) -> usize {
        let known = [
            &self.reaction_of,
            &self.taken,
            &self.settled,
            &self.kept,
            &self.unions,
            &self.answers,
        ];
        known.iter().map(|known| known.bytes()).sum::<usize>()
            + self.places.bytes()
            + self.inboxes.bytes()
            + self.parcels.bytes()
            + self.fronts.bytes()
            + self.histories.bytes()
            + self.renamed.bytes()
            + self.local_steps.bytes()
    }
}
