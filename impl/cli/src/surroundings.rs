//! Detects that the program runs among sources that it was not built from. It checks only its
//! built-in protocols, so its results say nothing about those sources.

use std::fs;
use std::path::{Path, PathBuf};

use crate::fingerprint::fingerprint;

/// Sources whose protocols are not those of this program.
pub(crate) enum OtherSources {
    /// A checkout of Holdfast that was edited, or is at another commit.
    Checkout(PathBuf),
    /// A package that depends on Holdfast, such as one that `holdfast new` has made.
    Package(PathBuf),
}

impl OtherSources {
    /// The nearest sources above the current folder, unless they are this program's own.
    pub(crate) fn nearest() -> Option<Self> {
        let here = std::env::current_dir().ok()?;
        let is_checkout = |folder: &Path| folder.join("models/cluster/Cargo.toml").is_file();
        let is_package = |folder: &Path| {
            let manifest = fs::read_to_string(folder.join("Cargo.toml")).unwrap_or_default();
            manifest.lines().any(|line| line.starts_with("holdfast = "))
        };
        let root = here.ancestors().find(|it| is_checkout(it) || is_package(it))?.to_owned();
        if !is_checkout(&root) {
            return Some(Self::Package(root));
        }
        let differs = fingerprint(&root) != env!("HOLDFAST_SOURCES");
        differs.then_some(Self::Checkout(root))
    }

    /// The explanation, with the command that passes `arguments` to a build of these sources.
    pub(crate) fn advice(&self, arguments: &str) -> String {
        let (root, cargo) = match self {
            Self::Checkout(root) => (root.display(), "cargo run --bin check"),
            Self::Package(root) => (root.display(), "cargo run"),
        };
        let dashes = if arguments.is_empty() { "" } else { " -- " };
        format!(
            "this program checks only the protocols that were built into it, and the sources in {root} differ from those.\n\
             To check the sources, go to that folder and run: {cargo}{dashes}{arguments}"
        )
    }
}
