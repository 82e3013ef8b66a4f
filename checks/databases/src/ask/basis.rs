//! The assumptions and evidence behind an answer about a database product, such as its release, its
//! number of servers, and what was observed on real servers.

use std::collections::BTreeMap;

use crate::products::{Chosen, Translation};
use serde_json::{Value, json};

use super::arguments::Asked;
use super::conflicts::replacements;
use super::gaps::Gaps;
use super::said::Given;
use super::scopes::Scope;

/// The deployment that an answer is about, and its evidence.
#[derive(Debug)]
pub struct Basis {
    /// The weakest server, topic or resource, and how many there are.
    scope: (String, usize),
    release: String,
    replicas: Option<String>,
    failover: String,
    /// The recorded results of real servers with these settings.
    seen: Vec<String>,
    modelled: Vec<Given>,
    /// The settings that count, where they differ from the defaults.
    written: Vec<String>,
    /// The sentence that says which settings of the files the command line replaces.
    pub replaced: Option<String>,
    /// The information that the files lack.
    pub gaps: Option<Gaps>,
    /// The lines of files that lose writes, each with its place. `None` without files.
    pub causes: Option<Vec<String>>,
}

impl Basis {
    pub(super) fn of(
        asked: &Asked,
        scope: &Scope,
        chosen: &Chosen<'_>,
        translation: &Translation,
        (gaps, causes): (Option<Gaps>, Option<Vec<String>>),
    ) -> Self {
        let is_as_tried =
            gaps.is_none() && (asked.said.not_understood.is_empty() || asked.is_accepted);
        let seen = chosen.observations().filter(|_| is_as_tried);
        Self {
            scope: (scope.name.clone(), asked.scopes.len()),
            release: chosen.release(),
            replicas: translation
                .pairs()
                .find(|(name, _)| *name == "replicas")
                .map(|(_, count)| count.to_owned()),
            failover: chosen.failover(),
            seen: seen.map(|seen| format!("{seen}.")).collect(),
            modelled: asked.said.settings.clone(),
            replaced: replacements(&asked.scopes),
            gaps,
            causes,
            written: chosen.written(),
        }
    }

    /// Whether the answer about writes depends on open facts. It then describes no deployment,
    /// since that would be a guess.
    pub(super) const fn is_undecided(&self) -> bool {
        self.gaps.is_some() && self.causes.is_none()
    }

    /// Describes the deployment and the evidence in prose.
    pub(super) fn sentences(&self) -> Vec<String> {
        let Self { scope: (_, count), release, failover, .. } = self;
        let weakest =
            self.weakest().map(|it| format!("This is about {it}, the weakest of {count}."));
        let modelled =
            (!self.written.is_empty()).then(|| format!("Modelled: {}.", self.written.join(", ")));
        let replicas = match self.replicas.as_deref() {
            None => failover.clone(),
            Some("1") => "a single server".to_owned(),
            Some(count) => format!("{count} servers; {failover}"),
        };
        let how = match (&self.gaps, &self.causes) {
            (Some(_), _) => "For example",
            (None, Some(_)) => "Stated",
            (None, None) => "Assumed",
        };
        let basis = (!self.is_undecided()).then(|| format!("{how}: {release}; {replicas}."));
        let read = (self.seen.is_empty() && self.gaps.is_none())
            .then(|| "From the manual: these settings were not tried on servers.".to_owned());
        weakest
            .into_iter()
            .chain(modelled)
            .chain(basis)
            .chain(read)
            .chain(self.seen.iter().cloned())
            .collect()
    }

    /// The name of the weakest scope, if there are several.
    #[must_use]
    pub fn weakest(&self) -> Option<&str> {
        let (name, count) = &self.scope;
        (*count > 1 && !name.is_empty()).then_some(name.as_str())
    }

    /// Whether the explored deployment has a single server.
    #[must_use]
    pub fn is_alone(&self) -> bool {
        self.replicas.as_deref() == Some("1")
    }

    /// Describes the deployment and the evidence as JSON.
    #[must_use]
    pub fn json(&self) -> Value {
        json!({
            "scope": self.scope.0,
            "release": self.release,
            "replicas": self.replicas.as_ref().and_then(|count| count.parse::<u8>().ok()),
            "failover": self.failover,
            "evidence": if self.seen.is_empty() { "from the manual" } else { "seen on servers" },
            "seen": self.seen,
            "because_of": self.causes,
            "replaced": self.replaced,
            "skipped": self.gaps.as_ref().map(|it| &it.skipped),
            "missing_facts": self.gaps.as_ref().map(|it| {
                BTreeMap::from_iter(it.missing.iter().map(|fact| (fact.name, &fact.value)))
            }),
            "unconfirmed": self.gaps.as_ref().map(|it| &it.unconfirmed),
            "ask_again": self.gaps.as_ref().map(|it| &it.command),
        })
    }

    /// The modelled settings as JSON.
    #[must_use]
    pub fn modelled(&self) -> Vec<Value> {
        let one = |it: &Given| json!({ "name": it.name, "value": it.value, "scope": it.scope, "place": it.place });
        self.modelled.iter().map(one).collect()
    }
}
