//! Defines the properties that the model checker verifies: invariants of states, invariants of
//! transitions, and liveness.

use super::predicates::{
    agree_up_to, appointed, authorities, both, epoch_of, has_converged, holds, is_anywhere,
    is_complete, is_kept, is_on_disk, is_rebuilt_from_difference, is_written, leaders, leads,
    logs_match, promised_disks, registry, replica, replica_of, replicas, requests_are_unique,
    shows_a_prefix, written,
};
use super::probe::{
    answers_alike, copies_faithfully, is_elected_by_equals, sends_clients_on,
    silence_is_counted_anew,
};
use super::well_formed::is_well_formed;
use crate::{Participant, PersistentState, Registry, Role, SingleLeader};
use holdfast_cluster::consistency::{no_dirty_read, no_lost_acknowledged_write};
use holdfast_cluster::{Property, Subject, common_properties, properties};
use holdfast_contract::vocabulary::LogPosition;

pub use super::fencing::*;
pub use super::intersection::*;
pub use super::quorums::*;
pub use super::rewriting::*;
pub use super::succession::*;

common_properties! { for SingleLeader;
    NO_ACKNOWLEDGED_WRITE_IS_LOST QUORUMS_INTERSECT REPLICAS_CONVERGE REPLICAS_CONVERGE_WHEN_CALM
    EVERY_KEY_STAYS_WRITABLE SOME_KEY_STAYS_WRITABLE
}
common_properties! { for SingleLeader; ANSWERS_ARE_ALLOWED FINAL_READS_ARE_ALLOWED MAKES_PROGRESS SURVIVORS_SERVE REPLICAS_RECOVER EVERY_REQUEST_IS_ANSWERED EXPIRED_KEYS_STAY_GONE EXTENDED_KEYS_STAY KEYS_LAST_THEIR_TTL }

/// Every step of a replica, with its messages and replies, is allowed by the actions of the theorem
/// about its quorums.
pub const REFINES_THE_PROOF: Property<SingleLeader> =
    Property::refinement(|view| view.every_step(SingleLeader::proof_allows));

/// [`REFINES_THE_PROOF`] under the name that it has in the other protocols.
pub(crate) const STEPS_ARE_PROVED: Property<SingleLeader> =
    Property { name: "steps-are-proved", ..REFINES_THE_PROOF };

properties! { for SingleLeader;

    /// Every acknowledged write is in the current leader's log, and in some replica's while there
    /// is no leader.
    pub const NO_ACKNOWLEDGED_UPDATE_IS_LOST = invariant("no-acknowledged-update-is-lost", |view| {
        let is_somewhere = || no_lost_acknowledged_write(view.history(), |id| is_anywhere(view, id));
        let mut leaders = authorities(view).peekable();
        (leaders.peek().is_some() || is_somewhere())
            && leaders.all(|leader| no_lost_acknowledged_write(view.history(), |id| holds(leader, id)))
    }).with_subject(Subject::Loss);

    /// Every value that was read is in the current leader's log.
    pub const NO_READ_IS_UNDONE = invariant("no-read-is-undone", |view| {
        authorities(view).all(|leader| no_dirty_read(view.history(), |id| holds(leader, id)))
    }).with_subject(Subject::Reads);

    /// Each epoch has at most one leader at a time.
    pub const ONE_LEADER_PER_EPOCH = invariant("one-leader-per-epoch", |view| {
        view.every_two_running(|one, other| {
            both(one, other, |one, other| {
                !leads(one) || !leads(other) || one.durable.epoch != other.durable.epoch
            })
        })
    });

    /// Two logs with an entry of the same epoch at the same position are equal up to there.
    pub const LOGS_MATCH = invariant("logs-match", |view| {
        view.every_two_running(|one, other| both(one, other, logs_match))
    });

    /// The logs of two replicas agree up to the lower of their commit indexes.
    pub const ACKNOWLEDGED_LOGS_AGREE = invariant("acknowledged-logs-agree", |view| {
        view.every_two_running(|one, other| {
            both(one, other, |left, right| {
                agree_up_to(left, right, left.commit_position.min(right.commit_position))
            })
        })
    }).with_subject(Subject::Loss);

    /// A leader's log contains everything that earlier leaders committed.
    pub const LEADERS_ARE_COMPLETE = invariant("leaders-are-complete", |view| {
        view.every_two_running(|one, other| {
            both(one, other, |one, other| is_complete(one, other) && is_complete(other, one))
        })
    }).with_subject(Subject::Loss);

    /// What a replica shows to readers is a prefix of the current leader's log.
    pub const READERS_SEE_A_PREFIX = invariant("readers-see-a-prefix", |view| {
        authorities(view).all(|leader| {
            replicas(view).all(|(_, replica)| shows_a_prefix(replica, leader))
        })
    }).with_subject(Subject::Loss);

    /// Each request is in a log at most once.
    pub const REQUESTS_ARE_APPENDED_ONCE = invariant("requests-are-appended-once", |view| {
        view.every_running(|_, _, participant| replica(participant).is_none_or(requests_are_unique))
    });

    /// The parts of a replica's state are consistent, and no step is pending that it could take at
    /// once.
    pub const REPLICAS_ARE_WELL_FORMED = invariant("replicas-are-well-formed", |view| {
        view.every_running(is_well_formed)
    });

    /// A heartbeat and its answer each reset the timeout for suspecting their sender.
    pub const SILENCE_IS_COUNTED_ANEW = invariant(
        "silence-is-counted-anew",
        |view| view.every_running(|view, id, participant| {
            !replica(participant).is_some_and(leads) || silence_is_counted_anew(view, id)
        })
    );

    /// A replica votes only for a candidate whose log is at least as up to date as its own.
    pub const VOTERS_COMPARE_LOGS = invariant("voters-compare-logs", |view| {
        view.every_running(|view, id, participant| {
            replica(participant).is_none() || is_elected_by_equals(view, id)
        })
    });

    /// A client that retries at a leader gets the original answer.
    pub const DUPLICATES_HEAR_THE_SAME = invariant("duplicates-hear-the-same", |view| {
        view.every_running(|view, id, participant| {
            !replica(participant).is_some_and(leads) || answers_alike(view, id)
        })
    });

    /// A replica that joins the members holds at least nine tenths of the committed entries, and
    /// all that were committed when its last round began.
    pub const NEW_MEMBERS_HOLD_THE_LOG = transition("new-members-hold-the-log", |before, after| {
        leaders(after).all(|(id, is, _)| {
            let was = replica_of(before, id).filter(|was| leads(was));
            was.is_none_or(|was| {
                let joined = is.members.difference(was.members).iter();
                joined
                    .filter_map(|joined| replica_of(before, joined))
                    .all(|joined| {
                        let most = LogPosition(was.commit_position.0 - was.commit_position.0 / 10);
                        let Role::Leader(leader) = &was.role else { return true };
                        agree_up_to(joined, was, most.max(leader.catch_up_to))
                    })
            })
        })
    });

    /// A leader sends entries exactly as its log has them, also when a node merges or splits
    /// messages.
    pub const MESSAGES_COPY_THE_LOG = invariant("messages-copy-the-log", |view| {
        view.every_running(|view, id, participant| {
            replica(participant)
                .is_none_or(|replica| !leads(replica) || copies_faithfully(view, id, replica))
        })
    });

    /// A follower redirects clients to the leader that it follows.
    pub const CLIENTS_ARE_SENT_ON = invariant("clients-are-sent-on", |view| {
        view.every_running(|view, id, _| sends_clients_on(view, id))
    });

    /// A replica's epoch, vote, log and registry are on its disk.
    pub const DISKS_HOLD_WHAT_WAS_SAID = invariant("disks-hold-what-was-said", |view| {
        view.every_running(|view, id, participant| {
            match (participant, view.disk(id).synced.as_deref()) {
                (Participant::Replica(replica) | Participant::Witness(replica), Some(kept)) => {
                    kept.durable().is_some_and(|kept| is_kept(view, id, replica, kept))
                        && kept.recovering() == replica.recovering
                }
                (Participant::Controller(controller), Some(PersistentState::Controller(kept))) => {
                    *kept == controller.registry
                }
                // It looks at the registry again.
                (Participant::Monitor(_), kept) => kept.is_none(),
                (Participant::Replica(_) | Participant::Witness(_), None)
                | (Participant::Controller(_), Some(_) | None) => false,
            }
        })
    });

    /// An acknowledged write is on as many disks as the acknowledgement rule requires.
    pub const ACKNOWLEDGED_UPDATES_ARE_ON_DISK = invariant(
        "acknowledged-updates-are-on-disk",
        |view| {
            view.history().acknowledged_updates().all(|(id, _)| {
                let holders = view.ids().filter(|replica| is_on_disk(view, *replica, id));
                holders.count() >= promised_disks(view)
            })
        }
    ).with_subject(Subject::Loss);

    /// Every acknowledged write is on at least one disk.
    pub const SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE = invariant(
        "somebody-holds-every-acknowledged-update",
        |view| {
            view.history()
                .acknowledged_updates()
                .all(|(id, _)| view.ids().any(|replica| is_written(view, replica, id)))
        }
    ).with_subject(Subject::Loss);

    /// A follower holds every entry that its leader believes it holds.
    pub const FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE = invariant(
        "followers-hold-what-leaders-believe",
        |view| {
            leaders(view).all(|(_, replica, leader)| {
                leader.followers.iter().all(|(id, progress)| {
                    let follower = replica_of(view, *id)
                        .filter(|follower| follower.durable.epoch == replica.durable.epoch);
                    follower.is_none_or(|follower| {
                        // After lost commits, the follower's snapshot may be longer than this log.
                        let comparable = progress.matched <= replica.durable.log.last_position();
                        progress.matched == LogPosition::ZERO
                            || comparable && agree_up_to(replica, follower, progress.matched)
                    })
                })
            })
        }
    );

    /// A leader stops waiting for followers only while an acknowledgement is missing.
    pub const LEADERS_GO_ON_ALONE_IN_NEED = invariant("leaders-go-on-alone-in-need", |view| {
        leaders(view).all(|(_, replica, leader)| {
            let last = replica.durable.log.last_position();
            !leader.degraded || leader.followers.values().any(|of| of.matched < last)
        })
    });

    /// An appointed leader waits for every replica that the registry lists as in sync.
    pub const LEADERS_WAIT_FOR_THE_REGISTERED = invariant(
        "leaders-wait-for-the-registered",
        |view| {
            registry(view).is_none_or(|registry| {
                leaders(view)
                    .filter(|(_, replica, _)| replica.durable.epoch == registry.epoch)
                    .all(|(_, _, leader)| registry.in_sync.is_subset(leader.in_sync))
            })
        }
    );

    /// Every running replica that may be appointed holds every acknowledged write.
    pub const WHOEVER_MAY_LEAD_IS_COMPLETE = invariant("whoever-may-lead-is-complete", |view| {
        registry(view).is_none_or(|registry| {
            let may_lead = registry.in_sync.union(registry.eligible);
            replicas(view)
                .filter(|(id, replica)| {
                    let known = registry.incarnation(*id);
                    may_lead.contains(*id) && known == replica.durable.incarnation
                })
                .all(|(_, replica)| {
                    no_lost_acknowledged_write(view.history(), |id| holds(replica, id))
                })
        })
    }).with_subject(Subject::Loss);

    /// At rest with a leader, all running members hold the same and follow that leader.
    pub const QUIET_MEANS_CONVERGED = invariant("quiet-means-converged", |view| {
        has_converged(view) || authorities(view).next().is_none() || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// At rest, the leader waits for all running members.
    pub const QUIET_MEANS_WAITED_FOR = invariant("quiet-means-waited-for", |view| {
        authorities(view).all(|replica| match &replica.role {
            Role::Leader(leader) => replicas(view)
                .all(|(id, _)| leader.in_sync.contains(id) || !replica.members.contains(id)),
            Role::Follower | Role::Candidate(_) => true,
        }) || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// At rest, the replica that the registry names as leader leads, if it runs.
    pub const QUIET_MEANS_APPOINTED = invariant("quiet-means-appointed", |view| {
        appointed(view).is_none_or(|(registry, replica)| {
            leads(replica) && replica.durable.epoch == registry.epoch || !view.is_quiescent()
        })
    }).with_subject(Subject::Rest);

    /// At rest, no leader waits for a decision of the registry.
    pub const QUIET_MEANS_DECIDED = invariant("quiet-means-decided", |view| {
        registry(view).is_none()
            || leaders(view).all(|(_, _, leader)| leader.registry.proposed.is_none())
            || !view.is_quiescent()
    }).with_subject(Subject::Rest);

    /// At rest, the registry knows of every restart.
    pub const QUIET_MEANS_REGISTERED = invariant("quiet-means-registered", |view| {
        registry(view).is_none_or(|registry| {
            replicas(view).all(|(id, replica)| {
                registry.incarnation(id) == replica.durable.incarnation
            }) || !view.is_quiescent()
        })
    }).with_subject(Subject::Rest);

    /// All running members eventually hold and show the same and follow one leader, if the latest
    /// epoch has one.
    pub const CONVERGES = eventually("converges", |view| {
        has_converged(view) || authorities(view).next().is_none()
    });

    /// A state stays reachable in which every client is answered and all running members hold the
    /// same.
    pub const CAN_ALWAYS_RECOVER = recoverable("can-always-recover", |view| {
        view.clients_are_done() && has_converged(view)
    });

    /// Each version of the registry changes more than its number.
    pub const VERSIONS_DIFFER = transition("versions-differ", |before, after| {
        registry(before).zip(registry(after)).is_none_or(|(was, is)| {
            was.version == is.version || *is != Registry { version: is.version, ..was.clone() }
        })
    });

    /// A replica never returns to an older epoch, not even after a crash.
    pub const EPOCHS_NEVER_DECREASE = transition("epochs-never-decrease", |before, after| {
        before.ids().all(|id| epoch_of(before, id) <= epoch_of(after, id))
    });

    /// A disk that stores only what each step has changed holds the same as one that stores
    /// everything.
    pub const DISKS_CAN_KEEP_DIFFERENCES = transition(
        "disks-can-keep-differences",
        |before, after| {
            before.ids().all(|id| {
                let (was, is) = (written(before, id), written(after, id));
                was.zip(is).is_none_or(|(was, is)| is_rebuilt_from_difference(was, is))
            })
        }
    );

    /// A replica's commit index never decreases while it runs.
    pub const ACKNOWLEDGED_POSITIONS_NEVER_DECREASE = transition(
        "acknowledged-positions-never-decrease",
        |before, after| {
            before.ids().all(|id| match (replica_of(before, id), replica_of(after, id)) {
                (Some(was), Some(is)) => {
                    was.commit_position <= is.commit_position
                        && agree_up_to(was, is, was.commit_position)
                }
                (Some(_), None) | (None, Some(_) | None) => true,
            })
        }
    ).with_subject(Subject::Loss);
}

/// Invariants of acknowledged updates.
pub const ABOUT_ACKNOWLEDGED: &[Property<SingleLeader>] = &[
    NO_ACKNOWLEDGED_UPDATE_IS_LOST,
    ACKNOWLEDGED_LOGS_AGREE,
    LEADERS_ARE_COMPLETE,
    ELECTIONS_MEET_WRITE_QUORUMS,
    READERS_SEE_A_PREFIX,
    ACKNOWLEDGED_UPDATES_ARE_ON_DISK,
    SOMEBODY_HOLDS_EVERY_ACKNOWLEDGED_UPDATE,
    WHOEVER_MAY_LEAD_IS_COMPLETE,
    ACKNOWLEDGED_POSITIONS_NEVER_DECREASE,
];

/// Invariants of what clients have read.
pub const ABOUT_READS: &[Property<SingleLeader>] = &[NO_READ_IS_UNDONE];

/// Invariants of a cluster at rest.
pub const ABOUT_REST: &[Property<SingleLeader>] =
    &[QUIET_MEANS_CONVERGED, QUIET_MEANS_APPOINTED, QUIET_MEANS_DECIDED, QUIET_MEANS_REGISTERED];
