//! `check document`: checks that the generated sections of the manual match the current results, or
//! rewrites them.
//!
//! Numbers of states, traces and tables are generated between markers in the pages, so that no
//! measured value is typed by hand.

mod costs;
mod designs;
mod generate;
mod mapped;
mod markers;
mod measured;
mod recorded;
mod specification;
mod tables;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};

use clap::Args;
use holdfast_cluster::Tier;

use crate::catalog::{AnyProtocol, AnyScenario, entries, protocols};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::files;
use crate::report::{Outcome, status};
use crate::resources::{Limits, Tiers};
use crate::scenarios::explore;
use crate::verdict::Status;
use generate::Generator;
pub(crate) use mapped::{Mapped, record_atlases};
use markers::{Page, Section};
pub(crate) use measured::record_measured;
pub use recorded::Records;

/// The command that updates the documents.
pub const REWRITE: &str = "check document --write";

/// Options of `check document`.
#[derive(Args, Debug)]
pub struct Document {
    /// Rewrites the sections that are out of date.
    #[arg(long)]
    write: bool,
    /// Selects the scenarios to explore. The results of the other scenarios are read from
    /// checks/recorded/thorough.json, which `--write --tier all` rewrites.
    #[arg(long, value_enum, default_value_t)]
    tier: Tiers,
    /// The folder with README.md and spec-docs [default: the nearest with a Cargo.lock].
    #[arg(long, value_name = "FOLDER")]
    root: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
}

impl Document {
    pub(crate) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let root = self.root.map_or_else(nearest_root, Ok)?;
        let protocols = protocols();
        let pages = Pages::read(&root, &protocols)?;
        let mut records = Records::read(&root)?;
        let (mut fresh, known): (Vec<_>, Vec<_>) = pages
            .scenarios(&protocols)
            .into_iter()
            .partition(|entry| self.tier.include(entry.tier));
        // Every thorough scenario is recorded, even if no page shows it.
        let thorough = entries(&protocols).filter(|entry| entry.tier == Tier::Thorough);
        for entry in thorough.filter(|entry| self.tier.include(entry.tier)) {
            if !fresh.iter().any(|known| known.name == entry.name) {
                fresh.push(entry);
            }
        }
        interrupt::listen();
        let mut outcomes = explore(fresh, &self.limits, false);
        // A thorough scenario may run out of time or memory. The page then reports it as not
        // decided.
        let is_told = |outcome: &&Outcome<'_>| match outcome.judgement.status() {
            Status::Fine => true,
            Status::Truncated => outcome.entry.tier == Tier::Thorough,
            Status::Differs | Status::Panicked => false,
        };
        let untold: Vec<_> = outcomes.iter().filter(|outcome| !is_told(outcome)).collect();
        for outcome in &untold {
            let name = outcome.entry.name;
            writeln!(out, "{name} is not as expected, see: check run {name}")?;
        }
        if !untold.is_empty() {
            return Ok(status(&outcomes));
        }
        let stale_records = outcomes
            .iter()
            .filter(|outcome| outcome.entry.tier == Tier::Thorough)
            .filter(|outcome| records.update(outcome))
            .count();
        outcomes.extend(
            known.into_iter().map(|entry| records.outcome(entry)).collect::<Result<Vec<_>, _>>()?,
        );
        let stale = pages.stale(&protocols, outcomes);
        if self.write {
            if stale_records > 0 {
                records.write(&root)?;
            }
            for page in &stale {
                files::write(&page.file, &page.text)?;
                writeln!(out, "{}: rewritten", page.file.display())?;
            }
            return Ok(Status::Fine);
        }
        for page in &stale {
            for (line, name) in &page.sections {
                writeln!(out, "{}:{line}: {name} is out of date", page.file.display())?;
            }
        }
        if stale_records > 0 {
            writeln!(out, "checks/recorded/thorough.json is out of date: {REWRITE} --tier all")?;
        } else if !stale.is_empty() {
            writeln!(out, "to fix it: {REWRITE}")?;
        }
        let differs = stale_records > 0 || !stale.is_empty();
        Ok(if differs { Status::Differs } else { Status::Fine })
    }
}

/// The pages with generated sections.
#[derive(Debug)]
pub struct Pages {
    pages: Vec<Page>,
    sections: Vec<Vec<Generator>>,
}

/// A page with sections that are out of date.
#[derive(Debug)]
pub struct Stale {
    /// The path of the page's Markdown file.
    pub file: PathBuf,
    /// The line number and the title of each section that is out of date.
    pub sections: Vec<(usize, String)>,
    /// The whole text of the page, with all sections regenerated.
    pub text: String,
}

impl Pages {
    /// Reads README.md and the pages below spec-docs in `root`. One of the two may be missing.
    ///
    /// # Errors
    /// If there is no page, a page cannot be read, or a marker is invalid.
    pub fn read(root: &Path, protocols: &[AnyProtocol]) -> Result<Self, Failure> {
        let pages = pages(root)?;
        let generators = |page: &Page| {
            let parse = |section: &Section| {
                Generator::parse(root, protocols, &section.name, &section.arguments)
                    .map_err(|why| page.complaint(section.line, &why.to_string()))
            };
            page.sections().map(parse).collect()
        };
        let sections = pages.iter().map(generators).collect::<Result<_, _>>()?;
        Ok(Self { pages, sections })
    }

    /// The number of generated sections.
    #[must_use]
    pub fn sections(&self) -> usize {
        self.sections.iter().map(Vec::len).sum()
    }

    /// The scenarios whose results the sections show, in the order of the catalog.
    #[must_use]
    pub fn scenarios<'a>(&self, protocols: &'a [AnyProtocol]) -> Vec<&'a AnyScenario> {
        let needed: BTreeSet<_> =
            self.sections.iter().flatten().flat_map(|section| section.needs()).collect();
        entries(protocols).filter(|entry| needed.contains(entry.name)).collect()
    }

    /// Regenerates all sections from `outcomes`, and returns the pages that would change.
    #[must_use]
    pub fn stale(&self, protocols: &[AnyProtocol], mut outcomes: Vec<Outcome<'_>>) -> Vec<Stale> {
        // Sort by the catalog, so that the text does not depend on which search finished first.
        let indices: BTreeMap<_, _> = entries(protocols).map(|entry| entry.name).zip(0..).collect();
        outcomes.sort_by_key(|outcome| indices.get(outcome.entry.name));
        let stale = |(page, generators): (&Page, &Vec<Generator>)| {
            let written: Vec<_> = generators
                .iter()
                .map(|section| super::fill::filled(&section.generate(&outcomes)))
                .collect();
            let sections: Vec<_> = page
                .sections()
                .zip(&written)
                .filter(|(section, text)| section.body != **text)
                .map(|(section, _)| (section.line, section.title()))
                .collect();
            let text = page.with(&written);
            let file = page.file.clone();
            (!sections.is_empty()).then_some(Stale { file, sections, text })
        };
        self.pages.iter().zip(&self.sections).filter_map(stale).collect()
    }
}

/// The pages in `root`, README.md first.
fn pages(root: &Path) -> Result<Vec<Page>, Failure> {
    let (readme, folder) = (root.join("README.md"), root.join("spec-docs"));
    if !readme.exists() && !folder.is_dir() {
        let said = format!("{} has neither README.md nor spec-docs", root.display());
        return Err(Failure::Usage(said));
    }
    let found =
        if folder.is_dir() { crate::syntax::files_below(&folder, "md")? } else { Vec::new() };
    let pages = [readme].into_iter().filter(|file| file.exists()).chain(found);
    pages.map(|file| files::read(&file).and_then(|text| Page::parse(file, &text))).collect()
}

pub(crate) fn nearest_root() -> Result<PathBuf, Failure> {
    files::nearest_root(|here| {
        let said = format!("no folder above {} has a Cargo.lock: use --root", here.display());
        Failure::Usage(said)
    })
}
