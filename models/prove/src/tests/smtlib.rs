//! Runs z3 as a reference solver.

use std::io::Write;
use std::process::{Command, Stdio};

use crate::formula::Formula;
use crate::smtlib::script;

/// The version of z3, if it is installed.
pub(super) fn version() -> Option<String> {
    let output = Command::new("z3").arg("--version").output().ok()?;
    String::from_utf8(output.stdout).ok()
}

/// Whether the formulas of each set can hold together; `None` if z3 does not know.
pub(super) fn answers(sets: &[Vec<Formula>]) -> Vec<Option<bool>> {
    let sets = sets.iter().map(|set| (String::new(), set.clone()));
    let script = format!("(set-option :timeout 20000)\n{}", script(sets));
    let mut z3 = Command::new("z3")
        .arg("-in")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("z3 has told its version");
    z3.stdin.take().expect("it is piped").write_all(script.as_bytes()).expect("z3 reads");
    let output = z3.wait_with_output().expect("z3 ends");
    let told = String::from_utf8(output.stdout).expect("z3 writes ASCII");
    let answers = told.lines().map(|line| match line {
        "sat" => Some(true),
        "unsat" => Some(false),
        "unknown" => None,
        other => panic!("z3 says {other}"),
    });
    answers.collect()
}
