//! Defines the events that a scenario must reach (*witnesses*), such as an acknowledged update.
//! They show that a property does not hold merely because nothing happens. They are unrelated to
//! witness replicas.

use super::predicates::{
    has_converged, is_on_disk, leaders, leads, registry, replica_of, replicas, written,
};
use super::probe::after_a_check;
use crate::machine::recovery::half_saved::is_half_saved;
use crate::{FIRST_EPOCH, FIRST_LEADER, Participant, Replica, Role, SingleLeader, Timer};
use holdfast_cluster::{common_properties, properties};
use holdfast_contract::vocabulary::{ClientId, LogPosition, Operation, ReplicaSet};

common_properties! { for SingleLeader;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED AN_UPDATE_IS_INDETERMINATE
    AN_UPDATE_IS_REFUSED AN_UPDATE_COMES_TOO_LATE
    A_READ_FINDS_A_VALUE A_READ_IS_ANSWERED A_READ_IS_REFUSED A_KEY_EXPIRES EVERY_CLIENT_IS_DONE
}

properties! { for SingleLeader;

    /// A later leader has committed its first entry.
    pub const A_LATER_LEADER_ACKNOWLEDGES = witness("a-later-leader-acknowledges", |view| {
        leaders(view).any(|(_, replica, leader)| {
            replica.durable.epoch > FIRST_EPOCH && replica.commit_position >= leader.epoch_start
        })
    });

    /// A replica other than the first one becomes leader.
    pub const ANOTHER_REPLICA_LEADS = witness("another-replica-leads", |view| {
        leaders(view).any(|(id, _, _)| id != FIRST_LEADER)
    });

    /// A crash has taken an entry from the leader that it had sent.
    pub const A_LEADER_FORGETS_WHAT_IT_SENT = witness("a-leader-forgets-what-it-sent", |view| {
        let last_of_first = |replica: &Replica| {
            (replica.durable.epoch == FIRST_EPOCH).then(|| replica.durable.log.last_position())
        };
        let sent = replicas(view).filter_map(|(_, replica)| last_of_first(replica)).max();
        replica_of(view, FIRST_LEADER).and_then(last_of_first).is_some_and(|has| Some(has) < sent)
    });

    /// A write is acknowledged although it is not on its leader's disk yet.
    pub const FOLLOWERS_ACKNOWLEDGE_BEFORE_THE_LEADER = witness(
        "followers-acknowledge-before-the-leader",
        |view| {
            let is_unsynced = |id| leaders(view).any(|(leader, ..)| !is_on_disk(view, leader, id));
            view.history().acknowledged_updates().any(|(id, _)| is_unsynced(id))
        }
    );

    /// A replica is recovering, because its disk may have lost synced data.
    pub const A_REPLICA_IS_IN_DOUBT = witness("a-replica-is-in-doubt", |view| {
        replicas(view).any(|(_, replica)| replica.recovering.is_some())
    });

    /// A replica that was recovering takes part again.
    pub const A_DOUBT_ENDS = witness("a-doubt-ends", |view| {
        replicas(view).any(|(id, replica)| {
            replica.recovering.is_none() && replica.exposed.answered(ClientId::of(id)).is_some()
        })
    });

    /// A replica becomes a candidate.
    pub const A_REPLICA_STANDS = witness("a-replica-stands", |view| {
        replicas(view).any(|(_, replica)| matches!(replica.role, Role::Candidate(_)))
    });

    /// A leader that a majority has answered stays at its next check.
    pub const A_HEARD_LEADER_STAYS = witness("a-heard-leader-stays", |view| {
        leaders(view).any(|(id, replica, _)| leads(&after_a_check(view, id, replica)))
    });

    /// A leader adds a replica that lacks a committed entry.
    pub const A_LAGGING_LEARNER_JOINS = witness("a-lagging-learner-joins", |view| {
        leaders(view).any(|(_, replica, leader)| {
            let mut joining = replica.members.difference(replica.exposed.members).iter();
            joining.any(|id| leader.matched(id) < replica.commit_position)
        })
    });

    /// A learner has nine tenths of the committed entries, but is an election timeout behind.
    pub const A_LEARNER_IS_LATE = witness("a-learner-is-late", |view| {
        leaders(view).any(|(_, replica, leader)| {
            let mut held = leader.learners.iter().map(|id| leader.matched(id));
            held.any(|it| it < leader.catch_up_to && 10 * it.0 >= 9 * replica.commit_position.0)
        })
    });

    /// The first leader steps down, before another one is elected.
    pub const A_LEADER_STEPS_DOWN = witness("a-leader-steps-down", |view| {
        replicas(view).any(|(id, replica)| {
            matches!(replica.role, Role::Follower)
                && replica.leader.is_none()
                && (id, replica.durable.epoch) == (FIRST_LEADER, FIRST_EPOCH)
        })
    });

    /// A candidate starts another election.
    pub const A_CANDIDATE_STANDS_AGAIN = witness("a-candidate-stands-again", |view| {
        replicas(view).any(|(_, replica)| {
            matches!(replica.role, Role::Candidate(_)) && replica.durable.epoch > FIRST_EPOCH.next()
        })
    });

    /// A candidate becomes a follower because its log is behind.
    pub const A_CANDIDATE_IS_REFUSED = witness("a-candidate-is-refused", |view| {
        replicas(view).any(|(id, replica)| {
            let has_voted = replica.durable.epoch > FIRST_EPOCH && replica.durable.vote == Some(id);
            // A candidate that may lose enters no epoch, and its timer remains.
            let has_asked = replica.durable.epoch == FIRST_EPOCH && view.timers(id).contains(&Timer::Decide);
            matches!(replica.role, Role::Follower) && (has_voted || has_asked)
        })
    });

    /// A replica becomes a candidate although its own log has removed it.
    pub const A_REMOVED_REPLICA_STANDS = witness("a-removed-replica-stands", |view| {
        replicas(view).any(|(id, replica)| {
            matches!(replica.role, Role::Candidate(_)) && !replica.members.contains(id)
        })
    });

    /// The leader is the only member left.
    pub const A_LEADER_IS_ALONE = witness("a-leader-is-alone", |view| {
        leaders(view).any(|(id, replica, _)| {
            replica.members == ReplicaSet::EMPTY.with(id) && replica.exposed.members == replica.members
        })
    });

    /// Every replica knows the new members.
    pub const EVERYBODY_KNOWS_THE_CHANGE = witness("everybody-knows-the-change", |view| {
        replicas(view).all(|(_, replica)| replica.members != view.protocol().members)
    });

    /// Two replicas believe that they lead at the same time (split brain).
    pub const TWO_REPLICAS_LEAD_AT_ONCE = witness("two-replicas-lead-at-once", |view| leaders(view).count() >= 2);

    /// The first leader follows a later one.
    pub const A_DEPOSED_LEADER_FOLLOWS = witness("a-deposed-leader-follows", |view| {
        replicas(view).any(|(id, replica)| {
            id == FIRST_LEADER
                && matches!(replica.role, Role::Follower)
                && replica.leader.is_some_and(|leader| leader != id)
                && replica.durable.log.last_id().epoch > FIRST_EPOCH
        })
    });

    /// A follower's log begins after a snapshot.
    pub const A_FOLLOWER_HAS_A_SNAPSHOT = witness("a-follower-has-a-snapshot", |view| {
        replicas(view).any(|(_, replica)| {
            matches!(replica.role, Role::Follower)
                && replica.durable.log.base().position > LogPosition::ZERO
        })
    });

    /// A crash leaves a disk in a state that no complete save leaves there.
    pub const A_DISK_IS_HALF_SAVED = witness("a-disk-is-half-saved", |view| {
        let mut disks = view.ids().filter_map(|id| written(view, id));
        disks.any(|disk| is_half_saved(view.protocol(), disk))
    });

    /// The leader no longer waits for one of the members.
    pub const A_FOLLOWER_IS_EVICTED = witness("a-follower-is-evicted", |view| {
        leaders(view).any(|(_, replica, leader)| !replica.members.is_subset(leader.in_sync))
    });

    /// A change of members is committed.
    pub const MEMBERS_CHANGE = witness("members-change", |view| {
        let mut acknowledged = view.history().acknowledged_updates().map(|(_, record)| &record.operation);
        acknowledged.any(|it| matches!(it, Operation::AddReplica(_) | Operation::RemoveReplica(_)))
    });

    /// All clients are done, the cluster is at rest, and all members hold the same.
    pub const ALL_IS_QUIET = witness("all-is-quiet", |view| view.clients_are_done() && has_converged(view) && view.is_quiescent());

    /// A leader has appended a client's update, and the client waits.
    pub const AN_UPDATE_IS_APPENDED = witness("an-update-is-appended", |view| leaders(view).any(|(_, _, leader)| !leader.pending.is_empty()));

    /// A client waits at a leader for a write that an earlier leader appended.
    pub const AN_INHERITED_UPDATE_IS_AWAITED = witness("an-inherited-update-is-awaited", |view| {
        leaders(view).any(|(_, _, leader)| {
            leader.pending.iter().any(|update| update.position < leader.epoch_start)
        })
    });

    /// A leader has received a read, and the client waits.
    pub const A_READ_WAITS = witness("a-read-waits", |view| {
        leaders(view).any(|(_, _, leader)| !leader.reads.is_empty())
    });

    /// A monitor has seen an older registry than the controller keeps.
    pub const A_MONITOR_IS_LATE = witness("a-monitor-is-late", |view| {
        view.running().any(|(_, participant)| match participant {
            Participant::Monitor(monitor) => {
                registry(view).is_some_and(|registry| registry.version > monitor.seen.version)
            }
            Participant::Replica(_) | Participant::Controller(_) | Participant::Witness(_) => false,
        })
    });

    /// A replica that is not in sync may be appointed.
    pub const A_FOLLOWER_IS_ELIGIBLE = witness("a-follower-is-eligible", |view| {
        registry(view).is_some_and(|registry| !registry.eligible.is_empty())
    });

    /// Every follower may be appointed although none is in sync.
    pub const EVERY_FOLLOWER_IS_ELIGIBLE = witness("every-follower-is-eligible", |view| {
        registry(view).is_some_and(|registry| {
            registry.eligible.len() + 1 == usize::from(view.protocol().replicas)
        })
    });
}
