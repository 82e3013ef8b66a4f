//! Implements log replication, which is everything that happens to a write between the client's
//! request and the reply.

mod leader;
mod follower;
mod quorum;
mod rewriting;
mod snapshot;
mod coalesce;
mod in_sync;
