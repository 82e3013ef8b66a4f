//! Builds the small scenarios (workloads) that test consistency guarantees. They differ in which
//! replicas the clients contact, and in which order.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::Checklist;
use holdfast_cluster::{Ask, At, Client, NetworkKind, Property, Session, Step};

use super::{Attempt, Guarantees, Plan, REGISTER};

const READ: Ask = Ask::Read(REGISTER);

impl Plan<'_> {
    pub(super) fn reads(&self) -> Vec<Attempt> {
        let away = self.away();
        let mut workloads = self.own_updates();
        workloads.extend(self.moving_readers());
        workloads.extend(self.staying_readers());
        if self.last > 0 && !self.fault_model.anywhere {
            workloads.push(self.reading(self.question.places.told, self.told()));
        }
        if self.question.followers_answer && self.last > 0 && self.environment.clock_skew > 0 {
            // With differing clocks, the second write may get the earlier timestamp.
            let writer = self.client([(self.update(0), 0), (self.update(1), away), (READ, away)]);
            workloads.push(self.reading("moving-writer", vec![writer]));
        }
        workloads
    }

    /// A replica other than the first, to which reads are sent. If followers do not answer reads,
    /// it is the next leader.
    fn away(&self) -> u8 {
        if self.question.followers_answer { 1.min(self.last) } else { self.next_leader() }
    }

    /// One client writes and then reads: at another replica, at the same one, and back at the first
    /// after a failover.
    fn own_updates(&self) -> Vec<Attempt> {
        let mut places = vec![("own-update", 0, self.away())];
        if self.last > 0 && !self.fault_model.anywhere {
            places.push(("own-update-where-it-was-written", 0, 0));
            places.push(("own-update-at-the-first-replica", self.next_leader(), 0));
        }
        let workload = |(name, written, read)| {
            self.reading(name, vec![self.client([(self.update(0), written), (READ, read)])])
        };
        places.into_iter().map(workload).collect()
    }

    /// Two reads at different replicas, while clients write.
    fn moving_readers(&self) -> Vec<Attempt> {
        let Checklist { followers_answer, places, session, .. } = self.question.checklist;
        if self.last == 0 {
            return Vec::new();
        }
        let with_writers = |name, readers| self.reading(name, [self.writers(), readers].concat());
        let mut workloads = Vec::new();
        // With too few replicas, the reader returns to the first one: a follower may show an update
        // before its leader.
        let [here, there] = places.moving.map(|place| if place <= self.last { place } else { 0 });
        let reads = [(READ, here), (READ, there)];
        if followers_answer {
            workloads.push(with_writers("moving-reader", vec![self.client(reads)]));
        }
        if followers_answer && session != Session::Plain {
            // A session protects its own reads only.
            let readers = reads.map(|read| self.client([read]));
            workloads.push(with_writers("readers-at-two-replicas", readers.into()));
        }
        let has_left_the_first = followers_answer && here == 0;
        if !has_left_the_first && !self.fault_model.anywhere {
            // What the first leader showed may be missing at the next one.
            let reader = self.client([(READ, 0), (READ, self.away())]);
            workloads.push(with_writers("reads-before-and-after-a-failover", vec![reader]));
        }
        workloads
    }

    /// Readers that ask one replica, while clients write.
    fn staying_readers(&self) -> Vec<Attempt> {
        let named = self.question.places;
        let mut places = vec![(named.another, self.away()), (named.first, 0)];
        if self.fault_model.anywhere {
            // If clients may ask any replica, one workload covers all places.
            places = vec![("reads", 0)];
        } else if self.last == 0 {
            places.remove(0);
        }
        let workload = |(name, place)| {
            let readers =
                (0..self.fault_model.readers).map(|_| self.client([(READ, place)])).collect();
            self.reading(name, [self.writers(), readers].concat())
        };
        places.into_iter().map(workload).collect()
    }

    /// A writer at the replica that may take over, and a reader at the first leader that the writer
    /// notifies before it reads.
    fn told(&self) -> Vec<Client> {
        let session = self.question.session;
        let script = |steps: [Step; 2]| Client { session, script: Box::leak(Box::new(steps)) };
        let write = Step::Ask(self.update(0), At::Replica(self.next_leader()));
        let read = Step::Ask(READ, At::Replica(0));
        vec![script([write, Step::Tell(1)]), script([Step::HearFrom(0), read])]
    }

    /// A workload for the guarantees and other properties of reads.
    fn reading(&self, name: &'static str, clients: Vec<Client>) -> Attempt {
        let Checklist { about_reads, witnesses, .. } = &self.question.checklist;
        let guarantees = Guarantee::ALL.iter().copied().map(Property::guarantee);
        let environment = self.environment_on(NetworkKind::AtMostOnce, self.suspecting());
        let made = Guarantees {
            properties: guarantees.chain(about_reads.iter().copied()).collect(),
            witnesses: vec![witnesses.acknowledged, witnesses.answered],
        };
        self.workload(name, environment, clients, vec![made])
    }
}
