//! Compare-and-set: homes agree on each value of a register by Paxos (Lamport 1998; Rystsov 2018, CASPaxos).
//! They agree on a value and not on a log, so that every change is one round.

use std::collections::BTreeMap;

use super::read::Change;
use super::step::Turn;
use crate::{Cell, Message, Pending, Register, Safeguard, Stage, Tag};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Version,
};

/// Order of ballots. The author of a value has no part in it: a proposer that finds a value goes on with it,
/// under its own ballot.
pub(crate) const fn rank(ballot: Version) -> (u64, u64, ReplicaId) {
    (ballot.time, ballot.tick, ballot.origin)
}

impl Turn<'_> {
    /// Prepare phase: asks homes to promise a new ballot, and to ignore lower ones.
    ///
    /// # Rule 6.1: Prepare
    /// 1. Raise the time of `clock` above itself, the key's promised ballot and its version, and persist. The ballot is
    ///    (that time, `incarnation`, the request, this replica). Ballots compare without their requests.
    /// 2. The request is `Preparing`. Send `Prepare` to the other homes; a coordinator that is a home promises, too.
    ///    Arm `Resend` and `Deadline`, and go on with 6.3.
    pub(crate) fn prepare(&mut self, author: Author, operation: Operation, key: &Key) {
        let ballot = self.next_ballot(author, key);
        let mut promises = BTreeMap::new();
        if self.is_home(key) {
            promises.insert(self.me, self.held(key));
            self.promise(key, ballot);
        }
        let tag = self.tag(author);
        for home in self.other_homes(key).iter() {
            self.send(home, Message::Prepare { tag, key: key.clone(), ballot });
        }
        self.wait(author, operation, Stage::Preparing { ballot, promises });
        self.propose_if_promised(author);
    }

    /// A ballot above all that this replica knows of. It uses none twice, not even after a restart.
    fn next_ballot(&mut self, author: Author, key: &Key) -> Version {
        let durable = &self.replica.durable;
        let promised = durable.promised.get(key).map_or(0, |ballot| ballot.time);
        let held = self.held(key).latest().map_or(0, |cell| cell.version.time);
        let time = durable.clock.0.max(promised).max(held).saturating_add(1);
        self.replica.durable.clock.0 = time;
        self.persist();
        Version { time, tick: self.replica.durable.incarnation, author, origin: self.me }
    }

    fn promise(&mut self, key: &Key, ballot: Version) {
        self.replica.durable.promised.insert(key.clone(), ballot);
        self.persist();
    }

    /// The promised ballot, if it is higher.
    fn preempting(&self, key: &Key, ballot: Version) -> Option<Version> {
        let promised = self.replica.durable.promised.get(key).copied();
        let is_kept = self.policy.has(Safeguard::PromisesKept);
        promised.filter(|promised| is_kept && rank(*promised) > rank(ballot))
    }

    /// Handles a proposer's request for a promise.
    ///
    /// # Rule 6.2: On message `Prepare`, at a home that is not in doubt
    /// 1. If `promised` is above the ballot, answer `Preempted`. Otherwise persist the ballot as `promised`, and answer
    ///    `Promise` with the key's register.
    pub(crate) fn on_prepare(&mut self, from: ReplicaId, tag: Tag, key: &Key, ballot: Version) {
        if !self.is_home(key) {
            // ignored: the sender has another configuration.
            return;
        }
        if let Some(promised) = self.preempting(key, ballot) {
            self.send(from, Message::Preempted { tag, ballot, promised });
            return;
        }
        self.promise(key, ballot);
        let register = self.held(key);
        self.send(from, Message::Promise { tag, ballot, register });
    }

    /// Handles a home's promise.
    ///
    /// # Rule 6.3: On message `Promise`, while the request is `Preparing` this ballot
    /// 1. With r promises, let found be the highest register. If it is not below the ballot, prepare again above it
    ///    (6.1).
    /// 2. Execute the operation on found, as 2.3 does; `Add` and `CompareAndSet` work as on [the store of a
    ///    log](common.md#the-store-of-a-log), and are not executed again if this request wrote found. The proposal is
    ///    the new value with the ballot as its version; or, if nothing is written, found's value and request under the
    ///    ballot.
    /// 3. The request is `Accepting`. Send `Propose` to the other homes; a coordinator that is a home holds it, and
    ///    counts, unless it has promised more. Go on with 6.5.
    pub(crate) fn on_promise(
        &mut self,
        from: ReplicaId,
        tag: Tag,
        promised: Version,
        register: Register,
    ) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Preparing { ballot, promises }) if *ballot == promised => {
                promises.entry(from).or_insert(register);
                self.propose_if_promised(tag.author);
            }
            // ignored: enough others were faster.
            Some(
                Stage::Preparing { .. }
                | Stage::Asking { .. }
                | Stage::Storing { .. }
                | Stage::Accepting { .. }
                | Stage::Gathering { .. }
                | Stage::Settling { .. },
            )
            | None => {}
        }
    }

    /// Applies the operation to the latest value that any of the homes has accepted, and proposes the
    /// result, once enough homes have promised. Any value that is agreed on is among their answers.
    fn propose_if_promised(&mut self, author: Author) {
        let Some(Pending { operation, stage: Stage::Preparing { ballot, promises }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        if promises.len() < usize::from(self.policy.read_quorum) {
            return;
        }
        let (operation, ballot) = (operation.clone(), *ballot);
        let found = self.merged(promises);
        if let Some(later) = found.latest().map(|cell| cell.version)
            && rank(later) >= rank(ballot)
        {
            self.prepare_above(later, author, operation);
            return;
        }
        let change = match self.done_before(author, &operation, &found) {
            Some(outcome) => Change::Keep(outcome),
            None => self.change(&operation, &found),
        };
        let (cell, outcome) = match change {
            Change::Put(value, outcome) => (Cell { version: ballot, value }, outcome),
            Change::Keep(outcome) if self.policy.has(Safeguard::SerialReadsPropose) => {
                // Only a few homes may have accepted this value. Later proposals must not
                // find another one.
                let before = found.latest();
                let author = before.map_or(author, |cell| cell.version.author);
                let value = before.and_then(|cell| cell.value.clone());
                (Cell { version: Version { author, ..ballot }, value }, outcome)
            }
            Change::Keep(outcome) => {
                self.finish(author, outcome);
                return;
            }
        };
        self.propose(author, operation, Register::of(cell), ballot, outcome);
    }

    /// A plain write needs no promise, so its version may exceed a promised ballot. Homes would keep the
    /// write, and drop the proposal.
    fn prepare_above(&mut self, later: Version, author: Author, operation: Operation) {
        match operation.key().cloned() {
            Some(key) if later.time < u64::MAX => {
                self.learn(later);
                self.prepare(author, operation, &key);
            }
            // There is no higher ballot.
            Some(_) | None => self.finish(author, Outcome::Refused(Refusal::Unavailable)),
        }
    }

    /// Makes the next ballot higher than this version.
    fn learn(&mut self, version: Version) {
        let time = &mut self.replica.durable.clock.0;
        *time = version.time.max(*time);
        self.persist();
    }

    fn propose(
        &mut self,
        author: Author,
        operation: Operation,
        register: Register,
        ballot: Version,
        outcome: Outcome,
    ) {
        let Some(key) = operation.key().cloned() else { return };
        let tag = self.tag(author);
        let mut accepted = ReplicaSet::EMPTY;
        if self.is_home(&key) && self.preempting(&key, ballot).is_none() {
            self.hold(&key, &register);
            accepted = accepted.with(self.me);
        }
        for home in self.other_homes(&key).iter() {
            let (key, register) = (key.clone(), register.clone());
            self.send(home, Message::Propose { tag, key, register });
        }
        self.wait(author, operation, Stage::Accepting { register, accepted, outcome });
        self.finish_if_accepted(author);
    }

    /// Handles a proposal.
    ///
    /// # Rule 6.4: On message `Propose`, at a home that is not in doubt
    /// 1. If `promised` is above its ballot, answer `Preempted`. Otherwise persist the ballot as `promised`, hold the
    ///    register (1.2), and answer `Accepted`.
    pub(crate) fn on_propose(&mut self, from: ReplicaId, tag: Tag, key: &Key, register: &Register) {
        let Some(ballot) = register.latest().map(|cell| cell.version) else {
            // ignored: nothing is proposed.
            return;
        };
        if !self.is_home(key) {
            // ignored: the sender has another configuration.
            return;
        }
        if let Some(promised) = self.preempting(key, ballot) {
            self.send(from, Message::Preempted { tag, ballot, promised });
            return;
        }
        self.promise(key, ballot);
        self.hold(key, register);
        self.send(from, Message::Accepted { tag, ballot });
    }

    /// Handles a home's acceptance.
    ///
    /// # Rule 6.5: On message `Accepted`, while the request is `Accepting` this ballot
    /// 1. Count the sender. With w homes, answer the client.
    pub(crate) fn on_accepted(&mut self, from: ReplicaId, tag: Tag, ballot: Version) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Accepting { register, accepted, .. })
                if register.versions() == [ballot] =>
            {
                *accepted = accepted.with(from);
                self.finish_if_accepted(tag.author);
            }
            // ignored: enough others were faster.
            Some(
                Stage::Accepting { .. }
                | Stage::Asking { .. }
                | Stage::Storing { .. }
                | Stage::Preparing { .. }
                | Stage::Gathering { .. }
                | Stage::Settling { .. },
            )
            | None => {}
        }
    }

    fn finish_if_accepted(&mut self, author: Author) {
        let Some(Pending { stage: Stage::Accepting { accepted, outcome, .. }, .. }) =
            self.replica.pending.get(&author)
        else {
            return;
        };
        if accepted.len() >= usize::from(self.policy.write_quorum) {
            let outcome = outcome.clone();
            self.finish(author, outcome);
        }
    }

    /// Handles the answer of a home that has promised a higher ballot, to another proposer. If this
    /// proposer has proposed nothing yet, it has changed nothing. A proposal may still be accepted, by
    /// other homes or under a later ballot. The next ballot is above the one that was promised.
    ///
    /// # Rule 6.6: On message `Preempted`, for the request's ballot
    /// 1. Raise `clock` to the time of `m.promised`, and persist. Answer an update that was proposed with
    ///    `Indeterminate`, any other request with `Unavailable`.
    pub(crate) fn on_preempted(&mut self, tag: Tag, refused: Version, promised: Version) {
        let Some(Pending { operation, stage, .. }) = self.pending_for(tag) else {
            // ignored: enough others agreed.
            return;
        };
        let unavailable = Outcome::Refused(Refusal::Unavailable);
        let outcome = match stage {
            Stage::Preparing { ballot, .. } if *ballot == refused => unavailable,
            Stage::Accepting { register, .. } if register.versions() == [refused] => {
                if operation.is_update() { Outcome::Indeterminate } else { unavailable }
            }
            // ignored: it is about another ballot.
            Stage::Preparing { .. }
            | Stage::Accepting { .. }
            | Stage::Asking { .. }
            | Stage::Storing { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => return,
        };
        self.learn(promised);
        self.finish(tag.author, outcome);
    }
}
