//! Reads Compose files, Kubernetes manifests and Terraform files. Only the commands and environment
//! variables of servers are read. The settings of each service, container or Kafka topic are kept
//! apart from those of the others, in a group called a scope.

use super::tree::Leaf;
use super::{Item, Origin, Pair, commands, lines, resembled, spelling};
use crate::products::Product;

/// The endings of mounted files that may change a server's settings.
const SETTINGS_FILES: [&str; 11] = [
    ".conf",
    ".cnf",
    ".cfg",
    ".properties",
    ".yml",
    ".yaml",
    ".json",
    ".toml",
    ".sh",
    ".sql",
    ".d",
];

/// The items of all documents. `nested` reads the files in a ConfigMap.
pub(super) fn items(
    product: &Product,
    leaves: &[Leaf],
    mut nested: impl FnMut(Pair) -> Vec<Item>,
) -> Vec<Item> {
    let mut items = vec![Item::Manifest];
    for document in leaves.chunk_by(|one, other| one.document == other.document) {
        let find = |path: &[&str]| document.iter().find(|leaf| leaf.path == path);
        let name = find(&["metadata", "name"]).map_or("", |leaf| &leaf.value);
        items.push(Item::Scope(String::new()));
        match find(&["kind"]).map(|leaf| leaf.value.as_str()) {
            None => items.extend(servers(product, document, "services", "service")),
            Some("ConfigMap") => {
                for pair in below(document, &["data"]) {
                    items.extend(match commands::variable(&format!("{}=", pair.name)) {
                        Some((name, _)) => {
                            commands::environment(product, pair.line, name, &pair.value)
                        }
                        None => nested(pair),
                    });
                }
            }
            Some("KafkaTopic") if product.name == "kafka" => {
                let factor = find(&["spec", "replicas"]);
                items.push(Item::Scope(format!("topic {name}")));
                items.extend(factor.map(|it| Item::pair(it.line, "replication.factor", &it.value)));
                items.extend(below(document, &["spec", "config"]).map(Item::Pair));
            }
            Some(kind) => {
                let scope = format!("{kind} {name}");
                items.extend(servers(product, document, "containers", scope.trim()));
                items.extend(scoped(product, scope.trim(), below(document, &["spec"])));
            }
        }
    }
    items
}

/// The items of Terraform, if `text` has a block such as `resource "type" "name" {`. A resource of
/// DRBD has one name.
pub(super) fn terraform(product: &Product, text: &str) -> Option<Vec<Item>> {
    let opens = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["resource" | "data", kind, _, "{", ..] => kind.starts_with('"'),
        ["module" | "provider" | "variable", name, "{", ..] => name.starts_with('"'),
        ["terraform" | "locals", "{", ..] => true,
        _ => false,
    };
    text.lines().find(|line| opens(line))?;
    let (mut items, numbered) = (vec![Item::Manifest], Vec::from_iter(text.lines().zip(1..)));
    for block in numbered.chunk_by(|_, (next, _)| !opens(next)) {
        let (mut pairs, mut named) = (Vec::new(), String::new());
        for &(text, line) in block.iter().filter(|(text, _)| !text.trim().starts_with(['#', '/'])) {
            let parts = text.split(|it| text.contains('{') && "{},".contains(it));
            for (name, value) in parts.filter_map(lines::pasted) {
                match name.trim_matches('"') {
                    _ if value.starts_with("var.") || value.starts_with("local.") => {}
                    "name" => named = value,
                    "value" => pairs.push(Pair { line, name: named.clone(), value }),
                    "kafka_version" | "kafka_versions" => {
                        items.push(Item::Scope(String::new()));
                        items.extend(
                            value
                                .split(['[', ']', '"', ','])
                                .find(|it| !it.is_empty())
                                .map(|it| Item::Release(it.to_owned())),
                        );
                    }
                    name => pairs.push(Pair { line, name: name.to_owned(), value }),
                }
            }
        }
        items.extend(scoped(
            product,
            &format!("the block in line {}", block[0].1),
            pairs.into_iter(),
        ));
    }
    Some(items)
}

/// The modelled ones of `pairs`, in a scope of their own.
fn scoped(product: &Product, scope: &str, pairs: impl Iterator<Item = Pair>) -> Vec<Item> {
    // Each operator has its own fields above the server's settings.
    let own = |pair: Pair| {
        let ends = pair.name.match_indices('.').map(|(at, _)| &pair.name[at + 1..]);
        let mut names = std::iter::once(&*pair.name).chain(ends);
        let end = resembled(product, &pair.name, Origin::File)?;
        let setting = product.setting(end)?;
        let name = names.find(|it| spelling::is_name(product, setting, it)).unwrap_or(end);
        Some(Item::pair(pair.line, name, &pair.value))
    };
    let mut items: Vec<_> = pairs.filter_map(own).collect();
    items.splice(..0, (!items.is_empty()).then(|| Item::Scope(scope.to_owned())));
    items
}

/// The values below `path`, named from there.
fn below(leaves: &[Leaf], path: &[&str]) -> impl Iterator<Item = Pair> {
    let is_below =
        move |leaf: &&Leaf| leaf.path.get(..path.len()).is_some_and(|start| start == path);
    leaves.iter().filter(is_below).map(|leaf| leaf.pair(path.len()))
}

/// The items of each entry of `list` that runs the product, and the connection strings of the
/// others.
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
        let is_own = crate::products::find(image).is_some_and(|it| it.file.0 == product.file.0);
        let own = server(product, &leaves);
        let is_modelled = |item: &Item| matches!(item, Item::Pair(pair) if product.setting(&pair.name).is_some_and(|it| !it.line.is_empty()));
        // A server with a custom image counts even if it lacks every modelled setting.
        let command =
            leaves.iter().find(|leaf| leaf.path.first().is_some_and(|it| it == "command"));
        let program = command.and_then(|it| it.value.split(' ').next()?.rsplit('/').next());
        let runs = program.and_then(|it| crate::products::find(it.trim_end_matches("-server")));
        if is_own || runs.is_some_and(|it| it.name == product.name) || own.iter().any(is_modelled) {
            items.push(Item::Scope(format!("{kind} {name}")));
            let release = tag.trim_start_matches('v').split(['-', '@']).next().unwrap_or_default();
            if is_own && release.starts_with(|it: char| it.is_ascii_digit()) {
                // Relatives count their releases differently.
                items.push(Item::Release(match find("image") {
                    Some(path) if path.contains("/cp-") => format!("confluent-{release}"),
                    _ if product.name.starts_with(image) => release.to_owned(),
                    _ => format!("{image}-{release}"),
                }));
            }
            items.extend(own);
        } else {
            items.push(Item::Scope(String::new()));
            let connects = |it: &Item| matches!(it, Item::Pair(it) if commands::is_own_address(product, &it.value));
            items.extend(own.into_iter().filter(connects));
        }
    }
    items
}

/// The environment of a server, and then its flags.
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
            [key @ ("env_file" | "envFrom" | "extends" | "configs" | "build"), ..] => {
                items.push(Item::Unread(*line, key.to_owned()));
            }
            ["volumes" | "volumeMounts", ..] => {
                let file = value
                    .split(':')
                    .find(|path| SETTINGS_FILES.iter().any(|end| path.ends_with(end)));
                items.extend(file.map(|file| Item::Unread(*line, file.to_owned())));
            }
            _ => {}
        }
    }
    items.extend(commands::flags(product, &words));
    items
}
