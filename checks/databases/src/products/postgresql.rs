//! Describes the settings of PostgreSQL, with and without Patroni.

use super::change::Change;
use super::file::Format;
use super::setting::{Setting, count, fact, setting, word};
use super::words::Words;
use super::{Chosen, Product, SWITCH, TEXT, Translation};

const SINGLE: &str = "single-leader";

const NAMES: &str = "synchronous-standby-names";

/// Which standby or replica an operator or a tool promotes.
pub(crate) const FAILOVER: Setting = fact(
    "failover",
    "any-standby",
    &["any-standby", "most-advanced-reached", "most-advanced-of-all", "none"],
    "Which standby is promoted",
);

/// Where clients read.
pub(crate) const READS: Setting =
    fact("reads", "primary", &["primary", "standby"], "Where clients read").read_as(
        |setting, value| {
            let value = match value.to_lowercase().as_str() {
                "replica" | "secondary" | "slave" | "follower" => "standby",
                "source" | "master" | "leader" => "primary",
                _ => value,
            };
            word(setting, value)
        },
    );

const COMMIT: Setting = setting(
    "synchronous-commit",
    "synchronous_commit = {}",
    "on",
    &["on", "off", "local", "remote_write", "remote_apply"],
    "What a commit waits for",
);

const FSYNC: Setting =
    setting("fsync", "fsync = {}", "on", &["off", "on"], "Whether servers sync their disks");

pub(crate) const POSTGRESQL: Product = Product {
    name: "postgresql",
    aliases: &["postgres", "pg"],
    title: "PostgreSQL",
    words: Words {
        name: "PostgreSQL",
        leader: "primary",
        follower: "standby",
        controller: "",
        update: "write",
    },
    file: ("postgresql.conf", Format::Assignments),
    settings: &[
        COMMIT,
        setting(
            NAMES,
            "synchronous_standby_names = '{}'",
            "",
            TEXT,
            "Which standbys a commit waits for, such as 'ANY 1 (a, b)'",
        )
        .read_as(standby_names),
        FSYNC,
        fact("standbys", "1", TEXT, "How many standbys there are, at least those that are named")
            .read_as(count),
        FAILOVER,
        READS,
        fact(
            "cancelled-waits",
            "false",
            SWITCH,
            "Whether a commit that waits is cancelled: its client is told of success, with a warning",
        ),
    ],
    safest: &[(NAMES, "FIRST 1 (a)")],
    not_covered: "WAL that only shared memory has is lost here with the machine, not with the process.",
    named: |chosen| listed(chosen.get(NAMES)).map(|(_, names)| names).unwrap_or_default(),
    stronger,
    translate: |chosen| {
        let (quorum, named) =
            listed(chosen.get(NAMES)).map_err(|wrong| format!("--{NAMES} {wrong}"))?;
        let any = named.iter().any(|name| name == "*");
        let named = u8::try_from(named.len()).unwrap_or(u8::MAX);
        let standbys = chosen.count("standbys")?.max(if any { quorum } else { named });
        let replicas = standbys.saturating_add(1);
        let level = chosen.get("synchronous-commit");
        let waits = quorum > 0 && !matches!(level, "off" | "local");
        let rule = if waits { format!("k={quorum}") } else { "async".to_owned() };
        let means = match level {
            "remote_write" => "received",
            "remote_apply" => "applied",
            _ => "flushed",
        };
        let is_synced = level != "off" && chosen.is_on("fsync");
        // A primary that restarts shows commits that were still waiting.
        let timeout = match (waits, chosen.is_on("cancelled-waits")) {
            (false, _) => "block",
            (true, false) => "expose",
            (true, true) => "degrade",
        };
        Ok(Translation::to(SINGLE)
            .with(chosen, "standbys", &[("replicas", &replicas.to_string())])
.with(chosen, NAMES, &[("ack", &rule), ("ack-timeout", timeout)])
            .with(
                chosen,
                "synchronous-commit",
                &[("ack-means", means), ("persistence", persistence(is_synced))],
            )
            .with(chosen, "failover", promotion(chosen.get("failover")))
            .with(chosen, "reads", reads(chosen.get("reads")))
            .noting(
                quorum == 0 && level != "off",
                "No standby is named, so a commit waits for none, whatever synchronous_commit says.",
            ))
    },
};

fn stronger(chosen: &Chosen<'_>) -> Vec<Change> {
    let (quorum, named) = listed(chosen.get(NAMES)).unwrap_or_default();
    let standbys = usize::from(chosen.count("standbys").unwrap_or(1)).max(named.len()).max(1);
    let missing = ('a'..='z').map(String::from).filter(|letter| !named.contains(letter));
    let names: Vec<_> = named.iter().cloned().chain(missing).take(standbys).collect();
    let (list, last) = (names.join(", "), names.join(" or "));
    let mut changes = vec![
        chosen.change("fsync", "on", "commits wait for the disk"),
        chosen.change("synchronous-commit", "on", "commits wait for the disks of the standbys"),
        chosen.habit("reads", "primary", "read from the primary", "standbys take no load off it"),
        chosen.habit(
            "cancelled-waits",
            "false",
            "never cancel a commit, or treat its warning as an error",
            "clients wait longer",
        ),
    ];
    if standbys > 1 && quorum == 0 {
        let value = format!("ANY 1 ({list})");
        let cost = format!("writes wait while {} are all down", names.join(" and "));
        changes.push(chosen.change(NAMES, &value, &cost));
    }
    if standbys > 1 {
        changes.push(chosen.habit(
            "failover",
            "most-advanced-of-all",
            "detach all standbys, and promote the one that has replayed most",
            "no failover while one of them does not answer",
        ));
    }
    let method = if standbys == 1 { "FIRST" } else { "ANY" };
    if usize::from(quorum) < standbys {
        let value = format!("{method} {standbys} ({list})");
        changes.push(chosen.change(NAMES, &value, &format!("writes wait while {last} is down")));
    }
    changes
}

fn standby_names(_: &Setting, value: &str) -> Result<String, String> {
    listed(value).map(|_| value.trim().to_owned())
}

/// The number of standbys in `value` that a commit waits for, and the names.
fn listed(value: &str) -> Result<(u8, Vec<String>), String> {
    let wrong = |problem: &str| format!("{value:?}: {problem}, such as 'ANY 1 (a, b)' or 'a, b'");
    let value = value.trim();
    if value.is_empty() {
        return Ok((0, Vec::new()));
    }
    let (count, list) = match value.split_once('(') {
        None => (1, value),
        Some((method, list)) => {
            let words: Vec<_> = method.split_whitespace().collect();
            let count = match words[..] {
                [count] => count,
                [method, count] if ["any", "first"].contains(&&*method.to_lowercase()) => count,
                _ => return Err(wrong("FIRST or ANY, a number, and names in parentheses")),
            };
            let list = list.trim_end().strip_suffix(')');
            let list = list.ok_or_else(|| wrong("a parenthesis is not closed"))?;
            (count.parse().map_err(|_| wrong("how many standbys is no number"))?, list)
        }
    };
    let is_one_word = |name: &str| name.starts_with('"') || !name.contains(char::is_whitespace);
    if !list.split(',').map(str::trim).all(is_one_word) {
        return Err(wrong("names with commas between them"));
    }
    let names = list.split(',').map(|name| name.trim().trim_matches('"').to_owned());
    let names: Vec<_> = names.collect();
    if names.iter().any(String::is_empty) {
        return Err(wrong("a name is missing"));
    }
    if count == 0 {
        return Err(wrong("a commit waits for one standby at least"));
    }
    if usize::from(count) > names.len() && !names.iter().any(|name| name == "*") {
        return Err(wrong("more standbys than names: a commit would wait for ever"));
    }
    Ok((count, names))
}

pub(crate) fn promotion(failover: &str) -> &'static [(&'static str, &'static str)] {
    match failover {
        "none" => &[("election", "never")],
        "most-advanced-reached" => &[("election", "best-reachable")],
        "most-advanced-of-all" => &[("election", "fenced")],
        _ => &[("election", "anyone")],
    }
}

pub(crate) fn reads(whom: &str) -> &'static [(&'static str, &'static str)] {
    if whom == "primary" { &[("read", "leader")] } else { &[("read", "follower")] }
}

pub(crate) const fn persistence(is_synced: bool) -> &'static str {
    if is_synced { "before-ack" } else { "lazy" }
}

/// Replicas that acknowledge before they sync, and count as in sync after a power failure.
pub(crate) const FORGETFUL: &[(&str, &str)] =
    &[("persistence", "lazy"), ("without", "unclean-leaves-in-sync")];

pub(crate) const PATRONI: Product = Product {
    name: "patroni",
    aliases: &[],
    title: "PostgreSQL with Patroni",
    words: Words { name: "PostgreSQL with Patroni", controller: "Patroni", ..POSTGRESQL.words },
    file: ("patroni.yml", Format::Yaml),
    settings: &[
        setting(
            "synchronous-mode",
            "synchronous_mode: {}",
            "false",
            &["false", "true", "quorum"],
            "Whether one standby at least is synchronous",
        ),
        setting(
            "synchronous-mode-strict",
            "synchronous_mode_strict: {}",
            "false",
            SWITCH,
            "Whether writes stop without a standby",
        ),
        Setting { line: "synchronous_commit: {}", ..COMMIT },
        Setting { line: "fsync: {}", ..FSYNC },
        fact(
            "manual-failover",
            "false",
            SWITCH,
            "Whether an operator runs `patronictl failover` to any standby",
        ),
    ],
    safest: &[("synchronous-mode", "true"), ("synchronous-mode-strict", "true")],
    not_covered: "maximum_lag_on_failover is any lag here. A primary that was replaced answers only while its Patroni \
                  cannot run: a watchdog prevents that.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        let mut changes = vec![chosen.habit(
            "manual-failover",
            "false",
            "use `patronictl switchover`, or fail over to the synchronous standby only",
            "no failover by hand while that standby is down",
        )];
        changes.push(chosen.change("fsync", "on", "commits wait for the disk"));
        if chosen.get("synchronous-commit") != "remote_apply" {
            changes.push(chosen.change("synchronous-commit", "on", "commits wait for the disks"));
        }
        if chosen.get("synchronous-mode") == "false" {
            let cost = "each write waits for a standby, if one is up";
            changes.push(chosen.change("synchronous-mode", "true", cost));
        }
        let cost = "writes stop while no standby is up";
        changes.push(chosen.change("synchronous-mode-strict", "true", cost));
        changes
    },
    translate: |chosen| {
        let is_synchronous = chosen.get("synchronous-mode") != "false";
        let level = chosen.get("synchronous-commit");
        let waits = is_synchronous && !matches!(level, "off" | "local");
        // A standby that restarts stays the synchronous one, whatever it has lost.
        let is_synced = !matches!(level, "off" | "remote_write") && chosen.is_on("fsync");
        let disks: &[_] = if is_synced { &[] } else { FORGETFUL };
        let ack = match (waits, chosen.is_on("synchronous-mode-strict")) {
            (false, _) => "async",
            (true, false) => "in-sync=1",
            (true, true) => "in-sync=2",
        };
        let election = match (is_synchronous, chosen.is_on("manual-failover")) {
            (false, _) => "best-reachable",
            (true, false) => "appointed",
            (true, true) => "appointed-unclean",
        };
        let eviction = if is_synchronous { "registered" } else { "never" };
        Ok(Translation::to(SINGLE)
            .with(
                chosen,
                "synchronous-mode",
                &[("replicas", "3"), ("eviction", eviction), ("read", "leader")],
            )
            .with(chosen, "synchronous-mode-strict", &[("ack", ack)])
            .with(chosen, "synchronous-commit", disks)
            .with(chosen, "manual-failover", &[("election", election)])
            .noting(
                !waits || !is_synced,
                "A running cluster ignores bootstrap.dcs: see its settings with patronictl show-config, and change them with \
                 patronictl edit-config. Setting synchronous_standby_names yourself does not limit which standby is promoted.",
            ))
    },
};

impl Product {
    /// PostgreSQL and its parameter, if this is Patroni and passes the setting `name` on to it.
    pub(crate) fn passed_to_postgresql<'a>(
        &self,
        name: &'a str,
    ) -> Option<(&'static Self, &'a str)> {
        let name = name.trim_start_matches("bootstrap.dcs.");
        let parameter = name.strip_prefix("postgresql.parameters.");
        parameter.filter(|_| self.name == "patroni").map(|parameter| (&POSTGRESQL, parameter))
    }
}
