//! Tries each mutant in every stage of `check` that runs the protocols' code, and records which
//! stages detect it. The record shows which stages `check` could do without.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use holdfast_check::catalog::AnyProtocol;
use holdfast_check::catalog::variant::Variant;
use holdfast_check::mutation::written::about;
use holdfast_cluster::designs::DESIGNS;
use holdfast_mutants::Fault;
use holdfast_scenarios::generated::random::Backlog;
use holdfast_scenarios::generated::{SEED, SEPARATOR};
use holdfast_scenarios::single_replica::SINGLE_REPLICA;
use holdfast_scenarios::workloads::Depth;

use crate::process::{Worker, in_parallel, new_worker};
use crate::protocols::protocol;
use crate::trial::{Effort, Fate, Trials, try_one};
use crate::worker::BACKLOG;

const FILE: &str = "checks/mutation/recorded/stages.tsv";

const HEAD: &str = "\
# Which stages detect each mutant: + does, - does not, ? was not tried to its end.
# `seed-faults --stages` writes this file.
# protocol\tmutant\tvectors\ttable\tsingle-replica\trandom-runs\tbacklogs\thandwritten\tworkloads\tgenerated
";

/// A stage of `check` that has scenarios, in the order of the record's columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Table,
    SingleReplica,
    RandomRuns,
    Backlogs,
    Handwritten,
    Workloads,
    Generated,
}

impl Stage {
    const ALL: [Self; 7] = [
        Self::Table,
        Self::SingleReplica,
        Self::RandomRuns,
        Self::Backlogs,
        Self::Handwritten,
        Self::Workloads,
        Self::Generated,
    ];
}

/// Whether a stage detects a mutant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Detects {
    Yes,
    No,
    /// Some of its scenarios were not tried, or did not finish.
    Unknown,
}

impl Detects {
    const fn of(fate: &Fate) -> Self {
        match fate {
            Fate::Detected { .. } => Self::Yes,
            Fate::Idle | Fate::Unreached | Fate::Survived { unfinished: 0, left: 0, .. } => {
                Self::No
            }
            Fate::Survived { .. } => Self::Unknown,
        }
    }

    const fn sign(self) -> char {
        match self {
            Self::Yes => '+',
            Self::No => '-',
            Self::Unknown => '?',
        }
    }
}

/// The scenarios of all stages, each with its stage.
pub(crate) struct Stages(BTreeMap<String, Stage>);

impl Stages {
    /// The `usual` scenarios of mutation testing, and the workloads and backlogs of `protocols`.
    pub(crate) fn of(protocols: &[AnyProtocol], usual: Vec<String>) -> Result<Self, String> {
        let stage = |name: &str| match name {
            _ if name.contains(SEED) => Stage::RandomRuns,
            _ if name.contains(SINGLE_REPLICA) => Stage::SingleReplica,
            _ if name.contains(SEPARATOR) => Stage::Generated,
            _ => Stage::Handwritten,
        };
        let mut all = BTreeMap::from_iter(usual.into_iter().map(|it| (it.clone(), stage(&it))));
        for protocol in protocols {
            for entry in protocol.entries().filter(|it| it.section == DESIGNS) {
                all.entry(entry.name.to_owned()).and_modify(|stage| *stage = Stage::Table);
            }
            for design in &protocol.designs {
                let variant = Variant::new(protocol, design, std::iter::empty())
                    .map_err(|it| it.to_string())?;
                let workloads = variant.workloads(Depth::Usual).into_iter();
                all.extend(workloads.map(|it| (it.name.to_owned(), Stage::Workloads)));
            }
            let backlogs = (0..Backlog::ALL.len()).filter(|_| protocol.generated().is_some());
            all.extend(
                backlogs.map(|at| (format!("{}{BACKLOG}{at}", protocol.name), Stage::Backlogs)),
            );
        }
        Ok(Self(all))
    }

    pub(crate) fn scenarios(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }

    /// Tries `faults`, and updates their rows of the record. Returns a summary.
    pub(crate) fn record(
        &self,
        root: &Path,
        trials: &Trials<'_>,
        faults: &[(u32, &Fault)],
    ) -> Result<String, String> {
        let worker = || new_worker(trials.program);
        let found = in_parallel(trials.effort.threads, faults, worker, |worker, fault| {
            self.try_fault(worker, trials, *fault)
        })?;
        let file = root.join(FILE);
        let earlier = fs::read_to_string(&file).unwrap_or_default();
        let rows = earlier.lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
            let (protocol, rest) = line.split_once('\t')?;
            let (mutant, signs) = rest.split_once('\t')?;
            Some(((protocol, mutant.to_owned()), signs.to_owned()))
        });
        let built =
            BTreeSet::from_iter(trials.all.values().map(|it| (protocol(&it.file), &*it.id)));
        let is_gone =
            |of: &str, id: &str| built.iter().any(|it| it.0 == of) && !built.contains(&(of, id));
        let mut rows = BTreeMap::from_iter(rows.filter(|((of, id), _)| !is_gone(of, id)));
        for ((number, fault), row) in faults.iter().zip(&found) {
            let by_vectors =
                if trials.by_vectors.contains_key(number) { Detects::Yes } else { Detects::No };
            let signs =
                [by_vectors].iter().chain(row).map(|it| it.sign().to_string()).collect::<Vec<_>>();
            rows.insert((protocol(&fault.file), fault.id.clone()), signs.join("\t"));
        }
        let lines =
            rows.iter().map(|((of, mutant), signs)| [of, &**mutant, signs].join("\t") + "\n");
        fs::write(&file, HEAD.to_owned() + &String::from_iter(lines)).map_err(about(&file))?;
        Ok(summary(&found))
    }

    /// Each stage gets the same number of steps. If none detects the mutant within them, the stages
    /// continue in their order, until one does.
    fn try_fault(
        &self,
        worker: &mut Worker,
        trials: &Trials<'_>,
        (number, fault): (u32, &Fault),
    ) -> Result<Row, String> {
        let reaching = trials.reached.by(number, trials.wanted);
        let mut detects = |stage: Stage, steps: usize| {
            let own = Vec::from_iter(reaching.iter().copied().filter(|it| self.0[it.0] == stage));
            let effort = Effort { steps, ends_at_a_failure: true, ..trials.effort };
            try_one(worker, (number, &fault.id), &own, effort).map(|fate| Detects::of(&fate))
        };
        let mut row = [Detects::Unknown; Stage::ALL.len()];
        for stage in Stage::ALL {
            row[stage as usize] = detects(stage, trials.effort.steps)?;
        }
        for stage in Stage::ALL {
            if row[stage as usize] == Detects::Unknown && !row.contains(&Detects::Yes) {
                row[stage as usize] = detects(stage, trials.effort.steps.saturating_mul(FURTHER))?;
            }
        }
        Ok(row)
    }
}

/// The factor by which a mutant gets more steps if no stage has detected it.
const FURTHER: usize = 30;

/// The results of one mutant, in the order of [`Stage::ALL`].
type Row = [Detects; Stage::ALL.len()];

/// For each stage: the mutants that it detects, those for which no other stage was seen to, and
/// those for which every other stage was tried to its end. Test vectors do not count, because an
/// author can accept their change.
fn summary(rows: &[Row]) -> String {
    let mut text = format!(
        "{:15} {:>8} {:>14} {:>16}\n",
        "stage", "detects", "possibly alone", "certainly alone"
    );
    let count = |row: &Row, result| row.iter().filter(|it| **it == result).count();
    for stage in Stage::ALL {
        let detected = rows.iter().filter(|row| row[stage as usize] == Detects::Yes);
        let possibly = detected.clone().filter(|row| count(row, Detects::Yes) == 1);
        let certainly = possibly.clone().filter(|row| count(row, Detects::Unknown) == 0);
        let (name, counts) =
            (format!("{stage:?}"), (detected.count(), possibly.count(), certainly.count()));
        writeln!(text, "{name:15} {:8} {:14} {:16}", counts.0, counts.1, counts.2)
            .expect("writing to a string cannot fail");
    }
    let missed = rows.iter().filter(|row| count(row, Detects::Yes) == 0).count();
    format!("{text}No stage was seen to detect {missed} of the {} mutants.\n", rows.len())
}

#[cfg(test)]
mod tests {
    use super::Detects::{No, Unknown, Yes};
    use super::*;

    #[test]
    fn a_stage_is_certainly_alone_only_if_all_others_were_tried_to_their_end() {
        let rows = [
            [Yes, No, No, No, No, No, No],
            [Yes, No, No, No, No, No, Unknown],
            [Yes, Yes, No, No, No, No, No],
            [No, No, No, No, Unknown, No, No],
        ];
        let summary = summary(&rows);
        let words =
            |line: usize| summary.lines().nth(line).map(|it| Vec::from_iter(it.split_whitespace()));
        assert_eq!(words(1), Some(vec!["Table", "3", "2", "1"]));
        assert_eq!(words(2), Some(vec!["SingleReplica", "1", "0", "0"]));
        assert!(summary.ends_with("detect 1 of the 4 mutants.\n"), "{summary}");
    }
}
