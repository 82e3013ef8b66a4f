//! Describes guarantees to clients in words that need no knowledge of Holdfast.

use holdfast_cluster::consistency::Guarantee;
use holdfast_scenarios::invariants::NO_ACKNOWLEDGED_WRITE_IS_LOST;

use super::words::Words;
use crate::ask::Subject;
use crate::ask::guarantee::ClientGuarantee;
use crate::catalog::{AnyProtocol, Configuration};
use crate::verdict::Statement;

/// The read guarantees that clients rely on: they see their own writes, and reads are current.
const OF_READS: [Guarantee; 2] = [Guarantee::ReadYourWrites, Guarantee::Linearizable];

/// The properties that a question is about by default: the most important one about updates, those
/// of reads, and that of transactions where there are any.
pub(super) fn usual(configuration: &Configuration) -> Vec<&'static str> {
    let subjects = configuration.subjects();
    let first = |wanted| subjects.iter().find(|(_, subject)| *subject == wanted);
    let kept = first(Subject::Updates).map(|(name, _)| *name);
    let transactions = first(Subject::Transactions).map(|_| Guarantee::Serializable.name());
    kept.into_iter().chain(OF_READS.map(|guarantee| guarantee.name())).chain(transactions).collect()
}

pub(super) const DURABILITY: &str = NO_ACKNOWLEDGED_WRITE_IS_LOST.name;

/// The name for keeping writes that every product accepts.
pub(super) const KEPT: &str = "no-acknowledged-update-is-lost";

/// Whether the guarantee that `statement` makes is kept, as a sentence without its full stop.
pub(super) fn says(
    words: &Words,
    of: &AnyProtocol,
    statement: &Statement,
    is_kept: bool,
) -> String {
    let protocol = of.name;
    let guarantee =
        ClientGuarantee::ALL.into_iter().find(|one| one.property(protocol) == statement.name);
    let guarantee = guarantee.or((statement.name == DURABILITY).then_some(ClientGuarantee::Kept));
    if let Some((product, guarantee)) = words.product.zip(guarantee) {
        let proviso =
            words.proviso.as_ref().filter(|_| is_kept && guarantee == ClientGuarantee::Kept);
        return product.says(guarantee, is_kept)
            + &proviso.map_or_else(String::new, |it| format!(", {it}"));
    }
    let subject = &words.subject;
    // A lemma that holds does not show that the invariant does.
    let is_lemma = NO_ACKNOWLEDGED_WRITE_IS_LOST.lemmas(protocol).next() == Some(statement.name);
    let (kept, broken) = match statement.name {
        name if name == DURABILITY || is_lemma && (!is_kept || of.invariants.is_empty()) => {
            ("keeps every acknowledged write", "can lose acknowledged writes")
        }
        "quorums-intersect" => (
            "has quorums that intersect",
            "can serve from replicas that lack an acknowledged write",
        ),
        "replicas-converge" => {
            ("lets all replicas converge", "can leave replicas different for ever")
        }
        "every-key-stays-writable" => (
            "accepts writes of every key after a machine is lost",
            "can refuse writes after a machine is lost",
        ),
        "read-your-writes" => {
            ("shows clients their own writes", "can answer a client without its own writes")
        }
        "linearizable" => ("answers no read with stale data", "can answer reads with stale data"),
        "no-read-is-undone" => {
            ("takes back nothing that a client has read", "can take back what a client has read")
        }
        "serializable" => {
            ("runs transactions as if one after the other", "can mix concurrent transactions")
        }
        "every-request-is-answered" => {
            ("answers every request in the end", "can leave requests without an answer for ever")
        }
        name => {
            let verb = if is_kept { "keeps" } else { "can break" };
            return format!("{subject} {verb} the guarantee \"{name}\"");
        }
    };
    format!("{subject} {}", if is_kept { kept } else { broken })
}
