//! The configuration: how members and leaders come and go.

use holdfast_contract::protocol::Choices;
use serde::Serialize;

/// How many members change at once. Joint consensus needs majorities that acknowledge and elect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Changing {
    /// One: the next change waits until the last one is committed.
    OneByOne,
    /// Any number, by joint consensus: until a change is committed, a majority of the members before it agrees, too.
    Jointly,
    /// Jointly, but a change counts only at replicas that know that it is committed.
    JointlyOnceCommitted,
}

/// How a replica joins the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Joining {
    /// It counts from the moment its addition is appended, even with an empty log.
    AtOnce,
    /// It copies the log as a learner, which counts for nothing. Its addition is refused until it has caught up. Any
    /// change is refused unless a majority of the new members has answered lately.
    AsLearner,
}

/// What a leader does before it stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Leaving {
    /// Nothing: the others miss it after an election timeout.
    Silently,
    /// It steps down, and asks the follower with the longest log to stand at once, where majorities elect.
    HandsOver,
}

/// How many participants appoint leaders, where a registry names them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Monitors {
    /// The controller, which keeps the registry.
    One,
    /// The controller, and a monitor that may have seen an older registry.
    Two,
}

/// When a leader accepts updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Choices)]
pub enum Accepting {
    /// Always.
    Always,
    /// While its lease runs: a key with an end, as in Patroni. Needs [`super::ReadRule::Lease`].
    WhileLeased,
}
