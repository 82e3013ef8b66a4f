//! Reports where the behaviour of the current code differs from its recorded test vectors.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::Tone;
use super::prose::{indented, paragraph};
use crate::vectors::diff::{BehaviourDiff, ChangedStep};
use holdfast_text::thousands;

impl BehaviourDiff {
    /// The sentence above the differences.
    pub(crate) fn heading(&self) -> String {
        let changed = self.changed.iter().map(|it| it.cases).sum();
        format!(
            "The behaviour diff of {} ({} of {} recorded cases changed):",
            self.protocol,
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
            "family": self.protocol,
            "status": status,
            "cases": self.cases,
            "steps": self.steps,
            "changed": self.changed.iter().map(step).collect::<Value>(),
            "encodings": self.encodings,
            "accepted": self.is_accepted,
        })
    }
}
