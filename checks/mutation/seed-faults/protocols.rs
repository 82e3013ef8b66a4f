//! Lists the built-in protocols, and selects which of them are compiled with mutants.

use std::path::Path;

/// The folder of each protocol, the feature that compiles it, and its name in the catalogue.
pub(crate) const PROTOCOLS: [(&str, &str, &str); 7] = [
    ("models/single-leader", "single-leader", "single-leader"),
    ("models/leaderless", "leaderless", "leaderless"),
    ("models/multi-leader/convergent", "convergent", "multi-leader"),
    ("models/multi-leader/home-region", "home-region", "multi-leader-home-region"),
    ("models/multi-leader/locking", "locking", "multi-leader-locking"),
    ("models/multi-leader/certification", "certification", "multi-leader-certification"),
    ("models/sharded", "sharded", "sharded"),
];

/// The protocols whose mutants are tried.
#[derive(Clone, Debug)]
pub(crate) struct Scope(Vec<&'static str>);

/// The name for what all protocols use.
pub(crate) const SHARED: &str = "shared";

impl Scope {
    /// The protocols with these names, or all without one.
    ///
    /// # Errors
    /// If a name is unknown.
    pub(crate) fn of(wanted: &[String]) -> Result<Self, String> {
        let names: Vec<_> =
            PROTOCOLS.iter().map(|(_, feature, _)| *feature).chain([SHARED]).collect();
        if let Some(name) = wanted.iter().find(|name| !names.contains(&name.as_str())) {
            return Err(format!("\"{name}\" is not one of {}", names.join(", ")));
        }
        let is_wanted = |name: &&str| wanted.is_empty() || wanted.iter().any(|one| one == name);
        Ok(Self(names.into_iter().filter(is_wanted).collect()))
    }

    /// Whether the mutants of `file` are tried.
    pub(crate) fn includes(&self, file: &Path) -> bool {
        self.has(protocol(file))
    }

    /// Whether the mutants of the protocol with this name are tried.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.0.contains(&name)
    }

    /// The features that compile the protocols.
    pub(crate) fn features(&self) -> Vec<&'static str> {
        // A mutant in shared code can affect every protocol.
        let is_needed = |name: &&str| self.0.contains(name) || self.0.contains(&SHARED);
        PROTOCOLS.iter().map(|(_, feature, _)| *feature).filter(is_needed).collect()
    }
}

/// The name of the protocol that `file` belongs to.
pub(crate) fn protocol(file: &Path) -> &'static str {
    let found = PROTOCOLS.iter().find(|(folder, ..)| file.starts_with(folder));
    found.map_or(SHARED, |(_, feature, _)| feature)
}
