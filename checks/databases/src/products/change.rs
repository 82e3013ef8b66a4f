//! Lists the changes of settings that make a database product safer, each with its cost.

use super::{Chosen, Product};

/// Settings that older releases do not have, with the first release that does.
pub(crate) const SINCE: &[(&str, &str)] =
    &[("waitaof", "7.2"), ("group-replication-consistency", "8.0.14"), ("sync-interval", "2.10")];

/// A change of settings that strengthens a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The changed settings with their new values.
    pub settings: Vec<(&'static str, String)>,
    /// The change as the product's own configuration or its operator writes it.
    pub written: String,
    /// The cost, as a clause without a full stop.
    pub cost: String,
}

impl Product {
    /// The single changes that strengthen `chosen`, the cheapest first. Those in force are left
    /// out.
    #[must_use]
    pub fn changes(&self, chosen: &Chosen<'_>) -> Vec<Change> {
        let is_new =
            |change: &Change| change.settings.iter().any(|(name, value)| chosen.get(name) != value);
        let exists = |change: &Change| {
            let is_changed = |name: &str| change.settings.iter().any(|(own, _)| *own == name);
            !SINCE.iter().any(|(name, since)| is_changed(name) && chosen.is_before(since))
        };
        let disks = chosen.habit(
            "disks",
            "lasting",
            "keep the data on disks that last",
            "a volume for each server",
        );
        [disks].into_iter().chain((self.stronger)(chosen)).filter(is_new).filter(exists).collect()
    }
}

impl Chosen<'_> {
    /// A change of the setting `name`, written as in the product's configuration.
    pub(crate) fn change(&self, name: &'static str, value: &str, cost: &str) -> Change {
        let written = self.spelt(&self.setting(name).written(value));
        Change { settings: vec![(name, value.to_owned())], written, cost: cost.to_owned() }
    }

    /// A change of the fact `name`, which `written` tells an operator or a client to bring about.
    pub(crate) fn habit(
        &self,
        name: &'static str,
        value: &str,
        written: &str,
        cost: &str,
    ) -> Change {
        Change { written: written.to_owned(), ..self.change(name, value, cost) }
    }

    /// A copy of the settings with `change` applied.
    #[must_use]
    pub fn with(&self, change: &Change) -> Self {
        self.set(change.settings.iter().map(|(name, value)| (*name, value.as_str())))
    }
}
