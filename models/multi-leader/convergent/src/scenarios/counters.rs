//! Scenarios about counters: whether each increment is counted exactly once.

use holdfast_cluster::{Ask, Crash, Stage, prepare};

use super::*;
use crate::Propagation;

/// One addition at each of two replicas.
const TWO_ADDITIONS: &[Client] = &[client(&[add("n", 1, 0)]), client(&[add("n", 1, 1)])];

/// Replicas that send their complete state.
pub(super) const fn by_states(counter: CounterRule) -> Convergent {
    Convergent { propagation: Propagation::States, ..counting(counter) }
}

/// A disk returns to an older copy. Messages from before do not arrive after those that follow the
/// restart.
const FORGETFUL: Environment = CALM.with_older_copies(1).in_order();

/// The other replica has an addition that the backup of its author lacks. The author has been
/// restored from that backup.
const RESTORED: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Succeed(Ask::Add("n", 1), 0),
        Stage::Crash(0, Crash::Forgetful),
    ],
    add("n", 1, 0),
])];

const TWICE_AT_ONE: &[Client] = &[client(&[add("n", 1, 0), add("n", 1, 0)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Counters";
    "sums-per-replica" [B27]
        "Does a counter include every addition if it keeps a separate sum for each replica?"
        counting(CounterRule::PerReplica), CALM,
        &[client(&[add("n", 1, 0), add("n", -2, 1)]), client(&[add("n", 4, 1)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_COUNTED;

    "sums-travel-as-states" [B27]
        "Does a counter include every addition if replicas exchange states with a sum for each replica?"
        by_states(CounterRule::PerReplica), CALM, TWO_ADDITIONS;
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_COUNTED;

    "additions-are-recognised" [B26]
        "Does a counter include every addition once if replicas send single additions and recognise duplicates?"
        counting(CounterRule::Additions), CALM,
        &[client(&[add("n", 1, 0), add("n", 2, 1)]), client(&[add("n", 4, 1)])];
        reached EVERYBODY_HAS_EVERYTHING, ALL_AGREE_AT_REST;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, COUNTERS_SHOW_NO_MORE_THAN_ASKED,
            QUIET_MEANS_COUNTED;

    "additions-are-told-again" [B26]
        "Do counters converge if an addition is sent again before its first copy has arrived?"
        counting(CounterRule::Additions), ONCE.with_repeats(1), &[client(&[add("n", 1, 0)])];
        reached EVERYBODY_HAS_EVERYTHING;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "additions-arrive-twice" [B25]
        "Do counters converge if replicas send single additions and do not recognise duplicates?"
        without(Safeguard::EventsAppliedOnce, counting(CounterRule::Additions)),
        ONCE.with_repeats(1), &[client(&[add("n", 1, 0)])];
        reached EVERYBODY_HAS_EVERYTHING;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 6, EQUAL_UPDATES_MEAN_EQUAL_STORES 6;

    "request-asked-again" [B25]
        "Is an addition counted once if its client retries at the same replica?"
        counting(CounterRule::PerReplica), ONCE.with_retries(1), &[client(&[add("n", 1, 0)])];
        reached ALL_AGREE_AT_REST;
        holds STEPS_ARE_PROVED, COUNTERS_SHOW_NO_MORE_THAN_ASKED, QUIET_MEANS_COUNTED,
            NOTHING_KNOWN_IS_DONE_AGAIN;

    "request-repeated" [B25]
        "Is an addition counted once if its client retries and replicas do not deduplicate requests?"
        without(Safeguard::RequestsRecognised, counting(CounterRule::PerReplica)),
        ONCE.with_retries(1), &[client(&[add("n", 1, 0)])];
        reached EVERY_CLIENT_IS_DONE;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 4, NOTHING_KNOWN_IS_DONE_AGAIN 4;

    "request-asked-again-elsewhere" [B25]
        "Is an addition counted once if its client retries at another replica?"
        counting(CounterRule::PerReplica), ONCE.with_retries(1), ADD_ANYWHERE;
        reached EVERY_CLIENT_IS_DONE;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 5;
        holds NOTHING_KNOWN_IS_DONE_AGAIN;

    "counting-client-stops-waiting"
        "Do counters converge if a client gives up on one addition and sends another?"
        counting(CounterRule::PerReplica), ONCE.with_give_ups(1),
        &[client(&[add("n", 1, 0), add("n", 2, 1)])];
        reached EVERY_CLIENT_IS_DONE;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "larger-total-wins" [B28]
        "Does a counter include every addition if merging keeps the larger of two totals?"
        by_states(CounterRule::LargerTotal), CALM, TWO_ADDITIONS;
        reached EVERYBODY_HAS_EVERYTHING;
        violated EQUAL_UPDATES_MEAN_EQUAL_STORES 6, QUIET_MEANS_COUNTED 8;

    "totals-are-added" [B29]
        "Does a counter include every addition once if merging adds two totals?"
        by_states(CounterRule::SumOfTotals), ONCE.with_repeats(1), &[client(&[add("n", 1, 0)])];
        reached EVERYBODY_HAS_EVERYTHING;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 5;

    "counter-forgets-itself" [B30]
        "Does a counter include every addition if a replica returns with an empty disk under its old id?"
        counting(CounterRule::PerReplica), ONCE.with_amnesias(1), TWICE_AT_ONE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NAMES_ARE_UNIQUE 5, QUIET_MEANS_COUNTED 10, NOTHING_APPLIED_IS_FORGOTTEN 3;

    "counter-returns-to-an-older-copy"
        "Does a counter include every addition if a disk is restored from a backup?"
        counting(CounterRule::PerReplica), ONCE.with_older_copies(1), TWICE_AT_ONE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NAMES_ARE_UNIQUE 6, QUIET_MEANS_COUNTED 11, NOTHING_APPLIED_IS_FORGOTTEN 4;

    "state-tells-whose-requests" [B25]
        "Does a replica recognise a retried request if it learned of the original only by merging another replica's state?"
        by_states(CounterRule::PerReplica), ONCE.with_retries(1), ADD_ANYWHERE;
        reached EVERYBODY_HAS_EVERYTHING;
        holds REQUESTS_ARE_KNOWN_WITH_THEIR_UPDATES;

    "counted-by-a-lost-replica"
        "Does a counter include an acknowledged addition if the replica that accepted it crashes for good before replicating it?"
        counting(CounterRule::PerReplica),
        CALM.with_permanent_crashes(1).with_losses(1).repeating(), &[client(&[add("n", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NAMES_ARE_UNIQUE;
        violated QUIET_MEANS_COUNTED 5;

    "counter-recovers-from-an-older-copy"
        "Does a counter include every addition if a replica restored from a backup first recovers from the other replicas?"
        Convergent::keeping_all(2), FORGETFUL, TWICE_AT_ONE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds NAMES_ARE_UNIQUE, PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES,
            QUIET_MEANS_AGREED;
        violated QUIET_MEANS_COUNTED 16;

    "counter-recovers-what-another-replica-has"
        "Does a counter that was restored from a backup include a later addition that another replica had received?"
        Convergent::keeping_all(2), CALM.in_order(), RESTORED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_DOUBT_ENDS;
        holds QUIET_MEANS_COUNTED;

    "two-of-three-recover-together"
        "Do three replicas agree on a counter if two of them are restored from backups at the same time?"
        Convergent::keeping_all(3), FORGETFUL.with_older_copies(2).sparing(&[2]), TWICE_AT_ONE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds NAMES_ARE_UNIQUE, EQUAL_UPDATES_MEAN_EQUAL_STORES, REPLICAS_RECOVER;

    "counter-trusts-an-older-copy"
        "Is it safe for a replica that was restored from a backup to accept updates at once?"
        without(Safeguard::LostUpdatesRecovered, Convergent::keeping_all(2)), CALM.in_order(),
        RESTORED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NAMES_ARE_UNIQUE 3, QUIET_MEANS_COUNTED 7;

    "addition-is-answered-again"
        "Does a client get an answer if it retries an addition because the first answer was lost?"
        counting(CounterRule::PerReplica), CALM.with_losses(1).retrying(),
        &[client(&[add("n", 1, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, Property::EVERY_REQUEST_IS_ANSWERED;

    "counter-recovers-although-a-message-is-lost"
        "Does a recovering convergent replica ask for its peers' states again if its request or the answer is lost?"
        Convergent::keeping_all(2), CALM.with_older_copies(1).with_losses(1).repeating(), &[];
        reached A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds DOUBTS_END;
};
