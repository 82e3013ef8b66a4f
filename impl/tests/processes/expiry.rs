//! Keys with deadlines on three nodes whose leader is killed.

use std::time::{Duration, Instant};

use crate::processes::cluster::Processes;
use crate::support::Wire;

/// The time to live of `key` in seconds.
pub(super) fn ttl(processes: &Processes, replica: usize, key: &str) -> i64 {
    let answer = processes.ask_again(replica, &["TTL", key]);
    answer.strip_prefix(':').and_then(|ttl| ttl.parse().ok()).unwrap_or_else(|| panic!("{answer}"))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn deadlines_hold_across_a_failover() {
    holds_across_a_failover("single-leader");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn deadlines_of_certified_transactions_hold_across_a_failover() {
    holds_across_a_failover("multi-leader/certification");
}

fn holds_across_a_failover(protocol: &str) {
    let name = format!("expiry-{}", protocol.len());
    let mut processes = Processes::of(protocol, &name, 3, "");
    processes.start_all();
    let leader = processes.elected(&[0, 1, 2]);
    let other = (leader + 1) % 3;
    let third = (leader + 2) % 3;

    // A lock, a session that is renewed, a rate limit, and a value that no request reads again.
    let locked = Instant::now();
    let lock = |of: &Processes, replica, who, time| {
        // A repeated request finds the lock taken, perhaps by itself.
        of.ask_again(replica, &["SET", "lock", who, "NX", "PX", time]);
        of.ask_again(replica, &["GET", "lock"]) == who
    };
    assert!(lock(&processes, other, "one", "10000"));
    assert!(!lock(&processes, third, "two", "10000"));
    assert_eq!(processes.ask_again(leader, &["SETEX", "session", "8", "me"]), "+OK");
    // Under certification, another replica may not have the key yet.
    processes
        .wait("it is renewed", |of| of.ask_again(other, &["EXPIRE", "session", "1000"]) == ":1");
    assert_eq!(processes.ask_again(other, &["SETEX", "unread", "8", "1"]), "+OK");
    let mut wire = Wire::to(processes.cluster.members[other].resp());
    wire.say("MULTI\r\nINCR limit\r\nEXPIRE limit 1000\r\nEXEC\r\n");
    wire.hear("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:1\r\n");

    processes.kill(leader);
    processes.wait("the lock is free", |of| lock(of, other, "two", "900000"));
    assert!(locked.elapsed() >= Duration::from_secs(10), "{:?}", locked.elapsed());
    assert_eq!(processes.ask_again(third, &["GET", "lock"]), "two");
    assert_eq!(processes.ask_again(third, &["GET", "session"]), "me");
    assert_eq!(processes.ask_again(third, &["GET", "limit"]), "1");
    for key in ["session", "limit"] {
        assert!((700..=1_000).contains(&ttl(&processes, other, key)), "{key}");
    }

    // Also the replica that was down has deleted what has expired.
    processes.start(leader);
    processes.wait("only three keys are left", |of| {
        (0..3).all(|replica| of.ask(replica, &["DBSIZE"]).is_ok_and(|count| count == ":3"))
    });
    assert!((0..3).all(|replica| processes.stop(replica)));
    processes.assert_one_run();
}

#[test]
fn a_write_of_the_native_protocol_has_no_deadline() {
    let mut processes = Processes::new("native-expiry", 1, "");
    processes.start_all();
    processes.elected(&[0]);
    assert_eq!(processes.ask_again(0, &["SETEX", "x", "1000", "1"]), "+OK");
    assert_eq!(processes.kv(&["incr", "x"]), (Some(0), "2\n".to_owned()));
    assert!(ttl(&processes, 0, "x") > 0);
    assert_eq!(processes.kv(&["put", "x", "3"]).0, Some(0));
    assert_eq!(ttl(&processes, 0, "x"), -1);
    assert_eq!(processes.kv(&["get", "x"]), (Some(0), "3\n".to_owned()));
}
