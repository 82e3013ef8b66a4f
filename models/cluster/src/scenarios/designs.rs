//! The clients and faults under which `check` compares the well-known designs of replication. They
//! are the same for all protocols.

use crate::script::{client, read, read_anywhere, write, write_anywhere};
use crate::{Client, Environment, Step};

/// The title of the section with these scenarios in each protocol.
pub const DESIGNS: &str = "Well-known designs";

/// Messages may be late, reordered or lost.
const LOSSY: Environment = Environment::CALM.at_most_once();

/// One replica suspects another, rightly or wrongly. If that is the leader, a failover follows.
pub const A_TIMEOUT: Environment = LOSSY.with_suspicions(1);

/// In addition, one replica crashes and restarts with its disk.
pub const A_CRASH: Environment = A_TIMEOUT.with_crashes(1);

/// Any replicas time out twice in all, so both followers can try to take over. A design uses this
/// instead of [`A_TIMEOUT`] wherever the search finishes within seconds.
pub const TWO_TIMEOUTS: Environment = LOSSY.with_suspicions(2);

/// The same instead of [`A_CRASH`].
pub const TWO_TIMEOUTS_AND_A_CRASH: Environment = TWO_TIMEOUTS.with_crashes(1);

/// Only replica 0 times out, because two writers and a failover together take millions of states.
pub const A_TIMEOUT_AT_0: Environment = A_TIMEOUT.suspected_by(&[0]);

/// One machine is lost with its disk.
pub const A_LOST_MACHINE: Environment = LOSSY.with_permanent_crashes(1);

/// One clock gets ahead of the others.
pub const CLOCK_SKEW: Environment = LOSSY.with_ticks(1).with_skew(1);

/// One message is lost, and senders retransmit.
pub const A_LOSS: Environment = Environment::CALM.with_losses(1).repeating();

/// The same, where senders retransmit only in the calm period.
pub const A_LOSS_UNTIL_CALM: Environment = A_LOSS.with_repeats(0);

/// One write, at the replica that leads first if any does.
pub const A_WRITE: &[Client] = &[client(&[write("z", "1", 0)])];

/// A write, and then a read at any replica.
pub const READ_BACK: &[Client] = &[client(&[write("z", "1", 0), read_anywhere("z")])];

/// Two clients write one after the other. Ties between versions go to the higher client or replica,
/// so the second write wins them here, and only a clock can put it first.
pub const TWO_WRITERS: &[Client] = &[
    client(&[write("z", "1", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), write_anywhere("z", "2")]),
];

/// The same, where the second write can lose a tie.
pub const TWO_WRITERS_REVERSED: &[Client] = &[
    client(&[Step::HearFrom(1), write_anywhere("z", "2")]),
    client(&[write_anywhere("z", "1"), Step::Tell(0)]),
];

/// [`TWO_WRITERS`], and then a read.
pub const TWO_WRITERS_AND_A_READ: &[Client] =
    &[TWO_WRITERS[0], client(&[Step::HearFrom(0), write_anywhere("z", "2"), read("z", 0)])];
