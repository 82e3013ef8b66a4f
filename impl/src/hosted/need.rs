//! What commands need from a protocol. A node refuses a command that it could not execute
//! atomically, before anything is changed.

/// An ability that some protocols lack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// Additions to a number, none of which is lost.
    Counters,
    /// An update that reads and changes one key in one step, as all replicas see it.
    Agreement,
    /// Sets whose members are added and removed one by one.
    Sets,
    /// One order for the updates of all keys.
    Log,
    /// One replica that executes all updates.
    Leader,
    /// Requests of a type that only the protocol knows.
    Calls,
}

impl Need {
    /// The word for it in the manual.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Counters => "counters",
            Self::Agreement => "agreement",
            Self::Sets => "sets",
            Self::Log => "log",
            Self::Leader => "leader",
            Self::Calls => "calls",
        }
    }

    /// What a client can use instead, if its cluster lacks this.
    #[must_use]
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Counters => {
                "concurrent additions could be lost. Leaderless replicas need `agreement` for it, and every other protocol has it"
            }
            Self::Agreement => {
                "two replicas could each execute it on the same value. Use GET with SET or DEL, or any protocol but the convergent one; leaderless replicas need `agreement`"
            }
            Self::Sets => {
                "only protocol = \"multi-leader/convergent\" has sets. With a common log, use a hash"
            }
            Self::Log => {
                "it needs a node with protocol = \"single-leader\" or \"multi-leader/certification\""
            }
            Self::Leader => {
                "only with protocol = \"single-leader\" does one node know all keys. Use FLUSHDB with a common log, or else SCAN and DEL"
            }
            Self::Calls => "only a protocol of your own has such requests",
        }
    }
}
