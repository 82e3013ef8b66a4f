//! Chooses the reports that the flags of `check run` ask for.

use std::io::Write;
use std::time::Instant;

use clap::ValueEnum;
use serde_json::Value;

use super::Run;
use crate::catalog::{AnyProtocol, AnyScenario};
use crate::change::{Locator, Sources};
use crate::command::saved;
use crate::error::Failure;
use crate::outcome::locate::Locate;
use crate::report::{Format, Remarks, coverage, html, json, markdown_findings, write_results};
use crate::run::findings::Findings;
use crate::since::{compared, results_of, weakened};
use crate::verdict::Judged;

impl Run {
    /// The results of the same scenarios at the commit of `--since`.
    pub(super) fn earlier(&self, sources: &Sources) -> Result<Option<Value>, Failure> {
        let Some(commit) = &self.since else { return Ok(None) };
        if matches!(self.format, Some(Format::Json | Format::Junit))
            || self.accept.as_ref().is_some_and(|it| !it.is_empty())
        {
            let said = "--since prints text or Markdown only, and cannot be combined with --accept SCENARIO";
            return Err(Failure::Usage(said.to_owned()));
        }
        let tier = self.tier.to_possible_value().map(|tier| format!("--tier={}", tier.get_name()));
        let arguments: Vec<_> = tier.into_iter().chain(self.filter.clone()).collect();
        results_of(sources, commit, &arguments).map(Some)
    }

    /// Writes `results`. `earlier` are those of the commit that `--since` names.
    pub(super) fn report(
        &self,
        results: &Findings<'_>,
        (protocols, sources, earlier): (&[AnyProtocol], Option<&Sources>, Option<Value>),
        begun: Instant,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let is_one = results.scenarios.len() == 1
            && results.own_designs.is_none()
            && results.generated.is_empty()
            && results.single_replica.is_empty();
        let usual = if is_one { Format::Table } else { Format::Summary };
        let format = if self.all { Format::Table } else { self.format.unwrap_or(usual) };
        let locator = sources.map(|sources| Locator::new(sources, protocols));
        let locator: &dyn Locate = locator.as_ref().map_or(&(), |it| it);
        let is_markdown = format == Format::Markdown;
        let since =
            self.since.as_ref().zip(earlier).zip(sources).map(|((commit, earlier), sources)| {
                let now = json::report(results, &());
                (
                    weakened(
                        sources,
                        commit,
                        ([&earlier, &now], !results.has_stopped),
                        is_markdown,
                    ),
                    compared(commit, &earlier, &now, is_markdown),
                )
            });
        if let Some((Some(weakened), _)) = &since {
            writeln!(out, "{weakened}")?;
        }
        if is_markdown && since.is_some() {
            let findings = markdown_findings(results, locator);
            write!(
                out,
                "{}",
                findings.as_deref().unwrap_or("**Every scenario is as claimed.**\n")
            )?;
        } else {
            let resources = self.limits.of_a_question();
            let row = |(entry, judged): (&AnyScenario, &Judged)| {
                saved::of_generated(protocols, entry, judged, &resources)
            };
            write_results(
                results,
                &Remarks { locator, row: &row },
                (format, begun.elapsed()),
                out,
            )?;
        }
        if let Some((weakened, comparison)) = since {
            let kept = if weakened.is_none() {
                "None of the checks in this run was removed or weakened.\n\n"
            } else {
                ""
            };
            write!(out, "\n{kept}{comparison}")?;
        }
        let outcomes = || results.outcomes().cloned().collect::<Vec<_>>();
        if self.coverage && matches!(format, Format::Table | Format::Summary) {
            coverage(&outcomes(), out)?;
        }
        if let Some(folder) = &self.html {
            html::site_of(results, locator, folder)?;
            anstream::eprintln!("{}: written", folder.join("index.html").display());
        }
        Ok(())
    }

    /// Prints what `--accept` has written, without mixing it into machine-readable output.
    pub(super) fn print_written(
        &self,
        written: &[String],
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        match self.format {
            _ if written.is_empty() => {}
            None | Some(Format::Summary | Format::Table) => {
                writeln!(out, "\n{}", written.join("\n"))?
            }
            Some(Format::Json | Format::Junit | Format::Markdown) => {
                anstream::eprintln!("{}", written.join("\n"))
            }
        }
        Ok(())
    }
}
