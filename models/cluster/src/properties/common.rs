//! Properties that several protocols share. A property that applies to every protocol looks only at
//! the clients, not at the replicas.

use crate::properties;
use crate::properties::judging::{
    Converging, Remembering, expired_keys_stay_gone, extended_keys_stay, is_expired, outcomes,
    records, shortest_ttl, was_answered,
};
use crate::{Property, Subject};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::Outcome;

impl<P: Protocol> Property<P> {
    properties! { for P;
        /// A client is told that its update is done.
        pub const AN_UPDATE_IS_ACKNOWLEDGED = witness("an-update-is-acknowledged", |view| {
            view.history().acknowledged_updates().next().is_some()
        });

        /// Every client is told that each of its updates is done.
        pub const EVERY_UPDATE_IS_ACKNOWLEDGED = witness("every-update-is-acknowledged", |view| {
            view.clients_are_done()
                && records(view)
                    .all(|record| !record.operation.is_update() || record.is_acknowledged())
        });

        /// A client is told that its update has failed.
        pub const AN_UPDATE_IS_REFUSED = witness("an-update-is-refused", |view| {
            records(view).any(|record| record.operation.is_update() && record.is_refused())
        });

        /// A client goes on without knowing what came of its update.
        pub const AN_UPDATE_IS_INDETERMINATE = witness("an-update-is-indeterminate", |view| {
            view.clients_are_done()
                && records(view)
                    .any(|record| record.operation.is_update() && record.returned.is_none())
        });

        /// A comparison finds that another update was earlier.
        pub const AN_UPDATE_COMES_TOO_LATE = witness("an-update-comes-too-late", |view| {
            was_answered(view, &Outcome::Swapped(false))
        });

        /// A read finds a value.
        pub const A_READ_FINDS_A_VALUE = witness("a-read-finds-a-value", |view| {
            records(view).any(|record| match record.outcome() {
                Some(Outcome::Elements(elements)) => !elements.is_empty(),
                outcome => matches!(outcome, Some(Outcome::Found(Some(_)))),
            })
        });

        /// A read finds siblings.
        pub const A_READ_FINDS_SIBLINGS = witness("a-read-finds-siblings", |view| {
            outcomes(view).any(|outcome| matches!(outcome, Outcome::Siblings(_)))
        });

        /// A transaction reads what another one wrote.
        pub const A_TRANSACTION_SEES_ANOTHER = witness("a-transaction-sees-another", |view| {
            outcomes(view).any(|outcome| match outcome {
                Outcome::Transacted(found) => found.iter().any(Option::is_some),
                _ => false,
            })
        });

        /// A read is answered.
        pub const A_READ_IS_ANSWERED = witness("a-read-is-answered", |view| {
            records(view).any(|record| !record.operation.is_update() && record.is_acknowledged())
        });

        /// A replica refuses a read.
        pub const A_READ_IS_REFUSED = witness("a-read-is-refused", |view| {
            records(view).any(|record| !record.operation.is_update() && record.is_refused())
        });

        /// A read finds that a key has expired.
        pub const A_KEY_EXPIRES = witness("a-key-expires", |view| {
            records(view).any(|record| is_expired(view.history(), record))
        });

        /// A key that a read found expired is not found again.
        pub const EXPIRED_KEYS_STAY_GONE =
            invariant("expired-keys-stay-gone", |view| expired_keys_stay_gone(view.history()));

        /// A key whose deadline was extended beyond the end of the run is found by every later
        /// read.
        pub const EXTENDED_KEYS_STAY =
            invariant("extended-keys-stay", |view| extended_keys_stay(view.history()));

        /// No read finds a key expired before the run has lasted as many ticks as its TTL, whatever
        /// the clocks show.
        pub const KEYS_LAST_THEIR_TTL = invariant("keys-last-their-ttl", |view| {
            let mut expired = records(view).filter(|record| is_expired(view.history(), record));
            expired.all(|read| shortest_ttl(view.history(), read) <= Some(view.ticks_passed().into()))
        });

        /// Every client has been answered.
        pub const EVERY_CLIENT_IS_DONE =
            witness("every-client-is-done", |view| view.clients_are_done());

        /// Every fault of the budget has happened, and every client has been answered.
        pub const EVERYTHING_HAPPENS = witness("everything-happens", |view| {
            view.clients_are_done() && view.faults_are_spent()
        });

        /// Every fault of the budget has happened, and each client has succeeded with an update, or
        /// with a read if it only reads.
        pub const CLIENTS_MEET_THE_FAULTS = witness("clients-meet-the-faults", |view| {
            let mut clients = view.clients().iter().zip(view.history().sessions());
            view.faults_are_spent() && clients.all(|(client, records)| {
                let updates = client.asks().any(|it| it.operation().is_update());
                records.iter().any(|it| it.is_acknowledged() && it.operation.is_update() == updates)
            })
        });

        /// In the end every client has an answer to each of its requests.
        pub const EVERY_REQUEST_IS_ANSWERED =
            eventually("every-request-is-answered", |view| view.clients_are_done());
    }
}

impl<P: Remembering> Property<P> {
    properties! { for P;
        /// Everything that a replica has applied is on its disk.
        pub const DISKS_HOLD_WHAT_IS_APPLIED = invariant("disks-hold-what-is-applied", |view| {
            view.running()
                .all(|(id, replica)| view.disk(id).synced.as_deref() == Some(P::durable(replica)))
        });

        /// A replica is recovering, because its disk may have lost synced data.
        pub const A_REPLICA_IS_IN_DOUBT = witness("a-replica-is-in-doubt", |view| {
            view.running().any(|(_, replica)| P::is_recovering(replica))
        });

        /// Two replicas are recovering at the same time.
        pub const TWO_REPLICAS_ARE_IN_DOUBT = witness("two-replicas-are-in-doubt", |view| {
            view.running().filter(|(_, replica)| P::is_recovering(replica)).count() >= 2
        });

        /// A replica that was recovering takes part again.
        pub const A_DOUBT_ENDS = witness("a-doubt-ends", |view| {
            view.running().any(|(id, replica)| !P::is_recovering(replica) && view.doubts(id) > 0)
        });

        /// No replica stays recovering.
        pub const DOUBTS_END = eventually("doubts-end", |view| {
            view.running().all(|(_, replica)| !P::is_recovering(replica))
        });
    }
}

impl<P: Converging> Property<P> {
    properties! { for P;
        /// At rest, all running replicas hold the same.
        pub const QUIET_MEANS_AGREED =
            invariant("quiet-means-agreed", |view| P::has_converged(view) || !view.is_quiescent())
                .with_subject(Subject::Rest);

        /// All clients are done, the cluster is at rest, and all replicas hold the same.
        pub const ALL_AGREE_AT_REST = witness("all-agree-at-rest", |view| {
            view.clients_are_done() && P::has_converged(view) && view.is_quiescent()
        });

        /// All running replicas eventually hold the same.
        pub const REPLICAS_AGREE_IN_THE_END = eventually("replicas-agree-in-the-end", P::has_converged);
    }
}

/// Names properties of any protocol among those of one.
///
/// ```text
/// common_properties! { for SingleLeader; AN_UPDATE_IS_ACKNOWLEDGED A_READ_IS_ANSWERED }
/// ```
#[macro_export]
macro_rules! common_properties {
    (for $protocol:ty; $($constant:ident)*) => { $(
        #[doc = concat!("[`Property::", stringify!($constant), "`]")]
        pub const $constant: $crate::Property<$protocol> = $crate::Property::$constant;
    )* };
}
