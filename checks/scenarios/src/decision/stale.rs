//! Turns a known stale read into a test of weaker guarantees.
//!
//! Most scenarios with a stale read check only linearizability. This module builds other clients,
//! which write and read at the same replicas in the same order, so that the same stale read would
//! violate a weaker guarantee such as read-your-writes.
//!
//! A known stale read is tried again with the clients that each weaker guarantee needs. This is
//! needed because, for example, two clients that each read or write once cannot violate
//! read-your-writes or monotonic reads.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::client;
use holdfast_cluster::{Ask, At, Client, Step};

/// A write, and a read that misses it.
pub(super) struct StaleRead {
    key: &'static str,
    /// The replica that takes the write.
    written_at: At,
    /// The replica that answers the read.
    read_at: At,
}

impl StaleRead {
    /// The write and the read of `clients`, if they ask for nothing else.
    pub(super) fn of(clients: &[Client]) -> Option<Self> {
        let steps = clients.iter().flat_map(|client| client.script);
        let requests: Vec<_> =
            steps.filter(|step| !matches!(step, Step::Tell(_) | Step::HearFrom(_))).collect();
        match requests[..] {
            [&Step::Ask(Ask::Write(key, _), written_at), &Step::Ask(Ask::Read(read), read_at)]
            | [&Step::Ask(Ask::Read(read), read_at), &Step::Ask(Ask::Write(key, _), written_at)]
                if key == read =>
            {
                Some(Self { key, written_at, read_at })
            }
            _ => None,
        }
    }

    /// The clients for which this read violates `guarantee`, if there are any.
    pub(super) fn against(&self, guarantee: Guarantee) -> Option<&'static [Client]> {
        let write = |value| Step::Ask(Ask::Write(self.key, value), self.written_at);
        let fresh = Step::Ask(Ask::Read(self.key), self.written_at);
        let stale = Step::Ask(Ask::Read(self.key), self.read_at);
        let scripts = match guarantee {
            Guarantee::Sequential | Guarantee::Causal | Guarantee::ReadYourWrites => {
                vec![vec![write("1"), stale]]
            }
            Guarantee::MonotonicReads => vec![vec![write("1"), fresh, stale]],
            // A session protects its own reads only.
            Guarantee::CausalAcrossNotification | Guarantee::Regular | Guarantee::Safe => {
                vec![vec![write("1"), Step::Tell(1)], vec![Step::HearFrom(0), stale]]
            }
            Guarantee::BoundedStaleness { .. } => {
                vec![vec![write("1"), write("2"), Step::Tell(1)], vec![Step::HearFrom(0), stale]]
            }
            Guarantee::Linearizable
            | Guarantee::MonotonicWrites
            | Guarantee::WritesFollowReads
            | Guarantee::ConsistentPrefix
            | Guarantee::ExactlyOnce
            | Guarantee::Serializable
            | Guarantee::SnapshotIsolation
            | Guarantee::ParallelSnapshotIsolation => return None,
        };
        // Leaked: a configuration is asked about a few times in the life of a process.
        Some(scripts.into_iter().map(|script| client(script.leak())).collect::<Vec<_>>().leak())
    }
}
