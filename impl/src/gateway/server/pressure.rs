//! Takes memory and open files back from connections when the node runs out of them.

use std::io::{Read, Write};

use super::Server;
use crate::gateway::budget::{OWN, Usage};
use crate::gateway::counters::Counter;
use crate::refusals;

impl<S: Read + Write> Server<S> {
    /// Counts the memory that a connection uses now.
    pub(super) fn count(&mut self, id: u64) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        let usage = connection.usage(self.work.are_answers_copies());
        self.budget.update(&mut connection.counted, usage);
        if connection.is_stranger() {
            self.strangers.insert(id);
        } else {
            self.strangers.remove(&id);
        }
    }

    /// Brings the connections' memory within the budgets.
    pub(super) fn relieve(&mut self) {
        while self.budget.has_too_many_commands()
            && let Some((_, id)) = (self.connections.iter())
                .filter(|(_, it)| it.counted.commands > OWN)
                .map(|(id, it)| (it.spare(), *id))
                .filter(|(spare, _)| *spare > OWN)
                .max()
        {
            if self.connections.get_mut(&id).is_some_and(|it| it.shed()) {
                self.count(id);
                self.activate(id);
            } else {
                self.evict(id, "it held the most of the node's memory for commands, which is full");
            }
        }
        while self.budget.has_too_much_output()
            && let Some((_, id)) = (self.connections.iter())
                .filter(|(_, it)| it.counted.output > OWN)
                .map(|(id, it)| (it.moved, *id))
                .min()
        {
            self.evict(id, "it has left answers unread, and the node's memory for them is full");
        }
    }

    /// Whether there is room for another connection, if need be in place of the oldest one whose
    /// client has not logged in.
    pub(super) fn make_room(&mut self) -> bool {
        let is_full = |it: &Self| it.connections.len() >= it.work.config.connections;
        if is_full(self)
            && let Some(&id) = self.strangers.first()
        {
            self.evict(id, "its client had not logged in, and all connections are taken");
        }
        !is_full(self)
    }

    fn evict(&mut self, id: u64, reason: &str) {
        let peer = self.connections.get(&id).map(|it| it.session.peer);
        refusals::warn("clients of Redis", peer, &reason);
        self.work.counters.count(Counter::ConnectionsStalled);
        self.close(id);
    }

    pub(super) fn close(&mut self, id: u64) {
        self.strangers.remove(&id);
        if let Some(mut connection) = self.connections.remove(&id) {
            self.budget.update(&mut connection.counted, Usage::default());
            connection.stream.finish();
        }
    }
}
