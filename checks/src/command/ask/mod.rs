//! `check ask`: which guarantees does a given configuration have?

pub(super) mod cluster;
mod idle;
pub mod judge;
mod options;
mod print;
#[cfg(feature = "databases")]
mod product;
mod guarantee;
mod question;
mod remarks;
mod ways;
mod words;

use std::ffi::OsString;
use std::io::Write;
use std::time::{Duration, Instant};

use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, Args, Command, FromArgMatches};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::designs::WRITABLE;
use holdfast_contract::settings::limits;
use holdfast_scenarios::decision::{Decision, properties, safeguards};
use holdfast_scenarios::invariants::{Invariant, required};

use super::Limits;
use crate::ask::guarantee::{ClientGuarantee, is_about_lost_writes};
use crate::catalog::{self, AnyProtocol, Configuration, Setting, protocols};
use crate::error::Failure;
use crate::explore::{Resources, interrupt};
use crate::filter::search;
use crate::flags;
use crate::verdict::Status;
use guarantee::DURABILITY;
use options::{JUDGED, Options, with_limits};
use print::Deployment;
use question::{Question, is_yes};
use words::Words;

/// Default time limit. Most questions take a few seconds.
const USUAL_TIME: Duration = Duration::from_mins(1);

/// The caveat on a *yes* with `--only-small`.
const ONLY_SMALL: &str = "With --only-small, no known way to break a guarantee was tried. Without that flag, the answer may be no.";

/// The note on an answer whose first search was too short.
const ENLARGED: &str =
    "This was explored with more --ticks, because with fewer no request completes.";

/// Time limit for finding what to change, and the same where only the smallest scenarios are asked
/// about.
const TIME_FOR_A_CURE: Duration = Duration::from_secs(10);
const TIME_FOR_A_QUICK_CURE: Duration = Duration::from_secs(2);
/// The time limit for finding safer settings for a product, which may need several changes.
const TIME_FOR_A_RECIPE: Duration = Duration::from_secs(30);

/// The caveat on a *yes* where replicas do not agree on updates.
const IN_STEPS: &str = "This is about reads and writes. Updates that read first, such as additions, compare-and-set and DEL, are \
                        not atomic: two clients can take the same value.";

/// A configuration put together from flags.
#[derive(Debug)]
pub struct Ask {
    /// The name of the protocol or product.
    name: String,
    flags: ArgMatches,
    limits: Limits,
    options: Options,
}

/// Each protocol has its own flags, so the subcommands are built from the catalog.
impl Args for Ask {
    fn augment_args(command: Command) -> Command {
        let of_protocols = protocols().into_iter().map(|protocol| {
            let command = Command::new(protocol.name).visible_aliases(protocol.aliases.to_vec());
            flags::of_protocol(protocol.definition, command)
                .about(format!("Asks about {} replication", protocol.name))
                .after_help(JUDGED)
        });
        let is_own = catalog::is_own();
        let command = command.subcommands(of_protocols.map(with_limits));
        #[cfg(feature = "databases")]
        let command = product::with_commands(command);
        command
            .arg(
                // Replaced before the command line is parsed: see `cluster`.
                Arg::new("cluster").long("cluster").value_name("FILE").help(
                    "Asks about the configuration in this Holdfast cluster file. You may add the flags of its \
                     protocol",
                ),
            )
.arg(Arg::new("design").long("design").value_name("NAME").hide(is_own).help(
"Asks about a row of the table of designs, such as semi-synchronous. You may add the flags of its protocol"))
            .subcommand_required(true)
            // Unknown protocols are accepted here, so that the error can suggest known ones.
            .allow_external_subcommands(true)
            .subcommand_value_name("PROTOCOL")
            .subcommand_help_heading("Protocols and products")
            .subcommand(judge::command())
            .subcommand(ways::command())
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for Ask {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let (name, flags) =
            matches.subcommand().ok_or_else(|| clap::Error::new(ErrorKind::MissingSubcommand))?;
        #[cfg(feature = "databases")]
        let (is_page, is_product) = (name == product::PAGE, product::is_command(name));
        #[cfg(not(feature = "databases"))]
        let (is_page, is_product) = (false, false);
        let (limits, options) = if is_page || [judge::NAME, ways::NAME].contains(&name) {
            (Limits::from_arg_matches(flags)?, Options::default())
        } else if catalog::find_protocol(&protocols(), name).is_ok() || is_product {
            (Limits::from_arg_matches(flags)?, Options::from_arg_matches(flags)?)
        } else {
            // An unknown protocol has no flags; `execute` reports it.
            Default::default()
        };
        Ok(Self { name: name.to_owned(), flags: flags.clone(), limits, options })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

impl Ask {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let protocols = protocols();
        match self.name.as_str() {
            judge::NAME => return judge::execute(&protocols, &self.flags, self.limits, out),
            ways::NAME => return ways::execute(&protocols, out),
            #[cfg(feature = "databases")]
            name if product::is_command(name) => return self.about_product(&protocols, out),
            _ => interrupt::listen(),
        }
        let protocol = known(&protocols, &self.name)?;
        let configuration = flags::configuration(protocol, &self.flags)?;
        self.answer(protocol, &configuration, (&Words::of_protocol(protocol.name), &[], None), out)
    }

    /// Decides the question, and prints the answer in `words`, with `notes`.
    fn answer(
        &self,
        protocol: &AnyProtocol,
        configuration: &Configuration,
        (words, notes, deployment): (&Words, &[String], Option<&dyn Deployment>),
        out: &mut dyn Write,
    ) -> Result<Status, Failure> {
        let mut asked = self.asked(protocol, configuration, words.product.is_some())?;
        let is_confirmed = self.confirms_writes((protocol, configuration), deployment, &asked);
        asked.extend(is_confirmed.then_some(DURABILITY));
        let (resources, begun) = (self.limits.of_a_question(), Instant::now());
        let (decision, larger) =
            self.decide((protocol, configuration), words, &asked, &resources)?;
        let idle = match deployment {
            Some(_) => Vec::new(),
            None => self.idle(protocol, configuration, (&decision, &asked)),
        };
        let is_kept_guarantee = |name: &&str| {
            (Guarantee::called(name).is_some() || *name == limits::DURABILITY)
                && is_yes(&decision, name)
        };
        let is_limited = configuration.modifies_in_steps() && asked.iter().any(is_kept_guarantee);
        let is_narrow = self.options.only_small && asked.iter().any(|name| decision.holds(name));
        let limits = [
            is_narrow.then_some(ONLY_SMALL),
            is_limited.then_some(IN_STEPS),
            larger.map(|_| ENLARGED),
        ];
        let limits = limits.into_iter().flatten().map(str::to_owned);
        let limits = decision.contradicted().map(contradiction).into_iter().chain(limits);
        let notes = &Vec::from_iter(limits.chain(notes.iter().cloned()));
        let report = print::Report {
            decision: &decision,
            words,
            protocol,
            configuration,
            notes,
            deployment,
            asked: &asked,
            time_for_a_cure: self.time_for_a_cure(words, begun.elapsed()),
            resources: &resources,
            subjects: configuration.subjects(),
            idle,
            options: &self.options,
        };
        report.write(out)
    }

    /// Runs the searches for the `asked` properties, and for the others that the output lists.
    fn decide(
        &self,
        (protocol, configuration): (&AnyProtocol, &Configuration),
        words: &Words,
        asked: &[&'static str],
        resources: &Resources,
    ) -> Result<(Decision, Option<Configuration>), Failure> {
        let mut judged = asked.to_vec();
        // No guarantee about a product's reads is kept if writes are lost.
        let kept = ClientGuarantee::Kept.property(protocol.name);
        let is_about_reads = asked.iter().any(|name| Guarantee::called(name).is_some());
        if words.product.is_some() && is_about_reads && !judged.contains(&kept) {
            judged.push(kept);
        }
        let mut others = properties(protocol);
        others.retain(|it| self.options.is_about_everything() && !judged.contains(it));
        let time = self.limits.time.unwrap_or(USUAL_TIME);
        let question = Question {
            others: &others,
            first: asked.first().copied().filter(|_| self.options.properties.is_empty()),
            only_small: self.options.only_small,
            whole_row: self.options.whole_row,
            has_limits: words.product.is_none(),
            ..Question::usual(protocol, &judged, time, resources)
        };
        question.decide(configuration)
    }

    /// Whether the invariant has to confirm what the protocol's lemma says about lost writes. A
    /// product's own settings and faults were chosen to suit its lemma, but added flags may not.
    fn confirms_writes(
        &self,
        (protocol, configuration): (&AnyProtocol, &Configuration),
        deployment: Option<&dyn Deployment>,
        asked: &[&str],
    ) -> bool {
        let is_needed = match deployment {
            Some(it) => {
                asked.contains(&ClientGuarantee::Kept.property(protocol.name))
                    && it.has_added_flags()
            }
            None => {
                let is_limited =
                    || configuration.withheld().iter().any(|it| it.property == DURABILITY);
                self.options.properties.is_empty()
                    || asked.iter().any(|it| is_about_lost_writes(it)) && is_limited()
            }
        };
        is_needed && !protocol.invariants.is_empty() && !asked.contains(&DURABILITY)
    }

    /// The settings and faults that were chosen and have no effect.
    fn idle(
        &self,
        protocol: &AnyProtocol,
        configuration: &Configuration,
        (decision, asked): (&Decision, &[&str]),
    ) -> Vec<(Setting, Option<String>)> {
        // Only an exhausted search shows that a setting has no effect, and a proof needs no search.
        // An invariant also depends on the fault-free period, which adds no states to compare.
        let is_explored =
            asked.iter().any(|it| Invariant::named(it).is_none() && decision.theorem(it).is_none());
        let is_kept = asked.iter().all(|name| is_yes(decision, name));
        let mut idle = Vec::new();
        if is_kept && is_explored && !self.options.only_small && !interrupt::is_raised() {
            idle =
                idle::told(protocol, configuration, decision, self.limits.of_a_question().memory);
        }
        let mut clocks = idle::clock_faults(configuration);
        clocks.retain(|fault| idle.iter().all(|(it, _)| it != fault));
        idle.into_iter().chain(clocks.into_iter().map(|it| (it, None))).collect()
    }

    /// The time limit of a `part` of the work. It grows with a `--time` above the usual one.
    fn stretched(&self, part: Duration) -> Duration {
        let whole = self.limits.time.unwrap_or(USUAL_TIME).max(USUAL_TIME);
        whole.mul_f64(part.div_duration_f64(USUAL_TIME))
    }

    /// The time limit for finding safer settings. It shares `--time` with the main search, which
    /// took `used`.
    fn time_for_a_cure(&self, words: &Words, used: Duration) -> Duration {
        let usual = match words.product {
            _ if self.options.only_small => TIME_FOR_A_QUICK_CURE,
            Some(_) => self.stretched(TIME_FOR_A_RECIPE),
            None => TIME_FOR_A_CURE,
        };
        self.limits.time.map_or(usual, |time| time.saturating_sub(used).min(usual))
    }

    /// The properties that the answer is about.
    fn asked(
        &self,
        protocol: &AnyProtocol,
        configuration: &Configuration,
        is_product: bool,
    ) -> Result<Vec<&'static str>, Failure> {
        if !self.options.properties.is_empty() {
            let own = |name: &String| match name.as_str() {
                guarantee::KEPT | DURABILITY if is_product => {
                    ClientGuarantee::Kept.property(protocol.name).to_owned()
                }
                _ => name.clone(),
            };
            return wanted(protocol, &Vec::from_iter(self.options.properties.iter().map(own)));
        }
        if is_product {
            return Ok(ClientGuarantee::ALL
                .map(|guarantee| guarantee.property(protocol.name))
                .to_vec());
        }
        // The rules of a protocol from outside are all that is known of its guarantees.
        let mut asked = if catalog::is_own() {
            protocol.properties.iter().map(|statement| statement.name).collect()
        } else {
            guarantee::usual(configuration)
        };
        for name in safeguards::broken(protocol, configuration) {
            if !asked.contains(&name) {
                asked.push(name);
            }
        }
        Ok(asked)
    }
}

/// The command line with cluster files, designs and products written as flags of this program.
///
/// # Errors
/// If a cluster file cannot be read.
pub(super) fn spelt_out(words: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    #[cfg(feature = "databases")]
    let words = holdfast_databases::ask::arguments::spelt_out(words);
    cluster::spelt_out(words)
}

/// The note for an answer that contradicts `theorem`.
fn contradiction(theorem: &str) -> String {
    format!(
        "The protocol claims that the theorem {theorem} covers this configuration, but the search contradicts that. Either the \
         handlers or the conditions in its definition are wrong."
    )
}

/// Looks up the protocol `name`. A subject such as "failover" has scenarios, but is not a protocol.
fn known<'a>(protocols: &'a [AnyProtocol], name: &str) -> Result<&'a AnyProtocol, Failure> {
    catalog::find_protocol(protocols, name).map_err(|unknown| {
        #[cfg(feature = "databases")]
        let products = product::instead_of(name);
        #[cfg(not(feature = "databases"))]
        let products = "";
        let scenarios = match search(protocols, Some(name)) {
            Ok(_) => format!("; scenarios about it: {} list \"{name}\"", catalog::program()),
            Err(_) => String::new(),
        };
        Failure::Usage(format!("{unknown}{scenarios}{products}"))
    })
}

/// The properties of `protocol` that `names` select.
fn wanted(protocol: &AnyProtocol, names: &[String]) -> Result<Vec<&'static str>, Failure> {
    let mut known = properties(protocol);
    known.extend((!protocol.designs.is_empty()).then_some(WRITABLE));
    names.iter().map(|name| required(name, protocol.name, known.iter().copied())).collect()
}
