//! Reports one step of a replica in full: its input and all its effects, in their `Debug` format.
//!
//! A trace uses the protocol's own descriptions, which may omit a field that a developer has just
//! added. This report omits no message, timer or changed field.

use crate::inspection::debug_tree::{Printed, readable};
use holdfast_contract::protocol::{Effects, Input, Protocol, SyncPolicy};
use holdfast_contract::vocabulary::{ClientId, ReplicaId};

/// A changed field is shown with its new value if that has at most so many characters.
const LONGEST_VALUE: usize = 40;

/// What makes a replica take a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// It starts.
    Start,
    /// A client's request arrives.
    Request {
        /// The client.
        from: ClientId,
        /// The operation, in words.
        operation: String,
        /// Whether the operation writes.
        is_update: bool,
    },
    /// A message arrives.
    Message {
        /// The sender.
        from: ReplicaId,
        /// The message.
        text: String,
    },
    /// This timer fires.
    Timer(String),
}

impl Trigger {
    pub(crate) fn of<P: Protocol>(input: &Input<P>) -> Self {
        match input {
            Input::Request { from, request } => {
                let (operation, is_update) =
                    (request.operation.to_string(), request.operation.is_update());
                Self::Request { from: *from, operation, is_update }
            }
            Input::Message { from, message } => {
                Self::Message { from: *from, text: readable(message) }
            }
            Input::Timeout(timer) => Self::Timer(format!("{timer:?}")),
        }
    }

    /// The variant of the message or timer, followed by those that it wraps: `Log` and `Append` for
    /// `Log(Append { .. })`.
    #[must_use]
    pub fn variants(&self) -> Vec<String> {
        let text = match self {
            Self::Message { text, .. } | Self::Timer(text) => text,
            Self::Start | Self::Request { .. } => return Vec::new(),
        };
        let printed = Printed::read(text);
        let nested = std::iter::successors(Some(&printed), |outer| match &outer.parts[..] {
            [(None, inner)] => Some(inner),
            _ => None,
        });
        let names = nested.map(|it| it.name).take_while(|it| it.starts_with(char::is_uppercase));
        names.map(str::to_owned).collect()
    }
}

/// A step of one replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepReport {
    /// The replica.
    pub replica: ReplicaId,
    /// Its input.
    pub trigger: Trigger,
    /// The fields of its state that changed.
    pub changed: Vec<String>,
    /// How it wrote its durable state, and the fields of that state that changed.
    pub saved: Option<(SyncPolicy, Vec<String>)>,
    /// The messages that it sent, with their receivers.
    pub sent: Vec<(ReplicaId, String)>,
    /// Its replies to clients.
    pub replied: Vec<(ClientId, String)>,
    /// The timers that it armed.
    pub armed: Vec<String>,
}

impl StepReport {
    /// `written` is what the disk held before the step, if that is known.
    pub(crate) fn of<P: Protocol>(
        replica: ReplicaId,
        trigger: Trigger,
        (before, after): (Option<&P::Replica>, &P::Replica),
        written: Option<&P::Durable>,
        Effects { persist, send, reply, arm }: &Effects<P>,
    ) -> Self {
        Self {
            replica,
            trigger,
            changed: before.map(|it| changes(it, after)).unwrap_or_default(),
            saved: persist.as_ref().map(|persist| {
                (persist.sync, written.map(|it| changes(it, &persist.durable)).unwrap_or_default())
            }),
            sent: send.iter().map(|(to, message)| (*to, readable(message))).collect(),
            replied: reply.iter().map(|(to, reply)| (*to, reply.outcome.to_string())).collect(),
            armed: arm.iter().map(|timer| format!("{timer:?}")).collect(),
        }
    }

    /// A step that ended in a panic, so that it has no effects.
    pub(crate) fn unfinished(replica: ReplicaId, trigger: Trigger) -> Self {
        let (changed, sent, replied, armed) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        Self { replica, trigger, changed, saved: None, sent, replied, armed }
    }

    /// Whether it sent the message that `later` receives.
    pub(crate) fn has_caused(&self, later: &Self) -> bool {
        let Trigger::Message { from, text } = &later.trigger else { return false };
        *from == self.replica && self.sent.iter().any(|it| (it.0, &it.1) == (later.replica, text))
    }
}

fn changes(before: &dyn std::fmt::Debug, after: &dyn std::fmt::Debug) -> Vec<String> {
    let (before, after) = (readable(before), readable(after));
    let (before, after) = (Printed::read(&before), Printed::read(&after));
    let described = |(field, value): (String, &Printed<'_>)| {
        let field = if field.is_empty() { "the state" } else { &field };
        match value.text.chars().count() {
            ..=LONGEST_VALUE => format!("{field} = {}", value.text),
            _ => field.to_owned(),
        }
    };
    after.changes_from(&before).into_iter().map(described).collect()
}
