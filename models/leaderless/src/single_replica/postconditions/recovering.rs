//! Defines the postconditions for a recovering replica, and for the replicas that it copies data
//! from.

use holdfast_cluster::{Handled, demand};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Key, Outcome, Refusal, ReplicaId, Version};

use super::{Postconditions, Verdict, held};
use crate::{Deletion, Leaderless, Message, Piece, Timer};

/// A replica that starts recovering begins its recovery.
pub(super) fn starts(step: &Handled<'_, Leaderless>) -> Verdict {
    let Some(nonce) = step.after.process.as_ref().and_then(|it| it.replica.durable.recovering)
    else {
        return Ok(());
    };
    let tells = step.tells(step.others().iter(), &Message::Disregard(nonce));
    demand(tells && step.armed.contains(&Timer::Resend), "begin its recovery")
}

impl Postconditions<'_> {
    pub(super) fn recovers(&self) -> Verdict {
        match self.step.message() {
            Some((from, Message::Disregard(nonce))) => {
                let is_disregarded = self.is.reaping.values().all(|it| !it.holders.contains(from));
                demand(is_disregarded, "disregard the earlier answers of a recovering replica")?;
                let answers = self.step.tells([from], &Message::Disregarded(*nonce));
                demand(answers, "answer a recovering replica")?;
            }
            Some((from, Message::Recover { nonce, after })) => self.helps(from, *nonce, after)?,
            Some(_) | None => {}
        }
        let Some(nonce) = self.was.durable.recovering else { return Ok(()) };
        let (was, is, others) = (&self.was.recovery, &self.is.recovery, self.step.others());
        match self.step.input {
            Some(Input::Message {
                from,
                message: Message::Recovered { nonce: of, after, piece, promised },
            }) if (*of, after) == (nonce, &was.after) => {
                self.takes(*from, piece, promised)?;
            }
            Some(Input::Message { from, message: Message::Disregarded(of) }) if *of == nonce => {
                demand(
                    is.disregarding == was.disregarding.with(*from),
                    "record which replicas disregard its earlier answers",
                )?;
            }
            Some(Input::Request { .. }) => {
                let refuses = self
                    .step
                    .replies
                    .iter()
                    .map(|(_, it)| &it.outcome)
                    .eq([&Outcome::Refused(Refusal::Behind)]);
                demand(refuses, "refuse requests while recovering")?;
            }
            _ => demand(
                was == is && self.is.durable.recovering == Some(nonce),
                "remain in recovery",
            )?,
        }
        let (question, silent) = if is.disregarding == others {
            (
                Message::Recover { nonce, after: is.after.clone() },
                others.difference(is.pieces.keys().copied().collect()),
            )
        } else {
            (Message::Disregard(nonce), others.difference(is.disregarding))
        };
        let is_new =
            was.after != is.after || was.disregarding != others && is.disregarding == others;
        let is_due = self.is.durable.recovering.is_some()
            && (is_new || matches!(self.step.input, Some(Input::Timeout(Timer::Resend))));
        let asks_early = is.disregarding != others
            && self.step.sent.iter().any(|(_, it)| matches!(it, Message::Recover { .. }));
        demand(
            !asks_early
                && (!is_due
                    || self.step.tells(silent.iter(), &question)
                        && self.step.armed.contains(&Timer::Resend)),
            "ask the replicas that have not answered, in turn",
        )
    }

    /// It sends all that it has in a range that begins after `after`, and is not empty.
    fn helps(&self, from: ReplicaId, nonce: u64, after: &Option<Key>) -> Verdict {
        let durable = &self.was.durable;
        let is_whole = self.step.sent_to(from).any(|answer| {
            let Message::Recovered {
                nonce: of,
                after: begin,
                piece: Piece { registers, last },
                promised,
            } = answer
            else {
                return false;
            };
            let is_within = |key: &Key| {
                Some(key) > after.as_ref() && last.as_ref().is_none_or(|last| key <= last)
            };
            let own = durable.registers.iter().filter(|(key, _)| is_within(key));
            let ballots = durable.promised.iter().filter(|(key, _)| is_within(key));
            (*of, begin) == (nonce, after)
                && (last.is_none() || last > after)
                && own.eq(registers.iter().map(|(key, it)| (key, it)))
                && ballots.eq(promised.iter().map(|(key, it)| (key, it)))
        });
        demand(is_whole, "send its registers and ballots in a range")
    }

    /// It holds a range once all others have sent it, and ends its recovery with the last.
    fn takes(&self, from: ReplicaId, piece: &Piece, promised: &[(Key, Version)]) -> Verdict {
        let rank = |it: &Version| (it.time, it.tick, it.origin);
        let mut ballots = promised.iter();
        let is_promised = ballots
            .all(|(key, ballot)| self.is.durable.promised.get(key).map(rank) >= Some(rank(ballot)));
        demand(is_promised, "keep the ballots that others have promised")?;
        let (mut pieces, is) = (self.was.recovery.pieces.clone(), self.is);
        pieces.insert(from, piece.clone());
        if pieces.len() < self.step.others().len() {
            return demand(
                is.recovery.pieces == pieces && is.durable.recovering.is_some(),
                "wait for all other replicas",
            );
        }
        let last = pieces.values().filter_map(|it| it.last.as_ref()).min();
        let told = pieces.values().flat_map(|it| &it.registers);
        let mut told = told.filter(|(key, _)| {
            last.is_none_or(|last| key <= last) && self.policy.homes(key).contains(self.step.me)
        });
        let is_erased = self.policy.deletion == Deletion::Erased;
        let is_held = told.all(|(key, it)| {
            is_erased
                || self.policy.merge(it, &held(is, key)).versions() == held(is, key).versions()
        });
        demand(is_held, "hold what the others hold")?;
        let goes_on = is.recovery.after.as_ref() == last && is.recovery.pieces.is_empty();
        demand(
            goes_on && is.durable.recovering.is_some() == last.is_some(),
            "finish its recovery exactly with the last range of keys",
        )
    }
}
