//! Single-leader replication: one leader orders every update and copies its log to followers.
//!
//! The promise behind an acknowledgement depends on which followers the leader waits for, what they have done
//! by then, and how the next leader is elected. Each of these is a policy, so that one state machine covers
//! asynchronous, semi-synchronous, synchronous and majority replication. Document:
//! `spec-docs/single-leader.md`.
//!
//! The tour follows the settings of nodes, with which this is Raft: majorities acknowledge and elect, after a pre-vote, and the
//! leader's disk works beside the followers. An *epoch* is Raft's term, and a *position* its log index. Paths are below `machine/`.
//!
//! # A write
//!
//! 1. `step.rs` gives the request to the leader; a follower redirects the client.
//! 2. `replication/leader.rs`: `on_update` answers a repeated request from the client table. Otherwise `append` adds an entry and
//!    persists it without waiting, and `replicate` sends it.
//! 3. `replication/follower.rs`: `on_append` checks the entry before it, `append_entries` truncates what conflicts and syncs, and
//!    `confirm_appended` acknowledges.
//! 4. `replication/leader.rs`: `on_appended` counts the follower, and `on_synced` the leader's own disk. `advance_commit_index` asks
//!    `replication/quorum.rs` what a majority holds, applies that, and `answer_committed` replies.
//!
//! # A failure
//!
//! 1. A follower's election timeout fires: `on_suspect` in `election/vote.rs`.
//! 2. `election/pre_vote.rs`: it asks whether a majority misses the leader, too. A leader that hears no majority steps down.
//! 3. `election/vote.rs`: `become_candidate` begins an epoch, and `on_request_vote` grants one vote in it, to a log that is
//!    `is_up_to_date`. `become_leader` appends an empty entry, which commits all earlier ones.
//! 4. A follower whose log differs rejects entries, and `on_not_appended` goes back. Behind the compaction it gets
//!    `replication/snapshot.rs`.
//! 5. The old leader returns as a follower (`recovery/start.rs`), in doubt if its disk has forgotten something (`recovery/doubt.rs`).
//!
//! # A read
//!
//! `read.rs`: the leader's `on_read` waits until a majority has confirmed, after the request, that it still leads, and until an entry
//! of its own epoch is committed. Then `serve_reads` answers from the applied store.
//!
//! # Raft's rules
//!
//! | Ongaro and Ousterhout 2014 | Function |
//! |---|---|
//! | All servers: a higher term makes a follower | `observe_epoch` |
//! | AppendEntries 1 and 2: reject an old term, or a missing previous entry | `on_append` |
//! | AppendEntries 3 and 4: truncate conflicts, append new entries | `append_entries` |
//! | AppendEntries 5: take the leader's commit index | `on_append` |
//! | RequestVote: one vote in a term, for an up-to-date log | `grant_vote`, `is_up_to_date` |
//! | Candidates: vote for oneself, win by a majority | `become_candidate`, `count_votes` |
//! | Leaders: heartbeats; next and match index | `on_heartbeat`, `on_appended`, `on_not_appended` |
//! | Leaders: commit only entries of the own term by counting (§5.4.2) | `advance_commit_index` |
//! | InstallSnapshot (§7) | `send_snapshot`, `on_snapshot` |
//! | Client sessions and read-only requests (§8) | `on_duplicate`, `on_read` |
//!
//! Other settings branch off in the same functions, or have folders: `membership/` for changes of members, `in_sync/` for Kafka's
//! in-sync sets.
//!
//! # Rooms
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | policies, settings, safeguards, what nodes run |
//! | `machine/` | state, messages and handlers; `step.rs` gives each input to its handler |
//! | `check/` | properties, witnesses, narration |
//! | `promises.rs` | under which settings and faults each property is promised |
//! | `proof/` | the theorems, the configurations that they cover, and the refinement mapping |
//! | `alone/` | one replica among peers that are no machines: what they may say, and what it has to do |
//! | `scenarios/` | the table of scenarios with their verdicts |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
#[doc(hidden)]
pub mod alone;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod promises;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "command-line")]
pub mod family;

#[cfg(test)]
mod tests;

#[cfg(feature = "model-checking")]
pub use check::{properties, recovering, witnesses};
pub use config::policy::{Accepting, Changing, Joining, Leaving, Monitors};
pub use config::policy::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Notice, Persistence, ReadRule, Rejoin,
    SingleLeader, Truncation, Visibility,
};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use config::validity::NeverAcknowledged;
pub use machine::message::Message;
pub use machine::recovery::replay::Replayed;
pub use machine::recovery::saving::{Part, SAVING_ORDER};
pub use machine::state::{
    Candidate, Contact, Controller, Durable, FIRST_EPOCH, FIRST_LEADER, Leader, Monitor,
    Participant, PendingRead, PendingUpdate, Progress, Registry, RegistryView, Remembered, Replica,
    Role, Timer,
};
#[cfg(feature = "model-checking")]
pub use proof::abstraction as shown;
