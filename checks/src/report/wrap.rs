//! Line breaking.

/// Breaks text into lines of at most `width` characters. Longer words are cut.
#[must_use]
pub fn wrap(words: &str, width: usize) -> Vec<String> {
    wrapped(words, width.max(1), true)
}

/// The same, but a longer word, such as a name, stays whole on a line of its own.
#[must_use]
pub fn wrap_whole(words: &str, width: usize) -> Vec<String> {
    wrapped(words, width.max(1), false)
}

fn wrapped(words: &str, width: usize, cuts: bool) -> Vec<String> {
    let mut lines = vec![String::new()];
    let mut length = 0;
    for word in words.split(' ') {
        let mut letters: Vec<_> = word.chars().collect();
        if length > 0 && length + 1 + letters.len() > width {
            lines.push(String::new());
            length = 0;
        }
        while cuts && letters.len() > width {
            let rest = letters.split_off(width);
            lines.extend([letters.into_iter().collect(), String::new()]);
            letters = rest;
        }
        let line = lines.last_mut().expect("there is a line from the beginning");
        if length > 0 {
            line.push(' ');
            length += 1;
        }
        length += letters.len();
        line.extend(letters);
    }
    lines.retain(|line| !line.is_empty());
    lines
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
