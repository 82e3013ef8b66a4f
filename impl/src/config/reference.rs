//! The fields of a cluster file, each with its meaning and its default. The manual and `node check-config` print them.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::{ANYBODY, Chosen, Clients, Cluster, Limits, Member, Timers, Tls, policies};

/// A field of a table of the file.
struct Field<T> {
    name: &'static str,
    /// Its value, as the file has it.
    value: fn(&T) -> String,
    meaning: &'static str,
}

macro_rules! fields {
    ($of:ty, $spelt:path; $($field:ident $name:literal $meaning:literal,)+) => {
        &[$(Field::<$of> { name: $name, value: |of| $spelt(of.$field), meaning: $meaning }),+]
    };
}

const TIMERS: &[Field<Timers>] = fields! { Timers, duration;
    heartbeat "heartbeat" "Time until a lost datagram is sent again; interval at which convergent replicas announce what they have",
    suspect "suspect" "Least time without a message until a replica is suspected: a leader, a home (with take-over), or the holder of a lock that is not prepared. A leader that waits for its disk is heard for four times as long",
    suspect_at_most "suspect-at-most" "Greatest such time, twice the least unless set. It is drawn anew each time between the two",
    decide "decide" "Time that a candidate waits for votes",
    ack_timeout "ack-timeout" "Time that a leader waits for acknowledgements before the policy of this name applies",
    evict "evict" "Silence of a follower after which the policy `eviction` applies",
    appoint "appoint" "Silence of a leader after which a controller appoints another",
    deadline "deadline" "Time that a coordinator waits for homes before it gives up",
    fallback "fallback" "Time that a coordinator waits for homes before it asks stand-ins",
    compare "compare" "Longest interval between two rounds of anti-entropy; interval between two messages with the whole store",
    handoff "handoff" "Interval between two attempts to hand over a hint",
    expire_hints "expire-hints" "With expiring hints, time from the newest hint until all are dropped",
    reap "reap" "With expiring tombstones, time without a write until they are dropped",
    tick "tick" "Unit of `read = \"lease=DURATION/PROMISE\"`, and of versions taken from clocks",
    linger "linger" "Under `ack = \"async\"`, time that messages between replicas wait to be batched; a leader's crash can lose that many more milliseconds of writes",
    lazy_sync "lazy-sync" "Longest time until lazily persisted records are synced",
};

const LIMITS: &[Field<Limits>] = fields! { Limits, number;
    datagram "datagram" "Bytes of a datagram. A longer message is split. Raise it on networks with a larger MTU, one node after another",
    message "message" "Bytes of a message between replicas. A longer one is dropped, logged, and counted by the metric `oversized`. At most 4 GiB. A whole store, some 130 MB for a million values of 100 bytes, is one message only for a replica of an earlier release",
    queue "queue" "Requests that wait for the replica. Further ones wait at their node, and get the error `busy` at their deadline",
    waiting "waiting" "Requests that wait for their answer. Further ones get the error `busy`",
    batch "batch" "Inputs that one write to the disk covers. Further ones wait for the next",
    log "log" "Bytes of the log on disk, after which the node writes a snapshot and starts a new log file. In memory, the log is compacted by a thirty-second of this at a time",
    store "store" "Bytes of the store on disk: the latest snapshot and the log since then. Beyond it, clients get the error `OOM`, and only deletions are accepted",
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
    /// The meaning of the file as such a file, with all defaults.
    #[must_use]
    pub fn written(&self) -> String {
        self.written_with(&policies::written(&self.family))
    }
}

impl<F: Chosen> Cluster<F> {
    /// The same with this table of policies.
    #[must_use]
    pub fn written_with(&self, policies: &str) -> String {
        let mut text = format!(
            "# cluster {:016x}\n# configuration {:016x}: nodes exchange messages only if it is the same\n",
            self.id(),
            self.configuration()
        );
        let _ = write!(
            text,
            "name = \"{}\"\nprotocol = \"{}\"\nkey = {}\n\n{policies}",
            self.name,
            self.family.name(),
            path(&self.key_file)
        );
        section(&mut text, "timers", TIMERS, &self.timers);
        section(&mut text, "limits", LIMITS, &self.limits);
        text + &access(&self.clients, self.tls.as_ref()) + &addresses(&self.members)
    }
}

fn path(path: &Path) -> String {
    toml::Value::from(path.display().to_string()).to_string()
}

fn access(clients: &Clients, tls: Option<&Tls>) -> String {
    let mut text = "\n[clients]\n".to_owned();
    let Clients { users, key, are_all_welcome } = clients;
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
        let _ = write!(text, "\n[[replicas]]\nid = {id}\npeers = \"{peers}\"\n");
        for (name, address) in [("client", client), ("resp", resp), ("admin", admin)] {
            let line = address.map(|address| format!("{name} = \"{address}\"\n"));
            text.push_str(&line.unwrap_or_default());
        }
        text.push_str(&bind.map(|ip| format!("bind = \"{ip}\"\n")).unwrap_or_default());
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Family;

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
        for protocol in Family::NAMES {
            let cluster = cluster(protocol, more);
            let written = cluster.written();
            let again = Cluster::parse(Path::new("/elsewhere/shop.toml"), &written);
            let again = again.unwrap_or_else(|error| panic!("{error}\n{written}"));
            assert_eq!(again.written(), written);
            assert_eq!(again.family, cluster.family, "{written}");
            assert_eq!((again.timers, again.limits), (cluster.timers, cluster.limits));
            assert_eq!((again.clients, again.tls), (cluster.clients, cluster.tls));
        }
    }

    /// The error about an unknown field lists all that there are.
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
