//! Reads what running servers report about their cluster: `rs.conf()`, `pg_stat_replication`,
//! `SHOW STATUS` and the settings of a NATS stream.
//!
//! A fact is derived only from what a report shows, never from what it omits. For example, if
//! `pg_stat_replication` has no rows, there may still be standbys that are down.

use super::{Claim, Implication, Item, Pair};
use crate::products::Product;

/// The cells of a line, and its number.
type Row<'a> = (Vec<&'a str>, usize);

/// The items in `text`, if it is such a report.
pub(super) fn items(product: &Product, text: &str) -> Option<Vec<Item>> {
    let cells = |line| str::split(line, ['|', '\t']).map(str::trim).collect();
    let rows: Vec<Row<'_>> = text.lines().map(cells).zip(1..).collect();
    let items = match product.name {
        "mongodb" => replica_set(&text.replace(['"', '\'', ' ', '\t'], "")),
        "postgresql" => standbys(&rows),
        "mysql" | "mariadb" | "galera" => status(product, &rows),
        _ => None,
    };
    Some([vec![Item::Report], items?].concat())
}

/// The items for `num_replicas` of a JetStream stream.
pub(super) fn stream(replicas: &Pair) -> Vec<Item> {
    match replicas.value.parse::<u8>() {
        Ok(count @ 1..) => vec![
            Item::Report,
            replication(replicas.line, true),
            Item::Fact(replicas.line, "members", count.to_string()),
        ],
        Ok(0) | Err(_) => vec![Item::Unread(replicas.line, replicas.name.clone())],
    }
}

fn replication(line: usize, is_on: bool) -> Item {
    Item::Fact(line, "replication", if is_on { "on" } else { "off" }.to_owned())
}

/// A script that makes a replica set has no `replicaSetId`.
fn replica_set(text: &str) -> Option<Vec<Item>> {
    let count = |field| text.matches(field).count();
    (count("replicaSetId:") > 0 && count("members:[") > 0).then_some(())?;
    // The name of a host may end with "host", too.
    let members = ["{host:", ",host:", "\nhost:"].map(count).iter().sum::<usize>();
    let arbiters = count("arbiterOnly:true");
    let is_journaled = count("writeConcernMajorityJournalDefault:false") == 0;
    let mut items = vec![
        replication(1, true),
        Item::Fact(1, "members", members.to_string()),
        Item::Fact(1, "arbiter", (arbiters > 0).to_string()),
        Item::pair(1, "writeConcernMajorityJournalDefault", &is_journaled.to_string()),
    ];
    if count("votes:0") > 0 || arbiters > usize::from(members == 3) {
        items.push(Item::Unread(1, "a member without a vote or without data".to_owned()));
    }
    if let Some(line) = text.lines().position(|line| line.contains("slaveDelay:")) {
        let renamed = Claim::Before("5");
        let before = Implication::new(line + 1, "slaveDelay", "slaveDelay", "release", renamed);
        items.extend([Item::Release("4.4".to_owned()), Item::Implied(before)]);
    }
    Some(items)
}

/// The line of the heading `name`, and that column's value in each row with its line. Reads a
/// table, or the expanded output of psql.
fn column<'a>(rows: &[Row<'a>], name: &str) -> Option<(usize, Vec<(&'a str, usize)>)> {
    let at = rows.iter().position(|(cells, _)| cells.contains(&name))?;
    let (heading, line) = &rows[at];
    let values = if rows.iter().any(|(cells, _)| cells[0].starts_with("-[ RECORD")) {
        let own = rows.iter().filter(|(cells, _)| cells[0] == name);
        own.map(|(cells, line)| (cells.get(1).copied().unwrap_or_default(), *line)).collect()
    } else {
        let column = heading.iter().position(|cell| *cell == name)?;
        let is_frame = |cell: &str| cell.starts_with(['-', '+', '(']) || cell.ends_with(['#', '>']);
        let below = rows[at + 1..].iter().filter(|(cells, _)| {
            cells.len() == heading.len() && !is_frame(cells[0]) && cells[..] != [""]
        });
        below.map(|(cells, line)| (cells[column], *line)).collect()
    };
    Some((*line, values))
}

fn standbys(rows: &[Row<'_>]) -> Option<Vec<Item>> {
    let (line, states) = column(rows, "sync_state")?;
    let implied = |quote: &str, fact, claim| {
        Item::Implied(Implication::new(line, "sync_state", quote, fact, claim))
    };
    let is_named = |state: &str| ["sync", "quorum", "potential"].contains(&state);
    let all = states.len();
    // A role without pg_read_all_stats sees the rows, but not their states.
    if all == 0 || states.iter().any(|(state, _)| !is_named(state) && *state != "async") {
        let on = (all > 0).then(|| implied("a row", "replication", Claim::IsNot("off")));
        let least = implied(&format!("{all} rows"), "standbys", Claim::AtLeast(all));
        return Some(on.into_iter().chain([least]).collect());
    }
    if let Some(line) = archiver(rows) {
        return Some(vec![Item::Unread(
            line,
            "a receiver of WAL that is not a standby".to_owned(),
        )]);
    }
    let mut items = vec![replication(line, true), Item::Fact(line, "standbys", all.to_string())];
    if states.iter().any(|(state, _)| is_named(state)) {
        let others = states.iter().filter(|(state, _)| *state == "async");
        items.extend(others.map(|it| Item::Unread(it.1, "an asynchronous standby".to_owned())));
        items.push(implied("a synchronous standby", "synchronous-standby-names", Claim::IsNot("")));
    } else {
        items.push(Item::pair(line, "synchronous_standby_names", ""));
    }
    Some(items)
}

/// The line of a client that streams WAL without replaying it. It may acknowledge a synchronous
/// commit, but it cannot be promoted.
fn archiver(rows: &[Row<'_>]) -> Option<usize> {
    const TOOLS: [&str; 4] =
        ["pg_receivewal", "pg_recvlogical", "pg_basebackup", "barman_receive_wal"];
    let values = |name| column(rows, name).into_iter().flat_map(|(_, values)| values);
    let named = values("application_name").filter(|(name, _)| TOOLS.contains(name));
    let idle = values("replay_lsn").filter(|(position, _)| position.is_empty());
    named.chain(idle).map(|(_, line)| line).min()
}

/// The other rows are counters.
fn status(product: &Product, rows: &[Row<'_>]) -> Option<Vec<Item>> {
    let (mut items, mut is_report) = (Vec::new(), false);
    for (cells, line) in rows {
        let cells: Vec<_> = cells.iter().copied().filter(|cell| !cell.is_empty()).collect();
        let [name, value] = cells[..] else { continue };
        let name = name.to_lowercase().replace("master", "source").replace("slave", "replica");
        let unread = |what: &str| Some(vec![Item::Unread(*line, what.to_owned())]);
        let item = match (product.name == "galera", &*name, value) {
            (true, "wsrep_cluster_size", _) => Some(Item::Fact(*line, "members", value.to_owned())),
            (true, "wsrep_cluster_status", "Primary") => Some(replication(*line, true)),
            (true, "wsrep_cluster_status", _) => {
                return unread("the status of a node without a quorum");
            }
            (false, "replica_running" | "rpl_semi_sync_replica_status", "ON") => {
                return unread("the status of a replica instead of its primary");
            }
            // The replicas may be down.
            (false, "replicas_connected", "0") => None,
            (false, "replicas_connected", _) => {
                Some(Item::Fact(*line, "replicas", value.to_owned()))
            }
            (false, "rpl_semi_sync_source_status", "ON") => Some(replication(*line, true)),
            (false, "rpl_semi_sync_source_status", _) => {
                Some(Item::pair(*line, "rpl_semi_sync_master_enabled", value))
            }
            _ => continue,
        };
        items.extend(item);
        is_report = true;
    }
    is_report.then_some(items)
}
