//! Represents one entry of a log, with its fields identified by their meaning instead of their
//! names.

use std::rc::Rc;

use super::schema::Schema;
use crate::formats::syntax::cells::{batch, shown_value};
use crate::formats::syntax::sql;
use crate::formats::syntax::times::{is_never, length, moment, seems_in_seconds};
use crate::formats::words::endings::{self, End, begins, end};
use crate::formats::words::fields::Role;
use crate::formats::words::meanings::{Meaning, Meanings};
use crate::formats::words::names::plain;
use crate::formats::words::operations;
use crate::history::Clock;
use crate::input::{Unusable, excerpt};
use crate::value::Value;

/// An entry. A field that the file does not have is absent, which differs from nil.
#[derive(Clone, Debug, Default)]
pub(crate) struct Record {
    pub(crate) line: u32,
    pub(crate) client: Option<Value>,
    /// Whether the entry begins an operation.
    pub(crate) begins: bool,
    /// The outcome.
    pub(crate) end: Option<End>,
    pub(crate) error: Value,
    /// The canonical name.
    pub(crate) function: Option<Rc<str>>,
    pub(crate) key: Option<Value>,
    pub(crate) value: Option<Value>,
    pub(crate) answer: Option<Value>,
    pub(crate) id: Option<Value>,
    pub(crate) time: Option<i64>,
    pub(crate) call: Option<i64>,
    pub(crate) returned: Option<i64>,
    duration: Option<i64>,
    pub(crate) scopes: Vec<Value>,
    pub(crate) from: Option<Value>,
    pub(crate) to: Option<Value>,
    /// `from` is what the operation expects, and not what it found.
    pub(crate) is_conditional: bool,
    pub(crate) arguments: Option<Vec<Value>>,
    /// The operation has a number in place of a name.
    pub(crate) is_numbered: bool,
    /// The number of the transaction that the operation is a part of, or nil.
    pub(crate) transaction: Value,
    /// The statement of SQL that the operation is.
    pub(crate) statement: Option<sql::Statement>,
    /// The place of a message in its log.
    pub(crate) offset: Option<Value>,
    /// The operation returns at infinity.
    is_unanswered: bool,
    /// The operation changed no row.
    is_without_effect: bool,
    /// A field that looks like an outcome and has an unknown name.
    suspicious: Option<(Value, Value)>,
    /// The outcome says that there is nothing under the key.
    is_absent: bool,
    /// The outcome is `fail`, which Jepsen uses for certain failures only.
    is_certain: bool,
    /// An outcome that counts as unknown, and may be known to its client: a code, or `nil`.
    unclear: Option<Value>,
    /// The name of a flag that may make a write depend on what is there.
    condition: Option<Value>,
}

impl Record {
    /// The entry's outcome. If it names none, a read with a reply has succeeded, and anything else
    /// gets `silence`.
    pub(crate) fn end_or(&self, silence: End) -> End {
        let mut answers = self.answer.iter().chain(&self.value);
        let is_question = self.function.as_deref().is_some_and(operations::asks);
        let is_answered = is_question && answers.any(|answer| !answer.is_nil());
        self.end.unwrap_or(if is_answered { End::Ok } else { silence })
    }

    /// Reads the fields of a map.
    pub(crate) fn new(line: u32, map: Value, schema: &mut Schema) -> Result<Self, Unusable> {
        let Value::Map(fields) = map else {
            return Err(Unusable::expected(line, "a map for each entry", &map.to_string()));
        };
        let mut record = Self { line, ..Self::default() };
        record.read(fields, schema, false)?;
        record.guess(&mut schema.meanings);
        let error = record.error.clone();
        record.settle(schema.clock)?;
        if record.error.is_nil() && endings::is_absence(&error) {
            schema.absences.entry(error.to_string()).or_insert(line);
        }
        Ok(record)
    }

    /// Reads fields. In an answer, the value is what was read.
    pub(crate) fn read(
        &mut self,
        fields: Vec<(Value, Value)>,
        schema: &mut Schema,
        is_answer: bool,
    ) -> Result<(), Unusable> {
        for (name, value) in fields {
            let (role, digits) = schema.role(&name, &value);
            // Nil must not overwrite a value from another field with the same role.
            let known = match role {
                Role::Key => &self.key,
                Role::Value if !is_answer => &self.value,
                Role::Client => &self.client,
                _ => &None,
            };
            if value.is_nil() && known.is_some() {
                continue;
            }
            match role {
                Role::Client => self.client = Some(value),
                Role::Status | Role::Failure if value.is_nil() => {}
                Role::Status if value == Value::Int(0) && schema.has_codes => {
                    self.end = Some(End::Unknown);
                }
                Role::Phrase => self.phrase(&value, schema)?,
                Role::Kind | Role::Status | Role::Failure => self.outcome(role, &name, &value)?,
                Role::Function => {
                    self.function = schema.known_function(&value);
                    if self.function.is_none() {
                        self.function(&value, schema)?;
                    }
                }
                Role::Key => self.key = Some(resource(value)),
                Role::Scope if value.is_nil() => {}
                Role::Scope => self.scopes.push(value),
                Role::Value if is_answer => self.answer = Some(shown_value(value)),
                Role::Value => self.value = Some(shown_value(value)),
                Role::From => {
                    let name = plain(shown(&name));
                    self.is_conditional = name.starts_with("expect") || name == "compare";
                    self.from = Some(value);
                }
                Role::To => self.to = Some(value),
                Role::Input => self.input(value, schema)?,
                Role::Answer => self.answer(value, schema)?,
                Role::Error => self.error = value,
                Role::Id => self.id = Some(value),
                Role::Call | Role::Return | Role::Time if value.is_nil() => {}
                Role::Return if is_never(&value) => self.is_unanswered = true,
                Role::Call | Role::Return | Role::Time => self.time(role, &name, &value, schema)?,
                Role::Duration if digits.is_none() && seems_in_seconds(schema.clock, &value) => {
                    return Err(other_unit(self.line, shown(&name), &value));
                }
                Role::Duration => self.duration = length(schema.clock, &value, digits),
                Role::Transaction | Role::Expiry if value.is_nil() => {}
                Role::Expiry => return Err(expiring(self.line, shown(&name))),
                Role::Offset => self.offset = Some(value),
                Role::Transaction => self.transaction = value,
                Role::Affected => self.is_without_effect = value == Value::Int(0),
                Role::Ignored if schema.looks_like_outcome(&name, &value) => {
                    self.suspicious = Some((name, value));
                }
                Role::Ignored if schema.looks_like_condition(&name, &value) => {
                    self.condition = Some(name)
                }
                Role::Ignored => {}
            }
        }
        Ok(())
    }

    /// Reads the name of an operation with its beginning or end.
    fn phrase(&mut self, value: &Value, schema: &mut Schema) -> Result<(), Unusable> {
        let Some((name, end)) = value.word().and_then(operations::phrase) else {
            let what = "an operation with its beginning or end";
            return Err(Unusable::expected(self.line, what, &value.to_string()));
        };
        self.function = Some(schema.learn_function(value, name));
        self.begins |= end.is_none();
        self.end = self.end.max(end);
        Ok(())
    }

    fn time(
        &mut self,
        role: Role,
        name: &Value,
        value: &Value,
        schema: &Schema,
    ) -> Result<(), Unusable> {
        let at = moment(schema.clock, value).map_err(|reason| {
            Unusable::at(self.line, format!("`{}` is `{value}`, which {reason}", shown(name)))
        })?;
        match role {
            Role::Call => self.call = Some(at),
            Role::Return => self.returned = Some(at),
            _ => self.time = Some(at),
        }
        Ok(())
    }

    /// Adds what one field says about the outcome. The worst counts.
    fn outcome(&mut self, role: Role, name: &Value, value: &Value) -> Result<(), Unusable> {
        let is_code = || plain(shown(name)).contains("code");
        let found = match value {
            // The usual words come first, since they take the least time.
            Value::Text(_) if value.word() == Some("ok") => Some(End::Ok),
            Value::Text(word) if role == Role::Kind && begins(word) => {
                self.begins = true;
                return Ok(());
            }
            Value::Bool(_) | Value::Int(0 | 1) if role == Role::Failure => {
                let failed = matches!(value, Value::Bool(true) | Value::Int(1));
                if failed && self.error.is_nil() {
                    self.error = Value::text(shown(name));
                }
                Some(if !failed {
                    End::Ok
                } else if end(&Value::text(shown(name))) == Some(End::Failed) {
                    End::Failed
                } else {
                    End::Unknown
                })
            }
            // Without an acknowledgement, nothing is known.
            Value::Bool(false) | Value::Int(0)
                if matches!(
                    &*plain(shown(name)),
                    "ack" | "acked" | "acknowledged" | "done" | "completed"
                ) =>
            {
                Some(End::Unknown)
            }
            Value::Int(1) if !is_code() => Some(End::Ok),
            // The exit code of a program, or a code of gRPC.
            Value::Int(0) if is_code() => Some(End::Ok),
            Value::Int(1..100) => Some(End::Unknown),
            Value::Int(0) if matches!(shown(name), "ok" | "success") => Some(End::Failed),
            value => endings::named_end(value),
        };
        let Some(found) = found else {
            let reason = format!(
                "`{}` is `{}`; expected {}",
                shown(name),
                excerpt(&value.to_string()),
                if role == Role::Kind {
                    "invoke, ok, fail or info"
                } else {
                    "ok, failed or timeout"
                }
            );
            return Err(Unusable::at(self.line, reason));
        };
        let is_unclear =
            matches!(value, Value::Int(1..100)) || value.word().is_some_and(endings::is_nothing);
        if found == End::Unknown && is_unclear && role == Role::Status {
            self.unclear = Some(value.clone());
        }
        if role == Role::Status && endings::may_miss_the_key(value) && !endings::is_absence(value) {
            self.unclear = Some(value.clone());
        }
        self.is_certain |= value.word() == Some("fail");
        self.is_absent |= *value == Value::Int(404) || endings::is_absence(value);
        self.end = self.end.max(Some(found));
        Ok(())
    }

    /// Gives a meaning to an error, an outcome or a flag that is not understood.
    fn guess(&mut self, meanings: &mut Meanings) {
        let text = |value: &Value| value.word().map_or_else(|| value.to_string(), str::to_owned);
        if let Some(flag) = &self.condition
            && matches!(self.function.as_deref(), Some("write" | "put" | "set"))
            && meanings.guess(&text(flag), self.line, Meaning::Ok, &[Meaning::IfAbsent])
                == Meaning::IfAbsent
        {
            self.function = Some("create".into());
        }
        if self.error.is_nil() && self.unclear.is_none() {
            return;
        }
        let may_read = self.function.as_deref().is_none_or(operations::asks);
        let (word, taken) = match &self.unclear {
            Some(outcome) if endings::is_no_error(&self.error) => {
                (text(outcome), Some(Meaning::Unknown))
            }
            // Go serializes most errors as `{}`.
            _ if self.error == Value::Map(Vec::new()) => (text(&self.error), Some(Meaning::Ok)),
            _ if endings::is_no_error(&self.error) => return,
            _ => {
                let is_told =
                    self.is_certain || self.end == Some(End::Unknown) && self.unclear.is_none();
                let is_absence = may_read && endings::is_absence(&self.error);
                let is_understood = is_told || is_absence || endings::is_understood(&self.error);
                let may_be_absence =
                    may_read && !is_absence && endings::may_miss_the_key(&self.error);
                (text(&self.error), (!is_understood || may_be_absence).then_some(Meaning::Unknown))
            }
        };
        let plausible: &[Meaning] = match taken {
            Some(Meaning::Ok) => &[Meaning::Unknown, Meaning::Failed],
            _ if may_read && self.function.is_some() => &[Meaning::Absent],
            _ if endings::may_be_success(&word) => &[Meaning::Failed, Meaning::Ok],
            _ => &[Meaning::Failed],
        };
        let meaning = taken.map(|taken| meanings.guess(&word, self.line, taken, plausible));
        match meaning.or_else(|| meanings.given(&word)) {
            Some(Meaning::Absent) if may_read => {
                (self.end, self.error, self.answer) = (Some(End::Ok), Value::Nil, Some(Value::Nil));
                self.value = None;
            }
            Some(Meaning::Ok) if meaning == taken && taken.is_some() => {}
            Some(Meaning::Ok) => (self.end, self.error) = (Some(End::Ok), Value::Nil),
            Some(Meaning::Failed | Meaning::Absent) => {
                (self.end, self.is_certain) = (Some(End::Failed), true)
            }
            Some(Meaning::Unknown) => self.end = Some(End::Unknown),
            Some(Meaning::IfAbsent | Meaning::Unlogged) | None => {}
        }
    }

    /// Joins what several fields say.
    fn settle(&mut self, clock: Clock) -> Result<(), Unusable> {
        let is_read = self.function.as_deref().is_some_and(operations::asks);
        let is_absent = || self.is_absent || endings::is_absence(&self.error);
        // Go returns an empty string or 0 together with an error.
        let is_empty =
            |it: &Value| matches!(it, Value::Nil | Value::Int(0)) || it.word() == Some("");
        if is_read && is_absent() && self.answer.as_ref().is_none_or(is_empty) {
            self.value.take_if(|value| is_empty(value));
            // "Not found" is a successful read of nil.
            (self.end, self.error, self.answer) = (Some(End::Ok), Value::Nil, Some(Value::Nil));
        }
        if !endings::is_no_error(&self.error) && self.end != Some(End::Unknown) && !self.is_certain
        {
            self.end = Some(endings::error(&self.error));
        }
        if let (Some((name, value)), None | Some(End::Ok)) = (&self.suspicious, self.end) {
            let (name, found) = (shown(name), excerpt(&value.to_string()));
            let reason = format!(
                "`{name}` is `{found}`: is that the outcome? Call the field `status`, or say `--columns \
                 status={name}` or `--columns ignore={name}`"
            );
            return Err(Unusable::at(self.line, reason));
        }
        if self.is_without_effect && !is_read && self.end.is_none_or(|end| end == End::Ok) {
            (self.end, self.error) = (Some(End::Failed), Value::text("did-not-succeed"));
        }
        if self.is_unanswered && self.end == Some(End::Failed) {
            return Err(Unusable::at(self.line, "the operation has failed, but it never returns"));
        } else if self.is_unanswered {
            self.end = Some(End::Unknown);
        }
        match (self.call, self.returned, self.duration) {
            (Some(call), None, Some(length)) if length >= 0 => {
                self.returned = call.checked_add(length);
            }
            (None, Some(end), Some(length)) => self.call = end.checked_sub(length),
            _ => {}
        }
        if let (Some(call), Some(end)) = (self.call, self.returned)
            && end < call
        {
            let (call, end) = (clock.written(call), clock.written(end));
            let reason = format!("the operation returns at {end}, before its call at {call}");
            return Err(Unusable::at(self.line, reason));
        }
        self.arrange()?;
        if !self.scopes.is_empty() {
            let mut names = std::mem::take(&mut self.scopes);
            names.extend(self.key.take());
            let only = if names.len() == 1 { names.pop() } else { None };
            self.key = Some(only.unwrap_or(Value::List(names)));
        }
        if self.offset.is_some() || self.answer.as_ref().and_then(batch).is_some() {
            self.take_offset();
        }
        Ok(())
    }
}

fn other_unit(line: u32, name: &str, value: &Value) -> Unusable {
    let reason = format!(
        "`{name}` is `{value}`, which seems to have another unit than the times. Say it, for example `--columns \
         duration_s={name}`"
    );
    Unusable::at(line, reason)
}

fn expiring(line: u32, name: &str) -> Unusable {
    let reason = format!(
        "`{name}` says that the value disappears by itself, which no guarantee here knows. If nothing expired during the \
         test, say `--columns ignore={name}`"
    );
    Unusable::at(line, reason)
}

/// The resource that a URL names, without its server and its query.
fn resource(key: Value) -> Value {
    let Some((_, rest)) = key.word().and_then(|key| key.split_once("://")) else { return key };
    let path = rest.find('/').map_or("", |start| &rest[start..]);
    Value::text(path.split(['?', '#']).next().unwrap_or_default())
}

fn shown(name: &Value) -> &str {
    name.word().unwrap_or_default()
}
