//! Faults that survive and do no harm, each with the reason: `harmless.toml`.

use std::fs;
use std::path::Path;

use holdfast_check::faults::about;
use serde::Deserialize;

use crate::protocols::protocol;
use holdfast_mutants::Fault;

const FILE: &str = "checks/seeded-faults/harmless.toml";

/// All explanations.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Harmless {
    #[serde(default)]
    harmless: Vec<Explained>,
}

/// Faults with one reason.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Explained {
    /// The protocol.
    protocol: String,
    /// Why they do no harm.
    why: String,
    /// Each as its function and what is wrong there: `on_repeat: left out: self.send();`. Those written by hand, by name.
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

    /// Why `fault` does no harm, if that is known.
    pub(crate) fn why(&self, fault: &Fault) -> Option<&str> {
        let name = fault.description();
        let of_protocol =
            self.harmless.iter().filter(|explained| explained.protocol == protocol(&fault.file));
        let mut known = of_protocol.filter(|explained| explained.faults.contains(&name));
        known.next().map(|explained| &*explained.why)
    }
}
