//! Try `cargo test`, and then the command that it prints.

mod adapter;
mod library;

use adapter::{Node, Settings};
use holdfast::prelude::*;
use holdfast::program::{BlackBox, Checked};

impl Checked for Node {
    const NAME: &'static str = env!("CARGO_PKG_NAME");
    const USUAL: BlackBox<Self> = BlackBox::new(Settings {});
    const PROMISES: &'static [Property<BlackBox<Self>>] =
        &[Property::guarantee(Guarantee::Linearizable)];
}

fn main() -> std::process::ExitCode {
    holdfast::program::main::<Node>()
}

#[test]
fn the_promises_are_kept() {
    holdfast::program::assert_sweep::<Node>(std::time::Duration::from_secs(10));
}
