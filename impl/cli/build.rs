//! Records what the program is built from: the commit that `--version` prints, and a fingerprint of
//! the protocols.

#[path = "src/fingerprint.rs"]
mod fingerprint;

use std::fs;
use std::path::Path;
use std::process::Command;

/// Cargo writes the commit of a package into this file.
const PACKAGED: &str = ".cargo_vcs_info.json";

fn main() {
    let commit = packaged().or_else(checked_out).map(|commit| format!(" ({:.8})", commit.trim()));
    println!("cargo::rustc-env=HOLDFAST_COMMIT={}", commit.unwrap_or_default());
    println!("cargo::rerun-if-changed=build.rs");

    // A published package has no such folders, so every checkout differs from it.
    let root = Path::new("../..");
    println!("cargo::rustc-env=HOLDFAST_SOURCES={}", fingerprint::fingerprint(root));
    for folder in fingerprint::FOLDERS.map(|it| root.join(it)).iter().filter(|it| it.is_dir()) {
        println!("cargo::rerun-if-changed={}", folder.display());
    }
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
