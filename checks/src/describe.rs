//! Describes configurations, faults and clients in words, for reports.

use holdfast_cluster::{
    At, Client, CrashPoints, Directive, Environment, FaultBudget, Links, NetworkKind, Session,
    Stability, Step,
};
use holdfast_contract::vocabulary::ReplicaSet;

use crate::catalog::Setting;

/// A configuration, such as `3 replicas, ack async, election anyone`.
#[must_use]
pub fn configuration(settings: &[Setting]) -> String {
    let words = settings.iter().map(|setting| match (setting.flag, setting.value.as_str()) {
        ("replicas", "1") => "1 replica".to_owned(),
        ("replicas", count) => format!("{count} replicas"),
        (flag, value) => format!("{} {value}", flag.replace('-', " ")),
    });
    words.collect::<Vec<_>>().join(", ")
}

/// The possible faults, such as `1 suspicion, 2 crashes`.
#[must_use]
pub fn faults(environment: &Environment) -> String {
    let FaultBudget {
        crashes,
        unclean_crashes,
        amnesias,
        forgets,
        permanent_crashes,
        suspicions,
        repeats,
        ticks,
        clock_jumps,
        losses,
        partitions,
        retries,
        give_ups,
    } = environment.faults;
    let (restore, restores) = if environment.keeps_disks {
        ("disk returned to an older or a later copy", "disks returned to older or later copies")
    } else {
        ("disk returned to an older copy", "disks returned to older copies")
    };
    let budgets = [
        (suspicions, "suspicion", "suspicions"),
        (crashes, "crash", "crashes"),
        (unclean_crashes, "unclean crash", "unclean crashes"),
        (amnesias, "lost disk", "lost disks"),
        (forgets, restore, restores),
        (permanent_crashes, "crash for good", "crashes for good"),
        (losses, "lost message", "lost messages"),
        (partitions, "partition", "partitions"),
        (retries, "retry", "retries"),
        (give_ups, "request given up", "requests given up"),
        (repeats, "repetition", "repetitions"),
        (ticks, "tick", "ticks"),
        (clock_jumps, "clock jump", "clock jumps"),
    ];
    let mut words: Vec<_> = budgets
        .into_iter()
        .filter(|(count, _, _)| *count > 0)
        .map(|(count, one, many)| match count {
            FaultBudget::UNLIMITED => format!("any number of {many}"),
            1 => format!("1 {one}"),
            _ => format!("{count} {many}"),
        })
        .collect();
    words.extend(standing(environment));
    if words.is_empty() { "none".to_owned() } else { words.join(", ") }
}

/// Describes the permanent faults, and the details of the other faults.
fn standing(environment: &Environment) -> Vec<String> {
    let Environment {
        network,
        faults,
        crash_points,
        forgets: _,
        unnoticed,
        keeps_disks: _,
        follows_redirects,
        clock_skew,
        jump_ticks,
        suspecting,
        spared,
        down,
        cut,
        partition,
        stability,
        symmetry: _,
    } = environment;
    let mut words = Vec::new();
    match network {
        NetworkKind::Datagram => {}
        NetworkKind::AtMostOnce => words.push("no message arrives twice".to_owned()),
        NetworkKind::Fifo => words.push("links keep their order".to_owned()),
    }
    match crash_points {
        CrashPoints::BetweenSteps => {}
        CrashPoints::BetweenEffects => words.push("crashes in the middle of steps".to_owned()),
    }
    if *unnoticed {
        words.push("copies that look whole".to_owned());
    }
    if *follows_redirects {
        words.push("clients follow redirects".to_owned());
    }
    if *clock_skew > 0 {
        words.push(format!("clocks up to {clock_skew} apart"));
    }
    if faults.clock_jumps > 0 {
        let way = if *jump_ticks < 0 { "back" } else { "ahead" };
        words.push(format!("clocks set {way} by {}", jump_ticks.unsigned_abs()));
    }
    if *suspecting != Environment::CALM.suspecting {
        words.push(format!("only {} suspecting", ids(*suspecting)));
    }
    if !down.is_empty() {
        words.push(format!("{} down", ids(*down)));
    }
    if !cut.is_empty() {
        words.push(format!("{} cut", arrows(*cut)));
    }
    if !partition.is_empty() {
        words.push(format!("a partition cuts {}", arrows(*partition)));
    }
    let Stability { ticks, timeouts, is_hasty } = *stability;
    if *stability != Stability::NONE {
        let plural = |count| if count == 1 { "" } else { "s" };
        let hasty = if is_hasty { ", before others are done" } else { "" };
        let (of_clocks, of_others) = (plural(ticks), plural(timeouts));
        let said = format!("{ticks} tick{of_clocks} and {timeouts} timeout{of_others}{hasty}");
        words.push(format!("after the last fault {said}"));
    }
    if !spared.is_empty() {
        words.push(format!("{} spared", ids(*spared)));
    }
    words
}

/// The behaviour of each client in a sentence without a full stop.
#[must_use]
pub fn clients(clients: &[Client]) -> Vec<String> {
    let sentence = |(index, client): (usize, &Client)| {
        if client.script.is_empty() {
            return format!("Client {index} sends no requests");
        }
        let steps: Vec<_> = client.script.iter().map(step).collect();
        let session = match client.session {
            Session::Plain => String::new(),
            Session::WithToken => ", and hands back what it has seen".to_owned(),
            Session::WithContext => ", and says each time which updates it knows of".to_owned(),
            Session::ReadQuorum(count) => format!(", each time with a read quorum of {count}"),
        };
        format!("Client {index} {}{session}", steps.join(", then "))
    };
    clients.iter().enumerate().map(sentence).collect()
}

fn step(step: &Step) -> String {
    let replica = |at: &At| match at {
        At::Replica(replica) => format!("replica {replica}"),
        At::Any => "any replica".to_owned(),
    };
    match step {
        Step::Ask(ask, at) => match step.directive() {
            Some(Directive::Prepare(stages)) => {
                format!("prepares the first state in {} stages", stages.len())
            }
            Some(_) => {
                format!("asks {} to {}, and again if it is refused", replica(at), ask.operation())
            }
            None => format!("asks {} to {}", replica(at), ask.operation()),
        },
        Step::OneOf(asks, at) => {
            let each = Vec::from_iter(asks.iter().map(|ask| ask.operation().to_string()));
            format!("asks {} to {}", replica(at), each.join(" or "))
        }
        Step::Next(next, at) => {
            format!("asks {} what follows from its answers by `{next:?}`", replica(at))
        }
        Step::Tell(other) => format!("tells client {other} so, outside the store"),
        Step::HearFrom(other) => format!("waits to hear from client {other}"),
    }
}

/// The possible faults of messages.
#[must_use]
pub const fn network(kind: NetworkKind) -> &'static str {
    match kind {
        NetworkKind::Datagram => "Messages may be lost, repeated, late and out of order",
        NetworkKind::AtMostOnce => "Messages may be lost, late and out of order",
        NetworkKind::Fifo => "Each link delivers in order, or stops",
    }
}

fn ids(set: ReplicaSet) -> String {
    let ids: Vec<_> = set.iter().map(|id| id.0.to_string()).collect();
    let noun = if ids.len() == 1 { "replica" } else { "replicas" };
    format!("{noun} {}", ids.join(", "))
}

fn arrows(links: Links) -> String {
    let (mut words, pairs) = (Vec::new(), links.pairs());
    for (from, to) in pairs {
        if !pairs.contains(&(*to, *from)) {
            words.push(format!("{from} to {to}"));
        } else if from < to {
            words.push(format!("{from} and {to}"));
        }
    }
    words.join(", ")
}
