//! Tests of the table that a user's protocol gets without writing a scenario.

use std::fs;
use std::path::{Path, PathBuf};

use super::run;
use crate::support::binary::{Ran, check};
use crate::support::files::text;

const READ: &str = "Operation::Read { key } => replica.read(&key),";

/// A new package without scenarios.
fn package(folder: &Path) -> PathBuf {
    let package = folder.join("tabled");
    assert_eq!(check(&["new", package.to_str().expect("a path in UTF-8")]).code, 0);
    let main = package.join("src/main.rs");
    fs::write(&main, text(&main).replace("scenarios::SECTIONS", "&[]")).expect("it is ours");
    package
}

/// Runs the package with these match `arms` in place of the one for reads. Its report is one line.
fn run_with(package: &Path, arms: &str) -> Ran {
    let protocol = include_str!("../../templates/primary-backup/protocol.rs");
    assert!(protocol.contains(READ));
    fs::write(package.join("src/protocol.rs"), protocol.replace(READ, arms)).expect("it is ours");
    let ran = run(package, &[]);
    Ran { out: Vec::from_iter(ran.out.split_whitespace()).join(" "), ..ran }
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn cells_follow_redirects_face_the_workloads_and_say_why_they_are_open() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let package = package(folder.path());
    let elsewhere = |leader| {
        format!(
            "Operation::Read {{ .. }} if me != ReplicaId(1) => \
             Outcome::Refused(Refusal::NotLeader {{ leader: {leader} }}), {READ}"
        )
    };

    let redirected = run_with(&package, &elsewhere("Some(ReplicaId(1))"));
    redirected.assert_prints(0, " synchronous holds holds holds* holds ");

    let refused = run_with(&package, &elsewhere("None"));
    assert_eq!(refused.code, 3, "{}{}", refused.out, refused.err);
    let said = "not decided by design-synchronous-skewed-read, which never reaches its witness";
    assert!(refused.out.contains(said) && !refused.out.contains("ended early"), "{}", refused.out);

    // Only a write and then a compare-and-set of its value show that this loses an update.
    let swap = "Operation::CompareAndSet { key, expected, .. } => \
                Outcome::Swapped(expected.is_some() && replica.read(&key) == Outcome::Found(expected)),";
    let lossy = run_with(&package, &format!("{swap} {READ}"));
    assert!(lossy.out.contains(" synchronous loses: some requests "), "{}{}", lossy.out, lossy.err);
    let trace = run(&package, &["explain", "design-synchronous"]).out;
    assert!(trace.contains("Lost: "), "{trace}");
}
