//! These tests cover joint changes during which the leader is replaced.

use super::bench::Inspect;
use super::messages::{add, at, remove, write};
use holdfast_contract::bench::Network;
use holdfast_contract::vocabulary::{Operation, Outcome, ReplicaId, ReplicaSet};
use holdfast_single_leader::{Changing, Safeguard, Safeguards, SingleLeader, Timer};

/// Four replicas with the messages between them. The first three are members.
struct Cluster {
    network: Network<SingleLeader>,
    /// Requests, and how many of them were refused.
    asked: u64,
    refused: usize,
}

impl Cluster {
    fn new(safeguards: Safeguards) -> Self {
        let (members, changing) = (ReplicaSet::first(3), Changing::Jointly);
        let policy = SingleLeader { members, changing, safeguards, ..SingleLeader::majority(4) };
        let mut network = Network::start(policy);
        network.in_flight.clear();
        Self { network, asked: 0, refused: 0 }
    }

    fn ask(&mut self, replica: u8, operation: Operation) {
        self.asked += 1;
        // Only refusals that come at once count.
        self.network.heard();
        self.network.ask(replica, self.asked, 1, operation);
        let heard = self.network.heard();
        self.refused += heard.iter().filter(|(_, of)| matches!(of, Outcome::Refused(_))).count();
    }

    /// Delivers what `from` has sent to `to`, in order.
    fn deliver(&mut self, from: u8, to: u8) {
        self.network.deliver_if(|sender, receiver, _| (sender, receiver) == (from, to));
    }

    fn deliver_all(&mut self, links: &[(u8, u8)]) {
        links.iter().for_each(|(from, to)| self.deliver(*from, *to));
    }

    /// `candidate` asks all others for votes, and hears only `voters`.
    fn elect(&mut self, candidate: u8, voters: &[u8]) {
        self.network.in_flight.clear();
        self.network.fire(candidate, Timer::Suspect);
        (0..4).filter(|id| *id != candidate).for_each(|id| self.deliver(candidate, id));
        voters.iter().for_each(|id| self.deliver(*id, candidate));
    }

    fn log(&self, replica: u8) -> u64 {
        self.network.replicas[usize::from(replica)].replica().durable.log.last_position().0
    }
}

/// Replica 0 replaces itself by replica 3. Replicas 1 and 2 decide, and only replica 3 hears that
/// the change is over.
fn replaced(safeguards: Safeguards) -> Cluster {
    let mut cluster = Cluster::new(safeguards);
    cluster.ask(0, add(3));
    cluster.ask(0, remove(0));
    cluster.deliver_all(&[(0, 1), (0, 2), (1, 0), (2, 0), (0, 3), (3, 0), (0, 3)]);
    assert_eq!(cluster.log(3), 3, "the change has ended");
    cluster.network.in_flight.retain(|(from, ..)| *from != 0);
    cluster
}

/// Replica 1 has the change, does not know that it is committed, and changes members back.
/// Meanwhile replica 3 is elected by the new members. Without the safeguard, the old members then
/// elect replica 1, which lacks what replica 3 committed.
#[test]
fn a_joint_change_of_an_earlier_leader_ends_before_the_next() {
    for (safeguards, is_safe) in [
        (Safeguards::ALL, true),
        (Safeguards::ALL.without(Safeguard::ChangesAfterOwnCommit), false),
    ] {
        let mut cluster = replaced(safeguards);
        cluster.elect(1, &[2]);
        cluster.ask(1, add(0));
        cluster.ask(1, remove(3));
        assert_eq!(cluster.refused, if is_safe { 2 } else { 0 });
        cluster.elect(3, &[2]);
        cluster.ask(3, write(1));
        cluster.deliver_all(&[(3, 2), (2, 3), (3, 2), (2, 3)]);
        assert_eq!(
            cluster.network.replicas[3].replica().commit_position,
            at(5),
            "the write is committed"
        );
        cluster.elect(1, &[0]);
        let is_elected = cluster.network.replicas[1].replica().leader == Some(ReplicaId(1));
        assert_eq!(is_elected, !is_safe, "it lacks the write");
    }
}
