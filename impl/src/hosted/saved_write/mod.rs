//! Preserves the updates that a convergent (CRDT) replica acknowledged while it was running on an old copy of its disk.
//!
//! A replica that ran on an old copy of its disk may have reused the unique ids (dots) of earlier updates, so its state cannot be
//! merged with that of its peers. It recovers from an empty state instead. To avoid losing the updates that it acknowledged meanwhile,
//! the node saves them first, and afterwards repeats those that the recovered state lacks.

mod baseline;
mod update;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_models::multi_leader::convergent::{Durable, Event, RegisterRule, Version};
use holdfast_models::vocabulary::{
    Author, ClientId, Context, Dot, Key, Operation, ReplicaId, Request, RequestId, Terms, Token,
};
use serde::{Deserialize, Serialize};

pub use baseline::Baseline;
use update::Update;

/// An update that some other replica may lack.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SavedWrite {
    key: Key,
    /// The update's name and author. It has a value only if it writes one to a register.
    version: Version,
    kind: Kind,
}

/// What an update does, and whether it is *recent*: certainly made on the old copy, and not before that copy was taken. The first
/// two variants have the encoding of `false` and `true`, which an earlier release wrote in this place.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Kind {
    EarlierWrite,
    RecentWrite,
    /// An update of a counter, set or text. If it is recent, `last_request` is its client's last request on the copy.
    Other {
        update: Update,
        last_request: Option<RequestId>,
    },
}

impl SavedWrite {
    /// The updates of replica `me`, in the order in which to repeat them. A replica keeps an event until all others have it. Updates
    /// that were overwritten since are left out.
    ///
    /// Its last run numbered requests from `recent` on.
    pub(super) fn all_in(
        durable: &Durable,
        me: ReplicaId,
        recent: RequestId,
        baseline: Option<&Baseline>,
    ) -> Vec<Self> {
        let baseline = baseline.filter(|it| it.reaches(durable, me));
        let events = durable.events.iter().filter(|(dot, _)| dot.replica == me);
        let mut by_key = BTreeMap::<&Key, Vec<&Event>>::new();
        events.for_each(|(_, event)| by_key.entry(&event.key).or_default().push(event));
        let mut saved = Vec::new();
        for (key, cell) in durable.cells.iter() {
            let writes = cell.register.versions().iter().filter_map(|version| {
                let is_recent = version.author.request >= recent;
                // With `propagation = "states"` there are no events.
                let is_kept = is_recent || durable.events.get(&version.dot).is_some();
                let kind = if is_recent { Kind::RecentWrite } else { Kind::EarlierWrite };
                let write = || Self { key: key.clone(), version: version.clone(), kind };
                (version.dot.replica == me && is_kept).then(write)
            });
            saved.extend(writes);
            let Some(events) = by_key.get(key) else { continue };
            saved.extend(Update::all_in(cell, events, baseline).into_iter().map(
                |(event, update)| {
                    let Event { dot, stamp, author, .. } = *event;
                    let last = durable.answered.get(&author.client).map(|last| last.request);
                    let last_request = last.filter(|_| author.request >= recent);
                    let (past, beside) = (Context::default(), BTreeSet::new());
                    let version = Version { dot, past, beside, stamp, author, value: None };
                    Self { key: key.clone(), version, kind: Kind::Other { update, last_request } }
                },
            ));
        }
        saved
    }

    /// Whether the `recovered` state lacks this update. A write to a register is not missed if another replaces it by the `rule`.
    pub(super) fn is_missing(&self, rule: RegisterRule, recovered: &Durable) -> bool {
        let Version { dot, stamp, author, value, .. } = &self.version;
        let last = recovered.answered.get(&author.client).map(|last| last.request);
        let is_answered = last >= Some(author.request);
        let may_be_known = match self.kind {
            Kind::EarlierWrite => is_answered,
            // A version that knows the name of this write means another update with the same name.
            Kind::RecentWrite => false,
            // A request after the copy's last one was numbered on the lost disk, which never had a recent update.
            Kind::Other { last_request, .. } => {
                return !is_answered || last_request.is_some() && last > last_request;
            }
        };
        let replaces = |other: &Version| {
            if rule == RegisterRule::KeepAll {
                may_be_known && other.knows(*dot)
            } else {
                (other.stamp, other.dot) > (*stamp, *dot)
            }
        };
        let is_same = |other: &Version| other.dot.replica == dot.replica && other.value == *value;
        let covers = |other: &Version| is_same(other) || replaces(other);
        recovered.cells.get(&self.key).is_none_or(|it| !it.register.versions().iter().any(covers))
    }

    /// The id that distinguishes this update from other saved updates.
    pub(crate) const fn identity(&self) -> (Author, Dot) {
        (self.version.author, self.version.dot)
    }

    /// The request that repeats it in the state `recovered`, unless that would change nothing. Its number is above the client's last
    /// one. A write has an empty context, so it replaces no sibling.
    pub(super) fn repetition(&self, recovered: &Durable) -> Option<(ClientId, Request)> {
        let (key, Version { dot, author, value, .. }) = (self.key.clone(), &self.version);
        let (operation, terms) = match (&self.kind, value.clone()) {
            (Kind::Other { update, .. }, _) => {
                let cell = recovered.cells.get(&key).cloned().unwrap_or_default();
                (update.operation(key, &cell, dot.replica)?, Terms::default())
            }
            (Kind::EarlierWrite | Kind::RecentWrite, Some(value)) => {
                (Operation::Write { key, value }, Terms::knowing(Context::default()))
            }
            (Kind::EarlierWrite | Kind::RecentWrite, None) => {
                (Operation::Delete { key }, Terms::knowing(Context::default()))
            }
        };
        let after_last = |last: RequestId| RequestId(last.0.saturating_add(1));
        let least = recovered.answered.get(&author.client).map(|last| after_last(last.request));
        let id = least.map_or(author.request, |least| least.max(author.request));
        Some((author.client, Request { id, token: Token::default(), operation, terms }))
    }
}
