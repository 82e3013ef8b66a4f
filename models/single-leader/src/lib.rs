//! Single-leader replication: one leader puts all updates in order in a log, and followers copy
//! that log.
//!
//! What an acknowledgement guarantees to a client depends on three things: which followers the
//! leader waits for, what those followers have done with the entry by then, and how the next leader
//! is elected. Each of these is a setting, so one state machine covers asynchronous,
//! semi-synchronous, synchronous and majority replication.
//! `spec-docs/specification/single-leader.md` is the guide to choosing among them.
//!
//! This tour follows the default settings of nodes, with which the protocol is Raft with pre-vote.
//! A majority commits entries and elects the leader, and the leader syncs its own disk in parallel
//! with the followers. An *epoch* is Raft's term, and a *position* is a log index. A replica's
//! applied state is called *exposed*, and the leader's state after its whole log is called the
//! *tip*. Paths are relative to `machine/`.
//!
//! # A write
//!
//! 1. `step.rs` passes the request to the leader's handler. A follower redirects the client to the
//!    leader instead.
//! 2. In `replication/leader.rs`, `on_update` first checks whether the request is a retry, and
//!    answers a retry from the client table. For a new request, `append` adds an entry to the log
//!    and saves it without waiting for the disk, and `replicate` sends it to the followers.
//! 3. In `replication/follower.rs`, `on_append` first has `admit_append` check that the follower
//!    has the preceding entry. Then `append_entries` truncates conflicting entries, appends the new
//!    ones and syncs them, and `confirm_appended` sends the acknowledgement.
//! 4. Back in `replication/leader.rs`, `on_appended` records the follower's acknowledgement, and
//!    `on_synced` records that the leader's own disk has synced. `advance_commit_index` asks
//!    `replication/quorum.rs` which position a majority has stored, and applies the log up to
//!    there. Finally `answer_committed` replies to the client.
//!
//! # A failure
//!
//! 1. The leader fails, and a follower's election timeout fires. `on_suspect` in
//!    `failover/raft/election.rs` handles it.
//! 2. In `failover/raft/pre_vote.rs`, the follower asks whether a majority has also lost contact
//!    with the leader. The same file makes a leader step down if no majority answers it.
//! 3. Then `start_election` starts a new epoch. `on_request_vote` grants at most one vote in each
//!    epoch, and only to a candidate whose log passes `is_up_to_date`. The winner runs
//!    `become_leader`, which appends a no-op entry. Committing that entry also commits all earlier
//!    entries.
//! 4. A follower whose log differs from the new leader's rejects its entries, and `on_not_appended`
//!    retries from an earlier position. If the leader has already compacted that position,
//!    `replication/snapshot.rs` sends a snapshot instead.
//! 5. The old leader restarts as a follower (`recovery/start.rs`). If its disk has lost synced
//!    data, it first has to recover, which `recovery/lost_disk.rs` implements.
//!
//! # A read
//!
//! In `read.rs`, the leader's `on_read` queues the read. The read waits until a majority has
//! confirmed, after the read arrived, that this replica is still the leader, and until the leader
//! has committed an entry of its own epoch. Then `serve_reads` answers it from the applied state.
//!
//! # Raft's rules
//!
//! | Ongaro and Ousterhout 2014 | Function |
//! |---|---|
//! | All servers: become a follower on seeing a higher term | `observe_epoch` |
//! | AppendEntries 1 and 2: reject an old term, or a missing previous entry | `admit_append` |
//! | AppendEntries 3 and 4: truncate conflicts, append new entries | `append_entries` |
//! | AppendEntries 5: take the leader's commit index | `commit_up_to` |
//! | RequestVote: one vote in a term, for an up-to-date log | `on_request_vote`, `is_up_to_date` |
//! | Candidates: vote for oneself, win by a majority | `start_election`, `count_votes` |
//! | Leaders: heartbeats; next and match index | `on_heartbeat`, `on_appended`, `on_not_appended` |
//! | Leaders: count replicas only for entries of the current term (§5.4.2) | `advance_commit_index` |
//! | InstallSnapshot (§7) | `send_snapshot`, `on_snapshot` |
//! | Client sessions and read-only requests (§8) | `on_duplicate`, `on_read` |
//!
//! The two other kinds of failover, promotion and a controller, have their own modules in
//! `failover/`. Settings for acknowledgements and disks are branches in the functions above.
//! `membership/` has membership changes, and `ttl/` has keys that expire.
//!
//! # Folders
//!
//! | Folder | Holds |
//! |---|---|
//! | `config/` | the settings, the safeguards that the checker can switch off, and the defaults of nodes |
//! | `machine/` | the state, the messages and the handlers; `step.rs` passes each input to its handler |
//! | `check/` | the properties to check, the events that scenarios must reach, and the text of counterexamples |
//! | `guarantees.rs` | which property is guaranteed under which settings and faults |
//! | `proof/` | the configurations that the theorems cover, and the refinement mapping from the handlers' steps to a theorem's actions |
//! | `single_replica/` | the single-replica check: what simulated peers may send to one replica, and how that replica must respond |
//! | `scenarios/` | the scenarios, each with its expected results |
//! | `definition/` | all of these as one value, which is what the checker gets |

mod config;
mod machine;

#[cfg(feature = "model-checking")]
pub mod single_replica;
#[cfg(feature = "model-checking")]
mod check;
#[cfg(feature = "model-checking")]
pub mod proof;
#[cfg(feature = "model-checking")]
pub mod guarantees;
#[cfg(feature = "model-checking")]
pub mod scenarios;

#[cfg(feature = "model-checking")]
pub mod definition;

#[cfg(feature = "model-checking")]
pub use check::{properties, recovering, witnesses};
pub use config::policy::{Accepting, Changing, FIRST_LEADER, Joining, Leaving, Monitors};
pub use config::policy::{
    AckMeans, AckRule, AckTimeout, Election, Eviction, Notice, Persistence, ReadRule, Rejoin,
    SingleLeader, Truncation, Visibility,
};
pub use config::safeguard::{Safeguard, Safeguards};
pub use config::spelling;
pub use config::validity::NeverAcknowledged;
pub use machine::message::Message;
pub use machine::recovery::saving::{Part, SAVING_ORDER};
pub use machine::replay::Replayed;
pub use machine::state::{
    Candidate, Contact, Controller, Durable, FIRST_EPOCH, Leader, Monitor, Participant,
    PendingRead, PendingUpdate, PersistentState, Progress, Registry, RegistryView, Replica, Role,
    Timer,
};
#[cfg(feature = "model-checking")]
pub use proof::abstraction as shown;
