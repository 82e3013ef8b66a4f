//! The scenarios: what each asks, in which configuration and environment, and what is claimed to
//! come out.

use holdfast::prelude::*;

use crate::protocol::{Acknowledge, NUMBERS_ARE_UNIQUE, PrimaryBackup};

pub static SECTIONS: &[Section<PrimaryBackup>] = &[READS];

/// The rows of the table with which `cargo run` ends: name, title, description and configuration.
pub const DESIGNS: Designs<PrimaryBackup> = Designs::of(&[
    Design::new(
        "synchronous",
        "synchronous",
        "The primary acknowledges a write once both backups have stored it.",
        PrimaryBackup { replicas: 3, acknowledge: Acknowledge::AfterBackups },
    ),
    Design::new(
        "asynchronous",
        "asynchronous",
        "The primary acknowledges a write at once.",
        PrimaryBackup { replicas: 3, acknowledge: Acknowledge::AtOnce },
    ),
]);

/// Messages are late, duplicated and out of order. A timer may repeat them once.
const WORLD: Environment =
    Environment { faults: FaultBudget { repeats: 1, ..FaultBudget::NONE }, ..Environment::CALM };

/// A client writes at the primary and reads at the backup.
const WRITE_THEN_READ: &[Client] = &[client(&[write("x", "1", 0), read("x", 1)])];

const READ_YOUR_WRITES: Property<PrimaryBackup> = Property::guarantee(Guarantee::ReadYourWrites);

// Each row: name, question; configuration, environment, clients; claims. The steps behind a
// violated property are the length of the shortest counterexample, which
// `cargo run -- explain does-not-wait` prints.
const READS: Section<PrimaryBackup> = scenarios! { "Reading from a backup";
    "waits-for-backups"
        "Does a client find its own write at a backup if the primary waits for all backups?"
        PrimaryBackup { replicas: 2, acknowledge: Acknowledge::AfterBackups },
        WORLD, WRITE_THEN_READ;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds NUMBERS_ARE_UNIQUE, READ_YOUR_WRITES;

    "does-not-wait"
        "Does a client find its own write at a backup if the primary waits for none?"
        PrimaryBackup { replicas: 2, acknowledge: Acknowledge::AtOnce }, WORLD, WRITE_THEN_READ;
        reached Property::EVERY_CLIENT_IS_DONE;
        violated READ_YOUR_WRITES 6;
};
