//! Tables in Markdown.

use std::ops::Range;

/// A table. The columns in `numbers` are aligned on the right.
pub(crate) fn table(
    heads: &[impl AsRef<str>],
    numbers: Range<usize>,
    rows: impl IntoIterator<Item: AsRef<[String]>>,
) -> String {
    let side = |column| if numbers.contains(&column) { "--:|" } else { "---|" };
    let rule: String = (0..heads.len()).map(side).collect();
    let heads: Vec<_> = heads.iter().map(|head| cell(head.as_ref())).collect();
    let rows: String = rows.into_iter().map(|cells| line(cells.as_ref())).collect();
    format!("{}|{rule}\n{rows}", line(&heads))
}

fn line(cells: &[String]) -> String {
    format!("| {} |\n", cells.join(" | "))
}

/// Text with escaped cell separators.
#[must_use]
pub fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}
