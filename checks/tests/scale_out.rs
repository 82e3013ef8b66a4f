//! Tests of `check` with several local processes for one scenario.

use std::fs;
use std::io::Read;
use std::process::{Child, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::support::binary::{Ran, check, command};
use crate::support::port::Reserved;

/// The time after which a process counts as hung, even on a busy machine.
const LONGEST: Duration = Duration::from_mins(5);

/// A temporary file of hosts.
struct Hosts {
    file: tempfile::NamedTempFile,
    _ports: Vec<Reserved>,
}

impl Hosts {
    fn write(text: &str) -> Self {
        let file = tempfile::NamedTempFile::new().expect("a temporary file");
        fs::write(&file, text).expect("there is room for a small file");
        Self { file, _ports: Vec::new() }
    }

    /// A file with `count` free addresses.
    fn free(count: usize) -> Self {
        let ports: Vec<_> = (0..count).map(|_| Reserved::new()).collect();
        let lines = ports.iter().map(|port| format!("{}\n", port.address()));
        let mut hosts = Self::write(&lines.collect::<String>());
        hosts._ports = ports;
        hosts
    }

    fn file(&self) -> &str {
        self.file.path().to_str().expect("the name is ASCII")
    }
}

/// A running process. Dropping it ends the process.
struct Running(Child);

impl Running {
    fn start(scenario: &str, hosts: &Hosts, process: usize, more: &[&str]) -> Self {
        let number = process.to_string();
        let mut arguments = vec!["run", scenario, "--format", "json", "--memory", "2G"];
        arguments.extend(["--hosts", hosts.file(), "--process", &number]);
        arguments.extend(more);
        let mut command = command(&arguments);
        let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
        Self(command.spawn().expect("the command was built"))
    }

    /// The result of the process, and how long it took.
    fn end(mut self) -> (Ran, Duration) {
        // Read meanwhile, because a report may be longer than a pipe holds.
        let out = self.0.stdout.take().map(read_to_its_end);
        let err = self.0.stderr.take().map(read_to_its_end);
        let begun = Instant::now();
        while self.0.try_wait().expect("it is a child").is_none() {
            assert!(begun.elapsed() < LONGEST, "it does not end");
            thread::sleep(Duration::from_millis(10));
        }
        let status = self.0.wait().expect("it is a child");
        let [out, err] =
            [out, err].map(|it| it.expect("it is piped").join().expect("reports are UTF-8"));
        (Ran::new(status.code().unwrap_or(-1), out, &err), begun.elapsed())
    }
}

fn read_to_its_end(pipe: impl Read + Send + 'static) -> thread::JoinHandle<String> {
    thread::spawn(move || std::io::read_to_string(pipe).expect("reports are UTF-8"))
}

impl Drop for Running {
    fn drop(&mut self) {
        // Ignore errors, because the process may have ended.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The results of several processes: the report of process 0, and the output of the others.
fn together(scenario: &str, processes: usize) -> (Ran, Vec<Ran>) {
    let hosts = Hosts::free(processes);
    let start = |process| Running::start(scenario, &hosts, process, &[]);
    let running: Vec<_> = (0..processes).map(start).collect();
    let mut ended = running.into_iter().map(|process| process.end().0);
    (ended.next().expect("process 0 is one"), ended.collect())
}

/// The only scenario in a report, without values that differ between runs.
fn scenario(ran: &Ran, name: &str) -> Value {
    let report: Value = serde_json::from_str(&ran.out).unwrap_or_else(|why| {
        panic!("{why}: {}{}", ran.out, ran.err);
    });
    let scenarios = report["scenarios"].as_array().expect("a report lists scenarios");
    let found = scenarios.iter().find(|scenario| scenario["scenario"] == name);
    let mut found = found.expect("it was explored").clone();
    for measured in ["seconds", "bytes_a_state"] {
        found.as_object_mut().expect("a scenario has fields").remove(measured);
    }
    found
}

/// `majority-elects` holds in some ten thousand states, `old-leader-keeps-its-tail` is violated.
#[test]
fn the_report_does_not_depend_on_the_number_of_processes() {
    for (name, counts) in
        [("majority-elects", &[1, 2, 4][..]), ("old-leader-keeps-its-tail", &[3][..])]
    {
        let single = check(&["run", name, "--full", "--format", "json"]);
        let expected = scenario(&single, name);
        for processes in counts {
            let (first, others) = together(name, *processes);
            assert_eq!(scenario(&first, name), expected, "{name} by {processes} processes");
            assert_eq!((first.code, &first.err), (0, &single.err), "{name}");
            for (other, number) in others.iter().zip(1..) {
                let told = format!("process {number} of {processes}: ");
                assert!(other.out.starts_with(&told), "{}{}", other.out, other.err);
                assert_eq!((other.code, &other.err), (0, &single.err), "{name}");
                assert!(!other.out.contains(" 0 lessons"), "{}", other.out);
            }
        }
    }
}

#[test]
fn a_lost_process_ends_the_others_in_seconds() {
    let hosts = Hosts::free(3);
    // Ten million states: the search takes longer than the test.
    let start = |process| {
        let more = ["--tier", "all", "--patience", "5s"];
        Running::start("promise-outlives-its-lease-at-length", &hosts, process, &more)
    };
    let mut running: Vec<_> = (0..3).map(start).collect();
    thread::sleep(Duration::from_secs(2));
    let mut lost = running.remove(2);
    lost.0.kill().expect("it runs");
    for (process, (ran, time)) in running.into_iter().map(Running::end).enumerate() {
        assert_eq!(ran.code, 3, "process {process}: {}{}", ran.out, ran.err);
        assert!(time < Duration::from_secs(15), "it took {time:?}");
        assert!(ran.err.contains("process 2"), "{}", ran.err);
        assert!(!ran.err.contains("panicked"), "{}", ran.err);
        assert!(ran.out.contains("process 2 "), "{}", ran.out);
    }
}

#[test]
fn a_missing_process_is_reported() {
    for process in 0..2 {
        let hosts = Hosts::free(2);
        let (ran, _) =
            Running::start("red-packet", &hosts, process, &["--patience", "300ms"]).end();
        assert_eq!(ran.code, 3, "{}{}", ran.out, ran.err);
        let told = format!("process {}", 1 - process);
        assert!(ran.err.contains(&told), "{}", ran.err);
        assert!(ran.out.contains(&format!("{told} did not come")), "{}", ran.out);
    }
}

#[test]
fn processes_with_another_scenario_refuse_each_other() {
    let hosts = Hosts::free(2);
    let scenarios = ["asynchronous-failover", "every-follower-acknowledges"];
    let running = [0, 1].map(|process| Running::start(scenarios[process], &hosts, process, &[]));
    let ended = running.map(|it| it.end().0);
    // One process may show why the other has failed.
    let errors = ended.each_ref().map(|it| it.err.as_str()).concat();
    for ran in &ended {
        assert_eq!(ran.code, 2, "{errors}");
        assert!(ran.err.contains("the scenario is"), "{errors}");
        assert!(scenarios.iter().all(|scenario| ran.err.contains(scenario)), "{errors}");
    }
}

#[test]
fn the_time_limit_truncates_all_processes() {
    let hosts = Hosts::free(2);
    let start = |process, time| {
        let more = ["--tier", "all", "--time", time];
        Running::start("promise-outlives-its-lease-at-length", &hosts, process, &more)
    };
    let running = [start(0, "1m"), start(1, "2500ms")];
    for (ran, _) in running.map(Running::end) {
        ran.assert_prints(3, "out of time");
    }
}

#[test]
fn invalid_hosts_and_process_numbers_are_refused() {
    let hosts = Hosts::write("127.0.0.1:4000\n127.0.0.1\n");
    let two = Hosts::free(2);
    for (filter, hosts, process, told) in [
        ("red-packet-with-token", hosts.file(), "0", "line 2: \"127.0.0.1\" is no host and port"),
        ("red-packet-with-token", two.file(), "2", "there is no process 2"),
        ("red-packet-with-token", "/nowhere/hosts", "0", "/nowhere/hosts"),
        ("failover", two.file(), "0", "--hosts is for one scenario"),
    ] {
        let ran = check(&["run", filter, "--hosts", hosts, "--process", process]);
        assert_eq!(ran.code, 2, "{}{}", ran.out, ran.err);
        assert!(ran.err.contains(told), "{told}: {}", ran.err);
    }
    assert_eq!(check(&["run", "red-packet", "--process", "0"]).code, 2);
}
