//! Converts between command-line flags and settings, so that other modules handle only pairs of a
//! setting's name and value, and never flags.

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command};
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::interned;
use holdfast_contract::settings::{self, Table};
use holdfast_scenarios::configuration::TOKENS;

use crate::ask::FaultModel;
use crate::catalog::{AnyProtocol, Configuration, Setting};
use crate::error::Failure;

/// The heading of the flags of a user's protocol.
pub(crate) const OWN_HEADING: &str = "Configuration";

/// Adds a flag for each setting of a protocol, and for the clients, network and faults.
#[must_use]
pub fn of_protocol(definition: &AnyDefinition, mut command: Command) -> Command {
    command = command.next_help_heading(if definition.is_own { OWN_HEADING } else { "Policies" });
    if let Some(table) = &definition.settings {
        command = with_flags(command, table);
    }
    if definition.has_tokens {
        let about = "Clients send the token of what they have seen, and pass it on";
        command = command.arg(Arg::new(TOKENS).long(TOKENS).help(about).action(ArgAction::SetTrue));
    }
    with_flags(command.next_help_heading("Clients, network and faults"), &FaultModel::table())
        .mut_arg("partitions", |partitions| partitions.requires("partition"))
}

/// The configuration that the flags of [`of_protocol`] choose.
///
/// # Errors
/// If they do not fit together.
pub fn configuration(protocol: &AnyProtocol, flags: &ArgMatches) -> Result<Configuration, Failure> {
    Configuration::of(
        protocol.definition,
        said(flags, &of_protocol(protocol, Command::new(protocol.name))),
    )
}

/// The same for the `words` of a command line.
///
/// # Errors
/// If they are no flags of the protocol, or do not fit together.
pub fn parsed(protocol: &AnyProtocol, words: &[String]) -> Result<Configuration, Failure> {
    let command = of_protocol(protocol, Command::new(protocol.name).no_binary_name(true));
    let flags = command.try_get_matches_from(words);
    configuration(protocol, &flags.map_err(|error| Failure::Usage(error.to_string()))?)
}

/// Adds a flag for each setting of `table`.
pub(crate) fn with_flags<C>(command: Command, table: &Table<C>) -> Command
where
    C: Clone + PartialEq + Send + Sync + 'static,
{
    command.args(table.settings.iter().map(|setting| flag(table, setting)))
}

/// The flag of one setting of `table`.
fn flag<C>(table: &Table<C>, setting: &settings::Setting<C>) -> Arg
where
    C: Clone + PartialEq + Send + Sync + 'static,
{
    let about = setting.about.strip_suffix('.').unwrap_or(setting.about);
    let flag = Arg::new(setting.name).long(setting.name).help(about);
    let flag = if setting.is_of_part { flag.help_heading("Policies of its log") } else { flag };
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
