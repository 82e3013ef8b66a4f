//! Detects the format in which settings are given, and converts every format to the same list of
//! items. The code for each database product sees only those items.

use std::collections::BTreeMap;

use super::spelling::Value;
use super::{
    Format, Item, Origin, Pair, commands, flat, lines, listings, manifests, reports, resembled,
    spelling, tree,
};
use crate::products::Product;

/// Detects the format of `text`, and parses its items.
///
/// # Errors
/// If YAML, TOML or Java's properties are invalid.
pub(super) fn items(product: &Product, text: &str) -> Result<Vec<Item>, String> {
    let said =
        || text.lines().map(str::trim_end).filter(|it| !it.is_empty() && !it.starts_with('#'));
    if let Some(items) = manifests::terraform(product, text) {
        return Ok(items);
    }
    let is_deployed = said()
        .any(|line| ["services:", "kind:", "apiVersion:"].iter().any(|it| line.starts_with(it)));
    if is_deployed {
        let mut files = Vec::new();
        let all = manifests::items(product, &tree::leaves(text)?, |pair| {
            nested(product, pair, &mut files)
        });
        // The order of ConfigMaps does not show which of them a server reads.
        let is_unordered = |scope: &str| scope.is_empty() && files.is_empty();
        return Ok([without_contradictions(product, all, is_unordered), several(&files)].concat());
    }
    if let Some(items) = reports::items(product, text) {
        return Ok(items);
    }
    if let Some(items) = listings::items(product, text) {
        return Ok(without_contradictions(product, items, |_| true));
    }
    let first = said().next().unwrap_or_default();
    if said().all(|line| commands::variable(line).is_some()) {
        let variables =
            text.lines().zip(1..).filter_map(|(it, line)| Some((line, commands::variable(it)?)));
        return Ok(variables
            .flat_map(|(line, (name, value))| commands::environment(product, line, name, &value))
            .collect());
    }
    let is_json = first.starts_with('{') && text.contains("\":");
    let is_tree = is_json || first == "---" || first.ends_with(':') && !first.contains(' ');
    // Before 2.6, MongoDB had assignments, and it still reads them.
    let is_old = product.name == "mongodb"
        && first.split([':', '{']).next().is_some_and(|it| it.contains('='));
    if product.file.1 == Format::Yaml && !commands::is_address(first) && !is_old || is_tree {
        return of_a_tree(product, text);
    }
    let items = match product.file.1 {
        Format::Properties => of_properties(product, flat::properties(text)?),
        Format::Toml if !said().all(|it| lines::is_sql(it) || it.starts_with("--")) => {
            flat::toml(product, text)?
        }
        Format::Toml | Format::Assignments | Format::Sections | Format::Words | Format::Yaml => {
            lines::items(product, text)
        }
    };
    // Each connection of a DRBD resource may have a protocol of its own.
    Ok(without_contradictions(product, items, |_| product.name == "drbd"))
}

/// The items of a file of properties, without those that a Kafka broker skips if it is a broker's.
fn of_properties(product: &Product, mut items: Vec<Item>) -> Vec<Item> {
    const OF_BROKERS: [&str; 6] =
        ["node.id", "broker.id", "process.roles", "listeners", "log.dirs", "log.dir"];
    let is_of_a_broker =
        |it: &Item| matches!(it, Item::Pair(it) if OF_BROKERS.contains(&&*it.name));
    if product.name == "kafka" && items.iter().any(is_of_a_broker) {
        for item in &mut items {
            if let Item::Pair(Pair { line, name, .. }) = item
                && spelling::NOT_OF_BROKERS.contains(&name.as_str())
            {
                *item = Item::Skipped(*line, name.clone(), "A broker skips it in its file".into());
            }
        }
    }
    items
}

/// The items in a text that the user has pasted. A single line may be written as in any file.
///
/// # Errors
/// As [`items`].
pub(super) fn pasted(product: &Product, text: &str) -> Result<Vec<Item>, String> {
    let text = text.trim();
    if text.starts_with('{') {
        return of_a_tree(product, text);
    }
    if text.contains(['\n', '\r']) {
        return items(product, &text.replace("\r\n", "\n").replace('\r', "\n"));
    }
    Ok(match commands::variable(text).filter(|(name, _)| product.setting(name).is_none()) {
        Some((name, value)) => commands::environment(product, 1, name, &value),
        None if commands::is_own_address(product, text) => vec![Item::pair(1, "", text)],
        None => lines::statements(product, 1, text.trim_end_matches([';', ','])),
    })
}

/// Whether only the file of a Patroni node can have this setting.
fn is_local(pair: &Pair) -> bool {
    const SECTIONS: &str = "scope name namespace restapi ctl log bootstrap citus etcd etcd3 consul zookeeper exhibitor kubernetes \
                            raft tags watchdog";
    // Patroni ignores these in the settings of a cluster.
    const OF_POSTGRESQL: &str =
        "data_dir config_dir listen connect_address proxy_address authentication pgpass";
    let (list, name) = pair
        .name
        .strip_prefix("postgresql.")
        .map_or((SECTIONS, &*pair.name), |it| (OF_POSTGRESQL, it));
    list.split(' ').any(|section| name.split('.').next() == Some(section))
}

/// Whether these are the settings that `patronictl show-config` prints.
pub(super) fn is_of_a_cluster(pairs: &[Pair]) -> bool {
    let is_dynamic = |pair: &Pair| !pair.name.is_empty() && !pair.value.contains('\n');
    !pairs.iter().any(is_local) && pairs.iter().all(is_dynamic)
}

/// The items of a YAML or JSON document.
fn of_a_tree(product: &Product, text: &str) -> Result<Vec<Item>, String> {
    let (mut pairs, mut files, mut all) = (tree::pairs(text)?, Vec::new(), Vec::new());
    let is_patroni = product.name == "patroni";
    // In the file of a node, Patroni takes the settings of the cluster from `bootstrap.dcs` alone.
    let is_of_a_node = is_patroni && pairs.iter().any(is_local);
    // The node's own parameters override those, wherever they stand.
    pairs.sort_by_key(|pair| is_patroni && !pair.name.starts_with("bootstrap."));
    let has_documents = text.contains("\n---");
    // A cluster without settings of its own prints this for `GET /_cluster/settings`.
    if product.name == "elasticsearch" && pairs.is_empty() && text.contains("\"persistent\"") {
        return Ok(vec![Item::Harmless]);
    }
    for mut pair in pairs {
        if product.name == "jetstream" {
            pair.name = pair.name.trim_start_matches("config.").to_owned();
        }
        if is_of_a_node && pair.name.starts_with("synchronous_") {
            all.push(Item::Unread(pair.line, pair.name));
        } else if product.name == "jetstream" && pair.name == "num_replicas" {
            all.extend(reports::stream(&pair));
        } else {
            all.extend(nested(product, pair, &mut files));
        }
    }
    let all = without_contradictions(product, all, |_| !is_patroni || has_documents);
    Ok([all, several(&files)].concat())
}

/// The items of a value in a tree. One of several lines is a file of its own, and joins `files` if
/// it has a modelled setting.
fn nested(product: &Product, pair: Pair, files: &mut Vec<Pair>) -> Vec<Item> {
    if !pair.value.trim().contains('\n') || pair.name.is_empty() {
        return vec![Item::Pair(pair)];
    }
    let inner =
        items(product, &pair.value).unwrap_or_else(|_| vec![Item::Unread(1, pair.name.clone())]);
    let inner: Vec<_> = inner.into_iter().map(|item| item.below(pair.line - 1)).collect();
    if inner.iter().any(|item| matches!(item, Item::Pair(it) if setting(product, it).is_some())) {
        files.push(pair);
    }
    inner
}

/// Several files in one text may be those of a primary and of its replicas.
fn several(files: &[Pair]) -> Vec<Item> {
    let [first, second, ..] = files else { return Vec::new() };
    vec![Item::Unread(
        second.line,
        format!("which server reads {} and which {}", first.name, second.name),
    )]
}

/// The name of the modelled setting in a pair, and its value.
fn setting(product: &Product, pair: &Pair) -> Option<(&'static str, String)> {
    let setting = product.setting(resembled(product, &pair.name, Origin::File)?)?;
    let (Value::Accepted(value) | Value::Mistaken(value)) =
        spelling::value(product, setting, &pair.value).ok()?;
    spelling::is_name(product, setting, &pair.name).then_some((setting.name, value))
}

/// Marks a setting's second value as not understood, in each scope for which `is_unordered` is
/// true.
fn without_contradictions(
    product: &Product,
    mut items: Vec<Item>,
    is_unordered: impl Fn(&str) -> bool,
) -> Vec<Item> {
    let (mut scope, mut values, mut unread) = ("", BTreeMap::new(), Vec::new());
    for item in &items {
        match item {
            Item::Scope(name) => scope = name,
            Item::Pair(pair) if is_unordered(scope) => {
                let Some((name, value)) = setting(product, pair) else { continue };
                if *values.entry((scope, name)).or_insert_with(|| value.clone()) != value {
                    unread
                        .push(Item::Unread(pair.line, format!("a second value of {}", pair.name)));
                }
            }
            _ => {}
        }
    }
    items.append(&mut unread);
    items
}
