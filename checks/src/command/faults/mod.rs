//! The command `faults`: mutation testing for a protocol in a user's own package. It reports which
//! bugs the package's scenarios detect.

use std::collections::BTreeSet;
use std::env;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use holdfast_mutants::{Fault, Seeding};

use crate::catalog;
use crate::change::Changed;
use crate::error::Failure;
use crate::mutation::edits::{delayed_syncs, handlers};
use crate::mutation::written::{Fate, listed, print_fate, selected};
use crate::verdict::Status;
use holdfast_text::duration;

mod missing;
mod nearby;
mod package;
mod scripts;
mod searches;

use missing::{Questions, ViolationId, seek};
use package::{Mutant, Package};
use searches::Searches;

const ABOUT: &str = "\
Builds a copy of this package in which each bug (a mutant) can be switched on, and explores the quick scenarios with one bug at a \
time. If no scenario detects a bug, a scenario or a property may be missing. The command then looks for a configuration of your \
scenarios in which the bug breaks a guarantee, and prints a new scenario that shows this.

Without a file, the bugs are derived from the sources. For example, a comparison is changed, a condition becomes always true or \
always false, a statement or a field is left out, or the disk is synced later. Some of these bugs are harmless. You can also list \
your own bugs in a file:

  [[fault]]
  id = \"early\"
  what = \"the primary acknowledges a write before it is stored\"
  file = \"src/protocol.rs\"
  find = \"text that occurs exactly once in that file\"
  replace = \"the text that replaces it\"";

/// Options of `faults`.
#[derive(Args, Debug)]
#[command(long_about = ABOUT)]
pub struct Faults {
    /// The file that lists the bugs [default: derive them from the sources].
    file: Option<PathBuf>,
    /// The names of the bugs to try [default: all].
    names: Vec<String>,
    /// Tries only the bugs in functions that differ from the last commit.
    #[arg(long)]
    changed: bool,
    /// The time after which a search that hangs is ended. Such a search has detected nothing.
    #[arg(long, value_name = "TIME", default_value = "2m")]
    time: String,
    /// For a program with a fault: explores the scenarios that its input names, and prints the
    /// results.
    #[arg(long, hide = true)]
    work: bool,
    /// For a program with a fault: looks for what it violates near the scenarios, and prints a
    /// scenario of this name.
    #[arg(long, value_name = "NAME", hide = true)]
    seek: Option<String>,
    /// What is violated without the fault, too.
    #[arg(long, value_name = "PLACE", hide = true, value_parser = ViolationId::read)]
    known: Vec<ViolationId>,
}

impl Faults {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        if !catalog::is_own() {
            return self.of_this_project();
        }
        let time = duration(&self.time).map_err(Failure::Usage)?;
        if self.work {
            searches::work(out).map_err(Failure::Usage)?;
            return Ok(Status::Fine);
        }
        if let Some(name) = &self.seek {
            seek(name, &self.known, out)?;
            return Ok(Status::Fine);
        }
        let package = Package::of_this_program()?;
        let seeding = self.seeding(&package.folder).map_err(Failure::Usage)?;
        let changed = self.changed.then(|| Changed::below(&package.folder));
        let changed = changed.transpose().map_err(Failure::Usage)?;
        let is_wanted =
            |fault: &Fault| changed.as_ref().is_none_or(|it| it.meets(&fault.file, &fault.lines));
        let (sources, program) = package.switched(seeding).map_err(Failure::Usage)?;
        let searches = Searches::measure(&Mutant::switched(&program, 0), &package.folder, time);
        let searches = searches.map_err(Failure::Usage)?;
        let questions = Questions::new(&package.folder)?;
        let mut trials = Trials { searches, questions, codes: Vec::new(), suggested: 0 };
        for (switch, fault) in sources.faults.iter().filter(|(_, fault)| is_wanted(fault)) {
            trials.try_one(fault, Ok(Mutant::switched(&program, *switch)), out)?;
        }
        for (fault, written) in sources.unswitched.iter().filter(|(fault, _)| is_wanted(fault)) {
            trials.try_one(fault, package.with(written).map_err(Failure::Usage)?, out)?;
        }
        trials.finish(out)
    }

    /// The mutants that the file lists or, without a file, those derived from the sources.
    fn seeding(&self, folder: &Path) -> Result<Seeding, String> {
        let (handlers, written) = match &self.file {
            Some(file) => (BTreeSet::new(), selected(listed(file)?, &self.names)?),
            None => (handlers(folder)?, delayed_syncs(folder)?),
        };
        Ok(Seeding::new(folder, handlers, written))
    }

    /// Runs `seed-faults`, which tests the mutants of the built-in protocols.
    fn of_this_project(&self) -> Result<Status, Failure> {
        let here = env::current_dir()?;
        let is_root = |folder: &&Path| folder.join("checks/mutation/seed-faults/main.rs").is_file();
        let root = here.ancestors().find(is_root).ok_or_else(|| {
            Failure::Usage("start it in a copy of the sources: it builds them".to_owned())
        })?;
        let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let mut command = Command::new(cargo);
        command.args(["run", "--quiet", "--bin", "seed-faults", "--"]);
        command.arg(if self.changed { "--changed" } else { "--derived" });
        command.args(["--time", &self.time]).args(&self.file).args(&self.names);
        status(command.current_dir(root).status()?.code())
    }
}

/// The mutants that were tried so far.
struct Trials<'a> {
    searches: Searches<'a>,
    questions: Questions,
    /// The exit code for each mutant.
    codes: Vec<u8>,
    /// The number of survivors for which a scenario was found.
    suggested: usize,
}

impl Trials<'_> {
    /// Explores the scenarios with a mutant, if it could be built, and prints the result.
    fn try_one(
        &mut self,
        fault: &Fault,
        mutant: Result<Mutant, Fate>,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let (fate, is_complete) = match &mutant {
            Ok(mutant) => self.searches.fate(mutant).map_err(Failure::Usage)?,
            Err(unusable) => (unusable.clone(), false),
        };
        self.codes.push(print_fate(fault, &fate, out)?);
        // If a scenario does not finish, its larger variations would not finish either.
        if is_complete && let (Fate::Survived(_), Ok(mutant)) = (fate, mutant) {
            let missing =
                self.questions.missing(&mutant, &named(&fault.id)).map_err(Failure::Usage)?;
            self.suggested += usize::from(missing.is_some());
            writeln!(out, "{}", advice(missing))?;
        }
        Ok(())
    }

    fn finish(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let caught = self.codes.iter().filter(|code| **code == 0).count();
        writeln!(out, "\n{caught} of {} faults caught", self.codes.len())?;
        if self.suggested > 0 {
            writeln!(out, "The scenarios above would catch {} more", self.suggested)?;
        }
        status(Some(self.codes.into_iter().max().unwrap_or_default().into()))
    }
}

/// Converts the worst exit code of all mutants into a status.
fn status(code: Option<i32>) -> Result<Status, Failure> {
    match code {
        Some(0) => Ok(Status::Fine),
        Some(1) => Ok(Status::Differs),
        _ => Err(Failure::Usage("not every fault could be tried".to_owned())),
    }
}

/// The name for a scenario that detects the mutant `fault`.
fn named(fault: &str) -> String {
    let words = fault.split(|c: char| !c.is_ascii_alphanumeric());
    format!("detects-{}", words.collect::<Vec<_>>().join("-"))
}

fn advice(missing: Option<String>) -> String {
    match missing {
        Some(scenario) => format!("This scenario would detect it:\n\n{scenario}"),
        None => "Nothing near the scenarios shows a difference, nor do random walks: it may be harmless, or take \
                 more requests and faults than they have."
            .to_owned(),
    }
}
