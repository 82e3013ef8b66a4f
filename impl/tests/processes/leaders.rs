//! Tests of policies that keep a leader, replace it at once, or let new members learn first.

use std::time::Duration;

use crate::processes::backup::restored;
use crate::processes::cluster::Processes;
use crate::processes::relay::{Relay, Trouble};

fn write(processes: &Processes, replica: usize, value: &str) {
    assert_eq!(processes.ask_again(replica, &["SET", "key", value]), "+OK");
}

/// With plain majority elections, the replica returns with a newer epoch, and deposes the leader.
#[test]
fn with_a_pre_vote_a_replica_that_was_cut_off_deposes_no_leader() {
    let mut processes = Processes::new("pre-vote", 3, "");
    let relay = Relay::start(&processes.peers(), Trouble::NONE, 1);
    processes.reach_through(&relay.addresses);
    processes.set_timer(2, "suspect", "200ms");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let epoch = |of: &Processes, id: usize| of.state(id).map(|state| state["epoch"].clone());
    let before = epoch(&processes, leader);
    relay.isolate(2);
    // Wait for several election timeouts.
    std::thread::sleep(Duration::from_secs(2));
    write(&processes, leader, "1");
    relay.heal();
    processes.wait("it follows", |of| of.leader(&[0, 1, 2]) == Some(leader));
    write(&processes, leader, "2");
    assert_eq!(epoch(&processes, leader), before);
}

#[test]
fn a_leader_that_is_heard_and_hears_nothing_is_replaced() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let mut processes = Processes::of(protocol, "deaf", 3, "");
        let relay = Relay::start(&processes.peers(), Trouble::NONE, 1);
        processes.reach_through(&relay.addresses);
        processes.start_all();
        let leader = processes.elected(&[0, 1, 2]);
        relay.deafen(leader);
        let next = processes.elected(&[(leader + 1) % 3, (leader + 2) % 3]);
        write(&processes, next, "1");
    }
}

#[test]
fn a_leader_that_cannot_acknowledge_is_not_ready() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let mut processes = Processes::of(protocol, "unheard", 3, "[timers]\nsuspect = \"3600s\"");
        processes.start_all();
        let leader = processes.elected(&[0, 1, 2]);
        let others = [(leader + 1) % 3, (leader + 2) % 3];
        let is_ready = |of: &Processes| of.readiness(leader).0.contains(" 200 ");
        processes.kill(others[0]);
        write(&processes, leader, "1");
        processes.wait("a majority is there", is_ready);
        processes.kill(others[1]);
        processes.wait("it says why", |of| {
            let (status, body) = of.readiness(leader);
            status.contains(" 503 ") && body.contains("too few others answer")
        });
        processes.start(others[0]);
        processes.wait("a majority is there again", is_ready);
    }
}

#[test]
fn a_leader_that_is_told_to_stop_is_replaced_without_an_election_timeout() {
    let policies = "leaving = \"hands-over\"\n[timers]\nsuspect = \"3600s\"";
    let mut processes = Processes::new("hand-over", 3, policies);
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    // Replicas drop each other's messages until their handshake has ended, and only the election
    // timeout would repeat a lost request for a vote. So all three first work together for longer
    // than the longest pause of a handshake, as measured by the leader's own timers.
    let fired = |of: &Processes| of.counted(leader, "holdfast_timers_total ");
    let applied = |of: &Processes, id| of.state(id).map(|state| state["applied"].clone());
    let replicate = |of: &Processes| {
        write(of, leader, "1");
        of.wait("all have it", |of| (0..3).all(|id| applied(of, id) == applied(of, leader)));
    };
    replicate(&processes);
    let before = fired(&processes);
    processes.wait("the handshakes end", |of| {
        replicate(of);
        fired(of) > before + 90
    });
    assert!(processes.stop(leader));
    let others: Vec<_> = (0..3).filter(|id| *id != leader).collect();
    let next = processes.elected(&others);
    assert_eq!(processes.ask_again(next, &["GET", "key"]), "1");
    write(&processes, next, "2");
    others.iter().for_each(|id| assert!(processes.stop(*id)));
    processes.assert_one_run();
}

#[test]
fn a_new_member_holds_the_log_before_it_decides() {
    let policies = "joining = \"as-learner\"\nmembers = [0, 1, 2]";
    let mut processes = Processes::new("learner", 4, policies);
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    write(&processes, leader, "1");
    let lost = (leader + 1) % 3;
    processes.kill(lost);
    let replace = ["replace", &lost.to_string(), "3"];
    processes.wait("it is replaced", |of| of.kv(&replace).0 == Some(0));
    processes.kill(leader);
    let next = processes.elected(&[3, 3 - leader - lost]);
    assert_eq!(processes.ask_again(next, &["GET", "key"]), "1");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_witness_acknowledges_and_elects_no_replica_that_is_behind() {
    let mut processes = Processes::new("witness", 3, "witnesses = [2]");
    processes.start_all();
    let leader = processes.elected(&[0, 1]);
    let other = 1 - leader;
    write(&processes, leader, "1");
    processes.kill(other);
    write(&processes, leader, "2");
    processes.kill(2);
    processes.start(2);
    processes.kill(leader);
    processes.start(other);
    // Wait for several election timeouts.
    std::thread::sleep(Duration::from_secs(5));
    assert_eq!(processes.leader(&[other]), None, "only the dead leader has the second write");
    processes.start(leader);
    let next = processes.elected(&[0, 1]);
    assert_eq!(processes.ask_again(next, &["GET", "key"]), "2");
    processes.assert_one_run();

    processes.kill(2);
    let mut new = Processes::new("after-a-witness", 3, "");
    new.edit("name = \"test\"", "name = \"new\"");
    let refused = restored(&new, 0, &processes.data(2)).expect_err("a witness is no backup");
    assert!(refused.contains("it holds no data"), "{refused}");
}
