//! The forms in which settings arrive. Each becomes the same items, before a product sees them.

use super::{Format, Item, Pair, commands, lines, listings, manifests, tree};
use crate::Product;

/// The items in `text`, whose form is told from its content.
///
/// # Errors
/// If the form is one that is not read, or if YAML is invalid.
pub(super) fn items(product: &Product, text: &str) -> Result<Vec<Item>, String> {
    let said =
        || text.lines().map(str::trim_end).filter(|it| !it.is_empty() && !it.starts_with('#'));
    if let Some(line) = text.lines().position(is_terraform) {
        let (line, file) = (line + 1, product.file.0);
        return Err(format!(
            "line {line}: Terraform is not read; paste the settings as lines of {file}"
        ));
    }
    if let Some(items) = listings::items(product, text) {
        return Ok(items);
    }
    let first = said().next().unwrap_or_default();
    if said().all(|line| commands::variable(line).is_some()) {
        let variables =
            text.lines().zip(1..).filter_map(|(it, line)| Some((line, commands::variable(it)?)));
        return Ok(variables
            .flat_map(|(line, (name, value))| commands::environment(product, line, name, &value))
            .collect());
    }
    let is_deployed = said()
        .any(|line| ["services:", "kind:", "apiVersion:"].iter().any(|it| line.starts_with(it)));
    if is_deployed {
        return manifests::items(product, &tree::leaves(text)?, |pair| nested(product, vec![pair]));
    }
    let is_tree = first == "---" || first.ends_with(':') && !first.contains(' ');
    if product.file.1 == Format::Yaml && !commands::is_address(first) || is_tree {
        return nested(product, tree::pairs(text)?);
    }
    Ok(lines::items(text, product.file.1))
}

/// The items of a tree. A value of several lines is a file of its own.
fn nested(product: &Product, pairs: Vec<Pair>) -> Result<Vec<Item>, String> {
    // In a file of one node, Patroni takes the settings of the cluster from `bootstrap.dcs` alone.
    let is_of_a_node = product.name == "patroni" && pairs.iter().any(|pair| pair.name == "scope");
    let mut all = Vec::new();
    for pair in pairs {
        if is_of_a_node && pair.name.starts_with("synchronous_") {
            all.push(Item::Unread(pair.line, pair.name));
        } else if pair.value.trim().contains('\n') && !pair.name.is_empty() {
            let inner =
                items(product, &pair.value).unwrap_or_else(|_| vec![Item::Unread(1, pair.name)]);
            all.extend(inner.into_iter().map(|item| item.below(pair.line - 1)));
        } else {
            all.push(Item::Pair(pair));
        }
    }
    Ok(all)
}

/// Whether a line opens a block such as `resource "type" "name" {`. A resource of DRBD has one name.
fn is_terraform(line: &str) -> bool {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["resource" | "data", kind, _, "{", ..] => kind.starts_with('"'),
        ["module" | "provider" | "variable", name, "{", ..] => name.starts_with('"'),
        ["terraform" | "locals", "{", ..] => true,
        _ => false,
    }
}
