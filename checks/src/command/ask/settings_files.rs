//! Configuration files of a product with what they include. Every setting in them is modelled, known not to matter, or not
//! understood.

use std::fs;
use std::path::{Path, PathBuf};

use holdfast_products::Product;
use holdfast_products::file::{Statement, statements};

use crate::error::Failure;
use crate::files::failed;

/// What `ALTER SYSTEM` of PostgreSQL writes. It counts after all other files.
const ALTERED: &str = "postgresql.auto.conf";

/// A modelled setting that was given.
#[derive(Clone, Debug)]
pub(super) struct Given {
    pub(super) name: String,
    pub(super) value: String,
    /// The server, topic or resource. Empty: all.
    pub(super) scope: String,
    pub(super) place: String,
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
    /// Sentences about what was read where.
    pub(super) read: Vec<String>,
    /// Settings and files that were not, each with its place.
    pub(super) not_understood: Vec<String>,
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
        for file in files {
            self.scope.clear();
            if self.read_file(product, file)? == 0 {
                let (file, name) = (file.display(), product.words.name);
                let said = format!(
                    "{file}: no setting of {name} was found; expected a {}",
                    product.file.0
                );
                return Err(Failure::Usage(said));
            }
        }
        self.scope.clear();
        let is_named = files.iter().any(|file| file.ends_with(ALTERED));
        let beside = files.iter().map(|file| file.with_file_name(ALTERED)).find(|it| it.is_file());
        let beside = beside.filter(|_| product.name == "postgresql" && !is_named);
        beside.iter().try_for_each(|file| self.read_file(product, file).map(drop))?;
        if is_named || beside.is_some() {
            // It matters only as the place of that file.
            self.not_understood.retain(|it| !it.starts_with("data_directory ("));
        }
        Ok(())
    }

    /// Returns the number of statements that are known to be the product's.
    fn read_file(&mut self, product: &Product, file: &Path) -> Result<usize, Failure> {
        let text = decoded(&fs::read(file).map_err(failed("reading", file))?);
        let all = statements(product, &text)
            .map_err(|wrong| Failure::Usage(format!("{}, {wrong}", file.display())))?;
        self.open.push(fs::canonicalize(file).unwrap_or_else(|_| file.to_owned()));
        let (mut found, mut harmless, mut includes) = (Vec::new(), 0, 0);
        for statement in all {
            match statement {
                Statement::Modelled(it) => {
                    found.push(it.setting.written(&it.value));
                    let (name, scope) = (it.setting.name.to_owned(), self.scope.clone());
                    let place = format!("{}:{}", file.display(), it.line);
                    self.settings.push(Given { name, value: it.value, scope, place });
                }
                Statement::Scope(scope) => {
                    includes += usize::from(!scope.is_empty());
                    if !scope.is_empty() && !self.scopes.contains(&scope) {
                        self.scopes.push(scope.clone());
                    }
                    self.scope = scope;
                }
                Statement::Release(release) => self.releases.push((self.scope.clone(), release)),
                Statement::Harmless => harmless += 1,
                Statement::Include { path, is_optional } => {
                    includes += 1;
                    self.include(product, &path, is_optional)?;
                }
                Statement::NotUnderstood(line, name) => {
                    self.not_understood.push(format!("{name} ({}:{line})", file.display()));
                }
                other => self.not_understood.push(format!("{other:?} ({})", file.display())),
            }
        }
        self.open.pop();
        let modelled = if found.is_empty() {
            "no setting that is modelled".to_owned()
        } else {
            found.join(", ")
        };
        let others = if harmless == 0 {
            String::new()
        } else {
            format!(" Known not to matter: {harmless} more.")
        };
        self.read.push(format!("{}: {modelled}.{others}", file.display()));
        Ok(found.len() + harmless + includes)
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
                files.retain(|file| {
                    file.extension().is_some_and(|it| it == "conf" || it == "cnf")
                        && !is_hidden(file)
                });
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
                self.not_understood.push(format!("the included {written}, which was not read"));
                Ok(())
            }
        }
    }
}

/// Text in UTF-8 or UTF-16, with any line ends. Comments are often in other encodings, settings are in ASCII.
fn decoded(bytes: &[u8]) -> String {
    let wide = |unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&bytes.as_chunks().0.iter().copied().map(unit).collect::<Vec<_>>())
    };
    let text = match bytes {
        [0xff, 0xfe, ..] | [1..=255, 0, ..] => wide(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=255, ..] => wide(u16::from_be_bytes),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    };
    text.replace("\r\n", "\n").replace('\r', "\n")
}
