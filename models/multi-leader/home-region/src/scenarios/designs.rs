//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use holdfast_cluster::designs::{A_CRASH, A_LOSS, A_TIMEOUT};
use holdfast_cluster::script::read_anywhere;

const REGULAR: Property<HomeRegion> = Property::guarantee(Guarantee::Regular);

const READ_BACK: &[Client] = &[client(&[write("x", "1", 0), read_anywhere("x")])];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Well-known designs";
    "design-home-regions-write"
        "Does an acknowledged write survive a crash and a timeout if each key has a fixed home?"
        HomeRegion::fixed(3), A_CRASH, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED;

    "design-home-regions-convergence"
        "Do replicas converge after a lost message if each key has a fixed home?"
        HomeRegion::fixed(3), A_LOSS, &[client(&[add("n", 1, 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-home-regions-read"
        "Does a read at any replica return the last acknowledged write if each key has a fixed home?"
        HomeRegion::fixed(3), A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 8;
};
