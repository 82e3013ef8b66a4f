//! The greeting: the questions that a starting node asks its peers before it takes part in the
//! protocol.
//!
//! At its first start, a replica asks for the peers' configuration. Peers with a different
//! configuration would drop its messages, and several new replicas with the same wrong file would
//! form a separate cluster, which serves clients without having the data. The peers also report
//! whether they have heard from this replica before. If they have, the replica is not new, but has
//! lost its disk.
//!
//! At every start but the first, a replica asks its peers how many records it had reported as
//! synced. If its disk has fewer, the disk has lost data, even if it looks intact. The replica
//! keeps asking slow peers while it runs.
//!
//! A replica whose disk was restored asks for the highest boot number (its restart counter) that
//! the peers have seen from it. It needs that number because the peers drop messages with a lower
//! number.

use std::time::Duration;

use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

use super::StartError;
use crate::moment::Moment;
use crate::wire::{Header, Wire};

/// The maximum number of greetings to silent peers, which may be starting too.
const GREETINGS: usize = 20;

/// The maximum number of greetings while a peer sends messages but has not answered, and so is
/// probably busy.
const GREETINGS_TO_BUSY: usize = 100;

/// The divisor of both limits for an ordinary restart, which should be quick even while a peer is
/// down.
const HASTE: usize = 4;

/// How long the node waits for answers after each greeting.
const ANSWERED_WITHIN: Duration = Duration::from_millis(50);

/// What a starting replica asks the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Question {
    /// Whether the peers have the same configuration, and have never heard from this replica.
    IsNew,
    /// How many records this replica has reported as synced. Only the peers in `met` can know.
    Synced { met: ReplicaSet },
    /// The highest boot number that the peers have seen from this replica.
    LatestStart,
}

/// A greeting in progress. It ends when enough peers have answered, or on a timeout.
pub(super) struct Greeting {
    pub(super) question: Question,
    /// The links to the peers, which collect the answers.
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
    /// If a new replica hears from a peer with a different configuration. A replica that is not new
    /// reports the mismatch once it runs.
    pub(super) fn datagram(&mut self, datagram: &mut [u8], now: Moment) -> Result<(), StartError> {
        if let Some(with) = self.wire.disagreeing(datagram) {
            (self.sent, self.due) = (GREETINGS_TO_BUSY, now);
            let is_new = self.question == Question::IsNew;
            return if is_new { Err(StartError::Disagreement { with }) } else { Ok(()) };
        }
        let from = Header::read(datagram).map(|header| header.from);
        if let (Ok(from), Ok(())) = (from, self.wire.open(datagram, now, &mut Vec::new())) {
            self.heard = self.heard.with(from);
        }
        Ok(())
    }

    /// Greets the others again if that is due. Returns whether the exchange goes on.
    pub(super) fn go_on(&mut self, now: Moment, transmit: impl FnMut(ReplicaId, &[u8])) -> bool {
        // Peers may send ordinary messages before they answer, and those reveal nothing about an
        // earlier boot.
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
