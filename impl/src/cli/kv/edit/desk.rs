//! The document of `kv edit`. The editor shares it with the background thread that sends the edits
//! to a node.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::native::{Client, Document, Failure, Heard, Typed};
use holdfast_models::vocabulary::{Edit, Operation, Refusal};

use crate::cli::kv::Problem;

/// How often the text is read from the node.
const LOOKED_AT_EVERY: Duration = Duration::from_millis(200);

/// The deadline for one edit: as long as a user may leave an editor open. After a timeout it would
/// be unknown whether the edit took effect.
const ASKED_FOR: Duration = Duration::from_secs(24 * 60 * 60);

/// The deadline for one read.
const LOOK: Duration = Duration::from_secs(1);

/// A document with the state of its connection.
pub(super) struct Shared {
    pub(super) document: Document,
    /// When a node last answered; at first, when the first request was sent.
    pub(super) heard: Instant,
    /// The number of reads so far.
    looks: u64,
    /// Why sending has stopped, if it has.
    failed: Option<Problem>,
}

impl Shared {
    pub(super) const fn has_failed(&self) -> bool {
        self.failed.is_some()
    }

    /// Handles the result of `operation`, the document's next request at the moment `at`.
    fn take_in(
        &mut self,
        operation: &Operation,
        at: Typed,
        result: Result<Heard, Failure>,
    ) -> Result<(), Problem> {
        match result {
            Ok(heard) => {
                let taken = self.document.answered(operation, at, heard.outcome, &heard.context);
                taken.map_err(|found| Problem::No(format!("no text is there, but {found}")))?;
                self.looks += u64::from(!operation.is_update());
            }
            // This node lacks updates that the author has seen, or is busy. A retry can succeed.
            Err(Failure::Refused(Refusal::Behind) | Failure::Busy) => {}
            Err(Failure::Unreachable | Failure::Unanswered) if !operation.is_update() => {
                return Ok(());
            }
            Err(failure) => return Err(Problem::Failed(failure)),
        }
        self.heard = Instant::now();
        Ok(())
    }
}

/// A shared document, for its editor and for the sending thread.
#[derive(Clone)]
pub(super) struct Desk(Arc<Mutex<Shared>>);

impl Desk {
    pub(super) fn new(document: Document) -> Self {
        let shared = Shared { document, heard: Instant::now(), looks: 0, failed: None };
        Self(Arc::new(Mutex::new(shared)))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Shared> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts the thread that sends edits and reads the text regularly.
    pub(super) fn serve(&self, mut client: Client) {
        let desk = self.clone();
        std::thread::spawn(move || {
            let mut next_look = Instant::now();
            loop {
                let (terms, operation, at) = desk.lock().document.next();
                let mut patience = ASKED_FOR;
                if !operation.is_update() {
                    next_look = Instant::now() + LOOKED_AT_EVERY;
                    patience = LOOK;
                }
                let result = client.perform_on(terms, operation.clone(), patience);
                let is_in_vain = result.is_err();
                let mut shared = desk.lock();
                if let Err(problem) = shared.take_in(&operation, at, result) {
                    shared.failed = Some(problem);
                    return;
                }
                drop(shared);
                if is_in_vain {
                    std::thread::sleep(LOOKED_AT_EVERY);
                }
                while !desk.lock().document.next().1.is_update() && Instant::now() < next_look {
                    std::thread::sleep(Duration::from_millis(2));
                }
            }
        });
    }

    /// Waits until the text was read once. Returns whether it was.
    pub(super) fn is_opened(&self, patience: Duration) -> Result<bool, Problem> {
        Ok(self.wait(patience, |shared| shared.looks > 0)?.is_none())
    }

    /// Waits until all edits are acknowledged and the text was read after that. On a timeout,
    /// returns the number of unacknowledged edits.
    pub(super) fn synchronise(&self, patience: Duration) -> Result<Option<usize>, Problem> {
        let deadline = Instant::now() + patience;
        let left = || deadline.saturating_duration_since(Instant::now());
        if let Some(pending) = self.wait(left(), |shared| shared.document.pending().len() == 0)? {
            return Ok(Some(pending));
        }
        let before = self.lock().looks;
        // A read may have started before.
        self.wait(left(), |shared| shared.looks > before + 1)
    }

    /// Waits until `is_met`. On a timeout, returns the number of unacknowledged edits.
    fn wait(
        &self,
        patience: Duration,
        is_met: impl Fn(&Shared) -> bool,
    ) -> Result<Option<usize>, Problem> {
        let deadline = Instant::now() + patience;
        loop {
            let mut shared = self.lock();
            if let Some(problem) = shared.failed.take() {
                print_pending(&shared.document);
                return Err(problem);
            }
            if is_met(&shared) {
                return Ok(None);
            }
            if Instant::now() >= deadline {
                return Ok(Some(shared.document.pending().len()));
            }
            drop(shared);
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    /// Waits until all edits are acknowledged, or prints those that are not.
    pub(super) fn finish(&self, patience: Duration) -> Result<(), Problem> {
        match self.synchronise(patience)? {
            Some(pending) if pending > 0 => {
                print_pending(&self.lock().document);
                let problem = format!(
                    "no node has acknowledged the last {pending} edits, which are printed above. The first of them may still \
                     take effect"
                );
                Err(Problem::No(problem))
            }
            Some(_) | None => Ok(()),
        }
    }
}

/// Prints unacknowledged edits, so that the user can repeat them.
fn print_pending(document: &Document) {
    for edit in document.pending() {
        match edit {
            Edit::Insert { place, element } => eprintln!("insert {} {element}", place.0),
            Edit::Erase { place } => eprintln!("erase {}", place.0),
            // The editor makes no edits of sets.
            Edit::Include(element) | Edit::Exclude(element) => eprintln!("{element}"),
        }
    }
}
