//! Classifies steps by kind, so that a coverage report can say which messages, timers and faults
//! occurred.

use std::fmt;

use crate::{Action, Body, Crash, Narrate};

/// A kind of step: a kind of the protocol's messages or timers, or an action of clients or the
/// environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// A client sends a request.
    Ask,
    /// A client's request arrives.
    Request,
    /// A reply arrives.
    Reply,
    /// A client notifies another.
    Tell,
    /// A client retries.
    Retry,
    /// A client times out.
    GiveUp,
    /// A message of this kind arrives.
    Message(&'static str),
    /// A message is lost.
    Loss,
    /// A timer of this kind fires.
    Timer(&'static str),
    /// A replica crashes between two steps.
    Crash(Crash),
    /// A replica crashes in the middle of a step.
    CrashDuring(Crash),
    /// A replica restarts.
    Restart,
    /// A disk is flushed.
    Flush,
    /// A disk is copied.
    Copy,
    /// Clocks advance.
    Tick,
    /// A clock is set.
    SetClock,
    /// The partition appears.
    Cut,
    /// The partition heals.
    Heal,
    /// The faults end.
    Stabilize,
}

impl Kind {
    /// Every kind of step of a protocol, in the order in which they are listed. The end of faults
    /// is none of them: it is no event, but the start of what liveness is about.
    #[must_use]
    pub fn all<P: Narrate>() -> Vec<Self> {
        let mut all =
            vec![Self::Ask, Self::Request, Self::Reply, Self::Tell, Self::Retry, Self::GiveUp];
        all.extend(P::MESSAGE_KINDS.iter().copied().map(Self::Message));
        all.push(Self::Loss);
        all.extend(P::TIMER_KINDS.iter().copied().map(Self::Timer));
        for crash in Crash::ANYTIME {
            all.extend([Self::Crash(crash), Self::CrashDuring(crash)]);
        }
        all.extend([Self::Crash(Crash::Forgetful), Self::Restart, Self::Flush, Self::Copy]);
        all.extend([Self::Tick, Self::SetClock, Self::Cut, Self::Heal]);
        all
    }

    /// The kind of an action.
    #[must_use]
    pub fn of<P: Narrate>(action: &Action<P>) -> Self {
        match action {
            Action::Ask { .. } => Self::Ask,
            Action::Tell { .. } => Self::Tell,
            Action::Retry { .. } => Self::Retry,
            Action::GiveUp { .. } => Self::GiveUp,
            Action::Deliver(envelope) => match &envelope.body {
                Body::Message(message) => Self::Message(P::message_kind(message)),
                Body::Request(_) => Self::Request,
                Body::Reply(_) => Self::Reply,
            },
            Action::Lose(_) => Self::Loss,
            Action::Fire { timer, .. } => Self::Timer(P::timer_kind(*timer)),
            Action::CrashDuring { crash, .. } => Self::CrashDuring(*crash),
            Action::Crash { crash, .. } => Self::Crash(*crash),
            Action::Restart { .. } => Self::Restart,
            Action::Flush { .. } => Self::Flush,
            Action::Copy { .. } => Self::Copy,
            Action::Tick { .. } => Self::Tick,
            Action::SetClock { .. } => Self::SetClock,
            Action::Cut => Self::Cut,
            Action::Heal => Self::Heal,
            Action::Stabilize => Self::Stabilize,
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ask => f.write_str("client asks"),
            Self::Request => f.write_str("request arrives"),
            Self::Reply => f.write_str("reply arrives"),
            Self::Tell => f.write_str("client tells another"),
            Self::Retry => f.write_str("client asks again"),
            Self::GiveUp => f.write_str("client stops waiting"),
            Self::Message(kind) => write!(f, "message: {kind}"),
            Self::Loss => f.write_str("message is lost"),
            Self::Timer(kind) => write!(f, "timer: {kind}"),
            Self::Crash(crash) => write!(f, "crash of {crash}"),
            Self::CrashDuring(crash) => write!(f, "crash of {crash}, during a step"),
            Self::Restart => f.write_str("restart"),
            Self::Flush => f.write_str("sync"),
            Self::Copy => f.write_str("disk is copied"),
            Self::Tick => f.write_str("clock ticks"),
            Self::SetClock => f.write_str("clock is set"),
            Self::Cut => f.write_str("partition appears"),
            Self::Heal => f.write_str("partition heals"),
            Self::Stabilize => f.write_str("faults end"),
        }
    }
}

impl fmt::Display for Crash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Clean => "a process",
            Self::Unclean => "a machine",
            Self::Amnesia => "a disk",
            Self::Forgetful => "a disk, to an older copy",
            Self::Permanent => "a replica, for good",
        })
    }
}
