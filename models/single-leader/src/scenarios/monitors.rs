//! These scenarios cover the monitors that detect a failed leader and appoint the next one: there
//! are two monitors, one of them is out of date, or none is running.

use super::availability::{WRITES, down};
use super::in_sync::in_sync;
use super::*;
use crate::Monitors;

/// Three replicas, the controller and another monitor.
const TWO_MONITORS: SingleLeader = SingleLeader { monitors: Monitors::Two, ..in_sync(3, 1) };

/// Both monitors suspect the leader. They do not fail. Replicas reach the controller alone.
const BOTH_APPOINT: Environment = suspicions(2)
    .suspected_by(&[3, 4])
    .at_most_once()
    .alike(&[1, 2])
    .sparing(&[3, 4])
    .cutting(&[(0, 1), (1, 0), (0, 2), (2, 0), (1, 2), (2, 1)]);

/// The leader drops replica 2, which reaches no other, and the second monitor suspects the leader.
const ONE_LAGS: Environment = suspicions(2)
    .suspected_by(&[0, 4])
    .in_order()
    .sparing(&[3, 4])
    .cutting(&[(0, 2), (2, 0), (1, 2), (2, 1)]);

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Monitors";
    "monitors-number-epochs-themselves"
        "Does each epoch have one leader if two monitors each appoint a leader based on the state that they last saw?"
        without(Safeguard::MonitorsFenced, TWO_MONITORS), BOTH_APPOINT, &[];
        reached A_MONITOR_IS_LATE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated ONE_LEADER_PER_EPOCH 5;

    "monitors-share-a-registry"
        "Does each epoch have one leader if two monitors share a registry, and each may change only the version that it has seen?"
        TWO_MONITORS, BOTH_APPOINT, &[];
        reached A_MONITOR_IS_LATE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;

    "monitor-appoints-by-an-old-registry"
        "Does an acknowledged write survive if a monitor appoints a leader from an outdated in-sync set?"
        without(Safeguard::MonitorsFenced, TWO_MONITORS), ONE_LAGS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_MONITOR_IS_LATE;
        holds REPLICAS_ARE_WELL_FORMED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 12;

    "monitor-looks-again"
        "Does an acknowledged write survive if the registry refuses a monitor that has seen an older version?"
        TWO_MONITORS, ONE_LAGS, ONE_WRITE;
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_MONITOR_IS_LATE, ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED, WHOEVER_MAY_LEAD_IS_COMPLETE,
            NO_ACKNOWLEDGED_UPDATE_IS_LOST;

    "second-monitor-appoints"
        "Does the second of two monitors replace a leader that is down?"
        TWO_MONITORS,
        down(&[0], 2).sparing(&[3, 4]).suspected_by(&[4]).at_most_once().alike(&[1, 2]), &[];
        reached ANOTHER_REPLICA_LEADS, TWO_REPLICAS_LEAD_AT_ONCE;
        holds REPLICAS_ARE_WELL_FORMED, ONE_LEADER_PER_EPOCH;

    "controller-is-down"
        "Does a write complete while the controller is down?"
        in_sync(3, 1), down(&[3], 0).at_most_once().alike(&[1, 2]), ONE_WRITE;
        claims WRITES;

    "controller-and-leader-are-down"
        "Is another leader appointed while the controller and the leader are down?"
        in_sync(3, 1), down(&[0, 3], 2).at_most_once(), &[client(&[write("x", "1", 1)])];
        reached AN_UPDATE_IS_REFUSED;
        unreachable ANOTHER_REPLICA_LEADS;
        holds REPLICAS_ARE_WELL_FORMED;
};
