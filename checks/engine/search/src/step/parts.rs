//! Gives access to the parts of a model's states, such as a replica with its inbox, and to the
//! steps of each part. The model computes anything that is not cached yet, once.

use std::sync::atomic::Ordering;

use crate::space::Space;
use crate::tables::{Charged, Step, Tables};

/// Access to the tables of a model, and to the model itself for missing data.
#[derive(Clone, Copy)]
pub(crate) struct Parts<'a> {
    pub(crate) space: &'a dyn Space,
    pub(crate) tables: &'a Tables,
}

impl<'a> Parts<'a> {
    pub(crate) fn of(space: &'a dyn Space) -> Self {
        Self { space, tables: space.tables() }
    }

    pub(crate) const fn replicas(self) -> usize {
        self.tables.replicas()
    }

    pub(crate) const fn columns(self) -> usize {
        self.tables.columns()
    }

    /// The steps of node `id` of replica `me`, in order.
    pub(crate) fn steps(self, me: usize, id: u32) -> &'a [Step] {
        let Self { space, tables } = self;
        let node = tables.node(me, id);
        let list = node.steps.get_or_init(|| {
            let steps = space.node_steps(me, node);
            tables.worked_out.fetch_add(steps.len(), Ordering::Relaxed);
            let list = tables.steps.push(steps.into());
            u32::try_from(list).expect("no more lists than nodes")
        });
        &tables.steps[*list as usize]
    }

    pub(crate) fn arrive(self, me: u8, node: u32, parcel: u32) -> (u32, u32) {
        let arrive = || self.space.arrive(usize::from(me), node, parcel).into();
        self.tables.arrived.get_or([me.into(), node, parcel], arrive).into()
    }

    pub(crate) fn tick(self, me: u8, node: u32) -> (u32, u32) {
        let tick = || self.space.tick(usize::from(me), node).into();
        self.tables.ticked.get_or([me.into(), node, 0], tick).into()
    }

    pub(crate) fn charge(self, front: u32, charge: u32) -> Charged {
        let [front, has_panicked] = self.tables.charged.get_or([front, charge, 0], || {
            let Charged { front, has_panicked } = self.space.charge(front, charge);
            [front, has_panicked.into()]
        });
        Charged { front, has_panicked: has_panicked != 0 }
    }

    /// Turns `row` into the state after a panic: nothing else changes, and nothing else is checked.
    pub(crate) fn panic(self, row: &mut [u32], message: &str) {
        let front = self.replicas();
        row[front] = self.space.panicked(row[front], message);
        row[front + 1] = 0;
    }

    /// The size of the tables in bytes, without data that the model's parts refer to.
    pub(crate) fn bytes(self) -> usize {
        self.tables.bytes() + self.space.bytes()
    }
}
