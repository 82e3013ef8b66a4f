//! The catalogue of all protocols.

use std::sync::OnceLock;

pub use holdfast_scenarios::catalog::*;

/// The protocols of a program outside this project.
static OWN: OnceLock<fn() -> Vec<AnyProtocol>> = OnceLock::new();

/// The name of this program, unless it is `check`.
static PROGRAM: OnceLock<String> = OnceLock::new();

/// Set if this program runs nodes.
static NODES: OnceLock<()> = OnceLock::new();

/// All compiled protocols, in reading order; in a program outside this project, its own ones.
#[must_use]
pub fn protocols() -> Vec<AnyProtocol> {
    OWN.get().map_or_else(built_in, |own| own())
}

/// The command that starts this program: `check`, `holdfast`, or the name of a program outside this
/// project.
#[must_use]
pub fn program() -> &'static str {
    PROGRAM.get().map_or("check", String::as_str)
}

/// Whether this is a program outside this project.
#[must_use]
pub(crate) fn is_own() -> bool {
    OWN.get().is_some()
}

/// Whether this program runs nodes, too: under its command `node`.
pub(crate) fn has_nodes() -> bool {
    NODES.get().is_some()
}

/// Sets the protocols and the name of a program outside this project, for the life of the process.
/// Only the first call has an effect.
pub(crate) fn own(protocols: fn() -> Vec<AnyProtocol>, program: String) {
    OWN.get_or_init(|| protocols);
    PROGRAM.get_or_init(|| program);
}

/// Sets the name of a program of this project. Only the first call has an effect.
pub(crate) fn called(program: &str) {
    PROGRAM.get_or_init(|| program.to_owned());
}

/// Notes that this program runs nodes.
pub(crate) fn runs_nodes() {
    NODES.get_or_init(|| ());
}

fn built_in() -> Vec<AnyProtocol> {
    Vec::from([
        #[cfg(feature = "single-leader")]
        AnyProtocol::of(&holdfast_single_leader::definition::DEFINITION),
        #[cfg(feature = "convergent")]
        AnyProtocol::of(&holdfast_convergent::definition::DEFINITION),
        #[cfg(feature = "home-region")]
        AnyProtocol::of(&holdfast_home_region::definition::DEFINITION),
        #[cfg(feature = "locking")]
        AnyProtocol::of(&holdfast_locking::definition::DEFINITION),
        #[cfg(feature = "certification")]
        AnyProtocol::of(&holdfast_certification::definition::DEFINITION),
        #[cfg(feature = "leaderless")]
        AnyProtocol::of(&holdfast_leaderless::definition::DEFINITION),
        #[cfg(feature = "sharded")]
        AnyProtocol::of(&holdfast_sharded::definition::DEFINITION),
    ])
}

/// A scenario with a known counterexample, but with the claim that its properties hold.
#[cfg(all(test, feature = "single-leader"))]
pub(crate) fn overclaimed() -> AnyScenario {
    let mut entry = find(&protocols(), "asynchronous-failover").expect("a scenario").clone();
    for (_, claim) in entry.claims.iter_mut().filter(|(it, _)| it.kind.is_safety()) {
        *claim = holdfast_cluster::Verdict::Holds;
    }
    entry
}
