//! Deprecated types that no theorem uses. They exist because earlier releases exported them.
#![allow(deprecated)]

use holdfast_prove::prelude::*;

use super::vocabulary::{Entry, Epoch, Members, Read, Replica};

sorts! {
    /// Replicas whose acknowledgements commit an entry.
    #[deprecated = "no theorem uses it"]
    AckQuorum,
    /// Replicas whose votes elect a leader.
    #[deprecated = "no theorem uses it"]
    VoteQuorum,
    /// A majority of a set of members.
    #[deprecated = "no theorem uses it"]
    Majority,
}

state! {
    /// Relations of a replicated log.
    #[deprecated = "no theorem uses it"]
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

state! {
    /// Relations of a log with an in-sync set.
    #[deprecated = "no theorem uses it"]
    pub struct InSync {
        /// {replica} has left {epoch}
        left(replica: Replica, epoch: Epoch),
        /// the registry appointed {replica} in {epoch}
        appointed(replica: Replica, epoch: Epoch),
        /// the registry appointed a leader after {epoch}
        over(epoch: Epoch),
        /// the registry lists {replica} as in sync
        in_sync(replica: Replica),
        /// the leader of {epoch} waits for {replica}
        waits(epoch: Epoch, replica: Replica),
        /// {replica} leads {epoch}
        leads(replica: Replica, epoch: Epoch),
        /// the leader of {epoch} has taken office
        led(epoch: Epoch),
        /// {replica} has {entry}
        has(replica: Replica, entry: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// the leader of {epoch} sent its log up to {entry}
        sent(epoch: Epoch, entry: Entry),
        /// {replica} acknowledged {entry} to the leader that appended it
        acked(replica: Replica, entry: Entry),
        /// {entry} was committed
        committed(entry: Entry),
        /// {entry} can never be committed
        dead(entry: Entry),
    }
}

state! {
    /// Relations of a log during a joint change.
    #[deprecated = "no theorem uses it"]
    pub struct Joint {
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
        /// majorities of {members} elected the leader of {epoch}
        elected_by(epoch: Epoch, members: Members),
        /// {replica} has {entry}
        has(replica: Replica, entry: Entry),
        /// the log of {replica} ends with {entry}
        ends(replica: Replica, entry: Entry),
        /// {entry} was appended
        created(entry: Entry),
        /// {members} were in a log
        known(members: Members),
        /// the leader of {epoch} sent its log up to {entry}
        sent(epoch: Epoch, entry: Entry),
        /// {replica} acknowledged {entry} to the leader that appended it
        acked(replica: Replica, entry: Entry),
        /// {entry} was committed by the leader that appended it
        committed(entry: Entry),
        /// a majority of {members} acknowledged {entry}
        committed_by(entry: Entry, members: Members),
        /// the change ended because {entry} was committed
        sealed(entry: Entry),
        /// {entry} can never be committed
        dead(entry: Entry),
        /// each majority of {members} has a replica that will never acknowledge {entry}
        missed_by(entry: Entry, members: Members),
    }
}
