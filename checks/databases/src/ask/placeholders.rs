//! Builds the command that `check ask` suggests when it lacks the facts for an answer. The command
//! repeats the user's input, and has a placeholder for each fact that the input does not state.

use crate::products::file::Claim;
use crate::products::{Chosen, Product};

use super::arguments::{ACCEPT, Asked};
use super::conflicts::Evidence;
use super::scopes::Scope;

/// A fact that the user has not stated.
#[derive(Clone, Debug)]
pub struct Missing {
    /// Its flag.
    pub name: &'static str,
    /// The value that the input shows, or else a placeholder.
    pub(super) value: String,
    /// What it means and where to look it up, if it is a placeholder.
    pub help: Option<[String; 2]>,
}

impl Missing {
    /// A further file, with the settings of Patroni's primary.
    pub(super) fn output_of_the_primary(product: &Product) -> Self {
        let help = [
            "A file with the primary's output. If that names no standby either, commits wait for none.".to_owned(),
            format!("Look up: {}", product.query("synchronous-standby-names")),
        ];
        Self { name: "config", value: "<the output of the primary>".to_owned(), help: Some(help) }
    }

    /// The fact `name`. It has a value only if all `evidence` about it shows the same one.
    pub(super) fn new(
        (product, chosen): (&Product, &Chosen<'_>),
        name: &'static str,
        evidence: &[Evidence],
    ) -> Self {
        let claims = || evidence.iter().filter(|it| it.fact == name).map(|it| &it.claim);
        let shown = claims().find_map(|claim| match claim {
            Claim::Is(value) if !claims().any(|other| other.excludes(value)) => Some(value.clone()),
            _ => None,
        });
        if let Some(value) = shown {
            return Self { name, value, help: None };
        }
        let (about, choices) = match chosen.covered_releases().filter(|_| name == "release") {
            Some((from, to)) => (format!("The release, from {from} to {to}"), String::new()),
            None => (chosen.setting(name).about.to_owned(), chosen.setting(name).choices.join("|")),
        };
        let then = if name == "overrides" {
            " Pass each server's output with --config, or each override as an argument name=value, and then give this flag the value none."
        } else {
            ""
        };
        let help = [format!("{about}.{then}"), format!("Look up: {}", product.query(name))];
        let value = format!("<{}>", if choices.is_empty() { name } else { &choices });
        Self { name, value, help: Some(help) }
    }
}

/// The question again, with the `missing` facts. Pasted lines may hold passwords, so their settings
/// are repeated as flags.
pub(super) fn command(
    (product, asked, scope): (&Product, &Asked, &Scope),
    missing: &[Missing],
    needs_acceptance: bool,
) -> String {
    let said = &asked.said;
    let mut words = vec!["ask".to_owned(), product.name.to_owned()];
    words.extend(said.unknown_names.iter().cloned());
    let mut flags: Vec<(&str, &str)> = said.files.iter().map(|it| ("config", &**it)).collect();
    flags
        .extend(said.has_pasted_manifest.then_some(("config", "<the pasted manifest, as a file>")));
    flags.extend(asked.release.as_deref().map(|release| ("release", release)));
    // A pasted setting that may not be in force gets a placeholder, because a flag would confirm
    // it.
    let is_missing = |name: &str| missing.iter().any(|it| it.name == name);
    let typed = scope.given.iter().filter(|it| it.is_typed() && !is_missing(&it.name));
    let typed = typed.map(|it| (&*it.name, scope.chosen.get(&it.name)));
    for flag in typed.chain(missing.iter().map(|it| (it.name, &*it.value))) {
        if !flags.contains(&flag) {
            flags.push(flag);
        }
    }
    words.extend(
        flags.into_iter().flat_map(|(name, value)| [format!("--{name}"), value.to_owned()]),
    );
    words.extend(needs_acceptance.then(|| format!("--{ACCEPT}=<names>")));
    words.extend(asked.repeated.iter().cloned());
    let words: Vec<_> = words.iter().map(|word| quoted(word)).collect();
    format!("{} {}", asked.program, words.join(" "))
}

/// A word as a shell reads it back.
#[must_use]
pub fn quoted(word: &str) -> String {
    if !word.is_empty() && word.chars().all(|it| it.is_ascii_alphanumeric() || "-_./".contains(it))
    {
        word.to_owned()
    } else if word.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", word.replace('\'', "'\\''"))
    } else {
        format!("\"{word}\"")
    }
}
