//! The guarantees that people ask about most, with their names in each protocol.

/// A guarantee to clients that people ask every product for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientGuarantee {
    /// Acknowledged updates are kept.
    Kept,
    /// A client reads its own updates.
    Own,
    /// Reads are linearizable.
    Fresh,
}

impl ClientGuarantee {
    /// All guarantees, the most important first.
    pub const ALL: [Self; 3] = [Self::Kept, Self::Own, Self::Fresh];

    /// The title of a column.
    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::Kept => "Keeps every acknowledged write",
            Self::Own => "Clients read their own writes",
            Self::Fresh => "No read is stale, or undone later",
        }
    }

    /// The property that states the guarantee for a protocol.
    #[must_use]
    pub fn property(self, protocol: &str) -> &'static str {
        match (self, protocol) {
            (Self::Kept, "multi-leader") => "no-write-gives-way-unseen",
            (Self::Kept, "multi-leader-certification") => {
                "acknowledged-transactions-are-remembered"
            }
            (Self::Kept, _) => "no-acknowledged-update-is-lost",
            (Self::Own, _) => "read-your-writes",
            (Self::Fresh, _) => "linearizable",
        }
    }
}

/// Whether `name` is some protocol's name for keeping writes.
#[must_use]
pub fn is_about_lost_writes(name: &str) -> bool {
    let protocols = ["single-leader", "multi-leader", "multi-leader-certification"];
    protocols.iter().any(|other| ClientGuarantee::Kept.property(other) == name)
}

/// The name in `protocol` of the property that another protocol calls `name`.
#[must_use]
pub fn in_protocol<'a>(name: &'a str, protocol: &str) -> &'a str {
    if is_about_lost_writes(name) { ClientGuarantee::Kept.property(protocol) } else { name }
}
