//! Derives facts about a deployment from its configuration. For example, three lines `server.N` in
//! zoo.cfg imply three members. A command-line flag that gives a different number contradicts the
//! file.

use std::collections::BTreeSet;
use std::path::Path;

use super::{Item, Pair};
use crate::products::setting::{numbers, switched};
use crate::products::{Chosen, Product, is_same};

/// Something that the input implies about a fact.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Implication {
    /// The line that implies it.
    pub line: usize,
    /// The name of the setting in that line.
    pub name: String,
    /// The words of the input that an error message quotes.
    pub quote: String,
    /// The name of the fact, or `release`.
    pub fact: &'static str,
    /// The constraint on the fact's value.
    pub claim: Claim,
}

/// What is known about the value of a fact.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Claim {
    /// It has this value.
    Is(String),
    /// It has any other value.
    IsNot(&'static str),
    /// The count is at least this number.
    AtLeast(usize),
    /// It is a release before this one.
    Before(&'static str),
    /// It is `off`, unless other input turns it on.
    OffByDefault,
}

impl Claim {
    /// Whether the fact cannot have this value.
    #[must_use]
    pub fn excludes(&self, value: &str) -> bool {
        match self {
            Self::Is(own) => own != value,
            Self::IsNot(other) => *other == value,
            Self::AtLeast(least) => value.parse().is_ok_and(|count: usize| count < *least),
            // Relatives such as `opensearch-2` count their releases differently.
            Self::Before(release) => !value.contains('-') && numbers(value) >= numbers(release),
            Self::OffByDefault => value == "on",
        }
    }
}

impl Implication {
    pub(super) fn new(
        line: usize,
        name: &str,
        quote: &str,
        fact: &'static str,
        claim: Claim,
    ) -> Self {
        Self { line, name: name.to_owned(), quote: quote.to_owned(), fact, claim }
    }

    fn by(pair: &Pair, fact: &'static str, claim: Claim) -> Self {
        Self::new(pair.line, &pair.name, &format!("{} = {}", pair.name, pair.value), fact, claim)
    }
}

impl Chosen<'_> {
    /// What the value of a modelled setting implies. It depends on the value that counts in the
    /// end, so no single file shows it.
    #[must_use]
    pub fn implied_by(&self, name: &str) -> Vec<(&'static str, Claim)> {
        let (count, one) = self.product.count();
        if name == count && self.count(count).is_ok_and(|it| it > one) {
            return vec![("replication", Claim::IsNot("off"))];
        }
        let named = (self.product.named)(self);
        if name != "synchronous-standby-names" || named.is_empty() {
            return Vec::new();
        }
        let named = named.iter().filter(|name| *name != "*").count().max(1);
        vec![("replication", Claim::Is("on".to_owned())), ("standbys", Claim::AtLeast(named))]
    }
}

/// The implications of each server in a manifest, together with the settings that all servers
/// share.
pub(super) fn of_a_manifest(product: &Product, text: &str, items: &[Item]) -> Vec<Implication> {
    let scopes = items.chunk_by(|_, next| !matches!(next, Item::Scope(_)));
    let (mut servers, shared): (Vec<_>, Vec<_>) =
        scopes.partition(|scope| matches!(scope, [Item::Scope(name), ..] if !name.is_empty()));
    if servers.is_empty() {
        servers.push(&[]);
    }
    let shared = shared.concat();
    servers.into_iter().flat_map(|own| of_a_file(product, text, &[&shared, own].concat())).collect()
}

/// The implications of a configuration file with this `text` and these `items`.
pub(super) fn of_a_file(product: &Product, text: &str, items: &[Item]) -> Vec<Implication> {
    let pairs =
        items.iter().filter_map(|it| if let Item::Pair(pair) = it { Some(pair) } else { None });
    let pairs: Vec<_> = pairs.collect();
    let mut all = members(product, &pairs);
    all.extend(replication(product, text, &pairs));
    for pair in pairs {
        let is_called = |names: &[&str]| names.iter().any(|name| is_same(name, &pair.name));
        if is_called(DATA_DIRECTORIES)
            && pair.value.split(',').any(|it| Path::new(it.trim()).starts_with("/tmp"))
        {
            all.push(Implication::by(pair, "disks", Claim::IsNot("lasting")));
        } else if is_called(&["replicaof", "slaveof", "primary_conninfo"])
            && !["", "no one"].contains(&&*pair.value.to_lowercase())
        {
            // The value may hold a password, so only the name is quoted.
            let on = Claim::IsNot("off");
            let implied =
                |fact, claim| Implication::new(pair.line, &pair.name, &pair.name, fact, claim);
            all.push(implied("replication", on));
            let (count, one) = product.count();
            all.push(implied(count, Claim::AtLeast(usize::from(one) + 1)));
        } else if product.name == "consul" && is_called(&["bootstrap_expect"]) && pair.value != "0"
        {
            all.push(Implication::by(pair, "members", Claim::Is(pair.value.clone())));
        } else if is_called(&["synchronized_standby_slots"]) && !pair.value.is_empty() {
            let slots = Claim::AtLeast(pair.value.split(',').count());
            all.push(Implication::by(pair, "standbys", slots));
        } else if let Some((_, removed_in)) = retired(product, &pair.name) {
            let before = Claim::Before(removed_in);
            all.push(Implication::new(pair.line, &pair.name, &pair.name, "release", before));
        }
    }
    all
}

const DATA_DIRECTORIES: &[&str] = &[
    "dir",
    "data_directory",
    "datadir",
    "datalogdir",
    "log.dirs",
    "log.dir",
    "dbpath",
    "storage.dbpath",
    "store_dir",
];

/// The last release that has the setting `name` and the first one without it, if it was removed.
pub(super) fn retired(product: &Product, name: &str) -> Option<(&'static str, &'static str)> {
    match product.name {
        "kafka" if is_same(name, "zookeeper.connect") => Some(("3.9", "4")),
        "elasticsearch" if name.starts_with("discovery.zen.ping") => Some(("6", "8")),
        _ => None,
    }
}

/// The number of voting members, if the file lists them.
fn members(product: &Product, pairs: &[&Pair]) -> Vec<Implication> {
    let mut listed = Vec::new();
    for pair in pairs {
        let (name, value) = (&*pair.name, &*pair.value);
        let names: Vec<_> = match product.name {
            "zookeeper" if name.starts_with("server.") && !value.contains(":observer") => {
                vec![name]
            }
            "zookeeper" if name == "$ZOO_SERVERS" && !value.contains(['$', '{']) => {
                let voters = value
                    .split([' ', ','])
                    .filter(|it| !it.is_empty() && !it.contains(":observer"));
                voters.filter_map(|server| server.split('=').next()).collect()
            }
            "etcd" if is_same(name, "initial-cluster") && !value.contains(['$', '{']) => {
                value.split(',').filter_map(|peer| Some(peer.split_once('=')?.0.trim())).collect()
            }
            "drbd" if name == "on" => vec![value],
            _ => continue,
        };
        listed.extend(names.into_iter().map(|member| (*pair, member)));
    }
    let names = BTreeSet::from_iter(listed.iter().map(|(_, member)| *member));
    // Several DRBD resources may have different hosts, and a file may list only some.
    let is_whole = product.name != "drbd" || names.len() == listed.len() && names.len() > 1;
    let Some((first, _)) = listed.first().filter(|_| is_whole) else { return Vec::new() };
    let count = names.len();
    let quote = format!("the members {}", Vec::from_iter(names).join(", "));
    let implied = |fact, value: &str| {
        Implication::new(first.line, &first.name, &quote, fact, Claim::Is(value.to_owned()))
    };
    let replication = (count > 1).then(|| implied("replication", "on"));
    replication.into_iter().chain([implied("members", &count.to_string())]).collect()
}

/// Whether a server's own file has the setting without which that server does not replicate.
fn replication(product: &Product, text: &str, pairs: &[&Pair]) -> Option<Implication> {
    let find = |starts: &[&str]| {
        let name = |pair: &Pair| pair.name.to_lowercase().replace('-', "_");
        pairs.iter().find(|pair| starts.iter().any(|start| name(pair).starts_with(start)))
    };
    let (own, needed, switch) = match product.name {
        "galera" => return galera(pairs),
        "mongodb" => (
            find(&["storage.", "systemlog.", "dbpath"]),
            "replication.replSetName",
            find(&["replication.replset", "replset"]),
        ),
        "zookeeper" => (find(&["datadir"]), "server.N", find(&["server.", "dynamicconfigfile"])),
        "mariadb" | "mysql" => (
            pairs.first().filter(|_| text.contains("[mysqld]") || text.contains("[mariadb")),
            "log_bin",
            find(&["log_bin"]),
        ),
        _ => return None,
    };
    let absent = format!("a file without {needed}");
    match switch {
        Some(pair) => (product.name == "mongodb")
            .then(|| Implication::by(pair, "replication", Claim::Is("on".to_owned()))),
        None => {
            Some(Implication::new(own?.line, needed, &absent, "replication", Claim::OffByDefault))
        }
    }
}

/// Whether a file gives Galera the library that replicates, and leaves it on. A file that includes
/// this one may do so instead.
fn galera(pairs: &[&Pair]) -> Option<Implication> {
    let last = |name| {
        pairs.iter().rfind(|it| {
            is_same(it.name.trim_start_matches("loose").trim_start_matches(['-', '_']), name)
        })
    };
    if let Some(switch) = last("wsrep_on").filter(|it| switched(&it.value) == Some(false)) {
        return Some(Implication::by(switch, "replication", Claim::OffByDefault));
    }
    let Some(provider) = last("wsrep_provider") else {
        let (line, absent) = (last("wsrep_cluster_address")?.line, "a file without wsrep_provider");
        return Some(Implication::new(
            line,
            "wsrep_provider",
            absent,
            "replication",
            Claim::OffByDefault,
        ));
    };
    let is_none = ["", "none"].contains(&&*provider.value.to_lowercase());
    let claim = if is_none { Claim::OffByDefault } else { Claim::IsNot("off") };
    Some(Implication::by(provider, "replication", claim))
}
