//! A *yes* of `check ask` lists what it depends on, and the weakest input decides it.

use std::cell::Cell;
use std::fs;
use std::time::Duration;

use holdfast_databases::products::{Chosen, PRODUCTS, Product, Setting};
use serde_json::Value;

use crate::ask_files::{Answer, PAIR, SOUND, THREE, ask, filled_in, split};
use crate::support::binary::{command, ran};
use crate::support::sample::some;

// The scheduler is private to the command, and is tested here with a simulated clock.
#[path = "../databases/src/ask/turns.rs"]
mod turns;

/// The number of products that a usual run asks about.
const USUALLY_ASKED: usize = 3;

/// A file's name and its text.
type File<'a> = (&'a str, &'a str);

fn folder(files: &[File<'_>]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for (name, text) in files {
        let file = folder.path().join(name);
        fs::create_dir_all(file.parent().expect("a folder")).expect("a new folder");
        fs::write(file, text).expect("a new file");
    }
    folder
}

/// Asks with a time limit that even a busy machine does not reach, unless the question has its own.
fn in_folder(question: &str, files: &[File<'_>]) -> Answer {
    let time = if question.contains("--time ") { "" } else { "--time 3600s" };
    ask(folder(files).path(), &split(&format!("{question} {time}")))
}

fn with_files(question: &str, files: &[File<'_>]) -> Answer {
    let named = Vec::from_iter(files.iter().map(|(name, _)| format!("--config={name}")));
    in_folder(&format!("{question} {}", named.join(" ")), files)
}

#[track_caller]
fn assert_in_both_orders(question: &str, files: &[File<'_>], expected: &str) {
    for files in [files.to_vec(), files.iter().copied().rev().collect()] {
        let Answer { word, text, .. } = with_files(question, &files);
        assert_eq!(word, expected, "{question} {files:?}: {text}");
    }
}

fn safest(product: &'static Product) -> Chosen<'static> {
    Chosen::new(product, product.safest.iter().map(|(name, it)| ((*name).into(), (*it).into())))
}

/// The question about a design with `chosen` settings.
fn design(product: &Product, chosen: &Chosen<'_>) -> String {
    let changed = product.settings.iter().filter(|it| chosen.get(it.name) != it.usual);
    let flags = changed.map(|it| format!("'--{}={}'", it.name, chosen.get(it.name)));
    format!("{} {}", product.name, Vec::from_iter(flags).join(" "))
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn changing_a_setting_that_a_yes_does_not_list_keeps_the_yes() {
    for product in some(PRODUCTS, USUALLY_ASKED) {
        let chosen = safest(product);
        let Answer { word, text, .. } =
            with_files(&format!("{} --format json", design(product, &chosen)), &[]);
        assert!(word == "yes" && text.contains("in force on every server"), "{text}");
        let answer: Value = serde_json::from_str(&text).expect("JSON");
        let listed = answer["deciding_settings"].as_array().expect("a list");
        for setting in
            product.settings.iter().filter(|it| listed.iter().all(|one| one["name"] != it.name))
        {
            for value in chosen.alternatives(setting) {
                let question = design(product, &chosen.with_value(setting, &value));
                let Answer { word, text, .. } = with_files(&question, &[]);
                assert_eq!(word, "yes", "{question}: {text}");
            }
        }
    }
}

#[test]
fn a_yes_names_the_source_and_the_query_of_each_deciding_setting() {
    let files = [("a.conf", "synchronous_standby_names = 'a'")];
    let Answer { text, .. } = with_files(&format!("pg {SOUND} {PAIR}"), &files);
    assert!(text.split(". ").next().is_some_and(|it| it.ends_with("on every server")), "{text}");
    for part in
        ["'a' (a.conf:1", "fsync = on (default", "below on every server. SELECT name, setting"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("reads: primary"), "{text}");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_safe_file_never_covers_for_an_unsafe_one() {
    for product in some(PRODUCTS, USUALLY_ASKED * 2) {
        let safe = safest(product);
        let facts = safe.facts();
        let flags = facts.iter().map(|it| format!("--{} {}", it.name, safe.get(it.name)));
        let release = safe.covered_releases().map(|(_, newest)| format!("--release {newest}"));
        let question =
            format!("{} {}", product.name, Vec::from_iter(flags.chain(release)).join(" "));
        let is_saved =
            |it: &&Setting| !it.line.is_empty() && facts.iter().all(|fact| fact.name != it.name);
        let saved: Vec<_> = product.settings.iter().filter(is_saved).collect();
        let text = |chosen: &Chosen<'_>, without: &str| {
            let lines = saved.iter().filter(|it| it.name != without).map(|it| {
                match (product.name, it.name) {
                    ("patroni", "fsync" | "synchronous-commit") => {
                        format!("postgresql.parameters.{}", chosen.line(it))
                    }
                    ("cassandra", name) => format!("{name}: {}", chosen.get(name)),
                    _ => chosen.line(it),
                }
            });
            Vec::from_iter(lines).join("\n")
        };
        let lacking = product.safest.iter().map(|(name, _)| text(&safe, name));
        let other =
            saved.iter().map(|it| text(&safe.with_value(it, &safe.alternatives(it)[0]), ""));
        let loses = |text: &String| with_files(&question, &[("weak", text)]).word == "no";
        for weak in lacking.take(1).filter(loses).chain(other.filter(loses).take(1)) {
            assert_in_both_orders(&question, &[("safe", &text(&safe, "")), ("weak", &weak)], "no");
        }
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn one_input_overrides_another_only_as_the_product_does() {
    let (safe, lacking) =
        (("safe.conf", "synchronous_standby_names = 'a'"), ("b.conf", "port = 1"));
    let live = ("live.txt", "name | setting\nsynchronous_standby_names | a");
    let question = format!("pg {SOUND} {PAIR}");
    for (files, word) in [
        (&[safe, ("b.conf", "include 'safe.conf'")][..], "yes"),
        (&[lacking, ("a.sql", "ALTER SYSTEM SET synchronous_standby_names = 'a';")], "yes"),
        (&[lacking, live], "yes"),
        (&[safe, lacking, live], "no"),
        (&[safe, ("live.txt", "name | setting\nsynchronous_standby_names |")], "no"),
        (&[safe, ("live.txt", "name | setting\nport | 1")], "open"),
        (&[live, ("other.txt", "name | setting\nport | 1")], "no"),
    ] {
        assert_in_both_orders(&question, files, word);
    }
    let one = "services:\n  a: {image: postgres, volumes: ['./safe.conf:/etc/a.conf']}\n";
    let question = format!("{question} --accept-unknown=a.yml,./safe.conf");
    assert_in_both_orders(&question, &[safe, ("a.yml", one)], "yes");
    assert_in_both_orders(
        &question,
        &[safe, ("a.yml", &format!("{one}  b: {{image: postgres}}"))],
        "open",
    );
}

#[test]
fn a_lack_of_time_does_not_hide_an_unsafe_file() {
    let files = [("a.yml", "name: a"), ("b.yml", "unsafe-no-fsync: true")];
    assert_in_both_orders(&format!("etcd-3.6 {SOUND} {THREE} --time 0s"), &files, "open");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn patroni_is_judged_by_its_running_configuration() {
    let question = format!("patroni-4 {SOUND} --members 3 --manual-failover false");
    let file = ("a.yml", "bootstrap: {dcs: {synchronous_mode: true}}");
    let Answer { word, text, .. } = with_files(&question, &[file]);
    assert!(word == "open" && text.contains("patronictl show-config"), "{text}");
    let live = ("live.yml", "synchronous_mode: true");
    assert_in_both_orders(&question, &[file, ("live.yml", "ttl: 30")], "no");
    assert_in_both_orders(&question, &[file, live, ("pg.txt", "fsync | on")], "yes");
    assert_in_both_orders(&question, &[file, live, ("pg.txt", "fsync | off")], "no");
}

#[test]
fn clients_that_wait_for_nothing_get_no_yes() {
    for servers in 1..=3 {
        for question in [
            "rabbitmq --queue-type quorum --members",
            "kafka --acks 0 --flush-each-message 1 --replication-factor",
            "mongodb --w 0 --j true --members",
        ] {
            let Answer { word, text, .. } = with_files(&format!("{question} {servers}"), &[]);
            assert!(word == "no" && text.contains("is acknowledged. Here"), "{question}: {text}");
        }
    }
}

#[test]
fn an_answer_names_what_is_known_missing_or_refused() {
    let compose = "services: {a: {image: custom, command: 'etcd --initial-cluster=a=http://a:1'}}";
    let options =
        "{ argv: ['mongod'], parsed: { replication: { replSet: 'a' } }, at: Timestamp({ t: 1 }) }";
    let unused =
        "default.replication.factor=1\nmin.insync.replicas=2\nauto.create.topics.enable=false";
    for (question, file, expected, part) in [
        ("pg", ("a", "port = 1"), "open", "if there is a standby, a failover can lose"),
        ("nats", ("a", "sync_interval: always"), "open", "--storage"),
        ("nats", ("a", "routes: [\n\"nats://b:1\",\n]"), "no", "No line of the files"),
        ("mongodb", ("a", options), "open", "--replication on"),
        ("kafka --time 3s", ("a", unused), "open", "--replication-factor"),
        ("etcd --members 3", ("a", compose), "refused", "contradicts the members a"),
        ("etcd", ("a", "[Service]\nExecStart=etcd"), "refused", "systemd unit"),
        ("etcd", ("a.sh", "etcd --name a"), "refused", "shell script"),
        ("consul", ("a.hcl", "server = true"), "refused", "HCL"),
    ] {
        let Answer { word, text, .. } = with_files(question, &[file]);
        assert!(word == expected && text.contains(part), "{file:?}: {text}");
    }
}

#[test]
fn printed_names_survive_the_quotes_of_the_printed_command() {
    let file = ("a $b.yml", "services: {a: {image: etcd, environment: {A_B: 1, 'c\"`d,e!': 2}}}");
    let folder = folder(&[file]);
    let first =
        ask(folder.path(), &split(&format!("etcd-3.6 --config '{}' {SOUND} {THREE}", file.0)));
    let list = first.text.split("Skipped: ").nth(1).and_then(|it| it.split("). ").next());
    let names = list.expect(&first.text).split("), ").filter_map(|it| it.split(" (").next());
    let names = Vec::from_iter(names).join(",");
    assert!(!names.contains(['$', '`', '!']), "{names}");
    let mut again = filled_in(&first.again.expect("a command"));
    again.extend(split(&format!("\"--accept-unknown={names}\"")));
    let Answer { word, text, .. } = ask(folder.path(), &again);
    assert_eq!(word, "yes", "{again:?}: {text}");
}

const NAMED: &str =
    "name | setting\nsynchronous_standby_names | a\nsynchronous_commit | on\nfsync | on";

fn patroni() -> String {
    format!("patroni-4 {SOUND} --members 3 --manual-failover false")
}

#[test]
fn an_input_in_the_folder_of_another_server_does_not_cover_for_a_file() {
    let files = [
        ("a/postgresql.conf", "port = 1"),
        ("a/postgresql.auto.conf", "synchronous_standby_names = 'a'"),
        ("a/live.txt", NAMED),
        ("b/postgresql.conf", "port = 1"),
        ("outputs/live.txt", NAMED),
    ];
    for (named, expected) in [
        ("b/postgresql.conf --config a/postgresql.auto.conf", "no"),
        ("b/postgresql.conf --config a/live.txt", "no"),
        ("b/postgresql.conf --config outputs/live.txt", "yes"),
        ("a/live.txt", "yes"),
    ] {
        let Answer { word, text, .. } =
            in_folder(&format!("pg {SOUND} {PAIR} --config {named}"), &files);
        assert_eq!(word, expected, "{named}: {text}");
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_overrides_of_one_server_apply_together_in_their_weakest_order() {
    let main = ("a/postgresql.conf", "port = 1");
    let safe = ("a.sql", "ALTER SYSTEM SET synchronous_standby_names = 'a';");
    let harmless = "ALTER SYSTEM SET work_mem = '4MB';";
    for (third, word) in [
        (("b.sql", harmless), "yes"),
        (("a/postgresql.auto.conf", "work_mem = '4MB'"), "yes"),
        (("b.sql", "ALTER SYSTEM SET synchronous_standby_names = '';"), "no"),
        (("b/a.sql", harmless), "no"),
        (("b/postgresql.conf", "port = 2"), "no"),
    ] {
        assert_in_both_orders(&format!("pg {SOUND} {PAIR}"), &[main, safe, third], word);
    }
}

#[test]
fn the_file_of_a_patroni_node_is_not_taken_for_the_settings_of_the_cluster() {
    for local in [
        "postgresql: {connect_address: 'a:1'}",
        "postgresql: {authentication: {superuser: {username: a}}}",
        "postgresql: {pgpass: /a}",
        "postgresql: {config_dir: /a}",
        "log: {level: INFO}",
        "ctl: {insecure: true}",
    ] {
        let file = format!("ttl: 30\nsynchronous_mode: true\n{local}");
        let Answer { word, text, .. } =
            with_files(&format!("{} --accept-unknown", patroni()), &[("a.yml", &file)]);
        assert_eq!(word, "no", "{local}: {text}");
    }
}

#[test]
fn a_pasted_bootstrap_section_is_not_in_force() {
    let question = format!("{} 'bootstrap:\n  dcs:\n    synchronous_mode: true'", patroni());
    let Answer { word, text, .. } = with_files(&question, &[("live.txt", NAMED)]);
    assert!(word == "open" && text.contains("patronictl show-config"), "{text}");
    assert!(!text.contains("--synchronous-mode true"), "{text}");
    assert_eq!(with_files(&question, &[("live.yml", "ttl: 30")]).word, "no");
}

#[test]
fn patroni_needs_the_output_of_the_primary_if_no_output_names_a_standby() {
    let strict = ("live.yml", "synchronous_mode: true\nsynchronous_mode_strict: true");
    let standby = ("b.txt", "name | setting\nsynchronous_standby_names | \nfsync | on");
    for flag in ["", "--synchronous-mode true"] {
        let Answer { word, text, .. } =
            with_files(&format!("{} {flag}", patroni()), &[strict, standby]);
        assert!(word == "open" && text.contains("<the output of the primary>"), "{text}");
    }
    assert_eq!(with_files(&patroni(), &[strict, standby, ("a.txt", NAMED)]).word, "yes");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_output_of_a_nats_server_outranks_its_file() {
    let question = format!("nats-2.11 {SOUND} --members 3 --allow-direct false --storage file");
    for (file, always, word) in
        [("port: 1", r#","sync_always":true"#, "yes"), ("sync_interval: always", "", "no")]
    {
        let config = format!(r#"{{"store_dir":"/a","sync_interval":120000000000{always}}}"#);
        let jsz =
            format!(r#"{{"server_id":"A","config":{config},"storage":0,"api":{{"total":1}}}}"#);
        assert_in_both_orders(&question, &[("a.conf", file), ("jsz.json", &jsz)], word);
    }
}

#[test]
fn an_endless_search_does_not_take_the_time_of_a_short_one() {
    for (limit, needed) in [(60_000, 3_000), (600, 150)] {
        for short in 0..3 {
            let (left, mut is_found) = (Cell::new(Duration::from_millis(limit)), false);
            let search = |index, time: Duration| {
                left.set(left.get().checked_sub(time).expect("a turn ends within the limit"));
                if index == short && time >= Duration::from_millis(needed) {
                    is_found = true;
                    turns::Turn::Decisive
                } else if index == 3 {
                    turns::Turn::Finished
                } else {
                    turns::Turn::NeedsTime
                }
            };
            turns::take_turns(4, || left.get(), search);
            assert!(is_found, "search {short} within {limit} ms");
        }
    }
}

#[test]
fn a_yes_lists_no_setting_that_the_release_lacks() {
    let question = "kafka-3.9 --min-insync-replicas 2 --flush-each-message 1";
    let Answer { word, text, .. } = with_files(question, &[]);
    let (list, _) = text.split_once("This is about the design").expect(&text);
    assert!(word == "yes" && !list.contains("eligible.leader.replicas"), "{text}");
}

/// A theorem decides this question, so only the search for deciding settings lacks time.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_yes_reports_a_lack_of_time_and_has_each_command_on_its_own_line() {
    let out = ran(&mut command(&["ask", "etcd", "--time", "0s"])).out;
    assert!(out.contains("the search for other values ran out of time"), "{out}");
    for pasted in ["ps eww -C etcd", "findmnt --target DATA_DIRECTORY"] {
        assert!(out.lines().any(|line| line.trim() == pasted), "{pasted}: {out}");
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_known_bug_in_reads_prevents_only_a_yes_about_reads() {
    for (question, expected) in [
        ("etcd-3.6.4 --property read-your-writes", "open"),
        ("etcd-3.6.9 --property read-your-writes", "yes"),
        ("etcd-3.6.4", "yes"),
    ] {
        let Answer { word, text, .. } = with_files(question, &[]);
        assert_eq!((word, text.contains("20418")), (expected, expected == "open"), "{text}");
    }
}

const KEPT: &str = "--property no-acknowledged-update-is-lost";

#[test]
fn a_line_that_names_a_primary_rules_out_a_single_server() {
    let primary = ("primary.conf", "appendonly yes\n");
    let replica = ("replica.conf", "appendonly yes\nreplicaof cache1.example 6379\n");
    for files in [[primary, replica], [replica, primary]] {
        let Answer { word, text, .. } = with_files("redis", &files);
        assert!(word == "no" && text.contains("; 3 servers; "), "{text}");
    }
    let words = ["ask", "redis", "--config=primary.conf", "--config=replica.conf", "--time=3600s"];
    let both = folder(&[primary, replica]);
    let answer = ran(command(&words).current_dir(both.path()));
    assert!(answer.out.contains("WAITAOF 1 2 0"), "{}", answer.out);
    let Answer { text, .. } = with_files("redis", &[("a.conf", "replicaof NO ONE\n")]);
    assert!(text.contains("a single server"), "{text}");
    let Answer { text, .. } = with_files("redis --replicas 0", &[replica]);
    assert!(text.contains("--replicas 0 contradicts replicaof"), "{text}");
}

#[test]
fn galera_that_is_turned_off_gets_no_yes() {
    let question = format!("galera --release 4 --members 3 {SOUND} {KEPT}");
    for line in
        ["wsrep_provider=none", "wsrep-provider = NONE", "wsrep_provider=", "wsrep_on=OFF", ""]
    {
        let file = format!("[mysqld]\nwsrep_cluster_address=gcomm://a,b,c\n{line}\n");
        let Answer { text, .. } = with_files(&question, &[("my.cnf", &file)]);
        assert!(text.contains("--replication on contradicts "), "{line}: {text}");
    }
    let main = "[mysqld]\nwsrep_cluster_address=gcomm://a,b,c\n!include provider.cnf\n";
    let files = [("my.cnf", main), ("provider.cnf", "[mysqld]\nwsrep_provider=/lib/galera.so\n")];
    assert_eq!(in_folder(&format!("{question} --config my.cnf"), &files).word, "yes");
    assert_ne!(with_files(&format!("galera wsrep_provider=none {KEPT}"), &[]).word, "yes");
}

#[test]
fn a_mounted_file_is_skipped_unless_it_is_passed() {
    let compose = "services:\n  db:\n    image: redis:7\n    volumes:\n      - ./db.conf:/etc/a\n";
    let files = [("a/compose.yml", compose), ("a/db.conf", "port 1\n"), ("db.conf", "port 1\n")];
    for (passed, is_skipped) in [("a/db.conf", false), ("db.conf", true)] {
        let question = format!("redis --config a/compose.yml --config {passed} --format json");
        let Answer { text, .. } = in_folder(&question, &files);
        assert_eq!(text.contains("./db.conf ("), is_skipped, "{text}");
    }
}

#[test]
fn an_unknown_line_withholds_a_no_only_if_it_may_prevent_the_loss() {
    let question =
        format!("patroni --release 4 --manual-failover false --members 3 {SOUND} {KEPT}");
    for (line, is_no) in [
        ("postgresql:\n    use_pg_rewind: true", true),
        ("colour: blue  # see the backup page", true),
        ("sinchronous_mode: true", false),
        ("hook: /bin/hook", false),
        ("synchronous_mode: true", false),
        ("synchronus_mode: true", false),
        ("colour: ${COLOUR}", false),
    ] {
        let file = format!("scope: shop\nbootstrap:\n  {line}\n");
        let Answer { word, text, .. } = with_files(&question, &[("patroni.yml", &file)]);
        assert!(word != "yes" && text.contains("ot understood"), "{line}: {text}");
        assert_eq!(word == "no", is_no, "{line}: {text}");
    }
}
