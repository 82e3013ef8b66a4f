//! Products: `check ask` must agree with what their manuals and incident reports say.

use std::time::Duration;

use clap::ArgMatches;
use holdfast_ask::Decision;
use holdfast_check::ask::{Growth, Patience, What};
use holdfast_check::catalog::{Family, families, family};
use holdfast_check::command::ask::product::flags;
use holdfast_check::explore::Storage;
use holdfast_check::schedule::Resources;
use holdfast_products::answers::{self, Known};
use holdfast_products::{Chosen, PRODUCTS, Product, find};

use crate::support::binary::check;
use crate::support::sample::some;

/// The number of known answers that a usual run compares.
const USUALLY_ASKED: usize = 10;

/// The settings of a product as its users write them.
fn chosen(product: &'static Product, said: &[(&str, &str)]) -> Chosen<'static> {
    let read = said.iter().map(|(name, value)| {
        let setting = product.setting(name).unwrap_or_else(|| panic!("{}: {name}", product.name));
        let value =
            (setting.read)(setting, value).unwrap_or_else(|valid| panic!("{name}: {valid}"));
        (setting.name.to_owned(), value)
    });
    Chosen::new(product, read)
}

const RESOURCES: Resources = Resources {
    threads: 1,
    memory: 2 << 30,
    whole: false,
    fail_fast: false,
    storage: Storage::PLAIN,
};

/// As long as `check ask` takes at most.
const TIME: Duration = Duration::from_mins(1);

/// The family of a known configuration, and its flags.
fn translated<'a>(families: &'a [Family], known: &Known) -> (&'a Family, ArgMatches) {
    let product = find(known.product).expect(known.product);
    let translation = (product.translate)(&chosen(product, known.settings)).expect(known.product);
    let more = known.faults.split_whitespace().map(str::to_owned);
    let flags = flags(families, &translation, more).expect(known.product);
    (family(families, translation.family).expect(translation.family), flags)
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn what_is_known_of_a_product_is_decided_so() {
    let families = families();
    let mut wrong = Vec::new();
    for known in some(answers::all(), USUALLY_ASKED) {
        let (family, flags) = translated(&families, known);
        let configuration = (family.read)(&flags).expect(known.product);
        let mut decision =
            Decision::about(family, &configuration, &[known.property]).expect(known.product);
        decision.run(TIME, &RESOURCES);
        let (holds, is_violated) =
            (decision.holds(known.property), decision.is_violated(known.property));
        if (holds, is_violated) != (known.holds, !known.holds) {
            wrong.push(format!("{known:?}: holds: {holds}, violated: {is_violated}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_search_in_rounds_finds_the_loss_of_an_asynchronous_standby() {
    let is_it =
        |known: &&Known| known.product == "postgresql" && known.settings.is_empty() && !known.holds;
    let known = answers::all().find(is_it).expect("the defaults are known");
    let families = families();
    let (family, flags) = translated(&families, known);
    let workloads = (family.ask)(&flags).expect(known.product);
    let patience = Patience { time: TIME, once_violated: Duration::ZERO };
    let mut growth = Growth::new(&workloads, patience).only([known.property]);
    let mut violated = Vec::new();
    growth.run(&RESOURCES, |news| match news.what {
        What::Violated(property, _) => violated.push(property),
        What::NothingYet(_) => {}
    });
    assert_eq!(violated, [known.property]);
}

#[test]
fn every_choice_of_every_setting_is_understood() {
    let families = families();
    let translated = |product: &'static Product, said: &[(&str, &str)]| {
        let chosen = chosen(product, said);
        let translation = (product.translate)(&chosen).expect(product.name);
        flags(&families, &translation, [])
            .unwrap_or_else(|error| panic!("{} {said:?}: {error}", product.name));
        chosen
    };
    for product in PRODUCTS {
        for setting in product.settings {
            for choice in setting.choices.iter().chain([&setting.usual]) {
                let chosen = translated(product, &[(setting.name, choice)]);
                assert_eq!(chosen.get(setting.name), *choice, "the usual spelling stays");
                for change in product.changes(&chosen) {
                    let changed = chosen.with(&change);
                    assert!(!product.changes(&changed).contains(&change), "{change:?}");
                    let translation = (product.translate)(&changed).expect(product.name);
                    flags(&families, &translation, []).expect(product.name);
                }
            }
        }
        translated(product, product.safest);
    }
}

#[test]
fn settings_are_spelt_as_in_the_manual_and_the_mapping_is_told() {
    let names = ["--synchronous-standby-names", "ANY 1 (a,b)", "--failover", "any-standby"];
    let limits = ["--threads", "1", "--property", "no-acknowledged-update-is-lost"];
    let asked = check(&[&["ask", "postgresql", "--all"], &names[..], &limits].concat());
    assert_eq!(asked.code, 1, "{}{}", asked.out, asked.err);
    for part in ["PostgreSQL", "--ack k=1", "Not covered: ", "violated in "] {
        assert!(asked.out.contains(part), "{part} is not in\n{}", asked.out);
    }
    let refused = check(&["ask", "postgresql", "--synchronous-standby-names", "ANY 3 (a,b)"]);
    assert_eq!(refused.code, 2, "{}", refused.out);
}

/// The answer about keeping writes for a product with these files, of which the first is named.
fn with_files(product: &str, files: &[(&str, &[u8])], more: &[&str]) -> (i32, String) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    std::fs::create_dir(folder.path().join("conf.d")).expect("a new folder");
    for (name, content) in files {
        std::fs::write(folder.path().join(name), content).expect("a new file");
    }
    let mut ask =
        crate::support::binary::command(&["ask", product, "--config", files[0].0, "--no-advice"]);
    ask.args(["--property", "no-acknowledged-update-is-lost"]).args(more).current_dir(&folder);
    let told = crate::support::binary::ran(&mut ask);
    (told.code, (told.out + &told.err).split_whitespace().collect::<Vec<_>>().join(" "))
}

#[test]
fn a_yes_beside_what_is_not_understood_is_not_decided() {
    let file: &[(&str, &[u8])] = &[("etcd.yml", b"name: a\ncommand: [etcd, --unsafe-no-fsync]\n")];
    let (code, told) = with_files("etcd", file, &[]);
    assert!(code == 3 && told.starts_with("Not decided") && !told.contains("proved"), "{told}");
    assert!(told.contains("Not understood: command (etcd.yml:2)"), "{told}");
    let (code, json) = with_files("etcd", file, &["--format", "json"]);
    assert!(code == 3 && json.contains("etcd.yml:2") && !json.contains("\"holds\""), "{json}");
    let (code, told) = with_files("etcd", file, &["--accept-unknown"]);
    assert!(code == 0 && told.contains("proved of its model"), "{told}");
    assert_eq!(with_files("etcd", &[("etcd.yml", b"name: a\n")], &[]).0, 0);
    assert_eq!(with_files("etcd", &[("etcd.yml", b"name: a\n")], &["frobnicate=1"]).0, 3);
    assert_eq!(with_files("etcd", &[("pod.yml", b"kind: Pod\n")], &[]).0, 2);
}

#[test]
fn included_files_count_at_their_place_and_unread_ones_decide_nothing() {
    let (safe, off) =
        ("synchronous_standby_names = 'a'\r", b"ALTER SYSTEM SET synchronous_commit TO off;\n");
    let wide = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    for (rest, other, code) in [
        ("port = 1", "unrelated.conf", 0),
        ("include_dir = 'conf.d'", "conf.d/a.conf", 1),
        ("include 'a.conf'\rsynchronous_commit = on", "a.conf", 0),
        ("", "postgresql.auto.conf", 1),
        ("include 'missing.conf'", "a.conf", 3),
        ("include 'postgresql.conf'", "a.conf", 3),
        ("include_if_exists 'missing.conf'", "a.conf", 0),
    ] {
        let first = wide(&format!("{safe}{rest}"));
        let (found, told) =
            with_files("postgresql", &[("postgresql.conf", &first), (other, off)], &[]);
        assert_eq!(found, code, "{rest}: {told}");
    }
}

#[test]
fn the_weakest_topic_is_named_and_overrides_its_broker() {
    let topics = "Topic: safe\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2,flush.messages=1\n\
                  Topic: weak\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: \n";
    let (code, told) = with_files("kafka", &[("topics.txt", topics.as_bytes())], &[]);
    assert!(code == 1 && told.contains("about topic weak, the weakest of 2"), "{told}");
}

#[test]
fn a_release_that_is_not_covered_decides_no_yes() {
    let file: &[(&str, &[u8])] = &[("etcd.yml", b"name: a\n")];
    for (name, code) in [("etcd-3.5", 0), ("etcd-2.3", 3), ("etcd-4.0", 3)] {
        let (found, told) = with_files(name, file, &[]);
        assert_eq!((found, told.contains("(covered: ")), (code, code == 3), "{name}: {told}");
    }
}

#[test]
fn reads_are_not_called_fresh_where_writes_are_lost() {
    let settings = ["--number-of-replicas", "0", "--translog-durability", "async"];
    for more in [&[][..], &["--property", "read-your-writes"]] {
        let asked =
            check(&[&["ask", "elasticsearch", "--no-advice"], &settings[..], more].concat());
        assert!(asked.code != 0 && asked.out.contains("Later reads miss"), "{}", asked.out);
        assert!(!asked.out.contains("shows clients"), "{}", asked.out);
    }
}

#[test]
fn a_read_that_is_undone_is_not_said_to_miss_an_acknowledged_write() {
    let asked = check(&["ask", "postgresql", "synchronous_standby_names = 'a'", "--no-advice"]);
    let told = asked.out.replace('\n', " ");
    assert!(told.contains("a failover undoes a write that was read"), "{told}");
    assert!(told.contains("An operator takes the primary for failed"), "{told}");
}

#[test]
fn what_alter_system_has_set_is_read_in_the_data_directory() {
    let data = tempfile::tempdir().expect("a temporary folder");
    let text =
        format!("data_directory = '{}'\nsynchronous_standby_names = 'a'", data.path().display());
    let ask = |more| with_files("postgresql", &[("postgresql.conf", text.as_bytes())], more);
    let write = |name, text| std::fs::write(data.path().join(name), text).expect("a new file");
    let (code, told) = ask(&[]);
    assert!(code == 3 && told.contains("postgresql.auto.conf, which cannot be read"), "{told}");
    let (code, told) = ask(&["fsync = off"]);
    assert!(code == 1 && !told.contains("--accept-unknown"), "{told}");
    for (altered, code) in [("# Do not edit", 0), ("fsync = 'off'", 1), ("fsync = 'on'", 0)] {
        write("postgresql.auto.conf", altered);
        assert_eq!(ask(&[]).0, code, "{altered}");
    }
    write("postmaster.opts", "postgres \"-c\" \"config_file=/another/postgresql.conf\"");
    assert_eq!(ask(&[]).0, 3);
}

#[test]
fn a_safe_file_or_connection_does_not_hide_a_weak_one() {
    let (weak, safe): (&[u8], &[u8]) = (b"port = 1", b"synchronous_standby_names = 'a'");
    let (code, told) = with_files(
        "pg",
        &[("a.conf", weak), ("conf.d/a.conf", safe)],
        &["--config", "conf.d/a.conf"],
    );
    assert!(code == 1 && told.contains("the weakest of 2"), "{told}");
    let files = [("a.conf", &b"synchronous_standby_names = ''"[..]), ("b.conf", safe)];
    assert_eq!(with_files("pg", &files, &["--config", "b.conf"]).0, 3);
    assert_eq!(
        with_files("pg", &[("a.conf", b"include_dir 'conf.d'"), ("conf.d/a.cnf", safe)], &[]).0,
        1
    );
    let urls = b"A_URL=mongodb://a/b?w=1\nB_URL=mongodb://a/b?w=majority";
    let (code, told) = with_files("mongodb", &[("a.env", urls)], &[]);
    assert!(code == 1 && told.contains("connection in line 1 of a.env"), "{told}");
    let urls = br#"["mongodb://a/b?w=1", "mongodb://a/b?w=majority"]"#;
    assert_eq!(with_files("mongodb", &[("a.json", urls)], &[]).0, 1);
}

#[test]
fn kafka_loses_messages_with_a_set_that_has_shrunk_and_is_not_told_to_flush() {
    let ask = |more: &[&str]| {
        let question = ["ask", "kafka-3.6", "--property", "no-acknowledged-update-is-lost"];
        check(&[&question, more].concat()).out.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let told = ask(&["min.insync.replicas=2", "--no-advice"]);
    assert!(
        told.contains("the in-sync set shrinks to the leader") && !told.contains('{'),
        "{told}"
    );
    let kafka = find("kafka").expect("it is known");
    let changes = kafka.changes(&Chosen::new(kafka, []).in_release("3.6"));
    let written: Vec<_> = changes.iter().map(|change| &*change.written).collect();
    assert!(
        matches!(written[..], ["min.insync.replicas=2", upgrade] if upgrade.starts_with("upgrade")),
        "{written:?}"
    );
}

#[test]
fn a_recipe_is_in_the_words_of_its_release() {
    let mysql = find("mysql").expect("it is known");
    let recipe = chosen(mysql, &[mysql.safest, &[("sync-binlog", "1")]].concat())
        .in_release("5.7")
        .recipe()
        .expect("a recipe")
        .to_string();
    assert!(
        recipe.contains("semisync_slave.so") && recipe.contains("MASTER_AUTO_POSITION"),
        "{recipe}"
    );
    assert!(recipe.contains("sync_binlog = 1"), "its default was another one: {recipe}");
    assert!(!recipe.contains("_source") && !recipe.contains("REPLICA"), "{recipe}");
}
