//! Lists the other values that a setting could have. `check ask` tries them to find the settings
//! that decide an answer.

use super::{Chosen, Setting};

impl Chosen<'_> {
    /// The other values of `setting`. For a number or a text, these are its defaults, its safest
    /// value, and small and adjacent numbers.
    #[must_use]
    pub fn alternatives(&self, setting: &Setting) -> Vec<String> {
        let own = self.get(setting.name);
        let safest = self.product.safest.iter().filter(|(name, _)| *name == setting.name);
        let special = setting.older.iter().chain(safest).map(|(_, value)| value);
        let listed = [&setting.usual].into_iter().chain(setting.choices).chain(special);
        let mut all: Vec<_> = listed.map(|value| (*value).to_owned()).collect();
        if setting.choices.is_empty() {
            let adjacent = own.parse().map(|it: u8| [it.saturating_sub(1), it.saturating_add(1)]);
            let (count, one) = self.product.count();
            let least = match setting.name {
                "min-insync-replicas" => 1,
                name if name == count => one,
                _ => 0,
            };
            let numbers = (0..=2).chain(adjacent.into_iter().flatten());
            all.extend(numbers.filter(|it| *it >= least).map(|it| it.to_string()));
        }
        let mut seen = std::collections::BTreeSet::from([own.to_owned()]);
        all.retain(|value| (setting.read)(setting, value).is_ok() && seen.insert(value.clone()));
        all
    }

    /// A copy in which `setting` has `value`.
    #[must_use]
    pub fn with_value(&self, setting: &Setting, value: &str) -> Self {
        self.set([(setting.name, value)])
    }

    /// The setting with its value, in the words of the release.
    #[must_use]
    pub fn line(&self, setting: &Setting) -> String {
        match (setting.name, self.get(setting.name)) {
            // A server's default does not show what an existing topic or queue has.
            (name @ ("replication-factor" | "queue-type"), value) => {
                format!("{}: {value}", name.replace('-', " "))
            }
            (_, value) => self.spelt(&setting.written(value)),
        }
    }
}
