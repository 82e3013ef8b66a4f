//! Every design, and every value of every setting, under load that never pauses. There are delays,
//! but no faults, so no timeout may act and no request may fail.

use std::time::Duration;

use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::Deployment;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::ReplicaId;

use super::drills::FAR;
use super::fault_free;
use crate::simulation::budgets::{Outcome, demand};
use crate::simulation::cluster::Simulation;
use crate::simulation::cluster::crowd::{Caller, Habit};
use crate::simulation::commands::words;
use crate::simulation::fault::Fault;
use crate::simulation::policies::{of_design, values};
use crate::simulation::reference::shown;
use crate::simulation::site::Site;
use crate::simulation::subject::{Policies, Subject, deployed};
use crate::simulation::{assert_each, number};

const LOAD: Duration = Duration::from_secs(5);

/// The clients at each node, which have keys of their own.
const CLIENTS: usize = 4;

/// The bytes that a disk may hold. Clients write twice as much, and read still more keys.
const MOST_STORED: u64 = 200_000;

const OWN_KEYS: Habit = |client, request| {
    let set = format!("set k{client} {request:0300}");
    let others = [format!("get k{client}"), format!("get absent{client}.{request:0600}")];
    [&set, &others[0], &others[1]].map(|it| words(it)).into()
};

/// Writes of one key without reads. They may conflict, but their causal contexts must not grow.
const BLIND: Habit = |_, request| vec![words(&format!("set common {request}"))];

struct Load<P: Subject> {
    simulation: Simulation<P>,
    /// Those with [`BLIND`] come last.
    callers: Vec<Caller>,
}

impl<P: Subject> Load<P> {
    fn new(policy: P, nodes: usize) -> Self {
        let mut plan = fault_free(0, policy, Duration::from_millis(20));
        plan.distances[1] = (Duration::from_millis(2), Duration::from_millis(3));
        (plan.sharers, plan.limits.log) = (3, 30_000);
        let mut simulation = Simulation::new(&plan);
        simulation.reference.is_void = !policy.is_as_safe_as_usual();
        simulation.settle(Duration::from_secs(2));
        let sites = Vec::from_iter((0..nodes).filter(|it| policy.keeps_data(ReplicaId(*it as u8))));
        let mut callers = Vec::new();
        for &site in &sites {
            let all = simulation.callers(site, 6 * CLIENTS, OWN_KEYS).into_iter();
            callers.extend(all.skip(site * CLIENTS).take(CLIENTS));
        }
        callers.extend(simulation.callers(0, 10, BLIND).into_iter().take(2));
        Self { simulation, callers }
    }

    /// A replica that has given up on another.
    fn impaired(&self) -> Option<&Site<P>> {
        self.simulation.sites.iter().find(|site| site.replica().is_some_and(P::has_timed_out))
    }

    /// Goes on for `duration`, in which all has to be well.
    fn stays_healthy(&mut self, duration: Duration) -> Outcome {
        let epochs =
            |simulation: &Simulation<P>| Vec::from_iter(simulation.sites.iter().map(Site::epoch));
        let (before, since) = (epochs(&self.simulation), self.simulation.now);
        self.callers.iter_mut().for_each(|it| it.failures.clear());
        while self.simulation.now < since + duration {
            self.simulation.keep_calling(&mut self.callers, Duration::from_millis(20));
            let sites = &self.simulation.sites;
            demand(self.impaired().is_none() && sites.iter().all(Site::is_ready), || {
                "timeout: a replica has given up on another".to_owned()
            })?;
            let stored = sites.iter().map(Site::stored).max().unwrap_or_default();
            demand(stored <= MOST_STORED, || format!("growing disk: {stored} bytes"))?;
        }
        demand(epochs(&self.simulation) == before, || "timeout: there was an election".to_owned())?;
        let own = self.callers.len() - 2;
        self.callers.iter().enumerate().try_for_each(|(index, caller)| {
            let mut failures = caller.failures.iter().map(shown);
            let failure = failures.find(|it| index < own || it.contains("NOTSUPPORTED"));
            demand(failure.is_none(), || format!("failure: client {index} gets {failure:?}"))?;
            let is_served = caller.served_at.last().is_some_and(|at| *at > since + duration / 2);
            demand(is_served || index >= own, || {
                format!("starvation: client {index} is not served")
            })
        })
    }

    /// Cuts a replica off until the leader has given up on it.
    fn recovers(&mut self) -> Outcome {
        let lasts = Duration::from_secs(4);
        self.simulation.fail(Fault::Pause { replica: ReplicaId(FAR as u8), lasts });
        self.simulation.keep_calling(&mut self.callers, lasts);
        demand(self.impaired().is_some(), || "no timeout: the fault has no effect".to_owned())?;
        self.simulation.keep_calling(&mut self.callers, lasts);
        self.stays_healthy(Duration::from_secs(2))
    }

    fn end(mut self, outcome: Outcome) -> Option<String> {
        let simulation = &mut self.simulation;
        simulation.run_until(LOAD, Simulation::stop_sharers);
        if let Err(reason) = outcome.and_then(|()| simulation.audit_shared_keys(0)) {
            simulation.violate(reason);
        }
        simulation.violation.take()
    }
}

type Case = Box<dyn Fn() -> Option<String> + Sync>;

/// The designs, and each value of a setting on top of the first usual policies that accept it.
fn cases<P: Subject + Sync>() -> (Vec<Case>, Vec<Case>) {
    let case = |(nodes, lines): (u8, Vec<(&'static str, String)>)| -> Case {
        Box::new(move || {
            let lines = Vec::from_iter(lines.iter().map(|(name, value)| (*name, value.as_str())));
            let policy: P = deployed(nodes, &lines);
            let mut load = Load::new(policy, policy.members().len());
            let outcome = load.stays_healthy(LOAD);
            Some(format!("{} with {lines:?}, {}", P::PROTOCOL, load.end(outcome)?))
        })
    };
    let deployment = Deployment::<P>::of();
    let mut settings = Vec::new();
    for setting in deployment.settings() {
        for value in values(setting.name, &setting.names) {
            let on = |usual: &Policies| {
                let others = usual.iter().filter(|(name, _)| *name != setting.name).copied();
                Vec::from_iter(others.chain([(setting.name, value)]))
            };
            let mut all = [3, 4]
                .into_iter()
                .flat_map(|nodes| P::POLICIES.iter().map(move |usual| (nodes, on(usual))));
            let found = all.find(|(nodes, lines)| deployment.read(*nodes, lines).is_ok());
            settings.extend(found.map(|(nodes, lines)| {
                case((nodes, lines.iter().map(|(name, it)| (*name, (*it).to_owned())).collect()))
            }));
        }
    }
    let designs = P::DESIGNS.iter().map(|it| case((it.settings.replicas(), of_design(it))));
    (designs.collect(), settings)
}

/// Runs all designs, and the values of settings whose number `is_chosen`.
fn assert_healthy(is_chosen: impl Fn(u64) -> bool) {
    let (designs, settings): (Vec<_>, Vec<_>) = [
        cases::<SingleLeader>(),
        cases::<Certification>(),
        cases::<Convergent>(),
        cases::<HomeRegion>(),
        cases::<Locking>(),
        cases::<Leaderless>(),
    ]
    .into_iter()
    .unzip();
    let settings = (0..).zip(settings.into_iter().flatten()).filter(|(at, _)| is_chosen(*at));
    let all = Vec::from_iter(designs.into_iter().flatten().chain(settings.map(|(_, it)| it)));
    let failures = std::sync::Mutex::new(Vec::new());
    assert_each(0..all.len() as u64, |at| {
        let failure = all[at as usize]();
        failures.lock().expect("no case panics").extend(failure);
        None
    });
    let failures = failures.into_inner().expect("no case panics");
    assert!(failures.is_empty(), "{} of {}:\n{}", failures.len(), all.len(), failures.join("\n\n"));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_design_stays_healthy_under_steady_load() {
    assert_healthy(|at| at % 16 == number("SAMPLE").unwrap_or_default() % 16);
}

#[test]
#[ignore = "minutes: see spec-docs/internals/tests.md"]
fn every_setting_stays_healthy_under_steady_load() {
    assert_healthy(|_| true);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn replication_becomes_synchronous_again_while_the_load_continues() {
    const CASES: [(u8, Policies); 4] = [
        (3, &[("ack", "all"), ("ack-timeout", "degrade")]),
        (3, &[("ack", "k=2"), ("ack-timeout", "degrade")]),
        (3, &[("ack", "all"), ("eviction", "local")]),
        (4, &[("ack", "in-sync=2"), ("eviction", "registered"), ("election", "appointed")]),
    ];
    assert_each(0..CASES.len() as u64, |at| {
        let (nodes, lines) = CASES[at as usize];
        let mut load = Load::new(deployed::<SingleLeader>(nodes, lines), 3);
        let outcome = load.recovers();
        Some(format!("{lines:?}, {}", load.end(outcome)?))
    });
}
