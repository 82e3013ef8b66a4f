//! `check ask` for database products, such as `check ask postgresql`. Products are translated to
//! this project's protocols, so the program of a user's protocol has none.

mod page;
mod print;
mod words;

use std::io::Write;
use std::time::{Duration, Instant};

use clap::Command;
use holdfast_databases::ask::{Deployment, Model, arguments};
use holdfast_databases::products::{Product, Translation, find};

use super::options::with_limits;
use super::{Ask, USUAL_TIME};
use crate::catalog::{AnyProtocol, is_own, program};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::flags;
use crate::report::{Tone, styled};
use crate::verdict::Status;
pub(super) use page::NAME as PAGE;

/// See [`Model::time_for_a_gap`].
const TIME_FOR_A_GAP: Duration = Duration::from_secs(10);

/// Adds a subcommand for each product, and one for the page about all of them.
pub(super) fn with_commands(command: Command) -> Command {
    if is_own() {
        return command;
    }
    command.subcommands(arguments::commands().map(with_limits)).subcommand(page::command())
}

/// Whether `name` is one of those subcommands.
pub(super) fn is_command(name: &str) -> bool {
    !is_own() && (name == PAGE || find(name).is_some())
}

/// What to ask about instead of the unknown product `name`.
pub(super) fn instead_of(name: &str) -> String {
    if is_own() { String::new() } else { arguments::instead_of(name) }
}

impl Ask {
    /// Answers about the weakest server, topic or resource in the given settings.
    pub(super) fn about_product(
        &self,
        protocols: &[AnyProtocol],
        out: &mut dyn Write,
    ) -> Result<Status, Failure> {
        let Some(product) = find(&self.name) else {
            return page::execute(protocols, self.limits, out);
        };
        interrupt::listen();
        let asked = arguments::chosen(product, &self.flags, program())?;
        let model = Model {
            protocols,
            read: flags::parsed,
            more: &arguments::more(&self.flags),
            resources: &self.limits.of_a_question(),
            until: Instant::now() + self.limits.time.unwrap_or(USUAL_TIME),
            time_for_a_gap: self.stretched(TIME_FOR_A_GAP),
        };
        let deployment =
            Deployment::of(product, &asked, model, &|protocol, of| self.asked(protocol, of, true))?;
        if self.options.is_told() && self.options.all {
            tell(product, &deployment.translation, out)?;
        }
        let Deployment { protocol, configuration, notes, chosen, .. } = &deployment;
        let words = words::of_product(product, chosen);
        self.answer(protocol, configuration, (&words, notes, Some(&deployment)), out)
    }
}

/// Prints the translation of the settings.
fn tell(product: &Product, translation: &Translation, out: &mut dyn Write) -> Result<(), Failure> {
    let heading = format!("{}, as {} replication", product.title, translation.protocol);
    writeln!(out, "{}", styled(Tone::Loud, &heading))?;
    let width = translation.lines.iter().map(|(said, _)| said.len()).max().unwrap_or_default();
    for (said, means) in &translation.lines {
        let means: Vec<_> = means.iter().map(|(name, value)| format!("--{name} {value}")).collect();
        writeln!(out, "  {said:width$}  {}", means.join(" "))?;
    }
    writeln!(out)?;
    Ok(())
}
