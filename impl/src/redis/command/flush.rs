//! `FLUSHDB` in a store with several databases.
//!
//! It is one update of the store. But a node refuses that update while a member may run release
//! 0.4.0, which would not apply it. The command then commits a barrier, waits until its own replica
//! has applied it, and deletes the keys of that replica in batches.

use holdfast_models::vocabulary::{Key, Operation, Refusal, Reserved, StateMachine};

use super::database::Database;
use super::failure::{failed, partly_failed};
use super::step::{Answered, MOST_OVERTAKEN, Step};
use crate::native::Failure;
use crate::redis::codec::Response;

/// The size of a batch in bytes, and what a key adds to it beside its name.
const BATCH: usize = 128 << 10;
const OVERHEAD: usize = 32;

#[derive(Clone, Debug)]
pub(super) struct Flush {
    pub(super) database: Database,
    is_atomic: bool,
    /// The local store after the barrier.
    store: Option<StateMachine>,
    batch: Vec<Key>,
    /// The last deleted key.
    cursor: Option<Key>,
    deleted: usize,
    /// The number of conflicts since the last commit.
    conflicts: u16,
}

impl Flush {
    pub(super) const fn new(database: Database, store: Option<StateMachine>) -> Self {
        Self {
            database,
            is_atomic: store.is_none(),
            store,
            batch: Vec::new(),
            cursor: None,
            deleted: 0,
            conflicts: 0,
        }
    }

    pub(super) fn ask(&mut self) -> Step {
        // Under certification, one busy key makes a whole batch conflict.
        let mut room = BATCH.unbounded_shr(self.conflicts.into()).max(1);
        let fits = |key: &Key| {
            let left = room.saturating_sub(key.as_bytes().len() + OVERHEAD);
            std::mem::replace(&mut room, left) > 0
        };
        self.batch = match &self.store {
            None if self.is_atomic => vec![Reserved::Flush(self.database.0).key()],
            None => vec![Reserved::Barrier.key()],
            Some(store) => self
                .database
                .after(store, self.cursor.as_ref())
                .map(|(key, _)| key.clone())
                .take_while(fits)
                .collect(),
        };
        if self.batch.is_empty() {
            return Step::Answer(Response::OK);
        }
        let writes = self.batch.iter().map(|key| (key.clone(), None)).collect();
        Step::Ask(vec![Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }])
    }

    pub(super) fn resume(&mut self, answers: &[Answered]) -> Step {
        match (answers.iter().find_map(|it| it.as_ref().err()), &self.store) {
            (Some(Failure::Refused(Refusal::Conflict)), _) if self.conflicts < MOST_OVERTAKEN => {
                self.conflicts += 1
            }
            (Some(Failure::Refused(Refusal::Unsupported)), _) if self.is_atomic => {
                self.is_atomic = false
            }
            (None, _) if self.is_atomic => return Step::Answer(Response::OK),
            (Some(failure), None) => return Step::Answer(failed(*failure)),
            (Some(failure), Some(store)) => {
                return Step::Answer(partly_failed(
                    self.deleted,
                    self.database.after(store, None).count(),
                    *failure,
                ));
            }
            (None, None) => return Step::Replan,
            (None, Some(_)) => {
                self.deleted += self.batch.len();
                (self.cursor, self.conflicts) = (self.batch.pop(), 0);
            }
        }
        self.ask()
    }
}
