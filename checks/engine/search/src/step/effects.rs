//! One thread's cache of the effects that a step has on other parts of the state, for example on
//! the replica that a message is sent to. On a cache miss, the thread asks the shared tables.

use std::collections::HashMap;

use rustc_hash::FxBuildHasher;

use super::parts::Parts;
use crate::store::cache::{Cache, entry};
use crate::tables::Charged;

/// The known effects. Those with violations are rare, and not stored.
pub(crate) struct Effects<'a> {
    parts: Parts<'a>,
    /// Nodes after the arrival of a parcel: by replica, node and parcel.
    arrived: Cache<u32>,
    /// Fronts after a charge: by front and charge.
    charged: Cache<Charged>,
    /// For each replica and node, the node after a clock tick.
    ticked: Vec<Vec<u32>>,
    /// Sets of clocks that may tick together, by the readings of all clocks.
    ticking: HashMap<Box<[u64]>, Box<[u32]>, FxBuildHasher>,
    clocks: Vec<u64>,
}

/// No node has this number.
const UNKNOWN: u32 = u32::MAX;

impl<'a> Effects<'a> {
    pub(crate) fn new(parts: Parts<'a>) -> Self {
        Self {
            parts,
            arrived: Cache::new(1 << 13),
            charged: Cache::new(1 << 10),
            ticked: vec![Vec::new(); parts.replicas()],
            ticking: HashMap::default(),
            clocks: Vec::new(),
        }
    }

    /// The node of replica `to` after the arrival of `parcel`, with the violations that this shows.
    #[inline]
    pub(crate) fn arrive(&mut self, to: u8, node: u32, parcel: u32) -> (u32, u32) {
        let question = [to.into(), node, parcel];
        if let Some(node) = self.arrived.get(question) {
            return (node, 0);
        }
        let (node, breaks) = self.parts.arrive(to, node, parcel);
        if breaks == 0 {
            self.arrived.put(question, node);
        }
        (node, breaks)
    }

    /// The front after a charge.
    #[inline]
    pub(crate) fn charge(&mut self, front: u32, charge: u32) -> Charged {
        self.charged.get_or([front, charge, 0], || self.parts.charge(front, charge))
    }

    /// The sets of clocks that may tick together in a state with these places.
    pub(crate) fn tick_together(&mut self, places: impl Iterator<Item = u32>) -> &[u32] {
        let Self { parts, ticking, clocks, .. } = self;
        clocks.clear();
        clocks.extend(places.map(|place| parts.space.clock(place)));
        if !ticking.contains_key(&**clocks) {
            ticking.insert(clocks.clone().into(), parts.space.ticking(clocks).into());
        }
        &ticking[&**clocks]
    }

    /// Lets the clocks in a set tick.
    pub(crate) fn tick(&mut self, row: &mut [u32], clocks: u32) {
        let Self { parts, ticked, .. } = self;
        for (me, ticked) in ticked.iter_mut().enumerate().filter(|(me, _)| clocks & 1 << me != 0) {
            change(ticked, me, row, |node| parts.tick(me as u8, node));
        }
    }
}

/// Replaces the node of replica `me` by its entry in the cache `known`. Calls `ask` on a cache
/// miss.
fn change(known: &mut Vec<u32>, me: usize, row: &mut [u32], ask: impl FnOnce(u32) -> (u32, u32)) {
    let before = row[me];
    if let Some(after) = known.get(before as usize).filter(|after| **after != UNKNOWN) {
        row[me] = *after;
        return;
    }
    let (after, breaks) = ask(before);
    if breaks == 0 {
        *entry(known, before as usize, UNKNOWN) = after;
    }
    row[me] = after;
    *row.last_mut().expect("violations are in the last column") |= breaks;
}
