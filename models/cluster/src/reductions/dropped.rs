//! Follows the messages that a run drops as obsolete. No state contains them, but their receivers
//! have to ignore them in every later state of the run.

use crate::{
    Action, Address, Body, Cluster, Envelope, Place, Shared, State, possible, preparation,
};
use holdfast_contract::protocol::Protocol;

type Sent<P> = Shared<Envelope<<P as Protocol>::Message>>;

/// A cluster whose steps also return the messages that they drop. It checks no property.
#[derive(Debug)]
pub struct Dropping<'a, P: Protocol> {
    cluster: &'a Cluster<P>,
    /// The same cluster, but it keeps every message.
    pub(crate) keeping: Cluster<P>,
}

/// A state, and the messages that were dropped on entering it.
#[derive(Debug)]
pub struct Entered<P: Protocol> {
    /// The state without these messages.
    pub state: State<P>,
    /// The messages.
    pub dropped: Vec<Sent<P>>,
}

impl<'a, P: Protocol> Dropping<'a, P> {
    /// Follows the runs of `cluster`.
    #[must_use]
    pub fn of(cluster: &'a Cluster<P>) -> Self {
        let mut keeping = Cluster { properties: Vec::new(), ..cluster.clone() };
        keeping.environment.forgets = false;
        Self { cluster, keeping }
    }

    /// The messages that are dropped as soon as the replicas have started. What a preparation drops
    /// counts as lost before the run.
    #[must_use]
    pub fn at_start(&self) -> Vec<Sent<P>> {
        if !preparation(self.cluster.clients).is_empty() {
            return Vec::new();
        }
        self.enter(self.keeping.initial_state()).dropped
    }

    /// The steps of `before`. A step leads back to `before` if all that it does is to send messages
    /// that are dropped.
    pub fn steps(&self, before: &State<P>) -> impl Iterator<Item = (Action<P>, Entered<P>)> {
        possible(self.cluster, before).into_iter().filter_map(|action| {
            let after =
                State { broken: before.broken, ..self.keeping.next_state(before, &action)? };
            Some((action, self.enter(after)))
        })
    }

    fn enter(&self, mut state: State<P>) -> Entered<P> {
        let all = state.network.clone();
        self.cluster.settle(&mut state);
        let dropped = all.iter().filter(|it| !state.network.holds(it)).cloned().collect();
        Entered { state, dropped }
    }

    /// Whether `sent` would still be in flight after `action`, had it not been dropped.
    #[must_use]
    pub fn survives(&self, sent: &Sent<P>, action: &Action<P>) -> bool {
        !matches!(action, Action::Crash { crash, .. } | Action::CrashDuring { crash, .. }
            if self.cluster.closes_connections(*crash) && action.place() == Some(sent.to))
    }

    /// Whether `receiver` would act on `sent`.
    #[must_use]
    pub fn affects(&self, sent: &Sent<P>, receiver: &Place<P>) -> bool {
        matches!((sent.from, sent.to, &sent.body), (Address::Replica(from), Address::Replica(to), Body::Message(message))
            if self.cluster.acts_on(receiver, to, from, message))
    }

    /// Whether the receiver of `sent` would act on it in `state`.
    #[must_use]
    pub fn matters_in(&self, sent: &Sent<P>, state: &State<P>) -> bool {
        matches!(sent.to, Address::Replica(to) if self.affects(sent, state.place(to)))
    }

    /// A message that `path` has dropped, although its receiver acts on it at the end. Also returns
    /// the number of steps after which it was dropped.
    pub(crate) fn missed(
        &self,
        path: &[(State<P>, Option<Action<P>>)],
    ) -> Option<(Sent<P>, usize)> {
        let mut all: Vec<_> = self.at_start().into_iter().map(|sent| (sent, 0)).collect();
        for (at, (before, taken)) in path.iter().enumerate() {
            for (action, Entered { state, dropped }) in self.steps(before) {
                let is_taken = taken.as_ref() == Some(&action);
                if is_taken || state == *before {
                    let steps = at + usize::from(is_taken);
                    all.extend(dropped.into_iter().map(|sent| (sent, steps)));
                }
            }
            all.retain(|(sent, _)| taken.iter().all(|taken| self.survives(sent, taken)));
        }
        let (end, _) = path.last()?;
        all.into_iter().rfind(|(sent, _)| self.matters_in(sent, end))
    }
}
