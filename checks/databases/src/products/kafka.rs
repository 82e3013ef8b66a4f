//! Describes the settings of Apache Kafka.

use super::file::Format;
use super::postgresql::persistence;
use super::setting::{Setting, count, fact, setting};
use super::words::Words;
use super::{Product, SWITCH, TEXT, Translation};

const FLUSH: &str = "flush-each-message";
const ELIGIBLE: &str = "eligible-leader-replicas";
const IN_SYNC: &str = "min-insync-replicas";
const UNCLEAN: &str = "unclean-leader-election";

/// The value with which Kafka leaves flushing to the operating system.
const NEVER: &str = "9223372036854775807";

pub(crate) const KAFKA: Product = Product {
    name: "kafka",
    aliases: &["apache-kafka"],
    title: "Apache Kafka",
    words: Words {
        name: "Kafka",
        leader: "leader",
        follower: "follower",
        controller: "controller",
        update: "message",
    },
    file: ("server.properties", Format::Properties),
    // As in the manual of Kafka 4.1.
    settings: &[
        setting("acks", "acks={}", "all", &["0", "1", "all"], "Which replicas a producer waits for")
            .also(&["request-required-acks"])
.before("3.0", "1")
            .read_as(acks),
        setting(
            IN_SYNC,
            "min.insync.replicas={}",
            "1",
            TEXT,
            "With how many in-sync replicas writes go on",
        )
        .read_as(count),
        setting("replication-factor", "default.replication.factor={}", "3", TEXT, "How many replicas a partition has: Kafka's own default is 1")
        .also(&["default-replication-factor"])
        .read_as(count),
        setting(
            UNCLEAN,
            "unclean.leader.election.enable={}",
            "false",
            SWITCH,
            "Whether a replica that is not in sync may lead",
        )
        .also(&["unclean-leader-election-enable"])
        .before("0.11", "true"),
        setting(
            FLUSH,
            "log.flush.interval.messages={}",
            NEVER,
            TEXT,
            "After how many messages a broker syncs: 1 is each; unset, the operating system decides",
        )
        .also(&["log-flush-interval-messages", "flush-messages"])
        .read_as(flushes),
        setting(
            ELIGIBLE,
            "eligible.leader.replicas.version={}",
            "1",
            &["0", "1"],
            "Whether a broker that lost power stays out until it has caught up: 1 in new clusters since 4.1, 0 in \
             older and upgraded ones",
        )
        .also(&["eligible-leader-replicas-version"])
        .before("4.1", "0"),
        fact("reads", "leader", &["leader", "closest-replica"], "Where consumers fetch"),
    ],
    safest: &[(IN_SYNC, "2")],
    not_covered: "Transactions and idempotent producers are left out.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        let is_alone = chosen.count("replication-factor").is_ok_and(|count| count < 2);
        let replicate = is_alone.then(|| chosen.change("replication-factor", "3", "three brokers store each message"));
        // Kafka's authors advise replication instead of flushing, so no change flushes.
        let upgrade = if chosen.is_before("4.0") { "upgrade to 4.0 or later, then " } else { "" };
        let feature = format!("{upgrade}enable the feature eligible.leader.replicas.version=1");
        let usual = [
            chosen.change(UNCLEAN, "false", "a partition waits for a replica that was in sync"),
            chosen.habit("reads", "leader", "fetch from the leader", "followers take no load off it"),
            chosen.change("acks", "all", "each message waits for all replicas in sync"),
            chosen.change(IN_SYNC, "2", "messages are refused while only one replica is in sync"),
            chosen.habit(ELIGIBLE, "1", &feature, "a broker that lost power catches up before it leads"),
        ];
        usual.into_iter().chain(replicate).collect()
    },
    translate: |chosen| {
        let replicas = chosen.count("replication-factor")?;
        // `Partition.effectiveMinIsr`
        let in_sync = chosen.count(IN_SYNC)?.min(if chosen.is_before("3.7") { u8::MAX } else { replicas });
        let ack =
            if chosen.get("acks") == "all" { format!("in-sync={in_sync}") } else { "async".into() };
        let unclean = chosen.is_on(UNCLEAN);
        let election = if unclean { "appointed-unclean" } else { "appointed" };
        // With acks=0, the producer does not wait for the flush.
        let is_unacknowledged = chosen.get("acks") == "0";
        let flushes = chosen.get(FLUSH) == "1" && !is_unacknowledged;
        // Without an eligible replica, Kafka lets the last known leader lead again, whatever it has
        // lost.
        let stays_out = chosen.is_on(ELIGIBLE) && in_sync > 1;
        let count = replicas.to_string();
        let translation = Translation::to("single-leader")
            .with(chosen, "replication-factor", &[("replicas", &count), ("eviction", "registered")])
            .with(chosen, "acks", &[("ack", &ack)])
            .with(chosen, UNCLEAN, &[("election", election)])
            .with(chosen, FLUSH, &[("persistence", persistence(flushes))]);
        let forgiving: &[_] =
            if flushes || stays_out { &[] } else { &[("without", "unclean-leaves-in-sync")] };
        let read = if chosen.get("reads") == "leader" { "leader" } else { "follower" };
        Ok(translation
            .noting(is_unacknowledged, "With acks=0, no message is acknowledged. Here a message counts once it is sent.")
            .noting(
                !chosen.is_said("replication-factor"),
                "Topics have three replicas here. Kafka makes them with one, unless default.replication.factor or the \
                 command that creates them says otherwise.",
            )
            .with(chosen, ELIGIBLE, forgiving)
            .with(chosen, "reads", &[("read", read)])
            .noting(
                !flushes && !stays_out && in_sync > 1,
                "Kafka fences a broker that restarts, unless the in-sync set has shrunk to it. The story has that step from \
                 KIP-966; the model's trace (--traces) does without.",
            ))
    },
};

fn acks(setting: &Setting, value: &str) -> Result<String, String> {
    let value = if value == "-1" { "all" } else { value };
    let found = setting.choices.iter().find(|choice| choice.eq_ignore_ascii_case(value));
    found.map(|choice| (*choice).to_owned()).ok_or_else(|| "0, 1, all or -1".to_owned())
}

/// After how many messages a broker syncs. Earlier versions of this program took `true` and
/// `false`.
fn flushes(_: &Setting, value: &str) -> Result<String, String> {
    match value.to_lowercase().as_str() {
        "true" | "yes" | "on" => Ok("1".to_owned()),
        "false" | "no" | "off" | "never" => Ok(NEVER.to_owned()),
        number => {
            let count = number.parse::<u64>().ok().filter(|count| *count > 0);
            count.map(|count| count.to_string()).ok_or_else(|| "a number from 1".to_owned())
        }
    }
}
