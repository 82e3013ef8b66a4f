//! Reads the name, the arguments and the reply of an operation from forms such as `SET x 1`,
//! `write(x, 1)` and `{"Ok": 1}`.

use super::records::Record;
use super::schema::Schema;
use crate::formats::syntax::cells::{cell, is_step, shown_value};
use crate::formats::syntax::{printed, sql};
use crate::formats::words::endings::{self, End};
use crate::formats::words::operations::{self, is_function, known};
use crate::input::Unusable;
use crate::value::Value;

impl Record {
    /// Reads the name of an operation, which may have its arguments beside it.
    pub(crate) fn function(&mut self, value: &Value, schema: &mut Schema) -> Result<(), Unusable> {
        let name = match value {
            Value::Int(number) => {
                self.is_numbered = true;
                match number {
                    0 => "get",
                    1 => "put",
                    2 => "append",
                    _ => {
                        let reason = format!("operation {number} is unknown; write its name");
                        return Err(Unusable::at(self.line, reason));
                    }
                }
            }
            Value::List(words) if words.len() > 1 => {
                // A command with its arguments: ["SET", "x", "1"].
                self.arguments = Some(words[1..].to_vec());
                words[0].word().unwrap_or_default()
            }
            // An enumeration with data, such as {"Write": {"key": "x", "value": 1}}, or a request.
            Value::Map(fields) => {
                return match fields.as_slice() {
                    [(name, arguments)] if is_function(name) => {
                        self.function(name, schema)?;
                        self.input(arguments.clone(), schema)
                    }
                    _ => self.read(fields.clone(), schema.inner(), false),
                };
            }
            value => value.word().unwrap_or_default(),
        };
        if let Some(known) = known(name) {
            self.function = Some(schema.learn_function(value, known));
            return Ok(());
        }
        self.command(name)?;
        let Some(statement) = &self.statement else { return Ok(()) };
        let Some(column) = schema.other_column(statement) else { return Ok(()) };
        let reason = format!(
            "the statements on `{}` use several columns, such as `{column}`; expected one beside the key",
            statement.table
        );
        Err(Unusable::at(self.line, reason))
    }

    /// Reads an operation with its arguments: `SET x 1`, `write(x, 1)`, `write:x:1`, or a statement
    /// of SQL.
    fn command(&mut self, name: &str) -> Result<(), Unusable> {
        let call = printed::call(name).filter(|(name, _)| known(name).is_some());
        if let Some((name, arguments)) = call {
            (self.function, self.arguments) = (known(name).map(Into::into), Some(arguments));
            return Ok(());
        }
        let statements =
            ["select ", "update ", "insert ", "replace into ", "upsert ", "delete from "];
        let start = name.trim_start().get(..13).unwrap_or(name).to_lowercase();
        if statements.iter().any(|statement| start.starts_with(statement))
            && name.matches(' ').count() > 2
        {
            let what = "SQL that reads or writes one column of one row, `WHERE key = …`";
            let statement =
                sql::parse(name).ok_or_else(|| Unusable::expected(self.line, what, name))?;
            self.function = Some(statement.function.into());
            self.statement = Some(statement);
            return Ok(());
        }
        let separator = if name.contains(' ') { ' ' } else { ':' };
        let mut words = name.split(separator).filter(|word| !word.is_empty());
        let first = words.next().and_then(operations::function);
        self.function = Some(match first {
            Some(first) if name.contains(separator) => {
                self.arguments = Some(words.map(cell).collect());
                first.into()
            }
            _ => name.to_lowercase().into(),
        });
        Ok(())
    }

    pub(crate) fn input(&mut self, value: Value, schema: &mut Schema) -> Result<(), Unusable> {
        match value {
            Value::Map(fields) => return self.read(fields, schema.inner(), false),
            Value::List(all) if all.iter().any(is_step) => self.value = Some(Value::List(all)),
            Value::List(all) => self.arguments = Some(all),
            Value::Nil => {}
            Value::Text(text) => match printed::steps(&text) {
                Some(steps) => self.value = Some(Value::List(steps)),
                None => self.arguments = Some(vec![Value::Text(text)]),
            },
            value => self.arguments = Some(vec![value]),
        }
        Ok(())
    }

    /// Reads a reply. A map with an outcome or a value field is unpacked. Any other map is itself
    /// the value that was read.
    pub(crate) fn answer(&mut self, value: Value, schema: &mut Schema) -> Result<(), Unusable> {
        let names = ["value", "val", "error", "err", "ok", "success", "status"];
        match value {
            Value::Map(mut fields) if fields.len() == 1 && names_outcome(&fields[0].0) => {
                let (name, inner) = fields.remove(0);
                self.wrapped(&name, inner);
            }
            // The results of Elixir and Erlang.
            Value::List(mut pair) if pair.len() == 2 && is_tag(&pair[0]) => {
                let inner = pair.remove(1);
                self.wrapped(&pair[0], inner);
            }
            value if crate::formats::any(&value, &names).is_some() => {
                let Value::Map(fields) = value else { return Ok(()) };
                // An empty value may be left out.
                self.answer = Some(Value::Nil);
                return self.read(fields, schema.inner(), true);
            }
            value => self.answer = Some(shown_value(value)),
        }
        Ok(())
    }

    /// Reads a result that names its outcome: {"Ok": 1}, {"Err": "Timeout"}, ["error", "conflict"].
    fn wrapped(&mut self, name: &Value, inner: Value) {
        if endings::named_end(name) != Some(End::Ok) {
            self.error = if inner.is_nil() { name.clone() } else { inner };
            return;
        }
        self.end = self.end.max(Some(End::Ok));
        self.answer = Some(match inner {
            // Rust prints the value in a list, and nothing as `()`.
            Value::List(mut only) if only.len() == 1 => match only.pop().unwrap_or_default() {
                Value::List(unit) if unit.is_empty() => Value::Nil,
                inner => inner,
            },
            inner => inner,
        });
    }
}

/// Whether a field is the name of an outcome, such as `Ok`, `Err` and `GetOk`.
fn names_outcome(name: &Value) -> bool {
    let is_capital = |name: &str| name.starts_with(char::is_uppercase);
    name.word().is_some_and(is_capital) && endings::named_end(name).is_some()
}

/// Whether the first element of a pair says how an operation ended.
fn is_tag(value: &Value) -> bool {
    matches!(value.word(), Some("ok" | "error" | "err"))
}
