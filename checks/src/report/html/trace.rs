//! The HTML page of a trace. The command `explore` serves this page. `explain --html` and the HTML
//! report write it to a file, with the traces embedded.

use std::collections::{BTreeMap, btree_map};

use holdfast_cluster::{Address, Arrow, Field, Film, Frame, Item, Story};
use holdfast_scenarios::invariants::served;
use holdfast_text::escaped;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{SERVER_JS, tone, whole};
use crate::catalog::{AnyScenario, is_own};
use crate::describe::{clients, configuration, faults, network};
use crate::designs::context;
use crate::directions::reenacting;
use crate::explore::Trace;
use crate::outcome::harm::{Harm, is_harm, with_losses};
use crate::report::{marked, rule, steps_to};
use crate::verdict::{Judged, Kind};

const BODY: &str = include_str!("trace.html");
const CSS: &str = include_str!("trace.css");
const JS: &str = include_str!("trace.js");

/// The line of a situation with the command that reproduces the first finding.
const ON_NODES: &str = "On real nodes";

/// A cluster as a page shows it, with what searches have found in it.
#[derive(Clone)]
pub(crate) struct Exhibit {
    pub(crate) case: AnyScenario,
    pub(crate) question: String,
    /// Its configuration and faults, with a name for each line.
    pub(crate) situation: Vec<(&'static str, String)>,
    /// The results. The page opens with the first one.
    pub(crate) findings: Vec<Judged>,
}

/// Where a page gets its paths.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source<'a> {
    /// The page asks a server, with this query that names its scenario.
    Server(&'a str),
    /// The page embeds the paths of its findings.
    File,
    /// The page embeds its paths, and is part of a report that lists all scenarios.
    Report,
    /// Like `Report`, for a cell of the table of designs.
    Cell,
}

impl Source<'_> {
    /// The title and the address of each page that this one links to.
    fn links(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Server(_) if is_own() => &[("All scenarios", "/list")],
            Self::Server(_) => &[("Table of designs", "/designs"), ("All scenarios", "/list")],
            Self::File => &[],
            Self::Report => &[("All scenarios", "index.html")],
            Self::Cell => &[("Table of designs", "designs.html"), ("All scenarios", "index.html")],
        }
    }
}

impl Exhibit {
    pub(crate) fn of(entry: &AnyScenario, findings: Vec<Judged>) -> Self {
        let property = findings.first().map_or("", |it| it.statement.name);
        let mut situation = context(entry.name, property);
        situation.extend([
            ("Configuration", configuration(entry.settings())),
            ("Faults, at most", faults(&entry.environment)),
            ("Network", network(entry.environment.network).to_owned()),
            ("Clients", clients(entry.clients).join(". ")),
            ("Protocol", format!("{}: {}", entry.protocol, entry.section)),
        ]);
        let violated = findings.first().filter(|it| it.finding.is_violation());
        let command = violated.and_then(|it| reenacting(entry, property, it.trace.as_ref()?));
        situation.extend(command.map(|it| (ON_NODES, it)));
        Self { case: entry.clone(), question: entry.question.to_owned(), situation, findings }
    }

    /// The path of the first finding.
    pub(crate) fn path(&self) -> &[usize] {
        self.findings.first().and_then(|judged| judged.trace.as_ref()).map_or(&[0], |it| &it.path)
    }

    /// The path that a printed address has: that of the first finding, up to its harm.
    pub(crate) fn whole_path(&self) -> Vec<usize> {
        let harm = self.findings.first().and_then(|it| Harm::after(&self.case, it));
        harm.map_or_else(|| self.path().to_vec(), |it| it.trace.path)
    }

    /// Renders the HTML page. Its films also show the losses that the scenario does not check.
    pub(crate) fn page(&self, source: Source<'_>) -> String {
        let query = if let Source::Server(query) = source { Some(query) } else { None };
        let (case, mut films) = (with_losses(&self.case), BTreeMap::new());
        let findings = Vec::from_iter(self.findings.iter().map(|it| finding(&self.case, it)));
        let paths =
            findings.iter().map(|it| Vec::deserialize(&it["path"]).unwrap_or_else(|_| vec![0]));
        for path in paths.chain(findings.is_empty().then(|| vec![0])) {
            if let btree_map::Entry::Vacant(place) = films.entry(spelt(&path)) {
                place.insert(case.cluster.film(&path).as_ref().map(film));
            }
        }
        let properties = case.statements().map(|statement| {
            let served = served(statement.name).map(|it| format!(" {it}"));
            json!({
                "name": statement.name,
                "kind": kind(statement.kind),
                "rule": rule(statement) + &served.unwrap_or_default(),
                "harm": is_harm(&case, statement),
                "added": !self.case.statements().any(|it| it == statement),
            })
        });
        let data = json!({
            "question": self.question,
            "summary": self.summary(),
            "situation": self.situation,
            "reenact": self.situation.iter().find(|it| it.0 == ON_NODES).map(|it| &it.1),
            "properties": properties.collect::<Value>(),
            "findings": findings,
            "films": films,
            "live": query.is_some(),
            "query": query,
            "links": source.links(),
        });
        let data = data.to_string().replace('<', "\\u003c");
        let body = format!(
            "{BODY}<noscript><pre>{}</pre></noscript>\n<script type=\"application/json\" id=\"data\">{data}</script>\n",
            escaped(&self.as_text())
        );
        whole(&self.question, &body, (CSS, &[SERVER_JS, JS].concat()))
    }

    /// The line below the question, which opens the whole situation.
    fn summary(&self) -> String {
        let line = |name: &str| {
            self.situation.iter().find(|(it, _)| it.starts_with(name)).map(|(_, text)| text)
        };
        let usual = || line("Configuration").map(|it| format!("The configuration is: {it}."));
        let faults = line("Faults").map(|it| format!("Runs have these bounds: {it}."));
        let sentences = line("Design").cloned().or_else(usual).into_iter().chain(faults);
        Vec::from_iter(sentences.chain([format!("The scenario is {}.", self.case.name)])).join(" ")
    }

    /// The findings as text, for browsers without JavaScript.
    fn as_text(&self) -> String {
        let told = self.findings.iter().map(|Judged { statement, finding, trace, .. }| {
            let steps = trace.as_ref().map(|it| steps_to(it, &marked(statement, Some(it))));
            format!("{}: {finding}\n{}", statement.name, steps.unwrap_or_default())
        });
        told.collect()
    }
}

/// A finding in `case`. Its path, if it has one, goes on to the harm.
pub(crate) fn finding(case: &AnyScenario, judged: &Judged) -> Value {
    let Judged { statement, finding, trace, .. } = judged;
    let (trace, harm) = (trace.as_ref(), Harm::after(case, judged));
    json!({
        "property": statement.name,
        "verdict": finding.to_string(),
        "tone": tone(*finding),
        "told": trace.map(|_| marked(statement, trace)),
        "path": harm.as_ref().map(|it| &it.trace).or(trace).map(|it| &it.path),
        "cycle": trace.map(|trace| trace.story.cycle),
        "then": trace.and_then(Trace::ending),
    })
}

/// Formats a path for a URL, as in `0/2/1`.
pub(crate) fn spelt(path: &[usize]) -> String {
    path.iter().map(usize::to_string).collect::<Vec<_>>().join("/")
}

/// A path, and for each property that fails in a fault-free period after it, the path with that
/// period.
pub(crate) fn film(whole: &Film) -> Value {
    let Film { story, frames, prepared, .. } = whole;
    let violated = frames.last().into_iter().flat_map(|it| &it.violations);
    let finished =
        violated.filter_map(|(at, _)| Some((at.to_string(), film(&whole.finished(*at)?))));
    let steps = story.moments.iter().map(|moment| {
        json!({
            "headline": moment.headline,
            "changes": moment.changes,
            "sends": moment.sends,
            "place": moment.place.map(|place| story.column(place)),
            "arrow": moment.arrow.as_ref().map(|it| arrow(story, it)),
        })
    });
    json!({
        "prepared": prepared,
        "calm": story.fault_free_period(),
        "finished": finished.collect::<Value>(),
        "participants": story.participants.iter().map(|(_, title)| title).collect::<Vec<_>>(),
        "columns": columns(frames),
        "steps": steps.collect::<Value>(),
        "frames": frames.iter().map(|it| frame(story, it)).collect::<Value>(),
    })
}

/// The fields that have a value in any frame, each before those that follow it there.
fn columns(frames: &[Frame]) -> Vec<&str> {
    let mut all: Vec<&str> = Vec::new();
    for names in frames.iter().map(Frame::columns) {
        let mut next = all.len();
        for name in names.into_iter().rev() {
            next = all.iter().position(|known| *known == name).unwrap_or_else(|| {
                all.insert(next, name);
                next
            });
        }
    }
    all
}

fn frame(story: &Story, frame: &Frame) -> Value {
    let replicas = frame.replicas.iter().map(|row| {
        let fields = row.description.fields().filter(|(_, it)| !it.is_empty());
        let fields = fields.map(|(name, it)| (name.to_owned(), field(it)));
        json!({ "title": row.title, "down": row.is_down, "fields": fields.collect::<Value>() })
    });
    let violations =
        frame.violations.iter().map(|(at, what)| json!({ "property": at, "what": what }));
    json!({
        "replicas": replicas.collect::<Value>(),
        "clients": frame.clients,
        "flight": frame.in_flight.iter().map(|it| arrow(story, it)).collect::<Value>(),
        "truths": frame.truths,
        "violations": violations.collect::<Value>(),
        "fault": frame.is_fault,
    })
}

fn field(field: &Field) -> Value {
    let item =
        |it: &Item| json!({ "label": it.label(), "epoch": it.epoch, "tentative": it.is_tentative });
    match field {
        Field::Items(items) => items.iter().map(item).collect(),
        text => text.to_string().into(),
    }
}

fn arrow(story: &Story, Arrow { from, to, label, sent_after }: &Arrow) -> Value {
    let lane = |address: &Address| story.column(*address);
    json!({ "from": lane(from), "to": lane(to), "label": label, "sent": sent_after })
}

const fn kind(kind: Kind) -> &'static str {
    match kind {
        Kind::Guarantee | Kind::Invariant => "safety",
        Kind::Witness => "witness",
        Kind::Liveness => "liveness",
        Kind::Foundation => "foundation",
    }
}
