//! Tells what an input describes, for example one server or a client. The role decides which inputs
//! may override which others.

use super::{Statement, commands, forms, listings, tree};
use crate::products::Product;

/// What an input, or a part of one, describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Role {
    /// The settings that Patroni stores for all its members.
    Cluster,
    /// The configuration file of one server.
    Server,
    /// The command and environment of a server in a manifest.
    Container,
    /// Statements that override the file of a server, such as `ALTER SYSTEM`.
    Override,
    /// The settings that a running server has printed.
    Output,
    /// A server's report of its cluster or of a stream.
    Report,
    /// A topic or a resource.
    Data,
    /// A client, or another program that stores no data.
    Client,
}

/// The starts of statements that change a whole server.
const OVERRIDES: &[&str] =
    &["alter system ", "set global ", "set persist", "config set ", "select pg_reload_conf"];

impl Role {
    /// The role of a file with this `text`, which has these `statements`.
    #[must_use]
    pub fn of(product: &Product, text: &str, statements: &[Statement]) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        let is_said =
            |line: &&str| !line.is_empty() && !line.starts_with('#') && !line.starts_with("-- ");
        let lines: Vec<_> = text.lines().map(str::trim).filter(is_said).collect();
        if matches!(statements.first(), Some(Statement::Manifest)) {
            Self::Container
        } else if statements.iter().any(|it| matches!(it, Statement::Report)) {
            Self::Report
        } else if listings::items(product, text).is_some() {
            Self::Output
        } else if lines.iter().all(|line| starts_with_any(line, OVERRIDES)) {
            Self::Override
        } else if is_of_a_client(product, &lines, statements) {
            Self::Client
        } else if product.name == "patroni"
            && tree::pairs(text).is_ok_and(|it| forms::is_of_a_cluster(&it))
        {
            Self::Cluster
        } else {
            Self::Server
        }
    }
}

fn starts_with_any(line: &str, starts: &[&str]) -> bool {
    let line = line.to_lowercase();
    starts.iter().any(|start| line.starts_with(start))
}

/// Whether the input cannot be a server's file. An ambiguous input counts as one, so that other
/// files do not supply what it lacks.
fn is_of_a_client(product: &Product, lines: &[&str], statements: &[Statement]) -> bool {
    if lines.iter().all(|line| starts_with_any(line, &["set ", "pgoptions=", "export pgoptions="]))
    {
        return true;
    }
    let modelled = statements.iter().filter_map(|it| match it {
        Statement::Modelled(found) => Some(found.setting),
        _ => None,
    });
    let modelled: Vec<_> = modelled.collect();
    let is_marked =
        |line: &&str| starts_with_any(line, &["bootstrap.servers", "sentinel monitor "]);
    let is_environment = lines.iter().all(|line| commands::variable(line).is_some());
    modelled.iter().all(|it| it.is_of_clients())
        && (modelled.len() == statements.len()
            || modelled.iter().any(|it| it.name == "storage")
            || lines.iter().any(is_marked)
            || is_environment && !commands::reads_its_environment(product))
}
