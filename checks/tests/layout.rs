//! Tests of the layout of the sources: places of files, forbidden names, and lengths.

use std::collections::BTreeSet;

use crate::support::files::{assert_none, files, listed, name, root, text};

/// The maximum number of lines in a file, not counting the tests at its end.
const LONGEST_FILE: usize = 650;
const LONGEST_FUNCTION: usize = 80;

#[test]
fn the_top_level_has_the_expected_entries_only() {
    let expected = [
        "CHANGELOG.md",
        "CONTRIBUTING.md",
        "Cargo.lock",
        "Cargo.toml",
        "LICENSE",
        "README.md",
        "SECURITY.md",
        "checks",
        "deny.toml",
        "impl",
        "models",
        "rustfmt.toml",
        "spec-docs",
    ];
    let found: Vec<_> = listed(root())
        .iter()
        .map(|path| name(path))
        .filter(|name| !name.starts_with('.') && name != "target")
        .collect();
    assert_eq!(found, expected);
}

#[test]
fn the_search_and_the_guarantees_name_no_protocol() {
    let protocols = ["single_leader", "multi_leader", "leaderless"];
    let camel_case = ["SingleLeader", "MultiLeader", "Leaderless"];
    let mut problems = Vec::new();
    for folder in [
        "models/cluster/src",
        "models/contract/src",
        "models/reference/src/consistency",
        "checks/engine/search/src",
        "checks/engine/space/src",
    ] {
        let files = files(&root().join(folder), "rs");
        assert!(files.len() > 3, "{folder} was not found");
        for file in files {
            let text = text(&file);
            // Documentation of macros shows how a protocol uses them.
            let code = text.lines().filter(|line| !line.trim_start().starts_with("///"));
            for (index, line) in code.enumerate() {
                if protocols.iter().chain(&camel_case).any(|protocol| line.contains(protocol)) {
                    problems.push(format!("{}:{}: {line}", name(&file), index + 1));
                }
            }
        }
    }
    assert_none(&problems);
}

/// The folders of protocols, which are those with a state machine.
fn protocol_folders() -> Vec<std::path::PathBuf> {
    let has_machine = |folder: &std::path::PathBuf| folder.join("machine").is_dir();
    let packages = listed(&root().join("models"));
    let below = packages.iter().filter(|path| path.is_dir()).flat_map(|path| listed(path));
    let sources = packages.iter().cloned().chain(below).map(|package| package.join("src"));
    sources.filter(has_machine).collect()
}

#[test]
fn all_protocols_have_the_same_rooms() {
    let folders = protocol_folders();
    assert_eq!(folders.len(), 7);
    for folder in folders {
        let mut found: Vec<_> = listed(&folder).iter().map(|path| name(path)).collect();
        // The sharded protocol has no theorem, no single-replica check and no generated scenarios.
        let others = ["/proof", "/single_replica", "/guarantees.rs"];
        found.retain(|path| !others.iter().any(|room| path.ends_with(room)));
        let found = Vec::from_iter(found.iter().map(|path| path.trim_end_matches(".rs")));
        let rooms = ["check", "config", "definition", "lib", "machine", "scenarios"];
        assert_eq!(found, rooms.map(|room| name(&folder.join(room))));
    }
}

/// A tour names functions, and files below `machine/`.
#[test]
fn the_tours_name_what_exists() {
    let mut problems = Vec::new();
    for folder in protocol_folders() {
        let machine = folder.join("machine");
        let code: String = files(&machine, "rs").iter().map(|file| text(file)).collect();
        let tour = text(&folder.join("lib.rs"));
        let (_, tour) = tour.split_once("//! # A write").expect("it has a tour");
        let (tour, _) = tour.split_once("//! # Folders").expect("it lists its folders");
        let exists =
            |word: &&str| machine.join(word).exists() || code.contains(&format!("fn {word}("));
        let unknown = tour.split('`').skip(1).step_by(2).filter(|word| !exists(word));
        problems.extend(unknown.map(|word| format!("{}: {word}", name(&folder))));
    }
    assert_none(&problems);
}

#[test]
fn the_architecture_names_every_package() {
    let workspace: toml::Table = text(&root().join("Cargo.toml")).parse().expect("a manifest");
    let page = text(&root().join("spec-docs/ARCHITECTURE.md"));
    let members = workspace["workspace"]["members"].as_array().expect("a list");
    let members = members.iter().filter_map(toml::Value::as_str).map(str::to_owned);
    assert_none(&members.filter(|it| !page.contains(&format!("`{it}`"))).collect::<Vec<_>>());
}

#[test]
fn every_protocol_has_a_document_and_a_folder() {
    for protocol in holdfast_check::catalog::protocols() {
        // An architecture with several protocols has a folder of packages.
        let package = match protocol.name.strip_prefix("multi-leader") {
            Some("") => "multi-leader/convergent".to_owned(),
            Some(name) => format!("multi-leader/{}", name.trim_start_matches('-')),
            None => protocol.name.to_owned(),
        };
        let folder = root().join("models").join(package);
        assert!(folder.is_dir(), "{} has no package", protocol.name);
        let document = root()
            .join("spec-docs/specification")
            .join(folder.file_name().expect("it has a name"))
            .with_extension("md");
        assert!(document.is_file(), "{} has no document", protocol.name);
    }
}

#[test]
fn no_file_exceeds_the_length_limit() {
    let mut problems = Vec::new();
    for file in files(root(), "rs") {
        let lines = text(&file).lines().take_while(|line| *line != "mod tests {").count();
        if lines > LONGEST_FILE {
            problems.push(format!("{}: {lines} lines", name(&file)));
        }
    }
    assert_none(&problems);
}

#[test]
fn no_function_exceeds_the_length_limit() {
    let mut problems = Vec::new();
    for file in files(root(), "rs") {
        let text = text(&file);
        for (line, length) in functions(&text) {
            if length > LONGEST_FUNCTION {
                problems.push(format!("{}:{line}: {length} lines", name(&file)));
            }
        }
    }
    assert_none(&problems);
}

/// The functions in formatted code, with their first line and length.
fn functions(text: &str) -> Vec<(usize, usize)> {
    let lines: Vec<_> = text.lines().collect();
    let mut found = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let words: Vec<_> = line.split_whitespace().collect();
        let is_function = words.iter().position(|word| *word == "fn").is_some_and(|at| {
            let qualifiers = ["pub", "const", "async", "pub(crate)", "pub(super)", "unsafe"];
            words[..at].iter().all(|word| qualifiers.contains(word))
        });
        if is_function && !line.ends_with(['}', ';']) {
            let indent = &line[..line.len() - line.trim_start().len()];
            let (end, declared) = (format!("{indent}}}"), format!("{indent})"));
            let is_last =
                |line: &&str| **line == end || line.starts_with(&declared) && line.ends_with(';');
            let last = lines[index..].iter().position(is_last);
            // A method that a trait only declares has no body.
            let last = last.filter(|last| lines[index + last] == end);
            found.extend(last.map(|last| (index + 1, last + 1)));
        }
    }
    found
}

#[test]
fn the_length_of_functions_is_measured_correctly() {
    let code =
        "impl A {\n    pub fn one(\n        &self,\n    ) {\n        two()\n    }\n}\nfn b() {}\n";
    assert_eq!(functions(code), [(2, 5)]);
    let declared =
        "trait A {\n    fn one(\n        &self,\n    ) -> u8;\n\n    fn two(&self);\n}\n";
    assert_eq!(functions(declared), []);
}

#[test]
fn no_file_mentions_a_local_folder() {
    // Assembled, so that this file does not match.
    let foreign =
        [["shared", "/"], ["/wo", "rk/"], ["/ro", "ot/"], ["/ho", "me/"]].map(|p| p.concat());
    let mut problems = Vec::new();
    for extension in ["rs", "md", "toml", "json", "lock", "yml"] {
        for file in files(root(), extension) {
            for (index, line) in text(&file).lines().enumerate() {
                if foreign.iter().any(|folder| line.contains(folder)) {
                    problems.push(format!("{}:{}: {line}", name(&file), index + 1));
                }
            }
        }
    }
    assert_none(&problems);
}

/// Packages without unit tests or examples do not compile programs for them.
#[test]
fn packages_that_skip_tests_or_examples_have_none() {
    let mut problems = Vec::new();
    for manifest in files(root(), "toml").iter().filter(|file| file.ends_with("Cargo.toml")) {
        let listed: toml::Table = text(manifest).parse().expect("a manifest");
        let Some(library) = listed.get("lib") else { continue };
        let skips = |what: &str| library.get(what).and_then(toml::Value::as_bool) == Some(false);
        let folder = manifest.parent().expect("a file is in a folder").join("src");
        for file in files(&folder, "rs") {
            let text = text(&file);
            if skips("test") && text.contains("#[test]\n") {
                problems.push(format!("{}: its tests do not run", name(&file)));
            }
            if skips("doctest") && has_example(&text) {
                problems.push(format!("{}: its example does not run", name(&file)));
            }
        }
    }
    assert_none(&problems);
}

/// Whether the documentation has a block of Rust code.
fn has_example(text: &str) -> bool {
    let documentation =
        text.lines().filter_map(|line| line.trim_start().strip_prefix("//")?.get(1..));
    let fences = documentation.filter_map(|line| line.trim_start().strip_prefix("```"));
    fences.step_by(2).any(|language| !["text", "toml", "console"].contains(&language.trim()))
}

/// Each handwritten mutant replaces text that occurs once, and the mutants of a protocol have
/// unique names.
#[test]
fn every_seeded_fault_matches_the_sources_once() {
    let (mut problems, mut count) = (Vec::new(), 0);
    for file in files(&root().join("checks/mutation/written"), "toml") {
        let mut names = BTreeSet::new();
        let listed: toml::Table = text(&file).parse().expect("a file of faults");
        for fault in listed["fault"].as_array().expect("a list of faults") {
            let field = |name: &str| fault[name].as_str().expect("words").to_owned();
            let source = text(&root().join(field("file")));
            let found = source.matches(&field("find")).count();
            if found != 1 {
                problems.push(format!("{}: what it replaces occurs {found} times", field("id")));
            }
            if !names.insert(field("id")) {
                problems.push(format!("{}: two faults are called so", field("id")));
            }
        }
        count += names.len();
    }
    assert!(count > 200, "only {count} faults");
    assert_none(&problems);
}
