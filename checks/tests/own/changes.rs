//! Changes to a copy of the example `chain`, each with the report and the exit code that its author
//! gets.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;
use tempfile::TempDir;

use super::{example, run, type_in};
use crate::support::binary::assert_contains;
use crate::support::files::{files, text};

const VIOLATED: &str = "✗ A check is violated: steps-are-right (it does not stay idle).";
const PROOF: &str = "✗ The proof no longer covers the code: ";

/// A copy of the example under a name of its own, so that tests do not replace each other's
/// programs.
struct Chain(TempDir);

impl Chain {
    fn called(name: &str) -> Self {
        let (chain, original) =
            (Self(tempfile::tempdir().expect("a temporary folder")), example("chain"));
        fs::create_dir(chain.file("src")).expect("there is room");
        let manifests = ["Cargo.toml", "Cargo.lock"].map(|name| original.join(name));
        for file in files(&original.join("src"), "rs").into_iter().chain(manifests) {
            let copy = chain.0.path().join(file.strip_prefix(&original).expect("it is in there"));
            fs::copy(file, copy).expect("there is room");
        }
        let holdfast = original.join("../../holdfast").display().to_string();
        chain.edit("Cargo.toml", "../../holdfast", &holdfast);
        chain.edit("Cargo.toml", "name = \"chain\"", &format!("name = {name:?}"));
        chain
    }

    fn file(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn edit(&self, file: &str, old: &str, new: &str) {
        let source = text(&self.file(file));
        assert_eq!(source.matches(old).count(), 1, "{old}");
        fs::write(self.file(file), source.replace(old, new)).expect("it can be changed");
    }

    /// The location of the line of `file` that has `code`.
    fn line(&self, file: &str, code: &str) -> String {
        let at = text(&self.file(file)).lines().position(|line| line.contains(code)).expect(code);
        format!("{file}:{}", at + 1)
    }

    /// Runs the program, and demands its exit `code`, the `first` words of its output, and further
    /// `parts`.
    fn assert_reports(
        &self,
        arguments: &[&str],
        (code, first): (i32, &str),
        parts: &[&str],
    ) -> String {
        let ran = run(self.0.path(), arguments);
        let words = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            ran.code == code && words.starts_with(first),
            "{}: {}{}",
            ran.code,
            ran.out,
            ran.err
        );
        assert_contains(&words, parts);
        ran.out
    }
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_refuted_theorem_fails_the_run_in_every_format() {
    let chain = Chain::called("chain-with-a-weaker-guard");
    chain.edit("src/proof.rs", "when: s.stored(n, e) & is_next(n, m),", "when: is_next(n, m),");
    let guard = chain.line("src/proof.rs", "action(\"pass:");
    chain.assert_reports(&[], (1, PROOF), &["The theorem chain (chain) is refuted.", &guard]);
    let one = |format| ["run", "lost-answers", "--format", format];
    chain.assert_reports(&one("table"), (1, ""), &[PROOF]);
    chain.assert_reports(&one("markdown"), (1, "**✗ The proof"), &["| chain | chain | refuted |"]);
    chain.assert_reports(&one("junit"), (1, "<?xml"), &["<failure message=\"refuted\">"]);
    let json = chain.assert_reports(&one("json"), (1, "{"), &[]);
    let json: Value = serde_json::from_str(&json).expect("it is JSON");
    assert_eq!([&json["status"], &json["theorems"][0]["verdict"]], ["not-as-expected", "refuted"]);
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_failed_postcondition_does_not_hide_a_step_outside_the_proof() {
    let chain = Chain::called("chain-with-a-postcondition");
    let is_right = "|step| allows(step).and(step.postconditions(|it| \
                    holdfast::cluster::demand(it.input.is_none(), \"stay idle\")))";
    chain.edit("src/single_replica.rs", "every_step(allows)", &format!("every_step({is_right})"));
    let (check, handler) = (
        chain.line("src/single_replica.rs", "stay idle"),
        chain.line("src/protocol.rs", "fn step("),
    );
    let parts = ["it does not stay idle", &check, &handler, "8 of 8 scenarios as claimed"];
    chain.assert_reports(&[], (1, VIOLATED), &parts);
    chain.assert_reports(&["--fail-fast"], (1, VIOLATED), &["stopped at the first failure"]);
    // The postcondition ends every path at its first write, and this bug takes two.
    chain.edit(
        "src/protocol.rs",
        "if me == self.tail() {\n",
        "if is_late {} else if me == self.tail() {\n",
    );
    let is_late =
        "let is_late = replica.holds(&Entry { number: entry.number + 1, ..entry.clone() });";
    chain.edit(
        "src/protocol.rs",
        "if !replica.holds(&entry) {",
        &format!("{is_late} if !replica.holds(&entry) {{"),
    );
    let omitted = chain.line("src/refinement.rs", "account.omit(\"pass\"");
    chain.assert_reports(
        &["run", "chain:alone"],
        (1, PROOF),
        &["+relaxed", "omits the required action", &omitted],
    );
    chain.assert_reports(
        &["explain", "chain:alone/link-1+relaxed", "steps-are-right"],
        (1, ""),
        &[&omitted],
    );
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn a_field_that_peers_never_vary_fails_the_run_and_a_panic_has_its_location() {
    let chain = Chain::called("chain-with-a-constant-field");
    chain.edit("src/single_replica.rs", "Entry { number, key", "Entry { number: 0, key");
    let parts = [
        "`Entry.number` is not 0, although the code sends one",
        &chain.line("src/single_replica.rs", "fn inputs"),
    ];
    chain.assert_reports(&[], (1, "✗ New behaviour was never exercised."), &parts);
    chain.edit(
        "src/protocol.rs",
        "if !replica.holds(&entry) {",
        "assert!(me != self.tail());\nif !replica.holds(&entry) {",
    );
    let panic = format!("Panic: {}", chain.line("src/protocol.rs", "assert!(me"));
    chain.assert_reports(&[], (4, "✗ A handler panics."), &[&panic]);
}

#[test]
#[ignore = "compiles the search for a package outside the workspace: minutes. .ci/weekly does"]
fn weakened_checks_come_first_and_do_not_fail_the_run() {
    let chain = Chain::called("chain-with-weaker-checks");
    for command in ["git init\n", "git add .\n", "git commit -m Begin\n"] {
        type_in(chain.0.path(), command);
    }
    chain.edit(
        "src/proof.rs",
        "implies(s.acknowledged(e), s.stored(n, e))",
        "implies(s.acknowledged(e) & s.stored(n, e), s.stored(n, e))",
    );
    chain.edit("src/refinement.rs", "        holds REFINES_THE_PROOF;\n", "");
    let parts = [
        "\"all replicas have what is acknowledged\" was",
        "refines-the-proof is no longer checked",
    ];
    chain.assert_reports(
        &["--since", "HEAD"],
        (0, "Checks that were removed, weakened or edited"),
        &parts,
    );
}
