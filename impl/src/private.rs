//! Creates folders and files that only their owner can read, because they hold clients' data.

use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

/// Makes a folder, unless it exists. Missing folders above it are made as usual. All survive a
/// crash of the machine.
pub(crate) fn make_folder(path: &Path) -> io::Result<()> {
    let is_missing = |folder: &&Path| !folder.as_os_str().is_empty() && !folder.exists();
    let missing: Vec<_> = path.ancestors().take_while(is_missing).collect();
    if let Some(parent) = path.parent() {
        std::fs::create_dir_all(parent)?;
    }
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    builder.mode(0o700);
    match builder.create(path) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists && path.is_dir() => Ok(()),
        made => made.and_then(|()| missing.into_iter().try_for_each(sync_name)),
    }
}

/// Renames a file or a folder. The new name survives a crash of the machine.
pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    std::fs::rename(from, to)?;
    sync_name(to)
}

/// Syncs the folder that has `path`.
pub(crate) fn sync_name(path: &Path) -> io::Result<()> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    File::open(parent.unwrap_or(Path::new(".")))?.sync_all()
}

/// Options for a new file.
pub(crate) fn new_file() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.create_new(true).write(true);
    #[cfg(unix)]
    options.mode(0o600);
    options
}

/// Whether every user of the machine can reach the files of a folder, whose names are known.
pub(crate) fn is_open_to_all(folder: &Path) -> bool {
    #[cfg(unix)]
    return std::fs::metadata(folder).is_ok_and(|of| of.permissions().mode() & 0o001 != 0);
    #[cfg(not(unix))]
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::Folder;

    #[test]
    fn new_folders_and_files_are_for_their_owner_alone() {
        let folder = Folder::new("private");
        let data = folder.0.join("above/data");
        make_folder(&data).expect("there is room");
        make_folder(&data).expect("it exists");
        assert!(!is_open_to_all(&data));
        let file = data.join("file");
        new_file().open(&file).expect("there is room");
        let mode = std::fs::metadata(file).expect("it is there").permissions().mode();
        assert_eq!(mode & 0o077, 0);
    }
}
