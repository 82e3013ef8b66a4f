//! Try `cargo run`, `cargo run -- explain does-not-wait` and `cargo run -- --help`.

mod invariants;
mod protocol;
mod scenarios;

use holdfast::prelude::*;
use protocol::PrimaryBackup;

impl Own for PrimaryBackup {
    const NAME: &'static str = env!("CARGO_PKG_NAME");
    const DESIGNS: Designs<Self> = scenarios::DESIGNS;

    fn sections() -> &'static [Section<Self>] {
        scenarios::SECTIONS
    }
}

/// The text of traces. Everything is derived; override what reads badly.
impl Narrate for PrimaryBackup {
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;
}

fn main() -> std::process::ExitCode {
    holdfast::main::<PrimaryBackup>()
}
