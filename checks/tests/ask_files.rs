//! `check ask --config`: a file can show danger, never safety.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use holdfast_databases::products::Chosen;
use proptest::prop_assert;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};
use serde_json::Value;

use crate::support::binary::{command, ran};
use crate::support::sample::{part, some, turn};

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/configurations");

/// The number of samples that a usual run asks about.
const USUALLY_ASKED: usize = 12;

/// The facts of a sound cluster that every product has.
pub(crate) const SOUND: &str = "--replication on --disks lasting --overrides none";

/// The others, for PostgreSQL and for etcd.
pub(crate) const PAIR: &str =
    "--release 17 --standbys 1 --failover any-standby --reads primary --cancelled-waits false";
pub(crate) const THREE: &str = "--members 3 --consistency l";

/// An answer about keeping writes.
#[derive(Clone)]
pub(crate) struct Answer {
    /// `yes`, `no`, `open` or `refused`.
    pub(crate) word: &'static str,
    /// All of it, in one line.
    pub(crate) text: String,
    /// The arguments of the command that it ends with.
    pub(crate) again: Option<Vec<String>>,
}

/// Several tests ask the same question about the samples, which never change, so they share its
/// search.
pub(crate) fn ask(folder: &Path, words: &[String]) -> Answer {
    static ANSWERS: Mutex<BTreeMap<Vec<String>, Arc<OnceLock<Answer>>>> =
        Mutex::new(BTreeMap::new());
    let names_other_files = words.iter().any(|word| Path::new(word).is_absolute());
    if folder != Path::new(SAMPLES) || names_other_files {
        return ask_anew(folder, words);
    }
    let answer =
        Arc::clone(ANSWERS.lock().expect("no holder panics").entry(words.to_vec()).or_default());
    answer.get_or_init(|| ask_anew(folder, words)).clone()
}

fn ask_anew(folder: &Path, words: &[String]) -> Answer {
    const KEPT: &str = "no-acknowledged-update-is-lost";
    let mut ask = command(&["ask"]);
    ask.args(words).args(["--no-advice", "--threads", "1", "--memory", "2G"]).current_dir(folder);
    if !words.iter().any(|word| word == "--time") {
        ask.args(["--time", "5m"]);
    }
    if !words.iter().any(|word| word == KEPT) {
        ask.args(["--property", KEPT]);
    }
    let told = ran(&mut ask);
    let again = told.out.lines().last().and_then(|line| line.strip_prefix("  check ask "));
    let again = again.map(split);
    let text = (told.out + &told.err).split_whitespace().collect::<Vec<_>>().join(" ");
    let word = ["yes", "no", "refused", "open"][told.code as usize];
    Answer { word, text, again }
}

pub(crate) fn split(line: &str) -> Vec<String> {
    shlex::split(line).expect(line)
}

/// The rows of `answers.tsv`: the first answer, the answer once the placeholders have usual values,
/// and the arguments.
fn samples() -> impl Iterator<Item = (&'static str, &'static str, Vec<String>)> {
    let rows = include_str!("configurations/answers.tsv").lines().skip(1);
    rows.map(|row| match row.split('\t').collect::<Vec<_>>()[..] {
        [first, second, arguments] => (first, second, split(arguments)),
        _ => panic!("{row}"),
    })
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_file_loses_writes_or_leads_to_a_command_that_is_refused_until_it_is_filled_in() {
    for (first, second, words) in some(samples(), USUALLY_ASKED) {
        let answer = ask(Path::new(SAMPLES), &words);
        assert!(answer.word == first && first != "yes", "{words:?}: {}", answer.text);
        let causes = ["Because of ", "No line of the files prevents it"];
        assert_eq!(causes.iter().any(|it| answer.text.contains(it)), first == "no", "{words:?}");
        if let Some(printed) = &answer.again {
            let pasted = ask(Path::new(SAMPLES), printed);
            assert!(
                pasted.word == "refused" && pasted.text.contains("placeholder"),
                "{printed:?}: {}",
                pasted.text
            );
            let named = |words: &[String]| words.iter().filter(|it| *it == "--config").count();
            assert_eq!(named(printed), named(&words), "{printed:?}");
        }
        let again = answer.again.map(|words| ask(Path::new(SAMPLES), &filled_in(&words)));
        assert_eq!(again.as_ref().map_or("-", |it| it.word), second, "{words:?}: {}", answer.text);
        if let Some(Answer { text, .. }) = again.filter(|it| it.word == "yes") {
            let design = text.split(" keep").next().unwrap_or_default();
            assert!(
                design.contains(" lasting disk") && text.contains("defects of the product"),
                "{text}"
            );
        }
    }
}

/// A favourable value for a fact.
fn usual(product: &str, fact: &str) -> String {
    let chosen = Chosen::new(holdfast_databases::products::find(product).expect(product), []);
    match fact {
        "release" => chosen.covered_releases().expect("it has releases").1.to_owned(),
        "synchronous-standby-names" => "s1".to_owned(),
        _ => chosen.get(fact).to_owned(),
    }
}

/// A printed command with the usual value for each placeholder. It accepts nothing.
pub(crate) fn filled_in(words: &[String]) -> Vec<String> {
    let fill = |pair: &[String]| match &*pair[1] {
        "--accept-unknown=<names>" => None,
        word if word.starts_with('<') => Some(usual(&words[0], &pair[0][2..])),
        word => Some(word.to_owned()),
    };
    [words[0].clone()].into_iter().chain(words.windows(2).filter_map(fill)).collect()
}

/// Something that can be left out of a question.
#[derive(Clone, Debug)]
enum Part {
    /// A file, or one of its lines, from 1.
    Text(PathBuf, Option<usize>),
    /// The flag at this place, with its value.
    Flag(usize),
}

/// Deleting a line, a file or a flag gives a *yes* only if the answer had named that text, or it
/// included what was named. Each question has all facts, so a *yes* is near.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn leaving_something_out_gives_no_yes() {
    let mut yeses = 0;
    for (_, _, mut words) in some(samples(), USUALLY_ASKED) {
        words.extend(missing_facts(&words));
        let before = ask(Path::new(SAMPLES), &words);
        if before.text.contains(" contradicts ") {
            continue;
        }
        let is_harmless =
            |file: &Path, line| before.word == "yes" || is_named(&before.text, file, line);
        let may_give_yes = |part: &Part| match part {
            Part::Text(file, line) => is_harmless(file, *line),
            Part::Flag(at) => {
                words[*at] == "--config" && is_harmless(Path::new(&words[at + 1]), None)
            }
        };
        let rng_seed = RngSeed::Fixed(turn(u64::MAX) as u64);
        let cases = part(3) as u32;
        let config = Config { cases, rng_seed, failure_persistence: None, ..Config::default() };
        let suspects: Vec<_> = parts(&words).into_iter().filter(|it| !may_give_yes(it)).collect();
        let law = TestRunner::new(config).run(&select(suspects), |deleted| {
            let after = without(&words, &deleted);
            prop_assert!(after.word != "yes", "{}", after.text);
            Ok(())
        });
        assert!(law.is_ok(), "{words:?}: {law:?}");
        yeses += usize::from(before.word == "yes");
    }
    assert!(yeses > 0, "the facts are never complete");
}

/// The flags for the facts that `words` do not state, with the favourable values.
fn missing_facts(words: &[String]) -> Vec<String> {
    // One short search is enough to learn them.
    let json = ["--format", "json", "--time", "100ms"].map(str::to_owned);
    let answer: Value =
        serde_json::from_str(&ask(Path::new(SAMPLES), &[words, &json].concat()).text)
            .expect("JSON");
    let facts = answer["rests_on"]["missing_facts"].as_object().into_iter().flatten();
    let flags = facts.flat_map(|(name, value)| {
        let shown = value.as_str().filter(|value| !value.starts_with('<'));
        [format!("--{name}"), shown.map_or_else(|| usual(&words[0], name), str::to_owned)]
    });
    flags.collect()
}

fn parts(words: &[String]) -> Vec<Part> {
    let places =
        |flag: &'static str| (0..words.len()).filter(move |at| words[*at].starts_with(flag));
    // Without any file, the question is about a design.
    let may_go = |at: &usize| words[*at] != "--config" || places("--config").count() > 1;
    let mut parts: Vec<_> = places("--").filter(may_go).map(Part::Flag).collect();
    for file in places("--config").flat_map(|at| files(&words[at + 1])) {
        let bytes = fs::read(Path::new(SAMPLES).join(&file)).expect("a sample");
        let lines = (1..=bytes.split_inclusive(|it| *it == b'\n').count()).map(Some);
        parts.extend(lines.chain([None]).map(|line| Part::Text(file.clone(), line)));
    }
    parts
}

/// The sample `named`, or all files of its folder if it has one.
fn files(named: &str) -> Vec<PathBuf> {
    let first = named.split('/').next().unwrap_or_default();
    let Ok(entries) = fs::read_dir(Path::new(SAMPLES).join(first)) else {
        return vec![named.into()];
    };
    let mut all = Vec::new();
    for entry in entries.flatten() {
        let (path, inner) = (Path::new(first).join(entry.file_name()), fs::read_dir(entry.path()));
        match inner {
            Ok(inner) => all.extend(inner.flatten().map(|it| path.join(it.file_name()))),
            Err(_) => all.push(path),
        }
    }
    all.sort();
    all
}

/// Whether `answer` names the file or its line, or the line includes a file.
fn is_named(answer: &str, file: &Path, line: Option<usize>) -> bool {
    let Some(line) = line else { return answer.contains(&format!("{}:", file.display())) };
    let text = fs::read_to_string(Path::new(SAMPLES).join(file)).unwrap_or_default();
    answer.contains(&format!("{}:{line})", file.display()))
        || text.lines().nth(line - 1).is_some_and(|it| it.starts_with("include"))
}

/// The answer to `words` without the `deleted` part.
fn without(words: &[String], deleted: &Part) -> Answer {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let lacks =
        |file: &Path, line| matches!(deleted, Part::Text(of, at) if of == file && *at == line);
    let named = words.windows(2).filter(|pair| pair[0] == "--config");
    for file in named.flat_map(|pair| files(&pair[1])).filter(|file| !lacks(file, None)) {
        let (bytes, copy) = (fs::read(Path::new(SAMPLES).join(&file)), folder.path().join(&file));
        let bytes = bytes.expect("a sample");
        let lines = bytes.split_inclusive(|it| *it == b'\n').zip(1..);
        let kept = lines.filter(|(_, line)| !lacks(&file, Some(*line))).map(|(text, _)| text);
        fs::create_dir_all(copy.parent().expect("a folder")).expect("a new folder");
        fs::write(copy, kept.collect::<Vec<_>>().concat()).expect("a new file");
    }
    let is_gone = |place| matches!(deleted, Part::Flag(at) if (*at..=at + 1).contains(&place));
    let kept = words.iter().enumerate().filter(|(at, _)| !is_gone(*at));
    ask(folder.path(), &kept.map(|(_, word)| word.clone()).collect::<Vec<_>>())
}

/// The answer for a product with these files, of which the first is named, and with `more` words.
fn with_files(product: &str, files: &[(&str, &[u8])], more: &str) -> Answer {
    let folder = tempfile::tempdir().expect("a temporary folder");
    fs::create_dir(folder.path().join("conf.d")).expect("a new folder");
    for (name, content) in files {
        fs::write(folder.path().join(name), content).expect("a new file");
    }
    ask(folder.path(), &split(&format!("{product} --config {} {more}", files[0].0)))
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_yes_needs_every_fact_and_every_setting() {
    let ask =
        |text: &str, more: &str| with_files("etcd-3.6", &[("etcd.yml", text.as_bytes())], more);
    let (unknown, facts) = ("name: a\nfrobnicate: true\n", format!("{SOUND} {THREE}"));
    let Answer { word, text, .. } = ask(unknown, &facts);
    assert!(word == "open" && !text.contains("proved") && !text.contains("Tried on"), "{text}");
    assert!(text.contains("Not understood: frobnicate (etcd.yml:2)"), "{text}");
    let Answer { word, text, .. } = ask(unknown, &format!("{facts} --format json --time 1s"));
    assert!(word == "open" && text.contains("etcd.yml:2") && !text.contains("\"holds\""), "{text}");
    let Answer { word, text, .. } = ask(unknown, &format!("{facts} --accept-unknown"));
    assert!(word == "yes" && text.starts_with("Three voting members of etcd 3.6 on"), "{text}");
    assert_eq!(ask("name: a\n", &facts).word, "yes");
    assert_eq!(ask("name: a\n", "--accept-unknown").word, "open");
    assert_eq!(ask("name: a\n", &format!("{facts} frobnicate=1")).word, "open");
    assert_eq!(ask("name: a\n", &facts.replace("lasting", "ephemeral")).word, "no");
    assert_eq!(ask("services: {a: {image: etcd}}", &facts).word, "open");
    assert_eq!(ask("kind: Pod\n", &facts).word, "refused");
}

#[test]
fn other_promises_wait_for_the_one_about_writes() {
    let asked = ran(command(&["ask", "zookeeper", "--config", "zoo.cfg"]).current_dir(SAMPLES));
    assert!(asked.code == 3 && !asked.out.contains("stale"), "{}", asked.out);
}

#[test]
fn included_files_count_at_their_place_and_unread_ones_decide_nothing() {
    let (safe, off) =
        ("synchronous_standby_names = 'a'\r", b"ALTER SYSTEM SET synchronous_commit TO off;\n");
    let wide = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    for (rest, other, word) in [
        ("port = 1", "unrelated.conf", "yes"),
        ("include_dir = 'conf.d'", "conf.d/a.conf", "no"),
        ("include 'a.conf'\rsynchronous_commit = on", "a.conf", "yes"),
        ("", "postgresql.auto.conf", "no"),
        ("include_if_exists 'missing.conf'", "a.conf", "yes"),
    ] {
        let files = [("postgresql.conf", &*wide(&format!("{safe}{rest}"))), (other, off)];
        let answer = with_files("postgresql", &files, &format!("{SOUND} {PAIR}"));
        assert_eq!(answer.word, word, "{rest}: {}", answer.text);
    }
    // By its defaults, a pair loses writes.
    let pair = format!("--replication on --disks lasting {PAIR}");
    for (text, word) in
        [("port = 1", "no"), ("include 'missing.conf'", "open"), ("include 'a.conf'", "open")]
    {
        let answer = with_files("postgresql", &[("a.conf", text.as_bytes())], &pair);
        assert_eq!(
            (answer.word, answer.text.contains("not read")),
            (word, word == "open"),
            "{text}"
        );
    }
}

#[test]
fn the_weakest_topic_is_named_and_overrides_its_broker() {
    let topics = "Topic: safe\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2,flush.messages=1\n\
                  Topic: weak\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: \n";
    let Answer { word, text, .. } =
        with_files("kafka", &[("topics.txt", topics.as_bytes())], "--overrides none");
    assert!(word == "no" && text.contains("about topic weak, the weakest of 2"), "{text}");
}

#[test]
fn a_release_that_is_not_covered_decides_no_yes() {
    for (name, word) in [("etcd-3.5", "yes"), ("etcd-2.3", "open"), ("etcd-4.0", "open")] {
        let answer = with_files(name, &[("etcd.yml", b"name: a\n")], &format!("{SOUND} {THREE}"));
        let found = (answer.word, answer.text.contains("(covered: "));
        assert_eq!(found, (word, word == "open"), "{name}: {}", answer.text);
    }
}

#[test]
fn what_alter_system_has_set_is_read_in_the_data_directory() {
    let data = tempfile::tempdir().expect("a temporary folder");
    let text =
        format!("data_directory = '{}'\nsynchronous_standby_names = 'a'", data.path().display());
    let ask = |more: &str| with_files("postgresql", &[("postgresql.conf", text.as_bytes())], more);
    let write = |name, text| fs::write(data.path().join(name), text).expect("a new file");
    let Answer { word, text, .. } = ask("");
    assert!(word == "open" && text.contains("postgresql.auto.conf)"), "{text}");
    assert_eq!(ask("'fsync = off'").word, "no");
    let lasts =
        if data.path().starts_with("/tmp") { "--accept-unknown=data_directory" } else { "" };
    let facts = format!("{SOUND} {PAIR} {lasts}");
    for (altered, word) in
        [("# Do not edit", "yes"), ("fsync = 'off'", "no"), ("fsync = 'on'", "yes")]
    {
        write("postgresql.auto.conf", altered);
        assert_eq!(ask(&facts).word, word, "{altered}");
    }
    write("postmaster.opts", "postgres \"-c\" \"config_file=/another/postgresql.conf\"");
    assert_eq!(ask(&facts).word, "open");
}

#[test]
fn a_safe_file_or_connection_does_not_hide_a_weak_one() {
    let (weak, safe): (&[u8], &[u8]) = (b"port = 1", b"synchronous_standby_names = 'a'");
    let ask =
        |files: &[(&str, &[u8])], more| with_files("pg", files, &format!("{more} {SOUND} {PAIR}"));
    let Answer { word, text, .. } =
        ask(&[("a.conf", weak), ("conf.d/a.conf", safe)], "--config conf.d/a.conf");
    assert!(word == "no" && text.contains("the weakest of 2"), "{text}");
    let files = [("a.conf", &b"synchronous_standby_names = ''"[..]), ("b.conf", safe)];
    assert_eq!(ask(&files, "--config b.conf").word, "no");
    assert_eq!(ask(&[("a.conf", b"include_dir 'conf.d'"), ("conf.d/a.cnf", safe)], "").word, "no");
    let urls = b"A_URL=mongodb://a/b?w=1\nB_URL=mongodb://a/b?w=majority";
    let Answer { word, text, .. } = with_files("mongodb", &[("a.env", urls)], "");
    assert!(word == "no" && text.contains("connection in line 1 of a.env"), "{text}");
    let urls = br#"["mongodb://a/b?w=1", "mongodb://a/b?w=majority"]"#;
    assert_eq!(with_files("mongodb", &[("a.json", urls)], "").word, "no");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn what_was_skipped_prevents_a_yes_until_it_is_accepted_by_name() {
    let compose = b"services:\n  a:\n    image: etcd:3.6\n    env_file: a.env\n    command: etcd --frobnicate";
    let ask =
        |more| with_files("etcd-3.6", &[("a.yml", compose)], &format!("{SOUND} {THREE} {more}"));
    let Answer { word, text, .. } = ask("--accept-unknown");
    assert!(word == "open" && text.contains("env_file (a.yml:4), frobnicate (a.yml:5)"), "{text}");
    assert_eq!(ask("--accept-unknown=a.yml,env_file").word, "open");
    assert_eq!(ask("--accept-unknown=a.yml,env_file --accept-unknown=frobnicate").word, "yes");
    assert_eq!(ask("--accept-unknown=other").word, "refused");
    let files = [("a.conf", &b"synchronous_standby_names = 'a'\ninclude '/etc/site.conf'"[..])];
    let ask = |more| with_files("pg", &files, &format!("{SOUND} {PAIR} {more}")).word;
    assert_eq!(
        [ask(""), ask("--accept-unknown"), ask("--accept-unknown=/etc/site.conf")],
        ["open", "open", "yes"]
    );
}

#[test]
fn a_fact_that_contradicts_the_input_is_refused_with_both() {
    for (product, file, flags, quoted) in [
        ("mongodb", "mongodb-rsconf-arbiter.txt", "--arbiter false", "arbiter: true"),
        ("mongodb", "mongodb-rsconf-localhost.txt", "--members 2", "members: 1"),
        ("mongodb", "mongodb-rsconf-before-5.txt", "--release 8", "slaveDelay"),
        (
            "mongodb",
            "mongod-standalone.conf",
            "--replication on",
            "without replication.replSetName",
        ),
        ("kafka", "kafka-describe-factor-1.txt", "--replication-factor 3", "factor=1"),
        ("kafka", "kafka-zookeeper.properties", "--release 4.1", "zookeeper.connect"),
        ("etcd", "etcd-no-volume.yaml", "--release 2.3", "3.6.9"),
        ("postgresql", "postgresql-two-named.conf", "--standbys 1", "(s1, s2)"),
        ("postgresql", "postgresql-star-three-slots.conf", "--standbys 1", "s1,s2,s3"),
        ("postgresql", "postgresql-stat-sync.txt", "--replication off", "replication: on"),
        ("zookeeper", "zookeeper-tmp.cfg", "--disks lasting", "/tmp"),
        ("consul", "consul.json", "--members 5", "bootstrap_expect = 3"),
        ("kafka", "kafka-relative-tmp.properties", "--replication off", "factor=3"),
        ("drbd", "drbd-three-nodes.res", "--members 2", "a, b, c"),
    ] {
        let words = split(&format!("{product} --config {file} --overrides none {flags}"));
        let Answer { word, text, .. } = ask(Path::new(SAMPLES), &words);
        let has_both = text.contains(&format!("{flags} contradicts ")) && text.contains(quoted);
        assert!(word == "refused" && has_both, "{file}: {text}");
    }
}

#[test]
fn a_flag_may_replace_a_setting_and_the_answer_begins_with_that() {
    let words =
        format!("pg --config postgresql-commit-off.conf --synchronous-commit on {SOUND} {PAIR}");
    let Answer { word, text, .. } = ask(Path::new(SAMPLES), &split(&words));
    let (first, _) = text.split_once(":1).").expect(&text);
    let replaced = "synchronous_commit = on replaces synchronous_commit = off";
    assert!(
        word == "yes" && first.starts_with("This answer") && first.contains(replaced),
        "{text}"
    );
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_report_proves_only_what_it_shows() {
    let pg = "--release 15 'fsync = on' 'synchronous_commit = on'";
    let table = |rows| format!(" application_name | state | sync_state\n---+---+---\n{rows}");
    let any_standby = format!("{PAIR} --synchronous-standby-names *");
    let mariadb = "--release 10.11 --replication on --master-use-gtid no --failover any-standby --reads primary \
                   --old-source-rejoins rewound";
    let topic = "Topic: t\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n\
                 \tTopic: t\tPartition: 0\tReplicas: 1,2,3\n\tTopic: t\tPartition: 1\tReplicas: 1\n";
    let kafka = "--release 4.1 --acks all --eligible-leader-replicas 1 --reads leader";
    for (product, report, flags, expected) in [
        ("pg", table(" a | | \n b | | \n(2 rows)"), pg, "open"),
        ("pg", table("(0 rows)"), pg, "open"),
        ("pg", table(" sync | streaming | async\n(1 row)"), PAIR, "no"),
        ("pg", table(" a | streaming | sync\n(1 row)"), PAIR, "open"),
        ("pg", table(" a | streaming | sync\n(1 row)"), &any_standby, "yes"),
        ("pg", table(" pg_receivewal | streaming | sync\n(1 row)"), &any_standby, "open"),
        ("pg", " replay_lsn | sync_state\n---+---\n | sync\n".to_owned(), &any_standby, "open"),
        ("mariadb", "Slaves_connected\t0\nSlave_running\tON".to_owned(), mariadb, "open"),
        ("kafka", topic.to_owned(), kafka, "no"),
        ("kafka", topic.replace("min.insync.replicas=2", "flush.messages=1"), kafka, "open"),
        ("kafka", topic.replace("Replicas: 1\n", "Replicas: 2,3,1\n"), kafka, "yes"),
    ] {
        let flags = format!("--disks lasting --overrides none {flags}");
        let Answer { word, text, .. } =
            with_files(product, &[("report.txt", report.as_bytes())], &flags);
        assert_eq!(word, expected, "{report}: {text}");
    }
}

#[test]
fn a_file_in_the_place_of_a_setting_is_refused() {
    let files: [(_, &[u8]); 2] = [("a.conf", b"fsync = on"), ("b.conf", b"fsync = off")];
    let Answer { word, text, .. } = with_files("pg", &files, "b.conf");
    assert!(word == "refused" && text.contains("--config"), "{word}: {text}");
}

#[test]
fn a_yes_with_the_exit_code_1_says_why() {
    let asked = ran(&mut command(&["ask", "zookeeper", "--no-advice"]));
    let text = asked.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        asked.code == 1 && text.contains("add --property no-acknowledged-update-is-lost."),
        "{text}"
    );
}
