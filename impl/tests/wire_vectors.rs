//! Generates `spec-docs/specification/vectors/wire.jsonl` from the code of nodes, and tests that
//! the file is up to date.

use std::path::Path;

use holdfast_models::single_leader::{Message, SingleLeader};
use holdfast_models::vocabulary::{Epoch, LogPosition, ReplicaId, ReplicaSet};
use holdfast_node::config::{Keys, Secret};
use holdfast_node::digest::digest;
use holdfast_node::disk::{DiskIdentity, FaultyDisk, Store, Writing};
use holdfast_node::moment::Moment;
use holdfast_node::node::{Origin, Starting};
use holdfast_node::wire::{HEADER_LENGTH, Header, Wire};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, Salt};
use serde::Serialize;

use crate::formats::{PLAIN, PROTOCOLS, default_settings, first_entry, shop, shop_with};

const FILE: &str = "../spec-docs/specification/vectors/wire.jsonl";

/// With this environment variable set, the test writes the file.
const REWRITE: &str = "HOLDFAST_REWRITE_VECTORS";

const SECRET: [u8; 32] = [1; 32];

/// The salts of replicas 0 and 1. All their bytes differ, so that a wrong byte order shows.
const SALTS: [u64; 2] = [0xa7a6_a5a4_a3a2_a1a0, 0xb7b6_b5b4_b3b2_b1b0];

const ZERO: ReplicaId = ReplicaId(0);
const ONE: ReplicaId = ReplicaId(1);

/// A part of a protocol's default text of settings, and what replaces it.
type Replacement = (&'static str, &'static str);

/// Other settings: the protocol, its policies, and how they change the default text.
const OTHER_SETTINGS: [(&str, &str, &[Replacement]); 5] = [
    ("single-leader", "batch = 8\nwitnesses = [2]", &[("none\n", "none\nwitnesses = 2\n")]),
    (
        "single-leader",
        "election = \"appointed\"",
        &[
            ("0,1,2", "0,1"),
            ("election = majority", "election = appointed"),
            ("none\n", "none\ncontroller = 2\n"),
        ],
    ),
    ("leaderless", "anti-entropy = \"off\"", &[("= ranges", "= off")]),
    ("leaderless", "w = 3\nr = 1", &[("w = 2\nr = 2", "w = 3\nr = 1")]),
    ("multi-leader/locking", "lock-life = 500", &[("until-released", "500")]),
];

/// A line of the file, as `spec-docs/specification/formats.md` describes it.
#[derive(Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
enum Vector {
    Settings {
        protocol: &'static str,
        replicas: usize,
        policies: &'static str,
        text: String,
        digest: String,
    },
    Cluster {
        name: String,
        digest: String,
    },
    Key {
        secret: String,
        from: u8,
        to: u8,
        start: u64,
        salt: String,
        key: String,
    },
    Datagram {
        about: &'static str,
        version: u8,
        from: u8,
        to: u8,
        cluster: String,
        settings: String,
        start: u64,
        salt: String,
        sequence: u64,
        key: String,
        body: String,
        datagram: String,
    },
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// A number as its bytes in a header. As a JSON number, many parsers would round it.
fn hex_word(word: u64) -> String {
    hex(&word.to_le_bytes())
}

/// Nodes publish only the digest of their text, so an equal digest is what shows that this text is
/// theirs.
fn settings(protocol: &'static str, policies: &'static str, changes: &[Replacement]) -> Vector {
    let defaults = default_settings(protocol).to_owned();
    let text = changes.iter().fold(defaults, |text, (old, new)| text.replace(old, new));
    let cluster = shop_with(protocol, policies);
    assert_eq!(
        digest(b"holdfast configuration", text.as_bytes()),
        cluster.configuration(),
        "nodes have another digest, so they would drop the datagrams of earlier releases with:\n{text}"
    );
    let (replicas, digest) = (cluster.members.len(), hex_word(cluster.configuration()));
    Vector::Settings { protocol, replicas, policies, text, digest }
}

/// The key of a datagram, derived as the page says. Nodes never show theirs.
fn key_of(datagram: &[u8]) -> [u8; 32] {
    let (info, mut key) = ([&datagram[5..7], &datagram[24..40]], [0; 32]);
    let extracted = Salt::new(HKDF_SHA256, b"holdfast datagram 1").extract(&SECRET);
    let filled = extracted.expand(&info, HKDF_SHA256).and_then(|output| output.fill(&mut key));
    filled.expect("the key is as long as the hash");
    key
}

fn key_vector(datagram: &[u8]) -> Vector {
    let Header { from, to, boot, .. } = Header::read(datagram).expect("a node sent it");
    let (secret, salt, key) = (hex(&SECRET), hex_word(boot.salt), hex(&key_of(datagram)));
    Vector::Key { secret, from: from.0, to: to.0, start: boot.count, salt, key }
}

fn datagram_vector(about: &'static str, datagram: &[u8]) -> Vector {
    let header = Header::read(datagram).expect("a node sent it");
    let (key, (plain, sealed)) = (key_of(datagram), datagram.split_at(HEADER_LENGTH));
    let cipher = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &key).expect("it has 32 bytes"));
    let nonce = Nonce::try_assume_unique_for_key(&[&[0; 4], &plain[40..]].concat());
    let mut sealed = sealed.to_vec();
    let body = nonce.and_then(|nonce| cipher.open_in_place(nonce, Aad::from(plain), &mut sealed));
    let body = body.expect("nodes seal as formats.md says, or else the wire version has to rise");
    Vector::Datagram {
        about,
        version: header.version,
        from: header.from.0,
        to: header.to.0,
        cluster: hex_word(header.cluster),
        settings: hex_word(header.configuration),
        start: header.boot.count,
        salt: hex_word(header.boot.salt),
        sequence: header.sequence,
        key: hex(&key),
        body: hex(body),
        datagram: hex(datagram),
    }
}

/// A new replica of `shop` that is about to greet the others.
fn new_replica(me: ReplicaId) -> Starting<SingleLeader, FaultyDisk> {
    let identity = DiskIdentity { cluster: shop().id(), replica: me.0 };
    let store = Store::open(FaultyDisk::default(), identity, 1 << 20, Writing::AtOnce);
    let (met, salt) = (ReplicaSet::EMPTY, SALTS[usize::from(me.0)]);
    let origin = Origin { me, is_new: true, is_restored: false, met, salt, is_directed: false };
    Starting::new(&shop(), &Keys::Cluster(Secret(SECRET)), origin, store.expect("the disk is new"))
}

/// The wire of a replica's first boot. Its remaining greetings are lost.
fn started(mut starting: Starting<SingleLeader, FaultyDisk>) -> Wire {
    let mut now = Moment(0);
    while let Some(due) = starting.go_on(now, |_, _| {}).expect("no peer has heard it before") {
        now = due;
    }
    starting.finish(&SingleLeader::majority(3), 0).expect("the disk has no faults").wire
}

/// The one datagram that is due for `to`.
fn next_datagram(wire: &mut Wire, to: ReplicaId) -> Vec<u8> {
    let mut datagrams = Vec::new();
    wire.flush(Moment(0), |id, datagram| datagrams.extend((id == to).then(|| datagram.to_vec())));
    let [datagram] = datagrams.try_into().expect("each step of the handshake is one datagram");
    datagram
}

/// Passes the next datagram of `sender` to `receiver`, whose id is `to`, and tests that `message`
/// arrives with it.
fn pass(
    sender: &mut Wire,
    receiver: &mut Wire,
    to: ReplicaId,
    message: Option<Message>,
) -> Vec<u8> {
    let message =
        message.map(|it| postcard::to_extend(&it, vec![PLAIN]).expect("it is plain data"));
    if let Some(message) = message.clone() {
        assert!(sender.send(to, message, false, Moment(0)), "the queue has room");
    }
    let (datagram, mut delivered) = (next_datagram(sender, to), Vec::new());
    receiver.open(&mut datagram.clone(), Moment(0), &mut delivered).expect("it is authentic");
    assert_eq!(delivered.pop().map(|(_, message)| message), message);
    datagram
}

/// The datagrams from the greeting of a new replica to its first acknowledged entry.
fn handshake() -> [(&'static str, Vec<u8>); 7] {
    let (mut new, mut one) = (new_replica(ZERO), started(new_replica(ONE)));
    let mut greeting = Vec::new();
    let keep = |to, datagram: &[u8]| greeting.extend(datagram.iter().filter(|_| to == ONE));
    new.go_on(Moment(0), keep).expect("no peer has answered yet");
    one.open(&mut greeting.clone(), Moment(0), &mut Vec::new()).expect("it is authentic");
    let answer = next_datagram(&mut one, ZERO);
    new.datagram(&mut answer.clone(), Moment(0)).expect("the settings are the same");
    let mut zero = started(new);
    let appended = Message::Appended { epoch: Epoch(1), position: LogPosition(1), incarnation: 0 };
    [
        ("The greeting of a new replica, with 0 as its count of starts.", greeting),
        ("The answer that the greeter was never heard, from a replica that inquires.", answer),
        ("The inquiry of the first start.", pass(&mut zero, &mut one, ONE, None)),
        ("Known, from a replica that still inquires.", pass(&mut one, &mut zero, ZERO, None)),
        ("Known, which ends the other inquiry.", pass(&mut zero, &mut one, ONE, None)),
        ("The first message: Append.", pass(&mut zero, &mut one, ONE, Some(first_entry()))),
        ("Its answer: Appended.", pass(&mut one, &mut zero, ZERO, Some(appended))),
    ]
}

fn vectors() -> Vec<Vector> {
    let mut vectors = Vec::from(PROTOCOLS.map(|protocol| settings(protocol, "", &[])));
    vectors.extend(OTHER_SETTINGS.map(|(of, policies, changes)| settings(of, policies, changes)));
    vectors.push(Vector::Cluster { name: shop().name, digest: hex_word(shop().id()) });
    let handshake = handshake();
    let [.., (_, last)] = &handshake;
    vectors.push(key_vector(last));
    vectors.extend(handshake.iter().map(|(about, datagram)| datagram_vector(about, datagram)));
    vectors
}

/// The bytes of all datagrams in the lines of a file.
fn datagrams(lines: &str) -> Vec<serde_json::Value> {
    let vectors = lines.lines().filter_map(|line| serde_json::from_str(line).ok());
    vectors.filter_map(|vector: serde_json::Value| vector.get("datagram").cloned()).collect()
}

#[test]
fn the_published_vectors_are_those_of_nodes() {
    let line = |vector| serde_json::to_string(&vector).expect("it is plain data") + "\n";
    let generated: String = vectors().into_iter().map(line).collect();
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(FILE);
    if std::env::var_os(REWRITE).is_some() {
        return std::fs::write(file, generated).expect("the file can be written");
    }
    let published = std::fs::read_to_string(&file).expect("the vectors are published");
    let same = published.lines().zip(generated.lines()).take_while(|(old, new)| old == new).count();
    let warning = if datagrams(&published) == datagrams(&generated) {
        ""
    } else {
        "The bytes of a datagram have changed. Nodes of earlier releases expect the old bytes, so the wire version has to \
         rise: see VERSION in impl/src/wire/header.rs.\n"
    };
    assert!(
        published == generated,
        "{}:{} differs from what nodes do.\npublished: {}\nnodes:     {}\n{warning}\
         If the change is intended, rewrite the file: {REWRITE}=1 cargo test -p holdfast-node --test tests wire_vectors::",
        file.display(),
        same + 1,
        published.lines().nth(same).unwrap_or("nothing"),
        generated.lines().nth(same).unwrap_or("nothing"),
    );
}
