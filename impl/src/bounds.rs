//! Defines the limits on which replicas, clients and cluster files have to agree.

use holdfast_models::vocabulary::ClientId;

/// The longest key, in bytes.
pub const MAX_KEY: usize = 4096;

/// The longest value, in bytes: a compare-and-set carries two, beside its key.
pub const MAX_VALUE: usize = 1 << 20;

/// The length of values that every protocol supports with any policies: see
/// [`Cluster::longest_value`](crate::config::Cluster::longest_value).
pub(crate) const LEAST_VALUE: usize = 30_000;

/// The maximum number of concurrent operations of a gateway's own connections.
pub const OWN_CLIENTS: u32 = 4096;

/// The number of ids for native clients of one replica. After that, ids are reused.
pub(crate) const NATIVE_CLIENTS: u32 = 4096;

/// The maximum number of entries in the client table for one replica.
pub(crate) const CLIENTS_OF_A_REPLICA: u32 = OWN_CLIENTS + NATIVE_CLIENTS;

/// Whether one of `replicas` replicas issues this client id.
#[must_use]
pub(crate) fn is_given_out(ClientId(id): ClientId, replicas: usize) -> bool {
    id >> 32 < replicas as u64 && id & u64::from(u32::MAX) < u64::from(CLIENTS_OF_A_REPLICA)
}
