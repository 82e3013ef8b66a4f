//! Determines which guarantees a small generated scenario (a workload) can test at all, given what
//! its clients read and write.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{Ask, Client};

/// The guarantees that hold for these scripts with any replies, as long as every read returns a
/// written value or none.
pub(crate) fn not_at_stake(clients: &[Client]) -> Vec<&'static str> {
    let names = Guarantee::ALL.iter().filter(|guarantee| !is_at_stake(**guarantee, clients));
    names.map(|guarantee| guarantee.name()).collect()
}

/// Whether an update of these clients depends on the current value.
#[must_use]
pub fn modifies(clients: &[Client]) -> bool {
    let depends = |ask: Ask| matches!(ask, Ask::Add(..) | Ask::Take(_) | Ask::CompareAndSet(..));
    clients.iter().flat_map(Client::asks).any(depends)
}

fn is_at_stake(guarantee: Guarantee, clients: &[Client]) -> bool {
    // The consistency checkers cannot interpret a protocol's custom requests.
    if clients.iter().flat_map(Client::asks).any(|ask| matches!(ask, Ask::Custom(_))) {
        return false;
    }
    match guarantee {
        // Only sums show a violation, and these scripts add nothing.
        Guarantee::ExactlyOnce => false,
        // Only transactions read several registers at once, or read and write.
        Guarantee::Serializable
        | Guarantee::SnapshotIsolation
        | Guarantee::ParallelSnapshotIsolation => {
            clients.iter().flat_map(Client::asks).any(|ask| matches!(ask, Ask::Transact(..)))
        }
        // A single value of a single register always belongs to some prefix.
        Guarantee::ConsistentPrefix => false,
        Guarantee::MonotonicReads => {
            any(clients, |reads| reads.iter().filter(|is| **is).count() > 1)
        }
        Guarantee::MonotonicWrites => {
            any(clients, |reads| reads.iter().filter(|is| !**is).count() > 1)
        }
        Guarantee::WritesFollowReads => {
            any(clients, |reads| reads.iter().skip_while(|is| !**is).any(|is| !is))
        }
        Guarantee::BoundedStaleness { versions } => {
            let updates = clients.iter().flat_map(reads).filter(|is_read| !is_read).count();
            updates > usize::from(versions)
        }
        Guarantee::Linearizable
        | Guarantee::Sequential
        | Guarantee::CausalAcrossNotification
        | Guarantee::Causal
        | Guarantee::ReadYourWrites
        | Guarantee::Regular
        | Guarantee::Safe => true,
    }
}

/// Whether some client's requests, as a list of whether each is a read, satisfy `wanted`.
fn any(clients: &[Client], wanted: impl Fn(&[bool]) -> bool) -> bool {
    clients.iter().any(|client| wanted(&reads(client)))
}

fn reads(client: &Client) -> Vec<bool> {
    client.asks().map(|ask| !ask.operation().is_update()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_cluster::{At, Session, Step};

    const READ: Step = Step::Ask(Ask::Read("x"), At::Any);
    const WRITE: Step = Step::Ask(Ask::Write("x", "1"), At::Any);

    #[test]
    fn a_guarantee_over_a_session_needs_a_session_that_is_long_enough() {
        let cases: [(&'static [Step], &str); 3] = [
            (&[READ, READ], "monotonic-reads"),
            (&[WRITE, WRITE], "monotonic-writes"),
            (&[READ, WRITE], "writes-follow-reads"),
        ];
        for (script, guarantee) in cases {
            let clients = |script| [Client { session: Session::Plain, script }];
            assert!(!not_at_stake(&clients(script)).contains(&guarantee), "{guarantee}");
            assert!(not_at_stake(&clients(&[WRITE, READ])).contains(&guarantee), "{guarantee}");
        }
    }
}
