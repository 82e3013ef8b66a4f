//! Tests of `check document`: it reports sections that are out of date, and rewrites them on
//! request.

use std::fs;
use std::path::PathBuf;

use crate::support::binary::{Ran, assert_contains, assert_refused, check};
use holdfast_check::catalog::{entries, protocols};
use holdfast_check::document::Records;
use holdfast_models::cluster::Tier;
use serde_json::Value;

const MARKER: &str =
    "<!-- generated: counterexample asynchronous-failover no-acknowledged-update-is-lost -->";

/// A folder with one page, and `check document` in it.
struct Project(tempfile::TempDir);

impl Project {
    fn new(page: &str) -> Self {
        let project = Self(tempfile::tempdir().expect("a temporary folder"));
        fs::write(project.page(), page).expect("the folder can be written");
        project
    }

    fn page(&self) -> PathBuf {
        self.0.path().join("README.md")
    }

    fn text(&self) -> String {
        fs::read_to_string(self.page()).expect("the page is there")
    }

    fn document(&self, flags: &[&str]) -> Ran {
        let root = self.0.path().to_str().expect("the folder has a name in UTF-8");
        check(&[&["document", "--root", root], flags].concat())
    }
}

#[test]
fn a_section_that_is_out_of_date_is_reported_and_not_changed() {
    let page = format!("Before.\n{MARKER}\nold\n<!-- end generated -->\nAfter.\n");
    let project = Project::new(&page);
    let compared = project.document(&[]);
    assert_eq!((compared.code, compared.err.as_str()), (1, ""));
    let said = "README.md:2: counterexample asynchronous-failover";
    assert_contains(&compared.out, &[said, "is out of date", "check document --write"]);
    assert_eq!(project.text(), page);
}

#[test]
fn a_rewritten_section_is_up_to_date_and_other_text_is_kept() {
    let page = format!("Before.\n{MARKER}\nold\n<!-- end generated -->\nAfter.\n");
    let project = Project::new(&page);
    assert_eq!(project.document(&["--write"]).code, 0);
    let text = project.text();
    assert!(text.starts_with(&format!("Before.\n{MARKER}\n")), "{text}");
    assert!(text.ends_with("\n<!-- end generated -->\nAfter.\n"), "{text}");
    assert!(text.contains("violated in 4 steps") && text.contains("```mermaid"), "{text}");
    let compared = project.document(&[]);
    assert_eq!((compared.code, compared.out.as_str()), (0, ""));
    assert_eq!(project.text(), text);
}

#[test]
fn an_invalid_marker_is_reported_with_its_line() {
    let wrong = [
        ("<!-- generated: answer -->\n<!-- end generated -->\n", "did you mean answers"),
        ("<!-- generated: answers nosuch -->\n<!-- end generated -->\n", "no scenario"),
        ("<!-- generated: commands -->\n", "it has no end"),
    ];
    for (page, said) in wrong {
        let refused = Project::new(page).document(&[]);
        assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{page}");
        assert_contains(&refused.err, &["README.md:1: ", said]);
    }
}

#[test]
fn documents_are_not_compared_with_truncated_searches() {
    let page = format!("{MARKER}\nold\n<!-- end generated -->\n");
    let project = Project::new(&page);
    let cut_short = project.document(&["--write", "--time", "0s"]);
    assert_eq!((cut_short.code, cut_short.err.as_str()), (3, ""));
    assert!(cut_short.out.contains("check run asynchronous-failover"), "{}", cut_short.out);
    assert_eq!(project.text(), page);
}

#[test]
fn an_unrecorded_thorough_scenario_is_reported_with_the_remedy() {
    let protocols = protocols();
    let thorough = entries(&protocols).find(|entry| entry.tier == Tier::Thorough);
    let thorough = thorough.expect("something is thorough");
    let failure = Records::default().outcome(thorough).expect_err("nothing was recorded");
    for part in [thorough.name, "is missing", "check document --write --tier all"] {
        assert!(failure.to_string().contains(part), "{part} is not in {failure}");
    }
}

#[test]
fn documents_say_that_a_truncated_search_left_a_property_undecided() {
    let protocols = protocols();
    let thorough = entries(&protocols).find(|entry| entry.tier == Tier::Thorough);
    let name = thorough.expect("something is thorough").name;
    let page = format!("<!-- generated: answers {name} -->\n<!-- end generated -->\n");
    let project = Project::new(&page);
    let recorded = concat!(env!("CARGO_MANIFEST_DIR"), "/recorded/thorough.json");
    let recorded = fs::read_to_string(recorded).expect("thorough scenarios are recorded");
    let mut records: Value = serde_json::from_str(&recorded).expect("records are JSON");
    records[name]["truncated"] = "memory".into();
    let paths = records[name]["paths"].as_object_mut().expect("every property has a path or none");
    paths.values_mut().for_each(|path| *path = Value::Null);
    fs::create_dir_all(project.0.path().join("checks/recorded"))
        .expect("the folder can be written");
    fs::write(project.0.path().join("checks/recorded/thorough.json"), records.to_string())
        .expect("the folder can be written");
    let written = project.document(&["--write"]);
    assert_eq!((written.code, written.err.as_str()), (0, ""), "{}", written.out);
    let text = project.text();
    assert!(text.contains(" truncated: out of memory | over "), "{text}");
    assert!(!text.contains("undecided"), "{text}");
}

#[test]
fn a_folder_without_documents_is_refused() {
    for root in ["no-such-folder", "Cargo.toml"] {
        assert_refused(&["document", "--root", root], &[&format!("{root} has neither README.md")]);
    }
}
