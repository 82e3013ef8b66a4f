//! Configuration files as people save them: which settings of a product they hold.

mod harmless;
mod lines;
#[cfg(test)]
mod tests;
#[cfg(feature = "yaml")]
mod tree;
#[cfg(not(feature = "yaml"))]
mod tree {
    pub(super) fn pairs(_: &str) -> Result<Vec<super::Pair>, String> {
        Err("this program is built without the feature \"yaml\"".to_owned())
    }
}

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
    let pairs = match product.file.1 {
        Format::Yaml => tree::pairs(text)?,
        format @ (Format::Assignments | Format::Sections | Format::Words) => {
            lines::pairs(text, format)
        }
    };
    pairs.into_iter().map(|pair| statement(product, pair)).collect()
}

fn statement(product: &Product, Pair { line, name, value }: Pair) -> Result<Statement, String> {
    let name = name.strip_prefix("loose_").or_else(|| name.strip_prefix("loose-")).unwrap_or(&name);
    if ["include", "include_dir", "include_if_exists", "includedir"]
        .contains(&name.trim_start_matches('!'))
    {
        return Ok(Statement::Include { path: value, is_optional: name == "include_if_exists" });
    }
    // In a tree, the last name counts, or the last ones.
    let ends = name.match_indices('.').map(|(at, _)| &name[at + 1..]);
    let setting = std::iter::once(name).chain(ends).find_map(|name| product.setting(name));
    Ok(match setting.filter(|setting| !setting.line.is_empty()) {
        Some(setting) => {
            let value = (setting.read)(setting, &value)
                .map_err(|valid| format!("line {line}: {name} = {value}: valid is {valid}"))?;
            Statement::Modelled(Found { line, setting, value })
        }
        None if product.is_harmless(name, &value) => Statement::Harmless,
        None => Statement::NotUnderstood(line, name.to_owned()),
    })
}
