//! Settings that are known not to matter for any promise. Whatever is neither here nor modelled is not understood.
//!
//! Names are in lower case, with dashes for dots and underscores. `*` stands for any rest, and `name=value` is harmless with
//! that value only.

use crate::Product;

/// The products, the chapters of their manuals that have these settings, and the settings.
const HARMLESS: &[(&[&str], &str, &str)] = &[
    (
        &["postgresql"],
        "Server Configuration: file locations, connections, resource consumption, query planning, logging, statistics, \
         vacuuming, client defaults; sizes of the write-ahead log",
        "hba-file ident-file external-pid-file listen-addresses port max-connections superuser-reserved-connections unix-socket-* \
         ssl ssl-* password-encryption shared-buffers huge-pages temp-buffers work-mem maintenance-work-mem \
         dynamic-shared-memory-type max-worker-processes max-parallel-* effective-* random-page-cost seq-page-cost \
         default-statistics-target enable-* jit jit-* log-* logging-collector syslog-* cluster-name track-* autovacuum \
         autovacuum-* datestyle intervalstyle timezone lc-* default-text-search-config max-wal-size min-wal-size wal-buffers \
         wal-compression checkpoint-timeout checkpoint-completion-target wal-level=replica wal-level=logical \
         full-page-writes=on hot-standby=on",
    ),
    (
        &["redis"],
        "redis.conf: network, general, clients, lazy freeing, kernel, slow log, latency monitor, event notification, advanced; \
         names and formats of files",
        "bind port protected-mode tcp-* timeout unixsocket* tls-* daemonize supervised pidfile loglevel logfile syslog-* databases \
         always-show-logo set-proc-title proc-title-template requirepass masterauth maxclients lazyfree-* replica-lazy-flush \
         oom-score-* disable-thp slowlog-* latency-* acllog-max-len notify-keyspace-events hash-max-* list-max-* \
         list-compress-depth set-max-* zset-max-* hll-* stream-node-* activerehashing client-output-buffer-limit hz dynamic-hz \
         jemalloc-bg-thread dir dbfilename appendfilename appenddirname rdbcompression rdbchecksum rdb-save-incremental-fsync \
         aof-rewrite-incremental-fsync aof-use-rdb-preamble aof-timestamp-enabled auto-aof-rewrite-* repl-disable-tcp-nodelay \
         repl-diskless-sync* aof-load-truncated=yes no-appendfsync-on-rewrite=no rdb-del-sync-files=no \
         repl-diskless-load=disabled replica-priority=100 replica-read-only=yes replica-serve-stale-data=yes \
         stop-writes-on-bgsave-error=yes maxmemory-policy=noeviction",
    ),
    (
        &["mysql", "mariadb", "galera", "group-replication"],
        "Server System Variables: paths, connections, character sets, caches, logs of errors and queries",
        "user pid-file socket port bind-address basedir datadir tmpdir lc-messages* skip-name-resolve skip-external-locking \
         max-connections max-allowed-packet ssl-* character-set-* collation-server key-buffer-size thread-cache-size \
         table-open-cache innodb-buffer-pool-* log-error general-log* slow-query-log* long-query-time server-id \
         wsrep-cluster-name wsrep-node-name wsrep-node-address wsrep-provider",
    ),
    (
        &["kafka"],
        "Broker Configs and Producer Configs: identity, listeners, threads, buffers, serializers",
        "broker-id node-id listeners advertised-listeners listener-* inter-broker-listener-name controller-listener-names ssl-* \
         sasl-* security-protocol log-dir log-dirs num-network-threads num-io-threads num-recovery-threads-per-data-dir \
         num-partitions socket-* bootstrap-servers client-id key-serializer value-serializer compression-type batch-size linger-ms",
    ),
    (
        &["etcd"],
        "Configuration options: member, security, logging",
        "name data-dir listen-* advertise-client-urls initial-advertise-peer-urls initial-cluster-token log-* logger \
         client-transport-security-* peer-transport-security-*",
    ),
    (
        &["mongodb"],
        "Configuration File Options: systemLog, processManagement, net, security",
        "systemlog-* processmanagement-* net-* security-* storage-dbpath replication-replsetname",
    ),
    (
        &["zookeeper"],
        "Administrator's Guide: minimum configuration",
        "clientport datadir datalogdir maxclientcnxns ticktime",
    ),
    (
        &["elasticsearch"],
        "Important configuration: names, paths, network",
        "cluster-name node-name path-* network-host http-port transport-port xpack-security-*",
    ),
];

impl Product {
    /// Whether a setting with this value is known to change nothing that the product promises.
    #[must_use]
    pub fn is_harmless(&self, name: &str, value: &str) -> bool {
        let name = name.to_lowercase().replace(['_', '.'], "-");
        let lists = HARMLESS.iter().filter(|(products, ..)| products.contains(&self.name));
        lists.flat_map(|(.., settings)| settings.split_whitespace()).any(|known| {
            match (known.strip_suffix('*'), known.split_once('=')) {
                (Some(start), _) => name.starts_with(start),
                (None, Some((known, only))) => known == name && only.eq_ignore_ascii_case(value),
                (None, None) => known == name,
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_modelled_setting_is_called_harmless() {
        for name in HARMLESS.iter().flat_map(|(products, ..)| *products) {
            let product = crate::find(name).filter(|it| it.name == *name).expect(name);
            for setting in product.settings {
                assert!(
                    !product.is_harmless(setting.name, setting.usual),
                    "{name}: {}",
                    setting.name
                );
            }
        }
    }
}
