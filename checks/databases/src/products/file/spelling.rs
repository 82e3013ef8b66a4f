//! Says which names and values each server accepts in its files.
//!
//! Flags and pasted lines may spell a setting in any way, but a server skips or refuses a near
//! miss. For example, Kafka skips `min.in.sync.replicas`, and MySQL takes `yes` for `OFF`.

use crate::products::is_same;
use crate::products::setting::switched;
use crate::products::{Product, Setting};

/// The names of a setting in files, where they are not only the one in its line. The first is the
/// usual one. A leading `*` stands for any names above it in a tree, or for none.
const NAMES: &[(&str, &str, &str)] = &[
    ("patroni", "synchronous-mode", "synchronous_mode bootstrap.dcs.synchronous_mode"),
    (
        "patroni",
        "synchronous-mode-strict",
        "synchronous_mode_strict bootstrap.dcs.synchronous_mode_strict",
    ),
    ("patroni", "fsync", "postgresql.parameters.fsync bootstrap.dcs.postgresql.parameters.fsync"),
    (
        "patroni",
        "synchronous-commit",
        "postgresql.parameters.synchronous_commit bootstrap.dcs.postgresql.parameters.synchronous_commit",
    ),
    ("galera", "wsrep-sync-wait", "wsrep_sync_wait wsrep_causal_reads"),
    ("redis", "min-replicas-to-write", "min-replicas-to-write min-slaves-to-write"),
    ("mongodb", "w", "*w *writeConcern *defaultWriteConcern"),
    ("mongodb", "j", "*j *journal"),
    (
        "mongodb",
        "read-concern",
        "*readConcern *readConcern.level *readConcernLevel *defaultReadConcern",
    ),
    ("mongodb", "read-preference", "*readPreference"),
    (
        "mongodb",
        "write-concern-majority-journal-default",
        "*writeConcernMajorityJournalDefault *journal.enabled",
    ),
    ("mongodb", "arbiter", "*arbiterOnly *arbiter.enabled *arbiter"),
    ("kafka", "acks", "acks *producer.acks"),
    ("kafka", "replication-factor", "default.replication.factor replication.factor"),
    ("kafka", "flush-each-message", "log.flush.interval.messages flush.messages"),
    ("rabbitmq", "queue-type", "*default_queue_type *x-queue-type *queue-type"),
    ("jetstream", "sync-interval", "sync_interval jetstream.sync_interval"),
    ("etcd", "consistency", "consistency --consistency"),
    ("etcd", "unsafe-no-fsync", "unsafe-no-fsync --unsafe-no-fsync"),
    ("zookeeper", "force-sync", "forceSync -Dzookeeper.forceSync"),
    ("tikv", "replica-read", "tidb_replica_read"),
    ("cassandra", "write-consistency", "*CONSISTENCY *consistency"),
    ("cassandra", "read-consistency", "*CONSISTENCY *consistency"),
    ("dynamodb", "consistent-read", "*ConsistentRead"),
    ("riak", "allow-mult", "buckets.default.allow_mult *props.allow_mult"),
    (
        "elasticsearch",
        "number-of-replicas",
        "*index.number_of_replicas number_of_replicas *settings.number_of_replicas",
    ),
    ("elasticsearch", "translog-durability", "*index.translog.durability *translog.durability"),
];

/// Kafka's settings of topics, clients and the cluster, which a broker skips in its file.
pub(super) const NOT_OF_BROKERS: [&str; 5] = [
    "acks",
    "producer.acks",
    "replication.factor",
    "flush.messages",
    "eligible.leader.replicas.version",
];

/// The names of `setting` in the files of `product`.
fn names(product: &Product, setting: &Setting) -> Vec<String> {
    let listed = NAMES.iter().find(|it| (it.0, it.1) == (product.name, setting.name));
    let own = setting.line.split([' ', '=', ':']).next().unwrap_or_default();
    let mut names = Vec::from_iter(listed.map_or(own, |it| it.2).split(' ').map(str::to_owned));
    // MySQL still has the plugins with the older names.
    if product.name == "mysql" {
        names.extend(setting.also.iter().map(|it| it.replace('-', "_")));
    }
    names
}

/// The usual name of `setting` in the files of `product`.
pub(super) fn usual_name(product: &Product, setting: &Setting) -> String {
    names(product, setting)[0].trim_start_matches('*').to_owned()
}

/// Whether the server of `product` takes `name` for `setting`.
pub(super) fn is_name(product: &Product, setting: &Setting, name: &str) -> bool {
    let folded = |name: &str| match product.name {
        "postgresql" | "redis" | "jetstream" | "mongodb" => name.to_lowercase(),
        "patroni" if name.contains("postgresql.parameters.") => name.to_lowercase(),
        // A word and a dot before a name select a key cache, which other settings ignore.
        "mariadb" => name.split_once('.').map_or(name, |it| it.1).replace('-', "_").to_lowercase(),
        _ if product.is_of_mysql() => name.replace('-', "_"),
        _ => name.to_owned(),
    };
    let name = folded(name);
    names(product, setting).iter().map(|it| folded(it)).any(|known| match known.strip_prefix('*') {
        Some(end) => name.strip_suffix(end).is_some_and(|it| it.is_empty() || it.ends_with('.')),
        None => known == name,
    })
}

/// What the server of `product` takes `value` for, if it accepts that word for on or off.
pub(super) fn switch(product: &Product, value: &str) -> Option<bool> {
    let words = match product.name {
        "redis" => "yes no",
        "kafka" | "tikv" | "elasticsearch" => "true false",
        "postgresql" | "patroni" | "jetstream" => "on off true false yes no 1 0",
        _ if product.is_of_mysql() => "on off true false 1 0",
        _ => "on off true false yes no 1 0 y n t f",
    };
    words.split(' ').find(|it| it.eq_ignore_ascii_case(value)).and_then(switched)
}

/// A value as a server reads it.
pub(super) enum Value {
    /// The server accepts it. This is its usual spelling.
    Accepted(String),
    /// The server starts, but takes it for this value.
    Mistaken(String),
}

/// Reads the value of `setting` in a file of `product`.
///
/// # Errors
/// If the server refuses it, with the valid values.
pub(super) fn value(product: &Product, setting: &Setting, text: &str) -> Result<Value, String> {
    let read = |text: &str| (setting.read)(setting, text);
    let is_switch =
        setting.choices.len() == 2 && setting.choices.iter().all(|it| switched(it).is_some());
    if let Some(unusual) = unusual(product, setting, text)? {
        return read(&unusual).map(Value::Accepted);
    }
    let is_choice = setting.choices.iter().any(|it| it.eq_ignore_ascii_case(text));
    let is_wrong_switch = !is_choice && switch(product, text).is_none();
    // These servers take every other word for off.
    let tolerates = product.is_of_mysql() && is_switch
        || product.name == "patroni" && setting.name.starts_with("synchronous-mode");
    if tolerates && is_wrong_switch {
        return read("off").map(Value::Mistaken);
    }
    let value = read(text)?;
    let is_near_miss = is_wrong_switch && (switched(text).is_some() || is_same(text, &value));
    if is_near_miss && !setting.choices.is_empty() {
        return Err(setting.choices.join(", "));
    }
    Ok(Value::Accepted(value))
}

/// The meaning of a value that only this server reads in this way.
fn unusual(product: &Product, setting: &Setting, text: &str) -> Result<Option<String>, String> {
    let lower = text.to_lowercase();
    let whole = || "a whole number".to_owned();
    Ok(match (product.name, setting.name) {
        // ZooKeeper stops syncing for this one word.
        ("zookeeper", "force-sync") => Some(if text == "no" { "no" } else { "yes" }.to_owned()),
        // PostgreSQL takes any prefix that is not ambiguous.
        ("postgresql", "fsync") => {
            let words = ["on", "off", "true", "false", "yes", "no"];
            let mut meant = words.into_iter().filter(|it| it.starts_with(&lower));
            meant.next().filter(|_| meant.next().is_none()).map(str::to_owned)
        }
        ("kafka", "flush-each-message") => {
            Some(text.parse::<u64>().map_err(|_| whole())?.to_string())
        }
        // Galera's library reads this value, not the server.
        ("galera", "pc-ignore-sb") => Some(text.to_owned()),
        ("galera", "wsrep-sync-wait") => None,
        // MariaDB syncs twice for 3, and MySQL lowers it to 2.
        ("mariadb", "innodb-flush-log-at-trx-commit") if number(text) > Some(2) => {
            Some("1".to_owned())
        }
        (_, "innodb-flush-log-at-trx-commit") => {
            Some(number(text).ok_or_else(whole)?.min(2).to_string())
        }
        (_, "rpl-semi-sync-source-wait-for-replica-count") => {
            Some(number(text).ok_or_else(whole)?.max(1).to_string())
        }
        // An enumeration also takes the position of a choice.
        _ if product.is_of_mysql() && setting.choices.len() > 1 => {
            let choice = text.parse().ok().and_then(|at: usize| setting.choices.get(at));
            choice.map(|it| (*it).to_owned())
        }
        _ if product.is_of_mysql() => Some(number(text).ok_or_else(whole)?.to_string()),
        _ => None,
    })
}

/// A number of MySQL, in which `4G` is 4 × 1024³. Even a time has no other units.
fn number(text: &str) -> Option<u64> {
    let digits = text.trim_end_matches(|it: char| it.is_ascii_alphabetic());
    let units = ["", "k", "m", "g", "t", "p", "e"];
    let power = units.iter().position(|it| it.eq_ignore_ascii_case(&text[digits.len()..]))?;
    digits.parse::<u64>().ok()?.checked_mul(1 << (10 * power))
}

impl Product {
    /// Whether its servers read `my.cnf`.
    pub(super) fn is_of_mysql(&self) -> bool {
        self.file.1 == super::Format::Sections
    }
}
