//! Transactions on several keys: `MULTI`, `WATCH` and `EXEC`, concurrent updates, and crashes of
//! nodes.

use std::sync::atomic::{AtomicI64, Ordering};

use crate::processes::cluster::Processes;
use crate::processes::leaderless::Connection;

const PROTOCOL: &str = "multi-leader/certification";

/// Every read sees all transactions that were acknowledged before it.
const BARRIER: &str = "certificate = \"reads-and-writes\"\nsnapshot = \"barrier\"";

/// A long election timeout: the leader stays although the machine is busy.
const STEADY: &str = "\n[timers]\nsuspect = \"3s\"";

fn started(name: &str, policies: &str) -> Processes {
    started_as(PROTOCOL, name, &[policies, STEADY].concat())
}

fn started_as(protocol: &str, name: &str, policies: &str) -> Processes {
    let mut processes = Processes::of(protocol, name, 3, policies);
    processes.start_all();
    processes.wait("all run", |of| (0..3).all(|id| of.ask(id, &["PING"]).is_ok()));
    processes
}

fn said(connection: &mut Connection, commands: &[(&str, &str)]) {
    for (command, expected) in commands {
        assert_eq!(connection.ask(command, 1), [*expected], "{command}");
    }
}

#[test]
fn commands_between_multi_and_exec_are_atomic() {
    let processes = started("multi", BARRIER);
    let (mut one, mut other) = (Connection::to(&processes, 0), Connection::to(&processes, 1));
    said(&mut one, &[("MULTI", "+OK"), ("SET x 1", "+QUEUED"), ("INCR n", "+QUEUED")]);
    said(&mut one, &[("APPEND x 0", "+QUEUED"), ("GET x", "+QUEUED"), ("PING", "+QUEUED")]);
    said(&mut other, &[("GET x", "$-1")]);
    let expected = ["*5", "+OK", ":1", ":2", "$2", "10", "+PONG"];
    assert_eq!(one.ask("EXEC", 7), expected);
    assert_eq!(other.ask("GET x", 2), ["$2", "10"]);
    said(&mut one, &[("SET t text", "+OK"), ("MULTI", "+OK")]);
    said(&mut one, &[("INCR t", "+QUEUED"), ("INCR n", "+QUEUED")]);
    let heard = one.ask("EXEC", 3);
    assert_eq!(heard, ["*2", "-ERR value is not an integer or out of range", ":2"], "as in Redis");
    said(&mut one, &[("MULTI", "+OK"), ("SET x 9", "+QUEUED"), ("DISCARD", "+OK")]);
    assert_eq!(one.ask("GET x", 2), ["$2", "10"]);
    said(&mut one, &[("MULTI", "+OK"), ("SET x 9", "+QUEUED")]);
    assert!(one.ask("BOGUS", 1)[0].starts_with("-ERR unknown command"));
    assert!(one.ask("EXEC", 1)[0].starts_with("-EXECABORT"));
    said(&mut one, &[("MULTI", "+OK"), ("MULTI", "-ERR MULTI calls can not be nested")]);
    said(&mut one, &[("FLUSHDB", "-ERR Command not allowed inside a transaction")]);
    assert!(one.ask("EXEC", 1)[0].starts_with("-EXECABORT"));
    assert_eq!(other.ask("GET x", 2), ["$2", "10"], "nothing of it was done");
    said(&mut one, &[("EXEC", "-ERR EXEC without MULTI")]);
    said(&mut one, &[("DISCARD", "-ERR DISCARD without MULTI")]);
    said(&mut one, &[("MULTI", "+OK"), ("EXEC", "*0")]);
}

#[test]
fn exec_does_nothing_after_a_watched_key_has_changed() {
    let processes = started("watch", BARRIER);
    let (mut one, mut other) = (Connection::to(&processes, 0), Connection::to(&processes, 2));
    let transaction = [("MULTI", "+OK"), ("SET y 1", "+QUEUED")];
    said(&mut one, &[("SET x 1", "+OK"), ("WATCH x", "+OK")]);
    said(&mut other, &[("SET x 2", "+OK"), ("SET x 1", "+OK")]);
    said(&mut one, &transaction);
    said(&mut one, &[("WATCH z", "-ERR WATCH inside MULTI is not allowed")]);
    // The key has its old value again, but it was written.
    said(&mut one, &[("EXEC", "*-1"), ("GET y", "$-1")]);
    said(&mut one, &transaction);
    assert_eq!(one.ask("EXEC", 2), ["*1", "+OK"], "nothing is watched any more");
    said(&mut one, &[("WATCH x z", "+OK")]);
    said(&mut other, &[("SET y 3", "+OK")]);
    said(&mut one, &transaction);
    assert_eq!(one.ask("EXEC", 2), ["*1", "+OK"], "that key was not watched");
    said(&mut one, &[("WATCH z", "+OK")]);
    said(&mut other, &[("SET z 1", "+OK")]);
    said(&mut one, &[("UNWATCH", "+OK")]);
    said(&mut one, &transaction);
    assert_eq!(one.ask("EXEC", 2), ["*1", "+OK"]);
    said(&mut one, &[("WATCH z", "+OK")]);
    said(&mut other, &[("DEL z", ":1")]);
    said(&mut one, &[("MULTI", "+OK"), ("GET y", "+QUEUED"), ("EXEC", "*-1")]);
}

#[test]
fn single_leader_replication_supports_transactions() {
    let processes = started_as("single-leader", "one-leader", STEADY);
    let (mut one, mut other) = (Connection::to(&processes, 1), Connection::to(&processes, 0));
    said(&mut one, &[("SET x 1", "+OK"), ("WATCH x", "+OK"), ("MULTI", "+OK")]);
    said(&mut one, &[("INCR x", "+QUEUED"), ("SET y 1", "+QUEUED")]);
    assert_eq!(one.ask("EXEC", 3), ["*2", ":2", "+OK"]);
    said(&mut one, &[("WATCH x", "+OK")]);
    said(&mut other, &[("SET x 5", "+OK")]);
    said(&mut one, &[("MULTI", "+OK"), ("SET y 2", "+QUEUED"), ("EXEC", "*-1")]);
    assert_eq!(other.ask("GET y", 2), ["$1", "1"]);
}

#[test]
fn concurrent_increments_at_three_nodes_are_all_counted() {
    const EACH: i64 = 30;
    let processes = started("meeting", "");
    // Increments that timed out on a busy machine: each may count or not.
    let open = AtomicI64::new(0);
    std::thread::scope(|scope| {
        for replica in 0..3 {
            let (processes, open) = (&processes, &open);
            scope.spawn(move || {
                let mut done = 0;
                while done < EACH {
                    // After a timeout, a node that is not ready closes its connections.
                    let mut connection = Connection::to(processes, replica);
                    said(&mut connection, &[("MULTI", "+OK"), ("INCR a", "+QUEUED")]);
                    said(&mut connection, &[("DECR b", "+QUEUED")]);
                    let heard = connection.ask("EXEC", 1).remove(0);
                    if heard.starts_with('*') {
                        connection.ask("PING", 3);
                        done += 1;
                    } else if heard.starts_with("-INDETERMINATE") {
                        open.fetch_add(1, Ordering::Relaxed);
                    } else {
                        assert!(heard.starts_with("-TRYAGAIN"), "{heard}");
                    }
                    Connection::to(processes, replica).ask("INCR single", 1);
                }
            });
        }
    });
    let expected = 3 * EACH..=3 * EACH + open.into_inner();
    let number = |of: &Processes, replica: usize, key: &str| -> Option<i64> {
        of.ask(replica, &["GET", key]).ok()?.parse().ok()
    };
    for replica in 0..3 {
        processes.wait("it has all, both or none", |of| {
            let found = number(of, replica, "a").filter(|found| expected.contains(found));
            found.is_some_and(|found| number(of, replica, "b") == Some(-found))
        });
    }
}

#[test]
fn transactions_commit_after_the_leader_has_failed_for_good() {
    let policies = "[policies.log]\ncompact-after = 10\ncompact-keeping = 0";
    let mut processes = started_as(PROTOCOL, "going-on", policies);
    let set = |of: &Processes, id: usize, value: &str| {
        let heard = of.ask(id, &["SET", "x", value]);
        heard.is_ok_and(|said| said == "+OK")
    };
    processes.kill(2);
    for value in 0..30 {
        processes.wait("it is committed", |of| set(of, 1, &value.to_string()));
    }
    processes.start(2);
    processes.wait("the restarted replica has it", |of| {
        of.ask(2, &["GET", "x"]).is_ok_and(|found| found == "29")
    });
    processes.kill(0);
    for value in 30..40 {
        processes.wait("it is committed", |of| set(of, 1 + value % 2, &value.to_string()));
    }
    for id in 1..3 {
        processes.wait("the others have it", |of| {
            of.ask(id, &["GET", "x"]).is_ok_and(|found| found == "39")
        });
        let leader = processes.state(id).and_then(|state| state["leader"].as_u64());
        assert!(matches!(leader, Some(1 | 2)), "{leader:?}");
    }
    for id in 1..3 {
        assert!(processes.stop(id), "replica {id} ends with success");
    }
    processes.assert_one_run();
}
