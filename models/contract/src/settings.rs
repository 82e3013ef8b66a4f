//! Settings present a protocol's configuration as a list of names with values, such as
//! `ack majority`.
//!
//! A protocol lists all its settings in one [`Table`]. Command lines, cluster files, the presets
//! that imitate existing databases, and reports all use that table to parse and print
//! configurations.

pub mod checked;
mod deployed;
pub mod limits;
mod spelt;
mod table;

use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;

pub use deployed::{Deployed, Deployment, Design, GivenUp};
use spelt::NONE;
pub use spelt::{Spelt, replica};
pub use table::{Table, Unfit};

/// The safeguards of any protocol, as the model checker sets them. Bit `i` stands for the
/// safeguard with the index `i`.
#[cfg(feature = "model-checking")]
pub trait Switches: 'static {
    /// The name of each variant, with what it does.
    fn all() -> Vec<(String, &'static str)>;
    /// The safeguards that are off.
    fn off(&self) -> u64;
    /// The set in which those are off.
    fn with_off(off: u64) -> Self;
}

/// A configuration with a table of its settings.
pub trait Configured: Clone + PartialEq + 'static {
    /// All settings that can be chosen.
    fn table() -> Table<Self>;
}

/// A setting: its name, and how its value is read and printed.
pub struct Setting<C> {
    /// Its name on command lines and in cluster files, such as `ack-means`.
    pub name: &'static str,
    /// The name of its value in help texts; empty if it is on or off.
    pub value: &'static str,
    /// What it decides, as a sentence.
    pub about: &'static str,
    /// All values, if they have names.
    pub names: Vec<&'static str>,
    /// What each of these values means, in the same order. Empty if nothing is said.
    pub meanings: Vec<&'static str>,
    /// Whether it is a size, such as the number of replicas: defaults of other settings may depend
    /// on it.
    pub is_size: bool,
    /// Whether its value is a list of names, with commas between them.
    pub is_list: bool,
    /// Whether it belongs to a part of the configuration, such as the log below another protocol.
    pub is_of_part: bool,
    get: Arc<Get<C>>,
    set: Arc<Set<C>>,
}

type Get<C> = dyn Fn(&C) -> Option<String> + Send + Sync;
type Set<C> = dyn Fn(&mut C, &str) -> Result<(), String> + Send + Sync;

/// A setting whose name or value is wrong, or does not fit the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misfit {
    /// Its name.
    pub setting: String,
    /// Its value.
    pub value: String,
    /// What is wrong.
    pub problem: String,
}

impl Misfit {
    /// The `value` of `setting` does not fit the other settings.
    #[must_use]
    pub fn new(
        setting: impl Into<String>,
        value: impl Into<String>,
        problem: impl Into<String>,
    ) -> Self {
        Self { setting: setting.into(), value: value.into(), problem: problem.into() }
    }
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}: {}", self.setting, self.value, self.problem)
    }
}

impl std::error::Error for Misfit {}

impl<C: 'static> Setting<C> {
    /// A setting that is a field of the configuration. `usage` is its name with that of its value:
    /// `ack-means <WHAT>`.
    #[must_use]
    pub fn new<T: Spelt + 'static>(
        usage: &'static str,
        about: &'static str,
        field: fn(&C) -> &T,
        field_mut: fn(&mut C) -> &mut T,
    ) -> Self {
        let set = move |of: &mut C, text: &str| T::read(text).map(|value| *field_mut(of) = value);
        Self { names: T::names(), ..Self::by(usage, about, move |of| field(of).spelt(), set) }
    }

    /// A setting with functions that print and read its value.
    #[must_use]
    pub fn by(
        usage: &'static str,
        about: &'static str,
        get: impl Fn(&C) -> Option<String> + Send + Sync + 'static,
        set: impl Fn(&mut C, &str) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        let (name, value) = usage.split_once(' ').unwrap_or((usage, ""));
        let value = value.trim_matches(['<', '>']);
        let (get, set) = (Arc::new(get), Arc::new(set));
        let (names, meanings, about) = (Vec::new(), Vec::new(), about.trim());
        let (is_size, is_list, is_of_part) = (false, false, false);
        Self { name, value, about, names, meanings, is_size, is_list, is_of_part, get, set }
    }

    /// The same setting for numbers in `range` only.
    #[must_use]
    pub fn within(self, range: RangeInclusive<i64>) -> Self {
        let set = self.set;
        let set = move |of: &mut C, text: &str| match text.parse::<i64>() {
            Ok(number) if !range.contains(&number) => Err(match (range.start(), range.end()) {
                (least, &i64::MAX) => format!("{least} at least"),
                (least, most) => format!("{number} is not between {least} and {most}"),
            }),
            Ok(_) | Err(_) => set(of, text),
        };
        Self { set: Arc::new(set), ..self }
    }

    /// The same setting of a part of `D`.
    #[must_use]
    pub fn of<D: 'static>(self, part: fn(&D) -> &C, part_mut: fn(&mut D) -> &mut C) -> Setting<D> {
        let Self { get, set, .. } = self.clone();
        let get = Arc::new(move |of: &D| get(part(of)));
        let set = Arc::new(move |of: &mut D, text: &str| set(part_mut(of), text));
        Setting { is_of_part: true, ..self.with_access(get, set) }
    }

    /// The same setting of a type `D` that wraps a `C`.
    #[must_use]
    pub fn wrapped<D: 'static>(self, wrap: fn(C) -> D, inner: fn(&D) -> &C) -> Setting<D>
    where
        C: Clone,
    {
        let Self { get, set, .. } = self.clone();
        let set = move |of: &mut D, text: &str| {
            let mut changed = inner(of).clone();
            set(&mut changed, text).map(|()| *of = wrap(changed))
        };
        self.with_access(Arc::new(move |of: &D| get(inner(of))), Arc::new(set))
    }

    fn with_access<D>(self, get: Arc<Get<D>>, set: Arc<Set<D>>) -> Setting<D> {
        let Self { name, value, about, names, meanings, is_size, is_list, is_of_part, .. } = self;
        Setting { name, value, about, names, meanings, is_size, is_list, is_of_part, get, set }
    }

    /// The same setting, whose value is a list of some of `names`.
    #[must_use]
    pub fn listing(self, names: Vec<&'static str>) -> Self {
        Self { names, is_list: true, ..self }
    }

    /// The same setting, where each of its names has a meaning.
    #[must_use]
    pub fn meaning(self, meanings: Vec<&'static str>) -> Self {
        Self { meanings, ..self }
    }

    /// Its value in `of`, as text; `None` if nothing is chosen.
    #[must_use]
    pub fn get(&self, of: &C) -> Option<String> {
        (self.get)(of)
    }

    /// The same, or `none`.
    #[must_use]
    pub fn text(&self, of: &C) -> String {
        self.get(of).unwrap_or_else(|| NONE.to_owned())
    }

    /// Gives it the value `text`.
    ///
    /// # Errors
    /// If there is no such value. The configuration stays as it is.
    pub fn set(&self, of: &mut C, text: &str) -> Result<(), String> {
        (self.set)(of, text)
    }
}

impl<C> Clone for Setting<C> {
    fn clone(&self) -> Self {
        let (names, get, set) = (self.names.clone(), self.get.clone(), self.set.clone());
        Self { names, meanings: self.meanings.clone(), get, set, ..*self }
    }
}

impl<C> fmt::Debug for Setting<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} <{}>", self.name, self.value)
    }
}

/// Settings that are fields of `Self`: what each decides, the field, its usage, and for numbers a
/// range.
///
/// ```text
/// settings![
///     /// How many entries one message carries at most.
///     batch: "batch <N>" in 1..=65_535,
/// ]
/// ```
#[macro_export]
macro_rules! settings {
    ($($(#[doc = $about:literal])+ $($field:ident).+: $usage:literal $(in $range:expr)?,)+) => {
        vec![$(
            $crate::settings::Setting::new(
                $usage,
                concat!($($about),+),
                |of: &Self| &of.$($field).+,
                |of: &mut Self| &mut of.$($field).+,
            )$(.within($range))?
        ),+]
    };
}
