//! A second monitor: it appoints leaders by what it last saw of the registry.
//!
//! The controller keeps the registry, and monitors the leader. Another monitor may have seen an older registry. So it
//! says which version its own replaces, and the controller refuses all others: the monitor looks again.

use crate::{Controller, Message, Monitor, Monitors, Registry, Safeguard, SingleLeader, Timer};
use holdfast_contract::protocol::{Effects, Input};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, Reply, Token};

impl SingleLeader {
    /// The participant that monitors the leader beside the controller.
    #[must_use]
    pub fn second_monitor(&self) -> Option<ReplicaId> {
        let controller = self.controller().filter(|_| self.monitors == Monitors::Two);
        controller.map(|controller| ReplicaId(controller.0 + 1))
    }
}

impl Monitor {
    pub(crate) fn start(policy: &SingleLeader, effects: &mut Effects<SingleLeader>) -> Self {
        effects.arm.extend(policy.replica_ids().map(Timer::Appoint));
        Self { seen: Registry::first(policy) }
    }

    pub(crate) fn step(
        &mut self,
        policy: &SingleLeader,
        input: Input<SingleLeader>,
        effects: &mut Effects<SingleLeader>,
    ) {
        match input {
            Input::Request { from, request } => {
                let outcome = Outcome::Refused(Refusal::NotLeader { leader: self.seen.leader });
                let (request, token) = (request.id, Token::default());
                effects.reply.push((from, Reply { request, outcome, token, context: None }));
            }
            Input::Message { message, .. } => self.on_message(message),
            Input::Timeout(timer) => self.on_timeout(policy, timer, effects),
        }
    }

    fn on_message(&mut self, message: Message) {
        match message {
            Message::Announce(registry) => {
                if registry.version > self.seen.version {
                    self.seen = registry;
                }
            }
            // ignored: a monitor holds no log and has no vote.
            Message::Append { .. }
            | Message::Appended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::NotAppended { .. }
            | Message::Snapshot { .. }
            | Message::RequestVote { .. }
            | Message::Vote { .. }
            | Message::PreVote { .. }
            | Message::PreVoted { .. }
            | Message::TakeOver { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. }
            | Message::Propose { .. }
            | Message::Register { .. } => {}
        }
    }

    /// The leader is silent, and `replica` is the next choice.
    fn on_timeout(&self, policy: &SingleLeader, timer: Timer, effects: &mut Effects<SingleLeader>) {
        let (Timer::Appoint(replica), Some(controller)) = (timer, policy.controller()) else {
            return;
        };
        if replica.0 >= policy.replicas {
            // ignored: there is no such replica.
            return;
        }
        effects.arm.push(timer);
        let mut next = self.seen.clone();
        if next.appoint(policy, replica) {
            next.version = next.version.saturating_add(1);
            effects.send.push((controller, Message::Announce(next)));
        }
    }
}

impl Controller {
    /// Handles what another monitor wants the registry to be: a compare-and-set, as every change is.
    ///
    /// # Other settings
    /// - `monitors two`: a second monitor applies 7.8 to the last registry that it has heard, and sends the result as
    ///   `Announce`. The controller takes and announces it only if it has the next version and no older epoch.
    pub(crate) fn on_replacement(
        &mut self,
        policy: &SingleLeader,
        next: Registry,
        effects: &mut Effects<SingleLeader>,
    ) {
        let follows = next.version.checked_sub(1) == Some(self.registry.version);
        let is_fenced = !follows && policy.has(Safeguard::MonitorsFenced);
        if is_fenced || next.epoch < self.registry.epoch {
            // ignored: the monitor has seen an older registry, and hears of this one.
            return;
        }
        self.registry = next;
        self.keep(effects);
        self.announce(policy, effects);
    }
}
