//! Lists the properties that only restate this protocol's own rules or data structures. See
//! `Narrate::RESTATEMENTS`.

use super::{properties, witnesses};
use crate::SingleLeader;
use holdfast_cluster::Property;

pub(super) const ALL: &[Property<SingleLeader>] = &[
    properties::REPLICAS_ARE_WELL_FORMED,
    properties::SILENCE_IS_COUNTED_ANEW,
    properties::VOTERS_COMPARE_LOGS,
    properties::NEW_MEMBERS_HOLD_THE_LOG,
    properties::MESSAGES_COPY_THE_LOG,
    properties::CLIENTS_ARE_SENT_ON,
    properties::DISKS_HOLD_WHAT_WAS_SAID,
    properties::FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
    properties::LEADERS_GO_ON_ALONE_IN_NEED,
    properties::LEADERS_WAIT_FOR_THE_REGISTERED,
    properties::QUIET_MEANS_WAITED_FOR,
    properties::QUIET_MEANS_DECIDED,
    properties::QUIET_MEANS_REGISTERED,
    properties::VERSIONS_DIFFER,
    properties::EPOCHS_NEVER_DECREASE,
    properties::EARLIER_EPOCHS_ARE_IGNORED,
    properties::REPLICAS_VOTE_ONCE,
    properties::PROMISED_LEASES_ARE_HONOURED,
    properties::COMMITS_HAVE_A_QUORUM,
    properties::ELECTIONS_HAVE_A_QUORUM,
    properties::CANDIDACIES_HAVE_A_QUORUM,
    properties::READS_HAVE_A_QUORUM,
    properties::CHANGES_WAIT_FOR_A_COMMIT,
    properties::HEARD_LEADERS_ARE_KEPT,
    properties::UNHEARD_LEADERS_LEAVE,
    properties::LEADERS_ARE_REMEMBERED,
    witnesses::A_DISK_IS_HALF_SAVED,
    witnesses::A_LEADER_STEPS_DOWN,
    witnesses::A_REPLICA_STANDS,
    witnesses::ANOTHER_REPLICA_LEADS,
    witnesses::MEMBERS_CHANGE,
];
