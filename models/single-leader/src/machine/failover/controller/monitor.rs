//! Implements a second monitor, which watches the leader and appoints a new one based on its own
//! copy of the registry (the record of the leader and the in-sync set).
//!
//! The controller keeps the registry, and is the first monitor. The second monitor's copy may be
//! out of date. So the monitor sends its appointment as the next version of the registry, and the
//! controller accepts it only if that version directly follows the current one. If the controller
//! refuses, the monitor tries again after it has received the current registry.

use crate::{Controller, Message, Monitor, Monitors, Registry, Safeguard, SingleLeader, Timer};
use holdfast_contract::protocol::{Effects, Input};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId, Reply, Token};

impl SingleLeader {
    /// The id of the second monitor, which watches the leader alongside the controller. `None` if
    /// the settings have no such monitor.
    #[must_use]
    pub(crate) fn second_monitor(&self) -> Option<ReplicaId> {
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
            // ignored: these messages are not meant for a monitor, which holds no log and has no
            // vote.
            Message::Append { .. }
            | Message::Appended { .. }
            | Message::AppendedInDoubt { .. }
            | Message::Remind { .. }
            | Message::Readmit { .. }
            | Message::NewerEpoch { .. }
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

    /// Handles the monitor's `Appoint` timer: the leader seems to have failed, so the monitor asks
    /// the controller to appoint the replica that the timer names.
    fn on_timeout(&self, policy: &SingleLeader, timer: Timer, effects: &mut Effects<SingleLeader>) {
        let (Timer::Appoint(replica), Some(controller)) = (timer, policy.controller()) else {
            return;
        };
        if replica.0 >= policy.replicas {
            // ignored: the timer names a replica that does not exist.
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
    /// Handles the second monitor's request to appoint a new leader. `next` is the monitor's
    /// changed copy of the controller's state (the registry). The request is a compare-and-set on
    /// the registry's version.
    ///
    /// # Other settings
    /// - `monitors two`: besides the controller, a second monitor watches the leader. It appoints a
    ///   new leader as the controller would (rule 7.8), but in its own copy of the registry. It
    ///   sends the changed copy to the controller in `Announce`. The controller adopts and
    ///   announces that registry only if its version is the current version plus 1, and its epoch
    ///   is not earlier than the current epoch.
    pub(crate) fn on_replacement(
        &mut self,
        policy: &SingleLeader,
        next: Registry,
        effects: &mut Effects<SingleLeader>,
    ) {
        let follows = next.version.checked_sub(1) == Some(self.registry.version);
        let is_fenced = !follows && policy.has(Safeguard::MonitorsFenced);
        if is_fenced || next.epoch < self.registry.epoch {
            // ignored: the monitor's request is based on stale state. The controller's next
            // announcement will update the monitor.
            return;
        }
        self.registry = next;
        self.keep(effects);
        self.announce(policy, effects);
    }
}
