//! The greeting: the questions that a starting node asks its peers before it takes part in the protocol.
//!
//! At its first start, a replica asks for the peers' configuration. Peers with a different configuration would drop its messages, and
//! several new replicas with the same wrong file would form a separate cluster, which serves clients without having the data. The peers
//! also report whether they have heard from this replica before. If they have, the replica is not new, but has lost its disk.
//!
//! At every start but the first, a replica asks its peers how many records it had reported as synced. If its disk has fewer, the disk
//! has lost data, even if it looks intact. The replica keeps asking slow peers while it runs.
//!
//! A replica whose disk was restored asks for the highest boot number (its restart counter) that the peers have seen from it. It needs
//! that number because the peers drop messages with a lower number.

use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::StartError;
use crate::moment::Moment;
use crate::wire::{Header, VERSION, Wire};

/// The greatest number of greetings to replicas that are not heard: others may be starting, too.
const GREETINGS: usize = 20;

/// The same while a replica is heard that has not answered: it runs, and is busy. Earlier releases never say that they
/// have not heard of this one.
const GREETINGS_TO_BUSY: usize = 100;

/// Both numbers are divided by this at a usual start, which should not take long while another replica is down.
const HASTE: usize = 4;

/// The wait after each.
const ANSWERED_WITHIN: Duration = Duration::from_millis(50);

/// What a starting replica asks the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Question {
    /// Whether they have its configuration, and have not heard of it.
    IsNew,
    /// How many records its disk has synced. Only those that it has `met` can know.
    Synced { met: ReplicaSet },
    /// The latest of its starts.
    LatestStart,
}

/// Greetings until all replicas have answered, the answers are enough, or enough time has passed.
pub(super) struct Greeting {
    pub(super) question: Question,
    /// It has the answers.
    pub(super) wire: Wire,
    others: usize,
    sent: usize,
    heard: ReplicaSet,
    /// When the next greeting is due.
    pub(super) due: Moment,
}

impl Greeting {
    pub(super) const fn new(question: Question, wire: Wire, replicas: usize) -> Self {
        let (sent, heard, due) = (0, ReplicaSet::EMPTY, Moment(0));
        Self { question, wire, others: replicas - 1, sent, heard, due }
    }

    /// Handles a datagram, of any origin.
    ///
    /// # Errors
    /// If a new replica hears one with another configuration. Others report that once they run.
    pub(super) fn datagram(&mut self, datagram: &mut [u8], now: Moment) -> Result<(), StartError> {
        if let Some(with) = self.wire.disagreeing(datagram) {
            (self.sent, self.due) = (GREETINGS_TO_BUSY, now);
            let is_new = self.question == Question::IsNew;
            return if is_new { Err(StartError::Disagreement { with }) } else { Ok(()) };
        }
        let from = Header::read(datagram, VERSION).map(|header| header.from);
        if let (Ok(from), Ok(())) = (from, self.wire.open(datagram, now, &mut Vec::new())) {
            self.heard = self.heard.with(from);
        }
        Ok(())
    }

    /// Greets the others again if that is due. Returns whether the exchange goes on.
    pub(super) fn go_on(&mut self, now: Moment, transmit: impl FnMut(ReplicaId, &[u8])) -> bool {
        // Others send messages before they answer: those say nothing of an earlier start.
        let answered = self.wire.answered();
        let (is_enough, haste) = match self.question {
            Question::IsNew => (self.wire.is_outlived(), 1),
            Question::Synced { met } => (met.is_subset(answered), HASTE),
            Question::LatestStart => (false, 1),
        };
        if is_enough || answered.len() == self.others {
            return false;
        }
        if now < self.due {
            return true;
        }
        let most = if self.heard == answered { GREETINGS } else { GREETINGS_TO_BUSY };
        if self.sent >= most / haste {
            return false;
        }
        self.wire.greet();
        self.wire.flush(now, transmit);
        (self.sent, self.due) = (self.sent + 1, now + ANSWERED_WITHIN);
        true
    }
}
