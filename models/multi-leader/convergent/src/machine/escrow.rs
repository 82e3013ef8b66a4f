//! Escrow keeps a counter from falling below zero without coordination (O'Neil 1986). The counter's
//! value is divided among the replicas as quotas (`rights` in the code), and each replica may
//! decrement the counter by at most its own quota.
//!
//! A replica with too little quota refuses the request, and asks other replicas for some of theirs,
//! so that the client's retry can succeed (Balegas et al. 2015, *Extending Eventually Consistent
//! Cloud Databases for Enforcing Numeric Invariants*).
//!
//! The replica refuses at once instead of waiting for more quota, because waiting would keep the
//! request open for as long as a partition lasts. Waiting could be the better choice if replicas
//! often ran out of quota.

use super::event::Change;
use super::step::StepContext;
use crate::{Limit, Message, Safeguard, Want};
use holdfast_contract::vocabulary::{Author, Key, Outcome, Refusal, ReplicaId, ReplicaSet};

impl StepContext<'_> {
    /// Asks other replicas for escrow quota, after this replica has refused a decrement because its
    /// own quota was too small. `author` identifies the refused request, and `amount` is negative.
    ///
    /// The request goes to every replica that has quota, in any topology. The grant is an update,
    /// and travels like the others. Asking only the replica with the largest quota would not be
    /// enough, because that replica may be down.
    pub(crate) fn ask_for_rights(&mut self, author: Author, key: &Key, amount: i64) {
        let counter = self.cell(key).counter;
        let missing = -(counter.rights(self.me) + i128::from(amount));
        let (Limit::Escrow, Ok(lacking)) = (self.policy.limit, u64::try_from(missing)) else {
            return;
        };
        let others = ReplicaSet::first(self.policy.replicas).without(self.me);
        for source in others.iter().filter(|id| counter.rights(*id) > 0) {
            let given = counter.given(source, self.me);
            self.send(source, Message::Want(Want { key: key.clone(), lacking, given, author }));
        }
    }

    /// Handles another replica's request for escrow quota (permission to decrement a counter). The
    /// sender gets as much as it lacks, or half of this replica's quota if that is more, so that
    /// the sender does not have to ask again for every decrement.
    ///
    /// # Rule 5.2: On message `Want`, unless the replica is recovering
    /// 1. Drop the message if this replica has no escrow quota left. Also drop it if the total
    ///    quota already given to the sender exceeds the total that the sender knows of (`m.given`),
    ///    because more quota is then on its way.
    /// 2. Let `rights` be this replica's escrow quota. Give the sender what it lacks or half of the
    ///    quota, whichever is more: `min(rights, max(m.lacking, rights / 2))`. To do so, create and
    ///    send an event as for a client's update (rule 1.3). The event's change is `Give`, with the
    ///    new total of quota given to the sender. That total stops at 2⁶⁴ − 1.
    pub(crate) fn on_want(&mut self, from: ReplicaId, want: Want) {
        let Want { key, lacking, given, author } = want;
        let counter = self.cell(&key).counter;
        if counter.given(self.me, from) > given {
            // ignored: more escrow quota is already on its way.
            return;
        }
        let own = u64::try_from(counter.rights(self.me)).unwrap_or_default();
        let wanted = lacking.max(own / 2);
        let rights =
            if self.policy.has(Safeguard::OnlyOwnRightsGiven) { wanted.min(own) } else { wanted };
        if rights == 0 {
            // ignored: this replica has no escrow quota to give. The sender will learn through
            // replication where the quota went.
            return;
        }
        let rights = counter.given(self.me, from).saturating_add(rights);
        let change = Change::Give { to: from, rights };
        let refused = Outcome::Refused(Refusal::Unavailable);
        self.make(author, key, change, refused);
    }
}
