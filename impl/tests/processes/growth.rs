//! Tests of cluster files that get more replicas. Those that have no data must not outvote those
//! that have it.

use crate::processes::cluster::{Processes, node};

/// One replica that holds a write, and a file with three.
fn grown(protocol: &str, name: &str) -> Processes {
    let mut processes = Processes::of(protocol, name, 3, "");
    let whole = std::fs::read_to_string(processes.file()).expect("it was written");
    let (alone, _) = whole.split_once("[[replicas]]\nid = 1\n").expect("there are others");
    std::fs::write(processes.file(), alone).expect("the folder is ours");
    processes.start(0);
    processes.wait("it runs", |of| of.ask(0, &["PING"]).is_ok());
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    assert!(processes.stop(0));
    std::fs::write(processes.file(), whole).expect("the folder is ours");
    processes
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn new_replicas_of_a_single_leader_join_and_outvote_nobody() {
    let mut processes = grown("single-leader", "grown");
    let log = processes.folder.join("log");
    let mut first = node();
    first.stderr(std::fs::File::create(&log).expect("the folder is ours"));
    processes.start_as(0, first);
    assert_eq!(processes.ask_again(0, &["GET", "x"]), "1");
    let said = std::fs::read_to_string(&log).expect("it was written");
    assert!(said.contains("members = [0]"), "{said}");
    for new in [1, 2] {
        let said = processes.refusal(new, &["--new"]);
        assert!(said.contains("replica 0 runs with other policies"), "{said}");
        assert!(!processes.data(new).exists());
    }

    processes.kill(0);
    processes.edit("[policies]\n", "[policies]\nmembers = [0]\n");
    processes.start_all();
    for new in ["1", "2"] {
        processes.wait("it joins", |of| of.kv(&["join", new]).0 == Some(0));
    }
    let applied = |of: &Processes, id: usize| of.state(id).map(|state| state["applied"].clone());
    processes.wait("all have caught up", |of| (1..3).all(|id| applied(of, id) == applied(of, 0)));
    processes.kill(0);
    processes.elected(&[1, 2]);
    assert_eq!(processes.ask_again(2, &["GET", "x"]), "1");
}

#[test]
fn replicas_that_have_joined_elect_one_of_them_after_a_restart() {
    let mut processes = Processes::new("joined", 3, "members = [0]");
    processes.start_all();
    for new in ["1", "2"] {
        processes.wait("it joins", |of| of.kv(&["join", new]).0 == Some(0));
    }
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    (0..3).for_each(|id| processes.kill(id));
    (1..3).for_each(|id| processes.start(id));
    assert_eq!(processes.ask_again(1, &["GET", "x"]), "1");
    assert_eq!(processes.ask_again(2, &["SET", "x", "2"]), "+OK");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_join_that_does_not_end_names_the_replica_that_it_waits_for() {
    let mut processes = Processes::new("absent", 2, "members = [0]");
    processes.start(0);
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    let (code, said) = processes.kv(&["--deadline", "3000", "join", "1"]);
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("repeated: replica 1 has to run"), "{said}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_live_member_is_not_removed_while_another_one_is_lost() {
    let mut processes = Processes::new("wrong-member", 3, "");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let (live, lost) = ((leader + 1) % 3, (leader + 2) % 3);
    assert_eq!(processes.ask_again(lost, &["SET", "x", "0"]), "+OK");
    processes.wait("a copy", |of| of.state(lost).is_some_and(|state| state["last"] != 0));
    processes.kill(lost);
    processes.wait_until_missed(&[leader, live]);
    // On a busy machine, the deadline may pass during an election.
    processes.wait("the leader says why it refuses", |of| {
        let (code, said) = of.kv(&["--deadline", "3000", "leave", &live.to_string()]);
        assert_eq!(code, Some(1), "{said}");
        said.contains("Remove a lost member first")
    });
    assert_eq!(processes.ask_again(leader, &["SET", "x", "1"]), "+OK");
    processes.wait("the lost one leaves", |of| of.kv(&["leave", &lost.to_string()]).0 == Some(0));
}

#[test]
fn the_others_refuse_a_file_with_more_replicas() {
    for protocol in [
        "leaderless",
        "multi-leader/convergent",
        "multi-leader/certification",
        "multi-leader/home-region",
        "multi-leader/locking",
    ] {
        let processes = grown(protocol, "not-grown");
        let said = processes.refusal(0, &[]);
        let expected = "began with the replicas [0], and the cluster file says [0, 1, 2]";
        assert!(said.contains(expected), "{protocol}: {said}");
    }
}

/// A witness has an up-to-date log position but no data. As leader, it would erase the data of the
/// other replicas.
#[test]
fn a_witness_does_not_become_a_replica_with_data() {
    let mut processes = Processes::new("was-witness", 3, "witnesses = [2]");
    processes.start_all();
    assert_eq!(processes.ask_again(0, &["SET", "x", "1"]), "+OK");
    (0..3).for_each(|replica| assert!(processes.stop(replica)));
    processes.edit("witnesses = [2]", "");
    let said = processes.refusal(2, &[]);
    assert!(said.contains("was a witness and has no data"), "{said}");
    (0..2).for_each(|replica| processes.start(replica));
    assert_eq!(processes.ask_again(1, &["GET", "x"]), "1");
}
