//! `check explore`: shows a trace in the browser, where the user can also try other steps.

use std::io::Write;

use clap::Args;

use super::Limits;
use super::explain::{meant, print_exemption, shown};
use crate::catalog::{find, protocols};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::explorer::{Explorer, PORT};
use crate::report::html::trace::Exhibit;
use crate::report::to_show;
use crate::verdict::Status;

/// Options of `check explore`.
#[derive(Args, Debug)]
pub struct Explore {
    /// The scenario, which may be a generated one [default: a start page from which you can open
    /// any].
    scenario: Option<String>,
    /// The property [default: the one that answers the scenario's question].
    property: Option<String>,
    /// Prints the address of Stateright's original Explorer page instead of Holdfast's page.
    #[arg(long, requires = "scenario")]
    plain: bool,
    /// The port to listen on, which is reachable only from this machine. With 0, any free port is
    /// used.
    #[arg(long, value_name = "PORT", default_value_t = PORT)]
    port: u16,
    #[command(flatten)]
    limits: Limits,
}

impl Explore {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        let meant = self
            .scenario
            .as_ref()
            .map(|it| meant(&protocols, (it, self.property.as_deref()), &self.limits))
            .transpose()?;
        // Report a wrong name or a busy port before a long search.
        if let Some((name, property)) = &meant {
            let entry = find(&protocols, name)?;
            if print_exemption(entry, *property, out)? {
                return Ok(Status::Fine);
            }
            to_show(entry, *property)?;
        }
        let explorer = Explorer::bind(self.port)?;
        interrupt::listen();
        let found = meant
            .map(|(name, property)| shown(&protocols, &name, property, &self.limits))
            .transpose()?;
        let exhibit = found.map(|(mut it, index)| {
            Exhibit::of(it.entry, vec![it.judgement.judged.swap_remove(index)])
        });
        Err(explorer.serve(exhibit, self.plain, self.limits, out))
    }
}
