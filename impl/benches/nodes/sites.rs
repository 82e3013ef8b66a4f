//! The latency of a write between three sites, for each design. It confirms the last column of the
//! table of designs, which is computed from the models.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::path::Path;
use std::sync::mpsc::channel;
use std::sync::{Arc, Weak};
use std::thread;
use std::time::{Duration, Instant};

use holdfast_models::cluster::latency::{NEAR_AND_FAR, SITES};

use crate::architectures::rows;
use crate::load::{Keys, Spoken, Writes, load};
use crate::report::{Table, machine};
use crate::resp::Command;
use crate::systems::{Network, System};

const LASTS: Duration = Duration::from_secs(3);

pub(crate) fn run(folder: &Path) -> Result<String, String> {
    let mut table = Table::new(["", "near, ms", "far, ms"]);
    for configuration in rows() {
        eprintln!("{} ...", configuration.title);
        let relays = Relays::default();
        let running = System::Holdfast(configuration).start_on(&folder.join("system"), &relays)?;
        let [near, far] = NEAR_AND_FAR.map(|site| {
            let (one, at) = (Writes { clients: 1, value: 1, keys: Keys::Any(100) }, site.into());
            let address = &running.addresses()[at..=at];
            let written = load(address, Spoken::Resp(Command::Set), one, LASTS / 3, LASTS)?;
            let [low, high] = [10.0, 90.0].map(|percentile| written.milliseconds_at(percentile));
            Ok::<_, String>(format!("{low:.0} to {high:.0}"))
        });
        table.row([configuration.title.to_owned(), near?, far?]);
    }
    Ok(format!(
        "One client writes for {} s at the first node, and then at the far one; the 10th to the 90th \
         percentile. Relays delay the datagrams between nodes. All on one machine: {}.\n\n{table}",
        LASTS.as_secs(),
        machine(),
    ))
}

/// The threads that delay datagrams. They end when this is dropped.
#[derive(Default)]
struct Relays(Arc<()>);

impl Network for Relays {
    fn route(&self, sites: [usize; 2], [own, other]: [SocketAddr; 2]) -> io::Result<SocketAddr> {
        let delay = Duration::from_millis(SITES[sites[0]][sites[1]]) / 2;
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        socket.set_read_timeout(Some(Duration::from_millis(100)))?;
        let (address, sending, is_used) =
            (socket.local_addr()?, socket.try_clone()?, Arc::downgrade(&self.0));
        let (delayed, due) = channel::<(Instant, Vec<u8>, SocketAddr)>();
        thread::spawn(move || {
            let mut buffer = vec![0; 1 << 16];
            while Weak::strong_count(&is_used) > 0 {
                if let Ok((length, source)) = socket.recv_from(&mut buffer) {
                    // A reply takes the way of its request back.
                    let to = if source == other { own } else { other };
                    let _ = delayed.send((Instant::now() + delay, buffer[..length].to_vec(), to));
                }
            }
        });
        thread::spawn(move || {
            for (at, bytes, to) in due {
                thread::sleep(at.saturating_duration_since(Instant::now()));
                // Ignored: datagrams may be lost.
                let _ = sending.send_to(&bytes, to);
            }
        });
        Ok(address)
    }
}
