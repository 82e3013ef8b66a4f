//! `seed-faults` is mutation testing for `check`. It inserts bugs (mutants, or `Fault`s in the
//! code) into the protocols, one at a time, and tests that the checks detect each of them.
//!
//! All mutants are compiled in one build, each behind a [switch](holdfast_switch). The exceptions
//! are a few mutants that change more than the body of a function, and so need a build of their
//! own. The mutants in `checks/mutation/written/*.toml` were written by hand, and the others are
//! derived from the [handlers](mod@handlers). If no scenario detects a mutant, then either the
//! mutant is harmless, or a property or a scenario is missing.

mod copy;
mod handlers;
mod harmless;
mod process;
mod protocols;
mod reached;
mod replaying;
mod report;
mod selection;
mod stages;
mod trial;
mod unit_tests;
mod vectors;
mod worker;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;
use holdfast_check::explore::cores;
use holdfast_check::mutation::recorded::{Detections, Seeded};
use holdfast_check::mutation::written::about;
use holdfast_mutants::{Fault, Seeding, Sources, Written};
use holdfast_text::duration;

use harmless::Harmless;
use process::WORK;
use protocols::{Scope, protocol};
use reached::Reached;
use report::{Listing, Results};
use selection::Selection;
use stages::Stages;
use trial::{Effort, Trials, try_unswitched};
use unit_tests::Findings;
use vectors::Vectors;

use holdfast_allocator as _;

const EXAMPLES: &str = "Examples:
  seed-faults                              try the handwritten mutants
  seed-faults m15 m16                      try only these two, with all their variants
  seed-faults --derived                    try the mutants derived from all protocols' handlers
  seed-faults --derived --protocol locking on_lock
                                           try the derived mutants in one function
  seed-faults --changed                    try both kinds, in functions changed since HEAD

Exit codes:
  0  every mutant was detected, is known to be harmless, or changes no step of any explored state
  1  a mutant survived, or harmless.toml has an entry that is no longer needed
  2  a mutant does not apply or does not compile, or a file could not be read or written";

/// Mutation testing: inserts bugs (mutants) into the protocols, and prints the scenario that
/// detects each.
#[derive(Parser)]
#[command(name = "seed-faults", version, after_help = EXAMPLES, max_term_width = 100)]
struct CommandLine {
    #[command(flatten)]
    selection: Selection,
    /// The root folder of the Holdfast sources.
    #[arg(long, value_name = "FOLDER", default_value = concat!(env!("CARGO_MANIFEST_DIR"), "/.."))]
    root: PathBuf,
    /// The time after which a worker that hangs is ended, with a warning. Such a worker has
    /// detected nothing. To make a run shorter, lower --steps.
    #[arg(long, value_name = "TIME", default_value = "2m", value_parser = duration)]
    time: Duration,
    /// The total number of steps that the scenarios for one mutant may take, in each stage of the
    /// search. A million steps take a few tenths of a second.
    #[arg(long, value_name = "N", default_value_t = 1_000_000)]
    steps: usize,
    /// If a mutant survives without a known reason, tries it in all quick scenarios that reach it.
    /// Handwritten mutants are always tried in this way.
    #[arg(long)]
    exhaustive: bool,
    /// The number of worker processes [default: the number of cores].
    #[arg(long, value_name = "N")]
    threads: Option<usize>,
    /// Lists the selected mutants instead of trying them. Also names the handwritten mutants and
    /// the entries of harmless.toml that no longer fit the code.
    #[arg(long)]
    list: bool,
    /// Tries no mutants, and instead checks that the test vectors exercise every rule of the
    /// specifications.
    #[arg(long, conflicts_with_all = ["list", "record", "derived", "changed", "faults"])]
    rules: bool,
    /// Adds test vectors for the mutants that the published vectors miss, and records which rules
    /// each step runs. To choose all cases of a protocol again, delete its file of vectors first.
    #[arg(long, conflicts_with_all = ["list", "record", "derived", "changed", "faults", "rules"])]
    vectors: bool,
    /// Prints only the summary and the mutants that no scenario detects. With --vectors, prints the
    /// mutants that no vector detects.
    #[arg(long)]
    survivors: bool,
    /// Updates the recorded results. Runs the unit tests with each mutant that no scenario detects,
    /// and records which test detects it. Records which scenarios reach which functions, which
    /// `check` uses to choose the order of scenarios. If all derived mutants of a protocol were
    /// tried, also writes the counts for the manual to checks/mutation/recorded/seeded.json.
    #[arg(long)]
    record: bool,
    /// Tries each mutant in every stage of `check`, also after one has detected it, and writes the
    /// results to checks/mutation/recorded/stages.tsv. Skips the mutants that need their own build.
    #[arg(long, conflicts_with_all = ["list", "record", "rules", "vectors", "exhaustive"])]
    stages: bool,
}

fn main() -> ExitCode {
    let is_worker = std::env::args().nth(1).is_some_and(|word| word == WORK);
    let code = if is_worker { worker::work().map(|()| 0) } else { run(&CommandLine::parse()) };
    ExitCode::from(code.unwrap_or_else(|why| {
        eprintln!("seed-faults: {why}");
        2
    }))
}

fn run(command_line: &CommandLine) -> Result<u8, String> {
    let root = command_line.root.canonicalize().map_err(about(&command_line.root))?;
    let selection = &command_line.selection;
    let listed = selection::listed(&root)?;
    let scope = selection.scope()?;
    let mut handlers = handlers::handlers(&root)?;
    handlers.retain(|file| scope.includes(file));
    let written = listed.iter().filter(|fault| scope.includes(&fault.file)).cloned();
    let seeding = Seeding::new(&root, handlers, written.collect());
    if !command_line.rules && !command_line.vectors {
        let unbuilt = seeding.unbuilt()?;
        let faults: Vec<_> = selection.select(&root, &unbuilt)?.all().collect();
        if command_line.list || faults.is_empty() {
            report::list(&faults, &mut io::stdout().lock()).map_err(|error| error.to_string())?;
            let needless = print_needless(&Harmless::read(&root)?, &scope, &unbuilt, |_| false);
            return Ok(needless.max(print_inapplicable(&root, &listed)?));
        }
    }
    let (sources, program) = copy::build(&root, &seeding, &scope)?;
    let threads = command_line.threads.unwrap_or_else(cores);
    let effort = Effort {
        threads,
        time: command_line.time,
        steps: command_line.steps,
        ends_at_a_failure: false,
    };
    let vectors = Vectors::all(&scope, &root, (&program, &sources.faults), effort);
    if command_line.stages {
        return try_stages(selection, (&root, &scope), (&sources, &program), &vectors, effort);
    }
    if !command_line.rules && !command_line.vectors {
        return try_faults(command_line, (&root, &scope), (&sources, &program), &vectors, effort);
    }
    let mut is_complete = true;
    for vectors in &vectors {
        if command_line.vectors {
            println!("{}", vectors.extend()?);
        }
        if command_line.survivors {
            let missed = Vec::from_iter(vectors.missed()?.into_iter().map(|(_, fault)| fault));
            report::list(&missed, &mut io::stdout().lock()).map_err(|error| error.to_string())?;
        }
        is_complete &= vectors.print_unreached_rules(&mut io::stdout().lock())?;
    }
    Ok(u8::from(!is_complete))
}

/// Tries the selected mutants of `sources`, which are compiled into `program`. Returns the exit
/// code.
fn try_faults(
    command_line: &CommandLine,
    (root, scope): (&Path, &Scope),
    (sources, program): (&Sources, &Path),
    vectors: &[Vectors<'_>],
    effort: Effort,
) -> Result<u8, String> {
    let selection = &command_line.selection;
    let faults = selection.select(root, sources)?;
    let mut by_vectors = BTreeMap::new();
    // Handwritten mutants are realistic bugs. A changed vector is not enough for them, because an
    // author can accept the change.
    let derived = faults.switched.iter().filter(|(_, it)| it.is_derived).map(|(number, _)| *number);
    for vectors in vectors {
        by_vectors.extend(vectors.detected(derived.clone())?);
    }
    let scenarios = selection::scenarios(&selection::touched(scope, faults.all()));
    let wanted: Vec<_> = scenarios.iter().map(|name| &**name).collect();
    let reached = Reached::of(program, &wanted, effort.threads)?;
    let (harmless, mut unit_tests) = (Harmless::read(root)?, Findings::read(root)?);
    let needs_all = |fault: &Fault| {
        let is_explained = harmless.why(fault).or_else(|| unit_tests.test(fault)).is_some();
        !is_explained && (command_line.exhaustive || selection.is_written())
    };
    let trials = Trials {
        program,
        reached: &reached,
        wanted: &wanted,
        all: &sources.faults,
        by_vectors: &by_vectors,
        effort,
    };
    let fates = trials.try_all(&faults.switched, needs_all)?;
    if command_line.record {
        reached
            .rare_functions(&sources.faults)
            .record(root)
            .map_err(|failure| failure.to_string())?;
        let tried = faults.switched.iter().zip(&fates);
        let survivors = tried.filter(|(_, fate)| !fate.is_detected()).map(|(fault, _)| *fault);
        unit_tests.renew(root, faults.all(), &survivors.collect::<Vec<_>>(), effort)?;
        unit_tests.prune(scope, sources);
        unit_tests.write(root)?;
    }
    let mut results = Results {
        unit_tests: &unit_tests,
        tried: faults.switched.iter().map(|(_, fault)| *fault).zip(fates).collect(),
        unusable: Vec::new(),
        harmless: &harmless,
        by_vectors: by_vectors
            .keys()
            .map(|number| report::identity(&sources.faults[number]))
            .collect(),
    };
    for (fault, listed) in &faults.unswitched {
        eprintln!("{}: needs a separate build", fault.id);
        if let Some(why) = copy::build_with(root, listed, scope, sources)? {
            results.unusable.push((fault, why));
            continue;
        }
        let scenarios = selection::scenarios(&selection::touched(scope, [fault]));
        results.tried.push((fault, try_unswitched(fault, program, &reached, &scenarios, effort)?));
    }
    if command_line.record && selection.is_all_derived() {
        let recorded = Seeded::record(root, Seeded(results.tallies()));
        recorded
            .and_then(|()| Detections::record(root, results.detections()))
            .map_err(|failure| failure.to_string())?;
    }
    let told = if command_line.survivors { Listing::Survivors } else { Listing::All };
    let code = results.print(told, &mut io::stdout().lock()).map_err(|error| error.to_string())?;
    Ok(code.max(print_needless(&harmless, scope, sources, |fault| results.is_detected(fault))))
}

/// Like [`try_faults`], but records which stages detect each mutant.
fn try_stages(
    selection: &Selection,
    (root, scope): (&Path, &Scope),
    (sources, program): (&Sources, &Path),
    vectors: &[Vectors<'_>],
    effort: Effort,
) -> Result<u8, String> {
    let faults = selection.select(root, sources)?.switched;
    let protocols = selection::touched(scope, faults.iter().map(|(_, fault)| *fault));
    let stages = Stages::of(&protocols, selection::scenarios(&protocols))?;
    let mut by_vectors = BTreeMap::new();
    for vectors in vectors {
        by_vectors.extend(vectors.detected(faults.iter().map(|(number, _)| *number))?);
    }
    let wanted = &stages.scenarios();
    let reached = &Reached::of(program, wanted, effort.threads)?;
    let trials =
        Trials { program, reached, wanted, all: &sources.faults, by_vectors: &by_vectors, effort };
    print!("{}", stages.record(root, &trials, &faults)?);
    Ok(0)
}

/// Prints the handwritten mutants whose text is not in their file exactly once. Returns the exit
/// code.
fn print_inapplicable(root: &Path, listed: &[Written]) -> Result<u8, String> {
    let mut code = 0;
    for Written { id, file, find, .. } in listed {
        let count =
            std::fs::read_to_string(root.join(file)).map_err(about(file))?.matches(find).count();
        if count != 1 {
            eprintln!("{id} is stale: what it replaces occurs {count} times in {}", file.display());
            code = 2;
        }
    }
    Ok(code)
}

/// Prints the entries of `harmless` that explain no undetected mutant of `sources`. Returns the
/// exit code.
fn print_needless(
    harmless: &Harmless,
    scope: &Scope,
    sources: &Sources,
    is_detected: impl Fn(&Fault) -> bool,
) -> u8 {
    let all = sources.faults.values().chain(sources.unswitched.iter().map(|(fault, _)| fault));
    let undetected = all.filter(|it| harmless.why(it).is_some() && !is_detected(it));
    let needless = harmless
        .needless(scope, &undetected.map(|it| (protocol(&it.file), it.description())).collect());
    needless.iter().for_each(|sentence| eprintln!("{sentence}"));
    u8::from(!needless.is_empty())
}
