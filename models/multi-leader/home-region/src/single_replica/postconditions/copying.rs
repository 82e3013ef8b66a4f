//! Postconditions of the steps in which a region deals with other regions: log replication, relays
//! and recovery.

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::{Postconditions, Verdict};
use crate::machine::generation::Generation;
use crate::single_replica::knowledge::{join, of_entry};
use crate::{Durable, HomeRegion, Message, RELAY, ReadRule, Recovery, Replica, Timer, Told};

/// A recovering region asks the peers that have not answered in the current round.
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
        let Self { step, was, is, .. } = *self;
        let mut known =
            if self.discards() { Durable::default().told() } else { was.durable.told() };
        // `recovers` checks the generations that it begins itself.
        if was.durable.doubt != is.durable.doubt {
            for it in [Generation::Current, Generation::Proposed] {
                let number = it.of(&is.durable.answered);
                if number > 0 {
                    it.raise(&mut known.answered, number);
                }
            }
        }
        for (_, entry) in is.durable.entries.after(Some(&was.durable.applied(step.me))) {
            join(&mut known, &of_entry(step.me, entry));
        }
        let closed =
            |region, time| Told { closed: [(region, time)].into(), ..Durable::default().told() };
        match step.message() {
            Some((_, Message::Entries(_) | Message::Have { .. } | Message::Recover { .. }))
                if was.is_announcing() => {}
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
            Some((_, Message::Recovered { nonce, .. }))
                if was.durable.doubt != Some(*nonce) || self.is_put_off() => {}
            Some((
                _,
                Message::Recover { told: Some(told), .. }
                | Message::Recovered { told: Some(told), .. },
            )) => {
                known.closed.entry(step.me).or_insert(known.time);
                join(&mut known, told);
                known.time = known.time.max(told.closed.get(&step.me).copied().unwrap_or(0));
            }
            Some(_) | None => {}
        }
        let proposed = Generation::Proposed.of(&is.durable.answered);
        if was.durable.doubt != is.durable.doubt && is.durable.doubt == Some(proposed) {
            known.time = known.time.max(128 * proposed);
        }
        if is.durable.doubt.is_none() || self.policy.read != ReadRule::Snapshot {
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
        if is.doubt.is_some() {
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
        let whole = |of: &Durable| {
            let mut told = of.told();
            told.closed.extend(of.doubt.is_none().then_some((self.step.me, of.time)));
            told
        };
        let keeps_a_moved_key = |told: &Told| {
            let theirs = Durable { records: told.records.clone(), ..Durable::default() };
            is.records.iter().any(|(key, own)| {
                let old = theirs.record(self.policy, key);
                old.home == from && (old.epoch, old.home) != (own.epoch, own.home)
            })
        };
        let right = if let Message::Recover { nonce, told } = message {
            let answer = |told| Some(Message::Recovered { nonce: *nonce, told });
            match told {
                None if self.was.is_announcing() => {
                    answer(Some(self.was.durable.generation_only()))
                }
                None => answer(Some(whole(&self.was.durable))),
                Some(_) if self.was.is_announcing() || *nonce == RELAY => None,
                Some(told) => {
                    let is_wanted = lacks(told, from)
                        || is.doubt.is_some() && lacks(told, self.step.me)
                        || is.closed.get(&from).is_some_and(|closed| told.time < *closed)
                        || keeps_a_moved_key(told);
                    answer(is_wanted.then(|| whole(is)))
                }
            }
        } else if let Message::Recovered { nonce: RELAY, told: Some(told) } = message {
            let is_wanted =
                is.doubt.is_none() && told.applied.keys().any(|region| lacks(told, *region));
            is_wanted.then(|| Message::Recover { nonce: RELAY, told: Some(whole(is)) })
        } else {
            return Ok(());
        };
        let answers = self.step.sent_to(from).filter(|it| {
            matches!(it, Message::Recover { nonce: RELAY, .. } | Message::Recovered { .. })
        });
        demand(answers.eq(&right), "send its state if and only if it was requested")
    }

    /// Whether an answer in the first round shows that its disk is from an earlier generation.
    pub(super) fn discards(&self) -> bool {
        let Some((_, Message::Recovered { nonce, told: Some(told) })) = self.step.message() else {
            return false;
        };
        let (was, generation) = (self.was, |of| Generation::Current.of(of));
        was.is_announcing()
            && was.durable.doubt == Some(*nonce)
            && generation(&told.answered) > generation(&was.durable.answered)
            && !self.is_put_off()
    }

    /// Whether an answer shows a later generation, but none of its data.
    pub(super) fn is_put_off(&self) -> bool {
        let Some((_, Message::Recovered { told: Some(told), .. })) = self.step.message() else {
            return false;
        };
        let known = Generation::Current.of(&self.was.durable.answered);
        Generation::Current.of(&told.answered) > known.max(Generation::Proposed.of(&told.answered))
    }

    /// Each round counts its own answers, and ends with those of all others.
    pub(super) fn recovers(&self) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let Some(nonce) = was.durable.doubt else { return Ok(()) };
        let (mut doubt, mut right) = (Some(nonce), was.recovery);
        let mut starts_again = false;
        match step.message() {
            Some((from, Message::Recovered { nonce: of, told }))
                if *of == nonce && right.is_sharing == told.is_none() && !self.is_put_off() =>
            {
                let earlier = if self.discards() { ReplicaSet::EMPTY } else { right.answered };
                right.answered = earlier.with(from);
            }
            Some((_, Message::Recover { nonce: 1.., told: None })) => {
                starts_again = right.is_sharing
            }
            Some(_) | None => {}
        }
        let is_over = step.others().is_subset(right.answered);
        if starts_again || is_over && !right.is_sharing {
            let proposed = Generation::Proposed.of(&is.durable.answered);
            demand(
                self.discards() || proposed > Generation::Proposed.of(&was.durable.answered),
                "propose a new generation",
            )?;
            (doubt, right) = (Some(proposed), Recovery { is_sharing: true, ..Recovery::default() });
        } else if is_over && right.answered.contains(step.me) {
            (doubt, right) = (None, Recovery::default());
        } else if is_over {
            let generation = Generation::Current.of(&is.durable.answered);
            demand(generation >= nonce, "begin the generation that all have acknowledged")?;
            (doubt, right.answered) = (Some(nonce + 1), ReplicaSet::EMPTY.with(step.me));
        }
        demand(
            (is.durable.doubt, is.recovery) == (doubt, right),
            "wait for all other regions in each round of its recovery",
        )?;
        let repeats = matches!(step.input, Some(Input::Timeout(Timer::Gossip)));
        if is_over || starts_again || repeats { asks(step, is) } else { Ok(()) }
    }
}
