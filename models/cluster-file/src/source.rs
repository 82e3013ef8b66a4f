//! Errors in cluster files, with their positions.

use std::fmt;
use std::ops::Range;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Spanned;

use crate::names::protocol_name;

/// An error in a configuration file. The node does not start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigError {
    /// The path of the invalid file.
    pub file: PathBuf,
    /// The line of the error, counted from 1, if it is known.
    pub line: Option<usize>,
    /// The invalid field, such as `policies.ack`. Empty if the error is not about one field.
    pub field: String,
    /// A description of the error, for the operator.
    pub problem: String,
}

impl ConfigError {
    /// An error that concerns the whole file.
    #[must_use]
    pub fn of_file(file: &Path, problem: String) -> Self {
        Self { file: file.to_owned(), line: None, field: String::new(), problem }
    }
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.file.display())?;
        if let Some(line) = self.line {
            write!(f, ", line {line}")?;
        }
        if !self.field.is_empty() {
            write!(f, ", {}", self.field)?;
        }
        write!(f, ": {}", self.problem)
    }
}

impl std::error::Error for ConfigError {}

/// The text of a TOML file with its path, for errors.
#[derive(Clone, Copy, Debug)]
pub struct Source<'a> {
    /// The path that error messages name.
    pub path: &'a Path,
    text: &'a str,
}

impl<'a> Source<'a> {
    /// The file at `path`, whose content is `text`.
    #[must_use]
    pub const fn new(path: &'a Path, text: &'a str) -> Self {
        Self { path, text }
    }

    /// The content of the file at `path`.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn load(path: &Path) -> Result<String, ConfigError> {
        std::fs::read_to_string(path)
            .map_err(|error| ConfigError::of_file(path, format!("cannot be read: {error}")))
    }

    /// The protocol of a cluster file, which decides how the rest is read.
    ///
    /// # Errors
    /// If the text is not valid TOML, or names no protocol.
    pub fn protocol(&self) -> Result<Spanned<String>, ConfigError> {
        #[derive(Deserialize)]
        struct Head {
            protocol: Spanned<String>,
        }

        let Head { protocol } = self.parse()?;
        Ok(Spanned::new(protocol.span(), protocol_name(protocol.get_ref()).to_owned()))
    }

    /// The content as a `T`.
    ///
    /// # Errors
    /// If the text is not valid TOML, or does not have the structure of `T`.
    pub fn parse<T: DeserializeOwned>(&self) -> Result<T, ConfigError> {
        toml::from_str(self.text).map_err(|error| {
            let timer = error.span().and_then(|span| self.unquoted_timer(span));
            timer.unwrap_or_else(|| ConfigError {
                file: self.path.to_owned(),
                line: error.span().map(|span| self.line(&span)),
                field: String::new(),
                problem: error.message().to_owned(),
            })
        })
    }

    /// The error for a timer such as `heartbeat = 50`, if `span` is in the value of one.
    fn unquoted_timer(&self, span: Range<usize>) -> Option<ConfigError> {
        let (before, after) = self.text.split_at_checked(span.start)?;
        let (above, start) = before.rsplit_once('\n')?;
        let table = above.lines().map(str::trim).rfind(|line| line.starts_with('['))?;
        let (name, start) = start.split_once('=')?;
        let value = format!("{start}{}", after.split(['\n', '#']).next()?);
        let value = value.trim();
        let unit = value.trim_start_matches(|it: char| it.is_ascii_digit());
        let example = match unit {
            _ if unit == value || !table.starts_with("[timers]") => return None,
            "" => format!("{value}ms"),
            "us" | "ms" | "s" | "m" | "h" => value.to_owned(),
            _ => "50ms".to_owned(),
        };
        let problem = format!("write a number and a unit in quotes, such as \"{example}\"");
        Some(self.wrong(span, &format!("timers.{}", name.trim()), problem))
    }

    /// An error in `field`, which is at `span`.
    #[must_use]
    pub fn wrong(
        &self,
        span: Range<usize>,
        field: &str,
        problem: impl Into<String>,
    ) -> ConfigError {
        ConfigError {
            file: self.path.to_owned(),
            line: Some(self.line(&span)),
            field: field.to_owned(),
            problem: problem.into(),
        }
    }

    fn line(&self, span: &Range<usize>) -> usize {
        let before = self.text.as_bytes().iter().take(span.start);
        1 + before.filter(|byte| **byte == b'\n').count()
    }
}
