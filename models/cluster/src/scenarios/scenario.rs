//! A scenario asks one question about a protocol. It consists of a configuration, an environment,
//! clients, and the verdicts that the search is expected to find.

use crate::{Client, Environment, Property};
use holdfast_contract::protocol::Protocol;

/// Scenarios about one subject, in the order in which they are best read.
#[derive(Clone, Copy, Debug)]
pub struct Section<P: Protocol> {
    /// The subject, as a heading.
    pub title: &'static str,
    /// The scenarios.
    pub scenarios: &'static [Scenario<P>],
}

/// One question about one configuration, with the claimed verdicts.
#[derive(Clone, Debug)]
pub struct Scenario<P: Protocol> {
    /// Its name: kebab case, describing the situation and not the answer.
    pub name: &'static str,
    /// The known facts that it decides, by number, such as `A14`. `check explain` prints where they
    /// are known from.
    pub rows: &'static [&'static str],
    /// The question of a person who designs or chooses replication.
    pub question: &'static str,
    /// How long its exploration takes.
    pub tier: Tier,
    /// The configuration.
    pub protocol: P,
    /// Network and faults.
    pub environment: Environment,
    /// The clients with their scripts.
    pub clients: &'static [Client],
    /// The claimed verdict of each property.
    pub verdicts: &'static [(Property<P>, Verdict)],
}

/// How long a scenario takes to explore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Tier {
    /// Seconds: on every change.
    Quick,
    /// Minutes: larger bounds, when there is time.
    Thorough,
}

/// The claimed verdict of a property in a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Verdict {
    /// True in every reachable state.
    Holds,
    /// False in some reachable state; the nearest is this many steps away.
    Violated {
        /// Length of the shortest counterexample; for liveness, of the shortest path to a state
        /// from which the property need not become true.
        steps: u16,
    },
    /// A witness: true in some reachable state.
    Reached,
    /// A witness that must not occur: true in no reachable state.
    Unreachable,
}
