//! `check new`: creates a package for a user's own protocol.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use clap::Args;

use crate::error::Failure;
use crate::files::{self, failed};
use crate::verdict::Status;

/// The files below `src`.
const SOURCES: &[(&str, &str)] = &[
    ("invariants.rs", include_str!("../../templates/primary-backup/invariants.rs")),
    ("main.rs", include_str!("../../templates/primary-backup/main.rs")),
    ("protocol.rs", include_str!("../../templates/primary-backup/protocol.rs")),
    ("scenarios.rs", include_str!("../../templates/primary-backup/scenarios.rs")),
];

/// The files below `src` with `--wrap`.
const WRAPPER: &[(&str, &str)] = &[
    ("main.rs", include_str!("../../templates/wrapper/main.rs")),
    ("adapter.rs", include_str!("../../templates/wrapper/adapter.rs")),
    ("library.rs", include_str!("../../templates/wrapper/library.rs")),
];

/// How the search and the protocol are compiled.
const PROFILE: &str = include_str!("../../templates/profile.toml");

/// What a new package holds, and the commands to try.
const ABOUT_PROTOCOL: (&str, &str) = (
    "a primary-backup protocol with two scenarios and two designs",
    "  cargo run                            # explores them, and prints a table
  cargo run -- explain does-not-wait   # the counterexample, step by step
  cargo run --features nodes -- demo   # a cluster that answers redis-cli",
);
const ABOUT_WRAPPER: (&str, &str) = (
    "an adapter around a small library, which yours replaces",
    "  cargo test   # raises clients and faults until it finds the library's defect",
);

const NO_CHECKOUT: &str = "the sources that built this program are gone: say where the package finds Holdfast, with \
    --to FOLDER or --to URL";

/// Options of `check new`.
#[derive(Args, Debug)]
pub struct New {
    /// The folder to create. The package is named after it.
    dir: PathBuf,
    /// Where the package gets Holdfast from: the folder of a checkout, or the URL of a git
    /// repository [default: the checkout that built this program].
    #[arg(long, value_name = "FOLDER|URL")]
    to: Option<String>,
    /// Creates an adapter for checking an existing implementation, instead of a new protocol.
    #[arg(long)]
    wrap: bool,
}

impl New {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let name = name(&self.dir)?;
        let is_used = fs::read_dir(&self.dir).is_ok_and(|mut files| files.next().is_some());
        if is_used || self.dir.is_file() {
            let said = format!("{} exists and is not empty: name another", self.dir.display());
            return Err(Failure::Usage(said));
        }
        let checkout = match &self.to {
            Some(url) if is_address(url) => None,
            Some(folder) => Some(named_checkout(Path::new(folder))?),
            None => Some(checkout().ok_or_else(|| Failure::Usage(NO_CHECKOUT.to_owned()))?),
        };
        let source = match &checkout {
            Some(folder) => format!("path = {:?}", folder.join(PACKAGE)),
            None => format!("git = {:?}", self.to.as_deref().unwrap_or_default()),
        };
        let write = |file: &str, text: &str| files::write(&self.dir.join(file), text);
        fs::create_dir_all(self.dir.join("src")).map_err(failed("making", &self.dir))?;
        write("Cargo.toml", &manifest(&name, &source, self.wrap))?;
        write(".gitignore", "/target\n")?;
        for (file, text) in if self.wrap { WRAPPER } else { SOURCES } {
            write(&format!("src/{file}"), text)?;
        }
        // This project's own versions, so that nothing is downloaded again.
        let lock = checkout.and_then(|folder| fs::read_to_string(folder.join("Cargo.lock")).ok());
        if let Some(lock) = lock {
            write("Cargo.lock", &lock)?;
        }
        let (what, commands) = if self.wrap { ABOUT_WRAPPER } else { ABOUT_PROTOCOL };
        writeln!(out, "{}: {what}", self.dir.display())?;
        writeln!(out, "It uses holdfast from {source}.\n")?;
        writeln!(out, "  cd {}\n{commands}", self.dir.display())?;
        Ok(Status::Fine)
    }
}

/// The package that protocols from outside depend on, in a checkout.
const PACKAGE: &str = "checks/holdfast";

/// Whether `text` is the address of a repository, and not a folder.
fn is_address(text: &str) -> bool {
    text.contains("://") || text.starts_with("git@")
}

/// The source folder that this program was built from, if it still exists.
fn checkout() -> Option<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).parent()?;
    is_checkout(folder).then(|| folder.to_path_buf())
}

fn is_checkout(folder: &Path) -> bool {
    folder.join(PACKAGE).join("Cargo.toml").is_file()
}

/// The checkout in `folder`, with its full path: the new package is elsewhere.
fn named_checkout(folder: &Path) -> Result<PathBuf, Failure> {
    if !is_checkout(folder) {
        let said = format!("{} is no checkout of Holdfast: it has no {PACKAGE}", folder.display());
        return Err(Failure::Usage(said));
    }
    fs::canonicalize(folder).map_err(failed("finding", folder))
}

/// The name of the package in `dir`.
fn name(dir: &Path) -> Result<String, Failure> {
    let name = dir.file_name().map(|name| name.display().to_string()).unwrap_or_default();
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if name.starts_with(|c: char| c.is_ascii_alphabetic()) && name.chars().all(is_part) {
        return Ok(name);
    }
    let said = format!(
        "\"{name}\" cannot name a package: it takes a letter, then letters, digits, - and _"
    );
    Err(Failure::Usage(said))
}

const FEATURES: &str = "\
[features]
# Nodes: `cargo run --features nodes -- demo`.
nodes = [\"holdfast/nodes\"]

";

fn manifest(name: &str, source: &str, wraps: bool) -> String {
    // Nodes do not run black boxes.
    let features = if wraps { "" } else { FEATURES };
    format!(
        "\
[package]
name = \"{name}\"
version = \"0.1.0\"
edition = \"2024\"

{features}[dependencies]
holdfast = {{ {source} }}
serde = {{ version = \"1\", features = [\"derive\"] }}

# A package of its own, also below another workspace.
[workspace]

{PROFILE}"
    )
}
