//! Translates the settings of a database product, such as PostgreSQL, to the command-line flags of
//! the Holdfast protocol that models it.

use std::collections::BTreeMap;

use super::is_same;
use super::setting::{COMMON, Setting};
use super::{Product, SWITCH};

/// The settings of a product, chosen or default.
#[derive(Clone, Debug)]
pub struct Chosen<'a> {
    pub(crate) product: &'a Product,
    said: BTreeMap<String, String>,
    /// The product's release, or an empty string if it is unknown.
    pub(crate) release: String,
}

impl<'a> Chosen<'a> {
    /// The default settings of `product`, replaced by those in `said`. Of several values, the last
    /// one counts.
    pub fn new(product: &'a Product, said: impl IntoIterator<Item = (String, String)>) -> Self {
        Self { product, said: said.into_iter().collect(), release: String::new() }
    }

    /// Selects `release`, whose defaults apply to the settings that were not given.
    #[must_use]
    pub fn in_release(mut self, release: &str) -> Self {
        for setting in self.product.settings {
            if let Some(usual) = setting.usual_in(release) {
                self.said.entry(setting.name.to_owned()).or_insert_with(|| usual.to_owned());
            }
        }
        Self { release: release.to_owned(), ..self }
    }

    /// A copy in which the values in `said` override the current ones.
    pub(crate) fn set<'v>(&self, said: impl IntoIterator<Item = (&'v str, &'v str)>) -> Self {
        let mut changed = self.clone();
        changed.said.extend(said.into_iter().map(|(name, value)| (name.into(), value.into())));
        changed
    }

    /// The setting `name`.
    ///
    /// # Panics
    /// If the product has no such setting: a bug in the table, which a test finds.
    #[must_use]
    pub fn setting(&self, name: &str) -> &'a Setting {
        let found = self.product.settings.iter().chain(COMMON).find(|setting| setting.name == name);
        found.unwrap_or_else(|| panic!("{} has no {name}", self.product.name))
    }

    /// The value of the setting `name`.
    ///
    /// # Panics
    /// If the product has no such setting: a bug in the table, which a test finds.
    #[must_use]
    pub fn get(&self, name: &str) -> &str {
        self.said.get(name).map_or(self.setting(name).usual, String::as_str)
    }

    /// Whether the user has given the setting `name`.
    pub(crate) fn is_said(&self, name: &str) -> bool {
        self.said.contains_key(name)
    }

    /// Whether the product has a setting `name`.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.product.settings.iter().any(|setting| setting.name == name)
    }

    /// Whether a setting that is on or off is on.
    #[must_use]
    pub fn is_on(&self, name: &str) -> bool {
        ["on", "true", "yes", "1"].iter().any(|word| is_same(word, self.get(name)))
    }

    /// The value of a numeric setting.
    ///
    /// # Errors
    /// If the value is no number from 0 to 255.
    pub fn count(&self, name: &str) -> Result<u8, String> {
        let value = self.get(name);
        value.parse().map_err(|_| format!("--{name} {value}: that is no number from 0 to 255"))
    }

    /// The settings in the product's configuration that differ from the defaults, one a line.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let settings = self.product.settings.iter().filter(|setting| !setting.line.is_empty());
        let changed = settings.filter(|setting| self.get(setting.name) != setting.usual);
        changed.map(|setting| setting.written(self.get(setting.name))).collect()
    }

    /// The settings that differ from the defaults, as the product's own configuration writes them.
    #[must_use]
    pub fn written(&self) -> Vec<String> {
        let settings = self.product.settings.iter();
        let changed = settings.filter(|setting| self.get(setting.name) != setting.usual);
        changed.map(|setting| setting.written(self.get(setting.name))).collect()
    }
}

/// The configuration of a protocol that behaves like a product with these settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Translation {
    /// The name of the protocol.
    pub protocol: &'static str,
    /// Each setting of the product with the settings of the protocol that follow from it.
    pub lines: Vec<(String, Vec<(&'static str, String)>)>,
    /// Differences between the product and the protocol with these settings.
    pub notes: Vec<&'static str>,
}

impl Translation {
    /// The translation to `protocol` with its default settings.
    pub(crate) const fn to(protocol: &'static str) -> Self {
        Self { protocol, lines: Vec::new(), notes: Vec::new() }
    }

    /// Records that `means` follows from the setting `name`.
    pub(crate) fn with(
        mut self,
        chosen: &Chosen<'_>,
        name: &str,
        means: &[(&'static str, &str)],
    ) -> Self {
        let written = chosen.setting(name).written(chosen.get(name));
        let means = means.iter().map(|(name, value)| (*name, (*value).to_owned()));
        self.lines.push((written, means.collect()));
        self
    }

    /// Adds `note` if `applies` is true.
    pub(crate) fn noting(mut self, applies: bool, note: &'static str) -> Self {
        self.notes.extend(applies.then_some(note));
        self
    }

    /// The settings of the protocol, as names and values.
    pub fn pairs(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let pairs = self.lines.iter().flat_map(|(_, means)| means);
        pairs.map(|(name, value)| (*name, value.as_str()))
    }

    /// The number of servers. Other protocols are modelled with as many as stand for three.
    pub(crate) fn servers(&self) -> u8 {
        let count =
            self.pairs().find(|(name, _)| *name == "replicas" && self.protocol == "single-leader");
        count.and_then(|(_, count)| count.parse().ok()).unwrap_or(3)
    }

    /// The settings of the protocol as words of a command line.
    #[must_use]
    pub fn words(&self) -> Vec<String> {
        // A switch has no value.
        let words = |(name, value): (_, &str)| {
            [Some(format!("--{name}")), (value != "true").then(|| value.to_owned())]
        };
        self.pairs().flat_map(words).flatten().collect()
    }
}

/// Whether a setting is on or off.
#[must_use]
pub fn is_switch(setting: &Setting) -> bool {
    setting.choices.len() == 2
        && setting.choices.iter().all(|choice| {
            SWITCH.iter().chain(&["off", "on", "no", "yes"]).any(|word| is_same(word, choice))
        })
}
