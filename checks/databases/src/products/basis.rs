//! The assumptions behind an answer of `check ask` about a database product: the product's release,
//! its replicas, how failover works, and the conditions under which the answer *yes* (the guarantee
//! holds) is valid.

use super::Chosen;
use super::change::SINCE;
use super::setting::{LONGEST, numbers};

/// The oldest and the newest release that a translation covers, by the name of the product or of a
/// relative. The oldest has the mechanism that is modelled: CouchDB 2 has `delayed_commits`, and
/// RabbitMQ 3.7 has no quorum queues.
const RELEASES: &[(&str, &str, &str)] = &[
    ("postgresql", "10", "18"),
    ("patroni", "2", "4"),
    ("mysql", "5.6", "9"),
    ("mariadb", "10.3", "12"),
    ("group-replication", "5.7", "9"),
    ("galera", "3", "4"),
    ("mariadb-galera", "10.3", "12"),
    ("percona-xtradb-cluster", "5.7", "8"),
    ("redis", "5", "8"),
    ("valkey", "7.2", "9"),
    ("mongodb", "4.0", "8"),
    ("kafka", "0.11", "4.1"),
    ("rabbitmq", "3.8", "4"),
    ("jetstream", "2.9", "2.12"),
    ("etcd", "3.4", "3.6"),
    ("consul", "1.7", "1.21"),
    ("zookeeper", "3.5", "3.9"),
    ("cockroachdb", "21", "25"),
    ("tikv", "4", "8"),
    ("cassandra", "3", "5"),
    ("riak", "2", "3"),
    ("couchdb", "3", "3"),
    ("elasticsearch", "7", "9"),
    ("opensearch", "1", "3"),
    ("drbd", "8.4", "9"),
];

impl Chosen<'_> {
    /// The covered releases of the product, or of the relative that the release names: `valkey-8`.
    /// They are the oldest and the newest. A hosted service has none.
    #[must_use]
    pub fn covered_releases(&self) -> Option<(&'static str, &'static str)> {
        let relative = self.release.rsplit_once('-').map(|(name, _)| name);
        let of =
            |name: &str| RELEASES.iter().find(|(known, ..)| crate::products::is_same(known, name));
        relative.and_then(of).or_else(|| of(self.product.name)).map(|(_, from, to)| (*from, *to))
    }

    /// Whether the release is known to be older than `other`. Release 8 is not known to be older
    /// than 8.2.
    #[must_use]
    pub fn is_before(&self, other: &str) -> bool {
        let (own, other) = (numbers(&self.release), numbers(other));
        own.iter().zip(&other).find(|(own, other)| own != other).is_some_and(|(a, b)| a < b)
    }

    /// The release that was given, or else the one whose defaults count.
    #[must_use]
    pub fn release(&self) -> String {
        let defaults = self.product.settings.iter().filter_map(|setting| setting.older);
        let since = defaults.map(|(since, _)| since).max_by_key(|since| numbers(since));
        match self.covered_releases() {
            _ if !self.release.is_empty() => format!("release {}", self.release),
            Some((from, to)) => {
                format!("releases {} to {}.x", since.unwrap_or(from), numbers(to)[0])
            }
            None => "the current service".to_owned(),
        }
    }

    /// The role that promotes a follower. `None` where replicas elect their leader, or have none.
    #[must_use]
    pub fn promoter(&self) -> Option<&'static str> {
        match self.product.name {
            "postgresql" | "mysql" | "mariadb" => Some("an operator"),
            "redis" if self.is_on("cluster-enabled") => None,
            "redis" => Some("Sentinel"),
            "patroni" => Some("Patroni"),
            "drbd" => Some("the cluster manager"),
            "kafka" => Some("the controller"),
            "elasticsearch" => Some("the master"),
            _ => None,
        }
    }

    /// How the leader is replaced, as a clause.
    #[must_use]
    pub fn failover(&self) -> String {
        let crate::products::Words { leader, follower, .. } = self.product.words;
        let translation = self.translation().ok();
        let mut pairs = translation.iter().flat_map(crate::products::Translation::pairs);
        let election = pairs.find(|(name, _)| *name == "election").map(|(_, how)| how);
        let whom = match election {
            _ if leader.is_empty() => return format!("every {follower} accepts writes"),
            Some("never") => return format!("no {follower} is promoted"),
            Some("fenced") => format!("the most advanced {follower} of all"),
            Some("best-reachable") => format!("the most advanced {follower} that answers"),
            Some("appointed") => format!("a {follower} that is in sync"),
            Some("majority") => format!("a {follower} that has a quorum"),
            Some(_) | None => format!("any {follower}"),
        };
        self.promoter().map_or_else(
            || format!("a majority elects the {leader}"),
            |promoter| format!("{promoter} promotes {whom}"),
        )
    }

    /// The aspects of these settings that the model cannot decide. Any one of them turns a *yes*
    /// into *not decided*.
    #[must_use]
    pub fn uncertainties(&self) -> Vec<String> {
        let own = numbers(&self.release);
        let uncovered = self.covered_releases().filter(|(from, to)| {
            let is_newer = own.first().is_none_or(|major| Some(major) > numbers(to).first());
            !self.release.is_empty() && (self.is_before(from) || is_newer)
        });
        let uncovered = uncovered.map(|(from, to)| {
            format!("release {} (covered: {from} to {}.x)", self.release, numbers(to)[0])
        });
        let is_given = |name: &str| self.has(name) && self.get(name) != self.usual(name);
        let missing = SINCE.iter().filter(|(name, since)| is_given(name) && self.is_before(since));
        let missing =
            missing.map(|(name, since)| format!("{name}, which came with release {since}"));
        let open = match self.product.name {
            "postgresql" if has_bare_signs(self.get("synchronous-standby-names")) => {
                Some("a standby name that the server refuses without double quotes")
            }
            "postgresql"
                if self.get("synchronous-standby-names").contains('*')
                    && !self.is_said("standbys") =>
            {
                Some("how many standbys '*' stands for (--standbys N)")
            }
            "redis" if self.is_on("cluster-enabled") => Some("Redis Cluster, which has no model"),
            "kafka" if self.is_before("4.0") && self.is_on("eligible-leader-replicas") => {
                Some("eligible.leader.replicas.version, which came with release 4.0")
            }
            "cassandra"
                if self.get("lightweight-transactions") == "all"
                    && self.is_said("read-consistency")
                    && !self.get("read-consistency").ends_with("SERIAL") =>
            {
                Some("reads that are not SERIAL beside lightweight transactions")
            }
            "etcd" if matches!(own[..], [3, 5, 0..=2]) => {
                Some("etcd 3.5.0 to 3.5.2, whose members can miss committed writes after a crash")
            }
            _ => None,
        };
        uncovered.into_iter().chain(missing).chain(open.map(str::to_owned)).collect()
    }

    /// Whether the release is known not to have the setting `name`, and the setting has its
    /// default.
    #[must_use]
    pub fn lacks(&self, name: &str) -> bool {
        let is_absent = match (self.product.name, name) {
            ("kafka", "eligible-leader-replicas") => self.is_before("4.0"),
            ("tikv", "sync-log") => numbers(&self.release).first() >= Some(&5),
            _ => SINCE.iter().any(|(own, since)| *own == name && self.is_before(since)),
        };
        is_absent && self.get(name) == self.usual(name)
    }

    /// Describes a known bug that can make reads stale in this exact release. It turns a *yes*
    /// about reads into *not decided*.
    #[must_use]
    pub fn bug_in_reads(&self) -> Option<&'static str> {
        let is_unfixed =
            matches!(numbers(&self.release)[..], [3, 4, 0..42] | [3, 5, 0..28] | [3, 6, 0..9]);
        (self.product.name == "etcd" && is_unfixed).then_some(
            "This release lacks the fix for stale reads after a process pauses (etcd issue 20418). The fix is in etcd 3.4.42, \
             3.5.28 and 3.6.9.",
        )
    }

    /// The default of the setting `name` in the release.
    pub(crate) fn usual(&self, name: &str) -> &'static str {
        let setting = self.setting(name);
        setting.usual_in(&self.release).unwrap_or(setting.usual)
    }

    /// Whether power failures lose acknowledged writes, whatever the other settings are.
    #[must_use]
    pub fn syncs_periodically(&self) -> bool {
        self.product.name == "cassandra" && self.get("commitlog-sync") == "periodic"
    }

    /// All conditions under which acknowledged writes are kept: the [proviso](Self::proviso), and
    /// what no file of a server shows.
    #[must_use]
    pub fn conditions(&self) -> Option<String> {
        let unseen = match self.product.name {
            "kafka" => {
                let needs_eligible = self.get("flush-each-message") != "1";
                match (
                    self.is_said("acks"),
                    needs_eligible && !self.is_said("eligible-leader-replicas"),
                ) {
                    (true, false) => None,
                    (false, false) => Some("with acks=all"),
                    (true, true) => Some("in a cluster created with 4.1 or later"),
                    (false, true) => Some("with acks=all, in a cluster created with 4.1 or later"),
                }
            }
            "mysql" | "mariadb" if self.is_on("rpl-semi-sync-source-enabled") => {
                let is_endless = self.get("rpl-semi-sync-source-timeout") == LONGEST;
                match (self.product.name, is_endless) {
                    ("mysql", true) => Some("if the plugins are loaded"),
                    ("mysql", false) => Some("if the plugins are loaded and no wait times out"),
                    (_, true) => None,
                    (_, false) => Some("if no wait times out"),
                }
            }
            "drbd" if self.get("quorum") == "off" => Some("with a fence-peer handler that works"),
            _ => None,
        };
        let is_alone = self.translation().is_ok_and(|it| it.servers() == 1);
        let (unseen, alone) =
            (unseen.filter(|_| !is_alone), is_alone.then_some("while the only disk lasts"));
        let all: Vec<_> = self.proviso().into_iter().chain(unseen).chain(alone).collect();
        (!all.is_empty()).then(|| all.join(", "))
    }

    /// The condition under which acknowledged writes are kept, as the end of that sentence.
    #[must_use]
    pub fn proviso(&self) -> Option<&'static str> {
        match self.product.name {
            "kafka" if self.get("flush-each-message") != "1" => {
                Some("if brokers lose power one at a time")
            }
            "redis" => Some("if no server restarts with an empty disk"),
            "patroni" if !self.is_on("synchronous-mode-strict") => {
                Some("if the primary's disk is not lost while no standby is synchronous")
            }
            "riak" => Some("if clients resolve siblings and no node loses power"),
            "couchdb" => Some("if every node comes back"),
            "drbd" => Some("if both disks sync what they acknowledge"),
            _ => None,
        }
    }
}

/// Whether a list of standbys has signs outside double quotes that no identifier has, such as the
/// dash of `node-1`.
fn has_bare_signs(names: &str) -> bool {
    let mut bare = names.split('"').step_by(2).flat_map(str::chars);
    bare.any(|letter| letter.is_ascii_punctuation() && !"_$*,()".contains(letter))
}
