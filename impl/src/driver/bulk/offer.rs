//! Transfers a message with a batch of the sender's keys and values (a *page*), as in the recovery
//! of a leaderless replica. The receiver often has nearly the same page, so each step is taken only
//! if the previous one has not given it the message.
//!
//! ```text
//!                              sender  --Offered-->  the digest, and the message without its page
//! receiver  --PatchWanted-->   sender  --Patched-->  the same, with a patch
//! receiver  --Wanted-->        sender  --message-->
//! ```
//!
//! Nothing is retransmitted, because the protocol repeats its messages. While clients write, each
//! repetition has another digest. So the sender always answers with its latest message, and the
//! receiver keeps no state.

use super::delta::{self, BLOCK, digest};
use super::envelope::{Envelope, Malformed, Offer, Signature, decode, encode};
use super::{Link, PIECE};
use crate::driver::views::Divisible;
use crate::wire::Way;

/// The longest message that is patched. Computing a patch keeps the event loop busy.
const LONGEST_PATCHED: usize = 2 * PIECE;

/// The last message that was offered to a peer, until it is sent whole.
#[derive(Default)]
pub(super) struct Offers(Option<Offered>);

struct Offered {
    kind: usize,
    whole: Vec<u8>,
    /// The message without its page, until a patch is sent.
    rest: Option<Vec<u8>>,
}

impl Offers {
    /// Offers a message if it does not fit a datagram. Returns whether it was offered.
    pub(super) fn offer<P: Divisible>(
        &mut self,
        message: &P::Message,
        rest: &P::Message,
        link: &mut Link<'_>,
    ) -> bool {
        let (kind, whole, rest) = (P::kind(message), encode(message), encode(rest));
        if whole.len() <= link.peers.wire.room() {
            return false;
        }
        link.send(kind, Envelope::Offer(Offer::Offered(digest(&whole))).wrap(&rest), Way::Usual);
        self.0 = Some(Offered { kind, whole, rest: Some(rest) });
        true
    }

    /// Handles any step of an offer, and returns the encoded message once it is known. `fill` adds
    /// this replica's page to a message.
    pub(super) fn receive<P: Divisible>(
        &mut self,
        offer: Offer,
        rest: &[u8],
        fill: impl FnOnce(P::Message) -> Option<P::Message>,
        link: &mut Link<'_>,
    ) -> Result<Option<Vec<u8>>, Malformed> {
        let own = || fill(decode(rest)?).map(|it| encode(&it)).ok_or(Malformed);
        match offer {
            Offer::Offered(digest) => return Ok(rebuild(own()?, digest, None, link)),
            Offer::Patched { digest, patch } => {
                return Ok(rebuild(own()?, digest, Some(&patch), link));
            }
            // The receiver answers each repetition of the offer, but one copy of the page in flight
            // is enough.
            Offer::Wanted | Offer::PatchWanted(_) if link.is_busy() => {}
            Offer::Wanted => self.send_whole(link),
            Offer::PatchWanted(signature) => self.send_patch(&signature, link),
        }
        Ok(None)
    }

    fn send_whole(&mut self, link: &mut Link<'_>) {
        if let Some(Offered { kind, whole, .. }) = self.0.take() {
            link.send(kind, Envelope::Plain.wrap(&whole), Way::Bulk);
        }
    }

    fn send_patch(&mut self, signature: &Signature, link: &mut Link<'_>) {
        let Some(Offered { kind, whole, rest }) = &mut self.0 else { return };
        let Some(rest) = rest.take() else { return };
        let patch = (whole.len() <= LONGEST_PATCHED).then(|| signature.patch(whole));
        // A patch fails if the receiver's page changes meanwhile, so it has to save much.
        let Some(patch) = patch.filter(|it| it.len() + rest.len() < whole.len() / 2) else {
            return self.send_whole(link);
        };
        let patched = Offer::Patched { digest: digest(whole), patch };
        link.send(*kind, Envelope::Offer(patched).wrap(&rest), Way::Bulk);
    }
}

/// Returns the message with the `expected` digest, or asks the sender for the next step.
fn rebuild(
    own: Vec<u8>,
    expected: [u8; 16],
    patch: Option<&[u8]>,
    link: &mut Link<'_>,
) -> Option<Vec<u8>> {
    if digest(&own) == expected {
        return Some(own);
    }
    let patched = patch.and_then(|it| delta::apply(&own, it, expected, LONGEST_PATCHED));
    if patched.is_none() {
        let is_worthwhile = patch.is_none() && (BLOCK..=LONGEST_PATCHED).contains(&own.len());
        let answer = if is_worthwhile {
            Offer::PatchWanted(Signature::of(&own, link.random.next()))
        } else {
            Offer::Wanted
        };
        link.queue(Envelope::Offer(answer).wrap(&[]), Way::Usual);
    }
    patched
}
