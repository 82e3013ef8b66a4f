//! The name of a setting together with its value.

use holdfast_cluster::erased::Erased;
use holdfast_contract::settings::Table;

use crate::error::Failure;

/// A setting with its value, such as `--replicas 3`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// The name of the flag, without dashes.
    pub flag: &'static str,
    /// The value, as it is written on the command line.
    pub value: String,
}

impl Setting {
    /// The flag and its value, as words of a command line.
    #[must_use]
    pub fn words(&self) -> [String; 2] {
        [format!("--{}", self.flag), self.value.clone()]
    }

    /// The number of replicas, without a controller, if `settings` say it.
    #[must_use]
    pub fn replicas(settings: &[Self]) -> Option<u8> {
        settings.iter().find(|setting| setting.flag == "replicas")?.value.parse().ok()
    }
}

/// The settings of `of` that differ from the usual ones. Without a table there are none.
#[must_use]
pub fn differences(table: Option<&Table<Erased>>, of: &Erased) -> Vec<Setting> {
    let Some(table) = table else { return Vec::new() };
    let told = |(flag, value): (&'static str, String)| {
        let is_list = table.find(flag).is_some_and(|setting| setting.is_list);
        let values = if is_list { value.split(',').collect() } else { vec![value.as_str()] };
        let each = values.into_iter().map(|value| Setting { flag, value: value.to_owned() });
        each.collect::<Vec<_>>()
    };
    table.differences(of).into_iter().flat_map(told).collect()
}

/// The configuration with the values in `said`.
///
/// # Errors
/// If there is no such setting or value, or if the settings do not fit together.
pub fn read<C>(table: &Table<C>, said: &[Setting]) -> Result<C, Failure>
where
    C: Clone + PartialEq + 'static,
{
    let said = said.iter().map(|setting| (setting.flag, setting.value.as_str()));
    table.read(said).map_err(|misfit| Failure::Usage(format!("--{misfit}")))
}
