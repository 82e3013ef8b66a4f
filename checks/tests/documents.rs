//! Tests of the documents: generated sections are up to date, and all mentioned names exist.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::support::binary::check;
use crate::support::files::{assert_none, files, name, root, text};
use clap::CommandFactory;
use holdfast_check::catalog::{entries, find, find_protocol, protocols};
use holdfast_check::command::{CommandLine, Limits};
use holdfast_check::document::{Pages, REWRITE, Records};
use holdfast_check::scenarios::explore;
use holdfast_cluster_file::Source;
use holdfast_judge::data::Data;
use holdfast_models::cluster::Tier;
use holdfast_models::consistency::Guarantee;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::invariants::INVARIANTS;

/// Names in snake case of other projects, each with its owner.
const SNAKE_ELSEWHERE: &[(&str, &str)] = &[
    ("acquired_at", "logs of locks"),
    ("flush_log_at_trx_commit", "MySQL"),
    ("released_at", "logs of locks"),
    ("remote_apply", "PostgreSQL"),
    ("remote_write", "PostgreSQL"),
    ("rpl_semi_sync", "MySQL"),
    ("synchronous_standby_names", "PostgreSQL"),
];

/// Flags of the test suite of Redis.
const FLAGS_ELSEWHERE: &[&str] = &["singledb", "ignore-encoding", "ignore-digest"];

/// Files of other projects.
const FILES_ELSEWHERE: &[&str] = &["src/backend/replication/syncrep.c", "client-1/operations.json"];

fn documents() -> Vec<PathBuf> {
    let mut documents = files(&root().join("spec-docs"), "md");
    documents.push(root().join("README.md"));
    documents.retain(|file| file.exists());
    assert!(documents.len() > 3, "the documents were not found");
    documents
}

/// The text in backticks in a document, with its line, without fenced blocks.
fn mentioned(text: &str) -> Vec<(usize, &str)> {
    let mut fenced = false;
    let mut found = Vec::new();
    for (index, line) in text.lines().enumerate() {
        if line.trim_start().starts_with("```") {
            fenced = !fenced;
        } else if !fenced {
            found.extend(line.split('`').skip(1).step_by(2).map(|word| (index + 1, word)));
        }
    }
    found
}

/// All text in backticks in all documents, with its place.
fn mentions() -> Vec<(String, String)> {
    let mut all = Vec::new();
    for file in documents() {
        let text = text(&file);
        for (line, word) in mentioned(&text) {
            all.push((format!("{}:{line}", name(&file)), word.to_owned()));
        }
    }
    all
}

/// A command of `check` that a document shows, in backticks or in a fenced block.
struct Shown {
    place: String,
    /// The words after the program's name.
    words: Vec<String>,
    /// Whether it runs a user's package, whose scenarios are not the built-in ones.
    is_own: bool,
}

fn commands() -> Vec<Shown> {
    let mut texts = mentions();
    for file in documents() {
        let mut fenced = false;
        for (index, line) in text(&file).lines().map(str::trim_start).enumerate() {
            fenced ^= line.starts_with("```");
            texts.extend(fenced.then(|| (format!("{}:{}", name(&file), index + 1), line.into())));
        }
    }
    let programs = ["cargo run --bin check -- ", "holdfast check ", "holdfast ", "check "];
    let shown = texts.into_iter().filter_map(|(place, text)| {
        let text = text.trim_start_matches("$ ");
        let own = text.strip_prefix("cargo run -- ");
        let rest = own.or(programs.iter().find_map(|it| text.strip_prefix(it)))?;
        // Two spaces, a comment or a redirection end the command.
        let words = rest.split(' ').take_while(|it| !["", "#", "|", ">"].contains(it));
        Some(Shown { place, words: words.map(str::to_owned).collect(), is_own: own.is_some() })
    });
    shown.collect()
}

fn is_word(word: &str, separator: char) -> bool {
    let parts: Vec<_> = word.split(separator).collect();
    parts.len() > 1
        && parts.iter().all(|part| {
            !part.is_empty() && part.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
        })
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn generated_sections_are_up_to_date() {
    assert!(root().join("README.md").exists(), "there is no README.md");
    let protocols = protocols();
    let pages = Pages::read(root(), &protocols).expect("the markers are right");
    assert!(pages.sections() > 0, "nothing is generated");
    let records = Records::read(root()).expect("the records can be read");
    let (quick, thorough): (Vec<_>, Vec<_>) =
        pages.scenarios(&protocols).into_iter().partition(|entry| entry.tier == Tier::Quick);
    let recorded: Result<Vec<_>, _> =
        thorough.into_iter().map(|entry| records.outcome(entry)).collect();
    // Before exploring, since a missing record fails the test anyway.
    let recorded = recorded.unwrap_or_else(|failure| panic!("{failure}"));
    let mut outcomes = explore(quick, &Limits::default(), false);
    outcomes.extend(recorded);
    let stale = pages.stale(&protocols, outcomes);
    let sections = stale.iter().flat_map(|page| {
        let sections = page.sections.iter();
        sections.map(|(line, title)| format!("{}:{line}: {title}", name(&page.file)))
    });
    let sections: Vec<_> = sections.collect();
    assert!(sections.is_empty(), "\n{}\nto mend it: {REWRITE}", sections.join("\n"));
    let lacking = documents().into_iter().filter(|file| text(file).contains(" has no such trace."));
    assert_none(
        &lacking.map(|file| format!("{}: a trace is missing", name(&file))).collect::<Vec<_>>(),
    );
}

#[test]
fn the_manual_has_at_most_sixty_thousand_handwritten_words() {
    let pages = files(&root().join("spec-docs"), "md");
    let pages = String::from_iter(pages.iter().map(|file| text(file)));
    let pages = pages.replace("<!-- measured", "<!-- generated");
    let handwritten =
        pages.split("<!-- end ").filter_map(|part| part.split("<!-- generated").next());
    let words = handwritten.flat_map(str::split_whitespace).count();
    assert!(words <= 60_000, "the manual has {words} handwritten words: leave a point out");
}

/// `check document` refuses an input without a rule. This finds a section of rules that no page
/// asks for.
#[test]
fn every_rule_of_a_handler_is_in_its_specification() {
    let mut missing = Vec::new();
    let several = ["convergent", "certification", "home-region", "locking"];
    let several = several.map(|protocol| format!("multi-leader/{protocol}"));
    for protocol in several.iter().map(String::as_str).chain(["single-leader", "leaderless"]) {
        let page =
            format!("spec-docs/specification/{}.md", protocol.trim_start_matches("multi-leader/"));
        let page = text(&root().join(page));
        let others = text(&root().join("spec-docs/specification/other-settings.md"));
        let link = format!("(../../models/{protocol}/");
        let page = page + &others;
        // A rule's heading may wrap before the link to its handler.
        let rules = page.split("\n- **").filter_map(|rule| rule.split_once("** "));
        let is_own = |text: &str| text.split("\n  1. ").next().is_some_and(|it| it.contains(&link));
        let listed = Vec::from_iter(rules.filter(|(_, text)| is_own(text)).map(|(rule, _)| rule));
        let handlers = files(&root().join(format!("models/{protocol}/src/machine")), "rs");
        let handlers: String = handlers.iter().map(|file| text(file)).collect();
        let handlers = handlers.replace("/// # Core rule ", "/// # Rule ");
        let rules = handlers.split("/// # Rule ").skip(1).filter_map(|rule| rule.split(':').next());
        let absent = rules.filter(|rule| !listed.contains(rule));
        missing.extend(absent.map(|rule| format!("{protocol}: rule {rule}")));
    }
    assert_none(&missing);
}

/// An example may be smaller than a real cluster. It may also lack one safeguard or change one
/// setting, to show what that is for.
#[test]
fn the_examples_of_a_specification_have_the_settings_of_its_rules() {
    let (protocols, mut problems) = (protocols(), Vec::new());
    let sizes = ["replicas", "members", "batch", "compact-after", "compact-keeping"];
    let changed = [
        ("query-without-write-back", "write-back"),
        ("last-arrival-wins-in-causal-order", "register"),
        ("silent-home-was-not-gone", "disaster"),
    ];
    let pages = files(&root().join("spec-docs/specification"), "md");
    let pages: String = pages.iter().map(|file| text(file)).collect();
    let examples = Vec::from_iter(pages.split("<!-- generated: counterexample ").skip(1));
    assert!(examples.len() >= 12, "{}", examples.len());
    for scenario in examples.iter().filter_map(|rest| rest.split(' ').next()) {
        let entry = find(&protocols, scenario).expect(scenario);
        let protocol = find_protocol(&protocols, entry.protocol).expect(scenario);
        let replicas = (0..3).map(|id| format!("[[replicas]]\nid = {id}\npeers = \"a:1\"\n"));
        let head = format!("name = \"a\"\nkey = \"a\"\nprotocol = \"{}\"\n", protocol.name);
        let file = head + &replicas.collect::<String>();
        let nodes = holdfast_check::cluster_file::settings(
            protocol,
            &Source::new(Path::new("a"), &file),
            &[],
        );
        let nodes = nodes.expect("the file is valid").expect("nodes run the protocol");
        let nodes = protocol.configured(nodes.into_iter().map(|it| (it.flag.to_owned(), it.value)));
        let (nodes, own) = (nodes.expect("the defaults are valid").settings(), &entry.settings());
        let differing =
            nodes.iter().chain(*own).filter(|it| nodes.contains(it) != own.contains(it));
        let differing = differing.filter(|it| it.flag != "without" && !sizes.contains(&it.flag));
        let differing = differing.filter(|it| !changed.contains(&(scenario, it.flag)));
        problems.extend(differing.map(|it| format!("{scenario}: {} {}", it.flag, it.value)));
    }
    assert_none(&problems);
}

#[test]
fn every_mentioned_scenario_and_property_exists() {
    let protocols = protocols();
    // The foundation of every scenario, a meaning for the judge, features of packages, a program,
    // and a file on disk.
    let others = [
        "if-absent",
        "no-handler-panics",
        "model-checking",
        "scale-out",
        "long-tests",
        "seed-faults",
        "holdfast-judge",
        "holdfast-stateright",
        "saved-writes",
        "unrepeated-writes",
        "cluster-time",
    ];
    let mut known: BTreeSet<String> = others.map(str::to_owned).into();
    known.extend(INVARIANTS.iter().map(|invariant| invariant.name.to_owned()));
    for protocol in &protocols {
        known.insert(protocol.name.to_owned());
        known.extend(protocol.name.strip_prefix("multi-leader-").map(str::to_owned));
        known.extend(protocol.designs.iter().map(|it| it.name.to_owned()));
        known.extend(protocol.safeguards().iter().map(|it| (*it).to_owned()));
        for choice in protocol.choices().into_iter().flatten() {
            known.insert(choice.name.to_owned());
            known.extend(choice.value);
        }
        known.extend(protocol.theorems.iter().map(|theorem| theorem.name.to_owned()));
        known.extend(protocol.properties.iter().map(|property| property.name.to_owned()));
        let single_replica = protocol.single_replica_cases();
        let claims = single_replica.iter().flat_map(|scenario| &scenario.claims);
        known.extend(claims.map(|(property, _)| property.name.to_owned()));
        let Some(generated) = protocol.generated() else { continue };
        known.extend(generated.features().into_iter().map(str::to_owned));
        let scenarios =
            ["", "election=pre-vote+read"].into_iter().flat_map(|it| generated.scenario(it));
        for scenario in scenarios.chain(generated.walked()) {
            known.extend(scenario.claims.iter().map(|(property, _)| property.name.to_owned()));
        }
    }
    for entry in entries(&protocols) {
        known.insert(entry.name.to_owned());
        known.extend(entry.claims.iter().map(|(property, _)| property.name.to_owned()));
        known.extend(entry.settings().iter().map(|setting| setting.value.clone()));
    }
    let is_judged = |word: &str| word.parse::<Data>().is_ok();
    let is_known =
        |word: &str| known.contains(word) || word.parse::<Guarantee>().is_ok() || is_judged(word);
    let unknown = mentions().into_iter().filter(|(_, word)| is_word(word, '-') && !is_known(word));
    let unknown: Vec<_> = unknown.map(|(place, word)| format!("{place}: {word}")).collect();
    assert_none(&unknown);
}

#[test]
fn every_scenario_property_and_theorem_in_a_command_exists() {
    let (protocols, mut unknown, mut count) = (protocols(), Vec::new(), 0);
    let theorems = Vec::from_iter(protocols.iter().flat_map(|it| it.theorems).map(|it| it.name));
    // Placeholders such as SCENARIO are in capitals.
    let is_name = |word: &&str| word.starts_with(|c: char| c.is_ascii_lowercase());
    for Shown { place, words, .. } in commands().iter().filter(|it| !it.is_own) {
        let words = Vec::from_iter(words.iter().map(String::as_str).take_while(is_name));
        let exists = match words[..] {
            ["explain" | "explore", scenario, ref property @ ..] => {
                let entry = find(&protocols, scenario);
                entry.is_ok_and(|it| property.iter().all(|name| it.property(name).is_ok()))
                    || RandomRuns::named(&protocols, scenario).is_some()
                    // Only the command knows the cells of the table of designs.
                    || check(&[&["explain"], &words[1..]].concat()).code == 0
            }
            ["reenact", name, ..] => {
                find(&protocols, name).is_ok() || holdfast_databases::products::find(name).is_some()
            }
            ["prove", theorem] => theorems.contains(&theorem),
            _ => continue,
        };
        count += 1;
        unknown.extend((!exists).then(|| format!("{place}: {}", words.join(" "))));
    }
    assert!(count > 80, "only {count} commands were found");
    assert_none(&unknown);
}

/// The long flags of `command` and of all commands below it.
fn flags(command: &clap::Command) -> BTreeSet<String> {
    let own = command.get_arguments().flat_map(|flag| {
        flag.get_long().into_iter().chain(flag.get_all_aliases().unwrap_or_default())
    });
    own.map(str::to_owned).chain(command.get_subcommands().flat_map(flags)).collect()
}

/// A test of the program `holdfast` parses the whole commands of the manual. This test covers the
/// rest: flags that a sentence names without a command, and the commands of users' packages.
#[test]
fn every_mentioned_flag_and_every_command_of_a_package_exists() {
    let mut program = CommandLine::command();
    // This adds `--help`.
    program.build();
    // This package cannot link the other programs, so their flags are looked up in their sources.
    let others = ["impl/src/cli", "checks/mutation/seed-faults"];
    let others = others.iter().flat_map(|folder| files(&root().join(folder), "rs"));
    let (others, known) = (String::from_iter(others.map(|file| text(&file))), flags(&program));
    let is_known = |flag: &str| {
        known.contains(flag)
            || FLAGS_ELSEWHERE.contains(&flag)
            || others.contains(&format!("    {}: ", flag.replace('-', "_")))
    };
    let mut texts = mentions();
    texts.retain(|(_, text)| text.starts_with("--"));
    let mut unknown = Vec::new();
    for Shown { place, words, .. } in commands().into_iter().filter(|it| it.is_own) {
        let command = words.first().filter(|it| !it.starts_with('-'));
        let missing = command.filter(|it| program.find_subcommand(it).is_none());
        unknown.extend(missing.map(|it| format!("{place}: {it}")));
        texts.push((place, words.join(" ")));
    }
    assert!(texts.len() > 100, "only {} flags and commands were found", texts.len());
    for (place, text) in texts {
        let named = text.split([' ', '=']).filter_map(|word| word.strip_prefix("--"));
        let named = named.filter(|it| it.starts_with(char::is_alphabetic));
        unknown.extend(named.filter(|it| !is_known(it)).map(|it| format!("{place}: --{it}")));
    }
    assert_none(&unknown);
}

#[test]
fn every_mentioned_function_field_and_test_exists() {
    let sources: String = ["models", "impl", "checks"]
        .iter()
        .flat_map(|folder| files(&root().join(folder), "rs"))
        .map(|file| text(&file))
        .collect();
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let words: BTreeSet<_> = sources.split(|c| !is_part(c)).collect();
    let tests: BTreeSet<_> = sources
        .split("#[test]\n")
        .skip(1)
        .filter_map(|rest| rest.split_once("fn ")?.1.split('(').next())
        .collect();
    let mut unknown = Vec::new();
    for (place, word) in mentions() {
        let (start, is_cut) = match word.strip_suffix('…') {
            Some(start) => (start, true),
            None => (word.as_str(), false),
        };
        if !is_word(start, '_') || SNAKE_ELSEWHERE.iter().any(|(name, _)| *name == start) {
            continue;
        }
        // Only names of tests are so long that they are abbreviated.
        let exists = if is_cut {
            tests.iter().any(|test| test.starts_with(start))
        } else {
            words.contains(start)
        };
        if !exists {
            unknown.push(format!("{place}: {word}"));
        }
    }
    assert_none(&unknown);
}

#[test]
fn every_mentioned_type_and_variant_exists() {
    let sources: String =
        files(&root().join("models"), "rs").iter().map(|file| text(file)).collect();
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let words: BTreeSet<_> = sources.split(|c| !is_part(c)).collect();
    let mut unknown = Vec::new();
    for (place, word) in mentions() {
        let Some((owner, member)) = word.split_once("::") else { continue };
        let member = member.split(|c| !is_part(c)).next().unwrap_or_default();
        if !words.contains(owner) || !words.contains(member) {
            unknown.push(format!("{place}: {word}"));
        }
    }
    assert_none(&unknown);
}

#[test]
fn every_mentioned_file_exists() {
    let mut missing = Vec::new();
    for (place, word) in mentions() {
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "/_-.".contains(c);
        let is_path = word.contains('/') && word.chars().all(is_plain) && word != "I/O";
        let exists = root().join(&word).exists();
        if is_path && !exists && !FILES_ELSEWHERE.contains(&word.as_str()) {
            missing.push(format!("{place}: {word}"));
        }
    }
    assert_none(&missing);
}

#[test]
fn every_listed_foreign_name_is_mentioned() {
    let mentioned: BTreeSet<_> = mentions().into_iter().map(|(_, word)| word).collect();
    let words =
        SNAKE_ELSEWHERE.iter().map(|(word, _)| *word).chain(FILES_ELSEWHERE.iter().copied());
    let stale = words.filter(|word| !mentioned.contains(*word)).map(str::to_owned);
    assert_none(&stale.collect::<Vec<_>>());
}

#[test]
fn every_link_leads_to_an_existing_file_and_heading() {
    let mut broken = Vec::new();
    for file in documents() {
        let text = text(&file);
        let inline = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        let defined =
            text.lines().filter_map(|it| Some(it.strip_prefix('[')?.split_once("]: ")?.1));
        for target in inline.chain(defined) {
            if target.contains("://") || target.contains(' ') {
                continue;
            }
            let (path, heading) = target.split_once('#').unwrap_or((target, ""));
            let folder = file.parent().unwrap_or(root());
            let linked = if path.is_empty() { file.clone() } else { folder.join(path) };
            let has_place = || match heading.rsplit_once("-L") {
                // A range of lines, such as a test vector.
                Some((_, last)) => last
                    .parse()
                    .is_ok_and(|last: usize| last <= self::text(&linked).lines().count()),
                None => heading.is_empty() || headings(&linked).contains(heading),
            };
            if !linked.exists() || !has_place() {
                broken.push(format!("{}: {target}", name(&file)));
            }
        }
    }
    assert_none(&broken);
}

/// The headings of a document, in the form of links.
fn headings(file: &Path) -> BTreeSet<String> {
    let anchor = |heading: &str| {
        let words = heading.trim().to_lowercase().replace(' ', "-");
        words.chars().filter(|c| c.is_alphanumeric() || "-_".contains(*c)).collect()
    };
    let text = text(file);
    let headings = text.lines().filter(|line| line.starts_with('#'));
    headings.map(|line| anchor(line.trim_start_matches('#'))).collect()
}

#[test]
fn every_page_that_code_names_exists() {
    let (mut broken, mut count) = (Vec::new(), 0);
    let sources = [files(root(), "rs"), files(root(), "yml")].concat();
    for file in sources.iter().filter(|it| !name(it).starts_with("checks/tests")) {
        let text = text(file);
        let words = text.split(|it: char| !it.is_alphanumeric() && !"/.#-".contains(it));
        for link in words.filter(|it| it.starts_with("spec-docs/") && it.contains(".md")) {
            let link = link.trim_end_matches('.');
            let (page, heading) = link.split_once('#').unwrap_or((link, ""));
            let page = root().join(page);
            let exists = page.exists() && (heading.is_empty() || headings(&page).contains(heading));
            broken.extend((!exists).then(|| format!("{}: {link}", name(file))));
            count += 1;
        }
    }
    assert!(count > 20, "{count}");
    assert_none(&broken);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn the_listings_of_the_site_can_be_generated() -> std::io::Result<()> {
    let (site, protocols) = (tempfile::tempdir()?, protocols());
    let page = text(&root().join("spec-docs/specification/evidence.md"));
    let page = page
        .replace(" -->", " -->\n<!-- end generated -->")
        .replace("<!-- site:", "<!-- generated:");
    std::fs::write(site.path().join("README.md"), page)?;
    std::os::unix::fs::symlink(root().join("models"), site.path().join("models"))?;
    let pages = Pages::read(site.path(), &protocols).expect("the markers are right");
    assert_eq!(pages.stale(&protocols, Vec::new())[0].sections.len(), 6 * 3);
    Ok(())
}
