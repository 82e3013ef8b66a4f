//! Passes on (relays) the last log entries of a region that has stopped responding, called the
//! silent region.
//!
//! Each region sends only its own log. If a region fails for good after sending an entry to only
//! some of the others, the remaining regions would therefore disagree forever. They cannot forward
//! the entry itself, because they store only its effects. Instead, a region that has applied more
//! of the silent region's log sends its whole state, and the receiver merges that state as in a
//! recovery.

use super::step::StepContext;
use crate::{HomeRegion, Message, Timer, Told};
use holdfast_contract::recovery::Recovers;
use holdfast_contract::vocabulary::ReplicaId;

impl HomeRegion {
    /// Whether regions pass on the log entries of an unresponsive region. That takes at least three
    /// regions: the unresponsive one, one that has its entries, and one that lacks them.
    pub(crate) const fn relays(&self) -> bool {
        self.replicas >= 3
    }
}

impl StepContext<'_> {
    /// # Rule 4.2: *Ask for a relay*, if there are at least three regions
    /// 1. Send `AskRelay` with `applied[silent]` to all other regions except the silent one.
    /// 2. Arm `Silence` for the silent region.
    pub(crate) fn ask_for_relay(&mut self, silent: ReplicaId) {
        let applied = self.replica.durable.applied(silent);
        for other in self.policy.others(self.me).filter(|other| *other != silent) {
            self.send(other, Message::AskRelay { silent, applied });
        }
        self.effects.arm.push(Timer::Silence(silent));
    }

    /// # Rule 4.3: On message `AskRelay`
    /// 1. If this region has applied more of the silent region's entries than the message reports,
    ///    and is not recovering, answer `Relay` with this region's state.
    pub(crate) fn on_ask_relay(&mut self, from: ReplicaId, silent: ReplicaId, applied: u64) {
        let durable = &self.replica.durable;
        if durable.applied(silent) > applied && durable.recovering.is_none() {
            self.send(from, Message::Relay(self.state()));
        }
    }

    /// # Rule 4.4: On message `Relay`
    /// 1. *Merge* the state.
    pub(crate) fn on_relay(&mut self, told: &Told) {
        self.merge_state(told);
    }
}
