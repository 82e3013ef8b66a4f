//! What a replica knows about a peer's earlier boots, and how a starting replica asks its peers for
//! that knowledge.
//!
//! A replica has two ways to ask what its peers have seen from it. A *greeting* is sent only while
//! the node starts, so a peer that is down never answers it. An *inquiry* is repeated until the
//! peer answers, however late, and until then the two replicas exchange no protocol messages. So a
//! replica that has lost synced data never works with a peer that has seen that data.

use std::time::Duration;

use super::frame::{Frame, Salt};
use super::header::Boot;
use crate::lineage::{Lineage, Start};
use crate::moment::Moment;

/// The first pause between two inquiries, and the longest.
const FIRST_INQUIRY_PAUSE: Duration = Duration::from_millis(20);
const LONGEST_INQUIRY_PAUSE: Duration = Duration::from_millis(500);

/// What a replica knows about the peer at the other end of a link.
#[derive(Default)]
pub(super) struct Acquaintance {
    /// Whether the peer has ever been heard, apart from the greetings of a new replica.
    pub(super) is_known: bool,
    /// The latest boot in which the peer has reported how much its disk has synced. The peer has
    /// already been sent what this replica knew of the boot before that one.
    pub(super) heard: Option<Start>,
    /// The greeting, or answer to a greeting, that the next flush sends.
    note: Option<Frame<'static>>,
    pub(super) answer: Option<Answer>,
    inquiry: Option<Inquiry>,
    /// The boot whose inquiry the next flush answers, and the number of a later boot of that peer,
    /// if one is known.
    inquirer: Option<(Salt, Option<u64>)>,
    pub(super) updates: Updates,
}

/// Counts of updates, in a protocol whose replicas number their own updates. If a peer has more of
/// them than their author, the author's disk is an old copy. That matters where
/// [`Acquaintance::heard`] is too low, because a peer may have got the updates from a third
/// replica.
#[derive(Clone, Copy, Default)]
pub(super) struct Updates {
    /// The number of the peer's updates that this replica has applied.
    pub(super) of_peer: u64,
    /// The number of this replica's own updates on its disk, unless that is not to be compared.
    pub(super) own: Option<u64>,
}

/// The peer's answer to a greeting. A peer that is itself starting reports nothing.
#[derive(Clone, Copy, Default)]
pub(super) struct Answer {
    /// The highest boot number that the peer has seen from this replica. It is 0 if the peer knows
    /// only that the replica has run before.
    pub(super) outlived: Option<u64>,
    /// The number of synced records that this replica had last reported to the peer.
    pub(super) synced: u64,
}

/// The state of an inquiry, which asks whether the peer has seen more from this replica than the
/// disk holds.
struct Inquiry {
    lineage: Lineage,
    due: Moment,
    pause: Duration,
    /// What the peer has seen, if the disk lacks it. In that case the inquiry never ends.
    lacking: Option<Start>,
}

impl Acquaintance {
    pub(super) fn greet(&mut self) {
        self.note = Some(Frame::Greeting);
    }

    /// Answers a greeting. `was_known` says whether the peer has run before, and `later` is a
    /// higher boot number of that peer, if one is known.
    pub(super) fn answer_greeting(&mut self, was_known: bool, later: Option<u64>) {
        let (boot, synced) = self.heard.map_or((0, 0), |heard| (heard.count, heard.synced));
        let boot = boot.max(later.unwrap_or_default());
        let answer =
            if was_known { Frame::HeardBefore { boot, synced } } else { Frame::NeverHeard };
        self.note = Some(answer);
    }

    /// Handles a peer's greeting. The peer is itself starting, so its greeting also counts as its
    /// answer.
    pub(super) fn on_greeting(&mut self, was_known: bool) {
        self.answer_greeting(was_known, None);
        self.answered();
    }

    pub(super) fn answered(&mut self) -> &mut Answer {
        self.answer.get_or_insert_default()
    }

    /// Makes the next flush send a datagram, so that the peer learns of this boot.
    pub(super) fn show_up(&mut self) {
        self.note.get_or_insert(Frame::Hello);
    }

    /// The frame of a greeting or an answer, if one is due.
    pub(super) fn take_note(&mut self, now: Moment) -> Option<Frame<'static>> {
        if let Some(inquiry) = self.inquiry.as_mut().filter(|inquiry| inquiry.due <= now) {
            inquiry.due = now + inquiry.pause;
            inquiry.pause = (inquiry.pause * 2).min(LONGEST_INQUIRY_PAUSE);
            self.show_up();
        }
        self.note.take()
    }

    pub(super) fn note_synced(&mut self, Boot { count, salt }: Boot, records: u64) {
        // Datagrams may overtake each other.
        if self.heard.is_some_and(|heard| heard.count > count) {
            return;
        }
        let before = self.heard.filter(|heard| (heard.count, heard.salt) == (count, salt));
        let synced = before.map_or(records, |before| before.synced.max(records));
        self.heard = Some(Start { count, salt, synced });
    }
}

impl Acquaintance {
    pub(super) fn inquire(&mut self, lineage: Lineage) {
        self.inquiry =
            Some(Inquiry { lineage, due: Moment(0), pause: FIRST_INQUIRY_PAUSE, lacking: None });
    }

    /// When the inquiry is next repeated, unless it has ended.
    pub(super) fn inquires_at(&self) -> Option<Moment> {
        self.inquiry.as_ref().map(|inquiry| inquiry.due)
    }

    /// Repeats the inquiry at once, because the peer has started.
    pub(super) const fn hurry(&mut self) {
        if let Some(inquiry) = &mut self.inquiry {
            (inquiry.due, inquiry.pause) = (Moment(0), FIRST_INQUIRY_PAUSE);
        }
    }

    pub(super) const fn answer_inquiry(&mut self, of: Boot, later: Option<u64>) {
        self.inquirer = Some((Salt::of(of), later));
    }

    /// The frame of the answer to the peer's inquiry, if one is due.
    pub(super) fn take_known(&mut self) -> Option<Frame<'static>> {
        let (heard, applied) = (self.heard, self.updates.of_peer);
        self.inquirer.take().map(|(to, later)| Frame::Known { to, later, heard, applied })
    }

    /// Handles the peer's answer to the boot `me`.
    pub(super) fn on_known(
        &mut self,
        me: Boot,
        later: Option<u64>,
        heard: Option<Start>,
        applied: u64,
    ) {
        let Some(inquiry) = &mut self.inquiry else { return };
        let later = later.filter(|count| *count >= me.count);
        let lacking = heard.filter(|heard| inquiry.lineage.lacks(*heard));
        let lacking = lacking.or(later.map(|count| Start { count, salt: 0, synced: 0 }));
        // The boot that made those updates is unknown.
        let is_behind = self.updates.own.is_some_and(|own| own < applied);
        let lacking = lacking.or(is_behind.then_some(Start { count: 0, salt: 0, synced: 0 }));
        inquiry.lacking = inquiry.lacking.or(lacking);
        self.inquiry.take_if(|inquiry| inquiry.lacking.is_none());
    }

    /// A boot of this replica that the peer has heard, and that the disk lacks in whole or in part.
    pub(super) fn lacking(&self) -> Option<Start> {
        self.inquiry.as_ref()?.lacking
    }
}
