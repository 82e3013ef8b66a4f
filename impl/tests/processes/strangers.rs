//! Tests of invalid datagrams that a running node receives.

use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};

use holdfast_models::single_leader::Message;
use holdfast_models::vocabulary::{Epoch, LogPosition, ReplicaId};
use holdfast_node::config::Keys;
use holdfast_node::moment::Moment;
use holdfast_node::wire::{Boot, Dropped, Identity, REPLAY_WINDOW, Wire};

use crate::formats::PLAIN;
use crate::processes::cluster::{LIMIT, Processes};
use crate::support::uninterrupted;

const NODE: ReplicaId = ReplicaId(0);

/// A sender with the identity of replica 1, real or claimed.
struct Stranger(Wire);

impl Stranger {
    fn new(identity: Identity, keys: &Keys) -> Self {
        Self(Wire::new(identity, keys, 1_200, 1 << 20))
    }

    /// Receives the node's inquiry at `address`. The node takes no message before the answer.
    fn is_asked_at(&mut self, address: SocketAddr) {
        let (socket, mut datagram) = (UdpSocket::bind(address).expect("it is free"), [0; 1_200]);
        socket.set_read_timeout(Some(LIMIT)).expect("it is not zero");
        let length = uninterrupted(|| socket.recv(&mut datagram)).expect("the node keeps asking");
        self.0.open(&mut datagram[..length], Moment(0), &mut Vec::new()).expect("it is authentic");
    }

    fn says(&mut self, message: &[u8]) -> Vec<Vec<u8>> {
        self.0.send(NODE, message.to_vec(), false, Moment(0));
        let mut datagrams = Vec::new();
        self.0.flush(Moment(0), |_, datagram| datagrams.push(datagram.to_vec()));
        datagrams
    }

    /// A datagram with an invalid message.
    fn babbles(&mut self) -> Vec<u8> {
        self.says(&[0xff; 8]).remove(0)
    }
}

/// Invalid datagrams, each with the reason for dropping it, in the order of arrival.
fn datagrams(processes: &Processes) -> Vec<(Vec<u8>, Dropped)> {
    let cluster = &processes.cluster;
    let (me, boot) = (ReplicaId(1), Boot { count: 7, salt: 1 });
    let (id, configuration) = (cluster.id(), cluster.configuration());
    let identity = Identity { me, replicas: 2, cluster: id, configuration, boot };
    let keys = Keys::load(&cluster.key_file, me, 2).expect("it was made");
    let of = |identity| Stranger::new(identity, &keys).babbles();
    let mut one = Stranger::new(identity, &keys);
    one.is_asked_at(processes.peers()[1]);
    let first = one.babbles();
    let with = |at: usize, byte: u8| [&first[..at], &[byte], &first[at + 1..]].concat();
    let position = LogPosition(u64::MAX);
    let boast = Message::Appended { epoch: Epoch(1), position, incarnation: 0 };
    let boast =
        one.says(&postcard::to_stdvec(&(PLAIN, boast)).expect("it is plain data")).remove(0);
    let mut datagrams = vec![
        (b"hello".to_vec(), Dropped::TooShort),
        (vec![0; 65_200], Dropped::TooLong),
        (with(0, b'h'), Dropped::Foreign),
        (with(4, 99), Dropped::Version),
        (of(Identity { cluster: id ^ 1, ..identity }), Dropped::OtherCluster),
        (
            of(Identity { configuration: configuration ^ 1, ..identity }),
            Dropped::OtherConfiguration,
        ),
        (with(6, 1), Dropped::NotForMe),
        (with(5, 9), Dropped::UnknownSender),
        (with(first.len() - 1, !first[first.len() - 1]), Dropped::Forged),
        (first.clone(), Dropped::Malformed),
        (first.clone(), Dropped::Replayed),
        (boast, Dropped::Implausible),
        (of(Identity { boot: Boot { count: 6, salt: 1 }, ..identity }), Dropped::OldBoot),
    ];
    let late = (0..REPLAY_WINDOW).map(|_| one.babbles()).last().expect("there are some");
    let piece = one.says(&[0; 1 << 20]).remove(0);
    datagrams.extend([
        (late, Dropped::Malformed),
        (first, Dropped::TooOld),
        (piece, Dropped::TooMuch),
    ]);
    datagrams
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn invalid_datagrams_are_counted_and_change_nothing() {
    let policies = "ack = \"async\"\nelection = \"never\"\n[limits]\nmessage = 65_536";
    let mut processes = Processes::new("strangers", 2, policies);
    processes.start(0);
    processes.wait("it leads", |of| of.ask(0, &["SET", "x", "1"]).is_ok_and(|said| said == "+OK"));
    let held = |of: &Processes| {
        let asked =
            [&["GET", "x"][..], &["DBSIZE"]].map(|words| of.ask(0, words).expect("it answers"));
        (of.state(0).expect("it answers"), asked)
    };
    let before = held(&processes);
    let counted = |of: &Processes, reason: &str| {
        of.counted(0, &format!("holdfast_dropped_total{{reason=\"{reason}\"}}"))
    };
    let mut expected = BTreeMap::new();
    let socket = UdpSocket::bind("127.0.0.1:0").expect("there are free ports");
    // One at a time: a busy node's socket buffer may overflow.
    for (datagram, reason) in datagrams(&processes) {
        socket.send_to(&datagram, processes.peers()[0]).expect("it is loopback");
        let count = expected.entry(reason.name()).or_insert(0);
        *count += 1;
        processes.wait(reason.name(), |of| counted(of, reason.name()) == *count);
    }
    assert_eq!(held(&processes), before);
}
