//! The trait by which a protocol describes its messages, timers and state changes in words, for
//! traces. Any text that the protocol does not provide is derived from `Debug` output.
//!
//! `Narrate::RESTATEMENTS` lists the properties that only describe how the protocol works. Every
//! other property counts as a guarantee to clients. So if a property is missing from the list, a
//! report makes its violation look more serious, never less.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::{Mutex, PoisonError};

use crate::inspection::debug_tree::{Printed, readable};
use crate::{Description, Environment, Property, Subject, View};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{Key, ReplicaId};

/// Narration of a protocol's messages, timers and state changes. Everything has a default:
///
/// ```text
/// impl Narrate for Chain {}
/// ```
pub trait Narrate: Protocol {
    /// The kinds of messages, each a word or two. Coverage names those that never occurred if they
    /// are listed here.
    const MESSAGE_KINDS: &'static [&'static str] = &[];
    /// The kinds of timers.
    const TIMER_KINDS: &'static [&'static str] = &[];
    /// What the protocol's invariants are about, if not about the replicas themselves. Listing an
    /// invariant here has the same effect as [`Property::with_subject`].
    const SUBJECTS: &'static [(Subject, &'static [Property<Self>])] = &[];
    /// The properties that only restate how the protocol works, such as an invariant about the
    /// representation of a replica. A correct change may violate them, so `check` reports their
    /// violation as less serious. Every property that is not listed counts as a guarantee to
    /// clients.
    const RESTATEMENTS: &'static [Property<Self>] = &[];

    /// The protocol's guarantees. A diagnosis checks all of them along a trace, to find the first
    /// step that goes wrong.
    #[doc(hidden)]
    const ALL_GUARANTEES: &'static [crate::ProtocolGuarantee<Self>] = &[];

    /// Set this to [`Property::INVARIANTS`] if the protocol is
    /// [`Replicated`](crate::invariants::Replicated). `explain`, `explore` and `ask` can then check
    /// the three invariants in any scenario.
    const SHARED_INVARIANTS: &'static [Property<Self>] = &[];

    /// [`Property::REPLICAS_CONVERGE`], if the protocol has it.
    #[doc(hidden)]
    const SHARED_LIVENESS: Option<Property<Self>> = None;

    /// A property that fails when a replica replaces data that it had committed. A trace in which
    /// a lemma fails first goes on to that step.
    #[doc(hidden)]
    const OVERWRITE: Option<Property<Self>> = None;

    /// Whether its states stand for those of a program that cannot be compared. Then
    /// [`Self::problem`] is asked before each search, and [`Self::audit`] after it.
    const IS_BLACK_BOX: bool = false;

    /// Why a search of a black box in `environment` cannot end, as a sentence without its full
    /// stop.
    fn problem(&self, environment: &Environment) -> Option<String> {
        let _ = environment;
        None
    }

    /// Tests that the histories which a black box has merged into one state behave alike. Returns
    /// the number of tested merges, or `None` if it merges none.
    ///
    /// # Errors
    /// If they do not, or the program is not deterministic. Then no result of a search is valid.
    fn audit(&self) -> Result<Option<usize>, String> {
        Ok(None)
    }

    /// The same protocol for long runs. A black box then steps its program in place, and caches no
    /// states.
    #[doc(hidden)]
    #[must_use]
    fn in_place(&self) -> Self {
        self.clone()
    }

    /// `environment` with the ticks and timers without which the updates of `clients` could not be
    /// acknowledged, such as those of a commit wait.
    #[doc(hidden)]
    fn patient(&self, environment: Environment, clients: &[crate::Client]) -> Environment {
        let _ = clients;
        environment
    }

    /// The kind of a message: the name of its variant by default.
    fn message_kind(message: &Self::Message) -> &'static str {
        variant(message)
    }

    /// The kind of a timer.
    fn timer_kind(timer: Self::Timer) -> &'static str {
        variant(&timer)
    }

    /// A message in a few words: the label of its arrow.
    fn message(message: &Self::Message) -> String {
        readable(message)
    }

    /// The meaning of a timeout, as a predicate: "suspects the leader".
    fn timeout(timer: Self::Timer) -> String {
        let whole = readable(&timer);
        let has_fields = !Printed::read(&whole).parts.is_empty();
        format!("times out: {}", if has_fields { &whole } else { Self::timer_kind(timer) })
    }

    /// The changes of a replica, as predicates: "becomes leader of epoch 2". By default the fields
    /// with another value.
    fn change(&self, before: Option<&Self::Replica>, after: &Self::Replica) -> Vec<String> {
        let before = before.map(|before| readable(before));
        changed_fields(before.as_deref(), &readable(after))
    }

    /// The state of a replica as data, for tables and pictures. By default, the fields that `Debug`
    /// prints.
    fn describe(&self, replica: &Self::Replica) -> Description {
        Description::of_debug(replica)
    }

    /// The same for what a disk holds. Fields that the replica has, too, should have the same
    /// names.
    fn describe_durable(&self, durable: &Self::Durable) -> Description {
        Description::of_debug(durable)
    }

    /// Further fields about the `keys` that clients use, which the replica may not have stored yet.
    #[doc(hidden)]
    fn describe_keys(&self, durable: &Self::Durable, keys: &BTreeSet<Key>) -> Description {
        let _ = (durable, keys);
        Description::default()
    }

    /// Why a replica has refused or ignored a message, as a predicate: "refuses its vote: its own
    /// log is longer".
    fn refusal(
        &self,
        before: &Self::Replica,
        from: ReplicaId,
        message: &Self::Message,
        after: &Self::Replica,
    ) -> Option<String> {
        let _ = (before, from, message, after);
        None
    }

    /// The name of this participant.
    fn title(&self, replica: ReplicaId) -> String {
        format!("Replica {}", replica.0)
    }

    /// What happened in the state `view`, which violates the invariant called `property`. Without
    /// it, the broken rule is cited with the fields of the replicas that the last step has changed.
    /// Of liveness, only `why` is told.
    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        let _ = (property, view);
        None
    }

    /// The same with the states before, so that it can name the step in which something happened.
    fn violation_after(property: &str, past: &Past<'_, Self>) -> Option<Violation> {
        Self::violation(property, past.now())
    }

    /// Why `replica` answered a read with old data, as a clause.
    fn staleness(view: &View<'_, Self>, replica: ReplicaId) -> String {
        let _ = (view, replica);
        "a replica answers before it has the latest write".to_owned()
    }
}

/// In an `impl Narrate`: the kinds of messages and timers that derive
/// [`Kinds`](holdfast_contract::protocol::Kinds).
#[macro_export]
macro_rules! derived_kinds {
    () => {
        const MESSAGE_KINDS: &'static [&'static str] = <Self::Message as $crate::Kinds>::KINDS;
        const TIMER_KINDS: &'static [&'static str] = <Self::Timer as $crate::Kinds>::KINDS;

        fn message_kind(message: &Self::Message) -> &'static str {
            $crate::Kinds::kind(message)
        }

        fn timer_kind(timer: Self::Timer) -> &'static str {
            $crate::Kinds::kind(&timer)
        }
    };
}

impl<P: Narrate> Property<P> {
    /// What the property is about: its own subject, or else the one in [`Narrate::SUBJECTS`].
    #[must_use]
    pub fn subject(&self) -> Subject {
        if self.about != Subject::Replicas {
            return self.about;
        }
        let is_this = |other: &Self| other.name == self.name;
        let listed = P::SUBJECTS.iter().find(|(_, some)| some.iter().any(is_this));
        listed.map_or(self.about, |(subject, _)| *subject)
    }
}

/// The states of a trace, up to a violation.
pub struct Past<'a, P: Protocol> {
    /// At least one.
    pub(crate) views: Vec<View<'a, P>>,
    /// The number of the step to the first.
    pub(crate) first: usize,
}

impl<'a, P: Protocol> Past<'a, P> {
    /// The last state.
    #[must_use]
    pub fn now(&self) -> &View<'a, P> {
        &self.views[self.views.len() - 1]
    }

    /// The state before the last step, if there is a step.
    #[must_use]
    pub fn before(&self) -> Option<&View<'a, P>> {
        self.views.iter().nth_back(1)
    }

    /// The number of the step since which something has been true, if it is true now.
    #[must_use]
    pub fn since(&self, is_true: impl Fn(&View<'a, P>) -> bool) -> usize {
        self.first + self.views.iter().rposition(|view| !is_true(view)).map_or(0, |at| at + 1)
    }
}

/// A violation in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// What happened, as a sentence without its full stop: "Lost: x = 1 was acknowledged, and the
    /// new leader does not have it".
    pub what: String,
    /// The cause, as a clause: "a replica that lacks them becomes leader".
    pub why: Option<String>,
}

/// The name of a value's variant, in lower case with hyphens.
pub fn variant(value: &impl Debug) -> &'static str {
    let printed = format!("{value:?}");
    let name = printed.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
    // All numbers are of one kind.
    let name = if name.starts_with(|c: char| c.is_ascii_digit()) { "number" } else { name };
    interned(&holdfast_text::kebab_case(name))
}

/// The same text with the lifetime of the process. Each text is kept once.
#[must_use]
pub fn interned(text: &str) -> &'static str {
    static KNOWN: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.get(text).copied().unwrap_or_else(|| {
        let kept: &'static str = Box::leak(text.into());
        known.insert(kept);
        kept
    })
}

/// The fields with another value, and without `before` all. Of values inside others, only the
/// innermost are told.
fn changed_fields(before: Option<&str>, after: &str) -> Vec<String> {
    let (after, mut changes) = (Printed::read(after), Vec::new());
    match (before, innermost(&after)) {
        (Some(before), _) => {
            let changed = after.changes_from(&Printed::read(before));
            changes.extend(changed.iter().map(|(field, value)| describe(field, value)));
        }
        (None, inner) if inner.has_fields() => {
            let fields = inner.parts.iter();
            changes.extend(fields.map(|(key, part)| describe(key.unwrap_or_default(), part)));
        }
        (None, inner) => changes.push(describe("", inner)),
    }
    changes
}

/// The value inside of variants around it.
fn innermost<'a, 'b>(value: &'b Printed<'a>) -> &'b Printed<'a> {
    value.wrapped().map_or(value, innermost)
}

fn describe(field: &str, value: &Printed<'_>) -> String {
    match field {
        "" => format!("has {}", value.text),
        field => format!("has {field}: {}", value.text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changed_fields_are_told() {
        let before = r#"Replica { log: [(1, "a, b")], role: Head, next: Some(2) }"#;
        let after = r#"Replica { log: [(1, "a, b"), (2, "}")], role: Head, next: None }"#;
        let told = changed_fields(Some(before), after);
        assert_eq!(told, [r#"has log: [(1, "a, b"), (2, "}")]"#, "has next: None"]);
        assert_eq!(changed_fields(Some("3"), "4"), ["has 4"]);
        assert_eq!(changed_fields(Some("Head"), "Head"), [""; 0]);
        assert_eq!(changed_fields(None, "Replica { next: None }"), ["has next: None"]);
    }

    #[test]
    fn changes_inside_a_variant_are_told_alone() {
        let before = "Server(State { lease: Lease { until: 3, token: 1 }, queue: [1] })";
        let after = "Server(State { lease: Lease { until: 5, token: 1 }, queue: [] })";
        let told = changed_fields(Some(before), after);
        assert_eq!(told, ["has lease.until: 5", "has queue: []"]);
        assert_eq!(changed_fields(Some("Worker(Idle)"), "Worker(Busy)"), ["has Worker(Busy)"]);
    }

    #[test]
    fn variants_are_named_as_a_command_line_writes_them() {
        #[derive(Debug)]
        enum Message {
            CatchUp { _from: u8 },
            Ack(#[expect(dead_code, reason = "only printed")] u8),
        }
        assert_eq!(variant(&Message::CatchUp { _from: 1 }), "catch-up");
        assert_eq!(variant(&Message::Ack(1)), "ack");
    }
}
