//! Text in columns, for terminals.

use console::{Alignment, measure_text_width, pad_str};

/// Lines up `rows`, each without a line break. `is_number` selects the cells that are aligned on
/// the right, by row and column. Colour codes take no room.
pub(crate) fn columns(rows: &[Vec<String>], is_number: impl Fn(usize, usize) -> bool) -> String {
    let width = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column));
        cells.map(|cell| measure_text_width(cell)).max().unwrap_or_default()
    };
    let widths: Vec<_> = (0..rows.iter().map(Vec::len).max().unwrap_or(0)).map(width).collect();
    let lines = rows.iter().enumerate().map(|(row, cells)| {
        let padded = cells.iter().zip(&widths).enumerate().map(|(column, (cell, width))| {
            let side = if is_number(row, column) { Alignment::Right } else { Alignment::Left };
            pad_str(cell, *width, side, None)
        });
        format!(" {}", padded.collect::<Vec<_>>().join("  ")).trim_end().to_owned()
    });
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_as_wide_as_what_a_terminal_shows() {
        let bold = "\u{1b}[1mname\u{1b}[0m";
        let rows = [vec![bold, "n"], vec!["鍵", "100"], vec!["short"]];
        let rows = rows.map(|row| row.into_iter().map(str::to_owned).collect());
        let expected = format!(" {bold}     n\n 鍵     100\n short");
        assert_eq!(columns(&rows, |_, column| column == 1), expected);
    }
}
