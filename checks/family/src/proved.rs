//! Finds the properties of a configuration that a theorem proves for any number of replicas. A
//! theorem is cited only if it covers every network and fault that the user's flags allow.
//!
//! To be cited, a theorem has to cover every kind of network, and crashes, unless a flag rules them
//! out. No theorem is cited if the configuration never acknowledges a write, or if losing one
//! replica can lose a write.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use holdfast_cluster::script::{add, client};
use holdfast_cluster::{Client, Environment, NetworkKind, Scenario};
use holdfast_contract::consistency::Guarantee;
use holdfast_prove::theorem::Theorem;

use crate::ask::{Data, Question, World};
use crate::explore::AnyCluster;
use crate::family::Protocols;
use crate::invariants::NO_ACKNOWLEDGED_WRITE_IS_LOST;
use crate::schedule::cores;

/// A property, and the theorem by which it holds.
pub type Proved = (&'static str, &'static Theorem);

/// The properties of a question that are proved: guarantees first.
pub(crate) fn of_question<P: Protocols>(world: &World, question: &Question<P>) -> Vec<Proved> {
    const COUNTS: &[Client] = &[client(&[add("n", 1, 0)])];
    let Ok(said) = world.environment(question.replicas, question.spared) else {
        // A limit names a replica that does not exist: exploring reports that.
        return Vec::new();
    };
    let clients = match world.data {
        Data::Register => &[],
        Data::Counter => COUNTS,
        Data::Set | Data::Text => return Vec::new(),
    };
    // If no write can be acknowledged, cite no theorem, so that the search reports the guarantee as
    // never exercised.
    let is_impaired = !said.down.is_empty() || !said.cut.is_empty();
    if is_impaired && !AnyCluster(question.cluster(said, &[]).erased()).can_serve() {
        return Vec::new();
    }
    let guarantees = Guarantee::ALL.iter().chain(Guarantee::OF_TRANSACTIONS);
    let properties = P::properties();
    let names = properties.iter().chain(P::SHARED_INVARIANTS).map(|property| property.name);
    let names = guarantees.map(|guarantee| guarantee.name()).chain(names);
    let under =
        |said| those(&question.protocol, names.clone(), &environments(world, said), clients);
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
fn environments(world: &World, said: Environment) -> [Environment; 2] {
    let crashes = if world.is_given("crashes") { said.faults.crashes } else { 1 };
    let on = |usual| Environment { network: world.network.unwrap_or(usual), ..said };
    [on(NetworkKind::Datagram), on(NetworkKind::AtMostOnce).with_crashes(crashes)]
}

/// The properties of a scenario that are proved. No theorem covers preparations or repeated
/// requests.
pub(crate) fn of_scenario<P: Protocols>(scenario: &Scenario<P>) -> Vec<Proved> {
    let mut steps = scenario.clients.iter().flat_map(|client| client.script);
    if steps.any(|step| step.directive().is_some()) {
        return Vec::new();
    }
    let names = scenario.verdicts.iter().map(|(property, _)| property.name);
    those(&scenario.protocol, names, &[scenario.environment], scenario.clients)
}

fn those<P: Protocols>(
    protocol: &P,
    properties: impl Iterator<Item = &'static str>,
    environments: &[Environment],
    clients: &[Client],
) -> Vec<Proved> {
    let stated = |name| {
        let each =
            environments.iter().map(|environment| protocol.theorem(name, environment, clients));
        each.collect::<Option<Vec<_>>>()?.first().copied()
    };
    let theorem = |name| {
        if name != NO_ACKNOWLEDGED_WRITE_IS_LOST.name || P::SHARED_INVARIANTS.is_empty() {
            return stated(name);
        }
        // A read that is answered shows the write if reads are regular. The lemma covers silence.
        let lemma = NO_ACKNOWLEDGED_WRITE_IS_LOST.lemmas(P::NAME).next()?;
        stated(lemma).and(stated(Guarantee::Regular.name()))
    };
    properties.filter_map(|name| Some((name, theorem(name)?))).collect()
}
