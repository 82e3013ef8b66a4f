//! Writes: the coordinator sends them to all homes, and waits for a write quorum.

use super::step::Turn;
use crate::{
    Cell, Fallback, Message, Pending, Register, Safeguard, Stage, Tag, Timer, Versions, Wanted,
};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, ReplicaId, Value, Version};

impl Turn<'_> {
    /// Handles an update whose version needs no query.
    pub(crate) fn write(
        &mut self,
        author: Author,
        operation: Operation,
        key: &Key,
        value: Option<Value>,
    ) {
        let register = self.written(author, key, value, &Register::default());
        let wanted = Wanted::Homes(self.write_quorum(author));
        self.store(author, operation, register, wanted, Outcome::Done);
    }

    /// A register with the update's value, under a new version.
    pub(crate) fn written(
        &mut self,
        author: Author,
        key: &Key,
        value: Option<Value>,
        found: &Register,
    ) -> Register {
        let version = self.issue(author, key, found);
        let mut register = Register::of(Cell { version, value });
        if self.policy.keeps_siblings() {
            // It replaces only what its client has been shown.
            register.seen = self.known(author, key);
            register.seen.merge(&found.seen);
            if !self.policy.has(Safeguard::DotsTellUpdatesApart) {
                register.seen.merge(&self.held(key).seen);
            }
            register.seen.insert(version.dot());
            self.show(author, key, &register.seen);
        }
        register
    }

    /// Sends `register` to its homes, and tells the client `outcome` once enough homes have stored it.
    ///
    /// # Rule 2.4: *Store* a register
    /// 1. The request is `Storing`. Send `Store` to the other homes, and arm `Resend` and `Deadline`. A coordinator
    ///    that is a home *holds* the register, and counts that as a `Stored`.
    ///
    /// On the first page.
    pub(crate) fn store(
        &mut self,
        author: Author,
        operation: Operation,
        register: Register,
        wanted: Wanted,
        outcome: Outcome,
    ) {
        let Some(key) = operation.key().cloned() else { return };
        let targets = match wanted {
            Wanted::Homes(_) => self.homes(&key),
            Wanted::All(homes) => homes,
        };
        let holders = if targets.contains(self.me) {
            self.hold(&key, &register);
            [self.me].into_iter().collect()
        } else {
            self.observe(&register);
            Default::default()
        };
        let tag = self.tag(author);
        for home in targets.without(self.me).iter() {
            self.send(home, Message::Store { tag, key: key.clone(), register: register.clone() });
        }
        let hinted = Default::default();
        self.wait(author, operation, Stage::Storing { register, holders, hinted, wanted, outcome });
        self.conclude(author);
    }

    /// Handles a coordinator's write.
    ///
    /// # Rule 2.5: On message `Store`, at a home
    /// 1. *Hold* the register. Answer `Stored` with `m.tag` and the versions of the message, even if it holds a higher
    ///    version.
    ///
    /// On the first page.
    pub(crate) fn on_store(&mut self, from: ReplicaId, tag: Tag, key: &Key, register: &Register) {
        if !self.is_current(from, tag) {
            return;
        }
        if !self.is_home(key) {
            // ignored: the sender has another configuration.
            return;
        }
        self.hold(key, register);
        self.send(from, Message::Stored { tag, versions: register.versions() });
    }

    /// Handles a home's acknowledgement.
    ///
    /// # Rule 2.6: On message `Stored`, while the request is `Storing` these versions
    /// 1. Count the sender. With w homes, answer the client, and move the request from `pending` to `answered`.
    ///
    /// On the first page.
    pub(crate) fn on_stored(&mut self, from: ReplicaId, tag: Tag, versions: &[Version]) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Storing { register, holders, .. })
                if register.versions() == versions && !holders.contains(from) =>
            {
                *holders = holders.with(from);
                self.conclude(tag.author);
            }
            Some(
                Stage::Storing { .. }
                | Stage::Asking { .. }
                | Stage::Preparing { .. }
                | Stage::Accepting { .. }
                | Stage::Gathering { .. }
                | Stage::Settling { .. },
            )
            | None => {
                self.note_owed(from, tag);
                self.note_tombstone(from, versions);
            }
        }
    }

    /// Answers the client if enough homes have acknowledged.
    pub(crate) fn conclude(&mut self, author: Author) {
        let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
            return;
        };
        let Stage::Storing { register, holders, hinted, wanted, outcome } = stage else { return };
        let is_stored = match wanted {
            Wanted::All(homes) => homes.is_subset(*holders),
            Wanted::Homes(count) => {
                let counted = match self.policy.fallback {
                    Fallback::CountsForWrites => holders.union(*hinted),
                    Fallback::Nobody | Fallback::KeepsHints | Fallback::CountsForReads => *holders,
                };
                counted.len() >= usize::from(*count)
            }
        };
        if !is_stored {
            return;
        }
        if self.is_future(register) {
            self.effects.arm.push(Timer::CommitWait);
            return;
        }
        let (operation, register, outcome) = (operation.clone(), register.clone(), outcome.clone());
        let (holders, stood_in_for) = (*holders, *hinted);
        if operation.is_update()
            && let Some(key) = operation.key()
        {
            self.owe(author, key, &register, holders.union(stood_in_for));
        }
        if let Operation::Delete { key } | Operation::Take { key } = operation {
            self.begin_reaping(author, key, register, holders);
        }
        self.finish(author, outcome);
    }

    /// Whether the clock of some replica may not have reached the version yet, where commit wait is on.
    fn is_future(&self, register: &Register) -> bool {
        match self.policy.versions {
            Versions::CommitWait { uncertainty } => register
                .latest()
                .is_some_and(|cell| self.now.0 <= cell.version.time.saturating_add(uncertainty)),
            Versions::SingleWriter
            | Versions::Query
            | Versions::WallClock
            | Versions::HybridClock
            | Versions::HybridClockWithToken
            | Versions::Siblings => false,
        }
    }

    /// Commit wait: the clock is checked again.
    ///
    /// # Rule 4.2: On timer `CommitWait`
    /// 1. Try 2.6 again for each request.
    pub(crate) fn on_commit_wait(&mut self) {
        for author in self.authors() {
            self.conclude(author);
        }
    }
}
