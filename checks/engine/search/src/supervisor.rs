//! Stops searches when they reach a limit: the time limit of each search, the memory limit of all
//! searches together, or Ctrl-C.
//!
//! Searches by Stateright need this too, because Stateright has no memory limit, and ignores its
//! own time limit when it runs on one thread.

use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use std::thread;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::interrupt;
use crate::storage::{Checkpointing, Storage};

const HEARTBEAT: Duration = Duration::from_millis(10);

/// The least memory for successors that wait for comparison: with less, a search would mostly
/// compare.
pub(crate) const LEAST_ROOM: usize = 4 << 20;

/// Why a search ended early.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// The search reached its time limit.
    Time,
    /// The process reached its memory limit.
    Memory,
    /// The states are on disk, but the remaining data exceeds the memory limit.
    Parts,
    /// The states are on disk, but liveness can only be checked in memory.
    OnDisk,
    /// The disk is full, or failed. The text has the operation, the file and the error.
    Disk(String),
    /// There are too many states for 32-bit ids.
    Numbers,
    /// The user pressed Ctrl-C.
    Interrupted,
    /// Another scenario failed, and the run stops at the first failure.
    Failure,
    /// The search reached the shorter time limit that applies after a violation.
    Violation,
    /// Another process did not connect.
    Absent(u16),
    /// The connection to another process was lost.
    Lost(u16),
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Disk(said) => f.write_str(said),
            Self::Time => f.write_str("out of time"),
            Self::Memory => f.write_str("out of memory"),
            Self::Parts => f.write_str("out of memory for what cannot go to disk"),
            Self::OnDisk => f.write_str("out of memory for what has to come true in the end"),
            Self::Numbers => f.write_str("more states than 32 bits can number"),
            Self::Interrupted => f.write_str("interrupted"),
            Self::Failure => f.write_str("stopped at the first failure"),
            Self::Violation => f.write_str("stopped early, as something is violated"),
            Self::Absent(process) => write!(f, "process {process} did not come"),
            Self::Lost(process) => write!(f, "process {process} was lost"),
        }
    }
}

/// The time limit of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Patience {
    /// The limit without a violation.
    pub time: Duration,
    /// The limit after a violation, here or in another search of the same supervisor.
    pub once_violated: Duration,
}

/// Uses one limit, whether or not a violation is found.
impl From<Duration> for Patience {
    fn from(time: Duration) -> Self {
        Self { time, once_violated: time }
    }
}

/// The handle through which one search reports its progress to the [`Supervisor`], and learns that
/// it has to stop.
#[derive(Debug)]
pub struct SearchHandle {
    started: Instant,
    patience: Patience,
    /// Whether a search of the same supervisor has found a violation.
    violated: Arc<AtomicBool>,
    /// The properties that this search has found violated, as bits.
    own_violations: AtomicU32,
    is_paused: AtomicBool,
    cause: OnceLock<Cause>,
    /// An error of the disk after the search had been stopped, as in its last checkpoint.
    late_error: OnceLock<String>,
    states: AtomicUsize,
    most_states: AtomicUsize,
    interlude: Mutex<Option<BetweenLevels>>,
    /// The time of finished interludes, which does not count against the limit.
    credit: Mutex<Duration>,
    replica_states: OnceLock<Vec<(String, usize)>>,
    storage: Arc<Storage>,
    /// The memory limit of the process, in bytes.
    memory: u64,
    /// Whether states have to move to disk, and whether they have.
    spills: AtomicBool,
    spilled: AtomicBool,
}

type Work = dyn FnMut(usize, &SearchHandle) + Send;

/// See [`SearchHandle::between_levels`].
struct BetweenLevels(Box<Work>);

impl fmt::Debug for BetweenLevels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Interlude")
    }
}

impl SearchHandle {
    /// Asks the search to end. Only the first cause counts, and the first error of the disk.
    pub fn stop(&self, cause: Cause) {
        if let Err(Cause::Disk(said)) = self.cause.set(cause) {
            let _ = self.late_error.set(said);
        }
    }

    /// The value of `result`. If it is an error, asks the search to end with that cause.
    pub(crate) fn or_stop<T>(&self, result: Result<T, Cause>) -> Option<T> {
        result.map_err(|cause| self.stop(cause)).ok()
    }

    /// Whether the search has to end.
    #[must_use]
    pub fn is_stopped(&self) -> bool {
        self.cause.get().is_some()
    }

    /// Why the search has to end, if so.
    #[must_use]
    pub fn cause(&self) -> Option<Cause> {
        match (self.cause.get()?, self.late_error.get()) {
            (first @ Cause::Disk(_), _) | (first, None) => Some(first.clone()),
            (first, Some(said)) => Some(Cause::Disk(format!("{first}, and {said}"))),
        }
    }

    /// Reports a violation.
    pub fn found_violation(&self) {
        self.violated.store(true, Ordering::Relaxed);
    }

    /// Reports a violation of the property with this index.
    pub(crate) fn found_violation_of(&self, property: usize) {
        self.own_violations.fetch_or(1 << property, Ordering::Relaxed);
        self.found_violation();
    }

    /// Whether the search has reached a state that violates the property with this index.
    #[must_use]
    pub fn has_violated(&self, property: usize) -> bool {
        property < 32 && self.own_violations.load(Ordering::Relaxed) & 1 << property != 0
    }

    /// Pauses or resumes the search. Its time limit keeps running. A paused search ends if it is
    /// stopped, or if its memory is needed.
    pub fn set_paused(&self, is_paused: bool) {
        self.is_paused.store(is_paused, Ordering::Relaxed);
    }

    fn is_out_of_time(&self) -> Option<Cause> {
        let elapsed = self
            .elapsed()
            .saturating_sub(*self.credit.lock().unwrap_or_else(PoisonError::into_inner));
        if elapsed >= self.patience.time {
            Some(Cause::Time)
        } else if self.violated.load(Ordering::Relaxed) && elapsed >= self.patience.once_violated {
            Some(Cause::Violation)
        } else {
            None
        }
    }

    /// Adds `count` explored states. Waits while the search is paused.
    pub fn visit(&self, count: usize) {
        while self.is_paused.load(Ordering::Relaxed) && !self.is_stopped() {
            if self.spills.load(Ordering::Relaxed) {
                self.stop(Cause::Time);
            }
            thread::sleep(HEARTBEAT);
        }
        let states = self.states.fetch_add(count, Ordering::Relaxed) + count;
        if states > self.most_states.load(Ordering::Relaxed) {
            self.stop(Cause::Time);
        }
    }

    /// Ends the search as out of time once it has explored more than `states`. On one thread, it
    /// always ends at the same state.
    pub fn limit_states(&self, states: usize) {
        self.most_states.store(states, Ordering::Relaxed);
    }

    /// Makes the search call `work` with its state count after each level. The counts do not depend
    /// on the number of threads.
    pub fn between_levels(&self, work: Box<Work>) {
        *self.interlude.lock().unwrap_or_else(PoisonError::into_inner) = Some(BetweenLevels(work));
    }

    pub(crate) fn end_level(&self, states: usize) {
        if let Some(BetweenLevels(work)) =
            &mut *self.interlude.lock().unwrap_or_else(PoisonError::into_inner)
        {
            let begun = Instant::now();
            work(states, self);
            *self.credit.lock().unwrap_or_else(PoisonError::into_inner) += begun.elapsed();
        }
    }

    /// The number of explored states.
    #[must_use]
    pub fn states(&self) -> usize {
        self.states.load(Ordering::Relaxed)
    }

    /// Reports how many different states each replica had, with its title. Only the first report
    /// counts.
    pub fn report_replica_states(&self, counts: Vec<(String, usize)>) {
        let _ = self.replica_states.set(counts);
    }

    /// How many different states each replica had, with its title. Empty until the search has
    /// ended.
    #[must_use]
    pub fn replica_states(&self) -> &[(String, usize)] {
        self.replica_states.get().map_or(&[], Vec::as_slice)
    }

    /// The settings for storing states.
    #[must_use]
    pub fn storage(&self) -> &Storage {
        &self.storage
    }

    /// The settings for checkpoints, if they are written.
    #[must_use]
    pub fn checkpointing(&self) -> Option<&Checkpointing> {
        self.storage.checkpointing.as_ref()
    }

    /// Whether states have to move to disk.
    #[must_use]
    pub(crate) fn has_to_spill(&self) -> bool {
        self.storage.room.is_some() || self.spills.load(Ordering::Relaxed)
    }

    /// Reports that states have moved to disk, which took `held` bytes in memory. Returns the
    /// memory for successors that wait for comparison.
    pub(crate) fn has_spilled(&self, held: usize) -> usize {
        self.spilled.store(true, Ordering::Relaxed);
        let others = resident().saturating_sub(held as u64);
        let left = self.enough().saturating_sub(others);
        let left = || usize::try_from(left).unwrap_or(usize::MAX).max(LEAST_ROOM);
        self.storage.room.unwrap_or_else(left)
    }

    /// The resident memory of the process, and whether it is near the limit.
    #[must_use]
    pub(crate) fn resident(&self) -> (u64, bool) {
        let resident = resident();
        (resident, resident > self.enough())
    }

    /// Whether the process uses over half of its memory limit. Caches should then stay small, which
    /// costs less than moving states to disk.
    #[must_use]
    pub fn is_half_of_memory_used(&self) -> bool {
        resident() > self.memory / 2
    }

    /// The resident size above which memory has to be released.
    const fn enough(&self) -> u64 {
        self.memory / 8 * 7
    }

    /// The time since the start.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }
}

/// A supervisor that ends searches at their limits.
#[derive(Debug)]
pub struct Supervisor {
    watched: Arc<Watched>,
    storage: Arc<Storage>,
}

#[derive(Debug, Default)]
struct Watched {
    memory: u64,
    handles: Mutex<Vec<Weak<SearchHandle>>>,
    over: OnceLock<Cause>,
    violated: Arc<AtomicBool>,
}

impl Supervisor {
    /// A supervisor with a memory limit of `memory` bytes.
    ///
    /// # Panics
    /// If the system cannot start a thread.
    #[must_use]
    pub fn new(memory: u64) -> Self {
        let watched = Arc::new(Watched { memory, ..Watched::default() });
        let weak = Arc::downgrade(&watched);
        let watch = move || {
            while let Some(watched) = weak.upgrade() {
                watched.look();
                drop(watched);
                thread::sleep(HEARTBEAT);
            }
        };
        // The thread ends with the supervisor.
        let spawned = thread::Builder::new().name("supervisor".to_owned()).spawn(watch);
        spawned.expect("a process that explores may start threads");
        Self { watched, storage: Arc::default() }
    }

    /// Sets how the supervised searches store their states.
    #[must_use]
    pub fn storing(self, storage: Storage) -> Self {
        Self { storage: Arc::new(storage), ..self }
    }

    /// Supervises one more search, with the time limit `patience`.
    #[must_use]
    pub fn watch(&self, patience: impl Into<Patience>) -> Arc<SearchHandle> {
        let handle = Arc::new(SearchHandle {
            started: Instant::now(),
            patience: patience.into(),
            violated: Arc::clone(&self.watched.violated),
            own_violations: AtomicU32::new(0),
            is_paused: AtomicBool::new(false),
            cause: OnceLock::new(),
            late_error: OnceLock::new(),
            states: AtomicUsize::new(0),
            most_states: AtomicUsize::new(usize::MAX),
            interlude: Mutex::default(),
            credit: Mutex::default(),
            replica_states: OnceLock::new(),
            storage: Arc::clone(&self.storage),
            memory: self.watched.memory,
            spills: AtomicBool::new(false),
            spilled: AtomicBool::new(false),
        });
        self.watched.lock().push(Arc::downgrade(&handle));
        self.watched.look();
        handle
    }

    /// Ends all searches, also future ones.
    pub fn end_all(&self, cause: Cause) {
        let _ = self.watched.over.set(cause);
        self.watched.look();
    }

    /// Why all searches have to end, if so.
    #[must_use]
    pub fn is_over(&self) -> Option<Cause> {
        self.watched.over.get().cloned()
    }
}

impl Watched {
    fn lock(&self) -> std::sync::MutexGuard<'_, Vec<Weak<SearchHandle>>> {
        self.handles.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn look(&self) {
        if interrupt::is_raised() {
            let _ = self.over.set(Cause::Interrupted);
        }
        let handles: Vec<_> = {
            let mut handles = self.lock();
            handles.retain(|handle| handle.strong_count() > 0);
            handles.iter().filter_map(Weak::upgrade).collect()
        };
        for handle in &handles {
            if let Some(cause) = self.over.get().cloned().or_else(|| handle.is_out_of_time()) {
                handle.stop(cause);
            }
        }
        self.look_at_memory(&handles);
    }

    /// If memory is short, moves the states of the largest search to disk. If they are there
    /// already, ends that search. Waits until its memory is released before it acts again.
    fn look_at_memory(&self, handles: &[Arc<SearchHandle>]) {
        let resident = resident();
        let is = |flag: &AtomicBool| flag.load(Ordering::Relaxed);
        let running = || handles.iter().filter(|handle| !handle.is_stopped());
        let size = |handle: &&Arc<SearchHandle>| handle.states();
        let is_spilling = |handle: &Arc<SearchHandle>| is(&handle.spills) && !is(&handle.spilled);
        if resident > self.memory / 4 * 3
            && !handles.iter().any(is_spilling)
            && let Some(largest) = running().filter(|handle| !is(&handle.spilled)).max_by_key(size)
        {
            largest.spills.store(true, Ordering::Relaxed);
        }
        let is_leaving = |handle: &Arc<SearchHandle>| {
            matches!(handle.cause(), Some(Cause::Memory | Cause::Parts))
        };
        if resident > self.memory
            && !handles.iter().any(is_leaving)
            && let Some(largest) = running().max_by_key(size)
        {
            largest.stop(if is(&largest.spilled) { Cause::Parts } else { Cause::Memory });
        }
    }
}

/// The resident memory of the process in bytes, or 0 if the system does not report it.
fn resident() -> u64 {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem as u64)
}
