//! Splits a line of free text into its words, and finds the time, the client, and whether the line
//! begins or ends an operation.

use super::cells::cell;
use super::times::is_time;
use crate::formats::words::operations::phase;
use crate::value::Value;

/// The words of a line. Brackets and quotes keep words together, and what follows a bracket is a
/// word of its own.
pub(crate) fn split(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let (mut start, mut depth, mut quote) = (0, 0_u32, None);
    for (at, letter) in line.char_indices() {
        match letter {
            _ if quote.is_some() => quote = quote.filter(|quote| *quote != letter),
            '"' => quote = Some(letter),
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => {
                depth = depth.saturating_sub(1);
                if depth == 0 {
                    words.push(&line[start..=at]);
                    start = at + 1;
                }
            }
            _ if letter.is_whitespace() && depth == 0 => {
                words.push(&line[start..at]);
                start = at + letter.len_utf8();
            }
            _ => {}
        }
    }
    words.push(&line[start..]);
    words.retain(|word| !word.is_empty());
    words
}

/// Takes a time from the front.
pub(crate) fn take_time(words: &mut &[&str]) -> Option<Value> {
    let bare = |text: &str| text.trim_matches(['[', ']', ',', ':']).to_owned();
    let is_moment = |text: &str| {
        let is_long = text.len() > 9 && !text.contains(char::is_alphabetic);
        (text.contains([':', '.']) || is_long) && is_time(&cell(text))
    };
    // A date and a time of day are two words.
    for count in [2, 1] {
        let Some(first) = words.get(..count) else { continue };
        if count == 2 && first[0].contains(':') {
            continue;
        }
        let text = bare(&first.join(" "));
        if is_moment(&text) && (count == 1 || text.contains(':')) {
            *words = &words[count..];
            return Some(cell(&text));
        }
    }
    None
}

/// A word without the punctuation around it.
pub(crate) fn bare(word: &str) -> &str {
    word.trim_matches(['[', ']', '(', ')', ':', ',', '|'])
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// The client that is named before an operation, also `T1` or a number alone.
pub(crate) fn client(words: &[&str]) -> Option<Value> {
    let is_short = |word: &&str| {
        word.starts_with(|c: char| c.is_ascii_alphabetic()) && word.get(1..).is_some_and(is_number)
    };
    let mut words_bare = words.iter().map(|word| bare(word));
    let short = || words_bare.clone().find(is_short).map(Value::text);
    named(words).or_else(short).or_else(|| words_bare.find(|word| is_number(word)).map(cell))
}

/// The client in words such as `client 1`, `[client-1]`, `pool-1-thread-2` and `session=3`.
pub(crate) fn named(words: &[&str]) -> Option<Value> {
    const NAMES: [&str; 9] =
        ["client", "worker", "thread", "process", "session", "goroutine", "conn", "proc", "user"];
    words.iter().enumerate().find_map(|(at, word)| {
        // A level and a logger may stand before it: `INFO:root:client`.
        let word = bare(word).rsplit(':').next().unwrap_or_default();
        if let Some((name, value)) = word.split_once(['=', ' ']) {
            return NAMES.contains(&&*name.to_lowercase()).then(|| cell(value));
        }
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let name = stem.trim_end_matches(['-', '_', '#']).to_lowercase();
        let is_client = NAMES.iter().any(|known| name.ends_with(known));
        if is_client && stem.len() < word.len() {
            return Some(Value::text(word));
        }
        let next = words.get(at + 1).map(|next| bare(next).trim_start_matches('#'));
        next.filter(|next| is_client && is_number(next)).map(cell)
    })
}

/// Whether a word begins or ends an operation. Levels of loggers do not.
pub(crate) fn sign(word: &str) -> Option<&str> {
    let levels = ["TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR", "FATAL"];
    match word {
        "->" | "-->" | ">>" | "→" => Some("invoke"),
        "<-" | "<--" | "<<" | "←" => Some("ok"),
        _ if levels.contains(&word.trim_matches(['[', ']'])) => None,
        _ => Some(word.trim_matches([':', ',', '.'])).filter(|word| phase(word).is_some()),
    }
}
