//! Counts the cluster's recoveries, so that a region can tell whether a disk is from before one.
//!
//! After a recovery, a region uses the numbers of its lost entries again. A backup from before that
//! recovery may hold the lost entries, so it must never be merged. Each recovery therefore begins a
//! new *generation*. It first proposes the number to all regions, so that no later recovery picks a
//! lower one.
//!
//! Both numbers are stored in the client table, as the last requests of clients that do not exist.
//! Released nodes merge and keep such rows, so the formats of disks and messages stay the same.

use crate::{Answered, Durable, Told};
use holdfast_contract::vocabulary::{ClientId, Map, Outcome, RequestId};

/// One of the two numbers.
#[derive(Clone, Copy)]
pub(crate) enum Generation {
    /// The generation of the state.
    Current,
    /// The highest generation that any recovery has proposed.
    Proposed,
}

impl Generation {
    const fn client(self) -> ClientId {
        ClientId(u64::MAX - self as u64)
    }

    /// This number in the client table `answered`. It is 0 before the first recovery.
    pub(crate) fn of(self, answered: &Map<ClientId, Answered>) -> u64 {
        answered.get(&self.client()).map_or(0, |it| it.request.0)
    }

    pub(crate) fn raise(self, answered: &mut Map<ClientId, Answered>, number: u64) {
        let request = RequestId(number.max(self.of(answered)));
        answered.insert(self.client(), Answered { request, outcome: Outcome::Done, time: 0 });
    }
}

impl Durable {
    /// A state that has this one's generation, and no data. It lacks the proposed generation, which
    /// in a whole state is never below the current one.
    pub(crate) fn generation_only(&self) -> Told {
        let client = Generation::Current.client();
        let row = self.answered.get(&client).map(|it| (client, it.clone()));
        Told { answered: row.into_iter().collect(), ..Self::default().told() }
    }
}
