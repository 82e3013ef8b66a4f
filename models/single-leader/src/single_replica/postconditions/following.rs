//! Checks what a follower must have done after each of its steps.

use holdfast_cluster::demand;
use holdfast_contract::vocabulary::{LogEntry, LogId, LogPosition, ReplicaId};

use super::{Postconditions, Verdict};
use crate::check::predicates::leads;
use crate::{Contact, Election, Message, Rejoin, Role, Timer, Truncation};

impl Postconditions<'_> {
    /// `message` is of its epoch, or a later one.
    pub(super) fn follows(&self, from: ReplicaId, message: &Message) -> Verdict {
        let (was, is) = (self.was, self.is);
        if let Message::Readmit { epoch, position, incarnation } = *message {
            let ends = was.recovering.is_some()
                && (epoch, incarnation) == (was.durable.epoch, was.durable.incarnation);
            let answer = Message::Appended { epoch, position, incarnation };
            let has_ended = is.recovering.is_none() && self.step.sent_to(from).eq([&answer]);
            let is_right = if ends { has_ended } else { was == is && self.step.sent.is_empty() };
            return demand(is_right, "end the recovery that the leader has judged, and no other");
        }
        if let Message::Remind { epoch, position, incarnation } = *message {
            let own = (was.durable.incarnation, was.durable.log.last_position());
            let may_be_refilled = self.policy.rejoin == Rejoin::Trusted
                && self.policy.controller().is_none()
                && was.durable.log.last_id().epoch < epoch;
            let is_reused = (was.recovering.is_some() || may_be_refilled)
                && own.0 == incarnation
                && position.0 > 0;
            let has_forgotten =
                epoch == was.durable.epoch && (own < (incarnation, position) || is_reused);
            let recovers =
                self.policy.rejoin != Rejoin::Trusted || self.policy.controller().is_some();
            let nonce = recovers.then_some(incarnation + 1);
            demand(
                is.recovering == if has_forgotten { nonce } else { was.recovering },
                "begin recovery exactly if the leader's reminder shows that its disk has lost data",
            )?;
            return demand(
                !has_forgotten || is.durable.incarnation > incarnation,
                "raise its incarnation when it learns that its disk has lost data",
            );
        }
        let is_from_leader = matches!(
            message,
            Message::Append { .. } | Message::Snapshot { .. } | Message::Confirm { .. }
        );
        if !is_from_leader || leads(was) && was.durable.epoch == is.durable.epoch {
            return Ok(());
        }
        demand(is.role == Role::Follower && is.leader == Some(from), "follow the leader")?;
        let waits = !self.has_election_timeouts() || self.step.armed.contains(&Timer::Suspect);
        let hears = self.policy.election != Election::PreVote || is.contact == Contact::Heard;
        demand(waits && hears, "restart its election timeout")?;
        if let Message::Append { previous, entries, commit, .. } = message {
            self.answers(from, *previous, entries.iter().collect(), *commit)
        } else if let Message::Snapshot { snapshot, entries, commit, .. } = message {
            let is_taken =
                is.durable.snapshot.applied != snapshot.applied || is.durable.snapshot == *snapshot;
            demand(is_taken || !self.takes_entries(), "store the snapshot that it was sent")?;
            self.answers(from, snapshot.applied, entries.iter().collect(), *commit)
        } else {
            Ok(())
        }
    }

    /// Whether the entries that it acknowledges are the leader's.
    fn takes_entries(&self) -> bool {
        self.policy.truncation != Truncation::Never
            && !self.policy.without_data().contains(self.step.me)
    }

    fn answers(
        &self,
        leader: ReplicaId,
        previous: LogId,
        entries: Vec<&LogEntry>,
        commit: LogPosition,
    ) -> Verdict {
        let (log, end) = (&self.is.durable.log, previous.position.plus(entries.len()));
        let (own, recovering) = (self.is.durable.incarnation, self.is.recovering);
        let answer = self.step.sent_to(leader).find(|it| {
            matches!(
                it,
                Message::Appended { .. }
                    | Message::AppendedInDoubt { .. }
                    | Message::NotAppended { .. }
            )
        });
        let acknowledged = match answer {
            Some(&Message::Appended { position, incarnation, .. })
                if (incarnation, None) == (own, recovering) =>
            {
                position
            }
            Some(&Message::AppendedInDoubt { position, incarnation, nonce, .. })
                if (incarnation, Some(nonce)) == (own, recovering) =>
            {
                position
            }
            Some(&Message::NotAppended { resume, incarnation, .. }) if incarnation == own => {
                return self.rejects(previous, resume);
            }
            _ => {
                return demand(
                    false,
                    "answer the leader with its incarnation and its recovery state",
                );
            }
        };
        if !self.takes_entries() {
            return Ok(());
        }
        // Only this leader has written entries of its epoch.
        let holds_more =
            acknowledged > end && log.epoch_at(acknowledged) == Some(self.is.durable.epoch);
        demand(
            acknowledged == end || holds_more,
            "acknowledge the message, and only what agrees with the leader's log",
        )?;
        let mut stored =
            (previous.position.0 + 1..).map(|at| log.get(LogPosition(at))).zip(entries);
        demand(
            stored.all(|(own, sent)| own.is_none_or(|own| own == sent)),
            "store the entries that it was sent",
        )?;
        let known = commit.min(end);
        let is_shown =
            self.is.commit_position >= known && self.is.exposed.applied.position >= known;
        demand(is_shown, "apply what the leader has committed")
    }

    /// A rejection has to bring the leader nearer to where the logs agree, and asks for no more
    /// than that.
    fn rejects(&self, previous: LogId, resume: Option<LogPosition>) -> Verdict {
        let log = &self.is.durable.log;
        let is_useful = match resume {
            Some(resume) if resume == log.base().position => resume != previous.position,
            Some(resume) => resume < previous.position && resume <= log.last_position(),
            None => {
                self.policy.truncation == Truncation::Snapshot
                    || previous.position <= log.base().position
            }
        };
        demand(is_useful, "report to the leader where their logs may agree")
    }
}
