//! Readers for the formats of particular test tools.

pub(crate) mod etcd;
pub(crate) mod jepsen;
pub(crate) mod scripts;
pub(crate) mod tagged;
