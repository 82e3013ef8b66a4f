//! Authentication and encryption of client datagrams.
//!
//! A datagram consists of a header and a body. The header has 4 bytes that name the protocol, the
//! version, and a 16-byte HMAC tag over the version and the body. The HMAC key is derived from the
//! cluster's name and its client key. If the cluster has no client key, the HMAC key depends only
//! on the name, which prevents accidents but not attacks. Datagrams that one node forwards to
//! another use the secret that the two replicas share.
//!
//! In version 2 of the datagram format, the body is also encrypted with AES-256-GCM, under a key
//! that is derived from the body's HMAC tag. So two different bodies never share a key, and sending
//! the same body again produces the same datagram.

use std::fmt;

use holdfast_models::vocabulary::ReplicaId;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::hmac;
use subtle::ConstantTimeEq;

use super::Body;

const MAGIC: [u8; 4] = *b"HFkv";
const VERSION: u8 = 1;
const ENCRYPTED: u8 = 2;
const TAG: usize = 16;
const HEADER: usize = MAGIC.len() + 1 + TAG;

/// Why bytes are not a valid datagram. The receiver drops and counts them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DatagramError {
    /// Too short, or of another protocol.
    NotOurs,
    /// An unsupported version.
    Version(u8),
    /// Altered, or sealed with the key of another cluster.
    Tag,
    /// A body that cannot be decoded, or has extra bytes.
    Body,
}

impl fmt::Display for DatagramError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotOurs => write!(f, "not a datagram of the client protocol"),
            Self::Version(found) => {
                write!(f, "version {found} of the client protocol, where {ENCRYPTED} is the latest")
            }
            Self::Tag => write!(f, "altered, of another cluster, or sealed with another key"),
            Self::Body => write!(f, "an invalid body"),
        }
    }
}

impl std::error::Error for DatagramError {}

/// The key that seals the datagrams of one cluster's clients.
#[derive(Clone)]
pub struct ClientKey {
    tags: hmac::Key,
    /// Derives the keys of encrypted bodies.
    ciphers: hmac::Key,
    encrypts: bool,
    /// Whether datagrams that are not encrypted are opened, too.
    opens_plain: bool,
}

impl fmt::Debug for ClientKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ClientKey(..)")
    }
}

impl ClientKey {
    /// The key of the cluster called `cluster`, whose clients share `secret`. Without a secret, the
    /// name is enough to be a client.
    #[must_use]
    pub fn derive(cluster: &str, secret: Option<&[u8]>) -> Self {
        Self::of(secret.unwrap_or_default(), b"holdfast client protocol 1\0", cluster)
    }

    /// The key of two replicas that share `secret`: each is a client of the other. All their
    /// datagrams are encrypted.
    #[must_use]
    pub fn between(cluster: &str, secret: &[u8], one: ReplicaId, other: ReplicaId) -> Self {
        let pair = [one.min(other).0, one.max(other).0];
        let key = Self::of(secret, &[b"holdfast gateways 1\0", &pair[..]].concat(), cluster);
        Self { encrypts: true, opens_plain: false, ..key }
    }

    fn of(secret: &[u8], purpose: &[u8], cluster: &str) -> Self {
        let root = hmac::Key::new(hmac::HMAC_SHA256, secret);
        let derived = |purpose: &[&[u8]]| {
            let derived = hmac::sign(&root, &purpose.concat());
            hmac::Key::new(hmac::HMAC_SHA256, derived.as_ref())
        };
        Self {
            tags: derived(&[purpose, cluster.as_bytes()]),
            ciphers: derived(&[b"encrypted ", purpose, cluster.as_bytes()]),
            encrypts: false,
            opens_plain: true,
        }
    }

    /// Sets whether the key encrypts the bodies that it seals. A client key opens both
    /// encrypted and plain datagrams.
    #[must_use]
    pub(crate) fn encrypting(self, encrypts: bool) -> Self {
        Self { encrypts, ..self }
    }

    /// The sealed datagram with `body`.
    ///
    /// # Panics
    /// Never: a body always has an encoding. Callers check its length before.
    #[must_use]
    pub fn seal(&self, body: &Body) -> Vec<u8> {
        let version = if self.encrypts { ENCRYPTED } else { VERSION };
        let mut datagram = Vec::with_capacity(256);
        datagram.extend(MAGIC);
        datagram.push(version);
        datagram.extend([0; TAG]);
        let mut datagram =
            postcard::to_extend(body, datagram).expect("bodies have no maps of unknown length");
        let tag = self.tag(version, &datagram[HEADER..]);
        datagram[HEADER - TAG..HEADER].copy_from_slice(&tag);
        if self.encrypts {
            let (cipher, nonce) = self.cipher(&tag);
            let sealed =
                cipher.seal_in_place_separate_tag(nonce, Aad::empty(), &mut datagram[HEADER..]);
            datagram.extend(sealed.expect("bodies are short enough").as_ref());
        }
        datagram
    }

    /// The key and nonce of the body with this tag.
    fn cipher(&self, tag: &[u8]) -> (LessSafeKey, Nonce) {
        let key = UnboundKey::new(&AES_256_GCM, hmac::sign(&self.ciphers, tag).as_ref());
        let key = LessSafeKey::new(key.expect("both have 32 bytes"));
        (key, Nonce::assume_unique_for_key([0; 12]))
    }

    /// A sealed datagram with arbitrary bytes.
    #[cfg(any(test, fuzzing))]
    pub(crate) fn seal_any(&self, body: &[u8]) -> Vec<u8> {
        [&MAGIC[..], &[VERSION], &self.tag(VERSION, body), body].concat()
    }

    /// The body of a datagram.
    ///
    /// # Errors
    /// If the datagram is not exactly as a client or replica of this cluster sealed it.
    pub fn open(&self, datagram: &[u8]) -> Result<Body, DatagramError> {
        let rest = datagram.strip_prefix(&MAGIC).ok_or(DatagramError::NotOurs)?;
        let (version, rest) = rest.split_first().ok_or(DatagramError::NotOurs)?;
        if ![VERSION, ENCRYPTED].contains(version) {
            return Err(DatagramError::Version(*version));
        }
        let (tag, body) = rest.split_at_checked(TAG).ok_or(DatagramError::NotOurs)?;
        let mut opened = Vec::new();
        let body = if *version == ENCRYPTED {
            opened.extend_from_slice(body);
            let (cipher, nonce) = self.cipher(tag);
            let body = cipher.open_in_place(nonce, Aad::empty(), &mut opened);
            &*body.map_err(|_| DatagramError::Tag)?
        } else if self.opens_plain {
            body
        } else {
            return Err(DatagramError::Tag);
        };
        if !bool::from(tag.ct_eq(&self.tag(*version, body))) {
            return Err(DatagramError::Tag);
        }
        let (body, rest) = postcard::take_from_bytes(body).map_err(|_| DatagramError::Body)?;
        if rest.is_empty() { Ok(body) } else { Err(DatagramError::Body) }
    }

    fn tag(&self, version: u8, body: &[u8]) -> [u8; TAG] {
        let mut context = hmac::Context::with_key(&self.tags);
        context.update(&[version]);
        context.update(body);
        let mut tag = [0; TAG];
        tag.copy_from_slice(&context.sign().as_ref()[..TAG]);
        tag
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn key() -> ClientKey {
        ClientKey::derive("test", Some(b"secret"))
    }

    #[test]
    fn replicas_accept_only_encrypted_datagrams_of_each_other() {
        let key = ClientKey::between("test", b"secret", ReplicaId(0), ReplicaId(1));
        let body = Body::Open { nonce: 1 };
        assert_eq!(key.open(&key.clone().encrypting(false).seal(&body)), Err(DatagramError::Tag));
        assert_eq!(key.open(&key.seal(&body)), Ok(body));
    }

    #[test]
    fn datagrams_of_another_cluster_or_secret_are_rejected() {
        let datagram = key().seal(&Body::Open { nonce: 1 });
        for (cluster, secret) in
            [("other", Some(&b"secret"[..])), ("test", Some(b"guess")), ("test", None)]
        {
            let opened = ClientKey::derive(cluster, secret).open(&datagram);
            assert_eq!(opened, Err(DatagramError::Tag), "{cluster} {secret:?}");
        }
    }

    #[test]
    fn an_encrypted_body_is_hidden_and_opened_with_the_same_key_only() {
        let body = Body::Piece { transfer: 1, index: 0, count: 1, bytes: vec![b'v'; 50] };
        let [plain, encrypted] = [false, true].map(|does| key().encrypting(does).seal(&body));
        let shows = |datagram: &[u8]| datagram.windows(5).any(|bytes| bytes == b"vvvvv");
        assert!(shows(&plain) && !shows(&encrypted));
        for datagram in [plain, encrypted] {
            assert_eq!(key().open(&datagram), Ok(body.clone()));
            assert_eq!(ClientKey::derive("test", None).open(&datagram), Err(DatagramError::Tag));
        }
    }

    #[test]
    fn each_pair_of_replicas_has_a_key_of_its_own() {
        let between =
            |one, other| ClientKey::between("test", b"secret", ReplicaId(one), ReplicaId(other));
        let body = Body::Open { nonce: 1 };
        let datagram = between(0, 1).seal(&body);
        assert_eq!(between(1, 0).open(&datagram), Ok(body));
        assert_eq!(between(1, 2).open(&datagram), Err(DatagramError::Tag));
        assert_eq!(key().open(&datagram), Err(DatagramError::Tag));
    }

    #[test]
    fn an_unsupported_version_is_reported() {
        let mut datagram = key().seal(&Body::Open { nonce: 1 });
        datagram[MAGIC.len()] = 9;
        assert_eq!(key().open(&datagram), Err(DatagramError::Version(9)));
    }

    #[test]
    fn a_truncated_or_extended_body_is_rejected() {
        for body in [&[0][..], &[0, 1, 1], &[9], &[]] {
            let opened = key().open(&key().seal_any(body));
            assert_eq!(opened, Err(DatagramError::Body), "{body:?}");
        }
    }

    proptest! {
        #[test]
        fn any_changed_bit_is_detected(
            at in any::<prop::sample::Index>(),
            bit in 0..8_u8,
            encrypts: bool,
        ) {
            let mut datagram = key().encrypting(encrypts).seal(&Body::Open { nonce: u64::MAX });
            let at = at.index(datagram.len());
            datagram[at] ^= 1 << bit;
            prop_assert!(key().open(&datagram).is_err());
        }
    }
}
