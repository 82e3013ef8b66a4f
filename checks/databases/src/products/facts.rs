//! Facts about a deployment that no configuration file shows, such as its servers, its disks, and
//! what clients and operators do. Whether `check ask` answers that a guarantee holds or is violated
//! depends on these facts.
//!
//! An answer never depends on a guess about a fact that the user has not stated. The answer "the
//! guarantee holds" needs all facts to be stated. The answer "it is violated" is given only if the
//! violation occurs even with the safest value of each unstated fact. If the number of servers is
//! unstated, the violation has to occur with a single server and with a cluster. A test deletes
//! lines and flags from sample configurations, and requires that no deletion turns another answer
//! into "the guarantee holds".

use super::setting::{COMMON, DISKS, MEMBERS, ON, Setting};
use super::{Chosen, Product, Translation};

/// Settings that count servers, with the value for a single one.
const COUNTS: &[(&str, u8)] =
    &[("standbys", 0), ("replicas", 0), ("number-of-replicas", 0), ("replication-factor", 1)];

/// Settings that clients choose.
const OF_CLIENTS: &str = "w acks consistency replica-read write-consistency read-consistency lightweight-transactions \
                          consistent-read global-table conflicts publisher-confirms queue-type storage";

/// Facts that matter only among several servers.
const OF_CLUSTERS: &str = "arbiter read-concern read-preference eligible-leader-replicas allow-direct wait waitaof failover \
                           manual-failover master-use-gtid old-source-rejoins allocate-stale-primary cancelled-waits reads";

/// Settings that wait for other servers, each with the value that does not.
const WAITS: &[(&str, &str)] = &[
    ("synchronous-standby-names", ""),
    ("synchronous-mode", "false"),
    ("rpl-semi-sync-source-enabled", "OFF"),
    ("wait", "0"),
    ("waitaof", "0"),
];

impl Setting {
    /// Whether clients choose it, for a request or for what they create.
    pub(crate) fn is_of_clients(&self) -> bool {
        let optional = ["j", "read-concern", "read-preference", "read-repair"];
        OF_CLIENTS.split_whitespace().chain(optional).any(|name| name == self.name)
    }
}

impl Product {
    /// The facts that it has beside its [settings](Self::settings).
    pub fn common_facts(&self) -> impl Iterator<Item = &'static Setting> {
        COMMON.iter().filter(|fact| fact.name != MEMBERS || self.count().0 == MEMBERS)
    }

    /// The setting that counts its servers, with the value for a single one.
    pub(crate) fn count(&self) -> (&'static str, u8) {
        let is_own = |(name, _): &&(&str, u8)| self.settings.iter().any(|it| it.name == *name);
        *COUNTS.iter().find(is_own).unwrap_or(&(MEMBERS, 1))
    }
}

impl Chosen<'_> {
    /// The facts that an answer about these settings depends on, beside the release.
    #[must_use]
    pub fn facts(&self) -> Vec<&'static Setting> {
        let (count, is_on) = (self.product.count().0, self.is_on(ON));
        let lists = |list: &str, name| list.split_whitespace().any(|it| it == name);
        // Conditional statements have levels of their own.
        let has_no_level = |name: &str| {
            name.ends_with("-consistency") && self.get("lightweight-transactions") == "all"
        };
        let own = self.product.settings.iter().filter(|it| {
            lists(OF_CLIENTS, it.name) && !has_no_level(it.name)
                || is_on && (it.name == count || lists(OF_CLUSTERS, it.name))
        });
        self.product.common_facts().filter(|it| is_on || it.name != MEMBERS).chain(own).collect()
    }

    /// The protocol that behaves like these settings on the stated servers.
    ///
    /// # Errors
    /// If a value is invalid, or the product has no model of so many members.
    pub fn translation(&self) -> Result<Translation, String> {
        let chosen = if self.is_on(ON) { self.clone() } else { self.alone() };
        let mut translation = (self.product.translate)(&chosen)?;
        let (usual, members) = (translation.servers(), chosen.count(MEMBERS)?);
        if chosen.is_said(MEMBERS) && members != usual && usual > 1 {
            if translation.protocol == "single-leader"
                && (1..=7).contains(&members)
                && (usual == 3 || members > 2)
            {
                translation.lines.iter_mut().for_each(|(_, it)| it.retain(|it| it.0 != "replicas"));
                translation =
                    translation.with(self, MEMBERS, &[("replicas", &members.to_string())]);
            } else if !translation.protocol.starts_with("multi-leader") || members < 2 {
                let name = self.product.words.name;
                return Err(format!(
                    "members: {members}: {name} is modelled with {usual} that hold each write"
                ));
            }
        }
        let all = translation.servers().to_string();
        let is_lost = self.get(DISKS) != "lasting";
        Ok(if is_lost { translation.with(self, DISKS, &[("amnesias", &all)]) } else { translation })
    }

    /// The same settings on a single server.
    fn alone(&self) -> Self {
        let (count, one) = self.product.count();
        let waits = WAITS.iter().copied().filter(|(name, _)| self.has(name));
        self.set(waits.chain([(ON, "off"), (count, &*one.to_string())]))
    }

    /// The deployments that the unspecified (`is_open`) facts allow: a cluster, and a single server
    /// if possible. None loses a disk. A loss that occurs in all of them does not depend on those
    /// facts.
    #[must_use]
    pub fn possible(&self, is_open: &dyn Fn(&str) -> bool) -> Vec<Self> {
        let count = self.product.count().0;
        let usual = [ON, DISKS, count].into_iter().filter(|name| is_open(name));
        let usual = usual.filter(|name| self.get(name) != self.usual(name));
        let cluster = self.set(usual.map(|name| (name, self.usual(name))));
        let waits = WAITS.iter().any(|(name, not)| self.has(name) && self.get(name) != *not);
        let alone = (is_open(ON) && is_open(count) && !waits).then(|| cluster.alone());
        alone.into_iter().chain([cluster]).filter(|it| it.translation().is_ok()).collect()
    }

    /// Strengthens the settings for which `is_open` is true. Skips any change that adds to what the
    /// model cannot decide.
    #[must_use]
    pub fn strongest(&self, is_open: &dyn Fn(&str) -> bool) -> Self {
        let changes = self.product.changes(self).into_iter();
        let open = changes.filter(|change| change.settings.iter().all(|(name, _)| is_open(name)));
        // Beside an arbiter, MongoDB's default is weaker than the one in the table.
        let concern = (self.has("w") && is_open("w")).then_some(("w", "majority"));
        open.fold(self.set(concern), |chosen, change| {
            Some(chosen.with(&change))
                .filter(|it| it.uncertainties().len() <= self.uncertainties().len())
                .unwrap_or(chosen)
        })
    }

    /// The servers and settings as the subject of a sentence, and whether it is a plural.
    #[must_use]
    pub fn design(&self) -> (String, bool) {
        let words = self.product.words;
        let (name, leader, follower) = (words.name, words.leader, words.follower);
        let servers = match self.translation().map_or(1, |it| it.servers()) {
            3 if self.is_said(MEMBERS) => self.count(MEMBERS).unwrap_or(3),
            servers => servers,
        };
        let (all, others) = (in_words(servers), in_words(servers - 1).to_lowercase());
        let who = match servers {
            1 => "A single server".to_owned(),
            _ if leader.is_empty() => format!("{all} {follower}s"),
            _ if self.promoter().is_none() => format!("{all} voting members"),
            2 => format!("A {leader} and one {follower}"),
            _ => format!("A {leader} and {others} {follower}s").replace("arys", "aries"),
        };
        let disks = if servers == 1 { "a lasting disk" } else { "lasting disks" };
        let is_told = |it: &&Setting| {
            let is_asked = it.name == "w"
                || self.is_said(it.name) && OF_CLIENTS.split(' ').any(|name| name == it.name);
            it.name != self.product.count().0
                && (is_asked || self.get(it.name) != self.usual(it.name))
        };
        let with = self.product.settings.iter().filter(is_told);
        let with: Vec<_> = with.map(|it| self.spelt(&it.written(self.get(it.name)))).collect();
        let with = if with.is_empty() {
            String::new()
        } else {
            format!(", with {},", with.join(", ")).replace(";,", ",")
        };
        let release = self.release();
        let release = release
            .strip_prefix("release")
            .and_then(|it| it.strip_prefix(' ').or(it.strip_prefix("s ")));
        let release = release.map_or_else(String::new, |it| format!(" {it}"));
        (format!("{who} of {name}{release} on {disks}{with}"), servers > 1)
    }
}

/// A count at the start of a sentence.
fn in_words(count: u8) -> String {
    let word = "No One Two Three Four Five Six Seven".split(' ').nth(count.into());
    word.map_or_else(|| count.to_string(), str::to_owned)
}
