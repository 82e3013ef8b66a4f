//! Runs the nodes that reproduce a counterexample. Each node is a process of this program, with its
//! own cluster file in a temporary folder.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use toml::{Table, Value};

use super::counterexample::Counterexample;
use super::relay::{Ends, Relay};
use super::{Failure, Program};
use crate::cli::node::demo::free_ports;
use crate::config::Keys;
use crate::driver::ALL;

/// The timeout for fetching an admin page.
const PAGE_WITHIN: Duration = Duration::from_secs(2);

pub(super) struct Nodes {
    folder: PathBuf,
    places: Vec<Addresses>,
    children: Vec<Option<Child>>,
    disks: Vec<Synced>,
    are_held: bool,
    program: Program,
}

/// The addresses of a node.
#[derive(Clone, Copy)]
struct Addresses {
    ends: Ends,
    resp: SocketAddr,
    admin: SocketAddr,
}

impl Nodes {
    /// Writes the files of a cluster whose replicas are connected by a relay, and starts none of
    /// them.
    pub(super) fn new(told: &Counterexample, program: Program) -> Result<(Self, Relay), Failure> {
        let folder = std::env::temp_dir().join(format!("holdfast-reenact-{}", std::process::id()));
        std::fs::create_dir_all(&folder).map_err(Failure::of)?;
        let mut ports = free_ports().map(|port| SocketAddr::from((Ipv4Addr::LOCALHOST, port)));
        let mut free = || ports.next().ok_or_else(|| Failure("no port is free".to_owned()));
        let mut places = Vec::new();
        for _ in 0..told.replicas {
            let ends = Ends { peers: free()?, client: free()? };
            places.push(Addresses { ends, resp: free()?, admin: free()? });
        }
        let children = places.iter().map(|_| None).collect();
        let disks = places.iter().map(|_| Synced::default()).collect();
        let nodes = Self { folder, places, children, disks, are_held: true, program };
        let ends: Vec<_> = nodes.places.iter().map(|place| place.ends).collect();
        let relay = Relay::new(&ends).map_err(Failure::of)?;
        Keys::generate(&nodes.folder.join("cluster.key")).map_err(Failure::of)?;
        for id in 0..nodes.places.len() {
            let text = nodes.cluster_file(told, &relay, id)?;
            std::fs::write(nodes.file(id), text).map_err(Failure::of)?;
            (program.check)(&nodes.file(id))?;
        }
        Ok((nodes, relay))
    }

    fn cluster_file(
        &self,
        told: &Counterexample,
        relay: &Relay,
        of: usize,
    ) -> Result<String, Failure> {
        let text = |text: &str| Value::String(text.to_owned());
        let mut file = Table::new();
        file.insert("name".to_owned(), text("reenact"));
        file.insert("protocol".to_owned(), text(&told.protocol));
        file.insert("key".to_owned(), text("cluster.key"));
        file.insert("policies".to_owned(), Value::Table(told.policies.clone()));
        file.insert("timers".to_owned(), Value::Table(told.timers.clone()));
        let mut text = toml::to_string(&file).map_err(Failure::of)?;
        // All replicas are on one machine, and loopback carries long datagrams.
        text.push_str("\n[limits]\ndatagram = 16_384\n");
        for (id, place) in self.places.iter().enumerate() {
            let Ends { peers, client } =
                relay.ends(of, id).map_err(Failure::of)?.unwrap_or(place.ends);
            let Addresses { resp, admin, .. } = place;
            let _ = write!(
                text,
                "\n[[replicas]]\nid = {id}\npeers = \"{peers}\"\nclient = \"{client}\"\nresp = \"{resp}\"\nadmin = \"{admin}\"\n"
            );
        }
        Ok(text)
    }

    fn file(&self, id: usize) -> PathBuf {
        self.folder.join(format!("cluster-{id}.toml"))
    }

    fn data(&self, id: usize) -> PathBuf {
        self.folder.join(format!("replica-{id}"))
    }

    pub(super) const fn count(&self) -> usize {
        self.places.len()
    }

    /// The address for `redis-cli`.
    pub(super) fn resp(&self, id: usize) -> SocketAddr {
        self.places[id].resp
    }

    /// The process id, if the node runs.
    pub(super) fn process(&self, id: usize) -> Option<u32> {
        self.children[id].as_ref().map(Child::id)
    }

    /// Starts a node. Its timers are held until the end of the trace.
    pub(super) fn start(&mut self, id: usize) -> io::Result<()> {
        let data = self.data(id);
        let logs = std::env::var("RUST_LOG").unwrap_or_else(|_| "error".to_owned());
        let child = Command::new(std::env::current_exe()?)
            .args(self.program.way)
            .arg("--cluster")
            .arg(self.file(id))
            .args((!data.join("identity").exists()).then_some("--new"))
            .args(self.are_held.then_some("--hold-timers"))
            .args(["--replica", &id.to_string(), "--stop-with-input", "--data"])
            .arg(&data)
            .env("RUST_LOG", logs)
            .stdin(Stdio::piped())
            .spawn()?;
        self.children[id] = Some(child);
        Ok(())
    }

    /// `kill -9`.
    pub(super) fn kill(&mut self, id: usize) -> io::Result<()> {
        let Some(mut child) = self.children[id].take() else { return Ok(()) };
        child.kill()?;
        child.wait().map(drop)
    }

    /// Lets a held timer fire once, when it is due.
    pub(super) fn name_timer(&mut self, id: usize, timer: &str) -> io::Result<()> {
        let input = self.children[id].as_mut().and_then(|child| child.stdin.as_mut());
        input.map_or(Ok(()), |input| writeln!(input, "{timer}"))
    }

    /// Ends the holding of timers.
    pub(super) fn release_timers(&mut self) -> io::Result<()> {
        self.are_held = false;
        (0..self.count()).try_for_each(|id| self.name_timer(id, ALL))
    }

    /// The sum of a node's counters of that kind, if the node answers.
    pub(super) fn counted(&self, id: usize, what: Count) -> Option<u64> {
        let page = page(self.places[id].admin, "/metrics").ok()?;
        let lines = page.lines().filter(|line| line.starts_with(what.name()));
        let counts = lines.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok());
        counts.reduce(|sum, count| sum + count)
    }

    /// Records what is synced of each file, for [`Self::lose_power`].
    pub(super) fn note_synced(&mut self, id: usize) -> io::Result<()> {
        let syncs = self.counted(id, Count::Syncs);
        if syncs.is_some() && syncs != self.disks[id].syncs {
            self.disks[id] = Synced { syncs, contents: contents(&self.data(id))? };
        }
        Ok(())
    }

    /// Kills a node and takes its files back to what was synced, as after a power failure.
    pub(super) fn lose_power(&mut self, id: usize) -> io::Result<()> {
        self.kill(id)?;
        for (path, content) in contents(&self.data(id))? {
            match self.disks[id].contents.get(&path) {
                Some(synced) if *synced != content => std::fs::write(&path, synced)?,
                Some(_) => {}
                None => std::fs::remove_file(&path)?,
            }
        }
        // The next start syncs.
        self.disks[id].syncs = None;
        Ok(())
    }
}

/// Counters that show a node's progress.
#[derive(Clone, Copy)]
pub(super) enum Count {
    Requests,
    Messages,
    Timers,
    Syncs,
}

impl Count {
    /// The beginning of the counter's lines in `/metrics`.
    const fn name(self) -> &'static str {
        match self {
            Self::Requests => "holdfast_gateway_total{what=\"asked_here\"}",
            Self::Messages => "holdfast_messages_received_total{",
            Self::Timers => "holdfast_timers_total ",
            Self::Syncs => "holdfast_syncs_total ",
        }
    }
}

/// The files of a node at its last sync.
#[derive(Default)]
struct Synced {
    /// The number of syncs until then, if known.
    syncs: Option<u64>,
    /// The content of each file. Lengths would not do: records are written over the zeros at the
    /// end of a log.
    contents: BTreeMap<PathBuf, Vec<u8>>,
}

/// The content of each file in `folder`, without those that its node renames or removes meanwhile.
fn contents(folder: &Path) -> io::Result<BTreeMap<PathBuf, Vec<u8>>> {
    let files = std::fs::read_dir(folder)?;
    files
        .map(|file| file.and_then(|file| Ok((file.path(), std::fs::read(file.path())?))))
        .filter(|read| !matches!(read, Err(error) if error.kind() == io::ErrorKind::NotFound))
        .collect()
}

impl Drop for Nodes {
    fn drop(&mut self) {
        for id in 0..self.count() {
            // ignored: the process has ended already.
            let _ = self.kill(id);
        }
        // ignored: the folder is temporary.
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

fn page(address: SocketAddr, path: &str) -> io::Result<String> {
    let stream = TcpStream::connect_timeout(&address, PAGE_WITHIN)?;
    stream.set_read_timeout(Some(PAGE_WITHIN))?;
    Ok(holdfast_text::http::get(stream, path)?.1)
}
