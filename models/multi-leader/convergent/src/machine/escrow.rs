//! Escrow: a replica may take from a counter what it has rights to, without asking other replicas (O'Neil
//! 1986). One that lacks rights refuses, and asks others for some of theirs (Balegas et al. 2015, *Extending
//! Eventually Consistent Cloud Databases for Enforcing Numeric Invariants*). Its client retries.

use super::event::Change;
use super::step::Turn;
use crate::{Limit, Message, Safeguard, Want};
use holdfast_contract::vocabulary::{Author, Key, Outcome, Refusal, ReplicaId};

impl Turn<'_> {
    /// Asks for rights after `amount` was refused to `author`. The request goes to every replica that has
    /// some, of those that send updates to this one. The replica with the most rights may be down.
    pub(crate) fn ask_for_rights(&mut self, author: Author, key: &Key, amount: i64) {
        let counter = self.cell(key).counter;
        let missing = -(counter.rights(self.me) + i128::from(amount));
        let (Limit::Escrow, Ok(lacking)) = (self.policy.limit, u64::try_from(missing)) else {
            return;
        };
        for source in self.sources().iter().filter(|source| counter.rights(*source) > 0) {
            let given = counter.given(source, self.me);
            self.send(source, Message::Want(Want { key: key.clone(), lacking, given, author }));
        }
    }

    /// Another replica lacks rights: it gets as many as it lacks, or half of the local ones if that is
    /// more, so that it need not ask each time.
    ///
    /// # Rule 5.2: On message `Want`, unless it is in doubt
    /// 1. Drop it if this replica has given the sender more than `m.given`, or has no rights.
    /// 2. Give `m.lacking` rights, or half of its own if that is more, and at most all. Make an event `Give` with the
    ///    total given, as 1.3 does.
    pub(crate) fn on_want(&mut self, from: ReplicaId, want: Want) {
        let Want { key, lacking, given, author } = want;
        let counter = self.cell(&key).counter;
        let is_known = counter.given(self.me, from) > given;
        if is_known || !self.policy.neighbours(self.me).contains(from) {
            // ignored: it has learnt of the rights that it was given, or does not hear from this
            // replica.
            return;
        }
        let own = u64::try_from(counter.rights(self.me)).unwrap_or_default();
        let wanted = lacking.max(own / 2);
        let rights =
            if self.policy.has(Safeguard::OnlyOwnRightsGiven) { wanted.min(own) } else { wanted };
        if rights == 0 {
            // ignored: it will hear who has taken what it wants.
            return;
        }
        let rights = counter.given(self.me, from).saturating_add(rights);
        let change = Change::Give { to: from, rights };
        let refused = Outcome::Refused(Refusal::Unavailable);
        self.make(author, key, change, refused);
    }
}
