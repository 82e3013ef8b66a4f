//! Parses the `Debug` output of a value into a tree, so that tools can inspect the fields of a type
//! that they do not know.

/// A printed value, such as `Replica { log: [1, 2], role: Head }`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Printed<'a> {
    /// All of it.
    pub(crate) text: &'a str,
    /// The name before its parts. Of a value without parts, all of it.
    pub(crate) name: &'a str,
    /// The bracket around its parts, if it has any.
    open: Option<char>,
    /// Fields, elements or entries. Fields and entries have a key.
    pub(crate) parts: Vec<(Option<&'a str>, Self)>,
}

impl<'a> Printed<'a> {
    /// Reads a value. Text that `Debug` would not print like that is taken as it stands.
    pub(crate) fn read(text: &'a str) -> Self {
        value(text, &mut 0)
    }

    /// Whether it is a struct, or a variant, with named fields.
    pub(crate) fn has_fields(&self) -> bool {
        self.open == Some('{') && !self.name.is_empty()
    }

    /// Whether it is a list, a set or a map.
    pub(crate) fn is_collection(&self) -> bool {
        self.open == Some('[') || self.open == Some('{') && self.name.is_empty()
    }

    /// The value inside, if it is a variant or a newtype around a value with named fields.
    pub(crate) fn wrapped(&self) -> Option<&Self> {
        match &self.parts[..] {
            [(None, inner)] if self.open == Some('(') => {
                (inner.has_fields() || inner.wrapped().is_some()).then_some(inner)
            }
            _ => None,
        }
    }

    /// The innermost fields that differ from `before`, each with its path, such as `lease.until`,
    /// and its new value.
    pub(crate) fn changes_from(&self, before: &Printed<'_>) -> Vec<(String, &Self)> {
        let mut changes = Vec::new();
        self.compare(before, "", &mut changes);
        changes
    }

    fn compare<'b>(
        &'b self,
        before: &Printed<'_>,
        path: &str,
        changes: &mut Vec<(String, &'b Self)>,
    ) {
        if before.text == self.text {
            return;
        }
        if before.name == self.name {
            if let (Some(before), Some(after)) = (before.wrapped(), self.wrapped()) {
                return after.compare(before, path, changes);
            }
            if before.has_fields() && self.has_fields() {
                for ((key, before), (_, after)) in before.parts.iter().zip(&self.parts) {
                    let key = key.unwrap_or_default();
                    let path =
                        if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") };
                    after.compare(before, &path, changes);
                }
                return;
            }
        }
        changes.push((path.to_owned(), self));
    }
}

/// The `Debug` text of `value` with our own ids in words, such as `client 0` for `ClientId(0)`.
pub(crate) fn readable(value: &dyn std::fmt::Debug) -> String {
    const WORDS: [(&str, &str); 6] = [
        ("ClientId(", "client"),
        ("RequestId(", "request"),
        ("ReplicaId(", "replica"),
        ("Epoch(", "epoch"),
        ("LogPosition(", "position"),
        ("Timestamp(", "time"),
    ];
    let text = format!("{value:?}");
    let (mut rest, mut readable) = (text.as_str(), String::new());
    while !rest.is_empty() {
        let id = WORDS.iter().find_map(|(name, word)| {
            let (number, after) = rest.strip_prefix(name)?.split_once(')')?;
            let (number, is_labelled) =
                (number.parse::<u64>().ok()?, readable.ends_with(&format!("{word}: ")));
            Some((if is_labelled { number.to_string() } else { format!("{word} {number}") }, after))
        });
        let (word, after) = id.unwrap_or_else(|| {
            let (word, after) =
                rest.split_at(if rest.starts_with(' ') { 1 } else { plain(rest).max(1) });
            (word.to_owned(), after)
        });
        readable += &word;
        rest = after;
    }
    readable
}

fn value<'a>(text: &'a str, at: &mut usize) -> Printed<'a> {
    let start = *at;
    *at += plain(&text[start..]);
    let name = text[start..*at].trim_end();
    let open = text[*at..].chars().next().filter(|letter| "([{".contains(*letter));
    let mut parts = Vec::new();
    if open.is_some() {
        *at += 1;
        while let Some(next) = text[*at..].chars().next() {
            if ")]}".contains(next) {
                *at += 1;
                break;
            }
            let before = *at;
            let first = value(text, at);
            if text[*at..].starts_with(": ") {
                *at += 2;
                parts.push((Some(first.text), value(text, at)));
            } else if !first.text.is_empty() {
                parts.push((None, first));
            }
            // Commas and spaces lie between parts.
            let between = |letter: char| letter == ',' || letter == ' ';
            *at += text[*at..].len() - text[*at..].trim_start_matches(between).len();
            if *at == before {
                *at += next.len_utf8();
            }
        }
    }
    Printed { text: text[start..*at].trim(), name: name.trim_start(), open, parts }
}

/// The length of the text before the next bracket, comma or key's colon that is not quoted.
fn plain(text: &str) -> usize {
    let mut quoted = false;
    let mut letters = text.char_indices().peekable();
    while let Some((at, letter)) = letters.next() {
        match letter {
            '\\' if quoted => _ = letters.next(),
            '"' => quoted = !quoted,
            '\'' if !quoted => at_letter(&mut letters),
            '(' | '[' | '{' | ')' | ']' | '}' | ',' if !quoted => return at,
            ':' if !quoted && text[at..].starts_with(": ") => return at,
            _ => {}
        }
    }
    text.len()
}

/// Skips a quoted letter, such as the bracket in `'('`.
fn at_letter(letters: &mut std::iter::Peekable<std::str::CharIndices<'_>>) {
    let rest = letters.clone().map(|(_, letter)| letter).take(3).collect::<String>();
    let length = if rest.starts_with('\\') { 3 } else { 2 };
    if rest.chars().nth(length - 1) == Some('\'') {
        letters.nth(length - 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_read_with_their_parts() {
        let text = r#"Server(State { held: {"a, b": Some(1)}, mark: '(', queue: [(1, 2)] })"#;
        let read = Printed::read(text);
        assert_eq!((read.text, read.name), (text, "Server"));
        let state = read.wrapped().expect("a state is inside");
        let keys: Vec<_> = state.parts.iter().filter_map(|(key, _)| *key).collect();
        assert_eq!(keys, ["held", "mark", "queue"]);
        assert_eq!(state.parts[0].1.parts[0].0, Some(r#""a, b""#));
        assert!(state.parts[0].1.is_collection() && state.has_fields());
        assert_eq!(state.parts[2].1.parts[0].1.text, "(1, 2)");
    }

    #[test]
    fn ids_are_printed_in_words_except_in_strings() {
        let text = r#"Entry(ClientId(0), {RequestId(1): "a, Epoch(2)"}, MyEpoch(3), Epoch(é))"#;
        assert_eq!(
            readable(&format_args!("{text}")),
            r#"Entry(client 0, {request 1: "a, Epoch(2)"}, MyEpoch(3), Epoch(é))"#
        );
    }

    #[test]
    fn any_text_is_read() {
        for text in ["", "}", "a b", "(", "[1, 2", "a: b", "{ , }", "it's", "\"", "x(y)z", "é(ü)"]
        {
            assert!(text.contains(Printed::read(text).text), "{text}");
        }
    }
}
