//! Postconditions of the steps in which a region deals with other regions: log replication, relays
//! and recovery.

use holdfast_cluster::recovery::Standing;
use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::recovery::RecoveryMessage;
use holdfast_contract::vocabulary::ReplicaId;

use super::{Postconditions, Verdict};
use crate::single_replica::knowledge::{join, of_entry};
use crate::{Durable, HomeRegion, Message, ReadRule, Replica, Timer, Told};

/// How far `replica` is with its recovery.
const fn standing(replica: &Replica) -> Standing {
    let Durable { recovering, generations, .. } = replica.durable;
    Standing { recovering, generations, recovery: replica.recovery }
}

/// A recovering region asks the peers that have not answered in the current round.
pub(super) fn asks(step: &Handled<'_, HomeRegion>, is: &Replica) -> Verdict {
    let Some(question) = standing(is).question(is.durable.told()) else { return Ok(()) };
    let silent = step.others().difference(is.recovery.answered);
    demand(
        step.tells(silent.iter(), &Message::Recovery(question)),
        "ask the regions that have not answered yet",
    )
}

impl Postconditions<'_> {
    /// All that it knew, has made, and may take from the message.
    fn known(&self) -> Told {
        let Self { step, was, is, .. } = *self;
        let mut known =
            if self.discards() { Durable::default().told() } else { was.durable.told() };
        if matches!(step.input, Some(Input::Timeout(Timer::Gossip))) {
            known.time = known.time.max(was.awaited);
        }
        for (_, entry) in is.durable.entries.after(Some(&was.durable.applied(step.me))) {
            join(&mut known, &of_entry(step.me, entry));
        }
        let closed =
            |region, time| Told { closed: [(region, time)].into(), ..Durable::default().told() };
        let mut merged = None;
        match step.message() {
            Some((_, Message::Recovery(message))) => merged = standing(was).merged(message),
            Some(_) if was.is_announcing() => {}
            Some((from, Message::Entries(entries))) => {
                for entry in entries {
                    if entry.number == known.applied.get(&from).map_or(1, |last| last + 1) {
                        join(&mut known, &of_entry(from, entry));
                    }
                }
            }
            Some((from, &Message::Have { made, time, .. })) => {
                known.time = known.time.max(time);
                if was.durable.applied(from) >= made {
                    join(&mut known, &closed(from, time));
                }
            }
            Some((_, Message::Relay(told))) => merged = Some(told),
            Some(_) | None => {}
        }
        if merged.is_some() || was.recovery.round != is.recovery.round {
            known.closed.entry(step.me).or_insert(known.time);
        }
        if let Some(told) = merged {
            join(&mut known, told);
            known.time = known.time.max(told.closed.get(&step.me).copied().unwrap_or(0));
        }
        if is.durable.recovering.is_none() || self.policy.read != ReadRule::Snapshot {
            known.closed.remove(&step.me);
        }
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
        if is.recovering.is_some() {
            return !self.step.sent_to(to).any(|it| matches!(it, Message::Have { .. }));
        }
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
        let question = Message::AskRelay { silent, applied: self.was.durable.applied(silent) };
        let asks = self.step.tells(self.step.others().without(silent).iter(), &question);
        demand(
            !self.policy.relays() || asks && self.step.armed.contains(&Timer::Silence(silent)),
            "ask other regions to relay the entries of a silent region",
        )
    }

    /// The state that it may send if its disk holds `durable`.
    fn whole(&self, durable: &Durable) -> Told {
        let mut told = durable.told();
        told.closed.extend(durable.recovering.is_none().then_some((self.step.me, durable.time)));
        told
    }

    pub(super) fn relays(&self, to: ReplicaId, silent: ReplicaId, applied: u64) -> Verdict {
        let is = &self.is.durable;
        let is_wanted = is.recovering.is_none() && applied < is.applied(silent);
        let right = is_wanted.then(|| Message::Relay(self.whole(is)));
        demand(self.step.sent_to(to).eq(&right), "relay its state if and only if it has more")
    }

    /// It answers a recovery.
    pub(super) fn helps(&self, from: ReplicaId, message: &RecoveryMessage<Told>) -> Verdict {
        let is = &self.is.durable;
        let lacks = |told: &Told, region| {
            told.applied.get(&region).copied().unwrap_or(0) < is.applied(region)
        };
        let keeps_a_moved_key = |told: &Told| {
            let theirs = Durable { records: told.records.clone(), ..Durable::default() };
            is.records.iter().any(|(key, own)| {
                let old = theirs.record(self.policy, key);
                old.home == from && (old.epoch, old.home) != (own.epoch, own.home)
            })
        };
        let is_lacking = |told: &Told| {
            lacks(told, from)
                || is.recovering.is_some() && lacks(told, self.step.me)
                || is.closed.get(&from).is_some_and(|closed| told.time < *closed)
                || keeps_a_moved_key(told)
        };
        let states = [&self.was.durable, is].map(|it| self.whole(it));
        let right = standing(self.was).answer(message, states, is_lacking).map(Message::Recovery);
        let answers = self
            .step
            .sent_to(from)
            .filter(|it| matches!(it, Message::Recovery(it) if it.answers().is_some()));
        demand(answers.eq(&right), "send its state if and only if it was requested")
    }

    /// The message of a recovery that the step handles, and its sender.
    fn heard(&self) -> Option<(ReplicaId, &RecoveryMessage<Told>)> {
        let (from, Message::Recovery(message)) = self.step.message()? else { return None };
        Some((from, message))
    }

    /// Whether an answer in the first round shows that its disk is from an earlier generation.
    pub(super) fn discards(&self) -> bool {
        self.heard()
            .is_some_and(|(_, it)| standing(self.was).is_outdated_by(it, |it| it.generations))
    }

    /// Each round counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let (before, after) = (standing(was), standing(is));
        let begins_a_round =
            before.leads_to(after, step.others(), self.heard(), self.discards())?;
        let repeats = matches!(step.input, Some(Input::Timeout(Timer::Gossip)));
        if begins_a_round || repeats { asks(step, is) } else { Ok(()) }
    }
}
