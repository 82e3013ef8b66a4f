//! Prints a value as the Rust expression that constructs it, so that a scenario can be printed and
//! pasted into a table of scenarios.

mod row;
mod writer;

use std::fmt::Write;

use holdfast_cluster::{
    Ask, At, Client, Directive, Environment, FaultBudget, Session, Stage, Step,
};
use serde::Serialize;

pub use row::row;
pub use writer::source;

/// The maximum line length, as in `rustfmt`.
const WIDTH: usize = 100;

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

    fn short(&self) -> String {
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

/// The expression for `environment`, written as its differences from `Environment::CALM`.
#[must_use]
pub fn environment(environment: &Environment) -> Source {
    let faults = source(&environment.faults).over(&source(&FaultBudget::NONE), "FaultBudget::NONE");
    let calm =
        source(&Environment::CALM).with("faults", Source::Text("FaultBudget::NONE".to_owned()));
    source(environment).with("faults", faults).over(&calm, "Environment::CALM")
}

/// The expression for `clients`, written with the functions of `holdfast_cluster::script`.
#[must_use]
pub fn clients(clients: &[Client]) -> Source {
    Source::Parts("&[".to_owned(), clients.iter().map(client).collect(), "]")
}

fn client(client: &Client) -> Source {
    let steps = client.script.iter().map(spelt).collect();
    match client.session {
        Session::Plain => Source::Parts("client(&[".to_owned(), steps, "])"),
        Session::WithToken | Session::WithContext | Session::ReadQuorum(_) => {
            let script = Source::Parts("&[".to_owned(), steps, "]");
            let session = Source::Text(format!("Session::{:?}", client.session));
            let fields = vec![("session", session), ("script", script)];
            Source::Fields("Client".to_owned(), fields, None)
        }
    }
}

fn spelt(step: &Step) -> Source {
    let (Some(directive), Step::Ask(_, at)) = (step.directive(), step) else {
        return Source::Text(plain(step));
    };
    let (open, close) = match at {
        At::Replica(at) => ("call(&".to_owned(), format!(", {at})")),
        At::Any => ("Step::Ask(Ask::Custom(Custom(&".to_owned(), ")), At::Any)".to_owned()),
    };
    match directive {
        Directive::Prepare(stages) => {
            let stages = stages.iter().map(|one| Source::Text(stage(*one))).collect();
            Source::Parts("call(&Directive::Prepare(&[".to_owned(), stages, "]), 0)")
        }
        Directive::Insist(ask, attempts) => {
            Source::Text(format!("{open}Directive::Insist({}, {attempts}){close}", ask.source()))
        }
        other => Source::Text(format!("{open}Directive::{other:?}{close}")),
    }
}

fn stage(stage: Stage) -> String {
    match stage {
        Stage::Succeed(ask, at) => format!("Stage::Succeed({}, {at})", ask.source()),
        Stage::Send(ask, at) => format!("Stage::Send({}, {at})", ask.source()),
        Stage::Crash(replica, crash) => format!("Stage::Crash({replica}, Crash::{crash:?})"),
        other => format!("Stage::{other:?}").replace('[', "&["),
    }
}

fn plain(step: &Step) -> String {
    match step {
        Step::Ask(Ask::Write(key, value), At::Any) => format!("write_anywhere({key:?}, {value:?})"),
        Step::Ask(Ask::Write(key, value), At::Replica(at)) => {
            format!("write({key:?}, {value:?}, {at})")
        }
        Step::Ask(Ask::Add(key, amount), At::Replica(at)) => {
            format!("add({key:?}, {amount}, {at})")
        }
        Step::Ask(Ask::Read(key), At::Replica(at)) => format!("read({key:?}, {at})"),
        Step::Ask(Ask::Custom(request), At::Replica(at)) => format!("call(&{:?}, {at})", request.0),
        Step::Ask(ask, at) => format!("Step::Ask({}, At::{at:?})", ask.source()),
        Step::OneOf(asks, at) => {
            let each = Vec::from_iter(asks.iter().map(|ask| ask.source()));
            format!("Step::OneOf(&[{}], At::{at:?})", each.join(", "))
        }
        Step::Next(next, At::Replica(at)) => format!("then!({next:?}, {at})"),
        Step::Next(next, At::Any) => format!("then!({next:?})"),
        Step::Tell(_) | Step::HearFrom(_) => format!("Step::{step:?}"),
    }
}

/// The expression for `protocol`, written as its differences from `base`. `spelt` is the expression
/// for `base`.
#[must_use]
pub fn configuration<P: Serialize>(protocol: &P, base: &P, spelt: &str) -> Source {
    source(protocol).over(&source(base), spelt)
}
