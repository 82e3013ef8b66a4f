//! `check ask table` tests `check ask` against the handwritten scenarios, by asking about each
//! scenario's configuration. If a scenario violates a property, `check ask` must not answer that
//! the property holds. If a property holds in a scenario, `check ask` must not report a violation
//! that uses the same requests and faults.

use std::io::Write;
use std::time::Duration;

use clap::{Arg, ArgMatches, Args, Command};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{
    Conditions, Crash, Environment, FaultBudget, Session, Stage, Subject, Verdict, preparation,
};
use holdfast_contract::settings::limits::DURABILITY;

use super::Limits;
use super::question::{Question, is_yes};
use crate::ask::{Attempt, is_within, modifies};
use crate::catalog::Setting;
use crate::catalog::{AnyProtocol, AnyScenario, Configuration, find_protocol, select};
use crate::error::Failure;
use crate::explore::Resources;
use crate::explore::{SearchOptions, Sought, Supervisor, interrupt};
use crate::report::{Tone, styled};
use crate::verdict::{Kind, Status};
use holdfast_contract::settings::Spelt;
use holdfast_scenarios::decision::Decision;
use holdfast_scenarios::decision::ways::violated;
use holdfast_scenarios::invariants::{INVARIANTS, Invariant};
use holdfast_text::seconds;

/// The name of its subcommand.
pub(super) const NAME: &str = "table";

const FILTER: &str = "filter";
const STRICT: &str = "unseen";

/// Default time limit for each scenario.
const USUAL_TIME: Duration = Duration::from_secs(20);

const ABOUT: &str = "Tests this command by comparing its answers with the results of the scenarios";
const DETAILS: &str = "\
Asks about the configuration of every scenario, without giving the scenario's bounds. The question includes only the faults that an \
operator would know about, such as power loss, lost disks and clock skew. If the scenario violates a property, the answer must not be \
that the property holds. If the property holds in the scenario, the answer must not report a violation that uses only the scenario's \
requests and faults.";

pub(super) fn command() -> Command {
    let filter = Arg::new(FILTER).value_name("FILTER");
    let strict = Arg::new(STRICT).long(STRICT).action(clap::ArgAction::SetTrue);
    Limits::augment_args(Command::new(NAME))
        .about(ABOUT)
        .long_about(DETAILS)
        .arg(filter.help("Tests only the scenarios that `check list` shows for this filter"))
        .arg(
            strict.help("Does not use the scenario under test as a known way to break a guarantee"),
        )
        .mut_arg("time", |time| time.help("How long each scenario may take [default: 20s]"))
}

/// The answer of `check ask` for a property that a scenario violates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// A violation, as in the scenario.
    Found,
    /// Undecided, or not tested.
    Open,
    /// Holds, because `check ask` judges liveness after the faults have ended, while the scenario's
    /// faults last: messages are not resent, or a link stays cut.
    NotRepeated,
    /// No answer: a setting of the scenario has no flag.
    NoFlag,
    /// Holds, which is wrong.
    FalseAllClear,
    /// Holds in the scenario, and was not violated by its requests and faults.
    Kept,
    /// Violated by requests and faults with which the scenario shows it to hold, which is wrong.
    FalseAlarm,
}

pub(super) fn execute(
    protocols: &[AnyProtocol],
    flags: &ArgMatches,
    limits: Limits,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    interrupt::listen();
    let resources = limits.of_a_question();
    let time = limits.time.unwrap_or(USUAL_TIME);
    let filter = flags.get_one::<String>(FILTER).map(String::as_str);
    let mut counts = [0; 7];
    for entry in select(protocols, filter)? {
        let begun = std::time::Instant::now();
        for (property, outcome) in
            judge(protocols, entry, flags.get_flag(STRICT), time, &resources)?
        {
            counts[outcome as usize] += 1;
            let (tone, said) = match outcome {
                Outcome::Kept => continue,
                Outcome::Found => (Tone::Good, "found"),
                Outcome::Open => (Tone::Open, "open"),
                Outcome::NotRepeated => (Tone::Quiet, "faults last"),
                Outcome::NoFlag => (Tone::Quiet, "no flag"),
                Outcome::FalseAllClear => (Tone::Bad, "FALSE ALL-CLEAR"),
                Outcome::FalseAlarm => (Tone::Bad, "FALSE ALARM"),
            };
            let said = styled(tone, &format!("{said:15}"));
            writeln!(out, "{said}  {}  {property}  {}", entry.name, seconds(begun.elapsed()))?;
            out.flush()?;
        }
        if interrupt::is_raised() {
            break;
        }
    }
    let [found, open, not_repeated, no_flag, wrong, kept, alarms] = counts;
    writeln!(
        out,
        "\n{found} found, {open} open, {not_repeated} where faults last, {no_flag} without a flag, \
         {wrong} false all-clears; {kept} kept, {alarms} false alarms"
    )?;
    Ok(if wrong + alarms > 0 {
        Status::Differs
    } else if open > 0 || interrupt::is_raised() {
        Status::Truncated
    } else {
        Status::Fine
    })
}

/// Runs `check ask` for the configuration of `entry`, and returns the outcome for each property
/// that `entry` violates or shows to hold.
///
/// # Errors
/// If its settings are invalid.
pub fn judge(
    protocols: &[AnyProtocol],
    entry: &AnyScenario,
    without_itself: bool,
    time: Duration,
    resources: &Resources,
) -> Result<Vec<(&'static str, Outcome)>, Failure> {
    let protocol = find_protocol(protocols, entry.protocol)?;
    let claims = entry.claims.iter().filter_map(|(statement, verdict)| match verdict {
        _ if statement.kind == Kind::Foundation => None,
        Verdict::Violated { .. } => Some((statement.name, true)),
        Verdict::Holds => Some((statement.name, false)),
        Verdict::Reached | Verdict::Unreachable => None,
    });
    let claims: Vec<_> = claims.collect();
    let Some(configuration) = configuration(protocol, entry) else {
        let violated = claims.into_iter().filter(|(_, is_violated)| *is_violated);
        return Ok(violated.map(|(name, _)| (name, Outcome::NoFlag)).collect());
    };
    let conditions = Conditions::of(entry.environment, entry.clients);
    let configuration = with_preparation(configuration, entry, &conditions)?;
    let names: Vec<_> = claims.iter().map(|(name, _)| *name).collect();
    let decide = |properties: &[&'static str]| {
        if without_itself {
            let mut decision =
                Decision::except(protocol, &configuration, properties, Some(entry.name))?;
            decision.run(time, resources);
            return Ok(decision.citing(protocol, &configuration));
        }
        let question = Question::usual(protocol, properties, time, resources);
        question.decide(&configuration).map(|(decision, _)| decision)
    };
    let decision = decide(&names)?;
    // The answer says that it is not about updates that read first. Only additions can take effect
    // twice.
    let reads_first = configuration.modifies_in_steps() && modifies(entry.clients);
    let is_excluded = |name: &str| {
        let is_guarantee = Guarantee::called(name).is_some_and(|one| one != Guarantee::ExactlyOnce);
        reads_first && (is_guarantee || name == DURABILITY)
    };
    let outcome = |(name, is_violated)| {
        let is_part = |scenario: &Attempt| {
            // The final state depends on every request: even a read can repair a replica.
            let ends_alike = !is_about_the_end(entry, name) || scenario.clients == entry.clients;
            ends_alike && is_within(scenario.workload(), entry.workload())
        };
        let outcome = match (is_violated, decision.violated_in(name)) {
            (true, Some(_)) => Outcome::Found,
            (true, None) if !is_yes(&decision, name) || is_excluded(name) => Outcome::Open,
            (true, None) if !is_over(entry, name) => Outcome::NotRepeated,
            (true, None) => Outcome::FalseAllClear,
            (false, Some(scenario)) if is_part(scenario) => Outcome::FalseAlarm,
            (false, _) => Outcome::Kept,
        };
        (name, outcome)
    };
    let mut outcomes = Vec::from_iter(claims.into_iter().map(outcome));
    for name in violated_invariants(entry, time, resources) {
        let decision = decide(&[name])?;
        outcomes.push((
            name,
            match (decision.is_violated(name), is_yes(&decision, name)) {
                (true, _) => Outcome::Found,
                (false, true) if !is_excluded(name) => Outcome::FalseAllClear,
                (false, _) => Outcome::Open,
            },
        ));
    }
    Ok(outcomes)
}

/// Adds the faults of the preparation, which the operator also knows of.
fn with_preparation(
    mut configuration: Configuration,
    entry: &AnyScenario,
    conditions: &Conditions,
) -> Result<Configuration, Failure> {
    let (said, stages) = (entry.environment.faults, preparation(entry.clients));
    let is_lost = stages.iter().any(|it| matches!(it, Stage::Crash(_, Crash::Permanent)));
    let prepared = [
        ("forgets", said.forgets, conditions.faults().forgets.min(2)),
        ("permanent-crashes", said.permanent_crashes, is_lost.into()),
        ("retries", said.retries, stages.contains(&Stage::RepeatUpdates).into()),
    ];
    for (flag, said, count) in prepared {
        if said == 0 && count > 0 {
            configuration = configuration.with(flag, &count.to_string())?;
        }
    }
    Ok(configuration)
}

/// The invariants that `entry` does not claim, but violates together with one of their lemmas.
fn violated_invariants(
    entry: &AnyScenario,
    time: Duration,
    resources: &Resources,
) -> Vec<&'static str> {
    let is_violated = |invariant: &&Invariant| {
        let mut lemmas = violated(entry).map(|(at, _)| entry.claims[at].0.name);
        lemmas.any(|name| invariant.lemmas(entry.protocol).any(|it| it == name))
            && entry.with_invariant(invariant.name, false).is_some_and(|case| {
                let supervisor = Supervisor::new(resources.memory);
                case.cluster
                    .explore(
                        &Sought::Nearest(vec![0]),
                        SearchOptions::default(),
                        &supervisor.watch(time),
                    )
                    .traces[0]
                    .is_some()
            })
    };
    INVARIANTS.into_iter().filter(is_violated).map(|it| it.name).collect()
}

/// Whether the faults of `entry` end, so that its liveness verdicts are comparable: links heal, and
/// lost messages are resent. True for all other properties.
fn is_over(entry: &AnyScenario, name: &str) -> bool {
    let Environment { faults, cut, .. } = entry.environment;
    let FaultBudget { repeats, retries, losses, .. } = faults;
    let for_ever = FaultBudget::UNLIMITED;
    let is_repeated = losses == 0 || repeats == for_ever;
    // Replacing a leader that was suspected wrongly takes another suspicion.
    let is_over = cut.is_empty() && faults.suspicions == 0 && retries == for_ever && is_repeated;
    !is_about_the_end(entry, name) || is_over
}

/// Whether a property speaks of what remains once nothing more happens.
fn is_about_the_end(entry: &AnyScenario, name: &str) -> bool {
    let mut named = entry.properties.iter().filter(|it| it.name == name);
    named.any(|it| matches!(it.subject(), Subject::Rest | Subject::Progress))
}

/// The settings of `entry`, and the faults that its operator knows.
pub(super) fn flags_of(entry: &AnyScenario) -> Vec<Setting> {
    let Environment { faults, clock_skew, jump_ticks, unnoticed, down, .. } = entry.environment;
    let known = [
        ("amnesias", u64::from(faults.amnesias)),
        ("forgets", u64::from(faults.forgets)),
        ("permanent-crashes", u64::from(faults.permanent_crashes)),
        ("unclean-crashes", u64::from(faults.unclean_crashes)),
        ("clock-skew", clock_skew),
        ("clock-jumps", u64::from(faults.clock_jumps)),
    ];
    let known = known.into_iter().filter(|(_, count)| *count > 0);
    let mut said: Vec<_> = known.map(|(name, count)| (name, count.to_string())).collect();
    if faults.clock_jumps > 0 {
        said.push(("jump-ticks", jump_ticks.to_string()));
    }
    // A client that repeats a request at another replica knows that it does.
    if (1..FaultBudget::UNLIMITED).contains(&faults.retries) {
        said.push(("retries", faults.retries.to_string()));
    }
    if unnoticed {
        said.push(("unnoticed", "true".to_owned()));
    }
    if !down.is_empty() {
        said.push(("down", down.spelt().unwrap_or_default()));
    }
    let settings = entry.settings().iter().map(|setting| (setting.flag, setting.value.clone()));
    said.into_iter().chain(settings).map(|(flag, value)| Setting { flag, value }).collect()
}

/// The configuration with the [flags of](flags_of) `entry`. `None` if a setting has no name.
pub(in super::super) fn configuration(
    protocol: &AnyProtocol,
    entry: &AnyScenario,
) -> Option<Configuration> {
    let said = Vec::from_iter(flags_of(entry).into_iter().map(|it| (it.flag, it.value)));
    let has_tokens = entry.clients.iter().all(|client| client.session == Session::WithToken);
    let with_tokens = said.iter().cloned().chain([("tokens", "true".to_owned())]);
    // Only some protocols have clients with tokens.
    let configuration = has_tokens.then(|| protocol.configured(with_tokens).ok()).flatten();
    let configuration = configuration.or_else(|| protocol.configured(said).ok())?;
    entry.put_as().starts_with(&format!("{configuration:?} ")).then_some(configuration)
}
