//! Tests of disks that have lost synced writes: the end of the log is missing, or the folder is an
//! older copy. Without the safeguard, two such replicas could elect a leader that lacks
//! acknowledged updates.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::config::ProtocolSettings;

use crate::processes::cluster::Processes;
use crate::support::used;

/// Longer than the election timeout.
const TIME_TO_ELECT: Duration = Duration::from_secs(2);

/// Only the leader and another replica have the updates. That replica's disk loses them, the leader
/// fails, and the third replica returns.
fn assert_no_loss_with_a_forgetful_disk(
    mut processes: Processes,
    copy: fn(&Path),
    forget: fn(&Path),
) {
    let leader = processes.elected(&[0, 1, 2]);
    let (forgetful, away) = ((leader + 1) % 3, (leader + 2) % 3);
    write(&processes, leader, 0..20);
    copy(&processes.data(forgetful));
    processes.kill(away);
    write(&processes, leader, 20..40);

    processes.kill(forgetful);
    forget(&processes.data(forgetful));
    processes.start(forgetful);
    let in_recovery = |of: &Processes| of.state(forgetful).map(|state| state["in_doubt"] == true);
    processes.wait("it is in doubt", |of| in_recovery(of) == Some(true));

    processes.kill(leader);
    processes.start(away);
    let since = Instant::now();
    while since.elapsed() < TIME_TO_ELECT {
        assert_eq!(processes.leader(&[forgetful, away]), None, "they lack what was acknowledged");
        std::thread::sleep(Duration::from_millis(50));
    }

    processes.start(leader);
    processes.elected(&[0, 1, 2]);
    processes.wait("it is in doubt no more", |of| in_recovery(of) == Some(false));
    for index in 0..40 {
        let answer = processes.ask_again(away, &["GET", &format!("key{index}")]);
        assert_eq!(answer, index.to_string());
    }
}

fn three(name: &str, policies: &str) -> Processes {
    let mut processes = Processes::new(name, 3, policies);
    processes.start_all();
    processes
}

fn write(processes: &Processes, replica: usize, keys: std::ops::Range<usize>) {
    for index in keys {
        let answer =
            processes.ask_again(replica, &["SET", &format!("key{index}"), &index.to_string()]);
        assert_eq!(answer, "+OK");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn no_acknowledged_update_is_lost_if_one_log_loses_its_end() {
    assert_no_loss_with_a_forgetful_disk(three("short-log", ""), |_| (), cut_log);
}

/// Cuts the last log file in half.
pub(super) fn cut_log(folder: &Path) {
    let files = fs::read_dir(folder).expect("it is ours").map(|file| file.expect("it is ours"));
    let is_log = |file: &fs::DirEntry| file.file_name().to_string_lossy().starts_with("log-");
    let log = files.filter(is_log).map(|file| file.path()).max().expect("there is one");
    let file = File::options().write(true).open(&log).expect("it is ours");
    file.set_len(used(&log) / 2).expect("it is ours");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn no_acknowledged_update_is_lost_if_one_folder_is_an_older_copy() {
    assert_no_loss_with_an_older_copy(three("older-copy", ""));
}

/// The files keep their inodes, so only the peers can detect the rollback.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn no_acknowledged_update_is_lost_if_an_older_copy_is_written_over_the_files() {
    let copy = |folder: &Path| copy_files(folder, &folder.with_extension("copy"));
    let put_back = |folder: &Path| copy_files(&folder.with_extension("copy"), folder);
    assert_no_loss_with_a_forgetful_disk(three("written-over", ""), copy, put_back);
}

/// Copies the folder of a running replica. The node is paused meanwhile, so the copy is like a
/// snapshot of its machine's disk.
fn copy_while_paused(processes: &Processes, replica: usize, copy: &Path) {
    processes.signal(replica, "STOP");
    copy_files(&processes.data(replica), copy);
    processes.signal(replica, "CONT");
}

/// The peers are paused for longer than a booting node waits for them.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_node_that_hears_late_what_its_disk_has_forgotten_starts_again_and_recovers() {
    for protocol in ["multi-leader/convergent", "multi-leader/home-region", "multi-leader/locking"]
    {
        let mut processes = Processes::of(protocol, "noticed-late", 3, "");
        processes.is_traced = false;
        processes.start_all();
        let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
        let has = |of: &Processes, key: &str| {
            (0..3).all(|at| of.ask(at, &["GET", key]).is_ok_and(|it| it == "1"))
        };
        let write = |of: &Processes, key: &str| {
            assert_eq!(of.ask_again(1, &["SET", key, "1"]), "+OK", "{protocol}");
            of.wait("all have it", |of| has(of, key));
        };
        write(&processes, "copied");
        copy_while_paused(&processes, 1, &copy);
        write(&processes, "forgotten");
        [0, 2].into_iter().for_each(|other| processes.signal(other, "STOP"));
        processes.kill(1);
        copy_files(&copy, &folder);
        processes.start(1);
        processes.wait("it takes its disk for whole", |of| of.readiness(1).1 == "ok\n");
        [0, 2].into_iter().for_each(|other| processes.signal(other, "CONT"));
        processes.wait("it recovers", |of| has(of, "copied") && has(of, "forgotten"));
        write(&processes, "new");
    }
}

#[test]
fn a_home_region_lists_what_it_has_written_on_an_undetected_old_copy() {
    let mut processes = Processes::of("multi-leader/home-region", "listed", 3, "");
    processes.is_traced = false;
    processes.start_all();
    let ProtocolSettings::HomeRegion(policy) = processes.cluster.protocol else { unreachable!() };
    let keys = (0..).map(|index| format!("key{index}"));
    let own = keys.filter(|key| policy.first_home(&key.as_str().into()) == ReplicaId(1));
    let [kept, written, deleted] = &own.take(3).collect::<Vec<_>>()[..] else { unreachable!() };
    let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
    let set = |of: &Processes, key: &str, value: &str| {
        assert_eq!(of.ask_again(1, &["SET", key, value]), "+OK");
        of.wait("all have it", |of| {
            (0..3).all(|at| of.ask(at, &["GET", key]).is_ok_and(|it| it == value))
        });
    };
    [kept, deleted].into_iter().for_each(|key| set(&processes, key, "copied"));
    copy_while_paused(&processes, 1, &copy);
    set(&processes, written, "forgotten");
    [0, 2].into_iter().for_each(|other| processes.signal(other, "STOP"));
    processes.kill(1);
    copy_files(&copy, &folder);
    processes.start(1);
    assert_eq!(processes.ask_again(1, &["SET", written, "two\nlines"]), "+OK");
    assert_eq!(processes.ask_again(1, &["DEL", deleted]), ":1");
    [0, 2].into_iter().for_each(|other| processes.signal(other, "CONT"));
    let list = folder.join("unrepeated-writes");
    processes.wait("it lists them", |_| list.exists());
    let list = fs::read_to_string(list).expect("it is text");
    let updates = list.lines().filter_map(|it| Some(it.split_once("of the key ")?.1.to_owned()));
    let expected =
        [format!(r#""{written}": write "two\nlines""#), format!(r#""{deleted}": delete"#)];
    assert_eq!(BTreeSet::from_iter(updates), BTreeSet::from(expected), "{list}");
}

/// The convergent replica also makes more updates on the copy than it has lost, so that counting
/// them shows nothing.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn an_old_copy_is_detected_although_all_peers_have_crashed() {
    for protocol in ["multi-leader/convergent", "multi-leader/home-region", "multi-leader/locking"]
    {
        let mut processes = Processes::of(protocol, "all-crash", 3, "");
        processes.is_traced = false;
        processes.start_all();
        let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
        write(&processes, 1, 0..1);
        copy_while_paused(&processes, 1, &copy);
        write(&processes, 1, 1..6);
        assert_all_have(&processes, 0..6);
        (0..3).for_each(|replica| processes.kill(replica));
        copy_files(&copy, &folder);
        processes.start(1);
        let end = if protocol.ends_with("convergent") { 16 } else { 6 };
        write(&processes, 1, 6..end);
        [0, 2].into_iter().for_each(|other| processes.start(other));
        assert_all_have(&processes, 0..end);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_replica_whose_policies_cannot_recover_an_old_copy_is_not_ready() {
    let mut processes =
        Processes::of("multi-leader/convergent", "diverged", 3, "register = \"last-arrived\"");
    processes.is_traced = false;
    processes.start_all();
    let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
    write(&processes, 1, 0..1);
    copy_while_paused(&processes, 1, &copy);
    write(&processes, 1, 1..2);
    assert_all_have(&processes, 0..2);
    processes.kill(1);
    copy_files(&copy, &folder);
    for _ in 0..2 {
        processes.start(1);
        processes.wait("it says why", |of| of.readiness(1).1.contains("cannot recover"));
        processes.kill(1);
    }
}

/// Both leaders may have the same epoch, and then no follower can tell their entries apart.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn an_old_copy_that_has_elected_a_leader_is_not_ready() {
    let mut processes = Processes::new("two-histories", 3, "");
    processes.is_traced = false;
    processes.start_all();
    let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
    write(&processes, 1, 0..1);
    processes.kill(2);
    copy_while_paused(&processes, 1, &copy);
    [0, 1].into_iter().for_each(|replica| processes.kill(replica));
    [0, 1].into_iter().for_each(|replica| processes.start(replica));
    write(&processes, 1, 1..4);
    [0, 1].into_iter().for_each(|replica| processes.kill(replica));
    copy_files(&copy, &folder);
    [1, 2].into_iter().for_each(|replica| processes.start(replica));
    write(&processes, 1, 4..9);
    processes.start(0);
    processes.wait("it says why", |of| of.readiness(1).1.contains("replicas may differ"));
}

/// An undetected copy would give its next update the id of the lost one, and the peer would drop
/// that update as a duplicate.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_convergent_replica_detects_an_old_copy_although_its_only_reachable_peer_has_restarted() {
    let mut processes = Processes::of("multi-leader/convergent", "restarted-peer", 3, "");
    processes.is_traced = false;
    processes.start_all();
    let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
    write(&processes, 1, 0..1);
    copy_while_paused(&processes, 1, &copy);
    write(&processes, 1, 1..2);
    assert_all_have(&processes, 0..2);
    processes.kill(1);
    processes.kill(0);
    processes.start(0);
    processes.wait("the peer is back", |of| of.readiness(0).1 == "ok\n");
    processes.signal(2, "STOP");
    copy_files(&copy, &folder);
    processes.start(1);
    processes.wait("it recovers", |of| of.state(1).is_some_and(|it| it["in_doubt"] == true));
    processes.signal(2, "CONT");
    write(&processes, 1, 2..4);
    assert_all_have(&processes, 0..4);
}

/// The event of the addition on the copy holds only the new total, 105. To repeat the addition of
/// 5, the node needs the earlier total from the file `baseline`.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn an_addition_on_an_old_copy_is_kept_although_the_node_restarts_before_it_detects_the_loss() {
    let mut processes = Processes::of("multi-leader/convergent", "added-on-a-copy", 3, "");
    processes.is_traced = false;
    processes.start_all();
    let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
    let all_count = |of: &Processes, total: &str| {
        of.wait("all have the total", |of| {
            (0..3).all(|at| of.ask(at, &["GET", "n"]).is_ok_and(|it| it == total))
        });
    };
    assert_eq!(processes.ask_again(1, &["INCRBY", "n", "100"]), ":100");
    processes.wait("its event is dropped", |of| of.state(1).is_some_and(|it| it["untold"] == 0));
    // The next synced write also puts that on disk.
    assert_eq!(processes.ask_again(1, &["SET", "other", "1"]), "+OK");
    copy_while_paused(&processes, 1, &copy);
    assert_eq!(processes.ask_again(1, &["INCRBY", "n", "20"]), ":120");
    all_count(&processes, "120");
    [0, 2].into_iter().for_each(|other| processes.signal(other, "STOP"));
    let restart_from = |processes: &mut Processes, copy: Option<&Path>| {
        processes.kill(1);
        copy.into_iter().for_each(|copy| copy_files(copy, &folder));
        processes.start(1);
        processes.wait("it takes its disk for whole", |of| of.readiness(1).1 == "ok\n");
    };
    restart_from(&mut processes, Some(&copy));
    assert_eq!(processes.ask_again(1, &["INCRBY", "n", "5"]), ":105");
    restart_from(&mut processes, None);
    [0, 2].into_iter().for_each(|other| processes.signal(other, "CONT"));
    all_count(&processes, "125");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_cluster_that_has_grown_from_one_member_doubts_an_older_copy() {
    let processes = three("grown-copy", "members = [0]");
    for new in ["1", "2"] {
        processes.wait("it joins", |of| of.kv(&["join", new]).0 == Some(0));
    }
    assert_no_loss_with_an_older_copy(processes);
}

fn assert_no_loss_with_an_older_copy(processes: Processes) {
    let copy = |folder: &Path| copy_files(folder, &folder.with_extension("copy"));
    assert_no_loss_with_a_forgetful_disk(processes, copy, |folder| {
        fs::remove_dir_all(folder).expect("it is ours");
        copy_files(&folder.with_extension("copy"), folder);
    });
}

/// In these protocols, replicas number their own updates, and discard the updates that their peers
/// have acknowledged.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn without_a_leader_a_replica_recovers_what_its_disk_has_forgotten() {
    for (name, protocol, policies) in [
        ("forgetful-quorums", "leaderless", ""),
        ("forgetful-cells", "multi-leader/convergent", ""),
        ("forgetful-copy", "multi-leader/home-region", ""),
        ("forgetful-home", "multi-leader/home-region", "read = \"home\""),
        ("forgetful-locks", "multi-leader/locking", ""),
    ] {
        let mut processes = Processes::of(protocol, name, 3, policies);
        processes.is_traced = false;
        processes.start_all();
        write(&processes, 1, 0..20);
        let (folder, copy) = (processes.data(1), processes.data(1).with_extension("copy"));
        copy_files(&folder, &copy);
        write(&processes, 1, 20..60);
        assert_all_have(&processes, 0..60);
        processes.kill(1);
        fs::remove_dir_all(&folder).expect("it is ours");
        copy_files(&copy, &folder);
        processes.start(1);
        write(&processes, 1, 60..80);
        assert_all_have(&processes, 0..80);
        processes.kill(2);
        cut_log(&processes.data(2));
        processes.start(2);
        write(&processes, 2, 80..90);
        assert_all_have(&processes, 0..90);
        let is_sure =
            |of: &Processes, id| of.state(id).is_some_and(|state| state["in_doubt"] != true);
        assert!((0..3).all(|id| is_sure(&processes, id)), "{name}");
    }
}

/// As the manual describes it for a new machine, without new addresses.
#[test]
fn a_replica_moves_with_a_copy_of_its_folder() {
    for protocol in ["single-leader", "multi-leader/locking"] {
        let mut processes = Processes::of(protocol, "moving", 3, "");
        processes.start_all();
        write(&processes, 1, 0..20);
        assert!(processes.stop(1));
        let (folder, old) = (processes.data(1), processes.data(1).with_extension("old"));
        fs::rename(&folder, &old).expect("it is ours");
        copy_files(&old, &folder);
        processes.start(1);
        write(&processes, 1, 20..30);
        processes.wait("it is sure", |of| of.readiness(1).0.contains("200 OK"));
        assert_eq!(processes.ask_again(1, &["GET", "key7"]), "7");
    }
}

fn assert_all_have(processes: &Processes, keys: std::ops::Range<usize>) {
    for replica in 0..3 {
        for index in keys.clone() {
            let (key, value) = (format!("key{index}"), index.to_string());
            processes.wait(&format!("replica {replica} has {key}"), |of| {
                of.ask(replica, &["GET", &key]).is_ok_and(|found| found == value)
            });
        }
    }
}

/// A node counts its boots in its folder. If it reused a boot number, its peers would ignore its
/// messages, and would take its clients' new writes for retries, which are acknowledged without any
/// effect.
#[test]
fn writes_take_effect_at_a_replica_whose_folder_is_from_before_its_last_start() {
    let mut processes = Processes::new("old-start", 3, "");
    // Traces are named after boots.
    processes.is_traced = false;
    processes.start_all();
    let old = (processes.elected(&[0, 1, 2]) + 1) % 3;
    write(&processes, old, 0..1);
    let (folder, copy) = (processes.data(old), processes.data(old).with_extension("copy"));
    copy_files(&folder, &copy);
    processes.kill(old);
    processes.start(old);
    write(&processes, old, 1..2);
    // The second time, the copy has missed a boot with the same number.
    for first in [2, 10] {
        processes.kill(old);
        fs::remove_dir_all(&folder).expect("it is ours");
        copy_files(&copy, &folder);
        // Request numbers contain the second of the boot.
        std::thread::sleep(Duration::from_secs(1));
        processes.start(old);
        write(&processes, old, first..first + 8);
        for index in 0..first + 8 {
            let answer = processes.ask_again((old + 1) % 3, &["GET", &format!("key{index}")]);
            assert_eq!(answer, index.to_string());
        }
        if first > 2 {
            processes.kill(old);
            processes.start(old);
        }
        processes.wait("it follows, and is in doubt no more", |of| {
            of.leader(&[0, 1, 2]).is_some()
                && of.state(old).is_some_and(|state| state["in_doubt"] != true)
        });
    }
}

/// Copies a folder's files. Starts over if a file disappears, because a running node renames files.
pub(super) fn copy_files(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("there is room");
    for file in fs::read_dir(from).expect("it is ours") {
        let file = file.expect("it is ours");
        match fs::copy(file.path(), to.join(file.file_name())) {
            Err(error) if error.kind() == ErrorKind::NotFound => return copy_files(from, to),
            copied => _ = copied.expect("there is room"),
        }
    }
}
