//! Formats results as JUnit XML, with a test suite for each section of scenarios and a test case
//! for each property.

use std::io::{self, Write};

use holdfast_text::escaped;

use super::diagnosis::Diagnosed;
use super::stages::lines;
use super::{Findings, GeneratedResult, Outcome, by_section, trace, verdict};
use crate::outcome::differences::Difference;
use crate::outcome::locate::Locate;
use crate::run::Stage;
use crate::run::stages::theorems::TheoremResult;
use crate::verdict::{Finding, Status, words};

/// The width of the text of a failure.
const WIDTH: usize = 120;

struct Case {
    name: &'static str,
    class: String,
    seconds: f64,
    problem: Option<Problem>,
}

/// Why a case has not passed.
struct Problem {
    /// The element: [`FAILURE`] or [`ERROR`].
    kind: &'static str,
    message: String,
    steps: Option<String>,
}

/// A verdict differs from its claim.
const FAILURE: &str = "failure";
/// There is no verdict.
const ERROR: &str = "error";

pub(super) fn write(
    findings: &Findings<'_>,
    locator: &dyn Locate,
    out: &mut dyn Write,
) -> io::Result<()> {
    let outcomes: Vec<_> = findings.outcomes().cloned().collect();
    let sections = by_section(&outcomes)
        .map(|(name, all)| (name, all.iter().flat_map(|it| cases(it, locator)).collect()));
    let theorems = findings.theorems.iter().map(|it| of_theorem(it, locator)).collect();
    let others = [
        ("theorems".to_owned(), theorems),
        ("coverage".to_owned(), of_coverage(findings, locator)),
        ("single replica".to_owned(), of_single_replicas(findings)),
        ("stages".to_owned(), of_stages(findings)),
    ];
    let mut suites: Vec<(String, Vec<Case>)> = sections.chain(others).collect();
    suites.retain(|(_, cases)| !cases.is_empty());
    writeln!(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>")?;
    let all: Vec<_> = suites.iter().flat_map(|(_, cases)| cases).collect();
    writeln!(out, "<testsuites name=\"holdfast\" {}>", counts(&all))?;
    for (name, cases) in &suites {
        let counts = counts(&cases.iter().collect::<Vec<_>>());
        writeln!(out, "    <testsuite name=\"{}\" {counts}>", text(name))?;
        cases.iter().try_for_each(|case| write_case(case, out))?;
        writeln!(out, "    </testsuite>")?;
    }
    writeln!(out, "</testsuites>\n")
}

fn counts(cases: &[&Case]) -> String {
    let problems = || cases.iter().filter_map(|case| case.problem.as_ref());
    let [failures, errors] =
        [FAILURE, ERROR].map(|kind| problems().filter(|problem| problem.kind == kind).count());
    format!("tests=\"{}\" skipped=\"0\" failures=\"{failures}\" errors=\"{errors}\"", cases.len())
}

fn write_case(case: &Case, out: &mut dyn Write) -> io::Result<()> {
    let (name, class, seconds) = (text(case.name), text(&case.class), case.seconds);
    write!(out, "        <testcase name=\"{name}\" classname=\"{class}\" time=\"{seconds:.3}\"")?;
    let Some(Problem { kind, message, steps }) = &case.problem else { return writeln!(out, "/>") };
    write!(out, ">\n            <{kind} message=\"{}\"", text(message))?;
    match steps {
        Some(steps) => writeln!(out, ">{}</{kind}>", text(steps))?,
        None => writeln!(out, "/>")?,
    }
    writeln!(out, "        </testcase>")
}

/// `words` as XML, without colour codes and the control characters that XML does not allow.
fn text(words: &str) -> String {
    let plain = anstream::adapter::strip_str(words).to_string();
    escaped(&plain.replace(|c: char| c.is_control() && !matches!(c, '\t' | '\n' | '\r'), ""))
}

fn cases(Outcome { entry, judgement }: &Outcome<'_>, locator: &dyn Locate) -> Vec<Case> {
    let differences = Difference::all(entry, judgement);
    let problem = |kind, message, difference: &Difference<'_>| {
        let diagnosis = || Diagnosed::of(difference, locator).in_full(WIDTH);
        Problem { kind, message, steps: difference.trace.map(|it| trace::steps(it) + &diagnosis()) }
    };
    let told = judgement.told().map(|judged| {
        let (name, found) = (judged.statement.name, judged.finding);
        let wrong =
            differences.iter().find(|it| it.judged.is_some() && it.name == name).map(|it| {
                let expected = judged.claimed.map(words).unwrap_or_default();
                problem(FAILURE, format!("expected: {expected}; found: {found}"), it)
            });
        let open =
            (found == Finding::Undecided).then(|| Problem::plain(ERROR, verdict(found, judgement)));
        (name, wrong.or(open))
    });
    let panic = differences.iter().filter(|it| it.judged.is_none());
    let panic = panic.map(|it| ("no-handler-panics", Some(problem(ERROR, it.name.to_owned(), it))));
    let told: Vec<_> = told.chain(panic).collect();
    // The time of a scenario is divided among its cases.
    let seconds = judgement.exploration.time.as_secs_f64() / told.len() as f64;
    let class = format!("{}.{}", entry.protocol, entry.name);
    let case = |(name, problem)| Case { name, class: class.clone(), seconds, problem };
    told.into_iter().map(case).collect()
}

fn of_theorem(attempt: &TheoremResult, locator: &dyn Locate) -> Case {
    let problem = kind(attempt.status()).map(|kind| {
        let steps = Some(attempt.reasons(locator).join("\n"));
        Problem { kind, message: attempt.verdict().to_owned(), steps }
    });
    let (name, class) = (attempt.theorem.name, format!("{}.theorems", attempt.protocol));
    Case { name, class, seconds: attempt.time.as_secs_f64(), problem }
}

/// The cases that have passed. One that has failed is listed like a scenario.
fn of_single_replicas(findings: &Findings<'_>) -> Vec<Case> {
    let passed =
        findings.single_replica.iter().flat_map(|of| of.passed.iter().map(move |it| (of, *it)));
    passed
        .map(|(of, name)| {
            let seconds = of.time.as_secs_f64() / of.explored as f64;
            Case { name, class: format!("{}.single-replica", of.protocol), seconds, problem: None }
        })
        .collect()
}

/// A case for each stage that does not list all its results, so that none is missing.
fn of_stages(findings: &Findings<'_>) -> Vec<Case> {
    let summed =
        lines(findings).filter(|it| !it.stage.explores_scenarios() && it.stage != Stage::Theorems);
    summed
        .map(|it| {
            let problem = kind(it.status).map(|kind| Problem::plain(kind, it.text));
            Case { name: it.name, class: "stages".to_owned(), seconds: 0.0, problem }
        })
        .collect()
}

const fn kind(status: Status) -> Option<&'static str> {
    match status {
        Status::Fine => None,
        Status::Truncated => Some(ERROR),
        Status::Differs | Status::Panicked => Some(FAILURE),
    }
}

/// A failed case for each kind of result that belongs to no scenario and no theorem.
fn of_coverage(findings: &Findings<'_>, locator: &dyn Locate) -> Vec<Case> {
    let lost = findings.generated.iter().filter_map(GeneratedResult::lost).collect();
    let cut =
        Vec::from_iter(findings.is_interrupted.then(|| "The run was interrupted.".to_owned()));
    let kinds = [
        ("all-behaviour-is-exercised", FAILURE, findings.unexercised(locator)),
        ("no-recorded-step-changes", FAILURE, findings.changed_behaviour()),
        ("coverage-is-kept", FAILURE, lost),
        ("every-stage-has-run", ERROR, cut),
    ];
    let failed = kinds.into_iter().filter(|(.., sentences)| !sentences.is_empty());
    let case = |(name, kind, sentences): (_, _, Vec<String>)| {
        let problem = Some(Problem::plain(kind, sentences.join(" ")));
        Case { name, class: "coverage".to_owned(), seconds: 0.0, problem }
    };
    failed.map(case).collect()
}

impl Problem {
    const fn plain(kind: &'static str, message: String) -> Self {
        Self { kind, message, steps: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_of_a_failure_stays_text() {
        let odd = "write <b> = \"1\" & more";
        let (message, steps) = (format!("\u{1b}[1m{odd}\u{0}"), Some(odd.to_owned()));
        let problem = Some(Problem { kind: FAILURE, message, steps });
        let mut xml = Vec::new();
        write_case(&Case { name: "a", class: odd.into(), seconds: 0.5, problem }, &mut xml)
            .expect("memory takes it");
        let xml = String::from_utf8_lossy(&xml);
        let read = roxmltree::Document::parse(&xml).expect("it is XML");
        let failure = read.root_element().first_element_child().expect("the case has failed");
        assert_eq!([failure.attribute("message"), failure.text()], [Some(odd); 2]);
    }
}
