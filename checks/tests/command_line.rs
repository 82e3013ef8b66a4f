//! Tests of the command line: messages, output streams and exit codes.

use std::process::Stdio;

use crate::support::binary::{assert_refused, check, command, ran};
use serde_json::Value;

const FAILOVER: &str = "asynchronous-failover";

#[test]
fn help_shows_examples_and_every_exit_code() {
    let help = check(&["--help"]);
    assert_eq!((help.code, help.err.as_str()), (0, ""));
    assert!(help.out.contains("\nExamples:\n"), "{}", help.out);
    let (_, codes) = help.out.split_once("\nExit codes:\n").expect("exit codes are documented");
    for code in 0..=4 {
        assert!(codes.lines().any(|line| line.starts_with(&format!("  {code}  "))), "{code}");
    }
}

#[test]
fn every_example_in_the_help_can_be_parsed() {
    let help = check(&["--help"]).out;
    let (_, examples) = help.split_once("\nExamples:\n").expect("there are examples");
    let (examples, _) = examples.split_once("\n\n").expect("something follows them");
    let mut understood = 0;
    for line in examples.lines().filter(|line| line.starts_with("  check")) {
        // The explanation follows after two spaces.
        let words = line.trim().split("  ").next().expect("a line has a beginning");
        let parsed = holdfast_check::command::CommandLine::read(words.split(' ').map(Into::into));
        assert!(parsed.is_ok(), "{words}: {}", parsed.expect_err("it is not understood"));
        understood += 1;
    }
    assert!(understood >= 5, "{understood} examples");
}

#[test]
fn names_and_flags_of_run_need_no_command() {
    for words in [&["sharded", "--threads", "1"][..], &["--threads=1", FAILOVER], &[FAILOVER]] {
        let ran = check(words);
        let result = if words.contains(&FAILOVER) { " states" } else { "scenarios are as claimed" };
        assert!(ran.code == 0 && ran.out.contains(result), "{words:?}: {}{}", ran.out, ran.err);
    }
    assert_refused(&["--accept", "sharded"], &["no scenario"]);
    assert_refused(&["--since", "no-such-commit"], &["no-such-commit"]);
}

#[test]
fn a_write_to_a_majority_of_three_costs_two_round_trips() {
    let told: Value =
        serde_json::from_str(&check(&["majority-elects-anybody", "--format", "json"]).out)
            .expect("JSON");
    let mut all = told["scenarios"].as_array().expect("a list").iter();
    let write = &all.find(|it| it["scenario"] == "majority-elects-anybody").expect("it ran")["costs"]
        ["write"];
    assert_eq!(*write, serde_json::json!({ "messages": 4, "round_trips": 2.0, "syncs": 3 }));
}

#[test]
fn an_unknown_scenario_is_refused_with_the_nearest_names() {
    let meant = "did you mean asynchronous-failover";
    assert_refused(&["explain", "asynchronous-failovr"], &["no scenario", meant]);
    assert_refused(&["explore", "asynchronous-failovr"], &["no scenario", meant]);
    assert_refused(&["run", "asynchronous-failovr"], &["asynchronous-failovr", meant]);
    assert_refused(&["list", "asynchronous-failovr"], &["asynchronous-failovr", meant]);
}

#[test]
fn an_unknown_property_is_refused_with_the_nearest_names() {
    let said = ["no property of asynchronous-failover", "did you mean no-acknowledged-update"];
    assert_refused(&["explain", FAILOVER, "no-acknowledged-update-is-gone"], &said);
}

#[test]
fn wrong_flags_are_refused_and_named() {
    assert_refused(&["run", "--fast"], &["--fast", "Usage"]);
    assert_refused(&["run", "--threads", "0"], &["--threads", "1 to 256"]);
    assert_refused(&["run", "--time", "5"], &["--time", "90s"]);
    assert_refused(&["run", "--memory", "lots"], &["--memory", "512M"]);
    assert_refused(&["run", "--tier", "slow"], &["--tier", "quick"]);
    assert_refused(&["run", "--format", "yaml"], &["--format", "junit"]);
    assert_refused(&["ran"], &["ran", "run"]);
}

#[test]
fn a_flag_of_another_command_is_refused_with_that_command() {
    let said = ["--without", "is a flag of: check ask single-leader"];
    assert_refused(&["run", FAILOVER, "--without", "one-vote-an-epoch"], &said);
    assert_refused(&["list", "--port", "80"], &["--port is a flag of: check explore"]);
    assert_refused(&["run", "--no-such-flag"], &["--no-such-flag"]);
}

#[test]
fn an_unknown_name_without_similar_ones_is_refused_with_a_hint() {
    assert_refused(&["run", "xyzzy"], &["\"xyzzy\"", "`list` shows all"]);
    assert_refused(&["explain", FAILOVER, "nosuch"], &["known: an-update-is-acknowledged"]);
    assert_refused(
        &["run", "leasse"],
        &["did you mean controller-ignores-the-lease, deaf-leader-renews-its-lease or epochs-"],
    );
}

#[test]
fn a_filter_selects_by_name_row_and_property() {
    let all = check(&["list"]);
    for filter in [FAILOVER, "A14", "linearizable"] {
        let listed = check(&["list", filter]);
        assert_eq!((listed.code, listed.err.as_str()), (0, ""), "{filter}");
        let lines = |text: &str| text.lines().filter(|line| line.starts_with("  ")).count();
        assert!((1..lines(&all.out)).contains(&lines(&listed.out)), "{filter}: {}", listed.out);
    }
    let listed = check(&["list", FAILOVER]).out;
    assert!(listed.contains("quick") && listed.contains('?'), "{listed}");
}

#[test]
fn a_term_of_the_field_finds_the_scenarios_that_show_it() {
    for (subject, found) in [
        ("split brain", "asynchronous-split-brain"),
        ("Lost write", FAILOVER),
        ("deadlock", "two-wait-for-each-other"),
        ("dirty", "partial-write-is-called-failed"),
        ("insufficient", "strict-quorum-waits-with-two-down"),
        ("collaborative", "typed-after-what-is-erased"),
        // This must not match "overdraft".
        ("raft", "majority-elects"),
        ("clock skew lease", "lease-outlives-its-promise"),
    ] {
        let listed = check(&["list", subject]);
        assert!(listed.out.contains(found), "{subject}: {}{}", listed.out, listed.err);
    }
}

#[test]
fn several_scenarios_get_a_summary_unless_all_is_given() {
    let summed_up = check(&["run", "Queues"]).out;
    assert!(summed_up.contains("3 scenarios are as claimed"), "{summed_up}");
    assert!(!summed_up.contains("only-the-older-wait"), "{summed_up}");
    for flags in [&["--all"][..], &["--format", "table"]] {
        let table = check(&[&["run", "Queues"], flags].concat()).out;
        assert!(table.contains("only-the-older-wait"), "{flags:?}: {table}");
    }
}

#[test]
fn scenarios_of_another_tier_are_refused_with_a_hint() {
    let listed = check(&["list"]).out;
    let thorough = listed.lines().find(|line| line.contains("  thorough  "));
    let name = thorough.and_then(|line| line.split_whitespace().next());
    let name = name.expect("something is thorough");
    assert_refused(&["run", name], &["--tier all"]);
}

#[test]
fn the_table_has_each_claim_and_its_result() {
    let run = check(&["run", FAILOVER]);
    assert_eq!((run.code, run.err.as_str()), (0, ""));
    for part in ["expected", "found", FAILOVER, "violated in 4 steps", "1 scenario as expected"] {
        assert!(run.out.contains(part), "{part} is not in\n{}", run.out);
    }
}

#[test]
fn the_json_report_has_every_property_with_the_path_to_its_violation() {
    let run = check(&["run", FAILOVER, "--format", "json"]);
    let report: Value = serde_json::from_str(&run.out).expect("the report is JSON");
    assert_eq!((run.code, &report["status"]), (0, &"as-expected".into()));
    let scenario = &report["scenarios"][0];
    assert_eq!(scenario["scenario"], FAILOVER);
    assert!(scenario["states"].as_u64().expect("a count") > 0);
    let properties = scenario["properties"].as_array().expect("a list");
    let lost = properties.iter().find(|one| one["found"]["verdict"] == "violated");
    let lost = lost.expect("something is violated");
    assert_eq!(lost["found"]["steps"], 4);
    // The first index selects the initial state.
    assert_eq!(lost["path"].as_array().map(Vec::len), Some(5));
}

#[test]
fn the_junit_report_has_a_case_for_each_property_and_theorem() {
    let properties = |format| check(&["run", "design-locking-write", "--format", format]).out;
    let json: Value = serde_json::from_str(&properties("json")).expect("the report is JSON");
    let count = |list: &Value| list.as_array().map_or(0, Vec::len);
    let expected = count(&json["scenarios"][0]["properties"])
        + count(&json["theorems"])
        + count(&json["stateright"]);
    assert_eq!(junit_counts(&properties("junit")), [expected, 0, 0]);
}

/// The number of cases, failures and errors in a JUnit report. Asserts that the totals in its root
/// element agree.
fn junit_counts(xml: &str) -> [usize; 3] {
    let report = roxmltree::Document::parse(xml).expect("the report is XML");
    [("tests", "testcase"), ("failures", "failure"), ("errors", "error")].map(|(total, name)| {
        let count = report.descendants().filter(|node| node.has_tag_name(name)).count();
        assert_eq!(report.root_element().attribute(total), Some(&*count.to_string()), "{xml}");
        count
    })
}

#[test]
fn the_markdown_report_has_rows_of_equal_length() {
    let run = check(&["run", "design-locking-write", "--format", "markdown"]);
    let tables: Vec<_> = run.out.split("\n\n").filter(|part| part.starts_with('|')).collect();
    assert_eq!(tables.len(), 2, "one of the scenario, and one of the theorems: {}", run.out);
    for table in tables {
        let mut cells = table.lines().map(|row| row.matches('|').count());
        let heads = cells.next();
        assert!(table.lines().count() > 2 && cells.all(|row| Some(row) == heads), "{table}");
    }
}

#[test]
fn a_search_without_time_or_memory_is_truncated_and_never_passes() {
    for (limit, why) in [(["--time", "0s"], "out of time"), (["--memory", "1M"], "out of memory")] {
        let run = |format| {
            let truncated = check(&["run", FAILOVER, limit[0], limit[1], "--format", format]);
            assert_eq!(truncated.code, 3, "{limit:?}: {}", truncated.out);
            assert!(truncated.out.contains(why), "{limit:?}: {}", truncated.out);
            truncated.out
        };
        assert!(run("table").contains("0 of 1 scenario as expected, 1 truncated"));
        let json: Value = serde_json::from_str(&run("json")).expect("the report is JSON");
        assert_eq!(json["status"], "truncated");
        let [tests, failures, errors] = junit_counts(&run("junit"));
        let theorems = json["theorems"].as_array().map_or(0, Vec::len);
        assert!(errors > 0 && (errors, failures) == (tests - theorems, 0));
        run("markdown");
        assert_eq!(check(&["explain", FAILOVER, limit[0], limit[1]]).code, 3, "{limit:?}");
    }
}

#[test]
fn colours_are_used_on_terminals_and_on_request() {
    let escape = '\u{1b}';
    let listed = |name, value| ran(command(&["list", FAILOVER]).env(name, value)).out;
    assert!(!check(&["list", FAILOVER]).out.contains(escape), "there is no terminal");
    assert!(listed("CLICOLOR_FORCE", "1").contains(escape), "colours were asked for");
    let mut refused = command(&["list", FAILOVER]);
    let refused = ran(refused.env("CLICOLOR_FORCE", "1").env("NO_COLOR", "1"));
    assert!(!refused.out.contains(escape), "NO_COLOR was set");
}

#[test]
fn a_closed_output_is_no_error() {
    for arguments in [&["list"][..], &["explain", FAILOVER], &["run", FAILOVER], &["--help"]] {
        let (reader, writer) = std::io::pipe().expect("pipes exist");
        drop(reader);
        let ran = ran(command(arguments).stdout(Stdio::from(writer)));
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{arguments:?}");
    }
}

#[test]
fn every_shell_gets_completions_for_every_command() {
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let completions = check(&["completions", shell]);
        assert_eq!((completions.code, completions.err.as_str()), (0, ""), "{shell}");
        for word in
            ["list", "run", "explain", "explore", "ask", "bench", "document", "single-leader"]
        {
            assert!(completions.out.contains(word), "{shell}: {word}");
        }
    }
    assert_refused(&["completions", "tcsh"], &["tcsh", "bash"]);
}

#[test]
fn a_scenario_that_is_too_large_is_covered_with_smaller_bounds_and_stays_undecided() {
    // This scenario has ten million states.
    let scenario = [
        "run",
        "promise-outlives-its-lease-at-length",
        "--tier",
        "all",
        "--full",
        "--time",
        "500ms",
    ];
    let run = check(&[&scenario[..], &["--format", "json"]].concat());
    assert_eq!(run.code, 3, "{}{}", run.out, run.err);
    let report: Value = serde_json::from_str(&run.out).expect("the report is JSON");
    let smaller = &report["too_large"][0]["smaller"];
    assert_ne!(smaller["environment"]["faults"], report["scenarios"][0]["environment"]["faults"]);
    assert!(
        smaller["edit"][0].as_str().is_some_and(|edit| edit.starts_with("Environment")),
        "{smaller}"
    );
}

#[test]
fn a_whole_name_that_selects_other_scenarios_too_says_so() {
    let ran = check(&["run", "leader-hands-over"]);
    assert!(ran.err.contains("leader-hands-over selects leader-hands-over-"), "{}", ran.err);
    assert!(!check(&["run", "design-asynchronous-write"]).err.contains("selects"));
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_code() {
    let history = tempfile::NamedTempFile::new().expect("a temporary file");
    let stale = "client,op,value,start,end\na,put,1,1,2\na,put,2,3,4\nb,get,1,5,6\n";
    std::fs::write(&history, stale).expect("there is room");
    let history = history.path().to_str().expect("a path in UTF-8");
    for (words, code) in [
        (&["ask", "postgresql"][..], 1),
        (&["judge", history], 1),
        (&["explain", "majority-elects", "--time", "0s"], 3),
        (&["list"], 0),
    ] {
        let (reader, writer) = std::io::pipe().expect("a pipe");
        drop(reader);
        let ran = ran(command(words).stdout(writer));
        assert_eq!((ran.code, ran.err.as_str()), (code, ""), "{words:?}");
    }
}

#[test]
fn a_filter_needs_no_command_and_a_protocol_has_either_spelling() {
    let report = check(&["design-asynchronous"]);
    report.assert_prints(0, "7 scenarios");
    assert!(check(&["lst"]).err.contains("'list'"));
    for name in ["convergent", "certification", "home-region", "locking"] {
        let spellings = ['-', '/'].map(|sign| format!("multi-leader{sign}{name}"));
        let [dash, slash] = spellings.map(|it| check(&["ask", &it, "--help"]));
        assert!(dash.code == 0 && dash.out == slash.out, "{name}: {}{}", dash.err, slash.err);
        assert_eq!(check(&["list", &format!("multi-leader/{name}")]).code, 0, "{name}");
    }
}
