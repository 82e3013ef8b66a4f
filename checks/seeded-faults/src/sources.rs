//! The sources of all protocols, with a switch for each fault.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_check::faults::{Fault as Listed, about};
use serde::{Deserialize, Serialize};

use crate::derive::derive;
use crate::fault::{Edit, Fault, Place, edited, original};
use crate::protocols::{PROTOCOLS, Scope};
use crate::written::Functions;

/// Numbers for the faults of one file. So a change in it leaves the others as they are compiled.
const BLOCK: u32 = 512;

/// What the handlers of several protocols compute with: logs, and causal contexts. The arithmetic of quorums is constant,
/// so it has no switches: its faults are written by hand.
const ARITHMETIC: [&str; 2] =
    ["models/contract/src/vocabulary/log.rs", "models/contract/src/vocabulary/version.rs"];

/// The places that the compiler refuses to switch, for each file. They are valid for a text of this length.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Refused(BTreeMap<PathBuf, (usize, BTreeSet<Place>)>);

/// A source with switches.
struct Source {
    text: String,
    edits: Vec<Edit>,
    /// The places with their operators, also those of listed faults.
    places: BTreeSet<Place>,
}

/// All sources with switches.
pub(crate) struct Sources {
    files: BTreeMap<PathBuf, Source>,
    /// The faults by number.
    pub(crate) faults: BTreeMap<u32, Fault>,
    /// Listed faults that cannot become a switch.
    pub(crate) alone: Vec<(Fault, Listed)>,
}

impl Refused {
    fn of(&self, file: &Path, text: &str) -> BTreeSet<Place> {
        let known = self.0.get(file).filter(|(length, _)| *length == text.len());
        known.map(|(_, places)| places.clone()).unwrap_or_default()
    }

    fn add(&mut self, file: &Path, text: &str, place: Place) {
        let mut places = self.of(file, text);
        places.insert(place);
        self.0.insert(file.to_owned(), (text.len(), places));
    }
}

impl Sources {
    /// The sources below `root` with switches for the `listed` faults and for those that follow from the handlers.
    ///
    /// # Errors
    /// If a file cannot be read, or is no Rust.
    pub(crate) fn of(
        root: &Path,
        listed: &[Listed],
        scope: &Scope,
        refused: &Refused,
    ) -> Result<Self, String> {
        let mut handlers: BTreeSet<_> = ARITHMETIC.iter().map(PathBuf::from).collect();
        for (folder, ..) in PROTOCOLS {
            handlers.extend(self::handlers(root, Path::new(folder))?);
        }
        let files: BTreeSet<_> =
            handlers.iter().chain(listed.iter().map(|fault| &fault.file)).collect();
        let mut sources =
            Self { files: BTreeMap::new(), faults: BTreeMap::new(), alone: Vec::new() };
        for (at, file) in (0..).zip(files).filter(|(_, file)| scope.includes(file)) {
            let first = at * BLOCK + 1;
            let path = root.join(file);
            let text = fs::read_to_string(&path).map_err(about(&path))?;
            let own = listed.iter().filter(|fault| fault.file == *file);
            let refused = refused.of(file, &text);
            sources.switch(file, text, first, handlers.contains(file), own, &refused)?;
        }
        Ok(sources)
    }

    fn switch<'a>(
        &mut self,
        file: &Path,
        text: String,
        first: u32,
        is_handler: bool,
        listed: impl Iterator<Item = &'a Listed>,
        refused: &BTreeSet<Place>,
    ) -> Result<(), String> {
        let syntax =
            syn::parse_file(&text).map_err(|error| format!("{}: {error}", file.display()))?;
        let (mut edits, mut places, mut next) = (Vec::new(), BTreeSet::new(), first);
        if is_handler {
            let switched = derive(file, &text, &syntax, first, refused);
            for (fault, place) in switched.faults.into_iter().zip(switched.places) {
                self.faults.insert(next, fault);
                places.insert(place);
                next += 1;
            }
            edits = switched.edits;
        }
        let functions = Functions::of(&text, &syntax);
        for listed in listed {
            let fault = functions.fault(listed);
            match functions.switched(listed, next) {
                Ok((more, place)) if !refused.contains(&place) => {
                    self.faults.insert(next, fault);
                    places.insert(place);
                    edits.extend(more);
                    next += 1;
                }
                Ok(_) | Err(_) => self.alone.push((fault, listed.clone())),
            }
        }
        if next - first > BLOCK {
            return Err(format!("{}: more than {BLOCK} faults", file.display()));
        }
        self.files.insert(file.to_owned(), Source { text, edits, places });
        Ok(())
    }

    /// The text of each file with switches.
    pub(crate) fn texts(&self) -> BTreeMap<PathBuf, String> {
        let texts = self.files.iter();
        texts.map(|(file, source)| (file.clone(), edited(&source.text, &source.edits))).collect()
    }

    /// Refuses the switch that has the bytes `start..end` of a file with switches, or else the innermost one around
    /// them. Returns whether there is one.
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
        let is_possible = |place: &&Place| {
            let is_there = match listed {
                Some(listed) => place.operator == *listed,
                None => place.start <= start && end <= place.end,
            };
            is_there && !known.contains(place)
        };
        let around = source.places.iter().filter(is_possible);
        let Some(place) = around.min_by_key(|place| place.end - place.start) else { return false };
        refused.add(file, &source.text, place.clone());
        true
    }
}

/// The files of the protocol in `folder` that change its state: `lib.rs` lists them as sections 2 to 6, and compiles
/// them into nodes, too.
fn handlers(root: &Path, folder: &Path) -> Result<Vec<PathBuf>, String> {
    let source = root.join(folder).join("src");
    let list = source.join("lib.rs");
    let text = fs::read_to_string(&list).map_err(about(&list))?;
    let mut found = Vec::new();
    let mut is_conditional = false;
    for line in text.lines() {
        let declared = line.strip_prefix("pub ").unwrap_or(line).strip_prefix("mod ");
        if let Some((name, section)) = declared.and_then(|declared| declared.split_once("; // §"))
        {
            let is_behaviour = section.starts_with(['2', '3', '4', '5', '6']) && !is_conditional;
            let file = folder.join("src").join(name).with_extension("rs");
            if is_behaviour && root.join(&file).is_file() {
                found.push(file);
            }
        }
        is_conditional = line.starts_with("#[cfg");
    }
    Ok(found)
}
