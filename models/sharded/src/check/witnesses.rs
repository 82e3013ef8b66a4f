//! Defines the witnesses, which are events that a scenario must reach. They show that a property
//! does not hold merely because nothing happened.

use super::properties::is_free;
use crate::{Sharded, Stamp};
use holdfast_cluster::{common_properties, properties};

common_properties! { for Sharded;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED AN_UPDATE_IS_REFUSED AN_UPDATE_IS_INDETERMINATE
    A_READ_FINDS_A_VALUE EVERY_CLIENT_IS_DONE A_TRANSACTION_SEES_ANOTHER
}

properties! { for Sharded;

    /// A read waits for a prepared transaction.
    pub const A_READER_IS_BLOCKED = witness("a-reader-is-blocked", |view| {
        view.running().any(|(_, replica)| !replica.waiting.is_empty())
    });

    /// A shard has a write that a read has to see, so that all shards are read at a later time.
    pub const A_READ_MOVES_ON = witness("a-read-moves-on", |view| {
        let uncertainty = view.protocol().uncertainty;
        view.running().flat_map(|(_, replica)| replica.reading.values()).any(|reading| {
            let Stamp { time, count } = reading.at;
            count > 0 || time.plus(uncertainty) > reading.until
        })
    });

    /// All clients are done, and no transaction is prepared.
    pub const NOTHING_IS_PREPARED_AT_REST = witness("nothing-is-prepared-at-rest", |view| {
        view.clients_are_done() && is_free(view) && view.is_quiescent()
    });
}
