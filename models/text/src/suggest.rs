//! Suggests the intended name when the user has misspelt one.

use std::collections::BTreeSet;

/// The minimum similarity of a suggestion.
const ALIKE: f64 = 0.5;
/// The number of letters that are compared, since each costs time for every letter of every name.
const LONGEST: usize = 80;
/// The maximum number of suggestions.
const MOST: usize = 3;
/// The maximum number of names that are listed if none is similar.
const MOST_LISTED: usize = 20;

/// The error for an unknown name, with the most similar `names`. If none is similar, it lists all
/// names, or says where to find them.
pub fn unknown<'a>(what: &str, asked: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let names: BTreeSet<_> = names.into_iter().collect();
    let near = nearest(asked, names.iter().copied());
    let hint = match near.as_slice() {
        [] if names.len() <= MOST_LISTED => {
            format!("known: {}", names.into_iter().collect::<Vec<_>>().join(", "))
        }
        [] => "nothing has a name like it; `list` shows all scenarios".to_owned(),
        [only] => format!("did you mean {only}?"),
        [others @ .., last] => format!("did you mean {} or {last}?", others.join(", ")),
    };
    format!("there is no {what} called \"{asked}\"; {hint}")
}

/// The names most similar to `asked`, in decreasing similarity.
fn nearest<'a>(asked: &str, names: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
    let asked = String::from_iter(asked.chars().take(LONGEST)).to_lowercase();
    let mut scored: Vec<_> = names
        .into_iter()
        .map(|name| (likeness(&asked, &name.to_lowercase()), name))
        .filter(|(score, _)| *score >= ALIKE)
        .collect();
    scored.sort_by(|(one, name), (other, rival)| other.total_cmp(one).then(name.cmp(rival)));
    scored.into_iter().take(MOST).map(|(_, name)| name).collect()
}

/// The similarity of two names. It recognises typing errors, parts of a name, and common words.
fn likeness(asked: &str, name: &str) -> f64 {
    let contained = !asked.is_empty() && name.contains(asked);
    let words = name
        .split(['-', ' '])
        .map(|word| strsim::normalized_damerau_levenshtein(asked, word) - 0.2);
    strsim::normalized_damerau_levenshtein(asked, name)
        .max(strsim::jaro_winkler(asked, name) - 0.2)
        .max(if contained { 0.9 } else { 0.0 })
        .max(words.fold(0.0, f64::max))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [&str; 4] =
        ["leader-stops-waiting", "lease-expires", "majority-elects", "red-packet"];

    #[test]
    fn similar_names_are_suggested_for_typing_errors_parts_and_common_words() {
        for (asked, meant) in [
            ("red-packt", "red-packet"),
            ("elects", "majority-elects"),
            ("leases", "lease-expires"),
            ("Waitin", "leader-stops-waiting"),
        ] {
            assert_eq!(nearest(asked, NAMES).first(), Some(&meant), "{asked}");
        }
    }

    #[test]
    fn without_a_similar_name_few_names_are_listed_and_many_are_referred_to() {
        let few = unknown("thing", "qqq", NAMES);
        assert!(
            few.ends_with(
                "known: leader-stops-waiting, lease-expires, majority-elects, red-packet"
            )
        );
        let many: Vec<_> = (0..100).map(|number| format!("x{number}")).collect();
        let many = unknown("thing", "qqq", many.iter().map(String::as_str));
        assert!(many.ends_with("`list` shows all scenarios"), "{many}");
    }
}
