//! Defines the file format of test vectors. Each test case has a header line, followed by one line
//! for each step.
//!
//! With this layout, the diff of a pull request shows exactly which steps have changed.

use std::collections::BTreeSet;

use holdfast_contract::vocabulary::{ClientId, ReplicaId, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::vectors::codec::Codec;
use crate::vectors::json::{self, from_json, to_json, variant};
use crate::vectors::replica::{Event, Observed};
use crate::vectors::specification::{Configuration, Specification};
use holdfast_cluster::erased::AnyValue;
use holdfast_contract::protocol;

/// The word by which a [`Section`](crate::vectors::Section) introduces [`Input::Restore`].
pub(crate) const RESTORE: &str = "restore";

/// The inputs of one replica from its first start, and what it does with each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    /// The replica under test and its configuration.
    pub header: Header,
    /// The steps, in the order in which the replica takes them.
    pub steps: Vec<Step>,
}

/// The first line of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// The number of the case. It stays the same when other cases come and go.
    pub case: usize,
    /// The last section of the specification that the case needs.
    pub section: String,
    /// The rules of the specification that the steps run.
    pub rules: Vec<String>,
    /// The replica that is tested.
    pub me: ReplicaId,
    /// The size and the settings of the replica's cluster.
    #[serde(flatten)]
    pub configuration: Configuration,
}

/// One input to the replica, with the expected output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// What happens to the replica.
    #[serde(flatten)]
    pub input: Input,
    /// The reading of the replica's clock.
    #[serde(default, skip_serializing_if = "is_default")]
    pub now: Timestamp,
    /// What the replica must write, send and arm.
    #[serde(flatten)]
    pub output: Output,
    /// What a replica that syncs every write at once does instead, if more than
    /// [`Output::unsynced`] differs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub eager: Option<Output>,
    /// The rules of the specification that the step runs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rules: Vec<String>,
}

/// What happens to a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "input", rename_all = "lowercase")]
#[allow(missing_docs, reason = "the page on test vectors describes the fields")]
pub enum Input {
    Start,
    Request { from: ClientId, request: Value },
    Message { from: ReplicaId, message: Value },
    Timeout { timer: Value },
    Sync,
    Crash,
    Restore { copy: usize, detected: bool },
}

/// What can be observed of a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Output {
    /// The fields of the durable state that change.
    #[serde(skip_serializing_if = "is_default")]
    pub disk: Map<String, Value>,
    /// Whether a power failure after the step would lose a write.
    #[serde(skip_serializing_if = "is_default")]
    pub unsynced: bool,
    /// Messages, each as `to` and `message`.
    #[serde(skip_serializing_if = "is_default")]
    pub send: Vec<Value>,
    /// Replies, each as `to` and `reply`.
    #[serde(skip_serializing_if = "is_default")]
    pub reply: Vec<Value>,
    /// The timers that the step arms.
    #[serde(skip_serializing_if = "is_default")]
    pub arm: Vec<Value>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The number of a line that cannot be read, and the reason.
pub type WrongLine = (usize, String);

/// The cases in the text of a file.
///
/// # Errors
/// Returns the first invalid line, with the reason.
pub fn parse(text: &str) -> Result<Vec<Case>, WrongLine> {
    let mut cases: Vec<Case> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let at_line = |error: serde_json::Error| (number, error.to_string());
        match cases.last_mut().filter(|_| !line.starts_with("{\"case\"")) {
            Some(case) => case.steps.push(serde_json::from_str(line).map_err(at_line)?),
            None => cases.push(Case {
                header: serde_json::from_str(line).map_err(at_line)?,
                steps: Vec::new(),
            }),
        }
    }
    Ok(cases)
}

/// The text of a file with these cases.
#[must_use]
pub fn print(cases: &[Case]) -> String {
    cases
        .iter()
        .flat_map(|case| [line(&case.header)].into_iter().chain(case.steps.iter().map(line)))
        .collect()
}

pub(crate) fn line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("it consists of JSON values") + "\n"
}

/// Each case with the number of its first line in the file.
pub fn with_lines(cases: &[Case]) -> impl Iterator<Item = (usize, &Case)> {
    cases
        .iter()
        .scan(1, |next, case| Some((std::mem::replace(next, *next + 1 + case.steps.len()), case)))
}

impl Input {
    pub(crate) fn of(event: &Event, codec: &Codec) -> Self {
        match event {
            Event::Start => Self::Start,
            Event::Input(protocol::Input::Request { from, request }) => {
                Self::Request { from: *from, request: to_json(request) }
            }
            Event::Input(protocol::Input::Message { from, message }) => {
                Self::Message { from: *from, message: (codec.message)(message) }
            }
            Event::Input(protocol::Input::Timeout(timer)) => {
                Self::Timeout { timer: (codec.timer)(*timer) }
            }
            Event::Sync => Self::Sync,
            Event::Crash => Self::Crash,
            &Event::Restore { copy, is_detected } => Self::Restore { copy, detected: is_detected },
        }
    }

    pub(crate) fn event(&self, specification: &Specification) -> Result<Event, json::Error> {
        Ok(match self {
            Self::Start => Event::Start,
            Self::Request { from, request } => {
                Event::Input(protocol::Input::Request { from: *from, request: from_json(request)? })
            }
            Self::Message { from, message } => Event::Input(protocol::Input::Message {
                from: *from,
                message: (specification.codec.read_message)(message)?,
            }),
            Self::Timeout { timer } => {
                Event::Input(protocol::Input::Timeout((specification.codec.read_timer)(timer)?))
            }
            Self::Sync => Event::Sync,
            Self::Crash => Event::Crash,
            &Self::Restore { copy, detected } => Event::Restore { copy, is_detected: detected },
        })
    }

    /// The operation, the message or the timer.
    #[must_use]
    pub fn content(&self) -> Option<&Value> {
        match self {
            Self::Request { request, .. } => request.get("operation"),
            Self::Message { message: content, .. } | Self::Timeout { timer: content } => {
                Some(content)
            }
            Self::Start | Self::Sync | Self::Crash | Self::Restore { .. } => None,
        }
    }
}

/// The name of the enum variant in `json`, followed by the names of nested variants, such as `Log`
/// and then `Append`.
pub fn names(json: &Value) -> impl Iterator<Item = &str> {
    std::iter::successors(variant(json), |(_, content)| variant((*content)?)).map(|(name, _)| name)
}

/// Writes observations down. It remembers the last durable state, because a step lists only the
/// fields that change.
pub(crate) struct Recorder<'a> {
    specification: &'a Specification,
    disk: Option<AnyValue>,
    fields: Map<String, Value>,
}

impl<'a> Recorder<'a> {
    pub(crate) fn new(specification: &'a Specification) -> Self {
        Self { specification, disk: None, fields: Map::new() }
    }

    pub(crate) fn step(&mut self, event: &Event, now: Timestamp, observed: &Observed) -> Step {
        let Observed { disk, is_unsynced, send, reply, arm } = observed;
        let output = Output {
            disk: if *disk == self.disk { Map::new() } else { self.changes(disk) },
            unsynced: *is_unsynced,
            send: sorted(
                send.iter().map(|(to, message)| json!({ "to": to, "message": (self.specification.codec.message)(message) })),
            ),
            reply: sorted(
                reply.iter().map(|(to, reply)| json!({ "to": to, "reply": to_json(reply) })),
            ),
            arm: sorted(arm.iter().copied().map(self.specification.codec.timer)),
        };
        Step {
            input: Input::of(event, &self.specification.codec),
            now,
            output,
            eager: None,
            rules: Vec::new(),
        }
    }

    fn changes(&mut self, disk: &Option<AnyValue>) -> Map<String, Value> {
        self.disk.clone_from(disk);
        let Some(Value::Object(fields)) =
            disk.as_ref().map(|it| (self.specification.disk)((self.specification.codec.disk)(it)))
        else {
            return Map::new();
        };
        let has_changed =
            |(name, value): &(&String, &Value)| self.fields.get(*name) != Some(*value);
        let changes = fields
            .iter()
            .filter(has_changed)
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect();
        self.fields = fields;
        changes
    }
}

/// Sorted by their text, so that the file does not depend on the order of variants in the source.
fn sorted(values: impl Iterator<Item = Value>) -> Vec<Value> {
    let mut values: Vec<_> = values.collect();
    if values.len() > 1 {
        values.sort_by_cached_key(Value::to_string);
    }
    values
}

impl Case {
    /// The indices of the sections whose settings, operations and messages occur in the case. The
    /// first is always among them.
    #[must_use]
    pub fn sections(&self, specification: &Specification) -> BTreeSet<usize> {
        let mut words = BTreeSet::new();
        for Step { input, output, .. } in &self.steps {
            words.extend(matches!(input, Input::Restore { .. }).then_some(RESTORE));
            let sent = output.send.iter().map(|it| &it["message"]);
            input.content().into_iter().chain(sent).for_each(|it| gather_words(it, &mut words));
        }
        let of_words = words.into_iter().map(|word| specification.section_of_word(word));
        of_words
            .chain([0])
            .chain(specification.sections_of_settings(&self.header.configuration))
            .collect()
    }

    /// Makes the header agree with the steps. The section never moves to an earlier one, because
    /// `seed-faults` may know more than the steps show.
    pub fn update_header(&mut self, specification: &Specification) {
        let last = self
            .sections(specification)
            .last()
            .copied()
            .max(specification.section(&self.header.section))
            .unwrap_or_default();
        specification.sections[last].title.clone_into(&mut self.header.section);
        let mut rules = Vec::from_iter(self.steps.iter().flat_map(|step| &step.rules).cloned());
        rules.sort_by_cached_key(|rule| rule_order(rule));
        rules.dedup();
        self.header.rules = rules;
    }

    /// Whether `other` gives the same inputs to the same replica.
    #[must_use]
    pub fn has_inputs_of(&self, other: &Self) -> bool {
        let [own, others] =
            [self, other].map(|it| it.steps.iter().map(|step| (&step.input, step.now)));
        (self.header.me, &self.header.configuration)
            == (other.header.me, &other.header.configuration)
            && own.eq(others)
    }

    /// The number of bytes of its steps in a file.
    pub(crate) fn size(&self) -> usize {
        self.steps.iter().map(|step| line(step).len()).sum()
    }
}

/// The sort key of a rule number, such that 3.9 comes before 3.10.
#[must_use]
pub fn rule_order(rule: &str) -> Vec<Option<u32>> {
    rule.split('.').map(|it| it.parse().ok()).collect()
}

/// Adds the names and texts in `json`. A reserved key, such as that of a TTL, counts as its part up
/// to the colon.
fn gather_words<'a>(json: &'a Value, words: &mut BTreeSet<&'a str>) {
    match json {
        Value::String(text) => words.extend(text.split(':').next()),
        Value::Array(items) => items.iter().for_each(|it| gather_words(it, words)),
        Value::Object(fields) => {
            words.extend(variant(json).map(|(name, _)| name));
            fields.values().for_each(|it| gather_words(it, words));
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}
