//! Tests the answers of multi-key commands, `DBSIZE` and `/readyz`, and the limit on an answer's
//! size.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use crate::processes::cluster::{LIMIT, Processes, encode};

fn started(protocol: &str, name: &str, policies: &str) -> Processes {
    let processes = Processes::started(protocol, name, policies);
    assert_eq!(processes.ask_again(0, &["SET", "up", "1"]), "+OK");
    processes
}

/// The two values that `MGET a b` returns, if it returns any.
fn both(processes: &Processes, replica: usize) -> Option<[String; 2]> {
    let mut stream = TcpStream::connect(processes.cluster.members[replica].resp()?).ok()?;
    stream.set_read_timeout(Some(LIMIT)).ok()?;
    stream.write_all((encode(&["MGET", "a", "b"]) + &encode(&["QUIT"])).as_bytes()).ok()?;
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let values = lines.filter(|line| line == "$-1" || line.starts_with('v'));
    values.collect::<Vec<_>>().try_into().ok()
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn commands_on_several_keys_are_atomic_with_a_common_log() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let processes = &started(protocol, "several-keys", "");
        std::thread::scope(|scope| {
            let writers = [0, 1].map(|replica| {
                scope.spawn(move || {
                    for round in 0..100 {
                        let value = format!("v{replica}-{round}");
                        let written = ["MSET", "a", &value, "b", &value];
                        assert_eq!(processes.ask_again(replica, &written), "+OK");
                        let deleted = processes.ask_again(replica, &["DEL", "a", "b", "a"]);
                        assert!(deleted == ":0" || deleted == ":2", "{protocol}: {deleted}");
                    }
                })
            });
            let mut reads = 0;
            while reads == 0 || !writers.iter().all(|writer| writer.is_finished()) {
                let Some([a, b]) = both(processes, 2) else { continue };
                assert_eq!(a, b, "{protocol}");
                reads += 1;
            }
        });
        assert_eq!(processes.ask_again(1, &["SET", "a", "1", "EX", "1000"]), "+OK");
        assert_eq!(processes.ask_again(1, &["MSET", "a", "2", "b", "2"]), "+OK");
        assert_eq!(processes.ask_again(1, &["TTL", "a"]), ":-1", "{protocol}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn values_beyond_a_transaction_are_read_key_by_key_up_to_the_limit_of_an_answer() {
    // An unoptimised node on a busy machine takes seconds for such values, and a repeated `DEL`
    // would count fewer keys.
    let timers = "[clients]\ndeadline = \"60s\"\n[timers]\nsuspect = \"5s\"";
    let processes = started("single-leader", "long-answer", timers);
    let leader = processes.elected(&[0, 1, 2]);
    let long = "v".repeat(600_000);
    for replica in [leader, (leader + 1) % 3] {
        for key in ["a", "b", "c"] {
            assert_eq!(processes.ask_again(replica, &["SET", key, &long]), "+OK");
        }
        assert_eq!(processes.ask_again(replica, &["MGET", "a", "b", "c"]), "*3");
        let often = [&["MGET"][..], &["a"; 700]].concat();
        let answer = processes.ask_again(replica, &often);
        assert!(answer.starts_with("-ERR an answer has at most"), "{answer}");
        assert_eq!(processes.ask_again(replica, &["DEL", "a", "b", "c"]), ":3");
    }
}

#[test]
fn a_watched_key_that_is_absent_is_not_changed_by_the_deletion_of_another() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let processes = started(protocol, "watch-absent", "");
        let commits = |meanwhile: &[&[&str]]| {
            let address = processes.cluster.members[0].resp().expect("it has one");
            let mut stream = TcpStream::connect(address).expect("it runs");
            stream.set_read_timeout(Some(LIMIT)).expect("it is no zero");
            let mut lines = BufReader::new(stream.try_clone().expect("it is open")).lines();
            let mut ask = |words: &[&str]| {
                stream.write_all(encode(words).as_bytes()).expect("it is open");
                lines.next().expect("it answers").expect("it is text")
            };
            assert_eq!(ask(&["WATCH", "absent"]), "+OK");
            meanwhile.iter().for_each(|words| drop(processes.ask_again(0, words)));
            assert_eq!([ask(&["MULTI"]), ask(&["SET", "y", "1"])], ["+OK", "+QUEUED"]);
            ask(&["EXEC"]) == "*1"
        };
        assert!(commits(&[&["DEL", "up"]]), "{protocol}");
        assert!(!commits(&[&["SET", "absent", "1"], &["DEL", "absent"]]), "{protocol}");
    }
}

#[test]
fn a_restarted_node_counts_no_keys_before_it_has_applied_its_log() {
    let mut processes = started("single-leader", "counted", "");
    processes.wait("it has the key", |of| of.ask(1, &["DBSIZE"]).is_ok_and(|size| size == ":1"));
    (0..3).for_each(|replica| processes.kill(replica));
    processes.start(1);
    processes.wait("it runs", |of| of.ask(1, &["PING"]).is_ok());
    for command in [&["DBSIZE"][..], &["SCAN", "0"]] {
        let answer = processes.ask(1, command).expect("it runs");
        assert!(answer.starts_with("-NOLEADER"), "{answer}");
    }
    processes.start(0);
    assert_eq!(processes.ask_again(1, &["DBSIZE"]), ":1");
}

#[test]
fn a_follower_that_is_left_alone_is_not_ready() {
    for policies in ["", "election = \"majority\""] {
        let mut processes = started("single-leader", "alone", policies);
        let follower = (processes.elected(&[0, 1, 2]) + 1) % 3;
        processes.wait("it is ready", |of| of.readiness(follower).0.contains("200"));
        (0..3).filter(|id| *id != follower).for_each(|id| processes.kill(id));
        processes.wait("it is not ready", |of| {
            let (status, reason) = of.readiness(follower);
            status.contains("503") && reason.contains("no leader")
        });
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn long_writes_through_a_follower_go_on_after_its_restart() {
    let mut processes = started("single-leader", "long-again", "");
    let follower = (processes.elected(&[0, 1, 2]) + 1) % 3;
    for letter in ["a", "b", "c"] {
        let value = letter.repeat(200_000);
        assert_eq!(processes.ask_again(follower, &["SET", letter, &value]), "+OK");
        assert!(processes.ask_again(follower, &["GET", letter]) == value, "{letter} differs");
        processes.kill(follower);
        processes.start(follower);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_full_store_takes_writes_again_once_it_is_cleared() {
    let processes = started("single-leader", "full", "[limits]\nstore = 2000000");
    let value = "v".repeat(20_000);
    let is_refused = |key: &str| processes.ask_again(0, &["SET", key, &value]).starts_with("-OOM");
    assert!((0..1_000).any(|key| is_refused(&key.to_string())), "it never fills");
    // Until a snapshot has counted the values, the limit may have been reached by the log.
    let size = || processes.counted(0, "holdfast_store_bytes ");
    (0..100).for_each(|key| _ = is_refused(&format!("more-{key}")));
    assert!(size() >= 1_900_000, "{}", size());
    assert_eq!(processes.ask_again(0, &["FLUSHALL"]), "+OK");
    processes.wait("there is room", |_| !is_refused("again"));
}
