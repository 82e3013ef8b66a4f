//! The recorded results of the large scenarios (called *thorough*). Those scenarios take too long
//! to explore each time that the manual is checked.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::catalog::AnyScenario;
use crate::error::Failure;
use crate::explore::{Cause, End, Exploration};
use crate::files;
use crate::report::Outcome;
use crate::verdict::Judged;

const FILE: &str = "checks/recorded/thorough.json";

/// Recorded results, by scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Records(BTreeMap<String, Record>);

/// The recorded result of one scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    /// The scenario's definition when it was recorded. The record is stale if the definition has
    /// changed.
    put_as: String,
    states: usize,
    depth: Option<usize>,
    /// Why the search ended early, if it did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    truncated: Option<Cause>,
    /// For each property, the path to its violation or witness.
    paths: BTreeMap<String, Option<Vec<usize>>>,
}

impl Records {
    /// Reads the records of the checkout at `root`. A missing file counts as empty.
    ///
    /// # Errors
    /// If the file cannot be read or parsed.
    pub fn read(root: &Path) -> Result<Self, Failure> {
        Ok(files::read_json(&root.join(FILE))?.unwrap_or_default())
    }

    pub(super) fn write(&self, root: &Path) -> Result<(), Failure> {
        files::write_json(&root.join(FILE), self)
    }

    /// Records an outcome. Returns whether the record changes. A truncated search never replaces a
    /// complete or larger one.
    pub(super) fn update(&mut self, outcome: &Outcome<'_>) -> bool {
        let Outcome { entry, judgement } = outcome;
        let path = |judged: &Judged| {
            let path = judged.trace.as_ref().map(|trace| trace.path.clone());
            (judged.statement.name.to_owned(), path)
        };
        let record = Record {
            put_as: entry.put_as().clone(),
            states: judgement.exploration.states,
            depth: judgement.exploration.depth,
            truncated: judgement.truncated(),
            paths: judgement.judged.iter().map(path).collect(),
        };
        let before = self.0.get(entry.name);
        let is_known = before.is_some_and(|before| {
            let saw_as_much = before.truncated.is_none() || before.states >= record.states;
            *before == record
                || record.truncated.is_some() && before.put_as == record.put_as && saw_as_much
        });
        if !is_known {
            self.0.insert(entry.name.to_owned(), record);
        }
        !is_known
    }

    /// The recorded outcome of a scenario. Its paths are replayed, so that traces have today's
    /// wording.
    ///
    /// # Errors
    /// If there is no record, the scenario has changed since, or a recorded path no longer
    /// reproduces its result.
    pub fn outcome<'a>(&self, entry: &'a AnyScenario) -> Result<Outcome<'a>, Failure> {
        let stale = |why: &str| {
            let fix = format!("{} --tier all", super::REWRITE);
            Failure::Usage(format!("{FILE}: {} {why}; to fix it: {fix}", entry.name))
        };
        let record = self.0.get(entry.name).ok_or_else(|| stale("is missing"))?;
        if record.put_as != entry.put_as() {
            return Err(stale("was another scenario when it was recorded"));
        }
        let mut traces = Vec::new();
        for (index, (statement, _)) in entry.claims.iter().enumerate() {
            let path = record.paths.get(statement.name);
            let path = path.ok_or_else(|| stale("has other properties than were recorded"))?;
            let elsewhere = || stale("has a recorded path that leads elsewhere today");
            let retrace = |path| entry.cluster.retrace(path, index).ok_or_else(elsewhere);
            traces.push(path.as_deref().map(retrace).transpose()?);
        }
        let exploration = Exploration {
            states: record.states,
            depth: record.depth,
            end: record.truncated.clone().map_or(End::Exhausted, End::Truncated),
            ..Exploration::partial(traces)
        };
        Ok(Outcome { entry, judgement: entry.judgement(exploration) })
    }
}
