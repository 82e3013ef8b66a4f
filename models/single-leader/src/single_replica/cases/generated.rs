//! Builds two kinds of scenarios for checking one replica in isolation. The first kind has
//! generated client requests, and the second combines a read with every membership change.

use holdfast_cluster::Tier;
use holdfast_cluster::requests::{on_data, operations};
use holdfast_contract::vocabulary::ClientId;

use super::{
    Case, IT_COMMITS, IT_FOLLOWS_THE_NEXT_LEADER, IT_READS, ME, SECOND, add, case, first_leader,
    heir, jointly, never_suspecting, nodes, read, remove,
};
use crate::check::predicates::voter;
use crate::check::properties::READS_HAVE_A_QUORUM;
use crate::single_replica::Appends::Write;
use crate::single_replica::Part::{AnyOrder, Straggler, Voters};
use crate::single_replica::{AssumedHistory, Cast};
use crate::{Joining, Participant, Persistence, Role, SingleLeader};

/// The greatest number of requests in a random run.
const LONGEST: usize = 6;

pub(super) fn cases() -> Vec<Case> {
    let mut all = reads_during_changes();
    all.extend(with_any_requests());
    all
}

/// A read at any moment of every change of members, in clusters of one to four members.
fn reads_during_changes() -> Vec<Case> {
    let mut all = Vec::new();
    for members in 1..=4 {
        let one_by_one = SingleLeader { joining: Joining::AtOnce, ..nodes(members + 1, members) };
        let changes =
            [("its-removal", remove(0)), ("a-removal", remove(1)), ("an-addition", add(members))];
        // An only member cannot be removed.
        for (name, change) in changes.into_iter().skip(if members == 1 { 2 } else { 0 }) {
            for (how, policy) in [("", one_by_one), ("-jointly", jointly(one_by_one))] {
                let cast = first_leader(policy, &[AnyOrder])
                    .asking(std::slice::from_ref(&change))
                    .asking(&[read()]);
                let mut case = quiet(case(
                    format!("reads-during-{name}-among-{members}{how}"),
                    cast,
                    IT_READS,
                ));
                case.properties.push(READS_HAVE_A_QUORUM);
                case.tier = if members > 3 { Tier::Thorough } else { Tier::Quick };
                all.push(case);
            }
        }
    }
    all
}

fn with_any_requests() -> Vec<Case> {
    let (three, data) = (nodes(3, 3), || on_data(|it| nodes(3, 3).supports(it)));
    // How two requests interact does not depend on the size of the cluster, and an only member has
    // the fewest states for each pair.
    let only_member = SingleLeader { persistence: Persistence::BeforeAck, ..nodes(1, 1) };
    let follower =
        Cast::new((three, ME), AssumedHistory::first(&[Write], 0).then(SECOND, 0, &[]), &[]);
    let random = |name, cast: Cast| {
        let mut all = data();
        all.extend((0..4).flat_map(|replica| [add(replica), remove(replica)]));
        case(name, cast, IT_COMMITS)
            .asking_any(all, LONGEST, has_taken_up)
            .with_faults(|it| it.with_ticks(3))
            .at_random()
    };
    vec![
        quiet(case("takes-any-two-requests", first_leader(only_member, &[]), IT_COMMITS))
            .asking_any(data(), 2, has_taken_up)
            .with_faults(|it| it.with_ticks(1)),
        quiet(case("leads-any-request", first_leader(three, &[]), IT_COMMITS)).asking_any(
            data(),
            1,
            has_taken_up,
        ),
        case("redirects-any-request", follower, IT_FOLLOWS_THE_NEXT_LEADER)
            .asking_any(operations(3), 1, has_taken_up)
            .with_faults(never_suspecting),
        random("leads-at-random", first_leader(nodes(4, 3), &[Voters, Straggler, AnyOrder])),
        random("inherits-at-random", heir(nodes(4, 3), Write, &[AnyOrder])),
    ]
}

/// The same scenario without crashes and timeouts.
fn quiet(case: Case) -> Case {
    case.undisturbed().with_faults(|it| it.with_repeats(0))
}

fn has_taken_up(participant: &Participant, client: ClientId) -> bool {
    let Some(Role::Leader(leader)) = voter(participant).map(|it| &it.role) else { return false };
    leader.tip.answered(client).is_some()
        || leader.served.contains_key(&client)
        || leader.reads.iter().any(|it| it.client == client)
}
