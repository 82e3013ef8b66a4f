//! Defines the result for one configuration and fault in `check atlas`, which is a verdict for each
//! property.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_models::cluster::Verdict;
use serde::{Deserialize, Serialize};

use crate::atlas::record::{self, Recorded};
use crate::verdict::Finding;
use holdfast_scenarios::decision::Decision;

/// The verdicts on a line's properties, by their names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks(pub BTreeMap<String, Mark>);

/// The verdicts of each line, by its command line.
pub type Atlas = record::Atlas<Marks>;

impl Recorded for Marks {
    const FILE: &str = "checks/recorded/atlas-multi-leader.json";
}

/// The verdict on one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// The property was exercised, and holds in all explored states.
    Holds,
    /// The property is violated in a run of this number of steps.
    ViolatedIn(u16),
    /// The situation that the property covers never occurs.
    Untested,
    /// The search ended early.
    Undecided,
}

impl Marks {
    pub(super) fn new(decision: &Decision) -> Self {
        let mark = |name: &&str| Some(((*name).to_owned(), Mark::new(decision, name)?));
        Self(decision.wanted().iter().filter_map(mark).collect())
    }
}

impl Mark {
    /// The verdict on `property`. `None` if no client sends requests that could violate it.
    pub(in crate::atlas) fn new(decision: &Decision, property: &str) -> Option<Self> {
        let is_violated = decision.is_violated(property);
        if !is_violated && decision.is_open(property) {
            return Some(Self::Undecided);
        }
        let answers = decision.answers();
        let answer = answers.iter().find(|answer| answer.judged.statement.name == property)?;
        match answer.judged.finding {
            Finding::Decided(Verdict::Violated { steps }) if is_violated => {
                Some(Self::ViolatedIn(steps))
            }
            _ if answer.is_not_asked() => None,
            _ if decision.holds(property) => Some(Self::Holds),
            _ if answer.is_vacuous() => Some(Self::Untested),
            Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided => {
                Some(Self::Undecided)
            }
        }
    }
}

impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Holds => f.pad("."),
            Self::ViolatedIn(steps) => f.pad(&steps.to_string()),
            Self::Untested => f.pad("-"),
            Self::Undecided => f.pad("?"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::{find_protocol, protocols};

    /// A question stays unexplored after Ctrl-C.
    #[test]
    fn a_question_that_was_not_explored_is_undecided() {
        let protocols = protocols();
        let protocol = find_protocol(&protocols, "multi-leader").expect("it is in the catalogue");
        let configuration = protocol.configured([("replicas", "2")]).expect("a valid setting");
        let decision = Decision::about(protocol, &configuration, &["linearizable"]);
        let Marks(marks) = Marks::new(&decision.expect("no limit names a replica"));
        assert_eq!(Vec::from_iter(marks), [("linearizable".to_owned(), Mark::Undecided)]);
    }
}
