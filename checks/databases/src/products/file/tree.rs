//! Reads YAML files. This includes JSON, which is a subset of YAML.

use super::Pair;

/// A scalar with the names on the way to it. Entries of a sequence are called `#0`, `#1`.
#[derive(Clone, Debug)]
pub(super) struct Leaf {
    pub(super) document: usize,
    pub(super) line: usize,
    pub(super) path: Vec<String>,
    pub(super) value: String,
}

impl Leaf {
    /// The value, with the names from `depth` on joined by dots.
    pub(super) fn pair(&self, depth: usize) -> Pair {
        let names = self.path[depth..].iter().filter(|name| !name.starts_with('#'));
        let name = names.map(String::as_str).collect::<Vec<_>>().join(".");
        Pair { line: self.line, name, value: self.value.clone() }
    }
}

/// The scalars in `text`. The names on the way to each are joined by dots.
pub(super) fn pairs(text: &str) -> Result<Vec<Pair>, String> {
    Ok(leaves(text)?.iter().map(|leaf| leaf.pair(0)).collect())
}

/// The scalars in `text`, with aliases replaced.
///
/// # Errors
/// If this is no YAML, with the line.
pub(super) fn leaves(text: &str) -> Result<Vec<Leaf>, String> {
    use saphyr_parser::Event;

    /// Aliases of aliases multiply, and each level copies its leaves.
    const MOST: (usize, usize) = (100_000, 64);

    let (mut all, mut open, mut document) = (Vec::new(), Vec::<Open>::new(), 0);
    let (mut anchors, mut copied) = (std::collections::BTreeMap::<usize, Vec<Leaf>>::new(), 0);
    for (event, at) in events(text)? {
        let line = at.start.line();
        if copied > MOST.0 || open.len() > MOST.1 {
            return Err(format!("line {line}: this YAML has too many aliases or levels"));
        }
        let leaf = |value: String| vec![Leaf { document, line, path: Vec::new(), value }];
        let (anchor, read) = match event {
            Event::MappingStart(anchor, ..) | Event::SequenceStart(anchor, ..) => {
                let count = matches!(event, Event::SequenceStart(..)).then_some(0);
                open.push(Open { anchor, count, ..Open::default() });
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => {
                let Open { anchor, leaves: own, mut merged, names, .. } =
                    open.pop().unwrap_or_default();
                merged.retain(|leaf| leaf.path.first().is_none_or(|name| !names.contains(name)));
                (anchor, [merged, own].concat())
            }
            Event::Scalar(value, _, anchor, _) => (anchor, leaf(value.into_owned())),
            Event::Alias(anchor) => {
                let leaves = anchors.get(&anchor).cloned().unwrap_or_default();
                copied += leaves.len();
                (0, leaves)
            }
            Event::DocumentEnd => {
                document += 1;
                continue;
            }
            _ => continue,
        };
        if anchor > 0 {
            anchors.insert(anchor, read.clone());
        }
        match open.last_mut() {
            Some(parent) => parent.take(read),
            None => all.extend(read),
        }
    }
    Ok(all)
}

/// The events of the parser. Compose and kubectl take any indentation between brackets, and the
/// standard does not: so such a line is indented until it is taken.
fn events(text: &str) -> Result<Vec<(saphyr_parser::Event<'static>, saphyr_parser::Span)>, String> {
    let mut lines: Vec<String> = text.lines().map(|line| format!("{line}\n")).collect();
    let mut tries = 0..200;
    loop {
        let letters = lines.concat().chars().collect::<Vec<_>>().into_iter();
        let error = match saphyr_parser::Parser::new_from_iter(letters).collect() {
            Ok(events) => return Ok(events),
            Err::<_, saphyr_parser::ScanError>(error) => error,
        };
        let (line, info) = (error.marker().line(), error.info());
        let is_in_brackets =
            ["invalid indentation", "invalid indentation in flow construct"].contains(&info);
        match lines
            .get_mut(line.wrapping_sub(1))
            .filter(|_| is_in_brackets && tries.next().is_some())
        {
            Some(line) => line.insert_str(0, &" ".repeat(16)),
            None if text.contains("{{") => {
                return Err(format!("line {line}: this is a template; render it first"));
            }
            None => return Err(format!("line {line}: this is no YAML: {info}")),
        }
    }
}

/// A mapping or a sequence that is being read.
#[derive(Default)]
struct Open {
    anchor: usize,
    /// The number of entries, in a sequence.
    count: Option<usize>,
    /// The name of the next value, in a mapping.
    name: Option<String>,
    leaves: Vec<Leaf>,
    /// The entries from YAML's merge key `<<`. An explicit key replaces the whole merged subtree of
    /// that name.
    merged: Vec<Leaf>,
    names: std::collections::BTreeSet<String>,
}

impl Open {
    /// Takes the next name or value.
    fn take(&mut self, mut read: Vec<Leaf>) {
        let index =
            self.count.as_mut().map(|count| format!("#{}", std::mem::replace(count, *count + 1)));
        match index.or_else(|| self.name.take()) {
            None => self.name = Some(read.pop().map(|leaf| leaf.value).unwrap_or_default()),
            Some(name) if name == "<<" => {
                for leaf in &mut read {
                    let is_entry = leaf.path.first().is_some_and(|it| it.starts_with('#'));
                    leaf.path.drain(..usize::from(is_entry));
                }
                self.merged.append(&mut read);
            }
            Some(name) => {
                read.iter_mut().for_each(|leaf| leaf.path.insert(0, name.clone()));
                self.leaves.append(&mut read);
                self.names.insert(name);
            }
        }
    }
}
