//! A protocol's source files, rewritten so that they contain a run-time switch for each mutant.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::derive::derive;
use crate::fault::{Edit, Fault, Site, edited, original};
use crate::written::{Functions, Written};

/// The number of switch ids reserved for each file, so that editing one file does not renumber and
/// recompile the others.
const BLOCK: u32 = 1_024;

/// The path by which switches are called, unless a seeding has another.
const SWITCHES: &str = "::holdfast_switch::";

/// The mutants to insert into the sources below a folder.
#[derive(Clone, Debug)]
pub struct Seeding {
    root: PathBuf,
    handlers: BTreeSet<PathBuf>,
    written: Vec<Written>,
    switches: String,
}

/// The sites that the compiler refuses to switch, for each file. They are valid for a text of this
/// length.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Refused(BTreeMap<PathBuf, (usize, BTreeSet<Site>)>);

/// A source with switches.
struct Source {
    text: String,
    edits: Vec<Edit>,
    /// The sites with their operators, also those of handwritten mutants.
    sites: BTreeSet<Site>,
}

/// All sources with switches.
#[non_exhaustive]
pub struct Sources {
    files: BTreeMap<PathBuf, Source>,
    /// The mutants, by the number of their switch.
    pub faults: BTreeMap<u32, Fault>,
    /// Handwritten mutants that cannot become a switch, and need a build of their own.
    pub unswitched: Vec<(Fault, Written)>,
}

impl Refused {
    fn of(&self, file: &Path, text: &str) -> BTreeSet<Site> {
        let known = self.0.get(file).filter(|(length, _)| *length == text.len());
        known.map(|(_, sites)| sites.clone()).unwrap_or_default()
    }

    fn add(&mut self, file: &Path, text: &str, site: Site) {
        let mut sites = self.of(file, text);
        sites.insert(site);
        self.0.insert(file.to_owned(), (text.len(), sites));
    }
}

impl Seeding {
    /// Combines the mutants derived from the files `handlers` with the `written` ones. Paths are
    /// relative to `root`.
    #[must_use]
    pub fn new(root: &Path, handlers: BTreeSet<PathBuf>, written: Vec<Written>) -> Self {
        Self { root: root.to_owned(), handlers, written, switches: SWITCHES.to_owned() }
    }

    /// Sets the path by which the sources reach the package `holdfast-switch`, such as
    /// `::holdfast::switch::`.
    #[must_use]
    pub fn switching_by(self, switches: String) -> Self {
        Self { switches, ..self }
    }

    /// The sources with all switches, also those that the compiler would refuse.
    ///
    /// # Errors
    /// If a file cannot be read, or is not valid Rust.
    pub fn unbuilt(&self) -> Result<Sources, String> {
        self.without(&Refused::default())
    }

    pub(crate) fn without(&self, refused: &Refused) -> Result<Sources, String> {
        let written = self.written.iter().map(|fault| &fault.file);
        let files: BTreeSet<_> = self.handlers.iter().chain(written).collect();
        let mut sources =
            Sources { files: BTreeMap::new(), faults: BTreeMap::new(), unswitched: Vec::new() };
        for (at, file) in (0..).zip(files) {
            let path = self.root.join(file);
            let text = fs::read_to_string(&path);
            let text = text.map_err(|error| format!("{}: {error}", path.display()))?;
            let own = self.written.iter().filter(|fault| fault.file == *file);
            let refused = refused.of(file, &text);
            sources.switch(
                file,
                text,
                at * BLOCK + 1,
                self.handlers.contains(file),
                own,
                &refused,
            )?;
        }
        for edit in sources.files.values_mut().flat_map(|source| &mut source.edits) {
            edit.text = edit.text.replace(SWITCHES, &self.switches);
        }
        Ok(sources)
    }
}

impl Sources {
    fn switch<'a>(
        &mut self,
        file: &Path,
        text: String,
        first: u32,
        is_handler: bool,
        listed: impl Iterator<Item = &'a Written>,
        refused: &BTreeSet<Site>,
    ) -> Result<(), String> {
        let syntax =
            syn::parse_file(&text).map_err(|error| format!("{}: {error}", file.display()))?;
        let (mut edits, mut sites, mut next) = (Vec::new(), BTreeSet::new(), first);
        if is_handler {
            let switched = derive(file, &text, &syntax, first, refused);
            for (fault, site) in switched.faults.into_iter().zip(switched.sites) {
                self.faults.insert(next, fault);
                sites.insert(site);
                next += 1;
            }
            sites.extend(switched.counters);
            edits = switched.edits;
        }
        let functions = Functions::of(&text, &syntax);
        for listed in listed {
            let fault = functions.fault(listed);
            match functions.switched(listed, next) {
                Ok((more, site)) if !refused.contains(&site) => {
                    self.faults.insert(next, fault);
                    sites.insert(site);
                    edits.extend(more);
                    next += 1;
                }
                Ok(_) | Err(_) => self.unswitched.push((fault, listed.clone())),
            }
        }
        if next - first > BLOCK {
            return Err(format!("{}: more than {BLOCK} faults", file.display()));
        }
        self.files.insert(file.to_owned(), Source { text, edits, sites });
        Ok(())
    }

    /// The text of each file with switches.
    #[must_use]
    pub fn texts(&self) -> BTreeMap<PathBuf, String> {
        let texts = self.files.iter();
        texts.map(|(file, source)| (file.clone(), edited(&source.text, &source.edits))).collect()
    }

    /// Refuses the switch that has the bytes `start..end` of a file with switches, or else the
    /// innermost one around them. Returns whether there is one.
    pub(crate) fn refuse(
        &self,
        file: &Path,
        (start, end): (usize, usize),
        refused: &mut Refused,
    ) -> bool {
        let Some(source) = self.files.get(file) else { return false };
        let (start, edit) = original(&source.edits, start);
        let (end, _) = original(&source.edits, end);
        let known = refused.of(file, &source.text);
        let listed = edit.and_then(|edit| edit.listed.as_ref());
        let is_possible = |site: &&Site| {
            let is_there = match listed {
                Some(listed) => site.operator == *listed,
                None => site.start <= start && end <= site.end,
            };
            is_there && !known.contains(site)
        };
        let around = source.sites.iter().filter(is_possible);
        let Some(site) = around.min_by_key(|site| site.end - site.start) else { return false };
        refused.add(file, &source.text, site.clone());
        true
    }
}
