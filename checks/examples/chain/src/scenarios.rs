//! These scenarios check the guarantees of chain replication, and show why each of its rules is
//! needed.

use holdfast::prelude::*;

use crate::protocol::{Chain, Disk, Reads};

const CHAIN: Chain = Chain { replicas: 3, reads: Reads::TailOnly, disk: Disk::Synced };
const PAIR: Chain = Chain { replicas: 2, ..CHAIN };

const LINEARIZABLE: Property<Chain> = Property::guarantee(Guarantee::Linearizable);
const READ_YOUR_WRITES: Property<Chain> = Property::guarantee(Guarantee::ReadYourWrites);

pub const READS: Section<Chain> = scenarios! { "Reads";
    "reads-at-the-tail"
        "Is chain replication linearizable if only the tail answers reads?"
        CHAIN, Environment::CALM,
        &[client(&[write("x", "1", 0)]), client(&[read("x", 2), read("x", 2)])];
        reached Property::EVERY_CLIENT_IS_DONE, Property::A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    // The head has a write that has not reached the tail.
    "reads-anywhere"
        "Is chain replication linearizable if every replica answers reads?"
        Chain { reads: Reads::Anywhere, ..CHAIN }, Environment::CALM,
        &[client(&[write("x", "1", 0)]), client(&[read("x", 0), read("x", 2)])];
        reached Property::EVERY_CLIENT_IS_DONE;
        violated LINEARIZABLE 8;
};

/// One message is lost, and clients retry.
const ONE_IS_LOST: Environment =
    Environment { faults: FaultBudget { losses: 1, ..FaultBudget::NONE }, ..Environment::CALM }
        .retrying();

pub const REPETITION: Section<Chain> = scenarios! { "Repetition";
    "old-copies"
        "Does a late copy of a write replace a newer write?"
        PAIR, Environment::CALM,
        &[client(&[write("x", "1", 0), write("x", "2", 0), read("x", 1)])];
        reached Property::EVERY_CLIENT_IS_DONE;
        holds READ_YOUR_WRITES;

    "lost-answers"
        "Is a client that retries answered eventually if a message is lost?"
        PAIR, ONE_IS_LOST, &[client(&[write("x", "1", 0)])];
        reached Property::EVERY_CLIENT_IS_DONE;
        holds Property::EVERY_REQUEST_IS_ANSWERED;
};

/// A process crashes, and a machine loses power.
const TWO_CRASHES: Environment = Environment {
    faults: FaultBudget { crashes: 1, unclean_crashes: 1, ..FaultBudget::NONE },
    ..Environment::CALM.at_most_once()
};

const TWO_WRITES: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 0), read("x", 1)])];

pub const CRASHES: Section<Chain> = scenarios! { "Crashes";
    "disks-synced"
        "Does a client read its own write if replicas lose power after they have synced it?"
        PAIR, TWO_CRASHES, TWO_WRITES;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds READ_YOUR_WRITES;

    // The tail loses a write that it has acknowledged.
    "disks-cached"
        "Does a client read its own write if replicas lose power before they have synced it?"
        Chain { disk: Disk::Cached, ..PAIR }, TWO_CRASHES, TWO_WRITES;
        reached Property::EVERY_CLIENT_IS_DONE;
        violated READ_YOUR_WRITES 9;
};
