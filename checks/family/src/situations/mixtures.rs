//! Builds scenarios for random walks. They are too large for an exhaustive search, and differ from
//! every handwritten scenario.
//!
//! Each scenario for random walks takes the requests of a handwritten scenario, distributes them at
//! random among clients that may contact any replica, and allows all kinds of faults. This tests a
//! configuration in ways that the handwritten scenarios do not.

use std::collections::BTreeSet;

use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, NetworkKind, Property, Scenario, Session, Step,
    Subject,
};

use super::{Situation, limits};
use crate::ask::limits::asks;
use crate::ask::{Question, Workload, World};
use crate::error::Failure;
use crate::explore::Random;
use crate::family::Protocols;

/// The number of clients, and of requests for each.
const CLIENTS: usize = 2;
const REQUESTS: usize = 3;

/// The maximum number of scenarios: enough for every kind of request.
const MOST: usize = 24;

/// Builds the workloads for random walks with the configuration of `question`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn mixtures<P: Protocols>(
    world: &World,
    question: &Question<P>,
) -> Result<Vec<Workload>, Failure> {
    let limits = limits(world, question)?;
    let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    let mut known = BTreeSet::new();
    let themes = scenarios.filter_map(|scenario| {
        let theme = theme(scenario);
        (!theme.is_empty() && known.insert(format!("{theme:?}"))).then_some((scenario, theme))
    });
    let mut mixtures = Vec::new();
    for (seed, (scenario, theme)) in themes.enumerate() {
        let mut random = Random(seed as u64);
        let with_context =
            scenario.clients.iter().any(|client| client.session == Session::WithContext);
        let session = if with_context { Session::WithContext } else { question.session };
        let clients: Vec<_> = (0..CLIENTS).map(|_| client(&theme, session, &mut random)).collect();
        if !limits.allow(&clients) {
            continue;
        }
        // The leak is bounded, because a process asks only one question.
        let name = format!("mixed-{}", scenario.name).leak();
        let environment = limits.within(environment(&mut random));
        mixtures.push(Situation {
            judged: judged::<P>(),
            // Walks store no states, so the limit on the number of properties does not apply.
            most: usize::MAX,
            ..Situation::new(name, environment, &clients)
        });
    }
    // Sample the scenarios evenly.
    let step = mixtures.len().div_ceil(MOST).max(1);
    let some = mixtures.into_iter().step_by(step);
    Ok(some.map(|mixture| mixture.workload(question)).collect())
}

/// All properties except those of quiescent states. A walk retransmits only a few times, so it may
/// end with a replica that has missed a message.
fn judged<P: Protocols>() -> Vec<Property<P>> {
    let properties = P::properties().into_iter();
    properties.filter(|property| property.subject() != Subject::Rest).collect()
}

/// The different requests of the clients of `scenario`.
fn theme<P: Protocols>(scenario: &Scenario<P>) -> Vec<Ask> {
    let mut theme: Vec<Ask> = Vec::new();
    for ask in scenario.clients.iter().flat_map(asks) {
        if !theme.contains(&ask) {
            theme.push(ask);
        }
    }
    theme
}

fn client(theme: &[Ask], session: Session, random: &mut Random) -> Client {
    let request = |_| Step::Ask(theme[random.below(theme.len())], At::Any);
    let script: Vec<_> = (0..REQUESTS).map(request).collect();
    Client { session, script: Box::leak(script.into_boxed_slice()) }
}

/// An environment with faults of all kinds. Flags limit them afterwards.
fn environment(random: &mut Random) -> Environment {
    let mut up_to = |most: usize| random.below(most + 1) as u8;
    let faults = FaultBudget {
        crashes: up_to(1),
        unclean_crashes: up_to(1),
        amnesias: 1,
        forgets: 1,
        permanent_crashes: 1,
        suspicions: up_to(2),
        repeats: up_to(3),
        ticks: up_to(2),
        clock_jumps: 1,
        retries: 1,
        give_ups: up_to(1),
        ..FaultBudget::NONE
    };
    let network = [NetworkKind::Datagram, NetworkKind::AtMostOnce][random.below(2)];
    Environment { network, faults, clock_skew: 1, ..Environment::CALM }
}
