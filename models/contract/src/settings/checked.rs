//! The checked designs of a protocol: the combinations of settings for which `check` demands the
//! guarantees. Nodes also run other combinations, and `check ask` searches them, but nothing is
//! guaranteed for those.

use std::fmt;

use super::Table;

/// A setting that may vary, with its values. In a value, `N` stands for any number.
pub type Knob = (&'static str, &'static [&'static str]);

/// The values of a [`Knob`] that may have any value, such as a size.
pub const ANY: &[&str] = &[];

/// All checked designs of one protocol.
#[derive(Clone, Copy, Debug)]
pub struct Checked {
    /// The knobs of every design, unless it has a knob of the same name.
    pub knobs: &'static [Knob],
    /// The designs. The first one has the defaults of nodes.
    pub designs: &'static [CheckedDesign],
    /// The settings with which `check ask` imitates database products. They are checked only with
    /// fixed members, and with disks that keep their synced data.
    pub presets: &'static [CheckedDesign],
}

/// A few fixed settings, and knobs that vary independently of each other.
#[derive(Clone, Copy, Debug)]
pub struct CheckedDesign {
    /// Its name in messages and in the manual.
    pub name: &'static str,
    /// The policies with which a cluster file chooses it.
    pub settings: &'static [(&'static str, &'static str)],
    /// The settings that may vary. Sizes always may. All others have their default in models.
    pub knobs: &'static [Knob],
}

/// How a configuration differs from the checked designs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unchecked {
    /// The name of the design from which it differs in the fewest settings.
    pub nearest: &'static str,
    /// Those settings, each with a value that the design allows.
    pub changes: Vec<(&'static str, String)>,
    /// The name of a preset that has this configuration.
    pub preset: Option<&'static str>,
}

impl Checked {
    /// Returns `None` if the configuration `of` is a checked design.
    #[must_use]
    pub fn unchecked<C>(&self, table: &Table<C>, of: &C) -> Option<Unchecked>
    where
        C: Clone + PartialEq + 'static,
    {
        let usual = table.usual_for(of);
        let values = table.settings.iter().map(|it| (it.name, it.text(of), it.text(&usual)));
        let values = Vec::from_iter(values);
        let changes = |design: &CheckedDesign| {
            let wrong = values
                .iter()
                .filter(|(name, value, usual)| !self.allows(design, (name, value), usual));
            Vec::from_iter(
                wrong.map(|(name, _, usual)| (*name, self.value_in(design, name, usual))),
            )
        };
        let all = self.designs.iter().map(|it| (it.name, changes(it)));
        let (nearest, missing) = all.min_by_key(|(_, changes)| changes.len())?;
        (!missing.is_empty()).then(|| {
            let preset = self.presets.iter().find(|it| changes(it).is_empty());
            Unchecked { nearest, changes: missing, preset: preset.map(|it| it.name) }
        })
    }

    /// Whether `design` allows this value of a setting whose default in models is `usual`.
    #[must_use]
    pub fn allows(&self, design: &CheckedDesign, (name, value): (&str, &str), usual: &str) -> bool {
        match self.knob(design, name) {
            Some(values) => values.is_empty() || values.iter().any(|it| matches(it, value)),
            None => value == design.setting(name).unwrap_or(usual),
        }
    }

    /// The values of the setting `name`, if it may vary in `design`.
    #[must_use]
    pub fn knob(&self, design: &CheckedDesign, name: &str) -> Option<&'static [&'static str]> {
        design.knobs.iter().chain(self.knobs).find(|it| it.0 == name).map(|it| it.1)
    }

    fn value_in(&self, design: &CheckedDesign, name: &str, usual: &str) -> String {
        let first = || self.knob(design, name)?.first().copied();
        design.setting(name).or_else(first).unwrap_or(usual).to_owned()
    }
}

impl CheckedDesign {
    fn setting(&self, name: &str) -> Option<&'static str> {
        self.settings.iter().find(|it| it.0 == name).map(|it| it.1)
    }
}

/// Whether `value` is `pattern` with a number for each `N`.
fn matches(pattern: &str, value: &str) -> bool {
    let Some((before, after)) = pattern.split_once('N') else { return pattern == value };
    value.strip_prefix(before).is_some_and(|number| {
        let rest = number.trim_start_matches(|it: char| it.is_ascii_digit());
        rest.len() < number.len() && matches(after, rest)
    })
}

impl fmt::Display for Unchecked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let changes = self.changes.iter().map(|(name, value)| format!("{name} = \"{value}\""));
        let changes = Vec::from_iter(changes).join(" and ");
        write!(f, "These settings are not a checked design")?;
        match self.preset {
            Some(preset) => write!(
                f,
                ". They match the preset for {preset}, which is tested only with fixed members and intact disks"
            )?,
            None => write!(f, ", so Holdfast guarantees nothing for them")?,
        }
        write!(f, ". To use the nearest checked design, {}, set {changes}.", self.nearest)
    }
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn a_placeholder_stands_for_one_whole_number() {
        assert!(matches("lease=N/N", "lease=1500/2") && matches("k=N", "k=12"));
        assert!(!matches("k=N", "k=") && !matches("k=N", "k=1x") && !matches("N", "none"));
    }
}
