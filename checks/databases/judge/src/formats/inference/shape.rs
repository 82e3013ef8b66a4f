//! Determines how a file records when operations ran, for example with a start time and an end
//! time, or with separate entries for calls and returns.

use super::schema::{Schema, Shape, word};
use crate::formats::syntax::times::clock;
use crate::formats::words::endings::{End, begins, named_end};
use crate::formats::words::fields::Role;
use crate::formats::words::operations::phrase;
use crate::history::Clock;
use crate::input::Unusable;
use crate::value::Value;

impl Schema {
    /// Finds out how the file records times, and with which clock.
    pub(crate) fn find_shape(&mut self, sample: &[(u32, Value)]) -> Result<(), Unusable> {
        let has = |role| self.fields.iter().any(|field| field.role == role);
        if has(Role::Kind) {
            self.shape = Shape::Events;
            self.pairs_ids = self.pairs_ids(sample);
        } else if self.begins_in_phrases(sample) {
            self.shape = Shape::Events;
        } else if has(Role::Call) || has(Role::Return) && (has(Role::Duration) || has(Role::Time)) {
            self.shape = Shape::Intervals;
            if !has(Role::Call) && has(Role::Time) && !has(Role::Duration) {
                // The only other time is that of the call.
                let time = self.fields.iter_mut().find(|field| field.role == Role::Time);
                time.into_iter().for_each(|field| field.role = Role::Call);
            }
            // The time of the line adds nothing, and may be written in another way.
            let others = self.fields.iter_mut().filter(|field| field.role == Role::Time);
            others.for_each(|field| field.role = Role::Ignored);
        } else if let (Some(time), Some(length)) =
            (self.name(Role::Time), self.name(Role::Duration))
        {
            return Err(Unusable::whole(format!(
                "is `{time}` the start of an operation or its end? Say `--columns start={time}` or \
                 `--columns end={time}`, and `{length}` tells the other time"
            )));
        }
        let outcomes = self.fields.iter().filter(|field| field.role == Role::Status);
        let outcomes: Vec<&str> = outcomes.map(|field| word(&field.name)).collect();
        let all = || {
            sample.iter().flat_map(|(_, map)| outcomes.iter().filter_map(|name| map.field(name)))
        };
        self.names_success = all().any(|outcome| named_end(outcome) == Some(End::Ok));
        self.has_codes = all().any(|outcome| matches!(outcome, Value::Int(200..600)));
        let times = [Role::Call, Role::Return, Role::Time];
        let fields = self.fields.iter().filter(|field| times.contains(&field.role));
        let names: Vec<&str> = fields.map(|field| word(&field.name)).collect();
        let values = sample.iter().flat_map(|(_, map)| {
            names.iter().filter_map(|name| map.field(name)).filter(|value| !value.is_nil())
        });
        if !names.is_empty() {
            self.clock = clock(values);
        }
        // Jepsen counts nanoseconds since the start of its test.
        let is_of_jepsen =
            |map: &Value| ["process", "type", "f"].iter().all(|it| map.field(it).is_some());
        if let Clock::Numbers { digits: 0, unit: 0..9, .. } = self.clock
            && sample.iter().all(|(_, map)| is_of_jepsen(map))
        {
            self.clock = Clock::Numbers { digits: 0, unit: 0, is_wall: false };
        }
        Ok(())
    }

    /// Whether names of operations say that they begin: `write_start`.
    fn begins_in_phrases(&self, sample: &[(u32, Value)]) -> bool {
        let Some(name) = self.name(Role::Phrase) else { return false };
        let mut all = sample.iter().filter_map(|(_, map)| map.field(name)?.word().and_then(phrase));
        all.any(|(_, end)| end.is_none())
    }

    /// Whether each end has the id of a beginning.
    fn pairs_ids(&self, sample: &[(u32, Value)]) -> bool {
        let (Some(id), Some(kind)) = (self.name(Role::Id), self.name(Role::Kind)) else {
            return false;
        };
        let mut begun: Vec<&Value> = Vec::new();
        let mut ended = 0;
        for (_, map) in sample {
            let (Some(id), Some(kind)) = (map.field(id), map.field(kind)) else { return false };
            if kind.word().is_some_and(begins) {
                begun.push(id);
            } else if let Some(index) = begun.iter().rposition(|known| *known == id) {
                begun.swap_remove(index);
                ended += 1;
            } else {
                return false;
            }
        }
        ended > 0
    }

    /// The name of the duration field, if it has no unit and the file uses a wall clock. The two
    /// often have different units.
    pub(crate) fn unitless_duration(&self) -> Option<&str> {
        let is_wall =
            matches!(self.clock, Clock::Dates { .. } | Clock::Numbers { is_wall: true, .. });
        let field = self.fields.iter().find(|field| field.role == Role::Duration);
        field.filter(|field| is_wall && field.digits.is_none()).map(|field| word(&field.name))
    }

    /// Whether entries record the interval in which a client held a lock.
    pub(crate) fn has_holders(&self) -> bool {
        let starts = ["acquire", "lock", "enter"];
        self.name(Role::Function).is_none()
            && self.name(Role::Call).is_some_and(|name| {
                let name = name.to_lowercase();
                starts.iter().any(|start| name.starts_with(start))
            })
    }
}
