//! Formats a node's metrics in the text format of Prometheus.

use std::fmt::Write;
use std::sync::Mutex;
use std::sync::atomic::Ordering;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_models::vocabulary::ReplicaId;

use crate::driver::{Messages, Report};
use crate::gateway::{Counter, Counters, Latencies};
use crate::hosted::{
    CellFacts, Facts, LockFacts, LogFacts, OrderFacts, RegionFacts, RegisterFacts,
};
use crate::logging;
use crate::wire::Dropped;

/// A callback for a metric: its name, type, help text, and values by their labels.
type ReportMetric<'a> = dyn FnMut(&str, &str, &str, &[(String, u64)]) + 'a;

/// A value without labels.
fn one(value: u64) -> [(String, u64); 1] {
    [(String::new(), value)]
}

fn log(facts: &LogFacts, role: &str, tell: &mut ReportMetric<'_>) {
    let roles = ["leader", "candidate", "follower", "controller"];
    let roles = roles.map(|known| (format!("{{role=\"{known}\"}}"), u64::from(known == role)));
    tell("role", "gauge", "The replica's role.", &roles);
    tell("epoch", "gauge", "The replica's epoch (Raft: term).", &one(facts.epoch.0));
    tell("log_last", "gauge", "The position of the last log entry.", &one(facts.last.0));
    tell("log_committed", "gauge", "The commit index.", &one(facts.committed.0));
    tell("log_applied", "gauge", "The last log position that readers see.", &one(facts.applied.0));
    let matched = facts.matched.iter();
    let matched: Vec<_> =
        matched.map(|(id, to)| (format!("{{follower=\"{}\"}}", id.0), to.0)).collect();
    tell(
        "log_matched",
        "gauge",
        "The last log position that each follower has acknowledged.",
        &matched,
    );
}

fn registers(facts: &RegisterFacts, tell: &mut ReportMetric<'_>) {
    for (name, help, count) in [
        ("registers", "Registers, deleted ones included.", facts.registers),
        ("tombstones", "Registers that hold only tombstones.", facts.tombstones),
        ("hints", "Hints kept for other replicas.", facts.hints),
        ("coordinated", "Requests that the replica coordinates.", facts.coordinated),
    ] {
        tell(name, "gauge", help, &one(count as u64));
    }
}

fn cells(facts: &CellFacts, tell: &mut ReportMetric<'_>) {
    for (name, help, count) in [
        ("keys", "Keys with a value.", facts.keys),
        ("cells", "Keys that ever had a value.", facts.cells),
        ("erased", "Erased elements of texts.", facts.erased),
        ("tombstones", "Removed additions to sets.", facts.tombstones),
        ("early", "Updates that wait for their causal predecessors.", facts.early),
        ("untold", "Updates that another replica may still lack.", facts.untold),
    ] {
        tell(name, "gauge", help, &one(count as u64));
    }
    let delivered = facts.delivered.iter();
    let delivered: Vec<_> =
        delivered.map(|(id, to)| (format!("{{of=\"{}\"}}", id.0), *to)).collect();
    tell("delivered", "gauge", "Applied updates of each replica.", &delivered);
}

fn order(facts: &OrderFacts, role: &str, tell: &mut ReportMetric<'_>) {
    log(&facts.log, role, tell);
    let help = "Requests that wait for the log to reach their snapshot.";
    tell("asked", "gauge", help, &one(facts.asked as u64));
    let help = "Executed transactions that are not certified yet.";
    tell("handed_in", "gauge", help, &one(facts.handed_in as u64));
}

fn regions(facts: &RegionFacts, tell: &mut ReportMetric<'_>) {
    let of = |counts: &[(ReplicaId, u64)]| {
        let counts = counts.iter();
        counts.map(|(id, count)| (format!("{{region=\"{}\"}}", id.0), *count)).collect::<Vec<_>>()
    };
    tell("region_time", "gauge", "The logical time.", &one(facts.time));
    let help = "Applied decisions of each region.";
    tell("region_applied", "gauge", help, &of(&facts.applied));
    let help = "The time up to which all decisions of each other region are applied.";
    tell("region_closed", "gauge", help, &of(&facts.closed));
    let help = "Own decisions that another region may lack.";
    tell("region_kept", "gauge", help, &one(facts.kept as u64));
    let help = "Keys ever written or moved, deleted ones included.";
    tell("records", "gauge", help, &one(facts.records as u64));
    let help = "Regions that are suspected to be down.";
    tell("suspected", "gauge", help, &one(facts.suspected.len() as u64));
}

fn locks(facts: &LockFacts, tell: &mut ReportMetric<'_>) {
    for (name, help, count) in [
        ("lock_pending", "Undecided updates that the replica coordinates.", facts.pending),
        ("lock_locked", "Keys locked by transactions that are not prepared.", facts.locked),
        ("lock_waiting", "Updates that wait for a lock.", facts.waiting),
        ("lock_prepared", "Keys with a prepared change.", facts.prepared),
        ("lock_decided", "Decisions that another replica may not have applied.", facts.decided),
        ("registers", "Registers ever locked, deleted ones included.", facts.registers),
    ] {
        tell(name, "gauge", help, &one(count as u64));
    }
}

/// The metrics of a node. `expiry` is when its certificate expires.
pub(super) fn text(
    report: &Report,
    gateway: Option<&Counters>,
    expiry: Option<SystemTime>,
) -> String {
    let Report { status, work, stored, .. } = report;
    let mut text = String::new();
    let mut tell = |name: &str, kind: &str, help: &str, samples: &[(String, u64)]| {
        let _ = writeln!(text, "# HELP holdfast_{name} {help}\n# TYPE holdfast_{name} {kind}");
        for (labels, value) in samples {
            let _ = writeln!(text, "holdfast_{name}{labels} {value}");
        }
    };
    match status.facts() {
        Facts::Log(facts) => log(facts, status.observation.role, &mut tell),
        Facts::Registers(facts) => registers(facts, &mut tell),
        Facts::Cells(facts) => cells(facts, &mut tell),
        Facts::Order(facts) => order(facts, status.observation.role, &mut tell),
        Facts::Regions(facts) => regions(facts, &mut tell),
        Facts::Locks(facts) => locks(facts, &mut tell),
        Facts::Own(_) => {}
    }
    tell(
        "requests_waiting",
        "gauge",
        "Clients that wait for an answer.",
        &one(status.waiting as u64),
    );
    let help =
        "Whether the disk may have forgotten something, so that the replica waits for others.";
    tell("in_doubt", "gauge", help, &one(u64::from(status.facts().in_recovery())));
    let help = "Bytes of the latest snapshot and of the log since then, on disk.";
    tell("store_bytes", "gauge", help, &one(stored.bytes));
    let help = "The limit of store_bytes. Beyond it, only deletions are accepted.";
    tell("store_limit_bytes", "gauge", help, &one(stored.limit));
    if let Some(expiry) = expiry.and_then(|at| at.duration_since(UNIX_EPOCH).ok()) {
        let help = "When the certificate of the node expires, in seconds since 1970.";
        tell("certificate_expiry_timestamp_seconds", "gauge", help, &one(expiry.as_secs()));
    }
    tell("boots", "counter", "Starts on this disk.", &one(status.boot));
    tell("steps_total", "counter", "Inputs that the state machine handled.", &one(work.steps));
    tell("timers_total", "counter", "Timers that fired.", &one(work.timers));
    tell("writes_total", "counter", "Commits that wrote to the disk.", &one(work.writes));
    tell("syncs_total", "counter", "Commits that synced the disk.", &one(work.syncs));
    tell("answers_total", "counter", "Answered requests.", &one(work.answers));
    let help = "Answers after the client had given up.";
    tell("answers_late_total", "counter", help, &one(work.late_answers));
    network(report, &mut tell);
    let lines = one(logging::DROPPED.load(Ordering::Relaxed));
    tell("log_lines_dropped_total", "counter", "Lines that the log's reader did not take.", &lines);
    tell(
        "resident_memory_bytes",
        "gauge",
        "Resident memory of the process.",
        &one(resident_memory()),
    );
    if let Some(gateway) = gateway {
        clients(gateway, &mut tell);
        latencies(gateway.latencies(), &mut text);
    }
    text
}

fn network(report: &Report, tell: &mut ReportMetric<'_>) {
    let Report { messages, counters, unsent, .. } = report;
    tell("datagrams_received_total", "counter", "Authentic datagrams.", &one(counters.opened));
    tell("datagrams_sent_total", "counter", "Sealed datagrams.", &one(counters.sealed));
    tell(
        "datagrams_unsent_total",
        "counter",
        "Datagrams that the operating system did not take.",
        &one(*unsent),
    );
    let dropped: Vec<_> = Dropped::ALL
        .iter()
        .map(|reason| (format!("{{reason=\"{}\"}}", reason.name()), counters.dropped(*reason)))
        .collect();
    tell("dropped_total", "counter", "Dropped messages and datagrams, by reason.", &dropped);
    let Messages { received, sent } = messages;
    for (name, help, counted) in [
        ("messages_received_total", "Messages received from other replicas.", received),
        ("messages_sent_total", "Messages sent to other replicas.", sent),
    ] {
        let labelled = counted.iter().map(|(kind, count)| (format!("{{kind=\"{kind}\"}}"), *count));
        tell(name, "counter", help, &labelled.collect::<Vec<_>>());
    }
}

fn clients(gateway: &Counters, tell: &mut ReportMetric<'_>) {
    let counted: Vec<_> = Counter::ALL
        .iter()
        .map(|(counter, name)| (format!("{{what=\"{name}\"}}"), gateway.get(*counter)))
        .collect();
    tell("gateway_total", "counter", "Requests of clients, by kind.", &counted);
    let unsupported = gateway.unsupported.counts().into_iter();
    let unsupported: Vec<_> =
        unsupported.map(|(name, count)| (format!("{{command=\"{name}\"}}"), count)).collect();
    tell(
        "unsupported_commands_total",
        "counter",
        "Commands of Redis clients that this node does not support.",
        &unsupported,
    );
    let help = "Logins of Redis clients with a wrong user name or password.";
    tell("failed_logins_total", "counter", help, &one(gateway.failed_logins()));
    let help = "Open connections of the Redis protocol.";
    tell("connections", "gauge", help, &one(gateway.open() as u64));
}

/// Latencies as a Prometheus histogram.
fn latencies(latencies: &Latencies, text: &mut String) {
    let name = "holdfast_operation_seconds";
    let _ = writeln!(text, "# HELP {name} Latency of client operations.");
    let _ = writeln!(text, "# TYPE {name} histogram");
    let cumulated = latencies.cumulated();
    for (bound, count) in &cumulated {
        let _ = writeln!(text, "{name}_bucket{{le=\"{bound}\"}} {count}");
    }
    let count = cumulated.last().map_or(0, |(_, count)| *count);
    let _ = writeln!(text, "{name}_sum {}\n{name}_count {count}", latencies.seconds());
}

/// The resident memory of the process in bytes, or 0 if the operating system does not report it.
fn resident_memory() -> u64 {
    // Each reader takes one of the few open files that the node keeps for itself.
    static READING: Mutex<()> = Mutex::new(());
    let _turn = READING.lock();
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kibibytes = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kibibytes.unwrap_or(0) * 1_024
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Epoch, LogPosition};

    use super::*;

    #[test]
    fn each_log_position_has_a_metric_of_its_own() {
        let facts = LogFacts {
            leader: Some(ReplicaId(0)),
            epoch: Epoch(1),
            last: LogPosition(9),
            committed: LogPosition(7),
            applied: LogPosition(5),
            matched: vec![(ReplicaId(2), LogPosition(8))],
            ..LogFacts::default()
        };
        let mut told = Vec::new();
        log(&facts, "leader", &mut |name, _, _, samples| {
            let samples = samples.iter().filter(|_| name != "role");
            told.extend(samples.map(|(labels, value)| format!("{name}{labels} {value}")));
        });
        let matched = "log_matched{follower=\"2\"} 8";
        let expected = ["epoch 1", "log_last 9", "log_committed 7", "log_applied 5", matched];
        assert_eq!(told, expected);
    }

    #[test]
    fn every_alert_is_about_a_metric() {
        let (alerts, code) =
            (include_str!("../../operations/alerts.yml"), include_str!("metrics.rs"));
        let names = alerts.split("holdfast_").skip(1).map(|rest| {
            rest.split(|c: char| !c.is_ascii_lowercase() && c != '_').next().unwrap_or_default()
        });
        let names: Vec<_> = names.collect();
        assert!(names.len() > 10, "{names:?}");
        for name in names {
            assert!(code.contains(&format!("\"{name}\"")), "{name} is no metric");
        }
    }
}
