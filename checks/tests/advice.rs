//! Tests of the search for a change that keeps a guarantee.

use std::time::Instant;

use holdfast_check::catalog::{find_protocol, protocols};
use holdfast_check::command::Limits;
use holdfast_scenarios::decision::advice::Search;

#[test]
fn a_proved_change_is_found_when_the_time_is_over() {
    let protocols = protocols();
    let protocol = find_protocol(&protocols, "single-leader").expect("it is compiled");
    let flags = "ask --ack in-sync=2 --election appointed-unclean --eviction registered";
    let flags = holdfast_check::flags::of_protocol(protocol.definition, clap::Command::new("ask"))
        .get_matches_from(flags.split(' '));
    let configuration =
        holdfast_check::flags::configuration(protocol, &flags).expect("the flags fit");
    let property = "no-acknowledged-update-is-lost";
    let scenarios = configuration.own_scenarios(&[property]).expect("it has worlds");
    let (resources, until) =
        (&Limits::default().resources(std::iter::empty(), false), Instant::now());
    let search = Search::new(protocol, (property, &scenarios[0]), resources, until);
    let cure = search.one_setting(&configuration).expect("clean elections are proved");
    assert_eq!(cure.written, ["--election appointed"]);
}
