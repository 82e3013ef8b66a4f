//! NATS servers with a stream that has three replicas. The stream keeps only the last message, so
//! it behaves like a register.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::products::Chosen;
use holdfast_contract::vocabulary::Operation;

use super::Servers;
use super::machine::{Machine, free_port, installed, until, until_first_leads, wait_for};
use super::network::Network;
use holdfast_scenarios::error::Failure;

const MISSING: &str = "no NATS server with bash is installed here: apt-get install nats-server, or see https://nats.io/download";

/// A client in the language of bash: it sends the lines of its second argument to the server at the
/// port that is its first, and prints the answer. A message comes in the digits of Base64, and the
/// error 10037 says that there is none. A reader asks again while a new leader has no answer yet.
const CLIENT: &str = r#"exec 3<>"/dev/tcp/127.0.0.1/$1" || exit 1
send() { printf '%s\n' "$1" | sed 's/$/\r/' >&3; }
send "$2"
while read -r line <&3; do
  case $line in
    PING*) printf 'PONG\r\n' >&3 ;;
    *'"err_code":10037'*) exit 0 ;;
    *'"code":503'*)
      case $2 in *MSG.GET*) sleep 0.2; send "${2#*$'\n'}" ;; *) echo "$line" >&2; exit 1 ;; esac ;;
    *'"error":'* | -ERR*) echo "$line" >&2; exit 1 ;;
    *'"data":"'*) data=${line#*'"data":"'}; echo "${data%%'"'*}" | base64 -d; exit 0 ;;
    '{'*) echo "${line%$'\r'}"; exit 0 ;;
  esac
done
exit 1
"#;

/// The server.
///
/// # Errors
/// If it is not installed.
pub(super) fn program() -> Result<PathBuf, Failure> {
    let program = installed("nats-server", &[]).filter(|_| installed("bash", &[]).is_some());
    program.ok_or_else(|| Failure::Usage(MISSING.to_owned()))
}

/// The servers of a cluster.
#[derive(Debug)]
pub(super) struct Nats {
    machine: Machine,
    server: PathBuf,
    /// The ports of each server: for clients, and for other servers.
    ports: Vec<[u16; 2]>,
    network: Network,
    settings: Vec<String>,
}

impl Nats {
    /// Starts a cluster of the given number of servers with these settings. The first one leads the
    /// stream.
    pub(super) fn start(chosen: &Chosen<'_>, servers: usize) -> Result<Self, Failure> {
        let server = program()?;
        let machine = Machine::new("nats")?;
        let ports = (0..servers).map(|_| Ok([free_port()?, free_port()?]));
        let ports = ports.collect::<Result<Vec<_>, Failure>>()?;
        let among: Vec<_> = ports.iter().map(|[_, port]| *port).collect();
        let network = Network::among(&among, &machine.folder)?;
        fs::write(machine.folder.join("client"), CLIENT)
            .map_err(Failure::while_doing("writing a client of NATS"))?;
        let mut all = Self { machine, server, ports, network, settings: chosen.lines() };
        for id in 0..servers {
            all.run(id)?;
        }
        all.lead_metadata()?;
        let stream = format!(
            "{{\"name\":\"x\",\"subjects\":[\"x\"],\"num_replicas\":{servers},\"max_msgs_per_subject\":1,\
             \"storage\":\"file\"}}"
        );
        let is_made = until(|| all.request(0, "$JS.API.STREAM.CREATE.x", &stream).is_ok());
        all.machine.require(0, is_made, "NATS: no stream can be made")?;
        until_first_leads("NATS", || {
            let leads = all.elected(0)? == 0;
            if !leads {
                // ignored: a stream that has just begun may refuse, and is asked again.
                let _ = all.request(0, "$JS.API.STREAM.LEADER.STEPDOWN.x", "");
            }
            Ok(leads)
        })?;
        (0..servers).try_for_each(|id| all.await_ready(id))?;
        Ok(all)
    }

    /// Lets the first server lead what the servers know of all streams: otherwise, it notices soon
    /// that it is cut off.
    fn lead_metadata(&mut self) -> Result<(), Failure> {
        let leads = |all: &Self, id: usize| {
            let log = fs::read_to_string(all.machine.log(id)).unwrap_or_default();
            let last = log.lines().rfind(|line| line.contains("metadata leader"));
            last.is_some_and(|line| line.contains("Self is new"))
        };
        let mut leader = None;
        until_first_leads("NATS", || {
            if let Some(other) = leader {
                self.kill(other);
            }
            let running: Vec<_> = (0..self.ports.len()).filter(|id| leader != Some(*id)).collect();
            let old = leader;
            wait_for("NATS: no server is elected", || {
                leader = running.iter().copied().find(|id| leads(self, *id));
                leader.is_some()
            })?;
            if let Some(old) = old {
                self.run(old)?;
            }
            Ok(leader == Some(0))
        })
    }

    /// The answer of a service of the server.
    fn request(&self, id: usize, subject: &str, payload: &str) -> Result<String, Failure> {
        let mut client = Command::new("timeout");
        client.args(["5", "sh", "-c", &self.shell(id), &publish(subject, payload)]);
        self.machine.run(&mut client)
    }

    /// The reported status of the stream's replicas, if the stream has a leader.
    fn replicas(&self, id: usize) -> Option<serde_json::Value> {
        let said = self.request(id, "$JS.API.STREAM.INFO.x", "").ok()?;
        serde_json::from_str::<serde_json::Value>(&said).ok()?.get("cluster").cloned()
    }
}

/// The protocol lines that publish a message and subscribe to its reply.
fn publish(subject: &str, payload: &str) -> String {
    format!("SUB answer 1\nPUB {subject} answer {}\n{payload}", payload.len())
}

impl Servers for Nats {
    fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    fn networks(&self) -> &[Network] {
        std::slice::from_ref(&self.network)
    }

    /// Starts the process of a server, and waits until it answers.
    fn run(&mut self, id: usize) -> Result<(), Failure> {
        let folder = self.machine.server_folder(id)?;
        let [clients, servers] = self.ports[id];
        let routes = (0..self.ports.len()).filter(|other| *other != id);
        let routes: Vec<_> = routes
            .map(|other| format!("\"nats://127.0.0.1:{}\"", self.network.port(other)))
            .collect();
        let text = format!(
            "server_name: server{id}\nlisten: \"127.0.0.1:{clients}\"\njetstream {{\n  store_dir: data\n  {}\n}}\n\
             cluster {{\n  name: holdfast\n  listen: \"127.0.0.1:{servers}\"\n  cluster_advertise: \"127.0.0.1:{}\"\n  \
             routes: [{}]\n}}\n",
            self.settings.join("\n  "),
            self.network.port(id),
            routes.join(", ")
        );
        let file = folder.join("nats-server.conf");
        fs::write(&file, text)
            .map_err(Failure::while_doing("writing the configuration of NATS"))?;
        let mut server = self.machine.command(&self.server);
        server.current_dir(&folder).arg("-c").arg(&file);
        self.machine.start(id, &mut server)?;
        self.machine.await_port(id, clients, "NATS")
    }

    /// Waits until a replica has what the leader has.
    fn await_ready(&mut self, id: usize) -> Result<(), Failure> {
        let name = format!("server{id}");
        let is_current = |cluster: &serde_json::Value| {
            let mut others = cluster["replicas"].as_array().into_iter().flatten();
            cluster["leader"] == *name
                || others.any(|one| one["name"] == *name && one["current"] == true)
        };
        let problem = format!("NATS: replica {id} does not follow");
        wait_for(&problem, || self.replicas(id).as_ref().is_some_and(is_current))
    }

    fn version(&self) -> String {
        let said = self.machine.run(Command::new(&self.server).arg("--version"));
        let said = said.unwrap_or_default();
        format!("NATS {}", said.rsplit('v').next().unwrap_or_default())
    }

    fn client(&self, id: usize) -> String {
        format!("telnet 127.0.0.1 {}", self.ports[id][0])
    }

    fn statement(&self, operation: &Operation) -> Option<String> {
        match operation {
            Operation::Read { key } => {
                let last = format!("{{\"last_by_subj\":\"{key}\"}}");
                Some(publish("$JS.API.STREAM.MSG.GET.x", &last))
            }
            Operation::Write { key, value } => Some(publish(&key.to_string(), &value.to_string())),
            _ => None,
        }
    }

    fn shell(&self, id: usize) -> String {
        let client = self.machine.folder.join("client");
        format!("exec bash {} {} \"$0\"", client.display(), self.ports[id][0])
    }

    fn is_waiting(&self, id: usize, _: &Operation) -> bool {
        self.network.keeps_waiting(id)
    }

    fn elected(&mut self, wanted: usize) -> Result<usize, Failure> {
        self.network.elected("NATS", &self.machine, || {
            self.replicas(wanted)?["leader"].as_str()?.strip_prefix("server")?.parse().ok()
        })
    }
}
