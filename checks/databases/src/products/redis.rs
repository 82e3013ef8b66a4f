//! Describes the settings of Redis and Valkey with Sentinel.

use super::file::Format;
use super::postgresql::{READS, reads};
use super::setting::{Setting, count, fact, setting};
use super::words::Words;
use super::{Product, TEXT, Translation};

const REWRITE: &str = "no-appendfsync-on-rewrite";

pub(crate) const REDIS: Product = Product {
    name: "redis",
    aliases: &["valkey", "sentinel", "keydb", "redis-cluster"],
    title: "Redis and Valkey with Sentinel",
    words: Words {
        name: "Redis",
        leader: "primary",
        follower: "replica",
        controller: "Sentinel",
        update: "write",
    },
    file: ("redis.conf", Format::Words),
    settings: &[
        setting(
            "appendonly",
            "appendonly {}",
            "no",
            &["no", "yes"],
            "Whether servers keep a log: without it, one that restarts has its last snapshot",
        ),
        setting(
            "appendfsync",
            "appendfsync {}",
            "everysec",
            &["always", "everysec", "no"],
            "When the log reaches the disk",
        ),
        fact("wait", "0", TEXT, "For how many replicas each write waits with WAIT")
            .read_as(awaited),
        fact(
            "waitaof",
            "0",
            TEXT,
            "For the disks of how many replicas each write waits with WAITAOF, since 7.2",
        )
        .read_as(awaited),
        setting(
            REWRITE,
            "no-appendfsync-on-rewrite {}",
            "no",
            &["no", "yes"],
            "Whether servers stop syncing while they save or rewrite",
        ),
        setting(
            "cluster-enabled",
            "cluster-enabled {}",
            "no",
            &["no", "yes"],
            "Whether this is Redis Cluster, of which no promise is decided to hold",
        ),
        setting(
            "min-replicas-to-write",
            "min-replicas-to-write {}",
            "0",
            TEXT,
            "Without how many replicas writes are refused",
        )
        .also(&["min-slaves-to-write"])
        .read_as(count),
        fact("replicas", "2", TEXT, "How many replicas there are beside the primary")
            .read_as(count),
        READS,
    ],
    safest: &[("appendonly", "yes"), ("appendfsync", "always"), ("waitaof", "2")],
    not_covered: "WAIT and WAITAOF return a number, also after a timeout. Here clients wait without one.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        let replicas = chosen.count("replicas").unwrap_or_default().to_string();
        vec![
            chosen.habit(
                "reads",
                "primary",
                "read from the primary",
                "replicas take no load off it",
            ),
            chosen.change("appendonly", "yes", "a log beside the snapshots"),
            chosen.change("appendfsync", "always", "each write waits for the disk"),
            chosen.change(REWRITE, "no", "writes are slower during a rewrite"),
            chosen.habit(
                "waitaof",
                &replicas,
                &format!("WAITAOF 1 {replicas} 0 after each write (since Redis 7.2)"),
                "writes wait while a replica is down",
            ),
        ]
    },
    translate: |chosen| {
        let replicas = chosen.count("replicas")?.saturating_add(1);
        let (wait, on_disk) = (chosen.count("wait")?, chosen.count("waitaof")?);
        let ack = match if on_disk > 0 { on_disk } else { wait } {
            0 => "async".to_owned(),
            count => format!("k={count}"),
        };
        let persistence = match (chosen.is_on("appendonly"), chosen.get("appendfsync")) {
            (false, _) => "nothing",
            (true, "always") if !chosen.is_on(REWRITE) => "before-ack",
            (true, _) => "lazy",
        };
        // After a full sync, a replica answers WAIT before it has a log on its disk.
        let is_early = persistence == "before-ack" && wait > 0 && on_disk == 0;
        let means = if persistence == "before-ack" && !is_early { "flushed" } else { "received" };
        let election = match replicas {
            1 => "never",
            // All replicas may have lost the same write, so comparing them does not help.
            _ if is_early => "anyone",
            _ => "best-reachable",
        };
        let count = replicas.to_string();
        let translation = Translation::to("single-leader")
            .with(chosen, "replicas", &[("replicas", &count), ("election", election)])
            // Others see a write before WAIT returns.
            .with(chosen, "wait", &[("ack", &ack), ("visibility", "appended")])
            .with(chosen, "appendonly", &[("persistence", persistence)])
            .with(chosen, "appendfsync", &[("ack-means", means)])
            .with(chosen, "reads", reads(chosen.get("reads")))
            .noting(
                is_early,
                "Just after a full sync, replicas answer WAIT before they have a log on disk.",
            );
        Ok(match chosen.count("min-replicas-to-write")? {
            0 => translation,
            _ => translation.with(chosen, "min-replicas-to-write", &[("lag-limit", "1")]),
        })
    },
};

/// A number of replicas, alone or among the arguments of `WAIT` or `WAITAOF`.
fn awaited(setting: &Setting, value: &str) -> Result<String, String> {
    match (setting.name, &value.split_whitespace().collect::<Vec<_>>()[..]) {
        (_, [replicas]) | ("wait", [replicas, "0"]) | ("waitaof", ["1", replicas, "0"]) => {
            count(setting, replicas)
        }
        _ => {
            Err("a number of replicas, WAIT N 0 or WAITAOF 1 N 0: a timeout is not modelled"
                .to_owned())
        }
    }
}
