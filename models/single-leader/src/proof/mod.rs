//! A replicated log is safe for any number of replicas, epochs and entries: a proof for this protocol.
//!
//! The proof follows Ongaro & Ousterhout (*In search of an understandable consensus algorithm*, 2014, §5.4). It needs no
//! majorities: an entry is acknowledged by some *acknowledging quorum*, and leaders are elected by some *electing quorum*.
//! Both kinds may have any size, as long as they meet.
//!
//! Entries form a tree. One leader writes an epoch, so an entry's epoch and position name its whole prefix. A log is a
//! path in that tree.

pub mod abstraction;
mod coverage;
mod actions;
pub mod in_sync;
pub mod joint;
pub(crate) mod raft;
mod statements;

use holdfast_prove::prelude::*;

use actions::{crashes, elections, reads, replication};
use statements::statements;

sorts! {
    /// A replica.
    Replica,
    /// Replicas whose acknowledgements commit an entry, the leader's included.
    AckQuorum,
    /// Replicas whose votes elect a leader, and whose confirmations serve a read.
    VoteQuorum,
    /// An epoch: Raft's term.
    Epoch,
    /// An entry of the log, with all that precedes it.
    Entry,
    /// A request of a client.
    Request,
    /// A round of confirmations, for the reads that wait for it.
    Read,
}

fixed! {
    acknowledges(replica: Replica, quorum: AckQuorum),
    elects(replica: Replica, quorum: VoteQuorum),
    /// The first epoch is at most as late as the second.
    until(one: Epoch, other: Epoch),
    /// The first entry is in the prefix of the second, or is the same.
    precedes(one: Entry, other: Entry),
    /// The first entry's position is at most that of the second.
    no_longer(one: Entry, other: Entry),
    /// The entry carries no request: a new leader's first one.
    blank(entry: Entry),
}

fn before(one: Epoch, other: Epoch) -> Formula {
    !until(other, one)
}

fn epoch(entry: Entry) -> Epoch {
    entry.map("epoch")
}

fn request(entry: Entry) -> Request {
    entry.map("request")
}

/// The empty log. It counts as an entry of the first epoch.
fn root() -> Entry {
    Entry::constant("root")
}

fn first_epoch() -> Epoch {
    Epoch::constant("first epoch")
}

fn first_leader() -> Replica {
    Replica::constant("first leader")
}

/// Whether one of two entries is in the other's prefix.
fn on_one_path(one: Entry, other: Entry) -> Formula {
    precedes(one, other) | precedes(other, one)
}

state! {
    /// What the proof speaks of. Relations that only grow are also what messages say.
    pub struct Replicas {
        /// {replica} has left {epoch}
        left(replica: Replica, epoch: Epoch),
        /// {replica} has voted in {epoch}
        has_voted(replica: Replica, epoch: Epoch),
        /// {replica} voted for {candidate} in {epoch}
        voted(replica: Replica, epoch: Epoch, candidate: Replica),
        /// {candidate} asks for votes in {epoch} with a log that ends with {last}
        asked(candidate: Replica, epoch: Epoch, last: Entry),
        /// {replica} is a candidate in {epoch}
        stands(replica: Replica, epoch: Epoch),
        /// {replica} leads {epoch}
        leads(replica: Replica, epoch: Epoch),
        /// {replica} was elected in {epoch}
        won(replica: Replica, epoch: Epoch),
        /// {epoch} has had a leader
        elected(epoch: Epoch),
        /// {replica} has {entry}
        has(replica: Replica, entry: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// the leader of {epoch} sent its log up to {entry}
        sent(epoch: Epoch, entry: Entry),
        /// {replica} acknowledged {entry} to the leader that appended it
        acked(replica: Replica, entry: Entry),
        /// {entry} was committed by the leader that appended it
        committed(entry: Entry),
        /// {entry} can never be committed
        dead(entry: Entry),
        /// {leader} asks in {epoch} whether it still leads, for {read}
        reading(read: Read, leader: Replica, epoch: Epoch),
        /// {read} began after {entry} was committed
        expects(read: Read, entry: Entry),
        /// {replica} confirmed the leader to {read}
        confirmed(read: Read, replica: Replica),
        /// {read} returned the store after {entry}
        returned(read: Read, entry: Entry),
    }
}

impl Replicas {
    /// `replica` takes part in `epoch`, and in no older one.
    fn joined(&self, replica: Replica, epoch: Epoch) -> Self {
        let left = self.left.or(|(other, old)| other.is(replica) & before(old, epoch));
        Self { left, ..self.stepped_down(replica) }
    }

    /// `replica` is a follower.
    fn stepped_down(&self, replica: Replica) -> Self {
        Self {
            leads: self.leads.and(|(other, _)| !other.is(replica)),
            stands: self.stands.and(|(other, _)| !other.is(replica)),
            ..self.clone()
        }
    }

    /// The log of `replica` ends with `entry`.
    fn ends(&self, replica: Replica, entry: Entry) -> Formula {
        self.has(replica, entry)
            & forall(|other| implies(self.has(replica, other), precedes(other, entry)))
    }
}

/// The theorem.
pub const REPLICATED_LOG: Theorem = Theorem {
    name: "replicated-log",
    sentence: "Every acknowledged write is in the log of every later leader, and a confirmed read returns it.",
    system: |safeguards| {
        let axioms = [quorums(safeguards), epochs_and_entries()].concat();
        let actions = [
            elections(safeguards),
            crashes(safeguards),
            replication(safeguards),
            reads(safeguards),
        ];
        Protocol { axioms, actions: actions.concat(), statements }.into()
    },
};

fn quorums(safeguards: &Safeguards) -> Vec<Formula> {
    vec![
        safeguards.demand(
            "acknowledging-quorums-meet-electing-ones",
            forall(|(a, v)| exists(|replica| acknowledges(replica, a) & elects(replica, v))),
        ),
        safeguards.demand(
            "electing-quorums-meet",
            forall(|(v, w)| exists(|replica| elects(replica, v) & elects(replica, w))),
        ),
        forall(|quorum| exists(|replica| acknowledges(replica, quorum))),
        forall(|quorum| exists(|replica| elects(replica, quorum))),
    ]
}

fn epochs_and_entries() -> Vec<Formula> {
    vec![
        total_order(until),
        forall(|t| until(first_epoch(), t)),
        // Prefixes: a tree whose root is the empty log.
        forall(|e| precedes(e, e)),
        forall(|(e, f, g)| implies(precedes(e, f) & precedes(f, g), precedes(e, g))),
        forall(|(e, f)| implies(precedes(e, f) & precedes(f, e), e.is(f))),
        forall(|(e, f, g)| implies(precedes(e, g) & precedes(f, g), on_one_path(e, f))),
        forall(|e| precedes(root(), e)),
        // Along a path, epochs do not decrease, and positions increase.
        forall(|(e, f)| implies(precedes(e, f), until(epoch(e), epoch(f)))),
        forall(|(e, f, g)| implies(no_longer(e, f) & no_longer(f, g), no_longer(e, g))),
        forall(|(e, f)| no_longer(e, f) | no_longer(f, e)),
        forall(|(e, f)| implies(precedes(e, f), no_longer(e, f))),
        forall(|(e, f)| implies(precedes(e, f) & no_longer(f, e), e.is(f))),
        epoch(root()).is(first_epoch()),
        blank(root()),
    ]
}
