//! The information that commands have about their connection and their node.

use std::net::SocketAddr;

use holdfast_models::vocabulary::Token;

use super::database::Database;
use super::shown::Shown;
use super::wait::Updated;
use crate::redis::codec::Version;
use crate::submission::Status;

/// The state of one connection.
#[derive(Clone, Debug)]
pub(crate) struct Session {
    /// The number of the connection at its node.
    pub id: u64,
    /// The client's address.
    pub peer: SocketAddr,
    /// The version of the Redis protocol.
    pub version: Version,
    /// The session token: the log position up to which the client has read.
    pub seen: Token,
    /// The last acknowledged update.
    pub updated: Option<Updated>,
    /// The causal contexts of the values that the client has read.
    pub shown: Shown,
    /// The write and read quorum of its requests, if they are not the configured ones.
    pub(crate) quorums: (Option<u8>, Option<u8>),
    pub(crate) database: Database,
    pub(super) name: Vec<u8>,
    pub(super) library: Vec<u8>,
    pub(super) library_version: Vec<u8>,
}

impl Session {
    /// The bytes of the names and keys that the client has made the session keep.
    pub(crate) fn held(&self) -> usize {
        self.name.len() + self.library.len() + self.library_version.len() + self.shown.held()
    }
}

/// The state of a node, for commands that describe it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Facts<'a> {
    /// The status of its replica.
    pub status: &'a Status,
    /// The number of connections.
    pub connections: usize,
    /// The number of answered commands.
    pub commands: u64,
    /// The seconds since the node started.
    pub uptime: u64,
    /// The port for Redis clients, if there is one.
    pub port: u16,
    /// Settings, by their Redis names.
    pub settings: &'a [(&'static str, String)],
}
