//! Tests of checkpoints: a killed search is resumed, and has the same result.

use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::support::binary::{check, command, ran};

/// A scenario with some hundred thousand states.
const SCENARIO: &str = "removed-replica-is-not-waited-for";
/// A scenario with few states.
const SMALL: &str = "asynchronous-failover";
const OFTEN: [&str; 2] = ["--checkpoint-every", "20ms"];
const LONGEST: Duration = Duration::from_mins(5);

/// The arguments for a run of `scenario` with a JSON report.
fn run<'a>(scenario: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    [&["run", scenario, "--format", "json"], more].concat()
}

/// The parts of a report that do not depend on time.
fn found(report: &str) -> Value {
    let mut report: Value = serde_json::from_str(report).expect("reports are JSON");
    let scenario = report["scenarios"][0].as_object_mut().expect("one scenario was run");
    for measured in ["seconds", "bytes_a_state", "bytes_on_disk", "compressed"] {
        scenario.remove(measured).expect("it is measured");
    }
    report["scenarios"].take()
}

/// Starts `check`, and waits until it has written `heads` more checkpoints in `folder`.
fn begin(heads: usize, folder: &Path, arguments: &[&str]) -> Child {
    let head = folder.join("head");
    let mut last = fs::read(&head).ok();
    let mut child = command(arguments).stdout(Stdio::piped()).spawn().expect("it was built");
    let begun = Instant::now();
    for _ in 0..heads {
        while fs::read(&head).ok() == last {
            let ended = child.try_wait().expect("it is a child");
            assert!(ended.is_none(), "it ended before it was killed: {ended:?}");
            assert!(begun.elapsed() < LONGEST, "no checkpoint was written");
            thread::sleep(Duration::from_millis(1));
        }
        last = fs::read(&head).ok();
    }
    child
}

/// Runs `check`, and kills it after `heads` more checkpoints in `folder`.
fn kill_after(heads: usize, folder: &Path, arguments: &[&str]) {
    let mut child = begin(heads, folder, arguments);
    child.kill().expect("it is running");
    child.wait().expect("it was killed");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_repeatedly_killed_and_resumed_search_has_the_same_result() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let path = folder.path().to_str().expect("its name is text");
    kill_after(2, folder.path(), &run(SCENARIO, &[&["--checkpoint", path][..], &OFTEN].concat()));
    let resume = [&["--resume", path, "--threads", "1"][..], &OFTEN].concat();
    kill_after(2, folder.path(), &run(SCENARIO, &resume));
    let resumed = check(&run(SCENARIO, &["--resume", path, "--compressed"]));
    assert_eq!(resumed.code, 0, "{}{}", resumed.out, resumed.err);
    let expected = check(&run(SCENARIO, &["--full"]));
    assert_eq!(found(&resumed.out), found(&expected.out));
}

#[cfg(unix)]
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn ctrl_c_reports_the_explored_states_and_keeps_them() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let path = folder.path().to_str().expect("its name is text");
    let arguments = run(SCENARIO, &[&["--checkpoint", path][..], &OFTEN].concat());
    let child = begin(1, folder.path(), &arguments);
    let interrupt = format!("kill -INT {}", child.id());
    let sent = Command::new("sh").args(["-c", &interrupt]).status().expect("there is a shell");
    assert!(sent.success(), "{interrupt}");
    let ended = child.wait_with_output().expect("it ends by itself");
    let report = String::from_utf8(ended.stdout).expect("reports are UTF-8");
    assert_eq!(ended.status.code(), Some(3), "{report}");
    assert_eq!(found(&report)[0]["status"], "truncated");
    let resumed = check(&run(SCENARIO, &["--resume", path]));
    assert_eq!(found(&resumed.out), found(&check(&run(SCENARIO, &["--full"])).out));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_search_that_timed_out_can_be_resumed() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let path = folder.path().to_str().expect("its name is text");
    let stopped = check(&run(SCENARIO, &["--checkpoint", path, "--time", "100ms"]));
    assert_eq!(stopped.code, 3, "{}{}", stopped.out, stopped.err);
    let resumed = check(&run(SCENARIO, &["--resume", path]));
    assert_eq!(found(&resumed.out), found(&check(&run(SCENARIO, &["--full"])).out));
}

/// A limit on the size of files stands for the full disk. Different limits fail different writes.
#[cfg(unix)]
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_full_disk_truncates_a_search_and_is_named() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let mut reports = String::new();
    for blocks in [200, 3_000, 8_000, 12_000] {
        let limited = format!(r#"trap '' XFSZ; ulimit -f {blocks}; exec "$@""#);
        let mut command = Command::new("sh");
        command.args(["-c", &limited, "sh", env!("CARGO_BIN_EXE_check"), "run"]);
        command.args(["two-keys-in-a-snapshot", "--full", "--threads", "1", "--memory", "64M"]);
        let ended = ran(command.arg("--spill").arg(folder.path()));
        assert_eq!(ended.code, 3, "{blocks}: {}{}", ended.out, ended.err);
        reports += &ended.out;
    }
    // With the larger limits, memory may run out first.
    assert!(reports.contains("File too large"), "{reports}");
}

#[test]
fn a_checkpoint_is_locked_by_one_process() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let path = folder.path().to_str().expect("its name is text");
    check(&run(SMALL, &["--checkpoint", path, "--checkpoint-every", "0s"]));
    let other = fs::File::open(folder.path().join("lock")).expect("every checkpoint has one");
    other.lock().expect("no process holds it");
    let refused = check(&run(SMALL, &["--resume", path]));
    refused.assert_prints(3, "another process writes this checkpoint");
    drop(other);
    assert_eq!(check(&run(SMALL, &["--resume", path])).code, 0);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn invalid_checkpoints_are_refused_with_the_file() {
    let folder = tempfile::tempdir().expect("there is a folder for such");
    let path = folder.path().to_str().expect("its name is text");
    let refused = |arguments: &[&str], code: i32, words: &[&str]| {
        let ran = check(arguments);
        let said = ran.out.clone() + &ran.err;
        assert_eq!(ran.code, code, "{said}");
        assert!(words.iter().all(|word| said.contains(word)), "{said}");
    };
    refused(&run(SMALL, &["--resume", path]), 2, &[path, "head"]);
    refused(&run("failover", &["--checkpoint", path]), 2, &["scenarios match"]);
    refused(&run(SMALL, &OFTEN), 2, &["--checkpoint DIR"]);
    check(&run(SMALL, &["--checkpoint", path, "--checkpoint-every", "0s"]));
    refused(&run(SMALL, &["--checkpoint", path]), 2, &[path, "--resume"]);
    refused(&run(SCENARIO, &["--resume", path]), 2, &[path, SMALL, SCENARIO]);
    for file in ["states-0", "family-0", "lessons-0"] {
        let file = folder.path().join(file);
        let written = fs::read(&file).expect("checkpoints have it");
        let mut altered = written.clone();
        let last = altered.len() - 1;
        altered[last] ^= 1;
        fs::write(&file, altered).expect("there is room");
        let name = file.to_str().expect("its name is text");
        refused(&run(SMALL, &["--resume", path]), 3, &[name, "byte "]);
        fs::write(&file, &written[..last]).expect("there is room");
        refused(&run(SMALL, &["--resume", path]), 3, &[name, "byte "]);
        fs::write(&file, written).expect("there is room");
    }
    assert_eq!(check(&run(SMALL, &["--resume", path])).code, 0);
}
