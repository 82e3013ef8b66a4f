//! Combines the results of several workloads (small scenarios generated for a configuration) into
//! one answer for each property.

use std::cmp::{Ordering, Reverse};

use holdfast_cluster::Verdict;

use super::Attempt;
use crate::verdict::{Finding, Judged, Judgement, Kind, Status};

/// The answer for one property, from all workloads that check it.
#[derive(Clone, Debug)]
pub struct Answer<'a> {
    /// The decisive finding.
    pub judged: &'a Judged,
    /// The workloads with this finding. If the property holds, only those that reached its
    /// witnesses.
    pub found_in: Vec<&'static str>,
    /// The witnesses without which the property is not tested.
    pub needs: Vec<&'static str>,
    /// Whether the clients of any workload send requests that could violate the property.
    pub is_at_stake: bool,
    /// Whether the property is undecided in a workload that the answer depends on.
    pub is_open: bool,
    /// Whether the answer is only about read-modify-write operations, such as increments, and
    /// differs for clients that only read and write.
    pub is_of_modifying: bool,
}

impl Answer<'_> {
    /// Replaces this answer by that of other workloads, if their finding has more weight.
    fn take(&mut self, other: Self) {
        self.is_at_stake |= other.is_at_stake;
        let Self { is_at_stake, is_of_modifying, .. } = *self;
        match weight(other.judged).cmp(&weight(self.judged)) {
            Ordering::Greater => *self = Self { is_at_stake, is_of_modifying, ..other },
            Ordering::Equal => self.found_in.extend(other.found_in),
            Ordering::Less => {}
        }
    }

    /// Whether the property holds only because a witness was not reached, for example because no
    /// update was acknowledged.
    #[must_use]
    pub fn is_vacuous(&self) -> bool {
        self.is_at_stake && self.is_untested()
    }

    /// Whether the property holds only because no client sends requests that could violate it.
    #[must_use]
    pub fn is_not_asked(&self) -> bool {
        !self.is_at_stake && self.is_untested()
    }

    fn is_untested(&self) -> bool {
        self.holds() && !self.is_open && self.found_in.is_empty()
    }

    /// Whether the property holds in every workload that was explored completely.
    fn holds(&self) -> bool {
        self.judged.finding == Finding::Decided(Verdict::Holds)
    }

    /// The property's name, and the kind of operation if the answer is only about one.
    #[must_use]
    pub fn name(&self) -> String {
        let name = self.judged.statement.name;
        if self.is_of_modifying { format!("{name}, read-modify-write") } else { name.to_owned() }
    }

    const fn is_violated(&self) -> bool {
        self.judged.finding.is_violation()
    }

    /// The finding as text.
    #[must_use]
    pub fn words(&self) -> String {
        if self.holds() && self.is_open {
            Finding::Undecided.to_string()
        } else if self.is_vacuous() {
            "never exercised".to_owned()
        } else if self.is_not_asked() {
            "not asked".to_owned()
        } else {
            self.judged.finding.to_string()
        }
    }

    /// The status that this answer contributes to the whole question.
    #[must_use]
    pub fn status(&self) -> Status {
        match self.judged.finding {
            Finding::Decided(Verdict::Violated { .. } | Verdict::Unreachable) => Status::Differs,
            Finding::Decided(Verdict::Holds) if self.is_open || self.is_vacuous() => {
                Status::Truncated
            }
            Finding::Decided(Verdict::Holds | Verdict::Reached) | Finding::ReachedIn(_) => {
                Status::Fine
            }
            Finding::Undecided => Status::Truncated,
        }
    }
}

/// One answer for each property, in the order of the workloads' statements. `found` has pairs of a
/// workload and its result.
#[must_use]
pub fn answers<'a, 'b>(
    found: impl IntoIterator<Item = (&'b Attempt, &'a Judgement)>,
) -> Vec<Answer<'a>> {
    let mut answers: Vec<Answer<'a>> = Vec::new();
    for (workload, judgement) in found {
        for judged in judgement.told().filter(|judged| counts(workload, judged)) {
            let needs = workload.needs.get(judged.statement.name).cloned().unwrap_or_default();
            let is_at_stake = !workload.not_at_stake.contains(&judged.statement.name);
            let is_tested =
                is_at_stake && needs.iter().all(|witness| is_reached(judgement, witness));
            let holds = judged.finding == Finding::Decided(Verdict::Holds);
            let found_in = if holds && !is_tested { vec![] } else { vec![workload.name] };
            let is_of_modifying = workload.is_apart(&judged.statement);
            let found =
                Answer { judged, found_in, needs, is_at_stake, is_open: false, is_of_modifying };
            let same = |answer: &&mut Answer<'_>| {
                answer.judged.statement == judged.statement
                    && answer.is_of_modifying == is_of_modifying
            };
            match answers.iter_mut().find(same) {
                None => answers.push(found),
                Some(answer) => answer.take(found),
            }
        }
    }
    together(answers)
}

/// Merges the answers for plain and read-modify-write clients, unless only the latter violate a
/// guarantee.
fn together(answers: Vec<Answer<'_>>) -> Vec<Answer<'_>> {
    let (apart, mut answers): (Vec<_>, Vec<_>) =
        answers.into_iter().partition(|answer| answer.is_of_modifying);
    for mut answer in apart {
        let same =
            answers.iter().position(|other| other.judged.statement == answer.judged.statement);
        match same {
            Some(at) if answer.is_violated() && !answers[at].is_violated() => {
                answers.insert(at + 1, answer);
            }
            Some(at) => answers[at].take(answer),
            None => {
                answer.is_of_modifying = answer.is_violated();
                answers.push(answer);
            }
        }
    }
    answers
}

/// Whether a finding counts. A violation or a reached witness always does; their absence only in a
/// workload that could show them.
fn counts(workload: &Attempt, judged: &Judged) -> bool {
    let is_telling = workload.is_telling_of(judged.statement.name);
    match judged.finding {
        Finding::Decided(Verdict::Violated { .. }) | Finding::ReachedIn(_) => true,
        Finding::Decided(Verdict::Holds | Verdict::Reached | Verdict::Unreachable) => is_telling,
        Finding::Undecided => is_telling && workload.is_needed,
    }
}

/// The witnesses that a workload did not reach.
pub fn missed(judgement: &Judgement) -> impl Iterator<Item = &Judged> {
    judgement.told().filter(|judged| {
        judged.statement.kind == Kind::Witness && !matches!(judged.finding, Finding::ReachedIn(_))
    })
}

fn is_reached(judgement: &Judgement, witness: &str) -> bool {
    !missed(judgement).any(|judged| judged.statement.name == witness)
}

/// The weight of a finding: violations and reached witnesses first, shorter ones before longer
/// ones, then undecided properties, then the others.
fn weight(judged: &Judged) -> (u8, Reverse<u16>) {
    match judged.finding {
        Finding::Decided(Verdict::Violated { steps }) | Finding::ReachedIn(steps) => {
            (2, Reverse(steps))
        }
        Finding::Undecided => (1, Reverse(0)),
        Finding::Decided(Verdict::Holds | Verdict::Reached | Verdict::Unreachable) => {
            (0, Reverse(0))
        }
    }
}
