//! Describes the settings of MongoDB replica sets.

use super::file::Format;
use super::postgresql::persistence;
use super::setting::{Setting, fact, setting};
use super::words::Words;
use super::{Chosen, Product, SWITCH, TEXT, Translation};

const JOURNALED: &str = "write-concern-majority-journal-default";

pub(crate) const MONGODB: Product = Product {
    name: "mongodb",
    aliases: &["mongo", "mongod"],
    title: "MongoDB",
    words: Words {
        name: "MongoDB",
        leader: "primary",
        follower: "secondary",
        controller: "",
        update: "write",
    },
    file: ("mongod.conf", Format::Yaml),
    settings: &[
        setting(
            "w",
            "w: {}",
            "majority",
            TEXT,
            "How many members a write waits for: 1, 2, ... or majority",
        )
        .also(&["write-concern", "default-write-concern"])
        .before("5.0", "1")
        .read_as(members),
        setting(
            "read-concern",
            "readConcern: {}",
            "local",
            &["local", "available", "majority", "snapshot", "linearizable"],
            "Which writes a read may see",
        )
        .also(&["default-read-concern", "read-concern-level"]),
        setting(
            "read-preference",
            "readPreference: {}",
            "primary",
            &["primary", "primaryPreferred", "secondary", "secondaryPreferred", "nearest"],
            "Which members answer reads",
        ),
        fact("causal-consistency", "false", SWITCH, "Whether sessions are causally consistent"),
        setting(
            JOURNALED,
            "writeConcernMajorityJournalDefault: {}",
            "true",
            SWITCH,
            "Whether a majority has journaled what is acknowledged",
        )
        .also(&["journal-enabled"]),
        setting(
            "j",
            "j: {}",
            "false",
            SWITCH,
            "Whether a write with a numeric w waits for journals",
        )
        .also(&["journal"]),
        fact(
            "arbiter",
            "false",
            SWITCH,
            "Whether one of three members is an arbiter, which makes w: 1 the default",
        )
        .also(&["arbiter-only", "arbiter-enabled"]),
    ],
    safest: &[("read-concern", "linearizable")],
    not_covered: "Shards, and members without a vote.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        let cost = "each write waits for the journals of a majority";
        vec![
            chosen.habit(
                "arbiter",
                "false",
                "replace the arbiter by a member with data",
                "a third copy",
            ),
            chosen.change(JOURNALED, "true", cost),
            chosen.habit(
                "read-preference",
                "primary",
                "read from the primary",
                "secondaries take no load off it",
            ),
            chosen.change("w", "majority", "writes wait while no majority is up"),
            chosen.change("read-concern", "linearizable", "each read waits for a majority"),
        ]
    },
    translate: |chosen| {
        let w = concern(chosen);
        let ack = match w {
            "majority" => "majority".to_owned(),
            "0" | "1" => "async".to_owned(),
            count => {
                let count: u8 = count.parse().map_err(|_| format!("--w {count}: no number"))?;
                format!("k={}", count.saturating_sub(1))
            }
        };
        let journaled = w != "0" && chosen.is_on("j") || w == "majority" && chosen.is_on(JOURNALED);
        // Three members keep a write in memory through one power failure.
        let failures: &[_] = if w == "3" && !journaled { &[("unclean-crashes", "2")] } else { &[] };
        let concern = chosen.get("read-concern");
        let primary = chosen.get("read-preference") == "primary";
        let read = match (primary, concern) {
            (true, "linearizable") => "read-index",
            // A session reads its own writes only if both concerns are majority.
            (_, "majority") if w == "majority" && chosen.is_on("causal-consistency") => "token",
            (false, _) => "follower",
            (true, _) => "leader",
        };
        let shows_early = matches!(concern, "local" | "available");
        Ok(Translation::to("single-leader")
            .with(chosen, "w", &[("replicas", "3"), ("election", "majority"), ("ack", &ack)])
            .with(
                chosen,
                JOURNALED,
                &[
                    ("ack-means", if journaled { "flushed" } else { "received" }),
                    ("persistence", persistence(journaled)),
                ],
            )
            .with(chosen, "j", failures)
            .noting(
                w == "0",
                "With w: 0, no write is acknowledged. Here a sent write counts as with w: 1.",
            )
            .with(chosen, "read-preference", &[("read", read)])
            .with(
                chosen,
                "read-concern",
                &[("visibility", if shows_early { "appended" } else { "committed" })],
            ))
    },
};

/// The write concern. Beside an arbiter and without a replica set, the default is 1.
pub(crate) fn concern<'a>(chosen: &'a Chosen<'_>) -> &'a str {
    let is_weak = chosen.is_on("arbiter") || !chosen.is_on("replication");
    if is_weak && !chosen.is_said("w") { "1" } else { chosen.get("w") }
}

/// `majority`, or how many of three members.
fn members(_: &Setting, value: &str) -> Result<String, String> {
    if value.eq_ignore_ascii_case("majority") {
        return Ok("majority".to_owned());
    }
    let count = value.parse::<u8>().ok().filter(|count| *count <= 3);
    count.map(|count| count.to_string()).ok_or_else(|| "majority, or 0 to 3 members".to_owned())
}
