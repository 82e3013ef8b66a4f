//! What an answer says about a configuration besides its verdicts.

use holdfast_cluster::Workload;
use holdfast_cluster::designs::TRIALS;
use holdfast_cluster::{Ask, Environment, FaultBudget};
use holdfast_contract::vocabulary::ReplicaSet;

use crate::ask::Attempt;
use crate::catalog::Configuration;
use crate::catalog::Setting;
use crate::explore::Trace;

/// The sentences that apply to `configuration`.
pub(super) fn of(configuration: &Configuration) -> impl Iterator<Item = String> + use<> {
    let unchecked = configuration.unchecked().map(|it| it.to_string());
    [small_quorums(configuration), blocked_writes(configuration), unchecked].into_iter().flatten()
}

fn number(settings: &[Setting], name: &str) -> Option<u8> {
    settings.iter().find(|it| it.flag == name)?.value.parse().ok()
}

fn small_quorums(configuration: &Configuration) -> Option<String> {
    let settings = configuration.settings();
    let (n, w, r) = (number(&settings, "n")?, number(&settings, "w")?, number(&settings, "r")?);
    (w + r <= n).then(|| {
        format!("Here w + r ≤ n ({w} + {r} ≤ {n}), so a read quorum can miss a write quorum.")
    })
}

/// The table of designs also tries a lost machine, so a *yes* without that fault has to say so.
pub(super) fn lasting_machines(configuration: &Configuration) -> Option<&'static str> {
    let is_tried = |fault| number(configuration.limits(), fault).is_some_and(|it| it > 0);
    (!is_tried("permanent-crashes") && !is_tried("amnesias")).then_some("That assumes that no machine is lost for good. To try such a loss, add --permanent-crashes 1.")
}

/// A coordinator without a log remembers requests only in memory.
pub(super) fn single_deliveries(configuration: &Configuration) -> Option<&'static str> {
    let is_tried = configuration.limits().iter().any(|it| it.flag == "network");
    (configuration.protocol_name() == "leaderless" && !is_tried).then_some(
        "That assumes that no copy of a request reaches its coordinator after a restart. To try \
         such copies, add --network datagram.",
    )
}

/// What the counterexample `trace` of `scenario` needs that no trial of the table of designs has.
pub(super) fn beyond_the_table(scenario: &Attempt, trace: &Trace) -> Option<String> {
    let Workload { environment, clients } = scenario.cluster.shrunk(&trace.path)?.workload();
    let extra = |count: fn(FaultBudget) -> u8| {
        let most = TRIALS.iter().map(|it| count(it.workload.environment.faults)).max().unwrap_or(0);
        Some(count(environment.faults)).filter(|it| *it > most).unwrap_or(0)
    };
    let faults = FaultBudget {
        crashes: extra(|it| it.crashes),
        permanent_crashes: extra(|it| it.permanent_crashes),
        suspicions: extra(|it| it.suspicions),
        ticks: extra(|it| it.ticks),
        losses: 0,
        repeats: 0,
        ..environment.faults
    };
    let mut needs = Vec::from_iter(
        (faults != FaultBudget::NONE)
            .then(|| crate::describe::faults(&Environment { faults, ..Environment::CALM })),
    );
    let arrows = Vec::from_iter(trace.story.searched().iter().filter_map(|it| it.arrow.as_ref()));
    let has_copies = (0..arrows.len()).any(|at| arrows[..at].contains(&arrows[at]));
    needs.extend(has_copies.then(|| "a message that arrives twice".to_owned()));
    let asked = Vec::from_iter(clients.iter().flat_map(|client| client.asks()));
    let other = asked.iter().find(|it| !matches!(it, Ask::Read(_) | Ask::Write(..)));
    needs.extend(other.map(|it| format!("a request to {}", it.operation())));
    needs.extend((asked.len() > 3).then(|| format!("{} requests", asked.len())));
    (!needs.is_empty())
        .then(|| format!("Beyond the trials of the table, this needs {}.", needs.join(", and ")))
}

/// A cluster that stops keeps its guarantees, which alone would make it look good.
fn blocked_writes(configuration: &Configuration) -> Option<String> {
    let lost = number(configuration.limits(), "permanent-crashes").filter(|it| *it > 0)?;
    let all = Setting::replicas(&configuration.settings())?;
    let down = ReplicaSet::first(all).difference(ReplicaSet::first(all.saturating_sub(lost)));
    let cluster = configuration
        .facing(Workload { environment: Environment { down, ..Environment::CALM }, clients: &[] });
    (!cluster.can_serve()).then(|| {
        format!("After the loss of {lost} of {all} machines, writes or reads may never complete.")
    })
}

/// The smallest larger cluster in which the same flags are not enough for a proof of `property`.
pub(super) fn unproved_size(configuration: &Configuration, property: &str) -> Option<String> {
    let settings = configuration.settings();
    let (flag, size) =
        ["n", "replicas"].into_iter().find_map(|it| Some((it, number(&settings, it)?)))?;
    (size + 1..=2 * size + 1).find_map(|size| {
        let proved = configuration.with(flag, &size.to_string()).ok()?.proved();
        proved.iter().all(|(it, _)| *it != property).then(|| format!("--{flag} {size}"))
    })
}
