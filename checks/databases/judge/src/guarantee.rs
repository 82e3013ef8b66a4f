//! Lists the consistency guarantees that can be checked, with their names and definitions, and says
//! which guarantee implies which.

use std::fmt;
use std::str::FromStr;

macro_rules! guarantees {
    ($($(#[$doc:meta])* $variant:ident $name:literal $sentence:literal [$($weaker:ident)*];)*) => {
        /// A consistency guarantee or isolation level that a history can be checked for.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Guarantee {
            $(#[doc = $sentence] $variant,)*
        }

        impl Guarantee {
            /// All guarantees. One that implies another comes first.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// The name on the command line and in reports.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),* }
            }

            /// The definition in one sentence.
            #[must_use]
            pub const fn sentence(self) -> &'static str {
                match self { $(Self::$variant => $sentence),* }
            }

            /// The guarantees that it implies directly.
            #[must_use]
            pub const fn weaker(self) -> &'static [Self] {
                match self { $(Self::$variant => &[$(Self::$weaker),*]),* }
            }
        }
    };
}

guarantees! {
    Linearizable "linearizable"
        "Every operation takes effect at one moment between its request and its answer, as if \
         there were one copy of the data."
        [Sequential Regular NoLostWrites CounterBounds];
    Sequential "sequential"
        "All clients see all operations in one order, which keeps the order of each client's own \
         operations but may lag behind real time."
        [Causal];
    Causal "causal"
        "No client sees an effect without its cause, if the cause was passed on through the \
         store."
        [ReadYourWrites MonotonicReads MonotonicWrites WritesFollowReads];
    ReadYourWrites "read-your-writes"
        "A client sees every update of its own that was acknowledged."
        [NoUnwrittenReads];
    MonotonicReads "monotonic-reads"
        "A client never sees less than it has seen before."
        [NoUnwrittenReads];
    MonotonicWrites "monotonic-writes"
        "A client that has seen an update also sees the earlier updates of that update's \
         client."
        [NoUnwrittenReads];
    WritesFollowReads "writes-follow-reads"
        "A client that has seen an update also sees what that update's client had seen \
         before."
        [NoUnwrittenReads];
    Regular "regular"
        "A read shows the latest acknowledged update or one that overlaps with it or with the \
         read."
        [NoUnwrittenReads];
    StrictSerializable "strict-serializable"
        "Transactions take effect one after the other, each between its call and its return."
        [StrongSessionSerializable];
    StrongSessionSerializable "strong-session-serializable"
        "Transactions take effect one after the other, those of each client in their order."
        [Serializable StrongSessionSnapshotIsolation];
    Serializable "serializable"
        "Transactions behave as if they ran one after another, in an order that may lag behind \
         real time."
        [RepeatableRead SnapshotIsolation];
    RepeatableRead "repeatable-read"
        "No cycle of dependencies between transactions on the same keys."
        [ReadAtomic];
    StrongSessionSnapshotIsolation "strong-session-snapshot-isolation"
        "Snapshot isolation, in which clients see their own earlier transactions."
        [SnapshotIsolation CausalTransactions];
    SnapshotIsolation "snapshot-isolation"
        "Every transaction sees the store as it was at one moment, and two transactions that did \
         not see each other never both write the same register."
        [ParallelSnapshotIsolation];
    ParallelSnapshotIsolation "parallel-snapshot-isolation"
        "Every transaction reads its own causally consistent snapshot, and two transactions that \
         did not see each other never both write the same register."
        [ReadAtomic];
    CausalTransactions "causal-transactions"
        "Transactions are seen as a whole, and none without those that it depends on."
        [StrongSessionReadAtomic];
    StrongSessionReadAtomic "strong-session-read-atomic"
        "Read atomic, in which clients see their own earlier transactions."
        [ReadAtomic];
    ReadAtomic "read-atomic" "A transaction that sees one write of another sees all of them."
        [ReadCommitted];
    ReadCommitted "read-committed" "No transaction reads what is aborted or not final."
        [ReadUncommitted];
    ReadUncommitted "read-uncommitted" "Writes of transactions do not interleave."
        [NoUnwrittenReads];
    NoLostWrites "no-lost-writes" "Every acknowledged write is there when clients look later."
        [];
    NoUnwrittenReads "no-unwritten-reads" "Clients read only what was written, or attempted."
        [];
    NoDuplicates "no-duplicates" "Every message has one place in its log."
        [];
    CounterBounds "counter-bounds"
        "A read is between what was acknowledged before it and what was attempted by its end."
        [];
    UniqueIds "unique-ids" "No id is handed out twice."
        [];
    ConstantTotal "constant-total" "Every read of all accounts shows the same total."
        [];
}

impl Guarantee {
    /// Whether this guarantee implies `other`.
    #[must_use]
    pub fn implies(self, other: Self) -> bool {
        self == other || self.weaker().iter().any(|weaker| weaker.implies(other))
    }
}

impl fmt::Display for Guarantee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// Names as a list.
pub(crate) fn names(guarantees: &[Guarantee]) -> String {
    let names: Vec<&str> = guarantees.iter().map(|guarantee| guarantee.name()).collect();
    names.join(", ")
}

/// The error for an unknown name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownGuarantee(String);

impl fmt::Display for UnknownGuarantee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "no guarantee is called `{}`; there are {}", self.0, names(Guarantee::ALL))
    }
}

impl std::error::Error for UnknownGuarantee {}

impl FromStr for Guarantee {
    type Err = UnknownGuarantee;

    fn from_str(name: &str) -> Result<Self, UnknownGuarantee> {
        let known = Self::ALL.iter().find(|guarantee| guarantee.name() == name);
        known.copied().ok_or_else(|| UnknownGuarantee(name.to_owned()))
    }
}
