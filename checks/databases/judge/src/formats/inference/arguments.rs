//! Finds the key, the value and the reply of an operation, in whichever fields the client logged
//! them.

use std::rc::Rc;

use super::records::Record;
use crate::formats::syntax::cells::{batch, cell};
use crate::formats::words::endings::end;
use crate::formats::words::fields::{Role, roles};
use crate::formats::words::names::plain;
use crate::formats::words::operations::{self, asks};
use crate::input::{Unusable, excerpt};
use crate::transactions::is_transaction;
use crate::value::Value;

/// The greatest number of values after the key.
fn most_values(function: &str) -> usize {
    match function {
        "cas" | "compare-and-set" => 2,
        "acquire" | "release" | "lock" | "unlock" | "delete" => 0,
        _ if asks(function) => 0,
        _ => 1,
    }
}

impl Record {
    /// Finds the key, the value and the answer.
    pub(crate) fn arrange(&mut self) -> Result<(), Unusable> {
        self.execute()?;
        self.name_steps();
        // A write that expects a value is a compare-and-set.
        let expects = self.is_conditional && self.from.as_ref().is_some_and(|from| !from.is_nil());
        if expects && matches!(self.function.as_deref(), Some("write" | "put" | "set")) {
            self.function = Some("cas".into());
        }
        self.take_field();
        let function: Rc<str> = self.function.clone().unwrap_or_else(|| "".into());
        if matches!(&*function, "mget" | "mset") {
            return self.take_keys(&function);
        }
        self.take_arguments(&function)?;
        self.check_answer(&function)?;
        self.take_pair(&function);
        Ok(())
    }

    /// Treats each field of a Redis hash as a key of its own.
    fn take_field(&mut self) {
        let usual = match self.function.as_deref() {
            Some("hset") => "write",
            Some("hget") => "read",
            Some("hdel") => "delete",
            Some("hincrby") => "increment",
            _ => return,
        };
        if usual == "write" && matches!(self.answer, Some(Value::Int(_))) {
            // The reply counts new fields, so 0 does not mean failure.
            self.answer = None;
        }
        self.function = Some(usual.into());
        if let Some(arguments) = self.arguments.as_mut().filter(|all| all.len() > 1) {
            self.scopes.push(arguments.remove(0));
        }
    }

    /// Binds the parameters of an SQL statement.
    fn execute(&mut self) -> Result<(), Unusable> {
        let Some(statement) = self.statement.take() else { return Ok(()) };
        let parameters = self.arguments.take().unwrap_or_default();
        match statement.arguments(&parameters) {
            Some((key, value)) => {
                self.key = Some(key);
                self.value = value.or(self.value.take());
            }
            // Parameters with names are fields.
            None if self.key.is_some() => {}
            None => {
                let reason =
                    "the statement has parameters; expected a field `params` with all of them";
                return Err(Unusable::at(self.line, reason));
            }
        }
        self.scopes.push(statement.table);
        Ok(())
    }

    /// Converts an operation on several keys into a transaction.
    fn take_keys(&mut self, function: &str) -> Result<(), Unusable> {
        let step =
            |name: &str, key: Value, value: Value| Value::List(vec![Value::text(name), key, value]);
        let list = |value: &Value| value.elements().map(<[Value]>::to_vec);
        let arguments = self.arguments.take().or_else(|| self.key.take().as_ref().and_then(list));
        let mut answer = self.answer.take();
        if function == "mget" {
            answer = answer.or(self.value.take());
        }
        if let Some(Value::List(all)) = &mut self.value
            && let [Value::Map(_)] = all.as_slice()
        {
            // Python and JavaScript give pairs as a map.
            self.value = all.pop();
        }
        let steps: Option<Vec<Value>> = match (function, arguments, self.value.take()) {
            ("mget", Some(keys), _) => {
                let read = |(at, key): (usize, &Value)| {
                    let found = match &answer {
                        Some(Value::List(all)) if all.len() == keys.len() => all[at].clone(),
                        Some(Value::Map(all)) => {
                            let found = all.iter().find(|(known, _)| known == key);
                            found.map(|(_, value)| value.clone()).unwrap_or_default()
                        }
                        None | Some(Value::Nil) => Value::Nil,
                        Some(_) => return None,
                    };
                    Some(step("r", key.clone(), found))
                };
                keys.iter().enumerate().map(read).collect()
            }
            ("mset", Some(pairs), None) if pairs.len().is_multiple_of(2) => {
                let pairs = pairs.chunks(2);
                Some(pairs.map(|pair| step("w", pair[0].clone(), pair[1].clone())).collect())
            }
            ("mset", _, Some(Value::Map(pairs))) => {
                Some(pairs.into_iter().map(|(key, value)| step("w", key, value)).collect())
            }
            _ => None,
        };
        let Some(steps) = steps else {
            let reason = format!("`{function}` needs its keys as a list, and a value for each");
            return Err(Unusable::at(self.line, reason));
        };
        (self.function, self.value) = (Some("txn".into()), Some(Value::List(steps)));
        Ok(())
    }

    /// Converts a message with an offset into a transaction step, because a log may be read more
    /// than once.
    pub(crate) fn take_offset(&mut self) {
        let is_send = match self.function.as_deref() {
            Some("enqueue" | "send") => true,
            Some("dequeue" | "poll") => false,
            _ => return,
        };
        if !is_send && let Some(batch) = self.answer.as_ref().and_then(batch) {
            let polled = Value::Map(vec![(self.key.take().unwrap_or_default(), batch)]);
            let step = Value::List(vec![Value::text("poll"), polled]);
            (self.function, self.value) = (Some("poll".into()), Some(Value::List(vec![step])));
            self.answer = None;
            return;
        }
        let offset = self.offset.take().filter(|offset| !offset.is_nil());
        let key = self.key.take().unwrap_or_default();
        let value = self
            .answer
            .take()
            .filter(|_| !is_send)
            .or_else(|| self.value.take())
            .unwrap_or_default();
        let place = offset.map(|offset| Value::List(vec![offset, value.clone()]));
        let step = if is_send {
            vec![Value::text("send"), key, place.unwrap_or(value)]
        } else {
            let polled = place.map(|place| (key, Value::List(vec![place])));
            vec![Value::text("poll"), Value::Map(polled.into_iter().collect())]
        };
        self.function = Some(if is_send { "send" } else { "poll" }.into());
        self.value = Some(Value::List(vec![Value::List(step)]));
    }

    /// Converts steps from objects into lists. An operation with steps is a transaction.
    fn name_steps(&mut self) {
        // The map of `mset` holds keys and their values.
        if self.function.as_deref() == Some("mset") {
            return;
        }
        for steps in [&mut self.value, &mut self.answer].into_iter().flatten() {
            // Polled messages are maps too.
            if batch(steps).is_none()
                && let Value::List(steps) = steps
                && steps.first().is_some_and(has_other_names)
            {
                steps.iter_mut().for_each(name_step);
                self.function.get_or_insert_with(|| "txn".into());
            }
            if self.function.is_none() && is_transaction(steps) {
                self.function = Some("txn".into());
            }
        }
    }

    /// Takes the key and the value from a list of arguments.
    fn take_arguments(&mut self, function: &str) -> Result<(), Unusable> {
        let Some(mut arguments) = self.arguments.take() else { return Ok(()) };
        let most = most_values(function);
        if function == "lrange" && arguments.ends_with(&[Value::Int(0), Value::Int(-1)]) {
            arguments.truncate(arguments.len() - 2);
        }
        let counts = matches!(function, "increment" | "inc" | "decrement" | "dec");
        let is_key = arguments.len() > most
            || counts && arguments.len() == 1 && arguments[0].number().is_none();
        if self.key.is_none() && is_key {
            self.key = Some(arguments.remove(0));
        }
        if arguments.len() > most {
            let found = excerpt(&Value::List(arguments).to_string());
            let reason = format!("`{function}` has arguments that are not known: {found}");
            return Err(Unusable::at(self.line, reason));
        }
        let value = match arguments.len() {
            0 => None,
            1 => arguments.pop(),
            _ => Some(Value::List(arguments)),
        };
        self.value = value.or(self.value.take());
        Ok(())
    }

    fn check_answer(&mut self, function: &str) -> Result<(), Unusable> {
        match (function, &mut self.answer) {
            // Redis names the list together with its element.
            ("dequeue", Some(Value::List(pair)))
                if pair.len() == 2 && Some(&pair[0]) == self.key.as_ref() =>
            {
                self.answer = pair.pop();
            }
            ("cas" | "compare-and-set", Some(answer)) => {
                let is_flag = matches!(
                    answer,
                    Value::Bool(_) | Value::Int(0 | 1) | Value::Nil | Value::List(_)
                );
                if !is_flag && end(answer).is_none() {
                    let found = excerpt(&answer.to_string());
                    let reason = format!(
                        "`{function}` answers `{found}`; expected true if it replaced the value, and false if \
                         not"
                    );
                    return Err(Unusable::at(self.line, reason));
                }
            }
            ("generate", None) if self.value.is_none() => self.answer = self.id.take(),
            _ => {}
        }
        Ok(())
    }

    /// Joins the two values of a compare-and-set, or the accounts of a transfer.
    fn take_pair(&mut self, function: &str) {
        let pair = (self.from.take(), self.to.take());
        let swaps = matches!(function, "cas" | "compare-and-set");
        if asks(function) {
            // A table has columns for the values before and after a write, and a read fills one of
            // them.
            let shown = [self.answer.take(), self.value.take(), pair.1, pair.0];
            let mut shown = shown.into_iter().flatten().peekable();
            let first = shown.peek().cloned();
            self.answer = shown.find(|value| !value.is_nil()).or(first);
            return;
        }
        if swaps && let Some(text) = self.value.as_ref().and_then(Value::word) {
            self.value = both(text).or(self.value.take());
        }
        self.value = match (pair, self.value.take()) {
            ((Some(from), Some(to)), amount) if function == "transfer" => {
                let fields = [("from", from), ("to", to), ("amount", amount.unwrap_or_default())];
                let fields = fields.map(|(name, value)| (Value::text(name), value));
                Some(Value::Map(fields.into()))
            }
            ((Some(from), Some(to)), _) if swaps => Some(Value::List(vec![from, to])),
            ((Some(from), None), Some(to)) if swaps && to.elements().is_none() => {
                Some(Value::List(vec![from, to]))
            }
            ((_, Some(to)), None) => Some(to),
            (_, value) => value,
        };
    }
}

/// The two values of a compare-and-set in one text: `1->2`, `(1, 2)`.
fn both(text: &str) -> Option<Value> {
    let inner = text.trim_matches(['(', ')', ' ']);
    let (from, to) = ["->", "→", "=>", ","].iter().find_map(|sign| inner.split_once(sign))?;
    Some(Value::List(vec![cell(from), cell(to)]))
}

/// Whether a step is an object, or calls a read or write by another name.
fn has_other_names(step: &Value) -> bool {
    match step {
        Value::Map(_) => true,
        Value::List(parts) if parts.len() > 1 => {
            let name = parts[0].word().unwrap_or_default();
            let is_usual = matches!(name, "r" | "w" | "read" | "write" | "append");
            !is_usual && step_name(name).is_some()
        }
        _ => false,
    }
}

/// The canonical name of a step that reads or writes.
fn step_name(name: &str) -> Option<Value> {
    match operations::function(name)? {
        "read" | "get" => Some(Value::text("r")),
        "write" | "put" | "set" | "insert" => Some(Value::text("w")),
        "append" => Some(Value::text("append")),
        _ => None,
    }
}

/// Writes a step such as {"op": "read", "key": "x", "value": 1} as ["r", "x", 1].
fn name_step(step: &mut Value) {
    if let Value::List(parts) = step
        && let Some(name) = parts[0].word().and_then(step_name)
    {
        parts[0] = name;
    }
    let Value::Map(fields) = step else { return };
    let mut parts = [const { None }; 3];
    for (name, value) in fields.drain(..) {
        let roles = roles(&plain(name.word().unwrap_or_default()));
        let place = match roles {
            roles if roles.contains(&Role::Function) => 0,
            roles if roles.contains(&Role::Key) => 1,
            roles if roles.contains(&Role::Value) || roles.contains(&Role::Answer) => 2,
            _ => continue,
        };
        parts[place] = Some(value);
    }
    let [function, key, value] = parts.map(Option::unwrap_or_default);
    let function = function.word().and_then(step_name).unwrap_or(function);
    *step = Value::List(vec![function, key, value]);
}
