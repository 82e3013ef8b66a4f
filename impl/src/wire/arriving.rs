//! Reassembles long messages from one peer, within limits on memory and time.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::Dropped;
use super::flow::REPEAT_AFTER_AT_MOST;
use super::frame::Frame;
use super::transfer::{GIVE_UP_AFTER, MESSAGES_AT_MOST, SPREAD, UNBUNDLED_AT_MOST};
use crate::moment::Moment;

/// The minimum length of a piece that is not the last: even the shortest datagrams have room for
/// more.
const SHORTEST_PIECE: usize = 128;

/// Incomplete long messages from one peer.
pub(crate) struct Arriving {
    limit: usize,
    most_messages: usize,
    messages: BTreeMap<u64, Arrival>,
    complete: BTreeSet<u64>,
    /// The highest number of a message of which a piece has arrived.
    last: u64,
    to_confirm: BTreeMap<u64, Vec<u32>>,
    /// Complete messages that wait for earlier ones, with their time of completion.
    early: BTreeMap<u64, (Vec<u8>, Moment)>,
    /// The numbers of the bundles that are not delivered yet.
    bundles: BTreeSet<u64>,
    /// The highest delivered message number. It is tracked only if messages wait for predecessors
    /// that were lost entirely.
    delivered: Option<u64>,
}

/// How long a complete message waits for an earlier one of which no further piece arrives. Messages
/// have to keep their order: a follower would reject all entries behind a gap.
const ORDERED_WITHIN: Duration = REPEAT_AFTER_AT_MOST.saturating_mul(3);

/// The maximum number of pieces of a message that later ones wait for. A longer one is a snapshot.
const LONGEST_AWAITED: u32 = 4_096;

struct Arrival {
    count: u32,
    length: usize,
    pieces: BTreeMap<u32, Vec<u8>>,
    progress_at: Moment,
}

impl Arriving {
    pub(crate) const fn new(limit: usize) -> Self {
        Self {
            limit,
            most_messages: MESSAGES_AT_MOST,
            messages: BTreeMap::new(),
            complete: BTreeSet::new(),
            last: 0,
            to_confirm: BTreeMap::new(),
            early: BTreeMap::new(),
            bundles: BTreeSet::new(),
            delivered: None,
        }
    }

    /// Makes messages also wait for earlier ones of which all pieces were lost. This suits a sender
    /// whose datagrams keep arriving.
    pub(crate) fn missing_lost_ones(self) -> Self {
        Self { delivered: Some(0), ..self }
    }

    /// Makes room for the messages of a [widened](super::Leaving::widen) sender. The limit in bytes
    /// stays.
    pub(crate) const fn widen(&mut self) {
        self.most_messages = UNBUNDLED_AT_MOST;
    }

    /// Complete messages that need not wait, in the order of sending.
    pub(crate) fn take_complete(&mut self, now: Moment) -> Vec<Vec<u8>> {
        let mut complete = Vec::new();
        while let Some((transfer, (_, since))) = self.early.first_key_value() {
            let is_awaited = |(_, of): (_, &Arrival)| {
                of.count <= LONGEST_AWAITED && now < of.progress_at + ORDERED_WITHIN
            };
            if self.messages.range(..transfer).any(is_awaited)
                || now < *since + ORDERED_WITHIN && self.misses_before(*transfer)
            {
                break;
            }
            let Some((transfer, (message, _))) = self.early.pop_first() else { break };
            self.delivered = self.delivered.map(|delivered| delivered.max(transfer));
            if self.bundles.remove(&transfer) {
                complete.extend(unbundled(&message));
            } else {
                complete.push(message);
            }
        }
        complete
    }

    /// Whether no piece has arrived of a message before `transfer`, which is the first complete
    /// one.
    fn misses_before(&self, transfer: u64) -> bool {
        let Some(delivered) = self.delivered.filter(|delivered| *delivered < transfer) else {
            return false;
        };
        let known = self.messages.range(delivered + 1..transfer).count() as u64;
        known < transfer - delivered - 1
    }

    /// Adds a piece.
    pub(crate) fn take(
        &mut self,
        transfer: u64,
        index: u32,
        count: u32,
        bytes: &[u8],
        now: Moment,
    ) -> Result<(), Dropped> {
        if index >= count || bytes.is_empty() {
            return Err(Dropped::Malformed);
        }
        let is_over = transfer.saturating_add(SPREAD) <= self.last;
        if is_over || self.complete.contains(&transfer) {
            self.confirm(transfer, index);
            return Ok(());
        }
        if self.last == 0 || transfer >= self.last.saturating_add(SPREAD) {
            // Earlier messages were for this replica before its restart, or the sender has given
            // them up.
            self.delivered = self.delivered.map(|_| transfer.saturating_sub(1));
            self.messages.clear();
        }
        self.messages.retain(|_, arrival| now < arrival.progress_at + GIVE_UP_AFTER);
        let held: usize = self.messages.values().map(|arrival| arrival.length).sum::<usize>()
            + self.early.values().map(|(message, _)| message.len()).sum::<usize>();
        // A message of one piece is complete at once. Without it, the later ones would wait.
        let is_one_more = count > 1 && !self.messages.contains_key(&transfer);
        let is_too_long =
            held + bytes.len() > self.limit || count as usize > self.limit / SHORTEST_PIECE + 1;
        if is_too_long || is_one_more && self.messages.len() >= self.most_messages {
            return Err(Dropped::TooMuch);
        }
        self.last = self.last.max(transfer);
        let arrival = self.messages.entry(transfer).or_insert_with(|| Arrival {
            count,
            length: 0,
            pieces: BTreeMap::new(),
            progress_at: now,
        });
        if arrival.count != count {
            return Err(Dropped::Malformed);
        }
        if let Entry::Vacant(place) = arrival.pieces.entry(index) {
            place.insert(bytes.to_vec());
            arrival.length += bytes.len();
            arrival.progress_at = now;
        }
        let is_complete = arrival.pieces.len() == count as usize;
        self.confirm(transfer, index);
        if is_complete && let Some(message) = self.complete(transfer) {
            self.early.insert(transfer, (message, now));
        }
        Ok(())
    }

    /// Notes that the message of which a piece was just taken is a bundle.
    pub(super) fn note_bundle(&mut self, transfer: u64) {
        self.bundles.insert(transfer);
        self.bundles.retain(|it| self.messages.contains_key(it) || self.early.contains_key(it));
    }

    fn confirm(&mut self, transfer: u64, index: u32) {
        self.to_confirm.entry(transfer).or_default().push(index);
    }

    fn complete(&mut self, transfer: u64) -> Option<Vec<u8>> {
        let arrival = self.messages.remove(&transfer)?;
        self.complete.insert(transfer);
        if self.complete.len() as u64 > SPREAD {
            self.complete.pop_first();
        }
        let mut message = Vec::with_capacity(arrival.length);
        // Each piece is freed once it is copied, so that a long message is not in memory twice.
        arrival.pieces.into_values().for_each(|piece| message.extend_from_slice(&piece));
        Some(message)
    }

    /// Sends an empty acknowledgement.
    pub(crate) fn confirm_nothing(&mut self) {
        self.to_confirm.entry(0).or_default();
    }

    /// The pieces to acknowledge since the last call.
    pub(crate) fn take_confirmations(&mut self) -> BTreeMap<u64, Vec<u32>> {
        std::mem::take(&mut self.to_confirm)
    }
}

/// The messages of a bundle, up to the first frame that is not a message.
fn unbundled(mut rest: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    std::iter::from_fn(move || {
        let (Frame::Message(message), after) = Frame::read(rest)? else { return None };
        rest = after;
        Some(message.to_vec())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_message_does_not_time_out_while_pieces_arrive() {
        let mut arriving = Arriving::new(1 << 20);
        let mut take = |index: u32| {
            let now = Moment(u64::from(index) * 4_000_000_000);
            arriving.take(1, index, 5, &[7], now).expect("there is room");
            arriving.take_complete(now)
        };
        assert!((0..4).all(|index| take(index).is_empty()));
        assert_eq!(take(4), [vec![7; 5]]);
    }

    #[test]
    fn messages_are_delivered_in_the_order_of_sending() {
        let mut arriving = Arriving::new(1 << 20);
        let mut take = |transfer, index, milliseconds: u64| {
            let now = Moment(milliseconds * 1_000_000);
            arriving.take(transfer, index, 2, &[transfer as u8], now).expect("there is room");
            arriving.take_complete(now)
        };
        assert!(take(1, 0, 0).is_empty());
        assert!(take(2, 0, 0).is_empty());
        assert!(take(2, 1, 1).is_empty(), "the first may still come");
        assert_eq!(take(1, 1, 2), [vec![1; 2], vec![2; 2]]);
        assert!(take(3, 0, 3).is_empty());
        assert!(take(4, 0, 3).is_empty());
        assert!(take(4, 1, 3).is_empty());
        assert_eq!(take(5, 0, 1_503), [vec![4; 2]], "waiting is bounded");
    }

    #[test]
    fn a_message_waits_for_an_earlier_one_as_long_as_its_pieces_arrive() {
        let mut arriving = Arriving::new(1 << 20);
        let mut take = |transfer: u64, (index, count), seconds: u32| {
            let now = Moment(u64::from(seconds) * 1_000_000_000);
            arriving.take(transfer, index, count, &[transfer as u8], now).expect("there is room");
            arriving.take_complete(now)
        };
        assert!(take(1, (0, 9), 0).is_empty() && take(2, (0, 1), 0).is_empty());
        assert!((1..8).all(|index| take(1, (index, 9), index).is_empty()));
        assert_eq!(take(1, (8, 9), 8), [vec![1; 9], vec![2]]);
    }

    /// The sender limits only the number of messages with several pieces.
    #[test]
    fn a_short_message_arrives_while_as_many_long_ones_as_possible_are_incomplete() {
        let mut arriving = Arriving::new(1 << 20).missing_lost_ones();
        let now = Moment(1);
        for transfer in 1..=MESSAGES_AT_MOST as u64 {
            arriving.take(transfer, 0, 2, &[1], now).expect("it is one of the first");
        }
        let next = MESSAGES_AT_MOST as u64 + 1;
        assert_eq!(arriving.take(next, 0, 2, &[1], now), Err(Dropped::TooMuch));
        assert_eq!(arriving.take(next, 0, 1, &[1], now), Ok(()));
    }

    #[test]
    fn a_message_waits_for_an_earlier_one_that_was_lost() {
        let mut arriving = Arriving::new(1 << 20).missing_lost_ones();
        let mut take = |transfer: u64, milliseconds: u64| {
            let now = Moment(milliseconds * 1_000_000);
            arriving.take(transfer, 0, 1, &[transfer as u8], now).expect("there is room");
            arriving.take_complete(now)
        };
        assert_eq!(take(7, 0), [[7]], "earlier ones were for this replica before its restart");
        assert!(take(9, 0).is_empty());
        assert!(take(10, 1).is_empty());
        assert_eq!(take(8, 2), [[8], [9], [10]]);
        assert!(take(12, 3).is_empty());
        assert_eq!(take(13, 1_503), [[12], [13]], "the wait for a lost message is bounded");
        assert_eq!(take(20 + SPREAD, 1_504), [[20]], "the sender has given up");
    }
}
