//! Reads a database product's configuration files, the files that they include, and lines pasted on the command line. Each setting is
//! classified as modelled, known to be irrelevant, or not understood.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_products::Product;
use holdfast_products::file::{Implication, Statement, pasted, statements, typed};

use super::lines::is_alike;
use crate::error::Failure;
use crate::files::failed;

/// What `ALTER SYSTEM` of PostgreSQL writes. It counts after all other files.
const ALTERED: &str = "postgresql.auto.conf";

/// The place of pasted lines and flags. They count after all files.
pub(super) const COMMAND_LINE: &str = "command line";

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
}

impl Given {
    pub(super) fn is_typed(&self) -> bool {
        self.place == COMMAND_LINE
    }
}

/// What files and pasted lines say.
#[derive(Debug, Default)]
pub(super) struct Said {
    /// The modelled settings. In each scope, the last one counts.
    pub(super) settings: Vec<Given>,
    /// The servers, topics and resources that have settings of their own.
    pub(super) scopes: Vec<String>,
    /// The releases that files name, each with its scope.
    pub(super) releases: Vec<(String, String)>,
    /// The scope of the next statement. Empty: all.
    scope: String,
    /// The folder of the files that are being read, if there are those of several servers.
    server: String,
    /// PostgreSQL's `data_directory`, if those files name it.
    data_directory: Option<PathBuf>,
    /// Sentences about what was read where.
    pub(super) read: Vec<String>,
    /// The settings that are not understood, each with its place.
    pub(super) not_understood: Vec<String>,
    /// Included files and parts of manifests that were not read, each with its place. Only their names accept them.
    pub(super) skipped: Vec<String>,
    /// What the input implies about facts, each with its place.
    pub(super) implied: Vec<(Implication, String)>,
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
    /// Reads the files that the user names. Folders with files of the same name are those of different servers.
    pub(super) fn read_all(
        &mut self,
        product: &Product,
        files: &[&PathBuf],
    ) -> Result<(), Failure> {
        self.has_files = !files.is_empty();
        self.files = files.iter().map(|file| file.display().to_string()).collect();
        let has_twin = |file: &PathBuf| {
            files.iter().any(|other| other.file_name() == file.file_name() && *other != file)
        };
        let mut servers = BTreeMap::<String, Vec<&Path>>::new();
        for file in files {
            let is_apart = files.iter().any(|it| it.parent() == file.parent() && has_twin(it));
            let folder = file.parent().filter(|_| is_apart);
            let server =
                folder.map(|it| format!("the server in {}", Path::new(".").join(it).display()));
            servers.entry(server.unwrap_or_default()).or_default().push(file);
        }
        for (server, files) in servers {
            self.server = server;
            self.read_server(product, &files)?;
        }
        self.server.clear();
        // What a server reports of its cluster shows none of its other settings.
        self.has_only_reports = self.reports > 0 && self.reports == files.len();
        self.unread.extend(self.has_only_reports.then(|| product.file.0.to_owned()));
        Ok(())
    }

    /// Reads the files of one server.
    fn read_server(&mut self, product: &Product, files: &[&Path]) -> Result<(), Failure> {
        let (altered, others): (Vec<&Path>, _) = files.iter().partition(|it| it.ends_with(ALTERED));
        let first = self.settings.len();
        for file in others {
            let own = self.settings.len();
            let unknown = self.not_understood.len();
            self.enter("");
            if self.read_file(product, file)? == 0 {
                return Err(no_known_setting(product, file, &self.not_understood[unknown..]));
            }
            let (earlier, own) = self.settings[first..].split_at(own - first);
            self.not_understood.extend(contradictions(earlier, own));
        }
        self.enter("");
        if product.name != "postgresql" {
            return altered.iter().try_for_each(|file| self.read_file(product, file).map(drop));
        }
        let beside = files.iter().map(|file| file.with_file_name(ALTERED)).find(|it| it.is_file());
        match (altered.first().map(|it| it.to_path_buf()).or(beside), self.data_directory.take()) {
            (Some(file), _) => self.read_file(product, &file).map(drop),
            (None, Some(folder)) => self.read_altered(product, &folder, files),
            (None, None) => Ok(()),
        }
    }

    /// Reads what `ALTER SYSTEM` has set in the data directory that `files` name.
    fn read_altered(
        &mut self,
        product: &Product,
        folder: &Path,
        files: &[&Path],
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
        let is_own = |file: &&Path| {
            fs::canonicalize(file).is_ok_and(|file| started.contains(&*file.to_string_lossy()))
        };
        if self.settings.len() > before && !started.is_empty() && !files.iter().any(is_own) {
            self.not_understood
                .push(format!("{}, whose server was started with another file", file.display()));
        }
        Ok(())
    }

    /// Reads pasted lines. What is not understood is noted without its value, which may be a password.
    ///
    /// # Errors
    /// If a value is invalid, or a name is a slip of the pen.
    pub(super) fn read_pasted(
        &mut self,
        product: &Product,
        lines: &[String],
    ) -> Result<(), Failure> {
        for (line, number) in lines.iter().zip(1..) {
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

    /// Returns the number of statements that are known to be the product's.
    fn read_file(&mut self, product: &Product, file: &Path) -> Result<usize, Failure> {
        let text = decoded(&fs::read(file).map_err(failed("reading", file))?);
        let all = statements(product, &text)
            .map_err(|wrong| Failure::Usage(format!("{}, {wrong}", file.display())))?;
        let (mut found, mut harmless, mut others) = (Vec::new(), 0, 0);
        let text = text.to_lowercase();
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
                Statement::Include { .. } | Statement::DataDirectory(_) => others += 1,
                _ => {}
            }
        }
        self.open.push(fs::canonicalize(file).unwrap_or_else(|_| file.to_owned()));
        self.take(product, all, Some(file))?;
        self.open.pop();
        let count = found.len() + harmless + others;
        if count == 0 && !self.open.is_empty() {
            return Ok(0);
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
        Ok(count)
    }

    /// Takes the statements of a file, or else of the command line.
    fn take(
        &mut self,
        product: &Product,
        all: Vec<Statement>,
        file: Option<&Path>,
    ) -> Result<(), Failure> {
        let place = |line| file.map(|file| format!("{}:{line}", file.display()));
        for statement in all {
            match statement {
                Statement::Modelled(it) => {
                    let (name, scope) = (it.setting.name.to_owned(), self.scope.clone());
                    let place = place(it.line).unwrap_or_else(|| COMMAND_LINE.to_owned());
                    self.stated.extend(file.is_none().then(|| name.clone()));
                    self.settings.push(Given {
                        name,
                        value: it.value,
                        scope,
                        place,
                        is_reported: false,
                    });
                }
                Statement::Scope(scope) => {
                    match file.filter(|_| scope.starts_with("connection ")) {
                        Some(file) => self.enter(&format!("{scope} of {}", file.display())),
                        None => self.enter(&scope),
                    }
                }
                Statement::Release(release) => self.releases.push((self.scope.clone(), release)),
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
                Statement::Skipped(line, name) => self.skipped.push(placed(name, place(line))),
                Statement::Implied(it) => {
                    let place = place(it.line).unwrap_or_else(|| COMMAND_LINE.to_owned());
                    self.implied.push((it, place));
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
                other => self.not_understood.push(format!("{other:?}")),
            }
        }
        Ok(())
    }

    /// Begins the statements about a server, topic or resource. If `scope` is empty, about all of the current files.
    fn enter(&mut self, scope: &str) {
        self.scope = match (scope, &*self.server) {
            ("", server) => server.to_owned(),
            (scope, "") => scope.to_owned(),
            (scope, server) => format!("{scope} of {server}"),
        };
        if !self.scope.is_empty() && !self.scopes.contains(&self.scope) {
            self.scopes.push(self.scope.clone());
        }
    }

    /// Reads what the current file includes, if that is below the folder of the first one. Elsewhere, a copy of the file
    /// would meet the files of another server.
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
                let mut files: Vec<_> = files.map_err(failed("reading", &path))?;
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
                self.read_file(product, &path).map(drop)
            }
            Err(_) if is_optional && path.starts_with(&first) => Ok(()),
            Ok(_) | Err(_) => {
                self.skipped.push(format!("{written} (included, but not read)"));
                Ok(())
            }
        }
    }
}

fn placed(name: String, place: Option<String>) -> String {
    name + &place.map(|place| format!(" ({place})")).unwrap_or_default()
}

/// The name in an entry of [`Said::skipped`] or [`Said::not_understood`].
pub(super) fn name_in(entry: &str) -> &str {
    entry.rsplit_once(" (").map_or(entry, |(name, _)| name)
}

/// The error for a file in which no setting is known to be the product's. It has these `unknown` ones.
fn no_known_setting(product: &Product, file: &Path, unknown: &[String]) -> Failure {
    let (file, name, usual) = (file.display(), product.words.name, product.file.0);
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

/// The settings to which a file gives another value than the `earlier` ones: it may override them, or be another server's.
fn contradictions(earlier: &[Given], own: &[Given]) -> Vec<String> {
    let contradiction = |one: &Given| {
        let other = earlier.iter().rfind(|it| (&it.name, &it.scope) == (&one.name, &one.scope))?;
        (other.value != one.value)
            .then(|| format!("whether {} overrides {}", one.place, other.place))
    };
    own.iter().filter_map(contradiction).collect()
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

/// Text in UTF-8 or UTF-16, with any line ends. Comments are often in other encodings, settings are in ASCII.
fn decoded(bytes: &[u8]) -> String {
    #[cfg(feature = "judge")]
    let text = holdfast_judge::input::decode(bytes.to_vec()).ok();
    #[cfg(not(feature = "judge"))]
    let text: Option<String> = None;
    let text = text.unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned());
    text.replace("\r\n", "\n").replace('\r', "\n")
}
