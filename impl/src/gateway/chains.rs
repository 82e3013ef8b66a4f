//! Keeps the pipelined updates of each connection in order, although they are in flight together.
//!
//! Each update names its *predecessor*: the latest earlier one that has no answer yet. The
//! replica's node holds an update back until it has accepted that predecessor. So neither a lost
//! datagram nor a new leader can reorder them. An update starts only once its predecessor has a
//! client id, which may take a while if that is long.

use std::collections::BTreeMap;

use super::wanted::{Owner, Wanted};

#[derive(Default)]
pub(super) struct Chains {
    links: BTreeMap<Owner, Link>,
    /// The updates that may start now.
    released: Vec<Wanted>,
}

enum Link {
    /// Its predecessor has no client id yet.
    Waiting(Box<Wanted>),
    Starting,
    /// The index of its client id.
    Begun(usize),
}

impl Chains {
    /// Appends an update to the chain of its connection.
    pub(super) fn add(&mut self, wanted: Wanted) {
        let owner = wanted.owner;
        self.links.insert(owner, Link::Waiting(Box::new(wanted)));
        self.release(owner);
    }

    /// An update that may start now.
    pub(super) fn take_released(&mut self) -> Option<Wanted> {
        self.released.pop()
    }

    pub(super) fn on_begun(&mut self, owner: Owner, slot: usize) {
        let Some(link) = self.links.get_mut(&owner) else { return };
        *link = Link::Begun(slot);
        self.after(owner).into_iter().for_each(|next| self.release(next));
    }

    /// Removes an update that has ended. Returns the update that has named it, with its client id.
    pub(super) fn on_ended(&mut self, owner: Owner) -> Option<(Owner, usize)> {
        self.links.remove(&owner)?;
        let next = self.after(owner)?;
        self.release(next);
        Some((next, self.links.get(&next)?.slot()?))
    }

    /// The predecessor with its client id, if `owner` is in a chain and has one.
    pub(super) fn predecessor(&self, owner: Owner) -> Option<(Owner, usize)> {
        let (earlier, link) = self.links.get(&owner).and_then(|_| self.before(owner))?;
        Some((earlier, link.slot()?))
    }

    /// Removes the updates that have not started.
    pub(super) fn take_waiting(&mut self) -> Vec<Wanted> {
        let waiting = std::mem::take(&mut self.links).into_values();
        let waiting =
            waiting.filter_map(|it| if let Link::Waiting(it) = it { Some(*it) } else { None });
        waiting.chain(self.released.drain(..)).collect()
    }

    fn release(&mut self, owner: Owner) {
        if self.before(owner).is_none_or(|(_, it)| it.slot().is_some())
            && let Some(link @ Link::Waiting(_)) = self.links.get_mut(&owner)
            && let Link::Waiting(wanted) = std::mem::replace(link, Link::Starting)
        {
            self.released.push(*wanted);
        }
    }

    fn before(&self, owner: Owner) -> Option<(Owner, &Link)> {
        let (earlier, link) = self.links.range(..owner).next_back()?;
        (earlier.connection == owner.connection).then_some((*earlier, link))
    }

    fn after(&self, owner: Owner) -> Option<Owner> {
        let later = self.links.range(owner..).map(|(it, _)| *it).find(|it| *it != owner);
        later.filter(|it| it.connection == owner.connection)
    }
}

impl Link {
    const fn slot(&self) -> Option<usize> {
        if let Self::Begun(slot) = self { Some(*slot) } else { None }
    }
}
