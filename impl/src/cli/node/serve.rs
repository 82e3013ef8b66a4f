//! `node`: runs one replica.

use std::io::{IsTerminal, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};

use holdfast_models::vocabulary::ReplicaId;
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;

use super::{Failure, Serve};
use crate::config::{Cluster, warnings};
use crate::driver::NodeError;
use crate::logging::Log;
use crate::node::{Node, Options};
use crate::submission::Status;

pub(super) fn serve(said: &Serve) -> Result<(), Failure> {
    run(said, |options, names| {
        let read = Cluster::load(&said.cluster).map_err(Failure::of)?;
        warnings(&read.protocol).iter().for_each(|warning| tracing::warn!("{warning}"));
        Node::open(&read, options, names).map_err(Failure::of)
    })
}

/// Runs the replica that `open` opens.
pub(super) fn run(
    said: &Serve,
    open: impl FnOnce(&Options, Option<Receiver<String>>) -> Result<Node, Failure>,
) -> Result<(), Failure> {
    let log = Log::to(std::io::stderr()).map_err(Failure::of)?;
    log_to(log.clone(), said.log == "json")?;
    let ended = run_logging(said, open, &log);
    if !log.drain() && ended.is_err() {
        // Printing the error would block, and a supervisor would never restart the node.
        std::process::exit(1);
    }
    ended
}

fn run_logging(
    said: &Serve,
    open: impl FnOnce(&Options, Option<Receiver<String>>) -> Result<Node, Failure>,
    log: &Log,
) -> Result<(), Failure> {
    let options = Options {
        me: ReplicaId(said.replica),
        data: said.data.clone(),
        is_new: said.new,
        traces: said.traces.clone(),
        state_every: said.state_every,
    };
    let (sender, names) = if said.hold_timers {
        let (sender, names) = channel();
        (Some(sender), Some(names))
    } else {
        (None, None)
    };
    let node = open(&options, names)?;
    let stop = stop_on_signal(said.stop_with_input, sender).map_err(Failure::of)?;
    let Status { boot, cluster, .. } = node.submitter().status();
    tracing::info!(cluster, replica = said.replica, boot, "started");
    match node.run(&stop) {
        Err(NodeError::Disk(error)) if error.has_forgotten() && !stop.load(Ordering::Acquire) => {
            tracing::error!(
                "another replica has seen data of this replica that is no longer on its disk: the node restarts in order to recover"
            );
            log.drain();
            Err(Failure(format!("{error} ({})", start_again())))
        }
        ended => ended
            .map(|()| tracing::info!("stopped"))
            .inspect_err(|_| tracing::error!("stopped after an error"))
            .map_err(Failure::of),
    }
}

/// Re-executes this process with the same arguments, because client ids and all other volatile
/// state belong to one boot. Returns only if that fails.
fn start_again() -> std::io::Error {
    use std::os::unix::process::CommandExt;

    let arguments = std::env::args_os().skip(1).filter(|argument| argument != "--new");
    match std::env::current_exe() {
        Ok(program) => std::process::Command::new(program).args(arguments).exec(),
        Err(error) => error,
    }
}

/// Logs what `RUST_LOG` selects, as in `debug` or `warn,holdfast_node::driver=trace`.
fn log_to(log: Log, as_json: bool) -> Result<(), Failure> {
    let wanted = std::env::var("RUST_LOG").ok().filter(|wanted| !wanted.is_empty());
    let wanted = wanted.unwrap_or_else(|| "info".to_owned());
    let selected: Targets =
        wanted.parse().map_err(|error| Failure::of(format!("RUST_LOG={wanted}: {error}")))?;
    let logs = tracing_subscriber::fmt::layer()
        .with_ansi(std::io::stderr().is_terminal())
        .with_writer(move || log.clone());
    let registry = tracing_subscriber::registry();
    // A logger may be installed already.
    let _ = if as_json {
        registry.with(logs.json().with_filter(selected)).try_init()
    } else {
        registry.with(logs.with_filter(selected)).try_init()
    };
    Ok(())
}

/// A flag that SIGTERM and SIGINT set. A second signal ends the process at once. With `with_input`,
/// the end of standard input sets it as well, and `names` receives the lines before that.
/// SIGHUP is ignored.
fn stop_on_signal(
    with_input: bool,
    names: Option<Sender<String>>,
) -> std::io::Result<Arc<AtomicBool>> {
    let stop = Arc::new(AtomicBool::new(false));
    for signal in [SIGTERM, SIGINT] {
        signal_hook::flag::register_conditional_shutdown(signal, 1, Arc::clone(&stop))?;
        signal_hook::flag::register(signal, Arc::clone(&stop))?;
    }
    // Log rotation and the renewal of certificates send this. Neither needs any action.
    signal_hook::flag::register(SIGHUP, Arc::default())?;
    if with_input {
        let stop = Arc::clone(&stop);
        let wait = move || {
            if let Some(names) = names {
                let mut lines = std::io::stdin().lines().map_while(Result::ok);
                while lines.next().is_some_and(|name| names.send(name).is_ok()) {}
            }
            let mut nothing = [0; 64];
            while matches!(std::io::stdin().read(&mut nothing), Ok(1..)) {}
            stop.store(true, Ordering::Release);
        };
        std::thread::Builder::new().name("input".to_owned()).spawn(wait)?;
    }
    Ok(stop)
}
