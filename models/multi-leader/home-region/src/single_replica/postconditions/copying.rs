//! Postconditions of the steps in which a region deals with other regions: log replication, relays
//! and recovery.

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::single_replica::knowledge::{join, of_entry};
use crate::{Durable, HomeRegion, Message, RELAY, ReadRule, Recovery, Replica, Timer, Told};

/// A region in doubt asks those that are silent in its phase.
pub(super) fn asks(step: &Handled<'_, HomeRegion>, is: &Replica) -> Verdict {
    let Some(nonce) = is.durable.doubt else { return Ok(()) };
    let question =
        Message::Recover { nonce, told: is.recovery.is_sharing.then(|| is.durable.told()) };
    demand(
        step.tells(step.others().difference(is.recovery.answered).iter(), &question),
        "ask the regions that have not answered yet",
    )
}

impl Postconditions<'_> {
    /// All that it knew, has made, and may take from the message.
    fn known(&self) -> Told {
        let (Self { step, was, is, .. }, mut known) = (*self, self.was.durable.told());
        for (_, entry) in is.durable.entries.after(Some(&was.durable.applied(step.me))) {
            join(&mut known, &of_entry(step.me, entry));
        }
        let closed =
            |region, time| Told { closed: [(region, time)].into(), ..Durable::default().told() };
        match step.message() {
            Some((from, Message::Entries(entries))) => {
                for entry in entries {
                    if entry.number == known.applied.get(&from).map_or(1, |last| last + 1) {
                        join(&mut known, &of_entry(from, entry));
                    }
                }
            }
            Some((from, &Message::Have { made, time, .. }))
                if was.durable.applied(from) >= made =>
            {
                join(&mut known, &closed(from, time))
            }
            Some((_, Message::Recovered { nonce, .. })) if was.durable.doubt != Some(*nonce) => {}
            Some((
                from,
                Message::Recover { told: Some(told), .. }
                | Message::Recovered { told: Some(told), .. },
            )) => {
                join(&mut known, told);
                join(&mut known, &closed(from, told.time));
            }
            Some(_) | None => {}
        }
        known.closed.remove(&step.me);
        known
    }

    /// It knows exactly that, but for versions that no reader sees any more.
    pub(super) fn learns(&self) -> Verdict {
        let (known, is) = (self.known(), &self.is.durable);
        demand(
            (known.time, &known.applied) == (is.time, &is.applied),
            "apply exactly the entries that come next in each region's log",
        )?;
        demand(
            known.closed == is.closed,
            "treat a time as complete if and only if it has all entries up to that time",
        )?;
        demand(known.answered == is.answered, "keep the last answer to each client")?;
        let seen_from = if self.policy.read == ReadRule::Snapshot {
            is.stable(self.policy, self.step.me)
        } else {
            u64::MAX
        };
        let is_held = known.records.iter().all(|(key, right)| {
            let own = is.record(self.policy, key);
            let first = right.at(seen_from).map(|(stamp, _)| *stamp);
            let mut seen = right.versions.iter().filter(|(stamp, _)| Some(**stamp) >= first);
            (own.home, own.epoch, own.latest()) == (right.home, right.epoch, right.latest())
                && seen.all(|(stamp, value)| own.versions.get(stamp) == Some(value))
        });
        demand(is_held, "keep each key's latest home, and the versions that readers can still see")
    }

    pub(super) fn says_how_far(&self, to: ReplicaId) -> bool {
        let is = &self.is.durable;
        self.step.tells(
            [to],
            &Message::Have {
                applied: is.applied(to),
                made: is.applied(self.step.me),
                time: is.time,
            },
        )
    }

    /// If it answers entries with its progress, it claims no more than is true.
    pub(super) fn acknowledges(&self, to: ReplicaId) -> Verdict {
        let is = &self.is.durable;
        let overstates = self.step.sent_to(to).any(|it| {
            let Message::Have { applied, made, time } = *it else { return false };
            applied > is.applied(to) || made != is.applied(self.step.me) || time > is.time
        });
        demand(!overstates, "report only progress that it has made")
    }

    pub(super) fn repeats(&self, from: ReplicaId, applied: u64) -> Verdict {
        let Self { step, policy, was, is } = *self;
        let known =
            |id| was.known.get(&id).copied().max((id == from).then_some(applied)).unwrap_or(0);
        let everywhere = step.others().iter().map(known).min().unwrap_or(0);
        let is_kept = was.durable.entries.after(Some(&everywhere)).eq(is.durable.entries.iter());
        demand(
            is_kept && is.known.get(&from) == Some(&known(from)),
            "keep exactly the entries that a region may lack",
        )?;
        let lacking = is.durable.entries.after(Some(&applied)).take(policy.batch.into());
        let lacking: Vec<_> = lacking.map(|(_, entry)| entry).collect();
        let sent: Vec<_> = step
            .sent_to(from)
            .flat_map(|it| if let Message::Entries(entries) = it { &entries[..] } else { &[] })
            .collect();
        demand(
            lacking.starts_with(&sent) && sent.is_empty() == lacking.is_empty(),
            "send the entries that a region lacks",
        )
    }

    pub(super) fn asks_for_relay(&self, silent: ReplicaId) -> Verdict {
        let told = Told {
            applied: [(silent, self.was.durable.applied(silent))].into(),
            ..Durable::default().told()
        };
        let asks = self.step.tells(
            self.step.others().without(silent).iter(),
            &Message::Recovered { nonce: RELAY, told: Some(told) },
        );
        demand(
            !self.policy.relays() || asks && self.step.armed.contains(&Timer::Silence(silent)),
            "ask other regions to relay the entries of a silent region",
        )
    }

    /// It answers a recovery, and a question for a relay.
    pub(super) fn helps(&self, from: ReplicaId, message: &Message) -> Verdict {
        let is = &self.is.durable;
        let lacks = |told: &Told, region| {
            told.applied.get(&region).copied().unwrap_or(0) < is.applied(region)
        };
        let right = if let Message::Recover { nonce, told } = message {
            let is_wanted = told.as_ref().is_none_or(|told| *nonce != RELAY && lacks(told, from));
            Some(Message::Recovered { nonce: *nonce, told: is_wanted.then(|| is.told()) })
        } else if let Message::Recovered { nonce: RELAY, told: Some(told) } = message {
            let is_wanted =
                is.doubt.is_none() && told.applied.keys().any(|region| lacks(told, *region));
            is_wanted.then(|| Message::Recover { nonce: RELAY, told: Some(is.told()) })
        } else {
            return Ok(());
        };
        let answers = self
            .step
            .sent_to(from)
            .filter(|it| matches!(it, Message::Recover { .. } | Message::Recovered { .. }));
        demand(answers.eq(&right), "send its state if and only if it was requested")
    }

    /// Each phase counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let (mut doubt, mut right) = (was.durable.doubt, was.recovery);
        if let Some((from, Message::Recovered { nonce, told })) = step.message()
            && doubt == Some(*nonce)
            && right.is_sharing == told.is_none()
        {
            right.answered = right.answered.with(from);
        }
        let is_over = doubt.is_some() && right.answered == step.others();
        if is_over {
            (doubt, right) = (
                doubt.filter(|_| !right.is_sharing),
                Recovery { is_sharing: !right.is_sharing, answered: ReplicaSet::EMPTY },
            );
        }
        demand(
            (is.durable.doubt, is.recovery) == (doubt, right),
            "wait for all other regions in each phase of its recovery",
        )?;
        if is_over || matches!(step.input, Some(Input::Timeout(Timer::Gossip))) {
            asks(step, is)
        } else {
            Ok(())
        }
    }
}
