//! Defines the command-line flags of a protocol, and converts them into the configuration and the
//! properties that `check ask` checks.

use clap::{Arg, ArgAction, Args, Command};

use super::{Protocols, Setting};
use crate::ask::{Question, World};
use crate::error::Failure;
use crate::flags::{TOKENS, flag, read};

/// Adds a flag for each setting of a protocol, and for the clients, network and faults.
pub(crate) fn flags<P: Protocols>(mut command: Command) -> Command {
    let Some(table) = P::table() else { return World::augment_args(command) };
    for setting in &table.settings {
        let heading = if setting.is_of_part && !setting.is_list { "Policies" } else { P::HEADING };
        command = command.arg(flag(&table, setting).help_heading(heading));
        if P::TOKENS_AFTER == Some(setting.name) {
            let about = "Clients send the token of what they have seen, and pass it on";
            let tokens = Arg::new(TOKENS).long(TOKENS).help(about).action(ArgAction::SetTrue);
            command = command.arg(tokens.help_heading(P::HEADING));
        }
    }
    World::augment_args(command)
}

/// Builds the environment and the question from the given settings, limits and faults.
pub(crate) fn question<P: Protocols>(said: Vec<Setting>) -> Result<(World, Question<P>), Failure> {
    let table = P::table().ok_or_else(|| {
        Failure::Usage(format!("the configuration of {} has no settings to choose", P::NAME))
    })?;
    let has_tokens = P::TOKENS_AFTER.is_some();
    let (tokens, said): (Vec<_>, Vec<_>) =
        said.into_iter().partition(|one| has_tokens && one.flag == TOKENS);
    let limits = World::table();
    let (given, own): (Vec<_>, Vec<_>) =
        said.into_iter().partition(|one| limits.find(one.flag).is_some());
    let mut world = World::read(given)?;
    world.tokens = tokens.iter().any(|tokens| tokens.value == "true");
    let question = read(&table, &own)?.asked(&world);
    Ok((world, question))
}
