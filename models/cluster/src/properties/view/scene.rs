//! Holds the cluster state that a checked property inspects through a `View`. The state either has
//! the protocol's own types, or is type-erased and is converted back to those types.

use std::sync::Arc;

use super::View;
use crate::erased::{Erased, KeptPlace, Places};
use crate::model::handled::Trial;
use crate::properties::fault_free::cache::Cache;
use crate::{Cluster, Place, Shared, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Key, Outcome, ReplicaId, ReplicaSet};
use holdfast_reference::Reference;

pub(crate) enum Scene<'a, P: Protocol> {
    Own(Own<'a, P>),
    Typed { protocol: &'a P, erased: &'a Own<'a, Erased>, places: &'a Places<P> },
}

/// A state of a cluster.
pub(crate) struct Own<'a, P: Protocol> {
    pub(crate) cluster: &'a Cluster<P>,
    pub(crate) state: &'a State<P>,
    /// The places that stand for those of `state`, where the state is given in parts.
    pub(super) places: Option<&'a [&'a KeptPlace<P>]>,
    /// The violations of the last step.
    pub(super) broken: u32,
    /// The step that is being taken, for refinement.
    pub(crate) trial: Option<&'a Trial<'a, P>>,
    pub(crate) runs: &'a Runs<P>,
}

/// The judgements that take steps of the cluster. Properties reach them by pointer: a call would
/// compile the whole cluster with each protocol's properties.
pub(crate) struct Runs<P: Protocol> {
    pub(super) is_quiescent: fn(&Cluster<P>, &State<P>) -> bool,
    pub(crate) fault_free: FaultFreePeriod<P>,
}

type FaultFreePeriod<P> = fn(&View<'_, P>, Goal, &Rules<P>) -> Result<(), String>;

/// What a fault-free period has to achieve.
#[derive(Clone, Copy)]
pub(crate) enum Goal {
    Progress,
    /// Progress, however few replicas run.
    Service,
    Recovery,
    /// Service for the clients' own requests and sessions, at every replica.
    FullService,
    /// Reads of all keys, whose answers the reference allows.
    FinalReads(Reference),
    Probe(Check),
}

/// The properties that try requests on copies of a cluster.
#[derive(Clone, Copy)]
pub(crate) enum Check {
    Durability,
    Intersection,
    Convergence,
    EveryKeyIsWritable,
    SomeKeyIsWritable,
}

/// The items of [`Replicated`](crate::invariants::Replicated) as a value, and a search's cache.
pub(crate) struct Data<P: Protocol> {
    pub(crate) copy: CopyOf<P>,
    pub(crate) on_disk: fn(&P::Durable, &Key) -> Vec<Outcome>,
    pub(crate) has_read_quorums: bool,
    pub(crate) keeps_siblings: bool,
    /// Whether a `Take` may remove only the values that it has seen, and so none if it finds none.
    pub(crate) takes_only_seen: bool,
    pub(crate) resets_locally: bool,
    pub(crate) cache: Option<Arc<Cache<P>>>,
}

pub(crate) type CopyOf<P> = fn(&View<'_, P>, ReplicaId, &Key) -> Option<Vec<Outcome>>;

/// The items of [`Recovering`](crate::properties::fault_free::Recovering) as a value, since an
/// erased protocol has them only for some properties.
pub(crate) struct Rules<P: Protocol> {
    pub(crate) key: &'static str,
    pub(crate) ticks_per_round: u64,
    pub(crate) tolerates_partial_partitions: bool,
    pub(crate) suffice: fn(&View<'_, P>, ReplicaSet) -> bool,
    pub(crate) suspects_rightly: fn(&View<'_, P>, ReplicaId, P::Timer, ReplicaSet) -> bool,
    pub(crate) has_recovered: fn(&View<'_, P>) -> bool,
    pub(crate) serves_unrecovered: fn(&View<'_, P>) -> bool,
    /// Only [`Goal::Probe`] needs it.
    pub(crate) data: Option<Data<P>>,
}

impl<'a, P: Protocol> Own<'a, P> {
    pub(super) const fn new(cluster: &'a Cluster<P>, state: &'a State<P>) -> Self {
        let runs = &const {
            Runs { is_quiescent: Cluster::is_quiescent, fault_free: Cluster::fault_free_period }
        };
        Self { cluster, state, places: None, broken: state.broken, trial: None, runs }
    }

    #[inline]
    pub(crate) fn place(&self, replica: ReplicaId) -> &'a Place<P> {
        match self.places {
            Some(places) => places[usize::from(replica.0)],
            None => self.state.place(replica),
        }
    }

    /// The same place, in a form that is quickly hashed and compared.
    pub(super) fn shared_place(&self, replica: ReplicaId) -> Shared<Place<P>> {
        match self.places {
            Some(places) => places[usize::from(replica.0)].place.clone(),
            None => Shared::new(self.state.place(replica).clone()),
        }
    }
}

impl<P: Protocol> Clone for Scene<'_, P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Scene<'_, P> {}

impl<P: Protocol> Clone for Own<'_, P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Own<'_, P> {}
