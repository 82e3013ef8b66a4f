//! Settings of a product in lines that a user pasted.

use holdfast_products::file::{document, pasted};
use holdfast_products::{Product, is_same};

use crate::error::Failure;

/// The settings in a pasted line that change what the product promises. A few names mean two of them.
///
/// # Errors
/// If the value is valid for none of them, or the name is a slip of the pen.
pub(super) fn settings(product: &Product, line: &str) -> Result<Vec<(String, String)>, Failure> {
    let (name, value) = pasted(line).unwrap_or((line, String::new()));
    let Some(setting) = product.setting(name) else {
        let meant = product.settings.iter().find(|known| is_alike(known.name, name));
        return meant.map_or(Ok(Vec::new()), |meant| {
            let said = format!(
                "{name} is no setting of {}: did you mean {}?",
                product.words.name, meant.name
            );
            Err(Failure::Usage(said))
        });
    };
    let read = product.called(name).filter_map(|setting| {
        Some((setting.name.to_owned(), (setting.read)(setting, &value).ok()?))
    });
    let found: Vec<_> = read.collect();
    match (setting.read)(setting, &value) {
        Err(valid) if found.is_empty() => Err(Failure::Usage(format!("{line}: valid is {valid}"))),
        Ok(_) | Err(_) => Ok(found),
    }
}

/// Whether a name is another one with a slip of the pen. Many settings have similar names.
pub(super) fn is_alike(one: &str, other: &str) -> bool {
    let other = other.to_lowercase().replace(['_', '.'], "-");
    strsim::normalized_damerau_levenshtein(one, &other) > 0.85
}

/// Pasted lines, also if the shell took them apart: `appendonly yes`, `acks = all`.
pub(super) fn lines<'a>(product: &Product, words: impl Iterator<Item = &'a String>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words {
        if let Some(document) = document(word) {
            lines.extend(document);
            continue;
        }
        match lines.last_mut() {
            Some(line)
                if begins_a_name(product, line)
                    || !line.contains("://")
                        && pasted(line).is_none_or(|(_, value)| {
                            value.is_empty() && !line.ends_with(['\'', '"'])
                        }) =>
            {
                *line = format!("{line} {word}");
            }
            _ => lines.push(word.clone()),
        }
        if let Some(line) = lines.last_mut() {
            *line = with_dashes(product, line);
        }
    }
    lines
}

/// Whether the line is the first words of a name that answers write with spaces.
fn begins_a_name(product: &Product, line: &str) -> bool {
    let start = format!("{}-", line.to_lowercase().replace(' ', "-"));
    product.settings.iter().any(|setting| setting.name.starts_with(&start))
}

/// The line, with dashes in a name that answers write with spaces: `lightweight transactions: all`.
fn with_dashes(product: &Product, line: &str) -> String {
    let names = product.settings.iter().map(|setting| setting.name);
    let spelt = names.filter_map(|name| {
        let (start, rest) = line.split_at_checked(name.len())?;
        (start.contains(' ') && is_same(&start.replace(' ', "-"), name))
            .then(|| format!("{name}{rest}"))
    });
    spelt.max_by_key(String::len).unwrap_or_else(|| line.to_owned())
}

#[cfg(test)]
mod tests {
    use holdfast_products::PRODUCTS;

    use super::*;

    /// Answers and the page of databases show settings this way, and people copy them from there.
    #[test]
    fn settings_are_understood_as_they_are_shown() {
        for product in PRODUCTS {
            for setting in product.settings {
                for value in setting.choices.iter().chain([&setting.usual]) {
                    let shown = setting.written(value);
                    let apart: Vec<_> = shown.split_whitespace().map(str::to_owned).collect();
                    for words in [vec![shown.clone()], apart] {
                        let lines = lines(product, words.iter());
                        let found = lines.iter().map(|line| settings(product, line));
                        let found: Vec<_> = found.flat_map(|found| found.expect(&shown)).collect();
                        let meant = (setting.name.to_owned(), (*value).to_owned());
                        assert!(found.contains(&meant), "{}: {shown}: {found:?}", product.name);
                    }
                }
            }
        }
    }
}
