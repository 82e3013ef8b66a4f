//! `check list`: lists the scenarios about a subject.

use std::io::Write;

use clap::Args;
use holdfast_cluster::Tier;

use crate::catalog::protocols;
use crate::error::Failure;
use crate::filter::search;
use crate::report::{Tone, styled, terminal_width, wrap_whole};
use crate::verdict::Status;

/// Options of `check list`.
#[derive(Args, Debug)]
pub struct List {
    /// Selects the scenarios to list: a subject such as "split brain", a database, or part of the
    /// name of a protocol, section, scenario or property.
    filter: Vec<String>,
}

impl List {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        let filter = Some(self.filter.join(" ")).filter(|it| !it.is_empty());
        let selected = search(&protocols, filter.as_deref())?;
        let names = selected.iter().map(|entry| entry.name.len()).max().unwrap_or_default();
        let questions = selected.iter().map(|entry| entry.question.chars().count()).max();
        // On a narrow terminal, the question is printed on lines of its own.
        let wide = names + questions.unwrap_or_default() + "    thorough  ".len();
        let narrow = terminal_width().filter(|width| *width < wide);
        let mut section = ("", "");
        for entry in selected {
            if section != (entry.protocol, entry.section) {
                let gap = if section.0.is_empty() { "" } else { "\n" };
                section = (entry.protocol, entry.section);
                let heading = format!("{}: {}", entry.protocol, entry.section);
                writeln!(out, "{gap}{}", styled(Tone::Loud, &heading))?;
            }
            let tier = match entry.tier {
                Tier::Quick => "quick",
                Tier::Thorough => "thorough",
            };
            let Some(width) = narrow else {
                writeln!(out, "  {:names$}  {tier:8}  {}", entry.name, entry.question)?;
                continue;
            };
            let slow = if entry.tier == Tier::Thorough { " (takes minutes)" } else { "" };
            writeln!(out, "  {}{slow}", entry.name)?;
            for line in wrap_whole(entry.question, width.saturating_sub(6)) {
                writeln!(out, "      {}", styled(Tone::Quiet, &line))?;
            }
        }
        Ok(Status::Fine)
    }
}
