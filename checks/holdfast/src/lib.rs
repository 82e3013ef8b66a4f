//! A model checker for your own replication protocol.
//!
//! Write a replica as a state machine ([`Protocol`](protocol::Protocol)), and list its scenarios in
//! [`Own`](own::Own). A *scenario* is a small cluster with clients, faults and the expected
//! verdicts. [`main`] explores every scenario, compares the results with those verdicts, and
//! explains each counterexample. `holdfast new DIR` creates such a package. With the feature
//! `nodes`, its command `demo` also runs the protocol as real processes.
//!
//! To check existing code that was not written for Holdfast, see [`program`], and start with
//! `holdfast new --wrap DIR`. For an actor that was written for Stateright, see [`actor`].
//!
//! Programs can rely on the names on these pages. Those of the other `holdfast-*` packages may
//! change with any release, unless a page of the manual shows them.
//!
//! # Example
//!
//! These replicas never exchange their writes. The program therefore reports a counterexample to
//! the claim of linearizability.
//!
//! ```no_run
//! use holdfast::prelude::*;
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
//! struct Isolated {
//!     replicas: u8,
//! }
//!
//! impl Protocol for Isolated {
//!     type Replica = Option<Value>;
//!     type Durable = ();
//!     type Message = ();
//!     type Timer = ();
//!
//!     fn replicas(&self) -> u8 {
//!         self.replicas
//!     }
//!
//!     fn purpose(&self, _timer: ()) -> Purpose {
//!         Purpose::Progress
//!     }
//!
//!     fn start(&self, _: ReplicaId, _: Option<&()>, _: Timestamp, _: &mut Effects<Self>) -> Option<Value> {
//!         None
//!     }
//!
//!     fn step(&self, _: ReplicaId, stored: &mut Option<Value>, _: Timestamp, input: Input<Self>, effects: &mut Effects<Self>) {
//!         let Input::Request { from, request } = input else { return };
//!         let outcome = match request.operation {
//!             Operation::Read { .. } => Outcome::Found(stored.clone()),
//!             Operation::Write { value, .. } => {
//!                 *stored = Some(value);
//!                 Outcome::Done
//!             }
//!             _ => Outcome::Refused(Refusal::Unsupported),
//!         };
//!         effects.reply.push((from, Reply::new(request.id, outcome)));
//!     }
//! }
//!
//! // By default, the text of traces is derived from `Debug`.
//! impl Narrate for Isolated {}
//!
//! const READS: Section<Isolated> = scenarios! { "Reads";
//!     "read-elsewhere" "Does replica 1 return what was written at replica 0?"
//!         Isolated { replicas: 2 }, Environment::CALM, &[client(&[write("x", "1", 0), read("x", 1)])];
//!         holds Property::guarantee(Guarantee::Linearizable);
//! };
//!
//! impl Own for Isolated {
//!     const NAME: &'static str = "isolated";
//!
//!     fn sections() -> &'static [Section<Self>] {
//!         &[READS]
//!     }
//! }
//!
//! fn main() -> std::process::ExitCode {
//!     holdfast::main::<Isolated>()
//! }
//! ```

pub mod actor;
mod assertion;
#[cfg(feature = "nodes")]
pub mod nodes;
pub mod program;

#[cfg(not(feature = "nodes"))]
pub use holdfast_check::main;
// Used by the instrumented copy of a package that `faults` builds for mutation testing.
#[doc(hidden)]
pub use holdfast_check::switch;
#[cfg(feature = "nodes")]
pub use nodes::main;

/// Unit tests that drive one replica, or all replicas, step by step.
pub mod bench {
    pub use holdfast_contract::bench::{Bench, Invariants, Network, outcome, outcomes, receivers};
}

/// Scenarios: the clients, the faults, the properties, and what a property can see.
pub mod cluster {
    pub use holdfast_cluster::{
        Address, Alone, Ask, At, Body, Client, ClientState, Crash, CrashPoints, Custom,
        CustomRequest, Description, Designs, Directive, Disk, Envelope, Environment, FaultBudget,
        Field, Handled, Heard, Item, Judge, Links, Memory, Narrate, Network, NetworkKind, Next,
        Past, Peers, Place, Process, Property, Role, Scenario, Section, Seen, Session, Shared,
        Stability, Stage, State, Step, Strictness, Subject, Symmetry, Tier, Verdict, View,
        Violation, Waiting, Watch, demand, expect_that,
    };

    /// The steps of a client's script.
    pub mod script {
        pub use holdfast_cluster::script::{
            add, add_anywhere, call, client, client_with_context, client_with_token,
            compare_and_set, delete, erase, exclude, include, insert, one_of, read, read_anywhere,
            take, transact, write, write_anywhere,
        };
    }
}

/// Consistency guarantees, and the clients' history that they judge.
pub mod consistency {
    pub use holdfast_cluster::consistency::{
        AnswerDetails, Details, Guarantee, History, OperationId, Phase, Record, Returned,
        Specification,
    };
}

/// The list of a protocol's scenarios and theorems.
pub mod own {
    pub use holdfast_check::own::Own;
}

/// The interface of a replica's state machine.
pub mod protocol {
    pub use holdfast_contract::protocol::{
        Effects, Input, Persist, Protocol, Purpose, Readings, SyncPolicy,
    };
}

/// Theorems, which hold for any number of replicas.
pub mod prove {
    pub use holdfast_prove::prelude;

    /// The formulas of first-order logic in which theorems are written.
    pub mod formula {
        pub use holdfast_prove::formula::{Arguments, Formula, Sort, Term};
    }

    /// The abstract protocol that a theorem is about.
    pub mod protocol {
        pub use holdfast_prove::protocol::{
            Action, Protocol, Relation, State, Step, System, never,
        };
    }

    /// The mapping from the steps of code to the actions of a theorem.
    pub mod refinement {
        pub use holdfast_prove::refinement::{Refinement, Side, Thing};
    }

    /// A protocol with the statements to prove.
    pub mod theorem {
        pub use holdfast_prove::theorem::Theorem;
    }
}

/// Tests of a theorem's statements in the states of scenarios.
pub mod trial {
    pub use holdfast_cluster::definition::Shown;
}

/// Identifiers, keys and values, and the requests and replies of clients.
pub mod vocabulary {
    pub use holdfast_contract::vocabulary::{
        ClientId, Clocks, Context, Deadline, Dot, Edit, Key, LogPosition, Operation, Outcome,
        Place, Refusal, ReplicaId, ReplicaSet, Reply, Request, RequestId, RequestOptions as Terms,
        Timestamp, Token, Value,
    };
}

/// The names that a protocol and its scenarios usually need.
pub mod prelude {
    pub use holdfast_check::own::Own;
    pub use holdfast_cluster::Verdict::{Holds, Reached, Unreachable, Violated};
    pub use holdfast_cluster::consistency::{Guarantee, Specification};
    pub use holdfast_cluster::fault_free::Recovering;
    pub use holdfast_cluster::invariants::Replicated;
    pub use holdfast_cluster::script::{add, call, client, read, write, write_anywhere};
    pub use holdfast_cluster::{
        Alone, Ask, At, Client, CrashPoints, Designs, Environment, FaultBudget, Handled, Heard,
        Links, Narrate, NetworkKind, Peers, Property, Scenario, Section, Session, Stability, Step,
        Tier, View, claims, properties, scenarios, then,
    };
    pub use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
    pub use holdfast_contract::settings::Design;
    pub use holdfast_contract::vocabulary::{
        ClientId, Key, Operation, Outcome, Refusal, ReplicaId, ReplicaSet, Reply, Request,
        RequestId, Timestamp, Value,
    };
}
