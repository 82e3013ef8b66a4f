//! Reads Java's properties and TOML, each with its usual parser.

use toml::de::{DeTable, DeValue};

use super::Item;
use crate::products::Product;

/// The items of Java's properties. Quotes and a `#` after the name belong to the value.
///
/// # Errors
/// If an escape is invalid, with its line.
pub(super) fn properties(text: &str) -> Result<Vec<Item>, String> {
    use java_properties::{LineContent, PropertiesIter};

    let item = |line: java_properties::Line| match line.content() {
        LineContent::KVPair(name, value) => {
            Some(Item::pair(line.line_number(), name, value.trim()))
        }
        LineContent::Comment(_) => None,
    };
    // Unlike Java, the parser would refuse a comment with a path such as C:\users.
    let is_comment = |line: &str| line.trim_start().starts_with(['#', '!']);
    let text =
        Vec::from_iter(text.lines().map(|it| if is_comment(it) { "" } else { it })).join("\n");
    let lines: Result<Vec<_>, _> = PropertiesIter::new(text.as_bytes()).collect();
    let lines = lines.map_err(|error| {
        format!("line {}: this is no property of Java: {error}", error.line_number().unwrap_or(1))
    })?;
    Ok(lines.into_iter().filter_map(item).collect())
}

/// The items of TOML, in the order of their lines.
///
/// # Errors
/// If this is no TOML, with the line.
pub(super) fn toml(product: &Product, text: &str) -> Result<Vec<Item>, String> {
    let line = |at: usize| text[..at].matches('\n').count() + 1;
    let root = DeTable::parse(text).map_err(|error| {
        let at = error.span().map_or(0, |it| it.start);
        format!("line {}: this is no TOML: {}", line(at), error.message())
    })?;
    let (mut open, mut found) = (vec![(String::new(), root.get_ref())], Vec::new());
    while let Some((above, table)) = open.pop() {
        for (name, value) in table {
            let (own, path) = (name.get_ref(), format!("{above}{}", name.get_ref()));
            if let DeValue::Table(inner) = value.get_ref() {
                open.push((path + ".", inner));
                continue;
            }
            // The lists of harmless settings have names without their tables.
            let known = if product.setting(own).is_some() { &path } else { &**own };
            let written = value.get_ref().as_str().unwrap_or(&text[value.span()]);
            found.push((name.span().start, Item::pair(line(name.span().start), known, written)));
        }
    }
    found.sort_by_key(|(at, _)| *at);
    Ok(found.into_iter().map(|(_, item)| item).collect())
}
