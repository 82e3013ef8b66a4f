//! The generators of the manual's generated sections. The marker that opens a section names its
//! generator and the arguments.

use std::path::Path;

use clap::CommandFactory;
use holdfast_cluster::designs::DESIGNS;

use super::costs::costs;
use super::designs;
use super::mapped::{ATLAS, atlas};
use super::measured::{MEASURED, measured};
use super::specification::{declared, specified};
use super::tables::{answers, diagram, steps};
use crate::catalog::{AnyProtocol, entries, find};
use crate::command::CommandLine;
use crate::command::explain::introduce;
use crate::error::Failure;
use crate::explore::Trace;
use crate::mutation::recorded::Seeded;
use crate::report::{Outcome, known_for, marked, steps_to};
use crate::staleness::{self, Staleness};
use crate::verdict::Judged;
use holdfast_text::unknown;

const NAMES: [&str; 14] = [
    "designs",
    "explained",
    "answers",
    "costs",
    "counterexample",
    "steps",
    MEASURED,
    ATLAS,
    "staleness",
    "seeded",
    "commands",
    "specification",
    "fields",
    "types",
];

/// The generator of one section.
#[derive(Debug)]
pub(super) enum Generator {
    /// The output of `check explain` without its diagram.
    Explained(&'static str),
    /// A table with a row for each of these scenarios.
    Table(fn(&[&Outcome<'_>]) -> String, Vec<&'static str>),
    /// The counterexample to a property of a scenario: as a diagram, or as a list of steps.
    Counterexample(fn(&Judged, &Trace) -> String, &'static str, usize),
    /// Text that needs no search, such as a part of a specification, or recorded results of
    /// benchmarks and mutation testing.
    Known(String),
}

impl Generator {
    /// Chooses the generator that a section's opening marker names, and checks its arguments.
    pub(super) fn parse(
        root: &Path,
        protocols: &[AnyProtocol],
        name: &str,
        arguments: &[String],
    ) -> Result<Self, Failure> {
        let scenarios = || -> Result<Vec<_>, Failure> {
            arguments.iter().map(|name| Ok(find(protocols, name)?.name)).collect()
        };
        let of_designs = |form: fn(&[&Outcome<'_>]) -> String| {
            let names = entries(protocols).filter(|it| it.section == DESIGNS).map(|it| it.name);
            Self::Table(form, names.collect())
        };
        match (name, arguments) {
            ("explained", [scenario]) => Ok(Self::Explained(find(protocols, scenario)?.name)),
            ("answers", [_, ..]) => Ok(Self::Table(answers, scenarios()?)),
            ("designs", []) => Ok(of_designs(designs::table)),
            ("designs", [part]) if part == "settings" => Ok(of_designs(designs::settings)),
            ("designs", [part]) if part == "links" => Ok(of_designs(designs::links)),
            ("designs", [part]) if part == "diagrams" => Ok(of_designs(designs::diagrams)),
            ("costs", [_, ..]) => Ok(Self::Table(costs, scenarios()?)),
            ("counterexample" | "steps", [scenario, property]) => {
                let entry = find(protocols, scenario)?;
                let form = if name == "steps" { steps } else { diagram };
                Ok(Self::Counterexample(form, entry.name, entry.property(property)?))
            }
            (MEASURED, []) => measured(root).map(Self::Known),
            (ATLAS, [protocol]) => atlas(root, protocols, protocol)?
                .map(Self::Known)
                .ok_or_else(|| Failure::Usage(format!("{protocol} has no atlas"))),
            ("staleness", []) => Ok(Self::Known(match Staleness::read(root)? {
                Some(counts) => staleness::markdown(&counts),
                None => "Nothing was counted.\n".to_owned(),
            })),
            ("seeded", []) => Seeded::read(root)
                .and_then(|it| Ok(Self::Known(it.sentence() + &it.by_harm(root)?))),
            ("seeded", [part]) if part == "vectors" => {
                Seeded::read(root)?.by_vectors(root).map(Self::Known)
            }
            ("commands", []) => Ok(Self::Known(commands())),
            ("specification", [protocol, part @ ..]) => {
                specified(root, protocol, part).map(Self::Known)
            }
            ("fields" | "types", [path, types @ ..]) => {
                declared(root, name, path, types).map(Self::Known)
            }
            (name, _) if NAMES.contains(&name) => {
                let said = format!("{name} takes other arguments than: {}", arguments.join(" "));
                Err(Failure::Usage(said))
            }
            (name, _) => Err(Failure::Usage(unknown("generator", name, NAMES))),
        }
    }

    /// The scenarios that must be explored before this section can be generated.
    pub(super) fn needs(&self) -> Vec<&'static str> {
        match self {
            Self::Explained(scenario) | Self::Counterexample(_, scenario, _) => vec![scenario],
            Self::Table(_, scenarios) => scenarios.clone(),
            Self::Known(_) => Vec::new(),
        }
    }

    /// Generates the section. `outcomes` must include every scenario that [`Self::needs`] names.
    pub(super) fn generate(&self, outcomes: &[Outcome<'_>]) -> String {
        let outcome = |name: &&str| outcomes.iter().find(|outcome| outcome.entry.name == *name);
        match self {
            Self::Explained(scenario) => outcome(scenario)
                .map_or_else(|| format!("{scenario} was not explored.\n"), explained),
            Self::Table(table, scenarios) => {
                table(&scenarios.iter().filter_map(outcome).collect::<Vec<_>>())
            }
            Self::Counterexample(form, scenario, property) => {
                let judged = outcome(scenario).and_then(|of| of.judgement.judged.get(*property));
                let Some(judged @ Judged { trace: Some(trace), .. }) = judged else {
                    return format!("{scenario} has no such trace.\n");
                };
                let (name, finding) = (judged.statement.name, judged.finding);
                format!("`check explain {scenario} {name}`: {finding}.\n\n{}", form(judged, trace))
            }
            Self::Known(text) => text.clone(),
        }
    }
}

/// The output of `check explain` for a scenario.
fn explained(Outcome { entry, judgement }: &Outcome<'_>) -> String {
    let judged = &judgement.judged[known_for(entry)];
    let mut told = Vec::new();
    introduce(entry, judged, &mut told).expect("memory can be written");
    let plain = anstream::adapter::strip_bytes(&told).into_vec();
    let mut text = String::from_utf8(plain).expect("reports are UTF-8");
    if let Some(trace) = &judged.trace {
        text.push_str(&steps_to(trace, &marked(&judged.statement, Some(trace))));
    }
    format!("```console\n$ cargo run --bin check -- explain {}\n{text}```\n", entry.name)
}

fn commands() -> String {
    let mut command = CommandLine::command().term_width(100);
    command.build();
    help(&mut command)
}

fn help(command: &mut clap::Command) -> String {
    if command.get_name() == "help" {
        return String::new();
    }
    let name = command.get_bin_name().unwrap_or_else(|| command.get_name()).to_owned();
    let long = command.render_long_help().to_string();
    let below: String = command.get_subcommands_mut().map(help).collect();
    format!("`{name} --help`\n\n```text\n{}\n```\n\n{below}", long.trim_end())
}
