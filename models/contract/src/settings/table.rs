//! The table of a protocol's settings, and the operations that use the table, such as parsing and
//! printing a configuration.

use std::sync::Arc;

use super::{Misfit, Setting};

/// The settings of a configuration `C`.
pub struct Table<C> {
    /// All settings, in the order in which they are read and printed.
    pub settings: Vec<Setting<C>>,
    /// The configuration without any choice.
    pub usual: C,
    fits: Arc<Fits<C>>,
}

type Fits<C> = dyn Fn(&C) -> Result<(), Unfit> + Send + Sync;

/// The name of a setting that does not fit the others, and the reason.
pub type Unfit = (&'static str, String);

impl<C: Clone + PartialEq + 'static> Table<C> {
    /// The table of a configuration that is `usual(size)` without any choice. The first setting is
    /// the size.
    #[must_use]
    pub fn new(usual: fn(u8) -> C, size: u8, mut settings: Vec<Setting<C>>) -> Self {
        if let Some(first) = settings.first_mut() {
            let set = Arc::clone(&first.set);
            first.is_size = true;
            first.set = Arc::new(move |of: &mut C, text: &str| {
                set(of, text)?;
                *of = usual(text.parse().map_err(|_| "is no size".to_owned())?);
                Ok(())
            });
        }
        Self::of(usual(size), settings)
    }

    /// The table of a configuration that is `usual` without any choice.
    #[must_use]
    pub fn of(usual: C, settings: Vec<Setting<C>>) -> Self {
        Self { settings, usual, fits: Arc::new(|_| Ok(())) }
    }

    /// The same table with another setting.
    #[must_use]
    pub fn with(mut self, setting: Setting<C>) -> Self {
        self.settings.push(setting);
        self
    }

    /// The same table, in which the settings called `names` are sizes, too.
    #[must_use]
    pub fn sizes(mut self, names: &[&str]) -> Self {
        for setting in &mut self.settings {
            setting.is_size |= names.contains(&setting.name);
        }
        self
    }

    /// The same table for configurations that must also pass `fits`.
    #[must_use]
    pub fn fitting(self, fits: fn(&C) -> Result<(), Unfit>) -> Self {
        Self { fits: Arc::new(fits), ..self }
    }

    /// The same table for a type `D` that wraps a `C`.
    #[must_use]
    pub fn wrapped<D: 'static>(self, wrap: fn(C) -> D, inner: fn(&D) -> &C) -> Table<D> {
        let Self { settings, usual, fits } = self;
        let settings = settings.into_iter().map(|it| it.wrapped(wrap, inner)).collect();
        Table { settings, usual: wrap(usual), fits: Arc::new(move |of| fits(inner(of))) }
    }

    /// The setting called `name`.
    #[must_use]
    pub fn find(&self, name: &str) -> Option<&Setting<C>> {
        self.settings.iter().find(|setting| setting.name == name)
    }

    /// The configuration with the values in `chosen`, in any order. The others are as usual for its
    /// size.
    ///
    /// # Errors
    /// With the first setting that is unknown, has no such value, or does not fit the others.
    pub fn read<'a>(
        &self,
        chosen: impl IntoIterator<Item = (&'a str, &'a str)> + Clone,
    ) -> Result<C, Misfit> {
        let of = self.choose(chosen)?;
        self.check(&of).map(|()| of)
    }

    /// The same without a check whether the settings fit each other.
    ///
    /// # Errors
    /// With the first setting that is unknown, or has no such value.
    pub fn choose<'a>(
        &self,
        chosen: impl IntoIterator<Item = (&'a str, &'a str)> + Clone,
    ) -> Result<C, Misfit> {
        self.choose_over(self.usual.clone(), chosen)
    }

    /// The same, where the other settings stay as they are in `of`.
    pub(super) fn choose_over<'a>(
        &self,
        mut of: C,
        chosen: impl IntoIterator<Item = (&'a str, &'a str)> + Clone,
    ) -> Result<C, Misfit> {
        if let Some((name, value)) =
            chosen.clone().into_iter().find(|(name, _)| self.find(name).is_none())
        {
            let names: Vec<_> = self.settings.iter().map(|setting| setting.name).collect();
            let problem = format!("there is no such setting; there are {}", names.join(", "));
            return Err(Misfit::new(name, value, problem));
        }
        for setting in &self.settings {
            let chosen = chosen.clone().into_iter().filter(|(name, _)| *name == setting.name);
            for (name, value) in chosen {
                let read = setting.set(&mut of, value);
                read.map_err(|problem| Misfit::new(name, value, problem))?;
            }
        }
        Ok(of)
    }

    /// Whether the settings of `of` fit each other.
    ///
    /// # Errors
    /// With one that does not.
    pub fn check(&self, of: &C) -> Result<(), Misfit> {
        (self.fits)(of).map_err(|unfit| self.misfit(of, unfit))
    }

    /// A setting that does not fit, with its value in `of`.
    pub(super) fn misfit(&self, of: &C, (name, problem): Unfit) -> Misfit {
        let value = self.find(name).map(|setting| setting.text(of)).unwrap_or_default();
        Misfit::new(name, value, problem)
    }

    /// The usual configuration with the sizes of `of`.
    #[must_use]
    pub fn usual_for(&self, of: &C) -> C {
        let mut usual = self.usual.clone();
        for size in self.settings.iter().filter(|setting| setting.is_size) {
            // A size that was printed can be read.
            let _ = size.set(&mut usual, &size.text(of));
        }
        usual
    }

    /// The sizes of `of`, and its settings that differ from the usual ones for these sizes.
    #[must_use]
    pub fn differences(&self, of: &C) -> Vec<(&'static str, String)> {
        let usual = self.usual_for(of);
        let value = |setting: &Setting<C>| {
            let value = setting.text(of);
            let is_told = setting.is_size || value != setting.text(&usual);
            is_told.then_some((setting.name, value))
        };
        self.settings.iter().filter_map(value).collect()
    }

    /// The default of `setting`, if there is one for all sizes.
    #[must_use]
    pub fn default_of(&self, setting: &Setting<C>) -> Option<String> {
        const ANOTHER_SIZE: &str = "5";
        let first = self.settings.first()?;
        let mut other = self.usual.clone();
        if first.name != setting.name {
            // Without such a size, there is but one default.
            let _ = first.set(&mut other, ANOTHER_SIZE);
        }
        setting.get(&self.usual).filter(|usual| setting.get(&other).as_ref() == Some(usual))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings;
    use crate::vocabulary::ReplicaSet;

    #[derive(Clone, Debug, PartialEq)]
    struct Quorums {
        copies: u8,
        write: u8,
        limit: Option<u64>,
        down: ReplicaSet,
    }

    impl Quorums {
        const fn majority(copies: u8) -> Self {
            Self { copies, write: copies / 2 + 1, limit: None, down: ReplicaSet::EMPTY }
        }

        fn table() -> Table<Self> {
            let settings = settings![
                /// Number of copies.
                copies: "n <N>" in 1..=7,
                /// Copies that a write waits for:
                /// a majority if not said.
                write: "w <N>",
                /// Most values.
                limit: "limit <N>",
                /// Replicas that are down.
                down: "down <REPLICAS>",
            ];
            Table::new(Self::majority, 3, settings).fitting(|of| {
                let is_possible = of.write <= of.copies;
                is_possible.then_some(()).ok_or_else(|| ("w", format!("n is {}", of.copies)))
            })
        }
    }

    #[test]
    fn settings_are_read_in_any_order_and_defaults_follow_the_size() {
        let table = Quorums::table();
        assert_eq!(table.read([]), Ok(Quorums::majority(3)));
        assert_eq!(table.read([("n", "5")]), Ok(Quorums::majority(5)));
        let chosen = table.read([("limit", "9"), ("down", "0,2"), ("w", "1"), ("n", "5")]);
        let expected =
            Quorums { copies: 5, write: 1, limit: Some(9), down: ReplicaSet::of(&[0, 2]) };
        assert_eq!(chosen, Ok(expected.clone()));
        let told = table.differences(&expected);
        let told: Vec<_> = told.iter().map(|(name, value)| (*name, value.as_str())).collect();
        assert_eq!(told, [("n", "5"), ("w", "1"), ("limit", "9"), ("down", "0,2")]);
        assert_eq!(table.read(told), Ok(expected));
    }

    #[test]
    fn a_default_is_shown_if_it_is_the_same_for_every_size() {
        let table = Quorums::table();
        let shown = table.settings.iter().map(|setting| table.default_of(setting));
        assert_eq!(shown.collect::<Vec<_>>(), [Some("3".to_owned()), None, None, None]);
        assert_eq!(
            table.settings[1].about,
            "Copies that a write waits for: a majority if not said."
        );
    }

    #[test]
    fn what_is_wrong_is_reported_with_the_setting() {
        for (name, value, problem) in [
            ("n", "9", "9 is not between 1 and 7"),
            ("n", "x", "expected a whole number"),
            ("w", "300", "300 is not between 0 and 255"),
            ("w", "4", "n is 3"),
            ("down", "0,99", "\"99\" is no replica: they are numbers, like 0,2"),
            ("r", "1", "there is no such setting; there are n, w, limit, down"),
        ] {
            let refused = Quorums::table().read([(name, value)]);
            assert_eq!(refused, Err(Misfit::new(name, value, problem)));
        }
    }
}
