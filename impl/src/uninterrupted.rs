//! Reading from sockets in tests.

use std::io::{self, ErrorKind};

/// Repeats a read that a signal interrupts: on a socket with a timeout, the system does not.
pub(crate) fn uninterrupted<T>(mut read: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    loop {
        match read() {
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            result => return result,
        }
    }
}
