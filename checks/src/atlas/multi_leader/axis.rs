//! Defines the axes of a table (chart) in `check atlas`. An axis lists the values of the settings
//! that the table varies.

/// Flags that change together, with their values.
#[derive(Clone, Debug)]
pub struct Axis {
    /// The names of the flags, without dashes.
    pub flags: Vec<&'static str>,
    /// Combinations of values, one for each flag.
    pub choices: Vec<Vec<&'static str>>,
}

/// A special value: the flag is absent.
const NO: &str = "no";
/// A special value: the flag is present, without a value.
const YES: &str = "yes";

impl Axis {
    /// An axis with every value in a table of spellings.
    pub(super) fn every<T>(flag: &'static str, table: &[(&'static str, T)]) -> Self {
        Self::of(flag, table.iter().map(|(name, _)| *name))
    }

    /// An axis with these values of one flag.
    pub(super) fn of(flag: &'static str, values: impl IntoIterator<Item = &'static str>) -> Self {
        Self { flags: vec![flag], choices: values.into_iter().map(|value| vec![value]).collect() }
    }

    /// An axis with these pairs of values for two flags.
    pub(super) fn pairs(flags: [&'static str; 2], choices: &[[&'static str; 2]]) -> Self {
        Self { flags: flags.to_vec(), choices: choices.iter().map(|pair| pair.to_vec()).collect() }
    }

    /// An axis for a flag without a value: absent or present.
    pub(super) fn switch(flag: &'static str) -> Self {
        Self::of(flag, [NO, YES])
    }

    /// An axis for a flag: absent, or with this value.
    pub(super) fn perhaps(flag: &'static str, value: &'static str) -> Self {
        Self::of(flag, [NO, value])
    }
}

/// A flag with its value, as words of a command line.
pub(super) fn words(flag: &str, value: &str) -> Vec<String> {
    let flag = format!("--{flag}");
    match value {
        NO => Vec::new(),
        YES => vec![flag],
        _ => vec![flag, value.to_owned()],
    }
}
