//! Commands and events of ordinary operation, which must neither lose data nor give a wrong answer.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use holdfast_node::redis::COMMANDS;

use super::cluster::{Processes, run};
use super::scripts::{connect, started};

const PATIENT: &str = "[clients]\ndeadline = \"60s\"";

/// The needs that each protocol meets, as the manual lists them.
#[test]
fn a_command_is_refused_exactly_if_its_protocol_lacks_what_it_needs() {
    for (protocol, met) in [
        ("single-leader", "counters agreement log leader"),
        ("multi-leader/certification", "counters agreement log"),
        ("multi-leader/convergent", "counters sets"),
        ("multi-leader/home-region", "counters agreement"),
        ("multi-leader/locking", "counters agreement"),
        ("leaderless", ""),
    ] {
        let nodes = Processes::started(protocol, "needs", PATIENT);
        (0..3).for_each(|node| assert_eq!(nodes.ask_again(node, &["SET", "ready", "1"]), "+OK"));
        for command in COMMANDS {
            let Some(need) = command.need() else { continue };
            let answer = |count| {
                let words = [command.name].into_iter().chain(["1"; 4]).take(count);
                nodes.ask(0, &Vec::from_iter(words)).expect("the node runs")
            };
            let answer = (1..=5).map(answer).find(|it| !it.contains("wrong number of arg"));
            let answer = answer.expect("some number of arguments is right");
            let is_refused = answer.starts_with("-NOTSUPPORTED");
            assert_eq!(
                is_refused,
                !met.contains(need.name()),
                "{protocol}, {}: {answer}",
                command.name
            );
            assert!(!is_refused || answer.ends_with(need.advice()), "{protocol}: {answer}");
        }
    }
}

#[test]
fn long_values_of_several_keys_are_read_and_deleted_together_but_not_written_so() {
    let (nodes, leader) = started("single-leader", "long-together", PATIENT);
    let (mut wire, long) = (connect(&nodes, (leader + 1) % 3), "v".repeat(900_000));
    let refusal = wire.ask_long(&["MSET", "a", &long, "b", &long]);
    assert!(refusal.starts_with("-ERR all that a transaction names"), "{refusal}");
    assert_eq!(wire.ask("EXISTS a b"), ":0");
    ["a", "b", "c"].iter().for_each(|key| assert_eq!(wire.ask_long(&["SET", key, &long]), "+OK"));
    wire.say("EXISTS a b c d\r\nDEL a b c d a\r\nEXISTS a b c\r\n");
    wire.hear(":3\r\n:3\r\n:0\r\n");
}

#[test]
fn an_exec_that_fails_selects_no_database() {
    let (nodes, leader) = started("single-leader", "failed-select", PATIENT);
    let mut wire = connect(&nodes, leader);
    wire.say("WATCH w\r\nSET w 1\r\nMULTI\r\nSELECT 1\r\nEXEC\r\nEXISTS w\r\n");
    wire.hear("+OK\r\n+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n:1\r\n");
    wire.say("MULTI\r\nSELECT 1\r\nEXEC\r\nEXISTS w\r\n");
    wire.hear("+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n:0\r\n");
}

#[test]
fn a_node_survives_a_hangup_but_acknowledges_nothing_without_its_folder() {
    let mut nodes = Processes::new("vanished", 1, PATIENT);
    nodes.start_all();
    assert_eq!(nodes.ask_again(0, &["SET", "k", "1"]), "+OK");
    nodes.signal(0, "HUP");
    assert_eq!(nodes.ask_again(0, &["SET", "k", "2"]), "+OK");
    fs::rename(nodes.data(0), nodes.data(0).with_extension("moved")).expect("it is ours");
    assert_ne!(nodes.ask(0, &["SET", "k", "3"]).ok().as_deref(), Some("+OK"));
    assert!(!nodes.ended_well(0));
}

#[test]
fn backup_and_restore_work_at_the_root_of_a_volume() {
    let (mut nodes, leader) = started("single-leader", "volume", PATIENT);
    let (lost, copy) = ((leader + 1) % 3, nodes.data(leader).with_extension("copy"));
    nodes.kill(lost);
    fs::remove_dir_all(nodes.data(lost)).expect("it is ours");
    for root in [nodes.data(leader), nodes.data(lost), copy.clone()] {
        fs::create_dir_all(root.join("lost+found")).expect("there is room");
    }
    let backup = run(&["backup", &nodes.data(leader).display().to_string()], &copy);
    assert!(backup.status.success() && copy.join("identity").exists(), "{backup:?}");
    nodes.restore(lost, &[]);
    nodes.start(lost);
    nodes.wait("it has recovered", |nodes| nodes.readiness(lost).0.contains("200"));
}

#[test]
fn a_leader_that_is_stopped_first_hands_on_what_it_has_acknowledged() {
    let (mut nodes, leader) =
        started("single-leader", "handed-on", "ack = \"async\"\nelection = \"anyone\"");
    let (mut wire, value) = (connect(&nodes, leader), "v".repeat(20_000));
    wire.say(String::from_iter((0..200).map(|key| format!("SET {key} {value}\r\n"))));
    wire.hear("+OK\r\n".repeat(200));
    let last = nodes.state(leader).expect("it runs")["last"].as_u64();
    assert!(nodes.stop(leader));
    for node in [1, 2].map(|it| (leader + it) % 3) {
        nodes.wait("it has all", |nodes| {
            nodes.state(node).is_some_and(|it| it["last"].as_u64() >= last)
        });
    }
}

/// The keys that a complete scan at `node` returns, with `count` of them to a page.
fn scanned(nodes: &Processes, node: usize, count: usize) -> Vec<String> {
    let stream = TcpStream::connect(nodes.cluster.members[node].resp().expect("it has one"));
    let stream = stream.expect("it listens");
    let lines = BufReader::new(&stream).lines().map(|it| it.expect("it answers"));
    let mut lines = lines.filter(|it| !it.starts_with('$'));
    let (mut cursor, mut all) = ("0".to_owned(), Vec::new());
    loop {
        write!(&stream, "SCAN {cursor} COUNT {count}\r\n").expect("it reads");
        assert_eq!(lines.next().as_deref(), Some("*2"));
        cursor = lines.next().expect("a cursor");
        let found = lines.next().and_then(|it| it.strip_prefix('*')?.parse().ok());
        all.extend(lines.by_ref().take(found.expect("a list")));
        if cursor == "0" {
            return all;
        }
    }
}

#[test]
fn a_leaderless_node_lists_the_updates_that_it_has_missed() {
    for (name, copies) in [("listed", ""), ("listed-in-parts", "n = 2\nw = 1\nr = 2")] {
        let policies =
            format!("anti-entropy = \"off\"\n{copies}\n{PATIENT}\n[timers]\ndeadline = \"10s\"");
        let mut nodes = Processes::started("leaderless", name, &policies);
        // Together, these keys need several pages.
        let key = |index: usize| format!("{index:03}{}", "k".repeat(2_000));
        let set = |nodes: &Processes, all: std::ops::Range<usize>| {
            all.for_each(|it| assert_eq!(nodes.ask_again(0, &["SET", &key(it), "1"]), "+OK"));
        };
        set(&nodes, 0..120);
        // With two copies of each key, a read needs both.
        let misses = copies.is_empty();
        assert!(!misses || nodes.stop(2));
        set(&nodes, 120..200);
        (0..100).for_each(|it| assert_eq!(nodes.ask_again(0, &["DEL", &key(it)]), ":1"));
        if misses {
            nodes.start(2);
            nodes.wait("it is ready", |nodes| nodes.readiness(2).0.contains("200"));
            assert!(nodes.stop(1));
        }
        assert_eq!(nodes.ask_again(2, &["DBSIZE"]), ":100", "{name}");
        for count in [7, 1_000] {
            assert!(
                scanned(&nodes, 2, count) == Vec::from_iter((100..200).map(key)),
                "{name}: {count}"
            );
        }
    }
}

#[test]
fn a_listing_uses_the_read_quorum_of_its_connection() {
    let policies = format!("w = 2\nr = 1\nanti-entropy = \"off\"\n{PATIENT}");
    let mut nodes = Processes::started("leaderless", "listed-by-own-quorum", &policies);
    (0..3).for_each(|node| assert_eq!(nodes.ask_again(node, &["DBSIZE"]), ":0"));
    assert!(nodes.stop(2));
    assert_eq!(nodes.ask_again(0, &["SET", "missed", "1"]), "+OK");
    nodes.start(2);
    assert_eq!(nodes.ask_again(2, &["DBSIZE"]), ":0", "its own copy is a quorum");
    let mut wire = connect(&nodes, 2);
    assert_eq!([wire.ask("QUORUM 2 2"), wire.ask("DBSIZE")], ["+OK", ":1"]);
}

#[test]
fn a_region_that_reads_at_the_homes_lists_no_keys_without_them() {
    let policies = "read = \"home\"\n[timers]\ndeadline = \"500ms\"";
    let mut nodes = Processes::started("multi-leader/home-region", "listed-by-homes", policies);
    for count in 1..=30 {
        assert_eq!(nodes.ask_again(0, &["SET", &format!("key-{count}"), "1"]), "+OK");
        assert_eq!(nodes.ask_again(1, &["DBSIZE"]), format!(":{count}"));
    }
    assert!(nodes.stop(2));
    let answer = nodes.ask(1, &["DBSIZE"]).expect("the node runs");
    assert!(answer.starts_with("-BEHIND"), "{answer}");
}
