//! Determines which configurations the convergence theorem covers, and which of the model checker's
//! properties follow from it.

use holdfast_cluster::{Client, Conditions, Environment, Step};
use holdfast_contract::vocabulary::{Edit, Operation};
use holdfast_prove::theorem::Theorem;

use super::CONVERGENCE;
use crate::check::properties::{
    CAUSES_COME_FIRST, EQUAL_UPDATES_MEAN_EQUAL_STORES, LATER_WRITES_WIN, NAMES_ARE_UNIQUE,
    NO_ADDITION_IS_REMOVED_UNSEEN, NO_RESURRECTION, NO_WRITE_GIVES_WAY_UNSEEN,
};
use crate::{
    Collection, Convergent, CounterRule, Delivery, Propagation, RegisterRule, Safeguards, SetRule,
    Ties,
};

impl Convergent {
    /// The theorem from which `property` follows with this configuration in `environment`, for any
    /// number of replicas.
    pub fn proved(
        &self,
        property: &str,
        environment: &Environment,
        clients: &[Client],
    ) -> Option<&'static Theorem> {
        let faults = environment.faults;
        let edits_text = may_ask(clients, Self::edits_text);
        let remembers = Conditions::of(*environment, &[]).disks_remember();
        if !self.steps_as_proved(edits_text) || !remembers {
            return None;
        }
        // The two properties of siblings take every update of a key for a write.
        let is_no_write =
            |it: &Operation| matches!(it, Operation::Add { .. } | Operation::Edit { .. });
        let keeps_all = self.register == RegisterRule::KeepAll && !may_ask(clients, is_no_write);
        let follows = [
            // The order of a text is not proved.
            (EQUAL_UPDATES_MEAN_EQUAL_STORES, !edits_text),
            (NAMES_ARE_UNIQUE, true),
            (NO_ADDITION_IS_REMOVED_UNSEEN, true),
            (NO_RESURRECTION, true),
            (CAUSES_COME_FIRST, self.delivery == Delivery::Causal),
            (LATER_WRITES_WIN, keeps_all),
            // A replica acknowledges alone, and takes the write with it if it is lost.
            (NO_WRITE_GIVES_WAY_UNSEEN, keeps_all && faults.permanent_crashes == 0),
        ];
        follows.iter().any(|(it, holds)| *holds && it.name == property).then_some(&CONVERGENCE)
    }

    /// Whether replicas exchange single updates, and merge them as the theorem does. A lone replica
    /// keeps no updates, so its steps cannot be compared.
    pub(crate) fn steps_as_proved(&self, edits_text: bool) -> bool {
        let is_causal = self.delivery == Delivery::Causal;
        let registers = match self.register {
            RegisterRule::LastWriter { ties: Ties::HigherReplica, .. }
            | RegisterRule::HighestReplica => true,
            RegisterRule::KeepAll => is_causal,
            RegisterRule::LastWriter { ties: Ties::LaterArrival, .. }
            | RegisterRule::LastArrived
            | RegisterRule::KeepWinner => false,
        };
        let sets = match self.set {
            SetRule::Tombstones | SetRule::Context => self.collection != Collection::AfterAWhile,
            SetRule::Additions => is_causal,
            SetRule::Elements => false,
        };
        self.replicas > 1
            && self.safeguards == Safeguards::ALL
            && self.propagation == Propagation::Events
            && self.counter == CounterRule::PerReplica
            && registers
            && sets
            && (is_causal || !edits_text)
    }

    pub(crate) const fn edits_text(operation: &Operation) -> bool {
        matches!(operation, Operation::Edit { edit: Edit::Insert { .. } | Edit::Erase { .. }, .. })
    }
}

/// Whether a client may send such a request. One that follows from answers may be of any kind.
fn may_ask(clients: &[Client], is_such: fn(&Operation) -> bool) -> bool {
    clients.iter().flat_map(|client| client.script).any(|step| match step {
        Step::Ask(..) | Step::OneOf(..) => step.asks().iter().any(|it| is_such(&it.operation())),
        Step::Next(..) => true,
        Step::Tell(_) | Step::HearFrom(_) => false,
    })
}
