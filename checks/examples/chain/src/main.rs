//! An example that model-checks chain replication. Try `cargo run`, and then
//! `cargo run -- explain reads-anywhere`.

mod single_replica;
mod proof;
mod protocol;
mod refinement;
mod scenarios;

use holdfast::prelude::*;
use holdfast::prove::theorem::Theorem;
use holdfast::trial::Shown;
use protocol::Chain;

impl Own for Chain {
    const NAME: &'static str = "chain";
    const THEOREMS: &'static [&'static Theorem] = &[&proof::CHAIN];
    const SHOWN: &'static [Shown<Self>] = &[proof::SHOWN];

    fn sections() -> &'static [Section<Self>] {
        &[scenarios::READS, scenarios::REPETITION, scenarios::CRASHES, refinement::REFINEMENT]
    }

    fn alone() -> Vec<Alone<Self>> {
        single_replica::cases()
    }
}

impl Narrate for Chain {
    fn title(&self, replica: ReplicaId) -> String {
        match replica {
            ReplicaId(0) => "Head".to_owned(),
            last if last == self.tail() => "Tail".to_owned(),
            ReplicaId(id) => format!("Link {id}"),
        }
    }
}

fn main() -> std::process::ExitCode {
    holdfast::main::<Chain>()
}
