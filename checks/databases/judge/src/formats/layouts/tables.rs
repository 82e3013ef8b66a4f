//! Reads tables that have a header and one line for each entry, with any of the usual separators.

use std::rc::Rc;

use crate::formats::inference::columns::guess;
use crate::formats::syntax::cells::cell;
use crate::formats::syntax::cells::cells;
use crate::formats::syntax::notation::Reader;
use crate::formats::{Columns, Entries};
use crate::input::{Unusable, excerpt};
use crate::value::Value;

/// The lines of a table.
pub(crate) struct Table<'t> {
    text: &'t [u8],
    rows: csv::Reader<&'t [u8]>,
    separator: u8,
    header: Vec<Rc<str>>,
    row: csv::StringRecord,
    /// The line of the header.
    after: u64,
    /// The columns that have whole numbers with `.0` and without: `1.0` is a text there.
    mixed: Vec<bool>,
}

/// The number of lines among which the header is looked for.
const TITLES: usize = 20;

/// Creates a CSV reader. If blanks separate the cells, it returns each line as one cell, which is
/// split later.
fn reader(text: &[u8], separator: u8) -> csv::Reader<&[u8]> {
    let (separator, quoting) = if separator == b' ' { (0, false) } else { (separator, true) };
    let mut builder = csv::ReaderBuilder::new();
    builder
        .delimiter(separator)
        .quoting(quoting)
        .has_headers(false)
        .flexible(true)
        .from_reader(text)
}

/// The number of known field names, if `cells` is a header: at least two and at least half must be
/// known, and none may be a number.
fn names(cells: &[String], columns: &Columns) -> Option<usize> {
    if cells.iter().any(|cell| cell.contains('=')) {
        return None;
    }
    let is_known =
        |cell: &&String| columns.names(cell) || crate::formats::words::fields::is_field(cell);
    let known = cells.iter().filter(is_known).count();
    let is_name = |cell: &String| cell.is_empty() || cell.parse::<f64>().is_err();
    (known >= 2 && 2 * known >= cells.len() && cells.iter().all(is_name)).then_some(known)
}

impl<'t> Table<'t> {
    /// The table in a text, if it has a header.
    pub(crate) fn new(text: &'t str, columns: &Columns) -> Option<Self> {
        let lines = text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty());
        // A title may have known words, too: the header has the most.
        let mut best: Option<(usize, usize, u8, Vec<String>)> = None;
        for (index, line) in lines.take(TITLES) {
            let separators = [b',', b';', b'\t', b'|'].into_iter();
            // Names may have blanks inside, so those separate cells if nothing else does.
            let separator = separators
                .filter(|separator| names(&cells(line, *separator), columns).is_some())
                .max_by_key(|separator| cells(line, *separator).len())
                .unwrap_or(b' ');
            let cells = cells(line, separator);
            let Some(known) = names(&cells, columns) else { continue };
            if best.as_ref().is_none_or(|(most, ..)| known > *most) {
                best = Some((known, index, separator, cells));
            }
        }
        let (lines, separator, header) = match best {
            Some((_, index, separator, header)) => (index + 1, separator, header),
            None => {
                let (separator, header) = guess(text)?;
                (0, separator, header)
            }
        };
        let mut header: Vec<Rc<str>> = header.iter().map(|name| Rc::from(name.as_str())).collect();
        if separator == b' ' && has_index(text, lines, header.len()) {
            header.insert(0, "".into());
        }
        let start: usize = text.split_inclusive('\n').take(lines).map(str::len).sum();
        let mixed = mixed(&text[start..], separator);
        let text = &text.as_bytes()[start..];
        let rows = reader(text, separator);
        let row = csv::StringRecord::new();
        Some(Self { text, rows, separator, header, row, after: lines as u64, mixed })
    }

    /// The line number of the last row. The CSV reader's position is before any preceding empty
    /// lines, so these are added.
    fn line(&self) -> u32 {
        let (start, line) = self.row.position().map_or((0, 1), |at| (at.byte(), at.line()));
        let before = self.text[start as usize..].iter().take_while(|byte| b"\r\n".contains(byte));
        let empty = before.filter(|byte| **byte == b'\n').count() as u64;
        (self.after + line + empty) as u32
    }
}

fn mixed(rows: &str, separator: u8) -> Vec<bool> {
    let ends = |(at, _): (usize, _)| !rows.as_bytes().get(at + 2).is_some_and(u8::is_ascii_digit);
    let mut forms: Vec<[bool; 2]> = Vec::new();
    if rows.match_indices(".0").any(ends) {
        for row in rows.lines().map(|row| cells(row, separator)) {
            forms.resize(forms.len().max(row.len()), [false; 2]);
            for (text, forms) in row.iter().zip(&mut forms) {
                forms[usize::from(text.ends_with(".0"))] |= matches!(cell(text), Value::Int(_));
            }
        }
    }
    forms.into_iter().map(|forms| forms == [true; 2]).collect()
}

/// Whether each row has a number in front that the header has no name for, as pandas prints tables.
fn has_index(text: &str, header: usize, names: usize) -> bool {
    let rows = text.lines().skip(header).filter(|row| !row.trim().is_empty());
    let mut rows = (0..).zip(rows).take(TITLES).peekable();
    rows.peek().is_some()
        && rows.all(|(index, row): (usize, &str)| {
            let cells = row.split_whitespace();
            cells.clone().count() == names + 1 && cells.clone().next() == Some(&index.to_string())
        })
}

/// Whether a line belongs to the frame of a printed table: `---+---`, `(3 rows)`.
fn is_frame(cells: &[&str]) -> bool {
    let is_line = |cell: &&str| cell.chars().all(|c| "-+=:| ".contains(c));
    let has_line = cells.iter().any(|cell| cell.contains("--") || cell.contains("=="));
    let mut words = cells[0].trim_start_matches('(').split([' ', ')']);
    let is_count = words.next().is_some_and(|count| count.parse::<u64>().is_ok())
        && words.next().is_some_and(|unit| matches!(unit, "row" | "rows"));
    has_line && cells.iter().all(is_line)
        || is_count && cells[1..].iter().all(|cell| cell.is_empty())
}

impl Entries for Table<'_> {
    fn note(&self) -> Option<String> {
        let names = (self.after == 0).then(|| self.header.join(", "));
        names.map(|names| format!("The columns are {names}."))
    }

    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        loop {
            let found = self.rows.read_record(&mut self.row);
            if !found.map_err(|error| Unusable::at(self.line(), error.to_string()))? {
                return Ok(None);
            }
            let line = self.line();
            let cells: Vec<&str> = if self.separator == b' ' {
                self.row.get(0).unwrap_or_default().split_whitespace().collect()
            } else {
                self.row.iter().map(str::trim).collect()
            };
            if cells.iter().all(|cell| cell.is_empty()) || is_frame(&cells) {
                continue;
            }
            let many = cells.iter().skip(self.header.len()).any(|cell| !cell.is_empty());
            if many || cells.len() < self.header.len() && self.separator == b' ' {
                let reason = format!(
                    "the line has {} cells and the header {}; found `{}`. Put quotes around a cell with a \
                     separator inside",
                    cells.len(),
                    self.header.len(),
                    excerpt(&cells.join(" "))
                );
                return Err(Unusable::at(line, reason));
            }
            let errors = ["#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!"];
            if let Some(error) = cells.iter().find(|cell| errors.contains(cell)) {
                let reason = format!("`{error}` is an error of a spreadsheet, in place of a value");
                return Err(Unusable::at(line, reason));
            }
            let fields = self
                .header
                .iter()
                .zip(&cells)
                .enumerate()
                .filter(|(_, (name, _))| !name.is_empty());
            // Where semicolons separate cells, numbers have decimal commas.
            let is_decimal = |text: &str| {
                let (whole, fraction) = text.split_once(',').unwrap_or((text, ""));
                let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
                !whole.is_empty() && !fraction.is_empty() && is_number(whole) && is_number(fraction)
            };
            let commas = self.separator == b';';
            let value = |column: usize, text: &str| match commas && is_decimal(text) {
                true => cell(&text.replace(',', ".")),
                false if self.mixed.get(column) == Some(&true) && text.ends_with(".0") => {
                    Value::text(text)
                }
                false => cell(text),
            };
            let fields = fields
                .map(|(column, (name, text))| (Value::Text(Rc::clone(name)), value(column, text)));
            return Ok(Some((line, Value::Map(fields.collect()))));
        }
    }
}

/// JSON objects behind other text, as loggers write them.
pub(crate) struct Objects<'t> {
    lines: std::iter::Enumerate<std::str::Lines<'t>>,
}

impl<'t> Objects<'t> {
    /// Creates a reader if some line of `text` has a JSON entry.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        let has_entry = text.lines().take(TITLES).any(|line| object(line).is_some());
        has_entry.then(|| Self { lines: text.lines().enumerate() })
    }
}

fn object(line: &str) -> Option<&str> {
    let start = line.find("{\"")?;
    line.trim_end().ends_with('}').then(|| line[start..].trim_end())
}

impl Entries for Objects<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        for (index, line) in self.lines.by_ref() {
            let Some(object) = object(line) else { continue };
            let line = index as u32 + 1;
            let found = Reader::one(object).next();
            let found = found.map_err(|error| Unusable::at(line, error.reason))?;
            return Ok(found.map(|(_, value)| (line, value)));
        }
        Ok(None)
    }
}
