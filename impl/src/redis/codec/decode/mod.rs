//! An incremental decoder of commands.

use std::fmt;
use std::ops::Range;

use holdfast_models::vocabulary::decimal;

use super::inline::split;
use crate::bounds::MAX_VALUE;

/// A command: its name and its arguments.
pub(crate) type Arguments = Vec<Vec<u8>>;

/// The memory that an argument takes beside its bytes, also as a part of a planned command.
const OVERHEAD: usize = 128;

/// The memory of a command, in bytes.
pub(crate) fn memory_of(arguments: &Arguments) -> usize {
    arguments.iter().map(|argument| argument.len() + OVERHEAD).sum()
}

/// Limits on the size of a command, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Limits {
    /// The maximum number of arguments, the name included.
    pub arguments: usize,
    /// The maximum length of one argument.
    pub bulk: usize,
    /// The maximum length of all arguments together.
    pub command: usize,
    /// The maximum length of a line: an inline command, or a length.
    pub line: usize,
}

impl Limits {
    /// The limits for clients that have not authenticated, as in Redis.
    pub(crate) const STRANGERS: Self =
        Self { arguments: 10, bulk: 16 << 10, command: 64 << 10, line: 16 << 10 };
}

impl Default for Limits {
    fn default() -> Self {
        Self { arguments: 1 << 20, bulk: MAX_VALUE, command: 64 << 20, line: 64 << 10 }
    }
}

/// The longest argument that is accepted at all, as in Redis. An argument that exceeds only a lower
/// limit is skipped, and the connection stays open.
const LONGEST_BULK: usize = 512 << 20;

/// Why the data is not a valid command. Except after [`Self::TooLarge`] the connection has to be
/// closed, since the beginning of the next command is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProtocolError {
    /// The number of arguments is invalid or above the limit.
    ArgumentCount,
    /// The length of an argument is invalid or above the limit.
    BulkLength,
    /// An argument begins with this byte instead of `$`.
    Expected(u8),
    /// An argument is longer than stated.
    BulkEnd,
    /// A line exceeds the limit.
    LineLength,
    /// An argument or a whole command exceeds the limit. It is skipped.
    TooLarge,
    /// An inline command has unbalanced quotes.
    Quotes,
}

impl fmt::Display for ProtocolError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Protocol error: ")?;
        match self {
            Self::ArgumentCount => write!(f, "invalid multibulk length"),
            Self::BulkLength => write!(f, "invalid bulk length"),
            Self::Expected(found) => {
                write!(f, "expected '$', got '{}'", char::from(*found).escape_default())
            }
            Self::BulkEnd => write!(f, "a bulk string is longer than its length says"),
            Self::LineLength => write!(f, "too big inline request"),
            Self::TooLarge => write!(f, "too big request"),
            Self::Quotes => write!(f, "unbalanced quotes in request"),
        }
    }
}

impl std::error::Error for ProtocolError {}

impl ProtocolError {
    /// Whether the connection has to be closed.
    #[must_use]
    pub(crate) const fn is_final(self) -> bool {
        match self {
            Self::TooLarge => false,
            Self::ArgumentCount
            | Self::BulkLength
            | Self::Expected(_)
            | Self::BulkEnd
            | Self::LineLength
            | Self::Quotes => true,
        }
    }
}

/// The memory that the buffer keeps after a long command.
const KEPT: usize = 16 << 10;

/// The decoder of one connection.
pub(crate) struct Decoder {
    limits: Limits,
    buffer: Vec<u8>,
    /// The length of the decoded part of the buffer.
    start: usize,
    /// The length of the part after `start` that has no end of a line.
    searched: usize,
    command: Partial,
    /// The name of the last skipped command, if it was short enough to be one.
    skipped: Vec<u8>,
    failure: Option<ProtocolError>,
}

/// A command that has arrived in part.
#[derive(Default)]
struct Partial {
    arguments: Arguments,
    missing: usize,
    /// The length of the next argument, if it is known.
    bulk: Option<usize>,
    bytes: usize,
    /// Whether the command exceeds a limit: then its content is skipped.
    is_too_large: bool,
}

impl Decoder {
    /// Creates a decoder that enforces `limits`.
    #[must_use]
    pub(crate) fn new(limits: Limits) -> Self {
        let (buffer, command, skipped) = Default::default();
        Self { limits, buffer, start: 0, searched: 0, command, skipped, failure: None }
    }

    /// Changes the limits for what follows.
    pub(crate) const fn limit(&mut self, limits: Limits) {
        self.limits = limits;
    }

    /// Adds received bytes.
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        if self.start > 0 {
            self.buffer.drain(..self.start);
            self.start = 0;
        }
        self.buffer.extend_from_slice(bytes);
    }

    /// The number of bytes that are not decoded yet.
    #[must_use]
    pub(crate) fn buffered(&self) -> usize {
        self.buffer.len() - self.start
    }

    /// The memory of the unfinished command, in bytes.
    pub(crate) fn held(&self) -> usize {
        let Partial { arguments, bytes, bulk, is_too_large, .. } = &self.command;
        let complete = if *is_too_large { 0 } else { bytes - bulk.unwrap_or(0) };
        self.buffer.capacity().saturating_sub(KEPT) + complete + arguments.len() * OVERHEAD
    }

    /// Treats the unfinished command as [too large](ProtocolError::TooLarge), and frees its memory.
    /// Returns whether there was one that can be skipped.
    pub(crate) fn skip(&mut self) -> bool {
        if self.command.missing == 0 || self.command.is_too_large {
            return false;
        }
        self.drop_arguments();
        if let Some(length) = self.command.bulk {
            self.pass_over(length);
        }
        self.shrink();
        true
    }

    /// The name of the last command that was too large.
    pub(crate) fn skipped(&self) -> &[u8] {
        &self.skipped
    }

    fn drop_arguments(&mut self) {
        if !std::mem::replace(&mut self.command.is_too_large, true) {
            let name = std::mem::take(&mut self.command.arguments).into_iter().next();
            self.skipped = name.filter(|name| name.len() < OVERHEAD).unwrap_or_default();
        }
    }

    fn shrink(&mut self) {
        self.buffer.drain(..std::mem::take(&mut self.start));
        self.buffer.shrink_to(KEPT);
    }

    /// The next command, if it has arrived completely.
    ///
    /// # Errors
    /// If the data is invalid. After a final error, every call returns it.
    pub(crate) fn decode(&mut self) -> Result<Option<Arguments>, ProtocolError> {
        if let Some(failure) = self.failure {
            return Err(failure);
        }
        let decoded = self.advance();
        if let Err(failure) = decoded {
            self.failure = Some(failure).filter(|failure| failure.is_final());
        }
        let was_long = self.start > 2 * KEPT && self.start > self.buffered();
        if self.buffered() == 0 || was_long {
            self.shrink();
        }
        decoded
    }

    fn advance(&mut self) -> Result<Option<Arguments>, ProtocolError> {
        loop {
            if self.command.missing > 0 {
                if !self.argument()? {
                    return Ok(None);
                }
                if self.command.missing == 0 {
                    let command = std::mem::take(&mut self.command);
                    if command.is_too_large {
                        return Err(ProtocolError::TooLarge);
                    }
                    return Ok(Some(command.arguments));
                }
                continue;
            }
            let Some(line) = self.line()? else { return Ok(None) };
            let line = &self.buffer[line];
            if let Some(count) = line.strip_prefix(b"*") {
                let count = decimal(count).ok_or(ProtocolError::ArgumentCount)?;
                // Empty and negative counts are ignored, as in Redis.
                let count = usize::try_from(count.max(0)).unwrap_or(usize::MAX);
                if count > self.limits.arguments {
                    return Err(ProtocolError::ArgumentCount);
                }
                self.command = Partial { missing: count, ..Partial::default() };
            } else {
                let arguments = split(line).ok_or(ProtocolError::Quotes)?;
                if arguments.len() > self.limits.arguments {
                    return Err(ProtocolError::ArgumentCount);
                }
                if !arguments.is_empty() {
                    return Ok(Some(arguments));
                }
            }
        }
    }

    /// Decodes the next argument or its length. Returns whether there was enough data.
    fn argument(&mut self) -> Result<bool, ProtocolError> {
        let Some(length) = self.command.bulk else {
            // Checked before the end of the line arrives, since it may never arrive.
            if let Some(first) = self.buffer.get(self.start).filter(|first| **first != b'$') {
                return Err(ProtocolError::Expected(*first));
            }
            let Some(line) = self.line()? else { return Ok(false) };
            let length = self.buffer[line].strip_prefix(b"$").and_then(decimal);
            let length = length.and_then(|length| usize::try_from(length).ok());
            let length = length.filter(|length| *length <= LONGEST_BULK);
            let length = length.ok_or(ProtocolError::BulkLength)?;
            self.command.bytes = self.command.bytes.saturating_add(length);
            if length > self.limits.bulk || self.command.bytes > self.limits.command {
                self.drop_arguments();
            }
            self.command.bulk = Some(length);
            return Ok(true);
        };
        let length = if self.command.is_too_large { self.pass_over(length) } else { length };
        let rest = &self.buffer[self.start..];
        let Some((bulk, rest)) = rest.split_at_checked(length) else { return Ok(false) };
        if !b"\r\n".starts_with(&rest[..rest.len().min(2)]) {
            return Err(ProtocolError::BulkEnd);
        }
        if rest.len() < 2 {
            return Ok(false);
        }
        if !self.command.is_too_large {
            self.command.arguments.push(bulk.to_vec());
        }
        self.command.missing -= 1;
        self.command.bulk = None;
        self.start += length + 2;
        self.searched = 0;
        Ok(true)
    }

    /// Skips the received part of an argument. Returns the length of the rest.
    fn pass_over(&mut self, length: usize) -> usize {
        let passed = length.min(self.buffered());
        self.start += passed;
        self.command.bulk = Some(length - passed);
        length - passed
    }

    /// The next line in the buffer, without its line feed and an optional carriage return.
    fn line(&mut self) -> Result<Option<Range<usize>>, ProtocolError> {
        let rest = &self.buffer[self.start..];
        let unsearched = &rest[self.searched..];
        let end = unsearched.iter().position(|byte| *byte == b'\n').map(|at| at + self.searched);
        if end.unwrap_or(rest.len()) > self.limits.line {
            return Err(ProtocolError::LineLength);
        }
        let Some(end) = end else {
            self.searched = rest.len();
            return Ok(None);
        };
        let line = self.start..self.start + end - usize::from(rest[..end].ends_with(b"\r"));
        self.start += end + 1;
        self.searched = 0;
        Ok(Some(line))
    }
}

#[cfg(test)]
mod tests;
