//! Reports as HTML pages. Each is a single file, without a server or network.

mod overview;

use super::{Outcome, known_for, marked, rule};
use crate::catalog::{Entry, program};
use crate::describe::{clients, configuration, faults, network};
use crate::explore::Trace;
use crate::verdict::{Finding, Kind, Statement};
use holdfast_cluster::Verdict;
use holdfast_text::escaped;

pub use overview::site;

const CSS: &str = include_str!("report.css");
const JS: &str = include_str!("report.js");

/// A page about one trace of a scenario.
#[must_use]
pub fn page(entry: &Entry, statement: &Statement, found: Finding, trace: Option<&Trace>) -> String {
    whole(entry.question, &(situation(entry) + &property(entry, statement, found, trace)))
}

/// A page about a scenario, with the trace of every violation. The answer to its question comes first.
fn scenario(outcome: &Outcome<'_>) -> String {
    let entry = outcome.entry;
    let mut body = String::from("<p><a href=\"index.html\">All scenarios</a></p>\n");
    body.push_str(&situation(entry));
    let answer = entry.claims[known_for(entry)].0.name;
    let mut told: Vec<_> = outcome.judgement.told().collect();
    told.sort_by_key(|judged| judged.statement.name != answer);
    for judged in told {
        let is_shown = judged.finding.is_violation() || !judged.is_fine();
        let trace = judged.trace.as_ref().filter(|_| is_shown);
        body += &property(entry, &judged.statement, judged.finding, trace);
    }
    whole(entry.question, &body)
}

fn situation(entry: &Entry) -> String {
    let mut out = format!("<h1>{}</h1>\n<dl>\n", escaped(entry.question));
    let scripts = clients(entry.clients).join(". ");
    for (name, value) in [
        ("Scenario", entry.name),
        ("Protocol", &format!("{}: {}", entry.family, entry.section)),
        ("Configuration", &configuration(&entry.settings)),
        ("Network", network(entry.environment.network)),
        ("Faults, at most", &faults(&entry.environment)),
        ("Clients", &scripts),
    ] {
        out += &format!("<dt>{name}</dt><dd>{}</dd>\n", escaped(value));
    }
    out + "</dl>\n"
}

fn property(entry: &Entry, statement: &Statement, found: Finding, trace: Option<&Trace>) -> String {
    let (name, tone, rule) = (statement.name, tone(found), escaped(&rule(statement)));
    let mut out =
        format!("<h2>{name}: <span class=\"{tone}\">{found}</span></h2>\n<p>{rule}</p>\n");
    let Some(trace) = trace else { return out };
    let finding = marked(statement, Some(trace));
    out.push_str(
        "<div class=\"told\" tabindex=\"0\"><p class=\"controls\" hidden>\
         <button data-move=\"first\">First step</button> <button data-move=\"back\">Back</button> \
         <button data-move=\"on\">Next</button> <button data-move=\"all\">All</button></p>\n",
    );
    let picture = trace.story.svg(Some(&finding));
    out += &format!("<div class=\"picture\">{picture}</div>\n<ol class=\"steps\">\n");
    let last = trace.story.moments.len();
    for (index, moment) in trace.story.moments.iter().enumerate() {
        let is_marked = index + 1 == last && statement.kind != Kind::Witness;
        let class = if is_marked { " class=\"marked\"" } else { "" };
        let cycle =
            if trace.story.begins_cycle(index) { "<b>From here on, for ever:</b> " } else { "" };
        let details: Vec<_> = moment.details().map(escaped).collect();
        let (headline, details) = (escaped(&moment.headline), details.join("; "));
        out += &format!("<li{class}>{cycle}{headline}.<small>{details}</small></li>\n");
    }
    out += &format!("</ol>\n<p class=\"{tone}\">{}</p>\n", escaped(&finding));
    format!("{out}<p><code>{} explain {} {name}</code></p></div>\n", program(), entry.name)
}

const fn tone(found: Finding) -> &'static str {
    match found {
        Finding::Decided(Verdict::Violated { .. }) => "bad",
        Finding::Undecided => "open",
        Finding::Decided(_) | Finding::ReachedIn(_) => "good",
    }
}

/// A complete page with its style and script.
fn whole(title: &str, body: &str) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n<title>{}</title>\n\
         <style>{CSS}</style>\n</head>\n<body>\n{body}<script>{JS}</script>\n</body>\n</html>\n",
        escaped(title)
    )
}
