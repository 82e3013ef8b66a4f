//! A cluster of processes on loopback, in a folder that is removed in the end.

use std::fmt::Write as _;
use std::io::{BufRead, BufReader, Read, Write as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use crate::support::ports::free_port;
use holdfast_node::config::{Cluster, Keys};
use holdfast_node::native::{Client, ClientKey};
use serde_json::Value;

/// A generous time limit, since many tests may share a slow machine.
pub(crate) const LIMIT: Duration = Duration::from_secs(120);

/// Timers that a busy machine can keep. A test may append a table of its own to its policies.
const TIMERS: [(&str, &str); 3] = [("suspect", "1s"), ("deadline", "4s"), ("compare", "100ms")];

/// Replicas as processes.
pub(crate) struct Processes {
    pub(crate) folder: PathBuf,
    pub(crate) cluster: Cluster,
    /// The cluster file of each replica.
    files: Vec<PathBuf>,
    /// The number of steps between two digests of the whole state in traces.
    pub(crate) state_every: u64,
    /// Whether replicas write traces. That takes time in proportion to their messages.
    pub(crate) is_traced: bool,
    children: Vec<Option<Child>>,
}

impl Processes {
    /// A cluster of `replicas` with `policies`. No replica runs yet.
    pub(crate) fn new(name: &str, replicas: u8, policies: &str) -> Self {
        Self::of("single-leader", name, replicas, policies)
    }

    /// Like [`Self::new`], at the address `ip`.
    pub(crate) fn at(ip: IpAddr, name: &str, replicas: u8, policies: &str) -> Self {
        Self::with(ip, "single-leader", name, replicas, policies)
    }

    /// Like [`Self::new`], with another protocol.
    pub(crate) fn of(protocol: &str, name: &str, replicas: u8, policies: &str) -> Self {
        Self::with(Ipv4Addr::LOCALHOST.into(), protocol, name, replicas, policies)
    }

    fn with(ip: IpAddr, protocol: &str, name: &str, replicas: u8, policies: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("holdfast-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("the folder can be made");
        Keys::generate(&folder.join("cluster.key")).expect("it is not there");
        let text = cluster_file(ip, protocol, replicas, policies);
        std::fs::write(folder.join("cluster.toml"), text).expect("the folder is ours");
        let cluster = Cluster::load(&folder.join("cluster.toml")).expect("the file is right");
        let files = vec![folder.join("cluster.toml"); usize::from(replicas)];
        let children = (0..replicas).map(|_| None).collect();
        Self { folder, cluster, files, state_every: 1, is_traced: true, children }
    }

    /// Lets replica `from` reach replica `to` at `addresses[from][to]`, with a cluster file for
    /// each replica. Identities do not depend on addresses.
    pub(crate) fn reach_through(&mut self, addresses: &[Vec<SocketAddr>]) {
        self.divert("peers", &self.peers(), addresses);
    }

    /// The same for any `port` of the cluster file, at which the replicas listen at `real`.
    pub(crate) fn divert(
        &mut self,
        port: &str,
        real: &[SocketAddr],
        addresses: &[Vec<SocketAddr>],
    ) {
        for (from, row) in addresses.iter().enumerate() {
            let mut own = std::fs::read_to_string(&self.files[from]).expect("it was written");
            for (to, address) in row.iter().enumerate().filter(|(to, _)| *to != from) {
                let real = format!("{port} = \"{}\"", real[to]);
                own = own.replace(&real, &format!("{port} = \"{address}\""));
            }
            self.files[from] = self.folder.join(format!("cluster-{from}.toml"));
            std::fs::write(&self.files[from], own).expect("the folder is ours");
        }
    }

    /// Changes the cluster file of all replicas.
    pub(crate) fn edit(&mut self, from: &str, to: &str) {
        let text = std::fs::read_to_string(self.file()).expect("it was written");
        assert!(text.contains(from), "{from}: {text}");
        std::fs::write(self.file(), text.replace(from, to)).expect("the folder is ours");
        self.cluster = Cluster::load(&self.file()).expect("the file is right");
    }

    /// Changes a timer of one replica. The timer has to be in the file.
    pub(crate) fn set_timer(&mut self, replica: usize, name: &str, duration: &str) {
        let text = std::fs::read_to_string(&self.files[replica]).expect("it was written");
        let (before, rest) = text.split_once(&format!("\n{name} = ")).expect("it has that timer");
        let (_, after) = rest.split_once('\n').expect("others follow");
        self.files[replica] = self.folder.join(format!("cluster-{replica}.toml"));
        let own = format!("{before}\n{name} = \"{duration}\"\n{after}");
        std::fs::write(&self.files[replica], own).expect("the folder is ours");
    }

    pub(crate) fn file(&self) -> PathBuf {
        self.folder.join("cluster.toml")
    }

    pub(crate) fn data(&self, replica: usize) -> PathBuf {
        self.folder.join(format!("replica-{replica}"))
    }

    pub(crate) fn start(&mut self, replica: usize) {
        self.start_as(replica, node());
    }

    /// Starts a replica with `command`, which gets the arguments of a node.
    pub(crate) fn start_as(&mut self, replica: usize, mut command: Command) {
        command
            .arg("--cluster")
            .arg(&self.files[replica])
            .args((!self.data(replica).join("identity").exists()).then_some("--new"))
            .args(["--replica", &replica.to_string(), "--stop-with-input", "--data"])
            .arg(self.data(replica));
        if self.is_traced {
            command.args(["--state-every", &self.state_every.to_string(), "--traces"]);
            command.arg(self.folder.join("traces"));
        }
        let child = command.env("RUST_LOG", "warn").stdin(Stdio::piped()).spawn();
        self.children[replica] = Some(child.expect("the binary was built"));
    }

    /// Starts a replica that must not start, and returns what it says.
    pub(crate) fn refusal(&self, replica: usize, more: &[&str]) -> String {
        let mut node = node();
        node.args(["--replica", &replica.to_string(), "--cluster"]).arg(self.file()).args(more);
        // A node that wrongly starts exits at once, with success.
        let node = node.args(["--stop-with-input", "--data"]).arg(self.data(replica));
        let output = node.stdin(Stdio::null()).output().expect("the binary was built");
        assert!(!output.status.success());
        String::from_utf8_lossy(&output.stderr).into_owned()
    }

    pub(crate) fn start_all(&mut self) {
        (0..self.children.len()).for_each(|replica| self.start(replica));
    }

    /// Three running replicas that write no traces.
    pub(crate) fn started(protocol: &str, name: &str, policies: &str) -> Self {
        let mut processes = Self::of(protocol, name, 3, policies);
        processes.is_traced = false;
        processes.start_all();
        processes
    }

    /// Runs `node restore` with `more` arguments for a replica's folder.
    pub(crate) fn restore(&self, replica: usize, more: &[&Path]) {
        let mut node = node();
        node.args(["restore", "--replica", &replica.to_string(), "--cluster"]).arg(self.file());
        let output =
            node.args(more).arg(self.data(replica)).output().expect("the binary was built");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }

    /// `kill -9`.
    pub(crate) fn kill(&mut self, replica: usize) {
        let mut child = self.children[replica].take().expect("it runs");
        child.kill().expect("it is ours");
        child.wait().expect("it is ours");
    }

    /// Sends a signal to a replica.
    pub(crate) fn signal(&self, replica: usize, name: &str) {
        let child = self.children[replica].as_ref().expect("it runs");
        let arguments = [format!("-{name}"), child.id().to_string()];
        let sent = Command::new("kill").args(arguments).status();
        assert!(sent.expect("it is there").success());
    }

    /// Whether a replica that was started has not ended.
    pub(crate) fn is_running(&mut self, replica: usize) -> bool {
        let child = self.children[replica].as_mut().expect("it was started");
        child.try_wait().expect("it is ours").is_none()
    }

    /// Waits until a replica ends. Returns whether it succeeded.
    pub(crate) fn ended_well(&mut self, replica: usize) -> bool {
        let mut child = self.children[replica].take().expect("it runs");
        child.wait().expect("it is ours").success()
    }

    /// Sends a Redis command to a replica. Returns the first line of the response that is not a
    /// length.
    pub(crate) fn ask(&self, replica: usize, words: &[&str]) -> std::io::Result<String> {
        ask(self.cluster.members[replica].resp().expect("it has one"), words)
    }

    /// Repeats an idempotent command until it is answered: a busy machine may exceed the node's
    /// deadline.
    pub(crate) fn ask_again(&self, replica: usize, words: &[&str]) -> String {
        let mut answer = String::new();
        self.wait("an answer", |of| {
            answer = of.ask(replica, words).unwrap_or_default();
            // A command that goes key by key names the failure after its count.
            let failure = match answer.split_once(", then: ") {
                Some((count, failure)) if count.starts_with("-PARTIAL ") => failure,
                Some(_) | None => answer.strip_prefix('-').unwrap_or_default(),
            };
            let too_late = ["INDETERMINATE ", "TIMEOUT ", "NOLEADER ", "BEHIND "];
            !answer.is_empty() && !too_late.iter().any(|word| failure.starts_with(word))
        });
        answer
    }

    /// Stops a replica. Returns whether it ended successfully.
    pub(crate) fn stop(&mut self, replica: usize) -> bool {
        let mut child = self.children[replica].take().expect("it runs");
        drop(child.stdin.take());
        child.wait().expect("it is ours").success()
    }

    /// Replays the traces of all replicas. They have to fit together: every message
    /// was sent before it arrived.
    pub(crate) fn assert_one_run(&self) {
        let traces = std::fs::read_dir(self.folder.join("traces")).expect("they were written");
        let traces = traces.map(|trace| trace.expect("it can be read").path());
        let replayed = node().args(["replay", "--cluster"]).arg(self.file()).args(traces).output();
        let replayed = replayed.expect("the binary was built");
        assert!(replayed.status.success(), "{}", String::from_utf8_lossy(&replayed.stderr));
        let said = String::from_utf8_lossy(&replayed.stdout);
        assert!(said.contains("the traces fit together"), "{said}");
    }

    /// The addresses for other replicas.
    pub(crate) fn peers(&self) -> Vec<SocketAddr> {
        self.cluster.members.iter().filter_map(|member| member.peers.resolved()).collect()
    }

    /// A native client of all replicas.
    pub(crate) fn client(&self) -> Client {
        let addresses = self.cluster.members.iter().map(|member| member.client()).collect();
        let key = ClientKey::derive(&self.cluster.name, None);
        Client::new(addresses, key).expect("there are ports")
    }

    /// The page `/state` of a replica, if it answers.
    pub(crate) fn state(&self, replica: usize) -> Option<Value> {
        let (_, body) = get(self.cluster.members[replica].admin()?, "/state").ok()?;
        serde_json::from_str(&body).ok()
    }

    /// The status line and the text of the page `/readyz` of a replica; nothing if it does not
    /// answer.
    pub(crate) fn readiness(&self, replica: usize) -> (String, String) {
        let admin = self.cluster.members[replica].admin().expect("it has one");
        get(admin, "/readyz").unwrap_or_default()
    }

    /// Runs `kv`. Returns its exit code and its output.
    pub(crate) fn kv(&self, arguments: &[&str]) -> (Option<i32>, String) {
        let mut kv = Command::new(env!("CARGO_BIN_EXE_kv"));
        let output = kv.arg("--cluster").arg(self.file()).args(arguments).output();
        let output = output.expect("the binary was built");
        let printed = [output.stdout, output.stderr].concat();
        (output.status.code(), String::from_utf8_lossy(&printed).into_owned())
    }

    /// The value of a replica's metric with this name and label.
    pub(crate) fn counted(&self, replica: usize, what: &str) -> u64 {
        let admin = self.cluster.members[replica].admin().expect("it has one");
        let (_, metrics) = get(admin, "/metrics").expect("it answers");
        let line = metrics.lines().find_map(|line| line.strip_prefix(what));
        line.and_then(|count| count.trim().parse().ok())
            .unwrap_or_else(|| panic!("{what}: {metrics}"))
    }

    /// Waits until `condition` holds.
    pub(crate) fn wait(&self, what: &str, mut condition: impl FnMut(&Self) -> bool) {
        let started = Instant::now();
        while !condition(self) {
            let waited = started.elapsed();
            assert!(waited < LIMIT, "{what}: not within {waited:?}");
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    /// Waits until the leader among `live` no longer counts the answers of a killed replica. They
    /// count until its next check of the quorum, 40 heartbeats at most. The nodes' own timers
    /// measure two such periods, however busy the machine is.
    pub(crate) fn wait_until_missed(&self, live: &[usize]) {
        let fired = || live.iter().map(|it| self.counted(*it, "holdfast_timers_total ")).sum();
        let before: u64 = fired();
        self.wait("the killed replica is missed", |_| fired() > before + 90);
    }

    /// Waits until these replicas have a common leader. Returns it.
    pub(crate) fn elected(&self, of: &[usize]) -> usize {
        let mut leader = None;
        self.wait("a leader", |processes| {
            leader = processes.leader(of);
            leader.is_some()
        });
        leader.expect("it was waited for")
    }

    /// The replica that leads, and that all `others` follow.
    pub(crate) fn leader(&self, others: &[usize]) -> Option<usize> {
        let states: Option<Vec<_>> = others.iter().map(|replica| self.state(*replica)).collect();
        let states = states?;
        let leader = states.iter().find(|state| state["role"] == "leader")?;
        let agreed = |state: &Value| {
            state["leader"] == leader["replica"] && state["epoch"] == leader["epoch"]
        };
        let id = leader["replica"].as_u64()? as usize;
        states.iter().all(agreed).then_some(id)
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        for child in self.children.iter_mut().flatten() {
            let _ = child.kill();
            let _ = child.wait();
        }
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

pub(crate) fn node() -> Command {
    Command::new(env!("CARGO_BIN_EXE_node"))
}

pub(crate) fn run(arguments: &[&str], path: &Path) -> Output {
    node().args(arguments).arg(path).output().expect("the binary was built")
}

/// Requests an admin page. Returns its status line and its body.
pub(crate) fn get(address: SocketAddr, path: &str) -> std::io::Result<(String, String)> {
    let mut stream = TcpStream::connect_timeout(&address, LIMIT)?;
    stream.set_read_timeout(Some(LIMIT))?;
    write!(stream, "GET {path} HTTP/1.1\r\nHost: node\r\n\r\n")?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let (head, body) = answer.split_once("\r\n\r\n").unwrap_or((&answer, ""));
    Ok((head.lines().next().unwrap_or_default().to_owned(), body.to_owned()))
}

/// Encodes a Redis command.
pub(crate) fn encode(words: &[&str]) -> String {
    let mut command = format!("*{}\r\n", words.len());
    words.iter().for_each(|word| command += &format!("${}\r\n{word}\r\n", word.len()));
    command
}

/// Sends a Redis command. Returns the first line of the response that is not a length.
pub(crate) fn ask(address: SocketAddr, words: &[&str]) -> std::io::Result<String> {
    let mut stream = TcpStream::connect_timeout(&address, LIMIT)?;
    stream.set_read_timeout(Some(LIMIT))?;
    stream.write_all(encode(words).as_bytes())?;
    let mut reader = BufReader::new(stream);
    let mut line = String::new();
    reader.read_line(&mut line)?;
    if line.starts_with('$') && line != "$-1\r\n" {
        line.clear();
        reader.read_line(&mut line)?;
    }
    Ok(line.trim_end().to_owned())
}

fn cluster_file(ip: IpAddr, protocol: &str, replicas: u8, policies: &str) -> String {
    let mut text = format!(
        "name = \"test\"\nprotocol = \"{protocol}\"\nkey = \"cluster.key\"\n[policies]\n{policies}\n"
    );
    let own = policies.split_once("[timers]\n").map(|(_, own)| own);
    if own.is_none() {
        text.push_str("[timers]\n");
    }
    for (name, duration) in TIMERS {
        if !own.is_some_and(|own| own.contains(&format!("{name} = "))) {
            let _ = writeln!(text, "{name} = \"{duration}\"");
        }
    }
    for id in 0..replicas {
        let [peers, client, admin, resp] = [(); 4].map(|()| SocketAddr::new(ip, free_port(ip)));
        let _ =
            write!(text, "[[replicas]]\nid = {id}\npeers = \"{peers}\"\nclient = \"{client}\"\n");
        let _ = writeln!(text, "admin = \"{admin}\"\nresp = \"{resp}\"");
    }
    text
}
