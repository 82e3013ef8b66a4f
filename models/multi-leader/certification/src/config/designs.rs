//! This protocol's part of the table of designs.

use crate::Certification;
use holdfast_contract::settings::Design;

pub(crate) const CERTIFICATION: Design<Certification> = Design::new(
    "certification",
    "certification",
    "Any of three replicas executes a write, and submits it to a Raft log, in whose order all \
     replicas detect conflicts. Every replica answers reads from its own copy.",
    Certification::write_sets(3),
);
