//! Reports the messages, timers and field values that a protocol can produce, but that the
//! single-replica check or the scenarios never delivered to a replica.

use std::fmt;

use holdfast_cluster::traffic::Form;

use crate::outcome::locate::Locate;

/// A stage of a run that has to deliver everything that a protocol sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Deliverer {
    /// The single-replica check.
    SingleReplica,
    /// The handwritten and the generated scenarios.
    Scenarios,
}

/// Something that a stage never delivered.
#[derive(Clone, Debug)]
pub(crate) struct Gap {
    pub(crate) protocol: &'static str,
    pub(crate) stage: Deliverer,
    pub(crate) form: Form,
    /// Whether the code was seen to send it, or declares it. Otherwise the field only ever had its
    /// blank value.
    pub(crate) is_produced: bool,
}

/// Prints the gap as `NEVER_DELIVERED` lists it.
impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let stage = match self.stage {
            Deliverer::SingleReplica => "single-replica",
            Deliverer::Scenarios => "scenarios",
        };
        write!(f, "{stage}: {}", self.form)
    }
}

impl Gap {
    /// What is missing, and where to add it.
    pub(crate) fn explained(&self, locator: &dyn Locate) -> String {
        let stage = match self.stage {
            Deliverer::SingleReplica => "The single-replica check",
            Deliverer::Scenarios => "The scenarios",
        };
        let missing = match &self.form {
            Form::Message(kind) => format!("delivered the message `{kind}`"),
            Form::Timer(kind) => format!("fired the timer `{kind}`"),
            Form::Field { field, value } => {
                let although = if self.is_produced { ", although the code sends one" } else { "" };
                format!("delivered a message in which `{field}` is {value}{although}")
            }
        };
        format!("{stage} of {} never {missing}. {}", self.protocol, self.remedy(locator))
    }

    fn remedy(&self, locator: &dyn Locate) -> String {
        let at =
            |location: Option<String>| location.map(|it| format!(", at {it}")).unwrap_or_default();
        match (self.stage, &self.form) {
            (Deliverer::Scenarios, _) => {
                let table = locator.path(self.protocol, "scenarios").map(|it| format!(" to {it}"));
                format!(
                    "Add a scenario{} whose settings and faults reach it.",
                    table.unwrap_or_default()
                )
            }
            (Deliverer::SingleReplica, Form::Timer(_)) => {
                let cases = at(locator.function(self.protocol, "single_replica", "cases"));
                format!("Add a single-replica scenario in which the timer is armed{cases}.")
            }
            (Deliverer::SingleReplica, form @ (Form::Message(_) | Form::Field { .. })) => {
                let locations = match form {
                    Form::Field { field, .. } => locator.naming(
                        self.protocol,
                        "single_replica",
                        field.split('.').next().unwrap_or(field),
                    ),
                    Form::Message(_) | Form::Timer(_) => Vec::new(),
                };
                if locations.is_empty() {
                    let inputs = at(locator.function(self.protocol, "single_replica", "inputs"));
                    return format!("Let the simulated peers send it, in `Peers::inputs`{inputs}.");
                }
                format!("Let the simulated peers vary the field, in {}.", locations.join(" or "))
            }
        }
    }
}
