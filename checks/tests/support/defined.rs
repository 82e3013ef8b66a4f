//! Finds the definition of a built-in protocol by the protocol's type.

use holdfast_cluster::Narrate;
use holdfast_cluster::definition::AnyDefinition;

/// A built-in protocol.
pub(crate) trait Defined: Narrate {
    fn definition() -> &'static AnyDefinition;
}

macro_rules! defined {
    ($($package:ident::$protocol:ident),*) => {$(
        impl Defined for $package::$protocol {
            fn definition() -> &'static AnyDefinition {
                &$package::definition::DEFINITION
            }
        }
    )*};
}

defined!(
    holdfast_single_leader::SingleLeader,
    holdfast_leaderless::Leaderless,
    holdfast_convergent::Convergent,
    holdfast_home_region::HomeRegion,
    holdfast_locking::Locking,
    holdfast_certification::Certification,
    holdfast_sharded::Sharded
);
