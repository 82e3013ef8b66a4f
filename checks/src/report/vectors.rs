//! Reports where the behaviour of the current code differs from its recorded test vectors.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::Tone;
use super::differences::Gravity;
use super::prose::{indented, paragraph};
use crate::units::thousands;
use crate::verdict::Status;

/// The number of kinds of changed steps that a summary lists for one family.
const MOST_LISTED: usize = 10;

/// The result of replaying the vectors of one family.
#[derive(Debug)]
pub(crate) struct BehaviourDiff {
    pub(crate) family: &'static str,
    /// The numbers of recorded cases and steps.
    pub(crate) cases: usize,
    pub(crate) steps: usize,
    /// One example for each kind of change.
    pub(crate) changed: Vec<ChangedStep>,
    /// A sentence for each changed encoding.
    pub(crate) encodings: Vec<String>,
    /// Whether this run has rewritten the vectors.
    pub(crate) is_accepted: bool,
}

/// The first step of a case that differs from its record.
#[derive(Debug)]
pub(crate) struct ChangedStep {
    pub(crate) sentence: String,
    /// The file and line of the step.
    pub(crate) location: String,
    /// The number of cases with a similar change.
    pub(crate) cases: usize,
    pub(crate) is_panic: bool,
}

impl BehaviourDiff {
    pub(crate) fn is_empty(&self) -> bool {
        self.changed.is_empty() && self.encodings.is_empty()
    }

    /// What the differences mean, unless there are none or they are accepted.
    pub(crate) fn gravity(&self) -> Option<Gravity> {
        let panics = self.changed.iter().any(|it| it.is_panic);
        (!self.is_empty() && !self.is_accepted).then_some(if panics {
            Gravity::Panic
        } else {
            Gravity::Behaviour
        })
    }

    pub(crate) fn status(&self) -> Status {
        self.gravity().map_or(Status::Fine, |it| {
            if it == Gravity::Panic { Status::Panicked } else { Status::Differs }
        })
    }

    /// The differences, a sentence or two for each.
    pub(crate) fn sentences(&self) -> Vec<String> {
        let step = |ChangedStep { sentence, location, cases, .. }: &ChangedStep| match cases
            .saturating_sub(1)
        {
            0 => format!("{sentence} See {location}."),
            1 => format!("{sentence} See {location}, and 1 more case."),
            more => format!("{sentence} See {location}, and {more} more cases."),
        };
        let mut ordered = Vec::from_iter(&self.changed);
        ordered.sort_by_key(|it| !it.is_panic);
        let mut sentences = Vec::from_iter(ordered.into_iter().take(MOST_LISTED).map(step));
        let others = self.changed.len() - sentences.len();
        sentences.extend(
            (others > 0)
                .then(|| format!("--format json lists {others} more kinds of changed steps.")),
        );
        sentences.extend(self.encodings.iter().cloned());
        let wire = "Nodes of earlier releases cannot read a new or changed encoding, so the wire version has to rise.";
        sentences.extend((!self.encodings.is_empty()).then(|| wire.to_owned()));
        sentences
    }

    /// The sentence above the differences.
    pub(crate) fn heading(&self) -> String {
        let changed = self.changed.iter().map(|it| it.cases).sum();
        format!(
            "The behaviour diff of {} ({} of {} recorded cases changed):",
            self.family,
            thousands(changed),
            thousands(self.cases)
        )
    }

    /// Writes the differences, if there are any.
    pub(crate) fn write(&self, width: usize, out: &mut dyn Write) -> io::Result<()> {
        if self.is_empty() {
            return Ok(());
        }
        paragraph(Tone::Open, &self.heading(), width, out)?;
        self.sentences().iter().try_for_each(|it| indented(it, width, out))?;
        writeln!(out)
    }

    pub(super) fn json(&self, status: &str) -> Value {
        let step = |it: &ChangedStep| json!({ "change": it.sentence, "location": it.location, "cases": it.cases });
        json!({
            "family": self.family,
            "status": status,
            "cases": self.cases,
            "steps": self.steps,
            "changed": self.changed.iter().map(step).collect::<Value>(),
            "encodings": self.encodings,
            "accepted": self.is_accepted,
        })
    }
}
