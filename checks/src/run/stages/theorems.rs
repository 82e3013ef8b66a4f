//! Proves the theorems that a run relies on.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::progress::counting;
use holdfast_prove::induction::{Answer, Obligation, POSSIBLE};
use holdfast_prove::refinement::Refinement;
use holdfast_prove::theorem::{Proof, Theorem};

use crate::catalog::AnyProtocol;
use crate::explore::interrupt;
use crate::outcome::locate::Locate;
use crate::run::plan::Plan;
use crate::verdict::Status;

/// The number of open obligations of one theorem that are listed.
const MOST_LISTED: usize = 3;

/// An attempt to prove a theorem.
#[derive(Clone, Debug)]
pub(crate) struct TheoremResult {
    pub(crate) protocol: &'static str,
    pub(crate) theorem: &'static Theorem,
    /// The result, or `None` if the run ended before the proof began.
    pub(crate) proof: Option<Arc<Proof>>,
    pub(crate) time: Duration,
    /// Whether it has no refinement mapping.
    pub(crate) is_untied: bool,
}

/// A refuted theorem is a difference from a claim. An undecided one counts as a search that ended
/// early.
pub(crate) fn status_of(proof: &Proof) -> Status {
    if proof.is_complete() {
        Status::Fine
    } else if proof.is_refuted() {
        Status::Differs
    } else {
        Status::Truncated
    }
}

/// A sentence about the theorems with these `names`, which have no refinement mapping.
pub(crate) fn not_tied<'a>(names: impl Iterator<Item = &'a str>) -> Option<String> {
    let names = Vec::from_iter(names).join(", ");
    (!names.is_empty()).then(|| format!("Not tied to the code by a refinement mapping: {names}."))
}

impl TheoremResult {
    pub(crate) fn status(&self) -> Status {
        self.proof.as_deref().map_or(Status::Truncated, status_of)
    }

    pub(crate) fn verdict(&self) -> &'static str {
        match self.status() {
            Status::Fine => "proved",
            Status::Truncated => "undecided",
            Status::Differs | Status::Panicked => "refuted",
        }
    }

    /// Why it is not proved, with a sentence for each of the first open obligations. Refuted
    /// obligations come first.
    pub(crate) fn reasons(&self, locator: &dyn Locate) -> Vec<String> {
        let Some(proof) = &self.proof else {
            return vec!["The run ended before this proof.".to_owned()];
        };
        let mut open: Vec<_> = proof.open().collect();
        open.sort_by_key(|it| !matches!(it.answer, Answer::Broken(_)));
        let mut reasons: Vec<_> =
            open.iter().take(MOST_LISTED).map(|it| self.reason(it, locator)).collect();
        let others = open.len() - reasons.len();
        reasons.extend((others > 0).then(|| format!("{others} more obligations are open.")));
        reasons
    }

    fn reason(
        &self,
        Obligation { action, statement, answer }: &Obligation,
        locator: &dyn Locate,
    ) -> String {
        let guard = self.theorem.action_location(action);
        let guard = guard.map(|at| format!(" (guard at {}:{})", at.file(), at.line()));
        let action = format!("action \"{action}\"{}", guard.unwrap_or_default());
        let stated = locator.definition(self.protocol, statement).map(|at| format!(" ({at})"));
        let stated = format!("\"{statement}\"{}", stated.unwrap_or_default());
        match answer {
            Answer::Undecided(why) if *statement == POSSIBLE => {
                format!("The {action} is not shown to be possible: {why}.")
            }
            Answer::Undecided(why) => {
                format!("It is not decided whether the {action} keeps {stated}: {why}.")
            }
            Answer::Broken(_) | Answer::Proved => format!("The {action} can break {stated}."),
        }
    }
}

/// The theorems that a run relies on, none of them tried yet: all of the protocols that it checks
/// as a whole, and those that its scenarios cite.
pub(crate) fn relied_on(plan: &Plan<'_>) -> Vec<TheoremResult> {
    let cited: BTreeSet<_> =
        plan.scenarios.iter().flat_map(|it| it.proved()).map(|(_, it)| it.name).collect();
    let all = plan.covered().into_iter().flat_map(|of| of.theorems.iter().map(|it| (of.name, *it)));
    all.filter(|(protocol, it)| plan.needs_all_theorems(protocol) || cited.contains(it.name))
        .filter(|(_, theorem)| plan.options.partition.is_none_or(|it| it.has(theorem.name)))
        .map(|(protocol, theorem)| TheoremResult {
            protocol,
            theorem,
            proof: None,
            time: Duration::ZERO,
            is_untied: false,
        })
        .collect()
}

/// Proves the `theorems`. After Ctrl-C, the rest stay undecided.
pub(crate) fn run(plan: &Plan<'_>, theorems: &mut [TheoremResult]) {
    let relied_on = Vec::from_iter(theorems.iter().map(|it| it.theorem));
    let untied = Vec::from_iter(plan.covered().into_iter().flat_map(|it| untied(it, &relied_on)));
    let advance = counting("", theorems.len());
    for result in theorems.iter_mut().take_while(|_| !interrupt::is_raised()) {
        let begun = Instant::now();
        result.proof = Some(Arc::new(result.theorem.prove(None, plan.threads())));
        (result.time, result.is_untied) = (begun.elapsed(), untied.contains(&result.theorem.name));
        advance();
    }
}

/// The names of those `theorems` of `protocol` to which no scenario maps the steps of the code.
pub(crate) fn untied(protocol: &AnyProtocol, theorems: &[&Theorem]) -> Vec<&'static str> {
    let untied = || {
        let asked = protocol
            .theorems
            .iter()
            .filter(|it| theorems.iter().any(|other| other.name == it.name));
        asked.filter(|it| !Refinement::exists_of(it)).map(|it| it.name)
    };
    let mut tried = BTreeSet::new();
    let entries = protocol
        .entries()
        .cloned()
        .chain(std::iter::once_with(|| protocol.single_replica_cases()).flatten());
    for entry in entries.take_while(|_| untied().next().is_some()) {
        if entry.properties.iter().any(|it| it.is_refinement())
            && tried.insert(format!("{:?}", entry.cluster.protocol))
        {
            entry.cluster.exercise();
        }
    }
    untied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecided_theorem_exits_with_3_and_an_empty_one_with_1() {
        let code = |statement, answer| {
            status_of(&Proof { obligations: vec![Obligation { action: "a", statement, answer }] })
                .exit_code()
        };
        let undecided = || Answer::Undecided("too large".to_owned());
        assert_eq!(
            [code("s", Answer::Proved), code("s", undecided()), code(POSSIBLE, undecided())],
            [0, 3, 1]
        );
    }
}
