//! A relay between replicas on loopback. It loses, repeats and reorders datagrams.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use holdfast_node::random::Random;

/// The rates of faults, in a thousand datagrams.
#[derive(Clone, Copy)]
pub(crate) struct Trouble {
    pub(crate) lost: u64,
    pub(crate) repeated: u64,
    /// Datagrams that the next one overtakes.
    pub(crate) held: u64,
}

impl Trouble {
    pub(crate) const NONE: Self = Self { lost: 0, repeated: 0, held: 0 };
}

const DEAF: usize = 32;

/// Looks at each datagram.
pub(crate) type Tap = Arc<dyn Fn(&[u8]) + Send + Sync>;

pub(crate) struct Relay {
    /// The address at which replica `from` reaches replica `to`: `[from][to]`.
    pub(crate) addresses: Vec<Vec<SocketAddr>>,
    stop: Arc<AtomicBool>,
    /// A bit mask of the replicas that cannot send. The bits from [`DEAF`] on mark the replicas
    /// that cannot receive.
    isolated: Arc<AtomicU64>,
    threads: Vec<JoinHandle<()>>,
}

impl Relay {
    /// Starts a relay to replicas that listen at `real`.
    pub(crate) fn start(real: &[SocketAddr], trouble: Trouble, seed: u64) -> Self {
        Self::start_with(real, trouble, seed, None)
    }

    /// Starts a faultless relay that shows all datagrams to `tap`. Each sender's sockets have an IP
    /// address of their own, so that a gateway's answers take the relay too.
    pub(crate) fn tapped(real: &[SocketAddr], tap: Tap) -> Self {
        Self::start_with(real, Trouble::NONE, 0, Some(tap))
    }

    fn start_with(real: &[SocketAddr], trouble: Trouble, seed: u64, tap: Option<Tap>) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let isolated = Arc::new(AtomicU64::new(0));
        let (mut addresses, mut threads) = (Vec::new(), Vec::new());
        for from in 0..real.len() {
            let mut row = Vec::new();
            for (to, target) in real.iter().enumerate() {
                let ip = Ipv4Addr::new(127, 0, 0, if tap.is_some() { 2 + from as u8 } else { 1 });
                let socket = UdpSocket::bind((ip, 0)).expect("there are ports");
                row.push(socket.local_addr().expect("it is bound"));
                let random = Random::new(seed ^ (from as u64) << 32 ^ (to as u64) << 40);
                let (stop, target) = (Arc::clone(&stop), *target);
                let (ends, isolated) = (1 << from | 1 << (DEAF + to), Arc::clone(&isolated));
                let tap = tap.clone();
                let is_cut = move |datagram: &[u8]| {
                    tap.iter().for_each(|tap| tap(datagram));
                    isolated.load(Ordering::Acquire) & ends != 0
                };
                let run = move || pass_on(&socket, target, trouble, random, &stop, is_cut);
                threads.push(std::thread::spawn(run));
            }
            addresses.push(row);
        }
        Self { addresses, stop, isolated, threads }
    }

    /// Isolates `replica`: all datagrams from it and to it are lost.
    pub(crate) fn isolate(&self, replica: usize) {
        self.isolated.fetch_or(1 << replica | 1 << (DEAF + replica), Ordering::AcqRel);
    }

    /// All datagrams to `replica` are lost.
    pub(crate) fn deafen(&self, replica: usize) {
        self.isolated.fetch_or(1 << (DEAF + replica), Ordering::AcqRel);
    }

    /// Ends all isolation.
    pub(crate) fn heal(&self) {
        self.isolated.store(0, Ordering::Release);
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
        for thread in self.threads.drain(..) {
            let _ = thread.join();
        }
    }
}

fn pass_on(
    socket: &UdpSocket,
    target: SocketAddr,
    trouble: Trouble,
    mut random: Random,
    stop: &AtomicBool,
    is_cut: impl Fn(&[u8]) -> bool,
) {
    let patience = Some(Duration::from_millis(20));
    socket.set_read_timeout(patience).expect("it is no zero");
    let mut buffer = vec![0; 65_536];
    let mut held: Option<Vec<u8>> = None;
    while !stop.load(Ordering::Acquire) {
        let Ok(length) = socket.recv(&mut buffer) else { continue };
        if is_cut(&buffer[..length]) || random.per_mille(trouble.lost) {
            continue;
        }
        if held.is_none() && random.per_mille(trouble.held) {
            held = Some(buffer[..length].to_vec());
            continue;
        }
        // Ignored: datagrams may be lost.
        let _ = socket.send_to(&buffer[..length], target);
        if random.per_mille(trouble.repeated) {
            let _ = socket.send_to(&buffer[..length], target);
        }
        if let Some(late) = held.take() {
            let _ = socket.send_to(&late, target);
        }
    }
}
