//! The model of a cluster: the replicas of any protocol, together with a network, disks, clocks and
//! clients.
//!
//! Every search explores this one model. The model knows no particular protocol. It treats a
//! replica as a value that [`Protocol::step`] changes, and then carries out the effects of that
//! step in order. The number of faults that may still happen is part of the state, so every bound
//! is explicit and the search never skips a behaviour silently.
//!
//! | Folder or file | Holds | Begin with |
//! |---|---|---|
//! | `stateright_model.rs` | the cluster as a [`stateright::Model`] | [`Cluster`] |
//! | `model/` | the states, the actions, and their effects | [`State`], [`Action`], [`Cluster::next_state`] |
//! | `faults/` | what may go wrong, and how often | [`Environment`] |
//! | `clients/` | the requests that are sent | [`Client`] |
//! | `properties/` | what is checked | [`Property`], [`View`] |
//! | `scenarios/` | a configuration, an environment and clients, combined into a question | [`Scenario`] |
//! | `definition/` | all that the checker knows about a protocol, as one value | [`definition::Definition`] |
//! | `single_replica.rs` | the same model with one replica, whose peers are simulated | [`Alone`] |
//! | `reductions/` | the states that a search may skip | [`Symmetry`] |
//! | `traces/` | counterexamples as text and diagrams | [`Story`] |
//! | `inspection/` | the fields of a protocol's values, for traces and reports | [`Description`] |
//! | `erased/` | one protocol type that stands in for all, so that the tools are compiled once | `Erased` |

#[doc(hidden)]
pub mod recovery;
mod clients;
pub mod definition;
pub mod erased;
mod faults;
mod inspection;
mod model;
mod properties;
pub mod reductions;
mod scenarios;
mod single_replica;
pub mod source;
mod stateright_model;
mod traces;

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub use clients::client::{
    Ask, At, Client, ClientState, Custom, CustomRequest, Session, Step, Waiting,
};
pub use clients::directive::{Directive, Stage, preparation};
pub use clients::replies::{Heard, Next};
pub use clients::requests;
pub use clients::script;
pub use clients::workloads;
pub use faults::budget::FaultBudget;
pub use faults::crash::Crash;
pub use faults::environment::{CrashPoints, Environment, Links, NetworkKind, Symmetry};
pub use faults::stability::Stability;
pub use holdfast_contract::protocol::Kinds;
pub use holdfast_reference::consistency;
pub use inspection::describe::{Description, Field, Item};
pub use inspection::notes::{expect_that, probe};
pub use model::action::{Action, Stimulus};
pub use model::enabled::possible;
pub use model::handled::{Handled, demand};
pub use model::kind::Kind;
pub use model::losses::LostBy;
pub use model::network::{Address, Body, Envelope, Network};
pub use model::peers::{Peers, Scripts};
pub use model::room::Room;
pub use model::shared::Shared;
pub use model::state::{Disk, Place, Process, State};
pub use model::workload::Workload;
pub use properties::answers;
pub use properties::fault_free;
pub use properties::fault_free::invariants;
pub use properties::guarantee::{Conditions, ProtocolGuarantee, UNLESS_LIMITED};
pub use properties::judging;
pub use properties::narrate::variant;
pub use properties::narrate::{Narrate, Past, Violation, interned};
pub use properties::property::{Judge, Property};
pub use properties::role::{Role, Strictness};
pub use properties::subject::Subject;
pub use properties::view::{Memory, Seen, View, Watch};
pub use reductions::dropped;
pub use reductions::renaming::{renamed_envelope, renamed_place};
pub use scenarios::cost::{Cost, costs};
pub use scenarios::designs;
pub use scenarios::designs::Designs;
pub use scenarios::latency;
pub use scenarios::scenario::{Scenario, Section, Tier, Verdict};
pub use scenarios::table::claimed;
pub use scenarios::traffic;
pub use single_replica::Alone;
pub use traces::diagnosis;
pub use traces::fault_free::finish;
pub use traces::frame::{Choice, Film, Frame};
pub use traces::growth::growth;
pub use traces::instructions::{Act, acts};
pub use traces::rows::Row;
pub use traces::trace::{Arrow, Moment, Story, narrate};
pub use traces::violation::{named, violation, wrongly_obsolete};

use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;

/// A cluster to explore: configuration, environment, clients and properties.
///
/// It is a [`stateright::Model`]:
/// `Cluster::new(scenario).checker().spawn_bfs().join().assert_properties()` panics if a property
/// is violated, also where the scenario claims that. `models/examples/stateright.rs` is a whole
/// program.
///
/// | Property | To Stateright |
/// |---|---|
/// | guarantee, invariant, transition | `always` |
/// | witness | `sometimes`; `always` false if the scenario claims that it is unreachable |
/// | liveness | `always` true where only faults could change anything. **Cycles are not judged:** only `check` finds those |
#[derive(Clone, Debug)]
pub struct Cluster<P: Protocol> {
    /// The replicas' configuration.
    pub protocol: P,
    /// Network and faults.
    pub environment: Environment,
    /// The clients with their scripts.
    pub clients: &'static [Client],
    /// The properties that are judged, at most 30 of them.
    pub properties: Vec<Property<P>>,
    /// Set by the caller to make a search by Stateright fail: see [`Property::STOPPED`].
    pub stop: Arc<AtomicBool>,
}

impl<P: Protocol> Cluster<P> {
    /// The cluster of a scenario.
    #[must_use]
    pub fn new(scenario: &Scenario<P>) -> Self {
        let claimed = |(property, verdict): &(Property<P>, Verdict)| match verdict {
            Verdict::Unreachable => property.with_role(Role::Forbidden),
            Verdict::Holds | Verdict::Violated { .. } | Verdict::Reached => *property,
        };
        Self {
            protocol: scenario.protocol.clone(),
            environment: scenario.environment,
            clients: scenario.clients,
            properties: scenario.verdicts.iter().map(claimed).collect(),
            stop: Arc::default(),
        }
    }

    /// The cluster in which `protocol` faces `workload`, without properties.
    #[must_use]
    pub fn facing(protocol: P, Workload { environment, clients }: Workload) -> Self {
        Self { protocol, environment, clients, properties: Vec::new(), stop: Arc::default() }
    }

    /// Its clients and faults.
    #[must_use]
    pub const fn workload(&self) -> Workload {
        Workload { environment: self.environment, clients: self.clients }
    }

    /// The ids of all replicas.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<P> {
        (0..self.protocol.replicas()).map(ReplicaId)
    }
}
