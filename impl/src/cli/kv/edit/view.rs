//! Decides what the editor's screen shows of a document, and what each key press does.

use std::time::Duration;

use crate::native::Document;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use holdfast_models::vocabulary::Value;

use super::page::{Page, Spot};

/// How long a node may be silent before the status line says so.
const SILENCE: Duration = Duration::from_secs(1);

/// The visible part of a document.
#[derive(Debug, Default)]
pub(super) struct View {
    /// Columns and rows for text.
    width: usize,
    height: usize,
    /// The first visible row.
    top: usize,
    /// The column that a cursor returns to after shorter rows, while it moves up or down.
    column: Option<usize>,
}

/// The content of the screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Frame {
    pub(super) rows: Vec<String>,
    pub(super) status: String,
    pub(super) cursor: Spot,
}

impl View {
    /// The frame for a screen of this size: the text around the cursor, and a status line.
    pub(super) fn frame(
        &mut self,
        document: &Document,
        status: &str,
        (columns, rows): (u16, u16),
    ) -> Frame {
        // One column is kept for a cursor at the end of a row.
        self.width = usize::from(columns).saturating_sub(1).max(1);
        self.height = usize::from(rows).saturating_sub(1).max(1);
        let page = Page::of(document.elements(), self.width);
        let spot = page.spot(document.cursor());
        self.top = self.top.min(spot.row).max((spot.row + 1).saturating_sub(self.height));
        let rows = page.rows.into_iter().skip(self.top).take(self.height);
        Frame {
            rows: rows.collect(),
            status: Page::of(&[Value::from(status)], self.width).rows.swap_remove(0),
            cursor: Spot { row: spot.row - self.top, ..spot },
        }
    }

    /// Handles a keystroke. Returns whether it leaves the editor.
    pub(super) fn press(&mut self, document: &mut Document, key: KeyEvent) -> bool {
        let column = self.column.take();
        let cursor = document.cursor();
        let (before, after) = document.elements().split_at(cursor);
        let ends_line = |element: &Value| element.as_bytes() == b"\n";
        match key.code {
            KeyCode::Char(letter) if key.modifiers.contains(KeyModifiers::CONTROL) => {
                return matches!(letter, 'c' | 'q');
            }
            KeyCode::Char(letter) => document.insert(cursor, letter.encode_utf8(&mut [0; 4])),
            KeyCode::Enter => document.insert(cursor, "\n"),
            KeyCode::Tab => document.insert(cursor, "\t"),
            KeyCode::Backspace if cursor > 0 => document.erase(cursor - 1, 1),
            KeyCode::Delete => document.erase(cursor, 1),
            KeyCode::Left => document.go_to(cursor.saturating_sub(1)),
            KeyCode::Right => document.go_to(cursor + 1),
            KeyCode::Home => {
                document.go_to(before.iter().rposition(ends_line).map_or(0, |last| last + 1));
            }
            KeyCode::End => {
                let left = after.iter().position(ends_line).unwrap_or(after.len());
                document.go_to(cursor + left);
            }
            KeyCode::Up => self.go_rows(document, -1, column),
            KeyCode::Down => self.go_rows(document, 1, column),
            KeyCode::PageUp => self.go_rows(document, -(self.height as isize), column),
            KeyCode::PageDown => self.go_rows(document, self.height as isize, column),
            // Ignored: keys without a function.
            _ => {}
        }
        false
    }

    fn go_rows(&mut self, document: &mut Document, rows: isize, column: Option<usize>) {
        let page = Page::of(document.elements(), self.width);
        let spot = page.spot(document.cursor());
        let column = column.unwrap_or(spot.column);
        let row = spot.row.saturating_add_signed(rows).min(page.rows.len() - 1);
        document.go_to(page.place(Spot { row, column }));
        self.column = Some(column);
    }
}

/// The status line for `pending` unacknowledged edits and a node that has been silent for
/// `silence`.
pub(super) fn status(key: &str, pending: usize, silence: Duration) -> String {
    if silence < SILENCE {
        return format!("{key}   Ctrl-Q leaves");
    }
    let seconds = silence.as_secs();
    format!("No answer for {seconds} s, {pending} edits wait   {key}   Ctrl-Q leaves")
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::Key;

    use super::*;

    const SIZE: (u16, u16) = (6, 3);

    fn typed(text: &str) -> (View, Document) {
        let (mut view, mut document) = (View::default(), Document::new(Key::from("story")));
        document.insert(0, text);
        view.frame(&document, "", SIZE);
        (view, document)
    }

    fn press(view: &mut View, document: &mut Document, codes: &[KeyCode]) {
        for code in codes {
            assert!(!view.press(document, KeyEvent::from(*code)));
        }
    }

    #[test]
    fn keys_insert_text_and_move_the_cursor() {
        use KeyCode::{Backspace, Char, Delete, Down, End, Enter, Home, Left, Right, Up};
        let (mut view, mut document) = typed("abcd\nx\nefgh");
        press(&mut view, &mut document, &[Up, Up, Char('1')]);
        assert_eq!(document.text(), "abcd1\nx\nefgh");
        press(&mut view, &mut document, &[Left, Down, Down, Char('2')]);
        assert_eq!(document.text(), "abcd1\nx\nefgh2", "the cursor returns to its column");
        press(&mut view, &mut document, &[Home, Delete, Right, Backspace, Enter, End, Char('3')]);
        assert_eq!(document.text(), "abcd1\nx\n\ngh23");
        press(&mut view, &mut document, &[Up, Up, Up, Up, Home, Backspace, Left, Char('0')]);
        assert_eq!(document.text(), "0abcd1\nx\n\ngh23");
        for letter in ['c', 'q', 's'] {
            let key = KeyEvent::new(Char(letter), KeyModifiers::CONTROL);
            assert_eq!(view.press(&mut document, key), letter != 's');
        }
        assert_eq!(document.text(), "0abcd1\nx\n\ngh23");
    }

    #[test]
    fn the_view_follows_the_cursor() {
        let (mut view, mut document) = typed("1\n2\n3\n4");
        let mut shown = |document: &Document| {
            let frame = view.frame(document, "status", SIZE);
            assert_eq!(frame.status, "statu");
            (frame.rows.join(" "), frame.cursor.row, frame.cursor.column)
        };
        assert_eq!(shown(&document), ("3 4".to_owned(), 1, 1));
        document.go_to(4);
        assert_eq!(shown(&document), ("3 4".to_owned(), 0, 0));
        document.go_to(0);
        assert_eq!(shown(&document), ("1 2".to_owned(), 0, 0));
    }

    #[test]
    fn the_status_line_reports_a_silent_node_and_pending_edits() {
        assert_eq!(status("story", 3, Duration::from_millis(900)), "story   Ctrl-Q leaves");
        let said = status("story", 3, Duration::from_secs(7));
        assert!(said.starts_with("No answer for 7 s, 3 edits wait"), "{said}");
    }
}
