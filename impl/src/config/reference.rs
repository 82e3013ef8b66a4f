//! The fields of a cluster file, each with its meaning and its default. The manual and
//! `node check-config` print them.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::{ANYBODY, Address, Chosen, Clients, Cluster, Limits, Member, Timers, Tls, policies};

/// A field of a table of the file.
struct Field<T> {
    name: &'static str,
    /// Formats the field's value as TOML.
    value: fn(&T) -> String,
    meaning: &'static str,
}

macro_rules! fields {
    ($of:ty, $spelt:path; $($field:ident $name:literal $meaning:literal,)+) => {
        &[$(Field::<$of> { name: $name, value: |of| $spelt(of.$field), meaning: $meaning }),+]
    };
}

const TIMERS: &[Field<Timers>] = fields! { Timers, duration;
    heartbeat "heartbeat" "Interval between heartbeats, and so the time until a lost datagram is sent again. Convergent replicas announce which updates they have at this interval",
    suspect "suspect" "Minimum election timeout: how long a replica may be silent before it is suspected to have failed",
    suspect_at_most "suspect-at-most" "Maximum election timeout, by default twice `suspect`. Each timeout is drawn at random between the two",
    decide "decide" "How long a candidate waits for votes",
    ack_timeout "ack-timeout" "How long updates may wait without any being committed, before the leader applies the policy of the same name",
    evict "evict" "How long a follower may be silent before the leader applies the policy `eviction`",
    appoint "appoint" "How long a leader may be silent before the controller appoints another one",
    deadline "deadline" "How long a coordinator waits for the replicas of a key before it gives up",
    fallback "fallback" "How long a coordinator waits for the replicas of a key before it asks fallback replicas (sloppy quorum)",
    compare "compare" "Longest interval between two rounds of anti-entropy. Replicas that exchange their whole store do so at this interval",
    handoff "handoff" "Interval between two attempts to deliver a hint (hinted handoff)",
    expire_hints "expire-hints" "If hints expire: how long after storing its newest hint a replica drops all its hints",
    reap "reap" "If tombstones expire: how long a replica has to go without a write before it drops its tombstones",
    tick "tick" "The unit of time in `read = \"lease=DURATION/PROMISE\"`, and in versions that are taken from clocks",
    linger "linger" "With `ack = \"async\"`: how long messages between replicas are delayed so that they can be batched. If the leader crashes, the writes of this additional period can be lost",
    lazy_sync "lazy-sync" "Longest time that a record stays unsynced if it was written without waiting for the disk",
};

const LIMITS: &[Field<Limits>] = fields! { Limits, number;
    datagram "datagram" "Maximum size of a datagram, in bytes. Longer messages are split. On a network with a larger MTU you can raise it, one node at a time",
    message "message" "Maximum size of a message between replicas, in bytes, up to 4 GiB. A longer message is dropped, logged, and counted by the metric `oversized`",
    queue "queue" "Maximum number of requests in the replica's input queue. Further requests wait at their node, and get the error `busy` if their deadline passes",
    waiting "waiting" "Maximum number of requests that are waiting for their answer. Further requests get the error `busy`",
    batch "batch" "Maximum number of inputs that share one write to the disk (group commit). Further inputs wait for the next write",
    log "log" "Size of the log on disk, in bytes, at which the node writes a snapshot and starts a new log file. The log in memory is compacted in steps of 1/32 of this size",
    store "store" "Maximum size of the store on disk, in bytes: the latest snapshot plus the log since that snapshot. Above it, only deletions are accepted, and other writes get the error `OOM`",
};

/// A duration in the greatest unit that leaves a whole number.
fn duration(duration: Duration) -> String {
    let micros = duration.as_micros();
    match (micros % 1_000_000, micros % 1_000) {
        (0, _) => format!("\"{}s\"", micros / 1_000_000),
        (_, 0) => format!("\"{}ms\"", micros / 1_000),
        (_, _) => format!("\"{micros}us\""),
    }
}

fn number(number: impl TryInto<u64>) -> String {
    number.try_into().map_or_else(|_| "?".to_owned(), |number: u64| number.to_string())
}

fn table<T: Default>(name: &str, fields: &[Field<T>]) -> String {
    let usual = T::default();
    let mut text = format!("| `[{name}]`, with the defaults | Meaning |\n|---|---|\n");
    for Field { name, value, meaning } in fields {
        let _ = writeln!(text, "| `{name} = {}` | {meaning} |", value(&usual));
    }
    text
}

/// The tables `[timers]` and `[limits]`, for the manual.
#[must_use]
pub fn reference() -> String {
    format!("{}\n{}", table("timers", TIMERS), table("limits", LIMITS))
}

fn section<T>(text: &mut String, name: &str, fields: &[Field<T>], of: &T) {
    let _ = writeln!(text, "\n[{name}]");
    for Field { name, value, .. } in fields {
        let _ = writeln!(text, "{name} = {}", value(of));
    }
}

impl Cluster {
    /// Formats this configuration as a cluster file, with defaults filled in.
    #[must_use]
    pub fn written(&self) -> String {
        self.written_with(&policies::written(&self.protocol))
    }
}

impl<F: Chosen> Cluster<F> {
    /// Formats this configuration as a cluster file, with the given table of policies.
    #[must_use]
    pub(crate) fn written_with(&self, policies: &str) -> String {
        let mut text = format!(
            "# cluster {:016x}\n# configuration {:016x}: nodes exchange messages only if it is the same\n",
            self.id(),
            self.configuration()
        );
        let _ = write!(
            text,
            "name = \"{}\"\nprotocol = \"{}\"\nkey = {}\n\n{policies}",
            self.name,
            self.protocol.name(),
            path(&self.key_file)
        );
        section(&mut text, "timers", TIMERS, &self.timers);
        section(&mut text, "limits", LIMITS, &self.limits);
        let _ = write!(text, "\n[clients]\ndeadline = \"{}ms\"\n", self.deadline().as_millis());
        text + &access(&self.clients, self.tls.as_ref()) + &addresses(&self.members)
    }
}

fn path(path: &Path) -> String {
    toml::Value::from(path.display().to_string()).to_string()
}

fn access(clients: &Clients, tls: Option<&Tls>) -> String {
    let mut text = String::new();
    let Clients { users, key, are_all_welcome, deadline: _ } = clients;
    let mut file = |name, file: Option<&PathBuf>| {
        let line = file.map(|file| format!("{name} = {}\n", path(file)));
        text.push_str(&line.unwrap_or_default());
    };
    file("users", users.as_ref());
    file("key", key.as_ref());
    if *are_all_welcome {
        let _ = writeln!(text, "access = \"{ANYBODY}\"");
    }
    if let Some(Tls { certificate, key, client_ca }) = tls {
        let (certificate, key) = (path(certificate), path(key));
        let _ = write!(text, "\n[tls]\ncertificate = {certificate}\nkey = {key}\n");
        let authorities = client_ca.as_deref().map(|file| format!("client-ca = {}\n", path(file)));
        text.push_str(&authorities.unwrap_or_default());
    }
    text
}

fn addresses(members: &[Member]) -> String {
    let mut text = String::new();
    for (id, Member { peers, client, resp, admin, bind }) in members.iter().enumerate() {
        let _ = write!(text, "\n[[replicas]]\nid = {id}\n");
        for (name, address) in
            [("peers", &Some(*peers)), ("client", client), ("resp", resp), ("admin", admin)]
        {
            let line = address.and_then(Address::resolved).map(|it| format!("{name} = \"{it}\"\n"));
            text.push_str(&line.unwrap_or_default());
        }
        text.push_str(&bind.map(|ip| format!("bind = \"{ip}\"\n")).unwrap_or_default());
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::ProtocolSettings;

    fn cluster(protocol: &str, more: &str) -> Cluster {
        let replica = |id: u16| {
            let port = |of: u16| 7_000 + 10 * id + of;
            format!(
                "[[replicas]]\nid = {id}\npeers = \"127.0.0.1:{}\"\nclient = \"127.0.0.1:{}\"\n",
                port(0),
                port(1)
            )
        };
        let replicas: String = (0..3).map(replica).collect();
        let text = format!(
            "name = \"shop\"\nprotocol = \"{protocol}\"\nkey = \"shop.key\"\n{more}\n{replicas}"
        );
        Cluster::parse(Path::new("/etc/shop.toml"), &text).expect("it is right")
    }

    #[test]
    fn a_written_file_means_the_same() {
        let more = "[timers]\nsuspect = \"700ms\"\n[limits]\nstore = 100_000\n\
                    [clients]\nusers = \"users.toml\"\n[tls]\ncertificate = \"a\"\nkey = \"b\"";
        for protocol in ProtocolSettings::NAMES {
            let cluster = cluster(protocol, more);
            let written = cluster.written();
            let again = Cluster::parse(Path::new("/elsewhere/shop.toml"), &written);
            let again = again.unwrap_or_else(|error| panic!("{error}\n{written}"));
            assert_eq!(again.written(), written);
            assert_eq!(again.protocol, cluster.protocol, "{written}");
            assert_eq!((again.timers, again.limits), (cluster.timers, cluster.limits));
            let deadline = Some(cluster.deadline());
            assert_eq!(again.clients, Clients { deadline, ..cluster.clients });
            assert_eq!(again.tls, cluster.tls);
        }
    }

    /// The error about an unknown field lists all valid fields.
    #[test]
    fn the_reference_has_every_field() {
        let names = |fields: Vec<&str>| fields.into_iter().map(str::to_owned).collect::<Vec<_>>();
        for (table, mut expected) in [
            ("timers", names(TIMERS.iter().map(|field| field.name).collect())),
            ("limits", names(LIMITS.iter().map(|field| field.name).collect())),
        ] {
            let text = format!("name = \"a\"\nprotocol = \"locking\"\n[{table}]\nunknown = 1\n");
            let text = text.replace("locking", "multi-leader/locking");
            let error = Cluster::parse(Path::new("a.toml"), &text).expect_err("it is unknown");
            let error = error.to_string();
            let (_, known) = error.split_once("expected one of ").expect(&error);
            let mut known: Vec<_> =
                known.split('`').skip(1).step_by(2).map(str::to_owned).collect();
            known.sort();
            expected.sort();
            assert_eq!(known, expected, "{error}");
        }
    }
}
