//! The header of a datagram: 48 bytes, little-endian, authenticated but not encrypted.

use holdfast_models::vocabulary::ReplicaId;

use super::Dropped;

/// The version of the layout of datagrams, frames and messages.
pub(crate) const VERSION: u8 = 8;

/// The length of a header.
pub const HEADER_LENGTH: usize = 48;

/// The length of the authentication tag.
pub(crate) const TAG_LENGTH: usize = 16;

const MAGIC: [u8; 4] = *b"HFST";

/// An identifier of a boot of a replica: the count on its disk, and a random number in case the
/// disk was replaced by an older copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Boot {
    /// The boot number, which counts the boots on this disk.
    pub count: u64,
    /// A random number that distinguishes boots with the same count.
    pub salt: u64,
}

/// The boot number with which a new replica greets its peers. It is below the first real boot
/// number, so that a failed first boot does not count.
pub(crate) const GREETED_AT: u64 = 0;

/// The header of a datagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Header {
    /// The version of the layout.
    pub version: u8,
    /// The id of the sending replica.
    pub from: ReplicaId,
    /// The id of the receiving replica.
    pub to: ReplicaId,
    /// The cluster's id, which is a digest of its name.
    pub cluster: u64,
    /// The digest of the sender's policies.
    pub configuration: u64,
    /// The sender's boot.
    pub boot: Boot,
    /// The number of the datagram, for this receiver and boot, from 1.
    pub sequence: u64,
}

impl Header {
    /// The encoded header.
    #[must_use]
    pub fn bytes(&self) -> [u8; HEADER_LENGTH] {
        let mut bytes = [0; HEADER_LENGTH];
        bytes[..4].copy_from_slice(&MAGIC);
        bytes[4] = self.version;
        bytes[5] = self.from.0;
        bytes[6] = self.to.0;
        let words =
            [self.cluster, self.configuration, self.boot.count, self.boot.salt, self.sequence];
        for (place, word) in bytes[8..].chunks_exact_mut(8).zip(words) {
            place.copy_from_slice(&word.to_le_bytes());
        }
        bytes
    }

    /// Decodes the header of `datagram`.
    ///
    /// # Errors
    /// If the datagram is of another protocol or version.
    pub fn read(datagram: &[u8]) -> Result<Self, Dropped> {
        if datagram.len() < HEADER_LENGTH + TAG_LENGTH {
            return Err(Dropped::TooShort);
        }
        if datagram[..4] != MAGIC || datagram[7] != 0 {
            return Err(Dropped::Foreign);
        }
        let version = datagram[4];
        if version != VERSION {
            return Err(Dropped::Version);
        }
        let word = |index: usize| {
            let mut word = [0; 8];
            word.copy_from_slice(&datagram[8 + 8 * index..16 + 8 * index]);
            u64::from_le_bytes(word)
        };
        Ok(Self {
            version,
            from: ReplicaId(datagram[5]),
            to: ReplicaId(datagram[6]),
            cluster: word(0),
            configuration: word(1),
            boot: Boot { count: word(2), salt: word(3) },
            sequence: word(4),
        })
    }

    /// Checks that the datagram is for this replica, cluster and configuration.
    pub(super) fn meant_for(
        &self,
        me: ReplicaId,
        cluster: u64,
        configuration: u64,
    ) -> Result<(), Dropped> {
        if self.cluster != cluster {
            return Err(Dropped::OtherCluster);
        }
        if self.configuration != configuration {
            return Err(Dropped::OtherConfiguration);
        }
        if self.to == me { Ok(()) } else { Err(Dropped::NotForMe) }
    }
}
