//! Declares the table of settings that describe the network and the faults for `check ask`. The
//! command-line flags are derived from this table.

use holdfast_cluster::FaultBudget;
use holdfast_contract::settings;
use holdfast_contract::settings::{Setting, Spelt, Table};

use super::FaultModel;

impl FaultModel {
    /// The settings for clients, network and faults.
    #[must_use]
    pub fn table() -> Table<Self> {
        let settings = [Self::clients(), Self::faults(), vec![Self::repeats()], Self::links()];
        Table::of(Self::USUAL, settings.concat())
    }

    fn clients() -> Vec<Setting<Self>> {
        settings![
            /// Number of writing clients. Each writes once to the same key: the first at replica 0,
            /// the next at replica 1, and so on.
            writers: "writers <N>" in 1..=3,
            /// Type of the data: a register; a counter, to which the first client adds 1 and from
            /// which the others subtract 1; a set, to which clients add an element and from which
            /// the second removes it; or a text, at the start of which each client types. Sets and
            /// texts need convergent replicas.
            data: "data <KIND>",
            /// Number of clients that read the key. Guarantees apply to registers and counters:
            /// sets and texts are not read.
            readers: "readers <N>" in 0..=3,
            /// Lets every client ask any replica. This multiplies the states.
            anywhere: "anywhere",
            /// Network model. Default: datagram for workloads without readers, at-most-once for the
            /// others. Convergence is only judged with datagram.
            network: "network <KIND>",
            /// How often a replica suspects another one, rightly or wrongly. Liveness properties
            /// are judged without suspicions.
            environment.faults.suspicions: "suspicions <N>",
            /// Replicas that may suspect others, such as 1,2. Default: the last replica; without
            /// readers and with at most four replicas, all.
            suspecting: "suspecting <REPLICAS>",
        ]
    }

    fn faults() -> Vec<Setting<Self>> {
        settings![
            /// Number of process crashes.
            environment.faults.crashes: "crashes <N>",
            /// Number of machine crashes, which lose unsynced writes.
            environment.faults.unclean_crashes: "unclean-crashes <N>",
            /// Number of machine crashes that lose the whole disk.
            environment.faults.amnesias: "amnesias <N>",
            /// Number of disks that return to an earlier state: replaced by an older copy, or
            /// without the end of the log.
            environment.faults.forgets: "forgets <N>",
            /// Number of crashes after which a replica never restarts.
            environment.faults.permanent_crashes: "permanent-crashes <N>",
            /// Makes such a disk look intact, so that its replica does not detect the loss.
            environment.unnoticed: "unnoticed",
            /// Where a crash may happen: between-effects includes between-steps.
            environment.crash_points: "crash-points <WHERE>",
            /// Number of client retries.
            environment.faults.retries: "retries <N>",
            /// Number of client timeouts.
            environment.faults.give_ups: "give-ups <N>",
        ]
    }

    fn repeats() -> Setting<Self> {
        Setting::by(
            "repeats <N|unlimited>",
            "How often timers resend messages that may be lost. Convergence is judged with unlimited repeats; with more \
             than four replicas, only if this flag says unlimited.",
            |of: &Self| match of.environment.faults.repeats {
                FaultBudget::UNLIMITED => Some("unlimited".to_owned()),
                count => count.spelt(),
            },
            |of, text| {
                of.environment.faults.repeats = repeats(text)?;
                Ok(())
            },
        )
    }

    fn links() -> Vec<Setting<Self>> {
        settings![
            /// Number of messages lost for good. Default: one for liveness properties, none
            /// otherwise, since any message may already arrive too late to matter.
            losses: "losses <N>",
            /// Number of clock ticks.
            environment.faults.ticks: "ticks <N>",
            /// How often a clock is set back or ahead. A clock that stood still while its machine
            /// was suspended looks as if it was set back.
            environment.faults.clock_jumps: "clock-jumps <N>",
            /// By how many ticks a clock is set: ahead, or back if negative.
            environment.jump_ticks: "jump-ticks <N>" in -255..=255,
            /// Largest difference between two clocks, in ticks.
            environment.clock_skew: "clock-skew <N>",
            /// Replicas that are down from the start, such as 0,2.
            environment.down: "down <REPLICAS>",
            /// Links that are cut from the start and for good, in both directions, such as 0-1,0-2.
            /// Convergence is not judged then.
            cut: "cut <LINKS>",
            /// Links that a partition cuts, in both directions, such as 0-1,0-2. It may start and
            /// heal at any time.
            partition: "partition <LINKS>",
            /// Number of times that the partition starts.
            partitions: "partitions <N>",
        ]
    }
}

fn repeats(text: &str) -> Result<u8, String> {
    match text.parse() {
        _ if text == "unlimited" => Ok(FaultBudget::UNLIMITED),
        Ok(FaultBudget::UNLIMITED) | Err(_) => {
            Err(format!("\"{text}\" is neither a number below 255 nor unlimited"))
        }
        Ok(count) => Ok(count),
    }
}
