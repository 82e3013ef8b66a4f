//! Recognises formats that are not read, so that a refusal can name them.

use std::path::Path;

/// Each format with its file extensions and the starts of lines that are typical of it.
const FORMATS: &[(&str, &[&str], &[&str])] = &[
    ("a systemd unit file", &["service"], &["[Service]", "[Unit]", "ExecStart="]),
    ("a Dockerfile", &[], &["FROM "]),
    ("a shell script", &["sh", "bash"], &["#!/", "exec ", "docker run "]),
    ("HCL", &["hcl", "nomad"], &[]),
    ("XML", &["xml"], &["<?xml"]),
    ("a list of Erlang terms", &[], &["{rabbit,", "[{rabbit,", "{riak_"]),
    ("a template", &["j2", "erb", "tpl", "tmpl"], &["{%", "<%"]),
];

/// The format of a `file` with this `text`, if it looks like one that is not read.
#[must_use]
pub fn foreign_format(file: &Path, text: &str) -> Option<&'static str> {
    let lines = || text.lines().map(str::trim);
    let found = FORMATS.iter().find(|(_, extensions, starts)| {
        extensions.iter().any(|it| file.extension().is_some_and(|own| own == *it))
            || lines().any(|line| starts.iter().any(|start| line.starts_with(start)))
    });
    let first = lines().find(|line| !line.is_empty() && !line.starts_with('#'));
    let second_word = first.and_then(|line| line.split_whitespace().nth(1));
    let is_command = second_word.is_some_and(|word| word == "\\" || word.starts_with("--"));
    found.map(|(name, ..)| *name).or(is_command.then_some("a shell command"))
}
