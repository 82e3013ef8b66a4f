//! Implements `check ask --cluster FILE` and `--design NAME`, by translating a node's cluster file
//! or a row of the table of designs into the flags of its protocol.

use std::ffi::OsString;
use std::path::Path;

use holdfast_cluster_file::{ConfigError, Source};

use crate::catalog::{AnyProtocol, find_protocol, protocols};
use crate::error::Failure;
use holdfast_text::unknown;

/// The command line `words` with `--cluster FILE` after `ask` replaced by the protocol and its
/// flags. Flags that follow take the place of the file's.
///
/// # Errors
/// If the file cannot be read, or nodes would refuse its structure or its policies.
pub(crate) fn spelt_out(mut words: Vec<OsString>) -> Result<Vec<OsString>, Failure> {
    let Some(ask) = words.iter().position(|word| word == "ask") else { return Ok(words) };
    if let Some(design) = words.get(ask + 1).and_then(|it| abbreviated(it.to_str()?)) {
        words.splice(ask + 1..=ask + 1, ["--design".into(), design.into()]);
    }
    let Some(at) =
        (ask..words.len()).find(|at| words[*at] == "--cluster" || words[*at] == "--design")
    else {
        return Ok(words);
    };
    let Some(file) = words.get(at + 1).cloned() else { return Ok(words) };
    let is_design = words[at] == "--design";
    words.drain(at..=at + 1);
    let given = flags(&words[ask..]);
    let (protocol, mut settings) = if is_design {
        design(&protocols(), &file.to_string_lossy())?
    } else {
        settings_of(&protocols(), Path::new(&file), &given)?
    };
    settings.retain(|(name, _)| given.iter().all(|(other, _)| other != name));
    let flags = settings.into_iter().flat_map(|(name, value)| [format!("--{name}"), value]);
    let flags = flags.chain(is_design.then(|| "--whole-row".to_owned()));
    let read = std::iter::once(protocol.to_owned()).chain(flags).map(OsString::from);
    words.splice(ask + 1..ask + 1, read.collect::<Vec<_>>());
    Ok(words)
}

/// The one design whose name begins with `word`, such as `semi-sync`, unless it names a protocol.
fn abbreviated(word: &str) -> Option<&'static str> {
    let protocols = protocols();
    let designs = protocols.iter().flat_map(|it| &it.designs).map(|it| it.name);
    let [only] = Vec::from_iter(designs.filter(|it| it.starts_with(word)))[..] else { return None };
    (word.len() > 3 && find_protocol(&protocols, word).is_err()).then_some(only)
}

fn design(protocols: &[AnyProtocol], name: &str) -> Result<(&'static str, Settings), Failure> {
    let all = || protocols.iter().flat_map(|of| of.designs.iter().map(|it| (of.name, it)));
    let (protocol, design) = all()
        .find(|(_, it)| it.name == name.trim_start_matches("design-"))
        .ok_or_else(|| Failure::Usage(unknown("design", name, all().map(|(_, it)| it.name))))?;
    Ok((
        protocol,
        design.settings.iter().map(|it| (it.flag.to_owned(), it.value.clone())).collect(),
    ))
}

/// The flags among `words`, each with the word after it or the text behind its `=`.
fn flags(words: &[OsString]) -> Vec<(&str, &str)> {
    let text = |at: usize| words.get(at).and_then(|word| word.to_str());
    let flag = |at| {
        let name = text(at)?.strip_prefix("--")?;
        Some(name.split_once('=').unwrap_or((name, text(at + 1).unwrap_or_default())))
    };
    (0..words.len()).filter_map(flag).collect()
}

/// Settings by name with their values.
pub(in crate::command) type Settings = Vec<(String, String)>;

/// The protocol of the cluster file at `path`, and its settings. The flags in `instead` take the
/// place of the file's.
pub(in crate::command) fn settings_of(
    protocols: &[AnyProtocol],
    path: &Path,
    instead: &[(&str, &str)],
) -> Result<(&'static str, Settings), Failure> {
    let read = || -> Result<_, ConfigError> {
        let text = Source::load(path)?;
        let source = Source::new(path, &text);
        for definition in protocols {
            if let Some(settings) = crate::cluster_file::settings(definition, &source, instead)? {
                let settings = settings.into_iter().map(|one| (one.flag.to_owned(), one.value));
                return Ok((definition.name, settings.collect()));
            }
        }
        let protocol = source.protocol()?;
        let problem = match find_protocol(protocols, protocol.get_ref()) {
            Ok(_) => format!("nodes run no protocol called \"{}\"", protocol.get_ref()),
            Err(unknown) => unknown.to_string(),
        };
        Err(source.wrong(protocol.span(), "protocol", problem))
    };
    read().map_err(|error| Failure::Usage(error.to_string()))
}
