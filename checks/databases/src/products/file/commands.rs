//! Reads settings that are not in a configuration file: environment variables, command-line flags
//! and connection strings.

use super::{Item, Pair};
use crate::products::Product;

/// The prefixes of variables that stand for any setting of a product.
const PREFIXES: &[(&str, &str)] =
    &[("kafka", "KAFKA_CFG_"), ("kafka", "KAFKA_"), ("etcd", "ETCD_")];

/// Whether environment variables can take the place of the product's configuration file.
pub(super) fn reads_its_environment(product: &Product) -> bool {
    PREFIXES.iter().any(|(of, _)| *of == product.name)
}

/// The name and the value in a line such as `export ETCD_NAME=a`.
pub(super) fn variable(line: &str) -> Option<(&str, String)> {
    let line = line.trim();
    let (name, value) = line.strip_prefix("export ").unwrap_or(line).split_once('=')?;
    let is_upper =
        name.chars().all(|it| it.is_ascii_uppercase() || it.is_ascii_digit() || it == '_');
    (is_upper && (name.contains('_') || name.starts_with("PG")))
        .then(|| (name, value.trim_matches(['"', '\'']).to_owned()))
}

/// The items of an environment variable. One that stands for no setting is called `$NAME`.
pub(super) fn environment(product: &Product, line: usize, name: &str, value: &str) -> Vec<Item> {
    if ["FLAGS", "_ARGS", "PGOPTIONS"].iter().any(|end| name.ends_with(end))
        && !name.contains("INITDB")
    {
        return flags(product, &[(line, value.to_owned())]);
    }
    let mut prefixes = PREFIXES.iter().filter(|(of, _)| *of == product.name);
    let name = match prefixes.find_map(|(_, prefix)| name.strip_prefix(prefix)) {
        Some(setting) => {
            setting.to_lowercase().replace('_', if product.name == "kafka" { "." } else { "-" })
        }
        None if product.name == "elasticsearch" && name.contains('.') => name.to_owned(),
        None => format!("${name}"),
    };
    vec![Item::pair(line, &name, value)]
}

/// The settings among the words of a command, each with its line. A single word may be a whole
/// command.
pub(super) fn flags(product: &Product, words: &[(usize, String)]) -> Vec<Item> {
    let mut split = Vec::new();
    for (index, (line, word)) in words.iter().enumerate() {
        let is_script =
            index > 1 && words[index - 2].1.ends_with("sh") && words[index - 1].1.ends_with('c');
        if words.len() > 1 && !is_script {
            split.push((*line, word.clone()));
            continue;
        }
        if is_script {
            split.truncate(split.len().saturating_sub(2));
        }
        let Some(parts) = shlex::split(word) else {
            return vec![Item::Unread(*line, "a command with an open quote".to_owned())];
        };
        let parts: Vec<_> = parts.into_iter().map(|part| (*line, part)).collect();
        if parts.len() > 1 {
            return [assigned(product, &split), flags(product, &parts)].concat();
        }
        split.extend(parts);
    }
    assigned(product, &split)
}

/// `--name=value`, `--name value`, `--name`, and `name=value` behind `-c` or `--override`.
fn assigned(product: &Product, words: &[(usize, String)]) -> Vec<Item> {
    // PostgreSQL takes dashes for underscores only on its command line.
    let own = |name: &str| name.replace('-', if product.name == "postgresql" { "_" } else { "-" });
    let mut items = Vec::new();
    let mut words = words.iter().skip_while(|(_, word)| word == "exec").enumerate().peekable();
    while let Some((index, (line, word))) = words.next() {
        let flag = word.strip_prefix("--").or_else(|| word.strip_prefix("-c")).map(str::trim);
        match (flag, flag.unwrap_or(word).split_once(['=', ' '])) {
            (Some("" | "override"), _) => {}
            (None, Some((name, _))) if name.starts_with("-X") => {}
            (_, Some((name, value))) => items.push(Item::pair(*line, &own(name), value)),
            (Some(name), None) => {
                let values =
                    std::iter::from_fn(|| words.next_if(|(_, (_, next))| !next.starts_with('-')));
                let values: Vec<_> = values.map(|(_, (_, value))| value.as_str()).collect();
                items.push(Item::pair(
                    *line,
                    name,
                    &if values.is_empty() { "on".to_owned() } else { values.join(" ") },
                ));
            }
            // The program. A script may set anything.
            (None, None)
                if index == 0 && !word.contains(".sh")
                    || word.ends_with("docker-entrypoint.sh") => {}
            // The heap and the garbage collector of Java.
            (None, None) if word.starts_with("-X") => {}
            // An option is named by its letter and any other word by its position, since either
            // might hold a password.
            (None, None) if word.starts_with(['-', '/', '.']) => {
                items.push(Item::Unread(
                    *line,
                    word.chars().take(if word.starts_with('-') { 2 } else { 200 }).collect(),
                ));
            }
            (None, None) => {
                items.push(Item::Unread(*line, format!("word-{}-of-the-command", index + 1)))
            }
        }
    }
    items
}

/// Whether `text` is a connection string.
pub(super) fn is_address(text: &str) -> bool {
    text.split_once("://").is_some_and(|(scheme, _)| {
        scheme.chars().all(|it| it.is_ascii_alphabetic() || "+:".contains(it))
    })
}

/// Whether `text` is a connection string of `product`.
pub(super) fn is_own_address(product: &Product, text: &str) -> bool {
    let scheme = text.trim_start_matches("jdbc:").split([':', '+']).next().unwrap_or_default();
    is_address(text) && crate::products::find(scheme).is_some_and(|it| it.file.0 == product.file.0)
}

/// The connection string in a pair. One on a line of its own was split at its colon.
fn address(product: &Product, Pair { name, value, .. }: &Pair) -> Option<String> {
    [value.clone(), format!("{name}:{value}")]
        .into_iter()
        .find(|text| is_own_address(product, text))
}

/// The scope of the connection string in a pair. It has no part of the string, which may hold a
/// password.
pub(super) fn connection(product: &Product, pair: &Pair) -> Option<String> {
    address(product, pair).map(|_| format!("connection in line {}", pair.line))
}

/// The settings inside a value: those of a connection string, and Galera's provider options.
pub(super) fn inside(product: &Product, pair: &Pair) -> Option<Vec<Item>> {
    let (Pair { line, name, value }, address) = (pair, address(product, pair));
    let options = match &address {
        Some(address) => address.split_once('?').map_or("", |(_, options)| options),
        None if crate::products::is_same(name, "wsrep_provider_options") => value,
        None => return None,
    };
    let options = options.split(['&', ';']).filter_map(|option| option.split_once('='));
    let item = |(name, value): (&str, &str)| {
        let value = percent_encoding::percent_decode_str(value.trim()).decode_utf8_lossy();
        match name.trim() {
            "options" => flags(product, &[(*line, value.replace('+', " "))]),
            name => vec![Item::pair(*line, name, &value)],
        }
    };
    Some(options.flat_map(item).collect())
}
