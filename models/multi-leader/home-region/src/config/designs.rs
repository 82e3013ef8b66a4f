//! This protocol's part of the table of designs.

use crate::HomeRegion;
use holdfast_contract::settings::Design;

pub(crate) const HOME_REGIONS: Design<HomeRegion> = Design::new(
    "home-regions",
    "home regions",
    "Each key has a fixed home among three regions, and no other region takes over. Writes are \
     forwarded to the home, which acknowledges before it replicates. Every region answers reads \
     from its own copy.",
    HomeRegion::fixed(3),
);
