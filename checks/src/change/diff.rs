//! Asks `git` which lines differ from the last commit.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Changed lines of each file below a folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Changed(BTreeMap<PathBuf, Vec<RangeInclusive<usize>>>);

impl Changed {
    /// The lines below `folder` that differ from the last commit. Lines of new files only count
    /// once git tracks them.
    ///
    /// # Errors
    /// If git cannot be started, or the folder is in no repository.
    pub fn below(folder: &Path) -> Result<Self, String> {
        Self::since("HEAD", folder)
    }

    /// The lines below `folder` that differ from `commit`.
    ///
    /// # Errors
    /// If git cannot be started, the folder is not in a repository, or the commit does not exist.
    pub fn since(commit: &str, folder: &Path) -> Result<Self, String> {
        let mut command = Command::new("git");
        command.args(["diff", "--unified=0", "--no-color", "--no-ext-diff", "--relative"]);
        command.args(["--end-of-options", commit, "--"]);
        let told = command.current_dir(folder).output().map_err(|error| format!("git: {error}"))?;
        if !told.status.success() {
            return Err(format!("git diff: {}", String::from_utf8_lossy(&told.stderr).trim()));
        }
        Ok(Self::parse_diff(&String::from_utf8_lossy(&told.stdout)))
    }

    /// Parses the output of `git diff --unified=0`.
    pub(crate) fn parse_diff(difference: &str) -> Self {
        let mut changed = Self::default();
        let mut file = PathBuf::new();
        for line in difference.lines() {
            if let Some(name) = line.strip_prefix("+++ b/") {
                file = name.into();
            }
            let hunk = line.strip_prefix("@@ -").and_then(|rest| rest.split(" +").nth(1));
            let Some(new) = hunk.and_then(|rest| rest.split(' ').next()) else { continue };
            let (first, count) = new.split_once(',').unwrap_or((new, "1"));
            if let (Ok(first), Ok(count)) = (first.parse::<usize>(), count.parse::<usize>()) {
                // A deletion counts as a change to the line before it.
                let last = first + count.max(1) - 1;
                changed.0.entry(file.clone()).or_default().push(first..=last);
            }
        }
        changed
    }

    /// The files that have changed.
    pub(crate) fn files(&self) -> impl Iterator<Item = &Path> {
        self.0.keys().map(PathBuf::as_path)
    }

    /// Whether a file below `folder` has changed.
    pub(crate) fn touches(&self, folder: &Path) -> bool {
        self.0.keys().any(|file| file.starts_with(folder))
    }

    /// Whether one of `lines` of `file` has changed.
    #[must_use]
    pub fn meets(&self, file: &Path, lines: &RangeInclusive<usize>) -> bool {
        let changed = self.0.get(file).map_or(&[][..], Vec::as_slice);
        changed.iter().any(|new| new.start() <= lines.end() && lines.start() <= new.end())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_names_the_new_lines() {
        let changed = Changed::parse_diff(
            "diff --git a/a.rs b/a.rs\n--- a/a.rs\n+++ b/a.rs\n@@ -3 +3,2 @@ fn a() {\n-x\n+y\n+z\n\
             @@ -9,2 +9,0 @@\n-x\n-y\n",
        );
        let meets = |lines| changed.meets(Path::new("a.rs"), &lines);
        assert!(meets(1..=3) && meets(4..=8) && meets(9..=9));
        assert!(!meets(1..=2) && !meets(5..=8) && !meets(10..=12));
        assert!(!changed.meets(Path::new("b.rs"), &(3..=3)));
    }
}
