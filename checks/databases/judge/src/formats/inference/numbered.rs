//! Represents the entries of a log as maps of fields, each with its position in the file.

use std::collections::VecDeque;

use super::{columns, shapes};
use crate::formats::Entries;
use crate::input::Unusable;
use crate::value::Value;

/// The number of entries that show what the fields mean.
pub(crate) const SAMPLE: usize = 1000;

/// The entries of a file with their positions.
pub(crate) struct Numbered<'a> {
    pub(crate) entries: Maps<'a>,
    pub(crate) sample: std::vec::IntoIter<(u32, Value)>,
    /// The number of entries so far, if the whole file is one line.
    pub(crate) counted: Option<u32>,
    /// Whether each entry is there twice.
    pub(crate) is_doubled: bool,
}

impl Numbered<'_> {
    pub(crate) fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        let next = match self.sample.next() {
            Some(next) => Some(next),
            None if self.counted.is_none() && !self.is_doubled => return self.entries.next(),
            None => {
                let next = self.entries.next()?;
                let copy = if self.is_doubled { self.entries.next()? } else { None };
                if let Some((line, _)) =
                    copy.filter(|copy| next.as_ref().map(|next| &next.1) != Some(&copy.1))
                {
                    let reason = "every entry before is there twice, and this one is not";
                    return Err(Unusable::at(line, reason));
                }
                next
            }
        };
        Ok(next.map(|(line, value)| {
            let Some(count) = &mut self.counted else { return (line, value) };
            *count += 1;
            (*count, value)
        }))
    }
}

/// Entries as maps. Vectors have the fields of Jepsen's `history.txt`, or those that the first one
/// or all values name.
pub(crate) struct Maps<'a> {
    pub(crate) entries: &'a mut dyn Entries,
    /// Vectors that have been read to find their names.
    ahead: VecDeque<(u32, Value)>,
    names: Vec<Value>,
    /// Whether entries have fields inside of others.
    is_nested: Option<bool>,
}

impl<'a> Maps<'a> {
    pub(crate) fn new(entries: &'a mut dyn Entries) -> Self {
        let names = ["process", "type", "f", "value", "error"].map(Value::text);
        Self { entries, ahead: VecDeque::new(), names: names.into(), is_nested: None }
    }

    pub(crate) fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        // This fast path avoids moving flat entries, which takes time in a long file.
        if self.is_nested == Some(false) && self.ahead.is_empty() {
            let next = self.entries.next();
            let Ok(Some((_, Value::List(_)))) = next else { return next };
            self.ahead.extend(next?);
        }
        let Some((line, entry)) = self.map()? else { return Ok(None) };
        let is_nested = *self.is_nested.get_or_insert_with(|| shapes::is_nested(&entry));
        Ok(Some((line, if is_nested { shapes::flat(entry) } else { entry })))
    }

    /// The next entry, before flattening. If the first vector is not a header, the columns are
    /// inferred from their values.
    fn raw(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        if let Some(entry) = self.ahead.pop_front() {
            return Ok(Some(entry));
        }
        let next = self.entries.next()?;
        if self.is_nested.is_some() || !matches!(next, Some((_, Value::List(_)))) {
            return Ok(next);
        }
        self.is_nested = Some(false);
        self.ahead.extend(next);
        while self.ahead.len() < SAMPLE
            && let Some(next) = self.entries.next()?
        {
            self.ahead.push_back(next);
        }
        if let Some(names) = columns::of_lists(self.ahead.make_contiguous()) {
            self.names = names;
        }
        Ok(self.ahead.pop_front())
    }

    fn map(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        while let Some((line, entry)) = self.raw()? {
            let Value::List(parts) = entry else { return Ok(Some((line, entry))) };
            let is_name =
                |part: &Value| part.word().is_some_and(crate::formats::words::fields::is_field);
            if parts.len() > 2 && parts.iter().all(is_name) {
                self.names = parts;
                continue;
            }
            if !(3..=self.names.len()).contains(&parts.len()) {
                return Ok(Some((line, Value::List(parts))));
            }
            return Ok(Some((line, Value::Map(self.names.iter().cloned().zip(parts).collect()))));
        }
        Ok(None)
    }
}

/// Whether each entry is there twice, as from a logger with two outputs.
pub(crate) fn is_doubled(sample: &[(u32, Value)]) -> bool {
    let is_pair = |pair: &[(u32, Value)]| pair.len() == 2 && pair[0].1 == pair[1].1;
    let is_next = |pair: &[(u32, Value)]| pair[0].1 != pair[1].1;
    sample.len() > 2 && sample.chunks(2).all(is_pair) && sample[1..].chunks_exact(2).all(is_next)
}
