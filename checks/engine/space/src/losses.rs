//! The steps that lose a message, and the reduction that leaves some of them out.
//!
//! The price of a loss depends on whether the sender is down, which the part with the message does
//! not show. So a part has a step for each [`LostBy`], with a gate that the search opens by the
//! sender's state.
//!
//! On an unordered network, a message that a crash loses could as well stay in flight for ever.
//! Only liveness and quiescence can tell the difference. A search therefore begins without these
//! losses, and starts again with them if a property asks whether the cluster is quiescent.

use std::sync::atomic::Ordering;

use holdfast_cluster::{
    Address, FaultBudget, Kind, LostBy, NetworkKind, Shared, Stability, preparation,
};
use holdfast_search::tables::{Conditions, Gate};

use crate::action::{UNSTABLE, conditions_of, order_of, price_of};
use crate::model::{Action, Cluster, Envelope, Network, State};
use crate::parts::Parts;

/// The bit that marks the id of a loss by a crash. The other bits are the id of its action.
const BY_CRASH: u32 = 1 << 31;

/// The position of losses by a crash among the steps of a state, after all others.
const LAST: u32 = 10 << 20;

/// A step that loses a message.
#[derive(Clone, Copy)]
pub(crate) struct Loss<'a> {
    pub(crate) id: u32,
    by: LostBy,
    action: &'a Action,
    lost: &'a Shared<Envelope>,
}

impl Loss<'_> {
    pub(crate) fn price(self, cluster: &Cluster) -> FaultBudget {
        match self.by {
            LostBy::Network => price_of(cluster, self.action),
            LostBy::Crash => FaultBudget::NONE,
        }
    }

    pub(crate) fn conditions(self, cluster: &Cluster) -> Conditions {
        match self.by {
            LostBy::Network => conditions_of(self.price(cluster), self.action, false),
            LostBy::Crash => Conditions(UNSTABLE),
        }
    }

    pub(crate) fn order(self) -> u32 {
        match self.by {
            LostBy::Network => order_of(self.action),
            LostBy::Crash => LAST | order_of(self.action) & 0xffff,
        }
    }

    /// The messages that are left.
    pub(crate) fn left_of(self, network: &Network) -> Network {
        let mut left = network.clone();
        self.by.lose(&mut left, self.lost);
        left
    }
}

impl Parts {
    /// The action with this `id`.
    pub(crate) fn action(&self, id: u32) -> &Action {
        self.actions.get(id & !BY_CRASH)
    }

    /// The loss with this `id`, if it is one.
    pub(crate) fn loss(&self, id: u32) -> Option<Loss<'_>> {
        let by = if id & BY_CRASH == 0 { LostBy::Network } else { LostBy::Crash };
        let action = self.action(id);
        let Action::Lose(lost) = action else { return None };
        Some(Loss { id, by, action, lost })
    }

    pub(crate) fn loss_kind(&self) -> u8 {
        self.kinds.number(Kind::Loss)
    }

    /// The losses of messages in `network` that some state of their senders allows.
    pub(crate) fn losses(&self, network: &Network) -> Vec<Loss<'_>> {
        let environment = &self.cluster.environment;
        let kinds = [
            (LostBy::Network, 0, environment.faults.losses > 0),
            (LostBy::Crash, BY_CRASH, self.has_losses_by_crashes && can_be_down(&self.cluster)),
        ];
        let ids = kinds.into_iter().filter(|it| it.2).flat_map(|(by, mark, _)| {
            let lost = by.candidates(environment.network, network).cloned();
            lost.map(move |it| self.actions.intern(Action::Lose(it)) | mark)
        });
        ids.filter_map(|id| self.loss(id)).collect()
    }

    /// The losses of replies that the budget of a `front` allows.
    pub(crate) fn front_losses(&self, front: &State) -> Vec<Loss<'_>> {
        let mut losses = self.losses(&front.network);
        losses.retain(|it| !front.stable && front.budget.covers(it.price(&self.cluster)));
        losses
    }

    /// The id of a `front` after the `loss` of a reply.
    pub(crate) fn front_after(&self, front: &State, loss: Loss<'_>) -> u32 {
        let (network, price) = (loss.left_of(&front.network), loss.price(&self.cluster));
        self.front_of(&State { network, budget: front.budget.less(price), ..front.clone() })
    }

    pub(crate) fn gate_of(&self, action: u32) -> Gate {
        match self.loss(action).map(|it| (it.by, it.lost.from)) {
            Some((LostBy::Network, Address::Replica(from))) => Gate::WhileUp(from.0),
            Some((LostBy::Crash, Address::Replica(from))) => Gate::WhileDown(from.0),
            Some((_, Address::Client(_))) | None => Gate::Open,
        }
    }

    /// The parts of `cluster` without the losses by crashes, unless these are known to matter.
    pub(crate) fn reduced(cluster: &Cluster) -> Self {
        let mut parts = Self::new(cluster);
        parts.has_losses_by_crashes = !can_be_down(cluster)
            || cluster.environment.network == NetworkKind::Fifo
            || cluster.environment.stability != Stability::NONE
            || cluster.properties.iter().any(|it| it.is_liveness())
            || cluster
                .properties
                .iter()
                .any(|it| it.needs_calm_period() && !it.is_shared_invariant());
        parts
    }

    /// Whether a property can tell that the search has left out the losses by crashes.
    pub(crate) fn has_missed_losses(&self) -> bool {
        let flags = [&self.states_read_quiescence, &self.steps_read_quiescence];
        !self.has_losses_by_crashes && flags.iter().any(|it| it.load(Ordering::Relaxed))
    }
}

/// Whether some replica may be down in some state.
fn can_be_down(cluster: &Cluster) -> bool {
    cluster.environment.faults.allows_crashes()
        || !cluster.environment.down.is_empty()
        || !preparation(cluster.clients).is_empty()
}
