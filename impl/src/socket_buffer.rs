//! Enlarges socket buffers, so that they can hold the datagrams that arrive while a thread is busy.

use std::os::fd::AsFd;
use std::sync::Once;

use socket2::SockRef;

/// The size of the buffer in bytes. The usual one holds a hundred datagrams, and a thousand clients
/// may send at once.
const ROOM: usize = 4 << 20;

/// Requests a buffer of [`ROOM`] bytes from the system, and warns once if it gives less.
pub(crate) fn make_room(socket: &impl AsFd) {
    static WARNING: Once = Once::new();
    if let Some(granted) = shortfall(&SockRef::from(socket), ROOM) {
        WARNING.call_once(|| {
            tracing::warn!(
                granted,
                "the system limits the buffers of UDP sockets, so bursts of datagrams are lost and repeated. Raise the limit, on \
                 Linux with `sysctl -w net.core.rmem_max={ROOM}`"
            );
        });
    }
}

/// Requests a buffer of `wanted` bytes. Returns its size if it is smaller.
fn shortfall(socket: &SockRef<'_>, wanted: usize) -> Option<usize> {
    // Some systems refuse a size above their limit. The size that they report then shows it.
    let _ = socket.set_recv_buffer_size(wanted);
    // Linux reports twice the size, to cover its bookkeeping.
    let granted = socket.recv_buffer_size().ok()? >> u8::from(cfg!(target_os = "linux"));
    (granted < wanted).then_some(granted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_buffer_above_the_limit_of_the_system_falls_short() {
        let socket = std::net::UdpSocket::bind("127.0.0.1:0").expect("loopback has a free port");
        assert_eq!(shortfall(&SockRef::from(&socket), 10_000), None);
        assert!(shortfall(&SockRef::from(&socket), i32::MAX as usize).is_some());
    }
}
