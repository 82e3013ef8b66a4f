//! Tests of clients' requests to real processes: over IPv6, with appointed leaders, during a stop,
//! and after clearing the store.

use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv6Addr, TcpStream};
use std::time::{Duration, Instant};

use crate::processes::cluster::{LIMIT, Processes, encode, get};

fn answered(processes: &Processes, replica: usize, words: &[&str], expected: &str) {
    let answer = processes.ask_again(replica, words);
    assert_eq!(answer, expected, "{words:?} at replica {replica}");
}

#[test]
fn a_cluster_on_ipv6_serves() {
    let mut processes = Processes::at(Ipv6Addr::LOCALHOST.into(), "ipv6", 3, "");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    // The follower forwards the write to the leader by the native protocol.
    answered(&processes, others[0], &["SET", "x", "1"], "+OK");
    processes.kill(leader);
    processes.elected(&others);
    answered(&processes, others[1], &["GET", "x"], "1");
}

#[test]
fn an_appointed_leader_that_is_killed_is_replaced_by_the_controller() {
    let policies = "election = \"appointed\"\nack = \"in-sync=2\"\neviction = \"registered\"\n\
                    [timers]\nappoint = \"3s\"\nevict = \"3s\"";
    let mut processes = Processes::new("appointed", 4, policies);
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    processes.wait("the controller", |of| {
        of.state(3).is_some_and(|controller| controller["role"] == "controller")
    });
    answered(&processes, others[0], &["SET", "x", "1"], "+OK");
    processes.kill(leader);
    processes.elected(&others);
    let mut count = String::new();
    processes.wait("others are taken", |of| {
        count = of.ask(others[0], &["INCR", "x"]).unwrap_or_default();
        count.starts_with(':')
    });
    // An increment that timed out may have counted, too.
    assert_ne!(count, ":1", "the write is there");
    processes.start(leader);
    processes.elected(&[0, 1, 2]);
    answered(&processes, leader, &["GET", "x"], &count[1..]);
    for replica in 0..4 {
        assert!(processes.stop(replica), "replica {replica} ends with success");
    }
}

#[test]
fn unfinished_requests_are_answered_when_a_node_is_terminated() {
    const COMMANDS: usize = 50;
    /// How long a stopping node waits for unfinished requests.
    const DRAINED_WITHIN: Duration = Duration::from_secs(2);
    // A long election timeout, so that the leader stays while the others are stopped.
    let mut processes = Processes::new("drains", 3, "[timers]\nsuspect = \"3s\"");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    // Without followers no update is acknowledged.
    others.iter().for_each(|id| processes.signal(*id, "STOP"));
    let address = processes.cluster.members[leader].resp().expect("it has one");
    let mut stream = TcpStream::connect(address).expect("it listens");
    stream.set_read_timeout(Some(LIMIT)).expect("a timeout");
    for index in 0..COMMANDS {
        let command = encode(&["SET", &format!("k{index}"), "1"]);
        stream.write_all(command.as_bytes()).expect("it reads");
    }
    processes.wait("all are under way", |of| {
        of.state(leader).is_some_and(|state| state["waiting"].as_u64() == Some(COMMANDS as u64))
    });
    let terminated = Instant::now();
    processes.signal(leader, "TERM");
    let admin = processes.cluster.members[leader].admin().expect("it has one");
    processes.wait("it drains", |_| {
        get(admin, "/healthz").map_or(true, |(_, body)| body.contains("stopping"))
    });
    others.iter().for_each(|id| processes.signal(*id, "CONT"));
    let mut answers = BufReader::new(stream).lines().map_while(Result::ok);
    let mut done = Vec::new();
    for index in 0..COMMANDS {
        let answer = answers.next().expect("it is answered");
        if answer == "+OK" {
            done.push(index);
        } else {
            let is_late = terminated.elapsed() >= DRAINED_WITHIN;
            assert!(is_late && answer.starts_with("-INDETERMINATE"), "command {index}: {answer}");
        }
    }
    assert_eq!(answers.next(), None, "then it closes the connection");
    assert!(processes.ended_well(leader));
    processes.elected(&others);
    for index in done {
        answered(&processes, others[0], &["GET", &format!("k{index}")], "1");
    }
}

#[test]
fn a_cleared_store_stays_empty_at_every_node_after_a_restart() {
    let mut processes = Processes::new("cleared", 3, "compact-after = 20");
    processes.start_all();
    processes.elected(&[0, 1, 2]);
    // More entries than compaction keeps.
    for index in 0..60 {
        answered(&processes, 0, &["SET", &format!("k{index}"), "1"], "+OK");
    }
    answered(&processes, 2, &["GETDEL", "k0"], "1");
    answered(&processes, 0, &["DEL", "k0", "k1"], ":1");
    answered(&processes, 1, &["FLUSHALL"], "+OK");
    processes.wait("nothing is left", |of| of.ask(0, &["DBSIZE"]).is_ok_and(|size| size == ":0"));
    answered(&processes, 2, &["SET", "after", "2"], "+OK");
    for replica in 0..3 {
        assert!(processes.stop(replica), "replica {replica} ends with success");
    }
    processes.start_all();
    processes.elected(&[0, 1, 2]);
    for replica in 0..3 {
        answered(&processes, replica, &["GET", "k7"], "$-1");
        answered(&processes, replica, &["GET", "after"], "2");
    }
    answered(&processes, 0, &["EXISTS", "k1", "k59", "after"], ":1");
}
