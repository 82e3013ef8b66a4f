//! Passes on (relays) the last log entries of a region that has stopped responding, called the
//! silent region.
//!
//! Each region sends only its own log. If a region fails for good after sending an entry to only
//! some of the others, the remaining regions would therefore disagree forever. They cannot forward
//! the entry itself, because they store only its effects. Instead, a region that has applied more
//! of the silent region's log sends its whole state, and the receiver merges that state as in a
//! recovery.

use super::step::Turn;
use crate::{HomeRegion, Message, RELAY, Timer, Told};
use holdfast_contract::vocabulary::{Map, ReplicaId};

impl HomeRegion {
    /// Whether regions pass on the log entries of an unresponsive region. That takes at least three
    /// regions: the unresponsive one, one that has its entries, and one that lacks them.
    pub(crate) const fn relays(&self) -> bool {
        self.replicas >= 3
    }
}

impl Turn<'_> {
    /// # Rule 4.2: *Ask for a relay*, if there are at least three regions
    /// 1. Send `Recovered` with the reserved nonce 0 to all other regions except the silent one.
    ///    The state in the message is empty except for `applied[silent]`, which is included even if
    ///    it is 0.
    /// 2. Arm `Silence` for the silent region.
    pub(crate) fn ask_for_relay(&mut self, silent: ReplicaId) {
        let applied = [(silent, self.replica.durable.applied(silent))].into();
        let (closed, records, answered) = (Default::default(), Map::default(), Map::default());
        let told = Told { time: 0, applied, closed, records, answered };
        for other in self.policy.others(self.me).filter(|other| *other != silent) {
            self.send(other, Message::Recovered { nonce: RELAY, told: Some(told.clone()) });
        }
        self.effects.arm.push(Timer::Silence(silent));
    }

    /// # Rule 4.3: On message `Recovered` with the nonce 0
    /// 1. If this region has applied more of the silent region's entries than the message reports,
    ///    and is not recovering, answer `Recover` with the nonce 0 and this region's state. The
    ///    sender then merges that state into its own (rule 3.2).
    pub(crate) fn relay(&mut self, to: ReplicaId, theirs: &Told) {
        let durable = &self.replica.durable;
        let has_more =
            theirs.applied.iter().any(|(region, count)| durable.applied(*region) > *count);
        if has_more && durable.doubt.is_none() {
            self.send(to, Message::Recover { nonce: RELAY, told: Some(self.told()) });
        }
    }
}
