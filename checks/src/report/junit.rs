//! Results as JUnit XML: a suite for each section, a case for each property.

use std::io::{self, Write};

use holdfast_text::escaped;

use super::{Outcome, by_section, trace, verdict};
use crate::explore::{End, Trace};
use crate::verdict::{Finding, Judged, Judgement, words};

/// A test case.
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

pub(super) fn write(outcomes: &[Outcome<'_>], out: &mut dyn Write) -> io::Result<()> {
    let suites =
        by_section(outcomes).map(|(name, all)| (name, all.iter().flat_map(cases).collect()));
    let suites: Vec<(String, Vec<Case>)> = suites.collect();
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

fn cases(Outcome { entry, judgement }: &Outcome<'_>) -> Vec<Case> {
    let told = judgement.told().map(|judged| (judged.statement.name, problem(judged, judgement)));
    let mut told: Vec<_> = told.collect();
    if let End::Panicked { message, trace } = &judgement.exploration.end {
        let problem = Problem::new(ERROR, message.clone(), trace.as_ref());
        told.push(("no-handler-panics", Some(problem)));
    }
    // The time of a scenario is divided among its cases.
    let seconds = judgement.exploration.time.as_secs_f64() / told.len() as f64;
    let class = format!("{}.{}", entry.family, entry.name);
    let case = |(name, problem)| Case { name, class: class.clone(), seconds, problem };
    told.into_iter().map(case).collect()
}

fn problem(judged: &Judged, judgement: &Judgement) -> Option<Problem> {
    match judged.finding {
        Finding::Undecided => Some(Problem::new(ERROR, verdict(judged.finding, judgement), None)),
        Finding::Decided(_) | Finding::ReachedIn(_) if judged.is_fine() => None,
        Finding::Decided(_) | Finding::ReachedIn(_) => {
            let expected = judged.claimed.map(words).unwrap_or_default();
            let said = format!("expected: {expected}; found: {}", judged.finding);
            Some(Problem::new(FAILURE, said, judged.trace.as_ref()))
        }
    }
}

impl Problem {
    fn new(kind: &'static str, message: String, found: Option<&Trace>) -> Self {
        Self { kind, message, steps: found.map(trace::steps) }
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
