//! Expiry times of keys (*deadlines* in the code): which clusters support them, and the forms in
//! which clients specify them.

use holdfast_models::vocabulary::{Clocks, Deadline, Timestamp, Until, Value};

use super::arguments::integer;
use crate::redis::codec::Response;
use crate::time;

/// Whether keys can have deadlines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// The store supports TTLs.
    Possible,
    /// TTLs are unsupported, because no log orders all updates.
    NoLog,
    /// TTLs are unsupported, because a tick of the leader's clock is not one millisecond.
    OtherTicks,
}

impl Expiry {
    /// Refuses the command or option `name` where keys cannot expire.
    pub(super) fn check(self, name: &str) -> Result<(), Response> {
        let reason = match self {
            Self::Possible => return Ok(()),
            Self::NoLog => {
                "keys expire only where one log has all updates: protocol = \"single-leader\" or \
                 \"multi-leader/certification\""
            }
            Self::OtherTicks => "keys expire only with tick = \"1ms\" in the cluster file",
        };
        Err(Response::Error(format!("NOTSUPPORTED {name}: {reason}")))
    }
}

/// The form in which a deadline is given or returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeForm {
    /// Seconds from now.
    Seconds,
    /// Milliseconds from now.
    Milliseconds,
    /// Seconds since 1970.
    AtSecond,
    /// Milliseconds since 1970.
    AtMillisecond,
}

impl TimeForm {
    /// The form of an option of `SET` or `GETEX`.
    pub(super) fn of(option: &[u8]) -> Option<Self> {
        Some(match option {
            b"EX" => Self::Seconds,
            b"PX" => Self::Milliseconds,
            b"EXAT" => Self::AtSecond,
            b"PXAT" => Self::AtMillisecond,
            _ => return None,
        })
    }

    /// The deadline that a command gives. One in the past is 0.
    pub(super) fn until(self, text: &[u8], name: &str) -> Result<Until, Response> {
        let number = integer(text)?;
        let thousands = match self {
            Self::Seconds | Self::AtSecond => 1_000,
            Self::Milliseconds | Self::AtMillisecond => 1,
        };
        let is_absolute = matches!(self, Self::AtSecond | Self::AtMillisecond);
        // As in Redis, adding the current time must not overflow.
        let most = i64::MAX - i64::try_from(present_time().0).unwrap_or(i64::MAX);
        let number = number.checked_mul(thousands).filter(|number| is_absolute || *number <= most);
        let number = number.ok_or_else(|| invalid_time(name))?;
        let number = u64::try_from(number).unwrap_or(0);
        Ok(match self {
            Self::Seconds | Self::Milliseconds => Until::After(number),
            Self::AtSecond | Self::AtMillisecond => Until::At(Timestamp(number)),
        })
    }

    /// Like [`Self::until`], for a command that rejects a time of zero or less.
    pub(super) fn until_later(self, text: &[u8], name: &str) -> Result<Until, Response> {
        match self.until(text, name)? {
            Until::After(0) | Until::At(Timestamp(0)) => Err(invalid_time(name)),
            until => Ok(until),
        }
    }

    /// The response for a value and its deadline.
    pub(super) fn answer(
        self,
        value: Option<&Value>,
        deadline: Option<&Value>,
        clocks: Clocks,
    ) -> Response {
        let Some(deadline) = deadline.and_then(Deadline::of).filter(|_| value.is_some()) else {
            return Response::Integer(if value.is_some() { -1 } else { -2 });
        };
        let number = match self {
            Self::Seconds => clocks.until(deadline).saturating_add(500) / 1_000,
            Self::Milliseconds => clocks.until(deadline),
            Self::AtSecond => clocks.time_of(deadline).0.saturating_add(500) / 1_000,
            Self::AtMillisecond => clocks.time_of(deadline).0,
        };
        Response::Integer(i64::try_from(number).unwrap_or(i64::MAX))
    }
}

/// This node's time of day, and the cluster time that was read from its register. A store that has
/// never had a TTL has none.
pub(crate) fn clocks(cluster_time: Option<&Value>) -> Clocks {
    let wall = present_time();
    Clocks::new(wall, cluster_time.and_then(Deadline::of).map_or(wall, Deadline::reading))
}

/// The time of this node, in milliseconds since 1970.
#[must_use]
pub fn present_time() -> Timestamp {
    let since = time::of_day();
    Timestamp(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}

fn invalid_time(name: &str) -> Response {
    Response::error(format!("invalid expire time in '{name}' command"))
}
