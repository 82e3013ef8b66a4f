//! An example that checks the crate `crdts` as a black box. Try
//! `cargo run -- explain delete-beside-writes`.

mod adapter;

use adapter::{Node, Settings};
use holdfast::cluster::script::delete;
use holdfast::prelude::*;
use holdfast::program::{BlackBox, Checked};

type Crdt = BlackBox<Node>;

impl Checked for Node {
    const NAME: &'static str = "crdts";
    const USUAL: Crdt = Crdt::new(Settings { replicas: 2 });
    const PROMISES: &'static [Property<Crdt>] = &[REPLICAS_CONVERGE];
    const NETWORK: NetworkKind = NetworkKind::Fifo;

    fn sections() -> &'static [Section<Crdt>] {
        &[MAPS]
    }
}

properties! { for Crdt;
    /// Replicas that have applied the same operations read the same values.
    pub const REPLICAS_CONVERGE = invariant("replicas-converge", |view| {
        view.every_two_running(|a, b| a.applied != b.applied || a.values == b.values)
    });
}

/// The library demands that the operations of each replica arrive in their order.
const IN_ORDER: Environment = Environment::CALM.in_order();

const MAPS: Section<Crdt> = scenarios! { "A map of registers";
    "concurrent-writes"
        "Do replicas converge if two of them write one key twice?"
        Node::USUAL, IN_ORDER,
        &[client(&[write("x", "1", 0), write("x", "2", 0)]), client(&[write("x", "3", 1), write("x", "4", 1)])];
        reached Property::EVERY_CLIENT_IS_DONE;
        holds REPLICAS_CONVERGE;

    "delete-beside-writes"
        "Do replicas converge if one deletes a key that both write, after a write of another key?"
        Node::USUAL, IN_ORDER,
        &[client(&[write("y", "1", 0), write("x", "2", 0)]), client(&[write("x", "3", 1), delete("x", 1)])];
        violated REPLICAS_CONVERGE 14;
};

fn main() -> std::process::ExitCode {
    holdfast::program::main::<Node>()
}
