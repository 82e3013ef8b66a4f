//! Reads and writes files, with error messages that name the file.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::Failure;

pub(crate) fn read(file: &Path) -> Result<String, Failure> {
    fs::read_to_string(file).map_err(failed("reading", file))
}

pub(crate) fn write(file: &Path, text: &str) -> Result<(), Failure> {
    fs::write(file, text).map_err(failed("writing", file))
}

/// Reads recorded results, if the file exists.
pub(crate) fn read_json<T: DeserializeOwned>(file: &Path) -> Result<Option<T>, Failure> {
    if !file.exists() {
        return Ok(None);
    }
    serde_json::from_str(&read(file)?).map(Some).map_err(|error| invalid(file, error))
}

/// Records results.
pub(crate) fn write_json(file: &Path, record: &impl Serialize) -> Result<(), Failure> {
    let text = serde_json::to_string_pretty(record).map_err(|error| invalid(file, error))?;
    write(file, &(text + "\n"))
}

/// The nearest folder with a Cargo.lock, from this one upwards. `unfound` words the error for this
/// folder.
pub(crate) fn nearest_root(unfound: impl FnOnce(&Path) -> Failure) -> Result<PathBuf, Failure> {
    let here = std::env::current_dir().map_err(Failure::while_doing("finding this folder"))?;
    let root = here.ancestors().find(|folder| folder.join("Cargo.lock").is_file());
    root.map(Path::to_path_buf).ok_or_else(|| unfound(&here))
}

/// An error of the system while `doing` something to `path`.
pub(crate) fn failed(doing: &str, path: &Path) -> impl FnOnce(io::Error) -> Failure + use<> {
    Failure::while_doing(format!("{doing} {}", path.display()))
}

/// An error in the content of `file`.
pub(crate) fn invalid(file: &Path, problem: impl Display) -> Failure {
    Failure::Usage(format!("{}: {problem}", file.display()))
}

/// The first value of `name` in a file with lines like `name : value`.
pub(crate) fn field(file: &str, name: &str) -> Option<String> {
    let text = fs::read_to_string(file).ok()?;
    let mut fields = text.lines().filter_map(|line| line.split_once(':'));
    let (_, value) = fields.find(|(key, _)| key.trim() == name)?;
    Some(value.trim().to_owned())
}

/// Like [`field`], but converts a size in `kB` to bytes.
pub(crate) fn size_field(file: &str, name: &str) -> Option<u64> {
    let kibibytes: u64 = field(file, name)?.trim_end_matches("kB").trim().parse().ok()?;
    Some(kibibytes << 10)
}
