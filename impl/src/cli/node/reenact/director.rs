//! Makes real nodes take the steps of a model checker's counterexample, one after another.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_text::quoted;

use super::clients::Call;
use super::counterexample::{Act, Counterexample, Step};
use super::history::{History, NO_ANSWER};
use super::nodes::{Count, Nodes};
use super::relay::{Passed, Relay};
use super::{Failure, Program};

/// The longest time for one step. It is generous, because the machine may be busy.
pub(super) const PATIENCE: Duration = Duration::from_secs(20);

/// The longest time for the start of a node.
const READY_WITHIN: Duration = Duration::from_secs(60);

/// The pause after each step. A node sends its messages within it, also those that it encodes on
/// another thread.
const REST: Duration = Duration::from_millis(150);

/// Clients of the trace have numbers up to this one, readers at the end have greater ones.
const LOOKERS: u64 = 100;

pub(super) struct Director {
    pub(super) nodes: Nodes,
    pub(super) relay: Relay,
    /// The connections of each client, by replica.
    pub(super) calls: BTreeMap<(u64, usize), Call>,
    /// The replica that each waiting client has asked.
    pub(super) awaited: BTreeMap<u64, usize>,
    /// Answers that have come, while the trace delivers them later.
    pub(super) heard: BTreeMap<u64, String>,
    pub(super) history: History,
    /// The number of the last reader.
    pub(super) lookers: u64,
    /// The number of the current step.
    pub(super) now: usize,
    /// Whether the user types the clients' commands.
    pub(super) by_hand: bool,
    stop: Arc<AtomicBool>,
}

impl Director {
    pub(super) fn new(
        told: &Counterexample,
        by_hand: bool,
        stop: Arc<AtomicBool>,
        program: Program,
    ) -> Result<Self, Failure> {
        let (nodes, relay) = Nodes::new(told, program)?;
        let (calls, awaited, heard) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        let history = History::default();
        let (lookers, now) = (LOOKERS, 0);
        Ok(Self { nodes, relay, calls, awaited, heard, history, lookers, now, by_hand, stop })
    }

    pub(super) const fn history(&self) -> &History {
        &self.history
    }

    /// Starts all nodes but those in `down`.
    pub(super) fn start(&mut self, down: &[usize]) -> Result<(), Failure> {
        for id in 0..self.nodes.count() {
            let resp = self.nodes.resp(id).port();
            if down.contains(&id) {
                println!("  replica {id}  does not run");
                continue;
            }
            self.start_node(id)?;
            let process = self.nodes.process(id).unwrap_or_default();
            println!("  replica {id}  process {process}  redis-cli -p {resp}");
        }
        Ok(())
    }

    pub(super) fn start_node(&mut self, id: usize) -> Result<(), Failure> {
        self.nodes.start(id).map_err(Failure::of)?;
        let is_ready = |of: &mut Self| of.nodes.counted(id, Count::Timers).map(drop);
        match self.wait(READY_WITHIN, is_ready)? {
            // Count the node's first sync now, or it would seem to cover a step of the trace.
            Some(()) => self.rest(id),
            None => Err(Failure(format!("replica {id} is not ready after {READY_WITHIN:?}"))),
        }
    }

    /// Performs one step.
    pub(super) fn take(&mut self, step: &Step) -> Result<(), Failure> {
        self.now = step.number;
        println!("{:>3}. {}.", step.number, step.text);
        match &step.act {
            Act::Ask { client, replica, command, session } => {
                self.ask(*client, *replica, command, *session)
            }
            Act::Answer { client, expected } => self.hear(*client, expected.as_deref()),
            Act::GiveUp { client } => {
                self.awaited.remove(client);
                self.heard.remove(client);
                Ok(())
            }
            Act::Deliver { from, to, sent } => self.deliver(*from, *to, *sent),
            Act::Fire { replica, timer, after } => {
                self.wait(Duration::from_millis(*after), |_| None::<()>)?;
                self.fire(*replica, timer)
            }
            Act::Kill { replica, power } => {
                let process = self.nodes.process(*replica).unwrap_or_default();
                println!("       $ kill -9 {process}");
                if *power {
                    return self.nodes.kill(*replica).map_err(Failure::of);
                }
                println!("       (its unsynced data is removed from its files)");
                self.nodes.lose_power(*replica).map_err(Failure::of)
            }
            Act::Start { replica } => self.start_node(*replica),
        }
    }

    fn ask(
        &mut self,
        client: u64,
        replica: usize,
        command: &[String],
        session: bool,
    ) -> Result<(), Failure> {
        self.show(replica, command);
        let before = self.nodes.counted(replica, Count::Requests);
        if self.by_hand {
            println!("       Type this in another terminal.");
            self.after(Duration::MAX, replica, Count::Requests, before)?;
            return self.rest(replica);
        }
        let known = self.calls.remove(&(client, replica)).filter(|_| session);
        self.send(client, replica, command, known)?;
        self.heard.remove(&client);
        self.awaited.insert(client, replica);
        self.after(PATIENCE, replica, Count::Requests, before)?;
        self.rest(replica)
    }

    pub(super) fn show(&self, replica: usize, command: &[String]) {
        let words: Vec<_> = command.iter().map(|word| quoted(word)).collect();
        println!("       $ redis-cli -p {} {}", self.nodes.resp(replica).port(), words.join(" "));
    }

    pub(super) fn send(
        &mut self,
        client: u64,
        replica: usize,
        command: &[String],
        known: Option<Call>,
    ) -> Result<(), Failure> {
        let resp = self.nodes.resp(replica);
        let mut call = known.map_or_else(|| Call::connect(resp), Ok).map_err(Failure::of)?;
        self.history.asked(client, command);
        call.send(command).map_err(Failure::of)?;
        self.calls.insert((client, replica), call);
        Ok(())
    }

    fn hear(&mut self, client: u64, expected: Option<&str>) -> Result<(), Failure> {
        if self.by_hand {
            println!("       It answers {}", expected.unwrap_or("in the other terminal."));
            return Ok(());
        }
        let heard = self.wait(PATIENCE, |of| {
            of.listen_to_clients();
            of.heard.remove(&client)
        })?;
        let answer = heard.as_deref().unwrap_or(NO_ANSWER);
        match expected.filter(|expected| *expected != answer) {
            Some(expected) => {
                println!("       {answer}   (the trace has {expected})");
                self.history.differs(answer);
            }
            None => println!("       {answer}"),
        }
        Ok(())
    }

    /// Receives the answers that have come. Clients get them at once, also where the trace delivers
    /// them later.
    pub(super) fn listen_to_clients(&mut self) {
        for (client, replica) in self.awaited.clone() {
            let call = self.calls.get_mut(&(client, replica));
            if let Some(answer) = call.and_then(Call::answer) {
                self.awaited.remove(&client);
                self.history.answered(client, &answer);
                self.heard.insert(client, answer);
            }
        }
    }

    fn deliver(&mut self, from: usize, to: usize, sent: usize) -> Result<(), Failure> {
        let before = self.nodes.counted(to, Count::Messages);
        let passed = self.wait(PATIENCE / 4, |of| match of.relay.deliver(from, to, sent) {
            Passed::Nothing => None,
            passed @ (Passed::Now | Passed::Before) => Some(passed),
        })?;
        match passed {
            None => self.differs(&format!("replica {from} has not sent that")),
            Some(Passed::Before) => {
                println!("       (this message arrived together with the previous one)")
            }
            Some(Passed::Now | Passed::Nothing) => {
                if !self.after(PATIENCE / 4, to, Count::Messages, before)? {
                    self.differs(&format!("replica {to} does not take it"));
                }
            }
        }
        self.rest(to)
    }

    fn fire(&mut self, replica: usize, timer: &str) -> Result<(), Failure> {
        let before = self.nodes.counted(replica, Count::Timers);
        self.nodes.name_timer(replica, timer).map_err(Failure::of)?;
        if self.after(PATIENCE / 4, replica, Count::Timers, before)? {
            println!("       (its timer fires: {timer})");
        } else {
            self.differs(&format!("its timer is not set: {timer}"));
        }
        self.rest(replica)
    }

    /// Records that a step differs from the trace.
    fn differs(&mut self, how: &str) {
        println!("       (not as in the trace: {how})");
        self.history.strays(how);
    }

    /// Waits until a node's counter exceeds `before`. Returns whether it did.
    fn after(
        &mut self,
        limit: Duration,
        replica: usize,
        what: Count,
        before: Option<u64>,
    ) -> Result<bool, Failure> {
        let has_more = |of: &mut Self| (of.nodes.counted(replica, what) > before).then_some(());
        Ok(self.wait(limit, has_more)?.is_some())
    }

    /// Waits for the messages and answers of the last step of `replica`.
    fn rest(&mut self, replica: usize) -> Result<(), Failure> {
        self.wait(REST, |_| None::<()>)?;
        self.listen_to_clients();
        self.nodes.note_synced(replica).map_err(Failure::of)
    }

    /// Waits until `look` returns something, and receives datagrams meanwhile.
    pub(super) fn wait<T>(
        &mut self,
        limit: Duration,
        mut look: impl FnMut(&mut Self) -> Option<T>,
    ) -> Result<Option<T>, Failure> {
        let started = Instant::now();
        loop {
            self.relay.listen(self.now);
            if let Some(found) = look(self) {
                return Ok(Some(found));
            }
            if self.stop.load(Ordering::Acquire) {
                return Err(Failure("interrupted".to_owned()));
            }
            if started.elapsed() >= limit {
                return Ok(None);
            }
            std::thread::sleep(Duration::from_millis(3));
        }
    }
}
