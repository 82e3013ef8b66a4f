//! Throughput of locks, compared with etcd's. The two systems take turns, each time in an empty
//! folder.

use std::path::Path;
use std::time::Duration;

use clap::Args;

use crate::compare::{is_installed, spread};
use crate::load::{Keys, Spoken, Writes, load};
use crate::report::{Table, machine};
use crate::systems::{MAJORITY, System};

/// Each load has a title, a number of clients, and a number of locks.
const LOADS: [(&str, usize, u64); 3] = [
    ("1 client", 1, 1),
    ("64 clients, different locks", 64, 1_000_000_000),
    ("64 clients, one lock", 64, 1),
];

/// Lets clients lock and unlock.
#[derive(Args, Debug)]
pub(crate) struct Locks {
    /// The number of rounds.
    #[arg(long, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..))]
    rounds: u16,
    /// The duration of each turn.
    #[arg(long, value_name = "SECONDS", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
}

impl Locks {
    pub(crate) fn run(&self, folder: &Path) -> Result<String, String> {
        System::Etcd
            .program()
            .map_or(Ok(()), |(program, package)| is_installed(program, package))?;
        let mut table =
            Table::new(["Locks taken and released a second", "Holdfast", "etcd", "Ratio"]);
        for (title, clients, locks) in LOADS {
            let writes = Writes { clients, value: 0, keys: Keys::Any(locks) };
            let turn = |system: System, spoken| {
                let running = system.start(&folder.join("system"))?;
                let (warm_up, lasts) = (Duration::from_secs(1), Duration::from_secs(self.seconds));
                load(&[running.address()?], spoken, writes, warm_up, lasts)
                    .map(|it| it.per_second())
            };
            let round =
                |_| Ok((turn(MAJORITY, Spoken::RedisLock)?, turn(System::Etcd, Spoken::EtcdLock)?));
            let rounds = (0..self.rounds).map(round).collect::<Result<Vec<_>, String>>()?;
            table.row([
                title.to_owned(),
                spread(rounds.iter().map(|(ours, _)| *ours), 0),
                spread(rounds.iter().map(|(_, theirs)| *theirs), 0),
                spread(rounds.iter().map(|(ours, theirs)| ours / theirs), 1),
            ]);
        }
        Ok(format!(
            "Each system had three nodes, and the two took turns in {} rounds of {} seconds. The table shows the median and the range. \
             The nodes and the clients shared one machine: {}.\n\n{table}",
            self.rounds,
            self.seconds,
            machine(),
        ))
    }
}
