//! The page of a cell that has no counterexample: its answer, its trials, what they leave out, and
//! its theorem.

use holdfast_cluster::designs::WRITABLE;
use holdfast_cluster::invariants::CONVERGENCE;
use holdfast_cluster::{Environment, Verdict};
use holdfast_contract::settings::GivenUp;

use super::{escaped, tone_of, whole};
use crate::catalog::{AnyScenario, is_own, program};
use crate::describe::{clients, configuration, faults, network};
use crate::designs::{Answer, Cell};
use crate::report::Outcome;
use crate::run::rows::why_open;
use crate::verdict::{Kind, qualified, words};
use holdfast_text::thousands;

/// A cell, and what it rests on.
pub(crate) struct Grounds<'a> {
    /// The heading of its row.
    pub(crate) design: &'a str,
    /// The settings of its row, in sentences.
    pub(crate) about: &'a str,
    pub(crate) cell: &'a Cell,
    /// The scenario of each trial, with its search unless the answer is recorded.
    pub(crate) trials: Vec<(&'a AnyScenario, Option<&'a Outcome<'a>>)>,
}

/// The address of the page about a scenario and one of its properties.
type Address<'a> = &'a dyn Fn(&str, &str) -> String;

/// A fault in words, and whether an environment has it.
type Fault = (&'static str, fn(&Environment) -> bool);

const FAULTS: [Fault; 4] = [
    ("a timeout", |it| it.faults.suspicions > 0),
    ("a crash with a restart", |it| it.faults.crashes > 0),
    ("the loss of a machine", |it| it.faults.permanent_crashes > 0),
    ("clock skew", |it| it.clock_skew > 0),
];

/// The page, with a link to the address of the `table`.
pub(crate) fn page(grounds: &Grounds<'_>, table: &str, address: Address<'_>) -> String {
    let Grounds { design, about, cell, trials } = grounds;
    let title = format!("{design}: {}", cell.guarantee);
    let mut body = format!(
        "<p><a href=\"{}\">Table of designs</a></p>\n<h1>{}</h1>\n<p>{}</p>\n\
         <p id=\"finding\"><b class=\"{}\">{}</b>: {}</p>\n",
        escaped(table),
        escaped(&title),
        escaped(about),
        tone_of(cell),
        escaped(&cell.words),
        escaped(&meaning(grounds)),
    );
    body.extend(cell.caveat.map(|it| caveat(&it, address)));
    body += &theorem(grounds);
    body += "<h2>The trials</h2>\n<p>A trial is a small cluster with fixed clients and faults. \
             A guarantee could hold only because nothing happens, so its search also has to reach \
             certain events, its witnesses.</p>\n";
    body.extend(trials.iter().map(|it| trial(*it, cell.property, address)));
    body += &left_out(grounds);
    whole(&title, &body, ("h3{font-size:1rem;margin:1.2rem 0 0}", ""))
}

/// What the words of the cell say, or why it is not decided.
fn meaning(Grounds { cell, trials, .. }: &Grounds<'_>) -> String {
    let deciding = trials.iter().find(|(it, _)| it.name == cell.scenario).and_then(|it| it.1);
    let has_only_holding = cell.trials.iter().all(|(_, it)| *it == Verdict::Holds);
    match cell.answer {
        Answer::Proved => "it follows from a theorem, and holds in every trial below.".to_owned(),
        Answer::Holds if cell.property == CONVERGENCE.0 => {
            "it is true in the trials below. Each says which orders of steps it has tried."
                .to_owned()
        }
        Answer::Holds => "it is true in every reachable state of the trials below.".to_owned(),
        Answer::Undecided if has_only_holding && cell.trials.len() == trials.len() => {
            "the trials below find no counterexample, but they are too short for one that is known \
             to exist."
                .to_owned()
        }
        Answer::Undecided => format!(
            "the answer is left open by the trial {}{} The command `{} ask` searches further.",
            cell.scenario,
            deciding.map_or_else(|| ".".to_owned(), why_open),
            program()
        ),
        Answer::Fails(steps) => {
            format!("the trial {} violates it in {steps} steps.", cell.scenario)
        }
    }
}

fn caveat(limit: &GivenUp, address: Address<'_>) -> String {
    let when = if limit.when.is_empty() { "" } else { " if " };
    format!(
        "<p>† These settings give up the guarantee{when}{}. <a href=\"{}\">See an example.</a></p>\n",
        escaped(limit.when),
        escaped(&address(limit.scenario, limit.property))
    )
}

/// The theorem behind a cell that says *proved*, with its assumptions.
fn theorem(Grounds { cell, trials, .. }: &Grounds<'_>) -> String {
    let proved = trials.iter().flat_map(|(it, _)| it.proved()).filter(|it| it.0 == cell.property);
    let mut theorems =
        Vec::from_iter(proved.map(|it| it.1).filter(|_| cell.answer == Answer::Proved));
    theorems.sort_by_key(|it| it.name);
    theorems.dedup_by_key(|it| it.name);
    let told = theorems.into_iter().map(|theorem| {
        let listed = |start: &str, all: &[&str]| match all {
            [] => String::new(),
            all => format!("<p>{start}: {}.</p>\n", escaped(&all.join("; "))),
        };
        format!(
            "<h2>The theorem {0}</h2>\n<p>{1} This is proved for an abstraction of the code, with \
             any number of replicas.</p>\n{2}{3}<p><code>{4} prove {0}</code> checks the proof.</p>\n",
            escaped(theorem.name),
            escaped(theorem.sentence),
            listed("It assumes these safeguards", &theorem.safeguards()),
            listed("It does not cover", theorem.left_out()),
            escaped(program()),
        )
    });
    told.collect()
}

fn trial(
    (entry, outcome): (&AnyScenario, Option<&Outcome<'_>>),
    property: &str,
    address: Address<'_>,
) -> String {
    let link = |of: &str, text: &str| {
        format!("<a href=\"{}\">{}</a>", escaped(&address(entry.name, of)), escaped(text))
    };
    let found = |at: usize| match outcome.map(|it| &it.judgement) {
        Some(it) => qualified(it.judged[at].finding, &it.exploration),
        None => words(entry.claims[at].1),
    };
    let extent = outcome.map(|Outcome { judgement, .. }| {
        let states = thousands(judgement.exploration.states);
        match judgement.truncated() {
            Some(cause) => format!(". The search ended after {states} states: {cause}"),
            None => format!(". The search visited {states} states"),
        }
    });
    let result =
        entry.selected(property).map(found).unwrap_or_default() + &extent.unwrap_or_default();
    let witnesses = entry.claims.iter().enumerate().filter(|(_, it)| it.0.kind == Kind::Witness);
    let witnesses = witnesses
        .map(|(at, (it, _))| format!("{}: {}", link(it.name, it.name), escaped(&found(at))));
    let checked = entry.selected(property).map_or("", |at| entry.claims[at].0.sentence);
    let lines = [
        ("Must hold", escaped(checked)),
        ("Result", escaped(&result)),
        ("Witnesses", Vec::from_iter(witnesses).join("<br>")),
        ("Clients", escaped(&clients(entry.clients).join(". "))),
        ("Faults, at most", escaped(&faults(&entry.environment))),
        ("Network", escaped(network(entry.environment.network))),
        ("Configuration", escaped(&configuration(entry.settings()))),
    ];
    let lines = lines.map(|(name, text)| format!("<dt>{name}</dt><dd>{text}</dd>"));
    format!("<h3>{}</h3>\n<dl>{}</dl>\n", link(property, entry.question), lines.concat())
}

fn left_out(Grounds { cell, trials, .. }: &Grounds<'_>) -> String {
    let is_tried =
        |has: fn(&Environment) -> bool| trials.iter().any(|(it, _)| has(&it.environment));
    let untried = FAULTS.into_iter().filter(|(_, has)| !is_tried(*has)).map(|(name, _)| name);
    let never = [
        "a power failure",
        "a restored or emptied disk",
        "a change of members",
        "a larger cluster",
    ];
    let items = String::from_iter(untried.chain(never).map(|it| format!("<li>{it}</li>")));
    let more = match cell.property {
        WRITABLE => "",
        _ if is_own() => {
            "The design also faces random runs, and clients that choose their requests."
        }
        _ => "The design also faces random runs, with more requests and crashes.",
    };
    format!(
        "<h2>What was not tried</h2>\n<p>None of these trials has:</p>\n<ul>{items}</ul>\n\
         <p>{more} <code>{} ask</code> tries other faults.</p>\n",
        escaped(program())
    )
}
