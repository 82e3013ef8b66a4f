//! Converts the configuration of a protocol outside this project to the form that it has in the
//! nodes' cluster file.

use std::collections::BTreeMap;

use clap::{ArgMatches, Command};
use holdfast_contract::settings::{Misfit, Table};

use super::configuration::{REPLICAS, flag, policy};
use super::{Own, table};
use crate::catalog::read;
use crate::error::Failure;
use crate::flags::{OWN_HEADING, said, with_flags};

/// The error for a protocol that has no scenario to supply the defaults.
const NO_SCENARIO: &str = "there is no scenario";

/// Adds a flag for each field of the configuration.
#[must_use]
pub fn flags<P: Own>(command: Command) -> Command {
    let command = command.next_help_heading(OWN_HEADING);
    match table::<P>(flag) {
        Some(table) => with_flags(command, &table),
        None => command,
    }
}

/// Reads a configuration from the flags that [`flags()`] adds.
///
/// # Errors
/// If a value is not possible.
pub fn chosen<P: Own>(matches: &ArgMatches) -> Result<P, Failure> {
    let table = table(flag).ok_or_else(|| Failure::Usage(NO_SCENARIO.to_owned()))?;
    read(&table, &said(matches, &flags::<P>(Command::new(""))))
}

/// The fields of `protocol` as policies of a cluster file. The number of replicas is omitted,
/// because the file lists the replicas.
#[must_use]
pub fn policies<P: Own>(protocol: &P) -> BTreeMap<String, String> {
    let table: Option<Table<P>> = table(policy);
    let settings = table.iter().flat_map(|table| &table.settings);
    let settings = settings.filter(|setting| setting.name != REPLICAS);
    settings.map(|setting| (setting.name.to_owned(), setting.text(protocol))).collect()
}

/// Reads a configuration of `replicas` replicas from a cluster file's policies. A missing field has
/// its value from the first scenario.
///
/// # Errors
/// If the policies are invalid. The error has the name of the policy, which may be empty, and the
/// reason.
pub fn configured<P: Own>(
    policies: &BTreeMap<String, String>,
    replicas: u8,
) -> Result<P, (String, String)> {
    let wrong = |problem: String| (String::new(), problem);
    let mut table: Table<P> = table(policy).ok_or_else(|| wrong(NO_SCENARIO.to_owned()))?;
    if let Some(size) = table.find(REPLICAS).cloned() {
        // The file lists the replicas, so no policy counts them.
        size.set(&mut table.usual, &replicas.to_string()).map_err(wrong)?;
        table.settings.retain(|setting| setting.name != REPLICAS);
    }
    let policies = policies.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let protocol = table.read(policies).map_err(|Misfit { setting, value, problem }| {
        (setting, format!("\"{value}\" is not possible: {problem}"))
    })?;
    if protocol.replicas() != replicas {
        let count = protocol.replicas();
        return Err(wrong(format!("they make {count} replicas, and {replicas} are listed")));
    }
    Ok(protocol)
}
