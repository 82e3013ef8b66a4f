//! Tests of dependencies that packages must not have.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// The lines of `cargo tree`, one for each package.
fn tree(flags: &[&str]) -> Vec<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--offline", "--prefix", "none"])
        .args(flags)
        .output()
        .expect("cargo runs, since it runs this test");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).expect("cargo prints UTF-8");
    text.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

/// The names of all packages that `package` depends on, with its default features.
fn dependencies(package: &str) -> Vec<String> {
    let lines = tree(&["--edges", "normal", "--package", package]);
    lines.iter().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

/// Otherwise `cargo test` compiles that library again, and all that `cargo run --bin check` has
/// built on it.
#[test]
fn tests_need_no_other_features_of_a_library_than_programs() {
    let [programs, tests] = ["normal,build", "normal,build,dev"]
        .map(|edges| tree(&["--workspace", "--format", "{p} {f}", "--edges", edges]));
    let changed: Vec<_> = programs.iter().filter(|library| !tests.contains(library)).collect();
    assert!(programs.len() > 100 && changed.is_empty(), "{changed:?}");
}

#[test]
fn state_machines_depend_neither_on_the_model_checker_nor_on_io() {
    let dependencies = dependencies("holdfast-models");
    assert!(dependencies.contains(&"imbl".to_owned()), "the list is of the right package");
    for banned in ["stateright", "tokio", "mio", "socket2", "tiny_http", "rand", "chrono"] {
        assert!(!dependencies.contains(&banned.to_owned()), "models depend on {banned}");
    }
}

#[test]
fn nodes_do_not_depend_on_the_model_checker() {
    let dependencies = dependencies("holdfast-node");
    assert!(dependencies.contains(&"holdfast-models".to_owned()), "nodes run the models");
    for banned in ["stateright", "holdfast-prove", "batsat"] {
        assert!(!dependencies.contains(&banned.to_owned()), "nodes depend on {banned}");
    }
}

/// The top-level folders of the workspace's packages that `package` needs, also for its tests.
fn folders(package: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("it is in the workspace");
    let lines = tree(&["--all-features", "--edges", "normal,build,dev", "--package", package]);
    let folder = |line: &String| {
        let (_, below) = line.split_once(&format!("({}/", root.display()))?;
        below.split(['/', ')']).next().map(str::to_owned)
    };
    lines.iter().filter_map(folder).collect()
}

#[test]
fn imports_point_from_checks_and_nodes_to_models() {
    let members = tree(&["--workspace", "--depth", "0"]);
    let models = concat!(env!("CARGO_MANIFEST_DIR"), "/../models");
    let models = format!("({}", Path::new(models).canonicalize().expect("it exists").display());
    let below = Vec::from_iter(members.iter().filter(|line| line.contains(&models)));
    assert!(below.len() > 10, "{members:?}");
    for package in below.iter().filter_map(|line| line.split(' ').next()) {
        assert_eq!(Vec::from_iter(folders(package)), ["models"], "{package}");
    }
    let of_checker = dependencies("holdfast-check");
    assert!(!of_checker.contains(&"holdfast-node".to_owned()), "the checker needs the nodes");
}

#[test]
fn a_users_protocol_compiles_no_built_in_protocol_and_no_tool_for_databases() {
    let dependencies = dependencies("holdfast");
    assert!(dependencies.contains(&"holdfast-search".to_owned()), "it can be explored");
    for banned in
        ["holdfast-databases", "holdfast-judge", "holdfast-single-leader", "holdfast-node"]
    {
        assert!(!dependencies.contains(&banned.to_owned()), "it compiles {banned}");
    }
}
