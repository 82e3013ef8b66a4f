//! Makes a copy of the workspace in which the protocols contain the mutants, and builds that copy
//! once for all mutants.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_check::mutation::written::{about, mirror, put_into};
use holdfast_mutants::{Seeding, Sources, Written, first_error};
use serde_json::Value;

use crate::protocols::{SHARED, Scope};

/// The files and folders that the build needs.
const COPIED: [&str; 5] = ["Cargo.toml", "Cargo.lock", "models", "impl", "checks"];

/// The folder of the copy.
const COPY: &str = "target/seeded-faults";

/// Copies the sources below `root`, inserts the mutants that are in `scope`, and builds this
/// program there. Returns the sources and the program.
///
/// # Errors
/// If a file cannot be read or written, or the copy does not compile.
pub(crate) fn build(
    root: &Path,
    seeding: &Seeding,
    scope: &Scope,
) -> Result<(Sources, PathBuf), String> {
    let copy = root.join(COPY);
    let sources =
        seeding.build(&copy, |sources| write(root, &copy, sources), || builder(&copy, scope))?;
    Ok((sources, copy.join("target/debug/seed-faults")))
}

/// Builds the program once more, with a `listed` mutant instead of the switches of its file.
/// Returns why that is impossible, if it is.
///
/// # Errors
/// If a file cannot be read or written, or cargo cannot be started.
pub(crate) fn build_with(
    root: &Path,
    listed: &Written,
    scope: &Scope,
    sources: &Sources,
) -> Result<Option<String>, String> {
    let copy = root.join(COPY);
    // This also removes the previous mutant.
    write(root, &copy, sources)?;
    let file = copy.join(&listed.file);
    fs::copy(root.join(&listed.file), &file).map_err(about(&file))?;
    if let Some(why) = put_into(listed, &copy)? {
        return Ok(Some(why));
    }
    let built = builder(&copy, scope).output().map_err(|error| format!("cargo: {error}"))?;
    Ok((!built.status.success()).then(|| format!("it does not compile: {}", first_error(&built))))
}

/// Builds the unit tests of `protocols` in the copy. Returns the program of each.
///
/// # Errors
/// If cargo cannot be started, or the tests do not compile.
pub(crate) fn build_unit_tests(
    root: &Path,
    protocols: impl Iterator<Item = &'static str>,
) -> Result<Vec<(&'static str, PathBuf)>, String> {
    let program = |protocol: &'static str| {
        let mut command = cargo(&root.join(COPY), "test");
        let (package, target) = if protocol == SHARED {
            ("holdfast-contract", "--lib".to_owned())
        } else {
            ("holdfast-models", format!("--test={}", protocol.replace('-', "_")))
        };
        command.args(["--no-run", "--package", package, &target]);
        let built = command.output().map_err(|error| format!("cargo: {error}"))?;
        let program = messages(&built).find_map(|it| it["executable"].as_str().map(PathBuf::from));
        let failed =
            || format!("the unit tests of {protocol} do not compile:\n{}", first_error(&built));
        Ok((protocol, program.ok_or_else(failed)?))
    };
    protocols.map(program).collect()
}

/// Writes the copy. Files that stay the same are left alone, so that little is compiled again.
fn write(root: &Path, copy: &Path, sources: &Sources) -> Result<(), String> {
    let mut texts = sources.texts();
    let packages: Vec<_> = texts.keys().filter_map(|file| package(root, file)).collect();
    for manifest in packages {
        let path = root.join(&manifest);
        let text = fs::read_to_string(&path).map_err(about(&path))?;
        let needs = "[dependencies]\nholdfast-switch.workspace = true\n";
        texts.insert(manifest, text.replacen("[dependencies]\n", needs, 1));
    }
    let other = |path: &Path| texts.get(path.strip_prefix(root).ok()?).cloned();
    COPIED.iter().try_for_each(|part| mirror(&root.join(part), &copy.join(part), &other))
}

/// The manifest of the package that has `file`.
fn package(root: &Path, file: &Path) -> Option<PathBuf> {
    let manifests = file.ancestors().skip(1).map(|folder| folder.join("Cargo.toml"));
    manifests.into_iter().find(|manifest| root.join(manifest).is_file())
}

/// The command that builds this program in the copy.
fn builder(copy: &Path, scope: &Scope) -> Command {
    let mut command = cargo(copy, "build");
    command.arg("--keep-going");
    command.args(["--package", "holdfast-check", "--bin", "seed-faults"]);
    command.args(["--no-default-features", "--features", "allocator"]);
    command.args(["--features", &scope.features().join(",")]);
    command
}

/// A command of cargo in the copy, which answers with [`messages`].
fn cargo(copy: &Path, subcommand: &str) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args([subcommand, "--quiet", "--message-format", "json"]).current_dir(copy);
    command.env("CARGO_TARGET_DIR", copy.join("target"));
    // Thousands of trials take longer than one build.
    command.env("CARGO_PROFILE_DEV_OPT_LEVEL", "1").env("CARGO_PROFILE_DEV_DEBUG", "0");
    command
}

fn messages(built: &Output) -> impl Iterator<Item = Value> {
    let lines = built.stdout.split(|byte| *byte == b'\n');
    lines.filter_map(|line| serde_json::from_slice(line).ok())
}
