//! Tests of protocols outside this project: packages with one dependency, built and run as by their
//! authors.

mod changes;
mod frozen;
mod table;

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::support::binary::{Ran, check, ran};
use crate::support::browser::{Browser, Served};
use crate::support::files::{root, text};

/// Runs `cargo run` in `package`, with the dependencies that the tests have compiled.
fn run(package: &Path, arguments: &[&str]) -> Ran {
    ran(command(package, &["--"]).args(arguments))
}

fn command(package: &Path, flags: &[&str]) -> Command {
    cargo("run", package, flags)
}

fn cargo(action: &str, package: &Path, flags: &[&str]) -> Command {
    let program = Path::new(env!("CARGO_BIN_EXE_check"));
    let target = program.ancestors().nth(2).expect("programs are in a folder of the target");
    let mut command = Command::new(env!("CARGO"));
    command.args([action, "--quiet", "--offline"]).args(flags).current_dir(package);
    // `faults` compiles a package several times.
    command.env_remove("CARGO_INCREMENTAL");
    // Cargo sets these for the test. The build script of ring watches them, and would run again.
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(|name| name.starts_with("CARGO_PKG_")) {
            command.env_remove(name);
        }
    }
    command.env_remove("CARGO_MANIFEST_DIR");
    command.env("CARGO_TARGET_DIR", target).env("NO_COLOR", "1").stdin(Stdio::null());
    command
}

/// An example, with the versions that everything else is built with, so that nothing is fetched.
fn example(name: &str) -> std::path::PathBuf {
    let package = root().join("checks/examples").join(name);
    fs::copy(root().join("Cargo.lock"), package.join("Cargo.lock")).expect("a lock file");
    package
}

/// Locks the example `chain` for one test. A build with other features would replace the program
/// from which its nodes restart.
fn turn_with_chain() -> MutexGuard<'static, ()> {
    static CHAIN: Mutex<()> = Mutex::new(());
    CHAIN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Nodes of an example. Dropping it stops them, also if the test fails.
struct Demo {
    process: Child,
    told: BufReader<ChildStdout>,
    /// The port of each replica for Redis clients.
    ports: Vec<u16>,
}

impl Demo {
    fn start(name: &str, features: &str, folder: &Path) -> Self {
        let mut command = command(&example(name), &["--features", features, "--"]);
        command.args(["demo", "--port", "0", "--dir"]).arg(folder).env("RUST_LOG", "error");
        let mut process = command.stdout(Stdio::piped()).spawn().expect("cargo runs");
        let mut told = BufReader::new(process.stdout.take().expect("it is piped"));
        let mut text = String::new();
        while !text.contains("Ctrl-C") {
            let length = told.read_line(&mut text).expect("it is text");
            assert!(length > 0, "the demo has ended: {text}");
        }
        // After the replica's name. Lines that begin with the command are examples.
        let reached = text.lines().filter(|line| line.contains("   redis-cli "));
        let port = |line: &str| line.split("-p ").nth(1)?.split(' ').next()?.parse().ok();
        let ports = reached.filter_map(port).collect();
        Self { process, told, ports }
    }

    /// The answer of a replica to a command: a line or a bulk string.
    fn ask(&self, replica: usize, words: &[&str]) -> String {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, self.ports[replica]));
        let mut stream = stream.expect("it listens");
        stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a timeout");
        let mut command = format!("*{}\r\n", words.len());
        words.iter().for_each(|word| command += &format!("${}\r\n{word}\r\n", word.len()));
        stream.write_all(command.as_bytes()).expect("it takes that");
        let mut answer = BufReader::new(stream).lines().map(|line| line.expect("it answers"));
        let first = answer.next().expect("it answers");
        let is_text = first.starts_with('$') && first != "$-1";
        if is_text { answer.next().expect("it goes on") } else { first }
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
        // The output ends when all replicas have ended.
        let _ = self.told.read_to_string(&mut String::new());
    }
}

fn assert_as_claimed(package: &Path, features: &str, scenarios: usize) {
    let table = ran(&mut command(package, &["--features", features]));
    assert_eq!(table.code, 0, "{}{}", table.out, table.err);
    let said = format!("{scenarios} scenarios are as claimed");
    assert!(table.out.contains(&said), "{}", table.out);
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_new_package_runs_its_scenarios_and_explains_a_counterexample() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let package = folder.path().join("mine");
    let path = package.to_str().expect("a path in UTF-8");
    let new = check(&["new", path]);
    new.assert_prints(0, "cargo run");
    assert_as_claimed(&package, "", 2);
    let table = run(&package, &[]).out;
    let row = |name| table.lines().find(|it| it.contains(name)).unwrap_or_default();
    assert!(row(" synchronous").contains("holds") && !row(" synchronous").contains("loses"));
    assert!(row(" asynchronous").contains("loses: lost machine"), "{table}");

    let explained = run(&package, &["explain", "does-not-wait"]);
    explained.assert_prints(0, "read-your-writes");

    if let Some(mut browser) = Browser::start() {
        let served = Served::start(&mut command(&package, &["--", "explore", "does-not-wait"]));
        browser.assert_counterexample(&served, "read-your-writes");
    }

    let asked = run(
        &package,
        &["ask", "mine", "--acknowledge", "at-once", "--property", "read-your-writes"],
    );
    assert_eq!(asked.code, 1, "violated: {}{}", asked.out, asked.err);
    // The protocol lists no kinds of messages, so they are named as they occur.
    let covered = run(&package, &["run", "does-not-wait", "--coverage"]);
    assert!(covered.out.contains("message: stored"), "{}", covered.out);

    let product = run(&package, &["ask", "mongodb"]);
    assert_eq!(product.code, 2, "{}{}", product.out, product.err);
    assert!(product.err.contains("mongodb") && product.err.contains("mine"), "{}", product.err);

    let refused = run(&package, &["ask", "mine", "--acknowledge", "never"]);
    refused.assert_complains(2, "after-backups, at-once");
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_fault_that_no_scenario_detects_is_detected_by_the_suggested_one() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let package = folder.path().join("suggested");
    assert_eq!(check(&["new", package.to_str().expect("a path in UTF-8")]).code, 0);
    // Detecting these mutants takes one more write, one more replica, a crash, a request at a
    // backup, and a lost message.
    let faults = [
        ("same-number", "replica.latest += 1;", ""),
        ("one-backup", "if !entry.missing.is_empty()", "if false"),
        ("lazy", "SyncPolicy::BeforeRelease", "SyncPolicy::Lazy"),
        ("backup-writes", "if me != PRIMARY", "if me != PRIMARY && false"),
        ("no-timer", "if !effects.send.is_empty()", "if false"),
    ];
    let listed = faults.map(|(id, find, replace)| {
        format!(
            "[[fault]]\nid = {id:?}\nwhat = {id:?}\nfile = \"src/protocol.rs\"\n\
             find = {find:?}\nreplace = {replace:?}\n"
        )
    });
    fs::write(package.join("faults.toml"), listed.concat()).expect("a new file");
    let survives = run(&package, &["faults", "faults.toml"]);
    survives.assert_prints(1, "would catch 5 more");
    let told = survives.out.split("would detect it:").skip(1);
    let suggested: String =
        told.map(|text| &text[..=text.rfind(";\n").expect("its end")]).collect();

    let table = package.join("src/scenarios.rs");
    let text = text(&table);
    let last = "violated READ_YOUR_WRITES 6;";
    assert!(text.contains(last), "{text}");
    let text = text.replace(last, &format!("{last}\n{suggested}"));
    fs::write(&table, text).expect("it can be changed");
    assert_as_claimed(&package, "", 7);
    let caught = run(&package, &["faults", "faults.toml"]);
    assert_eq!(caught.code, 0, "{}{}", caught.out, caught.err);
    let derived = run(&package, &["faults"]).out;
    for what in ["the condition never holds: me != PRIMARY", "`SyncPolicy::Lazy` for"] {
        let line = derived.lines().find(|line| line.contains(what));
        assert!(line.is_some_and(|line| line.contains(" caught ")), "{what}: {derived}");
    }
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn the_page_about_changing_a_protocol_can_be_followed() {
    follow("tools/own-protocol.md", "changed", &[], 8);
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn the_page_about_checking_an_implementation_can_be_followed() {
    follow("tools/existing-code.md", "wrapped", &["--wrap"], 4);
}

/// Follows the code blocks of a page in a new package called `name`. The page must have at least
/// `blocks` of them.
fn follow(page: &str, name: &str, flags: &[&str], blocks: usize) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let package = folder.path().join(name);
    let new = [&["new", package.to_str().expect("a path in UTF-8")], flags].concat();
    assert_eq!(check(&new).code, 0);
    let page = text(&root().join("spec-docs").join(page));
    let (_, steps) =
        page.split_once(&format!("cd {name}\n")).expect("it begins with a new package");
    let mut followed = 0;
    for block in format!("console\n{steps}").split("```").step_by(2) {
        match block.split_once('\n').expect("a block has lines") {
            ("diff", edits) => edits.split("--- ").skip(1).for_each(|edit| apply(&package, edit)),
            ("console", typed) => typed.split("$ ").skip(1).for_each(|it| type_in(&package, it)),
            _ => continue,
        }
        followed += 1;
    }
    assert!(followed >= blocks, "{followed} blocks");
}

/// The first walk-through is about the single leader, which takes a minute to compile for each
/// step. So it is only applied.
#[test]
fn the_edits_of_the_change_to_raft_apply_to_the_sources() {
    let copy = tempfile::tempdir().expect("a temporary folder");
    let page = text(&root().join("spec-docs/guide/change-a-protocol.md"));
    let blocks = page.split("```").filter_map(|block| block.strip_prefix("diff\n"));
    let edits: Vec<_> = blocks.flat_map(|edits| edits.split("--- ").skip(1)).collect();
    assert!(edits.len() >= 3, "{edits:?}");
    for edit in edits {
        let file = edit.lines().next().expect("it names a file");
        let (from, to) = (root().join(file), copy.path().join(file));
        if !to.exists() {
            fs::create_dir_all(to.parent().expect("it is in a folder")).expect("there is room");
            fs::copy(from, to).expect(file);
        }
        // A reader who has followed the page runs this test too.
        if !text(&root().join(file)).contains(&side(edit, '-')) {
            apply(copy.path(), edit);
        }
    }
}

#[test]
#[ignore = "compiles a copy of the workspace: minutes. .ci/weekly does"]
fn the_first_report_of_the_change_to_raft_shows_the_wrong_vote() {
    let copy = tempfile::tempdir().expect("a temporary folder");
    let mut cp = Command::new("cp");
    cp.arg("-R").args(["Cargo.toml", "Cargo.lock", "models", "impl", "checks", "spec-docs"]);
    assert_eq!(
        ran(cp.args([root().join("README.md"), copy.path().into()]).current_dir(root())).code,
        0
    );
    let page = text(&root().join("spec-docs/guide/change-a-protocol.md"));
    let block = |kind| page.split("```").find_map(|it| it.strip_prefix(kind)).expect(kind);
    apply(copy.path(), block("diff\n--- "));
    let typed = block("console\n$ ").split("$ ").next().expect("it has a command");
    assert!(typed.contains("vote for me"), "{typed}");
    // In a shared folder, Cargo would take the copy's packages for those of the project.
    let mut cargo = cargo("run", copy.path(), &[]);
    let words = typed.lines().next().and_then(|it| it.strip_prefix("cargo run "));
    cargo
        .args(words.expect("it runs the check").split(' '))
        .env("CARGO_TARGET_DIR", root().join("target/tutorial"));
    assert_prints(typed, &ran(&mut cargo));
}

/// Applies a diff: a line with the file's name, then lines that begin with ` `, `-` or `+`.
fn apply(package: &Path, edit: &str) {
    let file = package.join(edit.lines().next().expect("it names a file"));
    let (source, old) = (text(&file), side(edit, '+'));
    assert_eq!(source.matches(&old).count(), 1, "{edit}");
    fs::write(file, source.replace(&old, &side(edit, '-'))).expect("it can be changed");
}

/// The text of a diff, without the lines that begin with `other`.
fn side(edit: &str, other: char) -> String {
    let lines = edit.lines().skip(1).filter(|it| !it.starts_with(other));
    lines.map(|it| format!("{}\n", it.get(1..).unwrap_or(""))).collect()
}

/// Runs the command in the first line. It has to print the other lines, where `…` stands for
/// anything.
fn type_in(package: &Path, typed: &str) {
    let line = typed.lines().next().expect("it has a line");
    let told = match line.split(' ').collect::<Vec<_>>()[..] {
        ["cargo", "run", ref words @ ..] => ran(&mut command(package, words)),
        ["cargo", "test", ref words @ ..] => ran(&mut cargo("test", package, words)),
        ["git", ref words @ ..] => {
            let mut git = Command::new("git");
            git.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]);
            ran(git.args(words).current_dir(package))
        }
        _ => panic!("{line} is no command"),
    };
    assert_prints(typed, &told);
}

fn assert_prints(typed: &str, told: &Ran) {
    let (line, expected) = typed.split_once('\n').expect("it has a line");
    let flowing = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in expected.lines().flat_map(|line| line.split('…')) {
        assert!(
            flowing(&told.out).contains(&flowing(part)),
            "{line}: {part} is not in\n{}{}",
            told.out,
            told.err
        );
    }
}

/// With equal profiles, the packages share their compiled dependencies.
#[test]
fn packages_are_compiled_alike() {
    let profile = include_str!("../templates/profile.toml");
    let manifest = |folder: &str| fs::read_to_string(root().join(folder).join("Cargo.toml"));
    for example in ["chain", "queue", "lock", "raft", "crdts", "actor"] {
        let text = manifest(&format!("checks/examples/{example}")).expect("a manifest");
        assert!(text.contains(profile), "{example} differs from checks/templates/profile.toml");
    }
    let workspace = manifest(".").expect("a manifest");
    let (of_libraries, _) = profile.split_once("# Optimised for size").expect("it is the last");
    for line in of_libraries.lines().filter(|line| !line.starts_with('#')) {
        assert!(workspace.contains(line), "the workspace lacks {line}");
    }
}

#[test]
fn a_new_package_finds_holdfast_where_it_is_told_to() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let url = "https://example.com/holdfast.git";
    let checkout = root().join(".").display().to_string();
    for (name, to, written) in [
        ("from-git", url, format!("git = {url:?}")),
        ("from-folder", &checkout, "checks/holdfast\"".into()),
    ] {
        let new = check(&["new", &path(name), "--to", to]);
        assert_eq!(new.code, 0, "{}", new.err);
        let manifest = fs::read_to_string(folder.path().join(name).join("Cargo.toml"));
        assert!(manifest.expect("a manifest").contains(&written), "{written}");
    }
    let refused = check(&["new", &path("nowhere"), "--to", &path("missing")]);
    refused.assert_complains(2, "no checkout of Holdfast");
    assert!(!folder.path().join("nowhere").exists());
}

#[test]
fn a_folder_with_files_is_not_changed() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("mine/notes");
    fs::create_dir(folder.path().join("mine")).expect("a new folder");
    fs::write(&file, "mine").expect("a new file");
    for (name, said) in [("mine", "not empty"), ("mine/notes", "not empty"), ("1 two", "package")] {
        let path = folder.path().join(name);
        let refused = check(&["new", path.to_str().expect("a path in UTF-8")]);
        assert_eq!(refused.code, 2, "{name}: {}", refused.out);
        assert!(refused.err.contains(said), "{name}: {}", refused.err);
    }
    assert_eq!(fs::read_to_string(file).expect("it is still there"), "mine");
    assert_eq!(fs::read_dir(folder.path().join("mine")).expect("a folder").count(), 1);
}

#[test]
#[ignore = "compiles the search for packages outside the workspace: minutes. .ci/weekly does"]
fn the_examples_have_the_claimed_verdicts() {
    let _turn = turn_with_chain();
    for (name, features, scenarios) in
        [("chain", "", 8), ("queue", "nodes", 3), ("lock", "nodes", 5), ("actor", "", 2)]
    {
        assert_as_claimed(&example(name), features, scenarios);
    }
    assert!(!run(&example("chain"), &["prove"]).out.contains("Not tied to the code"));
    let alone = run(&example("chain"), &["run", "chain:alone"]);
    alone.assert_prints(0, "7 of 7 cases passed");
}

#[test]
#[ignore = "compiles nodes for a package outside the workspace: minutes. .ci/weekly does"]
fn a_chain_runs_as_nodes_whose_tail_answers_what_the_head_was_asked() {
    let _turn = turn_with_chain();
    let folder = tempfile::tempdir().expect("a temporary folder");
    let chain = Demo::start("chain", "nodes", folder.path());
    let asked_again_after = Duration::from_millis(100);
    let write = |count: usize| {
        let started = Instant::now();
        // Every node forwards writes to the head.
        assert_eq!(chain.ask(count % 3, &["SET", "x", &count.to_string()]), "+OK");
        started.elapsed()
    };
    let fastest = (1..=30).map(write).min().expect("there are some");
    assert!(fastest < asked_again_after, "each write was asked for twice: {fastest:?}");
    for replica in 0..3 {
        assert_eq!(chain.ask(replica, &["GET", "x"]), "30");
    }
    assert!(chain.ask(0, &["CALL", "Pop"]).starts_with("-NOTSUPPORTED"));
    assert!(chain.ask(0, &["DBSIZE"]).starts_with("-NOTSUPPORTED"));
}

#[test]
#[ignore = "compiles nodes for a package outside the workspace: minutes. .ci/weekly does"]
fn a_queue_answers_calls_and_keeps_its_jobs_while_it_is_down() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let queue = Demo::start("queue", "nodes", folder.path());
    for job in ["7", "8"] {
        let call = format!(r#"{{"Push":{job}}}"#);
        assert_eq!(queue.ask(0, &["CALL", &call]), r#""Pushed""#);
    }
    assert_eq!(queue.ask(0, &["CALL", "Pop"]), r#"{"Job":7}"#);
    drop(queue);
    let queue = Demo::start("queue", "nodes", folder.path());
    assert_eq!(queue.ask(0, &["CALL", "Pop"]), r#"{"Job":8}"#);
    assert_eq!(queue.ask(0, &["CALL", "Pop"]), r#""Empty""#);
}

#[test]
#[ignore = "compiles nodes for a package outside the workspace: minutes. .ci/weekly does"]
fn counterexamples_of_a_package_are_reenacted_on_its_nodes() {
    let _turn = turn_with_chain();
    let reenact = |name: &str, scenario: &str| {
        let mut command = command(&example(name), &["--features", "nodes", "--"]);
        ran(command.args(["reenact", scenario]))
    };
    let chain = reenact("chain", "reads-anywhere");
    chain.assert_prints(0, "Clients saw a violation: linearizable (stale read");
    let lock = reenact("lock", "leases-overlap");
    assert_eq!(lock.code, 0, "{} {}", lock.out, lock.err);
    for part in ["CALL '\"Acquire\"'", "The nodes took every step of the trace, which violates"] {
        assert!(lock.out.contains(part), "{part}: {}", lock.out);
    }
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_package_says_how_to_compile_what_reenacts() {
    let _turn = turn_with_chain();
    let ran = run(&example("chain"), &["reenact", "reads-anywhere"]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    assert!(ran.err.contains("cargo run --features nodes -- reenact"), "{}", ran.err);
}

/// An example around a library that this project does not use, and so has to fetch.
fn wrapper(name: &str) -> std::path::PathBuf {
    let package = example(name);
    fetch(&package);
    package
}

fn fetch(package: &Path) {
    let fetched = ran(Command::new(env!("CARGO")).arg("fetch").current_dir(package));
    assert_eq!(fetched.code, 0, "{}", fetched.err);
}

#[test]
#[ignore = "compiles the search for packages outside the workspace: minutes. .ci/weekly does"]
fn the_crate_raft_has_its_violations_and_a_weak_digest_is_rejected() {
    let raft = wrapper("raft");
    assert_as_claimed(&raft, "", 7);
    let weak = run(&raft, &["run", "incomplete-digest", "--tier", "all"]);
    weak.assert_prints(4, "the digest is incomplete");
    let alone = ran(&mut command(&raft, &["--example", "stale-read"]));
    assert!(alone.out.contains(r#"may answer "second" at index 1"#), "{}{}", alone.out, alone.err);
}

#[test]
#[ignore = "compiles the search for packages outside the workspace: minutes. .ci/weekly does"]
fn the_map_of_the_crate_crdts_diverges() {
    let crdts = wrapper("crdts");
    assert_as_claimed(&crdts, "", 2);
    let alone = ran(&mut command(&crdts, &["--example", "divergence"]));
    assert!(alone.out.contains("a reads [2, 3], b reads [2]"), "{}{}", alone.out, alone.err);
}
