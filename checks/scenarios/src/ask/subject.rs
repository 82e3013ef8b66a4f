//! Groups the properties that `check ask` reports by subject, such as updates or reads. The
//! subjects are ordered by their importance to users.

use holdfast_cluster::Property;
use holdfast_cluster::definition::Checklist;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::invariants::CONVERGENCE;

use super::Question;

/// The subject of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// Acknowledged updates.
    Updates,
    /// The values that reads may return.
    Reads,
    /// The isolation of transactions.
    Transactions,
    /// Liveness and convergence: requests are answered, and replicas agree once faults have ended.
    End,
    /// Internal invariants of the replicas.
    Replicas,
}

impl Subject {
    /// All subjects, in the order of the output.
    pub const ALL: [Self; 5] =
        [Self::Updates, Self::Reads, Self::Transactions, Self::End, Self::Replicas];

    /// The subject's name in JSON output.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Updates => "updates",
            Self::Reads => "reads",
            Self::Transactions => "transactions",
            Self::End => "end",
            Self::Replicas => "replicas",
        }
    }

    /// The subject's heading in text output.
    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::Updates => "What may be lost",
            Self::Reads => "What clients may read",
            Self::Transactions => "What transactions may see",
            Self::End => "When the faults are over",
            Self::Replicas => "Inside the replicas",
        }
    }
}

/// Property names with their subjects, most important first.
pub type Subjects = Vec<(&'static str, Subject)>;

/// The properties of `question` with their subjects, most important first. Guarantees that are not
/// listed are about reads.
pub(crate) fn subjects(question: &Question) -> Subjects {
    let Checklist { about_acknowledged, about_reads, about_transactions, .. } = &question.checklist;
    let Checklist { about_rest, about_the_end, invariants, .. } = &question.checklist;
    let of = |properties: &[Property<Erased>], subject| -> Vec<_> {
        properties.iter().map(|property| (property.name, subject)).collect()
    };
    let (convergence, durability): (Vec<_>, Vec<_>) =
        question.definition.invariants.iter().copied().partition(|it| it.name == CONVERGENCE.0);
    [
        of(about_acknowledged, Subject::Updates),
        of(&durability, Subject::Updates),
        of(about_reads, Subject::Reads),
        of(about_transactions, Subject::Transactions),
        of(about_the_end, Subject::End),
        of(&convergence, Subject::End),
        of(about_rest, Subject::End),
        of(invariants, Subject::Replicas),
    ]
    .concat()
}
