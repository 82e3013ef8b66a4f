//! Sums up each stage of a run in one line.

use std::io::{self, IsTerminal, Write};
use std::time::Duration;

use holdfast_cluster::Verdict;
use holdfast_text::{seconds, thousands};

use super::prose::{paragraph, sum};
use super::{Findings, Length, Tone, designs, random, single_replica, width};
use crate::designs::{Cell, Designs};
use crate::run::plan::Plan;
use crate::run::stages::scenarios::Part;
use crate::run::stages::workloads::WorkloadResult;
use crate::run::{STAGES, Stage};
use crate::verdict::Status;

/// A run of up to this many scenarios ends so soon that it prints nothing on the way.
const FEW: usize = 20;

pub(super) const MAPPING_IS_TRUSTED: &str = "An edited refinement mapping is trusted: no check shows that it is sound, so have it reviewed.";

/// The result of one stage.
pub(super) struct Line {
    pub(super) stage: Stage,
    pub(super) name: &'static str,
    pub(super) status: Status,
    pub(super) text: String,
}

/// A line for each stage that has results.
pub(super) fn lines(findings: &Findings<'_>) -> impl Iterator<Item = Line> {
    STAGES.into_iter().filter_map(|(stage, name)| {
        let status = findings.status_of(stage)?;
        let scenarios = |part| {
            let fine = findings.part(part).filter(|it| it.judgement.status() == Status::Fine);
            format!(
                "{name}: {} of {} scenarios as claimed.",
                fine.count(),
                findings.part(part).count()
            )
        };
        let text = match stage {
            Stage::Vectors => vectors(findings),
            Stage::Table => match &findings.own_designs {
                Some(own) => own_table(name, own),
                None => scenarios(Part::Table),
            },
            Stage::SingleReplica => single_replica::line(&findings.single_replica),
            Stage::RandomRuns => random::line(&findings.random),
            Stage::Backlogs => format!(
                "{name}: {} of {} runs passed, with {} requests.",
                sum(&findings.backlogs, |it| it.answers.is_ok().into()),
                findings.backlogs.len(),
                sum(&findings.backlogs, |it| *it.answers.as_ref().unwrap_or(&0))
            ),
            Stage::Workloads => workloads(name, &findings.workloads),
            Stage::LongerWorkloads => {
                let is_remapped = findings.longer_workloads.iter().any(|it| it.is_remapped);
                let trusted =
                    if is_remapped { format!(" {MAPPING_IS_TRUSTED}") } else { String::new() };
                workloads(name, &findings.longer_workloads) + &trusted
            }
            Stage::CheapScenarios => scenarios(Part::Cheap),
            Stage::Theorems => theorems(findings),
            Stage::SlowScenarios => scenarios(Part::Slow),
            Stage::Generated => generated(findings),
            Stage::FollowUp => format!(
                "{name}: {} inputs were never delivered, and {} repeated searches did not pass.",
                findings.gaps.len(),
                findings.relaxed.len()
            ),
            Stage::Stateright => stateright(findings),
        };
        Some(Line { stage, name, status, text })
    })
}

fn vectors(Findings { vectors, .. }: &Findings<'_>) -> String {
    let changed: Vec<_> =
        vectors.iter().filter(|it| !it.is_empty()).map(|it| it.protocol).collect();
    match changed[..] {
        [] => {
            format!("No recorded step changed in the {} test vectors.", sum(vectors, |it| it.cases))
        }
        _ => format!("Test vectors: the behaviour of {} changed.", changed.join(", ")),
    }
}

fn own_table(name: &str, Designs(rows): &Designs) -> String {
    let (count, explored) = (rows.len(), sum(rows, |it| it.workloads.0));
    let said = format!("{name}: {count} rows faced the trials, and {explored} workloads.");
    match rows.iter().any(|it| it.workloads.1 > 0) {
        true => format!("{said} {} larger ones were not tried.", sum(rows, |it| it.workloads.1)),
        false => said,
    }
}

fn workloads(name: &str, all: &[WorkloadResult]) -> String {
    let mut said = format!("{name}: {} passed", sum(all, |it| it.passed));
    if all.iter().any(|it| !it.failed.is_empty()) {
        said += &format!(", and {} scenarios did not", sum(all, |it| it.failed.len()));
    }
    if all.iter().any(|it| it.not_tried > 0) {
        said += &format!(". {} were not tried", sum(all, |it| it.not_tried));
    }
    said + "."
}

fn theorems(findings: &Findings<'_>) -> String {
    let all = findings.theorems.len();
    let skipped = match findings.theorems.iter().filter(|it| it.proof.is_none()).count() {
        0 => String::new(),
        count if count < all => format!(" The run ended before {count} of them were tried."),
        _ => return "Theorems: not tried, because the run ended first.".to_owned(),
    };
    let proved = sum(&findings.theorems, |it| (it.status() == Status::Fine).into());
    let caveat =
        if findings.is_refinement_checked() { "" } else { ", but the code may not refine them" };
    let untied = findings.untied().map(|it| format!(" {it}")).unwrap_or_default();
    format!("Theorems: {proved} of {all} proved{caveat}.{skipped}{untied}")
}

fn generated(Findings { generated, .. }: &Findings<'_>) -> String {
    let (kept, all) = (sum(generated, |it| it.kept), sum(generated, |it| it.scenarios));
    let left = sum(generated, |it| it.coverage.idle.len() + it.coverage.too_large.len());
    let mut said = format!(
        "Generated scenarios: {kept} of {all} passed; {left} combinations are not covered."
    );
    if generated.iter().any(|it| !it.dropped.is_empty()) {
        said += &format!(
            " {} further scenarios were dropped as too large.",
            sum(generated, |it| it.dropped.len())
        );
    }
    said
}

fn stateright(findings: &Findings<'_>) -> String {
    let all = &findings.stateright;
    let (verdicts, scenarios) = (sum(all, |it| it.confirmed.len()), all.len());
    let mut said =
        format!("Stateright confirms {verdicts} safety verdicts in {scenarios} of the scenarios");
    let is_confirmed = |Cell { trials, property, scenario, .. }: &Cell| {
        let fails = trials.iter().any(|(_, it)| *it != Verdict::Holds);
        let mut needed = trials.iter().filter(|(it, _)| !fails || it == scenario);
        needed.all(|(name, _)| {
            all.iter().any(|it| it.scenario == *name && it.confirmed.contains(property))
        })
    };
    if let Some(table) = findings.designs().filter(|_| findings.own_designs.is_none()) {
        said += &format!(
            ", and so {} cells of the table",
            table.cells().filter(|(_, it)| is_confirmed(it)).count()
        );
    }
    if findings.status_of(Stage::Stateright) != Some(Status::Fine) {
        let (wrong, open) =
            (findings.disagreements().count(), sum(all, |it| (!it.is_complete).into()));
        said += &format!(". It disagrees on {wrong}, and {open} of its searches ended early");
    }
    said + "."
}

/// The lines of all stages, except that the handwritten scenarios get a common verdict. A
/// shortened report leaves out those that have passed and have no warning.
pub(super) fn write(
    findings: &Findings<'_>,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    let is_own_table = |stage| stage == Stage::Table && findings.own_designs.is_some();
    let needs_attention =
        |it: &Line| it.status != Status::Fine || it.text.ends_with(MAPPING_IS_TRUSTED);
    lines(findings)
        .filter(|it| !it.stage.explores_scenarios() || is_own_table(it.stage))
        .filter(|it| length == Length::Whole || needs_attention(it))
        .try_for_each(|it| paragraph(Tone::of(it.status), &it.text, width, out))
}

/// What a passing run has checked, in one line.
pub(super) fn passed(findings: &Findings<'_>, took: Duration) -> String {
    let generated: usize = findings.generated.iter().map(|it| it.kept).sum();
    let counts = [
        (findings.scenarios.len() + generated, "scenarios"),
        (findings.workloads.iter().map(|it| it.passed).sum(), "workloads"),
        (findings.random.iter().map(|it| it.runs).sum(), "random runs"),
        (findings.theorems.len(), "theorems"),
    ];
    let counts = counts.iter().filter(|(count, _)| *count > 0);
    let counts =
        Vec::from_iter(counts.map(|(count, what)| format!("{} {what}", thousands(*count))));
    format!("Passed in {}: {}.", seconds(took), counts.join(", "))
}

/// Shows a person who waits for the run the table of designs, or a `stage` that has not passed.
pub(crate) fn ended(plan: &Plan<'_>, stage: Stage, findings: &Findings<'_>) {
    let is_awaited =
        io::stderr().is_terminal() && plan.options.announces && plan.scenarios.len() > FEW;
    let Some(line) = lines(findings).find(|it| it.stage == stage && is_awaited) else {
        return;
    };
    let out = &mut anstream::stderr();
    // Errors are ignored, because the report follows even if standard error is closed.
    if line.status != Status::Fine {
        _ = paragraph(Tone::of(line.status), &line.text, width(), out);
    } else if stage == Stage::Table
        && plan.scenarios.len() > findings.scenarios.len()
        && let Some(table) =
            Designs::of(&Vec::from_iter(findings.scenarios.iter().map(|it| it.entry)), &|_| false)
    {
        let said = "This table is preliminary. The other checks and the proofs follow.";
        _ = paragraph(Tone::Open, said, width(), out);
        _ = designs::write(&table, width(), out);
    }
}
