//! Prints a value as the Rust expression that constructs it, so that a user can paste it into a
//! table of scenarios.

mod writer;

use std::fmt::Write;

use serde::Serialize;

pub use writer::source;

/// The maximum line length, as in `rustfmt`.
pub const WIDTH: usize = 100;

/// An expression that can be compared, and broken into lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// Text that is never broken into lines.
    Text(String),
    /// Parts between an opening and a closing text, such as those of a call or a slice.
    Parts(String, Vec<Self>, &'static str),
    /// A struct literal: its name, its fields, and an optional `..base`.
    Fields(String, Vec<(&'static str, Self)>, Option<String>),
}

impl Source {
    /// Omits the fields that equal those of `base`, with struct update syntax. `spelt` is the
    /// expression for `base`.
    #[must_use]
    pub fn over(self, base: &Self, spelt: &str) -> Self {
        if self == *base {
            return Self::Text(spelt.to_owned());
        }
        match (self, base) {
            (Self::Fields(name, fields, None), Self::Fields(_, usual, _)) => {
                let differing = fields.into_iter().filter(|field| !usual.contains(field));
                let fields = differing.map(|(field, value)| {
                    match usual.iter().find(|(other, _)| *other == field) {
                        Some((_, base)) => (field, value.over(base, &format!("{spelt}.{field}"))),
                        None => (field, value),
                    }
                });
                let fields = fields.collect();
                Self::Fields(name, fields, Some(spelt.to_owned()))
            }
            (other, _) => other,
        }
    }

    /// Gives the field called `name` another value.
    #[must_use]
    pub fn with(mut self, name: &str, value: Self) -> Self {
        if let Self::Fields(_, fields, _) = &mut self
            && let Some((_, old)) = fields.iter_mut().find(|(field, _)| *field == name)
        {
            *old = value;
        }
        self
    }

    /// The expression, broken into lines where it is too long. It begins `indent` columns to the
    /// right, and `used` more are taken on its first line.
    #[must_use]
    pub fn lines(&self, indent: usize, used: usize) -> String {
        let short = self.short();
        if indent + used + short.len() < WIDTH {
            return short;
        }
        let (inner, margin) = (indent + 4, " ".repeat(indent + 4));
        let mut text = String::new();
        let close = match self {
            Self::Text(text) => return text.clone(),
            Self::Parts(open, parts, close) => {
                text.push_str(open);
                for part in parts {
                    _ = write!(text, "\n{margin}{},", part.lines(inner, 1));
                }
                *close
            }
            Self::Fields(name, fields, base) => {
                _ = write!(text, "{name} {{");
                for (field, value) in fields {
                    let value = value.lines(inner, field.len() + 3);
                    _ = write!(text, "\n{margin}{field}: {value},");
                }
                if let Some(base) = base {
                    _ = write!(text, "\n{margin}..{base}");
                }
                "}"
            }
        };
        _ = write!(text, "\n{}{close}", " ".repeat(indent));
        text
    }

    /// The expression on one line.
    #[must_use]
    pub fn short(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Parts(open, parts, close) => {
                let parts: Vec<_> = parts.iter().map(Self::short).collect();
                format!("{open}{}{close}", parts.join(", "))
            }
            Self::Fields(name, fields, base) => {
                let fields =
                    fields.iter().map(|(field, value)| format!("{field}: {}", value.short()));
                let base = base.iter().map(|base| format!("..{base}"));
                format!("{name} {{ {} }}", fields.chain(base).collect::<Vec<_>>().join(", "))
            }
        }
    }
}

/// The expression for a configuration, written as its differences from `usual(replicas)`. `name` is
/// the path of that function.
#[must_use]
pub fn configuration<P: Serialize>(of: &P, name: &str, usual: fn(u8) -> P, replicas: u8) -> Source {
    source(of).over(&source(&usual(replicas)), &format!("{name}({replicas})"))
}
