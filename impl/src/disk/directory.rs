//! The implementation of a disk that real nodes use: a folder in the file system.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
#[cfg(unix)]
use std::time::UNIX_EPOCH;

use super::evidence::SYNCED;
use super::files::{BOOT, IDENTITY, LOCK, is_unfinished};
use super::label::LABEL;
use super::recovery::is_content;
use super::{Disk, DiskError};
use crate::private;

/// A folder that this process has locked.
#[derive(Clone, Debug)]
pub struct Directory(Arc<Open>);

#[derive(Debug)]
struct Open {
    path: PathBuf,
    /// The lock file. The operating system releases it when the process ends.
    _lock: File,
    /// Files that are open for writing. Each is written by one thread.
    files: Mutex<BTreeMap<String, Arc<File>>>,
}

impl Directory {
    /// Opens a folder, and creates it if it is missing.
    ///
    /// # Errors
    /// If it cannot be opened, or another process has locked it.
    pub fn open(path: &Path) -> Result<Self, DiskError> {
        let shown = path.display().to_string();
        private::make_folder(path).map_err(DiskError::failed("making", &shown))?;
        let lock =
            OpenOptions::new().create(true).truncate(false).write(true).open(path.join(LOCK));
        let lock = lock.map_err(DiskError::failed("opening", LOCK))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(DiskError::InUse),
            Err(TryLockError::Error(error)) => {
                return Err(DiskError::failed("locking", LOCK)(error));
            }
        }
        let files = Mutex::default();
        Ok(Self(Arc::new(Open { path: path.to_owned(), _lock: lock, files })))
    }

    /// Removes the files of a replica that could not start for the first time, and the folder if
    /// nothing else is in it.
    pub(crate) fn abandon(self) {
        let is_ours = |name: &&String| {
            [IDENTITY, BOOT, LABEL, LOCK, SYNCED].contains(&name.as_str())
                || is_content(name)
                || is_unfinished(name)
        };
        // Ignored if a file remains: the error that prevented the start is reported anyway.
        for name in self.list().unwrap_or_default().iter().filter(is_ours) {
            let _ = self.remove(name);
        }
        let _ = std::fs::remove_dir(&self.0.path);
    }

    fn files(&self) -> MutexGuard<'_, BTreeMap<String, Arc<File>>> {
        self.0.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path.join(name)
    }

    fn opened(&self, name: &str) -> io::Result<Arc<File>> {
        if let Some(file) = self.files().get(name) {
            return Ok(Arc::clone(file));
        }
        let mut options = OpenOptions::new();
        let file = options.create(true).truncate(false).write(true).open(self.path(name))?;
        let file = Arc::new(file);
        self.files().insert(name.to_owned(), Arc::clone(&file));
        Ok(file)
    }
}

impl Disk for Directory {
    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(&self.0.path)? {
            names.extend(entry?.file_name().into_string());
        }
        names.sort_unstable();
        Ok(names)
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        std::fs::read(self.path(name))
    }

    fn read_at(&self, name: &str, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let mut file = File::open(self.path(name))?;
        let left = file.metadata()?.len().saturating_sub(offset);
        let mut bytes = Vec::with_capacity(left.min(length as u64) as usize);
        file.seek(SeekFrom::Start(offset))?;
        file.take(length as u64).read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let mut file = &*self.opened(name)?;
        file.seek(SeekFrom::End(0))?;
        file.write_all(bytes)
    }

    fn overwrite(&self, name: &str, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let file = self.opened(name)?;
        #[cfg(unix)]
        return std::os::unix::fs::FileExt::write_all_at(&*file, bytes, offset);
        #[cfg(not(unix))]
        return (&*file).seek(SeekFrom::Start(offset)).and_then(|_| (&*file).write_all(bytes));
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        let file = self.opened(name)?;
        file.sync_data()?;
        // An open file accepts writes after it was removed, but no restart would find them.
        let is_there = std::fs::metadata(self.path(name));
        #[cfg(unix)]
        let is_there = is_there.and_then(|named| {
            use std::os::unix::fs::MetadataExt;
            let open = file.metadata()?;
            let is_same = (named.dev(), named.ino()) == (open.dev(), open.ino());
            is_same.then_some(()).ok_or_else(|| io::ErrorKind::NotFound.into())
        });
        is_there.map(drop).map_err(|error| {
            let cause = format!(
                "the file was removed, moved or replaced while the node was running ({error})"
            );
            io::Error::new(error.kind(), cause)
        })
    }

    fn truncate(&self, name: &str, length: u64) -> io::Result<()> {
        self.opened(name)?.set_len(length)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        std::fs::rename(self.path(from), self.path(to))?;
        let mut files = self.files();
        files.remove(to);
        if let Some(file) = files.remove(from) {
            files.insert(to.to_owned(), file);
        }
        Ok(())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.files().remove(name);
        std::fs::remove_file(self.path(name))
    }

    /// The inode number and the creation time. A copy may get the inode number of a removed file,
    /// but not its creation time.
    #[cfg(unix)]
    fn stamp(&self, name: &str) -> io::Result<u128> {
        use std::os::unix::fs::MetadataExt;
        let of_file = std::fs::metadata(self.path(name))?;
        let made = of_file.created().ok().and_then(|at| at.duration_since(UNIX_EPOCH).ok());
        let nanoseconds = made.map_or(0, |made| made.as_nanos() as u64);
        Ok(u128::from(of_file.ino()) << 64 | u128::from(nanoseconds))
    }

    fn sync_names(&self) -> io::Result<()> {
        File::open(&self.0.path)?.sync_all()
    }
}
