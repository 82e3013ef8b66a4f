//! What an answer says about a configuration besides its verdicts.

use holdfast_cluster::Environment;
use holdfast_contract::vocabulary::ReplicaSet;

use crate::catalog::Configuration;
use crate::family::Setting;

/// The sentences that apply to `configuration`.
pub(super) fn of(configuration: &Configuration) -> impl Iterator<Item = String> + use<> {
    [small_quorums(configuration), blocked_writes(configuration)].into_iter().flatten()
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

/// A cluster that stops keeps its guarantees, which alone would make it look good.
fn blocked_writes(configuration: &Configuration) -> Option<String> {
    let lost = number(configuration.limits(), "permanent-crashes").filter(|it| *it > 0)?;
    let all = Setting::replicas(&configuration.settings())?;
    let down = ReplicaSet::first(all).difference(ReplicaSet::first(all.saturating_sub(lost)));
    let cluster = configuration.surrounded(Environment { down, ..Environment::CALM }, &[]);
    (!cluster.any()?.can_serve()).then(|| {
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
