//! `check ask --config`: a file can show danger, never safety.

use std::fs;
use std::path::{Path, PathBuf};

use proptest::prop_assert;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed, TestRunner};
use serde_json::Value;

use crate::support::binary::{command, ran};
use crate::support::sample::{some, turn};

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/configurations");

/// The number of samples that a usual run asks about.
const USUALLY_ASKED: usize = 12;

/// The facts of a sound cluster that every product has.
const SOUND: &str = "--replication on --disks lasting --overrides none";

/// The others, for PostgreSQL and for etcd.
const PAIR: &str =
    "--release 17 --standbys 1 --failover any-standby --reads primary --cancelled-waits false";
const THREE: &str = "--members 3 --consistency l";

/// An answer about keeping writes.
struct Answer {
    /// `yes`, `no`, `open` or `refused`.
    word: &'static str,
    /// All of it, in one line.
    text: String,
    /// The arguments of the command that it ends with.
    again: Option<Vec<String>>,
}

fn ask(folder: &Path, words: &[String]) -> Answer {
    const KEPT: &str = "no-acknowledged-update-is-lost";
    let mut ask = command(&["ask"]);
    ask.args(words).args(["--no-advice", "--threads", "1", "--memory", "2G"]).current_dir(folder);
    // Galera has another name for it, and is asked all usual questions.
    if words[0] != "galera" && !words.iter().any(|word| word == KEPT) {
        ask.args(["--property", KEPT]);
    }
    let told = ran(&mut ask);
    let again = told.out.lines().last().and_then(|line| line.strip_prefix("  check ask "));
    let word = match told.code {
        1 if told.out.contains("every acknowledged") => "yes",
        code => ["yes", "no", "refused", "open"][code as usize],
    };
    let again = again.map(split);
    Answer {
        word,
        again,
        text: (told.out + &told.err).split_whitespace().collect::<Vec<_>>().join(" "),
    }
}

fn split(line: &str) -> Vec<String> {
    shlex::split(line).expect(line)
}

/// The rows of `answers.tsv`: the first answer, the one to its command, and the arguments.
fn samples() -> impl Iterator<Item = (&'static str, &'static str, Vec<String>)> {
    let rows = include_str!("configurations/answers.tsv").lines().skip(1);
    rows.map(|row| match row.split('\t').collect::<Vec<_>>()[..] {
        [first, second, arguments] => (first, second, split(arguments)),
        _ => panic!("{row}"),
    })
}

#[test]
fn a_file_loses_writes_or_leads_to_a_question_with_all_facts() {
    for (first, second, words) in some(samples(), USUALLY_ASKED) {
        let answer = ask(Path::new(SAMPLES), &words);
        assert!(answer.word == first && first != "yes", "{words:?}: {}", answer.text);
        let causes = ["Because of ", "No line of the files prevents it"];
        assert_eq!(causes.iter().any(|it| answer.text.contains(it)), first == "no", "{words:?}");
        let again = answer.again.map(|words| ask(Path::new(SAMPLES), &words));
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

/// Something that can be left out of a question.
#[derive(Clone, Debug)]
enum Part {
    /// A file, or one of its lines, from 1.
    Text(PathBuf, Option<usize>),
    /// The flag at this place, with its value.
    Flag(usize),
}

/// Deleting a line, a file or a flag gives a *yes* only if the answer had named that text, or it included what was named. Each
/// question has all facts, so a *yes* is near.
#[test]
fn leaving_something_out_gives_no_yes() {
    let mut yeses = 0;
    for (_, _, mut words) in some(samples(), USUALLY_ASKED) {
        words.extend(missing_facts(&words));
        let before = ask(Path::new(SAMPLES), &words);
        let is_harmless =
            |file: &Path, line| before.word == "yes" || is_named(&before.text, file, line);
        let may_give_yes = |part: &Part| match part {
            Part::Text(file, line) => is_harmless(file, *line),
            Part::Flag(at) => {
                words[*at] == "--config" && is_harmless(Path::new(&words[at + 1]), None)
            }
        };
        let rng_seed = RngSeed::Fixed(turn(u64::MAX) as u64);
        let config = Config { cases: 3, rng_seed, failure_persistence: None, ..Config::default() };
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
        [format!("--{name}"), value.as_str().expect("a text").replace("ephemeral", "lasting")]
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
    let facts = format!("{SOUND} {PAIR}");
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
    assert_eq!(ask(&files, "--config b.conf").word, "open");
    assert_eq!(ask(&[("a.conf", b"include_dir 'conf.d'"), ("conf.d/a.cnf", safe)], "").word, "no");
    let urls = b"A_URL=mongodb://a/b?w=1\nB_URL=mongodb://a/b?w=majority";
    let Answer { word, text, .. } = with_files("mongodb", &[("a.env", urls)], "");
    assert!(word == "no" && text.contains("connection in line 1 of a.env"), "{text}");
    let urls = br#"["mongodb://a/b?w=1", "mongodb://a/b?w=majority"]"#;
    assert_eq!(with_files("mongodb", &[("a.json", urls)], "").word, "no");
}
