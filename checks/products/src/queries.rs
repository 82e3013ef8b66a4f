//! The queries that look up a fact about a deployment on a running database server. If the user's input lacks a fact, `check ask`
//! prints the query beside a placeholder for that fact.

use super::Product;

const MYSQL: &str = "mysql mariadb group-replication galera";

/// Products, facts, and the query. The first row that matches counts, and `*` stands for any product.
const QUERIES: &[(&str, &str, &str)] = &[
    ("postgresql patroni", "release", "SHOW server_version;"),
    (
        "postgresql",
        "replication standbys",
        "SELECT count(*) FROM pg_stat_replication WHERE replay_lsn IS NOT NULL AND pid NOT IN \
         (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical' AND active); on the primary, while all \
         standbys are up",
    ),
    ("postgresql", "synchronous-standby-names", "SHOW synchronous_standby_names; on the primary"),
    (
        "postgresql patroni",
        "overrides",
        "SELECT name, setting FROM pg_settings WHERE source <> 'default' UNION ALL SELECT split_part(c, '=', 1), \
         substr(c, strpos(c, '=') + 1) FROM pg_db_role_setting, unnest(setconfig) c; on every server",
    ),
    ("patroni", "replication members", "patronictl list"),
    ("galera", "release", "SHOW STATUS LIKE 'wsrep_provider_version';"),
    ("galera", "replication members", "SHOW STATUS LIKE 'wsrep_cluster_size';"),
    (
        "group-replication",
        "replication members",
        "SELECT * FROM performance_schema.replication_group_members;",
    ),
    ("mysql", "replication replicas", "SHOW REPLICAS; on the source"),
    ("mariadb", "replication replicas", "SHOW SLAVE HOSTS; on the primary"),
    ("mariadb", "master-use-gtid", "Using_Gtid in SHOW SLAVE STATUS; on a replica"),
    (MYSQL, "release", "SELECT VERSION();"),
    (MYSQL, "overrides", "SHOW GLOBAL VARIABLES; on every server"),
    ("redis", "release", "INFO server"),
    ("redis", "replication replicas", "connected_slaves in INFO replication, on the master"),
    ("redis", "overrides", "CONFIG GET '*' on every server"),
    ("mongodb", "release", "db.version()"),
    ("mongodb", "replication members arbiter", "rs.conf()"),
    (
        "mongodb",
        "w read-concern",
        "the clients' options, or else db.adminCommand({getDefaultRWConcern: 1})",
    ),
    ("mongodb", "overrides", "db.adminCommand({getCmdLineOpts: 1}) on every server"),
    ("kafka", "release", "kafka-topics.sh --version, on a broker"),
    ("kafka", "replication replication-factor", "kafka-topics.sh --describe"),
    ("kafka", "eligible-leader-replicas", "kafka-features.sh describe"),
    ("kafka", "overrides", "kafka-configs.sh --describe, for brokers and for topics"),
    ("rabbitmq", "release", "rabbitmqctl version"),
    ("rabbitmq", "replication members queue-type", "rabbitmqctl list_queues name type members"),
    ("jetstream", "release", "nats-server --version"),
    ("jetstream", "replication members allow-direct", "nats stream info"),
    ("etcd", "release", "etcdctl endpoint status -w table"),
    (
        "etcd",
        "replication members",
        "the rows of etcdctl member list -w table that are not learners",
    ),
    ("consul", "release", "consul members"),
    ("consul", "replication members", "consul operator raft list-peers"),
    ("zookeeper", "release", "the command srvr"),
    ("zookeeper", "replication members", "the participants that config lists in zkCli.sh"),
    ("cockroachdb tikv", "release", "SELECT version();"),
    ("cockroachdb", "replication members", "SHOW ALL ZONE CONFIGURATIONS;"),
    ("tikv", "replication members", "pd-ctl config show replication"),
    ("cassandra", "release", "nodetool version"),
    ("cassandra", "replication members", "the replication factor in DESCRIBE KEYSPACE"),
    ("riak", "release", "riak version"),
    ("riak", "replication members", "n_val in riak admin bucket-type status"),
    ("couchdb elasticsearch", "release", "GET /"),
    ("couchdb", "replication members", "cluster.n in GET /DATABASE"),
    ("elasticsearch", "replication number-of-replicas", "GET /_cat/indices?v"),
    ("elasticsearch", "overrides", "GET /_settings and GET /_cluster/settings"),
    ("drbd", "release", "cat /proc/drbd"),
    ("drbd", "replication members", "drbdadm status"),
    ("drbd", "overrides", "drbdsetup show on every server"),
    (
        "*",
        "disks",
        "findmnt --target DATA_DIRECTORY; tmpfs, emptyDir and a container's own layer are ephemeral",
    ),
    ("*", "overrides", "the command line and environment of every server"),
    (
        "*",
        "failover manual-failover old-source-rejoins allocate-stale-primary",
        "your failover procedure, since no server knows it",
    ),
];

impl Product {
    /// Where the user finds the value of a fact or of `release`.
    #[doc(hidden)]
    #[must_use]
    pub fn query(&self, fact: &str) -> &'static str {
        let lists = |list: &str, name| list.split(' ').any(|it| it == name || it == "*");
        let row = QUERIES.iter().find(|(of, facts, _)| lists(of, self.name) && lists(facts, fact));
        row.map_or("your clients' code and options, since no server knows it", |row| row.2)
    }
}

#[cfg(test)]
mod tests {
    use crate::{Chosen, PRODUCTS};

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
