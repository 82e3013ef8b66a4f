//! Tests of backups of running nodes, as `spec-docs/nodes/runbook.md` describes them.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant, SystemTime};

use crate::processes::cluster::{Processes, node};
use crate::processes::expiry::ttl;

/// Copies the folder of a replica. Returns the copy, and what the command says about it.
pub(super) fn copied(processes: &Processes, replica: usize) -> (PathBuf, String) {
    let copy = processes.folder.join(format!("copy-{replica}"));
    let made = node().arg("backup").arg(processes.data(replica)).arg(&copy).output();
    let made = made.expect("the binary was built");
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    (copy, String::from_utf8_lossy(&made.stdout).into_owned())
}

/// Restores a replica's data folder from a backup. Returns the error message on failure.
pub(super) fn restored(processes: &Processes, replica: usize, from: &Path) -> Result<(), String> {
    let mut restore = node();
    restore.args(["restore", "--replica", &replica.to_string(), "--cluster"]);
    restore.arg(processes.file()).arg("--from").arg(from).arg(processes.data(replica));
    let made = restore.output().expect("the binary was built");
    let said = String::from_utf8_lossy(&made.stderr).into_owned();
    if made.status.success() { Ok(()) } else { Err(said) }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn copies_made_while_all_nodes_are_paused_fit_together() {
    for (protocol, policies) in [
        ("single-leader", "rejoin = \"trusted\""),
        ("multi-leader/certification", "[policies.log]\nrejoin = \"trusted\""),
        ("leaderless", ""),
        ("multi-leader/home-region", "read = \"home\""),
    ] {
        let mut processes = Processes::of(protocol, "backup", 3, policies);
        processes.is_traced = false;
        processes.start_all();
        assert_eq!(processes.ask_again(0, &["SET", "x", "old"]), "+OK");
        (0..3).for_each(|replica| processes.signal(replica, "STOP"));
        let copies = [0, 1, 2].map(|replica| copied(&processes, replica).0);
        (0..3).for_each(|replica| processes.signal(replica, "CONT"));
        assert_eq!(processes.ask_again(1, &["SET", "x", "new"]), "+OK");
        for (replica, copy) in copies.iter().enumerate() {
            assert!(processes.stop(replica), "replica {replica}");
            std::fs::remove_dir_all(processes.data(replica)).expect("it is ours");
            std::fs::rename(copy, processes.data(replica)).expect("it is ours");
        }
        processes.start_all();
        for replica in 0..3 {
            processes.wait("the old value", |of| {
                let answer = of.ask(replica, &["GET", "x"]).unwrap_or_default();
                assert_ne!(answer, "new", "{protocol}");
                answer == "old"
            });
        }
        assert_eq!(processes.ask_again(2, &["SET", "x", "newest"]), "+OK");
    }
}

/// Clients write all the time, and the log is compacted often.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_new_cluster_begins_with_the_copy_of_a_leader_that_runs() {
    const KEYS: usize = 40;
    let often = "compact-after = 20\ncompact-keeping = 10";
    for (protocol, policies) in [
        ("single-leader", often.to_owned()),
        ("multi-leader/certification", format!("[policies.log]\n{often}")),
    ] {
        let policies = format!("{policies}\n[limits]\nlog = 65_536\n[timers]\nsuspect = \"5s\"");
        let mut old = Processes::of(protocol, "copied", 3, &policies);
        old.is_traced = false;
        old.start_all();
        let leader = old.elected(&[0, 1, 2]);
        let written = |index: usize| format!("{index}{}", "-".repeat(2_000));
        let write = |index: usize| {
            let answer = old.ask_again(leader, &["SET", &format!("k{index}"), &written(index)]);
            assert_eq!(answer, "+OK");
        };
        (0..KEYS).for_each(write);
        let is_over = AtomicBool::new(false);
        let (copy, said) = std::thread::scope(|scope| {
            scope.spawn(|| {
                let more = (KEYS..).take_while(|_| !is_over.load(Ordering::Acquire));
                more.for_each(write);
            });
            let copied = copied(&old, leader);
            is_over.store(true, Ordering::Release);
            copied
        });
        assert!(said.starts_with(&format!("replica {leader}, up to log position ")), "{said}");

        let mut new = Processes::of(protocol, "begun", 3, &policies);
        let refused = restored(&new, 0, &copy).expect_err("both clusters have the same name");
        assert!(refused.contains("change its `name`"), "{refused}");
        new.edit("name = \"test\"", "name = \"begun\"");
        for replica in 0..3 {
            assert_eq!(restored(&new, replica, &copy), Ok(()));
        }
        new.start_all();
        new.elected(&[0, 1, 2]);
        for index in 0..KEYS {
            assert_eq!(new.ask_again(index % 3, &["GET", &format!("k{index}")]), written(index));
        }
        for replica in 0..3 {
            assert_eq!(new.ask_again(replica, &["SET", "k0", "new"]), "+OK");
        }
    }
}

/// The outage puts the cluster time behind the time of day.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn ttls_keep_running_in_a_backup() {
    let mut old = Processes::new("timed-backup", 1, "");
    old.start_all();
    assert_eq!(old.ask_again(0, &["SET", "session", "1", "EX", "1000"]), "+OK");
    assert!(old.stop(0));
    std::thread::sleep(Duration::from_secs(4));
    old.start(0);
    let since = Instant::now();
    assert_eq!(old.ask_again(0, &["SET", "session", "1", "EX", "1000"]), "+OK");
    assert_eq!(old.ask_again(0, &["SET", "token", "1", "EX", "3"]), "+OK");
    assert!(old.stop(0));
    std::thread::sleep(Duration::from_secs(6));
    // A node without a majority also writes its log long after the last timestamp.
    for file in std::fs::read_dir(old.data(0)).expect("it exists").flatten() {
        std::fs::File::open(file.path())
            .and_then(|it| it.set_modified(SystemTime::now()))
            .expect("it is ours");
    }
    let (copy, _) = copied(&old, 0);

    let mut new = Processes::new("timed-restore", 1, "");
    new.edit("name = \"test\"", "name = \"begun\"");
    let modified = || {
        let logs = std::fs::read_dir(&copy)
            .expect("it exists")
            .flatten()
            .filter(|it| it.file_name().to_string_lossy().starts_with("log-"));
        logs.flat_map(|it| it.metadata()?.modified()).max().expect("it has a log")
    };
    let before = modified();
    assert_eq!(restored(&new, 0, &copy), Ok(()));
    assert_eq!(modified(), before, "the TTLs in a backup of release 0.3.0 count from this time");
    new.start_all();
    assert_eq!(new.ask_again(0, &["TTL", "token"]), ":-2");
    let left = ttl(&new, 0, "session");
    assert!((999 - since.elapsed().as_secs() as i64..=997).contains(&left), "{left}");
}
