//! Runs repeated failovers on real servers, for settings that should lose no writes. Every
//! acknowledged write must survive the failovers.

use std::io::{Write, sink};
use std::thread::sleep;
use std::time::Duration;

use crate::products::Outcome;
use holdfast_contract::vocabulary::{ClientId, Key, Operation, Value};

use super::{Servers, Stage, seen};
use holdfast_scenarios::error::Failure;
use holdfast_text::{BAD, GOOD, styled};

/// How long a new leader may take to apply what its log has.
const LATE: Duration = Duration::from_secs(10);

/// The register that clients write.
fn register() -> Key {
    Key::from("x")
}

/// In each round, a client writes, the leader is killed and a follower is promoted. In every third
/// round, the last write does not reach the followers. Where reads are `confirmed` by a majority,
/// the old leader of every second round lives on alone, and is asked after a write at the new one.
/// Where servers `restart`, followers are slow and restart before the promotion in one round of
/// four, and all servers are killed at once in another. The last leader has to accept a write.
pub(super) fn survive(
    servers: &mut dyn Servers,
    names: &[String],
    (confirmed, restart): (bool, bool),
    rounds: usize,
    out: &mut dyn Write,
) -> Result<Outcome, Failure> {
    let stage = Stage::new(servers, names);
    let mut run = Experiment { stage, leader: 0, written: 0, acknowledged: 0, unanswered: 0 };
    for round in 1..=rounds {
        let restarts = restart && !round.is_multiple_of(2);
        let followers: Vec<_> = (0..names.len()).filter(|id| *id != run.leader).collect();
        if restarts {
            followers.iter().try_for_each(|id| run.stage.servers.delay(*id))?;
        }
        run.write_some(round)?;
        if restarts {
            run.restart(&followers, round % 4 == 1)?;
        }
        let lives_on = confirmed && round.is_multiple_of(2);
        let next = run.fail_over(lives_on)?;
        if let Some(found) = run.missed(next, round)? {
            return run.print_missed_write(&found, next, round, out);
        }
        if lives_on {
            run.ask_the_old_leader(next)?;
        }
        for id in (0..names.len()).filter(|id| *id != next) {
            run.stage.servers.rejoin(id, next)?;
        }
        run.leader = next;
        writeln!(out, "  round {round} of {rounds}: nothing is lost")?;
        out.flush()?;
    }
    if !run.write(run.leader, true)? {
        return Err(Failure::Usage("the last leader accepts no write".to_owned()));
    }
    run.judge(rounds, out)
}

/// The servers, and what clients know.
struct Experiment<'a> {
    stage: Stage<'a>,
    leader: usize,
    /// The last value that a client has sent. Each write has a client and a value of its own.
    written: u64,
    /// The last value that was acknowledged.
    acknowledged: u64,
    unanswered: usize,
}

impl Experiment<'_> {
    /// Some writes at the leader, the last of which followers may lack.
    fn write_some(&mut self, round: usize) -> Result<(), Failure> {
        for write in 0..=round % 4 {
            let is_held = write == round % 4 && round.is_multiple_of(3);
            if is_held {
                self.stage.servers.hold(self.leader);
            }
            if !self.write(self.leader, !is_held)? {
                self.unanswered += 1;
            }
        }
        Ok(())
    }

    /// Writes the next value at server `at`, and returns whether the write was acknowledged.
    fn write(&mut self, at: usize, has_to_answer: bool) -> Result<bool, Failure> {
        self.written += 1;
        // A client that got no answer does not go on: it may still be waited for.
        let client = ClientId(self.written);
        let value = Value::from(&*self.written.to_string());
        self.stage.ask(client, at, &Operation::Write { key: register(), value }, &mut sink())?;
        let is_acknowledged = self.stage.hear(client, has_to_answer, &mut sink())?.is_some();
        if is_acknowledged {
            self.acknowledged = self.written;
        }
        Ok(is_acknowledged)
    }

    /// The leader is killed. Its followers restart: one after the other, or after all were killed
    /// `at_once`.
    fn restart(&mut self, followers: &[usize], at_once: bool) -> Result<(), Failure> {
        let servers = &mut *self.stage.servers;
        servers.kill(self.leader);
        if at_once {
            followers.iter().for_each(|id| servers.kill(*id));
        }
        followers.iter().try_for_each(|id| {
            servers.kill(*id);
            servers.start_again(*id)
        })
    }

    /// Replaces the leader, and returns the new leader's id.
    fn fail_over(&mut self, lives_on: bool) -> Result<usize, Failure> {
        if lives_on {
            self.stage.servers.cut_off(self.leader);
        } else {
            self.stage.servers.kill(self.leader);
        }
        let next = self.stage.servers.elected((self.leader + 1) % self.stage.names.len())?;
        self.stage.servers.promote(next)?;
        Ok(next)
    }

    /// What the new leader has instead of the last acknowledged value. None if it has that, or a
    /// later one.
    fn missed(&mut self, next: usize, round: usize) -> Result<Option<String>, Failure> {
        let reader = ClientId(0);
        self.stage.ask(reader, next, &Operation::Read { key: register() }, &mut sink())?;
        let Some(found) = self.stage.hear(reader, true, &mut sink())? else {
            let said = format!("the new leader does not answer in round {round}");
            return Err(Failure::Usage(said));
        };
        let is_lost = found.parse::<u64>().unwrap_or_default() < self.acknowledged;
        Ok(is_lost.then_some(found))
    }

    /// Prints what the new leader has instead of the last acknowledged value: it may only be late.
    fn print_missed_write(
        &mut self,
        found: &str,
        next: usize,
        round: usize,
        out: &mut dyn Write,
    ) -> Result<Outcome, Failure> {
        sleep(LATE);
        let is_late = self.missed(next, round)?.is_none();
        let (outcome, what, when) = if is_late {
            (Outcome::Stale, "Stale", " at first")
        } else {
            (Outcome::Lost, "Lost", "")
        };
        let found = if found.is_empty() { "nothing" } else { found };
        let missed = format!(
            "✗ {what} in round {round}: x = {} was acknowledged, and the new leader has {found}{when}.",
            self.acknowledged
        );
        writeln!(out, "{}", styled(BAD, &missed))?;
        Ok(outcome)
    }

    /// Writes at the new leader, and checks that the old leader does not return a stale value.
    fn ask_the_old_leader(&mut self, next: usize) -> Result<(), Failure> {
        self.write(next, true)?;
        self.written += 1;
        self.stage.try_to_read(ClientId(self.written), self.leader, &register())
    }

    fn judge(&self, rounds: usize, out: &mut dyn Write) -> Result<Outcome, Failure> {
        let verdict = seen::verdict(&self.stage.history());
        if verdict.starts_with("broken") {
            let stale = format!(
                "✗ Every acknowledged write survived, but reads did not show it: {verdict}"
            );
            writeln!(out, "{}", styled(BAD, &stale))?;
            return Ok(Outcome::Stale);
        }
        let survived = format!(
            "{rounds} failovers, {} requests, {} writes without an answer: every acknowledged write survived.",
            self.written, self.unanswered
        );
        writeln!(out, "{}", styled(GOOD, &survived))?;
        writeln!(out, "Judged by `check judge`: {verdict}")?;
        Ok(Outcome::Kept(rounds))
    }
}
