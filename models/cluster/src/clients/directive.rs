//! Directives, which are steps in a client's script that do more than send one request. A directive
//! either prepares the initial state of the search, or retries a request that was refused.
//!
//! A directive is encoded as a custom request, because scripts name it with `call`. That function
//! is constant, so it cannot tell a directive from any other request.

use std::fmt;

use crate::{Ask, Client, Crash, CustomRequest, Step};
use holdfast_contract::vocabulary::Operation;

/// A step of a script that the cluster carries out itself. A script names it with
/// [`call`](crate::clients::script::call).
///
/// ```text
/// client(&[call(&Directive::Prepare(&[Stage::Succeed(Ask::Write("x", "0"), 0)]), 0)])
/// client(&[call(&Directive::Insist(Ask::AddReplica(3), 2), 0)])
/// ```
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Directive {
    /// The stages that lead to the first state of the search, in one order of messages and outside
    /// the fault budget. The environment's cut links and its down replicas apply afterwards. Only
    /// the first step of the first client can be one.
    Prepare(&'static [Stage]),
    /// A request that is repeated after a refusal, as `kv` does, for so many attempts in all. After
    /// the last refusal the script waits for the fault-free period.
    Insist(Ask, u8),
}

/// One stage of a preparation. Each ends when no message is in flight, except delayed ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Stage {
    /// A request is repeated at a replica until it succeeds. Where that takes a failover, timeouts
    /// fire in an order that makes this replica the successor.
    Succeed(Ask, u8),
    /// A request is sent to a replica once, whatever the answer.
    Send(Ask, u8),
    /// These replicas reach only each other, until the next stage of this kind or the end of the
    /// preparation.
    Isolate(&'static [u8]),
    /// All links work again, and replicas repeat what others have missed.
    Reconnect,
    /// A replica crashes. It restarts at once, unless the crash is permanent.
    Crash(u8, Crash),
    /// All processes stop, and start again.
    RestartAll,
    /// The disk of a replica is copied. The search may put the copy back.
    Copy(u8),
    /// All clocks advance by so many ticks.
    Wait(u8),
    /// The armed timeouts of a replica fire whose `Debug` text contains this name.
    TimeOut(u8, &'static str),
    /// From now on, messages from the first replica to the second are still in flight when the
    /// search begins. Where a crash closes connections, it takes them along.
    Delay(u8, u8),
    /// The clock of a replica is set ahead by so many ticks.
    SetClock(u8, u8),
    /// The clocks of the replicas show these times when they first start, instead of 0. The
    /// clients' history then also records when each request was sent and answered, so that TTLs can
    /// be checked. Only the first stage can be this one.
    StartClocks(&'static [i64]),
    /// Schedules a correction of a replica's wall clock. When that replica's clock reaches its
    /// `tick`, counted from 1, the wall clock steps `by` so many ticks, and the monotonic clock
    /// does not.
    StepWallClock {
        /// The replica.
        replica: u8,
        /// When the wall clock steps.
        tick: u8,
        /// How far it steps: ahead, or back if negative.
        by: i64,
    },
    /// Clients send each update twice in a row, and the second copy may arrive at any later time.
    /// On ordered links, a crash of the receiver loses it. That is how a node's gateway retries: at
    /// the same replica, and only until that restarts.
    RepeatUpdates,
}

impl CustomRequest for Directive {
    fn operation(&self) -> Operation {
        match self {
            // Never sent: it tells one preparation from another.
            Self::Prepare(stages) => Operation::custom(&format!("{stages:?}")),
            Self::Insist(ask, _) => ask.operation(),
        }
    }

    fn directive(&self) -> Option<Directive> {
        Some(*self)
    }
}

impl Step {
    /// The directive that this step is, if it is one.
    #[must_use]
    pub fn directive(&self) -> Option<Directive> {
        let Self::Ask(Ask::Custom(request), _) = self else { return None };
        request.0.directive()
    }
}

/// The preparation in the scripts of `clients`; empty if they have none.
#[must_use]
pub fn preparation(clients: &[Client]) -> &'static [Stage] {
    match clients.first().and_then(|client| client.script.first()?.directive()) {
        Some(Directive::Prepare(stages)) => stages,
        Some(Directive::Insist(..)) | None => &[],
    }
}

impl Stage {
    /// The replicas that it acts on.
    pub(crate) fn replicas(&self) -> Vec<u8> {
        match *self {
            Self::Succeed(_, id)
            | Self::Send(_, id)
            | Self::Crash(id, _)
            | Self::Copy(id)
            | Self::SetClock(id, _)
            | Self::StepWallClock { replica: id, .. }
            | Self::TimeOut(id, _) => vec![id],
            Self::Delay(from, to) => vec![from, to],
            Self::Isolate(replicas) => replicas.to_vec(),
            Self::Reconnect
            | Self::RestartAll
            | Self::RepeatUpdates
            | Self::Wait(_)
            | Self::StartClocks(_) => Vec::new(),
        }
    }
}

/// The stage as a clause.
impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Succeed(ask, at) => {
                write!(f, "replica {at} is asked to {} until it succeeds", ask.operation())
            }
            Self::Send(ask, at) => write!(f, "replica {at} is asked to {}", ask.operation()),
            Self::Isolate([alone]) => write!(f, "replica {alone} is cut off"),
            Self::Isolate(replicas) => {
                let each: Vec<_> = replicas.iter().map(|id| format!("replica {id}")).collect();
                write!(f, "{} are cut off together", each.join(" and "))
            }
            Self::Reconnect => f.write_str("all links work, and replicas repeat their messages"),
            Self::Crash(replica, crash @ Crash::Permanent) => {
                write!(f, "replica {replica} {}", crash.phrase())
            }
            Self::Crash(replica, crash) => {
                write!(f, "replica {replica} {}, and starts again", crash.phrase())
            }
            Self::RestartAll => f.write_str("all replicas stop, and start again"),
            Self::Copy(replica) => write!(f, "the disk of replica {replica} is copied"),
            Self::RepeatUpdates => f.write_str("clients will send each update twice"),
            Self::Delay(from, to) => {
                write!(f, "messages from replica {from} to replica {to} are delayed")
            }
            Self::SetClock(replica, ticks) => {
                write!(f, "the clock of replica {replica} is set ahead by {ticks}")
            }
            Self::StartClocks(times) => {
                let each: Vec<_> = times.iter().map(i64::to_string).collect();
                write!(f, "the clocks start at {}", each.join(", "))
            }
            Self::StepWallClock { replica, tick, by } => {
                let (way, by) = (if *by < 0 { "back" } else { "ahead" }, by.unsigned_abs());
                write!(
                    f,
                    "the wall clock of replica {replica} will step {way} by {by} at its tick {tick}"
                )
            }
            Self::Wait(ticks) => write!(f, "the clocks advance by {ticks}"),
            Self::TimeOut(replica, timer) => {
                write!(f, "the timer {timer} of replica {replica} fires, if it is armed")
            }
        }
    }
}
