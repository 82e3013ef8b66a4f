//! Determines the meaning of columns whose names are missing or unknown. The user gives the meaning
//! with `--columns`, or else this module infers the meaning, provided that only one interpretation
//! is possible.

use crate::formats::syntax::cells::{cell, cells};
use crate::formats::syntax::times::{clock, is_time, moment};
use crate::formats::words::endings::{begins, end};
use crate::formats::words::fields::{Role, unit};
use crate::formats::words::operations::function;
use crate::value::Value;

/// The meanings that a user gives to fields: `op=command,key=k`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Columns(pub(crate) Vec<Column>);

/// A field with the meaning that the user gave it. A time may also have a unit, as decimal places
/// of a second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Column {
    pub(crate) role: Role,
    pub(crate) digits: Option<u32>,
    pub(crate) field: String,
}

impl Columns {
    /// Whether a field has been given a meaning.
    pub(crate) fn names(&self, field: &str) -> bool {
        self.0.iter().any(|column| column.field == field)
    }
}

impl std::str::FromStr for Columns {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let columns = text.split(',').filter(|part| !part.trim().is_empty()).map(|part| {
            let (role, name) = part.split_once('=').unwrap_or((part, part));
            let role = role.trim();
            let (stem, digits) = unit(role);
            let known = |role: &str| Role::NAMED.iter().find(|(known, _)| *known == role);
            let known = known(role).or_else(|| known(&stem).filter(|_| digits.is_some()));
            let all = || Role::NAMED.map(|(name, _)| name).join(", ");
            let field = name.trim().to_owned();
            let digits = digits.or_else(|| unit(&field).1);
            known
                .map(|(_, role)| Column { role: *role, digits, field })
                .ok_or_else(|| format!("no column is called `{role}`; there are {}", all()))
        });
        columns.collect::<Result<_, _>>().map(Self)
    }
}

/// The number of lines that are looked at.
const LINES: usize = 200;

/// The separator and the names of the columns.
pub(crate) fn guess(text: &str) -> Option<(u8, Vec<String>)> {
    [b',', b';', b'\t', b'|', b' '].into_iter().find_map(|separator| {
        let lines = text.lines().filter(|line| !line.trim().is_empty()).take(LINES);
        let rows: Vec<Vec<Value>> = lines
            .map(|line| cells(line, separator).iter().map(|text| cell(text)).collect())
            .collect();
        let width = rows.first()?.len();
        let is_table = (3..=12).contains(&width) && rows.iter().all(|row| row.len() == width);
        let names = is_table.then(|| names(&rows, width)).flatten()?;
        Some((separator, names.into_iter().map(str::to_owned).collect()))
    })
}

/// The names of the elements, if all entries are lists with the same columns.
pub(crate) fn of_lists(entries: &[(u32, Value)]) -> Option<Vec<Value>> {
    let rows = entries.iter().map(|(_, entry)| entry.elements().map(<[Value]>::to_vec));
    let rows: Vec<Vec<Value>> = rows.collect::<Option<_>>()?;
    let width = rows.first()?.len();
    let is_table = (4..=12).contains(&width) && rows.iter().all(|row| row.len() == width);
    let names = is_table.then(|| names(&rows, width)).flatten()?;
    Some(names.into_iter().map(Value::text).collect())
}

/// Names for all columns, if they are certain.
fn names(rows: &[Vec<Value>], width: usize) -> Option<Vec<&'static str>> {
    let column = |at: usize| rows.iter().map(move |row| &row[at]);
    let all = |at: usize, is: &dyn Fn(&Value) -> bool| column(at).all(is);
    let mut names = vec![""; width];
    let is_function = |value: &Value| value.word().is_some_and(|word| function(word).is_some());
    let is_phase =
        |value: &Value| value.word().is_some_and(|word| begins(word) || end(value).is_some());
    let mut functions = (0..width).filter(|at| all(*at, &is_function));
    let op = functions.next().filter(|_| functions.next().is_none())?;
    names[op] = "op";
    for (at, name) in names.iter_mut().enumerate().filter(|(at, _)| *at != op) {
        if all(at, &is_phase) {
            let is_begun = column(at).any(|value| value.word().is_some_and(begins));
            *name = if is_begun { "type" } else { "status" };
        }
    }
    let open = |names: &[&str]| (0..width).filter(|at| names[*at].is_empty()).collect::<Vec<_>>();
    let left = open(&names);
    if names.contains(&"type") {
        // Before the operation, an entry has its time and its client.
        let before: Vec<usize> = left.iter().copied().filter(|at| *at < op).collect();
        let is_clock = |at: &&usize| all(**at, &is_time);
        if let [_, _] = before.as_slice()
            && let Some(time) = before.iter().find(is_clock)
        {
            names[*time] = "time";
        }
    } else {
        let pair = match left.as_slice() {
            [.., start, end] if is_interval(rows, *start, *end) => [*start, *end],
            [start, end, ..] if is_interval(rows, *start, *end) => [*start, *end],
            _ => return None,
        };
        (names[pair[0]], names[pair[1]]) = ("start", "end");
    }
    let left = open(&names);
    let (before, after): (Vec<usize>, Vec<usize>) = left.into_iter().partition(|at| *at < op);
    match before.as_slice() {
        [] => {}
        [client] => names[*client] = "client",
        _ => return None,
    }
    match after.as_slice() {
        [] => {}
        [value] => names[*value] = "value",
        [key, value] => (names[*key], names[*value]) = ("key", "value"),
        _ => return None,
    }
    let is_unique = |name: &str| names.iter().filter(|other| **other == name).count() == 1;
    names.iter().all(|name| is_unique(name)).then_some(names)
}

/// Whether two columns are times of calls and returns.
fn is_interval(rows: &[Vec<Value>], start: usize, end: usize) -> bool {
    let clock = clock(rows.iter().map(|row| &row[start]));
    start + 1 == end
        && rows.iter().all(|row| {
            let times = [&row[start], &row[end]];
            times.iter().all(|time| is_time(time))
                && moment(clock, times[0]).ok() <= moment(clock, times[1]).ok()
        })
}
