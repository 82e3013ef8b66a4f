//! Describes what happens at the end of a trace, such as the violation that it shows.

use crate::explore::Trace;
use crate::verdict::{Kind, Statement};

/// Describes what happens at the end of `trace`. For a violation it says what went wrong, and not
/// what the property requires.
#[must_use]
pub fn happened(statement: &Statement, trace: Option<&Trace>) -> String {
    let sentence = statement.sentence;
    let violation = trace.and_then(|trace| trace.violation.as_ref());
    match (statement.kind, violation) {
        (Kind::Witness, _) => format!("reached: {sentence}"),
        (
            Kind::Guarantee | Kind::Invariant | Kind::Foundation | Kind::Liveness,
            Some(violation),
        ) => {
            format!("{}.", violation.what)
        }
        (Kind::Liveness, None) => format!("never comes true: {sentence}"),
        (Kind::Guarantee | Kind::Invariant | Kind::Foundation, None) => {
            format!("Broken rule: {sentence}")
        }
    }
}

/// Like [`happened`], but begins with the sign (✓ or ✗) that marks the step in diagrams.
#[must_use]
pub fn marked(statement: &Statement, trace: Option<&Trace>) -> String {
    let sign = if statement.kind == Kind::Witness { "✓" } else { "✗" };
    format!("{sign} {}", happened(statement, trace))
}

/// The property's sentence with a prefix such as "Must hold", so that readers do not mistake it for
/// a finding.
#[must_use]
pub fn rule(statement: &Statement) -> String {
    let kind = match statement.kind {
        Kind::Witness => "Can happen",
        Kind::Liveness => "Must come true",
        Kind::Guarantee | Kind::Invariant | Kind::Foundation => "Must hold",
    };
    format!("{kind}: {}", statement.sentence)
}
