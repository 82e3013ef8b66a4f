//! Defines the abstract protocol that all theorems share. It has a log with snapshots, a leader
//! that writes to its disk in parallel with its followers, and crashes that lose unsynced entries
//! (Ongaro, *Consensus*, 2014, §3.6, §6.4 and §10.2.1).
//!
//! A snapshot is modelled as the entries that it replaces. Pre-vote, check-quorum and learners need
//! no actions of their own. They only prevent a replica from taking steps, or make it move to a
//! later epoch or step down, and the abstract protocol allows both at any time.
//!
//! The first argument of an action is the replica that takes the action. An action's precondition
//! reads only that replica's own state, and stable facts, which never become false again. A step of
//! the real state machine can therefore be checked by looking only at the replica that takes it.
//!
//! The theorems about logs share one definition of the state, so that a single mapping from the
//! code's state serves all of them.

pub(super) mod actions;
pub(super) mod statements;

use holdfast_prove::prelude::*;

use super::vocabulary::*;

/// What theorems leave out.
pub(super) const FORGETTING: &str = "disks that are lost or restored from a backup";
pub(super) const CLOCKS: &str = "leases and TTLs";

/// The relations that belong to their first argument.
pub const OWN: &[&str] = &[
    "left", "spent", "stands", "leads", "has", "synced", "tip", "index", "begun", "waits", "holds",
    "knows", "awaits",
];

state! {
    /// What the theorems speak of. A replica's own relations come first; the facts after them stay
    /// true.
    pub struct Logs {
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
        /// the log of {leader} ends with {entry}
        tip(leader: Replica, entry: Entry),
        /// the commit index of {leader} is {entry}, of its own epoch
        index(leader: Replica, entry: Entry),
        /// {leader} has begun {round}
        begun(leader: Replica, round: Round),
        /// {read} waits at {leader} for {round}
        waits(leader: Replica, read: Read, round: Round),
        /// {registry} holds {version}
        holds(registry: Replica, version: Version),
        /// {leader} knows {version} of the registry
        knows(leader: Replica, version: Version),
        /// {leader} commits nothing without {replica}
        awaits(leader: Replica, replica: Replica),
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
        /// {epoch} has a winner
        elected(epoch: Epoch),
        /// a quorum voted in {epoch} for a log that ends with {last}
        began(epoch: Epoch, last: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// a leader of a later epoch lacked {entry}
        dead(entry: Entry),
        /// {read} arrived at {leader} after {entry} was committed
        expects(leader: Replica, read: Read, entry: Entry),
        /// {read} missed an entry that was committed before it arrived
        stale(read: Read),

        // Of `raft` alone.
        /// the commit index was {entry} when {change} was appended
        backs(entry: Entry, change: Entry),

        // Of `raft-recovery` alone. The first two are a replica's own.
        /// {replica} doubts its disk, by {nonce}
        recovering(replica: Replica, nonce: Nonce),
        /// the vote of {replica} in its {epoch} is for {candidate}
        chose(replica: Replica, epoch: Epoch, candidate: Replica),
        /// {replica} voted in {epoch} for {candidate} with a log that ends with {last}
        granted(replica: Replica, epoch: Epoch, candidate: Replica, last: Entry),
        /// a log that ends with {last} lacks an entry that was committed before {epoch}
        doomed(epoch: Epoch, last: Entry),
        /// {replica} has elected the leader of an epoch after {epoch}
        barred(replica: Replica, epoch: Epoch),

        // Of `joint-consensus` alone.
        /// {members} were in a log
        known(members: Members),
        /// a majority of {members} elected the leader of {epoch}
        elected_by(epoch: Epoch, members: Members),
        /// a majority of {members} acknowledged {entry}
        committed_by(entry: Entry, members: Members),
        /// each majority of {members} has a replica that will never acknowledge {entry}
        missed_by(entry: Entry, members: Members),
        /// the change ended because {entry} was committed
        sealed(entry: Entry),

        // Of `in-sync-set` alone.
        /// {version} of the registry is of {epoch}
        registered(version: Version, epoch: Epoch),
        /// {replica} may lead by {version}
        listed(version: Version, replica: Replica),
        /// {replica} may not lead by {version}
        unlisted(version: Version, replica: Replica),
        /// {replica} may be listed after {version}
        admitted(version: Version, replica: Replica),
        /// its leader has proposed against {version}, or a later one
        answered(version: Version),
        /// {replica} is listed in {epoch}, or may still be
        in_sync(epoch: Epoch, replica: Replica),
        /// the leader of {epoch} has taken office
        led(epoch: Epoch),
    }
}

impl Logs {
    /// `replica` takes part in `epoch`, and in no older one.
    pub(super) fn joined(&self, replica: Replica, epoch: Epoch) -> Self {
        let is_left = |(other, old): (Replica, Epoch)| other.is(replica) & before(old, epoch);
        let (left, spent) = (self.left.or(is_left), self.spent.or(is_left));
        let chose = self.chose.and(|(other, old, _)| !is_left((other, old)));
        Self { left, spent, chose, ..self.stepped_down(replica) }
    }

    /// `replica` is a follower.
    pub(super) fn stepped_down(&self, replica: Replica) -> Self {
        Self {
            leads: self.leads.and(|(other, _)| !other.is(replica)),
            stands: self.stands.and(|(other, _)| !other.is(replica)),
            tip: self.tip.and(|(other, _)| !other.is(replica)),
            knows: self.knows.and(|(other, _)| !other.is(replica)),
            awaits: self.awaits.and(|(other, _)| !other.is(replica)),
            index: self.index.and(|(other, _)| !other.is(replica)),
            begun: self.begun.and(|(other, _)| !other.is(replica)),
            waits: self.waits.and(|(other, _, _)| !other.is(replica)),
            expects: self.expects.and(|(other, _, _)| !other.is(replica)),
            ..self.clone()
        }
    }

    /// `replica` has given its vote in `epoch` to `candidate`.
    pub(super) fn having_voted(&self, replica: Replica, epoch: Epoch, candidate: Replica) -> Self {
        let joined = self.joined(replica, epoch);
        let voted = self.voted.with((replica, epoch, candidate));
        let chose = joined.chose.and(|(other, _, _)| !other.is(replica));
        let chose = chose.with((replica, epoch, candidate));
        Self { voted, chose, spent: joined.spent.with((replica, epoch)), ..joined }
    }

    /// The log of `replica` ends with `entry`.
    pub(super) fn ends(&self, replica: Replica, entry: Entry) -> Formula {
        self.has(replica, entry)
            & forall(|other| implies(self.has(replica, other), precedes(other, entry)))
    }
}
