//! The queries that look up a fact about a deployment on a running database server. If the user's
//! input lacks a fact, `check ask` prints the query beside a placeholder for that fact.

use std::sync::LazyLock;

use super::Product;

const MYSQL: &str = "mysql mariadb group-replication galera";

/// Products, facts, and the query. The first row that matches counts, and `*` stands for any
/// product. The fact `settings` stands for every setting of the product's configuration file.
/// Backticks enclose a command that can be pasted.
const QUERIES: &[(&str, &str, &str)] = &[
    ("postgresql", "release", "`SHOW server_version;`"),
    ("patroni", "release", "`patroni --version`"),
    ("patroni", "synchronous-mode synchronous-mode-strict", "`patronictl show-config`"),
    (
        "postgresql",
        "replication standbys",
        "`SELECT count(*) FROM pg_stat_replication WHERE replay_lsn IS NOT NULL AND pid NOT IN \
         (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical' AND active);` on the primary, while all \
         standbys are up",
    ),
    (
        "postgresql patroni",
        "overrides fsync synchronous-commit synchronous-standby-names",
        "`SELECT name, setting FROM pg_settings WHERE source <> 'default' OR name ~ '^(fsync|synchronous_)' UNION ALL \
         SELECT split_part(c, '=', 1), substr(c, strpos(c, '=') + 1) FROM pg_db_role_setting, unnest(setconfig) c;` on every server",
    ),
    ("patroni", "replication members", "`patronictl list`"),
    ("galera", "release", "`SHOW STATUS LIKE 'wsrep_provider_version';`"),
    ("galera", "replication members", "`SHOW STATUS LIKE 'wsrep_cluster_size';`"),
    (
        "group-replication",
        "replication members",
        "`SELECT * FROM performance_schema.replication_group_members;`",
    ),
    ("mysql", "replication replicas", "`SHOW REPLICAS;` on the source"),
    ("mariadb", "replication replicas", "`SHOW SLAVE HOSTS;` on the primary"),
    ("mariadb", "master-use-gtid", "Using_Gtid in `SHOW SLAVE STATUS;` on a replica"),
    (MYSQL, "release", "`SELECT VERSION();`"),
    (
        MYSQL,
        "rpl-semi-sync-source-enabled",
        "`SHOW GLOBAL VARIABLES;` on the primary alone, also after each promotion",
    ),
    (MYSQL, "overrides settings", "`SHOW GLOBAL VARIABLES;` on every server"),
    ("redis", "release", "`INFO server`"),
    ("redis", "replication replicas", "connected_slaves in `INFO replication`, on the master"),
    ("redis", "overrides settings", "`CONFIG GET '*'` on every server"),
    ("mongodb", "release", "`db.version()`"),
    (
        "mongodb",
        "replication members arbiter write-concern-majority-journal-default",
        "`rs.conf()`",
    ),
    (
        "mongodb",
        "w read-concern",
        "the clients' options, or else `db.adminCommand({getDefaultRWConcern: 1})`",
    ),
    ("mongodb", "overrides", "`db.adminCommand({getCmdLineOpts: 1})` on every server"),
    ("kafka", "release", "`kafka-topics.sh --version`, on a broker"),
    (
        "kafka",
        "replication replication-factor",
        "`kafka-topics.sh --bootstrap-server HOST:PORT --describe`",
    ),
    (
        "kafka",
        "eligible-leader-replicas",
        "`kafka-features.sh --bootstrap-server HOST:PORT describe`",
    ),
    (
        "kafka",
        "overrides",
        "`kafka-configs.sh --bootstrap-server HOST:PORT --describe --entity-type topics`, and the same for brokers",
    ),
    (
        "kafka",
        "min-insync-replicas unclean-leader-election flush-each-message",
        "`kafka-configs.sh --bootstrap-server HOST:PORT --describe --all --entity-type topics`",
    ),
    ("rabbitmq", "release", "`rabbitmqctl version`"),
    ("rabbitmq", "replication members queue-type", "`rabbitmqctl list_queues name type members`"),
    ("jetstream", "release", "`nats-server --version`"),
    ("jetstream", "replication members allow-direct storage", "`nats stream info STREAM --json`"),
    (
        "jetstream",
        "sync-interval",
        "sync_always in `GET /jsz`, at the monitoring port of every server",
    ),
    (
        "etcd",
        "unsafe-no-fsync",
        "`ps eww -C etcd` on every server, and the file that --config-file names there",
    ),
    (
        "zookeeper",
        "force-sync",
        "zookeeper.forceSync in `jcmd PID VM.system_properties`, on every server",
    ),
    (
        "tikv",
        "sync-log",
        "`SHOW CONFIG WHERE name = 'raftstore.sync-log';` before release 5, which always syncs",
    ),
    (
        "cassandra",
        "commitlog-sync",
        "`SELECT * FROM system_views.settings WHERE name = 'commitlog_sync';` on every node, since release 4",
    ),
    ("cassandra", "read-repair", "`DESCRIBE TABLE`"),
    ("riak", "allow-mult", "`GET /types/TYPE/buckets/BUCKET/props`"),
    ("dynamodb", "global-table", "`aws dynamodb describe-table --table-name TABLE`"),
    (
        "dynamodb",
        "replication members disks",
        "Amazon's documentation, since the service manages its servers",
    ),
    (
        "elasticsearch",
        "translog-durability",
        "`GET /_settings`, which shows it unless it has its default",
    ),
    (
        "elasticsearch",
        "release",
        "version.number in GET /. For OpenSearch, write opensearch-VERSION",
    ),
    ("etcd", "release", "`etcdctl endpoint status -w table`"),
    (
        "etcd",
        "replication members",
        "the rows of `etcdctl member list -w table` that are not learners",
    ),
    ("consul", "release", "`consul members`"),
    ("consul", "replication members", "`consul operator raft list-peers`"),
    ("zookeeper", "release", "the command srvr"),
    ("zookeeper", "replication members", "the participants that `config` lists in zkCli.sh"),
    ("cockroachdb tikv", "release", "`SELECT version();`"),
    ("cockroachdb", "replication members", "`SHOW ALL ZONE CONFIGURATIONS;`"),
    ("tikv", "replication members", "`pd-ctl config show replication`"),
    ("cassandra", "release", "`nodetool version`"),
    ("cassandra", "replication members", "the replication factor in `DESCRIBE KEYSPACE`"),
    ("riak", "release", "`riak version`"),
    ("riak", "replication members", "n_val in `riak admin bucket-type status`"),
    ("couchdb", "release", "GET /"),
    ("couchdb", "replication members", "cluster.n in `GET /DATABASE`"),
    ("elasticsearch", "replication number-of-replicas", "`GET /_cat/indices?v`"),
    ("elasticsearch", "overrides", "GET /_settings and GET /_cluster/settings"),
    ("drbd", "release", "`cat /proc/drbd`"),
    ("drbd", "replication members", "`drbdadm status`"),
    ("drbd", "overrides settings", "`drbdsetup show` on every server"),
    (
        "*",
        "disks",
        "`findmnt --target DATA_DIRECTORY`; tmpfs, emptyDir and a container's own layer are ephemeral",
    ),
    ("*", "overrides", "the command line and environment of every server"),
    (
        "*",
        "failover manual-failover old-source-rejoins allocate-stale-primary",
        "your failover procedure, since no server knows it",
    ),
];

impl Product {
    /// Where the user finds the value of a fact, a setting or `release`.
    #[must_use]
    pub fn query(&self, fact: &str) -> &'static str {
        static PLAIN: LazyLock<Vec<String>> =
            LazyLock::new(|| QUERIES.iter().map(|row| row.2.replace('`', "")).collect());
        self.row_of(fact)
            .map_or("your clients' code and options, since no server knows it", |row| &PLAIN[row])
    }

    /// The command in the [query](Self::query) for `fact`, between the words before and after it.
    #[must_use]
    pub fn command_in_query(&self, fact: &str) -> Option<[&'static str; 3]> {
        Vec::from_iter(QUERIES[self.row_of(fact)?].2.split('`')).try_into().ok()
    }

    fn row_of(&self, fact: &str) -> Option<usize> {
        let lists = |list: &str, name| list.split(' ').any(|it| it == name || it == "*");
        let is_setting = self.setting(fact).is_some_and(|it| !it.line.is_empty());
        QUERIES.iter().position(|(of, facts, _)| {
            lists(of, self.name) && (lists(facts, fact) || is_setting && lists(facts, "settings"))
        })
    }

    /// The release in what the query for it prints, such as `3.0.2` in `patroni 3.0.2`. The name of
    /// a relative stays: `valkey-8`.
    #[must_use]
    pub fn release_in(&self, output: &str) -> String {
        // TiDB begins with the release of MySQL that it imitates.
        let text = output.rsplit("-TiDB-").next().unwrap_or(output);
        let (name, rest) = text.split_at(text.find(|it: char| it.is_ascii_digit()).unwrap_or(0));
        let number = rest.split(|it: char| !it.is_ascii_digit() && it != '.').next();
        let number = number.unwrap_or_default().trim_end_matches('.');
        if number.is_empty() || name.ends_with('-') {
            return output.to_owned();
        }
        match (self.name, number.split_once('.')) {
            // Galera begins with the version of its interface to the server.
            ("galera", Some(("25" | "26", own))) => own.to_owned(),
            ("galera", _) if rest.contains("MariaDB") => format!("mariadb-galera-{number}"),
            _ => number.to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::products::{Chosen, PRODUCTS};

    #[test]
    fn every_setting_of_servers_has_a_query() {
        for product in PRODUCTS {
            for setting in product.settings.iter().filter(|it| !it.line.is_empty()) {
                let has_query = !product.query(setting.name).contains("no server knows");
                assert!(has_query || setting.is_of_clients(), "{}: {}", product.name, setting.name);
            }
        }
    }

    #[test]
    fn a_release_is_accepted_as_servers_print_it() {
        for (name, output, release) in [
            ("postgresql", "15.18 (Debian 15.18-0+deb12u1)", "15.18"),
            ("patroni", "patroni 3.0.2", "3.0.2"),
            ("galera", "26.4.19(r5db72dad)", "4.19"),
            ("galera", "4.23(r1)", "4.23"),
            ("mysql", "8.0.25-log", "8.0.25"),
            ("nats", "nats-server: v2.11.0", "2.11.0"),
            ("tikv", "8.0.11-TiDB-v7.5.0", "7.5.0"),
            ("elasticsearch", "opensearch-2.11", "opensearch-2.11"),
        ] {
            let product = crate::products::find(name).expect(name);
            assert_eq!(product.release_in(output), release);
            assert!(
                Chosen::new(product, []).in_release(release).uncertainties().is_empty(),
                "{output}"
            );
        }
    }

    #[test]
    fn every_fact_about_servers_has_a_query() {
        for product in PRODUCTS {
            let is_hosted = Chosen::new(product, []).covered_releases().is_none();
            for fact in ["release", "replication", product.count().0] {
                let has_query = !product.query(fact).contains("no server knows");
                assert!(has_query || is_hosted, "{}: {fact}", product.name);
            }
        }
    }
}
