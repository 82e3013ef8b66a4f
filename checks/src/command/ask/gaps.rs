//! What files leave open. They can show danger, never safety: a *yes* needs every fact stated, and a *no* has to hold whatever
//! the open facts are.

use holdfast_products::{Chosen, Product};

use super::product::{Asked, Scope};
use super::said::{COMMAND_LINE, Given};
use crate::catalog::program;

/// Returns those of some properties that settings violate.
pub(super) type Violated<'a> = &'a dyn Fn(&Chosen<'_>, &[&'static str]) -> Vec<&'static str>;

/// Flags of the protocol that decide only what reads return.
const OF_READS: [&str; 5] = ["read", "snapshot", "visibility", "r", "write-back"];

/// What is open about one server, topic or resource.
#[derive(Clone, Debug)]
pub(super) struct Gaps {
    /// The facts that are not stated, each as its flag and its likely value.
    pub(super) missing: Vec<(&'static str, String)>,
    /// What the answer depends on, as clauses.
    pub(super) depends_on: Vec<String>,
    /// The properties that are violated whatever is open.
    pub(super) certain: Vec<&'static str>,
    /// The deployment to tell of: the smallest one that loses writes if that is certain, else the likely one.
    pub(super) shown: Chosen<'static>,
    /// The command line that states all facts.
    pub(super) command: String,
}

impl Gaps {
    /// The gaps of `scope`, if there are any. The first of `properties` is about keeping writes.
    pub(super) fn of(
        (product, asked, scope): (&Product, &Asked, &Scope),
        properties: &[&'static str],
        violated: Violated<'_>,
    ) -> Option<Self> {
        let (said, likely) = (&asked.said, &scope.chosen);
        let release = likely.likely_release().map(|it| ("release", it.to_owned()));
        let facts = likely.facts().into_iter().map(|it| (it.name, likely.get(it.name).to_owned()));
        let mut missing: Vec<_> = release.into_iter().chain(facts).collect();
        // No design keeps writes without disks that last, so stating that settles nothing.
        missing.retain(|(name, value)| !said.stated.contains(*name) || value == "ephemeral");
        let has_unread = !said.unread.is_empty() && !said.stated.contains("overrides");
        let has_unknown = !said.not_understood.is_empty() && !asked.is_accepted;
        let hides_settings = said.has_manifest || has_unread || has_unknown;
        if !said.has_files || missing.is_empty() && !hides_settings {
            return None;
        }
        // Also those of a cluster, if a single server is only likely.
        let facts = likely
            .possible(&|name| !scope.gives(name))
            .pop()
            .map(|it| it.facts())
            .unwrap_or_default();
        let is_open = |name: &str| {
            (hides_settings || facts.iter().any(|it| it.name == name)) && !scope.gives(name)
        };
        let possible = likely.possible(&is_open);
        let mut certain = if possible.is_empty() { Vec::new() } else { properties.to_vec() };
        for chosen in &possible {
            if !certain.is_empty() {
                certain = violated(&chosen.strongest(&is_open), &certain);
            }
        }
        let shown = possible.first().filter(|_| certain.first() == properties.first());
        Some(Self {
            depends_on: depends_on(asked, &missing, has_unknown),
            command: command(product, asked, scope, &missing),
            shown: shown.unwrap_or(likely).clone(),
            missing,
            certain,
        })
    }
}

fn depends_on(asked: &Asked, missing: &[(&str, String)], has_unknown: bool) -> Vec<String> {
    let clause = |(name, _): &(&str, String)| match *name {
        "release" => "the release".to_owned(),
        "replication" => "whether replication is on".to_owned(),
        "disks" => "whether disks last".to_owned(),
        "overrides" if asked.said.unread.is_empty() => "what overrides the files".to_owned(),
        "overrides" => {
            format!("what overrides the files (not read: {})", asked.said.unread.join(", "))
        }
        "members" | "standbys" | "replicas" | "number-of-replicas" | "replication-factor"
        | "arbiter" => "the members".to_owned(),
        _ => "what clients and operators do".to_owned(),
    };
    let others = [
        (asked.said.has_manifest, "the rest of the manifest, which is read for danger only"),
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

/// The question again, with all facts. Settings stand in for pasted lines, which may hold passwords, and for manifests.
fn command(product: &Product, asked: &Asked, scope: &Scope, missing: &[(&str, String)]) -> String {
    let mut words = vec!["ask".to_owned(), product.name.to_owned()];
    words.extend(asked.said.unknown_names.iter().cloned());
    let mut flags: Vec<(&str, &str)> =
        asked.said.files.iter().map(|it| ("config", &**it)).collect();
    flags.extend(asked.release.as_deref().map(|release| ("release", release)));
    let is_repeated = |it: &&Given| it.place == COMMAND_LINE || asked.said.has_manifest;
    let given =
        scope.given.iter().filter(is_repeated).map(|it| (&*it.name, scope.chosen.get(&it.name)));
    // What was skipped in a manifest may set these, so the user has to see their defaults.
    let changes = product.changes(&scope.chosen).into_iter().filter(|_| asked.said.has_manifest);
    let weak = changes.flat_map(|it| it.settings).map(|(name, _)| (name, scope.chosen.get(name)));
    let weak = weak.filter(|(name, _)| product.setting(name).is_some());
    for flag in given.chain(weak).chain(missing.iter().map(|(name, value)| (*name, &**value))) {
        if !flags.contains(&flag) {
            flags.push(flag);
        }
    }
    words.extend(
        flags.into_iter().flat_map(|(name, value)| [format!("--{name}"), value.to_owned()]),
    );
    words.extend(asked.repeated.iter().cloned());
    let words: Vec<_> = words.iter().map(|word| quoted(word)).collect();
    format!("{} {}", program(), words.join(" "))
}

/// A word as a shell reads it back.
pub(super) fn quoted(word: &str) -> String {
    if !word.is_empty() && word.chars().all(|it| it.is_ascii_alphanumeric() || "-_./".contains(it))
    {
        word.to_owned()
    } else if word.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", word.replace('\'', "'\\''"))
    } else {
        format!("\"{word}\"")
    }
}

/// The lines of files that lose writes in `shown`, each with its place: those that do it when all else is safe, or else all
/// that weaken writes.
pub(super) fn causes(
    (product, scope): (&Product, &Scope),
    shown: &Chosen<'_>,
    kept: &'static str,
    violated: Violated<'_>,
) -> Vec<String> {
    let of_writes = |chosen: &Chosen<'_>| {
        let translation = chosen.translation().ok()?;
        let pairs = translation.pairs().filter(|(name, _)| !OF_READS.contains(name));
        Some(pairs.map(|(name, value)| (name, value.to_owned())).collect::<Vec<_>>())
    };
    let (mut weak, mut enough) = (Vec::new(), Vec::new());
    for change in product.changes(shown) {
        let Some(line) = scope.given.iter().rfind(|it| it.name == change.settings[0].0) else {
            continue;
        };
        let told = format!("{} ({})", shown.setting(&line.name).written(&line.value), line.place);
        let rest = shown.strongest(&|name| name != line.name);
        let weakens = [shown, &rest].iter().any(|it| of_writes(it) != of_writes(&it.with(&change)));
        if line.place != COMMAND_LINE && weakens && !weak.contains(&told) {
            enough.extend(violated(&rest, &[kept]).first().map(|_| told.clone()));
            weak.push(told);
        }
    }
    if enough.is_empty() { weak } else { enough }
}
