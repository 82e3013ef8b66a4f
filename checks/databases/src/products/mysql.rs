//! Describes the settings of MySQL and MariaDB with asynchronous or semi-synchronous replicas.

use super::change::Change;
use super::file::Format;
use super::postgresql::{FAILOVER, READS, persistence, promotion, reads};
use super::setting::{LONGEST, Setting, count, fact, milliseconds, number, setting};
use super::words::Words;
use super::{Chosen, Product, TEXT, Translation};

const ENABLED: &str = "rpl-semi-sync-source-enabled";
const TIMEOUT: &str = "rpl-semi-sync-source-timeout";
const COUNT: &str = "rpl-semi-sync-source-wait-for-replica-count";
const WAIT_POINT: &str = "rpl-semi-sync-source-wait-point";
const RELAY_LOG: &str = "sync-relay-log";
const BINARY_LOG: &str = "sync-binlog";
const ALONE: &str = "rpl-semi-sync-source-wait-no-replica";
const RECOVERY: &str = "relay-log-recovery";
const GTID: &str = "master-use-gtid";
const SPLIT: &str = "pc-ignore-sb";
const COMMITS: &str = "innodb-flush-log-at-trx-commit";

/// One day in milliseconds. A longer timeout counts as infinite, because an operator would
/// intervene first.
const A_DAY: u64 = 86_400_000;

const WAIT_POINTS: &[&str] = &["AFTER_SYNC", "AFTER_COMMIT"];
const ABOUT_ENABLED: &str = "Whether a commit waits for a replica";
const ABOUT_TIMEOUT: &str = "Milliseconds until the source goes on alone, or never";
const ABOUT_WAIT_POINT: &str = "Whether others see a commit only after the wait";

const SYNC_RELAY_LOG: Setting = setting(
    RELAY_LOG,
    "sync_relay_log = {}",
    "10000",
    TEXT,
    "After how many events a replica syncs its relay log: only 1 syncs before it acknowledges",
)
.read_as(number);

const WAITS_ALONE: Setting = setting(
    ALONE,
    "rpl_semi_sync_source_wait_no_replica = {}",
    "ON",
    &["OFF", "ON"],
    "Whether a commit waits while no replica is connected",
)
.also(&["rpl-semi-sync-master-wait-no-slave"]);

const RELAY_LOG_RECOVERY: Setting = setting(
    RECOVERY,
    "relay_log_recovery = {}",
    "OFF",
    &["OFF", "ON"],
    "Whether a replica drops its relay log when it restarts",
);

/// Whether commits are synced.
pub(crate) const FLUSH_COMMITS: Setting = setting(
    COMMITS,
    "innodb_flush_log_at_trx_commit = {}",
    "1",
    &["0", "1", "2"],
    "Whether each commit is synced: 1, or once a second: 0 and 2",
);

const REPLICAS: Setting =
    fact("replicas", "1", TEXT, "How many replicas there are beside the source").read_as(count);

const REJOINS: Setting = fact(
    "old-source-rejoins",
    "rewound",
    &["rewound", "as-it-is"],
    "How a crashed source becomes a replica",
);

const fn sync_binlog(usual: &'static str) -> Setting {
    setting(
        BINARY_LOG,
        "sync_binlog = {}",
        usual,
        TEXT,
        "After how many commits the binary log is synced; 0: the operating system decides",
    )
    .read_as(number)
}

pub(crate) const MYSQL: Product = Product {
    name: "mysql",
    aliases: &["percona-server"],
    title: "MySQL",
    words: Words {
        name: "MySQL",
        leader: "source",
        follower: "replica",
        controller: "",
        update: "write",
    },
    file: ("my.cnf", Format::Sections),
    settings: &[
        setting(ENABLED, "rpl_semi_sync_source_enabled = {}", "OFF", &["OFF", "ON"], ABOUT_ENABLED)
            .also(&["rpl-semi-sync-master-enabled"]),
        setting(TIMEOUT, "rpl_semi_sync_source_timeout = {}", "10000", TEXT, ABOUT_TIMEOUT)
            .also(&["rpl-semi-sync-master-timeout"])
            .read_as(milliseconds),
        setting(
            WAIT_POINT,
            "rpl_semi_sync_source_wait_point = {}",
            "AFTER_SYNC",
            WAIT_POINTS,
            ABOUT_WAIT_POINT,
        )
        .also(&["rpl-semi-sync-master-wait-point"])
        .before("5.7", "AFTER_COMMIT"),
        setting(
            COUNT,
            "rpl_semi_sync_source_wait_for_replica_count = {}",
            "1",
            TEXT,
            "For how many replicas a commit waits",
        )
        .also(&["rpl-semi-sync-master-wait-for-slave-count"])
        .read_as(count),
        SYNC_RELAY_LOG,
        WAITS_ALONE,
        RELAY_LOG_RECOVERY,
        sync_binlog("1").before("5.7.7", "0"),
        FLUSH_COMMITS,
        REPLICAS,
        FAILOVER,
        READS,
        REJOINS,
    ],
    safest: &[(ENABLED, "ON"), (TIMEOUT, LONGEST), (RELAY_LOG, "1")],
    not_covered: "A replica applies what it has logged at once, or later: parallel appliers are left out.",
    named: |_| Vec::new(),
    stronger,
    translate,
};

pub(crate) const MARIADB: Product = Product {
    name: "mariadb",
    aliases: &[],
    title: "MariaDB",
    words: Words { name: "MariaDB", leader: "primary", ..MYSQL.words },
    settings: &[
        setting(ENABLED, "rpl_semi_sync_master_enabled = {}", "OFF", &["OFF", "ON"], ABOUT_ENABLED)
            .also(&["rpl-semi-sync-master-enabled"]),
        setting(TIMEOUT, "rpl_semi_sync_master_timeout = {}", "10000", TEXT, ABOUT_TIMEOUT)
            .also(&["rpl-semi-sync-master-timeout"])
            .read_as(milliseconds),
        setting(
            WAIT_POINT,
            "rpl_semi_sync_master_wait_point = {}",
            "AFTER_COMMIT",
            WAIT_POINTS,
            ABOUT_WAIT_POINT,
        )
        .also(&["rpl-semi-sync-master-wait-point"]),
        SYNC_RELAY_LOG,
        Setting { line: "rpl_semi_sync_master_wait_no_slave = {}", ..WAITS_ALONE },
        RELAY_LOG_RECOVERY,
        fact(
            GTID,
            "slave_pos",
            &["slave_pos", "current_pos", "no"],
            "MASTER_USE_GTID: with a GTID, a replica drops its relay log when it restarts",
        ),
        sync_binlog("0"),
        FLUSH_COMMITS,
        REPLICAS,
        FAILOVER,
        READS,
        REJOINS,
    ],
    safest: &[
        (ENABLED, "ON"),
        (TIMEOUT, LONGEST),
        (WAIT_POINT, "AFTER_SYNC"),
        (RELAY_LOG, "1"),
        (BINARY_LOG, "1"),
        (GTID, "no"),
    ],
    ..MYSQL
};

/// Words of MySQL 8.0.26 and MariaDB 10.5, with those of earlier releases.
const RENAMED: &[(&str, &str)] = &[
    ("CHANGE REPLICATION SOURCE", "CHANGE MASTER"),
    ("REPLICA", "SLAVE"),
    ("SOURCE_", "MASTER_"),
    ("Source_", "Master_"),
    ("_source", "_master"),
    ("_replica", "_slave"),
];

impl Chosen<'_> {
    /// Settings and statements in the words of the release.
    pub(crate) fn spelt(&self, text: &str) -> String {
        let is_old = match self.product.name {
            "mysql" => self.is_before("8.0.26"),
            "mariadb" => self.is_before("10.5"),
            _ => false,
        };
        let renamed = RENAMED.iter().filter(|_| is_old);
        renamed.fold(text.to_owned(), |text, (new, old)| text.replace(new, old))
    }
}

fn translate(chosen: &Chosen<'_>) -> Result<Translation, String> {
    let semi = chosen.is_on(ENABLED);
    let timeout = match chosen.get(TIMEOUT) {
        _ if !chosen.is_on(ALONE) => "degrade",
        // A source that restarts shows commits that were still waiting.
        timeout if timeout.parse().is_ok_and(|timeout: u64| timeout < A_DAY) => "degrade",
        _ => "expose",
    };
    let shows_early = semi && chosen.get(WAIT_POINT) == "AFTER_COMMIT";
    let is_synced = chosen.get(BINARY_LOG) == "1" && chosen.get(COMMITS) == "1";
    let is_dropped = chosen.is_on(RECOVERY) || chosen.has(GTID) && chosen.get(GTID) != "no";
    let is_logged = chosen.get(RELAY_LOG) == "1" && !is_dropped;
    let rejoins_as_it_is = chosen.get("old-source-rejoins") == "as-it-is";
    // MariaDB waits for one replica.
    let count = if chosen.has(COUNT) { chosen.count(COUNT)?.max(1) } else { 1 };
    let replicas = chosen.count("replicas")?.max(if semi { count } else { 0 }).saturating_add(1);
    let ack = if semi { format!("k={count}") } else { "async".to_owned() };
    Ok(Translation::to("single-leader")
        .with(chosen, "replicas", &[("replicas", &replicas.to_string())])
        .with(chosen, ENABLED, &[("ack", &ack)])
        .with(chosen, TIMEOUT, &[("ack-timeout", if semi { timeout } else { "block" })])
        .with(
            chosen,
            WAIT_POINT,
            &[("visibility", if shows_early { "appended" } else { "acknowledged" })],
        )
        .with(chosen, RELAY_LOG, &[("ack-means", if is_logged { "flushed" } else { "received" })])
        .with(chosen, BINARY_LOG, &[("persistence", persistence(is_synced))])
        .with(chosen, "failover", promotion(chosen.get("failover")))
        .with(chosen, "reads", reads(chosen.get("reads")))
        .with(
            chosen,
            "old-source-rejoins",
            &[("truncation", if rejoins_as_it_is { "never" } else { "epoch" })],
        )
        .noting(
            semi && is_dropped,
            "A replica drops its relay log when it restarts, also without a power failure.",
        ))
}

fn stronger(chosen: &Chosen<'_>) -> Vec<Change> {
    let mut changes = vec![
        chosen.change(WAIT_POINT, "AFTER_SYNC", "others see a commit a little later"),
        chosen.habit("reads", "primary", "read where you write", "replicas take no load off it"),
        chosen.habit(
            "old-source-rejoins",
            "rewound",
            "copy a crashed source from the new one before it becomes a replica",
            "the copy takes time",
        ),
        chosen.change(COMMITS, "1", "each commit waits for the disk"),
        chosen.change(BINARY_LOG, "1", "each commit waits for the disk"),
        chosen.change(RELAY_LOG, "1", "each commit waits for the disk of a replica"),
        chosen.change(RECOVERY, "OFF", "a damaged relay log needs an operator"),
        chosen.change(ALONE, "ON", "writes wait while no replica is up"),
    ];
    if chosen.has(GTID) {
        let cost =
            "replicas follow by file and position, and may repeat a transaction after a crash";
        changes.push(chosen.habit(GTID, "no", "MASTER_USE_GTID=no", cost));
    }
    if chosen.count("replicas").is_ok_and(|replicas| replicas > 1) {
        changes.push(chosen.habit(
            "failover",
            "most-advanced-of-all",
            "ask all replicas for their position, and promote the one that is ahead",
            "no failover while one of them does not answer",
        ));
        if chosen.has(COUNT) {
            let cost = "writes wait while a replica is down";
            changes.push(chosen.change(COUNT, chosen.get("replicas"), cost));
        }
    }
    changes.push(chosen.change(ENABLED, "ON", "each commit waits for a replica"));
    if chosen.get(TIMEOUT).parse().is_ok_and(|timeout: u64| timeout < A_DAY) {
        changes.push(chosen.change(TIMEOUT, LONGEST, "writes wait while no replica is up"));
    }
    changes
}

pub(crate) const GROUP_REPLICATION: Product = Product {
    name: "group-replication",
    aliases: &["innodb-cluster", "mysql-group-replication"],
    title: "MySQL Group Replication",
    words: Words {
        name: "MySQL Group Replication",
        follower: "secondary",
        leader: "primary",
        ..MYSQL.words
    },
    // As `mysqld --verbose --help` of MySQL 9.6.0 prints them.
    settings: &[setting(
        "group-replication-consistency",
        "group_replication_consistency = {}",
        "BEFORE_ON_PRIMARY_FAILOVER",
        &["EVENTUAL", "BEFORE_ON_PRIMARY_FAILOVER", "BEFORE", "AFTER", "BEFORE_AND_AFTER"],
        "What a transaction waits for before it reads, or after it commits",
    )
    .before("8.4", "EVENTUAL")],
    safest: &[("group-replication-consistency", "BEFORE")],
    not_covered: "BEFORE_ON_PRIMARY_FAILOVER is that of a single primary, where clients read. A group that lost its \
                  majority is started again by hand.",
    stronger: |chosen| {
        let name = "group-replication-consistency";
        vec![
            chosen.change(name, "BEFORE", "each transaction waits until all before it are applied"),
            chosen.change(name, "AFTER", "each commit waits for the slowest member"),
        ]
    },
    translate: |chosen| {
        let name = "group-replication-consistency";
        let (protocol, means): (_, &[_]) = match chosen.get(name) {
            "BEFORE" => ("multi-leader-certification", &[("snapshot", "barrier")]),
            "AFTER" => (
                "multi-leader-certification",
                &[("snapshot", "local"), ("ack", "all"), ("ack-means", "applied")],
            ),
            "BEFORE_AND_AFTER" => (
                "multi-leader-certification",
                &[("snapshot", "barrier"), ("ack", "all"), ("ack-means", "applied")],
            ),
            "EVENTUAL" => ("multi-leader-certification", &[("snapshot", "local")]),
            _ => ("single-leader", &[("read", "leader")]),
        };
        Ok(Translation::to(protocol).with(chosen, name, means))
    },
    ..MYSQL
};

pub(crate) const GALERA: Product = Product {
    name: "galera",
    aliases: &["percona-xtradb-cluster", "wsrep", "mariadb-galera"],
    title: "Galera Cluster",
    words: Words { name: "Galera Cluster", leader: "", follower: "node", ..MYSQL.words },
    // As `mariadbd --verbose --help` of MariaDB 10.11.14 prints them.
    settings: &[
        setting(
            "wsrep-sync-wait",
            "wsrep_sync_wait = {}",
            "0",
            TEXT,
            "Which statements wait for what precedes them: 1 for reads, 0 for none, or any sum up to 15",
        )
        .also(&["wsrep-causal-reads"])
        .read_as(bits),
        setting(SPLIT, "pc.ignore_sb={}", "false", crate::products::SWITCH, "In wsrep_provider_options: whether both sides of a split accept writes"),
        FLUSH_COMMITS,
    ],
    safest: &[("wsrep-sync-wait", "1")],
    not_covered: "Two nodes are explored instead of three.",
    stronger: |chosen| {
        vec![
            chosen.change(SPLIT, "false", "a node without a majority refuses writes"),
            chosen.change(COMMITS, "1", "each commit waits for the disk"),
            chosen.change("wsrep-sync-wait", "1", "each read waits until its node has caught up"),
        ]
    },
    translate: |chosen| {
        if chosen.is_on(SPLIT) {
            let register = [("register", "keep-winner")];
            return Ok(Translation::to("multi-leader").with(chosen, SPLIT, &register));
        }
        let waits = chosen.get("wsrep-sync-wait").parse().is_ok_and(|bits: u8| bits & 1 == 1);
        let is_synced = chosen.get(COMMITS) == "1";
        let snapshot = if waits { "barrier" } else { "local" };
        // One node that keeps its memory is enough: writes are lost if both lose power.
        let commits: &[_] =
            if is_synced { &[] } else { &[("persistence", "lazy"), ("unclean-crashes", "2")] };
        Ok(Translation::to("multi-leader-certification")
            .with(chosen, "wsrep-sync-wait", &[("snapshot", snapshot)])
            .with(chosen, COMMITS, commits))
    },
    ..MYSQL
};

/// Parses the bit mask that selects which statements wait. The older `wsrep_causal_reads` was a
/// boolean.
fn bits(_: &Setting, value: &str) -> Result<String, String> {
    let value = match value.to_lowercase().as_str() {
        "on" | "true" => "1",
        "off" | "false" => "0",
        _ => value,
    };
    let bits = value.parse::<u8>().ok().filter(|bits| *bits < 16);
    bits.map(|bits| bits.to_string()).ok_or_else(|| "a number from 0 to 15".to_owned())
}
