//! `faults`: which mistakes in a protocol of one's own its scenarios notice.

use std::env;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use clap::Args;
use toml::{Table, Value};

use crate::catalog::{self, program};
use crate::changed::Changed;
use crate::error::Failure;
use crate::faults::{Fate, Fault, about, build, explore, listed, mirror, selected, tell};
use crate::mutants::derived;
use crate::units::duration;
use crate::verdict::Status;

mod missing;
mod nearby;
mod scripts;

use missing::{Place, Questions, seek};

const ABOUT: &str = "\
Puts one mistake after the other into a copy of this package, builds it, and explores the quick scenarios. \
A mistake that none of them notices may show that a scenario or a property is missing. If some configuration of the \
table has a guarantee only without the mistake, the scenario that shows this is printed.

Without a file, the mistakes follow from the sources: other comparisons, statements that are left out, disks that are \
synced later. Some of them are harmless. A file lists your own:

  [[fault]]
  id = \"early\"
  what = \"the primary acknowledges a write before it is stored\"
  file = \"src/protocol.rs\"
  find = \"text that occurs there once\"
  replace = \"what stands there instead\"";

/// How many lines away from a changed one a mistake may be.
const NEAR: usize = 3;

/// How many times longer than all scenarios without a mistake one may take with it. Some mistakes leave it no end.
const SLOWDOWN: u32 = 20;

/// Small scenarios may take this long all the same.
const LEAST_TIME: Duration = Duration::from_secs(5);

/// Which mistakes.
#[derive(Args, Debug)]
#[command(long_about = ABOUT)]
pub struct Faults {
    /// The file that lists them [default: they follow from the sources].
    file: Option<PathBuf>,
    /// Names of those to try: all if none is named.
    names: Vec<String>,
    /// Only mistakes in the lines that differ from the last commit, and next to them.
    #[arg(long)]
    changed: bool,
    /// How long each scenario may take at most.
    #[arg(long, value_name = "TIME", default_value = "2m")]
    time: String,
    /// For a program with a fault: looks for what it violates near the scenarios, and prints a scenario of this name.
    #[arg(long, value_name = "NAME", hide = true)]
    seek: Option<String>,
    /// What is violated without the fault, too.
    #[arg(long, value_name = "PLACE", hide = true, value_parser = Place::read)]
    known: Vec<Place>,
}

/// The package of this program, and where it was built.
struct Package {
    folder: PathBuf,
    /// The folder of everything that cargo builds.
    target: PathBuf,
    /// The folder there for this way of building.
    profile: String,
}

impl Faults {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        if !catalog::is_own() {
            return self.of_this_project();
        }
        if let Some(name) = &self.seek {
            seek(name, &self.known, out)?;
            return Ok(Status::Fine);
        }
        let package = Package::of_this_program()?;
        let faults = match &self.file {
            Some(file) => listed(file).and_then(|faults| selected(faults, &self.names)),
            None => derived(&package.folder),
        };
        let mut faults = faults.map_err(Failure::Usage)?;
        if self.changed {
            let changed = Changed::below(&package.folder).map_err(Failure::Usage)?;
            faults.retain(|fault| is_near(fault, &changed));
        }
        let program_now = env::current_exe()?;
        let begun = Instant::now();
        let sound = explore(&program_now, &package.folder, &self.time).map_err(Failure::Usage)?;
        if let Fate::Caught { scenario, because } = sound {
            let said = format!(
                "{scenario} does not come out as claimed without any fault: {because}. See `{}`",
                program()
            );
            return Err(Failure::Usage(said));
        }
        let limit = duration(&self.time).map_err(Failure::Usage)?;
        let time = (begun.elapsed() * SLOWDOWN).max(LEAST_TIME).min(limit);
        let time = format!("{}ms", time.as_millis());
        let mut questions = Questions::new(&package.folder)?;
        let (mut caught, mut suggested, mut worst) = (0, 0, 0_u8);
        for fault in &faults {
            let (fate, program) = package.seed(fault, &time).map_err(Failure::Usage)?;
            let code = tell(fault, &fate, out)?;
            if let Fate::Survived(_) = fate {
                let missing =
                    questions.missing(&program, &named(&fault.id)).map_err(Failure::Usage)?;
                suggested += usize::from(missing.is_some());
                writeln!(out, "{}", advice(missing))?;
            }
            caught += usize::from(code == 0);
            worst = worst.max(code);
        }
        writeln!(out, "\n{caught} of {} faults caught", faults.len())?;
        if suggested > 0 {
            writeln!(out, "The scenarios above would catch {suggested} more")?;
        }
        status(Some(worst.into()))
    }

    /// Lets `seed-faults` try those of the built-in protocols.
    fn of_this_project(&self) -> Result<Status, Failure> {
        let here = env::current_dir()?;
        let is_root = |folder: &&Path| folder.join("checks/seeded-faults/Cargo.toml").is_file();
        let root = here.ancestors().find(is_root).ok_or_else(|| {
            Failure::Usage("start it in a copy of the sources: it builds them".to_owned())
        })?;
        let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let mut command = Command::new(cargo);
        command.args(["run", "--quiet", "--package", "holdfast-seeded-faults", "--"]);
        command.arg(if self.changed { "--changed" } else { "--derived" });
        command.args(["--time", &self.time]).args(&self.file).args(&self.names);
        status(command.current_dir(root).status()?.code())
    }
}

/// The status for the exit code of the worst fault.
fn status(code: Option<i32>) -> Result<Status, Failure> {
    match code {
        Some(0) => Ok(Status::Fine),
        Some(1) => Ok(Status::Differs),
        _ => Err(Failure::Usage("not every fault could be tried".to_owned())),
    }
}

/// Whether a derived fault, which is called by its file and line, is in changed lines or next to them.
fn is_near(fault: &Fault, changed: &Changed) -> bool {
    let line = fault.id.split(':').nth(1).and_then(|rest| rest.split('-').next()?.parse().ok());
    line.is_none_or(|line: usize| {
        changed.meets(&fault.file, &(line.saturating_sub(NEAR)..=line + NEAR))
    })
}

impl Package {
    fn of_this_program() -> Result<Self, Failure> {
        // Cargo says it to what it runs.
        let folder = match env::var_os("CARGO_MANIFEST_DIR") {
            Some(folder) => PathBuf::from(folder),
            None => env::current_dir()?,
        };
        if !folder.join("Cargo.toml").is_file() {
            let said = format!("{}: there is no package; start it with cargo", folder.display());
            return Err(Failure::Usage(said));
        }
        let program = env::current_exe()?;
        let built = program.parent().unwrap_or(Path::new(""));
        let profile = built.file_name().map(|name| name.display().to_string()).unwrap_or_default();
        let target = built.parent().unwrap_or(built).to_owned();
        Ok(Self { folder, target, profile })
    }

    /// Tries a fault. What the package depends on is compiled already. Returns the program with the fault, too.
    fn seed(&self, fault: &Fault, time: &str) -> Result<(Fate, PathBuf), String> {
        let copy = self.target.join("seeded-faults");
        fs::create_dir_all(&copy).map_err(about(&copy))?;
        for entry in fs::read_dir(&self.folder).map_err(about(&self.folder))? {
            let entry = entry.map_err(about(&self.folder))?;
            let name = entry.file_name();
            let is_built = entry.path() == self.target || name == "target";
            if !is_built && name != "Cargo.toml" && !name.to_string_lossy().starts_with('.') {
                mirror(&entry.path(), &copy.join(&name))?;
            }
        }
        let manifest = self.folder.join("Cargo.toml");
        let text = fs::read_to_string(&manifest).map_err(about(&manifest))?;
        let (text, program) = moved(&text, &self.folder)?;
        let manifest = copy.join("Cargo.toml");
        if !fs::read_to_string(&manifest).is_ok_and(|present| present == text) {
            fs::write(&manifest, text).map_err(about(&manifest))?;
        }
        let program = self.target.join(&self.profile).join(program);
        if let Some(unusable) = fault.put_into(&copy)? {
            return Ok((unusable, program));
        }
        let profile = if self.profile == "debug" { "dev" } else { &self.profile };
        if let Some(unusable) = build(&copy, &self.target, &["--profile", profile])? {
            return Ok((unusable, program));
        }
        Ok((explore(&program, &copy, time)?, program))
    }
}

/// The name of a scenario for a fault.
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

/// The manifest of a package for a copy that stands elsewhere, and the name of its program there: another one, so that
/// it does not replace the program without a fault.
fn moved(manifest: &str, folder: &Path) -> Result<(String, String), String> {
    let mut manifest: Table = manifest.parse().map_err(|error| format!("Cargo.toml: {error}"))?;
    for (name, value) in &mut manifest {
        lead_back(value, folder, is_about_others(name));
    }
    let package = manifest.get_mut("package").and_then(Value::as_table_mut);
    let package = package.ok_or("Cargo.toml has no package")?;
    let name = package.get("name").and_then(Value::as_str).ok_or("the package has no name")?;
    let program = format!("{name}-with-a-fault");
    package.remove("default-run");
    package.insert("autobins".to_owned(), Value::Boolean(false));
    let programs = manifest.entry("bin").or_insert_with(|| {
        let main = Table::from_iter([("path".to_owned(), Value::String("src/main.rs".to_owned()))]);
        Value::Array(vec![Value::Table(main)])
    });
    let first = programs.as_array_mut().and_then(|programs| programs.first_mut()?.as_table_mut());
    let first = first.ok_or("[[bin]] in Cargo.toml lists no program")?;
    first.insert("name".to_owned(), Value::String(program.clone()));
    let text = toml::to_string(&manifest).map_err(|error| format!("Cargo.toml: {error}"))?;
    Ok((text, program))
}

fn is_about_others(table: &str) -> bool {
    table.ends_with("dependencies") || table == "patch"
}

/// Lets relative paths to other packages lead there from any folder.
fn lead_back(value: &mut Value, folder: &Path, is_about_others_here: bool) {
    let Value::Table(table) = value else { return };
    for (name, value) in table {
        match value {
            Value::String(path) if is_about_others_here && name == "path" => {
                *path = folder.join(&*path).display().to_string();
            }
            _ => lead_back(value, folder, is_about_others_here || is_about_others(name)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_builds_another_program_and_finds_the_packages_beside_the_original() {
        let manifest = "[package]\nname = \"my-chain\"\n[dependencies]\nserde = \"1\"\n\
            holdfast = { path = \"../holdfast\" }\n[[test]]\nname = \"all\"\npath = \"tests/all.rs\"\n";
        let (text, program) =
            moved(manifest, Path::new("/projects/chain")).expect("it is a manifest");
        assert_eq!(program, "my-chain-with-a-fault");
        for part in [
            "\"/projects/chain/../holdfast\"",
            "\"tests/all.rs\"",
            "\"my-chain-with-a-fault\"",
            "name = \"my-chain\"",
        ] {
            assert!(text.contains(part), "{part} is not in {text}");
        }
    }
}
