//! Assembles a node, which is one replica together with its disk, its sockets, its server for
//! clients and its admin pages.

mod clients;
mod error;
mod greeting;
mod members;
mod names;
mod rejoin;
pub mod restoring;
mod starting;

use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

pub use clients::gateway_config;
pub use error::StartError;
pub(crate) use rejoin::RESTORED;
pub use starting::{Origin, Started, Starting};

use crate::admin::{Board, serve_encrypted};
use crate::config::{
    Chosen, Cluster, Keys, LONGEST_DATAGRAM, Listening, Secret, unreachable, with_protocol,
};
use crate::disk::{
    Directory, DiskError, DiskIdentity, Store, Writing, is_unused, label, label_members,
};
use crate::driver::{Clock, Driver, NodeError, Settings, Sockets, run};
use crate::gateway::Gateway;
use crate::hosted::Hosted;
use crate::private;
use crate::submission::{Status, Submitted, Submitter};
use crate::tls::{self, Certificates};
use crate::trace::Tracer;
use crate::wire::Boot;

/// The settings of a node besides its cluster file.
#[derive(Clone, Debug)]
pub struct Options {
    /// The replica's id.
    pub me: ReplicaId,
    /// The data folder.
    pub data: PathBuf,
    /// Whether the replica never ran. The operator has to say so: an empty folder may be a lost
    /// disk.
    pub is_new: bool,
    /// The folder for step traces, if they are written.
    pub traces: Option<PathBuf>,
    /// The number of steps between two digests of the whole state in a trace.
    pub state_every: u64,
}

/// One replica with its open disk and sockets, ready to [run](Self::run).
///
/// # Examples
/// ```no_run
/// use std::path::Path;
/// use std::sync::atomic::AtomicBool;
///
/// use holdfast_models::vocabulary::ReplicaId;
/// use holdfast_node::config::Cluster;
/// use holdfast_node::node::{Node, Options};
///
/// let cluster = Cluster::load(Path::new("shop.toml"))?;
/// let options = Options {
///     me: ReplicaId(0),
///     data: "data-0".into(),
///     is_new: true, // Only for the replica's first boot.
///     traces: None,
///     state_every: 1_000,
/// };
/// // Another thread can set this flag to stop the node.
/// let stop = AtomicBool::new(false);
/// Node::open(&cluster, &options, None)?.run(&stop)?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Node {
    submitter: Submitter,
    board: Arc<Board>,
    gateway: Option<Gateway>,
    drive: Drive,
}

/// The main loop, independent of the protocol's type.
type Drive = Box<dyn FnOnce(&Submitter, Arc<Board>, &AtomicBool) -> Result<(), NodeError> + Send>;

impl Node {
    /// Opens the disk, the sockets and the trace of a replica, and starts its state machine. With
    /// `names`, its timers are held, and only those fire whose names arrive.
    ///
    /// # Errors
    /// If one of them cannot be opened. Then no message of the protocol was sent.
    pub fn open(
        cluster: &Cluster,
        options: &Options,
        names: Option<Receiver<String>>,
    ) -> Result<Self, StartError> {
        let begun = members::as_begun(cluster, options)?;
        with_protocol!(begun.protocol, protocol => Self::host(protocol, &begun, options, names))
    }

    /// Like [`Self::open`], for a user-defined protocol.
    pub(crate) fn open_own<P: Hosted + Chosen>(
        cluster: &Cluster<P>,
        options: &Options,
        names: Option<Receiver<String>>,
    ) -> Result<Self, StartError> {
        let begun = members::as_begun(cluster, options)?;
        Self::host(begun.protocol.clone(), &begun, options, names)
    }

    fn host<P: Hosted>(
        protocol: P,
        cluster: &Cluster<impl Chosen>,
        options: &Options,
        names: Option<Receiver<String>>,
    ) -> Result<Self, StartError> {
        let me = options.me;
        let count = cluster.members.len();
        let member = cluster.member(me).ok_or(StartError::NoSuchReplica { me, count })?;
        let own = member.listening().map_err(|what| StartError::Unfound { me, what })?;
        unreachable(&cluster.members).for_each(|warning| tracing::warn!("{warning}"));
        let keys = Keys::load(&cluster.key_file, me, count)?;
        let welcome = clients::Welcome::load(cluster)?;
        let certificates = cluster.tls.as_ref();
        let certificates = certificates.map(|files| Certificates::load(files, tls::Clients::Any));
        let certificates = certificates.transpose()?;
        let directory = directory(options).map_err(disk(options))?;
        let opened = Self::host_in(
            &directory,
            protocol,
            cluster,
            options,
            (own, &keys, (welcome, certificates), names),
        );
        if opened.is_err() && options.is_new {
            // Remove the new files, so that the operator can retry with `--new`.
            directory.abandon();
        }
        opened
    }

    fn host_in<P: Hosted>(
        directory: &Directory,
        protocol: P,
        cluster: &Cluster<impl Chosen>,
        options: &Options,
        (own, keys, (welcome, certificates), names): Surroundings<'_>,
    ) -> Result<Self, StartError> {
        let me = options.me;
        label(directory, cluster.protocol.name()).map_err(disk(options))?;
        let is_witness = cluster.protocol.is_witness(me);
        label_members(directory, members::first_of(cluster), is_witness).map_err(disk(options))?;
        let identity = DiskIdentity { cluster: cluster.id(), replica: me.0 };
        let store = Store::open(directory.clone(), identity, cluster.limits.log, Writing::Aside)
            .map_err(disk(options))?
            .limited(cluster.limits.store);
        // A longer loss is reported below.
        if store.cut() > 0 && store.evidence().is_none() {
            tracing::warn!(
                bytes = store.cut(),
                "a crash left an incomplete record at the end of the log. It was never \
                 synced, and has been removed"
            );
        }
        let Started { store, wire, boot } =
            Self::announce(&protocol, cluster, options, (own.peers, keys, names.is_some()), store)?;
        let addresses = cluster.members.iter().map(|member| member.peers.resolved()).collect();
        let bound = |what, address| move |error| StartError::Bind { what, address, error };
        let sockets = Sockets::bind(own.peers, addresses).map_err(bound("peers", own.peers))?;
        let (submitter, submitted) = submitter(cluster, me, boot, &sockets);
        let board = Arc::new(Board::default());
        let others = cluster.names.iter().filter(|name| name.replica != me).cloned().collect();
        let sources = (own.peers, own.client.unwrap_or(own.peers));
        names::follow(others, sockets.relocator(), submitter.clone(), Arc::clone(&board), sources)
            .map_err(bound("peers", own.peers))?;
        if let Some(address) = own.admin {
            let listener = TcpListener::bind(address).map_err(bound("admin", address))?;
            serve_encrypted(listener, Arc::clone(&board), submitter.clone(), certificates)
                .map_err(bound("admin", address))?;
        }
        let tracer = match &options.traces {
            Some(folder) => Some(tracer(folder, cluster, options, boot)?),
            None => None,
        };
        // A client may connect before the driver's first report.
        submitter.set_reads_may_lag(protocol.reads_may_lag());
        let config = gateway_config(&protocol, cluster, keys, me);
        let settings =
            Settings { me, timers: cluster.timers, limits: cluster.limits, seed: boot.salt };
        let mut driver = Driver::start(protocol, settings, store, wire, tracer, Clock::new().now());
        let meetings = members::Meetings::noted_in(directory.clone());
        driver.meet_by(move |other| meetings.note(other));
        if let Some(names) = names {
            driver.hold_timers(names);
        }
        let drive = drive(driver, sockets, submitted);
        let gateway = clients::serve_clients(cluster, own, (config, welcome), submitter.clone())?;
        if let Some(gateway) = &gateway {
            board.watch(gateway.counters());
        }
        Ok(Self { submitter, board, gateway, drive })
    }

    /// Asks the peers what they have seen from this replica, in order to choose the boot number and
    /// to detect a loss of synced data.
    fn announce<P: Hosted>(
        protocol: &P,
        cluster: &Cluster<impl Chosen>,
        options: &Options,
        (own, keys, is_directed): (SocketAddr, &Keys, bool),
        store: Store<Directory, P::Durable>,
    ) -> Result<Started<P, Directory>, StartError> {
        let (me, is_new, restored) = (options.me, options.is_new, options.data.join(RESTORED));
        let (met, salt) = (members::met(options), random_word()?);
        let origin = Origin { me, is_new, is_restored: restored.exists(), met, salt, is_directed };
        let mut starting = Starting::new(cluster, keys, origin, store);
        let bound = |error| StartError::Bind { what: "peers", address: own, error };
        let socket = UdpSocket::bind(own).map_err(bound)?;
        let transmit = |to: ReplicaId, datagram: &[u8]| {
            // A failed send counts as a lost datagram.
            let _ = cluster
                .member(to)
                .and_then(|to| to.peers.resolved())
                .map(|to| socket.send_to(datagram, to));
        };
        let (clock, mut datagram) = (Clock::new(), vec![0; LONGEST_DATAGRAM]);
        while let Some(due) = starting.go_on(clock.now(), transmit)? {
            // A timeout of zero would mean to wait for ever.
            let left = (due - clock.now()).max(Duration::from_micros(100));
            socket.set_read_timeout(Some(left)).map_err(bound)?;
            if let Ok(length) = socket.recv(&mut datagram) {
                starting.datagram(&mut datagram[..length], clock.now())?;
            }
        }
        let started = starting.finish(protocol, random_word()?).map_err(disk(options))?;
        // If the file cannot be removed, the next boot merely asks the peers again.
        let _ = std::fs::remove_file(restored);
        Ok(started)
    }

    /// A handle through which other threads submit requests to this node.
    #[must_use]
    pub fn submitter(&self) -> Submitter {
        self.submitter.clone()
    }

    /// Runs until `stop` is set or the disk fails.
    ///
    /// # Errors
    /// If the disk fails, or turns out to [have lost synced data](DiskError::has_forgotten). The
    /// replica then has to be opened again.
    pub fn run(self, stop: &AtomicBool) -> Result<(), NodeError> {
        let ended = (self.drive)(&self.submitter, self.board, stop);
        // The gateway sends the driver's last answers, and then closes its connections.
        if let Some(gateway) = self.gateway {
            gateway.stop();
        }
        ended
    }
}

/// The replica's addresses and keys, its clients, and the names of timers that may fire if timers
/// are held.
type Surroundings<'a> = (Listening, &'a Keys, Access, Option<Receiver<String>>);

/// The access of clients, and the certificates for operators.
type Access = (clients::Welcome, Option<Certificates>);

/// Converts a disk error into a [`StartError`] that names the data folder.
fn disk(options: &Options) -> impl FnOnce(DiskError) -> StartError {
    |error| StartError::Disk { folder: options.data.clone(), error }
}

fn directory(options: &Options) -> Result<Directory, DiskError> {
    if !options.is_new && !options.data.exists() {
        return Err(DiskError::Empty);
    }
    let directory = Directory::open(&options.data)?;
    match (is_unused(&directory)?, options.is_new) {
        (true, false) => Err(DiskError::Empty),
        (false, true) => Err(DiskError::NotNew),
        (true, true) | (false, false) => {
            if private::is_open_to_all(&options.data) {
                let folder = options.data.display();
                tracing::warn!(%folder, "every user of this machine can read the data: run chmod 700 on the folder");
            }
            Ok(directory)
        }
    }
}

fn drive<P: Hosted>(
    driver: Driver<P, Directory>,
    sockets: Sockets,
    submitted: Receiver<Submitted>,
) -> Drive {
    Box::new(move |submitter, board, stop| run(driver, sockets, submitter, submitted, board, stop))
}

fn submitter<F>(
    cluster: &Cluster<F>,
    me: ReplicaId,
    boot: Boot,
    sockets: &Sockets,
) -> (Submitter, Receiver<Submitted>) {
    let status = Status::new(cluster.name.clone(), me, boot.count);
    let (submitter, submitted) =
        Submitter::new(cluster.limits.queue, cluster.directory(), status, sockets.waker());
    submitter.limit_waiting(cluster.limits.waiting);
    submitter.limit_datagrams(cluster.limits.datagram);
    (submitter, submitted)
}

/// Creates a trace file for this boot. Each boot has its own, because a crash may have torn the
/// previous file.
fn tracer<P: Hosted>(
    folder: &Path,
    cluster: &Cluster<impl Chosen>,
    options: &Options,
    boot: Boot,
) -> Result<Tracer<P>, StartError> {
    let failed = |error| StartError::Trace { folder: folder.to_owned(), error };
    private::make_folder(folder).map_err(failed)?;
    let path = folder.join(format!("steps-{}-{:06}", options.me.0, boot.count));
    let file = private::new_file().open(path).map_err(failed)?;
    Ok(Tracer::new(Box::new(file), cluster.configuration(), options.state_every))
}

fn random_word() -> Result<u64, StartError> {
    let Secret(bytes) = Secret::random().map_err(StartError::Random)?;
    let mut word = [0; 8];
    word.copy_from_slice(&bytes[..8]);
    Ok(u64::from_le_bytes(word))
}
