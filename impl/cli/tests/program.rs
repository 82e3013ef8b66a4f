//! The program `holdfast`, as its users start it.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use clap::Parser;
use clap::error::ErrorKind;
use holdfast_check::command::CommandLine;
use holdfast_node::cli::{kv, node};

fn holdfast(words: &[&str]) -> Output {
    let program = env!("CARGO_BIN_EXE_holdfast");
    Command::new(program).args(words).output().expect("it was built")
}

fn said(words: &[&str]) -> String {
    let output = holdfast(words);
    let text = [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"));
    text.concat()
}

#[test]
fn all_commands_are_listed_and_each_has_help_under_its_name() {
    let help = said(&["--help"]);
    let listed =
        help.split_once("Check a change:\n").and_then(|(_, rest)| rest.split_once("Options:"));
    let listed =
        listed.expect("it lists commands").0.lines().filter_map(|line| line.strip_prefix("  "));
    let names: Vec<_> = listed.filter_map(|line| line.split(' ').next()).collect();
    let first = ["check", "explore", "demo", "ask", "judge", "completions"];
    let places = first.map(|name| names.iter().position(|listed| *listed == name).expect(name));
    assert!(places.is_sorted(), "{names:?}");
    for name in ["ask", "reenact", "judge", "demo", "node", "kv", "check", "prove", "new"] {
        assert!(names.contains(&name), "{name}: {names:?}");
        let usage = format!("Usage: holdfast {name}");
        for words in [[name, "--help"], ["help", name]] {
            let text = said(&words);
            assert!(text.contains(&usage), "{words:?}: {text}");
        }
    }
    assert!(!names.contains(&"run"), "`check` does the same: {names:?}");
    assert_eq!(said(&[]), help, "without a command");
}

#[test]
fn what_it_prints_can_be_typed() {
    let answer = said(&["ask", "etcd"]);
    assert!(answer.contains("holdfast prove "), "{answer}");
    let summary = said(&["run", "Queues"]);
    assert!(summary.contains("holdfast run --all  "), "{summary}");
    let version = said(&["--version"]);
    assert!(version.starts_with(concat!("holdfast ", env!("CARGO_PKG_VERSION"))), "{version}");
    let unknown = holdfast(&["nod"]);
    assert_eq!(unknown.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&unknown.stderr).contains("'node'"), "{unknown:?}");
}

#[test]
fn it_gives_no_verdict_on_sources_that_it_was_not_built_from() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("other-sources");
    for (file, text) in [
        ("checkout/models/cluster/Cargo.toml", ""),
        ("checkout/models/cluster/src/lib.rs", "// Edited."),
        ("package/Cargo.toml", "[dependencies]\nholdfast = \"1\"\n"),
    ] {
        let file = folder.join(file);
        fs::create_dir_all(file.parent().expect("it is in a folder")).expect("the folder is ours");
        fs::write(file, text).expect("the folder is ours");
    }
    let scenario = "asynchronous-failover";
    for (place, words, code, advice) in [
        ("checkout", &["check"][..], 2, "run: cargo run --bin check\n"),
        ("checkout/models", &["check", "--accept"], 2, "run: cargo run --bin check -- --accept\n"),
        ("checkout", &["prove", "raft"], 2, "run: cargo run --bin check -- prove raft\n"),
        ("checkout", &["explain", scenario], 0, "run: cargo run --bin check -- explain "),
        ("package", &["check", scenario], 0, "run: cargo run -- "),
        ("checkout", &["check", "list", scenario], 0, ""),
        (env!("CARGO_MANIFEST_DIR"), &["check", scenario], 0, ""),
    ] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_holdfast"));
        let output = command.args(words).current_dir(folder.join(place)).output().expect("built");
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{words:?}: {said}");
        assert!(said.contains(advice), "{words:?}: {said}");
        assert_eq!(said.contains("built into it"), !advice.is_empty(), "{words:?}: {said}");
    }
}

/// The program starts nodes through its own subcommand `node`.
#[test]
fn nodes_run_in_it() {
    let history = said(&["reenact", "asynchronous-failover"]);
    assert!(history.contains("redis-cli"), "{history}");
    assert!(history.contains("holdfast reenact asynchronous-failover"), "{history}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_cluster_file_gets_the_same_answer_as_what_check_config_prints_of_it() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("asked");
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("the folder is ours");
    let path = |name: &str| folder.join(name).display().to_string();
    assert!(holdfast(&["node", "keygen", &path("shop.key")]).status.success());
    let replica = |id| {
        format!(
            "[[replicas]]\nid = {id}\npeers = \"127.0.0.1:700{id}\"\nclient = \"127.0.0.1:710{id}\"\n"
        )
    };
    let replicas: String = (0..3).map(replica).collect();
    for (protocol, policies) in [
        ("single-leader", ""),
        ("single-leader", "ack = \"k=1\"\nelection = \"best-reachable\""),
        ("leaderless", "w = 1"),
        ("multi-leader/convergent", ""),
        ("multi-leader/home-region", ""),
        ("multi-leader/locking", ""),
        ("multi-leader/certification", ""),
    ] {
        let head = format!("name = \"shop\"\nprotocol = \"{protocol}\"\nkey = \"shop.key\"");
        let file = format!("{head}\n[policies]\n{policies}\n{replicas}");
        fs::write(path("shop.toml"), file).expect("the folder is ours");
        let printed = holdfast(&["node", "check-config", &path("shop.toml")]);
        assert!(printed.status.success(), "{printed:?}");
        fs::write(path("printed.toml"), printed.stdout).expect("the folder is ours");
        let [answer, again] = ["shop.toml", "printed.toml"].map(|name| {
            let quickly = [
                "--only-small",
                "--no-advice",
                "--format=json",
                "--writers=1",
                "--crashes=0",
                "--suspicions=0",
                "--repeats=0",
                "--network=fifo",
            ];
            let text = said(&[&["ask", "--cluster", &path(name)][..], &quickly].concat());
            let lines = text.lines().filter(|line| !line.contains("\"seconds\""));
            lines.collect::<Vec<_>>().join("\n").replace(name, "")
        });
        assert!(answer.contains("linearizable"), "{protocol}: {answer}");
        assert_eq!(answer, again, "{protocol}");
    }
}

/// The commands in the help texts and the manual, without what follows them on their line.
fn mentioned_commands() -> Vec<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let pages = ["", "guide", "specification", "nodes", "tools", "internals", "reference"]
        .into_iter()
        .flat_map(|folder| fs::read_dir(root.join("spec-docs").join(folder)).expect("the manual"))
        .map(|it| it.expect("a page").path());
    let pages =
        pages.chain([root.join("README.md")]).filter_map(|page| fs::read_to_string(page).ok());
    let helps = [&["--help"][..], &["check", "--help"], &["node", "--help"], &["kv", "--help"]];
    let mut commands = Vec::new();
    for text in pages.chain(helps.map(said)) {
        let mut is_code = false;
        for line in text.lines() {
            is_code ^= line.starts_with("```");
            let typed = line
                .strip_prefix("$ ")
                .or(line.strip_prefix("  ").filter(|_| text.contains("Usage: holdfast")));
            let quoted = line.split('`').skip(1).step_by(2).filter(|_| !is_code);
            let ends = ["  ", " #", " |", " >", " &", " …", " \""];
            let cut = |it: &str| {
                ends.iter().fold(it, |it, end| it.split(end).next().unwrap_or(it)).to_owned()
            };
            commands.extend(typed.into_iter().chain(quoted).map(cut));
        }
    }
    commands
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_command_and_flag_in_help_and_manual_exists() {
    let (mut parsed, mut unknown) = (0, Vec::new());
    for command in mentioned_commands() {
        let spelt = command.replace("cargo run --bin ", "").replace(" -- ", " ");
        let mut words: Vec<_> = spelt.split(' ').collect();
        if let ["holdfast", "check" | "node" | "kv", ..] = words[..] {
            words.remove(0);
        }
        let error = match words[..] {
            ["node", ..] | ["holdfast", "demo", ..] => {
                node::CommandLine::try_parse_from(&words).err()
            }
            ["kv", ..] => kv::CommandLine::try_parse_from(&words).err(),
            // The manual says that only a checkout has these.
            ["check", "atlas" | "bench" | "document", ..] => continue,
            ["check" | "holdfast", ..] => CommandLine::read(words.iter().map(Into::into)).err(),
            _ => continue,
        };
        parsed += 1;
        if error.is_some_and(|it| {
            matches!(it.kind(), ErrorKind::InvalidSubcommand | ErrorKind::UnknownArgument)
        }) {
            unknown.push(command);
        }
    }
    assert!(parsed > 100 && unknown.is_empty(), "of {parsed}: {unknown:#?}");
    let help = said(&["check", "--help"]);
    for name in ["atlas", "bench", "document"] {
        assert_eq!(
            help.contains(&format!("\n  {name} ")),
            holdfast(&[name, "--help"]).status.success(),
            "{name}"
        );
    }
}
