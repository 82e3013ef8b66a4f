//! Decides which saved updates a replica repeats after its recovery, and turns them into requests.

use super::{Kind, Origin, SavedWrite, Update};
use crate::{Cell, Convergent, Durable, RegisterRule, Replica, Version};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{
    ClientId, Operation, Outcome, ReplicaId, Request, RequestId, RequestOptions, Timestamp,
};

/// What becomes of the saved updates that a recovered replica may lack.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Repetitions {
    /// The requests to execute, in order and before any other input.
    pub requests: Vec<(ClientId, Request)>,
    /// The updates that cannot be repeated safely, and are left to the operator.
    pub set_aside: Vec<SavedWrite>,
}

/// Whether a recovered state reflects a saved update.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Presence {
    Present,
    Missing,
    Uncertain,
}

impl Convergent {
    /// Plans the repetition of the `saved` updates at a replica that has just `recovered`.
    ///
    /// # Rule 6.2: *Repeat* the saved updates, when the recovery ends
    /// 1. *Look for* each saved update in the recovered state. Skip it if it is present, and set it
    ///    aside if that is uncertain.
    /// 2. Execute each missing update as a new request of its client. If the request is refused,
    ///    for example because the key now has another type, set the update aside.
    /// 3. A write replaces exactly the versions that it had superseded on the copy. A removal is
    ///    skipped if the set has an addition that it had not seen. An insertion goes behind the
    ///    nearest element to its left that was not saved.
    #[must_use]
    pub fn repeat(
        &self,
        me: ReplicaId,
        recovered: &Replica,
        saved: Vec<SavedWrite>,
    ) -> Repetitions {
        let (mut replica, mut plan) = (recovered.clone(), Repetitions::default());
        for write in saved {
            let presence = write.presence(self.register, &recovered.durable);
            if presence == Presence::Uncertain {
                plan.set_aside.push(write);
            } else if presence == Presence::Missing
                && let Some((from, request)) =
                    write.repetition(&recovered.durable, &replica.durable)
            {
                let (mut after, mut effects) = (replica.clone(), Effects::none());
                let input = Input::Request { from, request: request.clone() };
                self.step(me, &mut after, Timestamp(0), input, &mut effects);
                if effects
                    .reply
                    .iter()
                    .any(|(_, reply)| !matches!(reply.outcome, Outcome::Refused(_)))
                {
                    replica = after;
                    plan.requests.push((from, request));
                } else {
                    plan.set_aside.push(write);
                }
            }
        }
        plan
    }
}

impl SavedWrite {
    /// Whether the `recovered` state certainly lacks this update.
    #[must_use]
    pub fn is_missing(&self, rule: RegisterRule, recovered: &Durable) -> bool {
        self.presence(rule, recovered) == Presence::Missing
    }

    /// # Rule 6.3: *Look for* a saved update
    /// 1. An update from before the fork is present if its dot is in `delivered`. Any other
    ///    write or deletion is uncertain if the key holds another type. A write also
    ///    counts as present if the register keeps only one version, and that version wins over it.
    /// 2. Otherwise the update is missing if it is unsent, if its dot is not in `delivered`, or if
    ///    its request is later than its client's entry in `answered`. But an `Add` of unknown
    ///    amount is uncertain, unless it is from before the fork.
    /// 3. Any other update may have reached a peer, or share its dot with a lost update. It is
    ///    present if the key holds its version or element. A removal or an erasure counts as
    ///    missing, because repeating it does no harm. So does a write that nothing supersedes, or
    ///    that only versions of the lost disk supersede. All other updates are uncertain.
    fn presence(&self, rule: RegisterRule, recovered: &Durable) -> Presence {
        let Version { dot, stamp, author, .. } = self.version;
        let last = recovered.answered.get(&author.client).map_or(RequestId(0), |last| last.request);
        let (origin, is_delivered) = (self.origin(last), dot.counter <= recovered.taken);
        let is_new = origin == Origin::Unsent || !is_delivered || last < author.request;
        let cell = self.cell(recovered);
        let found = |is_found| if is_found { Presence::Present } else { Presence::Uncertain };
        let wins = |other: &Version| (other.stamp, other.dot) > (stamp, dot);
        match self.update() {
            _ if origin == Origin::Shared && is_delivered => Presence::Present,
            None if cell.kind().is_some_and(|kind| kind != crate::Kind::Register) => {
                Presence::Uncertain
            }
            None if rule != RegisterRule::KeepAll && cell.register.versions().iter().any(wins) => {
                Presence::Present
            }
            Some(Update::Reach(_)) if origin != Origin::Shared => Presence::Uncertain,
            _ if is_new => Presence::Missing,
            None if cell.register.versions().contains(&self.version) => Presence::Present,
            None => {
                let mut later = cell.register.versions().iter().filter(|it| it.knows(dot));
                let is_lost =
                    |it: &Version| origin == Origin::Sent && it.dot.replica == dot.replica;
                if later.all(is_lost) { Presence::Missing } else { Presence::Uncertain }
            }
            Some(Update::Exclude(..) | Update::Erase(_)) => Presence::Missing,
            Some(Update::Include(element)) => found(cell.set.additions_of(element).contains(&dot)),
            Some(Update::Insert { element, .. }) => found(
                cell.text
                    .elements()
                    .any(|it| (it.name, it.dot, it.value.as_ref()) == (stamp, dot, Some(element))),
            ),
            Some(Update::Add(_) | Update::Reach(_)) => Presence::Uncertain,
        }
    }

    /// `last` is the client's last request in the recovered state.
    fn origin(&self, last: RequestId) -> Origin {
        match self.kind {
            Kind::Write { origin, .. } | Kind::Update { origin, .. } => origin,
            Kind::RecentWrite => Origin::Sent,
            // A request after the copy's last one was numbered on the lost disk.
            Kind::Other { last_request: Some(on_copy), .. } if on_copy < last => Origin::Unsent,
            Kind::EarlierWrite | Kind::Other { .. } => Origin::Unknown,
        }
    }

    fn cell(&self, durable: &Durable) -> Cell {
        durable.cells.get(&self.key).cloned().unwrap_or_default()
    }

    /// The request that repeats this update, unless that would change nothing. `current` is the
    /// `recovered` state after the earlier repetitions. Part of rule 6.2.
    #[must_use]
    pub(crate) fn repetition(
        &self,
        recovered: &Durable,
        current: &Durable,
    ) -> Option<(ClientId, Request)> {
        let (key, Version { author, value, .. }) = (self.key.clone(), &self.version);
        let context = || {
            let register = self.cell(recovered).register;
            let replaced = register.versions().iter().filter(|it| self.replaces(it));
            RequestOptions::knowing(current.marked(replaced.map(|it| it.dot).collect()))
        };
        let (operation, terms) = match (self.update(), value.clone()) {
            (Some(update), _) => (
                update.operation(key, &self.cell(current), &self.version)?,
                RequestOptions::default(),
            ),
            (None, Some(value)) => (Operation::Write { key, value }, context()),
            (None, None) => (Operation::Delete { key }, context()),
        };
        let least =
            current.answered.get(&author.client).map_or(0, |last| last.request.0.saturating_add(1));
        let id = author.request.max(RequestId(least));
        Some((author.client, Request { terms, ..Request::new(id, operation) }))
    }

    /// Whether this write has superseded `other`, and not merely another version with the same id.
    fn replaces(&self, other: &Version) -> bool {
        let was_on_copy = matches!(&self.kind, Kind::Write { shared, later, .. }
            if other.dot.counter <= *shared || later.contains(&(other.dot, other.author)));
        self.version.knows(other.dot)
            && (other.dot.replica != self.version.dot.replica || was_on_copy)
    }
}
