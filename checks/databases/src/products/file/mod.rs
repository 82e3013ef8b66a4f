//! Reads a user's configuration files, and extracts the settings of a database product, such as
//! PostgreSQL, from them.

mod commands;
mod flat;
mod foreign;
mod forms;
mod harmless;
mod implied;
mod lines;
mod listings;
mod manifests;
mod reports;
mod role;
mod spelling;
#[cfg(test)]
mod tests;
mod tree;

pub use implied::{Claim, Implication};
pub use lines::pasted;
pub use {foreign::foreign_format, listings::names_a_standby, role::Role};

use super::{Product, Setting};
use spelling::Value;

/// How a configuration file is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `name = value`, one a line: PostgreSQL, ini.
    Assignments,
    /// Java's properties: Kafka, ZooKeeper.
    Properties,
    /// TOML.
    Toml,
    /// Settings below headings such as `[mysqld]`. A server reads only its own sections.
    Sections,
    /// `name value`, also in braces and before semicolons: Redis, DRBD, NATS.
    Words,
    /// YAML or JSON.
    Yaml,
}

/// A name with its value, and the number of its line.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Pair {
    line: usize,
    name: String,
    value: String,
}

/// A parsed piece of input, independent of the file's format.
#[derive(Clone, Debug)]
enum Item {
    Pair(Pair),
    Scope(String),
    Release(String),
    /// Something that may hold settings, with its line.
    Unread(usize, String),
    /// A setting that the server skips at this line, with its name and the reason.
    Skipped(usize, String, String),
    /// A fact that a running server reports, with its line and its value.
    Fact(usize, &'static str, String),
    Implied(Implication),
    /// The text is a server's report of its cluster.
    Report,
    Manifest,
    /// A setting that does not matter beside the others in its text.
    Harmless,
}

impl Item {
    fn pair(line: usize, name: &str, value: &str) -> Self {
        Self::Pair(Pair { line, name: name.to_owned(), value: value.to_owned() })
    }

    /// Adds `lines` to the item's line number, for text that is embedded in a larger file.
    fn below(mut self, lines: usize) -> Self {
        if let Self::Pair(Pair { line, .. }) | Self::Unread(line, _) | Self::Skipped(line, ..) =
            &mut self
        {
            *line += lines;
        }
        self
    }
}

/// A setting that was found in a file.
#[derive(Clone, Debug)]
pub struct Found {
    /// The number of its line.
    pub line: usize,
    /// The setting.
    pub setting: &'static Setting,
    /// The value in its usual spelling.
    pub value: String,
}

/// A statement of a file, by what is known of it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Statement {
    /// A setting that changes what the product guarantees.
    Modelled(Found),
    /// One that is known not to matter.
    Harmless,
    /// Any other, as its line and its name.
    NotUnderstood(usize, String),
    /// The line of the statement before is a near miss. This sentence has the right spelling.
    NearMiss(usize, String),
    /// Another file, or the files of a folder, count at this place.
    Include {
        /// The path as the file spells it.
        path: String,
        /// Whether it may be missing.
        is_optional: bool,
    },
    /// The statements after this one are about one server, topic or resource. If it is empty, about
    /// all.
    Scope(String),
    /// The release that an image or a listing names.
    Release(String),
    /// The folder in which PostgreSQL keeps what `ALTER SYSTEM` has set.
    DataDirectory(String),
    /// A running server reports the fact of this name. The statement before has its value.
    Stated(&'static str),
    /// This is a manifest. Only the commands and environments of the product's own servers are read
    /// in it.
    Manifest,
    /// A part of such a command or environment that is not understood, as its line and its name.
    Skipped(usize, String),
    /// The input implies something about a fact.
    Implied(Implication),
    /// This is a server's report of its cluster, which shows none of its other settings.
    Report,
    /// The setting in the statement before is read only when a cluster is created, as those below
    /// Patroni's `bootstrap.dcs` are.
    OnlyAtCreation,
}

/// Where a text comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Origin {
    /// A file, or the output of a server.
    File,
    /// The user, who also knows facts that no configuration has.
    User,
}

/// All statements in `text`, which is a configuration file of `product` or a part of one, in their
/// order.
///
/// # Errors
/// If a value is invalid, with its line and the valid values, or if the text cannot be read as
/// YAML.
pub fn statements(product: &Product, text: &str) -> Result<Vec<Statement>, String> {
    let text = text.trim_start_matches('\u{feff}');
    let mut items = forms::items(product, text)?;
    items.chunk_by_mut(|_, next| !matches!(next, Item::Scope(_))).for_each(drop_unused_factor);
    let implied = match items.first() {
        Some(Item::Manifest) => implied::of_a_manifest(product, text, &items),
        Some(_) | None => implied::of_a_file(product, text, &items),
    };
    items.extend(implied.into_iter().map(Item::Implied));
    classified(product, items, Origin::File, "")
}

/// Drops the default replication factor of a Kafka broker that creates no topics by itself, since
/// its topics may have any factor.
fn drop_unused_factor(items: &mut [Item]) {
    let is = |item: &Item, name| matches!(item, Item::Pair(it) if crate::products::is_same(&it.name, name));
    let creates = items.iter().rfind(|it| is(it, "auto.create.topics.enable"));
    if matches!(creates, Some(Item::Pair(it)) if it.value.eq_ignore_ascii_case("false")) {
        for item in items.iter_mut().filter(|it| is(it, "default.replication.factor")) {
            *item = Item::Harmless;
        }
    }
}

/// All statements in a text that the user has pasted: a line, or any form that a file may have.
///
/// # Errors
/// As [`statements`].
pub fn typed(product: &Product, text: &str) -> Result<Vec<Statement>, String> {
    classified(product, forms::pasted(product, text)?, Origin::User, "")
}

/// Classifies each item, starting in `scope`.
fn classified(
    product: &Product,
    items: Vec<Item>,
    origin: Origin,
    scope: &str,
) -> Result<Vec<Statement>, String> {
    let (mut statements, mut scope) = (Vec::new(), scope.to_owned());
    let mut connections = std::collections::BTreeMap::new();
    for item in items {
        match item {
            Item::Pair(pair) => match commands::inside(product, &pair) {
                Some(mut inner) => {
                    // The options of a connection say nothing about other connections.
                    if let Some(mut connection) = commands::connection(product, &pair) {
                        let count =
                            connections.entry(pair.line).and_modify(|it| *it += 1).or_insert(1);
                        connection.extend((*count > 1).then(|| format!(" (number {count})")));
                        inner.insert(0, Item::Scope(connection));
                        inner.push(Item::Scope(scope.clone()));
                    }
                    statements.extend(inner.is_empty().then_some(Statement::Harmless));
                    statements.extend(classified(product, inner, origin, &scope)?);
                }
                None => statements.extend(statement(product, pair, origin)?),
            },
            Item::Scope(name) => {
                scope.clone_from(&name);
                statements.push(Statement::Scope(name));
            }
            Item::Release(release) => statements.push(Statement::Release(release)),
            Item::Unread(line, what) => statements.push(Statement::NotUnderstood(line, what)),
            Item::Skipped(line, name, why) => {
                let why = Statement::NearMiss(line, format!("{name} has no effect here. {why}."));
                statements.extend([Statement::NotUnderstood(line, name), why]);
            }
            Item::Fact(line, name, value) => {
                let mut facts = product.common_facts().chain(product.settings);
                statements.push(match facts.find(|fact| fact.name == name) {
                    Some(setting) => Statement::Modelled(Found { line, setting, value }),
                    None => Statement::Release(value),
                });
                statements.push(Statement::Stated(name));
            }
            Item::Implied(implication) => statements.push(Statement::Implied(implication)),
            Item::Harmless => statements.push(Statement::Harmless),
            Item::Report => statements.push(Statement::Report),
            Item::Manifest => statements.push(Statement::Manifest),
        }
    }
    if matches!(statements.first(), Some(Statement::Manifest)) {
        statements = statements.into_iter().filter_map(in_a_manifest).collect();
    }
    Ok(statements)
}

/// The statement as part of a manifest, whose paths are those of a container.
fn in_a_manifest(statement: Statement) -> Option<Statement> {
    match statement {
        Statement::NotUnderstood(line, name) => Some(Statement::Skipped(line, name)),
        Statement::Include { path, .. } => Some(Statement::Skipped(1, path)),
        Statement::Harmless | Statement::DataDirectory(_) | Statement::Stated(_) => None,
        Statement::Manifest
        | Statement::Modelled(_)
        | Statement::Scope(_)
        | Statement::Release(_)
        | Statement::Skipped(..)
        | Statement::NearMiss(..)
        | Statement::Implied(_)
        | Statement::OnlyAtCreation
        | Statement::Report => Some(statement),
    }
}

/// Interprets a name and its value. A few names stand for two settings.
fn statement(
    product: &Product,
    Pair { line, name, value }: Pair,
    origin: Origin,
) -> Result<Vec<Statement>, String> {
    let name = if product.is_of_mysql() { lines::without_loose(&name) } else { &name };
    if ["include", "include_dir", "include_if_exists", "includedir"]
        .contains(&name.trim_start_matches('!'))
    {
        return Ok(vec![Statement::Include {
            path: value,
            is_optional: name == "include_if_exists",
        }]);
    }
    if product.name == "postgresql" && crate::products::is_same(name, "data_directory") {
        return Ok(vec![Statement::DataDirectory(value)]);
    }
    if let Some((release, _)) = implied::retired(product, name) {
        return Ok(vec![Statement::Release(release.to_owned()), Statement::Harmless]);
    }
    if product.is_harmless(name, &value) && !hides_a_setting(product, &value) {
        return Ok(vec![Statement::Harmless]);
    }
    let is_template = value.contains("${") || value.contains("{{") || value.contains("$(");
    let unknown = || Statement::NotUnderstood(line, name.to_owned());
    let Some(known) = resembled(product, name, origin).filter(|_| !is_template) else {
        return Ok(vec![unknown()]);
    };
    let server = product.words.name;
    let found = |setting: &'static Setting| {
        let modelled = |value| Statement::Modelled(Found { line, setting, value });
        let near_miss = |why| vec![unknown(), Statement::NearMiss(line, why)];
        if origin == Origin::File && !spelling::is_name(product, setting, name) {
            let right = spelling::usual_name(product, setting);
            return Ok(near_miss(format!("{server} does not take {name} for {right}.")));
        }
        let read = match origin {
            Origin::User if setting.name != "force-sync" => {
                let lenient = (setting.read)(setting, &value).map(Value::Accepted);
                lenient.or_else(|valid| match spelling::value(product, setting, &value) {
                    Ok(accepted @ Value::Accepted(_)) => Ok(accepted),
                    Ok(Value::Mistaken(_)) | Err(_) => Err(valid),
                })
            }
            Origin::User | Origin::File => spelling::value(product, setting, &value),
        };
        match read.map_err(|valid| format!("line {line}: {name} = {value}: valid is {valid}"))? {
            Value::Accepted(value) => Ok(vec![modelled(value)]),
            Value::Mistaken(taken) => {
                let valid = setting.choices.join(", ");
                let why =
                    format!("{server} takes this value of {name} for {taken}. Valid is {valid}.");
                Ok(near_miss(why).into_iter().chain([modelled(taken)]).collect())
            }
        }
    };
    // `CONSISTENCY SERIAL` is a level of reads alone.
    let mut all: Vec<Result<_, String>> = product.called(known).map(found).collect();
    if all.iter().any(Result::is_ok) {
        all.retain(Result::is_ok);
    }
    let mut all = all.into_iter().collect::<Result<Vec<_>, _>>()?.concat();
    let is_modelled = matches!(all.last(), Some(Statement::Modelled(_)));
    all.extend(
        (is_modelled && name.contains("bootstrap.dcs.")).then_some(Statement::OnlyAtCreation),
    );
    Ok(all)
}

/// Whether a value goes on with a modelled setting, as `100 fsync=off` does.
fn hides_a_setting(product: &Product, value: &str) -> bool {
    let words = value.split(|letter: char| letter.is_whitespace() || ",;:='\"".contains(letter));
    let mut names = words.skip(usize::from(!value.contains('=')));
    names.any(|name| product.setting(name.strip_prefix("-c").unwrap_or(name)).is_some())
}

/// The end of `name` that resembles a setting. In a tree, the last name counts, or the last ones.
fn resembled<'a>(product: &Product, name: &'a str, origin: Origin) -> Option<&'a str> {
    let ends = name.match_indices('.').map(|(at, _)| &name[at + 1..]);
    let counts = |end: &&str| {
        let above = &name[..name.len() - end.len()];
        let Some(setting) = product.setting(end) else { return false };
        let is_at_its_level = match (product.name, setting.name) {
            ("patroni", "synchronous-commit" | "fsync") => {
                above.ends_with("postgresql.parameters.") || above.is_empty()
            }
            ("patroni", _) => ["", "bootstrap.dcs."].contains(&above),
            // Other topics have factors of their own, such as config.storage.replication.factor.
            ("kafka", "replication-factor") => above.is_empty(),
            // These are settings of extensions, such as pglogical.synchronous_commit.
            ("postgresql", _) if origin == Origin::User => above.is_empty(),
            _ => true,
        };
        is_at_its_level
            && !above.starts_with('$')
            && (!setting.line.is_empty() || setting.name == "arbiter" || origin == Origin::User)
    };
    std::iter::once(name).chain(ends).find(counts)
}
