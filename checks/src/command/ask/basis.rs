//! What an answer about a product rests on.

use std::collections::BTreeMap;

use holdfast_products::{Chosen, Translation};
use serde_json::{Value, json};

use super::product::Asked;
use super::said::Given;
use crate::error::Failure;

/// The deployment that an answer is about, and its evidence.
#[derive(Debug)]
pub(super) struct Basis {
    /// The weakest server, topic or resource, and how many there are.
    scope: (String, usize),
    release: String,
    replicas: Option<String>,
    failover: String,
    /// What servers did with these settings.
    seen: Vec<String>,
    modelled: Vec<Given>,
    /// The settings that count, where they differ from the defaults.
    written: Vec<String>,
}

impl Basis {
    pub(super) fn of(
        asked: &Asked,
        scope: &str,
        chosen: &Chosen<'_>,
        translation: &Translation,
    ) -> Self {
        Self {
            scope: (scope.to_owned(), asked.scopes.len()),
            release: chosen.release(),
            replicas: translation
                .pairs()
                .find(|(name, _)| *name == "replicas")
                .map(|(_, count)| count.to_owned()),
            failover: chosen.failover(),
            seen: chosen.observations().map(|seen| format!("{seen}.")).collect(),
            modelled: asked.modelled.clone(),
            written: chosen.written(),
        }
    }

    /// The basis for people.
    pub(super) fn sentences(&self) -> Vec<String> {
        let Self { scope: (scope, count), release, failover, .. } = self;
        let weakest =
            (*count > 1).then(|| format!("This is about {scope}, the weakest of {count}."));
        let modelled =
            (!self.written.is_empty()).then(|| format!("Modelled: {}.", self.written.join(", ")));
        let replicas = match self.replicas.as_deref() {
            None => failover.clone(),
            Some("1") => "a single server".to_owned(),
            Some(count) => format!("{count} servers; {failover}"),
        };
        let basis = format!("Assumed: {release}; {replicas}.");
        let read = self
            .seen
            .is_empty()
            .then(|| "From the manual: these settings were not tried on servers.".to_owned());
        weakest
            .into_iter()
            .chain(modelled)
            .chain([basis])
            .chain(read)
            .chain(self.seen.iter().cloned())
            .collect()
    }

    /// The basis for programs.
    pub(super) fn json(&self) -> Value {
        json!({
            "scope": self.scope.0,
            "release": self.release,
            "replicas": self.replicas.as_ref().and_then(|count| count.parse::<u8>().ok()),
            "failover": self.failover,
            "evidence": if self.seen.is_empty() { "from the manual" } else { "seen on servers" },
            "seen": self.seen,
        })
    }

    /// The modelled settings for programs.
    pub(super) fn modelled(&self) -> Vec<Value> {
        let one = |it: &Given| json!({ "name": it.name, "value": it.value, "scope": it.scope, "place": it.place });
        self.modelled.iter().map(one).collect()
    }
}

/// The scope with the lowest `strength`: for each promise, whether it is unbroken and whether it holds.
pub(super) fn weakest<'a>(
    scopes: &'a [(String, Chosen<'static>)],
    strength: impl Fn(&Chosen<'_>) -> Result<Vec<(bool, bool)>, Failure>,
) -> Result<(&'a str, &'a Chosen<'static>), Failure> {
    let mut distinct = BTreeMap::new();
    for scope in scopes {
        distinct.entry(scope.1.summary()).or_insert(scope);
    }
    let mut ranked = Vec::new();
    for scope in distinct.values() {
        ranked.push((if distinct.len() > 1 { strength(&scope.1)? } else { Vec::new() }, *scope));
    }
    let (name, chosen) = ranked
        .into_iter()
        .min_by(|one, other| one.0.cmp(&other.0))
        .map_or(&scopes[0], |(_, scope)| scope);
    Ok((name, chosen))
}
