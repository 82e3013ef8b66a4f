//! Which configurations the theorems are about, and which properties follow from them.

use holdfast_cluster::{Ask, Client, Environment, NetworkKind, Step};
use holdfast_contract::consistency::Guarantee;
use holdfast_prove::theorem::Theorem;

use crate::check::properties::{NO_ACKNOWLEDGED_UPDATE_IS_LOST, READ_QUORUMS_MEET_WRITE_QUORUMS};
use crate::proof::{QUORUM_READS, QUORUM_REGISTER};
use crate::{Leaderless, Versions, WriteBack};

impl Leaderless {
    /// The theorem from which `property` follows with this configuration in `environment`, for any number of replicas.
    #[must_use]
    pub fn proved(
        &self,
        property: &str,
        environment: &Environment,
        clients: &[Client],
    ) -> Option<&'static Theorem> {
        if !self.stores_as_proved() || !disks_remember(environment) || !happens_once(environment) {
            return None;
        }
        // The theorem is about what disks have held. Those of replicas that are lost for good are gone.
        let lost = environment.faults.permanent_crashes;
        if property == READ_QUORUMS_MEET_WRITE_QUORUMS.name {
            return (lost == 0).then_some(&QUORUM_READS);
        }
        if property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name {
            return (lost < self.write_quorum).then_some(&QUORUM_READS);
        }
        let is_plain = only_reads_and_writes(clients);
        let follows_from = |strongest: Guarantee| {
            // Only additions can take effect twice, and the theorems have none.
            let is_meant = |weaker: &&Guarantee| {
                strongest.implies(**weaker) && **weaker != Guarantee::ExactlyOnce
            };
            let mut weaker = Guarantee::ALL.iter().filter(is_meant);
            is_plain && weaker.any(|weaker| weaker.name() == property)
        };
        if self.write_back == WriteBack::WriteQuorum && follows_from(Guarantee::Linearizable) {
            Some(&QUORUM_REGISTER)
        } else if follows_from(Guarantee::Regular) {
            Some(&QUORUM_READS)
        } else {
            None
        }
    }

    /// Whether w + r > n, and versions, storing and answering are those of the theorems.
    fn stores_as_proved(&self) -> bool {
        let usual = Self {
            copies: self.copies,
            write_quorum: self.write_quorum,
            read_quorum: self.read_quorum,
            write_back: self.write_back,
            // For anti-entropy alone, which is off.
            batch: self.batch,
            ..Self::majority(self.replicas)
        };
        *self == usual
            && self.versions == Versions::Query
            && self.write_quorum + self.read_quorum > self.copies
    }
}

/// Whether no disk loses what was synced.
const fn disks_remember(environment: &Environment) -> bool {
    environment.faults.amnesias == 0 && environment.faults.forgets == 0
}

/// Whether no request is carried out twice. A coordinator that restarts may take a late copy for a new request.
fn happens_once(environment: &Environment) -> bool {
    let faults = environment.faults;
    let restarts = faults.crashes > 0 || faults.unclean_crashes > 0;
    faults.retries == 0 && (!restarts || environment.network != NetworkKind::Datagram)
}

/// Whether no client changes a value depending on the current one: that is a read and a write here.
fn only_reads_and_writes(clients: &[Client]) -> bool {
    let is_plain = |step: &Step| match step {
        Step::Ask(ask, _) => matches!(ask, Ask::Read(_) | Ask::Write(..) | Ask::Delete(_)),
        Step::Next(..) | Step::Tell(_) | Step::HearFrom(_) => true,
    };
    clients.iter().flat_map(|client| client.script).all(is_plain)
}
