//! `node demo` starts a cluster on the local machine, with one process for each replica.

use std::fmt::Write as _;
use std::fs::{File, TryLockError};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_models::settings::Deployed;
use holdfast_models::settings::limits::DURABILITY;
use holdfast_models::single_leader::SingleLeader;
use holdfast_text::quoted;
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use toml::Table;

use super::designs::Chosen;
use super::logs::Logs;
use super::{Failure, Way};
use crate::config::{Cluster, ConfigError, Keys, Member};

/// How long a replica may take to become healthy.
const READY_WITHIN: Duration = Duration::from_secs(60);

/// The default folder, in the current one, so that printed commands can name it.
const USUAL_FOLDER: &str = "holdfast-demo";

/// An action to run against the started replicas.
pub(super) type Play<'a> = dyn Fn(&[Member]) -> Result<(), Failure> + 'a;

/// The cluster of a demo.
pub(super) struct Plan<'a> {
    pub(super) replicas: u8,
    /// The lines of the cluster file for the protocol and its policies.
    pub(super) protocol: String,
    /// The parts of these lines that the cluster file of an earlier demo has to agree with.
    pub(super) demanded: &'a [&'a str],
    /// The subcommand of this program that runs a replica.
    pub(super) way: Way,
    /// Reads the cluster file.
    pub(super) load: &'a dyn Fn(&Path) -> Result<Replicas, ConfigError>,
    /// Returns a replica's display name.
    pub(super) title: &'a dyn Fn(u8) -> String,
    /// The action after which the cluster stops. Without one, the cluster runs until it is
    /// interrupted.
    pub(super) play: Option<&'a Play<'a>>,
    /// Suggests commands, given the replicas and the folder.
    pub(super) advice: &'a dyn Fn(&[Member], &Path) -> String,
}

/// The replicas of a cluster file.
pub(super) struct Replicas {
    members: Vec<Member>,
    /// Whether clients and operators use TLS.
    are_encrypted: bool,
}

impl<F> From<Cluster<F>> for Replicas {
    fn from(cluster: Cluster<F>) -> Self {
        Self { members: cluster.members, are_encrypted: cluster.tls.is_some() }
    }
}

/// Runs a cluster of a built-in protocol.
pub(super) fn demo(
    chosen: Chosen,
    (port, dir): (u16, Option<PathBuf>),
    way: Way,
) -> Result<(), Failure> {
    let (replicas, lines) = (chosen.replicas, chosen.lines());
    let load = |file: &Path| Cluster::load(file).map(Replicas::from);
    let demanded = match (chosen.is_design, chosen.protocol == SingleLeader::PROTOCOL) {
        (true, _) => &["protocol", "policies"][..],
        (false, false) => &["protocol"],
        // No flag is needed to continue a demo.
        (false, true) => &[],
    };
    let loss = chosen.loss.map(|scenario| {
        format!(
            "\n\nThis design can lose an acknowledged write. To watch nodes lose one:\n\n\
             holdfast reenact {scenario} {DURABILITY}"
        )
    });
    let advice =
        |members: &[Member], dir: &Path| failover(members, dir) + loss.as_deref().unwrap_or("");
    let plan = Plan {
        replicas,
        protocol: lines,
        demanded,
        way,
        load: &load,
        title: &|replica| format!("replica {replica}"),
        play: None,
        advice: &advice,
    };
    run(&plan, port, dir)
}

pub(super) fn run(plan: &Plan<'_>, port: u16, dir: Option<PathBuf>) -> Result<(), Failure> {
    if let Some(dir) = dir {
        std::fs::create_dir_all(&dir).map_err(|it| Failure(format!("{}: {it}", dir.display())))?;
        let _lock = lock(&dir)?;
        return in_folder(plan, port, &dir);
    }
    let dir = Path::new(USUAL_FOLDER);
    // An existing folder may hold the user's data.
    if let Err(error) = std::fs::create_dir(dir) {
        let _lock = dir.exists().then(|| lock(dir)).transpose()?;
        return Err(Failure(format!(
            "{USUAL_FOLDER}: {error}; remove the folder of an earlier demo, or name another with --dir"
        )));
    }
    let _lock = lock(dir)?;
    let result = in_folder(plan, port, dir);
    // If that fails, the next demo reports the folder.
    let _ = std::fs::remove_dir_all(dir);
    result
}

/// Locks the folder until the result is dropped or the process ends, so that another demo can tell
/// that it is in use.
fn lock(dir: &Path) -> Result<File, Failure> {
    let failed = |error| Failure(format!("{}: {error}", dir.display()));
    let folder = File::open(dir).map_err(failed)?;
    match folder.try_lock() {
        Ok(()) => Ok(folder),
        Err(TryLockError::WouldBlock) => Err(Failure(format!(
            "a demo is running in {}; stop it with Ctrl-C, or start a second one with --dir OTHER --port 0",
            dir.display()
        ))),
        Err(TryLockError::Error(error)) => Err(failed(error)),
    }
}

fn in_folder(plan: &Plan<'_>, port: u16, dir: &Path) -> Result<(), Failure> {
    let failed = |error: std::io::Error| Failure(format!("{}: {error}", dir.display()));
    let file = dir.join("cluster.toml");
    if !file.exists() {
        let text = cluster_file(plan, port)?;
        Keys::generate(&dir.join("cluster.key")).map_err(failed)?;
        std::fs::write(&file, text).map_err(failed)?;
    }
    let replicas = (plan.load)(&file).map_err(Failure::of)?;
    refuse_another_demo(plan, &file)?;
    let members = &replicas.members;
    for address in members.iter().filter_map(|member| member.resp()) {
        listen(address)?;
    }
    let stop = Arc::new(AtomicBool::new(false));
    for signal in [SIGTERM, SIGINT, SIGHUP] {
        signal_hook::flag::register(signal, Arc::clone(&stop)).map_err(failed)?;
    }
    // Declared before `children`, so that it is dropped after the replicas have been asked to stop.
    let logs = Logs::default();
    let mut children = Children(Vec::new());
    for id in 0..members.len() {
        let child = start(plan, &file, id, (dir, &logs)).map_err(failed)?;
        children.0.push(Replica { child, again: None });
    }
    for (id, member) in members.iter().enumerate() {
        // With TLS, `/healthz` cannot be requested in plain text. A node opens its Redis port last,
        // so wait for that port instead.
        let asked = if replicas.are_encrypted { member.resp() } else { member.admin() };
        await_health(id, asked, replicas.are_encrypted, &stop)?;
    }
    if let Some(play) = plan.play {
        let played = play(members);
        return children.stop().and(played);
    }
    println!("{}", instructions(plan, &replicas, &file, &children));
    logs.show();
    while !stop.load(Ordering::Acquire) {
        children.start_again(plan, &file, (dir, &logs))?;
        std::thread::sleep(Duration::from_millis(100));
    }
    children.stop()
}

/// Fails if `file` is from a demo with other settings, whose data these would not fit.
fn refuse_another_demo(plan: &Plan<'_>, file: &Path) -> Result<(), Failure> {
    let text = std::fs::read_to_string(file).map_err(Failure::of)?;
    let [wanted, found] = [&plan.protocol, &text].map(|it| it.parse::<Table>().unwrap_or_default());
    match plan.demanded.iter().find(|key| wanted.get(**key) != found.get(**key)) {
        Some(key) => Err(Failure(format!(
            "{} is from an earlier demo, and differs in its {key}; name another folder with --dir",
            file.display()
        ))),
        None => Ok(()),
    }
}

/// The replicas' processes. They stop when their standard input is closed, so also if this process
/// is killed.
struct Children(Vec<Replica>);

struct Replica {
    child: Child,
    /// When a process that was killed is started again.
    again: Option<Instant>,
}

/// How long a killed replica stays down: time to watch the others without it.
const STARTED_AGAIN_AFTER: Duration = Duration::from_secs(5);

impl Children {
    /// Restarts killed replicas.
    fn start_again(
        &mut self,
        plan: &Plan<'_>,
        file: &Path,
        to: (&Path, &Logs),
    ) -> Result<(), Failure> {
        for (id, replica) in self.0.iter_mut().enumerate() {
            match replica.again {
                Some(due) if due <= Instant::now() => {
                    replica.child = start(plan, file, id, to).map_err(Failure::of)?;
                    replica.again = None;
                    println!("replica {id} was started again");
                }
                Some(_) => {}
                None => {
                    let Some(status) = replica.child.try_wait().map_err(Failure::of)? else {
                        continue;
                    };
                    if status.code().is_some() {
                        let said = format!("replica {id} ended with {status}; its log is above");
                        return Err(Failure(said));
                    }
                    println!("replica {id} ended with {status}");
                    replica.again = Some(Instant::now() + STARTED_AGAIN_AFTER);
                }
            }
        }
        Ok(())
    }

    fn stop(mut self) -> Result<(), Failure> {
        self.0.iter_mut().for_each(|replica| drop(replica.child.stdin.take()));
        for (id, Replica { child, again }) in self.0.iter_mut().enumerate() {
            let status = child.wait().map_err(Failure::of)?;
            if !status.success() && again.is_none() {
                return Err(Failure(format!("replica {id} ended with {status}")));
            }
        }
        Ok(())
    }
}

/// Starts a replica, whose log is followed, and writes its process id to a file, for `kill`.
fn start(
    plan: &Plan<'_>,
    file: &Path,
    id: usize,
    (dir, logs): (&Path, &Logs),
) -> std::io::Result<Child> {
    let data = dir.join(format!("replica-{id}"));
    let mut child = Command::new(std::env::current_exe()?)
        .args(plan.way)
        .arg("--cluster")
        .arg(file)
        .args((!data.join("identity").exists()).then_some("--new"))
        .args(["--replica", &id.to_string(), "--stop-with-input", "--data"])
        .arg(&data)
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    if let Some(log) = child.stderr.take() {
        logs.follow(id, log);
    }
    std::fs::write(process_file(dir, id), format!("{}\n", child.id()))?;
    Ok(child)
}

fn process_file(dir: &Path, id: usize) -> PathBuf {
    dir.join(format!("replica-{id}.pid"))
}

fn await_health(
    id: usize,
    asked: Option<SocketAddr>,
    is_encrypted: bool,
    stop: &AtomicBool,
) -> Result<(), Failure> {
    let Some(address) = asked else { return Ok(()) };
    let started = Instant::now();
    while !is_well(address, is_encrypted).unwrap_or(false) {
        if stop.load(Ordering::Acquire) {
            return Err(Failure("interrupted".to_owned()));
        }
        if started.elapsed() > READY_WITHIN {
            return Err(Failure(format!("replica {id} is not ready after {READY_WITHIN:?}")));
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

fn is_well(address: SocketAddr, is_encrypted: bool) -> std::io::Result<bool> {
    let stream = TcpStream::connect_timeout(&address, Duration::from_secs(1))?;
    if is_encrypted {
        return Ok(true);
    }
    stream.set_read_timeout(Some(Duration::from_secs(1)))?;
    Ok(holdfast_text::http::get(stream, "/healthz")?.0 == 200)
}

fn listen(address: SocketAddr) -> Result<TcpListener, Failure> {
    TcpListener::bind(address).map_err(|error| {
        Failure(format!(
            "{address} cannot be used: {error}; a new demo takes other ports with --port N, and any free ones with --port 0"
        ))
    })
}

/// The text of a cluster file. Redis clients connect at `port` and the following ones, or at free
/// ports if it is 0; the other ports are free ones.
fn cluster_file(plan: &Plan<'_>, port: u16) -> Result<String, Failure> {
    let Plan { replicas, protocol, .. } = plan;
    let mut text = format!("name = \"demo\"\nkey = \"cluster.key\"\n{protocol}");
    // All replicas are on one machine, and loopback carries long datagrams.
    text.push_str("\n[limits]\ndatagram = 16_384\n");
    let said = port..port.saturating_add(u16::from(*replicas));
    let mut others = free_ports().filter(|other| !said.contains(other));
    let mut free = || others.next().ok_or_else(|| Failure("no port is free".to_owned()));
    for id in 0..*replicas {
        let resp = if port == 0 { free()? } else { port + u16::from(id) };
        listen((Ipv4Addr::LOCALHOST, resp).into())?;
        let _ = write!(text, "\n[[replicas]]\nid = {id}\n");
        for (name, port) in
            [("peers", free()?), ("client", free()?), ("resp", resp), ("admin", free()?)]
        {
            let _ = writeln!(text, "{name} = \"{}:{port}\"", Ipv4Addr::LOCALHOST);
        }
    }
    Ok(text)
}

/// Free ports below the range for outgoing connections: so they are still free when a replica binds
/// them, also after a restart. Demos that start at the same time begin at different ports.
pub(super) fn free_ports() -> impl Iterator<Item = u16> {
    let first = 22_000 + 100 * (std::process::id() % 100) as u16;
    (first..32_000).chain(22_000..first).filter(|port| {
        let address = (Ipv4Addr::LOCALHOST, *port);
        UdpSocket::bind(address).is_ok() && TcpListener::bind(address).is_ok()
    })
}

fn instructions(
    plan: &Plan<'_>,
    Replicas { members, are_encrypted }: &Replicas,
    file: &Path,
    children: &Children,
) -> String {
    let (tls, scheme) = if *are_encrypted { (" --tls", "https") } else { ("", "http") };
    let mut text = format!("{} replicas, as {} says:\n", members.len(), file.display());
    for (id, (member, replica)) in members.iter().zip(&children.0).enumerate() {
        let title = (plan.title)(id as u8);
        let _ = write!(text, "\n{title}   kill -9 {}", replica.child.id());
        if let Some(resp) = member.resp() {
            let _ = write!(text, "   redis-cli{tls} -p {}", resp.port());
        }
        if let Some(admin) = member.admin() {
            let _ = write!(text, "   {scheme}://{admin}/state");
        }
    }
    text.push_str(&(plan.advice)(members, file.parent().unwrap_or(Path::new(""))));
    text.push_str("\n\nCtrl-C stops them.");
    text
}

fn failover(members: &[Member], dir: &Path) -> String {
    let ports: Vec<_> = members.iter().filter_map(|member| member.resp()).collect();
    let [first, second, _, ..] = ports[..] else { return String::new() };
    format!(
        "\n\nSee whether a value outlives replica 0, which leads first if any does:\n\n\
         redis-cli -p {} SET packet red\n\
         kill -9 $(cat {})\n\
         redis-cli -p {} GET packet",
        first.port(),
        quoted(&process_file(dir, 0).to_string_lossy()),
        second.port()
    )
}
