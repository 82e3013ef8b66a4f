//! Converts between command-line flags and settings, so that other modules handle only pairs of a
//! setting's name and value, and never flags.

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command};
use holdfast_cluster::interned;
use holdfast_contract::settings::{self, Table};

use crate::error::Failure;
use crate::setting::Setting;

/// The flag with which clients send tokens.
pub(crate) const TOKENS: &str = "tokens";

/// Adds a flag for each setting of `table`.
pub(crate) fn with_flags<C>(command: Command, table: &Table<C>) -> Command
where
    C: Clone + PartialEq + Send + Sync + 'static,
{
    command.args(table.settings.iter().map(|setting| flag(table, setting)))
}

/// The flag of one setting of `table`.
pub(crate) fn flag<C>(table: &Table<C>, setting: &settings::Setting<C>) -> Arg
where
    C: Clone + PartialEq + Send + Sync + 'static,
{
    let about = setting.about.strip_suffix('.').unwrap_or(setting.about);
    let flag = Arg::new(setting.name).long(setting.name).help(about);
    if setting.value.is_empty() {
        return flag.action(ArgAction::SetTrue);
    }
    let flag = flag.value_name(setting.value).allow_negative_numbers(true);
    let flag = match table.default_of(setting) {
        Some(usual) => flag.default_value(interned(&usual)),
        None => flag,
    };
    let flag = if setting.is_list { flag.action(ArgAction::Append) } else { flag };
    if !setting.names.is_empty() {
        let values = setting.names.iter().enumerate().map(|(at, name)| {
            let value = PossibleValue::new(*name);
            let meaning =
                setting.meanings.get(at).map(|said| said.strip_suffix('.').unwrap_or(said));
            meaning.map_or(value.clone(), |meaning| value.help(meaning))
        });
        return flag.value_parser(PossibleValuesParser::new(values));
    }
    let (setting, usual) = (setting.clone(), table.usual.clone());
    flag.value_parser(move |text: &str| {
        setting.set(&mut usual.clone(), text).map(|()| text.to_owned())
    })
}

/// The flags of `command` that were given, with their values.
pub(crate) fn said(flags: &ArgMatches, command: &Command) -> Vec<Setting> {
    let mut said = Vec::new();
    for argument in command.get_arguments() {
        let id = argument.get_id().as_str();
        let Some(name) = argument.get_long() else { continue };
        if let Ok(Some(values)) = flags.try_get_raw(id)
            && flags.value_source(id) == Some(ValueSource::CommandLine)
        {
            let values: Vec<_> = values.map(|value| value.to_string_lossy()).collect();
            said.push(Setting { flag: interned(name), value: values.join(",") });
        }
    }
    said
}

/// The configuration with the values in `said`.
pub(crate) fn read<C>(table: &Table<C>, said: &[Setting]) -> Result<C, Failure>
where
    C: Clone + PartialEq + 'static,
{
    let said = said.iter().map(|setting| (setting.flag, setting.value.as_str()));
    table.read(said).map_err(|misfit| Failure::Usage(format!("--{misfit}")))
}
