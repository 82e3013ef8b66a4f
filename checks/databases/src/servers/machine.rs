//! Runs the processes of database servers in a temporary folder. The processes and the folder are
//! removed when this program ends, even if it is killed.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use super::client::output;
use holdfast_scenarios::error::Failure;

/// How long a server may take to start, to stop or to catch up. A busy machine takes its time.
pub(super) const PATIENCE: Duration = Duration::from_mins(4);

/// The timeout for a client command that will be retried.
const A_MOMENT: Duration = Duration::from_secs(20);

/// The ports for servers. They are below the ephemeral range, so an outgoing connection cannot take
/// one before its server starts, and an early client cannot connect to itself.
const PORTS: Range<u32> = 10_000..32_768;

/// A process that outlives this program by a moment. It reads the groups of all running servers, a
/// line for each change, and at the end of its input kills the last ones and removes the folder.
/// Processes that left the group of a killed server end on their own, and may write until then.
const CLEANER: &str = "trap '' INT TERM HUP
while read -r line; do running=$line; done
kill -s KILL -- $running 2>/dev/null
for _ in 1 2 3 4 5 6 7 8 9 10; do rm -rf \"$0\" 2>/dev/null; sleep 0.1; [ -e \"$0\" ] || exit 0; done";

/// A folder with servers that run in it.
#[derive(Debug)]
pub(super) struct Machine {
    /// The temporary folder for the servers' data and logs.
    pub(super) folder: PathBuf,
    /// The user and the group of the servers, if this program runs as root: databases refuse to.
    account: Option<(u32, u32)>,
    running: BTreeMap<usize, Child>,
    cleaner: Child,
}

impl Machine {
    /// An empty folder. If this program runs as root, it belongs to `user` or to nobody.
    pub(super) fn new(user: &str) -> Result<Self, Failure> {
        let folder = std::env::temp_dir().join(format!("holdfast-reenact-{}", std::process::id()));
        // Before the folder is made: without a cleaner, it would stay.
        let cleaner = Command::new("sh")
            .args(["-c", CLEANER])
            .arg(&folder)
            .stdin(Stdio::piped())
            .spawn()
            .map_err(Failure::while_doing("starting sh"))?;
        let account = fs::create_dir_all(&folder).and_then(|()| system::hand_over(&folder, user));
        let account =
            account.map_err(Failure::while_doing(format!("making {}", folder.display())))?;
        Ok(Self { folder, account, running: BTreeMap::new(), cleaner })
    }

    /// A command with the account of the servers.
    pub(super) fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        command.current_dir(&self.folder).env("TMPDIR", &self.folder).stdin(Stdio::null());
        if let Some(account) = self.account {
            system::run_as(&mut command, account);
        }
        command
    }

    /// Runs a command to its end.
    pub(super) fn run(&self, command: &mut Command) -> Result<String, Failure> {
        let doing = format!("running {}", command.get_program().to_string_lossy());
        let done = output(command, PATIENCE).map_err(Failure::while_doing(doing.clone()))?;
        if done.status.success() {
            return Ok(String::from_utf8_lossy(&done.stdout).trim_end().to_owned());
        }
        let said = String::from_utf8_lossy(&done.stderr);
        Err(Failure::Usage(format!("{doing}: {}", said.trim_end())))
    }

    /// Starts a server that runs until it is killed. Its output goes to a file in the folder.
    pub(super) fn start(&mut self, id: usize, command: &mut Command) -> Result<(), Failure> {
        let log = self.log(id);
        system::group(command);
        let started = fs::File::create(&log)
            .and_then(|log| command.stdout(log.try_clone()?).stderr(log).spawn());
        let program = command.get_program().to_string_lossy();
        let child = started.map_err(Failure::while_doing(format!("starting {program}")))?;
        self.running.insert(id, child);
        self.notify_cleaner()
    }

    /// The file with the output of a server.
    pub(super) fn log(&self, id: usize) -> PathBuf {
        self.folder.join(format!("{id}.log"))
    }

    /// Tells the cleaner which servers run.
    fn notify_cleaner(&mut self) -> Result<(), Failure> {
        let running: Vec<_> =
            self.running.values().map(|child| format!("-{}", child.id())).collect();
        let told = self.cleaner.stdin.as_mut().map_or(Ok(()), |input| {
            writeln!(input, "{}", running.join(" ")).and_then(|()| input.flush())
        });
        told.map_err(Failure::while_doing("noting which servers run"))
    }

    /// The folder of a server, which its account can write to.
    pub(super) fn server_folder(&self, id: usize) -> Result<PathBuf, Failure> {
        let folder = self.folder.join(id.to_string());
        let mut make = self.command("mkdir".as_ref());
        self.run(make.arg("-p").arg(&folder))?;
        Ok(folder)
    }

    /// Writes a file into the folder of a server, with its account: the server may rewrite it.
    pub(super) fn server_file(
        &self,
        id: usize,
        name: &str,
        text: &str,
    ) -> Result<PathBuf, Failure> {
        let file = self.server_folder(id)?.join(name);
        let mut write = self.command("sh".as_ref());
        self.run(write.args(["-c", "printf %s \"$0\" > \"$1\"", text]).arg(&file))?;
        Ok(file)
    }

    /// Waits until a server that was started accepts connections at `port`.
    pub(super) fn await_port(&mut self, id: usize, port: u16, name: &str) -> Result<(), Failure> {
        let is_there = || TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok();
        self.await_start(id, name, is_there)
    }

    /// Waits until a server that was started answers `client` as expected.
    pub(super) fn await_answer(
        &mut self,
        id: usize,
        name: &str,
        client: &mut Command,
        is_expected: impl Fn(&Output) -> bool,
    ) -> Result<(), Failure> {
        self.await_start(id, name, || output(client, A_MOMENT).is_ok_and(|said| is_expected(&said)))
    }

    /// Waits until a started server is ready.
    ///
    /// # Errors
    /// If the server exits. The error includes its last log line.
    pub(super) fn await_start(
        &mut self,
        id: usize,
        name: &str,
        mut answers: impl FnMut() -> bool,
    ) -> Result<(), Failure> {
        let mut is_there = false;
        until(|| {
            is_there = answers();
            is_there || !self.is_running(id)
        });
        self.require(id, is_there, &format!("{name} does not start"))
    }

    /// Fails with `problem` and the server's last log line, unless the server `is_ready`.
    pub(super) fn require(&self, id: usize, is_ready: bool, problem: &str) -> Result<(), Failure> {
        if is_ready {
            return Ok(());
        }
        Err(Failure::Usage(format!("{problem}: {}", self.last_words(id))))
    }

    /// The last line that a server has logged.
    pub(super) fn last_words(&self, id: usize) -> String {
        let log = fs::read(self.log(id)).unwrap_or_default();
        String::from_utf8_lossy(&log).lines().last().unwrap_or_default().to_owned()
    }

    /// Whether a server was started, and not killed.
    pub(super) fn is_started(&self, id: usize) -> bool {
        self.running.contains_key(&id)
    }

    /// Whether a server has started, and has not ended.
    pub(super) fn is_running(&mut self, id: usize) -> bool {
        self.running.get_mut(&id).is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// The command that sends a signal to a server, such as STOP or CONT.
    pub(super) fn signal(&self, id: usize, signal: &str) -> Option<String> {
        self.running.get(&id).map(|child| format!("kill -s {signal} {}", child.id()))
    }

    /// Sends a signal to a server.
    pub(super) fn send(&self, id: usize, signal: &str) {
        if let Some(command) = self.signal(id, signal) {
            // ignored: a server that has ended needs no signal.
            let _ = self.run(Command::new("sh").args(["-c", &command]));
        }
    }

    /// Kills a server, as `kill -9` does, with the processes that it has started: scripts start the
    /// program itself.
    pub(super) fn kill(&mut self, id: usize) {
        if let Some(mut child) = self.running.remove(&id) {
            let group = format!("-{}", child.id());
            // ignored: without groups, the server itself is killed below.
            let _ = Command::new("sh").args(["-c", "kill -s KILL -- \"$0\"", &group]).output();
            // ignored: it may have ended by itself.
            let _ = child.kill().and_then(|()| child.wait());
            // ignored: the id of a process that has ended does no harm.
            let _ = self.notify_cleaner();
        }
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        for id in self.running.keys().copied().collect::<Vec<_>>() {
            self.kill(id);
        }
        drop(self.cleaner.stdin.take());
        // ignored: it ends on its own.
        let _ = self.cleaner.wait();
    }
}

/// Polls `is_so` until it returns true. Returns false on a timeout.
pub(super) fn until(mut is_so: impl FnMut() -> bool) -> bool {
    let begun = Instant::now();
    while !is_so() {
        if begun.elapsed() > PATIENCE {
            return false;
        }
        sleep(Duration::from_millis(50));
    }
    true
}

/// Polls `is_so` until it returns true. Fails with `problem` on a timeout.
pub(super) fn wait_for(problem: &str, is_so: impl FnMut() -> bool) -> Result<(), Failure> {
    if until(is_so) { Ok(()) } else { Err(Failure::Usage(problem.to_owned())) }
}

/// Repeats a step until it lets the first server of `name` lead.
///
/// # Errors
/// If a step fails, or the wait times out.
pub(super) fn until_first_leads(
    name: &str,
    mut step: impl FnMut() -> Result<bool, Failure>,
) -> Result<(), Failure> {
    let begun = Instant::now();
    while !step()? {
        if begun.elapsed() > PATIENCE {
            return Err(Failure::Usage(format!("{name}: the first server is not elected")));
        }
    }
    Ok(())
}

/// A port on loopback that is free, another one each time.
pub(super) fn free_port() -> Result<u16, Failure> {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    // Programs that run at the same time look at different ports.
    let first = std::process::id().wrapping_mul(97);
    let free = PORTS.map(|_| {
        let next = first.wrapping_add(TRIED.fetch_add(1, Ordering::Relaxed));
        let port = u16::try_from(PORTS.start + next % (PORTS.end - PORTS.start)).ok()?;
        TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok().then_some(port)
    });
    let port = free.flatten().next();
    port.ok_or_else(|| Failure::Usage("no port on loopback is free for a server".to_owned()))
}

/// The program `name` in the folders of `PATH`, or in one of `folders`, which may hold a folder for
/// each version.
pub(super) fn installed(name: &str, folders: &[&str]) -> Option<PathBuf> {
    all_installed(name, folders).next()
}

/// All programs called `name`, as [`installed`] finds them.
pub(super) fn all_installed(name: &str, folders: &[&str]) -> impl Iterator<Item = PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let versions = |folder: &&str| -> Vec<PathBuf> {
        let below = fs::read_dir(folder).into_iter().flatten().flatten();
        let mut below: Vec<_> = below.map(|version| version.path().join("bin")).collect();
        below.sort();
        below.into_iter().rev().collect()
    };
    // Servers are often where only administrators look.
    let of_administrators = ["/usr/sbin", "/usr/local/sbin"].map(PathBuf::from);
    let folders = of_administrators.into_iter().chain(folders.iter().flat_map(versions));
    let programs: Vec<_> = std::env::split_paths(&path).chain(folders).collect();
    programs.into_iter().map(move |folder| folder.join(name)).filter(|program| program.is_file())
}

#[cfg(unix)]
mod system {
    use std::os::unix::fs::{MetadataExt, chown};
    use std::os::unix::process::CommandExt;

    use super::{Command, Path, fs, io};

    /// Gives `folder` to `user`, or to nobody if there is no such user, if it belongs to root.
    pub(super) fn hand_over(folder: &Path, user: &str) -> io::Result<Option<(u32, u32)>> {
        if fs::metadata(folder)?.uid() != 0 {
            return Ok(None);
        }
        let users = fs::read_to_string("/etc/passwd")?;
        let find = |name: &str| {
            users.lines().find_map(|line| {
                let mut fields = line.split(':');
                let is_wanted = fields.next() == Some(name);
                let (user, group) = (fields.nth(1)?.parse().ok()?, fields.next()?.parse().ok()?);
                is_wanted.then_some((user, group))
            })
        };
        let account = find(user).or_else(|| find("nobody"));
        if let Some((user, group)) = account {
            chown(folder, Some(user), Some(group))?;
        }
        Ok(account)
    }

    pub(super) fn run_as(command: &mut Command, (user, group): (u32, u32)) {
        command.uid(user).gid(group);
    }

    /// Starts `command` in a process group of its own.
    pub(super) fn group(command: &mut Command) {
        command.process_group(0);
    }
}

#[cfg(not(unix))]
mod system {
    use super::{Command, Path, io};

    pub(super) fn hand_over(_: &Path, _: &str) -> io::Result<Option<(u32, u32)>> {
        Ok(None)
    }

    pub(super) fn run_as(_: &mut Command, _: (u32, u32)) {}

    pub(super) fn group(_: &mut Command) {}
}
