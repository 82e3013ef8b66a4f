//! A small model for tests, which consists of counters in a ring. A message increments a counter,
//! and at some values the counter sends a message to the next one.

use crate::space::{Image, Judged, Property, Renamings, Space};
use crate::store::intern::Interner;
use crate::tables::{Charged, Conditions, Front, FrontStep, Node, Reaction, Step, Tables};

/// Counters in a ring, with a limit on messages.
pub(crate) struct Ring {
    tables: Tables,
    /// The values of counters, and the numbers of messages in flight to one.
    counts: Interner<u32>,
    inboxes: Interner<u32>,
    /// The number of messages that may still be sent, and the steps that this allows.
    fronts: Interner<u32>,
    steps: boxcar::Vec<Box<[FrontStep]>>,
    budget: u32,
}

/// The value at which counters start again.
const MOST: u32 = 7;

impl Ring {
    pub(crate) fn new(counters: usize, budget: u32) -> Self {
        Self {
            tables: Tables::new(counters),
            counts: Interner::new(),
            inboxes: Interner::new(),
            fronts: Interner::new(),
            steps: boxcar::Vec::new(),
            budget,
        }
    }

    /// The value of each counter, the messages in flight to each, and the number that may still be
    /// sent.
    pub(crate) fn meaning(&self, row: &[u32]) -> Vec<u32> {
        let counters = self.tables.replicas();
        let nodes = row[..counters].iter().enumerate().flat_map(|(me, id)| {
            let node = self.tables.node(me, *id);
            [*self.counts.get(node.place), *self.inboxes.get(node.inbox)]
        });
        nodes.chain([*self.fronts.get(row[counters])]).collect()
    }

    fn node(&self, me: usize, count: u32, inbox: u32) -> u32 {
        let (place, inbox) = (self.counts.intern(count), self.inboxes.intern(inbox));
        self.tables.intern(me, Node::new(place, inbox))
    }
}

impl Space for Ring {
    fn tables(&self) -> &Tables {
        &self.tables
    }

    fn properties(&self) -> &[Property] {
        &[]
    }

    fn kinds(&self) -> usize {
        1
    }

    fn tick_kind(&self) -> u8 {
        0
    }

    fn tick_action(&self, clocks: u32) -> u32 {
        clocks
    }

    fn is_hasty(&self) -> bool {
        false
    }

    fn ticking(&self, _: &[u64]) -> Vec<u32> {
        Vec::new()
    }

    fn initial(&self) -> Vec<u32> {
        let nodes = (0..self.tables.replicas()).map(|me| self.node(me, 0, 0));
        nodes.chain([self.fronts.intern(self.budget), 0]).collect()
    }

    fn clock(&self, _: u32) -> u64 {
        0
    }

    fn front(&self, _: u32) -> Front {
        Front {
            history: 0,
            conditions: Conditions(0),
            may_tick: false,
            is_stable: false,
            has_panicked: false,
        }
    }

    fn front_steps(&self, front: u32) -> &[FrontStep] {
        let left = *self.fronts.get(front);
        let to_each = (0..self.tables.replicas() as u8).filter(|_| left > 0);
        let steps = to_each.map(|to| FrontStep {
            order: u32::from(to),
            front: self.fronts.intern(left - 1),
            action: u32::from(to),
            mail: Some((to, 0)),
            counts_if_new: false,
            is_fault: false,
            panics: false,
            kind: 0,
        });
        let steps = steps.collect();
        &self.steps[self.steps.push(steps)]
    }

    fn node_steps(&self, me: usize, node: &Node) -> Vec<Step> {
        let (count, inbox) = (*self.counts.get(node.place), *self.inboxes.get(node.inbox));
        if inbox == 0 {
            return Vec::new();
        }
        let count = (count + 1) % MOST;
        let next = ((me + 1) % self.tables.replicas()) as u8;
        let is_passed_on = count.is_multiple_of(3);
        let reaction = self.tables.push(Reaction {
            place: self.counts.intern(count),
            mail: if is_passed_on { Box::new([(next, 0)]) } else { Box::default() },
            charge: Tables::NO_CHARGE,
            action: 100 + me as u32,
        });
        vec![Step {
            order: 100 + me as u32,
            node: self.node(me, count, inbox - 1),
            reaction,
            broken: 0,
            conditions: Conditions(0),
            is_fault: false,
            kind: 0,
        }]
    }

    fn arrive(&self, me: usize, node: u32, _: u32) -> (u32, u32) {
        let node = self.tables.node(me, node);
        let (count, inbox) = (*self.counts.get(node.place), *self.inboxes.get(node.inbox));
        (self.node(me, count, inbox + 1), 0)
    }

    fn tick(&self, _: usize, node: u32) -> (u32, u32) {
        (node, 0)
    }

    fn charge(&self, front: u32, _: u32) -> Charged {
        Charged { front, has_panicked: false }
    }

    fn panicked(&self, front: u32, _: &str) -> u32 {
        front
    }

    fn judge(&self, _: &[u32], _: bool, _: u32) -> Vec<Judged> {
        Vec::new()
    }

    fn judge_step(&self, _: &[u32], _: &[u32]) -> (u32, bool) {
        (0, true)
    }

    fn digest(&self, _: usize, id: u32) -> u64 {
        u64::from(id)
    }

    fn symmetry(&self) -> Result<Option<Renamings>, String> {
        Ok(None)
    }

    fn renamed(&self, _: usize, id: u32, _: usize) -> Image {
        Image { id, digest: 0 }
    }

    fn bytes(&self) -> usize {
        0
    }
}
