//! Background jobs, for work that takes longer the larger the store is. A job runs outside the
//! event loop, on cheap clones of the store's persistent (copy-on-write) maps.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, TryRecvError, channel};
use std::task::Poll;

use crate::disk::Writing;

/// Starts jobs, and wakes the loop when one has finished.
pub(super) struct Workers {
    pub(super) writing: Writing,
    pub(super) wake: Arc<dyn Fn() + Send + Sync>,
}

/// Work that has a result of type `T`.
pub(super) struct Job<T>(Receiver<T>);

impl Workers {
    /// Runs `work` on a thread of its own. A simulation, whose disk has no threads either, runs it
    /// at once.
    pub(super) fn start<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Job<T> {
        let ((sender, receiver), wake) = (channel(), Arc::clone(&self.wake));
        let run = move || {
            // Ignored: the result is no longer wanted.
            let _ = sender.send(work());
            wake();
        };
        match self.writing {
            Writing::AtOnce | Writing::WhenTold => run(),
            // Without a thread the job fails.
            Writing::Aside => drop(std::thread::Builder::new().name("job".to_owned()).spawn(run)),
        }
        Job(receiver)
    }
}

impl<T> Job<T> {
    pub(super) fn finished(result: T) -> Self {
        let (sender, receiver) = channel();
        sender.send(result).expect("the receiver is here");
        Self(receiver)
    }

    /// The result, once the job has ended. There is none if it has failed, which counts as a lost
    /// message.
    pub(super) fn poll(&self) -> Poll<Option<T>> {
        match self.0.try_recv() {
            Ok(result) => Poll::Ready(Some(result)),
            Err(TryRecvError::Disconnected) => Poll::Ready(None),
            Err(TryRecvError::Empty) => Poll::Pending,
        }
    }
}
