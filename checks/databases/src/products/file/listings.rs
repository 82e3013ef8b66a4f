//! Reads the settings that servers print in response to `SHOW ALL`, `SHOW VARIABLES`, `CONFIG GET`,
//! `getCmdLineOpts`, `kafka-configs`, `kafka-topics` and `GET /jsz`.

use super::{Item, Pair, tree};
use crate::products::Product;

/// The items in `text`, if it is such a listing.
pub(super) fn items(product: &Product, text: &str) -> Option<Vec<Item>> {
    let lines = text.lines().zip(1..).filter(|(line, _)| !line.starts_with('#'));
    let lines: Vec<_> = lines.collect();
    match product.name {
        "redis" => config_get(&lines),
        "kafka" => described(&lines),
        "postgresql" | "mysql" | "mariadb" | "galera" | "group-replication" => table(&lines),
        "patroni" => Some(table(&lines)?.into_iter().map(below_patroni).collect()),
        "jetstream" => jsz(text),
        "mongodb" => parsed_options(text),
        _ => None,
    }
}

/// Whether a server of Patroni has a synchronous standby, if `text` is its output and has a row for
/// that setting.
#[must_use]
pub fn names_a_standby(product: &Product, text: &str) -> Option<bool> {
    let names = |item| match item {
        Item::Pair(it) if it.name == "postgresql.parameters.synchronous_standby_names" => {
            Some(!it.value.is_empty())
        }
        _ => None,
    };
    items(product, text.trim_start_matches('\u{feff}'))?.into_iter().filter_map(names).max()
}

/// The reply of one NATS server to `GET /jsz`. It shows `sync_interval: always` as `sync_always`,
/// beside an unused interval.
fn jsz(text: &str) -> Option<Vec<Item>> {
    // These are names, limits and counters.
    const HARMLESS: &str = "server_id now memory storage reserved_memory reserved_storage accounts ha_assets api limits streams \
                            streams_leader consumers consumers_leader messages bytes total meta_cluster max_memory max_storage \
                            domain compress_ok unique_tag strict sync_interval sync_always";
    let pairs = tree::pairs(text).ok().filter(|_| text.matches("\"server_id\"").count() == 1)?;
    let field = |name: &str| pairs.iter().find(|it| it.name == name);
    field("server_id").and(pairs.iter().find(|it| it.name.starts_with("config.")))?;
    let always = field("config.sync_always").filter(|it| it.value == "true");
    let interval = always.map(|it| Item::pair(it.line, "sync_interval", "always")).or_else(|| {
        let Pair { line, value, .. } = field("config.sync_interval")?;
        let nanoseconds: u64 = value.parse().ok()?;
        Some(Item::pair(*line, "sync_interval", &format!("{}ms", nanoseconds / 1_000_000)))
    });
    let item = |pair: &Pair| match pair.name.trim_start_matches("config.").split('.').next() {
        Some(name @ "store_dir") => Item::pair(pair.line, name, &pair.value),
        Some(name) if HARMLESS.split(' ').any(|it| it == name) => Item::Harmless,
        Some(_) | None => Item::Unread(pair.line, pair.name.clone()),
    };
    Some(pairs.iter().map(item).chain(interval).collect())
}

/// A row of PostgreSQL's settings, as Patroni names it. PostgreSQL's release is not Patroni's.
fn below_patroni(item: Item) -> Item {
    match item {
        Item::Pair(it) => {
            Item::pair(it.line, &format!("postgresql.parameters.{}", it.name), &it.value)
        }
        Item::Fact(..) => Item::Harmless,
        other => other,
    }
}

/// The field `parsed` of `getCmdLineOpts`, which has the flags and the file. The shell prints other
/// fields as JavaScript.
fn parsed_options(text: &str) -> Option<Vec<Item>> {
    let is_one_reply = text.matches("argv").count() == 1;
    let field =
        ["parsed:", "\"parsed\""].iter().find_map(|it| text.find(it)).filter(|_| is_one_reply)?;
    let (before, rest) = text.split_at(field + text[field..].find('{')?);
    let rest = rest.replace('\t', " ");
    let is_closed = |part: &&str| part.matches('{').count() == part.matches('}').count();
    let object = rest.match_indices('}').map(|(end, _)| &rest[..=end]).find(is_closed)?;
    let pairs = tree::pairs(object).ok()?.into_iter().filter(|pair| pair.name != "config");
    let items = pairs.map(|pair| Item::Pair(pair).below(before.matches('\n').count()));
    Some(items.chain([Item::Harmless]).collect())
}

/// Rows of a name and a value, with or without a frame and a heading.
fn table(lines: &[(&str, usize)]) -> Option<Vec<Item>> {
    let is_frame = |line: &str| {
        line.chars().all(|letter| "+-= ".contains(letter))
            || line.starts_with('(') && line.contains(" row")
            || line.contains(" in set")
            || ["=#", "=>", "mysql>", "]>"]
                .iter()
                .any(|prompt| line.contains(prompt) && line.ends_with(';'))
    };
    let rows: Vec<_> = lines.iter().filter(|(line, _)| !is_frame(line)).collect();
    let cells = |line: &'_ str| -> Option<(String, String)> {
        let mut cells = line.strip_prefix('|').unwrap_or(line).split(['|', '\t']).map(str::trim);
        let name = cells
            .next()
            .filter(|name| name.chars().all(|it| it.is_alphanumeric() || "_.".contains(it)))?;
        Some((name.to_owned(), cells.next().unwrap_or_default().to_owned()))
    };
    // A file with tabs between names and values has quotes or equals signs.
    let is_row = |line: &str| {
        line.contains('|')
            || !line.contains(['\'', '#']) && line.contains('\t') && !line.contains("\t=")
    };
    let (first, _) = rows.first().filter(|(line, _)| is_row(line) && !line.contains("\t\t"))?;
    cells(first).filter(|(name, _)| !name.is_empty())?;
    if !first.contains('|')
        && rows.iter().any(|(line, _)| line.starts_with('[') || cells(line).is_none())
    {
        return None;
    }
    let item = |&&(line, number): &&(&str, usize)| match cells(line) {
        Some((name, _)) if name == "name" || name == "Variable_name" => None,
        Some((name, value)) if name == "server_version" || name == "version" => {
            let of = if value.contains("MariaDB") { "mariadb-" } else { "" };
            Some(Item::Fact(number, "release", format!("{of}{}", value.split([' ', '-']).next()?)))
        }
        // The server has read these files already.
        Some((name, _)) if name == "data_directory" || name == "config_file" => None,
        Some((name, value)) => Some(Item::pair(number, &name, &value)),
        None => Some(Item::Unread(number, "a row without a name".to_owned())),
    };
    Some(rows.iter().filter_map(item).collect())
}

/// Names and values on lines of their own, numbered at a terminal. Since RESP3, a line has both.
fn config_get(lines: &[(&str, usize)]) -> Option<Vec<Item>> {
    let bare = |text: &str| text.trim().trim_matches('"').to_owned();
    let numbered = |line: &'_ str| -> Option<String> {
        let (number, rest) = line.trim_start().split_once([')', '#'])?;
        number.parse::<u32>().ok().map(|_| rest.to_owned())
    };
    let mut words = Vec::new();
    for (rest, number) in lines.iter().filter_map(|(line, number)| Some((numbered(line)?, *number)))
    {
        words.extend(rest.splitn(2, "\" => ").map(|word| (bare(word), number)));
    }
    if words.is_empty() {
        let is_name =
            |(line, _): &(&str, usize)| !line.is_empty() && !line.contains(char::is_whitespace);
        if lines.len() < 2 || !lines.iter().step_by(2).all(is_name) {
            return None;
        }
        words = lines.iter().map(|(line, number)| (bare(line), *number)).collect();
    }
    let pair = |two: &[(String, usize)]| {
        Item::pair(two[0].1, &two[0].0, two.get(1).map_or("", |(value, _)| value))
    };
    Some(words.chunks(2).map(pair).collect())
}

/// The output of `kafka-configs --describe` and `kafka-topics --describe`.
fn described(lines: &[(&str, usize)]) -> Option<Vec<Item>> {
    let is_it = |line: &str| {
        line.contains(" sensitive=")
            || line.contains("PartitionCount:")
            || line.contains("onfigs for ")
    };
    lines.iter().find(|(line, _)| is_it(line))?;
    let mut items = Vec::new();
    for &(line, number) in lines {
        let after = |label: &str| {
            line.split_once(label).and_then(|(_, rest)| rest.split_whitespace().next())
        };
        let assigned = |text: &str| {
            text.trim().split_once('=').map(|(name, value)| Item::pair(number, name, value))
        };
        if line.contains("onfigs for ") {
            let name = |kind: &str| {
                Some(format!("{kind} {}", after(&format!("for {kind} "))?.trim_matches('\'')))
            };
            items.push(Item::Scope(name("topic").or_else(|| name("broker")).unwrap_or_default()));
            items.extend(
                line.split_once(" are ")
                    .into_iter()
                    .flat_map(|(_, all)| all.split(','))
                    .filter_map(assigned),
            );
        } else if let Some((setting, _)) = line.split_once(" sensitive=") {
            items.extend(assigned(setting));
        } else if let Some(factor) = after("ReplicationFactor:") {
            let partitions: Vec<_> = partitions(lines, number).collect();
            // The heading's factor is only that of the first partition.
            let fewest = partitions.iter().min();
            let (line, least) =
                match fewest.filter(|it| factor.parse().is_ok_and(|n: usize| it.0 < n)) {
                    Some((least, line)) => (*line, least.to_string()),
                    None => (number, factor.to_owned()),
                };
            // Fewer replicas are not always worse: with `acks=1`, a single one has no failover that
            // could lose a message.
            let differ = "partitions with different numbers of replicas";
            let is_mixed = partitions.iter().any(|(count, _)| count.to_string() != factor);
            items.extend(is_mixed.then(|| Item::Unread(line, differ.to_owned())));
            let topic = Item::Scope(format!("topic {}", after("Topic:").unwrap_or_default()));
            items.extend([Item::Report, topic, Item::Fact(line, "replication-factor", least)]);
            items.push(Item::Fact(number, "replication", "on".to_owned()));
            items.extend(after("Configs:").unwrap_or_default().split(',').filter_map(assigned));
        } else if !line.contains("Partition:") && !line.starts_with('$') {
            items.extend(assigned(line));
        }
    }
    Some(items)
}

/// The number of replicas and the line of each partition of the topic in line `heading`.
fn partitions(lines: &[(&str, usize)], heading: usize) -> impl Iterator<Item = (usize, usize)> {
    let below = lines.iter().filter(move |(_, number)| *number > heading);
    let own = below.take_while(|(line, _)| !line.contains("ReplicationFactor:"));
    own.filter_map(|(line, number)| {
        let replicas = line.split_once("Replicas:")?.1.split_whitespace().next()?;
        Some((replicas.split(',').count(), *number))
    })
}
