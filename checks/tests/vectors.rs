//! Tests of the test vectors: the behaviour diff, `--accept`, and the published runner.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_check::vectors::SPECIFIED;
use holdfast_space::vectors::eager::annotated;
use holdfast_space::vectors::replay::replay;
use tempfile::TempDir;

use crate::support::binary::{Ran, command, ran};
use crate::support::files::{root, text};

const FOLDER: &str = "spec-docs/specification/vectors";

#[test]
fn every_protocol_behaves_as_recorded() {
    assert_eq!(SPECIFIED.len(), 6);
    for specified in SPECIFIED {
        let (name, specification) = (specified.name(), (specified.specification)());
        let cases = specified.cases(root()).expect(name);
        let changed = cases.iter().find(|case| replay(&specification, case).change.is_some());
        assert_eq!(
            changed.map(|it| it.header.case),
            None,
            "see the behaviour diff of `check {name}`"
        );
        let is_current = cases.iter().all(|case| annotated(&specification, case) == *case);
        assert!(is_current, "{name}: `seed-faults --vectors` records the eager outputs again");
        let rules = specified.rules(root(), &specification).expect(name);
        let mut named = cases.iter().flat_map(|case| &case.header.rules);
        let unknown = named.find(|number| rules.iter().all(|rule| rule.number != **number));
        assert_eq!(unknown, None, "{name}: `seed-faults --vectors` notes the rules again");
        assert!(cases.iter().any(|case| case.header.section == "First page"), "{name}");
    }
}

/// A checkout with only the locking protocol, whose vectors the test can change.
struct Checkout(TempDir);

impl Checkout {
    fn new() -> Self {
        let checkout = Self(tempfile::tempdir().expect("there is a folder for temporary files"));
        let parts = [
            "Cargo.lock",
            "checks/recorded/states.tsv",
            "models/multi-leader/locking",
            "spec-docs/specification/locking.md",
            FOLDER,
        ];
        parts.iter().for_each(|part| copy(&root().join(part), &checkout.0.path().join(part)));
        checkout
    }

    fn file(&self, name: &str) -> PathBuf {
        self.0.path().join(FOLDER).join(name)
    }

    /// Replaces the first `old` in a file, as if an earlier version of the code had recorded `new`.
    fn edit(&self, name: &str, old: &str, new: &str) {
        let before = text(&self.file(name));
        assert!(before.contains(old), "{name} has no {old}");
        fs::write(self.file(name), before.replacen(old, new, 1)).expect("the copy can be written");
    }

    /// Runs `check`, and joins the lines of its report.
    fn check(&self, arguments: &[&str]) -> Ran {
        let ran = ran(command(arguments).current_dir(self.0.path()).env_remove("CARGO_TARGET_DIR"));
        Ran { out: Vec::from_iter(ran.out.split_whitespace()).join(" "), ..ran }
    }
}

fn copy(from: &Path, to: &Path) {
    if from.is_dir() {
        for entry in fs::read_dir(from).expect("it can be read").flatten() {
            copy(&entry.path(), &to.join(entry.file_name()));
        }
    } else {
        fs::create_dir_all(to.parent().expect("it is in a folder"))
            .and_then(|()| fs::copy(from, to))
            .expect("it can be copied");
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_changed_step_fails_the_run_until_a_complete_run_accepts_it() {
    let checkout = Checkout::new();
    let same = checkout.check(&["run", "locking:alone"]);
    same.assert_prints(0, "No recorded step changed");
    checkout.edit("locking.jsonl", r#","arm":["Repeat"]"#, "");
    checkout.edit("locking.encoding.jsonl", r#""bytes":""#, r#""bytes":"ff"#);
    let changed = checkout.check(&["run", "locking:alone", "--accept"]);
    assert_eq!(changed.code, 1, "{}{}", changed.out, changed.err);
    for part in [
        "Behaviour changed",
        "armed nothing before; now arms Repeat. See",
        "the wire version has to rise",
        "were not rewritten",
    ] {
        assert!(changed.out.contains(part), "{part}: {}", changed.out);
    }
    let accepted = checkout.check(&["run", "locking", "--accept"]);
    accepted.assert_prints(0, "1 cases changed, and 0 are new");
    for name in ["locking.jsonl", "locking.encoding.jsonl"] {
        assert!(
            text(&checkout.file(name)) == text(&root().join(FOLDER).join(name)),
            "{name} is not as before"
        );
    }
}

#[test]
fn a_damaged_file_is_refused_with_its_line() {
    let checkout = Checkout::new();
    checkout.edit("locking.jsonl", r#"{"input":"start""#, "<<<<<<< HEAD\n{\"input\":\"start\"");
    let refused = checkout.check(&["run", "locking:alone"]);
    assert!(refused.code == 2 && refused.err.contains("locking.jsonl:2"), "{}", refused.err);
}

#[test]
fn an_earlier_sync_is_a_change_of_our_own_behaviour() {
    let specified =
        SPECIFIED.iter().find(|it| it.name() == "single-leader").expect("it is compiled");
    let mut cases = specified.cases(root()).expect("they can be read").into_iter();
    let mut case = cases
        .find(|case| case.steps.iter().any(|it| it.output.unsynced))
        .expect("a leader writes lazily");
    case.header.configuration.settings.insert("persistence".to_owned(), "before-ack".to_owned());
    let change = replay(&(specified.specification)(), &case).change;
    assert_eq!(change.map(|it| it.step), case.steps.iter().position(|it| it.output.unsynced));
}

fn has_python() -> bool {
    let has_it = Command::new("python3")
        .args(["-c", "int | None"])
        .output()
        .is_ok_and(|it| it.status.success());
    if !has_it {
        let _ = writeln!(std::io::stderr(), "no Python 3.10 on PATH: the runner is NOT tested");
    }
    has_it
}

#[test]
fn the_first_page_passes_a_raft_that_syncs_early_and_fails_each_classic_bug() {
    if has_python() {
        let tried =
            ran(Command::new("python3").arg(root().join("checks/mutation/classic/bugs.py")));
        assert_eq!(tried.code, 0, "{}", tried.err);
    }
}

/// A replica that recites the recorded outputs. With the argument `forgetful`, it never saves its
/// vote for another replica.
const RECITER: &str = r#"
import json, sys
lines = open(sys.argv[1], encoding="utf-8")
case, disk = json.loads(input()), {}
assert json.loads(next(line for line in lines if line.startswith('{"case":%d,' % case["case"]))) == case
for given, step in zip(map(json.loads, sys.stdin), map(json.loads, lines)):
    disk = given.get("disk", disk) | step.get("disk", {})
    if "forgetful" in sys.argv and "RequestVote" in step.get("message", {}):
        disk["vote"] = None
    print(json.dumps(step | {"disk": disk, "lazy": step.get("unsynced")}), flush=True)
"#;

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_runner_passes_a_right_replica_and_names_the_rule_that_a_wrong_one_breaks() {
    let (runner, cases) =
        (root().join(FOLDER).join("run.py"), root().join(FOLDER).join("single-leader.jsonl"));
    assert!(
        text(&root().join(FOLDER).with_extension("md")).contains(&text(&runner)),
        "the page shows another runner"
    );
    if !has_python() {
        return;
    }
    let run = |section, bug| {
        ran(Command::new("python3")
            .args([&runner, &cases])
            .args([section, "python3", "-c", RECITER])
            .arg(&cases)
            .arg(bug))
    };
    for section in ["First page", "Lost disks"] {
        let right = run(section, "");
        assert_eq!(right.code, 0, "{}{}", right.out, right.err);
    }
    let wrong = run("First page", "forgetful");
    wrong.assert_prints(1, "'2.5'");
    assert_eq!(run("No such section", "").code, 1);
}
