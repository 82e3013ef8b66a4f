//! Reads `harmless.toml`, which lists the mutants that no check detects and that do no harm, each
//! with the reason why it is harmless.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use holdfast_check::mutation::written::about;
use serde::Deserialize;

use crate::protocols::{Scope, protocol};
use holdfast_mutants::Fault;

const FILE: &str = "checks/mutation/harmless.toml";

/// All explanations.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Harmless {
    #[serde(default)]
    harmless: Vec<Explained>,
}

/// Mutants that are harmless for the same reason.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Explained {
    protocol: String,
    /// Why they do no harm.
    why: String,
    /// A derived mutant is listed by its description, such as `on_repeat: left out: self.send();`,
    /// and a handwritten one by its name.
    faults: Vec<String>,
}

impl Harmless {
    /// # Errors
    /// If the file cannot be read, or lists something else.
    pub(crate) fn read(root: &Path) -> Result<Self, String> {
        let file = root.join(FILE);
        let text = fs::read_to_string(&file).map_err(about(&file))?;
        toml::from_str(&text).map_err(|error| format!("{}: {error}", file.display()))
    }

    /// A sentence for each entry of a protocol in `scope` that is not among the `undetected`
    /// mutants. These are given by their protocols and descriptions.
    pub(crate) fn needless(
        &self,
        scope: &Scope,
        undetected: &BTreeSet<(&str, String)>,
    ) -> Vec<String> {
        let in_scope = self.harmless.iter().filter(|it| scope.has(&it.protocol));
        let entries =
            in_scope.flat_map(|it| it.faults.iter().map(|name| (&*it.protocol, name.clone())));
        let needless = entries.filter(|entry| !undetected.contains(entry));
        needless.map(|(protocol, name)| format!("{FILE}: delete {name:?} of {protocol}. That mutant is detected, or no longer exists.")).collect()
    }

    /// Why `fault` does no harm, if that is known.
    pub(crate) fn why(&self, fault: &Fault) -> Option<&str> {
        let name = fault.description();
        let of_protocol =
            self.harmless.iter().filter(|explained| explained.protocol == protocol(&fault.file));
        let mut known = of_protocol.filter(|explained| explained.faults.contains(&name));
        known.next().map(|explained| &*explained.why)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_is_needless_unless_it_explains_an_undetected_fault_of_its_protocol() {
        let text =
            "[[harmless]]\nprotocol = 'locking'\nwhy = ''\nfaults = ['start: a', 'start: b']";
        let harmless: Harmless = toml::from_str(text).expect("it is a list");
        let undetected =
            [("locking", "start: a".to_owned()), ("leaderless", "start: b".to_owned())].into();
        let needless = |name: &str| {
            harmless.needless(&Scope::of(&[name.to_owned()]).expect(name), &undetected)
        };
        assert!(matches!(&needless("locking")[..], [only] if only.contains("start: b")));
        assert!(needless("leaderless").is_empty());
    }
}
