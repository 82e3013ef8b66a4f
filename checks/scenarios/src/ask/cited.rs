//! Finds the properties of a configuration that a theorem proves for any number of replicas. A
//! theorem is cited only if it covers every network and fault that the user's flags allow.
//!
//! To be cited, a theorem has to cover every kind of network, and crashes, unless a flag rules them
//! out. No theorem is cited if the configuration never acknowledges a write, or if losing one
//! replica can lose a write.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{add, client};
use holdfast_cluster::{Client, Environment, NetworkKind, Workload};
use holdfast_prove::theorem::Theorem;

use super::{Data, FaultModel, Question};
use crate::explore::{AnyCluster, cores};
use crate::proved::{Proved, those};

/// The properties of a question that are proved: guarantees first.
pub(crate) fn cited(fault_model: &FaultModel, question: &Question) -> Vec<Proved> {
    const COUNTS: &[Client] = &[client(&[add("n", 1, 0)])];
    let definition = question.definition;
    let Ok(said) = fault_model.environment(question.replicas, question.spared) else {
        // A limit names a replica that does not exist: exploring reports that.
        return Vec::new();
    };
    let clients = match fault_model.data {
        Data::Register => &[],
        Data::Counter => COUNTS,
        Data::Set | Data::Text => return Vec::new(),
    };
    // If no write can be acknowledged, cite no theorem, so that the search reports the guarantee as
    // never exercised.
    let is_impaired = !said.down.is_empty() || !said.cut.is_empty();
    if is_impaired
        && !AnyCluster(question.cluster(Workload { environment: said, clients: &[] })).can_serve()
    {
        return Vec::new();
    }
    let guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    let names =
        definition.properties.iter().chain(&definition.invariants).map(|property| property.name);
    let names = guarantees.map(|guarantee| guarantee.name()).chain(names);
    let under = |said| {
        those(question.configured(), names.clone(), &environments(fault_model, said), clients)
    };
    // If a lost replica can take a write with it, reads are correct only because none is answered
    // any more.
    let proved = under(said);
    if proved.len() < under(said.with_permanent_crashes(0)).len() {
        return Vec::new();
    }
    proved.into_iter().filter(|(_, theorem)| is_proved(theorem)).collect()
}

/// Whether the prover proves `theorem`. The result is cached for the life of a process.
fn is_proved(theorem: &Theorem) -> bool {
    static KNOWN: Mutex<BTreeMap<&str, bool>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    *known.entry(theorem.name).or_insert_with(|| theorem.prove(None, cores()).is_complete())
}

/// The environments that a theorem must cover: the one from the flags, and one with a crash unless
/// a flag rules crashes out.
fn environments(fault_model: &FaultModel, said: Environment) -> [Environment; 2] {
    let crashes = if fault_model.is_given("crashes") { said.faults.crashes } else { 1 };
    let on = |usual| Environment { network: fault_model.network.unwrap_or(usual), ..said };
    [on(NetworkKind::Datagram), on(NetworkKind::AtMostOnce).with_crashes(crashes)]
}
