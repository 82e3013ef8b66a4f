//! Throughput of each architecture, under the same load on three nodes of this build.

use std::path::Path;
use std::time::Duration;

use clap::Args;
use holdfast_node::cli::node::designs;

use crate::compare::spread;
use crate::load::{Keys, Spoken, Writes, Written, load};
use crate::report::{Table, machine};
use crate::resp::Command;
use crate::systems::{Configuration, Running, System};

/// The rows of the table of designs that have three replicas.
pub(crate) fn rows() -> impl Iterator<Item = Configuration> {
    all_rows().filter(|it| it.replicas == 3)
}

pub(crate) fn all_rows() -> impl Iterator<Item = Configuration> {
    designs::all().into_iter().map(|it| {
        let (protocol, policies) = (it.settings.protocol.leak(), it.settings.policies.leak());
        Configuration { title: it.title, protocol, policies, replicas: it.settings.replicas.into() }
    })
}

/// Those rows, and three stronger variants.
fn configurations() -> Vec<Configuration> {
    let variants = [
        (
            "leaderless, with consensus for each operation",
            "leaderless",
            "agreement = \"everything\"",
        ),
        ("home regions, with reads at the home", "multi-leader/home-region", "read = \"home\""),
        (
            "certification, serializable and with fresh reads",
            "multi-leader/certification",
            "certificate = \"reads-and-writes\"\nsnapshot = \"barrier\"",
        ),
    ];
    let variants = variants.map(|(title, protocol, policies)| Configuration {
        title,
        protocol,
        policies,
        replicas: 3,
    });
    rows().chain(variants).collect()
}

const CLIENTS: usize = 63;
const VALUE: usize = 100;
const KEYS: u64 = 10_000;

/// Loads three nodes of each architecture in turn, with a third of the clients at each node.
#[derive(Args, Debug)]
pub(crate) struct Architectures {
    /// The number of rounds.
    #[arg(long, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..))]
    rounds: u16,
    /// The duration of writes and of reads in each round.
    #[arg(long, value_name = "SECONDS", default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
}

impl Architectures {
    pub(crate) fn run(&self, folder: &Path) -> Result<String, String> {
        let mut turns: Vec<Vec<[Written; 2]>> =
            configurations().iter().map(|_| Vec::new()).collect();
        for round in 1..=self.rounds {
            for (configuration, turns) in configurations().iter().zip(&mut turns) {
                eprint!("round {round}: {} ...", configuration.title);
                let running = System::Holdfast(*configuration).start(&folder.join("system"))?;
                let turn = [self.load(&running, Command::Set)?, self.load(&running, Command::Get)?];
                let [writes, reads] = turn.each_ref().map(Written::per_second);
                eprintln!(" {writes:.0} writes and {reads:.0} reads a second");
                turns.push(turn);
            }
        }
        Ok(self.told(&turns))
    }

    fn load(&self, running: &Running, command: Command) -> Result<Written, String> {
        let asked = Writes { clients: CLIENTS, value: VALUE, keys: Keys::Any(KEYS) };
        let (warm_up, lasts) = (Duration::from_secs(1), Duration::from_secs(self.seconds));
        load(running.addresses(), Spoken::Resp(command), asked, warm_up, lasts)
    }

    fn told(&self, turns: &[Vec<[Written; 2]>]) -> String {
        let mut table = Table::new(["", "writes/s", "% failed", "reads/s"]);
        for (configuration, turns) in configurations().iter().zip(turns) {
            table.row([
                configuration.title.to_owned(),
                spread(turns.iter().map(|[writes, _]| writes.per_second()), 0),
                spread(turns.iter().map(|[writes, _]| writes.percent_failed()), 1),
                spread(turns.iter().map(|[_, reads]| reads.per_second()), 0),
            ]);
        }
        format!(
            "{CLIENTS} clients, a third at each of three nodes, each with one request under way; \
             values of {VALUE} bytes, {KEYS} keys; {} rounds of {} s for each in turn; the median \
             (least to greatest). A write has failed if it was refused or indeterminate, because \
             of concurrent writes. All on one machine, with the load: {}.\n\n{table}",
            self.rounds,
            self.seconds,
            machine(),
        )
    }
}
