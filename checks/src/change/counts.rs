//! The numbers of states that scenarios had when a change was last accepted. They order searches, and show explosions; no
//! verdict depends on them.

use std::collections::BTreeMap;
use std::fs;

use holdfast_cluster::{Kind, Tier};

use super::Sources;
use crate::catalog::Entry;
use crate::error::Failure;
use crate::files;
use crate::report::Outcome;
use crate::units::thousands;
use crate::verdict::{Judgement, Status};

const HEAD: &str = "# Scenario, states, deliveries of each kind of message. `--accept` rewrites a line that is off by half.\n";

/// A search has exploded with so many times its states, unless it still has few.
const FACTOR: usize = 10;
const FEW: usize = 100_000;

/// The number of explosions that a summary tells.
const MOST_TOLD: usize = 3;

/// By scenario.
#[derive(Debug, Default)]
pub(crate) struct Counts(BTreeMap<String, Count>);

#[derive(Debug)]
struct Count {
    states: usize,
    deliveries: BTreeMap<String, usize>,
}

impl Counts {
    /// Those that are recorded, and can be read.
    pub(crate) fn read(sources: &Sources) -> Self {
        Self::parse(&fs::read_to_string(sources.root.join(Sources::counts())).unwrap_or_default())
    }

    fn parse(text: &str) -> Self {
        let line = |line: &str| {
            let mut fields = line.split('\t');
            let (name, states) = (fields.next()?.to_owned(), fields.next()?.parse().ok()?);
            let deliveries = fields.filter_map(|field| field.rsplit_once(' '));
            let deliveries =
                deliveries.filter_map(|(kind, it)| Some((kind.to_owned(), it.parse().ok()?)));
            Some((name, Count { states, deliveries: deliveries.collect() }))
        };
        Self(text.lines().filter_map(line).collect())
    }

    /// The states that a search is expected to have. A new scenario is what its author waits for.
    pub(super) fn expected(&self, entry: &Entry) -> usize {
        let unknown = if entry.tier == Tier::Quick { 0 } else { usize::MAX };
        self.0.get(entry.name).map_or(unknown, |count| count.states)
    }

    pub(super) fn has_exploded(&self, entry: &Entry, states: usize) -> bool {
        self.0
            .get(entry.name)
            .is_some_and(|count| states > FEW.max(count.states.saturating_mul(FACTOR)))
    }

    /// The explosion of a search as a sentence, if it is one.
    pub(super) fn explosion(&self, entry: &Entry, judgement: &Judgement) -> Option<String> {
        let (before, now) = (self.0.get(entry.name)?, Count::of(judgement));
        let factor = |(kind, count): (&String, &usize)| {
            *count / before.deliveries.get(kind).map_or(1, |it| *it.max(&1))
        };
        let most = now.deliveries.iter().max_by_key(|it| factor(*it)).map(|(kind, count)| {
            let before = thousands(before.deliveries.get(kind).copied().unwrap_or_default());
            format!(
                " Deliveries of \"{kind}\" have multiplied most: {}, from {before}.",
                thousands(*count)
            )
        });
        self.has_exploded(entry, now.states).then(|| {
            format!(
                "{} has exploded: {}{} states, from {}.{}",
                entry.name,
                if judgement.truncated().is_some() { "over " } else { "" },
                thousands(now.states),
                thousands(before.states),
                most.unwrap_or_default()
            )
        })
    }

    /// The largest explosions, and the number of the others.
    pub(crate) fn explosions(&self, outcomes: &[Outcome<'_>]) -> Vec<String> {
        let all = outcomes.iter().filter_map(|Outcome { entry, judgement }| {
            Some((judgement.exploration.states, self.explosion(entry, judgement)?))
        });
        let mut all: Vec<_> = all.collect();
        all.sort();
        let others = all.len().checked_sub(MOST_TOLD).filter(|others| *others > 0);
        let largest = all.into_iter().rev().take(MOST_TOLD).map(|(_, told)| told);
        largest.chain(others.map(|others| format!("So have {others} more scenarios."))).collect()
    }

    /// Records the searches that were as claimed, and forgets the scenarios that are not among `all`. Returns a line if
    /// that has changed the file.
    pub(crate) fn record(
        mut self,
        sources: &Sources,
        outcomes: &[Outcome<'_>],
        all: Option<&[&Entry]>,
    ) -> Result<Option<String>, Failure> {
        let known = self.0.len();
        self.0.retain(|name, _| all.is_none_or(|all| all.iter().any(|entry| entry.name == name)));
        let mut changed = known - self.0.len();
        for Outcome { entry, judgement } in outcomes {
            let now = Count::of(judgement);
            let is_near =
                |was: &Count| was.states / 2 <= now.states && now.states / 2 <= was.states;
            if judgement.status() == Status::Fine && !self.0.get(entry.name).is_some_and(is_near) {
                self.0.insert(entry.name.to_owned(), now);
                changed += 1;
            }
        }
        if changed == 0 {
            return Ok(None);
        }
        let lines = self.0.iter().map(|(name, Count { states, deliveries })| {
            let deliveries: String =
                deliveries.iter().map(|(kind, it)| format!("\t{kind} {it}")).collect();
            format!("{name}\t{states}{deliveries}\n")
        });
        files::write(
            &sources.root.join(Sources::counts()),
            &(HEAD.to_owned() + &lines.collect::<String>()),
        )?;
        Ok(Some(format!(
            "Recorded in {}: the states of {changed} of the scenarios",
            Sources::counts().display()
        )))
    }
}

impl Count {
    fn of(judgement: &Judgement) -> Self {
        let deliveries =
            judgement.exploration.coverage.iter().filter_map(|(kind, count)| match kind {
                Kind::Message(kind) if *count > 0 => Some(((*kind).to_owned(), *count)),
                _ => None,
            });
        Self { states: judgement.exploration.states, deliveries: deliveries.collect() }
    }
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::{families, find};
    use crate::explore::Exploration;

    #[test]
    fn an_explosion_names_the_states_before_and_the_message_that_multiplied() {
        let families = families();
        let entry = find(&families, "asynchronous-failover").expect("the table has it");
        let counts =
            Counts::parse(&format!("{HEAD}{}\t40000\tappend 10\tnot appended 9000\n", entry.name));
        let told = |states| {
            let coverage =
                vec![(Kind::Message("append"), 50_000), (Kind::Message("not appended"), 90_000)];
            let exploration = Exploration { states, coverage, ..Exploration::partial(Vec::new()) };
            counts.explosion(entry, &entry.judgement(exploration))
        };
        assert_eq!(told(400_000), None);
        assert_eq!(
            told(400_001).as_deref(),
            Some(
                "asynchronous-failover has exploded: over 400,001 states, from 40,000. Deliveries of \"append\" have \
                 multiplied most: 50,000, from 10."
            )
        );
    }
}
