//! Traffic between replicas and writes to their disks under load, counted: three drivers on one
//! thread, with simulated time.

#![expect(clippy::disallowed_methods, reason = "tests look into replicas")]

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_models::single_leader::{Durable, Participant, SingleLeader};
use holdfast_models::vocabulary::{
    ClientId, Key, LogPosition, Operation, Outcome, ReplicaId, Reply, Request, RequestId,
    RequestOptions, Token, Value,
};
use holdfast_node::config::{Keys, Limits, Secret, Timers};
use holdfast_node::disk::{Disk, DiskIdentity, FaultyDisk, Store, Writing};
use holdfast_node::driver::{Driver, Settings};
use holdfast_node::moment::Moment;
use holdfast_node::submission::Submission;
use holdfast_node::wire::{Boot, Identity, Wire};

/// In each round, every replica handles what has arrived, and commits once. So an update takes
/// three.
const ROUND: Duration = Duration::from_millis(1);

/// The duration of a round on a busy machine.
const SLOW_ROUND: Duration = Duration::from_millis(40);

const FAR: Duration = Duration::from_millis(100);

/// The number of datagrams in the buffer of a socket. Further ones are lost.
const BUFFER: usize = 180;

const REPLICAS: u8 = 3;

#[derive(Clone, Copy, Debug, Default)]
struct Counted {
    updates: u64,
    /// Datagrams of all replicas, and their bytes.
    datagrams: u64,
    bytes: u64,
    /// The longest write to the leader's log in one round.
    longest_write: usize,
}

struct Cluster {
    nodes: Vec<Driver<SingleLeader, FaultyDisk>>,
    disks: Vec<FaultyDisk>,
    inboxes: Vec<VecDeque<Vec<u8>>>,
    /// A replica that does nothing.
    paused: Option<usize>,
    /// A replica that works only once in [`FAR`], as if its round trip took that long.
    far: Option<usize>,
    now: Moment,
    round: Duration,
    answers: Arc<Mutex<Vec<ClientId>>>,
    requests: u64,
    counted: Counted,
}

impl Cluster {
    /// A cluster with this limit on the length of logs.
    fn new(log: u64) -> Self {
        let now = Moment(1_000_000_000);
        let disks: Vec<_> = (0..REPLICAS).map(|_| FaultyDisk::default()).collect();
        let node = |id: u8| {
            let (me, disk) = (ReplicaId(id), disks[usize::from(id)].clone());
            let store =
                Store::open(disk, DiskIdentity { cluster: 1, replica: id }, log, Writing::AtOnce);
            let boot = Boot { count: 1, salt: 1 };
            let wire = Identity { me, replicas: REPLICAS, cluster: 1, configuration: 1, boot };
            let limits = Limits { log, ..Limits::default() };
            let keys = Keys::Cluster(Secret([7; 32]));
            let wire = Wire::new(wire, &keys, limits.datagram, limits.message);
            let settings = Settings { me, timers: Timers::default(), limits, seed: id.into() };
            let policy = SingleLeader {
                compact_after: Some(16_384),
                compact_keeping: 8_192,
                ..SingleLeader::majority(REPLICAS)
            };
            Driver::start(policy, settings, store.expect("it is empty"), wire, None, now)
        };
        Self {
            nodes: (0..REPLICAS).map(node).collect(),
            disks,
            inboxes: vec![VecDeque::new(); usize::from(REPLICAS)],
            paused: None,
            far: None,
            now,
            round: ROUND,
            answers: Arc::default(),
            requests: 0,
            counted: Counted::default(),
        }
    }

    fn submit(&mut self, client: ClientId, operation: Operation) {
        self.requests += 1;
        let (id, token, terms) =
            (RequestId(self.requests), Token::default(), RequestOptions::default());
        let request = Request { id, token, operation, terms };
        let answers = Arc::clone(&self.answers);
        let answer = Box::new(move |reply: Reply, _| {
            assert!(!matches!(reply.outcome, Outcome::Refused(_) | Outcome::Indeterminate));
            answers.lock().expect("there is one thread").push(client);
        });
        self.nodes[0].submit(Submission { client, request, answer, after: None }, self.now);
    }

    fn round(&mut self) {
        self.now = self.now + self.round;
        let mut sent = Vec::new();
        for (id, (node, inbox)) in self.nodes.iter_mut().zip(&mut self.inboxes).enumerate() {
            let is_due = self.now.0.is_multiple_of(FAR.as_nanos() as u64);
            if self.paused == Some(id) || self.far == Some(id) && !is_due {
                continue;
            }
            for mut datagram in inbox.drain(..) {
                node.datagram(&mut datagram, self.now);
            }
            node.fire(self.now);
            let transmit = |to: ReplicaId, bytes: &[u8]| sent.push((to, bytes.to_vec()));
            node.commit(self.now, transmit).expect("the disk is well");
        }
        for (to, bytes) in sent {
            self.counted.datagrams += 1;
            self.counted.bytes += bytes.len() as u64;
            let inbox = &mut self.inboxes[usize::from(to.0)];
            if inbox.len() < BUFFER {
                inbox.push_back(bytes);
            }
        }
    }

    /// Lets `clients` clients write for a number of rounds, one request at a time each.
    fn load(&mut self, clients: u64, rounds: u64, operation: impl Fn(u64) -> Operation) -> Counted {
        self.counted = Counted::default();
        let first = self.requests;
        (0..clients).for_each(|client| self.submit(ClientId(first + client), operation(client)));
        for _ in 0..rounds {
            let before = self.written(0);
            self.round();
            let written = self.written(0).saturating_sub(before);
            self.counted.longest_write = self.counted.longest_write.max(written);
            let answered = std::mem::take(&mut *self.answers.lock().expect("there is one thread"));
            for client in answered {
                self.counted.updates += 1;
                self.submit(client, operation(self.requests));
            }
        }
        self.counted
    }

    /// The length of all files of a replica.
    fn written(&self, replica: usize) -> usize {
        let names = self.disks[replica].list().expect("the disk is well");
        names.iter().map(|name| self.disks[replica].read(name).map_or(0, |file| file.len())).sum()
    }

    fn durable(&self, replica: usize) -> &Durable {
        match self.nodes[replica].replica() {
            Participant::Replica(replica) => &replica.durable,
            Participant::Controller(_) | Participant::Witness(_) | Participant::Monitor(_) => {
                panic!("it keeps no log")
            }
        }
    }

    /// The number of messages of a kind that replicas have sent.
    fn sent(&self, kind: &str) -> u64 {
        let sent = self.nodes.iter().flat_map(|node| node.messages().sent);
        sent.filter(|(known, _)| *known == kind).map(|(_, count)| count).sum()
    }
}

/// A write of `length` bytes to one of a thousand keys.
fn write(number: u64, length: usize) -> Operation {
    let key = Key::from(format!("key {}", number % 1_000).as_str());
    Operation::Write { key, value: Value::from(vec![b'v'; length].as_slice()) }
}

/// Short messages that overtake long ones would be refused, and sent again.
#[test]
fn throughput_grows_with_the_number_of_clients() {
    for clients in [64, 1_024] {
        let mut cluster = Cluster::new(64 << 20);
        let counted = cluster.load(clients, 48, |number| write(number, 100));
        assert!(counted.updates >= clients * 14, "{clients} clients: {counted:?}");
        assert!(counted.datagrams * 2 <= counted.updates, "{clients} clients: {counted:?}");
        assert_eq!(cluster.sent("not_appended"), 0);
    }
}

#[test]
fn each_byte_of_large_values_is_sent_once_to_each_follower() {
    for (clients, round) in [(1, ROUND), (16, ROUND), (16, SLOW_ROUND)] {
        let mut cluster = Cluster::new(64 << 20);
        cluster.round = round;
        let counted = cluster.load(clients, 60, |number| write(number, 30_000));
        assert!(counted.updates >= 20, "{clients} clients: {counted:?}");
        // Some datagrams are lost, since the buffers are short.
        let most = (counted.updates + clients) * 30_000 * 2 * 6 / 5;
        assert!(counted.bytes <= most, "{clients} clients: {counted:?}");
        assert_eq!(cluster.sent("not_appended"), 0);
    }
}

#[test]
fn large_values_of_one_key_take_bounded_room() {
    let limit = 1 << 20;
    let mut cluster = Cluster::new(limit);
    let counted = cluster.load(4, 600, |_| write(0, 30_000));
    assert!(counted.updates * 30_000 >= 10 * limit, "{counted:?}");
    for replica in 0..3 {
        let entries = cluster.durable(replica).log.entries().len() as u64;
        assert!(entries * 30_000 <= 2 * limit, "{entries} entries at replica {replica}");
        let written = cluster.written(replica) as u64;
        assert!(written <= 4 * limit, "{written} bytes at replica {replica}");
    }
}

/// Clients wait while a compaction is written.
#[test]
fn a_bulk_load_is_compacted_in_short_parts() {
    let mut cluster = Cluster::new(8 << 20);
    let counted = cluster.load(2, 200, |number| {
        let key = |index| Key::from(format!("key {number} {index}").as_str());
        let writes = (0..600).map(|index| (key(index), Some(Value::from(index)))).collect();
        Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
    });
    assert!(cluster.durable(0).log.base().position > LogPosition(20), "{counted:?}");
    assert!(counted.longest_write < 1 << 20, "{counted:?}");
}

/// A snapshot of the whole store would cost more than the entries that the follower lacks.
#[test]
fn a_follower_that_was_busy_gets_the_log_and_no_snapshot() {
    let mut cluster = Cluster::new(8 << 20);
    cluster.load(4, 30, |number| write(number, 5_000));
    cluster.paused = Some(2);
    let counted = cluster.load(16, 200, |number| write(number, 5_000));
    assert!((2 << 20..7 << 20).contains(&(counted.updates * 5_000)), "within the log: {counted:?}");
    cluster.paused = None;
    (0..1_000).for_each(|_| cluster.round());
    let last = |replica| cluster.durable(replica).log.last_position();
    assert_eq!((last(2), cluster.sent("snapshot")), (last(0), 0));
}

/// Each of these writes is a long message.
#[test]
fn a_far_follower_keeps_up_with_many_long_writes_in_a_round_trip() {
    let mut cluster = Cluster::new(8 << 20);
    cluster.far = Some(2);
    let counted = cluster.load(1, 1_500, |number| write(number, 2_000));
    let last = |replica| cluster.durable(replica).log.last_position().0;
    assert!(counted.updates >= 400, "{counted:?}");
    assert!(last(0) - last(2) < 120, "{} of {}", last(2), last(0));
}
