//! Changes the membership, by adding or removing one replica at a time (Lynch & Shvartsman 2002,
//! RAMBO). If the membership can change, every member stores every key. Identifiers call the
//! members `homes`.
//!
//! Coordinators learn of a new membership at different times. That is safe for one change, because
//! any majority of the old members overlaps any majority of the new members if the two sets differ
//! by one replica. After two changes, the majorities may be disjoint. The next change therefore
//! waits until the current change is *settled*: no coordinator can reach a quorum with the old
//! membership, and a majority of the new members has the old members' data.
//!
//! RAMBO agrees on each change by Paxos. Here one fixed replica manages the membership, like Riak's
//! claimant. While that replica is down, reads and writes continue, and only membership changes
//! have to wait.

use super::step::StepContext;
use crate::{
    Durable, Homes, Leaderless, Membership, Message, Pending, Safeguard, Stage, Tag, Wanted,
};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Request, majority,
};

/// The replica that manages the membership, whether or not it is a member itself. Operators send
/// their membership changes to it.
pub(crate) const KEEPER: ReplicaId = ReplicaId(0);

impl Leaderless {
    /// The initial members. The set is empty if the membership is fixed, because consistent hashing
    /// then decides which replicas store each key.
    pub(crate) const fn first_homes(&self) -> ReplicaSet {
        match self.membership {
            Membership::Configured => ReplicaSet::EMPTY,
            Membership::OneByOne => ReplicaSet::first(self.copies),
        }
    }

    /// The size of a quorum: `configured` if the membership is fixed, and otherwise a majority of
    /// the members `homes`.
    pub(crate) fn enough(&self, configured: u8, homes: ReplicaSet) -> u8 {
        match self.membership {
            Membership::Configured => configured,
            Membership::OneByOne => {
                u8::try_from(majority(homes.len())).expect("a set holds at most 16 replicas")
            }
        }
    }
}

impl Durable {
    /// Whether the membership `homes` is valid, and newer than the one that this replica knows. A
    /// valid membership is not empty, and contains only replicas that exist.
    pub(crate) fn is_news(&self, policy: &Leaderless, homes: Homes) -> bool {
        let exist = homes.members.is_subset(ReplicaSet::first(policy.replicas));
        policy.membership == Membership::OneByOne
            && homes.changes > self.homes.changes
            && exist
            && !homes.members.is_empty()
    }
}

impl StepContext<'_> {
    /// The replicas of `key`, according to the newest membership that this replica knows.
    pub(crate) fn homes(&self, key: &Key) -> ReplicaSet {
        match self.policy.membership {
            Membership::Configured => self.policy.homes(key),
            Membership::OneByOne => self.replica.durable.homes.members,
        }
    }

    /// The size of a quorum: `configured` if the membership is fixed, and otherwise a majority of
    /// the current members.
    pub(crate) fn enough(&self, configured: u8) -> u8 {
        self.policy.enough(configured, self.replica.durable.homes.members)
    }

    /// Handles an operator's request to add or remove a member. Repeating the request resumes a
    /// change whose data transfer is unfinished.
    ///
    /// # Rule 7.1: Change the membership
    /// 1. Refuse with `ChangeImpossible` if the replica to add is not in the configuration, or if
    ///    no member would be left. Only replica 0 manages the membership, so any other replica
    ///    refuses the remaining requests with `NotLeader`.
    /// 2. If the members are already the requested ones, skip the later steps. Reply `Done` if the
    ///    data transfer to these members has finished (`unsettled` is empty). Otherwise restart the
    ///    transfer: send `Gather` for the first range of keys to the old and the new members.
    /// 3. If `unsettled` is set, refuse with `ChangeUnderWay`.
    /// 4. Remember the old members in `unsettled`. Switch to the new members (rule 7.6), and
    ///    increment the membership's number (`changes := changes + 1`). Start the data transfer:
    ///    send `Gather` for the first range of keys to both the old and the new members.
    ///
    /// # Other settings
    /// - `membership one-by-one`: members can be added and removed one at a time. The members
    ///   (`homes`) store every key, and are initially the first n replicas. Both quorums are
    ///   majorities of the members. A request to change the membership is executed (rule 7.1)
    ///   instead of refused (rule 2.1). Each `Ask`, `Store`, `Gather` and `Settle` carries the
    ///   sender's membership in its tag. If that membership is newer, the receiver adopts it (rule
    ///   7.6) before it handles the message. If it is older, the receiver only answers `Outdated`.
    pub(crate) fn on_change(&mut self, author: Author, request: &Request) {
        let wanted = match self.wanted_homes(&request.operation) {
            Ok(wanted) => wanted,
            Err(refusal) => {
                self.finish(author, Outcome::Refused(refusal));
                return;
            }
        };
        let Homes { changes, members } = self.replica.durable.homes;
        if wanted != members {
            self.replica.durable.unsettled = Some(members);
            self.adopt(Homes { changes: changes.saturating_add(1), members: wanted });
        }
        if self.replica.durable.unsettled.is_none() {
            self.finish(author, Outcome::Done);
            return;
        }
        self.add_pending(author, request);
        self.gather(author, request.operation.clone(), None);
    }

    /// The members that `operation` would lead to, or the reason for refusing the change.
    fn wanted_homes(&self, operation: &Operation) -> Result<ReplicaSet, Refusal> {
        let Durable { homes: Homes { members, .. }, unsettled, .. } = &self.replica.durable;
        let is_possible = self.policy.membership == Membership::OneByOne;
        let wanted = match operation {
            Operation::AddReplica(added) if added.0 < self.policy.replicas => members.with(*added),
            Operation::RemoveReplica(removed) => members.without(*removed),
            Operation::AddReplica(_)
            | Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => ReplicaSet::EMPTY,
        };
        if !is_possible || wanted.is_empty() {
            return Err(Refusal::ChangeImpossible);
        }
        if self.me != KEEPER {
            return Err(Refusal::NotLeader { leader: Some(KEEPER) });
        }
        let waits = unsettled.is_some() && wanted != *members;
        if waits && self.policy.has(Safeguard::OneChangeAtATime) {
            return Err(Refusal::ChangeUnderWay);
        }
        Ok(wanted)
    }

    /// Switches to the membership `homes`, and restarts the current phase of every pending request.
    fn adopt(&mut self, homes: Homes) {
        self.replica.durable.homes = homes;
        self.persist();
        for author in self.authors() {
            self.start_again(author);
        }
    }

    /// Restarts the current phase of a request with the new members. Answers under the old
    /// membership no longer count.
    fn start_again(&mut self, author: Author) {
        let Some(Pending { operation, stage, .. }) = self.replica.pending.get(&author).cloned()
        else {
            return;
        };
        match (stage, operation.key().cloned()) {
            (Stage::Asking { .. }, Some(key)) => self.ask(author, operation, &key),
            (Stage::Storing { register, outcome, .. }, Some(_)) => {
                let wanted = Wanted::Homes(self.write_quorum(author));
                self.store(author, operation, register, wanted, outcome);
            }
            (Stage::Gathering { .. } | Stage::Settling { .. }, _) => {
                self.gather(author, operation, None);
            }
            // The Paxos stages cannot occur here, because a configuration with Paxos has a fixed
            // membership.
            (Stage::Preparing { .. } | Stage::Accepting { .. }, _)
            | (Stage::Asking { .. } | Stage::Storing { .. }, None) => {}
        }
    }

    /// Compares the sender's membership in `tag` with this replica's, and returns whether the
    /// message may be handled. A newer membership is adopted. If the sender's membership is older,
    /// this replica only answers `Outdated`, because a normal answer might complete a quorum of the
    /// old members.
    pub(crate) fn is_current(&mut self, from: ReplicaId, tag: Tag) -> bool {
        let durable = &self.replica.durable;
        let homes = durable.homes;
        if durable.is_news(self.policy, tag.homes) {
            self.adopt(tag.homes);
        } else if tag.homes.changes < homes.changes
            && self.policy.has(Safeguard::OutdatedHomesRefused)
        {
            self.send(from, Message::Outdated { homes });
            return false;
        }
        true
    }

    /// Adopts a newer membership that another replica has reported.
    ///
    /// # Rule 7.6: On message `Outdated`, with a newer membership
    /// 1. Adopt the membership: set `homes := m.homes`, and persist. Restart the current stage of
    ///    each pending request with the new members, and discard the answers that the stage has
    ///    collected.
    pub(crate) fn on_outdated(&mut self, homes: Homes) {
        if self.replica.durable.is_news(self.policy, homes) {
            self.adopt(homes);
        }
    }
}
