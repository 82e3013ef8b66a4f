//! Tests of distributed locks: updates need all replicas, reads need one, and no update is lost.

use std::sync::atomic::{AtomicUsize, Ordering};

use crate::processes::cluster::Processes;

/// Whether no replica has unfinished updates.
fn is_settled(of: &Processes) -> bool {
    let is_idle = |state: serde_json::Value| {
        let counts = ["pending", "locked", "waiting", "waiting_for_lock", "prepared", "decided"];
        counts.iter().all(|what| state[*what] == 0)
    };
    (0..3).all(|id| of.state(id).is_some_and(is_idle))
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn updates_need_all_replicas_and_reads_need_one() {
    let mut processes = Processes::of("multi-leader/locking", "locks", 3, "");
    processes.start_all();
    processes.wait("all run", |of| (0..3).all(|id| of.ask(id, &["PING"]).is_ok()));
    let answered =
        |of: &Processes, id: usize, words: &[&str]| of.ask(id, words).expect("it answers");
    let open = AtomicUsize::new(0);
    std::thread::scope(|scope| {
        for replica in 0..3 {
            let (processes, open) = (&processes, &open);
            scope.spawn(move || {
                let mut done = 0;
                while done < 5 {
                    let heard = answered(processes, replica, &["INCR", "n"]);
                    // Locking on a busy machine may exceed a client's deadline.
                    match heard.split(' ').next() {
                        Some("-LOCKED") => {}
                        Some("-INDETERMINATE") => drop(open.fetch_add(1, Ordering::Relaxed)),
                        _ => {
                            assert!(heard.starts_with(':'), "{heard}");
                            done += 1;
                        }
                    }
                }
            });
        }
    });
    processes.wait("nothing is under way", is_settled);
    let count = processes.ask_again(0, &["GET", "n"]);
    let number: usize = count.parse().expect("it is a number");
    assert!((15..=15 + open.into_inner()).contains(&number), "{number}");
    for replica in 1..3 {
        assert_eq!(processes.ask_again(replica, &["GET", "n"]), count);
    }
    processes.kill(2);
    assert_eq!(processes.ask_again(0, &["GET", "n"]), count);
    let refused = answered(&processes, 0, &["INCR", "n"]);
    assert!(refused.starts_with("-INDETERMINATE"), "{refused}");
    let pending = |of: &Processes| of.state(0).and_then(|state| state["pending"].as_u64());
    processes.wait("it waits for replica 2", |of| pending(of) == Some(1));
    processes.start(2);
    processes.wait("nothing waits any more", is_settled);
    // The earlier update took effect once all replicas were back, or its coordinator was suspected.
    let heard = answered(&processes, 1, &["INCR", "n"]);
    assert!([1, 2].map(|more| format!(":{}", number + more)).contains(&heard), "{heard}");
    for replica in [0, 2] {
        assert_eq!(processes.ask_again(replica, &["GET", "n"]), heard[1..]);
    }
    for id in 0..3 {
        assert!(processes.stop(id), "replica {id} ends with success");
    }
    processes.assert_one_run();
}
