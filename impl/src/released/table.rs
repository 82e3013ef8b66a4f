//! The released table of commands. It is computed from the node's own.

use crate::redis::command::{self, Kind, Local, TimeForm};

/// Identifies a command. Newer commands reuse the variant of the most similar command, and differ
/// in [`Command::name`]. `SCRIPT` uses `Command`, `SENTINEL` uses `Role`, and commands that run as
/// transactions, such as `EVAL` and `HSET`, use `Exec`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the commands, which the table explains")]
pub enum Meaning {
    Append,
    Auth,
    Call,
    Client,
    Command,
    Config,
    DbSize,
    Decr,
    DecrBy,
    Del,
    Discard,
    Echo,
    Exec,
    Exists,
    Expire(TimeForm),
    FlushAll,
    FlushDb,
    Get,
    GetDel,
    GetEx,
    GetSet,
    Hello,
    Incr,
    IncrBy,
    Info,
    MGet,
    MSet,
    Multi,
    Persist,
    Ping,
    Quit,
    Quorum,
    Reset,
    Resolve,
    Role,
    SAdd,
    SCard,
    SIsMember,
    SMembers,
    SRem,
    Scan,
    Select,
    Set,
    SetEx(TimeForm),
    SetNx,
    Siblings,
    StrLen,
    Time,
    Touch,
    Ttl(TimeForm),
    Type,
    Unlink,
    Unwatch,
    Wait,
    Watch,
}

/// The description of a supported Redis command.
#[derive(Clone, Copy, Debug)]
pub struct Command {
    /// The command's name, in lower case.
    pub name: &'static str,
    /// Identifies the command in a `match`.
    pub meaning: Meaning,
    /// The number of arguments, including the name. As in Redis, `-n` means at least `n`.
    pub arity: i64,
    /// The command's category, such as a read or a write.
    pub kind: Kind,
    /// The index of the first key, that of the last one (from the end if negative), and the step.
    /// All 0 without keys.
    pub keys: (i64, i64, i64),
    /// The syntax of the arguments, as the manual shows it.
    pub usage: &'static str,
    /// The command's description in the manual.
    pub summary: &'static str,
}

impl Command {
    /// Whether the command accepts this number of arguments, its name included.
    #[must_use]
    pub fn takes(&self, arguments: usize) -> bool {
        command::Command { arity: self.arity, ..*self.inner() }.takes(arguments)
    }

    /// The node's row with its meaning, and if possible with its name.
    pub(super) fn inner(&self) -> &'static command::Command {
        let rank =
            |it: &&command::Command| (outer(it.meaning) != self.meaning, it.name != self.name);
        command::COMMANDS.iter().min_by_key(rank).expect("there are commands")
    }

    const fn of(row: command::Command) -> Self {
        let command::Command { name, meaning, arity, kind, keys, usage, summary } = row;
        Self { name, meaning: outer(meaning), arity, kind, keys, usage, summary }
    }
}

/// All commands, by name.
pub const COMMANDS: &[Command] = &{
    let mut rows = [Command::of(command::COMMANDS[0]); command::COMMANDS.len()];
    let mut at = 1;
    while at < rows.len() {
        rows[at] = Command::of(command::COMMANDS[at]);
        at += 1;
    }
    rows
};

/// Looks a command up by its name, ignoring case.
#[must_use]
pub fn find(name: &[u8]) -> Option<&'static Command> {
    COMMANDS.iter().find(|command| command.name.as_bytes().eq_ignore_ascii_case(name))
}

const fn outer(meaning: command::Meaning) -> Meaning {
    use command::Meaning as M;
    match meaning {
        M::Append => Meaning::Append,
        M::Local(Local::Auth) => Meaning::Auth,
        M::Call => Meaning::Call,
        M::Local(Local::Client) => Meaning::Client,
        M::Local(Local::Command) | M::Script => Meaning::Command,
        M::Local(Local::Config) => Meaning::Config,
        M::DbSize => Meaning::DbSize,
        M::Decr => Meaning::Decr,
        M::DecrBy => Meaning::DecrBy,
        M::Del => Meaning::Del,
        M::Discard => Meaning::Discard,
        M::Local(Local::Echo) => Meaning::Echo,
        M::Exec | M::Eval(_) | M::Typed(_) => Meaning::Exec,
        M::Exists => Meaning::Exists,
        M::Expire(form) => Meaning::Expire(form),
        M::FlushAll => Meaning::FlushAll,
        M::FlushDb => Meaning::FlushDb,
        M::Get => Meaning::Get,
        M::GetDel => Meaning::GetDel,
        M::GetEx => Meaning::GetEx,
        M::GetSet => Meaning::GetSet,
        M::Local(Local::Hello) => Meaning::Hello,
        M::Incr => Meaning::Incr,
        M::IncrBy => Meaning::IncrBy,
        M::Local(Local::Info) => Meaning::Info,
        M::MGet => Meaning::MGet,
        M::MSet => Meaning::MSet,
        M::Multi => Meaning::Multi,
        M::Persist => Meaning::Persist,
        M::Local(Local::Ping) => Meaning::Ping,
        M::Local(Local::Quit) => Meaning::Quit,
        M::Local(Local::Quorum) => Meaning::Quorum,
        M::Local(Local::Reset) => Meaning::Reset,
        M::Resolve => Meaning::Resolve,
        M::Local(Local::Role | Local::Sentinel) => Meaning::Role,
        M::SAdd => Meaning::SAdd,
        M::SCard => Meaning::SCard,
        M::SIsMember => Meaning::SIsMember,
        M::SMembers => Meaning::SMembers,
        M::SRem => Meaning::SRem,
        M::Scan => Meaning::Scan,
        M::Local(Local::Select) => Meaning::Select,
        M::Set => Meaning::Set,
        M::SetEx(form) => Meaning::SetEx(form),
        M::SetNx => Meaning::SetNx,
        M::Siblings => Meaning::Siblings,
        M::StrLen => Meaning::StrLen,
        M::Local(Local::Time) => Meaning::Time,
        M::Touch => Meaning::Touch,
        M::Ttl(form) => Meaning::Ttl(form),
        M::Type => Meaning::Type,
        M::Unlink => Meaning::Unlink,
        M::Unwatch => Meaning::Unwatch,
        M::Wait => Meaning::Wait,
        M::Watch => Meaning::Watch,
    }
}
