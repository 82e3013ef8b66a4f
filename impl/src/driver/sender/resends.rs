//! Limits the bytes that a replica spends on resending clients' requests to a peer.
//!
//! A state machine resends every unanswered request at each heartbeat. Under load few are lost and
//! many are merely slow, so the copies would crowd out new requests.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{Author, ClientId, ReplicaId, RequestId};

use crate::moment::Moment;

/// The time that each resent byte is charged, so copies take about 100 kB a second.
const CHARGE: Duration = Duration::from_micros(10);

/// The most that one copy is charged.
const MOST_CHARGED: Duration = Duration::from_secs(1);

/// Requests up to this length have a budget of their own, so that the copies of long ones cannot
/// delay a lost lock.
const SHORT: usize = 512;

#[derive(Default)]
pub(super) struct Resends(BTreeMap<ReplicaId, Sent>);

#[derive(Default)]
struct Sent {
    /// Each client's latest request, and when it was last sent.
    requests: BTreeMap<ClientId, (RequestId, Moment)>,
    /// Until when the budgets of long and of short requests are used up.
    charged_until: [Moment; 2],
}

impl Resends {
    /// Whether to send a request of `length` bytes now. The longer a copy has waited, the further
    /// it may overdraw the budget, because the more likely it is needed.
    pub(super) fn admit(
        &mut self,
        to: ReplicaId,
        author: Author,
        length: usize,
        now: Moment,
    ) -> bool {
        let sent = self.0.entry(to).or_default();
        if let Some((_, at)) =
            sent.requests.get(&author.client).filter(|(it, _)| *it == author.request)
        {
            let until = &mut sent.charged_until[usize::from(length <= SHORT)];
            if *until > now + (now - *at) {
                return false;
            }
            *until = now.max(*until) + MOST_CHARGED.min(CHARGE * length as u32);
        }
        sent.requests.insert(author.client, (author.request, now));
        true
    }

    pub(super) fn forget(&mut self, to: ReplicaId) {
        self.0.remove(&to);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_of_long_requests_are_limited_and_do_not_delay_a_short_one() {
        let (mut resends, lengths) = (Resends::default(), [1 << 20, 1 << 20, 100]);
        let mut admitted = |to, millis| {
            let author = |client| Author { client: ClientId(client as u64), request: RequestId(1) };
            let now = Moment(1) + Duration::from_millis(millis);
            [0, 1, 2]
                .map(|client| resends.admit(ReplicaId(to), author(client), lengths[client], now))
        };
        assert_eq!(admitted(0, 0), [true; 3]);
        assert_eq!(admitted(0, 50), [true, false, true]);
        assert_eq!(admitted(0, 100), [false, false, true]);
        assert_eq!(admitted(1, 100), [true; 3], "a new leader has none of them");
    }
}
