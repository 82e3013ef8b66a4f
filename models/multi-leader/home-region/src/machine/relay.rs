//! Relay of the last entries of a silent region.
//!
//! A region sends only its own entries, so those of a lost one would stay where they have arrived. Others keep no entries
//! of it, only their effects. So one that has more passes on its state, which merges as in a recovery.

use super::step::Turn;
use crate::{HomeRegion, Message, RELAY, Timer, Told};
use holdfast_contract::vocabulary::{Map, ReplicaId};

impl HomeRegion {
    /// Whether there is a third region to which entries could be passed on.
    pub(crate) const fn relays(&self) -> bool {
        self.replicas >= 3
    }
}

impl Turn<'_> {
    /// # Rule 4.2: *Ask for a relay*, with three regions or more
    /// 1. Send the other regions, except the silent one, `Recovered` with the nonce 0. Its state is empty but for the
    ///    silent region's count in `applied`, even if that is 0. Arm `Silence` again.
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
    /// 1. If it has applied more of a region that the message counts, and is not in doubt: answer `Recover` with the
    ///    nonce 0 and the own state.
    pub(crate) fn relay(&mut self, to: ReplicaId, theirs: &Told) {
        let durable = &self.replica.durable;
        let has_more =
            theirs.applied.iter().any(|(region, count)| durable.applied(*region) > *count);
        if has_more && durable.doubt.is_none() {
            self.send(to, Message::Recover { nonce: RELAY, told: Some(durable.told()) });
        }
    }
}
