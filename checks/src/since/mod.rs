//! Implements `--since`: gets the results of another commit, and compares the current results with
//! them. Both sets of results are in the JSON format of `check run`.

mod weakened;

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, fs};

use holdfast_scenarios::generated::SEPARATOR;
use serde_json::Value;

use crate::catalog::is_own;
use crate::change::Sources;
use crate::error::Failure;
use crate::files::{self, failed};
use crate::report::{cell, columns, markdown_table};
use holdfast_text::thousands;
pub(crate) use weakened::weakened;

/// The number of rows of a table.
const MOST_ROWS: usize = 20;

/// Builds `commit` in a separate folder, and returns the results of `check run` with `arguments`.
/// The results are cached.
pub(crate) fn results_of(
    sources: &Sources,
    commit: &str,
    arguments: &[String],
) -> Result<Value, Failure> {
    let ask = |words: &[&str]| git(Command::new("git").args(words).current_dir(&sources.root));
    let id = ask(&[
        "rev-parse",
        "--verify",
        "--quiet",
        "--end-of-options",
        &format!("{commit}^{{commit}}"),
    ]);
    let id =
        id.map_err(|_| Failure::Usage(format!("--since {commit}: git knows no such commit here")))?;
    let prefix = ask(&["rev-parse", "--show-prefix"])?;
    // Several checkouts may share Cargo's folder, and must not build each other's commits.
    let root = crc32fast::hash(sources.root.as_os_str().as_encoded_bytes());
    let folder = sources.scratch().join(format!("since-{root:08x}"));
    let asked = crc32fast::hash(format!("{prefix} {arguments:?}").as_bytes());
    let file = folder.join(format!("{id}-{asked:08x}.json"));
    if let Ok(Some(results)) = files::read_json(&file) {
        return Ok(results);
    }
    anstream::eprintln!("Building and exploring {commit}, once.");
    let tree = folder.join("tree");
    fs::create_dir_all(&tree).map_err(failed("making", &tree))?;
    // With an index of its own, git leaves the checkout alone, and writes only files that differ:
    // Cargo compiles no others.
    let mut checkout = Command::new("git");
    checkout
        .arg("--git-dir")
        .arg(ask(&["rev-parse", "--absolute-git-dir"])?)
        .arg("--work-tree")
        .arg(&tree);
    git(checkout
        .args(["read-tree", "--reset", "-u", &id])
        .env("GIT_INDEX_FILE", folder.join("index"))
        .current_dir(&tree))?;
    let results = explored(&tree.join(prefix), &folder.join("target"), arguments)?;
    let results = results.ok_or_else(|| {
        Failure::Usage(format!("--since {commit}: that commit has given no results"))
    })?;
    if scenarios(&results).values().all(|scenario| scenario["truncated"].is_null()) {
        files::write_json(&file, &results)?;
    }
    Ok(results)
}

fn git(command: &mut Command) -> Result<String, Failure> {
    let told = command.output().map_err(Failure::while_doing("starting git"))?;
    let text = |bytes| String::from_utf8_lossy(bytes).trim().to_owned();
    if told.status.success() {
        Ok(text(&told.stdout))
    } else {
        Err(Failure::Usage(format!("git: {}", text(&told.stderr))))
    }
}

/// Runs `check run` in `package`. `target` must differ from this build's target folder, or Cargo
/// would confuse the two builds' packages.
fn explored(package: &Path, target: &Path, arguments: &[String]) -> Result<Option<Value>, Failure> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["run", "--quiet"]).args(if is_own() { &[][..] } else { &["--bin", "check"] });
    cargo.args(["--", "run", "--format", "json"]).args(arguments);
    let told = cargo
        .current_dir(package)
        .env("CARGO_TARGET_DIR", target)
        .stderr(Stdio::inherit())
        .output();
    Ok(serde_json::from_slice(&told.map_err(failed("starting cargo in", package))?.stdout).ok())
}

/// The differences in verdicts, states and costs, as tables for a terminal or in Markdown.
pub(crate) fn compared(commit: &str, before: &Value, now: &Value, is_markdown: bool) -> String {
    let (before, now) = (scenarios(before), scenarios(now));
    let both: Vec<_> =
        now.iter().filter_map(|(name, now)| Some((*name, *before.get(name)?, *now))).collect();
    let added = now
        .keys()
        .filter(|name| !before.contains_key(*name))
        .map(|name| [name, "", "no such scenario", "new"]);
    let removed = before
        .keys()
        .filter(|name| !now.contains_key(*name))
        .map(|name| [name, "", "", "no such scenario"]);
    let mut verdicts = verdicts(&both);
    verdicts.extend(added.chain(removed).map(|row| row.map(str::to_owned)));
    let has_costs = before.values().all(|scenario| scenario.get("costs").is_some());
    let parts = [
        ("Verdicts", ["scenario", "property"], verdicts, "are the same"),
        ("States", ["of", "change"], states(&both), "are as many"),
        (
            "Costs",
            ["of", "in"],
            costs(&both),
            if has_costs { "are the same" } else { "are not known of that commit" },
        ),
    ];
    let parts = parts.map(|(title, [what, which], mut rows, otherwise)| {
        if rows.is_empty() {
            return format!("{title} {otherwise}.\n");
        }
        let more = rows.split_off(rows.len().min(MOST_ROWS)).len();
        let more =
            if more == 0 { String::new() } else { format!("\nand {} more\n", thousands(more)) };
        let heads = [what, which, commit, "now"];
        if is_markdown {
            let rows = rows.iter().map(|row| row.each_ref().map(|text| cell(text)));
            format!("### {title}\n\n{}{more}", markdown_table(&heads, 0..0, rows))
        } else {
            let rows = [heads.map(str::to_owned)].into_iter().chain(rows).map(Vec::from);
            format!("{title}:\n{}\n{more}", columns(&rows.collect::<Vec<_>>(), |_, _| false))
        }
    });
    parts.join("\n")
}

/// A scenario's name, with its results before and now.
type Both<'a> = [(&'a str, &'a Value, &'a Value)];

/// The handwritten scenarios, by name. Those that are made on demand are only in the results if
/// they failed.
pub(super) fn scenarios(results: &Value) -> BTreeMap<&str, &Value> {
    let mut all = named(&results["scenarios"], "scenario");
    all.retain(|name, _| !name.contains([SEPARATOR, '+']));
    all
}

pub(super) fn named<'a>(list: &'a Value, key: &str) -> BTreeMap<&'a str, &'a Value> {
    list.as_array().into_iter().flatten().filter_map(|it| Some((it[key].as_str()?, it))).collect()
}

fn verdicts(both: &Both<'_>) -> Vec<[String; 4]> {
    let told = |property: Option<&&Value>| match property
        .map(|it| (it["found"]["verdict"].as_str(), &it["found"]["steps"]))
    {
        Some((Some("violated"), steps)) => format!("violated in {steps}"),
        Some((verdict, _)) => verdict.unwrap_or_default().to_owned(),
        None => "not claimed".to_owned(),
    };
    let mut rows = Vec::new();
    for (name, before, now) in both {
        let [before, now] = [before, now].map(|it| named(&it["properties"], "property"));
        for property in now.keys().chain(before.keys().filter(|it| !now.contains_key(*it))) {
            rows.push([
                (*name).to_owned(),
                (*property).to_owned(),
                told(before.get(property)),
                told(now.get(property)),
            ]);
        }
    }
    rows.retain(|[.., before, now]| before != now);
    // Counterexamples that only changed their length come last.
    rows.sort_by_key(|[.., before, now]| [before, now].iter().all(|it| it.starts_with("violated")));
    rows
}

/// The sum of each protocol, and the three scenarios that have changed most.
fn states(both: &Both<'_>) -> Vec<[String; 4]> {
    let count = |it: &Value| {
        (it["states"].as_u64().unwrap_or_default() as usize, !it["truncated"].is_null())
    };
    let mut protocols: BTreeMap<&str, [(usize, bool); 2]> = BTreeMap::new();
    let mut each: Vec<_> =
        both.iter().map(|(name, before, now)| (*name, [count(before), count(now)])).collect();
    for ((_, _, now), (_, counts)) in both.iter().zip(&each) {
        let sums = protocols.entry(now["family"].as_str().unwrap_or_default()).or_default();
        sums.iter_mut().zip(counts).for_each(|(sum, it)| *sum = (sum.0 + it.0, sum.1 || it.1));
    }
    each.sort_by_key(|(_, [before, now])| std::cmp::Reverse(before.0.abs_diff(now.0)));
    let rows = protocols
        .into_iter()
        .chain(each.into_iter().take(3))
        .filter(|(_, [before, now])| before != now);
    let told =
        |(states, is_cut)| format!("{}{}", if is_cut { "over " } else { "" }, thousands(states));
    let rows = rows.map(|(name, [before, now])| {
        [
            name.to_owned(),
            format!("× {:.2}", now.0 as f64 / before.0.max(1) as f64),
            told(before),
            told(now),
        ]
    });
    rows.collect()
}

/// One row for all scenarios with the same change.
fn costs(both: &Both<'_>) -> Vec<[String; 4]> {
    let told =
        |cost: &Value| match ["messages", "round_trips", "syncs"].map(|key| cost[key].as_f64()) {
            [Some(messages), Some(trips), Some(syncs)] => {
                format!("messages {messages}, round trips {trips}, syncs {syncs}")
            }
            _ => "no answer".to_owned(),
        };
    let mut alike: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (name, before, now) in both.iter().filter(|(_, before, _)| before.get("costs").is_some()) {
        for request in ["write", "read"] {
            let [before, now] = [before, now].map(|it| told(&it["costs"][request]));
            if before != now {
                alike.entry((request, before, now)).or_default().push(*name);
            }
        }
    }
    let mut alike: Vec<_> = alike.into_iter().collect();
    alike.sort_by_key(|(_, names)| std::cmp::Reverse(names.len()));
    let rows = alike.into_iter().map(|((request, before, now), names)| {
        let others =
            if names.len() == 1 { String::new() } else { format!(" and {} more", names.len() - 1) };
        [format!("a {request}"), format!("{}{others}", names[0]), before, now]
    });
    rows.collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn results(name: &str, steps: u8, states: u32, messages: u8) -> Value {
        let scenario = |name| {
            json!({
                "scenario": name, "family": "f", "states": states,
                "properties": [{ "property": "safe", "found": { "verdict": "violated", "steps": steps } }],
                "costs": { "read": { "messages": messages, "round_trips": 1.5, "syncs": 0 } },
            })
        };
        json!({ "scenarios": [scenario("kept"), scenario(name)] })
    }

    #[test]
    fn a_comparison_has_what_changed_and_nothing_else() {
        let before = results("old", 9, 1_000, 8);
        assert_eq!(
            compared("main", &before, &before, true),
            "Verdicts are the same.\n\nStates are as many.\n\nCosts are the same.\n"
        );
        let told = compared("main", &before, &results("new", 7, 2_500, 4), true);
        for row in [
            "| scenario | property | main | now |",
            "| kept | safe | violated in 9 | violated in 7 |",
            "| new |  | no such scenario | new |",
            "| old |  |  | no such scenario |",
            "| f | × 2.50 | 1,000 | 2,500 |",
            "| a read | kept | messages 8, round trips 1.5, syncs 0 | messages 4, round trips 1.5, syncs 0 |",
        ] {
            assert!(told.contains(row), "{row} is not in\n{told}");
        }
    }
}
