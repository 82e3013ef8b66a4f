//! Wraps the lines of a text to the width of the screen.

use holdfast_models::vocabulary::Value;
use unicode_width::UnicodeWidthChar;

/// The number of spaces for a tab.
const TAB: usize = 4;

/// A text wrapped into rows.
pub(super) struct Page {
    pub(super) rows: Vec<String>,
    /// The row and column of each place in the text, its end included.
    places: Vec<Spot>,
}

/// A row and a column, counted from 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Spot {
    pub(super) row: usize,
    pub(super) column: usize,
}

impl Page {
    /// Wraps a text into rows of at most `width` columns. A cursor at the end of a row takes one
    /// more.
    pub(super) fn of(elements: &[Value], width: usize) -> Self {
        let mut page = Self { rows: vec![String::new()], places: Vec::new() };
        let mut at = Spot::default();
        for (place, element) in elements.iter().enumerate() {
            for character in String::from_utf8_lossy(element.as_bytes()).chars() {
                let (shown, times, columns) = shown(character);
                if at.column > 0 && at.column + columns > width {
                    at = page.next_row();
                }
                page.places.resize(place + 1, at);
                if character == '\n' {
                    at = page.next_row();
                } else {
                    page.rows[at.row].extend(std::iter::repeat_n(shown, times));
                    at.column += columns;
                }
            }
        }
        page.places.resize(elements.len() + 1, at);
        page
    }

    fn next_row(&mut self) -> Spot {
        self.rows.push(String::new());
        Spot { row: self.rows.len() - 1, column: 0 }
    }

    /// The row and column of `place`.
    pub(super) fn spot(&self, place: usize) -> Spot {
        self.places.get(place).or(self.places.last()).copied().unwrap_or_default()
    }

    /// The place at `spot`, or the last before it.
    pub(super) fn place(&self, spot: Spot) -> usize {
        self.places.partition_point(|place| *place <= spot).saturating_sub(1)
    }
}

/// The character shown for `character`, how often, and its width. Control characters of other users
/// must not reach the terminal.
fn shown(character: char) -> (char, usize, usize) {
    match (character, character.width()) {
        ('\n', _) => (character, 0, 0),
        ('\t', _) => (' ', TAB, TAB),
        (_, Some(columns)) => (character, 1, columns),
        (_, None) => (char::REPLACEMENT_CHARACTER, 1, 1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(elements: &[&str], width: usize) -> Page {
        Page::of(&elements.iter().map(|text| Value::from(*text)).collect::<Vec<_>>(), width)
    }

    #[test]
    fn rows_break_at_line_ends_and_at_the_width() {
        let page = page(&["a", "b", "c", "\n", "\n", "世", "界", "\t", "\u{1b}", "two"], 4);
        assert_eq!(page.rows, ["abc", "", "世界", "    ", "\u{fffd}two"]);
        let spots = (0..=10).map(|place| page.spot(place)).map(|at| (at.row, at.column));
        let expected = [
            (0, 0),
            (0, 1),
            (0, 2),
            (0, 3),
            (1, 0),
            (2, 0),
            (2, 2),
            (3, 0),
            (4, 0),
            (4, 1),
            (4, 4),
        ];
        assert_eq!(spots.collect::<Vec<_>>(), expected);
        for (place, spot) in expected.iter().enumerate() {
            assert_eq!(page.place(Spot { row: spot.0, column: spot.1 }), place);
        }
        assert_eq!(page.place(Spot { row: 0, column: 9 }), 3);
        assert_eq!(page.place(Spot { row: 9, column: 0 }), 10);
    }
}
