//! A protocol's *definition* is one value with all that the checker knows about the protocol: its
//! settings, properties, scenarios and theorems. The checker works with the erased form,
//! [`AnyDefinition`], so none of its code is compiled for each protocol.

mod checklist;
mod erased;
mod repertoire;
mod settings;

use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::{Deployment, Table};
use holdfast_contract::vocabulary::{ReplicaSet, Request};
use holdfast_prove::facts::Facts;
use holdfast_prove::theorem::Theorem;

use crate::source::Source;
use crate::{Alone, Client, Designs, Environment, Property, Section, View};
pub use checklist::{Checklist, Data, Places, Witnesses};
pub use erased::{AnyDefinition, AnyDeployment, AnyGuarantee, AnyShown};
pub use repertoire::{Events, Failover, Repertoire, Roles};
pub use settings::{SIZES, WITHOUT, model_settings, switches};

/// Names, each with a reason.
pub type Reasons = &'static [(&'static str, &'static str)];

/// Configurations with their names.
pub type Named<P> = Vec<(String, P)>;

/// The theorem by which a property holds for a configuration in an environment, if there is one.
pub type Proof<P> = fn(&P, &str, &Environment, &[Client]) -> Option<&'static Theorem>;

/// All that the checker knows about the protocol `P`, beside its state machine and [`Narrate`].
///
/// [`Narrate`]: crate::Narrate
pub struct Definition<P: Protocol> {
    /// The protocol's name in reports and on the command line.
    pub name: &'static str,
    /// Its other names.
    pub aliases: &'static [&'static str],
    /// Its settings. `None` if none can be chosen.
    pub settings: Option<Table<P>>,
    /// The Rust expression that makes a configuration.
    pub source: fn(&P) -> Source,
    /// The settings and defaults with which nodes run it, if nodes have defaults of their own.
    pub deployment: Option<Deployment<P>>,

    /// All invariants and liveness properties, without the guarantees of clients.
    pub properties: Vec<Property<P>>,
    /// Whether the property with this name applies to a configuration.
    pub applies: fn(&P, &str) -> bool,
    /// What `check ask` checks in a configuration whose clients update this type of data.
    pub checklist: fn(&P, Data) -> Checklist<P>,
    /// Whether clients may choose to send session tokens.
    pub has_tokens: bool,

    /// The handwritten scenarios, by section.
    pub sections: &'static [Section<P>],
    /// The single-replica scenarios, those most likely to find a bug first. The argument has a
    /// configuration for each value of each setting.
    pub single_replica: fn(Named<P>) -> Vec<Alone<P>>,
    /// The events and values from which scenarios are generated, if any are.
    pub repertoire: Option<Repertoire>,
    /// The timeouts with which a replica takes over, or stops waiting for another one.
    pub failover: fn(&P, Roles) -> Failover,
    /// Whether nodes pass a request on to their replica. Random runs send only such requests.
    pub supports: fn(&P, &Request) -> bool,
    /// Whether reads rely on the tokens that clients send back.
    pub reads_by_token: fn(&P) -> bool,
    /// What the scenarios are known to leave out.
    pub omissions: Omissions,

    /// The theorems, which hold for any number of replicas.
    pub theorems: &'static [&'static Theorem],
    /// The theorem that covers a property, however large the cluster and however many its faults.
    pub proof: Proof<P>,
    /// The mappings with which `prove --try` tests the theorems' statements.
    pub shown: &'static [Shown<P>],

    /// What only a user's protocol has. `None` for a built-in one.
    pub own: Option<OwnProtocol<P>>,
}

/// The part of a [`Definition`] that only a user's protocol has.
#[derive(Debug)]
pub struct OwnProtocol<P: Protocol> {
    /// Its rows in the table of designs.
    pub designs: Designs<P>,
    /// The scenarios whose claims rely on their exact requests or limits. They get no long runs.
    pub bounded: &'static [&'static str],
}

/// What a protocol's scenarios are known to leave out, with the reasons.
#[derive(Clone, Copy, Debug, Default)]
pub struct Omissions {
    /// Properties that no scenario violates.
    pub never_violated: Reasons,
    /// Kinds of steps that no quick scenario has.
    pub never_exercised: Reasons,
    /// Messages, timers and field values that a stage of `check` need not deliver. Each is written
    /// as a report names it, such as `single-replica: Confirm.asked_at is not 0`.
    pub never_delivered: Reasons,
    /// Published facts that no scenario shows.
    pub facts: Reasons,
}

/// The reason why no quick scenario has crashes within a step.
pub const CRASH_DURING_A_STEP: &str =
    "Where a message may stay undelivered it looks like a crash after the step.";
/// The reason why no scenario violates a property about message handlers.
pub const ONLY_FAULTS: &str =
    "It says what the handlers do in every configuration: only faults in them violate it.";

/// Maps the states of a protocol to the relations of a theorem. A statement that uses an unmapped
/// relation cannot be evaluated.
pub struct Shown<P: Protocol> {
    /// The theorem whose statements are evaluated.
    pub theorem: &'static Theorem,
    /// The names of the scenarios whose configuration and faults the theorem covers.
    pub scenarios: &'static [&'static str],
    /// Records the facts that hold in one state.
    pub facts: fn(&View<'_, P>, &mut Facts),
}

impl<P: Protocol> Definition<P> {
    /// The definition of a protocol that has only scenarios.
    #[must_use]
    pub fn new(
        name: &'static str,
        sections: &'static [Section<P>],
        checklist: fn(&P, Data) -> Checklist<P>,
    ) -> Self {
        Self {
            name,
            aliases: &[],
            settings: None,
            source: |of| Source::Text(format!("{of:?}")),
            deployment: None,
            properties: Vec::new(),
            applies: |_, _| true,
            checklist,
            has_tokens: false,
            sections,
            single_replica: |_| Vec::new(),
            repertoire: None,
            failover: |_, roles| Failover {
                suspecting: ReplicaSet::EMPTY.with(roles.successor),
                ticks: 0,
            },
            supports: |_, _| true,
            reads_by_token: |_| false,
            omissions: Omissions::default(),
            theorems: &[],
            proof: |_, _, _, _| None,
            shown: &[],
            own: None,
        }
    }
}
