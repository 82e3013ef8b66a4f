//! The Explorer's start page, and the pages of its cells. The start page shows the table of
//! designs, and the row that a design gets with other settings. The address names that row, as in
//! `/designs?row=design-majority+ack=async`, or has the fields of its form.

use std::sync::Arc;

use serde_json::{Value, json};

use super::address::Query;
use super::searches::{GRACE, Searches, Unanswered};
use crate::catalog::variant::Variant;
use crate::catalog::{AnyProtocol, find, is_own};
use crate::designs::{Answer, Cell, Designs, Row};
use crate::outcome::Outcome;
use crate::report::html::designs::table;
use crate::report::html::evidence::{self, Grounds};
use crate::report::html::tone_of;
use crate::report::html::variant::opened;
use crate::resources::Limits;
use crate::run::rows;

/// A cell with the searches behind it. A cell of a built-in row needs none.
type Searched = Arc<(Cell, Vec<Outcome<'static>>)>;

pub(super) struct Table {
    protocols: &'static [AnyProtocol],
    limits: Limits,
    /// The rows of a user's protocol.
    own: Searches<Arc<Designs>>,
    cells: Searches<Searched>,
}

impl Table {
    pub(super) fn of(protocols: &'static [AnyProtocol], limits: Limits) -> Self {
        Self { protocols, limits, own: Searches::default(), cells: Searches::default() }
    }

    /// The start page, with the form of a row if `query` names one. `None` if no protocol has
    /// designs.
    pub(super) fn page(&self, query: &Query) -> Result<Option<String>, Unanswered> {
        let Self { protocols, limits, .. } = *self;
        let search = move |mut watch: &_| {
            Designs::searched(protocols, &limits, &mut watch)
                .map(Arc::new)
                .map_err(|it| it.to_string())
        };
        let own = is_own().then(|| self.own.result(String::new(), GRACE, search)).transpose()?;
        let designs = own.as_deref().unwrap_or_else(|| Designs::claimed());
        let row = query.name("row");
        let mut parts = row.as_deref().unwrap_or_default().split('+');
        let name = parts.next().and_then(|it| it.strip_prefix("design-"));
        let is_open = |row: &Row| Some(row.design.name) == name;
        let protocol =
            protocols.iter().find(|of| of.designs.iter().any(|it| Some(it.name) == name));
        let mut fields = Vec::from_iter(parts.map(|it| it.split_once('=').unwrap_or((it, ""))));
        fields.extend(query.others("row"));
        let open = match (&row, protocol.zip(designs.0.iter().find(|it| is_open(it)))) {
            (_, Some((protocol, origin))) => opened(protocol, origin, &fields)?,
            (Some(row), None) => return Err(no_row(row).into()),
            (None, None) => String::new(),
        };
        let source = match is_own() {
            true => "Holdfast has just searched for these answers.",
            false => {
                "These answers are recorded, and every run of the model checker confirms them."
            }
        };
        let said = format!("{source} Click on the name of a design to change its settings.");
        let below = |row: &Row| if is_open(row) { open.clone() } else { String::new() };
        let address =
            |row: &Row, cell: &Cell| address(&format!("design-{}", row.design.name), cell);
        let page = || table(designs, &said, (&address, "/list"), Some(&below));
        Ok((!designs.0.is_empty()).then(page))
    }

    /// The cell that `query` names, for the script of the start page.
    pub(super) fn cell(&self, query: &Query) -> Result<Value, Unanswered> {
        let (row, searched) = self.searched(query)?;
        let cell = &searched.0;
        Ok(json!({ "words": cell.words, "tone": tone_of(cell), "address": address(&row, cell) }))
    }

    /// The page with the evidence for the cell that `query` names.
    pub(super) fn evidence(&self, query: &Query) -> Result<String, Unanswered> {
        let (row, searched) = self.searched(query)?;
        let (cell, outcomes) = &*searched;
        let (variant, _) = Variant::named(self.protocols, &row).ok_or_else(|| no_row(&row))??;
        let claimed = cell.trials.iter().filter(|_| outcomes.is_empty());
        let claimed = claimed.map(|(name, _)| Ok((find(self.protocols, name)?, None)));
        let mut trials = claimed.collect::<Result<Vec<_>, Unanswered>>()?;
        trials.extend(outcomes.iter().map(|it| (it.entry, Some(it))));
        let with = if variant.changes.is_empty() { "" } else { " with " };
        let design = format!("{}{with}{}", variant.origin.title, variant.changed());
        let grounds = Grounds { design: &design, about: &variant.about(), cell, trials };
        let table = match variant.changes.is_empty() {
            true => "/designs".to_owned(),
            false => format!("/designs?row={row}"),
        };
        Ok(evidence::page(&grounds, &table, &|it, of| format!("/?scenario={it}&property={of}")))
    }

    fn searched(&self, query: &Query) -> Result<(String, Searched), Unanswered> {
        let Self { protocols, limits, .. } = *self;
        let (row, property) = (query.name("row").unwrap_or_default(), query.name("property"));
        let (name, own) = (format!("{row} {property:?}"), row.clone());
        let searched = self.cells.result(name, GRACE, move |mut watch| {
            let cell = rows::cell(protocols, (&own, property.as_deref()), &limits, &mut watch);
            cell.map_err(|it| it.to_string())?.map(Arc::new).ok_or_else(|| no_row(&own))
        })?;
        Ok((row, searched))
    }
}

fn no_row(row: &str) -> String {
    format!("the table has no row {row}")
}

fn address(row: &str, Cell { scenario, property, answer, .. }: &Cell) -> String {
    match answer {
        Answer::Fails(_) => format!("/?scenario={scenario}&property={property}"),
        Answer::Proved | Answer::Holds | Answer::Undecided => {
            format!("/evidence?row={row}&property={property}")
        }
    }
}
