//! Tests that pages and comments read well as plain text.

use crate::support::files::{files, name, root, text};

const WIDTH: usize = 100;

/// The most characters that a reader sees in a cell of a table. A longer explanation belongs below
/// the table.
const LONGEST_CELL: usize = 200;

/// `line` without the parts that start with `open` and end with `close`, which are replaced by
/// `stand_in`.
fn without(line: &str, (open, close): (&str, &str), stand_in: &str) -> String {
    match line.split_once(open).and_then(|(start, rest)| Some((start, rest.split_once(close)?.1))) {
        Some((start, rest)) => {
            format!("{start}{stand_in}{}", without(rest, (open, close), stand_in))
        }
        None => line.to_owned(),
    }
}

/// Whether a line of Markdown could have ended earlier. Headings, code and links cannot be broken.
fn can_be_wrapped(line: &str) -> bool {
    let whole = [("`", "`"), ("[", "]"), ("<", ">")];
    let words = whole.iter().fold(line.to_owned(), |line, ends| without(&line, *ends, "x"));
    let words = words.trim_start_matches(|it: char| it.is_ascii_digit() || " .-*".contains(it));
    !line.starts_with(['#', '|']) && words.trim_end().contains(' ')
}

fn has_a_long_cell(line: &str) -> bool {
    let is_long = |cell: &str| without(cell, ("](", ")"), "").trim().chars().count() > LONGEST_CELL;
    line.starts_with('|') && line.split('|').any(is_long)
}

/// The numbers of the lines that are too long. `markdown` returns the prose in a line, if it has
/// any.
fn too_long(text: &str, markdown: fn(&str) -> Option<&str>) -> Vec<usize> {
    let (mut found, mut is_code) = (Vec::new(), false);
    for (line, number) in text.lines().zip(1..) {
        let Some(prose) = markdown(line.trim_start()).map(str::trim_start) else { continue };
        is_code ^= prose.starts_with("```");
        let is_wide = line.chars().count() > WIDTH && can_be_wrapped(prose);
        found.extend((!is_code && (is_wide || has_a_long_cell(prose))).then_some(number));
    }
    found
}

fn in_a_page(line: &str) -> Option<&str> {
    Some(line)
}

fn after_slashes(line: &str) -> Option<&str> {
    Some(line.strip_prefix("//")?.trim_start_matches(['/', '!']))
}

fn after_a_hash(line: &str) -> Option<&str> {
    line.strip_prefix("# ")
}

#[test]
fn prose_and_comments_are_wrapped_and_cells_are_short() {
    let mut problems = Vec::new();
    for (extension, markdown) in [
        ("md", in_a_page as fn(&str) -> Option<&str>),
        ("rs", after_slashes),
        ("js", after_slashes),
        ("toml", after_a_hash),
        ("py", after_a_hash),
    ] {
        for file in files(root(), extension) {
            let lines = too_long(&text(&file), markdown);
            problems.extend(lines.iter().map(|line| format!("{}:{line}", name(&file))));
        }
    }
    assert!(problems.is_empty(), "too long:\n{}", problems.join("\n"));
}

#[test]
fn only_lines_that_could_be_shorter_are_reported() {
    let words = "word ".repeat(21);
    let page = format!(
        "{words}\n- [{words}](a)\n```\n{words}\n```\n| {words} |\n| {words}{words} |\n# {words}\n"
    );
    assert_eq!(too_long(&page, in_a_page), [1, 7]);
    assert_eq!(too_long(&format!("f({words})\n  /// {words}\n"), after_slashes), [2]);
}
