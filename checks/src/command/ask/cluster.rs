//! `check ask --cluster FILE`: the configuration that a node's own file describes.
//!
//! Policies in cluster files are the settings of the protocol, under the same names.

use std::ffi::OsString;
use std::path::Path;

use toml::{Table, Value};

use crate::catalog::{Family, families, family};
use crate::error::Failure;
use crate::files::{failed, invalid};

/// Sizes that do not matter for the few updates of a model.
const SIZES: [&str; 4] = ["batch", "compact-after", "compact-keeping", "lag-limit"];

/// The command line `words` with `--cluster FILE` after `ask` replaced by the family and its flags.
///
/// # Errors
/// If the file cannot be read, or has a policy that is no flag.
pub(crate) fn spelt_out(mut words: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    let Some(ask) = words.iter().position(|word| word == "ask") else { return Ok(words) };
    let Some(at) = (ask..words.len()).find(|at| words[*at] == "--cluster") else {
        return Ok(words);
    };
    let Some(file) = words.get(at + 1) else { return Ok(words) };
    let (family, settings) = settings_of(&families(), Path::new(file))?;
    let flags = settings.into_iter().flat_map(|(name, value)| [format!("--{name}"), value]);
    words.drain(at..=at + 1);
    let read = std::iter::once(family.to_owned()).chain(flags).map(OsString::from);
    words.splice(ask + 1..ask + 1, read.collect::<Vec<_>>());
    Ok(words)
}

/// Settings by name with their values.
pub(in crate::command) type Settings = Vec<(String, String)>;

/// The family of the cluster file at `path`, and its settings.
pub(in crate::command) fn settings_of(
    families: &[Family],
    path: &Path,
) -> Result<(&'static str, Settings), Failure> {
    let text = std::fs::read_to_string(path).map_err(failed("reading the cluster file", path))?;
    let wrong = |problem: String| invalid(path, problem);
    let file: Table = text.parse().map_err(|error: toml::de::Error| wrong(error.to_string()))?;
    let said = |key: &str| file.get(key).ok_or_else(|| wrong(format!("{key} is missing")));
    let protocol = said("protocol")?.as_str().unwrap_or_default();
    let family = family(families, protocol.rsplit('/').next().unwrap_or(protocol))
        .map_err(|error| wrong(format!("protocol: {error}")))?;
    let replicas = said("replicas")?.as_array().map_or(0, Vec::len);
    let empty = Table::new();
    let policies = match file.get("policies") {
        None => &empty,
        Some(policies) => {
            policies.as_table().ok_or_else(|| wrong("policies is no table".to_owned()))?
        }
    };
    let known: Vec<_> = family.choices()?.into_iter().map(|choice| choice.name).collect();
    let settings = settings(&known, policies, replicas);
    let unknown =
        |name| wrong(format!("policies.{name}: there is no such policy of {}", family.name));
    Ok((family.name, settings.map_err(unknown)?))
}

/// The settings for `policies` with this number of participants, or the name of an unknown one.
fn settings(known: &[&str], policies: &Table, participants: usize) -> Result<Settings, String> {
    let mut settings = Vec::new();
    // The policies of the log below a protocol are in a table of their own.
    let log = policies.get("log").and_then(Value::as_table);
    let own = policies.iter().filter(|(_, value)| !value.is_table());
    for (name, value) in own.chain(log.into_iter().flatten()) {
        if SIZES.contains(&name.as_str()) {
            continue;
        }
        if !known.contains(&name.as_str()) {
            return Err(name.clone());
        }
        settings.push((name.clone(), word(value)));
    }
    // With appointed leaders, the last participant is the controller, which stores no data.
    let appoints = settings.iter().any(|(_, value)| value.starts_with("appointed"));
    let replicas = participants.saturating_sub(usize::from(appoints));
    settings.push(("replicas".to_owned(), replicas.to_string()));
    if known.contains(&"n") && !policies.contains_key("n") {
        settings.push(("n".to_owned(), replicas.to_string()));
    }
    Ok(settings)
}

/// A TOML value as the value of a setting.
fn word(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(word).collect::<Vec<_>>().join(","),
        Value::Integer(_)
        | Value::Float(_)
        | Value::Boolean(_)
        | Value::Datetime(_)
        | Value::Table(_) => value.to_string(),
    }
}
