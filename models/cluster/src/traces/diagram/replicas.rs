//! Draws the replicas of one state as SVG. Each replica gets a row, and each of its items, such as
//! a log entry, gets a box.

use holdfast_text::escaped;

use crate::{Field, Frame, Item};

const ROW: usize = 30;
/// The width of a letter, on average.
const LETTER: usize = 7;
/// The room around a text.
const PADDING: usize = 14;

/// The elements of the table at the top left, with its width and height. Fields that differ from
/// `before` are marked.
pub(super) fn draw(frame: &Frame, before: Option<&Frame>) -> (String, usize, usize) {
    let mut out = String::new();
    let baseline = |row: usize| (row + 1) * ROW + 19;
    let titles: Vec<_> = frame.replicas.iter().map(crate::Row::name).collect();
    for (row, title) in titles.iter().enumerate() {
        out += &text("title", PADDING, baseline(row), title);
    }
    let mut x = PADDING + titles.iter().map(|title| width(title)).max().unwrap_or_default();
    for name in frame.columns() {
        let fields: Vec<_> = frame.replicas.iter().map(|row| row.description.get(name)).collect();
        let widest =
            fields.iter().flatten().map(|field| extent(field)).fold(width(name), usize::max);
        out += &text("number", x, 21, name);
        for (row, field) in fields.into_iter().enumerate() {
            let y = baseline(row);
            if before.is_some_and(|before| before.replicas[row].description.get(name) != field) {
                out += &rectangle("changed", (x - 4, y - 18), (widest - 2, ROW - 2));
            }
            match field {
                Some(Field::Text(words)) => out += &text("", x, y, words),
                Some(Field::Items(items)) => out += &boxes(items, x, y),
                None => {}
            }
        }
        x += widest;
    }
    (out, x, (titles.len() + 1) * ROW + PADDING)
}

fn boxes(items: &[Item], mut x: usize, y: usize) -> String {
    let mut out = String::new();
    for item in items {
        let (label, class) =
            (item.label(), if item.is_tentative { "item tentative" } else { "item" });
        out += &rectangle(class, (x, y - 15), (width(&label) - 4, ROW - 8));
        out += &text("", x + 5, y, &label);
        x += width(&label);
    }
    out
}

fn extent(field: &Field) -> usize {
    match field {
        Field::Text(words) => width(words),
        Field::Items(items) => items.iter().map(|item| width(&item.label())).sum::<usize>() + 6,
    }
}

fn width(words: &str) -> usize {
    words.chars().count() * LETTER + PADDING
}

fn text(class: &str, x: usize, y: usize, words: &str) -> String {
    format!("<text class=\"{class}\" x=\"{x}\" y=\"{y}\">{}</text>\n", escaped(words))
}

fn rectangle(class: &str, (x, y): (usize, usize), (width, height): (usize, usize)) -> String {
    format!(
        "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"3\"/>\n"
    )
}
