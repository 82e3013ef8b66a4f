//! Lets clients choose their requests, so that one search covers every small workload.
//!
//! A *workload* is a sequence of requests for each client. A [`Workloads`] stands for many of them,
//! because each of its requests is a choice from a menu. Its text is part of a scenario's name. For
//! example, `crash-plain,plain@0-read@1` has one crash, a client that sends any two writes,
//! deletions or reads to replica 0, and a client that reads at replica 1.

mod menu;
mod own;
mod scope;

use std::fmt;

use holdfast_cluster::answers::ANSWERS_ARE_ALLOWED;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::designs::FRESH;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::invariants::{CONVERGENCE, DURABILITY, INTERSECTION};
use holdfast_cluster::{
    Ask, At, Client, Cluster, Conditions, Environment, Narrate, Property, Session, Step, Workload,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Operation, ReplicaId, ReplicaSet};

use crate::generated::holding_cells;
use crate::guaranteed::{Configured, Guaranteed, guaranteed, of_columns};
use holdfast_cluster::definition::Roles;
use menu::Menu;
pub use scope::Depth;

/// What goes wrong besides the delay of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Faults {
    /// Nothing, and each link delivers in order.
    None,
    /// Replica 1 takes over.
    Failover,
    /// Replica 0 crashes, and restarts.
    Crash,
    /// Messages may overtake each other, or never arrive.
    Unordered,
}

impl Faults {
    const ALL: [Self; 4] = [Self::None, Self::Failover, Self::Crash, Self::Unordered];

    const fn name(self) -> &'static str {
        match self {
            Self::None => "calm",
            Self::Failover => "failover",
            Self::Crash => "crash",
            Self::Unordered => "unordered",
        }
    }
}

/// The requests of one client, which stays at one replica.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Script {
    requests: Vec<&'static Menu>,
    replica: u8,
}

/// The workloads and faults of one search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workloads {
    faults: Faults,
    scripts: Vec<Script>,
    /// Whether the three invariants are checked. They cost several times as much as the answers.
    has_invariants: bool,
}

/// Ends the text of workloads without the three invariants.
const ONLY_ANSWERS: &str = "-answers";

impl Workloads {
    /// Parses what [`fmt::Display`] writes.
    pub(crate) fn named(text: &str) -> Option<Self> {
        let has_invariants = !text.ends_with(ONLY_ANSWERS);
        let (faults, scripts) = text.strip_suffix(ONLY_ANSWERS).unwrap_or(text).split_once('-')?;
        let script = |text: &str| {
            let (requests, replica) = text.split_once('@')?;
            let requests = requests.split(',').map(Menu::named).collect::<Option<_>>()?;
            Some(Script { requests, replica: replica.parse().ok()? })
        };
        let faults = Faults::ALL.into_iter().find(|it| it.name() == faults)?;
        let scripts = scripts.split('-').map(script).collect::<Option<_>>()?;
        Some(Self { faults, scripts, has_invariants })
            .filter(|it| it.requests().count() <= menu::VALUES.len())
    }

    fn requests(&self) -> impl Iterator<Item = &'static Menu> {
        self.scripts.iter().flat_map(|it| it.requests.iter().copied())
    }

    /// The cluster in which `protocol` faces these workloads.
    pub(crate) fn cluster(&self, definition: &AnyDefinition, protocol: &Erased) -> Cluster<Erased> {
        let clients = self.clients((definition, protocol));
        let environment = protocol.patient(self.environment((definition, protocol)), clients);
        let workload = Workload { environment, clients };
        let properties = self.properties((definition, protocol), workload);
        Cluster { properties, ..Cluster::facing(protocol.clone(), workload) }
    }

    fn environment(&self, (definition, protocol): Configured<'_>) -> Environment {
        let ordered = Environment { forgets: true, ..Environment::CALM.in_order() };
        match self.faults {
            Faults::None => ordered,
            Faults::Crash => {
                let spared = ReplicaSet::first(protocol.replicas()).without(ReplicaId(0));
                Environment { spared, ..ordered.with_crashes(1) }
            }
            Faults::Unordered => Environment::CALM.at_most_once(),
            Faults::Failover if definition.repertoire.is_none() => ordered.with_suspicions(1),
            Faults::Failover => {
                let supporters = ReplicaSet::EMPTY.with(ReplicaId(2));
                let roles = Roles { successor: ReplicaId(1), supporters };
                let failover = (definition.failover)(protocol, roles);
                Environment { suspecting: failover.suspecting, ..ordered }
                    .with_suspicions(failover.suspecting.len() as u8)
                    .with_ticks(failover.ticks)
            }
        }
    }

    /// The clients. They are leaked, which is bounded by the scenarios of a run.
    fn clients(&self, (definition, protocol): Configured<'_>) -> &'static [Client] {
        let session =
            if (definition.reads_by_token)(protocol) { Session::WithToken } else { Session::Plain };
        let mut numbers = 0..;
        let clients = self.scripts.iter().map(|Script { requests, replica }| {
            let steps = requests.iter().zip(&mut numbers).map(|(menu, number)| {
                match menu.asks((definition, protocol), number)[..] {
                    [only] => Step::Ask(only, At::Replica(*replica)),
                    ref asks => Step::OneOf(asks.to_vec().leak(), At::Replica(*replica)),
                }
            });
            Client { session, script: Vec::leak(steps.collect()) }
        });
        Vec::leak(clients.collect())
    }

    /// The witnesses, and what `protocol` guarantees of the reference's answers and the three
    /// invariants. Writes, deletions and reads also get each cell of the design's row that holds.
    /// A user's design guarantees nothing in advance, so it gets the properties of all these cells.
    fn properties(
        &self,
        (definition, protocol): Configured<'_>,
        workload: Workload,
    ) -> Vec<Property<Erased>> {
        let Workload { environment, clients } = workload;
        let under = Conditions::of(environment, clients);
        let made = definition.guarantees.iter().filter(|it| (it.is_made)(protocol, &under));
        let answers = made.flat_map(|it| &it.properties).find(|it| it.name == ANSWERS_ARE_ALLOWED);
        let mut asks = clients.iter().flat_map(Client::asks);
        let is_plain = asks.all(|it| matches!(it, Ask::Write(..) | Ask::Delete(_) | Ask::Read(_)));
        let cells = if definition.is_own {
            of_columns(definition).collect()
        } else {
            holding_cells(definition, protocol)
        };
        let cell = |name| cells.iter().find(|it| it.name == name);
        let invariants =
            [DURABILITY, INTERSECTION, CONVERGENCE].into_iter().filter_map(|(name, _)| {
                let shared = definition.invariants.iter().find(|it| it.name == name);
                let is_guaranteed =
                    || guaranteed((definition, protocol), name, workload) == Guaranteed::Here;
                cell(name)
                    .filter(|_| is_plain || definition.is_own)
                    .or(shared.filter(|_| is_guaranteed()))
            });
        let invariants = invariants.filter(|_| self.has_invariants);
        let fresh = cell(FRESH).filter(|_| is_plain);
        // Without a failover, a follower may refuse all requests of its client.
        let witnesses = [
            (
                Property::CLIENTS_MEET_THE_FAULTS,
                matches!(self.faults, Faults::Failover | Faults::Crash),
            ),
            (Property::AN_UPDATE_IS_ACKNOWLEDGED, under.asks(Operation::is_update)),
            (Property::A_READ_IS_ANSWERED, under.asks(|it| !it.is_update())),
        ];
        let witnesses = witnesses.into_iter().filter_map(|(it, is_due)| is_due.then_some(it));
        witnesses.chain(answers.into_iter().chain(fresh).chain(invariants).copied()).collect()
    }
}

/// The number of workloads that `clients` may choose.
#[must_use]
pub fn count(clients: &[Client]) -> usize {
    clients.iter().flat_map(|it| it.script).map(|it| it.asks().len().max(1)).product()
}

impl fmt::Display for Workloads {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.faults.name())?;
        for Script { requests, replica } in &self.scripts {
            write!(
                f,
                "-{}@{replica}",
                Vec::from_iter(requests.iter().map(|it| it.name)).join(",")
            )?;
        }
        f.write_str(if self.has_invariants { "" } else { ONLY_ANSWERS })
    }
}
