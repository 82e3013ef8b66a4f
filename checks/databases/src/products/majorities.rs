//! Describes the settings of database products that replicate a log by majorities, as in Raft.

use super::file::Format;
use super::postgresql::persistence;
use super::setting::{fact, interval, setting};
use super::words::Words;
use super::{Chosen, Product, SWITCH, TEXT, Translation};

/// A log of three members that majorities acknowledge and elect, with the read rule that the
/// setting `name` chooses.
fn majorities(chosen: &Chosen<'_>, name: &str, read: &str) -> Translation {
    let majority = [("replicas", "3"), ("ack", "majority"), ("election", "majority")];
    let means = [&majority[..], &[("read", read)]].concat();
    Translation::to("single-leader").with(chosen, name, &means)
}

/// Adds whether members sync before they answer, which the setting `name` decides.
fn syncing(log: Translation, chosen: &Chosen<'_>, name: &str, is_synced: bool) -> Translation {
    log.with(chosen, name, &[("persistence", persistence(is_synced))])
}

pub(crate) const ETCD: Product = Product {
    name: "etcd",
    aliases: &[],
    title: "etcd",
    words: Words {
        name: "etcd",
        leader: "leader",
        follower: "member",
        controller: "",
        update: "write",
    },
    file: ("etcd.conf.yml", Format::Yaml),
    settings: &[
        setting(
            "consistency",
            "--consistency={}",
            "l",
            &["l", "s"],
            "Whether a read is linearizable (l) or serializable (s)",
        )
        .read_as(|setting, value| match value.to_lowercase().as_str() {
            "linearizable" => Ok("l".to_owned()),
            "serializable" => Ok("s".to_owned()),
            _ => super::setting::word(setting, value),
        }),
        setting(
            "unsafe-no-fsync",
            "unsafe-no-fsync: {}",
            "false",
            SWITCH,
            "Whether members answer before their disk has the entry",
        ),
    ],
    safest: &[],
    not_covered: "Leases, watches and transactions are left out.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        vec![
            chosen.change("unsafe-no-fsync", "false", "each write waits for the disks"),
            chosen.change("consistency", "l", "each read waits for a majority"),
        ]
    },
    translate: |chosen| {
        let read = if chosen.get("consistency") == "l" { "read-index" } else { "follower" };
        let is_synced = !chosen.is_on("unsafe-no-fsync");
        Ok(syncing(majorities(chosen, "consistency", read), chosen, "unsafe-no-fsync", is_synced))
    },
};

pub(crate) const CONSUL: Product = Product {
    name: "consul",
    aliases: &[],
    title: "Consul",
    words: Words { name: "Consul", follower: "server", ..ETCD.words },
    file: ("consul.json", Format::Yaml),
    settings: &[fact(
        "consistency",
        "default",
        &["default", "consistent", "stale"],
        "The consistency mode of reads",
    )],
    safest: &[],
    not_covered: "In the mode `default`, a deposed leader answers here until it hears of its successor, and in \
                  Consul for as long as its lease. In the mode `consistent`, it does so after a pause: seen on Consul \
                  1.7.3.",
    stronger: |chosen| {
        vec![chosen.habit(
            "consistency",
            "default",
            "read without ?stale",
            "reads travel to the leader",
        )]
    },
    translate: |chosen| {
        let read = match chosen.get("consistency") {
            "consistent" => "read-index",
            "stale" => "follower",
            _ => "leader",
        };
        // `VerifyLeader` of hashicorp/raft, up to 1.7.3, counts the answer to a heartbeat that was
        // on its way when the read arrived.
        let early: &[_] =
            if read == "read-index" { &[("without", "reads-await-next-round")] } else { &[] };
        Ok(majorities(chosen, "consistency", read).with(chosen, "consistency", early))
    },
    ..ETCD
};

pub(crate) const ZOOKEEPER: Product = Product {
    name: "zookeeper",
    aliases: &["zk"],
    title: "ZooKeeper",
    words: Words { name: "ZooKeeper", follower: "server", ..ETCD.words },
    file: ("zoo.cfg", Format::Properties),
    settings: &[
        fact("sessions-move", "true", SWITCH, "Whether a session may go on at another server"),
        setting(
            "force-sync",
            "forceSync={}",
            "yes",
            &["no", "yes"],
            "Whether servers sync their log before they answer",
        ),
    ],
    safest: &[],
    not_covered: "`sync()`, watches and ephemeral nodes are left out. A server that is cut off answers only clients that \
                  were connected before.",
    stronger: |chosen| vec![chosen.change("force-sync", "yes", "each write waits for the disks")],
    translate: |chosen| {
        let is_synced = chosen.is_on("force-sync");
        Ok(syncing(majorities(chosen, "sessions-move", "token"), chosen, "force-sync", is_synced))
    },
    ..ETCD
};

pub(crate) const JETSTREAM: Product = Product {
    name: "jetstream",
    aliases: &["nats", "nats-jetstream"],
    title: "NATS JetStream, three replicas",
    words: Words { name: "NATS JetStream", follower: "server", update: "message", ..ETCD.words },
    file: ("nats-server.conf", Format::Words),
    // As in the reference of NATS 2.14.
    settings: &[
        setting(
            "allow-direct",
            "allow_direct: {}",
            "false",
            SWITCH,
            "Whether followers answer direct gets",
        ),
        setting(
            "sync-interval",
            "sync_interval: {}",
            "2m",
            TEXT,
            "How often the disk is synced, or always",
        )
        .read_as(interval),
        setting(
            "storage",
            "storage: {}",
            "file",
            &["file", "memory"],
            "Where a stream keeps its messages",
        ),
    ],
    safest: &[("sync-interval", "always")],
    not_covered: "Consumers and their acknowledgements are left out.",
    stronger: |chosen| {
        vec![
            chosen.change("storage", "file", "the stream has to be created again"),
            chosen.change("sync-interval", "always", "each message waits for the disks"),
        ]
    },
    translate: |chosen| {
        let is_synced = chosen.get("sync-interval") == "always" && chosen.get("storage") == "file";
        // A leader answers a reader without asking the others.
        let read = if chosen.is_on("allow-direct") { "follower" } else { "leader" };
        Ok(syncing(majorities(chosen, "allow-direct", read), chosen, "sync-interval", is_synced))
    },
    ..ETCD
};

pub(crate) const RABBITMQ: Product = Product {
    name: "rabbitmq",
    aliases: &["rabbit", "quorum-queues"],
    title: "RabbitMQ",
    words: Words { name: "RabbitMQ", update: "message", ..ETCD.words },
    file: ("rabbitmq.conf", Format::Assignments),
    settings: &[
        fact(
            "publisher-confirms",
            "false",
            SWITCH,
            "Whether publishers wait for confirms: without them, nothing is acknowledged",
        ),
        // Servers make classic queues, unless clients or default_queue_type ask for another type.
        setting(
            "queue-type",
            "default_queue_type = {}",
            "classic",
            &["classic", "quorum"],
            "The type of the queue: a classic one has a single replica",
        )
        .also(&["default-queue-type", "x-queue-type"]),
    ],
    safest: &[("publisher-confirms", "true"), ("queue-type", "quorum")],
    not_covered: "Consumers, their acknowledgements, streams and mirrored queues are left out.",
    stronger: |chosen| {
        vec![
            chosen.change("queue-type", "quorum", "existing queues have to be declared anew"),
            chosen.habit(
                "publisher-confirms",
                "true",
                "turn on publisher confirms (confirm.select), and wait for them",
                "publishing waits for a majority",
            ),
        ]
    },
    translate: |chosen| {
        if chosen.get("queue-type") == "classic" {
            let alone = [
                ("replicas", "1"),
                ("election", "never"),
                ("ack", "async"),
                ("read", "leader"),
                ("persistence", "lazy"),
            ];
            return Ok(Translation::to("single-leader").with(chosen, "queue-type", &alone));
        }
        let ack: &[_] = if chosen.is_on("publisher-confirms") {
            &[("ack", "majority")]
        } else {
            // The publisher goes on before any disk has the message.
            &[("ack", "async"), ("persistence", "lazy")]
        };
        let means = [("replicas", "3"), ("election", "majority"), ("read", "read-index")];
        Ok(Translation::to("single-leader").with(chosen, "publisher-confirms", &[&means, ack].concat()).noting(
            !chosen.is_on("publisher-confirms"),
            "Without publisher confirms, no message is acknowledged. Here a message counts once it is sent.",
        ))
    },
    ..ETCD
};

pub(crate) const COCKROACHDB: Product = Product {
    name: "cockroachdb",
    aliases: &["cockroach", "crdb"],
    title: "CockroachDB",
    words: Words { name: "CockroachDB", leader: "leaseholder", follower: "replica", ..ETCD.words },
    settings: &[fact(
        "reads",
        "leaseholder",
        &["leaseholder", "follower"],
        "Where a read is answered: followers answer AS OF SYSTEM TIME follower_read_timestamp()",
    )],
    safest: &[],
    not_covered: "One range, without transactions. Clocks differ by less than --max-offset: a node whose clock does \
                  not stops itself.",
    stronger: |chosen| {
        vec![chosen.habit(
            "reads",
            "leaseholder",
            "read without AS OF SYSTEM TIME",
            "reads travel to the leaseholder",
        )]
    },
    translate: |chosen| {
        let read = if chosen.get("reads") == "follower" { "follower" } else { "read-index" };
        Ok(majorities(chosen, "reads", read))
    },
    ..ETCD
};

pub(crate) const TIKV: Product = Product {
    name: "tikv",
    aliases: &["tidb"],
    title: "TiKV and TiDB",
    words: Words { name: "TiKV", follower: "follower", ..ETCD.words },
    file: ("tikv.toml", Format::Toml),
    // As in the manual of TiDB 8.5, "Follower Read".
    settings: &[
        setting(
            "replica-read",
            "SET tidb_replica_read = '{}'",
            "leader",
            &[
                "leader",
                "follower",
                "leader-and-follower",
                "prefer-leader",
                "closest-replicas",
                "closest-adaptive",
                "learner",
                "stale",
            ],
            "Which replicas answer: only stale reads do so without asking the leader",
        )
        .also(&["tidb-replica-read"]),
        setting(
            "sync-log",
            "raftstore.sync-log = {}",
            "true",
            SWITCH,
            "Whether stores sync their log before they answer. Always, since 5.0",
        )
        .also(&["raftstore-sync-log"]),
    ],
    safest: &[],
    not_covered: "One region, without transactions.",
    stronger: |chosen| {
        vec![
            chosen.change("sync-log", "true", "each write waits for the disks"),
            chosen.change("replica-read", "leader", "reads travel to the leader"),
        ]
    },
    translate: |chosen| {
        let read = if chosen.get("replica-read") == "stale" { "follower" } else { "read-index" };
        let is_synced = chosen.is_on("sync-log");
        Ok(syncing(majorities(chosen, "replica-read", read), chosen, "sync-log", is_synced))
    },
    ..ETCD
};
