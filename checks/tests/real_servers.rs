//! Database servers, where they are installed: their defaults, and what they lose. Where they are
//! not, each test says so.

use std::fs;
use std::path::Path;

use holdfast_databases::servers::{installed::differences, names};

use crate::support::binary::{check, command, ran};

/// The products with a setting that loses something, and the last line that says so. A named
/// property is searched for alone, so that a slow machine finds the same.
const LOSSES: [(&[&str], &str); 11] = [
    (
        &["postgresql", "synchronous_standby_names = 'FIRST 1 (a)'", "linearizable"],
        "Undone: x = 1 was read, and standby a does not have it.",
    ),
    (&["patroni"], "Lost: x = 1 was acknowledged, and standby "),
    (
        &["redis", "--wait", "1", "--replicas=1"],
        "Lost: x = 1 was acknowledged, and the primary does not have it.",
    ),
    (&["mariadb"], "Lost: x = 1 was acknowledged, and replica a does not have it."),
    (
        &["mysql", "rpl_semi_sync_source_enabled = ON"],
        "After 10 seconds without its followers, the source goes on alone.",
    ),
    (&["mongodb", "linearizable"], "linearizable (stale read at key x)"),
    (&["etcd", "consistency=s", "read-your-writes"], "read-your-writes violated at key x"),
    (&["zookeeper", "linearizable"], "linearizable (stale read at key x)"),
    (&["couchdb"], "Lost: x = 2 was acknowledged, and node a has 1 instead."),
    (&["consul", "linearizable"], "linearizable (stale read at key x)"),
    (&["galera", "read-your-writes"], "read-your-writes violated at key x"),
];

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn usual_settings_and_valid_values_are_those_of_the_installed_server() {
    for name in names() {
        match differences(name).unwrap_or_else(|error| panic!("{name}: {error}")) {
            Some((version, differences)) => {
                println!("compared with {version}");
                assert!(differences.is_empty(), "{version}: {}", differences.join("; "));
            }
            None => println!("NOT COMPARED: {name} is not installed, or tells no settings"),
        }
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn what_settings_lose_is_lost_on_real_servers_and_nothing_outlives_it() {
    let folder = std::env::temp_dir().join(format!("holdfast-real-servers-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a temporary folder");
    for (words, lost) in LOSSES {
        let words = [&["reenact"], words, &["--time", "10m"]].concat();
        let ran = ran(command(&words).env("TMPDIR", &folder));
        if ran.err.contains(" is installed here: ") {
            println!("NOT TRIED: {}", ran.err);
            continue;
        }
        assert_eq!(ran.code, 0, "{words:?}: {}{}", ran.out, ran.err);
        assert!(ran.out.contains(lost), "{words:?}: {}", ran.out);
        assert_eq!(fs::read_dir(&folder).expect("the folder").count(), 0, "{words:?} leaves files");
        assert_eq!(processes_in(&folder), [""; 0], "{words:?} leaves processes");
    }
    fs::remove_dir_all(&folder).expect("it is empty");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn the_manual_shows_what_postgresql_does() {
    let ran = check(&["reenact", "postgresql", "--time", "10m"]);
    if ran.err.contains(" is installed here: ") {
        println!("NOT TRIED: {}", ran.err);
        return;
    }
    let manual = include_str!("../../spec-docs/tools/ask.md");
    let shown = manual.split("$ check reenact postgresql\n").nth(1).expect("the transcript");
    let shown = shown.split("```").next().expect("its end");
    // The first line has the version.
    let same = |text: &str| text.lines().skip(1).map(without_ports).collect::<Vec<_>>();
    let (shown, seen) = (same(shown), same(&ran.out));
    assert_eq!(shown, seen[..shown.len().min(seen.len())], "{}", ran.err);
}

/// A line without the numbers that differ each time.
fn without_ports(line: &str) -> String {
    let is_port = |word: &&str| word.parse::<u16>().is_ok_and(|port| port > 1000);
    line.split(' ').filter(|word| !is_port(word)).collect::<Vec<_>>().join(" ")
}

/// The processes that work in a folder below `folder`, on systems with `/proc`.
fn processes_in(folder: &Path) -> Vec<String> {
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    let works_there = |process: &fs::DirEntry| {
        let works_in = fs::read_link(process.path().join("cwd"));
        works_in.is_ok_and(|works_in| works_in.starts_with(folder))
    };
    all.filter(works_there).map(|process| process.path().display().to_string()).collect()
}

#[test]
fn failovers_are_not_suggested_for_a_single_server() {
    let ran = check(&["reenact", "redis", "--replicas=0", "appendonly yes", "appendfsync always"]);
    if ran.err.contains(" is installed here: ") {
        println!("NOT TRIED: {}", ran.err);
        return;
    }
    assert!(ran.err.contains("nothing to reenact") && !ran.err.contains("--rounds"), "{}", ran.err);
}

#[test]
fn without_a_server_one_line_says_what_to_install() {
    for (name, package) in [("redis", "apt-get install redis-server"), ("etcd", "etcd-server")] {
        let ran = ran(command(&["reenact", name]).env("PATH", "/nowhere"));
        assert_eq!((ran.code, &*ran.out, ran.err.lines().count()), (2, "", 1), "{}", ran.err);
        assert!(ran.err.contains(package), "{}", ran.err);
    }
}

/// Questions whose answers have a recipe.
const CURED: [&[&str]; 5] = [
    &["postgresql"],
    &["postgresql", "--standbys", "2", "synchronous_standby_names = 'ANY 1 (a, b)'"],
    &["mariadb"],
    &["mysql"],
    &["redis"],
];

/// Runs the command that `check ask` prints below its recipe, with so many rounds. The error says
/// what is not installed.
fn printed_cure_survives(question: &[&str], rounds: &str) -> Result<(), String> {
    let asked = check(&[&["ask"], question, &["--time", "5m"]].concat()).out;
    let (_, cure) = asked.split_once("The recipe:\n").unwrap_or_else(|| panic!("{asked}"));
    let (recipe, rest) = cure.split_once("To try it on servers:\n").expect("a command");
    let line = rest.lines().next().and_then(|line| line.trim().strip_prefix("check "));
    let line = line.expect("a command").replace("--rounds 50", &format!("--rounds {rounds}"));
    let mut shell = std::process::Command::new("sh");
    let ran = ran(shell.args(["-c", &format!("exec \"$0\" {line}"), env!("CARGO_BIN_EXE_check")]));
    if ran.err.contains(" is installed here: ") {
        return Err(ran.err);
    }
    assert!(ran.out.contains(recipe), "the lab runs another recipe than\n{recipe}{}", ran.out);
    assert_eq!(ran.code, 0, "{line}: {}{}", ran.out, ran.err);
    let last = ran.out.lines().find(|line| line.starts_with(&format!("{rounds} failovers")));
    println!("{}: {}", ran.out.lines().next().unwrap_or_default(), last.expect("all rounds"));
    Ok(())
}

/// Three rounds have each kind of fault.
#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn printed_cures_survive_each_fault() {
    for question in CURED {
        if let Err(missing) = printed_cure_survives(question, "3") {
            println!("NOT TRIED: {missing}");
        }
    }
}

/// Unlike the others, this test fails without a server: `.ci/weekly` installs them. `CURED` selects
/// one product.
#[test]
#[ignore = "takes half an hour"]
fn printed_cures_survive_fifty_rounds() {
    let only = std::env::var("CURED").ok();
    let questions = CURED.iter().filter(|words| only.as_ref().is_none_or(|only| words[0] == only));
    let results: Vec<_> = questions.map(|words| printed_cure_survives(words, "50")).collect();
    assert!(!results.is_empty() && results.iter().all(Result::is_ok), "{results:?}");
}

/// The faults of the lab are those that a weaker recipe does not survive.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn redis_with_wait_loses_a_write_after_a_full_sync() {
    let ran = check(&[
        "reenact",
        "redis",
        "appendonly yes",
        "appendfsync always",
        "wait: 2",
        "--rounds",
        "5",
    ]);
    if ran.err.contains(" is installed here: ") {
        println!("NOT TRIED: {}", ran.err);
        return;
    }
    ran.assert_prints(1, "Lost in round");
}

/// Debian's own files, where they are installed and readable: nothing in them is left that is not
/// understood.
#[test]
fn stock_files_are_understood() {
    let clusters = fs::read_dir("/etc/postgresql").into_iter().flatten().flatten();
    let postgresql =
        clusters.map(|version| ("postgresql", version.path().join("main/postgresql.conf")));
    let others = [("redis", "/etc/redis/redis.conf"), ("mariadb", "/etc/mysql/mariadb.cnf")];
    for (product, file) in postgresql.chain(others.map(|(product, file)| (product, file.into()))) {
        let file = file.to_string_lossy();
        let asked = check(&["ask", product, "--config", &file, "--no-advice"]);
        let told = asked.out.replace('\n', " ");
        if fs::File::open(&*file).is_err() {
            println!("NOT TRIED: {file}");
            continue;
        }
        assert!(
            [1, 3].contains(&asked.code) && !told.contains("Not understood"),
            "{told}{}",
            asked.err
        );
    }
}
