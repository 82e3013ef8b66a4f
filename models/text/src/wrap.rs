//! Breaks text into lines.

/// Breaks text into lines of at most `width` characters. Longer words are cut.
#[must_use]
pub fn wrap(words: &str, width: usize) -> Vec<String> {
    wrapped(words, width, width.max(1))
}

/// The same, but a longer word, such as a name, stays whole on a line of its own.
#[must_use]
pub fn wrap_whole(words: &str, width: usize) -> Vec<String> {
    wrapped(words, width, usize::MAX)
}

/// Words of more than `longest` characters are cut.
fn wrapped(words: &str, width: usize, longest: usize) -> Vec<String> {
    let mut lines: Vec<Vec<char>> = Vec::new();
    for word in words.split(' ') {
        let letters: Vec<_> = word.chars().collect();
        match lines.last_mut() {
            Some(line) if line.len() + 1 + letters.len() <= width => {
                line.push(' ');
                line.extend(letters);
            }
            Some(_) | None => lines.extend(letters.chunks(longest).map(Vec::from)),
        }
    }
    lines.into_iter().map(String::from_iter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrapped_lines_keep_the_width_and_all_words() {
        let words = "a follower acknowledges up to entry-number-one-hundred-and-twenty-three now";
        let letters = |text: &str| text.chars().filter(|c| *c != ' ').collect::<String>();
        for width in 1..60 {
            let lines = wrap(words, width);
            assert!(lines.iter().all(|line| line.chars().count() <= width), "{width}: {lines:?}");
            assert_eq!(letters(&lines.concat()), letters(words));
            let whole = wrap_whole(words, width).join(" ");
            assert_eq!(whole, words, "{width}: no word is cut");
        }
    }
}
