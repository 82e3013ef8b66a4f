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
        while let Some(most) = self.budget.most_commands()
            && let Some((_, id)) = (self.connections.iter())
                .filter(|(_, it)| it.counted.commands > most)
                .map(|(id, it)| (it.spare(), *id))
                .filter(|(spare, _)| *spare > most)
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

#[cfg(test)]
mod tests {
    use std::io::{self, Cursor, ErrorKind};
    use std::sync::Arc;
    use std::time::{Duration, Instant};

    use holdfast_models::vocabulary::ReplicaId;

    use super::*;
    use crate::bounds::MAX_VALUE;
    use crate::gateway::{Config, Seals, Surroundings};
    use crate::hosted::{Coordination, Service};
    use crate::native::ClientKey;
    use crate::submission::{Status, Submitter};

    /// A client that sends its input, and never reads. A real socket would hide megabytes.
    struct Greedy(Cursor<Arc<[u8]>>);

    impl Read for Greedy {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            Some(self.0.read(buffer)?).filter(|it| *it > 0).ok_or(ErrorKind::WouldBlock.into())
        }
    }

    impl Write for Greedy {
        fn write(&mut self, _: &[u8]) -> io::Result<usize> {
            Err(ErrorKind::WouldBlock.into())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    #[cfg_attr(not(feature = "long-tests"), ignore = "long")]
    fn the_clients_that_have_not_read_for_the_longest_time_are_closed_first() {
        let seals = Seals { clients: ClientKey::derive("test", None), replicas: [].into() };
        let service = Service {
            coordination: Coordination::Leader,
            guaranteed_followers: 0,
            reads_compete: false,
            reports_aborts: false,
        };
        let config = Config { unread: 0, stalled: Duration::MAX, ..Config::new(seals, service) };
        let status = Status::new("test".to_owned(), ReplicaId(0), 1);
        let (submitter, _submitted) = Submitter::new(1, Vec::new(), status, || ());
        let (native, port, counters, is_stopping) = Default::default();
        let around = Surroundings { native, port, wake: Box::new(|| ()), counters, is_stopping };
        let mut server = Server::new(config, submitter, around).expect("it is the first boot");
        let value = "v".repeat(MAX_VALUE - 100);
        let echo = format!("*2\r\n$4\r\nECHO\r\n${}\r\n{value}\r\n", value.len());
        let (input, now) = (Arc::<[u8]>::from(echo.as_bytes()), Instant::now());
        for _ in 0..300 {
            let client = Greedy(Cursor::new(Arc::clone(&input)));
            server.open(client, (([127, 0, 0, 1], 1).into(), None), now, |_, _| Ok(()));
            while server.timeout(now).is_zero() {
                assert!(server.round(now).is_continue());
            }
        }
        assert_eq!(Vec::from_iter(server.connections.keys().copied()), Vec::from_iter(45..=300));
    }
}
