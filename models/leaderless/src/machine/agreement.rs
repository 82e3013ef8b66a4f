//! Implements atomic read-modify-write, such as compare-and-set. The replicas of a key agree on
//! each new value by Paxos (Lamport 1998; Rystsov 2018, CASPaxos). They agree on the value itself
//! and keep no log, so each change is one round of prepare and accept.

use std::collections::BTreeMap;

use super::read::Change;
use super::step::StepContext;
use crate::{Cell, Message, Pending, Register, Safeguard, Stage, Tag};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Version,
};

/// Returns the fields by which Paxos ballots are compared. The request id (`author`) is left out,
/// because a proposer that re-proposes an existing value keeps the id of the request that first
/// wrote the value.
pub(crate) const fn rank(ballot: Version) -> (u64, u64, ReplicaId) {
    (ballot.time, ballot.tick, ballot.origin)
}

impl StepContext<'_> {
    /// Starts phase 1 of Paxos: asks the key's replicas to promise a new ballot, and so to reject
    /// lower ballots.
    ///
    /// # Rule 6.1: Prepare
    /// 1. Let t be 1 more than the highest of three times: that of `clock`, that of
    ///    `promised[key]`, and that of this replica's version of the key. Set the time of `clock`
    ///    to t, and persist.
    /// 2. The ballot has the same fields as a version: t as `time`, `incarnation` as `tick`, this
    ///    request's id as `author`, and this replica as `origin`. Ballots are compared by
    ///    `(time, tick, origin)`, without the `author`.
    /// 3. Set `stage := Preparing`, and send `Prepare` to the other replicas of the key. If the
    ///    coordinator is itself a replica of the key, it promises the ballot, too, and counts its
    ///    own promise. Arm `Resend` and `Deadline`, and check whether enough replicas have promised
    ///    (rule 6.3).
    /// 4. With r = 1, a coordinator that is not a replica of the key also records the ballot in
    ///    `promised[key]`. If the only replica that promises it loses its disk, the recovery finds
    ///    the ballot here.
    pub(crate) fn prepare(&mut self, author: Author, operation: Operation, key: &Key) {
        let ballot = self.next_ballot(author, key);
        let mut promises = BTreeMap::new();
        if self.is_home(key) {
            promises.insert(self.me, self.held(key));
            self.promise(key, ballot);
        } else if self.policy.read_quorum == 1 {
            self.promise(key, ballot);
        }
        let tag = self.tag(author);
        for home in self.other_homes(key).iter() {
            self.send(home, Message::Prepare { tag, key: key.clone(), ballot });
        }
        self.wait(author, operation, Stage::Preparing { ballot, promises });
        self.propose_if_promised(author);
    }

    /// Returns a Paxos ballot that is higher than every ballot that this replica knows for `key`.
    /// The ballot's time is persisted, so no ballot is reused after a restart.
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

    /// The ballot that this replica has promised for `key`, if it is higher than `ballot`.
    fn preempting(&self, key: &Key, ballot: Version) -> Option<Version> {
        let promised = self.replica.durable.promised.get(key).copied();
        let is_kept = self.policy.has(Safeguard::PromisesKept);
        promised.filter(|promised| is_kept && rank(*promised) > rank(ballot))
    }

    /// Handles phase 1 of Paxos as an acceptor.
    ///
    /// # Rule 6.2: On message `Prepare`, at a replica of the key that is not recovering
    /// 1. If `promised[key] > m.ballot`, answer `Preempted`.
    /// 2. Otherwise set `promised[key] := m.ballot`, and persist. Answer `Promise` with this
    ///    replica's register of the key.
    pub(crate) fn on_prepare(&mut self, from: ReplicaId, tag: Tag, key: &Key, ballot: Version) {
        if !self.is_home(key) {
            // ignored: the message is for a key that this replica does not store, so the sender
            // must have a different configuration.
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

    /// Handles an acceptor's promise, and proposes once a quorum has promised.
    ///
    /// # Rule 6.3: On message `Promise`, while the request is `Preparing` this ballot
    /// 1. Record the promise. Once r replicas have promised, let `found` be the answer with the
    ///    highest version. If that version is not lower than the ballot, prepare again with a
    ///    ballot above that version (rule 6.1). A version can be that high because plain writes may
    ///    bypass Paxos.
    /// 2. Execute the client's operation on `found`, as after an ordinary query phase (rule 2.3).
    ///    `Add` and `CompareAndSet` work as they do in
    ///    [the key-value store of the log-based protocols](common.md#the-store-of-a-log). If an
    ///    earlier attempt of this request wrote `found`, do not execute these two operations again.
    /// 3. If the operation writes a value, the proposal is that value with the ballot as its
    ///    version. If it writes nothing, the proposal is `found`. Its version is then the ballot,
    ///    but keeps the `author` of `found`. Even a read has to propose, because only a few
    ///    replicas may have accepted `found` so far.
    /// 4. Set `stage := Accepting`, and send `Propose` to the other replicas of the key. The
    ///    coordinator also accepts its own proposal if it is a replica of the key and has not
    ///    promised a higher ballot. To do so, it *holds* the proposal, and counts itself. Then
    ///    check whether enough replicas have accepted (rule 6.5).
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
            // ignored: this promise is late, because the request no longer waits for promises of
            // its ballot.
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

    /// Once a quorum has promised, applies the operation to the newest value among their answers,
    /// and proposes the result. Quorums overlap, so the answers include the last chosen value or a
    /// newer one.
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
        let change = match self.earlier_outcome(author, &operation, &found) {
            Some(outcome) => Change::Keep(outcome),
            None => self.change(&operation, &found),
        };
        let (cell, outcome) = match change {
            Change::Put(value, outcome) => (Cell { version: ballot, value }, outcome),
            Change::Keep(outcome) if self.policy.has(Safeguard::SerialReadsPropose) => {
                // Only a few replicas may have accepted this value. Propose it again before
                // replying, so that no later request can find an older one.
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

    /// Restarts phase 1 of Paxos with a ballot above the version `later`. A plain write bypasses
    /// Paxos, so its version may be higher than a promised ballot. Without a higher ballot,
    /// replicas would keep that write and drop the proposal.
    fn prepare_above(&mut self, later: Version, author: Author, operation: Operation) {
        match operation.key().cloned() {
            Some(key) if later.time < u64::MAX => {
                self.learn(later);
                self.prepare(author, operation, &key);
            }
            // The version already has the greatest possible time, so no higher ballot exists.
            Some(_) | None => self.finish(author, Outcome::Refused(Refusal::Unavailable)),
        }
    }

    /// Raises `clock`, so that this replica's next ballot is higher than `version`.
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

    /// Handles phase 2 of Paxos as an acceptor.
    ///
    /// # Rule 6.4: On message `Propose`, at a replica of the key that is not recovering
    /// 1. The ballot is the version of `m.register`. If `promised[key] > ballot`, answer
    ///    `Preempted`.
    /// 2. Otherwise set `promised[key] := ballot`, and persist. *Hold* `m.register`, and answer
    ///    `Accepted`.
    pub(crate) fn on_propose(&mut self, from: ReplicaId, tag: Tag, key: &Key, register: &Register) {
        let Some(ballot) = register.latest().map(|cell| cell.version) else {
            // ignored: the proposal is invalid, because it contains no version and therefore no
            // ballot.
            return;
        };
        if !self.is_home(key) {
            // ignored: the message is for a key that this replica does not store, so the sender
            // must have a different configuration.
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

    /// Handles an acceptor's confirmation that it has accepted the proposal, and replies to the
    /// client once a quorum has confirmed.
    ///
    /// # Rule 6.5: On message `Accepted`, while the request is `Accepting` this ballot
    /// 1. Add the sender to `accepted`. Once that set has w replicas, reply to the client.
    pub(crate) fn on_accepted(&mut self, from: ReplicaId, tag: Tag, ballot: Version) {
        match self.pending_for(tag).map(|pending| &mut pending.stage) {
            Some(Stage::Accepting { register, accepted, .. })
                if register.versions() == [ballot] =>
            {
                *accepted = accepted.with(from);
                self.finish_if_accepted(tag.author);
            }
            // ignored: this acceptance is late, because the request no longer waits for acceptances
            // of its ballot.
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

    /// Ends a request because an acceptor has promised a higher ballot.
    ///
    /// A request that has not proposed yet has changed nothing, so it can be refused. A proposal,
    /// however, may still be chosen: other acceptors may accept it, or a later proposer may adopt
    /// it.
    ///
    /// # Rule 6.6: On message `Preempted`, for the request's ballot
    /// 1. Raise the time of `clock` to that of `m.promised`, so that the next ballot is higher, and
    ///    persist.
    /// 2. If the request is an update in the stage `Accepting`, reply `Indeterminate`, because the
    ///    proposal may still be chosen. Refuse any other request with `Unavailable`.
    pub(crate) fn on_preempted(&mut self, tag: Tag, refused: Version, promised: Version) {
        let Some(Pending { operation, stage, .. }) = self.pending_for(tag) else {
            // ignored: this rejection is for a request that has already ended.
            return;
        };
        let unavailable = Outcome::Refused(Refusal::Unavailable);
        let outcome = match stage {
            Stage::Preparing { ballot, .. } if *ballot == refused => unavailable,
            Stage::Accepting { register, .. } if register.versions() == [refused] => {
                if operation.is_update() { Outcome::Indeterminate } else { unavailable }
            }
            // ignored: the rejected ballot is not the request's current one.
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
