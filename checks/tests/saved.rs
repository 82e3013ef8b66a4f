//! `check ask --save NAME` prints a scenario that compiles, and that claims what exploring finds.

use holdfast_models::cluster::script::{client, write};
use holdfast_models::cluster::{Environment, FaultBudget, Section, scenarios};
use holdfast_models::single_leader::properties::NO_ACKNOWLEDGED_UPDATE_IS_LOST;
use holdfast_models::single_leader::witnesses::AN_UPDATE_IS_ACKNOWLEDGED;
use holdfast_models::single_leader::{AckRule, Election, SingleLeader};

use crate::support::binary::check;
use crate::support::supervised::assert_as_claimed;

mod table {
    use super::*;

    // As it is printed.
    pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Saved";
    "lost-after-a-failover"
        "What does single-leader replication keep with --replicas 3 --ack async --election anyone?"
        SingleLeader {
            ack: AckRule::Asynchronous,
            election: Election::Anyone,
            ..SingleLeader::majority(3)
        },
        Environment {
            faults: FaultBudget { suspicions: 1, ..FaultBudget::NONE },
            ..Environment::CALM
        },
        &[client(&[write("x", "1", 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_UPDATE_IS_LOST 4;
    };
}

#[test]
fn a_saved_question_is_a_scenario_that_finds_the_same() {
    let question = "single-leader --ack async --election anyone --threads 1 --memory 2G \
                    --property no-acknowledged-update-is-lost --save lost-after-a-failover";
    let words: Vec<_> = ["ask"].into_iter().chain(question.split_whitespace()).collect();
    let asked = check(&words);
    assert_eq!((asked.code, asked.err.as_str()), (1, ""), "{}", asked.out);
    assert!(include_str!("saved.rs").contains(&asked.out), "{}", asked.out);

    assert_as_claimed(&table::SECTION.scenarios[0]);
}
