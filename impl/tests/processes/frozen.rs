//! Opens the data folders that the nodes of earlier releases wrote, and asks for the answers that
//! were stated for them. `.ci/freeze.py` makes the files in `impl/tests/frozen`.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use serde::Deserialize;

use crate::processes::backup::restored;
use crate::processes::cluster::{LIMIT, Processes};
use crate::support::Wire;

const FROZEN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/frozen");

/// The folders of one cluster.
#[derive(Deserialize)]
struct Case {
    protocol: String,
    replicas: u8,
    policies: String,
    /// Commands, separated by semicolons, and the answer to the last. `1..9` is a range of numbers.
    answers: BTreeMap<String, String>,
}

/// How the folders reach the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Start {
    /// As in an upgrade. Unpacking has made each folder a copy, and only its file `synced` shows
    /// that, so this file is removed.
    InPlace,
    /// As in the restore of a whole cluster, which begins with a recovery.
    FromCopies,
}

/// One Redis response, with nested arrays flattened.
fn read(stream: &mut impl BufRead) -> Vec<String> {
    let mut next = || stream.lines().next().and_then(Result::ok).unwrap_or_default();
    let line = next();
    match line.split_at_checked(1) {
        Some(("$" | "*", "-1")) => vec!["nil".to_owned()],
        Some(("$", _)) => vec![next()],
        Some(("*", count)) => {
            (0..count.parse().expect("it is a length")).flat_map(|_: u32| read(stream)).collect()
        }
        Some(("+" | ":", rest)) => vec![rest.to_owned()],
        Some(_) | None => vec![line],
    }
}

fn ask(processes: &Processes, replica: usize, commands: &str) -> String {
    if let Some(words) = commands.strip_prefix("kv ") {
        let words = format!("--replica {replica} {words}");
        return processes.kv(&Vec::from_iter(words.split(' '))).1.trim_end().to_owned();
    }
    let mut stream = BufReader::new(Wire::to(processes.cluster.members[replica].resp()).0);
    let mut answer = Vec::new();
    for command in commands.split("; ") {
        write!(stream.get_mut(), "{command}\r\n").expect("the node runs");
        answer = read(&mut stream);
    }
    if commands.starts_with("SIBLINGS") {
        // The token comes first.
        answer.remove(0);
        answer.sort();
    }
    answer.join(" ")
}

fn fits(answer: &str, expected: &str) -> bool {
    let Some((least, most)) = expected.split_once("..") else { return answer == expected };
    let number = |text: &str| text.parse::<u64>().ok();
    (number(least)..=number(most)).contains(&number(answer))
}

/// Gives the nodes their folders, and returns the replicas that have one.
fn install(processes: &mut Processes, folders: &Path, start: Start) -> Vec<usize> {
    let replicas = 0..processes.cluster.members.len();
    let backup = folders.join("backup");
    if backup.exists() {
        processes.edit("name = \"test\"", "name = \"restored\"");
        replicas.clone().for_each(|it| assert_eq!(restored(processes, it, &backup), Ok(())));
        return replicas.collect();
    }
    let is_moved = |replica: &usize| {
        let data = processes.data(*replica);
        let is_moved = std::fs::rename(folders.join(format!("replica-{replica}")), &data).is_ok();
        if start == Start::InPlace && data.join("synced").exists() {
            std::fs::remove_file(data.join("synced")).expect("the folder is ours");
        }
        is_moved
    };
    replicas.filter(is_moved).collect()
}

fn assert_answers(release: &str, name: &str, case: &Case, start: Start) {
    let has_log = ["single-leader", "multi-leader/certification"].contains(&&*case.protocol);
    // A log's replicas cannot all recover from each other.
    let trusted = if has_log && start == Start::FromCopies { "rejoin = \"trusted\"" } else { "" };
    let opens_log = case.protocol.ends_with("certification") && case.policies.is_empty();
    let table = if opens_log { "[policies.log]" } else { &case.policies };
    let policies = format!("{table}\n{trusted}\n[timers]\nsuspect = \"300ms\"");
    let folder = format!("frozen-{release}-{name}-{start:?}");
    let mut processes = Processes::of(&case.protocol, &folder, case.replicas, &policies);
    processes.is_traced = false;
    let mut tar = Command::new("tar");
    tar.arg("-xzf").arg(format!("{FROZEN}/{release}.tar.gz")).arg("-C").arg(&processes.folder);
    assert!(tar.arg(name).status().expect("tar is installed").success());
    let folders = processes.folder.join(name);
    let replicas = install(&mut processes, &folders, start);
    replicas.iter().for_each(|replica| processes.start(*replica));
    let since = Instant::now();
    for replica in replicas {
        let what = format!("{release}, {name}, {start:?}, replica {replica}");
        while processes.readiness(replica).1 != "ok\n" {
            assert!(processes.is_running(replica), "{what} does not start");
            assert!(since.elapsed() < LIMIT, "{what}: {:?}", processes.readiness(replica));
            std::thread::sleep(Duration::from_millis(10));
        }
        for (commands, expected) in &case.answers {
            // A replica may first have to get the write from another one.
            loop {
                let answer = ask(&processes, replica, commands);
                if fits(&answer, expected) {
                    break;
                }
                assert!(since.elapsed() < LIMIT, "{what}: {commands} is {answer}, not {expected}");
                std::thread::sleep(Duration::from_millis(10));
            }
        }
    }
}

fn assert_all_open(start: Start) {
    let files = std::fs::read_dir(FROZEN).expect("it is in the repository").flatten();
    let names = Vec::from_iter(files.filter_map(|file| file.file_name().into_string().ok()));
    let releases = Vec::from_iter(names.iter().filter_map(|name| name.strip_suffix(".tar.gz")));
    assert!(releases.len() >= 8, "{releases:?}");
    for release in releases {
        let text = std::fs::read_to_string(format!("{FROZEN}/{release}.toml"));
        let cases: BTreeMap<String, Case> =
            toml::from_str(&text.expect("it has answers")).expect("they are valid");
        // The clusters mostly wait for elections.
        for some in Vec::from_iter(&cases).chunks(4) {
            std::thread::scope(|scope| {
                for (name, case) in some {
                    scope.spawn(move || assert_answers(release, name, case, start));
                }
            });
        }
    }
}

#[test]
fn the_folders_of_all_releases_give_their_answers_after_an_upgrade() {
    assert_all_open(Start::InPlace);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn copies_of_the_folders_of_all_releases_give_their_answers() {
    assert_all_open(Start::FromCopies);
}
