//! Compose files and Kubernetes manifests. Each service, container or topic is a scope.

use super::tree::Leaf;
use super::{Item, Pair, commands};
use crate::Product;

/// Kinds that run containers.
const WORKLOADS: &[&str] = &["Pod", "StatefulSet", "Deployment", "DaemonSet"];
/// Kinds without settings of a server.
const OTHERS: &[&str] = &[
    "Service",
    "ServiceAccount",
    "Namespace",
    "PersistentVolumeClaim",
    "PodDisruptionBudget",
    "Secret",
];
/// Parts of the names of mounted files and folders that hold settings.
const MOUNTED: &[&str] = &[
    ".conf",
    ".cnf",
    ".cfg",
    ".properties",
    ".yml",
    ".yaml",
    ".json",
    "/etc/",
    "/config",
    "initdb",
];

/// The items of all documents. `nested` reads the files in a ConfigMap.
///
/// # Errors
/// If one is the resource of an operator.
pub(super) fn items(
    product: &Product,
    leaves: &[Leaf],
    mut nested: impl FnMut(Pair) -> Vec<Item>,
) -> Result<Vec<Item>, String> {
    let mut items = Vec::new();
    let is_map = |leaf: &&Leaf| leaf.path == ["kind"] && leaf.value == "ConfigMap";
    let maps: Vec<_> = leaves.iter().filter(is_map).map(|leaf| leaf.document).collect();
    let is_read = |map: &str| {
        let is_name = |leaf: &Leaf| leaf.path == ["metadata", "name"] && leaf.value == map;
        leaves.iter().any(|leaf| is_name(leaf) && maps.contains(&leaf.document))
    };
    for document in leaves.chunk_by(|one, other| one.document == other.document) {
        let find = |path: &[&str]| document.iter().find(|leaf| leaf.path == path);
        let name = find(&["metadata", "name"]).map_or("", |leaf| &leaf.value);
        items.push(Item::Scope(String::new()));
        match find(&["kind"]).map(|leaf| (leaf.line, leaf.value.as_str())) {
            None => items.extend(servers(product, document, "services", "service")),
            Some((_, kind)) if WORKLOADS.contains(&kind) => {
                items.extend(unread(document, is_read).map(|it| Item::Unread(it.line, it.name(0))));
                items.extend(servers(
                    product,
                    document,
                    "containers",
                    format!("{kind} {name}").trim(),
                ));
            }
            Some((_, "ConfigMap")) => {
                for pair in below(document, &["data"]) {
                    match commands::variable(&format!("{}=", pair.name)) {
                        Some((name, _)) => items.extend(commands::environment(
                            product,
                            pair.line,
                            name,
                            &pair.value,
                        )),
                        None => items.extend(nested(pair)),
                    }
                }
            }
            Some((_, "KafkaTopic")) if product.name == "kafka" => {
                items.push(Item::Scope(format!("topic {name}")));
                items.extend(
                    find(&["spec", "replicas"])
                        .map(|it| Item::pair(it.line, "replication.factor", &it.value)),
                );
                items.extend(below(document, &["spec", "config"]).map(Item::Pair));
            }
            Some((_, kind)) if OTHERS.contains(&kind) => {}
            Some((line, kind)) => {
                let file = product.file.0;
                return Err(format!(
                    "line {line}: the fields of an operator's {kind} are not read; paste the settings as lines of {file}"
                ));
            }
        }
    }
    Ok(items)
}

/// The first part of a workload that may hold settings or lose data. `is_read` tells the ConfigMaps that were given.
fn unread(document: &[Leaf], is_read: impl Fn(&str) -> bool) -> Option<&Leaf> {
    let has_files = document.iter().any(|leaf| leaf.has("secret") || leaf.has("hostPath"));
    let is_of_settings =
        |path: &str| ["conf", ".cnf", "/etc/mysql", "initdb"].iter().any(|it| path.contains(it));
    document.iter().find(|leaf| {
        leaf.has("emptyDir")
            || leaf.has("initContainers")
            || leaf.name(0).ends_with("configMap.name") && !is_read(&leaf.value)
            || has_files && leaf.has("mountPath") && is_of_settings(&leaf.value)
    })
}

/// The values below `path`, named from there.
fn below(leaves: &[Leaf], path: &[&str]) -> impl Iterator<Item = Pair> {
    let is_below =
        move |leaf: &&Leaf| leaf.path.get(..path.len()).is_some_and(|start| start == path);
    leaves.iter().filter(is_below).map(|leaf| leaf.pair(path.len()))
}

/// The items of each entry of `list` that runs the product, and the connection strings of the others.
fn servers(product: &Product, leaves: &[Leaf], list: &str, kind: &str) -> Vec<Item> {
    let within = |leaf: &Leaf| {
        let mut path = leaf.path.iter().skip_while(|name| *name != list).skip(1).cloned();
        Some((path.next()?, Leaf { path: path.collect(), ..leaf.clone() }))
    };
    let entries: Vec<_> = leaves.iter().filter_map(within).collect();
    let mut items = Vec::new();
    for entry in entries.chunk_by(|one, other| one.0 == other.0) {
        let leaves: Vec<_> = entry.iter().map(|(_, leaf)| leaf.clone()).collect();
        let find = |key: &str| {
            leaves.iter().find(|leaf| leaf.path == [key]).map(|leaf| leaf.value.as_str())
        };
        let name = find("name").unwrap_or(&entry[0].0);
        let image = find("image").unwrap_or(name).rsplit('/').next().unwrap_or_default();
        let (image, tag) = image.split_once(':').unwrap_or((image, ""));
        let image = image.trim_start_matches("cp-").trim_end_matches("-server");
        let is_own = crate::find(image).is_some_and(|it| it.file.0 == product.file.0);
        let own = server(product, &leaves);
        let is_modelled = |item: &Item| matches!(item, Item::Pair(pair) if product.setting(&pair.name).is_some_and(|it| !it.line.is_empty()));
        if is_own || own.iter().any(is_modelled) {
            items.push(Item::Scope(format!("{kind} {name}")));
            let release = tag.trim_start_matches('v').split(['-', '@']).next().unwrap_or_default();
            if is_own && release.starts_with(|it: char| it.is_ascii_digit()) {
                let is_relative = find("image").is_some_and(|it| it.contains("/cp-"));
                items.push(Item::Release(format!(
                    "{}-{release}",
                    if is_relative { "confluent" } else { image }
                )));
            }
            items.extend(own);
        } else {
            items.push(Item::Scope(String::new()));
            items.extend(own.into_iter().filter(|item| is_of_a_client(product, item)));
        }
    }
    items
}

/// Whether an item of another program is a connection string, or a variable such as `PRODUCER_ACKS`.
fn is_of_a_client(product: &Product, item: &Item) -> bool {
    let Item::Pair(Pair { name, value, .. }) = item else { return false };
    let mut ends = name.match_indices('_').map(|(at, _)| &name[at + 1..]);
    commands::is_own_address(product, value) || ends.any(|end| product.setting(end).is_some())
}

/// The environment of a server, and then its flags. Other files that it may read are named.
fn server(product: &Product, leaves: &[Leaf]) -> Vec<Item> {
    let (mut items, mut words) = (Vec::new(), Vec::new());
    for leaf @ Leaf { line, value, .. } in leaves {
        let variable = |name: &str, value: &str| commands::environment(product, *line, name, value);
        let path: Vec<_> = leaf.path.iter().map(String::as_str).collect();
        match path[..] {
            ["entrypoint" | "command" | "args", ..] => words.push((*line, value.clone())),
            ["environment", index] if index.starts_with('#') => {
                let (name, value) = value.split_once('=').unwrap_or((value, "${}"));
                items.extend(variable(name, value));
            }
            ["environment", name] => items.extend(variable(name, value)),
            ["env", index, "name"] => {
                let given = leaves.iter().find(|other| other.path == ["env", index, "value"]);
                items.extend(variable(value, given.map_or("${}", |given| &given.value)));
            }
            ["env_file" | "envFrom" | "extends" | "configs" | "tmpfs" | "build", ..] => {
                items.push(Item::Unread(*line, leaf.name(0)))
            }
            ["volumes", ..]
                if value == "tmpfs" || MOUNTED.iter().any(|part| value.contains(part)) =>
            {
                items.push(Item::Unread(*line, format!("the mounted {value}")));
            }
            _ => {}
        }
    }
    items.extend(commands::flags(&words));
    items
}
