//! Damaged folders, and folders that are replaced by a copy.

use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use super::FaultyCluster;
use crate::processes::cluster::node;
use crate::support::used;

/// The reasons that nodes have to name.
pub(super) const DAMAGED: &str = "cannot be read from byte";
pub(super) const FORGOTTEN: &str = "this disk has lost synced data";

/// A byte of a file.
struct Byte {
    file: PathBuf,
    at: u64,
}

impl Byte {
    /// Changes the bits of the byte that `mask` has. A second call changes them back.
    fn flip(&self, mask: u8) {
        let mut file =
            File::options().read(true).write(true).open(&self.file).expect("it is there");
        let mut byte = [0];
        file.seek(SeekFrom::Start(self.at)).expect("it is within");
        file.read_exact(&mut byte).expect("it is within");
        file.seek(SeekFrom::Start(self.at)).expect("it is within");
        file.write_all(&[byte[0] ^ mask]).expect("there is room");
    }
}

/// The files that a boot reads: the latest snapshot, and the log since then.
fn files_in_use(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder).expect("it is ours").map(|file| file.expect("it is ours"));
    let mut names: Vec<_> = files.filter_map(|file| file.file_name().into_string().ok()).collect();
    names.retain(|name| !name.ends_with(".unfinished"));
    let number = |name: &str| name.split_once('-').map(|(_, number)| number.to_owned());
    let latest = names.iter().filter(|name| name.starts_with("snapshot-")).max().cloned();
    let since = latest.as_deref().and_then(number);
    let logs = names.iter().filter(|name| name.starts_with("log-") && number(name) >= since);
    logs.cloned().chain(latest).map(|name| folder.join(name)).collect()
}

impl FaultyCluster {
    /// Corrupts a byte on a stopped replica's disk, checks that the node refuses to start and names
    /// the file, and restores the byte.
    pub(super) fn refuse_damage(&mut self, replica: usize) {
        let files = files_in_use(&self.processes.data(replica));
        let file = files[self.random.below(files.len() as u64) as usize].clone();
        let byte = Byte { at: self.random.below(used(&file)), file };
        let mask = 1 << self.random.below(8);
        byte.flip(mask);
        let name = byte.file.file_name().expect("it has one").to_string_lossy();
        self.start(replica);
        // A node that wrongly starts exits with success when its input closes.
        assert!(!self.processes.stop(replica), "{name}, byte {}: it starts", byte.at);
        let said = fs::read_to_string(self.log(replica)).expect("it was written");
        assert!(said.contains(&format!("{name} {DAMAGED}")), "{name}, byte {}: {said}", byte.at);
        *self.refusals.entry(DAMAGED).or_default() += 1;
        byte.flip(mask);
    }

    /// Copies the folder of a running replica.
    pub(super) fn copied(&mut self, replica: usize) -> PathBuf {
        self.copies += 1;
        let copy = self.processes.folder.join(format!("copy-{replica}-{}", self.copies));
        let made = node().arg("backup").arg(self.processes.data(replica)).arg(&copy).output();
        let made = made.expect("the binary was built");
        assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
        copy
    }

    /// Replaces a stopped replica's folder with `copy`, and starts the replica, which has to detect
    /// the rollback. The first rollback uses the initial copy, which predates other boots. A second
    /// such rollback would have to wait an hour, so that nodes can distinguish the boots.
    pub(super) fn set_back(&mut self, replica: usize, copy: PathBuf) {
        let folder = self.processes.data(replica);
        fs::remove_dir_all(&folder).expect("it is ours");
        let copy = self.first_copies.remove(&replica).unwrap_or(copy);
        fs::rename(copy, &folder).expect("it is ours");
        self.start(replica);
        let log = self.log(replica);
        self.processes.wait("it notices that the folder is a copy", |_| {
            fs::read_to_string(&log).is_ok_and(|said| said.contains(FORGOTTEN))
        });
        *self.refusals.entry(FORGOTTEN).or_default() += 1;
    }
}
