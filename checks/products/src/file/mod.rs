//! Configuration files as people save them: which settings of a product they hold.

mod commands;
mod forms;
mod harmless;
mod lines;
mod listings;
mod manifests;
#[cfg(test)]
mod tests;
mod tree;

pub use lines::pasted;

use super::{Product, Setting};

/// How a configuration file is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `name = value`, one a line: PostgreSQL, properties, ini.
    Assignments,
    /// The same below `[mysqld]` and other headings, of which a server reads its own.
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

/// What every form is reduced to.
#[derive(Clone, Debug)]
enum Item {
    Pair(Pair),
    Scope(String),
    Release(String),
    /// Something that may hold settings, with its line.
    Unread(usize, String),
}

impl Item {
    fn pair(line: usize, name: &str, value: &str) -> Self {
        Self::Pair(Pair { line, name: name.to_owned(), value: value.to_owned() })
    }

    /// The same item of a text that begins after so many `lines`.
    fn below(mut self, lines: usize) -> Self {
        if let Self::Pair(Pair { line, .. }) | Self::Unread(line, _) = &mut self {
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

/// What a product reads in a file.
#[derive(Clone, Debug, Default)]
pub struct Content {
    /// The settings that change what the product promises. Of two with the same name, the later one counts.
    pub found: Vec<Found>,
    /// How many other settings there are.
    pub others: usize,
    /// Files that this one includes. They are not read.
    pub includes: Vec<String>,
}

/// A statement of a file, by what is known of it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Statement {
    /// A setting that changes what the product promises.
    Modelled(Found),
    /// One that is known not to matter.
    Harmless,
    /// Any other, as its line and its name.
    NotUnderstood(usize, String),
    /// Another file, or the files of a folder, count at this place.
    Include {
        /// As it is written.
        path: String,
        /// Whether it may be missing.
        is_optional: bool,
    },
    /// The statements after this one are about one server, topic or resource. If it is empty, about all.
    Scope(String),
    /// The release that an image or a listing names.
    Release(String),
}

/// The settings in a pasted document such as `{ w: "majority", j: true }`, a line each. `None` if `text` is none.
#[must_use]
pub fn document(text: &str) -> Option<Vec<String>> {
    let pairs = tree::pairs(text).ok().filter(|_| text.trim_start().starts_with('{'))?;
    let line = |pair: &Pair| {
        let name = pair.name.rsplit('.').next().unwrap_or_default();
        format!("{name}: {}", pair.value)
    };
    Some(pairs.iter().map(line).collect())
}

/// The settings in `text`, which is a configuration file of `product` or a part of one.
///
/// # Errors
/// If a value is invalid, with its line and the valid values, or if the text cannot be read as YAML.
pub fn read(product: &Product, text: &str) -> Result<Content, String> {
    let mut content = Content::default();
    for statement in statements(product, text)? {
        match statement {
            Statement::Modelled(found) => content.found.push(found),
            Statement::Harmless | Statement::NotUnderstood(..) => content.others += 1,
            Statement::Include { path, .. } => content.includes.push(path),
            Statement::Scope(_) | Statement::Release(_) => {}
        }
    }
    Ok(content)
}

/// All statements in `text`, in their order.
///
/// # Errors
/// As [`read`].
pub fn statements(product: &Product, text: &str) -> Result<Vec<Statement>, String> {
    let text = text.trim_start_matches('\u{feff}');
    classified(product, forms::items(product, text)?)
}

/// The statements in a pasted connection string, environment variable or list of options. `None` if `line` is none.
///
/// # Errors
/// If a value is invalid.
pub fn compound(product: &Product, line: &str) -> Option<Result<Vec<Statement>, String>> {
    let items = match commands::variable(line).filter(|(name, _)| product.setting(name).is_none()) {
        Some((name, value)) => commands::environment(product, 1, name, &value),
        None if commands::is_own_address(product, line) => vec![Item::pair(1, "", line)],
        None => {
            let (name, value) = pasted(line)?;
            let pair = Pair { line: 1, name: name.to_owned(), value };
            if name == "forceSync" {
                vec![Item::Pair(pair)]
            } else {
                commands::inside(product, &pair)?
            }
        }
    };
    Some(classified(product, items))
}

fn classified(product: &Product, items: Vec<Item>) -> Result<Vec<Statement>, String> {
    let mut statements = Vec::new();
    for item in items {
        match item {
            Item::Pair(pair) => match commands::inside(product, &pair) {
                Some(inner) if inner.is_empty() => statements.push(Statement::Harmless),
                Some(inner) => statements.extend(classified(product, inner)?),
                None => statements.extend(statement(product, pair)?),
            },
            Item::Scope(name) => statements.push(Statement::Scope(name)),
            Item::Release(release) => statements.push(Statement::Release(release)),
            Item::Unread(line, what) => statements.push(Statement::NotUnderstood(line, what)),
        }
    }
    Ok(statements)
}

/// What a pair says. A few names stand for two settings.
fn statement(
    product: &Product,
    Pair { line, name, value }: Pair,
) -> Result<Vec<Statement>, String> {
    let name = name.strip_prefix("loose_").or_else(|| name.strip_prefix("loose-")).unwrap_or(&name);
    if ["include", "include_dir", "include_if_exists", "includedir"]
        .contains(&name.trim_start_matches('!'))
    {
        return Ok(vec![Statement::Include {
            path: value,
            is_optional: name == "include_if_exists",
        }]);
    }
    if product.is_harmless(name, &value) {
        return Ok(vec![Statement::Harmless]);
    }
    let is_template = value.contains("${") || value.contains("{{") || value.contains("$(");
    let Some(known) = modelled(product, name).filter(|_| !is_template) else {
        return Ok(vec![Statement::NotUnderstood(line, name.to_owned())]);
    };
    // ZooKeeper stops syncing for this one word.
    let value = if name == "forceSync" && value != "no" { "yes" } else { &value };
    let found = |setting: &'static Setting| {
        let value = (setting.read)(setting, value)
            .map_err(|valid| format!("line {line}: {name} = {value}: valid is {valid}"))?;
        Ok(Statement::Modelled(Found { line, setting, value }))
    };
    product.called(known).map(found).collect()
}

/// The end of `name` that names a setting. In a tree, the last name counts, or the last ones.
fn modelled<'a>(product: &Product, name: &'a str) -> Option<&'a str> {
    let ends = name.match_indices('.').map(|(at, _)| &name[at + 1..]);
    let counts = |end: &&str| {
        let above = &name[..name.len() - end.len()];
        let Some(setting) = product.setting(end) else { return false };
        let is_at_its_level = match (product.name, setting.name) {
            ("patroni", "synchronous-commit" | "fsync") => {
                above.ends_with("postgresql.parameters.")
            }
            ("patroni", _) => ["", "bootstrap.dcs."].contains(&above),
            // Other topics have factors of their own, such as config.storage.replication.factor.
            ("kafka", "replication-factor") => above.is_empty(),
            _ => true,
        };
        is_at_its_level
            && !above.starts_with('$')
            && (!setting.line.is_empty() || setting.name == "arbiter")
    };
    std::iter::once(name).chain(ends).find(counts)
}
