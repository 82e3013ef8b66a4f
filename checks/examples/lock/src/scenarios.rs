//! These scenarios check the guarantees of the lock service, and show why it needs leases and
//! fencing tokens.

use holdfast::prelude::*;

use crate::protocol::{
    Expiry, Fencing, Lease, LockAnswer, LockCall, Locks, Participant, SERVER, StorageAnswer,
    StorageCall,
};

pub static SECTIONS: &[Section<Locks>] = &[LEASES, TOKENS];

/// The storage as one copy that answers one call after the other.
struct Fenced;

impl Specification for Fenced {
    /// The greatest token so far, and the value.
    type State = (u64, Option<u64>);
    type Call = StorageCall;
    type Answer = StorageAnswer;

    fn apply((latest, found): &mut Self::State, call: &StorageCall) -> StorageAnswer {
        match *call {
            StorageCall::Write { token, .. } if token < *latest => StorageAnswer::Stale,
            StorageCall::Write { token, value } => {
                (*latest, *found) = (token, Some(value));
                StorageAnswer::Written
            }
            StorageCall::Read => StorageAnswer::Found(*found),
        }
    }
}

const LINEARIZABLE: Property<Locks> = Property::linearizable::<Fenced>();

fn lease(view: &View<'_, Locks>) -> Option<Lease> {
    match view.replica(SERVER)? {
        Participant::Server(server) => server.lease,
        Participant::Storage(_) => None,
    }
}

properties! { for Locks;
    /// A lease is granted only when the one before it has ended.
    pub const ONE_LEASE_AT_A_TIME = transition("one-lease-at-a-time", |before, after| {
        match (lease(before), lease(after)) {
            (Some(earlier), Some(later)) if earlier != later => {
                earlier.until <= after.clock(SERVER)
            }
            (_, _) => true,
        }
    });

    /// A client gets a lease.
    pub const A_LEASE_IS_GRANTED = witness("a-lease-is-granted", |view| lease(view).is_some());
}

const LOCKS: Locks =
    Locks { replicas: 2, lease: 2, expiry: Expiry::InTime, fencing: Fencing::Checked };

/// Writes once, with the token of the client's lease.
fn write(heard: Heard<'_>) -> Option<Operation> {
    let LockAnswer::Granted { token } = heard.answer()? else { return None };
    Some(Operation::custom(&StorageCall::Write { token, value: token }))
}

/// The first client never gives its lease back.
const HOLDER_DIES: &[Client] = &[
    client(&[call(&LockCall::Acquire, 0)]),
    client(&[call(&LockCall::Acquire, 0), then!(write, 1)]),
];

/// Clients and timers repeat what is lost. After the last fault, time passes.
const TIME_PASSES: Environment =
    Environment { faults: FaultBudget { losses: 1, ..FaultBudget::NONE }, ..Environment::CALM }
        .repeating()
        .retrying()
        .stabilizing(4, 0);

const LEASES: Section<Locks> = scenarios! { "Leases";
    "holder-dies"
        "Is every client answered in the end if one never gives its lease back?"
        LOCKS, TIME_PASSES, HOLDER_DIES;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds ONE_LEASE_AT_A_TIME, LINEARIZABLE, Property::EVERY_REQUEST_IS_ANSWERED;

    "leases-never-end"
        "Is every client answered in the end if leases do not end by themselves?"
        Locks { expiry: Expiry::Never, ..LOCKS }, TIME_PASSES, HOLDER_DIES;
        reached A_LEASE_IS_GRANTED;
        violated Property::EVERY_REQUEST_IS_ANSWERED 10;

    "leases-overlap"
        "Do two clients hold a lease at once if the lock server does not wait?"
        Locks { expiry: Expiry::Ignored, ..LOCKS }, Environment::CALM, HOLDER_DIES;
        violated ONE_LEASE_AT_A_TIME 4;
};

/// The clock moves on while clients are slow.
const SLOW: Environment = Environment {
    faults: FaultBudget { ticks: 2, repeats: 1, ..FaultBudget::NONE },
    ..Environment::CALM
};

const TWO_WRITERS: &[Client] = &[
    client(&[call(&LockCall::Acquire, 0), then!(write, 1)]),
    client(&[call(&LockCall::Acquire, 0), then!(write, 1)]),
];

const TOKENS: Section<Locks> = scenarios! { "Tokens";
    "late-write-refused"
        "Does a client that has lost its lease overwrite a later one if the storage checks tokens?"
        LOCKS, SLOW, TWO_WRITERS;
        reached Property::EVERY_CLIENT_IS_DONE;
        holds ONE_LEASE_AT_A_TIME, LINEARIZABLE;

    "late-write-accepted"
        "Does a client that has lost its lease overwrite a later one if the storage ignores tokens?"
        Locks { fencing: Fencing::Ignored, ..LOCKS }, SLOW, TWO_WRITERS;
        violated LINEARIZABLE 14;
};
