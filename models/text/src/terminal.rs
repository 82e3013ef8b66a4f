//! Keeps users' text from acting on a terminal or a shell.

use std::borrow::Cow;

/// The text with its control characters written out, as `\u{1b}` for the escape character. Line
/// feeds and tabs stay.
#[must_use]
pub fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_control() && !"\n\t".contains(character) {
            shown.extend(character.escape_default());
        } else {
            shown.push(character);
        }
    }
    shown
}

/// A word as a shell reads it back.
#[must_use]
pub fn quoted(word: &str) -> Cow<'_, str> {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_.,:/@+=".contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.into();
    }
    format!("'{}'", word.replace('\'', "'\\''")).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_written_out() {
        assert_eq!(printable("\x1b[2J\u{9b}\ré\t\n"), "\\u{1b}[2J\\u{9b}\\ré\t\n");
    }

    #[test]
    fn words_are_quoted_for_a_shell_where_they_have_to_be() {
        assert_eq!(quoted("x"), "x");
        assert_eq!(quoted(""), "''");
        assert_eq!(quoted("\"Acquire\""), "'\"Acquire\"'");
        assert_eq!(quoted("it's"), "'it'\\''s'");
    }
}
