//! Scenarios about counters that must not fall below zero, such as the stock of a shop: which
//! replica may sell the remaining items.

use super::counters::by_states;
use super::*;
use crate::Limit;

/// A stock of one, and two clients that want it, each at another replica, once all replicas know of
/// it.
const TWO_CLAIMS: &[Client] =
    &[client(&[add("n", 1, 0), add("n", -1, 0)]), client(&[add("n", -1, 1)])];

/// A stock of two, one client that wants both, and one that asks the other replica for one, twice.
const CLAIMED_AGAIN: &[Client] =
    &[client(&[add("n", 2, 0), add("n", -2, 0)]), client(&[add("n", -1, 1), add("n", -1, 1)])];

/// A stock of one, and a client that then wants it at the other replica, twice.
const CLAIMED_ELSEWHERE: &[Client] = &[client(&[add("n", 1, 0), add("n", -1, 1), add("n", -1, 1)])];

/// A stock of two, and a client that takes one after the other at a replica without rights. The
/// replica may refuse each once, and receive a right meanwhile.
const ONE_BY_ONE: &[Client] = &[client(&[
    add("n", 2, 0),
    add("n", -1, 1),
    add("n", -1, 1),
    add("n", -1, 1),
    add("n", -1, 1),
])];

/// A stock of one, one client that wants it at a second replica, twice, and one at a third.
const CLAIMED_AT_TWO: &[Client] = &[
    client(&[add("n", 1, 0)]),
    client(&[add("n", -1, 1), add("n", -1, 1)]),
    client(&[add("n", -1, 2)]),
];

/// A stock of five, and a client that wants one at a second replica, which receives a right too
/// late, and then at a third.
const WANTED_AT_TWO: &[Client] =
    &[client(&[add("n", 5, 0), add("n", -1, 2), add("n", -1, 1), add("n", -1, 1)])];

/// Some replicas cannot ask each other for rights.
const fn without_asking(links: &'static [(u8, u8)]) -> Environment {
    ONCE.cutting(links)
}

const fn limited(limit: Limit) -> Convergent {
    Convergent { limit, ..counting(CounterRule::PerReplica) }
}

/// Three replicas, each of which gives out only what it has rights to.
const fn escrow_of_three() -> Convergent {
    Convergent { limit: Limit::Escrow, ..Convergent::keeping_all(3) }
}

pub(super) const SECTION: Section<Convergent> = scenarios! { "Stocks";
    "stock-without-a-floor" [B31 D04]
        "Is the last item sold only once if each replica checks only its local copy of the stock?"
        limited(Limit::Checked), ONCE, TWO_CLAIMS;
        reached A_REPLICA_REFUSES;
        violated STOCK_IS_NEVER_OVERDRAWN 10;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "stock-in-escrow" [B32 D04]
        "Is the last item sold once if each replica spends only its own escrow rights?"
        limited(Limit::Escrow), ONCE, TWO_CLAIMS;
        reached EVERY_CLIENT_IS_DONE, AN_ITEM_IS_GIVEN_OUT, A_REPLICA_REFUSES, ALL_AGREE_AT_REST;
        holds STOCK_IS_NEVER_OVERDRAWN, QUIET_MEANS_COUNTED;

    "rights-move-one-by-one" [B32]
        "Does a replica without escrow rights receive one, and another after it has spent the first?"
        limited(Limit::Escrow), ONCE, ONE_BY_ONE;
        reached A_STOCK_IS_USED_UP;
        holds STOCK_IS_NEVER_OVERDRAWN;

    "rights-move-to-who-lacks-them" [B32]
        "Is a stock never overdrawn if escrow rights move while another client takes items?"
        limited(Limit::Escrow), CALM, CLAIMED_AGAIN;
        reached A_GIVEN_RIGHT_IS_USED, ALL_AGREE_AT_REST;
        holds STOCK_IS_NEVER_OVERDRAWN, QUIET_MEANS_COUNTED, NOTHING_KNOWN_IS_DONE_AGAIN;

    "rights-travel-as-states" [B32]
        "Is a stock counted correctly if escrow rights move through exchanged states?"
        Convergent { limit: Limit::Escrow, ..by_states(CounterRule::PerReplica) }, ONCE,
        CLAIMED_AGAIN;
        reached A_GIVEN_RIGHT_IS_USED, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, STOCK_IS_NEVER_OVERDRAWN, QUIET_MEANS_COUNTED;

    "rights-move-through-crashes" [B32]
        "Is a stock counted correctly without gossip if escrow rights move while a process and a machine crash?"
        limited(Limit::Escrow), CALM.with_crashes(1).with_unclean_crashes(1), CLAIMED_AGAIN;
        reached A_GIVEN_RIGHT_IS_USED, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, STOCK_IS_NEVER_OVERDRAWN;
        violated QUIET_MEANS_COUNTED 16;

    "gossip-brings-rights-after-a-crash" [B32]
        "Is a stock counted correctly if a crash loses a message about escrow rights, and replicas gossip?"
        limited(Limit::Escrow), CALM.with_unclean_crashes(1).repeating(), CLAIMED_ELSEWHERE;
        reached A_GIVEN_RIGHT_IS_USED, ALL_AGREE_AT_REST;
        holds STOCK_IS_NEVER_OVERDRAWN, QUIET_MEANS_COUNTED;

    "rights-nobody-has" [B31]
        "Is a stock overdrawn if replicas give away escrow rights that they do not have?"
        without(Safeguard::OnlyOwnRightsGiven, limited(Limit::Escrow)), CALM, CLAIMED_AGAIN;
        reached A_GIVEN_RIGHT_IS_USED;
        violated STOCK_IS_NEVER_OVERDRAWN 15;

    "rights-move-among-three" [B32]
        "Does a third replica learn that an escrow right has moved between two others?"
        escrow_of_three(), ONCE, CLAIMED_AT_TWO;
        reached A_GIVEN_RIGHT_IS_USED, EVERYBODY_HAS_EVERYTHING;
        holds STOCK_IS_NEVER_OVERDRAWN, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "rights-cross-the-hub"
        "Does a spoke of a star receive an escrow right that only another spoke has?"
        Convergent { topology: crate::Topology::Star, ..escrow_of_three() }, ONCE,
        &[client(&[add("n", 1, 2), add("n", -1, 1), add("n", -1, 1)])];
        reached A_GIVEN_RIGHT_IS_USED;
        holds STOCK_IS_NEVER_OVERDRAWN;

    "richest-cannot-be-asked" [B32]
        "Does a replica receive an escrow right if the replica with most rights is unreachable?"
        escrow_of_three(), without_asking(&[(1, 0)]), WANTED_AT_TWO;
        reached AN_ITEM_IS_GIVEN_OUT;
        holds STOCK_IS_NEVER_OVERDRAWN;

    "only-the-richest-can-be-asked" [B32]
        "Do two replicas receive escrow rights if both can reach only the third?"
        escrow_of_three(), without_asking(&[(1, 2), (2, 1)]),
        &[client(&[
            add("n", 5, 0), add("n", -1, 2), add("n", -1, 2), add("n", -1, 1), add("n", -1, 1),
        ])];
        reached TWO_REPLICAS_USE_GIVEN_RIGHTS;
        holds STOCK_IS_NEVER_OVERDRAWN;

    "put-back-into-an-overdrawn-stock" [B31]
        "Does a stock that is already overdrawn accept a returned item?"
        limited(Limit::Checked), ONCE,
        &[client(&[add("n", 2, 0), add("n", -2, 0), add("n", 1, 0)]), client(&[add("n", -2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STOCK_IS_NEVER_OVERDRAWN 10;
        holds WHOEVER_PUTS_IS_NOT_SHORT;
};
