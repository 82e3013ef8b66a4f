//! Generates the tables of a protocol's state and messages, and of the types that they contain.

use std::collections::BTreeMap;

use crate::error::Failure;
use crate::report::{cell, markdown_table};
use crate::syntax::{Member, Syntax, Type, listed};

/// Types that the page on formats describes in words.
const PRIMITIVE: [&str; 4] = ["Bytes", "Map", "Sequence", "Entries"];

/// A row for each field or variant. `Type:a,b` selects only these, with the first sentence of each,
/// and `Type!a,b` all others.
pub(super) fn fields(sources: &Syntax, selections: &[String]) -> Result<String, Failure> {
    let mut rows = Vec::new();
    for selection in selections {
        let (name, named) = selection.split_once([':', '!']).unwrap_or((selection, ""));
        let of = sources.find(name)?;
        let named: Vec<_> = named.split_terminator(',').collect();
        if let Some(unknown) =
            named.iter().find(|name| of.members.iter().all(|it| it.name != **name))
        {
            return Err(Failure::Usage(format!("{name} has no {unknown}")));
        }
        let is_selected =
            |member: &Member| named.contains(&member.name.as_str()) == selection.contains(':');
        for (number, member) in of.members.iter().enumerate().filter(|(_, of)| is_selected(of)) {
            let owner = if of.is_enum { format!("{name} {number}") } else { name.to_owned() };
            let first =
                member.about.split_inclusive(". ").next().filter(|_| selection.contains(':'));
            let about = first.unwrap_or(&member.about).trim_end();
            rows.push([owner, code(&member.name), code(&member.content), cell(about)]);
        }
    }
    Ok(markdown_table(&["of", "name", "content", "meaning"], 0..0, rows))
}

/// A list item for each type of `sources` that `roots` refer to, directly or not, and for each root
/// that begins with `+`.
pub(super) fn referred(sources: &Syntax, roots: &[String]) -> Result<String, Failure> {
    let open = roots.iter().map(|root| sources.find(root.trim_start_matches('+')));
    let mut open = open.collect::<Result<Vec<_>, _>>()?;
    let mut found: BTreeMap<&str, &Type> = BTreeMap::new();
    while let Some(next) = open.pop() {
        if !PRIMITIVE.contains(&next.name.as_str()) && found.insert(&next.name, next).is_none() {
            let contents = next.members.iter().map(|member| &member.content);
            let words = contents.flat_map(|content| content.split(|c: char| !c.is_alphanumeric()));
            open.extend(words.filter_map(|word| sources.find(word).ok()));
        }
    }
    let shown = found.values().filter(|of| !roots.contains(&of.name));
    Ok(shown.map(|of| format!("- **`{}`**: {}. {}\n", of.name, content(of), of.about)).collect())
}

fn content(of: &Type) -> String {
    if !of.is_enum {
        return code(&listed(&of.members));
    }
    let variant = |(number, Member { name, content, .. }): (usize, &Member)| {
        let fields = if content.is_empty() { String::new() } else { format!("({content})") };
        format!("{number} `{name}{fields}`")
    };
    of.members.iter().enumerate().map(variant).collect::<Vec<_>>().join(", ")
}

fn code(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!("`{text}`") }
}
