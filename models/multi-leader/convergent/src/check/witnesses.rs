//! Defines the reachability checks (*witnesses*), which are situations that a scenario must reach.
//! They show that the scenario's properties do not hold merely because nothing interesting
//! happened.

use super::elements::{outlives_a_removal, texts};
use super::predicates::{all_cells, cells, given_out};
use crate::{Convergent, Replica};
use holdfast_cluster::judging::{acknowledged_total, keys, outcomes, pairs, was_answered};
use holdfast_cluster::{common_properties, properties};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId};

common_properties! { for Convergent;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED A_READ_FINDS_A_VALUE EVERY_CLIENT_IS_DONE
    AN_UPDATE_COMES_TOO_LATE A_READ_FINDS_SIBLINGS ALL_AGREE_AT_REST A_REPLICA_IS_IN_DOUBT A_DOUBT_ENDS
    TWO_REPLICAS_ARE_IN_DOUBT
}

properties! { for Convergent;
    /// A peer has an update whose id a replica would use again on the old copy of its disk.
    pub const A_COPY_WOULD_REUSE_AN_ID = witness("a-copy-would-reuse-an-id", super::old_copy::would_reuse_an_id);

    /// A replica refuses an update.
    pub const A_REPLICA_REFUSES = witness("a-replica-refuses", |view| {
        outcomes(view).any(|outcome| matches!(outcome, Outcome::Refused(_)))
    });

    /// A compare-and-set succeeds.
    pub const A_VALUE_IS_SWAPPED = witness("a-value-is-swapped", |view| {
        was_answered(view, &Outcome::Swapped(true))
    });

    /// A client receives an item from a stock.
    pub const AN_ITEM_IS_GIVEN_OUT = witness("an-item-is-given-out", |view| {
        view.history().acknowledged_updates().any(|(_, record)| {
            matches!(record.operation, Operation::Add { amount, .. } if amount < 0)
        })
    });

    /// Clients have received everything that was put into a stock.
    pub const A_STOCK_IS_USED_UP = witness("a-stock-is-used-up", |view| {
        keys(view).any(|key| given_out(view, key) > 0 && acknowledged_total(view, key) == 0)
    });

    /// A replica has given out more than was put in through it.
    pub const A_GIVEN_RIGHT_IS_USED = witness("a-given-right-is-used", |view| {
        view.running().any(|(id, replica)| {
            cells(replica).any(|cell| cell.counter.of(id).total() < 0)
        })
    });

    /// Two replicas have given out more than was put in through them.
    pub const TWO_REPLICAS_USE_GIVEN_RIGHTS = witness("two-replicas-use-given-rights", |view| {
        all_cells(view).any(|cell| {
            let lacks = |id: &ReplicaId| cell.counter.of(*id).total() < 0;
            view.ids().filter(lacks).count() >= 2
        })
    });

    /// A client has seen more than the replica that it asks.
    pub const A_CLIENT_IS_AHEAD = witness("a-client-is-ahead", |view| {
        was_answered(view, &Outcome::Refused(Refusal::Behind))
    });

    /// Two replicas accept concurrent updates.
    pub const TWO_UPDATES_ARE_CONCURRENT = witness("two-updates-are-concurrent", |view| {
        let events = || view.running().flat_map(|(_, replica)| replica.durable.events.iter());
        events().any(|(dot, event)| {
            events().any(|(other, rival)| {
                dot.replica != other.replica
                    && !event.past.contains(*other)
                    && !rival.past.contains(*dot)
            })
        })
    });

    /// A replica keeps two versions of one register.
    pub const TWO_VERSIONS_ARE_KEPT = witness("two-versions-are-kept", |view| {
        all_cells(view).any(|cell| cell.register.versions().len() >= 2)
    });

    /// An update has arrived before its causes, and waits.
    pub const AN_UPDATE_WAITS = witness("an-update-waits", |view| {
        view.running().any(|(_, replica)| !replica.waiting.is_empty())
    });

    /// A removal has arrived before what it removes.
    pub const A_REMOVAL_COMES_FIRST = witness("a-removal-comes-first", |view| {
        view.running().any(|(_, replica)| {
            let delivered = &replica.durable.delivered;
            replica.durable.removed.iter().any(|(addition, _)| !delivered.contains(*addition))
        })
    });

    /// A replica shows an element though it has applied a removal of it.
    pub const AN_ADDITION_OUTLIVES_A_REMOVAL = witness("an-addition-outlives-a-removal", |view| {
        view.running().any(|(_, replica)| outlives_a_removal(replica))
    });

    /// A replica has dropped a tombstone that another still has.
    pub const A_TOMBSTONE_IS_DROPPED = witness("a-tombstone-is-dropped", |view| {
        let has_dropped = |replica: &Replica, other: &Replica| {
            other.durable.removed.iter().any(|(addition, removal)| {
                replica.durable.delivered.contains(*removal)
                    && replica.durable.removed.get(addition).is_none()
            })
        };
        pairs(view).any(|(left, right)| has_dropped(left, right) || has_dropped(right, left))
    });

    /// Two elements were inserted by different replicas after the same one.
    pub const TWO_INSERTIONS_MEET = witness("two-insertions-meet", |view| {
        texts(view).any(|text| {
            text.elements().any(|one| {
                text.elements().any(|other| {
                    one.name.replica != other.name.replica
                        && one.between.left == other.between.left
                })
            })
        })
    });

    /// An element of a text is erased, and something stands after it.
    pub const AN_ELEMENT_IS_ERASED = witness("an-element-is-erased", |view| {
        texts(view).any(|text| {
            let mut elements = text.elements().skip_while(|element| element.value.is_some());
            elements.next().is_some() && elements.any(|element| element.value.is_some())
        })
    });

    /// Every client is done, and every replica has applied the same updates.
    pub const EVERYBODY_HAS_EVERYTHING = witness("everybody-has-everything", |view| {
        let mut all = view.running().map(|(_, replica)| &replica.durable.delivered);
        let first = all.next();
        view.clients_are_done()
            && first.is_some_and(|first| !first.is_empty() && all.all(|other| other == first))
    });
}
