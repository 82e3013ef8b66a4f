//! Finishes the reproduction of a counterexample on real nodes. It reads from every replica, heals
//! the network, and reads from every replica again.

use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

use super::Failure;
use super::director::{Director, PATIENCE};
use super::history::NO_ANSWER;

/// The time between the end of all faults and the last reads: longer than an election takes.
const HEALED_FOR: Duration = Duration::from_secs(3);

/// The time limit for a read before the network heals. It is short, because only replicas that need
/// no peer can answer then.
const AT_ONCE: Duration = Duration::from_millis(500);

/// Errors of a cluster that is still electing a leader or catching up.
const EARLY: [&str; 3] = ["(error) TIMEOUT", "(error) NOLEADER", "(error) BEHIND"];

impl Director {
    /// Ends the trace: every replica is read, the faults end, and every replica is read again.
    /// The `lost` replicas stay down.
    pub(super) fn end(&mut self, commands: &[Vec<String>], lost: &[usize]) -> Result<(), Failure> {
        self.now += 1;
        for (client, answer) in std::mem::take(&mut self.heard) {
            println!("     Client {client} also got this answer: {answer}");
        }
        self.history.ended();
        // Requests of a user-defined protocol need not read keys.
        let can_look = !commands.is_empty();
        let read = if self.by_hand {
            "Read every replica in the other terminal; some answer only once the network heals:"
        } else {
            "Every replica is read:"
        };
        if can_look {
            println!("\n{read}");
        }
        self.look(commands, AT_ONCE)?;
        if self.by_hand {
            println!("\nPress Enter to let the network heal.");
            self.await_enter()?;
        }
        // A node retries the requests of waiting clients, and so would repeat a write that the
        // trace has lost.
        let is_over = |of: &mut Self| {
            of.listen_to_clients();
            of.awaited.is_empty().then_some(())
        };
        self.wait(PATIENCE, is_over)?;
        self.history.healed();
        self.relay.heal();
        self.nodes.release_timers().map_err(Failure::of)?;
        for id in 0..self.nodes.count() {
            if self.nodes.process(id).is_none() && !lost.contains(&id) {
                self.start_node(id)?;
            }
        }
        let again = if can_look { ", and every replica is read again:" } else { "." };
        println!("\nThe network heals, all timers run{again}");
        self.wait(HEALED_FOR, |_| None::<()>)?;
        self.look(commands, PATIENCE)?;
        if self.by_hand {
            println!("\nPress Enter to stop the nodes.");
            self.await_enter()?;
        }
        Ok(())
    }

    /// New clients read from every running replica. While there is no leader, they ask again within
    /// `limit`.
    fn look(&mut self, commands: &[Vec<String>], limit: Duration) -> Result<(), Failure> {
        let count = self.nodes.count();
        let places = commands.iter().flat_map(|command| (0..count).map(move |id| (command, id)));
        for (command, replica) in places {
            if self.nodes.process(replica).is_none() {
                continue;
            }
            self.show(replica, command);
            let started = Instant::now();
            while !self.by_hand {
                let answer = self.read(replica, command, limit)?;
                let is_early = EARLY.iter().any(|error| answer.starts_with(error));
                if !is_early || started.elapsed() >= limit {
                    println!("       {answer}");
                    break;
                }
            }
        }
        Ok(())
    }

    fn read(
        &mut self,
        replica: usize,
        command: &[String],
        limit: Duration,
    ) -> Result<String, Failure> {
        self.lookers += 1;
        let client = self.lookers;
        self.send(client, replica, command, None)?;
        let answer = self.wait(limit, |of| of.calls.get_mut(&(client, replica))?.answer())?;
        let answer = answer.unwrap_or_else(|| NO_ANSWER.to_owned());
        self.history.answered(client, &answer);
        Ok(answer)
    }

    fn await_enter(&mut self) -> Result<(), Failure> {
        let (sender, pressed) = channel();
        std::thread::spawn(move || {
            // An error means that there is no terminal: the run goes on.
            let _ = std::io::stdin().read_line(&mut String::new());
            sender.send(())
        });
        self.wait(Duration::MAX, |_| pressed.try_recv().ok()).map(drop)
    }
}
