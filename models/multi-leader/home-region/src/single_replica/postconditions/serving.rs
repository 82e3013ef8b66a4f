//! Postconditions of the steps in which a region handles a client's request.

use holdfast_cluster::demand;
use holdfast_cluster::judging::executed;
use holdfast_contract::vocabulary::{
    Author, ClientId, Epoch, Key, Outcome, Refusal, ReplicaId, Reply, Request,
};

use super::{Postconditions, Verdict};
use crate::{Change, Disaster, Entry, Homing, Message, ReadRule, Record, Settled};

/// A request, the region that its client has asked, and the epoch for which it was forwarded.
#[derive(Clone, Copy)]
pub(super) struct Asked<'a> {
    pub(super) client: ClientId,
    pub(super) request: &'a Request,
    pub(super) by: ReplicaId,
    pub(super) epoch: Epoch,
}

impl Postconditions<'_> {
    pub(super) fn serves(&self, asked: Asked<'_>) -> Verdict {
        let (Asked { client, request, by, epoch }, was) = (asked, &self.was.durable);
        let is_update = request.operation.is_update();
        if was.recovering.is_some() {
            return self.only_answers(
                asked,
                Some((Outcome::Refused(Refusal::Behind), 0)),
                "refuse requests while it is recovering",
            );
        }
        let Some(key) = request.operation.register() else {
            return demand(
                matches!(self.answer(asked), Some((Outcome::Refused(_), _))),
                "refuse a request that is not about exactly one register",
            );
        };
        if let Some(last) =
            was.answered.get(&client).filter(|last| is_update && last.request >= request.id)
        {
            return self.only_answers(
                asked,
                (last.request == request.id).then(|| (last.outcome.clone(), last.time)),
                "repeat its answer to a retried request",
            );
        }
        if is_update && request.token.0.0.saturating_sub(was.time) > 1 << 32 {
            return self.only_answers(
                asked,
                Some((Outcome::Refused(Refusal::Behind), 0)),
                "refuse a token that is far ahead of its clock",
            );
        }
        let record = was.record(self.policy, key);
        let is_home = record.home == self.step.me;
        if !is_update && (is_home || self.policy.read != ReadRule::Home) {
            self.reads(asked, &record)
        } else if !is_home && epoch >= record.epoch {
            self.only_answers(
                asked,
                Some((Outcome::Refused(Refusal::Behind), 0)),
                "refuse a request until the key has arrived at its new home",
            )
        } else if is_home || is_update && self.is.suspected.contains(record.home) {
            self.decides(asked, key, &record)
        } else {
            let forward =
                Message::Forward { client, request: request.clone(), by, epoch: record.epoch };
            demand(self.step.tells([record.home], &forward), "forward a request to the home")?;
            self.only_answers(asked, None, "leave a request to the home")
        }
    }

    /// The outcome and the token that go to the region that was asked.
    fn answer(&self, Asked { client, request, by, .. }: Asked<'_>) -> Option<(Outcome, u64)> {
        let forwarded = self.step.sent_to(by).find_map(|message| {
            let Message::Answer { client: to, reply } = message else { return None };
            (*to == client && reply.request == request.id).then_some(reply)
        });
        let reply =
            if by == self.step.me { self.step.reply_to(client, request.id) } else { forwarded };
        reply.map(|Reply { outcome, token, .. }| (outcome.clone(), token.0.0))
    }

    fn only_answers(&self, asked: Asked<'_>, right: Option<(Outcome, u64)>, rule: &str) -> Verdict {
        demand(self.answer(asked) == right && self.was.durable == self.is.durable, rule)
    }

    fn reads(&self, asked: Asked<'_>, record: &Record) -> Verdict {
        let was = &self.was.durable;
        let closed =
            self.step.others().iter().map(|region| was.closed.get(&region).copied().unwrap_or(0));
        let stable = closed.chain([was.time]).min().unwrap_or(0);
        let is_snapshot = self.policy.read == ReadRule::Snapshot;
        let version =
            record.versions.iter().rfind(|(stamp, _)| !is_snapshot || stamp.time <= stable);
        let needs_all = is_snapshot || self.policy.disaster == Disaster::TakeOver;
        let complete =
            if needs_all { stable } else { was.closed.get(&record.home).copied().unwrap_or(0) };
        let right =
            if asked.request.token.0.0 > complete && (is_snapshot || record.home != self.step.me) {
                (Outcome::Refused(Refusal::Behind), 0)
            } else {
                let time =
                    if is_snapshot { stable } else { version.map_or(0, |(stamp, _)| stamp.time) };
                (Outcome::Found(version.and_then(|(_, value)| value.clone())), time)
            };
        self.only_answers(asked, Some(right), "read the version that its session may see")
    }

    /// It takes the key over if it is not the home, decides, and hands the key over if homes follow
    /// writers.
    fn decides(&self, asked: Asked<'_>, key: &Key, record: &Record) -> Verdict {
        let (Self { step, policy, was, is }, Asked { client, request, by, .. }) = (*self, asked);
        let made: Vec<Entry> = is
            .durable
            .entries
            .after(Some(&was.durable.applied(step.me)))
            .map(|(_, it)| it.clone())
            .collect();
        let takes_over = record.home != step.me;
        let moves_on = by != step.me && policy.homing == Homing::FollowsWriters;
        let epoch = if takes_over { record.epoch.next() } else { record.epoch };
        let (value, outcome) = executed(&request.operation, record.value().cloned());
        let right =
            Settled { author: Author { client, request: request.id }, outcome: outcome.clone() };
        let decision = made.get(usize::from(takes_over)).filter(|entry| {
            let is_right = match &entry.change {
                Change::Put { value: written, settled } => (written, settled) == (&value, &right),
                Change::Keep(settled) => value.as_ref() == record.value() && *settled == right,
                Change::Move { .. } => false,
            };
            is_right
                && (&entry.key, entry.epoch) == (key, epoch)
                && entry.time > was.durable.time.max(request.token.0.0)
        });
        let is_answered =
            decision.is_some_and(|entry| self.answer(asked) == Some((outcome, entry.time)));
        demand(
            is_answered,
            "execute an update on the latest version, with a later time than any that it or the session has seen",
        )?;
        let now = is.durable.record(policy, key);
        let is_moved = made.last().is_some_and(|entry| {
            let latest = now.latest().map(|(stamp, value)| (*stamp, value.clone()));
            entry.change == Change::Move { to: by, latest, answered: is.durable.answered.clone() }
        });
        let right = if moves_on { (by, epoch.next()) } else { (step.me, epoch) };
        demand(
            is_moved == moves_on && (now.home, now.epoch) == right,
            "move the key exactly as its settings say",
        )
    }
}
