//! Translates Redis commands into operations of the store.
//!
//! A [`Planner`] says how each command of a connection is executed. Commands about the connection
//! are answered from a [`Session`]. A command on keys becomes a [`Task`], which names the
//! operations to run, but does no I/O itself.

use super::resp::{Arguments, Response, inner, outer};
pub use super::table::{COMMANDS, Command, Meaning, find};
pub use super::task::{Step, Task};
use crate::config::Users;
use crate::hosted::Contents;
pub use crate::hosted::guaranteed_followers;
use crate::native::Failure;
use crate::redis::command;
pub use crate::redis::command::{
    Access, Answered, Cursors, Ending, Expiry, Facts, Held, Kind, Look, Scan, Session, Shown,
    TimeForm, Updated, Wait, Watched, present_time,
};

/// How a command is executed.
#[derive(Debug)]
pub enum Plan {
    /// The response, if nothing has to be executed.
    Answer(Response),
    /// A command about the connection or the node.
    Connection(&'static Command, Arguments),
    /// A command about keys.
    Task(Task),
    /// A command that reads the local store.
    Look(Look),
    /// The command `WAIT`, which waits for acknowledgements from followers.
    Wait(Wait),
}

impl Plan {
    fn of(plan: command::Plan) -> Self {
        match plan {
            command::Plan::Answer(response) => Self::Answer(outer(response)),
            command::Plan::Connection(_, words) => {
                Self::Connection(find(&words[0]).expect("the planner has found it"), words)
            }
            command::Plan::Task(task) => Self::Task(Task::plain(task)),
            command::Plan::Transaction(transaction) => Self::Task(Task::transaction(transaction)),
            command::Plan::Look(command::Inspection::Look(look, _)) => Self::Look(look),
            command::Plan::Look(command::Inspection::Flush(_)) => {
                unreachable!("no command begins with it")
            }
            command::Plan::Wait(wait) => Self::Wait(wait),
        }
    }
}

/// Decides how each Redis command of one connection is executed, and queues the commands between
/// `MULTI` and `EXEC`.
///
/// # Examples
/// The caller executes the operations that a task asks for, and passes their outcomes back:
///
/// ```
/// use holdfast_models::vocabulary::{Operation, Outcome};
/// use holdfast_node::redis::commands::{Plan, Planner, Step};
/// use holdfast_node::redis::resp::Response;
///
/// let mut planner = Planner::new(false);
/// let Plan::Task(mut task) = planner.plan(vec![b"GET".to_vec(), b"packet".to_vec()]) else {
///     panic!("a command on keys becomes a task");
/// };
/// assert_eq!(task.begin(), Step::Ask(vec![Operation::Read { key: "packet".into() }]));
///
/// let found = Outcome::Found(Some("red".into()));
/// assert_eq!(task.resume(vec![Ok(found)]), Step::Answer(Response::bulk("red")));
/// ```
#[derive(Debug)]
pub struct Planner(command::Planner);

/// Plans a single command without a connection. Its first argument is its name.
#[must_use]
pub fn plan(arguments: Arguments) -> Plan {
    Planner::new(true).expiring(Expiry::Possible).plan(arguments)
}

impl Planner {
    /// A planner for a store with or without transactions.
    #[must_use]
    pub const fn new(transacts: bool) -> Self {
        Self(command::Planner::new(transacts))
    }

    /// Sets whether the store supports TTLs.
    #[must_use]
    pub fn expiring(self, expiry: Expiry) -> Self {
        Self(self.0.expiring(expiry))
    }

    /// Answers an invalid command. An open transaction fails, too.
    #[must_use]
    pub fn refuse(&mut self, response: Response) -> Plan {
        Plan::of(self.0.refuse(inner(response)))
    }

    /// Plans the next command. Its first argument is its name.
    #[must_use]
    pub fn plan(&mut self, arguments: Arguments) -> Plan {
        Plan::of(self.0.plan(arguments))
    }
}

/// The error for `failure`. All but `INDETERMINATE` mean that nothing was changed.
#[must_use]
pub fn failed(failure: Failure) -> Response {
    outer(command::failed(failure))
}

impl Session {
    /// Answers a command about the connection or the node.
    #[must_use]
    pub fn answer(
        &mut self,
        command: &Command,
        arguments: &Arguments,
        facts: &Facts<'_>,
    ) -> (Response, Ending) {
        let command::Meaning::Local(local) = command.inner().meaning else {
            return (Response::error("not a command of the connection"), Ending::Open);
        };
        let (response, ending) = self.respond(local, arguments, facts);
        (outer(response), ending)
    }
}

impl Access {
    /// The response to a connection that has to authenticate first.
    #[must_use]
    pub fn unknown() -> Response {
        outer(Self::no_auth())
    }

    /// Checks a command against the permissions. Removes the credentials from `HELLO`.
    ///
    /// # Errors
    /// With the response, if the command is refused or complete.
    pub fn judge(
        &mut self,
        arguments: &mut Arguments,
        users: Option<&Users>,
    ) -> Result<(), Response> {
        self.authorize(arguments, users).map_err(outer)
    }
}

impl Look {
    /// The response, given the contents of the local store.
    #[must_use]
    pub fn answer(&self, held: &Contents, cursors: &mut Cursors) -> Response {
        outer(self.respond(held, command::Database::FIRST, cursors))
    }
}
