//! The Explorer's start page. It shows the table of designs, and the row that a design gets with
//! other settings. The address names that row, as in `/designs?row=design-majority+ack=async`.

use serde_json::{Value, json};

use super::open_scenario::in_turn;
use crate::catalog::{Family, is_own};
use crate::designs::{Answer, Cell, Designs, Row};
use crate::error::Failure;
use crate::report::html::designs::{table, tone_of};
use crate::report::html::variant::opened;
use crate::resources::Limits;
use crate::run::rows;

/// The page, with the form of `row` if there is one. `None` if no family has designs.
pub(super) fn page(
    families: &[Family],
    row: Option<&str>,
    limits: &Limits,
) -> Result<Option<String>, Failure> {
    let (designs, source) = match is_own() {
        true => (&in_turn(|| Designs::searched(families, limits))?, "searched"),
        false => (Designs::claimed(), "claimed"),
    };
    let mut parts = row.unwrap_or_default().split('+');
    let name = parts.next().and_then(|it| it.strip_prefix("design-"));
    let changes = Vec::from_iter(parts);
    let is_open = |row: &Row| Some(row.design.name) == name;
    let family = families.iter().find(|of| of.designs.iter().any(|it| Some(it.name) == name));
    let open = match (row, family.zip(designs.0.iter().find(|it| is_open(it)))) {
        (_, Some((family, origin))) => opened(family, origin, &changes)?,
        (Some(row), None) => return Err(Failure::Usage(format!("the table has no row {row}"))),
        (None, None) => String::new(),
    };
    let said = format!(
        "These are the {source} answers. Click on the name of a design to change its settings."
    );
    let below = |row: &Row| if is_open(row) { open.clone() } else { String::new() };
    Ok((!designs.0.is_empty()).then(|| table(designs, &said, (&address, "/list"), Some(&below))))
}

/// Searches for the cell of a row and a property.
pub(super) fn cell(
    families: &[Family],
    (row, property): (&str, Option<&str>),
    limits: &Limits,
) -> Result<Value, Failure> {
    let cell = in_turn(|| rows::cell(families, (row, property), limits))?;
    let cell = cell.ok_or_else(|| Failure::Usage(format!("the table has no row {row}")))?;
    Ok(json!({ "words": cell.words, "tone": tone_of(&cell), "address": address(&cell) }))
}

fn address(Cell { scenario, property, answer, .. }: &Cell) -> String {
    let page = if matches!(answer, Answer::Fails(_)) { "" } else { "evidence" };
    format!("/{page}?scenario={scenario}&property={property}")
}
