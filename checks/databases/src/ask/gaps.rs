//! Finds the facts that the input does not state, such as the number of servers. A configuration
//! file can show that writes are lost, but never that they are safe. So the answer is *yes* (the
//! guarantee holds) only if every fact is stated. It is *no* only if the violation occurs whatever
//! the missing facts are.

use crate::products::{Chosen, Product, Setting};

use super::arguments::Asked;
use super::conflicts::{Evidence, evidence};
use super::model::{Model, Outcome, relevant_flags};
use super::placeholders::{Missing, command};
use super::scopes::Scope;

/// The information that the input lacks about one server, topic or resource.
#[derive(Clone, Debug)]
pub struct Gaps {
    /// The facts that are not stated.
    pub missing: Vec<Missing>,
    /// The sentence about the settings that a *yes* needs, but that may not be in force.
    pub unconfirmed: Option<String>,
    /// Whether the input allows the usual value of each missing fact, so that the explored
    /// deployment may be the user's.
    pub may_be_usual: bool,
    /// The included files and parts of manifests that were not read.
    pub skipped: Vec<String>,
    /// Whether something that was skipped or not understood prevents a *yes*.
    pub needs_acceptance: bool,
    /// What the answer depends on, as clauses.
    pub depends_on: Vec<String>,
    /// The properties that are violated whatever the missing facts are.
    pub certain: Vec<&'static str>,
    /// The deployment to explore. If a loss of writes is certain, it is the smallest one that shows
    /// the loss.
    pub(super) shown: Chosen<'static>,
    /// The command line that states all facts.
    pub command: String,
}

impl Gaps {
    /// The gaps of `scope`, if there are any. The first of `properties` is about keeping writes.
    pub(super) fn of(
        (product, asked, scope): (&Product, &Asked, &Scope),
        properties: &[&'static str],
        model: &Model<'_>,
    ) -> Option<Self> {
        let (said, chosen) = (&asked.said, &scope.chosen);
        let unconfirmed = unconfirmed((product, scope), properties, model);
        let missing = missing(product, asked, scope, &unconfirmed);
        let has_unread = !said.unread.is_empty() && !said.stated.contains("overrides");
        let has_unknown = !said.not_understood.is_empty() && !asked.is_accepted;
        let needs_acceptance = has_unknown || !said.skipped.is_empty();
        if !said.has_files || missing.is_empty() && !has_unread && !needs_acceptance {
            return None;
        }
        let may_matter = said.not_understood.iter().any(|it| !said.unrelated.contains(it));
        let hides_settings = has_unread || !said.skipped.is_empty() || has_unknown && may_matter;
        let is_missing = |name: &str| missing.iter().any(|it| it.name == name);
        let is_open = |name: &str| (hides_settings || is_missing(name)) && !scope.gives(name);
        // A report that is not understood, such as a replica's, shows nothing about the primary.
        let shows_nothing =
            said.has_only_reports && has_unknown && !scope.given.iter().any(|it| it.is_reported);
        let possible = if shows_nothing { Vec::new() } else { chosen.possible(&is_open) };
        let mut certain = if possible.is_empty() { Vec::new() } else { properties.to_vec() };
        for chosen in &possible {
            if !certain.is_empty() {
                certain = model.violated(&chosen.strongest(&is_open), &certain);
            }
        }
        // After a line such as `replicaof`, advice for a single server would still lose writes.
        let evidence = evidence(product, asked, scope);
        let replicates =
            evidence.iter().any(|it| it.fact == "replication" && it.claim.excludes("off"));
        let shown = if replicates { possible.last() } else { possible.first() };
        let shown = shown.filter(|_| certain.first() == properties.first());
        let is_unusual =
            |it: &Evidence| it.fact != "release" && it.claim.excludes(chosen.get(&it.fact));
        Some(Self {
            unconfirmed: why_unconfirmed(scope, &unconfirmed),
            may_be_usual: !shows_nothing
                && !evidence.iter().filter(|it| is_missing(&it.fact)).any(is_unusual),
            depends_on: depends_on(asked, &missing, &unconfirmed, has_unknown),
            command: command((product, asked, scope), &missing, needs_acceptance),
            shown: shown.unwrap_or(chosen).clone(),
            skipped: said.skipped.clone(),
            needs_acceptance,
            missing,
            certain,
        })
    }
}

/// The settings that may not be in force, if the answer is weaker without them.
fn unconfirmed(
    (product, scope): (&Product, &Scope),
    properties: &[&'static str],
    model: &Model<'_>,
) -> Vec<&'static Setting> {
    let differs = |it: &&Setting| scope.chosen.get(it.name) != scope.confirmed.get(it.name);
    let all: Vec<_> = product.settings.iter().filter(differs).collect();
    let matter = || {
        let [with, without] = [&scope.chosen, &scope.confirmed]
            .map(|it| model.outcomes(it, properties, model.time_for_a_gap));
        let is_weaker = |(with, without)| with != Outcome::Violated && without != Outcome::Holds;
        with[0] != Outcome::Violated
            && (with.into_iter().zip(without).any(is_weaker)
                || scope.chosen.conditions() != scope.confirmed.conditions())
    };
    if all.is_empty() || matter() { all } else { Vec::new() }
}

fn why_unconfirmed(scope: &Scope, settings: &[&Setting]) -> Option<String> {
    let reason = scope.source(settings.first()?.name)?.unconfirmed.as_ref()?;
    let line = |it: &&Setting| {
        Some(format!("{} ({})", scope.chosen.line(it), scope.source(it.name)?.place))
    };
    let lines: Vec<_> = settings.iter().filter_map(line).collect();
    Some(format!("a yes needs {} to be in force, but {reason}", lines.join(" and ")))
}

/// The facts that neither a flag nor a server's report states, and the `unconfirmed` settings.
fn missing(
    product: &Product,
    asked: &Asked,
    scope: &Scope,
    unconfirmed: &[&'static Setting],
) -> Vec<Missing> {
    let (chosen, mut evidence) = (&scope.chosen, evidence(product, asked, scope));
    evidence.extend(asked.said.releases.iter().map(|(.., release)| Evidence::of_release(release)));
    // A retired setting shows only that the release is an old one.
    if asked.said.implied.iter().any(|(it, _)| it.fact == "release") {
        evidence.retain(|it| it.fact != "release");
    }
    let mut names = Vec::from_iter(chosen.covered_releases().map(|_| "release"));
    names.extend(chosen.facts().iter().map(|it| it.name));
    names.retain(|name| match *name {
        "release" => !asked.said.stated.contains(*name),
        // Only a stream's own description has this setting.
        "storage" => !scope.gives(name),
        _ => !scope.given.iter().any(|it| it.name == *name && (it.is_typed() || it.is_reported)),
    });
    // A report may show that a setting differs from its default, without showing its value.
    let differs = |name: &&str| {
        evidence.iter().any(|it| it.fact == *name && it.claim.excludes(chosen.get(name)))
            || unconfirmed.iter().any(|it| it.name == *name)
    };
    let settings = product.settings.iter().filter(|it| !it.line.is_empty()).map(|it| it.name);
    let unknown: Vec<_> = settings.filter(differs).filter(|it| !names.contains(it)).collect();
    let names = names.into_iter().chain(unknown);
    let describe = |name| {
        if scope.needs_the_primary(name) {
            Missing::output_of_the_primary(product)
        } else {
            Missing::new((product, chosen), name, &evidence)
        }
    };
    names.map(describe).collect()
}

fn depends_on(
    asked: &Asked,
    missing: &[Missing],
    unconfirmed: &[&Setting],
    has_unknown: bool,
) -> Vec<String> {
    let clause = |missing: &Missing| match missing.name {
        name if unconfirmed.iter().any(|it| it.name == name) => {
            "which settings are in force".to_owned()
        }
        "storage" => "whether the stream's storage is file or memory".to_owned(),
        "release" => "the release".to_owned(),
        "replication" => "whether replication is on".to_owned(),
        "disks" => "whether disks last".to_owned(),
        "overrides" if asked.said.unread.is_empty() => "what overrides the files".to_owned(),
        "overrides" => {
            format!("what overrides the files (not read: {})", asked.said.unread.join(", "))
        }
        "members" | "standbys" | "replicas" | "number-of-replicas" | "replication-factor"
        | "arbiter" => "the members".to_owned(),
        "synchronous-standby-names" | "config" => "which standbys are named".to_owned(),
        _ => "what clients and operators do".to_owned(),
    };
    let others = [
        (!asked.said.skipped.is_empty(), "what was skipped"),
        (has_unknown, "what is not understood"),
    ];
    let others = others.into_iter().filter(|(is, _)| *is).map(|(_, it)| it.to_owned());
    let mut all = Vec::new();
    for clause in missing.iter().map(clause).chain(others) {
        if !all.contains(&clause) {
            all.push(clause);
        }
    }
    all
}

/// The configuration lines that cause lost writes in `shown`, with their locations. If no line
/// causes a loss by itself, returns all lines that weaken durability.
pub(super) fn causes(
    (product, scope): (&Product, &Scope),
    shown: &Chosen<'_>,
    kept: &'static str,
    model: &Model<'_>,
) -> Vec<String> {
    let of_writes = |chosen: &Chosen<'_>| relevant_flags(chosen, kept);
    let (mut weak, mut enough) = (Vec::new(), Vec::new());
    for change in product.changes(shown) {
        let Some(line) = scope.given.iter().rfind(|it| it.name == change.settings[0].0) else {
            continue;
        };
        let told = format!("{} ({})", shown.setting(&line.name).written(&line.value), line.place);
        let rest = shown.strongest(&|name| name != line.name);
        let weakens = [shown, &rest].iter().any(|it| of_writes(it) != of_writes(&it.with(&change)));
        if !line.is_typed() && weakens && !weak.contains(&told) {
            enough.extend(model.violated(&rest, &[kept]).first().map(|_| told.clone()));
            weak.push(told);
        }
    }
    if enough.is_empty() { weak } else { enough }
}
