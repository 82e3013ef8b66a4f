//! Changes of homes, one at a time (Lynch & Shvartsman 2002, RAMBO).
//!
//! Coordinators adopt new homes one by one, as they hear of them. A majority of a set intersects every
//! majority of a set that differs by one replica, so it is safe if some coordinators still use the previous
//! homes. After two changes this no longer holds. So the next change waits until no coordinator can use the
//! homes before this one, and until a majority of the new homes holds what the old ones held. *Deviation:*
//! RAMBO agrees on each change by Paxos; here one replica keeps the list, as Riak's claimant does. While it
//! is down, only changes of the list wait.

use super::step::Turn;
use crate::{
    Durable, Homes, Leaderless, Membership, Message, Pending, Safeguard, Stage, Tag, Wanted,
};
use holdfast_contract::vocabulary::{
    Author, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Request, majority,
};

/// The replica that keeps the list of homes, home or not: operators send it their changes.
pub const KEEPER: ReplicaId = ReplicaId(0);

impl Leaderless {
    /// The homes before any change; empty where homes depend on the key.
    pub(crate) const fn first_homes(&self) -> ReplicaSet {
        match self.membership {
            Membership::Configured => ReplicaSet::EMPTY,
            Membership::OneByOne => ReplicaSet::first(self.copies),
        }
    }

    /// The quorum among `homes` that corresponds to a quorum of `configured` among the configured ones.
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
    /// Whether `homes` are later than those that it knows of, and can be.
    pub(crate) fn is_news(&self, policy: &Leaderless, homes: Homes) -> bool {
        let exist = homes.members.is_subset(ReplicaSet::first(policy.replicas));
        policy.membership == Membership::OneByOne
            && homes.changes > self.homes.changes
            && exist
            && !homes.members.is_empty()
    }
}

impl Turn<'_> {
    /// The homes of `key`, as far as this replica knows.
    pub(crate) fn homes(&self, key: &Key) -> ReplicaSet {
        match self.policy.membership {
            Membership::Configured => self.policy.homes(key),
            Membership::OneByOne => self.replica.durable.homes.members,
        }
    }

    /// The quorum among the current homes that corresponds to a quorum of `configured` among the
    /// configured ones.
    pub(crate) fn enough(&self, configured: u8) -> u8 {
        self.policy.enough(configured, self.replica.durable.homes.members)
    }

    /// Handles an operator's change of homes, or a repetition of one that is not settled yet.
    ///
    /// # Rule 7.1: Change the homes
    /// 1. Refuse with `ChangeImpossible` if a replica to add is not in the configuration, or no home would be left.
    ///    Replicas other than 0 refuse with `NotLeader`.
    /// 2. If the homes are as asked, answer `Done`; or, while they are `unsettled`, gather again. Stop in both cases.
    ///    Refuse another change with `ChangeUnderWay` while one is `unsettled`.
    /// 3. Set `unsettled` to the old homes, adopt the new ones (7.6) with the next number, and send `Gather` to both
    ///    sets.
    ///
    /// # Other settings
    /// - `membership one-by-one`: the first n replicas are the homes of every key, quorums are majorities of `homes`,
    ///   and 2.1 gives a change of members to 7.1. `Ask`, `Store`, `Gather` and `Settle` with later homes in their tag
    ///   are adopted first (7.6); with earlier ones they are only answered with `Outdated`.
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
        self.take_on(author, request);
        self.gather(author, request.operation.clone(), None);
    }

    /// The homes that `operation` asks for.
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
            | Operation::Custom(_) => ReplicaSet::EMPTY,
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

    /// Adopts these homes.
    fn adopt(&mut self, homes: Homes) {
        self.replica.durable.homes = homes;
        self.persist();
        for author in self.authors() {
            self.start_again(author);
        }
    }

    /// Restarts a request among the new homes: earlier answers do not count.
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
            // Where replicas agree by Paxos, homes do not change.
            (Stage::Preparing { .. } | Stage::Accepting { .. }, _)
            | (Stage::Asking { .. } | Stage::Storing { .. }, None) => {}
        }
    }

    /// Whether `tag` names the homes that this replica knows of. A coordinator that uses older ones is
    /// told of these instead of an answer: an answer might be the last that it needs.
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

    /// Another replica knows of later homes.
    ///
    /// # Rule 7.6: On message `Outdated`, with later homes
    /// 1. Adopt them: persist them as `homes`, and begin the present stage of each request again. Earlier answers do
    ///    not count.
    pub(crate) fn on_outdated(&mut self, homes: Homes) {
        if self.replica.durable.is_news(self.policy, homes) {
            self.adopt(homes);
        }
    }
}
