//! Tests that the scripts in `.ci` run every test, and that the workflows run every job of these
//! scripts.

use crate::support::files::{files, name, root, text};

/// The beginnings of the names of ignored tests that no job can check: measurements, a tool for
/// refactorings, and an example of a test that fails.
const BY_HAND: [&str; 3] =
    ["measure_", "a_refactoring_changes_no_definition", "the_promises_are_kept"];

fn script(name: &str) -> String {
    text(&root().join(".ci").join(name)).replace("\\\n", "")
}

/// Each ignored test as its file and its name, with `::` between all parts.
fn ignored_tests() -> Vec<String> {
    let mut tests = Vec::new();
    for file in ["models", "impl", "checks"].iter().flat_map(|it| files(&root().join(it), "rs")) {
        let (source, module) = (text(&file), name(&file.with_extension("")).replace('/', "::"));
        let mut lines = source.lines().map(str::trim_start);
        while lines.any(|line| line.starts_with("#[ignore")) {
            let test = lines.find_map(|line| line.strip_prefix("fn ")?.split('(').next());
            tests.push(format!("{module}::{}", test.expect("a function follows")));
        }
    }
    tests
}

#[test]
fn a_job_selects_each_ignored_test_and_no_filter_is_stale() {
    let (scripts, tests) = (script("run") + &script("weekly"), ignored_tests());
    let arguments = scripts.lines().filter_map(|line| line.split_once("-- --ignored"));
    let words = arguments.flat_map(|(_, rest)| rest.split_whitespace());
    let filters: Vec<_> = words.filter(|it| !it.starts_with('-')).chain(BY_HAND).collect();
    let selects = |filter: &str, test: &str| test.contains(&format!("::{filter}"));
    for test in &tests {
        assert!(
            filters.iter().any(|it| selects(it, test)),
            "no job runs {test}: name it in .ci/weekly"
        );
    }
    for filter in filters {
        assert!(tests.iter().any(|it| selects(filter, it)), "{filter} selects no ignored test");
    }
}

#[test]
fn the_workflows_have_the_jobs_of_the_scripts() {
    for (name, workflow) in [("run", "ci.yml"), ("weekly", "weekly.yml")] {
        let script = script(name);
        let jobs = script.lines().find_map(|line| line.strip_prefix("all=(")?.strip_suffix(')'));
        // The thorough tier has a matrix of its own.
        let jobs: Vec<_> =
            jobs.expect("it lists its jobs").split(' ').filter(|it| *it != "thorough").collect();
        let matrix = format!("job: [{}]", jobs.join(", "));
        assert!(
            text(&root().join(".github/workflows").join(workflow)).contains(&matrix),
            "{workflow} lacks {matrix}"
        );
    }
}
