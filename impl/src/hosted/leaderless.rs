//! Runs leaderless replication on a node.

use holdfast_models::leaderless::{
    Agreement, Cell, Deletion, Leaderless, Membership, Message, Patience as Given, Piece, Register,
    Replica, TieBreak, Timer, WriteBack,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::vocabulary::{Key, Refusal, ReplicaId, Request, Version};

use super::observer::Observer;
use super::{
    Contents, Coordination, Facts, Found, Hosted, Lengths, Need, Observation, Placement,
    RegisterFacts, Service, Sources, Versioning,
};
use crate::config::{Patience, Timers};

/// A bound on the counters of dots. After a recovery they begin at its nonce, which is near 2⁶¹.
const LATEST_UPDATE: u64 = 1 << 63;

/// The maximum number of gaps in the causal context that a client sends, since a write stores it.
/// A key gets one gap for each period in which a coordinator's writes have reached no replica.
const MOST_GAPS: usize = 4_096;

impl Hosted for Leaderless {
    type Observer = Observer;

    const KINDS: &'static [&'static str] = Message::LABELS;

    fn kind(message: &Message) -> usize {
        message.number()
    }

    /// A node has one alarm for each kind of timer, for all requests that it coordinates. It fires
    /// often enough, and the state machine gives each request its own deadline.
    fn paced(self, timers: &Timers) -> Self {
        let (fallback, deadline) =
            (timers.in_ticks(timers.fallback), timers.in_ticks(timers.deadline));
        Self { patience: Some(Given { fallback, deadline }), ..self }
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match timer {
            Timer::Resend => Patience::exactly(timers.heartbeat),
            Timer::Fallback => Patience::exactly(timers.fallback / LOOKS),
            Timer::Deadline => Patience::exactly(timers.deadline / LOOKS),
            Timer::CommitWait => Patience::exactly(timers.tick),
            Timer::Handoff => Patience::exactly(timers.handoff),
            Timer::ExpireHints => Patience::exactly(timers.expire_hints),
            // Randomised, so that replicas do not compare at the same moment.
            Timer::Compare => Patience { at_least: timers.compare / 2, at_most: timers.compare },
            Timer::Reap => Patience::exactly(timers.reap),
        }
    }

    fn asks_again(&self, timer: Timer) -> bool {
        timer == Timer::Resend
    }

    /// Hints and tombstones expire after a time without updates, so each update postpones that.
    /// Other timers are not postponed, however many requests come.
    fn is_put_off(&self, timer: Timer) -> bool {
        match timer {
            Timer::ExpireHints | Timer::Reap => true,
            Timer::Resend
            | Timer::Fallback
            | Timer::Deadline
            | Timer::CommitWait
            | Timer::Handoff
            | Timer::Compare => false,
        }
    }

    fn is_recovering(replica: &Self::Replica) -> bool {
        replica.durable.recovering.is_some()
    }

    fn is_bulky(_: &Message) -> bool {
        false
    }

    fn is_background(message: &Message) -> bool {
        matches!(message, Message::Repair { .. })
    }

    fn without_page(message: &Message) -> Option<Message> {
        let Message::Recovered { nonce, after, piece, promised } = message else { return None };
        let piece = Piece { registers: Vec::new(), last: piece.last.clone() };
        Some(Message::Recovered {
            nonce: *nonce,
            after: after.clone(),
            piece,
            promised: promised.clone(),
        })
    }

    fn with_page(&self, mut message: Message, store: &Contents) -> Option<Message> {
        let Message::Recovered { after, piece, .. } = &mut message else { return None };
        let Contents::Registers(registers) = store else { return None };
        let page = registers.after(after.as_ref()).take(usize::from(self.batch));
        let page = page.take_while(|(key, _)| piece.last.as_ref().is_none_or(|last| *key <= last));
        piece.registers = page.map(|(key, register)| (key.clone(), register.clone())).collect();
        Some(message)
    }

    fn is_plausible(&self, message: &Message) -> bool {
        let exists = |replica: ReplicaId| replica.0 < self.replicas;
        let could_be = |version: &Version| exists(version.origin);
        let could_hold = |register: &Register| {
            let could_be = |cell: &Cell| could_be(&cell.version);
            register.cells.iter().all(could_be)
                && (self.keeps_siblings() || register.cells.len() <= 1)
                && register.seen.replicas().all(exists)
        };
        match message {
            Message::Answer { register, .. }
            | Message::Store { register, .. }
            | Message::Repair { register, .. }
            | Message::HandOver { register, .. }
            | Message::Propose { register, .. } => could_hold(register),
            Message::Promise { ballot, register, .. } => could_be(ballot) && could_hold(register),
            Message::Keep { owner, register, .. } => exists(*owner) && could_hold(register),
            Message::Kept { owner, versions, .. } => {
                exists(*owner) && versions.iter().all(could_be)
            }
            Message::Stored { versions, .. } | Message::HandedOver { versions, .. } => {
                versions.iter().all(could_be)
            }
            Message::Summary { versions, .. } => {
                versions.iter().all(|(_, versions)| versions.iter().all(could_be))
            }
            Message::Reap { version, .. } => could_be(version),
            Message::Prepare { ballot, .. } | Message::Accepted { ballot, .. } => could_be(ballot),
            Message::Preempted { ballot, promised, .. } => could_be(ballot) && could_be(promised),
            Message::Gathered { piece, .. } | Message::Settle { piece, .. } => {
                piece.registers.iter().all(|(_, register)| could_hold(register))
            }
            Message::Recovered { piece, promised, .. } => {
                piece.registers.iter().all(|(_, register)| could_hold(register))
                    && promised.iter().all(|(_, ballot)| could_be(ballot))
            }
            Message::Ask { .. }
            | Message::Compare { .. }
            | Message::Fetch { .. }
            | Message::Gather { .. }
            | Message::Settled { .. }
            | Message::Outdated { .. }
            | Message::Disregard(_)
            | Message::Disregarded(_)
            | Message::Recover { .. } => true,
        }
    }

    /// Any replica coordinates, and no number of others is guaranteed to hold an acknowledged
    /// update.
    fn service(&self) -> Service {
        let reads_compete = self.agreement != Agreement::Nothing;
        Service {
            coordination: Coordination::Anyone,
            guaranteed_followers: 0,
            reads_compete,
            reports_aborts: false,
        }
    }

    /// An earlier version must never come back, and a read has to repair its coordinator.
    fn versioning(&self) -> Option<Versioning> {
        let only_grows = self.deletion == Deletion::Tombstone
            && self.ties != TieBreak::Arrival
            && self.membership == Membership::Configured;
        if !only_grows || self.agreement != Agreement::Nothing {
            None
        } else if self.keeps_siblings() {
            Some(Versioning::Context)
        } else {
            (self.write_back != WriteBack::Nobody).then_some(Versioning::OwnCopy)
        }
    }

    fn own_version(&self, me: ReplicaId, replica: &Replica, key: &Key) -> Option<Found> {
        let cell = replica.durable.registers.get(key).and_then(|it| it.cells.first());
        // Only this rule can replace a value without changing the version.
        let value = cell.map(|it| &it.value).filter(|_| self.ties == TieBreak::Value);
        self.homes(key).contains(me).then(|| Found::of((cell.map(|it| &it.version), value)))
    }

    fn lengths(&self, replica: &Replica) -> Option<Lengths> {
        let registers = replica.durable.registers.clone();
        Some(Box::new(move |key| {
            let cells = registers.get(key).into_iter().flat_map(|it| &it.cells);
            cells.flat_map(|it| &it.value).map(|it| it.as_bytes().len()).sum()
        }))
    }

    fn lacks(&self) -> &'static [Need] {
        use Need::{Calls, Counters, Leader, Log, Sets};
        if self.agreement == Agreement::Nothing {
            &[Counters, Need::Agreement, Sets, Log, Leader, Calls]
        } else {
            &[Sets, Log, Leader, Calls]
        }
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        let is_plausible = request.terms.context.iter().all(|context| {
            context.is_empty()
                || context.replicas().all(|id| id.0 < self.replicas)
                    && context.is_within(LATEST_UPDATE, MOST_GAPS)
        });
        if is_plausible && self.supports(request) { Ok(()) } else { Err(Refusal::Unsupported) }
    }

    fn observe(&self, replica: &Replica, observer: &mut Observer) -> Observation {
        let durable = &replica.durable;
        observer.look_at(&durable.registers);
        let compared = replica.compared.as_ref().map(ToString::to_string);
        let facts = RegisterFacts {
            registers: durable.registers.len(),
            tombstones: observer.tombstones,
            digest: format!("{:016x}", observer.digest),
            hints: durable.hints.len(),
            coordinated: replica.pending.len(),
            compared_at_once: self.compared_at_once(),
            compared,
            incarnation: durable.incarnation,
            in_recovery: durable.recovering.is_some(),
        };
        Observation { role: "home", facts: Facts::Registers(facts) }
    }

    fn placement(&self, _: &Replica) -> Option<Placement> {
        let policy = *self;
        (self.copies < self.replicas)
            .then(|| Box::new(move |key: &_| policy.homes(key)) as Placement)
    }

    fn lists_with_peers(&self) -> bool {
        true
    }

    fn sources(&self, _: &Replica) -> Option<Sources> {
        Some(Sources::Quorum(*self))
    }

    fn contents(replica: &Replica) -> Contents {
        Contents::Registers(replica.durable.registers.clone())
    }
}

/// How often a timer fires within the time that a request has.
const LOOKS: u32 = 4;

#[cfg(test)]
mod tests {
    use holdfast_models::leaderless::Agreement;
    use holdfast_models::vocabulary::{Operation, RequestId, RequestOptions};

    use super::*;

    #[test]
    fn operations_that_a_configuration_does_not_support_are_refused() {
        let policy = Leaderless::majority(3);
        let asked = |operation, terms| Request {
            id: RequestId(1),
            token: Default::default(),
            operation,
            terms,
        };
        let read = || Operation::Read { key: Key::from("x") };
        let add = || Operation::Add { key: Key::from("x"), amount: 1 };
        let quorum = |of| RequestOptions { read_quorum: Some(of), ..RequestOptions::default() };
        let refused = Err(Refusal::Unsupported);
        assert_eq!(policy.admits(&asked(read(), quorum(3))), Ok(()));
        for quorum in [quorum(0), quorum(4)] {
            assert_eq!(policy.admits(&asked(read(), quorum)), refused);
        }
        assert_eq!(policy.admits(&asked(add(), RequestOptions::default())), refused);
        let agreed = Leaderless { agreement: Agreement::Conditional, ..policy };
        assert_eq!(agreed.admits(&asked(add(), RequestOptions::default())), Ok(()));
        assert_eq!(agreed.admits(&asked(read(), quorum(1))), refused);
    }

    #[test]
    fn every_kind_of_message_has_its_name() {
        let names: std::collections::BTreeSet<_> = Leaderless::KINDS.iter().collect();
        assert_eq!(names.len(), Leaderless::KINDS.len());
        let message = Message::Repair { key: Key::from("x"), register: Register::default() };
        assert_eq!(Leaderless::KINDS[Leaderless::kind(&message)], "repair");
    }
}
