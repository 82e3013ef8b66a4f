//! Scenarios about the order in which updates are delivered, and about the topologies over which
//! they travel.

use super::*;
use crate::{Propagation, Topology};

/// Three replicas with this order of delivery.
const fn delivering(delivery: Delivery) -> Convergent {
    Convergent { delivery, ..Convergent::keeping_all(3) }
}

const fn around(topology: Topology) -> Convergent {
    Convergent { topology, ..Convergent::keeping_all(3) }
}

/// A write at replica 0, and another at replica 1 by a client that may have seen it.
const CAUSE_AND_EFFECT: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[read("x", 1), write("y", "2", 1)])];

/// One of three is down from the beginning.
const fn without_replica(replica: u8) -> Environment {
    CALM.with_down(&[replica])
}

pub(super) const SECTION: Section<Convergent> = scenarios! { "Order and topology";
    "applied-as-they-arrive" [B52]
        "Can a replica show an effect without its cause if it applies updates as they arrive?"
        delivering(Delivery::Any), CALM, CAUSE_AND_EFFECT;
        reached EVERYBODY_HAS_EVERYTHING;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated CAUSES_COME_FIRST 9;

    "applied-in-the-order-of-each-replica" [B52]
        "Can a replica show an effect without its cause if only the updates of each single replica are applied in order?"
        delivering(Delivery::Fifo), CALM, CAUSE_AND_EFFECT;
        reached EVERYBODY_HAS_EVERYTHING;
        violated CAUSES_COME_FIRST 9;

    "causes-before-effects" [B53]
        "Can a replica show an effect without its cause with causal delivery?"
        delivering(Delivery::Causal), CALM, CAUSE_AND_EFFECT;
        reached EVERYBODY_HAS_EVERYTHING, AN_UPDATE_WAITS, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, CAUSES_COME_FIRST, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED;

    "ring" [B54]
        "Does every update reach every replica on a ring?"
        around(Topology::Ring), CALM, TWO_WRITES;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED;

    "broken-ring" [B54]
        "Does every update reach every running replica on a ring if one of three is down?"
        around(Topology::Ring), without_replica(2), TWO_WRITES;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUIET_MEANS_AGREED 7, REPLICAS_AGREE_IN_THE_END 7;

    "star-without-its-hub" [B56]
        "Does every update reach every running replica in a star topology if the hub is down?"
        around(Topology::Star), without_replica(0),
        &[client(&[write("x", "1", 1)]), client(&[write("x", "2", 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated QUIET_MEANS_AGREED 6, REPLICAS_AGREE_IN_THE_END 6;

    "star" [B56]
        "Does every update reach every replica in a star topology?"
        around(Topology::Star), CALM,
        &[client(&[write("x", "1", 1)]), client(&[write("x", "2", 2)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "everybody-to-everybody-without-one" [B54 B56]
        "Does every update reach every running replica in an all-to-all topology if one replica is down?"
        around(Topology::AllToAll), without_replica(2), TWO_WRITES;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "states-around-a-ring" [B54]
        "Do replicas on a ring converge if each sends its state to the next?"
        Convergent { propagation: Propagation::States, ..around(Topology::Ring) }, ONCE, TWO_WRITES;
        reached ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED;

    "nothing-goes-round-for-ever"
        "Does an update ever stop circulating on a ring if replicas do not recognise duplicates?"
        without(Safeguard::EventsAppliedOnce, around(Topology::Ring)), ONCE, ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds REPLICAS_AGREE_IN_THE_END;

    "asked-of-a-replica-that-is-down"
        "Are all clients answered while one of three replicas is down?"
        Convergent::keeping_all(3), without_replica(2),
        &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 2)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 5;

    "both-sides-of-a-partition"
        "Do both sides of a partition accept writes, and agree once it has healed?"
        Convergent::keeping_all(2), CALM.with_partitions(1).splitting(&[(0, 1), (1, 0)]),
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("x", "3", 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_UPDATES_ARE_CONCURRENT, ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED;

    "lost-updates-are-told-again" [B53]
        "Do replicas converge if messages are lost?"
        Convergent::keeping_all(2), CALM.with_losses(2).repeating(), TWO_WRITES;
        reached ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "two-others-lack-an-update"
        "Do three replicas in a star topology converge if a message to one of the two receivers is lost?"
        around(Topology::Star), CALM.with_losses(1).repeating(), ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "ring-that-loses-a-message"
        "Do replicas on a ring converge if a message is lost?"
        around(Topology::Ring), CALM.with_losses(1).repeating(), ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "earlier-update-is-lost"
        "Do replicas converge if the earlier of two updates is lost and the later is applied at once?"
        ruled(RegisterRule::KeepAll, 2), CALM.with_losses(1).repeating(),
        &[client(&[write("x", "1", 0), write("y", "2", 0)])];
        reached ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "early-updates-wait"
        "Do replicas converge if updates arrive out of order and are never sent again?"
        Convergent::keeping_all(2), ONCE,
        &[client(&[write("x", "1", 0), write("x", "2", 0), write("x", "3", 0)])];
        reached AN_UPDATE_WAITS, ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "lost-updates-stay-lost" [B53]
        "Do replicas converge if a message is lost and never sent again?"
        Convergent::keeping_all(2), ONCE.with_losses(1), TWO_WRITES;
        reached ALL_AGREE_AT_REST;
        violated REPLICAS_AGREE_IN_THE_END 8;

    "ring-of-four" [B54]
        "Does an update travel all the way round a ring of four?"
        Convergent { replicas: 4, ..around(Topology::Ring) }, ONCE, ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "maker-cannot-be-heard" [B53]
        "Does a replica receive an update through other replicas if it cannot reach the replica that made it?"
        Convergent::keeping_all(3), CALM.cutting(&[(0, 2)]).repeating(), ONE_WRITE;
        reached ALL_AGREE_AT_REST;
        holds REPLICAS_AGREE_IN_THE_END;
};
