//! A *recipe* lists every step that an operator must take to run a database product, such as
//! PostgreSQL, with the chosen settings. `check ask` prints the recipe when it reports which
//! guarantees those settings give, and `check reenact` runs the same steps on real servers.

use std::fmt::{self, Display, Formatter};

use super::{Chosen, Setting};

/// Where or when a line of a recipe applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Part {
    /// The configuration file of every server.
    Server,
    /// The configuration of the leader alone, which a follower gets when it is promoted.
    Leader,
    /// A follower's connection to its leader. `NAME` is the follower's name.
    Follower,
    /// The commands of a client after each write.
    Client,
    /// Statements on every follower, before one is chosen.
    Detach,
    /// A query that is repeated on every follower until it returns true.
    Drain,
    /// A query for every follower. The follower with the highest result is promoted.
    Compare,
    /// Statements on the chosen follower.
    Promote,
    /// The steps with which the other servers rejoin.
    Rejoin,
    /// The configuration file of the processes that promote a follower. `HOST PORT` is the first
    /// leader.
    Monitor,
}

/// The length of a list that fits into the line of its sentence.
const SHORT: usize = 55;

/// Steps, each with a sentence and the lines to type.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recipe(Vec<(Part, String, Vec<String>)>);

impl Recipe {
    /// The lines to type for `part`.
    pub fn lines(&self, part: Part) -> impl Iterator<Item = &str> {
        let steps = self.0.iter().filter(move |(own, ..)| *own == part);
        steps.flat_map(|(.., lines)| lines).map(String::as_str)
    }

    fn step(mut self, part: Part, sentence: &str, lines: &[&str]) -> Self {
        self.0.push((part, sentence.to_owned(), lines.iter().map(|&it| it.to_owned()).collect()));
        self
    }

    /// A recipe that begins with the chosen settings, between the lines that they need `before` and
    /// `after` them.
    fn of(chosen: &Chosen<'_>, before: &[&str], after: &[&str]) -> Self {
        let settings = chosen.product.settings.iter().filter(|setting| !setting.line.is_empty());
        let (usual, own): (Vec<&Setting>, Vec<_>) =
            settings.partition(|setting| chosen.get(setting.name) == chosen.usual(setting.name));
        let own: Vec<_> =
            own.iter().map(|setting| setting.written(chosen.get(setting.name))).collect();
        // With this line, a replica that logs what it applies waits for replicas of its own, for
        // ever.
        let is_of_the_leader =
            |line: &&str| line.starts_with("rpl_semi_sync_") && line.ends_with("_enabled = ON");
        let (leader, own): (Vec<_>, Vec<_>) =
            own.iter().map(String::as_str).partition(is_of_the_leader);
        let sentence = format!("On every server, in {}:", chosen.product.file.0);
        let lines = [before, &own, after].concat();
        let alone =
            "On the primary alone, in its file and with SET GLOBAL, also after a promotion:";
        let mut recipe = Self::default().step(Part::Server, &sentence, &lines).step(
            Part::Leader,
            alone,
            &leader,
        );
        recipe.0.retain(|(.., lines)| !lines.is_empty());
        let names: Vec<_> =
            usual.iter().filter_map(|setting| setting.line.split(' ').next()).collect();
        if names.is_empty() {
            return recipe;
        }
        let separator = if names.join(", ").len() < SHORT { " " } else { "\n      " };
        let names = names.join(&format!(",{separator}"));
        recipe.step(Part::Server, &format!("Leave at the default:{separator}{names}"), &[])
    }
}

impl Display for Recipe {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (_, sentence, lines) in &self.0 {
            writeln!(f, "  {sentence}")?;
            lines.iter().try_for_each(|line| writeln!(f, "      {line}"))?;
        }
        Ok(())
    }
}

impl Chosen<'_> {
    /// The recipe for these settings, where a failover takes more than the servers do by
    /// themselves.
    #[must_use]
    pub fn recipe(&self) -> Option<Recipe> {
        match self.product.name {
            "postgresql" => Some(postgresql(self)),
            "mysql" | "mariadb" => {
                let mut recipe = mysql(self);
                for (_, sentence, lines) in &mut recipe.0 {
                    lines.iter_mut().chain([sentence]).for_each(|text| *text = self.spelt(text));
                }
                Some(recipe)
            }
            "redis" => Some(redis(self)),
            _ => None,
        }
    }
}

const STOP: &str = "At a failover, stop the old primary. Then, on";

fn postgresql(chosen: &Chosen<'_>) -> Recipe {
    let recipe = Recipe::of(chosen, &[], &[]).step(
        Part::Follower,
        "In primary_conninfo of each standby, its name in that list:",
        &["application_name=NAME"],
    );
    let recipe = if chosen.get("failover").starts_with("most-advanced") {
        // After a restart, pg_last_wal_receive_lsn() is behind the standby's own log.
        let detach = ["ALTER SYSTEM SET primary_conninfo = '';", "SELECT pg_reload_conf();"];
        let drained = "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval';";
        recipe
            .step(Part::Detach, &format!("{STOP} every standby:"), &detach)
            .step(Part::Drain, "Wait until each has replayed its log:", &[drained])
            .step(Part::Compare, "Ask each:", &["SELECT pg_last_wal_replay_lsn() - '0/0';"])
            .step(Part::Promote, "On the one with the highest answer:", &["SELECT pg_promote();"])
    } else {
        recipe.step(Part::Promote, &format!("{STOP} a standby:"), &["SELECT pg_promote();"])
    };
    let rejoin = "Copy the other servers anew with pg_basebackup -R. The old primary takes\n  \
                  the name of the promoted standby: writes may wait until it follows.";
    recipe.step(Part::Rejoin, rejoin, &[])
}

fn mysql(chosen: &Chosen<'_>) -> Recipe {
    let is_semi = chosen.is_on("rpl-semi-sync-source-enabled");
    let recipe = if chosen.product.name == "mariadb" {
        let gtid = chosen.get("master-use-gtid");
        let mut more = vec!["log_bin = binlog", "log_slave_updates = ON"];
        more.extend(is_semi.then_some("rpl_semi_sync_slave_enabled = ON"));
        if gtid == "no" {
            more.extend(["sync_master_info = 1", "sync_relay_log_info = 1"]);
        }
        let option = format!("MASTER_USE_GTID={gtid}");
        Recipe::of(chosen, &[], &more).step(Part::Follower, "In CHANGE MASTER TO:", &[&option])
    } else {
        let plugins =
            ["plugin_load_add = semisync_source.so", "plugin_load_add = semisync_replica.so"];
        let mut more = vec!["gtid_mode = ON", "enforce_gtid_consistency = ON"];
        if chosen.is_before("8") {
            more.extend(["log_bin = binlog", "log_slave_updates = ON"]);
        }
        more.extend(is_semi.then_some("rpl_semi_sync_replica_enabled = ON"));
        Recipe::of(chosen, if is_semi { &plugins } else { &[] }, &more).step(
            Part::Follower,
            "In CHANGE REPLICATION SOURCE TO:",
            &["SOURCE_AUTO_POSITION=1"],
        )
    };
    let whom = if chosen.get("failover").starts_with("most-advanced") {
        "On the one with the highest Exec_Source_Log_Pos in the latest log:"
    } else {
        "On one of them:"
    };
    recipe
        .step(Part::Detach, &format!("{STOP} every replica:"), &["STOP REPLICA IO_THREAD;"])
        .step(Part::Drain, "Wait until SHOW REPLICA STATUS shows its relay log as applied.", &[])
        .step(Part::Promote, whom, &["STOP REPLICA; RESET REPLICA ALL;"])
        .step(Part::Rejoin, "Copy the other servers anew: writes may wait until one follows.", &[])
}

fn redis(chosen: &Chosen<'_>) -> Recipe {
    let recipe = Recipe::of(chosen, &[], &[])
        .step(
            Part::Follower,
            "On each replica, in a redis.conf that it may rewrite:",
            &["replicaof HOST PORT"],
        )
        .step(
            Part::Monitor,
            "On three Sentinels, in sentinel.conf:",
            &["sentinel monitor main HOST PORT 2"],
        );
    let wait = match (chosen.get("waitaof"), chosen.get("wait")) {
        ("0", "0") => None,
        ("0", count) => Some(format!("WAIT {count} 0")),
        (count, _) => Some(format!("WAITAOF 1 {count} 0")),
    };
    let after = "After each write, on the same connection; an error is no acknowledgement:";
    let recipe = wait.iter().fold(recipe, |recipe, wait| recipe.step(Part::Client, after, &[wait]));
    recipe
        .step(Part::Promote, "At a failover, Sentinel sends to a replica:", &["REPLICAOF NO ONE"])
        .step(
            Part::Rejoin,
            "Start the old primary again: writes may wait until Sentinel makes it follow.",
            &[],
        )
}
