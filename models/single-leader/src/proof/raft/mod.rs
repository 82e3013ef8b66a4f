//! Raft as nodes run it is safe for any number of replicas: with snapshots, a leader's disk that works beside the followers,
//! crashes that lose what was not synced, and any sequence of changes of one member.
//!
//! The proof follows Ongaro (*Consensus*, 2014, §3.6, §4.1, §6.4 and §10.2.1, with the correction of July 2015). Entries form
//! a tree, as in [`replicated-log`](super). A snapshot stands for the entries that it replaces. Pre-vote, check-quorum,
//! learners and doubt only keep a replica from steps, or let it join an epoch or step down, which it may do at any time.
//!
//! Every guard reads only the acting replica's own relations, and facts that stay true. So `refinement` can judge a step of
//! the machine at that replica alone.

mod actions;
mod refinement;
mod statements;

use holdfast_prove::prelude::*;

use super::{
    Entry, Epoch, Read, Replica, before, blank, epoch, epochs_and_entries, first_epoch,
    first_leader, no_longer, on_one_path, precedes, request, root, until,
};

sorts! {
    /// A set of replicas.
    Quorum,
    /// A round of confirmations in an epoch.
    Round,
}

fixed! {
    within(replica: Replica, quorum: Quorum),
    /// The set is a majority of the members as of this entry.
    majority(quorum: Quorum, entry: Entry),
    /// The entry adds or removes one member.
    changes(entry: Entry),
    /// The first round is the second, or an earlier one.
    no_later(one: Round, other: Round),
    /// True of every entry. Statements of the form "for each entry there is another one" are limited to it, and an action
    /// assumes it only where its proof needs them. So the solver does not unfold them without end.
    examined(entry: Entry),
    /// The same for epochs.
    contested(epoch: Epoch),
}

state! {
    /// What the proof speaks of. A replica's own relations come first; the facts after them stay true.
    pub struct Raft {
        /// {replica} has left {epoch}
        left(replica: Replica, epoch: Epoch),
        /// {replica} has no vote left in {epoch}
        spent(replica: Replica, epoch: Epoch),
        /// {replica} is a candidate in {epoch}
        stands(replica: Replica, epoch: Epoch),
        /// {replica} leads {epoch}
        leads(replica: Replica, epoch: Epoch),
        /// {replica} has {entry}
        has(replica: Replica, entry: Entry),
        /// {replica} has synced {entry}
        synced(replica: Replica, entry: Entry),
        /// the commit index of {leader} is {entry}, of its own epoch
        index(leader: Replica, entry: Entry),
        /// {leader} has begun {round}
        begun(leader: Replica, round: Round),
        /// {read} waits at {leader} for {round}
        waits(leader: Replica, read: Read, round: Round),
        /// {candidate} asks for votes in {epoch} with a log that ends with {last}
        asked(candidate: Replica, epoch: Epoch, last: Entry),
        /// {replica} voted for {candidate} in {epoch}
        voted(replica: Replica, epoch: Epoch, candidate: Replica),
        /// {replica} was elected in {epoch}
        won(replica: Replica, epoch: Epoch),
        /// the leader of {epoch} has had {entry}
        logged(epoch: Epoch, entry: Entry),
        /// {replica} acknowledged {entry} to the leader that appended it
        acked(replica: Replica, entry: Entry),
        /// {entry} was committed by the leader that appended it
        committed(entry: Entry),
        /// {entry} is committed, or precedes an entry that is
        decided(entry: Entry),
        /// the leader of {epoch} asks in {round} whether it still leads
        asks(epoch: Epoch, round: Round),
        /// {replica} confirmed the leader of {epoch} in {round}
        confirmed(replica: Replica, epoch: Epoch, round: Round),
        /// a client was told the result of {entry}
        acknowledged(entry: Entry),
        /// {read} returned the store after {entry}
        returned(read: Read, entry: Entry),
        /// {epoch} has had a leader
        elected(epoch: Epoch),
        /// a majority voted in {epoch} for a log that ends with {last}
        began(epoch: Epoch, last: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// the commit index was {entry} when {change} was appended
        backs(entry: Entry, change: Entry),
        /// a leader of a later epoch lacked {entry}
        dead(entry: Entry),
        /// {read} arrived at {leader} after {entry} was committed
        expects(leader: Replica, read: Read, entry: Entry),
        /// {read} missed an entry that was committed before it arrived
        stale(read: Read),
    }
}

impl Raft {
    /// `replica` takes part in `epoch`, and in no older one.
    fn joined(&self, replica: Replica, epoch: Epoch) -> Self {
        let is_left = |(other, old): (Replica, Epoch)| other.is(replica) & before(old, epoch);
        let (left, spent) = (self.left.or(is_left), self.spent.or(is_left));
        Self { left, spent, ..self.stepped_down(replica) }
    }

    /// `replica` is a follower.
    fn stepped_down(&self, replica: Replica) -> Self {
        Self {
            leads: self.leads.and(|(other, _)| !other.is(replica)),
            stands: self.stands.and(|(other, _)| !other.is(replica)),
            index: self.index.and(|(other, _)| !other.is(replica)),
            begun: self.begun.and(|(other, _)| !other.is(replica)),
            waits: self.waits.and(|(other, _, _)| !other.is(replica)),
            expects: self.expects.and(|(other, _, _)| !other.is(replica)),
            ..self.clone()
        }
    }

    /// `replica` has given its vote in `epoch` to `candidate`.
    fn having_voted(&self, replica: Replica, epoch: Epoch, candidate: Replica) -> Self {
        let joined = self.joined(replica, epoch);
        let voted = self.voted.with((replica, epoch, candidate));
        Self { voted, spent: joined.spent.with((replica, epoch)), ..joined }
    }

    /// The log of `replica` ends with `entry`.
    fn ends(&self, replica: Replica, entry: Entry) -> Formula {
        self.has(replica, entry)
            & forall(|other| implies(self.has(replica, other), precedes(other, entry)))
    }
}

/// The theorem.
pub(crate) const RAFT: Theorem = Theorem {
    name: "raft",
    sentence: "While disks keep what they synced, an acknowledged write is in the log of the latest leader, and later reads return it.",
    system: |safeguards| {
        let axioms = [epochs_and_entries(), members()].concat();
        Protocol { axioms, actions: actions::all(safeguards), statements: statements::all }.into()
    },
};

fn members() -> Vec<Formula> {
    let tells_apart = |x, (a, b)| {
        changes(x) & ((precedes(x, a) & !precedes(x, b)) | (precedes(x, b) & !precedes(x, a)))
    };
    vec![
        // Two majorities meet, unless two changes lie between their sets of members.
        forall(|(q, a, r, b)| {
            let are_far = exists(|(x, y): (Entry, Entry)| {
                !x.is(y) & tells_apart(x, (a, b)) & tells_apart(y, (a, b))
            });
            let meet = exists(|n| within(n, q) & within(n, r));
            implies(majority(q, a) & majority(r, b), meet | are_far)
        }),
        exists(|q| majority(q, root())) & !changes(root()),
        total_order(no_later),
    ]
}
