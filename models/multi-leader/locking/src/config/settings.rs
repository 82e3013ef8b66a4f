//! The names of the locking protocol's settings, as they appear on command lines, in cluster files
//! and in reports.

use crate::{LockLife, Locking};
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Spelt, Table};

impl Configured for Locking {
    fn table() -> Table<Self> {
        let settings = settings![
            /// The number of replicas.
            replicas: "replicas <N>" in 1..=16,
            /// What happens to a transaction that finds its key locked by another transaction.
            conflict: "conflict <RULE>",
            /// The number of ticks after which a lock expires, so that another transaction may take
            /// it over. Without this setting, locks last until they are released.
            life: "lock-life <TICKS>",
            /// Whether a read is refused while a transaction is prepared for its key.
            read: "read <RULE>",
        ];
        Table::new(Self::wait_die, 2, settings)
    }
}

/// A lock's lifetime is written as a number of ticks. The setting has no value if locks do not
/// expire.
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
