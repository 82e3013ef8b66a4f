//! Implements the store phase: the coordinator sends a versioned value to all replicas of the key,
//! and waits for a write quorum.

use super::step::StepContext;
use crate::{
    Cell, Fallback, Message, Pending, Register, Safeguard, Stage, Tag, Timer, Versions, Wanted,
};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, ReplicaId, Value, Version};

impl StepContext<'_> {
    /// Starts an update without a query phase. This is possible if versions come from a clock or a
    /// counter, for example.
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

    /// Builds what an update writes: its value with a new version.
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
            // The update replaces only the versions that its client has seen or its query phase has
            // found. Others stay as siblings.
            register.seen = self.known(author, key);
            register.seen.merge(&found.seen);
            if !self.policy.has(Safeguard::DotsTellUpdatesApart) {
                register.seen.merge(&self.held(key).seen);
            }
            register.seen.insert(version.dot());
            self.show(author, key, &[version.dot()].into_iter().collect());
        }
        register
    }

    /// Starts the store phase: sends `register` to the key's replicas. The client gets `outcome`
    /// once enough of them have stored it.
    ///
    /// # Core rule 2.4: *Store* a register on the key's replicas (the store phase)
    /// 1. Set the request's `stage := Storing`. Remember the register and the outcome for the
    ///    client. Send `Store` to the other replicas of the key, and arm `Resend` and `Deadline`.
    /// 2. If the coordinator is itself a replica of the key, *hold* the register, and count that as
    ///    its own `Stored`.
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

    /// Stores a versioned value that a coordinator has sent, and acknowledges it.
    ///
    /// # Core rule 2.5: On message `Store`, at a replica of the key
    /// 1. *Hold* `m.register`.
    /// 2. Send `Stored` back, with `m.tag` and the versions of `m.register`. Do so even if this
    ///    replica has kept a higher version, since the coordinator only needs to know that the
    ///    replica has nothing older.
    pub(crate) fn on_store(&mut self, from: ReplicaId, tag: Tag, key: &Key, register: &Register) {
        if !self.is_current(from, tag) {
            return;
        }
        if !self.is_home(key) {
            // ignored: the message is for a key that this replica does not store, so the sender
            // must have a different configuration.
            return;
        }
        self.hold(key, register);
        self.send(from, Message::Stored { tag, versions: register.versions() });
    }

    /// Handles a replica's acknowledgement in the store phase.
    ///
    /// # Core rule 2.6: On message `Stored`, while the request is `Storing` the versions that the message names
    /// 1. Add the sender to the request's `holders`.
    /// 2. Once `holders` has w replicas, reply to the client with the outcome that was chosen when
    ///    the store phase began. Remove the request from `pending`, and save the reply in
    ///    `answered`.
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

    /// Replies to the client if enough replicas have stored the value, and the reply need not wait
    /// for clocks (commit wait).
    pub(crate) fn conclude(&mut self, author: Author) {
        let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author) else {
            return;
        };
        let Stage::Storing { register, holders, hinted, wanted, outcome } = stage else { return };
        let homes = operation.key().map(|key| self.homes(key)).unwrap_or_default();
        let stood_in_for = hinted.intersection(homes);
        let is_stored = match wanted {
            Wanted::All(homes) => homes.is_subset(*holders),
            Wanted::Homes(count) => {
                let counted = match self.policy.fallback {
                    Fallback::CountsForWrites => holders.union(stood_in_for).len(),
                    Fallback::Nobody | Fallback::KeepsHints | Fallback::CountsForReads => {
                        holders.len()
                    }
                };
                counted >= usize::from(*count)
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
        let holders = *holders;
        if let Some(key) = operation.key().filter(|_| outcome != Outcome::Indeterminate) {
            // Only now does a request reveal its values. One that fails must not let the client's
            // next write replace them.
            self.show(author, key, &register.seen);
        }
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

    /// Whether commit wait must delay the reply, because some replica's clock may not have passed
    /// the write's timestamp yet.
    fn is_future(&self, register: &Register) -> bool {
        match self.policy.versions {
            Versions::CommitWait { uncertainty } => register.latest().is_some_and(|cell| {
                self.now.wall.0 <= cell.version.time.saturating_add(uncertainty)
            }),
            Versions::SingleWriter
            | Versions::Query
            | Versions::WallClock
            | Versions::HybridClock
            | Versions::HybridClockWithToken
            | Versions::Siblings => false,
        }
    }

    /// Replies to the requests whose commit wait is over.
    ///
    /// # Rule 4.2: On timer `CommitWait`
    /// 1. For each request in its store phase, reply to the client if enough replicas have stored
    ///    the value, and every clock has passed the write's timestamp (rule 2.6).
    pub(crate) fn on_commit_wait(&mut self) {
        for author in self.authors() {
            self.conclude(author);
        }
    }
}
