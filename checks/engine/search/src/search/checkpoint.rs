//! Writes checkpoints, from which another process can continue a search.
//!
//! A checkpoint is a folder. Its data files contain all states, each encoded as a row of ids, and
//! the bits that encode their parents. They also contain example states (dictionary entries), from
//! which another process learns to translate the ids into its own (see
//! [`crate::step::dictionary`]). A *head* file contains the remaining results, and the valid length
//! of each data file.
//!
//! A checkpoint's data files are append-only. The head file is replaced atomically after they have
//! been synced, so the folder always contains a complete checkpoint. A resumed search writes new
//! data files with its own ids, and removes the old files after it has written its first head.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::Path;
use std::time::Instant;

use serde::{Deserialize, Serialize};

use crate::step::dictionary::{DictionarySender, Successors};
use crate::storage::Checkpointing;
use crate::store::block::{BLOCK, Block};
use crate::store::disk::encoded;
use crate::store::frames::{Writer, failed};
use crate::store::visited::Visited;
use crate::supervisor::Cause;

/// The name of the head.
pub(crate) const HEAD: &str = "head";

/// The progress of a search.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// The number of states at the last checkpoint.
    pub(crate) states: usize,
    /// The number of levels after the first, and the end of the last.
    pub(crate) depth: usize,
    pub(crate) level_end: usize,
    /// The first state that is not expanded.
    pub(crate) next: usize,
    pub(crate) generated: usize,
    /// The number of steps of each kind.
    pub(crate) counts: Vec<usize>,
    /// For each property, the first state that violates or reaches it.
    pub(crate) shown: Vec<Option<usize>>,
    /// The first state with a panic.
    pub(crate) panicked: Option<usize>,
    /// The first state on which a property panicked, with the property and its message.
    pub(crate) misjudged: Option<(usize, usize, String)>,
}

/// The file that is replaced atomically.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Head {
    /// The scenario and the build.
    pub(crate) of: String,
    /// The generation of the other files.
    pub(crate) generation: u64,
    /// The valid lengths of the other files.
    pub(crate) lens: [u64; 3],
    pub(crate) progress: Progress,
}

/// The files besides the head.
pub(crate) const FILES: [&str; 3] = ["states", "family", "lessons"];

pub(crate) fn file(generation: u64, index: usize) -> String {
    format!("{}-{generation}", FILES[index])
}

/// The number of parent bits in a frame: whole bytes.
const BITS: usize = 1 << 20;

/// Locks the folder of `plan`, and creates it if necessary. The file keeps other processes away
/// while it is open.
///
/// # Errors
/// If another process has locked it, or it cannot be written.
pub(crate) fn lock(plan: &Checkpointing) -> Result<File, Cause> {
    fs::create_dir_all(&plan.folder).map_err(|error| failed(&plan.folder, &error))?;
    let path = plan.folder.join("lock");
    let file = File::create(&path).map_err(|error| failed(&path, &error))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            Err(failed(&path, &"another process writes this checkpoint"))
        }
        Err(TryLockError::Error(error)) => Err(failed(&path, &error)),
    }
}

/// The writer of checkpoints.
pub(crate) struct Checkpoints<'a> {
    plan: Checkpointing,
    _lock: File,
    generation: u64,
    files: [Writer; 3],
    teller: DictionarySender,
    successors: Successors<'a>,
    /// The number of states and of parent bits in the files.
    states: usize,
    bits: usize,
    /// The number of expanded states that these bits cover.
    expanded: usize,
    last: Instant,
}

impl<'a> Checkpoints<'a> {
    /// The writer for a search with the first state `initial`.
    pub(crate) fn new(
        plan: &Checkpointing,
        lock: File,
        generation: u64,
        initial: &[u32],
        successors: Successors<'a>,
    ) -> Result<Self, Cause> {
        let create = |index| Writer::create(plan.folder.join(file(generation, index)));
        Ok(Self {
            plan: plan.clone(),
            _lock: lock,
            generation,
            files: [create(0)?, create(1)?, create(2)?],
            teller: DictionarySender::new(initial),
            successors,
            states: 0,
            bits: 0,
            expanded: 0,
            last: Instant::now(),
        })
    }

    pub(crate) fn is_due(&self) -> bool {
        self.last.elapsed() >= self.plan.every
    }

    /// Writes the changes since the last checkpoint. All states must have their numbers.
    pub(crate) fn write(&mut self, visited: &mut Visited, progress: Progress) -> Result<(), Cause> {
        self.explain(visited)?;
        let columns = visited.columns();
        let mut row = vec![0; columns];
        let mut block = Block::new(&vec![0; columns], 0);
        for index in self.states..progress.states {
            visited.fetch(index, &mut row)?;
            block.push(&row);
            if block.len() == BLOCK || index + 1 == progress.states {
                self.files[0].append(&encoded(&block))?;
                block = block.next();
            }
        }
        self.states = progress.states;
        let [states, parent_bits, entries] = &mut self.files;
        let lens = [states.sync()?, parent_bits.sync()?, entries.sync()?];
        let (of, generation) = (self.plan.of.clone(), self.generation);
        self.replace_head(&Head { of, generation, lens, progress })?;
        self.last = Instant::now();
        Ok(())
    }

    /// Writes parent bits, and a dictionary entry for each row with new numbers.
    fn explain(&mut self, visited: &mut Visited) -> Result<(), Cause> {
        let columns = visited.columns();
        let (mut row, mut parent) = (vec![0; columns], vec![0; columns]);
        // The first state has no parent.
        let mut child = self.states.max(1);
        let end = visited.parent_bits().len();
        while self.bits < end {
            let count = BITS.min(end - self.bits);
            let mut packed = vec![0_u8; count.div_ceil(8)];
            for at in 0..count {
                if !visited.parent_bits().get(self.bits + at) {
                    self.expanded += 1;
                    continue;
                }
                packed[at / 8] |= 1 << (at % 8);
                visited.fetch(child, &mut row)?;
                child += 1;
                if !self.teller.has_told(&row) {
                    visited.fetch(self.expanded, &mut parent)?;
                    let entry = self.teller.tell(&parent, &mut self.successors);
                    let numbers = entry.of.iter().chain(&entry.successors);
                    let bytes: Vec<_> = numbers.flat_map(|number| number.to_le_bytes()).collect();
                    self.files[2].append(&bytes)?;
                }
            }
            let mut content = (count as u32).to_le_bytes().to_vec();
            content.extend(packed);
            self.files[1].append(&content)?;
            self.bits += count;
        }
        Ok(())
    }

    fn replace_head(&self, head: &Head) -> Result<(), Cause> {
        let folder = &self.plan.folder;
        let replace = || {
            let mut text = serde_json::to_vec(head)?;
            let checksum = crc32fast::hash(&text);
            writeln!(text, "\n{checksum:08x}")?;
            let new = folder.join("head.new");
            let mut file = File::create(&new)?;
            file.write_all(&text)?;
            file.sync_all()?;
            fs::rename(new, folder.join(HEAD))?;
            sync_folder(folder)
        };
        replace().map_err(|error: io::Error| failed(&folder.join(HEAD), &error))?;
        self.remove_older();
        Ok(())
    }

    /// Removes the files of the previous generation.
    fn remove_older(&self) {
        let Some(older) = self.generation.checked_sub(1) else { return };
        for index in 0..FILES.len() {
            // Ignored: leftover files do no harm.
            let _ = fs::remove_file(self.plan.folder.join(file(older, index)));
        }
    }
}

/// Makes names of files durable.
fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) { File::open(folder)?.sync_all() } else { Ok(()) }
}

impl Head {
    /// Reads the head in `folder`, if it belongs to the scenario and build of `plan`.
    pub(crate) fn read(plan: &Checkpointing) -> Result<Self, Cause> {
        let path = plan.folder.join(HEAD);
        let text = fs::read_to_string(&path).map_err(|error| failed(&path, &error))?;
        let parsed = text.trim_end().rsplit_once('\n').and_then(|(json, checksum)| {
            let checksum = u32::from_str_radix(checksum, 16).ok()?;
            (crc32fast::hash(json.as_bytes()) == checksum).then_some(())?;
            serde_json::from_str::<Self>(json).ok()
        });
        let head = parsed.ok_or_else(|| failed(&path, &"not as it was written"))?;
        if head.of != plan.of {
            let said = format!("is a checkpoint of {}, and this is {}", head.of, plan.of);
            return Err(failed(&path, &said));
        }
        Ok(head)
    }
}

/// Checks that a search can be resumed according to `plan`.
///
/// # Errors
/// If there is no checkpoint, or it belongs to another scenario or build.
pub fn may_resume(plan: &Checkpointing) -> Result<(), Cause> {
    Head::read(plan).map(drop)
}
