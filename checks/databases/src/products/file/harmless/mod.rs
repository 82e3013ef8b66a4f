//! Lists of the settings that are known not to affect any guarantee. A setting that is neither
//! listed here nor modelled is reported as not understood.
//!
//! The lists have this format:
//!
//! - A line like `[product product]` begins the section for those database products.
//! - A comment names the source of the settings below it.
//! - Names are in lower case, with dashes in place of dots and underscores. The name of an
//!   environment variable begins with `$`.
//! - A `*` at the start or the end of a name matches any text.
//! - `name=value` means that the setting is harmless only with that value, and `!name=value` that
//!   it is harmless with every other value.

use super::spelling;
use crate::products::Product;
use crate::products::setting::switched;

const LISTS: [&str; 4] = [
    include_str!("postgresql.txt"),
    include_str!("mysql.txt"),
    include_str!("redis.txt"),
    include_str!("others.txt"),
];

/// The entries for the product called `name`.
fn entries(name: &str) -> impl Iterator<Item = &'static str> {
    let sections =
        LISTS.iter().flat_map(|list| list.split("\n[")).filter_map(|it| it.split_once("]\n"));
    let own = sections.filter(move |(products, _)| {
        products.trim_start_matches('[').split(' ').any(|it| it == name || it == "*")
    });
    own.flat_map(|(_, entries)| entries.lines())
        .filter(|line| !line.starts_with('#'))
        .flat_map(str::split_whitespace)
}

fn fits(pattern: &str, name: &str) -> bool {
    match pattern.split_once('*') {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => pattern == name,
    }
}

impl Product {
    /// Whether a setting with this value is known to change nothing that the product guarantees.
    #[must_use]
    pub(crate) fn is_harmless(&self, name: &str, value: &str) -> bool {
        if let Some((server, parameter)) = self.passed_to_postgresql(name) {
            // In synchronous mode, Patroni overwrites these names. Otherwise it ignores them when
            // it promotes a standby.
            return parameter == "synchronous_standby_names"
                || server.is_harmless(parameter, value);
        }
        let is_modelled = self.setting(name).is_some();
        let name =
            name.trim_start_matches("bootstrap.dcs.").to_lowercase().replace(['_', '.'], "-");
        let is_value = |only: &str| {
            // MySQL takes a word that it does not know for off.
            let read = if self.is_of_mysql() && switched(value).is_some() {
                spelling::switch(self, value).or(Some(false))
            } else {
                switched(value)
            };
            only.eq_ignore_ascii_case(value) || switched(only).is_some() && switched(only) == read
        };
        // An entry with a value overrides the others.
        let narrow = entries(self.name).filter_map(|entry| match entry.split_once('=') {
            Some((known, but)) if known.starts_with('!') => {
                fits(&known[1..], &name).then(|| !is_value(but))
            }
            Some((known, only)) => fits(known, &name).then(|| is_value(only)),
            None => None,
        });
        // A folder in memory keeps nothing.
        !is_modelled
            && !value.starts_with("/dev/shm")
            && narrow.max().unwrap_or_else(|| entries(self.name).any(|known| fits(known, &name)))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_value_overrides_a_pattern() {
        for (product, name, value, is_harmless) in [
            ("mariadb", "innodb_io_capacity", "9", true),
            ("mariadb", "innodb_doublewrite", "1", true),
            ("mariadb", "innodb_doublewrite", "OFF", false),
            ("mariadb", "log_bin", "OFF", false),
            ("mariadb", "replicate_ignore_db", "shop", false),
            ("mysql", "auto_increment_increment", "1", true),
            ("mysql", "auto_increment_increment", "2", false),
            ("galera", "auto_increment_increment", "3", true),
            ("tikv", "max-open-files", "4096", true),
            ("tikv", "sync-log", "false", false),
            ("kafka", "log.flush.interval.messages", "1", false),
            ("patroni", "bootstrap.dcs.postgresql.parameters.full_page_writes", "off", false),
            ("patroni", "bootstrap.dcs.postgresql.parameters.work_mem", "4MB", true),
        ] {
            let product = crate::products::find(product).expect(product);
            assert_eq!(product.is_harmless(name, value), is_harmless, "{name} = {value}");
        }
    }
}
