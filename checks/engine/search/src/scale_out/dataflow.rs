//! The dataflow that connects the peers of a distributed search. It delivers their messages (called
//! messages), and detects that a level of the breadth-first search is complete when no message of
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

use super::message::Message;

/// How long an idle peer waits before it checks for other events.
const WAIT: Duration = Duration::from_millis(20);

/// A peer's end of the dataflow. The dataflow's timestamps are the levels of the search.
pub(super) struct Endpoint {
    worker: Worker,
    outbox: InputHandleVec<u64, Message>,
    inbox: Rc<RefCell<Vec<Message>>>,
    delivered: ProbeHandle<u64>,
}

impl Endpoint {
    pub(super) fn new(allocator: Allocator) -> Self {
        let mut worker = Worker::new(WorkerConfig::default(), allocator, Some(Instant::now()));
        let mut outbox = InputHandleVec::new();
        let inbox = Rc::new(RefCell::new(Vec::new()));
        let received = Rc::clone(&inbox);
        let delivered = worker.dataflow(|scope| {
            let messages = scope.input_from(&mut outbox);
            let receiver = Exchange::new(|message: &Message| u64::from(message.to));
            messages
                .unary::<CapacityContainerBuilder<Vec<()>>, _, _, _>(receiver, "deliver", |_, _| {
                    move |input, _| {
                        input.for_each(|_, messages| {
                            received.borrow_mut().append(messages);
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

    pub(super) fn send(&mut self, message: Message) {
        self.outbox.send(message);
    }

    /// Sends queued messages, and returns those of `level` that have arrived.
    pub(super) fn exchange(&mut self, level: u64) -> Vec<Message> {
        self.outbox.flush();
        self.worker.step();
        self.arrived(level)
    }

    /// Like `exchange`, but waits briefly if there is no work.
    pub(super) fn wait(&mut self, level: u64) -> Vec<Message> {
        self.worker.step_or_park(Some(WAIT));
        self.arrived(level)
    }

    /// Declares that this peer sends no more messages on `level`.
    pub(super) fn end(&mut self, level: u64) {
        self.outbox.advance_to(level + 1);
    }

    /// Whether all peers have finished sending on `level`, and all messages have arrived.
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

    /// A faster peer may have sent messages of the next level.
    fn arrived(&self, level: u64) -> Vec<Message> {
        self.inbox.borrow_mut().extract_if(.., |message| message.level == level).collect()
    }
}
