//! Infers the meaning of each field in a file from the field's name and its values.

use std::rc::Rc;

use super::columns::{Column, Columns};
use super::fits::fits;
use crate::formats::syntax::sql::Statement;
use crate::formats::syntax::times::is_time;
use crate::formats::words::endings::End;
use crate::formats::words::fields::{Role, roles, unit};
use crate::formats::words::meanings::Meanings;
use crate::formats::words::operations;
use crate::history::Clock;
use crate::input::Unusable;
use crate::value::Value;

/// A field with its meaning.
#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) name: Rc<str>,
    pub(crate) role: Role,
    /// For times, the digits of the unit below a second, if the name has it: 3 for milliseconds.
    pub(crate) digits: Option<u32>,
    /// Whether the field's name was not recognised.
    pub(crate) is_unknown: bool,
}

/// How the file records when operations ran.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Shape {
    /// An entry for the begin and one for the end.
    Events,
    /// An entry with both times.
    Intervals,
    /// An entry for each operation without its beginning.
    #[default]
    Ends,
}

/// The fields of a file.
#[derive(Debug, Default)]
pub(crate) struct Schema {
    pub(crate) fields: Vec<Field>,
    pub(crate) shape: Shape,
    pub(crate) clock: Clock,
    /// Whether beginnings and ends share an id.
    pub(crate) pairs_ids: bool,
    /// Whether outcomes are HTTP status codes, so that 0 means that no response arrived.
    pub(crate) has_codes: bool,
    /// Whether the log marks successes explicitly, so that an entry without an outcome does not
    /// count as one.
    pub(crate) names_success: bool,
    /// The meanings of words that are not understood.
    pub(crate) meanings: Meanings,
    /// The errors of reads that were taken for nil, each with its first line.
    pub(crate) absences: std::collections::BTreeMap<String, u32>,
    /// The fields of objects inside of entries: a request and its answer may both have a value.
    inner: Option<Box<Self>>,
    /// Names of operations as they are written, with their canonical names.
    functions: Vec<(Rc<str>, Rc<str>)>,
    /// For each table in statements of SQL, its column beside the key.
    columns: Vec<(Value, String)>,
}

impl Schema {
    /// The meaning of the fields in some entries.
    pub(crate) fn new(sample: &[(u32, Value)], given: &Columns) -> Result<Self, Unusable> {
        let mut schema = Self::default();
        let mut names: Vec<Rc<str>> = Vec::new();
        for (_, map) in sample {
            let Value::Map(fields) = map else { continue };
            for (name, _) in fields {
                if let Value::Text(name) = name
                    && !names.contains(name)
                {
                    names.push(Rc::clone(name));
                }
            }
        }
        for Column { role, digits, field: name } in &given.0 {
            let known = names.iter().position(|known| word(known) == name);
            let Some(known) = known else {
                let all: Vec<&str> = names.iter().map(|name| word(name)).collect();
                let reason = format!("no field is called `{name}`; there are {}", all.join(", "));
                return Err(Unusable::whole(reason));
            };
            let name = names.remove(known);
            schema.fields.push(Field { name, role: *role, digits: *digits, is_unknown: false });
        }
        // Names with a single meaning come first, and those last that may be outcomes or answers.
        names.sort_by_key(|name| {
            let roles = roles(&unit(word(name)).0);
            (roles.contains(&Role::Answer), roles.len() != 1)
        });
        for name in names {
            let fields = |asks: bool| {
                let entries = sample.iter().filter(|(_, map)| !asks || schema.is_question(map));
                entries.filter_map(|(_, map)| map.field(word(&name))).collect()
            };
            let mut values: Vec<&Value> = fields(false);
            // In a read, this field may hold either the reply or the outcome.
            let is_either = roles(&unit(word(&name)).0).contains(&Role::Answer);
            let answers: Vec<&Value> = if is_either { fields(true) } else { Vec::new() };
            if schema.ends_at(&name, &values) {
                let (_, digits) = unit(word(&name));
                schema.fields.push(Field { name, role: Role::Return, digits, is_unknown: false });
                continue;
            }
            if answers.iter().any(|answer| !answer.is_nil()) {
                values = answers;
            }
            schema.add(name, &values);
        }
        schema.find_answer_field(sample);
        schema.join_names(sample);
        schema.find_shape(sample)?;
        schema.check_keys(sample)?;
        schema.check_flags(sample)?;
        schema.check_clients(sample)?;
        schema.check_times(sample)?;
        Ok(schema)
    }

    /// Gives a field the meaning of another one, if no entry has both: `key` of one operation, and
    /// `keys` of the next.
    fn join_names(&mut self, sample: &[(u32, Value)]) {
        let has = |map: &Value, name: &str| map.field(name).is_some_and(|value| !value.is_nil());
        for index in 0..self.fields.len() {
            let name = word(&self.fields[index].name);
            let role =
                roles(&unit(name).0).first().copied().filter(|_| self.fields[index].is_unknown);
            let other =
                self.fields.iter().find(|field| Some(field.role) == role && !field.is_unknown);
            let Some(other) = other else { continue };
            let is_apart =
                |(_, map): &(u32, Value)| !(has(map, name) && has(map, word(&other.name)));
            if sample.iter().all(is_apart) {
                let (role, digits) = (other.role, unit(name).1);
                let field = &mut self.fields[index];
                (field.role, field.digits, field.is_unknown) = (role, digits, false);
            }
        }
    }

    /// Of two fields with values, the one that only reads have is the answer.
    fn find_answer_field(&mut self, sample: &[(u32, Value)]) {
        let is_value = |field: &Field| {
            field.is_unknown && roles(&unit(word(&field.name)).0).contains(&Role::Value)
        };
        let first = self.fields.iter().position(|field| field.role == Role::Value);
        let (Some(first), Some(second)) = (first, self.fields.iter().position(is_value)) else {
            return;
        };
        let has = |asks: bool, field: usize| {
            let name = word(&self.fields[field].name);
            sample.iter().any(|(_, map)| {
                self.is_question(map) == asks
                    && map.field(name).is_some_and(|value| !value.is_nil())
            })
        };
        let shows = |answer, value| has(true, answer) && !has(false, answer) && !has(true, value);
        let answer = match () {
            () if self.has(Role::Answer) => return,
            () if shows(second, first) => second,
            () if shows(first, second) => first,
            () => return,
        };
        for field in [first, second] {
            self.fields[field].is_unknown = false;
            self.fields[field].role = if field == answer { Role::Answer } else { Role::Value };
        }
    }

    /// The fields of objects inside of entries.
    pub(crate) fn inner(&mut self) -> &mut Self {
        let clock = self.clock;
        self.inner.get_or_insert_with(|| Box::new(Self { clock, ..Self::default() }))
    }

    /// Whether a field names a queue, or a client of one.
    pub(crate) fn has_queue(&self) -> bool {
        let known = ["queue", "topic", "producer", "consumer"];
        self.fields.iter().any(|field| known.contains(&&*unit(word(&field.name)).0))
    }

    /// Whether a field such as `response` holds the return time. This needs a call time, and no
    /// other field that marks the return.
    fn ends_at(&self, name: &str, values: &[&Value]) -> bool {
        let is_response =
            matches!(&*unit(word(name)).0, "response" | "resp" | "res" | "reply" | "ret");
        is_response
            && self.has(Role::Call)
            && !(self.has(Role::Return) || self.has(Role::Duration) || self.has(Role::Kind))
            && values.iter().all(|value| is_time(value))
    }

    /// Whether an entry asks for a value.
    fn is_question(&self, map: &Value) -> bool {
        let name = self.name(Role::Function).and_then(|name| map.field(name)).and_then(Value::word);
        name.and_then(operations::function).is_some_and(operations::asks)
    }

    /// Finds the meaning of a field that was not there before.
    pub(crate) fn add(&mut self, name: Rc<str>, values: &[&Value]) -> Role {
        let (plain, digits) = unit(word(&name));
        let is_queued = matches!(&*plain, "item" | "msg") && self.has_queue();
        let candidates = if is_queued { &[Role::Value] } else { roles(&plain) };
        let is_free = |role: Role| role.is_shared() || !self.has(role);
        let fitting = candidates.iter().copied();
        let mut fitting = fitting.filter(|role| {
            is_free(*role)
                && (fits(*role, candidates, values) || self.has_a_bad_time(*role, values))
        });
        // An unknown outcome keeps its role, and is reported as an error in its line.
        let is_outcome =
            candidates.first() == Some(&Role::Status) && !candidates.contains(&Role::Answer);
        // Likewise for a start or an end that is not a valid time.
        let is_time = |role: &&Role| matches!(role, Role::Call | Role::Return);
        let named = match candidates {
            [only] if values.iter().any(|value| !value.is_nil()) => Some(only).filter(is_time),
            _ => None,
        };
        let named = named.copied().or(is_outcome.then_some(Role::Status));
        let role = fitting.next().or(named);
        let is_unknown = role.is_none();
        let role = role.unwrap_or(Role::Ignored);
        self.fields.push(Field { name, role, digits, is_unknown });
        role
    }

    /// Whether a field is a time although some of its `values` are not. It keeps that `role`, so
    /// that the error names their lines.
    fn has_a_bad_time(&self, role: Role, values: &[&Value]) -> bool {
        // Without a call to end, or if another field ends it, numbers beside words are replies.
        let can_end = self.has(Role::Call) && !self.has(Role::Duration) && !self.has(Role::Kind);
        let is_of_time = matches!(role, Role::Call | Role::Time | Role::Duration)
            || role == Role::Return && can_end;
        let (times, others): (Vec<&&Value>, Vec<_>) =
            values.iter().filter(|it| !it.is_nil()).partition(|it| is_time(it));
        is_of_time && times.len() >= others.len().max(1)
    }

    /// Whether a field has this meaning.
    pub(crate) fn has(&self, role: Role) -> bool {
        self.name(role).is_some()
    }

    /// The name of the field with a meaning.
    pub(crate) fn name(&self, role: Role) -> Option<&str> {
        self.fields.iter().find(|field| field.role == role).map(|field| word(&field.name))
    }

    /// The meaning of a field, with the digits of its unit.
    pub(crate) fn role(&mut self, name: &Value, value: &Value) -> (Role, Option<u32>) {
        let Value::Text(name) = name else { return (Role::Ignored, None) };
        let known = self.fields.iter().find(|field| Rc::ptr_eq(&field.name, name));
        let known = known.or_else(|| self.fields.iter().find(|field| field.name == *name));
        match known {
            Some(field) => (field.role, field.digits),
            None => (self.add(Rc::clone(name), &[value]), None),
        }
    }

    /// The cached canonical name of an operation. A file's strings are interned, so comparing
    /// pointers is enough.
    pub(crate) fn known_function(&self, written: &Value) -> Option<Rc<str>> {
        let Value::Text(written) = written else { return None };
        let known = self.functions.iter().find(|(known, _)| Rc::ptr_eq(known, written));
        known.map(|(_, name)| Rc::clone(name))
    }

    /// Remembers the canonical name of an operation.
    pub(crate) fn learn_function(&mut self, written: &Value, name: &str) -> Rc<str> {
        /// Texts that are not shared would fill the table.
        const MOST: usize = 32;
        let known = self.functions.iter().find(|(_, known)| **known == *name);
        let name = known.map_or_else(|| name.into(), |(_, known)| Rc::clone(known));
        if let Value::Text(written) = written
            && self.functions.len() < MOST
        {
            self.functions.push((Rc::clone(written), Rc::clone(&name)));
        }
        name
    }

    /// The statement's column, if it differs from the first column that was used in the same table.
    pub(crate) fn other_column(&mut self, statement: &Statement) -> Option<String> {
        let column = statement.column.as_ref()?;
        let known = self.columns.iter().find(|(table, _)| *table == statement.table);
        let Some((_, known)) = known else {
            self.columns.push((statement.table.clone(), column.clone()));
            return None;
        };
        (known != column).then(|| column.clone())
    }

    /// The outcome of an entry that names none. It is unknown if the log marks successes
    /// explicitly.
    pub(crate) const fn silence(&self) -> End {
        if self.names_success { End::Unknown } else { End::Ok }
    }

    /// The fields whose names were not recognised.
    pub(crate) fn unknown(&self) -> Vec<&str> {
        let inner = self.inner.iter().flat_map(|inner| inner.own_unknown());
        self.own_unknown().chain(inner).collect()
    }

    /// Like `unknown`, but without the fields of nested objects.
    pub(crate) fn own_unknown(&self) -> impl Iterator<Item = &str> {
        self.fields.iter().filter(|field| field.is_unknown).map(|field| word(&field.name))
    }
}

/// The name of a field without the colon of a keyword.
pub(crate) fn word(name: &str) -> &str {
    name.strip_prefix(':').unwrap_or(name)
}
