//! The abstract state of the convergence theorem: the logical predicates (relations) that its
//! actions change.

use holdfast_prove::prelude::*;

use super::{Replica, Update};

sorts! {
    /// The name of an update: its dot.
    Name,
    /// What an update leaves at its key.
    Item,
    /// A place for one item.
    Slot,
    /// A request with its result.
    Reply,
    /// A value.
    Value,
}

/// The relations that belong to one replica. Those of the others that guards read stay true once
/// they hold.
pub const OWN: &[&str] = &["used", "applied", "shows", "contains", "removed"];

state! {
    /// The disks of replicas, the updates on their way, and what clients were told.
    pub struct Stores {
        /// {replica} has given {name} to an update
        used(replica: Replica, name: Name),
        /// {replica} has applied {name}
        applied(replica: Replica, name: Name),
        /// at {replica}, the winner is {item}
        shows(replica: Replica, item: Item),
        /// {replica} contains {item}
        contains(replica: Replica, item: Item),
        /// {replica} remembers that {name} is removed before its arrival
        removed(replica: Replica, name: Name),
        /// {update} was made
        made(update: Update),
        /// the replica that made {update} had applied {name}
        saw(update: Update, name: Name),
        /// {replica} has received {update}
        received(replica: Replica, update: Update),
        /// {reply} belongs to {name}
        done(reply: Reply, name: Name),
        /// {replica} acknowledged {name} with {reply}
        acknowledged(replica: Replica, reply: Reply, name: Name),
        /// the read with {reply} was answered
        answered(reply: Reply),
        /// the read with {reply} came after {update}
        follows(reply: Reply, update: Update),
        /// the read with {reply} found {item}
        found(reply: Reply, item: Item),
    }
}
