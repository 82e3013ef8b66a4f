//! Tests each command at its documented maximum, with TTLs and at a follower.

mod steps;

use std::net::TcpStream;

use holdfast_node::redis::COMMANDS;

use crate::processes::cluster::Processes;
use steps::{STEPS, encoded, take};

#[test]
fn every_command_on_keys_has_a_step() {
    let need_no_log = ["resolve", "sadd", "scard", "siblings", "sismember", "smembers", "srem"];
    let words = Vec::from_iter(STEPS.split_whitespace().chain(need_no_log));
    let missing = COMMANDS.iter().filter(|it| it.keys.0 > 0 && !words.contains(&it.name));
    assert_eq!(Vec::from_iter(missing.map(|it| it.name)), [""; 0]);
}

#[test]
#[ignore = "minutes: `.ci/weekly processes`"]
fn every_command_succeeds_at_its_largest_size() {
    // An unoptimised node on a busy machine takes seconds for one of them.
    let timers = "[clients]\ndeadline = \"60s\"\n[timers]\nsuspect = \"20s\"";
    for protocol in ["single-leader", "multi-leader/certification"] {
        let processes = Processes::started(protocol, "largest", timers);
        let follower = (processes.elected(&[0, 1, 2]) + 1) % 3;
        assert_eq!(processes.ask_again(follower, &["SET", "up", "1"]), "+OK");
        let address = processes.cluster.members[follower].resp().expect("it has one");
        let stream = TcpStream::connect(address).expect("it runs");
        let failure = |step| Some((step, take(&stream, &encoded(step, 10)).err()?));
        assert_eq!(Vec::from_iter(STEPS.lines().filter_map(failure)), [], "{protocol}");
    }
}
