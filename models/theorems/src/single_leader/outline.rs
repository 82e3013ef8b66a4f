//! Defines the glossary and the headings with which `check prove` prints the theorems of this
//! folder. Neither affects a proof.
//!
//! All theorems share the glossary and the headings. Each theorem prints only the terms and
//! headings that its own statements use.

/// The terms in the names of statements, with their definitions.
pub(crate) const TERMS: &[(&str, &str)] = &[
    ("epoch", "Raft's term. A replica has left an epoch once it has moved to a later one."),
    (
        "winner",
        "the replica that was chosen to lead an epoch. Winning and starting to lead can be separate actions, so a winner may not be \
         the leader yet.",
    ),
    ("root", "the empty log. It counts as an entry that precedes all other entries."),
    (
        "prefix",
        "the prefix of an entry consists of that entry and all entries before it in the log.",
    ),
    (
        "path",
        "the entries of all logs form a tree, in which the parent of an entry is the entry before it. A set of entries is one path \
         if they all lie on one branch of that tree, so that one log can hold them all.",
    ),
    (
        "acknowledged",
        "a write is acknowledged once its client has been answered. A replica has acknowledged an entry once it has reported to the \
         entry's leader that it has stored the entry.",
    ),
    (
        "decided",
        "an entry is decided if it is committed or precedes a committed entry. Most statements call an entry committed only if the \
         leader that appended it has committed it directly. The Raft paper calls all decided entries committed.",
    ),
    (
        "dead",
        "an entry is dead once the winner of a later epoch has begun with a log that lacks the entry. The leader that appended a \
         dead entry can never commit it.",
    ),
    (
        "round",
        "before a leader answers a read, it asks the replicas to confirm that it still leads (Raft's read index). It asks in \
         numbered rounds, and each read waits for a round that begins after the read has arrived.",
    ),
    ("expects", "a read expects the entries that were committed before it arrived at the leader."),
    (
        "change",
        "a change of the cluster's members, which the leader appends to the log as an entry.",
    ),
    // The terms of `joint-consensus`.
    ("known members", "a set of members that has appeared in some log."),
    (
        "missed",
        "a set of members has missed an entry if each of its majorities has a replica that will never acknowledge it.",
    ),
    // The terms of `in-sync-set`.
    (
        "registry",
        "the service that appoints leaders, like Kafka's controller. Each version of the registry lists the replicas that may lead.",
    ),
    (
        "admitted",
        "a replica is admitted if the next version of the registry may list it, for example because the leader proposed it.",
    ),
    (
        "awaits",
        "a replica is admitted if the next version of the registry may list it, for example because the leader proposed it.",
    ),
    // The terms of `raft-recovery`.
    (
        "recovering",
        "a replica is recovering (in doubt, in the names of safeguards) while its disk may have lost synced data. The \
         recovery ends once the replica has synced a committed entry that was appended after its return.",
    ),
    (
        "doomed",
        "a candidacy is doomed if its log lacks an entry that was committed in an earlier epoch. It can never win.",
    ),
    // The terms of `raft-progress`.
    (
        "due",
        "an action is due from the moment when a replica is required to take it until it is done.",
    ),
];

const GUARANTEES: &str = "Guarantees to clients";
const ELECTIONS: &str = "Elections";
const LOGS: &str = "Logs";
const COMMITS: &str = "Commits";
const COMPLETENESS: &str = "Why later leaders have every committed entry";
const READS: &str = "Reads";
const CHANGES: &str = "Changes of members";

/// The headings, each with the first words of the statement at which it begins or resumes.
pub(crate) const HEADINGS: &[(&str, &str)] = &[
    // The statements that the theorems share.
    (GUARANTEES, "an acknowledged write is in the log"),
    (ELECTIONS, "a replica votes once"),
    (ELECTIONS, "a voter has left"),
    (LOGS, "every disk has"),
    (COMMITS, "a committed entry was appended"),
    (COMPLETENESS, "a leader has older entries"),
    (READS, "a read that waits"),
    // The statements of `raft`.
    (ELECTIONS, "a majority of its members voted"),
    (COMMITS, "a majority of its leader's members"),
    (CHANGES, "every change follows"),
    (COMPLETENESS, "a majority left the epoch"),
    (READS, "no majority confirms"),
    // The statements of `replicated-log`.
    (ELECTIONS, "an electing quorum voted"),
    (COMMITS, "an acknowledging quorum"),
    (COMPLETENESS, "an electing quorum left"),
    (READS, "no quorum confirms"),
    // The statements of `joint-consensus`.
    (CHANGES, "a leader's log ends"),
    (COMMITS, "each majority has a replica that acknowledged"),
    (COMPLETENESS, "each majority has a replica that will never"),
    (ELECTIONS, "each majority has a replica whose only vote"),
    // The statements of `in-sync-set`.
    ("The registry", "the registry holds"),
    ("Appointed leaders", "a winner takes office"),
    (COMMITS, "every replica in sync acknowledged"),
    (COMPLETENESS, "a replica that may lead"),
    // The statements of `synchronous`.
    (GUARANTEES, "every replica has synced an acknowledged"),
    (COMMITS, "all replicas acknowledged"),
    (COMPLETENESS, "some replica left the epoch"),
    (ELECTIONS, "the winner of an epoch is its owner"),
    (LOGS, "logs are synced"),
    // The statements of `raft-recovery`.
    ("Recovery from lost disks", "a replica has synced what it acknowledged, or"),
    (ELECTIONS, "a log that lacks"),
    (COMPLETENESS, "a majority elected a later leader"),
    (COMMITS, "a majority acknowledged"),
];
