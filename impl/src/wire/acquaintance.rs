//! What two replicas know of each other's past, and the greetings with which one that starts asks for it.

use super::frame::{Frame, GREETING, NEVER_HEARD, OUTLIVED, UNDERSTOOD};

/// The knowledge of one side of a link.
#[derive(Default)]
pub(super) struct Acquaintance {
    /// Whether the peer has ever been heard, apart from the greetings of a new replica.
    pub(super) is_known: bool,
    /// The number of records that the peer has last said its disk has synced.
    pub(super) synced: u64,
    /// What the next flush sends, a greeting or the answer to one: the number of no message, and a mark.
    note: Option<(u64, Option<u32>)>,
    pub(super) answer: Option<Answer>,
}

/// The peer's answer to a greeting. One that starts itself knows nothing.
#[derive(Clone, Copy, Default)]
pub(super) struct Answer {
    /// The latest start of this replica that it knows, if it knows that there were some; 0 if it does not know which.
    pub(super) outlived: Option<u64>,
    /// The number of records that this replica has last told it to have synced.
    pub(super) synced: u64,
}

impl Acquaintance {
    pub(super) const fn greet(&mut self) {
        self.note = Some((GREETING, None));
    }

    /// Answers a greeting. `was_known`: the peer has run before it. `later`: a start of it that outdates this one.
    pub(super) fn answer_greeting(&mut self, was_known: bool, later: Option<u64>) {
        let later = later.and_then(|start| start.try_into().ok());
        self.note =
            Some(if was_known { (OUTLIVED, later) } else { (UNDERSTOOD, Some(NEVER_HEARD)) });
    }

    pub(super) fn answered(&mut self) -> &mut Answer {
        self.answer.get_or_insert_default()
    }

    /// The frame of a greeting or an answer, if one is due.
    pub(super) fn take_note(&mut self, newest: u8) -> Option<Frame<'static>> {
        let (transfer, mark) = self.note.take()?;
        Some(Frame::Received {
            transfer,
            pieces: [newest.into()].into_iter().chain(mark).collect(),
        })
    }
}
