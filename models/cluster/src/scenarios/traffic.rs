//! Records which messages and timers occurred in searches, so that a coverage report can list those
//! that were never delivered or never fired.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::HashSet;
use rustc_hash::FxBuildHasher;

use crate::erased::{AnyMessage, Erased};
use crate::inspection::debug_tree::Printed;
use crate::{Kind, Narrate};

/// Fields that carry what clients ask and are told. Their values come from scripts, not from the
/// protocol.
const OF_CLIENTS: [&str; 4] = ["operation", "outcome", "request", "reply"];

/// Types whose values are names. Whether a name is 0 makes no difference to a protocol.
const NAMES: [&str; 2] = ["ReplicaId", "ClientId"];

/// The values of a field that a replica sends when it has nothing to say, each with its opposite.
const BLANK: [(&str, &str); 4] =
    [("0", "not 0"), ("false", "true"), ("empty", "not empty"), ("None", "Some")];

/// A kind of input, as finely as coverage distinguishes them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Form {
    /// A message of this kind.
    Message(&'static str),
    /// A timer of this kind.
    Timer(&'static str),
    /// A message in which a field has some class of values.
    Field {
        /// The field, after the name of its struct or variant: `Confirm.commit`.
        field: String,
        /// A variant, a truth value, or one of "0", "not 0", "empty" and "not empty".
        value: String,
    },
}

impl Form {
    /// If this is a field with a blank value such as 0, the same field with a value that says
    /// something.
    #[must_use]
    pub fn filled_in(&self) -> Option<Self> {
        let Self::Field { field, value } = self else { return None };
        let (_, opposite) = BLANK.iter().find(|(blank, _)| blank == value)?;
        Some(Self::Field { field: field.clone(), value: (*opposite).to_owned() })
    }
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Message(kind) => write!(f, "message {kind}"),
            Self::Timer(kind) => write!(f, "timer {kind}"),
            Self::Field { field, value } => write!(f, "{field} is {value}"),
        }
    }
}

/// What some searches of one protocol have met. Searches on several threads add to it.
#[derive(Debug, Default)]
pub struct Traffic(Mutex<Met>);

/// The contents of [`Traffic`]. Its hash sets are only turned into ordered ones, so their order has
/// no effect.
#[derive(Debug, Default)]
pub struct Met {
    /// The messages that arrived at a running replica.
    pub delivered: HashSet<AnyMessage, FxBuildHasher>,
    /// The messages that were sent.
    pub sent: HashSet<AnyMessage, FxBuildHasher>,
    /// The kinds of timers that fired.
    pub fired: BTreeSet<&'static str>,
    /// The kinds of steps that the protocol declares, and the timers that were armed.
    pub known: BTreeSet<Kind>,
}

/// Each occurrence of a form, as the path to it: the kind of its message, the forms of the fields
/// around it, and itself.
pub type Forms = BTreeSet<Vec<Form>>;

impl Traffic {
    /// The contents, for a search to add to.
    pub fn met(&self) -> MutexGuard<'_, Met> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The forms that were delivered.
    #[must_use]
    pub fn delivered(&self) -> Forms {
        let met = self.met();
        let timers = met.fired.iter().map(|kind| vec![Form::Timer(kind)]);
        forms_of(&met.delivered).into_iter().chain(timers).collect()
    }

    /// The forms that the code is known to produce: those that it sent or armed, and the kinds that
    /// it declares.
    #[must_use]
    pub fn produced(&self) -> Forms {
        let met = self.met();
        let known = met.known.iter().filter_map(|kind| match *kind {
            Kind::Message(kind) => Some(Form::Message(kind)),
            Kind::Timer(kind) => Some(Form::Timer(kind)),
            _ => None,
        });
        forms_of(&met.sent).into_iter().chain(known.map(|it| vec![it])).collect()
    }
}

fn forms_of(messages: &HashSet<AnyMessage, FxBuildHasher>) -> Forms {
    let mut forms = Forms::new();
    for message in messages {
        add_message(Erased::message_kind(message), &format!("{message:?}"), &mut forms);
    }
    forms
}

/// Adds the forms in the `Debug` text of a message.
fn add_message(kind: &'static str, text: &str, forms: &mut Forms) {
    let path = vec![Form::Message(kind)];
    let message = Printed::read(text);
    add_fields((message.name, &message), &path, forms);
    forms.insert(path);
}

fn add_fields((name, owner): (&str, &Printed<'_>), around: &[Form], forms: &mut Forms) {
    for (position, (key, value)) in owner.parts.iter().enumerate() {
        let key = key.map_or_else(|| position.to_string(), str::to_owned);
        if !OF_CLIENTS.contains(&&*key) {
            add_value(&format!("{name}.{key}"), value, around, forms);
        }
    }
}

fn add_value(field: &str, value: &Printed<'_>, around: &[Form], forms: &mut Forms) {
    let is_named =
        value.name.starts_with(char::is_uppercase) || ["true", "false"].contains(&value.name);
    let number = number_in(value);
    let class = match number {
        _ if NAMES.contains(&value.name) => return,
        Some(0) => "0",
        Some(_) => "not 0",
        None if value.is_collection() => {
            if value.parts.is_empty() {
                "empty"
            } else {
                "not empty"
            }
        }
        None if is_named => value.name,
        None => "",
    };
    let mut path = around.to_vec();
    path.extend(
        (!class.is_empty())
            .then(|| Form::Field { field: field.to_owned(), value: class.to_owned() }),
    );
    if value.name.is_empty() || value.name == "Some" {
        // Elements have no field of their own. The numbers in a collection are mostly names or
        // keys.
        let told =
            value.parts.iter().filter(|(_, it)| value.name == "Some" || number_in(it).is_none());
        told.for_each(|(_, part)| add_value(&format!("{field}[]"), part, &path, forms));
    } else if number.is_none() {
        // A struct in a field of the message itself counts for that field: two messages may both
        // carry a log id.
        let is_own = around.len() == 1 && !field.ends_with(|it: char| it.is_ascii_digit());
        add_fields((if is_own { field } else { value.name }, value), &path, forms);
    }
    forms.insert(path);
}

/// The number that `value` is, or that its newtype wraps.
fn number_in(value: &Printed<'_>) -> Option<i128> {
    match &value.parts[..] {
        [] => value.text.parse().ok(),
        [(None, inner)] if !value.name.is_empty() && value.name != "Some" => number_in(inner),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_field_has_the_class_of_its_value() {
        let message = "Put { at: Some(Mark { n: Epoch(2) }), last: Mark { n: 0 }, commit: Index(0), rest: [], \
                       all: {1: Done}, quiet: true, by: ReplicaId(0), key: \"x\", outcome: Done }";
        let mut paths = Forms::new();
        add_message("put", message, &mut paths);
        let forms: BTreeSet<_> =
            paths.iter().flat_map(|path| path.last()).map(Form::to_string).collect();
        let expected = [
            "Mark.n is not 0",
            "Put.all is not empty",
            "Put.all[] is Done",
            "Put.at is Some",
            "Put.at[] is Mark",
            "Put.commit is 0",
            "Put.last is Mark",
            "Put.last.n is 0",
            "Put.quiet is true",
            "Put.rest is empty",
            "message put",
        ];
        assert_eq!(Vec::from_iter(forms), expected);
    }
}
