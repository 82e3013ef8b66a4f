//! Wraps long lines of output to the width of the terminal.

use std::io::{self, Write};

use super::terminal_width;

/// A writer that wraps long lines between words and keeps their indentation. Table rows get a
/// hanging indent, and diagrams are not wrapped.
pub(crate) struct Fitted<'a> {
    out: &'a mut dyn Write,
    /// The width of the terminal, or `None` if the output is not a terminal.
    width: Option<usize>,
    /// The current line, which is buffered until it ends.
    line: Vec<u8>,
}

impl<'a> Fitted<'a> {
    /// Creates a writer to `out`. It wraps lines only if `is_terminal`, so that files and programs
    /// receive them unchanged.
    #[must_use]
    pub(crate) fn new(out: &'a mut dyn Write, is_terminal: bool) -> Self {
        let width = terminal_width().filter(|_| is_terminal);
        Self { out, width, line: Vec::new() }
    }
}

impl Write for Fitted<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Some(width) = self.width else { return self.out.write(bytes) };
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.line.extend_from_slice(part);
            if part.ends_with(b"\n") {
                let line = std::mem::take(&mut self.line);
                self.out.write_all(broken(&String::from_utf8_lossy(&line), width).as_bytes())?;
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.write_all(&std::mem::take(&mut self.line))?;
        self.out.flush()
    }
}

/// The length of `words` on the screen, without colours.
fn seen(words: &str) -> usize {
    anstream::adapter::strip_str(words).to_string().trim_end().chars().count()
}

fn broken(line: &str, width: usize) -> String {
    if line.contains(['│', '═']) || seen(line) <= width {
        return line.to_owned();
    }
    let plain = anstream::adapter::strip_str(line).to_string();
    let before = plain.chars().take_while(|letter| !letter.is_alphanumeric()).count();
    // Below the text of a numbered step, not below its number.
    let number = plain.trim_start_matches(['✗', ' ']).split_once(". ");
    let number = number.map(|(number, _)| number).filter(|number| number.parse::<u64>().is_ok());
    let row = if plain.trim().contains("  ") { 4 } else { 0 };
    let indent = (before + row + number.map_or(0, |number| number.len() + 2)).min(width / 2);
    let mut lines = String::new();
    let mut length = 0;
    for word in line.split_inclusive(' ') {
        if length > indent && length + seen(word) > width {
            lines.truncate(lines.trim_end().len());
            lines.push('\n');
            lines.push_str(&" ".repeat(indent));
            length = indent;
        }
        lines.push_str(word);
        length += seen(word) + usize::from(word.ends_with(' '));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_are_broken_between_words_below_their_text() {
        let told = " 3. Replica 0 is asked to write\n    its log is [write x = 1]\n\x1b[1mA question?\x1b[0m\n";
        let mut out = Vec::new();
        let mut fitted = Fitted { out: &mut out, width: Some(20), line: Vec::new() };
        fitted.write_all(told.as_bytes()).expect("memory can be written");
        write!(fitted, "│ a drawing that is wider │\nno end").expect("memory can be written");
        fitted.flush().expect("memory can be written");
        let expected = " 3. Replica 0 is\n    asked to write\n    its log is\n    [write x = 1]\n\
                        \x1b[1mA question?\x1b[0m\n│ a drawing that is wider │\nno end";
        assert_eq!(String::from_utf8(out).expect("it is text"), expected);
    }
}
