//! Tests of replicas that are explored alone: their peers, their duties, their searches, and their reports.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_check::catalog::{Entry, families, family};
use holdfast_cluster::Tier;
use serde_json::Value;

use crate::support::binary::check;
use crate::support::sample::{is_taken, some};
use crate::support::supervised::{assert_agrees_with_stateright, supervised};

const PROPERTY: &str = "steps-are-right";

/// Nodes do not change the homes of keys.
const OF_CHANGING_HOMES: [&str; 5] = ["Gather", "Gathered", "Settle", "Settled", "Outdated"];

/// The forms in the `Debug` text of a message: its kind, and each type, variant, truth value and empty list with the field that
/// it stands in. Numbers, keys and values are left out, and so is what clients ask and are told.
fn forms(message: &str) -> BTreeSet<String> {
    let message = message.replace("[]", "Empty");
    let (mut forms, mut last) = (BTreeSet::new(), "");
    // The structs around a word, each with its present field.
    let mut around: Vec<(&str, &str)> = Vec::new();
    for part in message.split_inclusive(|it| " ,:()[]{}".contains(it)) {
        let (word, end) = part.split_at(part.trim_end_matches(|it| " ,:()[]{}".contains(it)).len());
        let (within, field) = around.last().copied().unwrap_or_default();
        let is_of_clients =
            around.iter().any(|(_, field)| ["operation", "outcome"].contains(field));
        if (word.starts_with(char::is_uppercase) || ["true", "false"].contains(&word))
            && !is_of_clients
        {
            forms.insert(format!("{within}.{field}: {word}"));
        }
        match end {
            // A map has no name, and its keys are no fields.
            "{" if last.starts_with(char::is_uppercase) => around.push((last, "")),
            "{" => around.push(("", "")),
            "}" => _ = around.pop(),
            ":" if !within.is_empty() && word.starts_with(char::is_lowercase) => {
                *around.last_mut().expect("it is within one") = (within, word)
            }
            _ => {}
        }
        last = if end == " " { word } else { "" };
    }
    forms
}

#[test]
fn forms_have_variants_by_their_fields() {
    let found = forms("Put { at: Some(Mark { n: 1 }), all: {x: None}, rest: [], outcome: Done }");
    assert_eq!(
        Vec::from_iter(found),
        [".: None", ".: Put", "Put.at: Mark", "Put.at: Some", "Put.rest: Empty"]
    );
}

/// The messages of a log below another protocol are those of the single leader.
fn forms_in(world: &Entry) -> BTreeSet<String> {
    let is_judged = |message: &&String| {
        let kind = message.split([' ', '(']).next().unwrap_or_default();
        kind != "Log" && !OF_CHANGING_HOMES.contains(&kind)
    };
    supervised(|ticket| world.cluster.messages(ticket))
        .iter()
        .filter(is_judged)
        .flat_map(|it| forms(it))
        .collect()
}

#[test]
fn peers_can_send_every_form_of_message_that_a_whole_cluster_has() {
    let mut missing = BTreeMap::new();
    for family in families() {
        let Some(generated) = family.generated() else { continue };
        let alone = family.alone().into_iter().filter(|it| it.tier == Tier::Quick);
        let of_peers: BTreeSet<_> = alone.flat_map(|it| forms_in(&it)).collect();
        let worlds: Vec<_> = generated.plan(Tier::Quick).worlds().collect();
        let whole = family.entries().filter(|it| it.tier == Tier::Quick).chain(&worlds);
        for (_, world) in whole.enumerate().filter(|(index, _)| is_taken(*index, 40)) {
            for form in forms_in(world).difference(&of_peers) {
                missing.entry(format!("{}: {form}", family.name)).or_insert(world.name);
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

/// Otherwise a duty could hold only because the peers lack something.
#[test]
fn steps_are_right_in_whole_clusters_too() {
    for family in families() {
        let Some(generated) = family.generated() else { continue };
        let (mut worlds, mut steps) = (generated.walked_judging(PROPERTY), 0);
        worlds.retain(|it| it.property(PROPERTY).is_ok());
        for world in some(worlds, 3) {
            let mut walking = world.cluster.walking(100_000);
            let sought = [world.property(PROPERTY).expect("it is judged")];
            let walked = supervised(|ticket| walking(0..6, 1_000, &sought, ticket));
            let found = walked.violated.first().map(|(_, seed, trace)| (seed, &trace.violation));
            assert_eq!(found, None, "{}", world.name);
            assert!(walked.panicked.is_none(), "{}", world.name);
            steps += walked.steps;
        }
        assert!(steps > 1_000, "{}: {steps} steps", family.name);
    }
}

#[test]
fn a_replica_alone_is_explored_as_stateright_explores_it() {
    assert_agrees_with_stateright("single-leader:alone/votes-in-doubt");
    assert_agrees_with_stateright("leaderless:alone/stores-in-doubt");
}

#[test]
fn each_protocol_of_nodes_has_every_size_and_every_setting() {
    for family in families() {
        let Some(generated) = family.generated() else { continue };
        let names: Vec<_> = family.alone().iter().map(|it| it.name).collect();
        assert_eq!(BTreeSet::from_iter(&names).len(), names.len(), "{names:?}");
        let sizes = (2..=7).map(|size| format!("-among-{size}"));
        let settings = generated
            .features()
            .into_iter()
            .filter(|it| it.contains('=') && generated.world(it).is_ok())
            .map(|it| format!("+{it}"));
        let missing: Vec<_> = sizes
            .chain(settings)
            .filter(|it| !names.iter().any(|name| name.contains(it)))
            .collect();
        assert!(missing.is_empty(), "{}: {missing:?}", family.name);
    }
}

#[test]
fn a_run_reports_its_replicas_alone() {
    let worlds = family(&families(), "home-region").expect("it is built").alone().len();
    let ran = check(&["run", "home-region:alone", "--format", "json"]);
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    let report: Value = serde_json::from_str(&ran.out).expect("it is JSON");
    assert_eq!(
        (&report["alone"][0]["worlds"], &report["alone"][0]["right"]),
        (&worlds.into(), &worlds.into())
    );
    let summary = check(&["run", "home-region:alone"]).out;
    assert!(
        summary.contains(&format!("In {worlds} of {worlds} worlds, one replica alone")),
        "{summary}"
    );
    for (filter, said) in [
        ("sharded:alone", "no replica is explored alone"),
        ("locking:alone/comits-among-3", "commits-among-3"),
    ] {
        let refused = check(&["run", filter]);
        assert!(refused.code == 2 && refused.err.contains(said), "{filter}: {}", refused.err);
    }
}

#[test]
fn a_trace_shows_the_past_and_what_the_replica_hears_and_says() {
    let explained = check(&["explain", "single-leader:alone/stands-among-5", "it-is-elected"]);
    assert_eq!(explained.code, 0, "{}{}", explained.out, explained.err);
    for part in [
        "Replica 0 leads epoch 1 with the log []",
        "Replica 1 receives from replica 2",
        "sends replica 4",
    ] {
        assert!(explained.out.contains(part), "{part}: {}", explained.out);
    }
}
