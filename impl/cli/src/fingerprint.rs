//! A fingerprint of the protocols' sources. The build script records one, and the program compares
//! it with the checkout that it runs in.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

/// The folders of a checkout that decide verdicts: the protocols, their invariants, and the search.
pub(crate) const FOLDERS: [&str; 3] = ["models", "checks/scenarios", "checks/engine"];

/// The fingerprint of the Rust files in the [`FOLDERS`] below `root`, without tests and examples.
pub(crate) fn fingerprint(root: &Path) -> String {
    let mut hasher = DefaultHasher::new();
    FOLDERS.iter().for_each(|folder| add(&root.join(folder), &mut hasher));
    format!("{:016x}", hasher.finish())
}

fn add(folder: &Path, hasher: &mut DefaultHasher) {
    let mut found = Vec::from_iter(fs::read_dir(folder).into_iter().flatten().flatten());
    found.sort_by_key(fs::DirEntry::file_name);
    for entry in found {
        let (name, path) = (entry.file_name(), entry.path());
        if entry.file_type().is_ok_and(|it| it.is_dir()) {
            if !["tests", "examples", "target"].iter().any(|it| name == *it) {
                add(&path, hasher);
            }
        } else if path.extension().is_some_and(|it| it == "rs") {
            (name, fs::read(path).ok()).hash(hasher);
        }
    }
}
