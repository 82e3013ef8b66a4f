//! Reads a database product's configuration files, the files that they include, and lines pasted on
//! the command line. Each setting is classified as modelled, known to be irrelevant, or not
//! understood.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::products::Product;
use crate::products::file::{
    Implication, Role, Statement, foreign_format, names_a_standby, pasted, statements, typed,
};

use super::inputs::{Input, real};
use super::lines::is_alike;
use super::names::{name_in, printed};
use super::unrelated::is_unrelated;
use holdfast_scenarios::error::Failure;

/// The file that PostgreSQL's `ALTER SYSTEM` writes. It overrides all other files.
const ALTERED: &str = "postgresql.auto.conf";

/// The place of pasted lines and flags. They count after all files.
pub(super) const COMMAND_LINE: &str = "command line";

const ONLY_AT_CREATION: &str = "Patroni reads bootstrap.dcs only when it creates a cluster. Pass the output of patronictl \
                                show-config as a further --config";

const REST_OF_A_MANIFEST: &str = "all but the servers' commands and environments";

/// A modelled setting that was given.
#[derive(Clone, Debug)]
pub(super) struct Given {
    pub(super) name: String,
    pub(super) value: String,
    /// The server, topic or resource. Empty: all.
    pub(super) scope: String,
    pub(super) place: String,
    /// Whether a running server has reported it as a fact.
    pub(super) is_reported: bool,
    /// The position of its input.
    pub(super) input: usize,
    /// Why it may not be in force, as a clause.
    pub(super) unconfirmed: Option<String>,
}

impl Given {
    pub(super) fn is_typed(&self) -> bool {
        self.place == COMMAND_LINE
    }
}

/// The settings that were read from files and pasted lines.
#[derive(Debug, Default)]
pub(super) struct Said {
    /// The modelled settings. In each scope, the last one counts.
    pub(super) settings: Vec<Given>,
    /// The files, and then the pasted lines. The last input is the one that is being read.
    pub(super) inputs: Vec<Input>,
    /// The releases that inputs name, each after the position of its input and its scope.
    pub(super) releases: Vec<(usize, String, String)>,
    /// All text that was read, in lower case.
    text: String,
    /// The scope of the next statement. Empty: all.
    scope: String,
    /// The files that others have included.
    included: BTreeSet<PathBuf>,
    /// PostgreSQL's `data_directory`, if the current input names it.
    data_directory: Option<PathBuf>,
    /// Sentences about what was read where.
    pub(super) read: Vec<String>,
    /// The settings that are not understood, each with its place.
    pub(super) not_understood: Vec<String>,
    /// Those of them that [cannot prevent a loss](is_unrelated).
    pub(super) unrelated: BTreeSet<String>,
    /// Included files and parts of manifests that were not read, each with its place. Only their
    /// names accept them.
    pub(super) skipped: Vec<String>,
    /// What the input implies about facts, each with its place and the position of its input.
    pub(super) implied: Vec<(Implication, (String, usize))>,
    /// The names of what was pasted and is not understood.
    pub(super) unknown_names: Vec<String>,
    /// The files that may override settings, and could not be read.
    pub(super) unread: Vec<String>,
    /// The facts that a flag, a pasted line or a running server states.
    pub(super) stated: BTreeSet<String>,
    /// Whether the question is about files, and not about a design.
    pub(super) has_files: bool,
    pub(super) has_pasted_manifest: bool,
    pub(super) has_only_reports: bool,
    /// The named files.
    pub(super) files: Vec<String>,
    /// How many files are reports of a cluster.
    reports: usize,
    /// The files that are being read, each included by the one before.
    open: Vec<PathBuf>,
}

impl Said {
    /// Reads the files that the user names.
    pub(super) fn read_all(
        &mut self,
        product: &Product,
        files: &[&PathBuf],
    ) -> Result<(), Failure> {
        self.has_files = !files.is_empty();
        self.files = files.iter().map(|file| file.display().to_string()).collect();
        let (mut altered, others): (Vec<_>, Vec<_>) =
            self.outermost(product, files).into_iter().partition(|it| it.ends_with(ALTERED));
        let is_altered_named = !altered.is_empty();
        for file in &others {
            self.begin(Input::of(file, None));
            self.read_file(product, file)?;
            let (beside, folder) = (file.with_file_name(ALTERED), self.data_directory.take());
            if product.name == "postgresql" && beside.is_file() {
                altered.push(beside);
            } else if let Some(folder) = folder.filter(|_| !is_altered_named) {
                self.read_altered(product, &folder, file)?;
            }
        }
        let mut seen = BTreeSet::new();
        for file in altered.iter().filter(|it| seen.insert(real(it))) {
            self.begin(Input::of(file, Some(Role::Override)));
            self.read_file(product, file)?;
        }
        // What a server reports of its cluster shows none of its other settings.
        self.has_only_reports =
            self.reports > 0 && self.reports == others.len() && !is_altered_named;
        self.unread.extend(self.has_only_reports.then(|| product.file.0.to_owned()));
        Ok(())
    }

    /// The `files` that no other file includes, without duplicates.
    fn outermost(&self, product: &Product, files: &[&PathBuf]) -> Vec<PathBuf> {
        let mut seen = BTreeSet::new();
        let mut all: Vec<_> =
            files.iter().copied().filter(|it| seen.insert(real(it))).cloned().collect();
        // A pipe can be read only once.
        for file in files.iter().filter(|it| files.len() > 1 && it.is_file()) {
            let mut trial = Self { files: self.files.clone(), ..Self::default() };
            if all.contains(file) && trial.read_file(product, file).is_ok() {
                all.retain(|it| !trial.included.contains(&real(it)));
            }
        }
        all
    }

    fn begin(&mut self, input: Input) {
        self.inputs.push(input);
        self.enter("");
    }

    /// Notes the value of a flag, which applies to all scopes.
    pub(super) fn state(&mut self, name: &str, value: String) {
        self.enter("");
        self.give(name, value, None);
    }

    /// Notes a setting at this `place` in a file, or else on the command line.
    fn give(&mut self, name: &str, value: String, place: Option<String>) {
        self.stated.extend(place.is_none().then(|| name.to_owned()));
        self.settings.push(Given {
            name: name.to_owned(),
            value,
            scope: self.scope.clone(),
            place: place.unwrap_or_else(|| COMMAND_LINE.to_owned()),
            is_reported: false,
            input: self.inputs.len().saturating_sub(1),
            unconfirmed: None,
        });
    }

    /// Whether every word of `name` occurs in the input.
    pub(super) fn mentions(&self, name: &str) -> bool {
        let is_gap = |letter: char| !letter.is_alphanumeric();
        name.to_lowercase().split(is_gap).all(|word| self.text.split(is_gap).any(|it| it == word))
    }

    /// Reads what `ALTER SYSTEM` has set in the data directory that the file `named` names.
    fn read_altered(
        &mut self,
        product: &Product,
        folder: &Path,
        named: &Path,
    ) -> Result<(), Failure> {
        let file = folder.join(ALTERED);
        if !folder.is_absolute() || fs::File::open(&file).is_err() {
            self.unread.push(file.display().to_string());
            return Ok(());
        }
        let before = self.settings.len();
        self.read_file(product, &file)?;
        // The copy of a file from another machine names a folder that this one may have, too.
        let started = fs::read_to_string(folder.join("postmaster.opts")).unwrap_or_default();
        let is_own = started.contains(&*real(named).to_string_lossy());
        if self.settings.len() > before && !started.is_empty() && !is_own {
            self.not_understood
                .push(format!("{}, whose server was started with another file", file.display()));
        }
        Ok(())
    }

    /// Reads pasted lines. What is not understood is noted without its value, which may be a
    /// password.
    ///
    /// # Errors
    /// If a value is invalid, or a name is a slip of the pen.
    pub(super) fn read_pasted(
        &mut self,
        product: &Product,
        lines: &[String],
    ) -> Result<(), Failure> {
        self.begin(Input::default());
        for (line, number) in lines.iter().zip(1..) {
            self.text += &format!("{}\n", line.to_lowercase());
            let mut all = typed(product, line).map_err(|wrong| {
                Failure::Usage(if line.contains('\n') {
                    wrong
                } else {
                    wrong.replacen("line 1: ", "", 1)
                })
            })?;
            for statement in &mut all {
                match statement {
                    Statement::NotUnderstood(..) if Path::new(line).is_file() => {
                        let advice =
                            format!("{line} is a file, not a setting: pass it with --config");
                        return Err(Failure::Usage(advice));
                    }
                    Statement::NotUnderstood(_, name) => {
                        refuse_a_slip(product, name)?;
                        self.unknown_names.push(name.clone());
                    }
                    Statement::Include { path, .. } => {
                        self.unknown_names.push(format!("include '{path}'"));
                    }
                    Statement::DataDirectory(_) => {
                        self.unknown_names.push("data_directory".to_owned())
                    }
                    Statement::Scope(scope) if scope.starts_with("connection ") => {
                        *scope =
                            format!("{scope} of argument {number}").replace("in line 1 of", "in");
                    }
                    _ => {}
                }
            }
            if let ([Statement::Harmless], Some((name, _))) = (&all[..], pasted(line)) {
                self.read.push(format!("{name}: known not to matter."));
            }
            self.enter("");
            self.take(product, all, None)?;
        }
        self.not_understood.extend(self.data_directory.take().map(|_| "data_directory".to_owned()));
        Ok(())
    }

    /// Reads a file of the current input. The first file gives the input its role, and is refused
    /// unless it is the product's.
    fn read_file(&mut self, product: &Product, file: &Path) -> Result<(), Failure> {
        let original = decoded(
            &fs::read(file).map_err(Failure::while_doing(format!("reading {}", file.display())))?,
        );
        let foreign = || foreign_format(file, &original).map(|it| not_read(product, file, it));
        let all = statements(product, &original).map_err(|wrong| {
            foreign().unwrap_or_else(|| Failure::Usage(format!("{}, {wrong}", file.display())))
        })?;
        let input = self.inputs.last_mut().filter(|it| it.role.is_none());
        let (is_first, unknown) = (input.is_some(), self.not_understood.len());
        if let Some(input) = input {
            input.role = Some(Role::of(product, &original, &all));
            input.names_a_standby = names_a_standby(product, &original);
        }
        let (mut found, mut harmless, mut others) = (Vec::new(), 0, 0);
        let text = original.to_lowercase();
        self.text += &format!("{text}\n");
        if matches!(all.first(), Some(Statement::Manifest)) {
            let mut names = product.aliases.iter().chain([&product.name]);
            others += usize::from(names.any(|name| text.contains(name)));
        }
        let is_report = all.iter().any(|it| matches!(it, Statement::Report));
        self.reports += usize::from(is_report);
        others += usize::from(is_report);
        for statement in &all {
            match statement {
                Statement::Modelled(it) => found.push(it.setting.written(&it.value)),
                Statement::Release(release) => found.push(format!("release {release}")),
                Statement::Harmless => harmless += 1,
                Statement::Scope(scope) => others += usize::from(!scope.is_empty()),
                Statement::Include { .. }
                | Statement::DataDirectory(_)
                | Statement::NearMiss(..) => {
                    others += 1;
                }
                _ => {}
            }
        }
        self.note_unrelated(product, &all, (file, &text));
        self.open.push(real(file));
        self.take(product, all, Some(file))?;
        self.open.pop();
        let count = found.len() + harmless + others;
        if count == 0 && is_first {
            let unknown = &self.not_understood[unknown..];
            return Err(foreign().unwrap_or_else(|| no_known_setting(product, file, unknown)));
        }
        if count == 0 && !self.open.is_empty() {
            return Ok(());
        }
        found.dedup();
        let modelled = if found.is_empty() {
            "no setting that is modelled".to_owned()
        } else {
            found.join(", ")
        };
        let more = if harmless == 0 {
            String::new()
        } else {
            format!(" Known not to matter: {harmless} more.")
        };
        self.read.push(format!("{}: {modelled}.{more}", file.display()));
        Ok(())
    }

    fn note_unrelated(
        &mut self,
        product: &Product,
        all: &[Statement],
        (file, text): (&Path, &str),
    ) {
        let lines = Vec::from_iter(text.lines());
        for statement in all {
            if let Statement::NotUnderstood(line, name) = statement
                && let Some(written) = lines.get(line.wrapping_sub(1))
                && is_unrelated(product, name, written)
            {
                let place = format!("{}:{line}", file.display());
                self.unrelated.insert(placed(name.clone(), Some(place)));
            }
        }
    }

    /// Whether the user has passed the file that the `manifest` mounts from `path`.
    fn is_passed(&self, path: &str, manifest: Option<&Path>) -> bool {
        let mounted = manifest.map(|it| real(&real(it).with_file_name(path)));
        self.files.iter().any(|it| Some(real(Path::new(it))) == mounted)
    }

    /// Takes the statements of a file, or else of the command line.
    fn take(
        &mut self,
        product: &Product,
        all: Vec<Statement>,
        file: Option<&Path>,
    ) -> Result<(), Failure> {
        let place = |line| file.map(|file| format!("{}:{line}", file.display()));
        let index = self.inputs.len().saturating_sub(1);
        for statement in all {
            if let Some(input) = self.inputs.last_mut() {
                input.note(&self.scope, &statement);
            }
            match statement {
                Statement::Modelled(it) => self.give(it.setting.name, it.value, place(it.line)),
                Statement::OnlyAtCreation => {
                    if let Some(given) = self.settings.last_mut() {
                        given.unconfirmed = Some(ONLY_AT_CREATION.to_owned());
                    }
                }
                Statement::Scope(scope) => {
                    match file.filter(|_| scope.starts_with("connection ")) {
                        Some(file) => self.enter(&format!("{scope} of {}", file.display())),
                        None => self.enter(&scope),
                    }
                }
                Statement::Release(release) => {
                    self.releases.push((index, self.scope.clone(), release))
                }
                Statement::Stated(fact) => {
                    let last = self.settings.last_mut().filter(|it| it.name == fact);
                    last.into_iter().for_each(|given| given.is_reported = true);
                    self.stated.insert(fact.to_owned());
                }
                Statement::Manifest => {
                    let name = file.map_or("manifest".to_owned(), |it| it.display().to_string());
                    self.skipped.push(format!("{name} ({REST_OF_A_MANIFEST})"));
                    self.has_pasted_manifest |= file.is_none();
                    self.has_files = true;
                }
                Statement::Skipped(_, name) if self.is_passed(&name, file) => {}
                Statement::Skipped(line, name) => self.skipped.push(placed(name, place(line))),
                Statement::Implied(it) => {
                    let place = place(it.line).unwrap_or_else(|| COMMAND_LINE.to_owned());
                    self.implied.push((it, (place, index)));
                }
                Statement::Harmless | Statement::Report => {}
                Statement::Include { path, .. } if file.is_none() => {
                    self.not_understood.push(format!("the included {path}, which was not read"));
                }
                Statement::Include { path, is_optional } => {
                    self.include(product, &path, is_optional)?
                }
                Statement::DataDirectory(folder) => self.data_directory = Some(folder.into()),
                Statement::NotUnderstood(line, name) => {
                    self.not_understood.push(placed(name, place(line)));
                }
                Statement::NearMiss(line, why) => {
                    self.read.push(place(line).map_or(why.clone(), |it| format!("{it}: {why}")));
                }
            }
        }
        self.not_understood.dedup();
        Ok(())
    }

    /// Begins the statements about a server, topic or resource. If `scope` is empty, about all of
    /// the current files.
    fn enter(&mut self, scope: &str) {
        scope.clone_into(&mut self.scope);
        let input = self.inputs.last_mut().filter(|it| !it.scopes.contains(&self.scope));
        if let Some(input) = input.filter(|_| !scope.is_empty()) {
            input.scopes.push(self.scope.clone());
        }
    }

    /// Reads what the current file includes, if that is below the folder of the first one.
    /// Elsewhere, a copy of the file would meet the files of another server.
    fn include(
        &mut self,
        product: &Product,
        written: &str,
        is_optional: bool,
    ) -> Result<(), Failure> {
        let folder = |file: Option<&PathBuf>| {
            file.and_then(|it| it.parent()).map(Path::to_owned).unwrap_or_default()
        };
        let (first, path) = (folder(self.open.first()), folder(self.open.last()).join(written));
        match fs::canonicalize(&path) {
            Ok(path) if path.starts_with(&first) && path.is_dir() => {
                let files =
                    fs::read_dir(&path).and_then(|all| all.map(|it| Ok(it?.path())).collect());
                let mut files: Vec<_> =
                    files.map_err(Failure::while_doing(format!("reading {}", path.display())))?;
                let is_hidden = |file: &Path| {
                    file.file_name().is_some_and(|it| it.as_encoded_bytes().starts_with(b"."))
                };
                // PostgreSQL reads *.conf alone, and MySQL *.cnf.
                let extension = Path::new(product.file.0).extension();
                files.retain(|file| file.extension() == extension && !is_hidden(file));
                files.sort();
                files
                    .iter()
                    .try_for_each(|file| self.include(product, &file.to_string_lossy(), false))
            }
            Ok(path) if path.starts_with(&first) && !self.open.contains(&path) => {
                self.read_included(product, &path)
            }
            Err(_) if is_optional && path.starts_with(&first) => Ok(()),
            Ok(_) | Err(_) => {
                self.skipped.push(format!("{written} (included, but not read)"));
                self.copies(&path).iter().try_for_each(|file| self.read_included(product, file))
            }
        }
    }

    fn read_included(&mut self, product: &Product, file: &Path) -> Result<(), Failure> {
        self.included.insert(real(file));
        self.read_file(product, file)
    }

    /// The files that the user has passed for an `included` file or folder. They have its name, and
    /// are all in one folder.
    fn copies(&self, included: &Path) -> Vec<PathBuf> {
        let mut all: Vec<_> = self.files.iter().map(PathBuf::from).collect();
        all.retain(|file| {
            file.is_file()
                && file.ancestors().take(2).any(|it| it.file_name() == included.file_name())
                && self.open.iter().all(|it| it.file_name() != real(file).file_name())
        });
        all.sort();
        if all.windows(2).all(|two| two[0].parent() == two[1].parent()) { all } else { Vec::new() }
    }
}

fn placed(name: String, place: Option<String>) -> String {
    name + &place.map(|place| format!(" ({place})")).unwrap_or_default()
}

/// The error for a file in a `format` that is not read.
fn not_read(product: &Product, file: &Path, format: &str) -> Failure {
    Failure::Usage(format!(
        "{}: this looks like {format}, which Holdfast does not read. Pass a file like {}, or each setting as an argument: name=value",
        file.display(),
        product.file.0
    ))
}

/// The error for a file in which no setting is known to be the product's. It has these `unknown`
/// ones.
fn no_known_setting(product: &Product, file: &Path, unknown: &[String]) -> Failure {
    let (file, name, usual) = (file.display(), product.words.name, product.file.0);
    if !unknown.is_empty() && unknown.iter().all(|entry| name_in(entry).is_empty()) {
        return Failure::Usage(format!(
            "{file}: this is plain text, but Holdfast expected YAML or JSON like {usual}"
        ));
    }
    let unknown = printed(unknown);
    let names: Vec<_> = unknown.iter().take(3).map(|entry| name_in(entry)).collect();
    Failure::Usage(if names.is_empty() {
        format!("{file}: no setting of {name} was found; expected a file like {usual}")
    } else {
        format!(
            "{file}: Holdfast knows no setting of {name} in this file, which has {}. Either it is another program's file, or \
             Holdfast lacks these settings: then leave out --config, and ask about the design",
            names.join(", ")
        )
    })
}

/// An error if `name` is that of a modelled setting with a slip of the pen.
fn refuse_a_slip(product: &Product, name: &str) -> Result<(), Failure> {
    let mut alike = product.settings.iter().filter(|known| is_alike(known.name, name));
    match alike.next().filter(|_| product.setting(name).is_none()) {
        Some(meant) => Err(Failure::Usage(format!(
            "{name} is no setting of {}: did you mean {}?",
            product.words.name, meant.name
        ))),
        None => Ok(()),
    }
}

/// Text in UTF-8 or UTF-16, with any line ends. Comments are often in other encodings, settings are
/// in ASCII.
fn decoded(bytes: &[u8]) -> String {
    let text = holdfast_judge::input::decode(bytes.to_vec()).ok();
    let text = text.unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned());
    text.replace("\r\n", "\n").replace('\r', "\n")
}
