//! Decodes rows into states that properties can read. One state is kept, and only the parts that
//! differ from the last row are replaced.

use std::sync::Arc;

use stateright::actor::{ActorModelState, Envelope, Network};

use crate::parts::{PartId, Parts};
use crate::{SharedActor, SharedHistory};

/// The number of histories of which a thread keeps a copy, because copying one usually takes many
/// allocations.
const KEPT_HISTORIES: usize = 1 << 10;

/// A state with its row.
pub(crate) struct Shown<'a, A: SharedActor, C, H: SharedHistory> {
    parts: &'a Parts<'a, A, C, H>,
    row: Vec<PartId>,
    state: ActorModelState<A, H>,
    histories: Vec<Option<(PartId, H)>>,
}

impl<'a, A: SharedActor, C, H: SharedHistory> Shown<'a, A, C, H> {
    pub(crate) fn new(parts: &'a Parts<'a, A, C, H>, state: ActorModelState<A, H>) -> Self {
        Self { parts, row: parts.row_of(&state), state, histories: vec![None; KEPT_HISTORIES] }
    }

    /// The state of `row`.
    pub(crate) fn state(&mut self, row: &[PartId]) -> &ActorModelState<A, H> {
        let parts = self.parts;
        for (me, nodes) in parts.nodes.iter().enumerate() {
            if self.row[me] != row[me] {
                let [was, is] = [self.row[me], row[me]].map(|id| nodes.get(id));
                if was.local != is.local {
                    self.replace_local(me, is.local);
                }
                if was.inbox != is.inbox {
                    self.replace_inbox(&was.inbox, &is.inbox);
                }
            }
        }
        let [history, last] = [parts.history_column(), parts.last_column()];
        if self.row[history] != row[history] {
            self.replace_history(self.row[history], row[history]);
        }
        if let Network::UnorderedDuplicating(_, envelope) = &mut self.state.network
            && self.row[last] != row[last]
        {
            *envelope = row[last].checked_sub(1).map(|id| parts.envelope(id).clone());
        }
        self.row.copy_from_slice(row);
        &self.state
    }

    fn replace_local(&mut self, me: usize, local: PartId) {
        let (state, local) = (&mut self.state, self.parts.locals[me].get(local));
        state.actor_states[me] = Arc::clone(&local.state);
        // These seldom change, and a copy allocates.
        if state.timers_set[me].iter().ne(local.timers.iter()) {
            state.timers_set[me] = local.timers.clone();
        }
        if state.random_choices[me].map.iter().ne(local.choices.map.iter()) {
            state.random_choices[me] = local.choices.clone();
        }
        state.crashed[me] = local.is_crashed;
        state.actor_storages[me].clone_from(&local.storage);
    }

    fn replace_history(&mut self, was: PartId, is: PartId) {
        let kept = self.histories[is as usize % KEPT_HISTORIES].take_if(|(id, _)| *id == is);
        let history = kept.map_or_else(|| self.parts.histories.get(is).value.clone(), |(_, it)| it);
        let earlier = std::mem::replace(&mut self.state.history, history);
        self.histories[was as usize % KEPT_HISTORIES] = Some((was, earlier));
    }

    fn replace_inbox(&mut self, was: &[PartId], is: &[PartId]) {
        let envelope = |id: &PartId| self.parts.envelope(*id);
        // An inbox is sorted, and usually gains or loses only a few envelopes.
        let first = was.iter().zip(is).take_while(|(one, other)| one == other).count();
        let last = was[first..].iter().rev().zip(is[first..].iter().rev());
        let last = last.take_while(|(one, other)| one == other).count();
        let [old, new] = [was, is].map(|it| &it[first..it.len() - last]);
        let copies = |inbox: &[PartId], id: &PartId| inbox.iter().filter(|it| *it == id).count();
        let changed = old.iter().chain(new).filter(|id| copies(old, id) != copies(new, id));
        match &mut self.state.network {
            Network::UnorderedDuplicating(all, _) => {
                changed.for_each(|id| match new.contains(id) {
                    true => _ = all.insert(envelope(id).clone()),
                    false => _ = all.remove(envelope(id)),
                })
            }
            Network::UnorderedNonDuplicating(all) => changed.for_each(|id| match copies(is, id) {
                0 => _ = all.remove(envelope(id)),
                count => _ = all.insert(envelope(id).clone(), count),
            }),
            Network::Ordered(links) => {
                let link = |id: &PartId| (envelope(id).src, envelope(id).dst);
                let is_one_link = |one: &PartId, next: &PartId| link(one) == link(next);
                let is_in = |inbox: &[PartId], queue: &[PartId]| {
                    inbox.chunk_by(is_one_link).any(|it| it == queue)
                };
                for queue in was.chunk_by(is_one_link).filter(|it| !is_in(is, it)) {
                    links.remove(&link(&queue[0]));
                }
                for queue in is.chunk_by(is_one_link).filter(|it| !is_in(was, it)) {
                    let messages =
                        queue.iter().map(envelope).map(|Envelope { msg, .. }| msg.clone());
                    links.insert(link(&queue[0]), messages.collect());
                }
            }
        }
    }
}
