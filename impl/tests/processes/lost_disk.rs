//! Tests of the procedures for a lost disk in `spec-docs/nodes/runbook.md`.

use std::path::Path;
use std::time::Instant;

use holdfast_node::cli::node::designs::{self, Chosen};

use crate::processes::backup::copied;
use crate::processes::cluster::Processes;

const KEYS: usize = 200;

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_replica_with_a_lost_disk_is_replaced_by_a_new_one_that_catches_up() {
    // Frequent compaction, so that the new replica needs a snapshot.
    let policies = "members = [0, 1, 2]\ncompact-after = 20\ncompact-keeping = 5";
    let mut processes = Processes::new("lost-disk", 4, policies);
    (0..3).for_each(|replica| processes.start(replica));
    processes.elected(&[0, 1, 2]);
    (0..KEYS).for_each(|index| write(&processes, 0, index));
    lose(&mut processes);

    processes.start(3);
    processes.elected(&[0, 1]);
    let (code, said) = processes.kv(&["replace", "2", "1"]);
    assert!(code == Some(1) && said.contains("replica 1 is not new"), "{said}");
    processes.wait("it is replaced", |of| of.kv(&["replace", "2", "3"]).0 == Some(0));
    let (code, said) = processes.kv(&["replace", "2", "3"]);
    assert_eq!(code, Some(0), "once more changes nothing: {said}");
    assert!(said.contains("If it was a member before"), "{said}");
    let applied = |of: &Processes, id: usize| of.state(id).map(|state| state["applied"].clone());
    processes.wait("it has caught up", |of| applied(of, 3) == applied(of, 0));

    processes.kill(0);
    processes.elected(&[1, 3]);
    for index in 0..KEYS {
        let answer = processes.ask_again(3, &["GET", &format!("key{index}")]);
        assert_eq!(answer, index.to_string());
    }
}

/// Otherwise the next failure could stop all writes.
#[test]
fn a_new_replica_counts_once_it_has_caught_up_and_a_member_can_leave() {
    let mut processes = Processes::new("members", 4, "members = [0, 1, 2]");
    (0..3).for_each(|replica| processes.start(replica));
    processes.elected(&[0, 1, 2]);
    (0..10).for_each(|index| write(&processes, 0, index));
    let members = |of: &Processes| of.state(0).map(|state| state["members"].to_string());
    let (code, said) = processes.kv(&["join", "3", "--deadline", "1000"]);
    assert_eq!(code, Some(1), "it does not run: {said}");
    assert_eq!(members(&processes).as_deref(), Some("[0,1,2]"));
    processes.start(3);
    processes.wait("it joins", |of| of.kv(&["join", "3"]).0 == Some(0));
    processes.wait("it counts", |of| members(of).as_deref() == Some("[0,1,2,3]"));
    for leaving in ["3", "2"] {
        processes.wait("it leaves", |of| of.kv(&["leave", leaving]).0 == Some(0));
        assert!(processes.stop(leaving.parse().expect("it is a number")));
    }
    processes.wait("two are left", |of| members(of).as_deref() == Some("[0,1]"));
    write(&processes, 0, 10);
}

/// Three replicas that have left come first in the file, and never answer.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_member_is_replaced_after_all_first_members_have_been() {
    let mut processes = Processes::new("retired", 7, "members = [0, 1, 2]");
    processes.is_traced = false;
    processes.start_all();
    for old in 0..4 {
        processes.kill(old);
        let (old, new) = (old.to_string(), (old + 3).to_string());
        processes.wait("it is replaced", |of| of.kv(&["replace", &old, &new]).0 == Some(0));
    }
    write(&processes, 6, 0);
}

/// Such a replica could vote twice, and its peers would rely on acknowledgements of entries that it
/// has lost.
#[test]
fn a_replica_with_a_lost_disk_is_not_new() {
    for protocol in ["single-leader", "leaderless"] {
        let mut processes = Processes::of(protocol, "not-new", 3, "");
        processes.start_all();
        wait_for_all(&processes);
        // Without replica 1, no write is acknowledged before replica 0 has heard of replica 2.
        assert!(processes.stop(1));
        write(&processes, 2, 0);
        lose(&mut processes);
        // Replica 0 still knows replica 2 after a restart.
        assert!(processes.stop(0));
        (0..2).for_each(|replica| processes.start(replica));
        processes.wait("they run", |of| (0..2).all(|id| of.state(id).is_some()));
        let said = processes.refusal(2, &["--new"]);
        assert!(said.contains("replica 2 is not --new"), "{protocol}: {said}");
        assert!(!processes.data(2).exists());
    }
}

#[test]
fn a_replica_whose_first_start_failed_is_new() {
    let mut processes = Processes::new("failed-first", 3, "");
    (0..2).for_each(|replica| processes.start(replica));
    processes.elected(&[0, 1]);
    let admin = processes.cluster.members[2].admin().expect("it has one");
    let taken = std::net::TcpListener::bind(admin).expect("it is free");
    for _ in 0..2 {
        let said = processes.refusal(2, &["--new"]);
        assert!(said.contains("(admin) cannot be bound"), "{said}");
    }
    drop(taken);
    processes.start(2);
    processes.elected(&[0, 1, 2]);
}

/// The transfer takes longer than the election timeout.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_new_follower_does_not_depose_the_leader_during_a_long_snapshot() {
    let policies = "compact-after = 20\ncompact-keeping = 5\n[limits]\ndatagram = 256\n\
                    [timers]\nsuspect = \"30s\"";
    let mut processes = Processes::new("long-store", 3, policies);
    processes.set_timer(2, "suspect", "600ms");
    processes.is_traced = false;
    (0..2).for_each(|replica| processes.start(replica));
    processes.elected(&[0, 1]);
    let value = "v".repeat(30_000);
    for index in 0..250 {
        let answer = processes.ask_again(0, &["SET", &format!("key{index}"), &value]);
        assert_eq!(answer, "+OK");
    }
    let epoch = |of: &Processes| of.state(0).map(|state| state["epoch"].clone());
    let before = epoch(&processes);
    processes.start(2);
    let started = Instant::now();
    processes
        .wait("it has caught up", |of| of.ask(2, &["DBSIZE"]).is_ok_and(|said| said == ":250"));
    println!("a store of 7.5 MB is sent in {:?}", started.elapsed());
    assert_eq!(epoch(&processes), before);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_follower_gets_a_store_beyond_the_longest_message_through_a_pause_and_a_restart() {
    for (protocol, log) in [("single-leader", ""), ("multi-leader/certification", "[policies.log]")]
    {
        let policies =
            "compact-after = 20\ncompact-keeping = 5\n[limits]\nmessage = 2000000\nlog = 1000000";
        let mut processes = Processes::of(protocol, "pieces", 3, &format!("{log}\n{policies}"));
        processes.is_traced = false;
        (0..2).for_each(|replica| processes.start(replica));
        let value = "v".repeat(30_000);
        for index in 0..250 {
            assert_eq!(processes.ask_again(0, &["SET", &format!("key{index}"), &value]), "+OK");
        }
        processes.start(2);
        processes.wait("it follows", |of| of.leader(&[0, 1, 2]).is_some());
        processes.signal(2, "STOP");
        write(&processes, 0, 250);
        processes.signal(2, "CONT");
        let has_all = |of: &Processes| of.ask(2, &["DBSIZE"]).is_ok_and(|said| said == ":251");
        processes.wait("it has caught up", has_all);
        processes.kill(2);
        processes.start(2);
        processes.wait("it has kept all", has_all);
        assert!(processes.ask_again(2, &["GET", "key7"]) == value, "{protocol}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_member_leaves_only_by_force_while_too_few_others_answer() {
    let mut processes = Processes::new("forced", 3, "");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let (down, leaving) = ((leader + 1) % 3, ((leader + 2) % 3).to_string());
    write(&processes, leader, 0);
    processes.kill(down);
    let members =
        |of: &Processes| of.state(leader).and_then(|it| it["members"].as_array().map(Vec::len));
    processes.wait_until_missed(&[leader, (leader + 2) % 3]);
    let (code, said) = processes.kv(&["leave", &leaving, "--deadline", "1000"]);
    assert!(code == Some(1) && said.contains("--force"), "{said}");
    assert_eq!(members(&processes), Some(3));
    let (code, said) = processes.kv(&["leave", &leaving, "--force", "--deadline", "1000"]);
    assert_eq!((code, members(&processes)), (Some(1), Some(2)), "it is not committed: {said}");
    processes.start(down);
    write(&processes, leader, 1);
}

/// Kills replica 2, and removes its disk.
fn lose(processes: &mut Processes) {
    processes.kill(2);
    std::fs::remove_dir_all(processes.data(2)).expect("it is ours");
}

fn wait_for_all(processes: &Processes) {
    let answers = |of: &Processes, id| of.ask(id, &["PING"]).is_ok_and(|said| said == "+PONG");
    processes.wait("all answer", |of| (0..3).all(|id| answers(of, id)));
}

fn write(processes: &Processes, replica: usize, index: usize) {
    let answer = processes.ask_again(replica, &["SET", &format!("key{index}"), &index.to_string()]);
    assert_eq!(answer, "+OK");
}

/// Whether these replicas hold the same data.
fn agree(processes: &Processes, replicas: &[usize]) -> bool {
    let digest = |id: &usize| processes.state(*id).map(|state| state["digest"].clone());
    let first = digest(&replicas[0]);
    first.is_some() && replicas.iter().all(|id| digest(id) == first)
}

/// Replica 0 is the first leader, if there is one.
#[test]
fn every_row_of_the_table_replaces_a_lost_disk_under_its_old_id() {
    for design in designs::all() {
        let Chosen { replicas, protocol, policies, .. } = &design.settings;
        let mut processes = Processes::of(protocol, "every-row", *replicas, policies);
        let (all, name) = (0..usize::from(*replicas), design.name);
        let has_all = |of: &Processes, id| {
            let has =
                |key| of.ask(id, &["GET", &format!("key{key}")]).ok() == Some(format!("{key}"));
            (0..10).all(has)
        };
        let are_ready = |of: &Processes| {
            all.clone().all(|id| of.state(id).is_some() && of.readiness(id).0.contains("200"))
        };
        processes.start_all();
        processes.wait(&format!("{name} is ready"), are_ready);
        (0..10).for_each(|index| write(&processes, 0, index));
        processes.wait(&format!("{name} replicates"), |of| all.clone().all(|id| has_all(of, id)));
        for lost in [2, 0] {
            processes.kill(lost);
            std::fs::remove_dir_all(processes.data(lost)).expect("it is ours");
            processes.restore(lost, &[]);
            processes.start(lost);
            processes.wait(&format!("{name} recovers replica {lost}"), are_ready);
        }
        write(&processes, 0, 10);
        processes.wait(&format!("{name} has all keys"), |of| all.clone().all(|id| has_all(of, id)));
    }
}

/// The backup may be from before the cluster grew, or from before the replica's peers took over.
#[test]
fn a_backup_without_its_peers_serves_only_once_the_operator_trusts_it() {
    for policies in ["members = [0]", "ack = \"async\"\nelection = \"anyone\"\nread = \"follower\""]
    {
        let mut processes = Processes::new("waits", 3, policies);
        processes.is_traced = false;
        processes.start(0);
        write(&processes, 0, 0);
        let (copy, _) = copied(&processes, 0);
        processes.kill(0);
        std::fs::remove_dir_all(processes.data(0)).expect("it is ours");
        std::fs::rename(copy, processes.data(0)).expect("it is ours");
        processes.start(0);
        processes.wait("it runs", |of| of.state(0).is_some());
        for command in [&["GET", "key0"][..], &["SET", "key0", "new"]] {
            let answer = processes.ask(0, command).unwrap_or_else(|_| "-".to_owned());
            assert!(answer.starts_with('-'), "{policies}: {answer}");
        }
        let (_, why) = processes.readiness(0);
        assert!(why.contains("rejoin = ") && why.contains("trusted"), "{policies}: {why}");
        processes.kill(0);
        processes.edit("[policies]", "[policies]\nrejoin = \"trusted\"");
        processes.start(0);
        assert_eq!(processes.ask_again(0, &["GET", "key0"]), "0", "{policies}");
    }
}

#[test]
fn a_lost_follower_can_be_replaced_while_its_lag_stops_writes() {
    let mut processes = Processes::new("lag-limit", 4, "members = [0, 1, 2]\nlag-limit = 5");
    processes.start_all();
    processes.elected(&[0, 1, 2]);
    lose(&mut processes);
    let is_refused = |of: &Processes| of.ask(0, &["SET", "x", "1"]).is_ok_and(|it| it != "+OK");
    processes.wait("writes stop", is_refused);
    processes.wait("it is replaced", |of| of.kv(&["replace", "2", "3"]).0 == Some(0));
    write(&processes, 0, 0);
}

#[test]
fn a_leaderless_replica_with_a_lost_disk_returns_empty_and_catches_up() {
    let mut processes = Processes::of("leaderless", "lost-home", 3, "");
    processes.start_all();
    wait_for_all(&processes);
    (0..KEYS / 2).for_each(|index| write(&processes, index % 3, index));
    lose(&mut processes);
    (KEYS / 2..KEYS).for_each(|index| write(&processes, index % 2, index));
    processes.restore(2, &[]);
    processes.start(2);
    processes.wait("all hold the same", |of| agree(of, &[0, 1, 2]));
    processes.kill(0);
    for index in 0..KEYS {
        let answer = processes.ask_again(2, &["GET", &format!("key{index}")]);
        assert_eq!(answer, index.to_string());
    }
}

#[test]
fn a_convergent_replica_with_a_lost_disk_returns_with_the_data_of_another() {
    let mut processes = Processes::of("multi-leader/convergent", "lost-leader", 3, "");
    processes.start_all();
    wait_for_all(&processes);
    (0..KEYS / 2).for_each(|index| write(&processes, index % 3, index));
    processes.wait("all hold the same", |of| agree(of, &[0, 1, 2]));
    lose(&mut processes);
    assert!(processes.stop(0));
    processes.restore(2, &[Path::new("--from"), &processes.data(0)]);
    processes.start(0);
    processes.start(2);
    wait_for_all(&processes);
    (KEYS / 2..KEYS).for_each(|index| write(&processes, index % 3, index));
    processes.wait("all replicas have all updates", |of| {
        let untold = |id: usize| of.state(id).map(|state| state["untold"].clone());
        agree(of, &[0, 1, 2]) && (0..3).all(|id| untold(id) == Some(0.into()))
    });
    for replica in 0..3 {
        assert_eq!(processes.ask(replica, &["DBSIZE"]).expect("it answers"), format!(":{KEYS}"));
    }
}

#[test]
fn a_token_with_a_lost_write_does_not_replace_a_write_that_reuses_its_id() {
    let mut processes = Processes::of("multi-leader/convergent", "lost-token", 3, "");
    processes.start_all();
    wait_for_all(&processes);
    assert!(processes.stop(0) && processes.stop(1));
    let at_2 =
        |of: &Processes, arguments: &[&str]| of.kv(&[&["--replica", "2"], arguments].concat());
    let token = |of: &Processes| {
        at_2(of, &["get", "--siblings", "x"]).1.lines().last().expect("a token").to_owned()
    };
    assert_eq!(at_2(&processes, &["put", "x", "lost"]).0, Some(0));
    let outdated = token(&processes);
    lose(&mut processes);
    processes.restore(2, &[]);
    (0..3).for_each(|replica| processes.start(replica));
    wait_for_all(&processes);
    assert_eq!(at_2(&processes, &["put", "x", "later"]).0, Some(0));
    assert_eq!(at_2(&processes, &["put", "x", "blind", "--context", &outdated]).0, Some(1));
    assert_eq!(at_2(&processes, &["get", "x"]), (Some(0), "later\n".to_owned()));
    assert_eq!(at_2(&processes, &["put", "x", "new", "--context", &token(&processes)]).0, Some(0));
    assert_eq!(at_2(&processes, &["get", "x"]), (Some(0), "new\n".to_owned()));
}
