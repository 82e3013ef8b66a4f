//! Splits the inputs into parts that each describe one thing, such as a server, a topic or a
//! connection.

use std::fs;
use std::path::{Path, PathBuf};

use crate::products::file::{Role, Statement};

/// A named file together with the files that it includes, or else all pasted lines.
#[derive(Debug, Default)]
pub(super) struct Input {
    /// Empty for pasted lines.
    pub(super) file: PathBuf,
    /// Pasted lines have none.
    pub(super) role: Option<Role>,
    /// The servers, topics, resources and connections that have settings of their own.
    pub(super) scopes: Vec<String>,
    /// Whether a server of Patroni has a synchronous standby, if this is its output and shows that.
    pub(super) names_a_standby: Option<bool>,
    /// Whether it has settings outside those scopes.
    has_shared_settings: bool,
    /// What was skipped in each scope of a manifest, which includes the mounted files.
    skipped: Vec<(String, String)>,
}

/// The settings of one server, topic, resource or client in one input.
#[derive(Clone, Copy, Debug)]
pub(super) struct Part<'a> {
    /// The position of its input.
    pub(super) index: usize,
    pub(super) input: &'a Input,
    pub(super) scope: &'a str,
    pub(super) role: Role,
}

impl Input {
    pub(super) fn of(file: &Path, role: Option<Role>) -> Self {
        Self { file: file.to_owned(), role, ..Self::default() }
    }

    /// Notes that `scope` has this statement.
    pub(super) fn note(&mut self, scope: &str, statement: &Statement) {
        match statement {
            Statement::Modelled(_) | Statement::Harmless => {
                self.has_shared_settings |= scope.is_empty()
            }
            Statement::Skipped(_, name) => self.skipped.push((scope.to_owned(), name.clone())),
            _ => {}
        }
    }

    /// The parts of this input, which is at position `index`.
    pub(super) fn parts(&self, index: usize) -> Vec<Part<'_>> {
        let own = self.role.unwrap_or(Role::Container);
        let role = |scope: &str| match scope.split(' ').next() {
            Some("topic" | "resource") => Role::Data,
            Some("connection") => Role::Client,
            Some("broker") => Role::Output,
            Some(_) | None => own,
        };
        let part = |scope, role| Part { index, input: self, scope, role };
        let mut parts: Vec<_> = self.scopes.iter().map(|it| part(it.as_str(), role(it))).collect();
        let is_needed = self.has_shared_settings || parts.is_empty() && own != Role::Container;
        if self.role.is_some() && is_needed && parts.iter().all(|it| it.role != own) {
            // A ConfigMap without a container is the file of a server.
            parts.push(part("", if own == Role::Container { Role::Server } else { own }));
        }
        parts
    }
}

impl Part<'_> {
    /// Whether a statement in this `scope` of the input at `index` belongs to the part.
    pub(super) fn has(&self, index: usize, scope: &str) -> bool {
        let is_whole =
            !matches!(self.role, Role::Data | Role::Client) || self.input.role == Some(self.role);
        self.index == index && (self.scope == scope || scope.is_empty() && is_whole)
    }

    /// Whether this container mounts the file of `server`.
    pub(super) fn mounts(&self, server: &Self) -> bool {
        let own = self.input.skipped.iter().filter(|(scope, _)| scope == self.scope);
        own.map(|(_, path)| self.folder().join(path))
            .any(|path| real(&path) == real(&server.input.file))
    }

    pub(super) fn folder(&self) -> PathBuf {
        real(&self.input.file).parent().map(Path::to_owned).unwrap_or_default()
    }

    /// The name of this part in an answer. It includes the file name if `all` has a similar part.
    pub(super) fn name(&self, all: &[Self]) -> Option<String> {
        let is_similar = |it: &Self| {
            it.index != self.index && (it.role, it.scope) == (self.role, self.scope)
                || self.role == Role::Server && it.role == Role::Container
        };
        let file = self.input.file.display();
        match (self.scope, all.iter().any(is_similar)) {
            ("", false) => None,
            ("", true) => Some(file.to_string()),
            (scope, false) => Some(scope.to_owned()),
            (scope, true) => Some(format!("{scope} of {file}")),
        }
    }
}

/// The canonical form of a path, if it has one.
pub(super) fn real(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}
