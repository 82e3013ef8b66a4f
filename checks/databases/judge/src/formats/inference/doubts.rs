//! Detects fields with unknown names that could affect the verdict, for example a field that may
//! hold the key. The user then has to say what the field means.

use super::schema::Schema;
use crate::formats::syntax::times::{clock, moment};
use crate::formats::words::endings::{End, end, is_no_error};
use crate::formats::words::fields::Role;
use crate::formats::words::names::plain;
use crate::input::Unusable;
use crate::value::Value;

impl Schema {
    /// Rejects a boolean field with an unknown name, because it may be an outcome.
    pub(crate) fn check_flags(&self, sample: &[(u32, Value)]) -> Result<(), Unusable> {
        for name in self.own_unknown() {
            let flags = sample.iter().filter_map(|(line, map)| match map.field(name)? {
                Value::Bool(flag) => Some((*line, *flag)),
                _ => None,
            });
            let flags: Vec<(u32, bool)> = flags.collect();
            if let Some((line, _)) = flags.iter().find(|(_, flag)| *flag != flags[0].1) {
                let reason = format!(
                    "does `{name}` tell whether an operation succeeded? Then say `--columns status={name}`, or \
                     else `--columns ignore={name}`"
                );
                return Err(Unusable::at(*line, reason));
            }
        }
        Ok(())
    }

    /// Rejects two fields that may be the times of calls and returns, if no other field has times.
    pub(crate) fn check_times(&self, sample: &[(u32, Value)]) -> Result<(), Unusable> {
        if self.has(Role::Call) || self.has(Role::Return) || self.has(Role::Time) {
            return Ok(());
        }
        let names: Vec<&str> = self.own_unknown().collect();
        let is_interval = |pair: &&[&str]| {
            let rows = sample.iter().filter_map(|(_, map)| {
                Some([map.field(pair[0])?, map.field(pair[1])?]).filter(|row| !row[1].is_nil())
            });
            let rows: Vec<[&Value; 2]> = rows.collect();
            let clock = clock(rows.iter().flatten().copied());
            let at = |value: &Value| moment(clock, value).ok();
            let is_ordered = |row: &[&Value; 2]| at(row[0]).is_some() && at(row[0]) <= at(row[1]);
            rows.len() > 1
                && rows.iter().all(is_ordered)
                && rows.windows(2).all(|rows| at(rows[0][0]) < at(rows[1][0]))
        };
        let Some([start, end]) = names.windows(2).find(is_interval) else { return Ok(()) };
        let reason = format!(
            "are `{start}` and `{end}` the times of an operation? Then say `--columns start={start},end={end}`, or \
             else `--columns ignore={start}`"
        );
        Err(Unusable::whole(reason))
    }

    /// Rejects an unknown field that may name clients, because locks and sessions depend on the
    /// client.
    pub(crate) fn check_clients(&self, sample: &[(u32, Value)]) -> Result<(), Unusable> {
        if self.has(Role::Client) || self.has(Role::Id) {
            return Ok(());
        }
        for name in self.own_unknown() {
            let mut values: Vec<&Value> =
                sample.iter().filter_map(|(_, map)| map.field(name)).collect();
            let is_name = values.iter().all(|value| matches!(value, Value::Text(_)));
            let count = values.len();
            values.sort_unstable();
            values.dedup();
            if is_name && count == sample.len() && (2..count).contains(&values.len()) {
                let reason = format!(
                    "is `{name}` the client of an operation? Then say `--columns client={name}`, or else `--columns \
                     ignore={name}`"
                );
                return Err(Unusable::at(sample[0].0, reason));
            }
        }
        Ok(())
    }

    /// Rejects a field that may name keys: operations on several keys would seem to contradict each
    /// other.
    pub(crate) fn check_keys(&self, sample: &[(u32, Value)]) -> Result<(), Unusable> {
        let has = |role| self.has(role);
        if has(Role::Key) || has(Role::Scope) || has(Role::Input) || !has(Role::Function) {
            return Ok(());
        }
        for name in self.own_unknown() {
            let values = sample.iter().filter_map(|(line, map)| {
                let value = map.field(name)?;
                matches!(value, Value::Text(_)).then_some((*line, value))
            });
            let values: Vec<(u32, &Value)> = values.collect();
            let other = values.iter().find(|(_, value)| *value != values[0].1);
            if let Some((line, _)) = other.filter(|_| 2 * values.len() >= sample.len()) {
                let reason = format!(
                    "is `{name}` the key of an operation? Then say `--columns key={name}`, or else `--columns \
                     ignore={name}`"
                );
                return Err(Unusable::at(*line, reason));
            }
        }
        Ok(())
    }

    /// Whether a field without a known name may say that a write depends on what is there, as `nx`
    /// of Redis does.
    pub(crate) fn looks_like_condition(&self, name: &Value, value: &Value) -> bool {
        let Some(name) = name.word().filter(|_| matches!(value, Value::Bool(true) | Value::Int(1)))
        else {
            return false;
        };
        let words = ["nx", "xx", "if", "only", "cond", "excl", "create", "absent", "notexist"];
        self.own_unknown().any(|unknown| unknown == name)
            && words.iter().any(|it| plain(name).starts_with(it))
    }

    /// Whether a field without a known name says that something went wrong.
    pub(crate) fn looks_like_outcome(&self, name: &Value, value: &Value) -> bool {
        let Some(name) = name.word() else { return false };
        matches!(value, Value::Text(_))
            && matches!(end(value), Some(End::Failed | End::Unknown))
            && !is_no_error(value)
            && self.own_unknown().any(|unknown| unknown == name)
    }
}
