//! Tests that a refactoring changes no name, scenario or help text.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::fs;
use std::path::Path;

use clap::{Command, CommandFactory};
use holdfast_check::catalog::{entries, protocols};
use holdfast_check::command::CommandLine;

use crate::support::binary::check;

/// The folder for [`a_refactoring_changes_no_definition`].
const FOLDER: &str = "HOLDFAST_DEFINITIONS";

type Names = BTreeMap<String, BTreeSet<String>>;

/// All names that are accepted, by kind.
fn accepted() -> Names {
    let protocols = protocols();
    let mut names = Names::new();
    let mut add = |kind: &str, name: &str| {
        names.entry(kind.to_owned()).or_default().insert(name.to_owned());
    };
    for protocol in &protocols {
        [protocol.name].iter().chain(protocol.aliases).for_each(|name| add("families", name));
        protocol.properties.iter().for_each(|property| add("properties", property.name));
        protocol.safeguards().iter().for_each(|safeguard| add("safeguards", safeguard));
    }
    for entry in entries(&protocols) {
        add("scenarios", entry.name);
        entry.rows.iter().for_each(|row| add("facts", row));
        for (statement, _) in &entry.claims {
            add("properties", statement.name);
            add(&format!("properties of {}", entry.name), statement.name);
        }
    }
    add_flags(&CommandLine::command(), "check", &mut add);
    names
}

/// Adds the flags of `command`, which is called `path`, and the commands below it with theirs.
fn add_flags(command: &Command, path: &str, add: &mut impl FnMut(&str, &str)) {
    for flag in command.get_arguments() {
        let others = flag.get_all_aliases().unwrap_or_default();
        let names = flag.get_long().into_iter().chain(others);
        names.for_each(|name| add(&format!("flags of {path}"), &format!("--{name}")));
    }
    for below in command.get_subcommands() {
        let names = [below.get_name()].into_iter().chain(below.get_all_aliases());
        names.for_each(|name| add(&format!("commands of {path}"), name));
        add_flags(below, &format!("{path} {}", below.get_name()), add);
    }
}

/// Each kind with its names indented below it, in lines of at most 140 columns.
fn listed(names: &Names) -> String {
    let mut text = String::new();
    for (kind, names) in names {
        text.push_str(kind);
        let mut width = usize::MAX;
        for name in names {
            if width.saturating_add(name.len()) >= 140 {
                text.push_str("\n   ");
                width = 3;
            }
            _ = write!(text, " {name}");
            width += name.len() + 1;
        }
        text.push('\n');
    }
    text
}

/// Every scenario with its definition and claims, in the order in which they are checked.
fn definitions() -> String {
    let mut text = String::new();
    for entry in entries(&protocols()) {
        let (name, rows, tier) = (entry.name, entry.rows, entry.tier);
        _ = writeln!(text, "{}: {}: {name} {rows:?} {tier:?}", entry.protocol, entry.section);
        _ = writeln!(text, "  {}\n  {}", entry.question, entry.put_as());
        _ = writeln!(text, "  {:?} {:?}", entry.environment.symmetry, entry.settings());
        for (statement, verdict) in &entry.claims {
            let (name, kind, sentence) = (statement.name, statement.kind, statement.sentence);
            _ = writeln!(text, "  {name} {verdict:?} ({kind:?}: {sentence})");
        }
    }
    text
}

/// The help of every command that asks a question.
fn helps() -> String {
    let command = CommandLine::command();
    let ask = command.find_subcommand("ask").expect("it is a command");
    let mut text = String::new();
    for below in ask.get_subcommands() {
        let help = check(&["ask", below.get_name(), "--help"]);
        _ = writeln!(text, "{}\n{}", below.get_name(), help.out);
    }
    text
}

/// Run it before a refactoring, which writes the definitions to the folder, and after it, which
/// compares them:
/// `HOLDFAST_DEFINITIONS=/tmp/definitions cargo test -p holdfast-check a_refactoring -- --ignored`.
#[test]
#[ignore = "compares two versions of the sources"]
fn a_refactoring_changes_no_definition() {
    let folder = std::env::var(FOLDER).expect("HOLDFAST_DEFINITIONS is a folder");
    fs::create_dir_all(&folder).expect("the folder can be written");
    let texts = [("names", listed(&accepted())), ("scenarios", definitions()), ("help", helps())];
    let mut changed = Vec::new();
    for (name, text) in texts {
        let file = Path::new(&folder).join(name).with_extension("txt");
        match fs::read_to_string(&file) {
            Ok(before) if before == text => {}
            Ok(_) => {
                let after = file.with_extension("after.txt");
                fs::write(&after, text).expect("the folder can be written");
                changed.push(format!("diff {} {}", file.display(), after.display()));
            }
            Err(_) => fs::write(&file, text).expect("the folder can be written"),
        }
    }
    assert!(changed.is_empty(), "definitions have changed:\n{}", changed.join("\n"));
}
