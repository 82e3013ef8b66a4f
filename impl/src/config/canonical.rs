//! Writes a configuration as canonical text. That text depends neither on the layout of the cluster
//! file, nor on whether the file spells out default values.
//!
//! Two replicas exchange messages only if the canonical texts of their configurations have the same
//! digest. The digests have to match during a rolling upgrade too, so the lists of names below must
//! never change. A setting that a later release adds appears in the text only if it differs from
//! its default. That default has to match how the older releases behave.

use holdfast_models::multi_leader::locking::{LockLife, Locking};
use holdfast_models::settings::Configured;
use holdfast_models::single_leader::{Election, Persistence, SingleLeader};

use super::ProtocolSettings;

/// The name of a policy in cluster files, and its value.
type Line = (&'static str, String);

/// The canonical text of a protocol's policies, with one policy per line.
pub(super) fn canonical(configured: &ProtocolSettings) -> String {
    let protocol = configured.name();
    let lines = match configured {
        ProtocolSettings::SingleLeader(policy) => single_leader(policy),
        ProtocolSettings::Leaderless(policy) => lines(policy, OF_REGISTERS, &[]),
        ProtocolSettings::Convergent(policy) => lines(policy, OF_CELLS, &[]),
        ProtocolSettings::Certification(policy) => {
            let own = lines(policy, &["certificate", "snapshot"], &["replicas"]);
            single_leader(&policy.log).into_iter().chain(own).collect()
        }
        ProtocolSettings::HomeRegion(policy) => lines(policy, OF_HOMES, &[]),
        ProtocolSettings::Locking(policy) => locking(policy),
    };
    let lines = lines.iter().map(|(name, value)| format!("{name} = {value}\n"));
    format!("protocol = {protocol}\n{}", lines.collect::<String>())
}

/// The lines for the policies in `names`, and for any other policy that differs from its default.
/// The policies in `own` are left out, because they may differ between replicas.
fn lines<C: Configured>(policy: &C, names: &[&'static str], own: &[&str]) -> Vec<Line> {
    let table = C::table();
    let usual = table.usual_for(policy);
    let known = names.iter().filter_map(|name| table.find(name));
    let is_new = |name| !names.contains(&name) && !own.contains(&name);
    let new = table.settings.iter().filter(|setting| {
        is_new(setting.name) && !setting.is_of_part && setting.text(policy) != setting.text(&usual)
    });
    known.chain(new).map(|setting| (setting.name, setting.text(policy))).collect()
}

const OF_LOGS: &[&str] = &[
    "members",
    "ack",
    "ack-means",
    "ack-timeout",
    "visibility",
    "read",
    "election",
    "eviction",
    "truncation",
    "persistence",
    "lag-limit",
];

/// The policies that may differ between the replicas of a log. A new replica takes no part until
/// the log adds it, so operators can add it to one cluster file at a time.
const OF_ONE_REPLICA: &[&str] = &[
    "replicas",
    "rejoin",
    "joining",
    "leaving",
    "notice",
    "batch",
    "compact-after",
    "compact-keeping",
];

const OF_REGISTERS: &[&str] = &[
    "replicas",
    "n",
    "w",
    "r",
    "versions",
    "ties",
    "write-back",
    "fallback",
    "hints",
    "anti-entropy",
    "partial",
    "deletion",
    "agreement",
    "batch",
];

const OF_CELLS: &[&str] = &[
    "replicas",
    "register",
    "counter",
    "limit",
    "set",
    "text",
    "collection",
    "propagation",
    "delivery",
    "topology",
    "batch",
];

const OF_HOMES: &[&str] = &["replicas", "homing", "disaster", "read", "batch"];

/// The canonical lines of the single-leader protocol. Replicas interoperate whether or not they use
/// pre-votes or send entries before syncing them, so a rolling restart can enable either feature.
fn single_leader(policy: &SingleLeader) -> Vec<Line> {
    let has_pre_vote = policy.election == Election::PreVote;
    let common = SingleLeader {
        election: if has_pre_vote { Election::Majority } else { policy.election },
        persistence: if policy.sends_first() { Persistence::BeforeAck } else { policy.persistence },
        ..*policy
    };
    let mut lines = lines(&common, OF_LOGS, OF_ONE_REPLICA);
    if let Some(controller) = policy.controller() {
        lines.push(("controller", controller.0.to_string()));
    }
    lines
}

fn locking(policy: &Locking) -> Vec<Line> {
    let mut lines = lines(policy, &["replicas", "conflict", "lock-life", "read"], &[]);
    for (name, value) in &mut lines {
        if *name == "lock-life" && policy.life == LockLife::UntilReleased {
            "until-released".clone_into(value);
        }
    }
    lines
}
