//! The errors with which a command can end instead of producing a result.

use std::fmt;
use std::io;

/// The exit code for invalid usage.
pub const WRONG_USAGE: u8 = 2;

/// Why a command ended without a result.
#[derive(Debug)]
pub enum Failure {
    /// The command line is invalid, or names something that does not exist.
    Usage(String),
    /// A call to the operating system failed.
    System {
        /// What the program was doing, for the error message.
        doing: String,
        /// The operating system's error.
        source: io::Error,
    },
    /// The reader of the output has closed it. This is not reported.
    Hangup,
}

impl Failure {
    /// Turns an error into a `Failure` with the operation `doing`.
    pub fn while_doing(doing: impl Into<String>) -> impl FnOnce(io::Error) -> Self {
        let doing = doing.into();
        move |source| Self::System { doing, source }
    }

    /// Whether the error should be printed.
    #[must_use]
    pub const fn is_worth_a_word(&self) -> bool {
        !matches!(self, Self::Hangup)
    }

    /// The exit code with which the process should end.
    #[must_use]
    pub const fn exit_code(&self) -> u8 {
        WRONG_USAGE
    }
}

/// Converts an error in writing the output. For a file, use `while_doing`, so that the message can
/// name the file.
impl From<io::Error> for Failure {
    fn from(source: io::Error) -> Self {
        if source.kind() == io::ErrorKind::BrokenPipe {
            return Self::Hangup;
        }
        Self::System { doing: "writing the output".to_owned(), source }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(said) => f.write_str(said),
            Self::System { doing, source } => write!(f, "{doing}: {source}"),
            Self::Hangup => f.write_str("the output was closed"),
        }
    }
}

impl std::error::Error for Failure {}
