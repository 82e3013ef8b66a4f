//! The model of a cluster: the replicas of any protocol, together with a network, disks, clocks and clients.
//!
//! Every search explores this one model. The model knows no particular protocol. It treats a replica as a value that
//! [`Protocol::step`] changes, and then carries out the effects of that step in order. The number of faults that may still happen is
//! part of the state, so every bound is explicit and the search never skips a behaviour silently.
//!
//! Where to read on:
//!
//! - [`Environment`] says which faults are possible.
//! - [`Client`] says which requests are sent.
//! - [`Action`] lists the steps of a cluster, and [`Cluster::next_state`] computes their effects.
//! - [`Scenario`] combines a configuration, an environment and clients into a question for the model checker.
//! - [`Alone`] is the same model for the single-replica check, in which one replica runs and the inputs from its peers are generated.

mod act;
mod action;
mod alone;
pub mod answers;
mod peers;
pub mod calm;
mod cause;
mod client;
mod client_step;
mod clocks;
mod common;
mod cost;
mod describe;
#[doc(hidden)]
pub mod diagnosis;
mod diagram;
mod directive;
#[doc(hidden)]
pub mod dropped;
mod enabled;
mod environment;
#[doc(hidden)]
pub mod erased;
mod faults;
mod first_wrong;
mod wrong_answer;
mod frame;
mod growth;
mod handled;
mod heard;
pub mod judging;
mod kind;
mod model;
mod narrate;
mod network;
mod notes;
mod observed;
mod orderly;
mod prepare;
mod printed;
mod problem;
mod promise;
mod property;
pub mod reductions;
mod renaming;
mod replica_step;
pub mod requests;
mod role;
mod rows;
mod scenario;
pub mod script;
pub mod workloads;
#[doc(hidden)]
pub mod designs;
mod shared;
mod stability;
mod state;
mod step_report;
mod subject;
mod symmetry;
mod table;
mod titles;
mod trace;
#[doc(hidden)]
pub mod traffic;
mod transition;
mod unreduced;
mod view;
mod violation;

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub use act::{Act, acts};
pub use action::{Action, Crash, Stimulus};
pub use alone::Alone;
pub use client::{Ask, At, Client, ClientState, Custom, CustomRequest, Session, Step, Waiting};
pub use cost::{Cost, costs};
pub use describe::{Description, Field, Item};
pub use directive::{Directive, Stage, preparation};
pub use enabled::possible;
pub use environment::{CrashPoints, Environment, Links, Symmetry};
pub use faults::FaultBudget;
pub use frame::{Choice, Film, Frame};
pub use growth::growth;
pub use handled::{Handled, demand};
pub use heard::{Heard, Next};
#[doc(hidden)]
pub use holdfast_contract::protocol::Kinds;
pub use kind::Kind;
#[doc(hidden)]
pub use narrate::variant;
pub use narrate::{Narrate, Past, Violation, interned};
pub use network::{Address, Body, Envelope, Network, NetworkKind};
pub use notes::{expect_that, probe};
pub use peers::{Peers, Scripts};
pub use promise::{Conditions, Promise};
pub use property::{Judge, Property};
pub use renaming::{renamed_envelope, renamed_place};
pub use rows::Row;
pub use scenario::{Scenario, Section, Tier, Verdict};
pub use shared::Shared;
pub use stability::Stability;
pub use state::{Disk, Place, Process, State};
pub use subject::Subject;
#[doc(hidden)]
pub use table::claimed;
pub use trace::{Arrow, Moment, Story, narrate};
pub use view::{Memory, Seen, View, Watch};
pub use violation::{named, violation, wrongly_obsolete};

use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaId;

/// A cluster to explore: configuration, environment, clients and properties.
///
/// It is a [`stateright::Model`]: `Cluster::new(scenario).checker().spawn_bfs().join().assert_properties()` panics if a
/// property is violated, also where the scenario claims that. `models/examples/stateright.rs` is a whole program.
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
            Verdict::Unreachable => property.never(),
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

    /// The ids of all replicas.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<P> {
        (0..self.protocol.replicas()).map(ReplicaId)
    }
}
