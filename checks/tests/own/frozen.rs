//! Tests that programs written for a release still work. `tests/frozen` has an archive of each
//! release's templates and examples, and of a package that uses what the pages on tools show.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::{assert_as_claimed, cargo, command, fetch};
use crate::support::binary::ran;
use crate::support::files::{root, text};
use crate::support::sample::is_whole;

/// Unpacks `archive` into `folder`, and points its packages at this checkout.
fn unpack(archive: &str, folder: &Path) {
    let archive = root().join("checks/tests/frozen").join(archive);
    assert_succeeds(Command::new("tar").arg("-xzf").arg(archive).arg("-C").arg(folder));
    for package in fs::read_dir(folder).expect("a folder") {
        let package = package.expect("an entry").path();
        let manifest = package.join("Cargo.toml");
        let here = format!("path = \"{}/checks/", root().display());
        fs::write(&manifest, text(&manifest).replace("path = \"../../", &here)).expect("a file");
        fs::copy(root().join("Cargo.lock"), package.join("Cargo.lock")).expect("a lock file");
        fetch(&package);
    }
}

fn assert_succeeds(command: &mut Command) {
    let told = ran(command);
    assert_eq!(told.code, 0, "{command:?}\n{}{}", told.out, told.err);
}

#[test]
#[ignore = "compiles the search for packages outside the workspace: minutes. .ci/run does"]
fn packages_written_for_0_7_0_build_and_pass() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    unpack("0.7.0-4bb8b8ba.tar.gz", folder.path());
    let package = |name| folder.path().join(name);

    let scenarios = [
        ("template", 2),
        ("chain", 8),
        ("queue", 3),
        ("lock", 5),
        ("actor", 2),
        ("raft", 7),
        ("crdts", 2),
    ];
    for name in scenarios.map(|(name, _)| name).into_iter().chain(["tools", "wrapper"]) {
        assert_succeeds(&mut cargo("check", &package(name), &["--all-targets"]));
    }
    for name in ["template", "chain", "queue", "lock"] {
        assert_succeeds(&mut cargo("check", &package(name), &["--features", "nodes"]));
    }
    // Running them needs a further build of the search.
    if !is_whole() {
        return;
    }
    for (name, scenarios) in scenarios {
        assert_as_claimed(&package(name), "", scenarios);
        assert_succeeds(&mut cargo("build", &package(name), &["--all-targets"]));
    }
    assert_succeeds(&mut command(&package("tools"), &[]));

    // The wrapped library has a bug, for the reader to find.
    let swept = ran(&mut cargo("test", &package("wrapper"), &[]));
    assert!(swept.out.contains("linearizable is violated in"), "{}{}", swept.out, swept.err);
}
