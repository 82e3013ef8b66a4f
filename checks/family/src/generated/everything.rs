//! Builds the scenario for long random walks through a cluster's states. The scenario allows all faults, requests and operator actions
//! at once, in numbers that last for thousands of steps.
//!
//! Further features (*events*) select variants of the random-walk scenario, for example its number of replicas or its kind of updates.
//! Lost disks and disks that lose synced data have to be selected separately, because fewer properties are guaranteed when they can
//! happen.

use holdfast_cluster::script::Limited;
use holdfast_cluster::{
    Ask, At, Client, Custom, Directive, Environment, Links, NetworkKind, Session, Step, interned,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::Events;
use super::events::Event;
use super::setup::{Setup, directive};

const CLIENTS: usize = 3;

/// The requests of each client.
const REQUESTS: usize = 16;

/// The attempts of a client, which asks any replica, and of an operator, which also waits for learners.
const ATTEMPTS: u8 = 4;
const OPERATOR_ATTEMPTS: u8 = 24;

/// The replicas that replace members in a walk, where members can change.
const SPARES: u8 = 2;

/// The world of a long walk under construction.
pub(super) struct Everything<'a> {
    pub(super) events: Vec<Event>,
    pub(super) groups: &'a [Events],
}

impl Everything<'_> {
    fn has(&self, event: Event) -> bool {
        self.events.contains(&event)
    }

    /// The numbers of initial members, and of all replicas.
    pub(super) fn size(&self) -> (u8, u8) {
        let members = match (
            self.has(Event::Four),
            self.has(Event::FiveMinority) || self.has(Event::FiveMajority),
        ) {
            (true, _) => 4,
            (false, true) => 5,
            (false, false) => 3,
        };
        (members, members + if self.has(Event::Replace) { SPARES } else { 0 })
    }

    pub(super) fn setup(&self, session: Session) -> Setup {
        let script = |client| {
            (0..REQUESTS).map(|number| insisting(self.request(client, number), ATTEMPTS)).collect()
        };
        let mut scripts: Vec<Vec<_>> = (0..CLIENTS).map(script).collect();
        let (members, replicas) = self.size();
        let changes = (members..replicas)
            .flat_map(|new| [Ask::AddReplica(new), Ask::RemoveReplica(new - members)]);
        scripts.push(changes.map(|change| insisting(change, OPERATOR_ATTEMPTS)).collect());
        scripts.retain(|script| !script.is_empty());
        let clients: Vec<_> =
            scripts.into_iter().map(|script| Client { session, script: script.leak() }).collect();
        Setup {
            environment: self.environment(),
            clients: clients.leak(),
            server: ReplicaId(0),
            requests: Vec::new(),
        }
    }

    /// Every other request is a read.
    fn request(&self, client: usize, number: usize) -> Ask {
        const SHORT: Limited = Limited { key: "x", value: Some("short"), ticks: 2 };
        let value = |number| interned(&format!("{client}.{number}"));
        let turn = (number + client) % 4;
        let own = [
            (Event::Add, Ask::Add("x", if turn == 0 { 2 } else { -1 })),
            (Event::Set, if turn == 0 { Ask::Include("x", "a") } else { Ask::Exclude("x", "a") }),
            (
                Event::Text,
                if number % 8 < 6 {
                    Ask::Insert("x", 0, value(number))
                } else {
                    Ask::Erase("x", 0)
                },
            ),
        ];
        let beside_writes = [
            (Event::Delete, Ask::Delete("x")),
            (Event::Take, Ask::Take("x")),
            (
                Event::CompareAndSet,
                Ask::CompareAndSet("x", Some(value(number.saturating_sub(2))), value(number)),
            ),
            (Event::TimeToLive, Ask::Custom(Custom(&SHORT))),
            (Event::Transaction, Ask::Transact(&["x", "y"], vec![("y", value(number))].leak())),
            (Event::AnotherKey, Ask::Write("y", value(number))),
        ];
        let chosen = |kinds: &[(Event, Ask)]| {
            kinds.iter().find(|(event, _)| self.has(*event)).map(|(_, ask)| *ask)
        };
        let update = match turn {
            0 => chosen(&own),
            2 => chosen(&own).or_else(|| chosen(&beside_writes)),
            _ => return Ask::Read("x"),
        };
        update.unwrap_or(Ask::Write("x", value(number)))
    }

    fn environment(&self) -> Environment {
        let (members, replicas) = self.size();
        let minority = 0..members / 2;
        let across = minority.clone().flat_map(|one| {
            (minority.end..replicas).flat_map(move |other| [(one, other), (other, one)])
        });
        let has_clocks = self.groups.contains(&Events::Clocks);
        let environment = Environment {
            network: if self.has(Event::Reordering) {
                NetworkKind::AtMostOnce
            } else {
                NetworkKind::Fifo
            },
            clock_skew: has_clocks.into(),
            jump_ticks: if self.has(Event::ClockJump) { 2 } else { Environment::CALM.jump_ticks },
            // A controller is the last participant.
            spared: ReplicaSet::EMPTY.with(ReplicaId(replicas)),
            partition: Links::of(across.collect::<Vec<_>>().leak()),
            ..Environment::CALM
        };
        environment
            .with_crashes(12)
            .with_unclean_crashes(6)
            .with_older_copies(self.has(Event::PutBack).into())
            .with_permanent_crashes(self.has(Event::ReplicaLoss).into())
            .with_suspicions(40)
            .with_repeats(250)
            .with_ticks(if has_clocks { 60 } else { 0 })
            .with_clock_jumps(if self.has(Event::ClockJump) { 4 } else { 0 })
            .with_losses(30)
            .with_partitions(6)
            .with_retries(if self.has(Event::Retry) { 20 } else { 0 })
            .with_give_ups(12)
    }
}

fn insisting(ask: Ask, attempts: u8) -> Step {
    directive(Directive::Insist(ask, attempts), At::Any)
}
