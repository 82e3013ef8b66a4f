//! Finds the source code of this program, which is available when the program runs inside its
//! checkout or package.

use std::cell::OnceCell;
use std::path::{Path, PathBuf};
use std::{env, fs};

use holdfast_cluster::designs::DESIGNS;

use super::row::Row;
use crate::catalog::{AnyProtocol, AnyScenario, is_own};
use crate::error::Failure;
use crate::files;

/// The folder of recorded results, relative to the project's root.
const RECORDED: &str = "checks/recorded";

/// A checkout of this project, or the package of a protocol from outside.
pub(crate) struct Sources {
    pub(crate) root: PathBuf,
    /// The files that may have claims, each with its path below the root and its text.
    tables: OnceCell<Vec<(PathBuf, String)>>,
}

impl Sources {
    /// The nearest folder with a Cargo.lock, from this one upwards, if it has the sources.
    pub(crate) fn nearest() -> Result<Self, Failure> {
        let elsewhere = |folder: &Path| {
            Failure::Usage(format!("{} is not among the sources of this program", folder.display()))
        };
        let root = files::nearest_root(elsewhere)?;
        if !is_own() && !root.join(RECORDED).is_dir() {
            return Err(elsewhere(&root));
        }
        Ok(Self { root, tables: OnceCell::new() })
    }

    /// The file and line of a scenario's row.
    pub(crate) fn place(&self, entry: &AnyScenario) -> Option<String> {
        let (file, _, row) = self.row(entry)?;
        Some(format!("{}:{}", file.display(), row.line))
    }

    /// The row of a scenario, with the path and the text of its file.
    pub(crate) fn row(&self, entry: &AnyScenario) -> Option<(&Path, &str, Row)> {
        let quoted = format!("{:?}", entry.name);
        self.tables().iter().find_map(|(file, text)| {
            let row = match entry.section {
                DESIGNS if text.contains("designs!") => Row::of_design(text, entry.name),
                _ => text.contains(&quoted).then(|| Row::find(text, &quoted))?,
            };
            Some((file.as_path(), text.as_str(), row?))
        })
    }

    /// The folder of the package that has `file`. Both are below the root.
    pub(crate) fn package<'a>(&self, file: &'a Path) -> &'a Path {
        let is_package = |folder: &&Path| self.root.join(folder).join("Cargo.toml").is_file();
        file.ancestors().find(is_package).unwrap_or(file)
    }

    /// The folder of the package that has the scenarios of `protocol`, below the root.
    pub(crate) fn package_of(&self, protocol: &AnyProtocol) -> Option<&Path> {
        let (file, ..) = self.row(protocol.entries().next()?)?;
        Some(self.package(file))
    }

    pub(crate) fn tables(&self) -> &[(PathBuf, String)] {
        self.tables.get_or_init(|| {
            let mut tables = Vec::new();
            self.gather(Path::new(if is_own() { "" } else { "models" }), &mut tables);
            tables.sort();
            tables
        })
    }

    /// Collects the files below `folder` that may have claims. Unreadable files are skipped, so
    /// their rows are reported as not found.
    fn gather(&self, folder: &Path, tables: &mut Vec<(PathBuf, String)>) {
        for found in fs::read_dir(self.root.join(folder)).into_iter().flatten().flatten() {
            let (name, path) = (found.file_name(), folder.join(found.file_name()));
            if found.file_type().is_ok_and(|it| it.is_dir()) {
                if name != "target" && !name.as_encoded_bytes().starts_with(b".") {
                    self.gather(&path, tables);
                }
            } else if path.extension().is_some_and(|it| it == "rs")
                && let Ok(text) = fs::read_to_string(found.path())
                && ["scenarios!", "designs!", "claims!"].iter().any(|it| text.contains(it))
            {
                tables.push((path, text));
            }
        }
    }

    /// The file with the numbers of states, below the root.
    pub(crate) fn counts() -> PathBuf {
        Path::new(if is_own() { "" } else { RECORDED }).join("states.tsv")
    }

    /// A folder for uncommitted files, inside Cargo's target folder.
    pub(crate) fn scratch(&self) -> PathBuf {
        let target = env::var_os("CARGO_TARGET_DIR").and_then(|it| std::path::absolute(it).ok());
        target.unwrap_or_else(|| self.root.join("target")).join("holdfast")
    }
}
