//! An example that checks a job queue, which defines its own types of requests and replies. Try
//! `cargo run -- explain requests-forgotten`.

mod protocol;
mod scenarios;

use holdfast::prelude::*;
use protocol::Queue;

impl Own for Queue {
    const NAME: &'static str = "queue";

    fn sections() -> &'static [Section<Self>] {
        scenarios::SECTIONS
    }
}

impl Narrate for Queue {}

fn main() -> std::process::ExitCode {
    holdfast::main::<Queue>()
}
