//! Log replication: the path of a write, from the request to the reply.

mod leader;
mod follower;
mod quorum;
mod rewriting;
mod snapshot;
mod coalesce;
