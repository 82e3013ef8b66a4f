//! The HTML report: a list of scenarios, and a page for each trace. The pages load nothing from the
//! network.

pub(crate) mod designs;
pub(crate) mod evidence;
pub(crate) mod notice;
mod overview;
pub(crate) mod trace;
pub(crate) mod variant;

use holdfast_cluster::Verdict;
use holdfast_text::escaped;

use super::{Outcome, known_for};
use crate::catalog::AnyScenario;
use crate::designs::{Answer, Cell};
use crate::explore::Trace;
use crate::verdict::{Finding, Judged, Statement};
use trace::{Exhibit, Source};

pub use overview::site;
pub(crate) use overview::{list, site_of};

const CSS: &str = include_str!("report.css");

/// The script with which a page asks the Explorer for the result of a search.
const SERVER_JS: &str = include_str!("server.js");

/// A page about one trace of a scenario.
#[must_use]
pub fn page(
    entry: &AnyScenario,
    statement: &Statement,
    found: Finding,
    trace: Option<&Trace>,
) -> String {
    let judged =
        Judged { statement: *statement, claimed: None, finding: found, trace: trace.cloned() };
    Exhibit::of(entry, vec![judged]).page(Source::File)
}

/// A page about a scenario, with the trace of every violation. A difference from a claim comes
/// first, or else the answer to its question.
fn scenario(Outcome { entry, judgement }: &Outcome<'_>) -> String {
    let answer = entry.claims[known_for(entry)].0.name;
    let mut findings: Vec<_> = judgement.told().cloned().collect();
    findings.sort_by_key(|judged| (judged.is_fine(), judged.statement.name != answer));
    for judged in
        findings.iter_mut().skip(1).filter(|it| it.is_fine() && !it.finding.is_violation())
    {
        judged.trace = None;
    }
    Exhibit::of(entry, findings).page(Source::Report)
}

pub(crate) const fn tone_of(cell: &Cell) -> &'static str {
    match cell.answer {
        Answer::Proved | Answer::Holds => "good",
        Answer::Fails(_) => "bad",
        Answer::Undecided => "open",
    }
}

const fn tone(found: Finding) -> &'static str {
    match found {
        Finding::Decided(Verdict::Violated { .. }) => "bad",
        Finding::Undecided => "open",
        Finding::Decided(_) | Finding::ReachedIn(_) => "good",
    }
}

/// A complete page, with a style beside the common one, and a script.
fn whole(title: &str, body: &str, (style, script): (&str, &str)) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n<link rel=\"icon\" href=\"data:,\">\n<title>{}</title>\n\
         <style>{CSS}{style}</style>\n</head>\n<body>\n{body}<script>{script}</script>\n</body>\n</html>\n",
        escaped(title)
    )
}
