//! The interface through which a report finds the file and line of a handler or a check. When the
//! program runs outside a checkout of its sources, no location is found.

use holdfast_cluster::diagnosis::Trigger;

use crate::catalog::AnyScenario;

/// The function that handles an input.
#[derive(Clone, Debug)]
pub(crate) struct Handler {
    /// The number of its rule in the specification, if it has one.
    pub(crate) rule: Option<String>,
    pub(crate) function: String,
    /// Its file and line.
    pub(crate) location: String,
}

/// Finds things in the sources of a protocol. A location is a file and a line:
/// `src/protocol.rs:12`.
pub(crate) trait Locate {
    /// The row of a scenario in its table.
    fn row(&self, _: &AnyScenario) -> Option<String> {
        None
    }

    /// The handlers of an input. There are several if the rule depends on the replica's role.
    fn handlers(&self, _protocol: &str, _: &Trigger) -> Vec<Handler> {
        Vec::new()
    }

    /// The definition of the property or the statement called `name`.
    fn definition(&self, _protocol: &str, _name: &str) -> Option<String> {
        None
    }

    /// The functions in `folder` that name a variant of a message or timer. Each is given with the
    /// line that names it.
    fn naming(&self, _protocol: &str, _folder: &str, _variant: &str) -> Vec<String> {
        Vec::new()
    }

    /// The function called `name` in `folder`.
    fn function(&self, _protocol: &str, _folder: &str, _name: &str) -> Option<String> {
        None
    }

    /// The path of a folder or file in the protocol's `src`.
    fn path(&self, _protocol: &str, _folder: &str) -> Option<String> {
        None
    }
}

impl Locate for () {}
