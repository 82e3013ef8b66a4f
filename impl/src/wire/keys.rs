//! Encryption with AES-256-GCM. There is one key for each ordered pair of replicas and each boot of
//! the sender.
//!
//! A key is derived from the pair's secret by HKDF-SHA256, with the sender, the receiver and the
//! sender's boot number as context. The nonce is the datagram's sequence number. Because each boot
//! has its own key, no combination of key and nonce is ever used twice.

use holdfast_models::vocabulary::ReplicaId;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, Salt};

use super::header::{Boot, HEADER_LENGTH};
use crate::config::Secret;

const CONTEXT: &[u8] = b"holdfast datagram 1";

/// The key of one direction.
pub(super) struct Key(LessSafeKey);

impl Key {
    /// The key for datagrams of `from`, started at `boot`, to `to`.
    pub(super) fn derive(secret: &Secret, from: ReplicaId, to: ReplicaId, boot: Boot) -> Self {
        let mut who = [0; 18];
        who[0] = from.0;
        who[1] = to.0;
        who[2..10].copy_from_slice(&boot.count.to_le_bytes());
        who[10..].copy_from_slice(&boot.salt.to_le_bytes());
        let extracted = Salt::new(HKDF_SHA256, CONTEXT).extract(&secret.0);
        let context: [&[u8]; 1] = [&who];
        let expanded = extracted.expand(&context, &AES_256_GCM);
        let key = expanded.map(UnboundKey::from).expect("a key is shorter than HKDF's limit");
        Self(LessSafeKey::new(key))
    }

    /// Encrypts the body of `datagram`, and appends the tag.
    pub(super) fn seal(&self, sequence: u64, datagram: &mut Vec<u8>) {
        let (header, body) = datagram.split_at_mut(HEADER_LENGTH);
        let tag = self.0.seal_in_place_separate_tag(nonce(sequence), Aad::from(&*header), body);
        let tag = tag.expect("a datagram is shorter than the cipher's limit");
        datagram.extend_from_slice(tag.as_ref());
    }

    /// Decrypts the body of `datagram`. Returns `None` if it is not authentic.
    pub(super) fn open<'a>(&self, sequence: u64, datagram: &'a mut [u8]) -> Option<&'a [u8]> {
        let (header, body) = datagram.split_at_mut(HEADER_LENGTH);
        self.0.open_in_place(nonce(sequence), Aad::from(&*header), body).ok().map(|body| &*body)
    }
}

fn nonce(sequence: u64) -> Nonce {
    let mut bytes = [0; 12];
    bytes[4..].copy_from_slice(&sequence.to_le_bytes());
    Nonce::assume_unique_for_key(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Other replicas may run another release.
    #[test]
    fn sealed_datagrams_keep_the_format_of_version_1() {
        let mut datagram = vec![0; HEADER_LENGTH + 5];
        let boot = Boot { count: 1, salt: 7 };
        let key = Key::derive(&Secret([1; 32]), ReplicaId(0), ReplicaId(1), boot);
        key.seal(1, &mut datagram);
        // HKDF-SHA256 and AES-256-GCM, computed by other implementations of both.
        let sealed = [
            0x45, 0x5b, 0x14, 0x5b, 0xc2, 0x1a, 0xd9, 0x55, 0x68, 0x18, 0x62, 0xf6, 0x8a, 0x94,
            0x79, 0xd0, 0xf6, 0x35, 0x2e, 0x15, 0xdb,
        ];
        assert_eq!(datagram[HEADER_LENGTH..], sealed);
    }

    /// A disk that was replaced by an older copy reuses a boot number.
    #[test]
    fn no_two_starts_have_the_same_key() {
        let sealed = |salt| {
            let mut datagram = vec![0; HEADER_LENGTH + 5];
            let boot = Boot { count: 1, salt };
            Key::derive(&Secret([1; 32]), ReplicaId(0), ReplicaId(1), boot).seal(1, &mut datagram);
            datagram
        };
        assert_ne!(sealed(7), sealed(8));
    }
}
