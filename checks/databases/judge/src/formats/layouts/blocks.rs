//! Reads a YAML list of entries, such as `- client: 1`, followed by `op: write` on the next line.

use rustc_hash::FxHashMap;
use saphyr_parser::{Event, Parser, ScalarStyle, StrInput};

use crate::formats::Entries;
use crate::formats::syntax::cells::cell;
use crate::input::Unusable;
use crate::value::Value;

/// The limits on nesting, and on the values that aliases copy: aliases of aliases multiply.
const DEEPEST: usize = 64;
const MOST_COPIED: usize = 1 << 22;

/// The entries of a text.
pub(crate) struct Blocks<'t> {
    events: Parser<'t, StrInput<'t>>,
    /// Whether the next event belongs to the list of entries.
    is_in_list: bool,
    /// Each value that has an anchor, with the number of its parts.
    anchors: FxHashMap<usize, (Value, usize)>,
    /// The number of values that were read, and of those that were copied.
    parts: usize,
    copied: usize,
}

impl<'t> Blocks<'t> {
    /// The entries in a text, if it begins with a list of maps.
    pub(crate) fn new(text: &'t str) -> Option<Self> {
        let is_content = |line: &&str| !(line.is_empty() || line.starts_with('#'));
        let mut lines = text.lines().map(str::trim).filter(is_content);
        let first =
            lines.find(|line| *line != "---" && (line.starts_with('-') || !line.ends_with(':')))?;
        let is_field = |line: &str| line.split(' ').next().is_some_and(|it| it.ends_with(':'));
        let is_list = first == "-"
            || first
                .strip_prefix("- ")
                .is_some_and(|it| is_field(it) || it.starts_with(['&', '!', '{']));
        let (events, (is_in_list, anchors, parts, copied)) =
            (Parser::new_from_str(text), Default::default());
        is_list.then_some(Self { events, is_in_list, anchors, parts, copied })
    }

    /// The next event with its line.
    fn event(&mut self) -> Result<(u32, Event<'t>), Unusable> {
        match self.events.next() {
            Some(Ok((event, span))) => Ok((span.start.line() as u32, event)),
            Some(Err(error)) => {
                let reason = format!("this is no YAML: {}", error.info());
                Err(Unusable::at(error.marker().line() as u32, reason))
            }
            None => Ok((0, Event::StreamEnd)),
        }
    }

    /// The value that begins with `event`, or `None` if the event ends a list or a map.
    fn value(
        &mut self,
        (line, event): (u32, Event<'t>),
        depth: usize,
    ) -> Result<Option<Value>, Unusable> {
        if depth > DEEPEST || self.copied > MOST_COPIED {
            return Err(Unusable::at(line, "this YAML has too many aliases or levels"));
        }
        let before = self.parts;
        self.parts += 1;
        let (anchor, value) = match event {
            Event::Scalar(text, ScalarStyle::Plain, anchor, _) => {
                (anchor, if text == "~" { Value::Nil } else { cell(&text) })
            }
            Event::Scalar(text, _, anchor, _) => (anchor, Value::text(&text)),
            Event::SequenceStart(anchor, _) => (anchor, Value::List(self.values(depth)?)),
            Event::MappingStart(anchor, _) => (anchor, Value::Map(fields(self.values(depth)?))),
            Event::Alias(anchor) => {
                let (value, parts) = self.anchors.get(&anchor).cloned().unwrap_or_default();
                (self.parts, self.copied) = (self.parts + parts, self.copied + parts);
                (0, value)
            }
            _ => return Ok(None),
        };
        if anchor > 0 {
            self.anchors.insert(anchor, (value.clone(), self.parts - before));
        }
        Ok(Some(value))
    }

    /// The values up to the end of the open list or map.
    fn values(&mut self, depth: usize) -> Result<Vec<Value>, Unusable> {
        let mut values = Vec::new();
        while let Some(value) = self.event().and_then(|it| self.value(it, depth + 1))? {
            values.push(value);
        }
        Ok(values)
    }
}

/// Pairs the names and values of a map. The name `<<` adds the missing fields of another map.
fn fields(parts: Vec<Value>) -> Vec<(Value, Value)> {
    let (mut parts, mut own, mut merged) = (parts.into_iter(), Vec::new(), Vec::new());
    while let Some(field) = parts.next().zip(parts.next()) {
        match field {
            (name, Value::Map(other)) if name.word() == Some("<<") => merged.extend(other),
            field => own.push(field),
        }
    }
    merged.retain(|(name, _)| own.iter().all(|(known, _)| known != name));
    [merged, own].concat()
}

impl Entries for Blocks<'_> {
    fn next(&mut self) -> Result<Option<(u32, Value)>, Unusable> {
        loop {
            let (line, event) = self.event()?;
            match event {
                Event::StreamEnd => return Ok(None),
                _ if self.is_in_list => match self.value((line, event), 0)? {
                    Some(entry) => return Ok(Some((line, entry))),
                    None => self.is_in_list = false,
                },
                Event::MappingStart(..) if self.parts > 0 => {
                    return Err(Unusable::at(line, "this map is outside the list of operations"));
                }
                // The list may stand below a name, such as `operations:`.
                event => self.is_in_list = matches!(event, Event::SequenceStart(..)),
            }
        }
    }
}
