//! Creates a data folder so that an interrupted command leaves nothing that a node would start
//! from.

use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::disk::IDENTITY;
use crate::private::{rename, sync_name};

/// The folder that `mkfs` puts at the root of a volume.
const LOST_AND_FOUND: &str = "lost+found";

/// The subfolder in which an existing folder is filled.
const INSIDE: &str = "folder.unfinished";

pub(super) struct Staging<'a> {
    to: &'a Path,
    /// The folder to fill.
    pub(super) unfinished: PathBuf,
}

impl<'a> Staging<'a> {
    /// Returns `None` if something is at `to` already. An empty folder is accepted, because the
    /// root of a volume can be neither moved nor replaced.
    pub(super) fn of(to: &'a Path) -> Option<Self> {
        if !to.exists() {
            return Some(Self { to, unfinished: to.with_added_extension("unfinished") });
        }
        let is_harmless =
            |it: fs::DirEntry| it.file_name() == LOST_AND_FOUND || it.file_name() == INSIDE;
        let is_empty = fs::read_dir(to).ok()?.all(|it| it.is_ok_and(is_harmless));
        is_empty.then(|| Self { to, unfinished: to.join(INSIDE) })
    }

    /// Moves the files to their place.
    pub(super) fn finish(self) -> io::Result<()> {
        if !self.unfinished.starts_with(self.to) {
            return rename(&self.unfinished, self.to);
        }
        let names = fs::read_dir(&self.unfinished)?.map(|it| it.map(|it| it.file_name()));
        let mut names = names.collect::<io::Result<Vec<_>>>()?;
        // A node refuses a folder that has a log and no identity.
        names.sort_by_key(|name| !name.to_string_lossy().starts_with("log-"));
        let identity = self.to.join(IDENTITY);
        let last = identity.with_added_extension("unfinished");
        for name in names {
            // No other user may read data, whatever the permissions of the volume's root are.
            #[cfg(unix)]
            fs::set_permissions(
                self.unfinished.join(&name),
                std::os::unix::fs::PermissionsExt::from_mode(0o600),
            )?;
            let to = if name == IDENTITY { last.clone() } else { self.to.join(&name) };
            rename(&self.unfinished.join(&name), &to)?;
        }
        fs::remove_dir(&self.unfinished)?;
        sync_name(&last)?;
        rename(&last, &identity)
    }
}
