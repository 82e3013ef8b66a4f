//! Decides which configurations each theorem applies to, and which properties follow from it.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{Ask, Client, Conditions, Environment, NetworkKind};
use holdfast_prove::theorem::Theorem;

use crate::check::properties::{
    ACKNOWLEDGED_UPDATES_ARE_STORED, ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT,
    EQUAL_VERSIONS_ARE_EQUAL, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
};
use crate::proof::{QUORUM_READS, QUORUM_REGISTER};
use crate::{Fallback, Leaderless, WriteBack};

impl Leaderless {
    /// The theorem from which `property` follows with this configuration in `environment`, for any
    /// number of replicas.
    #[must_use]
    pub fn proved(
        &self,
        property: &str,
        environment: &Environment,
        clients: &[Client],
    ) -> Option<&'static Theorem> {
        let is_covered = self.steps_as_proved(clients)
            && self.write_quorum + self.read_quorum > self.copies
            && Conditions::of(*environment, &[]).disks_remember()
            && happens_once(environment);
        if !is_covered {
            return None;
        }
        // The theorem is about what disks have held. Those of replicas that are lost for good are
        // gone.
        let lost = environment.faults.permanent_crashes;
        // That quorums intersect is an assumption of the theorem, and not one of its conclusions.
        let about_disks =
            [ACKNOWLEDGED_UPDATES_ARE_STORED, ACKNOWLEDGED_UPDATES_ARE_STORED_OR_KEPT];
        if about_disks.iter().any(|it| it.name == property) {
            return (lost == 0).then_some(&QUORUM_READS);
        }
        if property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name {
            return (lost < self.write_quorum).then_some(&QUORUM_READS);
        }
        if property == EQUAL_VERSIONS_ARE_EQUAL.name {
            return Some(&QUORUM_READS);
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
        if self.completes_reads() && follows_from(Guarantee::Linearizable) {
            Some(&QUORUM_REGISTER)
        } else if follows_from(Guarantee::Regular) {
            Some(&QUORUM_READS)
        } else {
            None
        }
    }

    /// Whether versions, storing and answering are those of the theorems. Hints, read repair and
    /// anti-entropy only store what was issued, and timeouts only give up.
    pub(crate) fn steps_as_proved(&self, clients: &[Client]) -> bool {
        let usual = Self {
            copies: self.copies,
            write_quorum: self.write_quorum,
            read_quorum: self.read_quorum,
            write_back: self.write_back,
            fallback: self.fallback,
            hints: self.hints,
            anti_entropy: self.anti_entropy,
            batch: self.batch,
            patience: self.patience,
            ..Self::majority(self.replicas)
        };
        *self == usual
            && matches!(self.fallback, Fallback::Nobody | Fallback::KeepsHints)
            && !choose_quorums(clients)
    }

    /// Whether a write quorum holds what a read returns. Answers that agree show that only if they
    /// are w.
    pub(super) const fn completes_reads(&self) -> bool {
        match self.write_back {
            WriteBack::WriteQuorum => true,
            WriteBack::UnlessUnanimous => self.read_quorum >= self.write_quorum,
            WriteBack::Nobody | WriteBack::Asynchronous | WriteBack::Contacted => false,
        }
    }
}

/// Whether no request is carried out twice. A coordinator that restarts may take a late copy for a
/// new request.
fn happens_once(environment: &Environment) -> bool {
    let faults = environment.faults;
    let restarts = faults.crashes > 0 || faults.unclean_crashes > 0;
    faults.retries == 0 && (!restarts || environment.network != NetworkKind::Datagram)
}

/// Whether no client changes a value depending on the current one: that is a read and a write here.
fn only_reads_and_writes(clients: &[Client]) -> bool {
    let is_plain = |ask| matches!(ask, Ask::Read(_) | Ask::Write(..) | Ask::Delete(_));
    clients.iter().flat_map(Client::asks).all(is_plain)
}

/// Whether a request of `clients` overrides a configured quorum.
pub(crate) fn choose_quorums(clients: &[Client]) -> bool {
    clients.iter().flat_map(Client::terms).any(|it| it.write_quorum.or(it.read_quorum).is_some())
}
