//! Tests that the page of `check explore` and Stateright's page both show each state correctly.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use holdfast_check::catalog::{Entry, entries, families};
use holdfast_check::report::known_for;
use holdfast_models::cluster::{Cluster, Verdict, preparation};
use holdfast_models::single_leader::scenarios::SECTIONS;
use serde_json::Value;
use stateright::Model;

use crate::support::binary::{check, command};
use crate::support::browser::{Browser, Served};

const FAILOVER: &str = "asynchronous-failover";
const LOST: &str = "no-acknowledged-update-is-lost";

fn served(scenario: &str) -> Served {
    Served::start(&mut command(&["explore", scenario]))
}

/// The status and the body of the answer to a request under the name `host`.
fn get(served: &Served, host: &str, place: &str) -> (String, String) {
    let stream =
        TcpStream::connect(served.origin.trim_start_matches("http://")).expect("it listens");
    exchange(stream, &format!("GET {place} HTTP/1.0\r\nHost: {host}"))
}

/// The status and the body of the answer to a request without a body.
fn exchange(mut stream: TcpStream, head: &str) -> (String, String) {
    write!(stream, "{head}\r\n\r\n").expect("it reads");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("it answers in UTF-8");
    let (head, body) = answer.split_once("\r\n\r\n").expect("a head and a body");
    (head.split(' ').nth(1).expect("a status").to_owned(), body.to_owned())
}

fn json(served: &Served, place: &str) -> Value {
    serde_json::from_str(&get(served, "localhost", place).1).expect("the body is JSON")
}

/// The path that a list of properties has for the one called `name`.
fn discovery<'a>(properties: &'a Value, name: &str) -> Option<&'a str> {
    let named = properties.as_array().expect("a list").iter().find(|it| it[1] == name);
    named.expect("it is listed")[2].as_str()
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_counterexample_of_each_protocol_is_shown_on_both_pages() {
    let Some(mut browser) = Browser::start() else { return };
    for family in families() {
        let counterexample = |entry: &Entry| match entry.claims[known_for(entry)] {
            (property, Verdict::Violated { steps: steps @ 4.. }) if property.kind.is_safety() => {
                Some((steps, entry.name, property.name))
            }
            _ => None,
        };
        // After a preparation, a short counterexample may leave no step to choose.
        let all = family.entries().filter(|it| preparation(it.clients).is_empty());
        let (_, scenario, property) = all.filter_map(counterexample).min().expect(family.name);
        browser.assert_counterexample(&served(scenario), property);
    }
}

#[test]
fn the_page_searches_from_a_state_and_opens_other_scenarios() {
    let Some(mut browser) = Browser::start() else { return };
    let served = served(FAILOVER);
    browser.open(&served.address("", 3));
    browser.shows("#finding", "A path of your own");
    browser.click(&format!("[data-property={LOST}] button"), "() => true");
    browser.shows("#finding", "violated in 4 steps");
    browser.click("[data-property=replicas-are-well-formed] button", "() => true");
    browser.shows("#searched", "holds in all");

    browser.open(&format!("{}/list", served.origin));
    browser.click("a[href$='=lamport-clock']", "() => true");
    browser.shows("#finding", "gave way to x = ");
}

#[test]
fn an_address_shows_its_own_scenario_in_a_tab_that_showed_another() {
    let Some(mut browser) = Browser::start() else { return };
    let (raft, failover) = (served("majority-elects-anybody"), served(FAILOVER));
    browser.open(&format!("{}/", raft.origin));
    browser.shows("#world", "majority-elects-anybody");
    browser.awaited("location.search.includes('=majority-elects-anybody')");
    // Two runs of `explore` usually have the same port.
    browser.paste(&failover.address("", 0).replace(&failover.origin, &raft.origin));
    browser.shows("#world", FAILOVER);
    browser.shows("#finding", "violated in 4 steps");
}

/// Opens the cells of the table at `address`, and requires that each page agrees with its cell.
fn assert_cells_open(browser: &mut Browser, address: &str) {
    browser.open(address);
    browser.shows(".designs", "sloppy quorums");
    let cells =
        "[...document.querySelectorAll('.designs td a')].map((it) => [it.innerText, it.href])";
    let cells = browser.awaited(&format!("JSON.stringify({cells})"));
    let cells: Vec<[String; 2]> =
        serde_json::from_str(cells.as_str().expect("JSON")).expect("JSON");
    assert_eq!(cells.len(), 13 * 5);
    for [answer, address] in cells {
        browser.open(&address);
        if answer == "no" || answer.starts_with("loses") || answer == "some keys" {
            browser.shows("#finding", "violated in ");
            browser.shows("#when", " OF ");
        } else {
            browser.shows("#finding", ": holds. The search visited ");
            let page = browser.shows("body", ": reached in ");
            assert_eq!(page.contains("follows from the theorem"), answer == "proved", "{page}");
        }
    }
}

#[test]
fn every_cell_of_the_start_page_opens_its_trace_or_its_evidence() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore"]));
    assert_cells_open(&mut browser, &served.origin);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn every_cell_of_a_report_opens_its_trace_or_its_evidence() {
    let Some(mut browser) = Browser::start() else { return };
    let folder = tempfile::tempdir().expect("a temporary folder");
    let folder = folder.path().display().to_string();
    assert_eq!(check(&["run", "design-", "--html", &folder]).code, 0);
    assert_cells_open(&mut browser, &format!("file://{folder}/designs.html"));
}

#[test]
fn a_changed_setting_gives_a_row_whose_address_gives_it_again() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore"]));
    browser.open(&served.origin);
    browser.click(".designs th a", "(text) => text.includes('ABD')");
    for (setting, value) in [("w", 1), ("r", 3)] {
        let field = format!("document.querySelector('[name={setting}]')");
        browser.awaited(&format!("{field} && ({field}.value = {value})"));
    }
    browser.click("form button", "() => true");
    let row = |browser: &mut Browser| browser.shows("#variant", "\tno\t80/80").replace('†', "");
    let first = row(&mut browser);
    assert!(first.contains("loses: lost machine\tholds\tholds*\tholds"), "{first}");
    let address = browser.awaited("location.href");
    browser.open(address.as_str().expect("an address"));
    assert_eq!(row(&mut browser), first);
    browser.click("#variant .changed a", "() => true");
    browser.shows("#steps", "goes down permanently");

    browser.open(&format!("{}/designs?row=design-strict-quorums+w=7", served.origin));
    browser.shows("p.bad", "a key has 3 homes");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_changed_row_holds_only_what_its_settings_promise() {
    let served = Served::start(&mut command(&["explore", "--time", "10m"]));
    for (row, property, words) in [
        ("semi-synchronous+election=majority", "no-acknowledged-write-is-lost", "holds†"),
        ("strict-quorums+w=3", "quorums-intersect", "holds"),
        ("majority+read=lease=5/1", "regular", "not guaranteed†"),
        ("certification+snapshot=barrier+read=lease=50/10", "regular", "not guaranteed†"),
        ("timestamped-quorums+w=2", "quorums-intersect", "holds†"),
    ] {
        let cell = json(&served, &format!("/cell?row=design-{row}&property={property}"));
        assert_eq!(cell["words"], words, "{row}");
    }
}

#[test]
fn a_changed_row_says_if_it_is_not_a_checked_design() {
    let served = Served::start(&mut command(&["explore"]));
    let page =
        |change| get(&served, "localhost", &format!("/designs?row=design-synchronous+{change}")).1;
    assert!(page("election=fenced").contains("the nearest checked design, synchronous, set"));
    assert!(!page("election=majority").contains("checked design"));
}

#[test]
fn a_step_property_stays_violated_after_the_step_that_broke_it() {
    let Some(mut browser) = Browser::start() else { return };
    let (families, property) = (families(), "acknowledged-positions-never-decrease");
    let violating = entries(&families).filter_map(|entry| {
        let at = entry.property(property).ok()?;
        let Verdict::Violated { steps } = entry.claims[at].1 else { return None };
        Some((entry.tier, steps, entry.name))
    });
    let (_, steps, scenario) = violating.min().expect("a scenario violates it");
    let served = served(scenario);
    browser.open(&served.address("", 0));
    browser.shows("#ways", "searches from this state");
    browser.click(&format!("[data-property={property}] button"), "() => true");
    browser.shows(&format!("[data-property={property}]"), "violated");
    browser.shows("#choices", "Replica");
    browser.click("#choices button", "() => true");
    browser.shows(&format!("[data-property={property}]"), &format!("violated in step {steps}"));
}

#[test]
fn a_file_steps_like_the_page() {
    let Some(mut browser) = Browser::start() else { return };
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("failover.html").display().to_string();
    assert_eq!(check(&["explain", FAILOVER, "--html", &file]).code, 0);
    browser.open(&format!("file://{file}"));
    browser.shows("#properties", &format!("✗ {LOST}"));
    browser.press("ArrowLeft");
    browser.shows("#properties", &format!("✓ {LOST}"));
    let link = browser.awaited("location.href");
    browser.open(link.as_str().expect("an address"));
    browser.shows("#when", "STEP 3 OF 4");
}

#[test]
fn staterights_page_gets_the_counterexample_at_once_and_in_the_state_that_has_it() {
    let served = served(FAILOVER);
    let path = served.address("", 0).split_once("/steps/").expect("it has steps").1.to_owned();
    assert_eq!(discovery(&json(&served, "/.status")["properties"], LOST), Some(&*path));
    let (before, last) = path.rsplit_once('/').expect("it has steps");
    let steps = json(&served, &format!("/.states/{before}"));
    for (index, step) in steps.as_array().expect("a list of steps").iter().enumerate() {
        if index.to_string() == last {
            assert_eq!(step["action"], "Step 4: Replica 1 suspects the leader");
            assert_eq!(discovery(&step["properties"], LOST), Some(&*path));
            assert!(step["state"].as_str().is_some_and(|it| it.lines().count() < 10), "{step}");
        } else if step.get("state").is_some() {
            assert_eq!(discovery(&step["properties"], LOST), None, "{step}");
        }
    }
}

#[test]
fn wrong_addresses_and_foreign_names_are_refused() {
    let served = served(FAILOVER);
    for (host, place, said) in [
        ("localhost", "/.film/0/99", "no path 0/99"),
        ("localhost", "/.states/0/x", "0/x is no path"),
        ("localhost", "/?scenario=asynchronous-failovr", "did you mean asynchronous-failover"),
        ("localhost", "/?scenario=asked&settings=0", "another run printed this address"),
        ("localhost", "/evidence?scenario=design-majority-read&property=regula", "regular"),
        ("elsewhere.example", "/", "127.0.0.1 or localhost"),
    ] {
        let (status, body) = get(&served, host, place);
        assert!(status == "404" && body.contains(said), "{place}: {status} {body}");
    }
}

#[test]
fn a_port_in_use_is_refused_before_the_search() {
    let taken = TcpListener::bind(("127.0.0.1", 0)).expect("some port is free");
    let port = taken.local_addr().expect("it has an address").port().to_string();
    let refused = check(&["explore", FAILOVER, "--port", &port]);
    assert_eq!((refused.code, refused.out.as_str()), (2, ""));
    for part in [&format!("opening port {port}"), "--port"] {
        assert!(refused.err.contains(part), "{}", refused.err);
    }
}

/// Retries `attempt` for up to a minute, until it has a result.
fn eventually<T>(attempt: impl Fn() -> Option<T>) -> T {
    for _ in 0..6_000 {
        match attempt() {
            Some(result) => return result,
            None => thread::sleep(Duration::from_millis(10)),
        }
    }
    panic!("it did not happen");
}

#[test]
fn a_cluster_serves_its_states_and_properties_to_staterights_own_search() {
    let mut scenarios = SECTIONS.iter().flat_map(|section| section.scenarios);
    let cluster = Cluster::new(scenarios.find(|it| it.name == FAILOVER).expect("a scenario"));
    let port = crate::support::port::Reserved::new();
    let address = port.address();
    thread::spawn(move || drop(cluster.checker().serve(address)));
    let ask = |request: &str| {
        let stream = eventually(|| TcpStream::connect(address).ok());
        let (_, body) = exchange(stream, &format!("{request} HTTP/1.0"));
        serde_json::from_str::<Value>(&body).unwrap_or_default()
    };

    ask("POST /.runtocompletion");
    let status = eventually(|| Some(ask("GET /.status")).filter(|it| it["done"] == true));
    assert_eq!(status["unique_state_count"], 40);
    assert_eq!(discovery(&status["properties"], "replicas-are-well-formed"), None);
    let path = discovery(&status["properties"], LOST).expect("the write is lost");
    let (before, _) = path.rsplit_once('/').expect("it has steps");
    let steps = ask(&format!("GET /.states/{before}")).to_string();
    assert!(steps.contains("suspects the leader") && steps.contains("<svg"), "{steps}");
}
