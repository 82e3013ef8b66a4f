//! Tests that nodes understand the examples of `spec-docs/specification/formats.md` as it explains
//! them.

use std::path::Path;

use holdfast_models::single_leader::{Message, PersistentState};
use holdfast_models::vocabulary::{
    ClientId, Command, Epoch, Key, LogEntry, LogId, LogPosition, Operation, ReplicaId, ReplicaSet,
    Request, RequestId, Value,
};
use holdfast_node::config::{Cluster, Keys, Secret};
use holdfast_node::digest::digest;
use holdfast_node::disk::{Disk, DiskIdentity, FaultyDisk, Store, Writing};
use holdfast_node::moment::Moment;
use holdfast_node::native::{Body, ClientKey};
use holdfast_node::wire::{Boot, Identity, Wire};

const PAGE: &str = include_str!("../../spec-docs/specification/formats.md");

/// The protocols that nodes run, by their names in cluster files.
pub(crate) const PROTOCOLS: [&str; 6] = [
    "single-leader",
    "leaderless",
    "multi-leader/convergent",
    "multi-leader/certification",
    "multi-leader/home-region",
    "multi-leader/locking",
];

/// The envelope of a message that is sent whole.
pub(crate) const PLAIN: u8 = 0;

fn example(name: &str) -> &'static str {
    let (_, rest) = PAGE.split_once(&format!("```text {name}\n")).expect("the page has it");
    rest.split("```").next().expect("it ends")
}

/// The bytes of an example, without its comments.
fn bytes(name: &str) -> Vec<u8> {
    let lines = example(name).lines().filter_map(|line| line.split('#').next());
    let digits = lines.flat_map(str::split_whitespace);
    digits.map(|byte| u8::from_str_radix(byte, 16).expect("hexadecimal digits")).collect()
}

/// The page's text of the default settings of `protocol`.
pub(crate) fn default_settings(protocol: &str) -> &'static str {
    example(&format!("settings {}", protocol.trim_start_matches("multi-leader/")))
}

/// Three single-leader nodes with their defaults.
pub(crate) fn shop() -> Cluster {
    shop_with("single-leader", "")
}

/// Three nodes of `protocol`, with these lines under `[policies]`.
pub(crate) fn shop_with(protocol: &str, policies: &str) -> Cluster {
    let replica = |id| {
        format!(
            "[[replicas]]\nid = {id}\npeers = \"127.0.0.1:700{id}\"\nclient = \"127.0.0.1:701{id}\"\n"
        )
    };
    let replicas: String = (0..3).map(replica).collect();
    let head = format!("name = \"shop\"\nprotocol = \"{protocol}\"\nkey = \"shop.key\"");
    let file = format!("{head}\n[policies]\n{policies}\n{replicas}");
    Cluster::parse(Path::new("shop.toml"), &file).expect("it is a cluster file")
}

/// The message of the page's datagram.
pub(crate) fn first_entry() -> Message {
    let command =
        Command::Update { client: ClientId(7), request: RequestId(1), operation: write() };
    let (epoch, previous, commit) = (Epoch(1), LogId::default(), LogPosition::ZERO);
    Message::Append {
        epoch,
        previous,
        entries: vec![LogEntry { epoch, command }],
        commit,
        incarnation: 0,
    }
}

fn write() -> Operation {
    Operation::Write { key: Key::from("x"), value: Value::from("1") }
}

#[test]
fn the_settings_have_the_digest_of_nodes() {
    for protocol in PROTOCOLS {
        let of_page = digest(b"holdfast configuration", default_settings(protocol).as_bytes());
        assert_eq!(of_page, shop_with(protocol, "").configuration(), "{protocol}");
    }
}

#[test]
fn the_datagram_carries_the_first_entry() {
    let (cluster, configuration, boot) =
        (shop().id(), shop().configuration(), Boot { count: 1, salt: 0 });
    let identity = Identity { me: ReplicaId(1), replicas: 3, cluster, configuration, boot };
    let mut wire = Wire::new(identity, &Keys::Cluster(Secret([1; 32])), 1_200, 1 << 20);
    let (mut datagram, mut delivered, body) = (bytes("datagram"), Vec::new(), bytes("body"));
    wire.open(&mut datagram, Moment(1), &mut delivered).expect("it is authentic");
    assert_eq!(datagram[48..datagram.len() - 16], body, "it is decrypted in place");
    assert_eq!(delivered, [(ReplicaId(0), body[2..].to_vec())]);
    assert_eq!(postcard::from_bytes(&body[2..]), Ok((PLAIN, first_entry())));
}

#[test]
fn the_request_is_a_write() {
    let request = Request::new(RequestId(1), write());
    let opened = ClientKey::derive("shop", None).open(&bytes("request"));
    assert_eq!(opened, Ok(Body::Ask { client: ClientId(7), request }));
}

#[test]
fn the_log_holds_the_first_state() {
    let (disk, log) = (FaultyDisk::default(), "log-0000000000000001");
    let identity = DiskIdentity { cluster: shop().id(), replica: 1 };
    let open =
        || Store::<_, PersistentState>::open(disk.clone(), identity, 1 << 20, Writing::AtOnce);
    assert_eq!(open().expect("the disk is new").durable(), None);
    disk.truncate(log, 0).and_then(|()| disk.append(log, &bytes("log"))).expect("it has no faults");
    let store = open().expect("the log is whole");
    let first = store.durable().and_then(PersistentState::durable).expect("a replica's state");
    assert_eq!((first.epoch, first.vote), (Epoch(1), Some(ReplicaId(0))));
    assert_eq!(first.members(), ReplicaSet::first(3));
}
