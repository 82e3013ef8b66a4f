//! Builds a copy of the user's package that contains the mutants. The copy reuses the dependencies
//! that are already compiled.

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use holdfast_mutants::{Seeding, Sources, Written};
use toml::{Table, Value};

use crate::error::Failure;
use crate::mutation::written::{Fate, about, mirror, put_into};

/// The package of this program, and where it was built.
pub(super) struct Package {
    pub(super) folder: PathBuf,
    /// Cargo's target folder.
    target: PathBuf,
    /// The name of the build profile's folder inside `target`.
    profile: String,
}

/// A program in which one mutant is active.
pub(super) struct Mutant {
    pub(super) program: PathBuf,
    switch: Option<u32>,
}

impl Mutant {
    pub(super) fn switched(program: &Path, switch: u32) -> Self {
        Self { program: program.to_owned(), switch: Some(switch) }
    }

    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command.envs(self.switch.map(|switch| (holdfast_switch::VARIABLE, switch.to_string())));
        command
    }
}

impl Package {
    pub(super) fn of_this_program() -> Result<Self, Failure> {
        // Cargo sets this variable for the programs that it runs.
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

    /// Builds one program that contains the mutants, each behind a runtime switch.
    pub(super) fn switched(&self, seeding: Seeding) -> Result<(Sources, PathBuf), String> {
        let (manifest, program) = self.manifest()?;
        let has_library = manifest.parse::<Table>().is_ok_and(|manifest| {
            manifest.get("dependencies").is_some_and(|all| all.get("holdfast").is_some())
        });
        let library = if has_library { "holdfast" } else { "holdfast_check" };
        let cargo = || {
            let mut cargo = self.cargo();
            cargo.args(["--message-format", "json"]);
            cargo
        };
        let seeding = seeding.switching_by(format!("::{library}::switch::"));
        let sources = seeding.build(&self.copy(), |sources| self.write(&sources.texts()), cargo)?;
        Ok((sources, program))
    }

    /// Builds a separate program for a mutant that cannot be switched at runtime. The inner error
    /// says why the mutant is unusable.
    pub(super) fn with(&self, fault: &Written) -> Result<Result<Mutant, Fate>, String> {
        self.write(&BTreeMap::new())?;
        if let Some(why) = put_into(fault, &self.copy())? {
            return Ok(Err(Fate::Unusable(why)));
        }
        let built = self.cargo().output().map_err(|error| format!("cargo: {error}"))?;
        if !built.status.success() {
            let said = String::from_utf8_lossy(&built.stderr);
            return Ok(Err(Fate::Unusable(format!("it does not compile: {said}"))));
        }
        let (_, program) = self.manifest()?;
        Ok(Ok(Mutant { program, switch: None }))
    }

    /// Not the folder of `seed-faults`, which may run at the same time with the same `target`.
    fn copy(&self) -> PathBuf {
        self.target.join("seeded-package")
    }

    /// The command that builds the copy, with the profile of this program.
    fn cargo(&self) -> Command {
        let profile = if self.profile == "debug" { "dev" } else { &self.profile };
        let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.args(["build", "--quiet", "--profile", profile]);
        cargo.current_dir(self.copy()).env("CARGO_TARGET_DIR", &self.target);
        cargo
    }

    /// The manifest of the copy, and the path of its program.
    fn manifest(&self) -> Result<(String, PathBuf), String> {
        let manifest = self.folder.join("Cargo.toml");
        let text = fs::read_to_string(&manifest).map_err(about(&manifest))?;
        let (text, program) = moved(&text, &self.folder)?;
        Ok((text, self.target.join(&self.profile).join(program)))
    }

    /// Writes the copy, with other `texts` for some files.
    fn write(&self, texts: &BTreeMap<PathBuf, String>) -> Result<(), String> {
        let copy = self.copy();
        let other = |path: &Path| texts.get(path.strip_prefix(&self.folder).ok()?).cloned();
        for entry in fs::read_dir(&self.folder).map_err(about(&self.folder))? {
            let entry = entry.map_err(about(&self.folder))?;
            let name = entry.file_name();
            let is_built = entry.path() == self.target || name == "target";
            if !is_built && name != "Cargo.toml" && !name.to_string_lossy().starts_with('.') {
                mirror(&entry.path(), &copy.join(&name), &other)?;
            }
        }
        let manifest = copy.join("Cargo.toml");
        fs::write(&manifest, self.manifest()?.0).map_err(about(&manifest))
    }
}

/// Adapts a manifest to a copy of its package. Also returns the new name of the program, which must
/// not overwrite the original.
fn moved(manifest: &str, folder: &Path) -> Result<(String, String), String> {
    let mut manifest: Table = manifest.parse().map_err(|error| format!("Cargo.toml: {error}"))?;
    for (name, value) in &mut manifest {
        lead_back(value, folder, names_dependencies(name));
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

fn names_dependencies(table: &str) -> bool {
    table.ends_with("dependencies") || table == "patch"
}

/// Makes the paths of dependencies absolute.
fn lead_back(value: &mut Value, folder: &Path, is_in_dependencies: bool) {
    let Value::Table(table) = value else { return };
    for (name, value) in table {
        match value {
            Value::String(path) if is_in_dependencies && name == "path" => {
                *path = folder.join(&*path).display().to_string();
            }
            _ => lead_back(value, folder, is_in_dependencies || names_dependencies(name)),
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
