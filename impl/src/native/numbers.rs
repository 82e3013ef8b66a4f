//! Hands out the request numbers of one client.

use holdfast_models::vocabulary::{ClientId, RequestId};
use serde::{Deserialize, Serialize};

/// A client id with a range of unused request numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Numbers {
    /// The client id.
    client: ClientId,
    /// The first request number that the client may use.
    next: RequestId,
    /// How many consecutive numbers it may use, from `next` on.
    left: u64,
}

impl Numbers {
    /// A client with `count` numbers from `first` on.
    #[must_use]
    pub const fn new(client: ClientId, first: RequestId, count: u64) -> Self {
        Self { client, next: first, left: count }
    }

    /// The client id to which the numbers belong.
    #[must_use]
    pub const fn client(&self) -> ClientId {
        self.client
    }

    /// Whether all numbers are used.
    #[must_use]
    pub(crate) const fn are_used_up(&self) -> bool {
        self.left == 0
    }

    /// The next number, if there is one.
    pub fn take(&mut self) -> Option<RequestId> {
        let id = self.next;
        self.left = self.left.checked_sub(1)?;
        // Saturating: the range comes from the network and may be too long.
        self.next = RequestId(id.0.saturating_add(1));
        Some(id)
    }
}
