//! Counters of datagrams, and of the reasons why some were dropped.

/// Why a datagram or a message was dropped. Dropping has no other effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dropped {
    /// The datagram is shorter than a header and a tag.
    TooShort,
    /// The datagram exceeds the limit.
    TooLong,
    /// The datagram is of another protocol.
    Foreign,
    /// The datagram has an unsupported version.
    Version,
    /// The sender belongs to another cluster.
    OtherCluster,
    /// The sender has other policies.
    OtherConfiguration,
    /// The datagram is for another replica.
    NotForMe,
    /// The cluster has no such sender.
    UnknownSender,
    /// The sender has restarted since.
    OldBoot,
    /// The datagram was forged, altered, or sealed with another key.
    Forged,
    /// The datagram has arrived before.
    Replayed,
    /// The datagram is too old for the replay window.
    TooOld,
    /// The content cannot be decoded.
    Malformed,
    /// The message cannot be from a correct replica with this configuration.
    Implausible,
    /// The piece belongs to a message above the limits on length or number.
    TooMuch,
    /// A message of this replica did not fit into the queue; the protocol repeats it.
    NotSent,
    /// A message of this replica exceeds the limit. Its receiver lags until the limit is raised.
    Oversized,
}

impl Dropped {
    /// All reasons.
    pub const ALL: &[Self] = &[
        Self::TooShort,
        Self::TooLong,
        Self::Foreign,
        Self::Version,
        Self::OtherCluster,
        Self::OtherConfiguration,
        Self::NotForMe,
        Self::UnknownSender,
        Self::OldBoot,
        Self::Forged,
        Self::Replayed,
        Self::TooOld,
        Self::Malformed,
        Self::Implausible,
        Self::TooMuch,
        Self::NotSent,
        Self::Oversized,
    ];

    /// The name in metrics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::TooShort => "too_short",
            Self::TooLong => "too_long",
            Self::Foreign => "foreign",
            Self::Version => "version",
            Self::OtherCluster => "other_cluster",
            Self::OtherConfiguration => "other_configuration",
            Self::NotForMe => "not_for_me",
            Self::UnknownSender => "unknown_sender",
            Self::OldBoot => "old_boot",
            Self::Forged => "forged",
            Self::Replayed => "replayed",
            Self::TooOld => "too_old",
            Self::Malformed => "malformed",
            Self::Implausible => "implausible",
            Self::TooMuch => "too_much",
            Self::NotSent => "not_sent",
            Self::Oversized => "oversized",
        }
    }
}

impl Dropped {
    /// The likely configuration error, if this reason for a drop indicates one.
    pub(super) const fn mistake(self) -> Option<&'static str> {
        match self {
            Self::TooShort | Self::TooLong | Self::Foreign => {
                Some("a program that is not a replica sends to this address")
            }
            Self::Version => Some(
                "a replica runs a release with another wire version. Stop all nodes, and start them all with the newer release: see the upgrade steps in CHANGELOG.md",
            ),
            Self::OtherCluster => Some("a replica of another cluster sends to this address"),
            Self::OtherConfiguration => Some(
                "a replica has other policies, or another number of replicas, in its cluster file",
            ),
            Self::NotForMe | Self::UnknownSender => {
                Some("a replica has other addresses in its cluster file")
            }
            Self::OldBoot => Some("two processes may run as the same replica"),
            Self::Forged => Some("a replica has another key file, or datagrams are forged"),
            Self::Malformed | Self::Implausible => {
                Some("a replica sends invalid messages; it may run another release")
            }
            // The driver reports messages above the limit, with their length.
            Self::Replayed | Self::TooOld | Self::TooMuch | Self::NotSent | Self::Oversized => None,
        }
    }
}

/// Counters of datagrams.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// Authentic and well-formed datagrams that arrived.
    pub opened: u64,
    /// Datagrams that were sent.
    pub sealed: u64,
    dropped: [u64; Dropped::ALL.len()],
}

impl Counters {
    pub(super) const fn count(&mut self, reason: Dropped) {
        self.dropped[reason as usize] += 1;
    }

    /// The number of drops for `reason`.
    #[must_use]
    pub const fn dropped(&self, reason: Dropped) -> u64 {
        self.dropped[reason as usize]
    }
}
