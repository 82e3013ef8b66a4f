//! Reassembles the configuration lines that a user pasted on the command line, which the shell may
//! have split into words.

use crate::products::file::pasted;
use crate::products::{Product, is_same};

/// Whether a name is another one with a slip of the pen. Many settings have similar names.
pub(super) fn is_alike(one: &str, other: &str) -> bool {
    let other = other.to_lowercase().replace(['_', '.'], "-");
    strsim::normalized_damerau_levenshtein(one, &other) > 0.85
}

/// Pasted lines, also if the shell took them apart: `appendonly yes`, `acks = all`.
pub(super) fn lines<'a>(product: &Product, words: impl Iterator<Item = &'a String>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words {
        let is_a_line = pasted(word).is_some_and(|(name, _)| product.setting(name).is_some());
        match lines.last_mut() {
            Some(line)
                if begins_a_name(product, line)
                    || !is_a_line
                        && !line.contains("://")
                        && !line.contains('\n')
                        && !line.starts_with(['{', '#'])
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
    use crate::products::PRODUCTS;

    use super::*;
    use crate::ask::said::Said;

    #[test]
    fn a_line_without_a_value_does_not_take_the_next_one() {
        let postgresql = crate::products::find("postgresql").expect("it is known");
        let words = ["archive_command =", "fsync=off"].map(str::to_owned);
        assert_eq!(lines(postgresql, words.iter()), words);
    }

    /// Answers and the page of databases show settings this way, and people copy them from there.
    #[test]
    fn settings_are_understood_as_they_are_shown() {
        for product in PRODUCTS {
            for setting in product.settings {
                for value in setting.choices.iter().chain([&setting.usual]) {
                    let shown = setting.written(value);
                    let apart: Vec<_> = shown.split_whitespace().map(str::to_owned).collect();
                    for words in [vec![shown.clone()], apart] {
                        let mut said = Said::default();
                        said.read_pasted(product, &lines(product, words.iter())).expect(&shown);
                        let found = said.settings.into_iter().map(|it| (it.name, it.value));
                        let found: Vec<_> = found.collect();
                        let meant = (setting.name.to_owned(), (*value).to_owned());
                        assert!(found.contains(&meant), "{}: {shown}: {found:?}", product.name);
                    }
                }
            }
        }
    }
}
