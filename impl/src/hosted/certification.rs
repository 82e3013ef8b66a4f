//! Runs the certification protocol on a node. That protocol checks transactions for conflicts in
//! the order of a replicated log.

use holdfast_models::multi_leader::certification::{
    Certification, Message, Replica, SnapshotRule, Timer,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{
    Author, ClientId, Executed, Refusal, ReplicaId, ReplicaSet, Request, RequestId, Timestamp,
};

use super::single_leader::LONGEST_LOG;
use super::{
    Carried, Contents, Facts, Hosted, Need, Observation, OrderFacts, Pace, Service, Snapshot,
    UpdateOrder,
};
use crate::config::{Patience, Timers};

impl Hosted for Certification {
    type Observer = ();

    const KINDS: &'static [&'static str] = Message::LABELS;

    const TRANSACTS: bool = true;

    const UPDATE_ORDER: UpdateOrder = UpdateOrder::Batched;

    const EXPIRES: bool = true;

    fn used_numbers(persistent: &Self::Durable, me: ReplicaId) -> Option<u64> {
        SingleLeader::used_numbers(persistent, me)
    }

    fn kind(message: &Message) -> usize {
        message.number()
    }

    fn at_pace(self, pace: Pace) -> Self {
        Self { log: self.log.at_pace(pace), ..self }
    }

    fn reads_may_lag(&self) -> bool {
        self.snapshot == SnapshotRule::Local
    }

    fn trusts_every_disk(&self) -> bool {
        self.log.trusts_every_disk()
    }

    fn is_recovering(replica: &Replica) -> bool {
        SingleLeader::is_recovering(&replica.log)
    }

    fn syncs_at_once(&self) -> bool {
        self.log.syncs_at_once()
    }

    fn has_mark(replica: &Replica) -> bool {
        SingleLeader::has_mark(&replica.log)
    }

    fn lagging(replica: &Replica) -> Vec<ReplicaId> {
        SingleLeader::lagging(&replica.log)
    }

    fn last_request(replica: &Replica, client: ClientId) -> Option<RequestId> {
        SingleLeader::last_request(&replica.log, client)
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match timer {
            Timer::Log(timer) => self.log.patience(timer, timers),
            Timer::Repeat => Patience::exactly(timers.heartbeat),
        }
    }

    fn farewell(&self, replica: &Replica) -> Option<Timer> {
        self.log.farewell(&replica.log).map(Timer::Log)
    }

    fn is_put_off(&self, timer: Timer) -> bool {
        match timer {
            Timer::Log(timer) => self.log.is_put_off(timer),
            // Unlike a timeout, a repetition is not postponed by messages.
            Timer::Repeat => false,
        }
    }

    fn is_bulky(message: &Message) -> bool {
        match message {
            Message::Log(message) => SingleLeader::is_bulky(message),
            Message::Submit(..) | Message::End(_) | Message::EndsAt(..) => false,
        }
    }

    fn snapshot_in(message: &mut Message) -> Option<Snapshot<'_>> {
        let Message::Log(message) = message else { return None };
        SingleLeader::snapshot_in(message)
    }

    fn is_control(message: &Message) -> bool {
        match message {
            Message::Log(message) => SingleLeader::is_control(message),
            Message::End(_) | Message::EndsAt(..) => true,
            Message::Submit(..) => false,
        }
    }

    fn sign_of_life(message: &Message) -> Option<Message> {
        SingleLeader::sign_of_life(log_of(message)?).map(Message::Log)
    }

    fn carried(message: &Message) -> Option<Carried> {
        SingleLeader::carried(log_of(message)?)
    }

    fn leave_out(message: &mut Message, count: usize) {
        if let Message::Log(message) = message {
            SingleLeader::leave_out(message, count);
        }
    }

    fn split(message: &mut Message) -> Option<Message> {
        let Message::Log(message) = message else { return None };
        SingleLeader::split(message).map(Message::Log)
    }

    fn request_in(message: &Message) -> Option<Author> {
        if let Message::Submit(author, _) = message { Some(*author) } else { None }
    }

    fn is_refusal(message: &Message) -> bool {
        log_of(message).is_some_and(SingleLeader::is_refusal)
    }

    fn coalesce(&self, earlier: &mut Message, later: Message, room: usize) -> Option<Message> {
        match (earlier, later) {
            (Message::Log(earlier), Message::Log(later)) => {
                Hosted::coalesce(&self.log, earlier, later, room).map(Message::Log)
            }
            (_, later) => Some(later),
        }
    }

    fn is_plausible(&self, message: &Message) -> bool {
        match message {
            Message::Log(message) => self.log.is_plausible(message),
            Message::Submit(_, executed) => is_plausible_transaction(executed),
            Message::End(_) => true,
            Message::EndsAt(_, position) => *position < LONGEST_LOG,
        }
    }

    fn lacks(&self) -> &'static [Need] {
        &[Need::Sets, Need::Leader, Need::Calls]
    }

    /// Outcomes are part of the log, so a request may be retried at any replica.
    fn service(&self) -> Service {
        self.log.service()
    }

    fn can_serve(&self, replica: &Replica, heard: ReplicaSet) -> bool {
        Hosted::can_serve(&self.log, &replica.log, heard)
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        if request.token.0 < LONGEST_LOG && self.supports(request) {
            Ok(())
        } else {
            Err(Refusal::Unsupported)
        }
    }

    fn observe(&self, replica: &Replica, (): &mut ()) -> Observation {
        let Observation { role, facts } = self.log.observe(&replica.log, &mut ());
        let log = facts.log().cloned().unwrap_or_default();
        let (asked, handed_in) = (replica.asked.len(), replica.pending.len());
        Observation { role, facts: Facts::Order(OrderFacts { log, asked, handed_in }) }
    }

    fn contents(replica: &Replica) -> Contents {
        SingleLeader::contents(&replica.log)
    }

    fn contents_at(&self, replica: &Replica, now: Timestamp) -> Contents {
        self.log.contents_at(&replica.log, now)
    }
}

/// The wrapped single-leader message, if this message belongs to the log.
const fn log_of(message: &Message) -> Option<&holdfast_models::single_leader::Message> {
    match message {
        Message::Log(message) => Some(message),
        Message::Submit(..) | Message::End(_) | Message::EndsAt(..) => None,
    }
}

/// The limit on messages bounds its keys.
fn is_plausible_transaction(executed: &Executed) -> bool {
    executed.snapshot < LONGEST_LOG
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Key, LogPosition, Outcome};

    use super::*;

    #[test]
    fn a_transaction_with_very_many_short_keys_is_plausible() {
        let compared = Vec::from_iter((0..100_000).map(|it| Key::from(&*it.to_string())));
        let writes = compared.iter().map(|key| (key.clone(), None)).collect();
        let (snapshot, unchanged, outcome) = (LogPosition(1), Vec::new(), Outcome::Done);
        let executed = Executed { snapshot, compared, unchanged, writes, outcome };
        assert!(is_plausible_transaction(&executed));
        assert!(!is_plausible_transaction(&Executed { snapshot: LONGEST_LOG, ..executed }));
    }
}
