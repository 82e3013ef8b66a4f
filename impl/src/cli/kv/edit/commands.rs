//! The line-by-line command mode of `kv edit`, for scripts and tests.

use std::io::BufRead;
use std::time::Duration;

use super::desk::Desk;
use crate::cli::kv::{Problem, print};

pub(super) const HELP: &str = "\
On a terminal, this opens a full-screen editor, and other clients see your edits as you type. Ctrl-Q quits.

From a file or a pipe, it reads one command per line. PLACE is an offset in characters, counted from 0:
  insert PLACE TEXT    inserts TEXT at PLACE; write \\n for a new line, and \\\\ for a backslash
  append TEXT          inserts TEXT at the end
  erase PLACE [COUNT]  erases COUNT characters at PLACE, by default one
  show                 prints the text as the editor would show it
  sync                 waits until all your edits are acknowledged, and fetches the edits of others
  quit                 stops reading commands, like the end of the input";

enum Line {
    Insert(usize, String),
    Append(String),
    Erase(usize, usize),
    Show,
    Sync,
    Quit,
}

/// Runs commands, up to the first invalid one or `quit`.
pub(super) fn carry_out(
    desk: &Desk,
    input: impl BufRead,
    patience: Duration,
) -> Result<(), Problem> {
    if !desk.is_opened(patience)? {
        eprintln!("kv: no node answers. Your edits are kept in memory until one does");
    }
    for (number, line) in (1..).zip(input.lines()) {
        let wrong = |wrong| Problem::Usage(format!("line {number}: {wrong}"));
        match parse(&line?).map_err(wrong)? {
            Some(Line::Insert(place, text)) => desk.lock().document.insert(place, &text),
            Some(Line::Append(text)) => {
                let mut shared = desk.lock();
                let end = shared.document.len();
                shared.document.insert(end, &text);
            }
            Some(Line::Erase(place, count)) => desk.lock().document.erase(place, count),
            Some(Line::Show) => {
                let text = desk.lock().document.text() + "\n";
                print(&mut std::io::stdout().lock(), text.as_bytes())?;
            }
            Some(Line::Sync) => {
                if let Some(pending) = desk.synchronise(patience)? {
                    eprintln!(
                        "kv: no node has acknowledged {pending} edits yet. They are kept in memory"
                    );
                }
            }
            Some(Line::Quit) => return Ok(()),
            None => {}
        }
    }
    Ok(())
}

fn parse(line: &str) -> Result<Option<Line>, String> {
    let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
    let number = |text: &str| text.parse().map_err(|_| format!("\"{text}\" is not a number"));
    Ok(Some(match word {
        "" => return Ok(None),
        "insert" => {
            let (place, text) = rest.split_once(' ').ok_or("insert PLACE TEXT")?;
            Line::Insert(number(place)?, unescaped(text))
        }
        "append" => Line::Append(unescaped(rest)),
        "erase" => {
            let (place, count) = rest.split_once(' ').unwrap_or((rest, "1"));
            Line::Erase(number(place)?, number(count)?)
        }
        "show" => Line::Show,
        "sync" => Line::Sync,
        "quit" => Line::Quit,
        other => return Err(format!("there is no command \"{other}\"; see kv edit --help")),
    }))
}

fn unescaped(text: &str) -> String {
    let mut characters = text.chars();
    let mut out = String::new();
    while let Some(character) = characters.next() {
        match (character, characters.clone().next()) {
            ('\\', Some('n')) => out.push('\n'),
            ('\\', Some('\\')) => out.push('\\'),
            (other, _) => {
                out.push(other);
                continue;
            }
        }
        characters.next();
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_is_a_command_and_text_is_taken_literally() {
        for (line, place, text) in
            [("insert 3 a  b ", 3, "a  b "), ("insert 0 \\n\\\\n\\x", 0, "\n\\n\\x")]
        {
            match parse(line) {
                Ok(Some(Line::Insert(at, typed))) => assert_eq!((at, &*typed), (place, text)),
                _other => panic!("{line}"),
            }
        }
        assert!(matches!(parse("erase 2"), Ok(Some(Line::Erase(2, 1)))));
        assert!(matches!(parse("erase 2 7"), Ok(Some(Line::Erase(2, 7)))));
        assert!(matches!(parse(""), Ok(None)));
        for wrong in ["insert", "insert x a", "erase a", "type a"] {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }
}
