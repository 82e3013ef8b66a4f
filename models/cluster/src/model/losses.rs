//! The steps that lose a message for good. A crash of its receiver can lose it too, but a partition
//! only delays it.
//!
//! While its sender runs, the network may lose any message, at the price of one loss from the fault
//! budget. While its sender is down, the message may turn out to have been lost in the crash, for
//! example because it was still in a socket's buffer. The crash has paid for that. On an ordered
//! link a crash loses only the last messages, as on a TCP connection.

use crate::faults::budget::spend;
use crate::{Action, Address, Cluster, Envelope, Network, NetworkKind, Shared, State};
use holdfast_contract::protocol::Protocol;

/// What loses a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LostBy {
    /// The network, which loses all copies of the message.
    Network,
    /// The crash of its sender, which loses the copy that was sent last.
    Crash,
}

impl LostBy {
    /// The messages in flight that can be lost in this way, if their sender's state allows it.
    pub fn candidates<M: Clone + Ord + std::hash::Hash>(
        self,
        kind: NetworkKind,
        network: &Network<M>,
    ) -> impl Iterator<Item = &Shared<Envelope<M>>> {
        let following = network.iter().skip(1).map(Some).chain([None]);
        let candidates = network.iter().zip(following).filter(move |(sent, next)| match self {
            _ if sent.is_notice() => false,
            Self::Network => true,
            Self::Crash => {
                matches!(sent.from, Address::Replica(_))
                    && !next.is_some_and(|next| next.waits_behind(kind, sent))
            }
        });
        candidates.map(|(sent, _)| sent)
    }

    /// Removes `lost` from the messages in flight.
    pub fn lose<M: Clone + Ord + std::hash::Hash>(
        self,
        network: &mut Network<M>,
        lost: &Shared<Envelope<M>>,
    ) {
        match self {
            Self::Network => network.forget(|other| *other == **lost),
            Self::Crash => network.remove_last(lost),
        }
    }
}

impl<P: Protocol> State<P> {
    /// What would lose `sent` in this state.
    #[doc(hidden)]
    #[must_use]
    pub fn lost_by(&self, sent: &Envelope<P::Message>) -> LostBy {
        match sent.from {
            Address::Replica(from) if self.place(from).process.is_none() => LostBy::Crash,
            Address::Replica(_) | Address::Client(_) => LostBy::Network,
        }
    }

    pub(crate) fn lose(&mut self, lost: &Shared<Envelope<P::Message>>) {
        let by = self.lost_by(lost);
        if by == LostBy::Network {
            spend(&mut self.budget.losses);
        }
        by.lose(&mut self.network, lost);
    }
}

impl<P: Protocol> Cluster<P> {
    /// Adds the possible losses of one kind to `actions`.
    pub(crate) fn losses(&self, state: &State<P>, by: LostBy, actions: &mut Vec<Action<P>>) {
        let is_possible = match by {
            LostBy::Network => state.budget.losses > 0,
            LostBy::Crash => !state.stable && state.places.iter().any(|it| it.process.is_none()),
        };
        if is_possible {
            let candidates = by.candidates(self.environment.network, &state.network);
            actions
                .extend(candidates.filter(|it| state.lost_by(it) == by).cloned().map(Action::Lose));
        }
    }
}
