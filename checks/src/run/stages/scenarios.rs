//! Explores the handwritten scenarios, likely failures first. No result depends on the order.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::time::Duration;

use holdfast_cluster::designs::DESIGNS;

use super::counts::Counts;
use crate::catalog::AnyScenario;
use crate::change::Sources;
use crate::explore::{Cause, End, Exploration, SearchHandle, interrupt};
use crate::outcome::Outcome;
use crate::outcome::differences::Difference;
use crate::run::plan::{Owner, Plan};
use crate::schedule::Observer;
use crate::verdict::{Judgement, Status};

/// The file with the scenarios that have failed when they were last explored, one in each line.
const FAILED: &str = "failed";

/// The factor by which a scenario that reaches an edited function is preferred. Its priority is not
/// absolute, because the record may be old, and an edit may also concern functions that every
/// scenario reaches.
const HEAD_START: usize = 100;

/// The time after which a user's scenario is set aside, and begins again when the others have had
/// their turn.
const MOMENT: Duration = Duration::from_secs(1);

/// The most states of a scenario that is explored before the theorems are proved.
const CHEAP: usize = 20_000;

/// The scenarios that one stage explores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Table,
    Cheap,
    Slow,
}

/// What the stages that explore scenarios share.
pub(crate) struct Scenarios<'p, 'e> {
    plan: &'p Plan<'e>,
    pub(crate) counts: Counts,
    failed: BTreeSet<String>,
    /// The scenarios that have exploded, and were stopped so that others need not wait.
    postponed: BTreeSet<&'static str>,
    /// The findings that were printed, as protocol and property. An empty property stands for a
    /// state explosion.
    told: BTreeSet<(&'static str, String)>,
}

impl<'p, 'e> Scenarios<'p, 'e> {
    pub(crate) fn new(plan: &'p Plan<'e>) -> Self {
        let failed = plan.sources.and_then(|it| fs::read_to_string(it.scratch().join(FAILED)).ok());
        let failed = failed.unwrap_or_default().lines().map(str::to_owned).collect();
        let counts = plan.sources.map(Counts::read).unwrap_or_default();
        Self { plan, counts, failed, postponed: BTreeSet::new(), told: BTreeSet::new() }
    }

    /// The part of each scenario, by its name.
    pub(crate) fn parts(&self) -> BTreeMap<&'static str, Part> {
        self.plan.scenarios.iter().map(|it| (it.name, self.part_of(it))).collect()
    }

    fn part_of(&self, entry: &AnyScenario) -> Part {
        if entry.section == DESIGNS {
            Part::Table
        } else if self.failed.contains(entry.name) || self.cost(entry) <= CHEAP * HEAD_START {
            Part::Cheap
        } else {
            Part::Slow
        }
    }

    /// The expected states of a scenario, or a fraction of them if it reaches an edited function.
    fn cost(&self, entry: &AnyScenario) -> usize {
        let factor = if self.plan.reaching.contains(entry.name) { 1 } else { HEAD_START };
        self.counts.expected(entry).saturating_mul(factor)
    }

    /// Explores one `part`, and adds it to `all` outcomes.
    pub(crate) fn run(&mut self, part: Part, all: &mut Vec<Outcome<'e>>) {
        let (plan, exploring) = (self.plan, self.plan.exploring());
        let mut ordered = plan.scenarios.clone();
        ordered.retain(|it| self.part_of(it) == part);
        ordered.sort_by_cached_key(|it| {
            (!plan.is_edited(it.protocol), !self.failed.contains(it.name), self.cost(it))
        });
        // Nothing says which of a user's scenarios are slow. So each first gets a moment, in which
        // early findings show.
        let moment = (plan.owner == Owner::User && plan.scenarios.len() > 1).then_some(MOMENT);
        let mut news =
            News { stage: self, entries: ordered.clone(), moment, set_aside: BTreeSet::new() };
        let mut outcomes = exploring.explore(&ordered, &mut news);
        let is_slow = |it: &&mut Outcome<'_>| {
            news.set_aside.contains(it.entry.name) && it.judgement.truncated().is_some()
        };
        let is_over = exploring.is_over(&outcomes);
        let slow = Vec::from_iter(outcomes.iter_mut().filter(is_slow).filter(|_| !is_over));
        let again = Vec::from_iter(slow.iter().map(|it| it.entry));
        (news.entries, news.moment) = (again.clone(), None);
        for (first, again) in slow.into_iter().zip(exploring.explore(&again, &mut news)) {
            if has_seen_more(&again.judgement, &first.judgement) {
                *first = again;
            } else {
                first.judgement.exploration.end = again.judgement.exploration.end;
            }
        }
        all.extend(outcomes);
    }

    /// Explores the postponed scenarios among `outcomes` again, smallest first.
    pub(crate) fn catch_up(&mut self, outcomes: &mut [Outcome<'_>]) {
        let is_postponed = |it: &&mut Outcome<'_>| {
            self.postponed.contains(it.entry.name) && it.judgement.truncated().is_some()
        };
        let mut postponed: Vec<_> = outcomes.iter_mut().filter(is_postponed).collect();
        postponed.sort_by_key(|outcome| self.counts.expected(outcome.entry));
        let entries: Vec<_> = postponed.iter().map(|outcome| outcome.entry).collect();
        let mut counting = Counting { counts: &mut self.counts, entries: &entries };
        let again = self.plan.exploring().explore_exploded(&entries, &mut counting);
        for (first, again) in postponed.into_iter().zip(again) {
            if has_seen_more(&again.judgement, &first.judgement) {
                *first = again;
            }
        }
    }

    /// Lists the scenarios that a stopped run has not begun as undecided, and notes for the next
    /// run which have failed.
    pub(crate) fn finish(&self, outcomes: &mut Vec<Outcome<'e>>) {
        let begun = BTreeSet::from_iter(outcomes.iter().map(|it| it.entry.name));
        let cause = if interrupt::is_raised() { Cause::Interrupted } else { Cause::Failure };
        for entry in self.plan.scenarios.iter().filter(|it| !begun.contains(it.name)) {
            let nothing = Exploration::partial(vec![None; entry.claims.len()]);
            let judgement =
                entry.judgement(Exploration { end: End::Truncated(cause.clone()), ..nothing });
            outcomes.push(Outcome { entry, judgement });
        }
        let indices: BTreeMap<_, _> =
            self.plan.scenarios.iter().map(|it| it.name).zip(0..).collect();
        outcomes.sort_by_key(|outcome| indices[outcome.entry.name]);

        let mut failed = self.failed.clone();
        for Outcome { entry, judgement } in outcomes {
            match judgement.status() {
                Status::Fine => _ = failed.remove(entry.name),
                Status::Differs | Status::Panicked => _ = failed.insert(entry.name.to_owned()),
                Status::Truncated => {}
            }
        }
        if let Some(folder) =
            self.plan.sources.map(Sources::scratch).filter(|_| failed != self.failed)
        {
            let text: String = failed.into_iter().map(|name| name + "\n").collect();
            // Ignore errors, because only the order of the next run depends on this file.
            let _ = fs::create_dir_all(&folder).and_then(|()| fs::write(folder.join(FAILED), text));
        }
    }
}

/// Whether the second search of a scenario replaces the first. After Ctrl-C it may have seen less.
/// A merged one counts fewer states, although it has seen all.
fn has_seen_more(again: &Judgement, first: &Judgement) -> bool {
    again.truncated().is_none() || again.exploration.states >= first.exploration.states
}

/// An observer that only notes the states of replicas.
struct Counting<'a> {
    counts: &'a mut Counts,
    entries: &'a [&'a AnyScenario],
}

impl Observer for Counting<'_> {
    fn running(&mut self, job: usize, handle: &SearchHandle) {
        self.counts.observe(self.entries[job], handle);
    }
}

/// An observer that prints each finding once, while the run continues.
struct News<'a, 'p, 'e> {
    stage: &'a mut Scenarios<'p, 'e>,
    /// The scenarios of the current jobs.
    entries: Vec<&'e AnyScenario>,
    /// The time that each scenario gets for now, and those that have needed more.
    moment: Option<Duration>,
    set_aside: BTreeSet<&'static str>,
}

impl Observer for News<'_, '_, '_> {
    fn running(&mut self, job: usize, handle: &SearchHandle) {
        let entry = self.entries[job];
        self.stage.counts.observe(entry, handle);
        let has_ended = handle.is_stopped() || !handle.replica_states().is_empty();
        if self.stage.plan.scenarios.len() > 1
            && !has_ended
            && self.stage.counts.has_exploded(entry, handle.states())
        {
            self.stage.postponed.insert(entry.name);
            handle.stop(Cause::Time);
        } else if !has_ended && self.moment.is_some_and(|it| handle.elapsed() > it) {
            self.set_aside.insert(entry.name);
            // This cause is only reported if `--fail-fast` ends the run first.
            handle.stop(Cause::Failure);
        }
    }

    fn finished(&mut self, job: usize, judgement: &Judgement) -> Vec<String> {
        let (entry, mut lines) = (self.entries[job], Vec::new());
        if !self.stage.plan.options.announces || self.stage.plan.scenarios.len() == 1 {
            return lines;
        }
        let mut differences = Difference::all(entry, judgement);
        differences.sort_by_key(|it| it.gravity);
        for it in differences.iter().filter(|it| it.gravity.is_violation()) {
            if self.stage.told.insert((entry.protocol, it.name.to_owned())) {
                lines.push(it.news());
            }
        }

        if let Some(explosion) = self.stage.counts.explosion(entry, judgement)
            && self.stage.told.insert((entry.protocol, String::new()))
        {
            lines.push(format!("{explosion} Such searches are finished last."));
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finished_search_replaces_a_postponed_one_even_with_fewer_states() {
        let search = |states, end| {
            Judgement::new(Exploration { states, end, ..Exploration::partial(Vec::new()) }, [])
        };
        let postponed = search(200_000, End::Truncated(Cause::Time));
        assert!(has_seen_more(&search(30_000, End::Exhausted), &postponed));
        assert!(!has_seen_more(&search(30_000, End::Truncated(Cause::Interrupted)), &postponed));
    }
}
