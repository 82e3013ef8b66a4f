//! Reports how much was checked of a scenario that is too large to finish, and prints the edit that
//! would give the scenario smaller bounds.

use std::io::{self, Write};

use holdfast_cluster::Client;
use serde_json::{Value, json};

use super::Tone;
use super::prose::{indented, paragraph};
use crate::catalog::program;
use crate::describe::faults;
use crate::outcome::locate::Locate;
use crate::run::stages::too_large::{Fallback, Smaller};
use crate::source;
use crate::verdict::words;
use holdfast_text::thousands;

impl Fallback<'_> {
    pub(super) fn write(
        &self,
        locator: &dyn Locate,
        width: usize,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let name = self.entry.name;
        let heading = format!(
            "{name} {}: its search ended after {} states.",
            if self.has_failed { "was not exhausted" } else { "is not decided" },
            thousands(self.states)
        );
        paragraph(Tone::Open, &heading, width, out)?;
        let edit =
            locator.row(self.entry).zip(self.smaller.as_deref()).filter(|_| !self.has_failed);
        let advice = edit.iter().map(|(row, _)| {
            format!("To record the smaller bounds, put this into the row at {row}, and run `{} --accept {name}`:", program())
        });
        for sentence in self.sentences().into_iter().chain(advice) {
            indented(&sentence, width, out)?;
        }
        if let Some((_, smaller)) = edit {
            self.edit(smaller).iter().try_for_each(|source| writeln!(out, "      {source}"))?;
        }
        writeln!(out)
    }

    pub(super) fn json(&self) -> Value {
        let smaller = self.smaller.as_deref().map(|it| {
            let found = it.judgement.told().map(|it| (it.statement.name, it.finding.to_string()));
            json!({
                "environment": it.bounds.environment,
                "requests": steps(it.bounds.clients),
                "states": it.judgement.exploration.states,
                "found": found.collect::<Value>(),
                "edit": self.edit(it),
            })
        });
        json!({ "scenario": self.entry.name, "smaller": smaller, "walks": self.walks })
    }

    fn sentences(&self) -> Vec<String> {
        if self.has_failed {
            return vec!["Its trace comes from smaller bounds or from a search that skips states, so a shorter one may exist.".to_owned()];
        }
        let mut sentences = match &self.smaller {
            Some(smaller) => self.of_smaller(smaller),
            None => vec!["No version with smaller bounds could be finished either.".to_owned()],
        };
        let walks = format!(
            "{} random walks at the full bounds found no violation.",
            thousands(self.walks as usize)
        );
        sentences.extend((self.walks > 0).then_some(walks));
        sentences
    }

    fn of_smaller(&self, Smaller { bounds, judgement }: &Smaller) -> Vec<String> {
        let mut explored = format!(
            "A smaller version was finished, with {} states.",
            thousands(judgement.exploration.states)
        );
        if bounds.environment.faults != self.entry.environment.faults {
            let [fewer, all] = [&bounds.environment, &self.entry.environment].map(faults);
            explored += &format!(" Its faults were: {fewer} (instead of: {all}).");
        }
        if bounds.clients != self.entry.clients {
            let [fewer, all] = [bounds.clients, self.entry.clients].map(steps);
            explored += &format!(" Its clients took {fewer} of their {all} steps.");
        }
        let others = judgement.told().filter(|it| !it.is_fine()).map(|it| {
            format!(
                "{}: {} (claimed: {})",
                it.statement.name,
                it.finding,
                it.claimed.map(words).unwrap_or_default()
            )
        });
        let found = match others.collect::<Vec<_>>().join("; ") {
            others if others.is_empty() => "Every property is as claimed there.".to_owned(),
            others => format!("The properties are as claimed there, except {others}."),
        };
        vec![explored, found]
    }

    /// The source of the environment and of the clients, as far as they differ from the row.
    fn edit(&self, Smaller { bounds, .. }: &Smaller) -> Vec<String> {
        let environment = (bounds.environment.faults != self.entry.environment.faults)
            .then(|| source::environment(&bounds.environment));
        let clients =
            (bounds.clients != self.entry.clients).then(|| source::clients(bounds.clients));
        environment.iter().chain(&clients).map(|it| it.lines(6, 0)).collect()
    }
}

fn steps(clients: &[Client]) -> usize {
    clients.iter().map(|client| client.script.len()).sum()
}
