//! The faults under which `check` compares the well-known designs of replication. They are the same
//! for all protocols.

use crate::Environment;

/// The title of the section with these scenarios in each protocol.
pub const DESIGNS: &str = "Well-known designs";

/// For reads: messages may be late, reordered or lost, and one replica suspects another, rightly or
/// wrongly.
pub const A_TIMEOUT: Environment = Environment::CALM.at_most_once().with_suspicions(1);

/// For writes and quorums: in addition, one replica crashes and restarts with its disk.
pub const A_CRASH: Environment = A_TIMEOUT.with_crashes(1);

/// For convergence: one message is lost, and senders retransmit.
pub const A_LOSS: Environment = Environment::CALM.with_losses(1).repeating();
