//! `check explain`: prints the shortest trace of a scenario, as numbered steps and as a diagram.

use std::io::{IsTerminal, Write, stdout};
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use holdfast_cluster::{Film, Verdict};
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::invariants::{exemption, served};

use super::Limits;
use crate::catalog::variant::VARIANTS;
use crate::catalog::{AnyProtocol, AnyScenario, find, program, protocols};
use crate::change::{Locator, Sources};
use crate::describe::{clients, configuration, faults, network};
use crate::designs::context;
use crate::error::Failure;
use crate::explore::{End, Exploration, Trace, interrupt};
use crate::files;
use crate::literature::sources;
use crate::outcome::differences::Difference;
use crate::outcome::harm::{Harm, with_losses};
use crate::outcome::locate::Locate;
use crate::report::diagnosis::Diagnosed;
use crate::report::{
    Fitted, Outcome, Tone, draw, itf, marked, page, replicas, rule, steps, steps_to, steps_to_harm,
    styled, to_show, width,
};
use crate::run::rows::cell;
use crate::run::stages::random;
use crate::scenarios::nearest;
use crate::verdict::{Judged, Judgement, Statement, Status, qualified, words};
use holdfast_text::thousands;

/// Options of `check explain`.
#[derive(Args, Debug)]
pub struct Explain {
    /// The scenario, or a row of the table of designs, such as design-majority. A row may have
    /// other settings, as in design-majority+ack=async.
    scenario: String,
    /// The property, or one of the invariants no-acknowledged-write-is-lost, quorums-intersect and
    /// replicas-converge [default: the one that answers the scenario's question].
    property: Option<String>,
    /// Prints only the diagram, in Mermaid syntax.
    #[arg(long)]
    mermaid: bool,
    /// The output format.
    #[arg(long, value_enum, default_value_t, conflicts_with = "mermaid")]
    format: Format,
    /// Also writes an SVG picture to this file, with the diagram and the last state of the
    /// replicas.
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
    /// Also writes an HTML page to this file, in which you can step through the trace.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Text for people.
    #[default]
    Text,
    /// The Informal Trace Format, for the viewers of Apalache and Quint.
    Itf,
}

impl Explain {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        interrupt::listen();
        let (scenario, property) =
            meant(&protocols, (&self.scenario, self.property.as_deref()), &self.limits)?;
        if self.format == Format::Text
            && print_exemption(find(&protocols, &scenario)?, property, out)?
        {
            return Ok(Status::Fine);
        }
        let (Outcome { entry, judgement }, property) =
            shown(&protocols, &scenario, property, &self.limits)?;
        let (exploration, judged) = (&judgement.exploration, &judgement.judged[property]);
        let trace = judged.trace.as_ref();
        // The states of an ITF file are those of the search.
        let is_text = self.format == Format::Text;
        let harm = is_text.then(|| Harm::after(entry, judged)).flatten();
        let (last, whole) =
            harm.as_ref().map_or((&judged.statement, trace), |it| (&it.statement, Some(&it.trace)));
        let finding = marked(last, whole);
        let film = whole.and_then(|it| film(entry, last, it, is_text));
        if let (Some(film), Some(file)) = (&film, &self.svg) {
            files::write(file, &film.svg(Some(&finding)))?;
        }
        if let Some(file) = &self.html {
            files::write(file, &page(entry, &judged.statement, judged.finding, trace))?;
        }
        if self.format == Format::Itf {
            let none = || {
                Failure::Usage(format!(
                    "{}: {}, so there is no trace",
                    judged.statement.name, judged.finding
                ))
            };
            let film = film.ok_or_else(none)?;
            writeln!(out, "{:#}", itf(&film, film.story.cycle, (entry.name, &finding)))?;
            return ending(entry, exploration, judged, &mut std::io::stderr());
        }
        let out = &mut Fitted::new(out, stdout().is_terminal() && !self.mermaid);
        match whole {
            Some(trace) if self.mermaid => {
                write!(out, "{}", trace.story.mermaid(Some(&finding)))?;
            }
            _ => {
                introduce(entry, judged, out)?;
                if let Some((trace, whole)) = trace.zip(whole) {
                    writeln!(out, "{}", steps_to(trace, &marked(&judged.statement, Some(trace))))?;
                    harm.iter().try_for_each(|it| writeln!(out, "{}", steps_to_harm(trace, it)))?;
                    writeln!(out, "{}", draw(&whole.story, width(), &finding))?;
                    film.iter()
                        .try_for_each(|film| writeln!(out, "{}", replicas(film, width())))?;
                }
            }
        }
        let status = ending(entry, exploration, judged, out)?;
        if !self.mermaid && status != Status::Fine {
            diagnose(&protocols, entry, &judgement, judged, out)?;
        }
        if trace.is_none() && status == Status::Fine {
            if let Some((_, theorem)) =
                entry.proved().iter().find(|(it, _)| *it == judged.statement.name)
            {
                writeln!(
                    out,
                    "For any number of replicas, it follows from a theorem: {} prove {}",
                    program(),
                    theorem.name
                )?;
            }
            witnesses(entry, out)?;
        }
        Ok(status)
    }
}

/// The states along `trace`, which ends with the failure of `last`.
fn film(
    entry: &AnyScenario,
    last: &Statement,
    trace: &Trace,
    has_fault_free_period: bool,
) -> Option<Film> {
    let case = with_losses(entry);
    let property = case.statements().position(|it| it.name == last.name)?;
    let searched = case.cluster.film(&trace.path)?;
    let mut film =
        searched.finished(property).filter(|_| has_fault_free_period).unwrap_or(searched);
    film.story = trace.story.clone();
    Some(film)
}

/// The scenario and the property that a user means, who may have named a cell of the table of
/// designs.
pub(super) fn meant<'a>(
    protocols: &[AnyProtocol],
    (scenario, property): (&str, Option<&'a str>),
    limits: &Limits,
) -> Result<(String, Option<&'a str>), Failure> {
    Ok(cell(protocols, (scenario, property), limits, &mut ())?.map_or_else(
        || (scenario.to_owned(), property),
        |(cell, _)| (cell.scenario.to_owned(), Some(cell.property)),
    ))
}

/// Says why `property` does not apply, if it is an invariant from which the protocol of `entry` is
/// exempt. Returns whether it is.
pub(super) fn print_exemption(
    entry: &AnyScenario,
    property: Option<&str>,
    out: &mut dyn Write,
) -> Result<bool, Failure> {
    let exemption = property.and_then(|name| exemption(name, entry.protocol));
    exemption.iter().try_for_each(|it| writeln!(out, "{it}."))?;
    Ok(exemption.is_some())
}

/// Prints the handler and the check behind a panic, or behind a violation of `judged` that its row
/// does not claim.
fn diagnose(
    protocols: &[AnyProtocol],
    entry: &AnyScenario,
    judgement: &Judgement,
    judged: &Judged,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let sources = Sources::nearest().ok();
    let locator = sources.as_ref().map(|sources| Locator::new(sources, protocols));
    let locator: &dyn Locate = locator.as_ref().map_or(&(), |it| it);
    for difference in Difference::all(entry, judgement) {
        if difference.judged.is_none_or(|it| it.statement == judged.statement) {
            write!(out, "{}", Diagnosed::of(&difference, locator).in_full(width()))?;
        }
    }
    Ok(())
}

/// Finds the trace to show for a scenario, with the index of its property. A random run is taken
/// again and shrunk.
pub(super) fn shown<'a>(
    protocols: &'a [AnyProtocol],
    scenario: &str,
    property: Option<&str>,
    limits: &Limits,
) -> Result<(Outcome<'a>, usize), Failure> {
    let written = find(protocols, scenario)?;
    let (entry, index) = to_show(written, property)?;
    let Some((_, runs, seed)) = RandomRuns::named(protocols, scenario) else {
        let mut judgement = nearest(entry, index, limits);
        if !std::ptr::eq(entry, written) || entry.section == VARIANTS {
            judgement.judged[index].claimed = None;
        }
        return Ok((Outcome { entry, judgement }, index));
    };
    let passes = || {
        Failure::Usage(format!(
            "the random run {scenario} finds no violation, so there is no trace"
        ))
    };
    let outcome = random::repeat(&runs, seed, property).ok_or_else(passes)?;
    let index = outcome.judgement.judged.iter().position(Judged::is_wrong).unwrap_or_default();
    Ok((outcome, index))
}

/// Prints the question, its configuration and the verdict on one property.
pub(crate) fn introduce(
    entry: &AnyScenario,
    judged: &Judged,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let Judged { statement, finding, .. } = judged;
    writeln!(out, "{}", styled(Tone::Loud, entry.question))?;
    writeln!(out, "  scenario: {} ({}: {})", entry.name, entry.protocol, entry.section)?;
    for (label, text) in context(entry.name, statement.name) {
        writeln!(out, "  {}: {text}", label.to_lowercase())?;
    }
    writeln!(out, "  configuration: {}", configuration(entry.settings()))?;
    writeln!(out, "  network: {}", network(entry.environment.network))?;
    writeln!(out, "  faults, at most: {}", faults(&entry.environment))?;
    for sentence in clients(entry.clients) {
        writeln!(out, "  {sentence}")?;
    }
    for source in sources(entry.rows) {
        writeln!(out, "  known from: {source}")?;
    }
    writeln!(out)?;
    let expected =
        judged.claimed.map_or_else(String::new, |it| format!("expected: {}; ", words(it)));
    writeln!(out, "{}", styled(Tone::Loud, statement.name))?;
    writeln!(out, "  {}", rule(statement))?;
    served(statement.name).iter().try_for_each(|it| writeln!(out, "  {it}"))?;
    writeln!(out, "  {expected}found: {finding}")?;
    writeln!(out)?;
    Ok(())
}

/// Suggests the scenario's witnesses, if the property itself has no trace.
fn witnesses(entry: &AnyScenario, out: &mut dyn Write) -> Result<(), Failure> {
    let reached = entry.claims.iter().filter(|(_, claimed)| *claimed == Verdict::Reached);
    writeln!(out, "\nWhat does happen:")?;
    for (what, _) in reached {
        writeln!(out, "  {} explain {} {}", program(), entry.name, what.name)?;
    }
    Ok(())
}

fn ending(
    entry: &AnyScenario,
    exploration: &Exploration,
    judged: &Judged,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let states = thousands(exploration.states);
    match &exploration.end {
        End::Panicked { message, trace } => {
            writeln!(out, "{}", styled(Tone::Bad, &format!("panicked: {message}")))?;
            if let Some(trace) = trace {
                writeln!(out, "{}", steps(trace))?;
            }
            return Ok(Status::Panicked);
        }
        End::Truncated(cause) if judged.trace.is_none() => {
            let said = format!("nothing found in {states} states: {cause}");
            writeln!(out, "{}", styled(Tone::Open, &said))?;
            return Ok(Status::Truncated);
        }
        End::Exhausted if judged.trace.is_none() => {
            let found = judged.finding.to_string();
            let whole = qualified(judged.finding, exploration);
            let condition = whole.strip_prefix(&found).unwrap_or_default();
            writeln!(out, "{found} in all {states} states within these bounds{condition}")?;
        }
        End::Exhausted | End::Satisfied | End::Truncated(_) => {}
    }
    // An added invariant has no claim. Its violation is no surprise beside a claimed one.
    let shows_a_violation = entry.section == VARIANTS
        || entry.claims.iter().any(|it| matches!(it.1, Verdict::Violated { .. }));
    Ok(if judged.is_fine() || judged.claimed.is_none() && shows_a_violation {
        Status::Fine
    } else {
        Status::Differs
    })
}
