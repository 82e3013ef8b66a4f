//! Finds the commit that `--version` prints, either in a git checkout or in a published package.

use std::fs;
use std::process::Command;

/// Cargo writes the commit of a package into this file.
const PACKAGED: &str = ".cargo_vcs_info.json";

fn main() {
    let commit = packaged().or_else(checked_out).map(|commit| format!(" ({:.8})", commit.trim()));
    println!("cargo::rustc-env=HOLDFAST_COMMIT={}", commit.unwrap_or_default());
    println!("cargo::rerun-if-changed=build.rs");
}

fn packaged() -> Option<String> {
    let text = fs::read_to_string(PACKAGED).ok()?;
    let (_, rest) = text.split_once("\"sha1\": \"")?;
    rest.split_once('"').map(|(commit, _)| commit.to_owned())
}

fn checked_out() -> Option<String> {
    let git = |words: &[&str]| {
        let output = Command::new("git").args(words).output().ok().filter(|it| it.status.success());
        output.and_then(|output| String::from_utf8(output.stdout).ok())
    };
    // Written whenever HEAD moves.
    let moves = git(&["rev-parse", "--git-path", "logs/HEAD"])?;
    println!("cargo::rerun-if-changed={}", moves.trim());
    git(&["rev-parse", "HEAD"])
}
