//! Describes the settings of database products in which every replica accepts updates.

use super::file::Format;
use super::mysql::MYSQL;
use super::setting::{fact, setting};
use super::words::Words;
use super::{Product, SWITCH, Translation};

const NODES: Words =
    Words { name: "Cassandra", leader: "", follower: "node", controller: "", update: "write" };

const WRITE: &str = "write-consistency";
const READ: &str = "read-consistency";
const TRANSACTIONS: &str = "lightweight-transactions";

const WRITE_LEVELS: &[&str] =
    &["ONE", "QUORUM", "ALL", "ANY", "TWO", "THREE", "LOCAL_ONE", "LOCAL_QUORUM", "EACH_QUORUM"];

const READ_LEVELS: &[&str] = &[
    "ONE",
    "QUORUM",
    "ALL",
    "TWO",
    "THREE",
    "LOCAL_ONE",
    "LOCAL_QUORUM",
    "EACH_QUORUM",
    "SERIAL",
    "LOCAL_SERIAL",
];

/// How many of three replicas a consistency level waits for.
fn homes(level: &str) -> &'static str {
    match level {
        "ONE" | "LOCAL_ONE" | "ANY" => "1",
        "ALL" | "THREE" => "3",
        _ => "2",
    }
}

pub(crate) const CASSANDRA: Product = Product {
    name: "cassandra",
    aliases: &["scylladb", "scylla"],
    title: "Apache Cassandra and ScyllaDB, replication factor 3",
    words: NODES,
    file: ("cassandra.yaml", Format::Yaml),
    settings: &[
        setting(
            WRITE,
            "CONSISTENCY {}",
            "ONE",
            WRITE_LEVELS,
            "How many replicas a write waits for",
        )
        .also(&["consistency"]),
        setting(READ, "CONSISTENCY {}", "ONE", READ_LEVELS, "How many replicas a read asks")
            .also(&["consistency"]),
        setting(
            "read-repair",
            "read_repair = '{}'",
            "BLOCKING",
            &["BLOCKING", "NONE"],
            "Whether a read mends replicas first",
        ),
        fact(
            TRANSACTIONS,
            "none",
            &["none", "mixed", "all"],
            "Which writes are conditional (IF ...), with SERIAL reads",
        ),
        fact(
            "synchronised-clocks",
            "false",
            SWITCH,
            "Whether the clocks of coordinators never differ",
        )
        .also(&["synchronized-clocks"]),
        setting(
            "commitlog-sync",
            "commitlog_sync: {}",
            "periodic",
            &["periodic", "batch", "group"],
            "Whether replicas sync their commit log before they answer: not if periodic",
        ),
    ],
    safest: &[(TRANSACTIONS, "all"), ("commitlog-sync", "batch")],
    not_covered: "Columns and batches are left out.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        let written = "write with IF ..., and read with CONSISTENCY SERIAL";
        let cost = "each statement takes several rounds between the replicas";
        let mut serial = chosen.habit(TRANSACTIONS, "all", written, cost);
        serial.settings.push((READ, "SERIAL".to_owned()));
        vec![
            chosen.change(
                "read-repair",
                "BLOCKING",
                "a read that finds stale replicas takes longer",
            ),
            chosen.change("commitlog-sync", "batch", "each write waits for the disks"),
            chosen.change(WRITE, "QUORUM", "writes fail while two replicas are down"),
            chosen.change(READ, "QUORUM", "reads fail while two replicas are down"),
            serial,
        ]
    },
    translate: |chosen| {
        let agrees = chosen.get(TRANSACTIONS) == "all";
        // After a power failure, a node has what it synced last, and does not know that it had
        // more.
        let copies = if agrees { "2" } else { homes(chosen.get(WRITE)) };
        let failures = [("forgets", copies), ("unnoticed", "true")];
        let failures: &[_] = if chosen.syncs_periodically() { &failures } else { &[] };
        let protocol = Translation::to("leaderless").with(chosen, "commitlog-sync", failures);
        if agrees {
            return Ok(protocol.with(chosen, TRANSACTIONS, &[("agreement", "everything")]));
        }
        let mixed = chosen.get(TRANSACTIONS) == "mixed";
        let repairs = chosen.get("read-repair") == "BLOCKING";
        let hints = chosen.get(WRITE) == "ANY";
        let skew: &[_] =
            if chosen.is_on("synchronised-clocks") { &[("clock-skew", "0")] } else { &[] };
        Ok(protocol
            .with(
                chosen,
                WRITE,
                &[
                    ("w", homes(chosen.get(WRITE))),
                    ("versions", "wall-clock"),
                    // Equal timestamps are rare beside clocks that differ.
                    ("ties", if skew.is_empty() { "author" } else { "value" }),
                    ("fallback", if hints { "counts-for-writes" } else { "nobody" }),
                ],
            )
            .with(chosen, READ, &[("r", homes(chosen.get(READ)))])
            .with(
                chosen,
                "read-repair",
                &[("write-back", if repairs { "contacted" } else { "nobody" })],
            )
            .with(
                chosen,
                TRANSACTIONS,
                &[("agreement", if mixed { "conditional" } else { "nothing" })],
            )
            .with(chosen, "synchronised-clocks", skew))
    },
};

pub(crate) const RIAK: Product = Product {
    name: "riak",
    aliases: &["riak-kv"],
    title: "Riak KV",
    words: Words { name: "Riak", ..NODES },
    file: ("riak.conf", Format::Assignments),
    settings: &[setting(
        "allow-mult",
        "buckets.default.allow_mult = {}",
        "false",
        SWITCH,
        "Whether concurrent values are kept as siblings: not in the default bucket type",
    )
    .also(&["buckets-default-allow-mult"])],
    safest: &[("allow-mult", "true")],
    not_covered: "Both r and w are sloppy quorums of three replicas, with one node that can stand in.",
    stronger: |chosen| vec![chosen.change("allow-mult", "true", "clients resolve siblings")],
    translate: |chosen| {
        let siblings = chosen.is_on("allow-mult");
        let versions: &[_] = if siblings {
            &[("versions", "siblings"), ("write-back", "asynchronous")]
        } else {
            &[("versions", "wall-clock"), ("ties", "author"), ("write-back", "asynchronous")]
        };
        let sloppy = [("replicas", "4"), ("fallback", "counts-for-reads")];
        Ok(Translation::to("leaderless").with(chosen, "allow-mult", &[versions, &sloppy].concat()))
    },
    ..CASSANDRA
};

pub(crate) const COUCHDB: Product = Product {
    name: "couchdb",
    aliases: &[],
    title: "CouchDB",
    words: Words { name: "CouchDB", ..NODES },
    file: ("local.ini", Format::Assignments),
    settings: &[fact(
        "conflicts",
        "false",
        SWITCH,
        "Whether clients ask for conflicting revisions",
    )],
    safest: &[("conflicts", "true")],
    not_covered: "Replication is continuous, and every node tells every other. A node that never comes back takes its \
                  latest writes with it.",
    stronger: |chosen| {
        vec![chosen.habit(
            "conflicts",
            "true",
            "read with ?conflicts=true",
            "clients resolve conflicts",
        )]
    },
    translate: |chosen| {
        let register = if chosen.is_on("conflicts") { "keep-all" } else { "keep-winner" };
        Ok(Translation::to("multi-leader").with(chosen, "conflicts", &[("register", register)]))
    },
    ..CASSANDRA
};

pub(crate) const DYNAMODB: Product = Product {
    name: "dynamodb",
    aliases: &["amazon-dynamodb"],
    title: "DynamoDB",
    words: Words { name: "DynamoDB", leader: "leader", follower: "replica", ..MYSQL.words },
    settings: &[
        setting(
            "consistent-read",
            "ConsistentRead={}",
            "false",
            SWITCH,
            "Whether reads are strongly consistent",
        ),
        fact(
            "global-table",
            "none",
            &["none", "eventual", "strong"],
            "Whether other regions accept writes, too: with eventual (MREC) or strong consistency (MRSC)",
        ),
    ],
    safest: &[("consistent-read", "true")],
    not_covered: "Amazon does not publish the protocol: this one has its documented promises. Transactions are left out.",
    stronger: |chosen| {
        vec![
            chosen.change(
                "consistent-read",
                "true",
                "reads cost twice as much, and wait for the leader",
            ),
            chosen.habit(
                "global-table",
                "strong",
                "create the global table with multi-Region strong consistency",
                "each write waits for another region",
            ),
        ]
    },
    translate: |chosen| {
        if chosen.get("global-table") == "eventual" {
            let register = [("register", "wall-clock")];
            return Ok(Translation::to("multi-leader").with(chosen, "global-table", &register));
        }
        let read = if chosen.is_on("consistent-read") { "read-index" } else { "follower" };
        let majority =
            [("replicas", "3"), ("ack", "majority"), ("election", "majority"), ("read", read)];
        Ok(Translation::to("single-leader").with(chosen, "consistent-read", &majority))
    },
    ..CASSANDRA
};
