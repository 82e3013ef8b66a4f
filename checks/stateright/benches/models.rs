//! Compares the search with both of Stateright's exhaustive checkers:
//! `cargo bench -p holdfast-stateright`.
//!
//! Each search runs in a process of its own, so that its processor time and its peak memory can be
//! read. Memory is only known on Linux.

#[path = "../tests/models/election.rs"]
mod election;
#[expect(unreachable_pub, reason = "the example is a program")]
#[path = "../../examples/actor/src/mirror.rs"]
mod mirror;

use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, fs};

use holdfast_stateright::{Holdfast, Options, Reads, SharedActor, SharedHistory};
use rustix::time::{ClockId, clock_gettime};
use stateright::actor::register::{RegisterActor, RegisterMsg};
use stateright::actor::{ActorModel, Id, Network};
use stateright::semantics::LinearizabilityTester;
use stateright::semantics::register::Register;
use stateright::{Checker, Expectation, Model};

const MODELS: [&str; 2] = ["election", "register"];
const CHECKERS: [&str; 5] =
    ["depth first", "breadth first", "Holdfast", "two threads", "with hints"];

fn main() {
    match &Vec::from_iter(env::args().skip(1))[..] {
        [model, checker] if model == MODELS[0] => {
            measure(election::election(3, 3, true), checker, |it| {
                it.reads(election::ONE_LEADER, Reads::Actors).boundary_reads(Reads::Actors)
            });
        }
        [model, checker] if model == MODELS[1] => {
            measure(register(), checker, |it| it.reads("linearizable", Reads::History))
        }
        // `cargo test --benches` only checks that the benchmark starts.
        words if words.iter().all(|it| it != "--bench") => {}
        _ => {
            for (model, checker) in
                MODELS.into_iter().flat_map(|model| CHECKERS.map(|it| (model, it)))
            {
                let status = env::current_exe()
                    .and_then(|it| Command::new(it).args([model, checker]).status());
                assert!(status.is_ok_and(|it| it.success()), "{model} fails with {checker}");
            }
        }
    }
}

/// The example of the adapter. Each of three clients writes once and then reads.
fn register()
-> ActorModel<RegisterActor<mirror::Mirror>, (), LinearizabilityTester<Id, Register<char>>> {
    ActorModel::new((), LinearizabilityTester::new(Register(char::default())))
        .actors([(); 2].map(|()| RegisterActor::Server(mirror::Mirror { saves: true })))
        .actors([(); 3].map(|()| RegisterActor::Client { put_count: 1, server_count: 2 }))
        .init_network(Network::new_unordered_nonduplicating([]))
        // Retransmissions would never end.
        .within_boundary(|(), state| state.network.len() <= 4)
        .property(Expectation::Always, "linearizable", |_, it| {
            it.history.serialized_history().is_some()
        })
        .record_msg_in(RegisterMsg::record_returns)
        .record_msg_out(RegisterMsg::record_invocations)
}

fn measure<A: SharedActor, C: Send + Sync + 'static, H: SharedHistory>(
    model: ActorModel<A, C, H>,
    checker: &str,
    hinted: impl FnOnce(Options<A, C, H>) -> Options<A, C, H>,
) {
    fn states<M: Model<State: Clone + PartialEq, Action: Clone + PartialEq>>(
        checker: impl Checker<M>,
    ) -> usize {
        let checker = checker.join();
        assert!(checker.discoveries().is_empty());
        checker.unique_state_count()
    }
    let begun = Instant::now();
    let states = match CHECKERS.iter().position(|it| *it == checker) {
        Some(0) => states(model.checker().spawn_dfs()),
        Some(1) => states(model.checker().spawn_bfs()),
        Some(2) => states(model.spawn_holdfast()),
        Some(3) => states(model.holdfast().threads(2).spawn()),
        _ => states(hinted(model.holdfast()).spawn()),
    };
    let time = Duration::try_from(clock_gettime(ClockId::ProcessCPUTime)).unwrap_or_default();
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let memory =
        status.lines().find_map(|it| it.strip_prefix("VmHWM:")).unwrap_or("unknown").trim();
    let model = env::args().nth(1).unwrap_or_default();
    println!(
        "{model}, {checker}: {states} states, {time:.2?} of processor time in {:.2?}, memory {memory}",
        begun.elapsed()
    );
}
