//! The settings of two-phase commit with locks by name: on command lines, in cluster files and in reports.

use crate::{LockLife, Locking};
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Spelt, Table};

impl Configured for Locking {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of replicas.
            replicas: "replicas <N>" in 1..=16,
            /// What happens to a transaction whose key is locked by another one.
            conflict: "conflict <RULE>",
            /// After how many ticks another transaction may take over a lock. Without it, locks last until they
            /// are released.
            life: "lock-life <TICKS>",
            /// What readers see.
            read: "read <RULE>",
        ];
        Table::new(Self::wait_die, 2, settings)
    }
}

/// Ticks, or none until it is released.
impl Spelt for LockLife {
    fn spelt(&self) -> Option<String> {
        match self {
            Self::UntilReleased => None,
            Self::Ticks(ticks) => ticks.spelt(),
        }
    }

    fn read(text: &str) -> Result<Self, String> {
        Ok(Option::read(text)?.map_or(Self::UntilReleased, Self::Ticks))
    }
}
