//! Tests of folders that `node backup` and `node restore` make, and of logs that have lost all
//! their records.

use std::path::Path;
use std::process::Command;

use crate::processes::cluster::{Processes, node};

fn succeeds(command: &mut Command) {
    let output = command.output().expect("the binary was built");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

fn write(processes: &Processes, replica: usize, key: &str) {
    processes.wait(key, |of| of.ask(replica, &["SET", key, key]).is_ok_and(|said| said == "+OK"));
}

fn await_value(processes: &Processes, replica: usize, key: &str) {
    processes.wait(key, |of| of.ask(replica, &["GET", key]).is_ok_and(|said| said == key));
}

fn is_recovering_at_its_start(processes: &mut Processes, replica: usize) -> bool {
    processes.start(replica);
    let mut state = None;
    processes.wait("it runs", |of| {
        state = of.state(replica).filter(|state| state["role"] != "starting");
        state.is_some()
    });
    state.is_some_and(|state| state["in_doubt"] == true)
}

/// Each replica loses its disk in turn, and the last one twice within the hour.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lost_disks_are_replaced_under_certification_home_regions_and_locking() {
    for protocol in ["certification", "home-region", "locking"] {
        let mut processes = Processes::started(&format!("multi-leader/{protocol}"), "replaced", "");
        let mut keys = Vec::new();
        for (round, lost) in [0, 1, 2, 2].into_iter().enumerate() {
            for key in 0..6 {
                keys.push(format!("{protocol}-{round}-{key}"));
                write(&processes, key % 3, &keys[keys.len() - 1]);
            }
            // Updates that a home region has not replicated are lost with its disk.
            (0..3).for_each(|id| keys.iter().for_each(|key| await_value(&processes, id, key)));
            processes.kill(lost);
            std::fs::remove_dir_all(processes.data(lost)).expect("it is ours");
            processes.restore(lost, &[]);
            processes.start(lost);
            processes.wait("it is ready", |of| of.readiness(lost).0.contains("200"));
            keys.iter().for_each(|key| await_value(&processes, lost, key));
        }
        write(&processes, 2, "last");
        await_value(&processes, 0, "last");
    }
}

#[test]
fn a_backup_is_doubted_although_it_is_written_over_the_files_of_its_original() {
    let mut processes = Processes::started("single-leader", "copied-over", "");
    write(&processes, 1, "before");
    await_value(&processes, 1, "before");
    let backup = processes.folder.join("backup");
    succeeds(node().arg("backup").arg(processes.data(1)).arg(&backup));
    write(&processes, 0, "after");
    (0..3).for_each(|replica| processes.kill(replica));
    for file in std::fs::read_dir(&backup).expect("it was made") {
        let file = file.expect("it can be read");
        let content = std::fs::read(file.path()).expect("it can be read");
        std::fs::write(processes.data(1).join(file.file_name()), content).expect("it is ours");
    }
    assert!(is_recovering_at_its_start(&mut processes, 1));
}

#[test]
fn a_log_without_records_is_doubted_and_no_new_replica() {
    for protocol in ["single-leader", "multi-leader/locking"] {
        let mut processes = Processes::started(protocol, "only-head", "");
        write(&processes, 0, "before");
        (0..3).for_each(|replica| processes.kill(replica));
        let log = processes.data(0).join("log-0000000000000001");
        let content = std::fs::read(&log).expect("it was written");
        let second = content.windows(4).skip(1).position(|magic| magic == b"HFRC");
        std::fs::write(&log, &content[..=second.expect("it has records")]).expect("it is ours");
        assert!(is_recovering_at_its_start(&mut processes, 0), "{protocol}");
        (1..3).for_each(|replica| processes.start(replica));
        await_value(&processes, 0, "before");
    }
}

/// The client table of each copy has request numbers of the boots before it.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_cluster_that_is_restored_twice_within_an_hour_takes_writes() {
    let mut processes = Processes::new("twice", 1, "");
    processes.is_traced = false;
    let (backup, mut name) = (processes.folder.join("backup"), "test".to_owned());
    for round in 0..3 {
        for start in 0..3 {
            processes.start(0);
            write(&processes, 0, &format!("key-{round}-{start}"));
            await_value(&processes, 0, &format!("key-{round}-{start}"));
            assert!(processes.stop(0));
        }
        std::fs::rename(processes.data(0), &backup).expect("it is ours");
        let before = std::mem::replace(&mut name, format!("test-{round}"));
        processes.edit(&format!("name = \"{before}\""), &format!("name = \"{name}\""));
        processes.restore(0, &[Path::new("--from"), &backup]);
        std::fs::remove_dir_all(&backup).expect("it is ours");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_new_cluster_begins_with_the_last_folder_once_a_majority_is_lost() {
    let mut processes = Processes::started("single-leader", "majority-lost", "");
    write(&processes, 0, "before");
    processes.wait("it has the key", |of| of.ask(2, &["DBSIZE"]).is_ok_and(|size| size == ":1"));
    (0..3).for_each(|replica| processes.kill(replica));
    let backup = processes.folder.join("backup");
    succeeds(node().arg("backup").arg(processes.data(2)).arg(&backup));
    processes.edit("name = \"test\"", "name = \"again\"");
    for replica in 0..3 {
        std::fs::remove_dir_all(processes.data(replica)).expect("it is ours");
        processes.restore(replica, &[Path::new("--from"), &backup]);
    }
    processes.start_all();
    (0..3).for_each(|replica| write(&processes, replica, "after"));
    await_value(&processes, 1, "before");
}
