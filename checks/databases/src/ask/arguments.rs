//! The subcommands for database products, such as `check ask postgresql`. They translate a
//! product's settings into the settings of one of Holdfast's protocols.

use std::ffi::OsString;
use std::path::PathBuf;

use crate::products::file::pasted;
use crate::products::{Chosen, PRODUCTS, Product, Setting, find, is_switch, release};
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};

use super::lines::{is_alike, lines};
use super::names::{name_in, plain};
use super::said::Said;
use super::scopes::{Scope, scopes};
use holdfast_scenarios::error::Failure;

/// The argument after `--`: further flags of the protocol.
const MORE: &str = "more";
/// Lines pasted from a configuration file.
const LINES: &str = "lines";
/// Configuration files.
const CONFIG: &str = "config";
/// The user vouches for what is not understood.
pub const ACCEPT: &str = "accept-unknown";
/// The release of a product, whose defaults count.
const RELEASE: &str = "release";

const ABOUT_ACCEPT: &str = "Declares that the named settings and files, which were skipped or not understood, do not affect the \
                            answer. Without names, it accepts all unknown settings, but nothing that was skipped";

/// One subcommand for each product.
pub fn commands() -> impl Iterator<Item = Command> {
    PRODUCTS.iter().map(|product| {
        let command = Command::new(product.name)
            .visible_aliases(product.aliases.to_vec())
            .about(format!("Asks about {}", product.title))
            .next_help_heading("Settings");
        let lines =
            Arg::new(LINES).num_args(0..).value_name("LINE").help_heading(None).help(format!(
                "Settings, written like the lines of {}. Put each line in quotes",
                product.file.0
            ));
        let config = Arg::new(CONFIG)
            .long(CONFIG)
            .value_name("FILE")
            .value_parser(value_parser!(PathBuf))
            .action(ArgAction::Append)
            .help(format!("Reads the settings in a {}. May be repeated", product.file.0));
        let release = Arg::new(RELEASE).long(RELEASE).value_name("VERSION").help(format!(
            "The release, which determines the default settings. You can also write {}-VERSION",
            product.name
        ));
        let more = Arg::new(MORE)
            .last(true)
            .num_args(0..)
            .allow_hyphen_values(true)
            .value_name("FLAGS")
            .help_heading(None)
            .help(
                "Further flags for the protocol that models this database, such as --suspicions 2",
            );
        let accept = Arg::new(ACCEPT)
            .long(ACCEPT)
            .value_name("NAMES")
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value("")
            .action(ArgAction::Append)
            .help_heading(None)
            .help(ABOUT_ACCEPT);
        let facts = product.common_facts().map(|fact| argument(fact).hide_default_value(true));
        let settings = product.settings.iter().map(argument).chain(facts);
        command.arg(lines).arg(config).arg(accept).arg(release).args(settings).arg(more)
    })
}

/// What to ask about instead of the unknown product `name`.
#[must_use]
pub fn instead_of(name: &str) -> String {
    let mut all = PRODUCTS
        .iter()
        .flat_map(|product| [product.name].into_iter().chain(product.aliases.iter().copied()));
    if let Some(alike) = all.find(|known| is_alike(known, name)) {
        return format!("\ndid you mean the database {alike}?");
    }
    let names: Vec<_> = PRODUCTS.iter().map(|product| product.name).collect();
    format!("\ndatabases: {}", names.join(", "))
}

fn argument(setting: &'static Setting) -> Arg {
    let choices = if setting.choices.is_empty() || is_switch(setting) {
        String::new()
    } else {
        format!(": {}", setting.choices.join(", "))
    };
    let argument = Arg::new(setting.name)
        .long(setting.name)
        .default_value(setting.usual)
        .value_name("VALUE")
        .help(format!("{}{choices}", setting.about));
    if is_switch(setting) { argument.num_args(0..=1).default_missing_value("on") } else { argument }
}

/// The command line `words` with products and their settings in the spelling of this program: users
/// write both as manuals do. `reenact` has no flags for settings, so they become pasted lines.
pub fn spelt_out(words: Vec<OsString>) -> Vec<OsString> {
    let command = words.iter().position(|word| word == "ask" || word == "reenact");
    let found = command.and_then(|at| Some((at, find(words.get(at + 1)?.to_str()?)?)));
    let Some((at, product)) = found else { return words };
    let has_flags = words[at] == "ask";
    let mut words = words.into_iter();
    let mut spelt: Vec<_> = words.by_ref().take(at + 1).collect();
    let name = words.next().unwrap_or_default();
    // Real servers are those of the name that is said: Valkey's, not those of Redis.
    spelt.push(if has_flags { product.name.into() } else { name.clone() });
    let release = release(name.to_str().unwrap_or_default());
    if has_flags && !release.is_empty() {
        // Relatives such as OpenSearch count their releases differently.
        let release = if name.to_string_lossy().starts_with(product.name) {
            release.into()
        } else {
            name.to_string_lossy()
        };
        spelt.push(format!("--{RELEASE}={release}").into());
    }
    if name.to_string_lossy().starts_with("redis-cluster") {
        spelt.push("cluster-enabled yes".into());
    }
    while let Some(word) = words.next().filter(|word| word != "--") {
        let said = word.to_str().and_then(|word| word.strip_prefix("--"));
        let (name, value) = match said.map(|said| (said, pasted(said))) {
            Some((_, Some((name, value)))) => (name, Some(value)),
            Some((name, None)) => (name, None),
            None => ("", None),
        };
        // A name of two settings needs its value here.
        let value = value
            .or_else(|| product.called(name).nth(1).and_then(|_| words.next()?.into_string().ok()));
        let word = match (product.setting(name), value) {
            (None, _) => word,
            (Some(setting), Some(value)) if has_flags => {
                let accepts = |other: &&Setting| (other.read)(other, &value).is_ok();
                let others = product.called(name).skip(1).filter(accepts);
                spelt.extend(others.map(|other| format!("--{}={value}", other.name).into()));
                format!("--{}={value}", setting.name).into()
            }
            (Some(setting), None) if has_flags => format!("--{}", setting.name).into(),
            (Some(setting), value) => {
                let next = || Some(words.next()?.to_string_lossy().into_owned());
                let value = value.or_else(next).unwrap_or_default().replace('\'', "''");
                format!("{} = '{value}'", setting.name).into()
            }
        };
        spelt.push(word);
    }
    spelt.extend(words.len().gt(&0).then(|| "--".into()));
    spelt.extend(words);
    spelt
}

/// The user's settings for a product, and where each was read.
#[derive(Debug)]
pub struct Asked {
    /// The servers, topics or resources in the input. The list is never empty.
    pub(super) scopes: Vec<Scope>,
    pub(super) said: Said,
    /// The command that starts this program.
    pub(super) program: &'static str,
    /// The release on the command line.
    pub(super) release: Option<String>,
    /// Whether the user says that the settings which are not understood do not matter.
    pub(super) is_accepted: bool,
    /// The words of the command line that a second question repeats, beside files and settings.
    pub(super) repeated: Vec<String>,
}

/// The settings in `matches`: those in files, then those in pasted lines, then flags. The last one
/// counts.
///
/// # Errors
/// If a file cannot be read, or a value is invalid.
pub fn chosen(
    product: &'static Product,
    matches: &ArgMatches,
    program: &'static str,
) -> Result<Asked, Failure> {
    for flag in matches.ids() {
        let values = matches.try_get_raw(flag.as_str()).ok().flatten().into_iter().flatten();
        for value in values.filter(|_| ![LINES, MORE].contains(&flag.as_str())) {
            refuse_placeholder(flag.as_str(), &value.to_string_lossy())?;
        }
    }
    let mut said = Said::default();
    said.read_all(product, &matches.get_many(CONFIG).into_iter().flatten().collect::<Vec<_>>())?;
    said.read_pasted(
        product,
        &lines(product, matches.get_many::<String>(LINES).into_iter().flatten()),
    )?;
    for setting in product.settings.iter().chain(product.common_facts()) {
        if matches.value_source(setting.name) == Some(ValueSource::CommandLine)
            && let Some(value) = matches.get_one::<String>(setting.name)
        {
            let value = (setting.read)(setting, value).map_err(|valid| {
                Failure::Usage(format!("--{} {value}: valid is {valid}", setting.name))
            })?;
            said.state(setting.name, value);
        }
    }
    let release = matches.get_one::<String>(RELEASE).map(|it| product.release_in(it));
    let accepted: Vec<&String> = matches.get_many(ACCEPT).into_iter().flatten().collect();
    let is_accepted = accepted.iter().any(|names| names.is_empty());
    if let Some(release) = &release {
        state_release(product, &mut said, release)?;
    }
    accepted
        .iter()
        .filter(|it| !it.is_empty())
        .try_for_each(|names| accept(product, &mut said, names))?;
    let properties = matches.get_many::<String>("property").into_iter().flatten();
    let mut repeated: Vec<_> =
        properties.flat_map(|it| ["--property".to_owned(), it.clone()]).collect();
    repeated.extend(
        accepted.iter().map(|it| format!("--{ACCEPT}={it}").trim_end_matches('=').to_owned()),
    );
    repeated.extend(
        matches.contains_id(MORE).then(|| "--".to_owned()).into_iter().chain(more(matches)),
    );
    let scopes = scopes(product, &said, release.as_ref());
    Ok(Asked { scopes, said, program, release, is_accepted, repeated })
}

/// # Errors
/// If the value of a flag is still a placeholder.
fn refuse_placeholder(flag: &str, value: &str) -> Result<(), Failure> {
    if value.starts_with('<') && value.ends_with('>') {
        return Err(Failure::Usage(format!(
            "--{flag} {value} is a placeholder. Replace each placeholder by the value for your servers."
        )));
    }
    Ok(())
}

/// Notes the release on the command line.
///
/// # Errors
/// If an image or a server names another major release.
fn state_release(product: &Product, said: &mut Said, release: &str) -> Result<(), Failure> {
    let major =
        |it: &str| it.split(|it: char| !it.is_ascii_digit()).find_map(|it| it.parse::<u32>().ok());
    let is_reported = !said.stated.insert(RELEASE.to_owned());
    // A retired setting names no exact release. It is compared with the other evidence.
    let is_exact = said.implied.iter().all(|(it, _)| it.fact != RELEASE);
    let other = said.releases.iter().find(|(.., it)| is_exact && major(it) != major(release));
    let Some((.., other)) = other else { return Ok(()) };
    // Relatives count their releases differently, and Galera's release is not that of the server
    // around it.
    let is_own = |it: &str| !it.trim_start_matches(&format!("{}-", product.name)).contains('-');
    if is_own(other) && is_own(release) && product.name != "galera" {
        return Err(Failure::Usage(format!(
            "--{RELEASE} {release} contradicts the input, which names release {other}. Correct the flag or the input."
        )));
    }
    said.not_understood.extend(
        (!is_reported).then(|| format!("a setting of release {other} in release {release}")),
    );
    Ok(())
}

/// Removes what the user has accepted by `names`, which are separated by commas.
///
/// # Errors
/// If a name is modelled or not in the input. A harmless one passes, so that a command still works
/// once Holdfast knows that setting.
fn accept(product: &Product, said: &mut Said, names: &str) -> Result<(), Failure> {
    for name in names.split(',').map(str::trim).filter(|name| !name.is_empty()) {
        let count =
            |said: &Said| said.skipped.len() + said.not_understood.len() + said.implied.len();
        let before = count(said);
        said.skipped.retain(|entry| plain(name_in(entry)) != plain(name));
        said.not_understood.retain(|entry| plain(name_in(entry)) != plain(name));
        said.implied.retain(|(implied, _)| plain(&implied.name) != plain(name));
        if count(said) == before && (product.setting(name).is_some() || !said.mentions(name)) {
            return Err(Failure::Usage(format!(
                "--{ACCEPT}={name}: nothing of this name was skipped or is unknown. Ask without it to see the names."
            )));
        }
    }
    said.read.push(format!("You have accepted that these do not matter: {names}."));
    Ok(())
}

/// The settings of a product in pasted lines, with its defaults.
///
/// # Errors
/// If a line is no setting that matters, or its value is invalid.
pub fn pasted_settings(
    product: &'static Product,
    words: &[String],
) -> Result<Chosen<'static>, Failure> {
    let mut said = Said::default();
    for line in lines(product, words.iter()) {
        let before = said.settings.len();
        said.read_pasted(product, std::slice::from_ref(&line))?;
        if said.settings.len() == before || !said.not_understood.is_empty() {
            let said = format!("{line}: {} has no such setting here", product.name);
            return Err(Failure::Usage(said));
        }
    }
    Ok(Chosen::new(product, said.settings.into_iter().map(|it| (it.name, it.value))))
}

/// Restates the error `misfit` in terms of the product's settings, instead of the protocol's.
pub(super) fn in_its_words(chosen: &Chosen<'_>, misfit: Failure) -> Failure {
    let written = chosen.written().join(", ");
    match misfit {
        Failure::Usage(said) if said.starts_with("--") && !written.is_empty() => {
            let problem = said.split_once(": ").map_or(&*said, |(_, problem)| problem);
            Failure::Usage(format!("{written}: {problem}"))
        }
        other => other,
    }
}

/// The flags after `--`.
#[must_use]
pub fn more(matches: &ArgMatches) -> Vec<String> {
    matches.get_many(MORE).into_iter().flatten().cloned().collect()
}
