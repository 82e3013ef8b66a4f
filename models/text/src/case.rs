//! Upper and lower case in names and sentences.

/// The name of a variant in kebab case, such as `read-index` for `ReadIndex`.
#[must_use]
pub fn kebab_case(variant: &str) -> String {
    let mut name = String::new();
    for letter in variant.chars() {
        if letter.is_uppercase() && !name.is_empty() {
            name.push('-');
        }
        name.extend(letter.to_lowercase());
    }
    name
}

/// Converts the first letter of `text` to upper case.
#[must_use]
pub fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

/// Whether two words differ only in letter case, underscores, dots and dashes.
#[must_use]
pub fn is_same(one: &str, other: &str) -> bool {
    let letters = |word: &str| -> String {
        let letters = word.chars().filter(|letter| !matches!(letter, '-' | '_' | '.'));
        letters.flat_map(char::to_lowercase).collect()
    };
    letters(one) == letters(other)
}
