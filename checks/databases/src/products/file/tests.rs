//! Tests the reading of configuration files in the forms in which people really save them.

use super::{Found, Statement, pasted, statements, typed};
use crate::products::{Product, find, release};

/// A summary of the statements of a file.
#[derive(Debug, Default)]
struct Content {
    /// The settings that change what the product guarantees.
    found: Vec<Found>,
    /// The number of other settings.
    others: usize,
    /// The files that this one includes.
    includes: Vec<String>,
}

fn read(product: &Product, text: &str) -> Result<Content, String> {
    let mut content = Content::default();
    for statement in statements(product, text)? {
        match statement {
            Statement::Modelled(found) => content.found.push(found),
            Statement::Harmless | Statement::NotUnderstood(..) | Statement::DataDirectory(_) => {
                content.others += 1
            }
            Statement::Include { path, .. } => content.includes.push(path),
            Statement::Scope(_)
            | Statement::Release(_)
            | Statement::Stated(_)
            | Statement::Manifest
            | Statement::Skipped(..)
            | Statement::NearMiss(..)
            | Statement::Implied(_)
            | Statement::OnlyAtCreation
            | Statement::Report => {}
        }
    }
    Ok(content)
}

/// The settings that `product` finds in `text`, as its own configuration writes them.
fn found(product: &str, text: &str) -> Vec<String> {
    let product = find(product).expect(product);
    let content = read(product, text).unwrap_or_else(|wrong| panic!("{}: {wrong}", product.name));
    content.found.iter().map(|found| found.setting.written(&found.value)).collect()
}

#[test]
fn each_product_reads_its_own_file() {
    for (product, text, settings) in [
        (
            "postgresql",
            "# memory\nshared_buffers = 128MB\nSynchronous_Commit on   # the default\n\
             synchronous_standby_names='ANY 1 (a, \"b c\")'\t# both are near\n",
            &["synchronous_commit = on", "synchronous_standby_names = 'ANY 1 (a, \"b c\")'"][..],
        ),
        (
            "redis",
            "port 6379\nsave 900 1\nappendonly yes\nappendfsync \"always\"\n",
            &["appendonly yes", "appendfsync always"],
        ),
        (
            "kafka",
            "broker.id=0\nmin.insync.replicas = 2\nlog.flush.interval.messages:1\n",
            &["min.insync.replicas=2", "log.flush.interval.messages=1"],
        ),
        (
            "mariadb",
            "[client]\nsync_binlog=7\n[mysqld]\nskip-name-resolve\nsync-binlog = 1\n\
             loose_rpl_semi_sync_master_enabled\n[mariadb-10.11]\nsync_relay_log=1\n",
            &["sync_binlog = 1", "rpl_semi_sync_master_enabled = ON", "sync_relay_log = 1"],
        ),
        (
            "patroni",
            "scope: shop\nbootstrap:\n  dcs:\n    ttl: 30\n    synchronous_mode: 'on'\n    postgresql: {use_pg_rewind: true}\n",
            &["synchronous_mode: true"],
        ),
        ("consul", "{\"server\": true, \"bootstrap_expect\": 3}", &[]),
        (
            "drbd",
            "resource r0 {\n  net { protocol B; }\n  on a { device /dev/drbd0; }\n}",
            &["protocol B;"],
        ),
        (
            "nats",
            "jetstream {\n  store_dir: /data, sync_interval: always\n}\n",
            &["sync_interval: always"],
        ),
        ("elasticsearch", "index.number_of_replicas: 2\n", &["index.number_of_replicas: 2"]),
    ] {
        assert_eq!(found(product, text), settings, "{product}");
        // As Windows and some editors save it.
        let saved = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        assert_eq!(found(product, &saved), settings, "{product} with other ends of lines");
    }
}

#[test]
fn the_last_value_counts_and_the_rest_is_counted() {
    let postgresql = find("postgresql").expect("it is known");
    let text = "fsync = off\ninclude 'other.conf'\nport = 5432\nfsync = on\ninclude_dir 'conf.d'\n";
    let content = read(postgresql, text).expect("it is valid");
    let values: Vec<_> = content.found.iter().map(|found| (found.line, &*found.value)).collect();
    assert_eq!(values, [(1, "off"), (4, "on")]);
    assert_eq!((content.others, content.includes), (1, vec!["other.conf".into(), "conf.d".into()]));
}

#[test]
fn a_wrong_value_names_its_line_and_the_valid_ones() {
    for (product, text, said) in [
        ("postgresql", "\nsynchronous_commit = maybe\n", ["line 2", "remote_apply"]),
        ("kafka", "min.insync.replicas=two", ["line 1", "a number"]),
        ("patroni", "a: 1\nb: [\n", ["line", "no YAML"]),
    ] {
        let wrong = read(find(product).expect(product), text).expect_err(text);
        assert!(said.iter().all(|part| wrong.contains(part)), "{wrong}");
    }
}

#[test]
fn a_pasted_line_has_a_name_and_a_value() {
    for (line, name, value) in [
        ("synchronous_standby_names = 'ANY 1 (a, b)'", "synchronous_standby_names", "ANY 1 (a, b)"),
        ("appendfsync always", "appendfsync", "always"),
        ("acks=all", "acks", "all"),
        ("synchronous_mode: true", "synchronous_mode", "true"),
        ("application_name = 'it''s'", "application_name", "it's"),
        ("SET GLOBAL sync_binlog = 1;", "sync_binlog", "1"),
        ("ALTER SYSTEM SET synchronous_commit TO 'off';", "synchronous_commit", "off"),
        ("CONFIG SET appendfsync always", "appendfsync", "always"),
    ] {
        assert_eq!(pasted(line), Some((name, value.to_owned())), "{line}");
    }
    assert_eq!(["fsync", "# fsync = off", ""].map(pasted), [None, None, None]);
}

/// The modelled settings in pasted text, and whether all of it is understood.
fn in_pasted(product: &str, text: &str) -> (Vec<String>, bool) {
    let all = typed(find(product).expect(product), text).expect(text);
    let written = all.iter().filter_map(|statement| match statement {
        Statement::Modelled(found) => Some(found.setting.written(&found.value)),
        _ => None,
    });
    (written.collect(), !all.iter().any(|it| matches!(it, Statement::NotUnderstood(..))))
}

#[test]
fn pasted_text_is_read_to_its_end() {
    for (product, text, settings) in [
        ("mongodb", "{ writeConcern: { w: 1, j: true, wtimeout: 5 } }", &["w: 1", "j: true"][..]),
        ("postgresql", "port = 1\nfsync = off", &["fsync = off"]),
        (
            "postgresql",
            "ALTER SYSTEM SET port = '1'; ALTER SYSTEM SET fsync TO off; -- fast",
            &["fsync = off"],
        ),
        ("mysql", "SET GLOBAL max_connections = 9, sync_binlog = 0;", &["sync_binlog = 0"]),
        ("redis", "WAITAOF 1 2 0", &["waitaof: 2"]),
        ("mariadb", "CHANGE MASTER TO MASTER_USE_GTID=no;", &["master use gtid: no"]),
        ("postgresql", "synchronous_standby_names", &["synchronous_standby_names = ''"]),
        ("patroni", "synchronous_commit: off", &["synchronous_commit: off"]),
    ] {
        let (found, is_understood) = in_pasted(product, text);
        assert!(found == settings && is_understood, "{text}: {found:?}");
    }
}

#[test]
fn what_could_be_read_in_two_ways_is_not_understood() {
    for (product, text) in [
        ("postgresql", "port = 1 fsync=off"),
        ("postgresql", "synchronous_standby_names = 'a' fsync = off"),
        ("postgresql", "ALTER SYSTEM SET synchronous_standby_names TO DEFAULT;"),
        ("postgresql", " fsync | off\n fsync | on"),
        ("postgresql", "user=a options=-csynchronous_commit=off"),
        ("mysql", "[mariadb]\nsync_relay_log = 1"),
        ("mysql", "[mysqld-5.7]\nsync_relay_log = 1"),
        ("mariadb", "[mysqld.one]\nsync_binlog = 0"),
        ("mariadb", "[mysqld]\nloose_rpl_semi_sync_source_enabled = 1"),
        (
            "elasticsearch",
            "{a: {translog: {durability: async}}, b: {translog: {durability: request}}}",
        ),
        ("drbd", "resource r {\n net { protocol A; }\n net { protocol C; }\n}"),
        ("etcd", "data-dir: /dev/shm/etcd"),
    ] {
        let all = statements(find(product).expect(product), text).expect(text);
        assert!(all.iter().any(|it| matches!(it, Statement::NotUnderstood(..))), "{text}: {all:?}");
    }
}

#[test]
fn a_nearer_setting_replaces_a_shared_one() {
    let merged = "x: &a\n  command: -c synchronous_standby_names=a\nservices:\n  db:\n    image: postgres\n    command: []\n    <<: *a";
    assert_eq!(found("postgresql", merged), [""; 0]);
    let patroni = "postgresql: {parameters: {fsync: off}}\nbootstrap: {dcs: {postgresql: {parameters: {fsync: on}}}}";
    assert_eq!(found("patroni", patroni), ["fsync: on", "fsync: off"]);
}

#[test]
fn older_releases_have_their_own_defaults() {
    let usual = |name: &str, setting: &str| {
        let product = find(name).expect(name);
        product.setting(setting).expect(setting).usual_in(release(name))
    };
    assert_eq!(usual("mongodb-4.4", "w"), Some("1"));
    assert_eq!(usual("MongoDB5.0", "w"), None);
    assert_eq!([usual("mongodb", "w"), usual("mongodb-5", "w")], [None, None]);
    assert_eq!(usual("kafka_4.0", "eligible-leader-replicas"), Some("0"));
    assert!(find("42").is_none());
}

#[test]
fn every_form_gives_the_same_settings() {
    let postgresql = [
        "fsync = off#fast\nsynchronous_commit = 'local'",
        "ALTER SYSTEM SET fsync TO off;\nALTER SYSTEM SET synchronous_commit = 'local';\nSELECT pg_reload_conf();",
        " name | setting\n---+---\n fsync | off | Syncs.\n synchronous_commit | local | Waits.\n(2 rows)",
        "services:\n  db:\n    image: postgres:17\n    command: postgres -c fsync=off -c synchronous_commit=local",
        "x: &a\n  command: [sh, -c, 'exec postgres --fsync=off -c synchronous_commit=local']\nservices:\n  db:\n    <<: *a",
        "kind: Pod\nspec:\n  containers:\n  - image: postgres\n    args: [-c, fsync=off, -c, synchronous_commit=local]",
        "kind: ConfigMap\ndata:\n  postgresql.conf: |\n    fsync = off\n    synchronous_commit = local\n",
        "postgres://a/b?options=-c%20fsync%3Doff%20-c%20synchronous_commit%3Dlocal",
        "PGOPTIONS='-c fsync=off -c synchronous_commit=local'",
    ];
    let redis = [
        "1) \"appendonly\"\n2) \"yes\"\n3) \"appendfsync\"\n4) \"no\"",
        "1# \"appendonly\" => \"yes\"\n2# \"appendfsync\" => \"no\"",
        "appendonly\nyes\nappendfsync\nno\n",
        "services:\n  a:\n    image: redis\n    command: redis-server --appendonly yes --appendfsync no",
    ];
    let kafka = [
        "export KAFKA_CFG_MIN_INSYNC_REPLICAS=2",
        "services:\n  a:\n    environment:\n    - KAFKA_MIN_INSYNC_REPLICAS=2",
        "Dynamic configs for topic a are:\n  min.insync.replicas=2 sensitive=false synonyms={}",
        "kind: KafkaTopic\nspec:\n  config:\n    min.insync.replicas: 2",
    ];
    let mariadb = [
        "Variable_name\tValue\nsync_binlog\t1",
        "+--+\n| sync_binlog | 1 |\n+--+",
        "SET GLOBAL sync_binlog = 1;",
    ];
    for (name, forms, settings) in [
        ("postgresql", &postgresql[..], &["fsync = off", "synchronous_commit = local"][..]),
        ("redis", &redis, &["appendonly yes", "appendfsync no"]),
        ("kafka", &kafka, &["min.insync.replicas=2"]),
        ("mariadb", &mariadb, &["sync_binlog = 1"]),
    ] {
        for text in forms {
            assert_eq!(found(name, text), settings, "{text}");
            let (pasted, is_understood) = in_pasted(name, text);
            assert!(pasted == settings && is_understood, "pasted {text}: {pasted:?}");
            assert_eq!(read(find(name).expect(name), text).expect(text).others, 0, "{text}");
        }
    }
}

#[test]
fn a_manifest_shows_what_is_dangerous_and_skips_the_rest() {
    for text in [
        "services:\n  db:\n    image: postgres\n    env_file: a.env\n    command: [\n      -c, fsync=off\n    ]",
        "kind: Cluster\nspec:\n  instances: 3\n  postgresql: {parameters: {fsync: 'off'}}",
        "resource \"a\" \"b\" {\n  parameter {\n    name = \"fsync\"\n    value = \"0\"\n  }\n}",
    ] {
        let all = statements(find("postgresql").expect("it is known"), text).expect(text);
        assert!(matches!(all[0], Statement::Manifest), "{all:?}");
        assert_eq!(found("postgresql", text), ["fsync = off"], "{text}");
    }
}

#[test]
fn a_near_miss_in_a_file_is_not_understood_and_gets_the_right_spelling() {
    let broker = |line: &str| format!("node.id=1\n{line}");
    let plugin = |line: &str| format!("plugin_load_add = semisync_source.so\n{line}");
    for (product, text, right, settings) in [
        ("kafka", broker("min.in.sync.replicas=2"), "min.insync.replicas", &[][..]),
        ("kafka", broker("min_insync_replicas=2"), "min.insync.replicas", &[]),
        ("kafka", broker("Min.Insync.Replicas=2"), "min.insync.replicas", &[]),
        ("kafka", broker("topic.min.insync.replicas=2"), "min.insync.replicas", &[]),
        ("kafka", broker("flush.messages=1"), "A broker skips it", &[]),
        ("zookeeper", "tickTime=1\nFORCESYNC=no".into(), "forceSync", &[]),
        ("zookeeper", "tickTime=1\nzookeeper.forceSync=no".into(), "forceSync", &[]),
        ("postgresql", "\npglogical.synchronous_commit = on".into(), "for synchronous_commit", &[]),
        ("postgresql", "\nsynchronous-commit = on".into(), "synchronous_commit", &[]),
        ("patroni", "ttl: 30\nsynchronous-mode: true".into(), "synchronous_mode", &[]),
        ("patroni", "ttl: 30\nsynchronous_mode: y".into(), "true", &["synchronous_mode: false"]),
        (
            "patroni",
            "\nbootstrap: {postgresql: {parameters: {fsync: on}}}".into(),
            "for postgresql",
            &[],
        ),
        ("redis", "\nappend_only yes".into(), "appendonly", &[]),
        ("etcd", "\nunsafe_no_fsync: true".into(), "unsafe-no-fsync", &[]),
        ("cassandra", "\ncommitLogSync: batch".into(), "commitlog_sync", &[]),
        ("tikv", "[server]\nsync-log = true".into(), "raftstore.sync-log", &[]),
        ("mysql", "[client-server]\nsync_binlog = 1".into(), "[mysqld]", &[]),
        ("mysql", "\nsyncbinlog = 1".into(), "sync_binlog", &[]),
        ("mysql", plugin("loose_rpl_semi_sync_master_enabled = ON"), "rpl_semi_sync_source", &[]),
        ("mysql", plugin("relay_log_recovery = yes"), "OFF, ON", &["relay_log_recovery = OFF"]),
    ] {
        let all = statements(find(product).expect(product), &text).expect(&text);
        let is_named = |it: &[Statement]| matches!(it, [Statement::NotUnderstood(2, _), Statement::NearMiss(2, why)] if why.contains(right));
        assert!(all.windows(2).any(is_named), "{text}: {all:?}");
        assert_eq!(found(product, &text), settings, "{text}");
    }
    assert_eq!(in_pasted("kafka", "Min_InSync_Replicas=2").0, ["min.insync.replicas=2"]);
}

#[test]
fn a_value_is_read_as_its_server_reads_it() {
    for (product, text, meant) in [
        ("postgresql", "fsync = of", Some("fsync = off")),
        ("postgresql", "FSYNC = Tr", Some("fsync = on")),
        ("postgresql", "fsync = o", None),
        ("postgresql", "fsync = enabled", None),
        ("postgresql", "synchronous_commit = remote-apply", None),
        ("postgresql", "synchronous_commit = y", None),
        ("mysql", "innodb_flush_log_at_trx_commit = 3", Some("innodb_flush_log_at_trx_commit = 2")),
        (
            "mariadb",
            "innodb_flush_log_at_trx_commit = 3",
            Some("innodb_flush_log_at_trx_commit = 1"),
        ),
        (
            "mysql",
            "rpl_semi_sync_source_timeout = 4G",
            Some("rpl_semi_sync_source_timeout = 4294967296"),
        ),
        ("mysql", "rpl_semi_sync_source_timeout = 2d", None),
        ("mysql", "rpl_semi_sync_source_timeout = never", None),
        (
            "mariadb",
            "rpl_semi_sync_master_wait_point = 0",
            Some("rpl_semi_sync_master_wait_point = AFTER_SYNC"),
        ),
        ("mysql", "SET @@GLOBAL.sync_binlog = 1;", Some("sync_binlog = 1")),
        ("redis", "appendonly on", None),
        ("kafka", "# C:\\users\nmin.insync.replicas=2", Some("min.insync.replicas=2")),
        ("kafka", "min.insync.\\\n  replicas : 2", Some("min.insync.replicas=2")),
        ("kafka", "min.insync.replicas=2 # two", None),
        ("kafka", "log.flush.interval.messages=true", None),
        ("kafka", "unclean.leader.election.enable=no", None),
        ("zookeeper", "forceSync=no # fast", Some("forceSync=yes")),
        ("tikv", "raftstore = { sync-log = false }", Some("raftstore.sync-log = false")),
    ] {
        let read = read(find(product).expect(product), text).ok();
        let read = read.map(|it| it.found[0].setting.written(&it.found[0].value));
        assert_eq!(read.as_deref(), meant, "{text}");
    }
}

#[test]
fn every_setting_is_read_as_it_is_written() {
    for product in crate::products::PRODUCTS {
        for setting in product.settings.iter().filter(|it| !it.line.is_empty()) {
            let name = super::spelling::usual_name(product, setting);
            assert!(
                product.setting(name.rsplit("parameters.").next().unwrap_or(&name)).is_some(),
                "{name}"
            );
            for choice in setting.choices.iter().chain([&setting.usual]) {
                let read = super::spelling::value(product, setting, choice);
                assert!(
                    matches!(read, Ok(super::Value::Accepted(it)) if it == *choice),
                    "{name}: {choice}"
                );
            }
        }
    }
}
