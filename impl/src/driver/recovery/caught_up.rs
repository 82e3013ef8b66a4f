//! Decides when a restarted replica can serve reads again. After a restart, the replica does not
//! know the commit index. Until it does, a read could miss acknowledged updates that are in its log
//! but not applied yet.

use holdfast_models::vocabulary::{LogPosition, Outcome, Refusal, Reply, Token};

use crate::hosted::Observation;

/// Whether a restarted replica has applied its log again.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CaughtUp {
    /// The log position that has to be applied before reads are answered, or `None` once it has
    /// been applied.
    awaited: Option<LogPosition>,
}

impl CaughtUp {
    /// The state of a replica that has just started.
    pub(super) fn since(started: &Observation) -> Self {
        let log = started.facts.log().filter(|log| log.applied < log.last);
        Self { awaited: log.map(|log| log.last) }
    }

    /// Whether the replica has caught up. Once true, this stays true.
    pub(super) const fn is_sure(&self) -> bool {
        self.awaited.is_none()
    }

    /// Checks how far the replica has applied its log. The leader may have truncated entries that
    /// were not acknowledged: these are not waited for.
    pub(super) fn look_at(&mut self, now: &Observation) {
        self.awaited = self.awaited.filter(|awaited| {
            now.facts
                .log()
                .is_some_and(|log| log.leader.is_none() || log.applied < (*awaited).min(log.last))
        });
    }

    /// Refuses a read from a state older than the log at the start. The client retries.
    pub(super) fn withhold(&self, reply: &mut Reply) {
        let is_early = self.awaited.is_some_and(|awaited| reply.token.0 < awaited);
        let is_told = match reply.outcome {
            Outcome::Refused(_) | Outcome::Indeterminate => false,
            Outcome::Done
            | Outcome::Found(_)
            | Outcome::Siblings(_)
            | Outcome::Elements(_)
            | Outcome::Counted(_)
            | Outcome::Swapped(_)
            | Outcome::Transacted(_)
            | Outcome::Custom(_) => true,
        };
        if is_early && is_told {
            reply.outcome = Outcome::Refused(Refusal::Behind);
            reply.token = Token::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{ReplicaId, RequestId};

    use super::*;
    use crate::hosted::{Facts, LogFacts};

    fn observed(leader: Option<u8>, applied: u64, last: u64) -> Observation {
        let (applied, last) = (LogPosition(applied), LogPosition(last));
        let leader = leader.map(ReplicaId);
        let facts = Facts::Log(LogFacts { leader, applied, last, ..LogFacts::default() });
        Observation { role: "follower", facts }
    }

    #[test]
    fn a_restarted_replica_answers_no_read_before_its_log_is_applied() {
        let mut caught_up = CaughtUp::since(&observed(None, 0, 9));
        let read = |position, caught_up: &CaughtUp| {
            let token = Token(LogPosition(position));
            let outcome = Outcome::Found(None);
            let mut reply = Reply { request: RequestId(1), outcome, token, context: None };
            caught_up.withhold(&mut reply);
            reply.outcome
        };
        assert_eq!(read(0, &caught_up), Outcome::Refused(Refusal::Behind));
        caught_up.look_at(&observed(Some(0), 8, 9));
        assert!(!caught_up.is_sure());
        assert_eq!(read(9, &caught_up), Outcome::Found(None));
        caught_up.look_at(&observed(Some(0), 9, 10));
        assert!(caught_up.is_sure());
        assert_eq!(read(0, &caught_up), Outcome::Found(None));
    }

    #[test]
    fn truncated_entries_are_not_waited_for() {
        let mut caught_up = CaughtUp::since(&observed(None, 0, 9));
        caught_up.look_at(&observed(None, 5, 5));
        assert!(!caught_up.is_sure(), "it knows no leader yet");
        caught_up.look_at(&observed(Some(0), 5, 5));
        assert!(caught_up.is_sure());
    }

    #[test]
    fn a_new_replica_answers_at_once() {
        assert!(CaughtUp::since(&observed(Some(0), 0, 0)).is_sure());
    }
}
