//! The guarantees of this protocol: the settings and faults under which each property must hold,
//! and what the replicas must achieve once the faults have ended.

use crate::check::predicates::Moment;
use crate::check::properties::*;
use crate::single_replica::STEPS_ARE_RIGHT;
use crate::{
    Clock, Collection, Convergent, CounterRule, Delivery, Limit, Propagation, RegisterRule,
    Safeguards, SetRule, TextRule, Ties, Timer, Topology,
};
use holdfast_cluster::answers::{Consistency, Overwrites, Reference, Specified};
use holdfast_cluster::calm::Recovering;
use holdfast_cluster::judging::{Converging, Remembering, none_is_recovering};
use holdfast_cluster::{Conditions, Promise, Session, expect_that};
use holdfast_contract::vocabulary::{Operation, ReplicaId, ReplicaSet};

/// All guarantees of convergent replication.
pub const PROMISES: &[Promise<Convergent>] = &[
    Promise::new(
        &[ANSWERS_ARE_ALLOWED, FINAL_READS_ARE_ALLOWED],
        "where merging does not depend on the order of arrival, each request goes to only one replica and is no compare-and-set, and no disk is \
         destroyed or loses synced data",
        |policy, under| policy.reference(under).is_some(),
    ),
    Promise::new(
        &[MAKES_PROGRESS],
        "where no disk loses synced data undetected",
        Convergent::remembers,
    ),
    Promise::new(
        &[REPLICAS_RECOVER],
        "where merging does not depend on the order of arrival, and no replica that relays updates is lost",
        |policy, under| {
            policy.merges(under) && (under.lost() == 0 || policy.topology == Topology::AllToAll)
        },
    ),
    Promise::new(
        &[EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER],
        "where merging does not depend on the order of arrival, and no disk loses synced data undetected",
        Convergent::merges,
    ),
    Promise::new(
        &[COUNTERS_SHOW_NO_MORE_THAN_ASKED],
        "where merging does not depend on the order of arrival, and each request goes to only one replica",
        |policy, under| policy.merges(under) && !under.retries_elsewhere(),
    ),
    Promise::new(
        &[NO_WRITE_GIVES_WAY_UNSEEN, LATER_WRITES_WIN],
        "where keys are registers that keep all concurrent writes, and no disk is destroyed or loses synced data",
        |policy, under| {
            policy.merges(under)
                && policy.register == RegisterRule::KeepAll
                && !under.asks(|it| matches!(it, Operation::Add { .. } | Operation::Edit { .. }))
                && under.disks_remember()
                && under.lost() == 0
        },
    ),
    Promise::new(
        &[NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION],
        "where merging does not depend on the order of arrival, and no disk loses synced data",
        |policy, under| policy.merges(under) && under.disks_remember(),
    ),
    // With a causal context, a place refers to the text as the client saw it.
    Promise::new(
        &[INSERTIONS_STAND_WHERE_ASKED],
        "where merging does not depend on the order of arrival, no disk loses synced data, and clients send no causal context",
        |policy, under| policy.merges(under) && under.disks_remember() && !has_contexts(under),
    ),
    Promise::new(
        &[NO_INTERLEAVING_FORWARDS],
        "where the text type keeps characters that were typed in a row together",
        |policy, under| policy.merges(under) && policy.text == TextRule::RunsTogether,
    ),
    Promise::new(
        &[STOCK_IS_NEVER_OVERDRAWN],
        "with escrow, where no disk loses synced data",
        |policy, under| {
            policy.merges(under) && policy.limit == Limit::Escrow && under.disks_remember()
        },
    ),
    Promise::new(
        &[CAUSES_COME_FIRST],
        "with causal delivery, where no disk loses synced data",
        |policy, under| {
            policy.remembers(under) && policy.delivery == Delivery::Causal && under.disks_remember()
        },
    ),
    Promise::new(
        &[NAMES_ARE_UNIQUE, NOTHING_APPLIED_IS_FORGOTTEN],
        "where no disk loses synced data",
        |policy, under| policy.remembers(under) && under.disks_remember(),
    ),
    Promise::new(
        &[STEPS_ARE_PROVED],
        "with the settings that the theorem assumes, where no disk loses synced data",
        |policy, under| {
            policy.steps_as_proved(under.asks(Convergent::edits_text)) && under.disks_remember()
        },
    ),
    Promise::always(&[DISKS_HOLD_WHAT_IS_APPLIED, DISKS_CAN_KEEP_DIFFERENCES, PARTS_FIT_TOGETHER]),
    Promise::new(
        &[
            QUIET_MEANS_AGREED,
            QUIET_MEANS_COUNTED,
            REPLICAS_AGREE_IN_THE_END,
            EVERY_REQUEST_IS_ANSWERED,
        ],
        "where messages are repeated until they arrive, and nothing else goes wrong",
        |policy, under| policy.merges(under) && under.only_delays(),
    )
    .in_the_table(),
    Promise::new(
        &[NO_INTERLEAVING_BACKWARDS, OLD_COPY_KEEPS_ITS_UPDATES],
        "only in the scenarios that claim it",
        |_, _| false,
    )
    .in_the_table(),
    Promise::new(
        &[STEPS_ARE_RIGHT],
        "with two or more replicas, where no disk loses synced data undetected",
        |policy, under| policy.remembers(under) && policy.replicas > 1,
    )
    .in_random_runs(),
];

fn has_contexts(under: &Conditions) -> bool {
    under.terms().any(|it| it.context.is_some())
}

impl Specified for Convergent {
    const GUARANTEES: &'static [Promise<Self>] = PROMISES;

    fn reference(&self, under: &Conditions) -> Option<Reference> {
        let overwrites = match self.register {
            RegisterRule::KeepAll
                if under.all_clients_use(Session::WithContext)
                    && under.terms().all(|it| it.context.is_some()) =>
            {
                Overwrites::Seen
            }
            _ if has_contexts(under) => Overwrites::Any,
            RegisterRule::LastWriter { clock: Clock::Wall, .. }
            | RegisterRule::HighestReplica
            | RegisterRule::LastArrived => Overwrites::Any,
            RegisterRule::LastWriter { .. } | RegisterRule::KeepWinner | RegisterRule::KeepAll => {
                Overwrites::Applied
            }
        };
        let keeps_updates =
            under.disks_remember() && under.lost() == 0 && !under.retries_elsewhere();
        let compares = under.asks(|it| matches!(it, Operation::CompareAndSet { .. }));
        (self.merges(under) && keeps_updates && !compares)
            .then(|| Reference::new(Consistency::Convergent(overwrites)))
    }
}

impl Convergent {
    fn remembers(&self, under: &Conditions) -> bool {
        self.safeguards == Safeguards::ALL
            && (under.disks_remember()
                || under.notices_forgetting()
                    && under.fences_forgotten_messages()
                    && self.can_recover())
    }

    /// Whether replicas that have the same updates hold the same, in whichever order they arrived.
    fn merges(&self, under: &Conditions) -> bool {
        let is_causal = self.delivery == Delivery::Causal;
        let registers = match self.register {
            RegisterRule::LastArrived
            | RegisterRule::LastWriter { ties: Ties::LaterArrival, .. } => false,
            RegisterRule::LastWriter { ties: Ties::HigherReplica, .. } => true,
            // Three writes can each win over the next: see the scenario `only-the-winner-is-kept`.
            RegisterRule::KeepWinner => is_causal && self.replicas < 3,
            RegisterRule::HighestReplica | RegisterRule::KeepAll => is_causal,
        };
        let counters = match self.counter {
            CounterRule::PerReplica => true,
            CounterRule::Additions => self.propagation == Propagation::Events,
            CounterRule::LargerTotal | CounterRule::SumOfTotals => false,
        };
        let sets = matches!(self.set, SetRule::Tombstones | SetRule::Context)
            && self.collection != Collection::AfterAWhile;
        self.remembers(under) && is_causal && registers && counters && sets
    }
}

impl Recovering for Convergent {
    // The key of the scripts may hold a counter, a set or a text.
    const KEY: &'static str = "calm";

    /// A recovering replica waits for all other replicas.
    fn suffice(view: &Moment<'_>, replicas: ReplicaSet) -> bool {
        let is_trusted = |id| view.replica(id).is_some_and(|replica| !Self::is_in_doubt(replica));
        replicas.len() == view.ids().count()
            || !replicas.is_empty() && replicas.iter().all(is_trusted)
    }

    fn suspects_rightly(_: &Moment<'_>, _: ReplicaId, timer: Timer, _: ReplicaSet) -> bool {
        match timer {
            Timer::Gossip => false,
        }
    }

    fn has_recovered(view: &Moment<'_>) -> bool {
        none_is_recovering(view)
            && expect_that(Self::has_converged(view), "all replicas hold the same data")
    }
}
