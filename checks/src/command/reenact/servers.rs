//! `check reenact` for a database product.

use std::io::Write;

use holdfast_databases::ask::arguments::pasted_settings;
use holdfast_databases::products::{ClientGuarantee, find};
use holdfast_databases::servers::{Search, Wanted, observe, reenact};

use super::Reenact;
use crate::catalog::{AnyProtocol, program};
use crate::error::Failure;
use crate::verdict::Status;

impl Reenact {
    /// Reenacts on the servers of a database. `None` if the arguments name none.
    pub(super) fn on_servers(
        &self,
        protocols: &[AnyProtocol],
        out: &mut dyn Write,
    ) -> Result<Option<Status>, Failure> {
        let resources = self.limits.of_a_question();
        let search = Search { protocols, resources: &resources, time: self.limits.time };
        if self.scenario == observe::NAME {
            return observe::execute(self.rounds, &search, out).map(Some);
        }
        let Some(product) = find(&self.scenario) else { return Ok(None) };
        let guarantees = ClientGuarantee::ALL.map(|guarantee| guarantee.property("single-leader"));
        let (property, lines): (Vec<_>, Vec<_>) =
            self.property.iter().cloned().partition(|word| guarantees.contains(&word.as_str()));
        let wanted = Wanted {
            property: property.first().map(String::as_str),
            rounds: self.rounds,
            by_hand: self.by_hand,
            program: program(),
        };
        let chosen = pasted_settings(product, &lines)?;
        reenact(&self.scenario, product, &chosen, wanted, &search, out).map(Some)
    }
}
