//! Holds the keys that authenticate datagrams of the native client protocol. There is one key for
//! clients, and one for each other node that forwards operations.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::ReplicaId;

use crate::native::{Body, ClientKey, DatagramError};

/// The keys of one gateway.
#[derive(Clone, Debug)]
pub struct Seals {
    /// The key of native clients.
    pub clients: ClientKey,
    /// The key of each other replica. Without a key, a replica's gateway gets no requests, and its
    /// own are not accepted.
    pub replicas: BTreeMap<ReplicaId, ClientKey>,
}

impl Seals {
    /// A sealed datagram for the gateway of `replica`, or for a native client.
    pub(super) fn seal(&self, replica: Option<ReplicaId>, body: &Body) -> Option<Vec<u8>> {
        let key = match replica {
            Some(replica) => self.replicas.get(&replica)?,
            None => &self.clients,
        };
        Some(key.seal(body))
    }

    /// Opens a datagram. Returns its body, and the sending replica unless the sender is a native
    /// client.
    pub(super) fn open(&self, datagram: &[u8]) -> Result<(Body, Option<ReplicaId>), DatagramError> {
        match self.clients.open(datagram) {
            Ok(body) => Ok((body, None)),
            Err(DatagramError::Tag) => {
                let mut opened = self.replicas.iter().filter_map(|(replica, key)| {
                    key.open(datagram).ok().map(|body| (body, Some(*replica)))
                });
                opened.next().ok_or(DatagramError::Tag)
            }
            Err(other) => Err(other),
        }
    }
}
