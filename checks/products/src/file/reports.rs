//! What running servers report of their cluster: `rs.conf()`, `pg_stat_replication` and `SHOW STATUS`. Only they state facts.

use super::Item;
use crate::Product;

/// The items in `text`, if it is such a report.
pub(super) fn items(product: &Product, text: &str) -> Option<Vec<Item>> {
    let rows =
        text.lines().map(|line| line.split(['|', '\t']).map(str::trim).filter(|it| !it.is_empty()));
    let rows: Vec<(Vec<&str>, usize)> = rows.map(Iterator::collect).zip(1..).collect();
    match product.name {
        "mongodb" => replica_set(&text.replace(['"', '\'', ' ', '\t'], "")),
        "postgresql" => standbys(&rows),
        "mysql" | "mariadb" | "galera" => status(product, &rows),
        _ => None,
    }
}

fn replication(line: usize, is_on: bool) -> Item {
    Item::Fact(line, "replication", if is_on { "on" } else { "off" }.to_owned())
}

/// A script that makes a replica set has no `replicaSetId`.
fn replica_set(text: &str) -> Option<Vec<Item>> {
    let count = |field| text.matches(field).count();
    (count("replicaSetId:") > 0 && count("members:[") > 0).then_some(())?;
    let (members, arbiters) = (count("host:"), count("arbiterOnly:true"));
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
    Some(items)
}

fn standbys(rows: &[(Vec<&str>, usize)]) -> Option<Vec<Item>> {
    let line = rows.iter().find(|(cells, _)| cells.contains(&"sync_state"))?.1;
    let count = |state| rows.iter().filter(|(cells, _)| cells.contains(&state)).count();
    let (named, others) = (count("sync") + count("quorum") + count("potential"), count("async"));
    let all = named + others;
    let mut items = vec![replication(line, all > 0), Item::Fact(line, "standbys", all.to_string())];
    if named == 0 {
        items.push(Item::pair(line, "synchronous_standby_names", ""));
    } else {
        let others = rows.iter().filter(|(cells, _)| cells.contains(&"async"));
        items.extend(others.map(|it| Item::Unread(it.1, "an asynchronous standby".to_owned())));
    }
    Some(items)
}

/// The other rows are counters.
fn status(product: &Product, rows: &[(Vec<&str>, usize)]) -> Option<Vec<Item>> {
    let item = |(cells, line): &(Vec<&str>, usize)| {
        let [name, value] = cells[..] else { return None };
        Some(match (product.name == "galera", &*name.to_lowercase().replace("master", "source")) {
            (true, "wsrep_cluster_size") => Item::Fact(*line, "members", value.to_owned()),
            (true, "wsrep_cluster_status") => replication(*line, value == "Primary"),
            (false, "slaves_connected") => Item::Fact(*line, "replicas", value.to_owned()),
            (false, "rpl_semi_sync_source_status") if value == "ON" => replication(*line, true),
            (false, "rpl_semi_sync_source_status") => {
                Item::pair(*line, "rpl_semi_sync_master_enabled", value)
            }
            _ => return None,
        })
    };
    Some(rows.iter().filter_map(item).collect::<Vec<_>>()).filter(|items| !items.is_empty())
}
