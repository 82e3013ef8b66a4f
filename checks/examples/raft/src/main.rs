//! An example that checks the crate `raft` as a black box. Try
//! `cargo run -- explain duplicated-read-index`.

mod adapter;
mod scenarios;
mod settings;

fn main() -> std::process::ExitCode {
    holdfast::program::main::<adapter::Node>()
}

/// Fails once the sweep has found the stale read.
#[test]
#[ignore = "takes minutes"]
fn the_promises_are_kept() {
    holdfast::program::assert_sweep::<adapter::Node>(std::time::Duration::from_mins(10));
}
