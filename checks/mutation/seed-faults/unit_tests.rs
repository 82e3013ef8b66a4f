//! Runs the protocols' unit tests against the mutants that no scenario detects.
//!
//! Unit tests can detect further mutants, because they read private fields and call code that only
//! nodes use. Building the tests takes minutes, so their results are recorded in a file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_check::mutation::written::about;
use holdfast_switch::{RECORD, VARIABLE};

use crate::copy;
use crate::process::{in_parallel, warn_of_lost_trial};
use crate::protocols::{Scope, protocol};
use crate::trial::Effort;
use holdfast_mutants::{Fault, Sources};

const FILE: &str = "checks/mutation/recorded/unit-tests.tsv";

const HEADING: &str = "\
# Faults that a unit test notices, and no scenario. `seed-faults --record` writes this file.
# protocol\tfault\ttest
";

/// The exit code of a test program in which a test has failed.
const FAILED: i32 = 101;

/// The unit test that detects each mutant, by protocol and [description](Fault::description).
#[derive(Debug, Default)]
pub(crate) struct Findings(BTreeMap<(String, String), String>);

/// A unit test, and the mutants that make a difference in it.
struct Test {
    name: String,
    matters: Vec<u32>,
}

impl Findings {
    /// The recorded findings.
    ///
    /// # Errors
    /// If the file cannot be read, or a line has no three columns.
    pub(crate) fn read(root: &Path) -> Result<Self, String> {
        let file = root.join(FILE);
        let text = fs::read_to_string(&file).map_err(about(&file))?;
        let lines = text.lines().zip(1..).filter(|(line, _)| !line.starts_with('#'));
        let findings = lines.map(|(line, number)| match line.split('\t').collect::<Vec<_>>()[..] {
            [protocol, fault, test] => Ok(((protocol.into(), fault.into()), test.into())),
            _ => Err(format!("{FILE}:{number}: expected a protocol, a fault and a test")),
        });
        findings.collect::<Result<_, _>>().map(Self)
    }

    /// # Errors
    /// If the file cannot be written.
    pub(crate) fn write(&self, root: &Path) -> Result<(), String> {
        let rows = self.0.iter().map(|((of, fault), test)| format!("{of}\t{fault}\t{test}\n"));
        let file = root.join(FILE);
        fs::write(&file, HEADING.to_owned() + &rows.collect::<String>()).map_err(about(&file))
    }

    /// The test that detects `fault`.
    pub(crate) fn test(&self, fault: &Fault) -> Option<&str> {
        self.0.get(&key(fault)).map(|test| &**test)
    }

    /// Drops the findings in `scope` whose mutants no longer exist in `sources`.
    pub(crate) fn prune(&mut self, scope: &Scope, sources: &Sources) {
        let unswitched = sources.unswitched.iter().map(|(fault, _)| fault);
        let existing: BTreeSet<_> = sources.faults.values().chain(unswitched).map(key).collect();
        self.0.retain(|key, _| !scope.has(&key.0) || existing.contains(key));
    }

    /// Runs the unit tests against the `survivors`, and replaces the recorded findings of all
    /// `tried` mutants.
    ///
    /// # Errors
    /// If the tests do not compile, or fail without a mutant.
    pub(crate) fn renew<'a>(
        &mut self,
        root: &Path,
        tried: impl Iterator<Item = &'a Fault>,
        survivors: &[(u32, &Fault)],
        Effort { threads, time, .. }: Effort,
    ) -> Result<(), String> {
        for fault in tried {
            self.0.remove(&key(fault));
        }
        let mut by_protocol: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (number, fault) in survivors {
            by_protocol.entry(protocol(&fault.file)).or_default().push((*number, *fault));
        }
        for (protocol, program) in copy::build_unit_tests(root, by_protocol.keys().copied())? {
            let (tests, faults) = (coverage(&program, threads)?, &by_protocol[protocol]);
            let found = in_parallel(
                threads,
                faults,
                || (),
                |(), fault| detecting_test(&program, &tests, *fault, time),
            )?;
            // Mutants may share a description. It is recorded only if tests detect all of them.
            let found: Vec<_> = faults.iter().map(|(_, fault)| key(fault)).zip(found).collect();
            for (key, test) in &found {
                let are_all_noticed = found.iter().all(|(other, by)| other != key || by.is_some());
                if let (Some(test), true) = (test, are_all_noticed) {
                    self.0.insert(key.clone(), test.clone());
                }
            }
        }
        Ok(())
    }
}

fn key(fault: &Fault) -> (String, String) {
    (protocol(&fault.file).to_owned(), fault.description())
}

/// Runs each test of `program` without a mutant. Returns the tests, the narrowest first: those are
/// fast, and an order by measured time would name other tests in each record.
fn coverage(program: &Path, threads: usize) -> Result<Vec<Test>, String> {
    let list = Command::new(program).arg("--list").output().map_err(about(program))?;
    let list = String::from_utf8_lossy(&list.stdout).into_owned();
    let names: Vec<_> = list.lines().filter_map(|line| line.strip_suffix(": test")).collect();
    let mut tests = in_parallel(
        threads,
        &names,
        || (),
        |(), name| {
            let run = command(program, name, RECORD).output().map_err(about(program))?;
            if !run.status.success() {
                return Err(format!("the unit test {name} fails without a fault"));
            }
            let told = String::from_utf8_lossy(&run.stderr).into_owned();
            let matters = told.lines().filter_map(|line| line.parse().ok()).collect();
            Ok(Test { name: (*name).to_owned(), matters })
        },
    )?;
    tests.sort_by_key(|test| (test.matters.len(), test.name.clone()));
    Ok(tests)
}

/// The first of `tests` that fails with `fault`. A test that crashes or takes longer than `time`
/// has detected nothing.
fn detecting_test(
    program: &Path,
    tests: &[Test],
    (number, fault): (u32, &Fault),
    time: Duration,
) -> Result<Option<String>, String> {
    const OFTEN: Duration = Duration::from_millis(2);
    for test in tests.iter().filter(|test| test.matters.contains(&number)) {
        let mut command = command(program, &test.name, &number.to_string());
        let mut child = command.stderr(Stdio::null()).spawn().map_err(about(program))?;
        let begun = Instant::now();
        while child.try_wait().map_err(about(program))?.is_none() && begun.elapsed() < time {
            thread::sleep(OFTEN);
        }
        // It has usually ended by itself.
        let _ = child.kill();
        match child.wait().map_err(about(program))?.code() {
            Some(0) => {}
            Some(FAILED) => return Ok(Some(test.name.clone())),
            Some(_) | None => warn_of_lost_trial(&fault.id, &test.name),
        }
    }
    Ok(None)
}

/// The command that runs one test, with the same random inputs each time.
fn command(program: &Path, test: &str, switch: &str) -> Command {
    let mut command = Command::new(program);
    command.args(["--exact", test]).env(VARIABLE, switch).stdout(Stdio::null());
    command.env("PROPTEST_RNG_SEED", "1").env("PROPTEST_MAX_SHRINK_ITERS", "0");
    command.env("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1").env("RUST_BACKTRACE", "0");
    command
}
