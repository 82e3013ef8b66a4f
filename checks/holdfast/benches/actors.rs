//! Compares the time to a verdict on the example actor with both of Stateright's exhaustive
//! checkers, each on one thread: `cargo bench -p holdfast`.

#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/actor/src/mirror.rs"]
mod mirror;
#[path = "../tests/peer/mod.rs"]
mod peer;
#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/actor/src/setup.rs"]
mod setup;

use std::time::Instant;

use holdfast::prelude::*;
use holdfast_allocator as _;
use holdfast_scenarios::verdict::Status;
use stateright::{Checker, Model};

fn main() {
    // `cargo test --benches` only checks that the benchmark starts.
    for clients in [3; 3].into_iter().filter(|_| std::env::args().any(|it| it == "--bench")) {
        let claim = (Property::guarantee(Guarantee::Linearizable), Holds);
        let own = seconds(|| assert_eq!(peer::explored(clients, claim).status(), Status::Fine));
        let depth =
            seconds(|| peer::model(clients).checker().spawn_dfs().join().assert_properties());
        let breadth =
            seconds(|| peer::model(clients).checker().spawn_bfs().join().assert_properties());
        let ratio = depth.min(breadth) / own;
        println!(
            "Holdfast {own:.2} s, depth first {depth:.2} s, breadth first {breadth:.2} s: ratio {ratio:.1}"
        );
    }
}

fn seconds(work: impl FnOnce()) -> f64 {
    let begun = Instant::now();
    work();
    begun.elapsed().as_secs_f64()
}
