//! Tests that the page of `check explore` and Stateright's page both show each state correctly.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use holdfast_check::catalog::{AnyScenario, entries, protocols};
use holdfast_check::report::known_for;
use holdfast_models::cluster::{Cluster, Verdict, preparation};
use holdfast_models::single_leader::scenarios::SECTIONS;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use serde_json::Value;
use stateright::Model;

use crate::support::binary::{assert_refused, check, command};
use crate::support::browser::{Browser, Served};

const FAILOVER: &str = "asynchronous-failover";
const LOST: &str = "no-acknowledged-update-is-lost";

fn served(scenario: &str) -> Served {
    Served::start(&mut command(&["explore", scenario]))
}

/// The status and the body of the answer to a request under the name `host`, once its search has
/// ended.
fn get(served: &Served, host: &str, place: &str) -> (String, String) {
    let ask = || {
        let stream = TcpStream::connect(served.origin.trim_start_matches("http://"));
        exchange(stream.expect("it listens"), &format!("GET {place} HTTP/1.0\r\nHost: {host}"))
    };
    std::iter::repeat_with(ask).find(|(status, _)| status != "202").expect("it asks for ever")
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
#[ignore = "slow: `.ci/weekly whole`"]
fn a_counterexample_of_each_protocol_is_shown_on_both_pages() {
    let Some(mut browser) = Browser::start() else { return };
    for protocol in protocols() {
        let counterexample = |entry: &AnyScenario| match entry.claims[known_for(entry)] {
            (property, Verdict::Violated { steps: steps @ 4.. }) if property.kind.is_safety() => {
                Some((steps, entry.name, property.name))
            }
            _ => None,
        };
        // After a preparation, a short counterexample may leave no step to choose.
        let all = protocol.entries().filter(|it| preparation(it.clients).is_empty());
        let (_, scenario, property) = all.filter_map(counterexample).min().expect(protocol.name);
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
    browser.click("#steps button", "(text) => parseInt(text) == 4");
    browser.click("[data-property=replicas-are-well-formed] button", "() => true");
    browser.shows("#searched", "holds in all");
    browser.press("Home");
    assert!(!browser.settled().1.contains("From here"), "the answer was about another state");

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
            assert_eq!(browser.shows("#finding b", ""), answer);
            let page = browser.shows("body", "a restored or emptied disk");
            assert!(page.contains(": reached"), "{page}");
            assert_eq!(page.contains("It does not cover: "), answer == "proved", "{page}");
        }
    }
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn every_cell_of_the_start_page_opens_its_trace_or_its_evidence() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore"]));
    assert_cells_open(&mut browser, &served.origin);
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn every_cell_of_a_report_opens_its_trace_or_its_evidence() {
    let Some(mut browser) = Browser::start() else { return };
    let folder = tempfile::tempdir().expect("a temporary folder");
    let folder = folder.path().display().to_string();
    assert_eq!(check(&["run", "design-", "--time", "30m", "--html", &folder]).code, 0);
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
fn the_form_submits_what_it_shows_and_keeps_the_focus() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore", "--time", "1s"]));
    let mut submit = |row: &str, name: &str, text: &str| {
        browser.open(&format!("{}/designs?row=design-{row}", served.origin));
        let field = format!("document.querySelector('[name={name}]')");
        browser.awaited(&format!(
            "document.readyState == 'complete' && {field} && ({field}.value = {text:?}, {field}.focus(), {field}.form.requestSubmit(), true)"
        ));
        browser.awaited(&format!(
            "location.hash == '#set-{name}' && document.activeElement == {field}"
        ));
        assert_eq!(browser.awaited(&format!("{field}.value")), text);
        browser.shows(".designs", "Show the row")
    };
    assert!(
        submit("majority+replicas=5", "members", "0, 1,2")
            .contains("with replicas 5 and members 0,1,2")
    );
    assert!(submit("strict-quorums+replicas=3", "n", "4").contains("there are 3 replicas"));
    assert!(submit("majority", "replicas", "5").contains("with replicas 5\t"), "members follow");
    let wrong = submit("strict-quorums", "w", "two replicas");
    assert!(
        wrong.contains("The setting w cannot be “two replicas”: expected a whole number."),
        "{wrong}"
    );
}

#[test]
fn the_address_of_the_list_holds_its_filter_in_a_narrow_window_too() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore"]));
    browser.resize(375, 667);
    browser.open(&format!("{}/list", served.origin));
    browser.shows("#shown", " scenarios");
    browser.awaited("(search.value = 'split brain', search.dispatchEvent(new Event('input')))");
    let (address, found) = (browser.awaited("location.href"), browser.shows("tbody", ""));
    assert!(found.contains("split-brain") && !found.contains("lamport-clock"), "{found}");
    for address in
        [address.as_str().expect("text"), &format!("{}/list#search=split-brain", served.origin)]
    {
        browser.open(address);
        browser.shows("#shown", " scenarios");
        assert_eq!(browser.shows("tbody", ""), found);
    }
}

#[test]
fn a_trial_is_answered_by_the_property_that_it_asks_about() {
    let protocols = protocols();
    for (scenario, property) in [
        ("design-sloppy-quorums-write", "no-acknowledged-write-is-lost"),
        ("design-asynchronous-lost-machine", "no-acknowledged-write-is-lost"),
        ("design-synchronous-lost-machine", "every-key-stays-writable"),
        ("design-majority-skewed-read", "regular"),
    ] {
        let entry = entries(&protocols).find(|it| it.name == scenario).expect("it exists");
        assert_eq!(entry.claims[known_for(entry)].0.name, property, "{scenario}");
    }
}

/// The actions on the page of a trace, beside Back. `% %` is a random number modulo what follows.
const ACTIONS: [&str; 6] = [
    "pick('#steps button')?.click()",
    "pick('#choices button')?.click()",
    "pick('#choices button')?.click()",
    "pick('#properties button')?.click()",
    "dispatchEvent(new KeyboardEvent('keydown', { key: ['Home', 'End', 'ArrowLeft', 'ArrowRight'][% % 4] }))",
    "location.hash += % % 2 ? '/x' : '/99'",
];

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn after_any_action_a_new_tab_at_the_same_address_shows_the_same() {
    let Some([mut used, mut new]) = Browser::start().zip(Browser::start()).map(<[_; 2]>::from)
    else {
        return;
    };
    let served = Served::start(&mut command(&["explore", "--time", "10m"]));
    let mut addresses = BTreeSet::new();
    for (seed, scenario) in
        (1..).zip([FAILOVER, "design-last-writer-wins-skew", "replica-stays-behind", "broken-ring"])
    {
        let mut random = TestRng::from_seed(RngAlgorithm::XorShift, &[seed; 16]);
        used.open(&format!("{}/?scenario={scenario}", served.origin));
        let (first, _) = used.settled();
        let mut address = first.clone();
        for _ in 0..20 {
            let (kind, number) =
                (random.next_u32() as usize % (ACTIONS.len() + 2), random.next_u32());
            let pick = format!(
                "(of) => [...document.querySelectorAll(of)].filter((it) => it.offsetParent).find((_, at, all) => at == {number} % all.length)"
            );
            match ACTIONS.get(kind) {
                Some(action) => {
                    let action = action.replace("% %", &format!("{number} %"));
                    used.awaited(&format!("((pick) => ({action}, true))({pick})"));
                }
                None => used.back_within(&first),
            }
            let (before, text);
            (before, (address, text)) = (address, used.settled());
            new.open(&address);
            assert_eq!(new.settled(), (address.clone(), text), "after action {kind} at {before}");
            addresses.insert(address.clone());
        }
    }
    let has = |part: &str| {
        addresses.iter().any(|it| it.split('#').nth(1).is_some_and(|it| it.contains(part)))
    };
    assert!(["step=", "property=", "search=", "/x"].into_iter().all(has), "{addresses:#?}");
}

#[test]
fn a_damaged_address_gives_an_error_with_a_way_back() {
    let Some(mut browser) = Browser::start() else { return };
    let served = served(FAILOVER);
    for damage in ["/x/2", "/99", "?step=99", "?property=none"] {
        browser.open(&(served.address("", 0) + damage));
        browser.shows("#finding", "This address cannot be shown");
        browser.click("#finding a", "() => true");
        browser.shows("#finding", "violated in 4 steps");
    }
    browser.open(&format!("{}/?scenario=asynchronous-failovr", served.origin));
    browser.shows("body", "did you mean");
    browser.click("a", "() => true");
    browser.shows(".designs", "sloppy quorums");
}

#[test]
fn a_search_shows_its_progress_delays_no_other_page_and_can_be_cancelled() {
    let Some(mut browser) = Browser::start() else { return };
    let served = Served::start(&mut command(&["explore", "--time", "10m"]));
    let scenario = "scenario=majority-at-length&property=an-update-is-acknowledged";
    browser.open(&format!("{}/?{scenario}#/steps/0?search=one-leader-per-epoch", served.origin));
    browser.shows("#searched", " states after ");
    assert!(get(&served, "localhost", &format!("/?scenario={FAILOVER}")).1.contains("Lost: "));
    browser.click("#searched button", "() => true");
    let (address, text) = browser.settled();
    assert!(!address.contains("search=") && !text.contains("Searching"), "{address}: {text}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn figure_8_goes_on_to_the_overwritten_entry() {
    let told = check(&["explain", "old-entries-count"]).out;
    let marked = Vec::from_iter(told.lines().filter(|it| it.starts_with("✗ ")).map(|it| &it[4..8]));
    assert_eq!(marked[..4], ["17. ", "Lost", "20. ", "Over"], "{told}");
    let Some(mut browser) = Browser::start() else { return };
    let served = served("old-entries-count");
    browser.open(&served.address("", 0));
    let finding =
        browser.shows("#finding", "Also on this path, leaders-are-complete: violated in 17 steps");
    assert!(finding.starts_with("✗ Overwritten: "), "{finding}");
    let steps = browser.shows("#steps", "breaks leaders-are-complete");
    assert!(steps.trim_end().ends_with("breaks committed-entries-stay"), "{steps}");
}

#[test]
#[ignore = "slow: `.ci/weekly whole`"]
fn a_changed_row_holds_only_what_its_settings_promise() {
    let served = Served::start(&mut command(&["explore", "--time", "10m"]));
    for (row, property, words) in [
        ("semi-synchronous+election=majority", "no-acknowledged-write-is-lost", "holds†"),
        ("strict-quorums+w=3", "quorums-intersect", "holds"),
        ("majority+read=lease=5/1", "regular", "not decided†"),
        ("certification+snapshot=barrier+read=lease=50/10", "regular", "not decided†"),
        ("majority+read=lease=1/2+without=behind-logs-refused", "regular", "not decided"),
        ("majority+batch=1", "no-acknowledged-write-is-lost", "holds"),
        ("sloppy-quorums+hints=expire", "no-acknowledged-write-is-lost", "not guaranteed†"),
        ("timestamped-quorums+w=2", "quorums-intersect", "holds"),
    ] {
        let cell = json(&served, &format!("/cell?row=design-{row}&property={property}"));
        assert_eq!(cell["words"], words, "{row}");
        let (_, page) = get(&served, "localhost", cell["address"].as_str().expect("an address"));
        assert!(page.contains(&format!("\">{words}</b>")), "{row}: {page}");
        assert_eq!(page.contains("These settings give up"), words.ends_with('†'), "{row}: {page}");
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
    let (protocols, property) = (protocols(), "acknowledged-positions-never-decrease");
    let violating = entries(&protocols).filter_map(|entry| {
        let at = entry.property(property).ok()?;
        let Verdict::Violated { steps } = entry.claims[at].1 else { return None };
        Some((entry.tier, steps, entry.name))
    });
    let (_, steps, scenario) = violating.min().expect("a scenario violates it");
    let served = served(scenario);
    browser.open(&(served.address("", 0) + "?step=0"));
    browser.shows("#ways", "searches from this state");
    browser.click(&format!("[data-property={property}] button"), "() => true");
    browser.shows(&format!("[data-property={property}]"), "violated");
    browser.click("#steps button", &format!("(text) => parseInt(text) == {steps}"));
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
    browser.click("#steps button", "(text) => parseInt(text) == 4");
    browser.shows("#properties", "✗ no-acknowledged-write-is-lost: violated");
    browser.press("ArrowLeft");
    browser.shows("#properties", &format!("✓ {LOST}"));
    let link = browser.awaited("location.href");
    browser.open(link.as_str().expect("an address"));
    browser.shows("#when", "STEP 3 OF 10");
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
        ("localhost", "/?scenaro=asynchronous-failover", "names no scenario"),
        ("localhost", "/?scenario=asked&settings=0", "another run printed this address"),
        ("localhost", "/evidence?row=design-majority&property=regula", "regular"),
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
    let said = [&format!("opening port {port}"), "--port"];
    assert_refused(&["explore", FAILOVER, "--port", &port], &said);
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
