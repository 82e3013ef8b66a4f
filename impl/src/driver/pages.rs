//! Transfers a message that contains a batch of the sender's keys and values (a *page*), for example during the recovery of a
//! leaderless replica. The receiver often has the same data already, so the sender first sends only a digest.
//!
//! ```text
//! sender    --Offered-->  receiver   the digest of the whole message, and the message without its page
//! receiver  --Wanted-->   sender     sent only if filling in the receiver's own data gives a different digest
//! sender    --message-->  receiver
//! ```
//!
//! This module retransmits nothing, because the protocol repeats its messages. While clients write, each repetition has another digest.
//! So when the receiver asks for the full message (`Wanted`), the sender sends its latest one. On a distant link, that message is newer
//! than the one whose digest the receiver has compared.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::ReplicaId;
use serde::{Deserialize, Serialize};

use super::Driver;
use super::ranges::short_digest;
use super::sending::encode;
use crate::disk::Disk;
use crate::hosted::Hosted;
use crate::moment::Moment;
use crate::wire::{Dropped, WITH_PAGES, Way};

/// The beginning of an offer. No message of a protocol begins so: it would be its variant 2³² − 3.
const MARK: [u8; 5] = [0xFD, 0xFF, 0xFF, 0xFF, 0x0F];

/// What the two sides send each other. `Offered` has the digest of a whole message, and is followed by the message without its page.
#[derive(Serialize, Deserialize)]
enum Offer {
    Offered([u8; 16]),
    Wanted,
}

impl Offer {
    fn followed_by(&self, bytes: &[u8]) -> Vec<u8> {
        [&MARK[..], &encode(self), bytes].concat()
    }
}

/// The last message that was offered to each replica, until it is sent whole.
pub(super) type Offers<M> = BTreeMap<ReplicaId, M>;

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Offers a message with a page that does not fit a datagram. Returns any other message, and those for a replica of an
    /// earlier release.
    pub(super) fn offer_page(
        &mut self,
        to: ReplicaId,
        message: P::Message,
        now: Moment,
    ) -> Option<P::Message> {
        let Some(rest) = P::without_page(&message) else { return Some(message) };
        let whole = encode(&message);
        if self.wire.version(to) < WITH_PAGES || whole.len() <= self.wire.room() {
            return Some(message);
        }
        let offer = Offer::Offered(short_digest(&whole)).followed_by(&encode(&rest));
        self.hand_over(to, P::kind(&message), offer, Way::Usual, now);
        self.offers.insert(to, message);
        None
    }

    /// Handles a message if it belongs to an offer. Returns whether it does.
    pub(super) fn on_offer(&mut self, from: ReplicaId, bytes: &[u8], now: Moment) -> bool {
        let Some(Ok((offer, rest))) = bytes.strip_prefix(&MARK).map(postcard::take_from_bytes)
        else {
            return false;
        };
        match offer {
            Offer::Offered(digest) => self.on_page_offered(from, digest, rest, now),
            // The receiver sends `Wanted` for each repetition of the offer, but one copy of the page in flight is enough.
            Offer::Wanted if self.wire.is_bulk_under_way(from) => {}
            Offer::Wanted => {
                if let Some(message) = self.offers.remove(&from) {
                    self.hand_over(from, P::kind(&message), encode(&message), Way::Bulk, now);
                }
            }
        }
        true
    }

    fn on_page_offered(&mut self, from: ReplicaId, digest: [u8; 16], rest: &[u8], now: Moment) {
        let rest = postcard::from_bytes(rest).ok();
        let Some(own) = rest.and_then(|it| self.protocol.with_page(it, &self.machine.contents()))
        else {
            return self.wire.reject(Dropped::Malformed);
        };
        let whole = encode(&own);
        if short_digest(&whole) == digest {
            self.receive(from, own, whole.len(), now);
        } else {
            self.wire.queue(from, Offer::Wanted.followed_by(&[]), Way::Usual, now);
        }
    }
}
