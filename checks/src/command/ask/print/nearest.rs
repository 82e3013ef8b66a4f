//! Selects and prints counterexamples. The *nearest* counterexample is the shortest one for the
//! most important violated property.

use std::io::Write;
use std::path::Path;

use super::Report;
use crate::ask::Attempt;
use crate::command::saved::Saved;
use crate::describe;
use crate::error::Failure;
use crate::explore::{End, Trace};
use crate::explorer::open;
use crate::files;
use crate::report::html::trace::Exhibit;
use crate::report::{Tone, marked, steps_to, styled};
use crate::verdict::{Judged, Judgement};

/// The nearest counterexample: the shortest one to the most important violated property.
pub(super) struct Nearest<'a> {
    workload: &'a Attempt,
    judged: &'a Judged,
    trace: &'a Trace,
}

impl Nearest<'_> {
    fn finding(&self) -> String {
        marked(&self.judged.statement, Some(self.trace))
    }

    pub(super) fn mermaid(&self, out: &mut dyn Write) -> Result<(), Failure> {
        Ok(write!(out, "{}", self.trace.story.mermaid(Some(&self.finding())))?)
    }

    pub(super) fn draw_to(&self, file: &Path) -> Result<(), Failure> {
        files::write(file, &self.trace.story.svg(Some(&self.finding())))
    }
}

impl Report<'_> {
    /// Serves a counterexample until the process ends.
    pub(super) fn explore(
        &self,
        Nearest { workload, judged, .. }: &Nearest<'_>,
        out: &mut dyn Write,
    ) -> Failure {
        let situation = vec![
            ("Configuration", describe::configuration(&self.configuration.settings())),
            ("Faults, at most", describe::faults(&workload.environment)),
            ("Network", describe::network(workload.environment.network).to_owned()),
            ("Clients", describe::clients(workload.clients).join(". ")),
        ];
        let (case, question) = (workload.scenario.clone(), self.says(&judged.statement, false));
        open(Exhibit { case, question, situation, findings: vec![(*judged).clone()] }, out)
    }

    /// Writes the smallest scenario with the nearest counterexample; if nothing is violated, the
    /// scenario with the most states.
    pub(super) fn save(&self, name: &str, out: &mut dyn Write) -> Result<(), Failure> {
        let saved = Saved::new(name, self.configuration);
        let smallest = |Nearest { workload, judged, trace, .. }: Nearest<'_>| {
            let violated = (judged.statement.name, trace);
            saved.smallest(&workload.scenario, violated, self.resources, |one| self.is_asked(one))
        };
        let largest = || {
            let all = self.decision.found();
            let searched = all.filter(|(_, found)| matches!(found.exploration.end, End::Exhausted));
            let (workload, found) = searched.max_by_key(|(_, found)| found.exploration.states)?;
            let judged = found.judged.iter().filter(|judged| self.is_asked(&judged.statement));
            Some(saved.scenario(&workload.environment, workload.clients, judged))
        };
        let scenario = self.nearest().map_or_else(largest, smallest).ok_or_else(|| {
            Failure::Usage("nothing was explored to its end: give it more --time".to_owned())
        })?;
        Ok(writeln!(out, "{scenario}")?)
    }

    /// The shortest counterexample to the most important violated property.
    pub(super) fn nearest(&self) -> Option<Nearest<'_>> {
        let all = self.decision.found().flat_map(|(workload, judgement)| {
            let violated = self.violated(judgement);
            violated.map(move |(judged, trace)| Nearest { workload, judged, trace })
        });
        all.min_by_key(|Nearest { workload, judged, trace }| {
            let place = self.place(&judged.statement).unwrap_or(usize::MAX);
            (self.subject(&judged.statement), workload.modifies, place, trace.length())
        })
    }

    /// The asked properties that a scenario violates, with their traces.
    fn violated<'a>(&self, found: &'a Judgement) -> impl Iterator<Item = (&'a Judged, &'a Trace)> {
        let violated =
            found.judged.iter().filter(|one| !one.is_fine() && self.is_asked(&one.statement));
        violated.filter_map(|judged| Some((judged, judged.trace.as_ref()?)))
    }

    /// Prints every counterexample once, with all properties that it violates.
    pub(super) fn traces(&self, out: &mut dyn Write) -> Result<(), Failure> {
        for (workload, judgement) in self.decision.found() {
            let violated: Vec<_> = self.violated(judgement).collect();
            let mut told = Vec::new();
            for (judged, trace) in &violated {
                if told.contains(&&trace.path) {
                    continue;
                }
                told.push(&trace.path);
                let same = violated.iter().filter(|(_, other)| other.path == trace.path);
                let names: Vec<_> = same.map(|(other, _)| other.statement.name).collect();
                let heading = format!("{}: {} {}", workload.name, names.join(", "), judged.finding);
                let finding = marked(&judged.statement, Some(trace));
                write!(out, "\n{}\n{}", styled(Tone::Bad, &heading), steps_to(trace, &finding))?;
            }
        }
        Ok(())
    }
}
