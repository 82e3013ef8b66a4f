//! Selects which mutants are tried, and in which scenarios.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use clap::Args;
use holdfast_check::catalog::{AnyProtocol, protocols};
use holdfast_check::change::Changed;
use holdfast_check::mutation::bounded::quick_scenarios;
use holdfast_check::mutation::written::{about, listed as read};
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::{SEED, SEPARATOR};

use crate::protocols::{PROTOCOLS, SHARED, Scope, protocol};
use holdfast_mutants::{Fault, Sources, Written};

/// The faults to try.
#[derive(Args, Debug)]
pub(crate) struct Selection {
    /// The names of mutants, functions or files. A name such as `m15` also selects every `m15-…`.
    faults: Vec<String>,
    /// Tries the mutants that are derived from the handlers, instead of the handwritten ones.
    #[arg(long)]
    derived: bool,
    /// Tries both derived and handwritten mutants, in the functions that have changed since the
    /// last commit.
    #[arg(long, conflicts_with = "derived")]
    changed: bool,
    /// The commit that `--changed` compares with.
    #[arg(long, value_name = "COMMIT", default_value = "HEAD", requires = "changed")]
    since: String,
    /// Tries only the mutants of these protocols, which makes the build faster. `shared` selects
    /// the code that all protocols use.
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    protocol: Vec<String>,
}

/// Reads all handwritten mutants.
pub(crate) fn listed(root: &Path) -> Result<Vec<Written>, String> {
    let folder = root.join("checks/mutation/written");
    let mut files = Vec::new();
    for file in fs::read_dir(&folder).map_err(about(&folder))? {
        files.push(file.map_err(about(&folder))?.path());
    }
    files.sort();
    let lists: Result<Vec<_>, _> = files.iter().map(|file| read(file)).collect();
    Ok(lists?.concat())
}

/// The selected mutants.
pub(crate) struct Selected<'a> {
    /// The mutants that have a switch, each with its number.
    pub(crate) switched: Vec<(u32, &'a Fault)>,
    /// The mutants that need a build of their own.
    pub(crate) unswitched: Vec<&'a (Fault, Written)>,
}

impl<'a> Selected<'a> {
    pub(crate) fn all(&self) -> impl Iterator<Item = &'a Fault> {
        let unswitched = self.unswitched.iter().map(|(fault, _)| fault);
        self.switched.iter().map(|(_, fault)| *fault).chain(unswitched)
    }
}

impl Selection {
    /// The protocols whose mutants are selected.
    ///
    /// # Errors
    /// If a name is unknown.
    pub(crate) fn scope(&self) -> Result<Scope, String> {
        Scope::of(&self.protocol)
    }

    /// Whether only mutants that were written by hand are selected.
    pub(crate) const fn is_written(&self) -> bool {
        !self.derived && !self.changed
    }

    /// Whether all derived mutants of its protocols are selected, and no others.
    pub(crate) const fn is_all_derived(&self) -> bool {
        self.derived && self.faults.is_empty()
    }

    /// The selected mutants.
    ///
    /// # Errors
    /// If there is none with one of the names, or `git` does not tell what has changed.
    pub(crate) fn select<'a>(
        &self,
        root: &Path,
        sources: &'a Sources,
    ) -> Result<Selected<'a>, String> {
        let changed = self.changed.then(|| Changed::since(&self.since, root)).transpose()?;
        let is_wanted = |fault: &Fault| {
            let is_kind = self.changed || self.derived == fault.is_derived;
            let is_changed =
                changed.as_ref().is_none_or(|changed| changed.meets(&fault.file, &fault.lines));
            let is_named = self.faults.is_empty() || self.faults.iter().any(|name| fault.is(name));
            is_kind && is_changed && is_named
        };
        let switched = sources.faults.iter().filter(|(_, fault)| is_wanted(fault));
        let selected = Selected {
            switched: switched.map(|(number, fault)| (*number, fault)).collect(),
            unswitched: sources.unswitched.iter().filter(|(fault, _)| is_wanted(fault)).collect(),
        };
        let is_known = |name: &String| selected.all().any(|fault| fault.is(name));
        match self.faults.iter().find(|name| !is_known(name)) {
            Some(unknown) => Err(format!("there is no mutant called \"{unknown}\"")),
            None => Ok(selected),
        }
    }
}

/// The protocols whose scenarios can reach `faults`.
pub(crate) fn touched<'a>(
    scope: &Scope,
    faults: impl IntoIterator<Item = &'a Fault>,
) -> Vec<AnyProtocol> {
    let touched: BTreeSet<_> = faults.into_iter().map(|fault| protocol(&fault.file)).collect();
    let mut features = scope.features();
    features.retain(|feature| touched.contains(feature) || touched.contains(SHARED));
    let is_wanted = |definition: &str| {
        PROTOCOLS.iter().any(|(_, feature, name)| *name == definition && features.contains(feature))
    };
    protocols().into_iter().filter(|definition| is_wanted(definition.name)).collect()
}

/// The quick scenarios, single-replica checks, generated scenarios and random runs of `protocols`.
pub(crate) fn scenarios(protocols: &[AnyProtocol]) -> Vec<String> {
    protocols.iter().flat_map(|it| quick_scenarios(it).into_iter().chain(random_runs(it))).collect()
}

/// The names of the random runs that `check` takes for a protocol of nodes.
fn random_runs(protocol: &AnyProtocol) -> impl Iterator<Item = String> {
    let count = protocol.generated().map_or(0, |it| RandomRuns::Drawn(it).usual_count());
    (0..count).map(|seed| format!("{}{SEPARATOR}{SEED}{seed}", protocol.name))
}
