//! The dataflow that connects the peers of a distributed search. It delivers their messages (called
//! letters), and detects that a level of the breadth-first search is complete when no letter of
//! that level is still in flight.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use timely::WorkerConfig;
use timely::communication::Allocator;
use timely::container::CapacityContainerBuilder;
use timely::dataflow::channels::pact::Exchange;
use timely::dataflow::operators::core::{Input, Probe};
use timely::dataflow::operators::generic::Operator;
use timely::dataflow::{InputHandleVec, ProbeHandle};
use timely::worker::Worker;

use super::letter::Letter;

/// How long an idle peer waits before it checks for other events.
const WAIT: Duration = Duration::from_millis(20);

/// A peer's end of the dataflow. The dataflow's timestamps are the levels of the search.
pub(super) struct Endpoint {
    worker: Worker,
    outbox: InputHandleVec<u64, Letter>,
    inbox: Rc<RefCell<Vec<Letter>>>,
    delivered: ProbeHandle<u64>,
}

impl Endpoint {
    pub(super) fn new(allocator: Allocator) -> Self {
        let mut worker = Worker::new(WorkerConfig::default(), allocator, Some(Instant::now()));
        let mut outbox = InputHandleVec::new();
        let inbox = Rc::new(RefCell::new(Vec::new()));
        let received = Rc::clone(&inbox);
        let delivered = worker.dataflow(|scope| {
            let letters = scope.input_from(&mut outbox);
            let receiver = Exchange::new(|letter: &Letter| u64::from(letter.to));
            letters
                .unary::<CapacityContainerBuilder<Vec<()>>, _, _, _>(receiver, "deliver", |_, _| {
                    move |input, _| {
                        input.for_each(|_, letters| {
                            received.borrow_mut().append(letters);
                        });
                    }
                })
                .probe()
                .0
        });
        Self { worker, outbox, inbox, delivered }
    }

    pub(super) fn me(&self) -> usize {
        self.worker.index()
    }

    pub(super) fn peers(&self) -> usize {
        self.worker.peers()
    }

    pub(super) fn send(&mut self, letter: Letter) {
        self.outbox.send(letter);
    }

    /// Sends queued letters, and returns those of `level` that have arrived.
    pub(super) fn exchange(&mut self, level: u64) -> Vec<Letter> {
        self.outbox.flush();
        self.worker.step();
        self.arrived(level)
    }

    /// Like `exchange`, but waits briefly if there is no work.
    pub(super) fn wait(&mut self, level: u64) -> Vec<Letter> {
        self.worker.step_or_park(Some(WAIT));
        self.arrived(level)
    }

    /// Declares that this peer sends no more letters on `level`.
    pub(super) fn end(&mut self, level: u64) {
        self.outbox.advance_to(level + 1);
    }

    /// Whether all peers have finished sending on `level`, and all letters have arrived.
    pub(super) fn is_complete(&self, level: u64) -> bool {
        !self.delivered.less_equal(&level)
    }

    /// Closes the dataflow, and waits until the other peers have done so or `is_pointless` returns
    /// true.
    pub(super) fn close(self, is_pointless: impl Fn() -> bool) {
        let Self { mut worker, outbox, .. } = self;
        outbox.close();
        while worker.has_dataflows() && !is_pointless() {
            worker.step_or_park(Some(WAIT));
        }
    }

    /// A faster peer may have sent letters of the next level.
    fn arrived(&self, level: u64) -> Vec<Letter> {
        self.inbox.borrow_mut().extract_if(.., |letter| letter.level == level).collect()
    }
}
