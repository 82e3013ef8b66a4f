//! Tests that released names are still accepted, and that a refactoring changes no definition.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::fs;
use std::path::Path;

use clap::{Command, CommandFactory};
use holdfast_check::catalog::{entries, families, find};
use holdfast_check::command::CommandLine;

use crate::support::binary::check;
use crate::support::files::root;

/// Released names: a heading, and below it the names, indented.
const RELEASED: &str = include_str!("released.txt");

/// The heading of the versions whose names are listed.
const VERSIONS: &str = "versions";

/// The start of the heading of a scenario's properties.
const PROPERTIES_OF: &str = "properties of ";

/// The folder for [`a_refactoring_changes_no_definition`].
const FOLDER: &str = "HOLDFAST_DEFINITIONS";

type Names = BTreeMap<String, BTreeSet<String>>;

/// All names that are accepted, by kind.
fn accepted() -> Names {
    let families = families();
    let mut names = Names::new();
    let mut add = |kind: &str, name: &str| {
        names.entry(kind.to_owned()).or_default().insert(name.to_owned());
    };
    for family in &families {
        [family.name].iter().chain(family.aliases).for_each(|name| add("families", name));
        family.properties.iter().for_each(|property| add("properties", property.name));
        family.safeguards.iter().for_each(|safeguard| add("safeguards", safeguard));
    }
    for entry in entries(&families) {
        add("scenarios", entry.name);
        entry.rows.iter().for_each(|row| add("facts", row));
        for (statement, _) in &entry.claims {
            add("properties", statement.name);
            add(&format!("{PROPERTIES_OF}{}", entry.name), statement.name);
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

/// The names as in the list of released ones, in lines of at most 140 columns.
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

fn released() -> Names {
    let (mut names, mut kind) = (Names::new(), "");
    for line in RELEASED.lines() {
        if line.starts_with(' ') {
            let listed = line.split_whitespace().map(str::to_owned);
            names.entry(kind.to_owned()).or_default().extend(listed);
        } else {
            kind = line;
        }
    }
    names
}

#[test]
fn released_names_are_accepted() {
    let (accepted, families, mut released) = (accepted(), families(), released());
    let versions = released.remove(VERSIONS).unwrap_or_default();
    assert!(versions.contains(env!("CARGO_PKG_VERSION")), "see \"Making a release\"");
    let is_accepted = |kind: &str, name: &str| match kind.strip_prefix(PROPERTIES_OF) {
        Some(scenario) => {
            find(&families, scenario).is_ok_and(|it| it.property(name).is_ok())
                || check(&["explain", scenario, name]).code == 0
        }
        None => accepted.get(kind).is_some_and(|it| it.contains(name)),
    };
    let all = released.iter().flat_map(|(kind, names)| names.iter().map(move |it| (kind, it)));
    let missing = Vec::from_iter(all.filter(|(kind, name)| !is_accepted(kind, name)));
    assert!(missing.is_empty(), "no longer accepted: {missing:?}");
}

#[test]
#[ignore = "rewrites released.txt for a release"]
fn the_names_of_this_version_are_released() {
    let (mut names, version) = (released(), env!("CARGO_PKG_VERSION").to_owned());
    for (kind, new) in accepted().into_iter().chain([(VERSIONS.to_owned(), [version].into())]) {
        names.entry(kind).or_default().extend(new);
    }
    fs::write(root().join("checks/tests/released.txt"), listed(&names)).expect("it is writable");
}

/// Every scenario with its definition and claims, in the order in which they are checked.
fn definitions() -> String {
    let mut text = String::new();
    for entry in entries(&families()) {
        let (name, rows, tier) = (entry.name, entry.rows, entry.tier);
        _ = writeln!(text, "{}: {}: {name} {rows:?} {tier:?}", entry.family, entry.section);
        _ = writeln!(text, "  {}\n  {}", entry.question, entry.put_as);
        _ = writeln!(text, "  {:?} {:?}", entry.environment.symmetry, entry.settings);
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

#[test]
fn the_generator_of_walks_keeps_its_path_and_its_numbers() {
    assert_eq!(holdfast_space::walk::Random(0).next(), 0xe220_a839_7b1d_cdaf);
}

/// `.ci/semver` cannot follow these into the packages of the theorems.
#[test]
#[allow(deprecated, unused_imports, reason = "the imports are what is tested")]
fn the_theorems_keep_their_paths() {
    use holdfast_models::leaderless::proof::{
        QUORUM_READS, QUORUM_REGISTER, ReadQuorum, Registers, Version, WriteQuorum,
    };
    use holdfast_models::leaderless::proof::{Replica as _, Request as _};
    use holdfast_models::multi_leader::certification::proof::{Decisions, FIRST_COMMITTER_WINS};
    use holdfast_models::multi_leader::certification::proof::{Replica as _, Transaction as _};
    use holdfast_models::multi_leader::convergent::proof::{
        CONVERGENCE, Copies, Replica as _, Update,
    };
    use holdfast_models::multi_leader::home_region::proof::ONE_HOME;
    use holdfast_models::multi_leader::locking::proof::{
        Key, Locks, Replica as _, TWO_PHASE_LOCKING, Transaction,
    };
    use holdfast_models::single_leader::proof::in_sync::{IN_SYNC_SET, InSync};
    use holdfast_models::single_leader::proof::joint::{JOINT_CONSENSUS, Joint, Majority, Members};
    use holdfast_models::single_leader::proof::{
        AckQuorum, Entry, Epoch, REPLICATED_LOG, Read, Replica, Replicas, Request, VoteQuorum,
    };

    let theorems = [
        QUORUM_READS,
        QUORUM_REGISTER,
        FIRST_COMMITTER_WINS,
        CONVERGENCE,
        ONE_HOME,
        TWO_PHASE_LOCKING,
        IN_SYNC_SET,
        JOINT_CONSENSUS,
        REPLICATED_LOG,
    ];
    let families = families();
    for theorem in theorems {
        assert!(
            families.iter().flat_map(|it| it.theorems).any(|it| it.name == theorem.name),
            "{}",
            theorem.name
        );
    }
}
