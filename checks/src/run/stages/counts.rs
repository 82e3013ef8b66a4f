//! The number of states that each scenario had when the results of a change were last accepted with
//! `--accept`. `check run` uses these numbers to order its searches and to detect a state
//! explosion. No verdict depends on them.
//!
//! The file with the state counts also records how many combinations of features the generated
//! scenarios covered. Those scenarios are planned by running the protocol's handlers, so an edit to
//! a handler can reduce the coverage.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fs;

use holdfast_cluster::{Kind, Tier};
use holdfast_scenarios::generated::SEPARATOR;

use crate::catalog::AnyScenario;
use crate::change::Sources;
use crate::error::Failure;
use crate::explore::{Exploration, SearchHandle};
use crate::files;
use crate::outcome::Outcome;
use crate::run::stages::generated::{GeneratedResult, Loss};
use crate::verdict::{Judgement, Status};
use holdfast_text::thousands;

const HEAD: &str = "# Scenario, states, deliveries of each kind of message, states of each replica. `--accept` rewrites a line that is off by half.\n\
# For generated worlds: the covered combinations, and those with each feature.\n";

/// The prefix of a replica's title in the file.
const STATES_OF: &str = "states of ";

/// A search has *exploded* if it has more than `FACTOR` times its recorded states, and more than
/// `FEW`.
const FACTOR: usize = 10;
const FEW: usize = 100_000;

/// The maximum number of explosions that a summary lists.
const MOST_LISTED: usize = 3;

/// Numbers by the kind of a message, or by the title of a replica.
type Numbers = BTreeMap<String, usize>;

/// The recorded and the current state counts, by scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counts {
    recorded: BTreeMap<String, Count>,
    /// By protocol and tier, such as `leaderless:pairs`: the covered combinations, and those with
    /// each feature.
    plans: BTreeMap<String, (usize, Numbers)>,
    /// The states of each replica in this run.
    replicas: BTreeMap<&'static str, Numbers>,
    /// The states and cores that each search of this run has visited.
    visited: BTreeMap<&'static str, usize>,
}

#[derive(Clone, Debug)]
struct Count {
    states: usize,
    deliveries: Numbers,
    replicas: Numbers,
}

impl Counts {
    /// Reads the recorded counts. A missing or unreadable file counts as empty.
    pub(crate) fn read(sources: &Sources) -> Self {
        Self::parse(&fs::read_to_string(sources.root.join(Sources::counts())).unwrap_or_default())
    }

    fn parse(text: &str) -> Self {
        let line = |line: &str| {
            let mut fields = line.split('\t');
            let (name, states) = (fields.next()?.to_owned(), fields.next()?.parse().ok()?);
            let mut count = Count { states, deliveries: Numbers::new(), replicas: Numbers::new() };
            for (what, number) in fields.filter_map(|field| field.rsplit_once(' ')) {
                match what.strip_prefix(STATES_OF) {
                    Some(title) => count.replicas.insert(title.to_owned(), number.parse().ok()?),
                    None => count.deliveries.insert(what.to_owned(), number.parse().ok()?),
                };
            }
            Some((name, count))
        };
        let (plans, recorded): (BTreeMap<_, _>, _) =
            text.lines().filter_map(line).partition(|(name, _)| is_plan(name));
        let plans = plans.into_iter().map(|(name, it)| (name, (it.states, it.deliveries)));
        Self { recorded, plans: plans.collect(), ..Self::default() }
    }

    /// The features that `survey` covers in fewer combinations than recorded, the greatest loss
    /// first.
    pub(crate) fn losses(&self, survey: &GeneratedResult) -> Vec<Loss> {
        let recorded = self.plans.get(&plan_name(survey)).into_iter().flat_map(|(_, of)| of);
        let losses = recorded.map(|(feature, before)| {
            let now = survey.coverage.covered_with.get(&**feature).copied().unwrap_or_default();
            Loss { feature: feature.clone(), before: *before, now }
        });
        let mut losses: Vec<_> = losses.filter(|loss| loss.now < loss.before).collect();
        losses.sort_by_key(|loss| Reverse(loss.before - loss.now));
        losses
    }

    /// Records the coverage of `surveys` as the baseline for later runs. Returns the number of
    /// plans that differ.
    fn accept_plans(&mut self, surveys: &mut [GeneratedResult]) -> usize {
        let mut changed = 0;
        for survey in surveys {
            let each = survey.coverage.covered_with.iter().map(|(it, n)| ((*it).to_owned(), *n));
            let now = (survey.coverage.covered, each.collect::<Numbers>());
            changed += usize::from(self.plans.insert(plan_name(survey), now.clone()) != Some(now));
            survey.losses.clear();
        }
        changed
    }

    /// Notes how many states a search and each of its replicas had. Of two searches, the larger one
    /// counts.
    pub(crate) fn observe(&mut self, entry: &AnyScenario, handle: &SearchHandle) {
        let visited = self.visited.entry(entry.name).or_default();
        *visited = handle.states().max(*visited);
        for (title, states) in handle.replica_states() {
            let known = self.replicas.entry(entry.name).or_default();
            let known = known.entry(title.to_lowercase()).or_default();
            *known = *states.max(known);
        }
    }

    fn count(&self, entry: &AnyScenario, judgement: &Judgement) -> Count {
        let exploration @ Exploration { states, .. } = &judgement.exploration;
        let deliveries = exploration.coverage.iter().filter_map(|(kind, count)| match kind {
            Kind::Message(kind) if *count > 0 => Some(((*kind).to_owned(), *count)),
            _ => None,
        });
        let replicas = self.replicas.get(entry.name).cloned().unwrap_or_default();
        // A merged search reports only its cores. Against that number, the same search would seem
        // to explode in the next run.
        let visited = self.visited.get(entry.name).filter(|_| exploration.is_merged);
        Count { states: *visited.unwrap_or(states), deliveries: deliveries.collect(), replicas }
    }

    /// The expected number of states. A new quick scenario counts as 0, so that its author gets the
    /// result first.
    pub(crate) fn expected(&self, entry: &AnyScenario) -> usize {
        let unknown = if entry.tier == Tier::Quick { 0 } else { usize::MAX };
        self.recorded.get(entry.name).map_or(unknown, |count| count.states)
    }

    pub(crate) fn has_exploded(&self, entry: &AnyScenario, states: usize) -> bool {
        self.recorded
            .get(entry.name)
            .is_some_and(|count| states > FEW.max(count.states.saturating_mul(FACTOR)))
    }

    /// If the search has exploded, describes the growth and names the replica and the kind of
    /// message that have grown most.
    pub(crate) fn explosion(&self, entry: &AnyScenario, judgement: &Judgement) -> Option<String> {
        let (before, now) = (self.recorded.get(entry.name)?, self.count(entry, judgement));
        let replica = most_multiplied(&before.replicas, &now.replicas)
            .filter(|_| !before.replicas.is_empty())
            .map(|(title, told)| format!(" Among replicas, the states of {title} {told}."));
        let message = most_multiplied(&before.deliveries, &now.deliveries)
            .map(|(kind, told)| format!(" Among messages, deliveries of \"{kind}\" {told}."));
        self.has_exploded(entry, now.states).then(|| {
            format!(
                "{} has exploded: {}{} states, from {}.{}{}",
                entry.name,
                if judgement.truncated().is_some() { "over " } else { "" },
                thousands(now.states),
                thousands(before.states),
                replica.unwrap_or_default(),
                message.unwrap_or_default()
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
        let others = all.len().checked_sub(MOST_LISTED).filter(|others| *others > 0);
        let largest = all.into_iter().rev().take(MOST_LISTED).map(|(_, told)| told);
        largest.chain(others.map(|others| format!("So have {others} more scenarios."))).collect()
    }

    /// Records the searches that were as claimed and the coverage of `surveys`, and removes the
    /// scenarios that are not among `all`. Returns a line if that has changed the file.
    pub(crate) fn record(
        mut self,
        sources: &Sources,
        outcomes: &[Outcome<'_>],
        surveys: &mut [GeneratedResult],
        all: Option<&[&AnyScenario]>,
    ) -> Result<Option<String>, Failure> {
        let known = self.recorded.len();
        self.recorded
            .retain(|name, _| all.is_none_or(|all| all.iter().any(|entry| entry.name == name)));
        let mut changed = known - self.recorded.len();
        for Outcome { entry, judgement } in outcomes {
            let now = self.count(entry, judgement);
            let is_near = |was: &Count| {
                was.states / 2 <= now.states
                    && now.states / 2 <= was.states
                    && was.replicas.keys().eq(now.replicas.keys())
            };
            if judgement.status() == Status::Fine
                && !self.recorded.get(entry.name).is_some_and(is_near)
            {
                self.recorded.insert(entry.name.to_owned(), now);
                changed += 1;
            }
        }
        let plans = self.accept_plans(surveys);
        if changed + plans == 0 {
            return Ok(None);
        }
        let fields = |prefix: &str, numbers: &Numbers| -> String {
            numbers.iter().map(|(what, number)| format!("\t{prefix}{what} {number}")).collect()
        };
        let lines = self.recorded.iter().map(|(name, Count { states, deliveries, replicas })| {
            format!("{name}\t{states}{}{}\n", fields("", deliveries), fields(STATES_OF, replicas))
        });
        let lines = lines.chain(self.plans.iter().map(|(name, (covered, features))| {
            format!("{name}\t{covered}{}\n", fields("", features))
        }));
        files::write(
            &sources.root.join(Sources::counts()),
            &(HEAD.to_owned() + &lines.collect::<String>()),
        )?;
        let what = [
            (changed > 0).then(|| format!("the states of {changed} of the scenarios")),
            (plans > 0).then(|| "the coverage of the generated scenarios".to_owned()),
        ];
        let what = what.into_iter().flatten().collect::<Vec<_>>().join(", and ");
        Ok(Some(format!("Recorded in {}: {what}", Sources::counts().display())))
    }
}

fn plan_name(survey: &GeneratedResult) -> String {
    format!("{}{SEPARATOR}{}", survey.protocol, survey.combinations())
}

fn is_plan(name: &str) -> bool {
    matches!(name.split_once(SEPARATOR), Some((_, "pairs" | "triples")))
}

/// The name whose number has grown by the largest factor, with the end of a sentence that describes
/// the growth.
fn most_multiplied<'a>(before: &Numbers, now: &'a Numbers) -> Option<(&'a str, String)> {
    let was = |name: &String| before.get(name).copied().unwrap_or_default();
    let factor = |(name, number): &(&String, &usize)| **number as f64 / was(name).max(1) as f64;
    let (name, number) = now.iter().max_by(|one, other| factor(one).total_cmp(&factor(other)))?;
    let told =
        format!("have multiplied most: {}, from {}", thousands(*number), thousands(was(name)));
    Some((name, told))
}

#[cfg(all(test, feature = "single-leader"))]
mod tests {
    use super::*;
    use crate::catalog::{find, protocols};

    #[test]
    fn an_explosion_names_the_states_before_and_the_replica_and_message_that_multiplied() {
        let protocols = protocols();
        let entry = find(&protocols, "asynchronous-failover").expect("the table has it");
        let mut counts = Counts::parse(&format!(
            "{HEAD}{}\t40000\tappend 10\tnot appended 9000\tstates of replica 0 900\tstates of replica 1 20\n",
            entry.name
        ));
        let handle = crate::explore::Supervisor::new(u64::MAX).watch(std::time::Duration::MAX);
        handle.report_replica_states(vec![
            ("Replica 0".to_owned(), 3_000),
            ("Replica 1".to_owned(), 2_000),
        ]);
        counts.observe(entry, &handle);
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
                "asynchronous-failover has exploded: over 400,001 states, from 40,000. Among replicas, the states of \
                 replica 1 have multiplied most: 2,000, from 20. Among messages, deliveries of \"append\" have \
                 multiplied most: 50,000, from 10."
            )
        );
    }
}
