//! Plans the commands of one connection in order. It knows the selected database, and whether a
//! transaction is open.

use holdfast_models::vocabulary::decimal;

use super::database::{Database, out_of_range};
use super::deadline::Expiry;
use super::plan::{Plan, Planned, plan_alone};
use super::queue::{Pending, Queue};
use super::scope::{Scope, lacking};
use super::scripts::{COMPILING, Invocation, Scripts, manage};
use super::table::{Command, Local, Meaning, find};
use super::task::Task;
use super::transaction::{Queued, Transaction};
use crate::hosted::Need;
use crate::native::MAX_VALUE;
use crate::redis::codec::{Arguments, Response};
use crate::redis::lua::Timer;

/// The planner of one connection, with its open transaction.
#[derive(Debug)]
pub(crate) struct Planner {
    transacts: bool,
    scope: Scope,
    queue: Option<Queue>,
    /// Whether the client has selected a database that does not exist. Commands about keys are
    /// refused then.
    is_elsewhere: bool,
    is_watching: bool,
    /// The database before the last `EXEC`, if that selects another one and has not ended.
    left: Option<Database>,
    /// Whether `MULTI` was refused, and neither `EXEC` nor `DISCARD` has followed. Libraries send a
    /// whole transaction before they read any response, so its commands must not run.
    is_refusing: bool,
    /// The node's cache.
    scripts: Scripts,
    /// Whether the connection's scripts may write.
    pub(crate) may_write: bool,
    /// Whether the next update joins the connection's earlier ones in a batch.
    pub(crate) batches: bool,
    /// The name of the last command, if it is in the table.
    pub(crate) name: &'static str,
    /// Whether the last command was meant to watch keys.
    pub(crate) watches: bool,
}

impl Planner {
    /// A planner for a store with or without transactions, which scripts, collections and
    /// databases all require.
    #[must_use]
    pub(crate) const fn new(transacts: bool, scripts: Scripts) -> Self {
        let scope = Scope {
            expiry: Expiry::NoLog,
            longest: MAX_VALUE,
            has_collections: transacts,
            reads_may_lag: false,
            lacks: &[],
            database: Database::FIRST,
        };
        Self {
            transacts,
            scope,
            queue: None,
            is_elsewhere: false,
            is_watching: false,
            left: None,
            is_refusing: false,
            scripts,
            may_write: true,
            batches: false,
            name: "",
            watches: false,
        }
    }

    /// Sets whether the store supports TTLs.
    #[must_use]
    pub(crate) fn expiring(self, expiry: Expiry) -> Self {
        Self { scope: Scope { expiry, ..self.scope }, ..self }
    }

    /// Sets what the protocol lacks, and whether its reads may be stale.
    pub(crate) fn lacking(self, lacks: &'static [Need], reads_may_lag: bool) -> Self {
        Self { scope: Scope { lacks, reads_may_lag, ..self.scope }, ..self }
    }

    /// Sets the maximum length of values.
    pub(crate) fn limited(self, longest: usize) -> Self {
        Self { scope: Scope { longest, ..self.scope }, ..self }
    }

    pub(crate) const fn database(&self) -> Database {
        self.scope.database
    }

    /// Answers an invalid command. An open transaction fails, too.
    #[must_use]
    pub(crate) fn refuse(&mut self, response: Response) -> Plan {
        match &mut self.queue {
            Some(queue) => queue.refuse(response),
            None => Plan::Answer(response),
        }
    }

    /// The same for a command called `name` that does not reach [`Self::plan`].
    #[must_use]
    pub(crate) fn refuse_unplanned(&mut self, name: &[u8], response: Response) -> Plan {
        self.begin(name);
        self.refuse(response)
    }

    fn begin(&mut self, name: &[u8]) {
        self.name = find(name).map_or("", |it| it.name);
        self.watches = self.name == "watch" && self.transacts && self.queue.is_none();
    }

    /// Whether commands are queued for an `EXEC` that can still succeed.
    pub(crate) fn has_queue(&self) -> bool {
        self.queue.as_ref().is_some_and(|queue| queue.commands.is_some())
    }

    /// Whether the next command cannot be planned yet, because its database depends on the result
    /// of an `EXEC`.
    pub(crate) const fn awaits_exec(&self) -> bool {
        self.left.is_some()
    }

    /// Notes the response to the last command that was planned. A failed `EXEC` selects nothing.
    pub(crate) fn on_last_response(&mut self, response: &Response) {
        if let Some(left) = self.left.take().filter(|_| !matches!(response, Response::Array(_))) {
            self.scope.database = left;
        }
    }

    /// Lets the open transaction fail, if there is one.
    pub(crate) fn abort_queue(&mut self) {
        self.queue.iter_mut().for_each(|queue| queue.commands = None);
    }

    /// Plans the next command. Its first argument is its name.
    #[must_use]
    pub(crate) fn plan(&mut self, arguments: Arguments) -> Plan {
        let bytes = arguments.iter().map(Vec::len).sum();
        self.begin(arguments.first().map_or(&[], Vec::as_slice));
        self.watches &= arguments.len() > 1;
        let planned = plan_alone(arguments, self.scope);
        if matches!(planned, Planned::Multi | Planned::Exec | Planned::Discard) {
            self.is_refusing = !self.transacts && matches!(planned, Planned::Multi);
        }
        match (planned, &mut self.queue) {
            (Planned::Plan(Plan::Connection(Local::Select, words)), _) => self.select(words, bytes),
            (Planned::Plan(plan @ Plan::Connection(Local::Reset | Local::Quit, _)), _) => {
                (self.queue, self.scope.database, self.is_elsewhere, self.is_watching) =
                    Default::default();
                self.is_refusing = false;
                plan
            }
            (Planned::Invalid(response), None) => Plan::Answer(response),
            (
                Planned::Plan(plan @ (Plan::Answer(_) | Plan::Connection(..) | Plan::Wait(_))),
                None,
            ) => plan,
            (Planned::Plan(_), _) if self.is_refusing => Plan::Answer(in_refused_transaction()),
            (_, _) if self.is_elsewhere => Plan::Answer(out_of_range(self.scope.databases())),
            (Planned::Plan(Plan::Task(task)), None) if self.transacts => self.plan_task(task),
            (Planned::Plan(Plan::Look(look)), None) if self.transacts => {
                Plan::Task(Task::before(look))
            }
            (Planned::Plan(plan), None) => plan,
            (_, _) if !self.transacts => Plan::Answer(lacking(self.name, Need::Log)),
            (Planned::Script(command, arguments), _) => self.plan_script(command, arguments, bytes),
            (Planned::Multi, queue @ None) => {
                *queue = Some(Queue::new(self.scope.database));
                Plan::Answer(Response::OK)
            }
            (Planned::Multi, Some(_)) => refused("MULTI calls can not be nested"),
            (Planned::Exec, None) => refused("EXEC without MULTI"),
            (Planned::Discard, None) => refused("DISCARD without MULTI"),
            (Planned::Exec, Some(queue)) => match queue.commands.take() {
                Some(commands) => self.exec(commands),
                None => {
                    let text = "EXECABORT Transaction discarded because of previous errors.";
                    self.discard(Response::Error(text.to_owned()))
                }
            },
            (Planned::Discard, Some(_)) | (Planned::Unwatch, None) => self.discard(Response::OK),
            (Planned::Watch(keys), None) => {
                self.is_watching = true;
                Plan::Task(Task::watch(keys))
            }
            (Planned::Watch(_), Some(_)) => refused("WATCH inside MULTI is not allowed"),
            // `EXEC` drops all watched keys anyway.
            (Planned::Unwatch, Some(queue)) => queue.answer(Response::OK, bytes),
            (Planned::Invalid(response), Some(queue)) => queue.answer(response, bytes),
            (Planned::Plan(plan), Some(queue)) => queue.take(self.name, plan, bytes),
        }
    }

    fn plan_task(&self, task: Task) -> Plan {
        if task.reads_before_writing()
            || task.is_typed()
            || task.writes_marked()
            || self.batches && task.may_be_batched()
        {
            Plan::Transaction(Transaction::single(Queued::Task(task), self.scope))
        } else {
            task.guarded(self.scope).together().map_or_else(Plan::Answer, Plan::Task)
        }
    }

    fn select(&mut self, words: Arguments, bytes: usize) -> Plan {
        match (Database::parse(&words[1], self.scope.databases()), &mut self.queue) {
            (Err(error), Some(queue)) => queue.refuse(error),
            (Ok(database), Some(queue)) => {
                self.scope.database = database;
                queue.answer(Response::OK, bytes)
            }
            (selected, None) => {
                if decimal(&words[1]).is_some() {
                    self.is_elsewhere = selected.is_err();
                }
                match selected {
                    _ if !self.scope.has_collections => Plan::Connection(Local::Select, words),
                    Ok(database) => {
                        self.scope.database = database;
                        Plan::Answer(Response::OK)
                    }
                    Err(error) => Plan::Answer(error),
                }
            }
        }
    }

    /// Drops the open transaction and all watched keys.
    fn discard(&mut self, response: Response) -> Plan {
        self.scope.database = self.queue.take().map_or(self.scope.database, |queue| queue.database);
        self.is_watching = false;
        Plan::Task(Task::unwatch(response))
    }

    fn exec(&mut self, commands: Vec<Pending>) -> Plan {
        self.left = self.queue.take().map(|it| it.database).filter(|it| *it != self.scope.database);
        self.is_watching = false;
        let timer = Timer::new(COMPILING);
        let commands = commands.into_iter().map(|pending| match pending {
            Pending::Ready(queued) => queued,
            Pending::Script(command, words, database) => {
                self.use_cache(command, (words, database), &timer)
            }
        });
        Plan::Transaction(Transaction::exec(commands.collect(), self.scope))
    }

    fn plan_script(&mut self, command: &'static Command, words: Arguments, bytes: usize) -> Plan {
        let is_flush = !command.runs_script() && words[1].eq_ignore_ascii_case(b"flush");
        match &mut self.queue {
            Some(queue) if is_flush && self.is_watching => {
                // The cache is emptied before it is known whether `EXEC` succeeds.
                let text = "NOTSUPPORTED SCRIPT FLUSH in a transaction with watched keys";
                queue.refuse(Response::Error(text.to_owned()))
            }
            Some(queue) => queue.keep(Pending::Script(command, words, self.scope.database), bytes),
            None => {
                match self.use_cache(command, (words, self.scope.database), &Timer::new(COMPILING))
                {
                    Queued::Answer(response) => Plan::Answer(response),
                    script => Plan::Transaction(Transaction::single(script, self.scope)),
                }
            }
        }
    }

    /// The cache is used while planning, so the commands of a pipeline find the scripts that
    /// earlier ones have loaded.
    fn use_cache(
        &self,
        command: &Command,
        (words, database): (Arguments, Database),
        timer: &Timer,
    ) -> Queued {
        let cache = &self.scripts;
        if let Meaning::Eval(eval) = command.meaning {
            Invocation::of(eval, (words, database), (cache, timer), self.may_write)
                .map_or_else(Queued::Answer, Queued::Script)
        } else {
            Queued::Answer(manage(&words, (cache, timer), self.may_write))
        }
    }
}

fn in_refused_transaction() -> Response {
    let text = "NOTSUPPORTED MULTI was refused, so commands are refused until EXEC or DISCARD";
    Response::Error(text.to_owned())
}

fn refused(text: &str) -> Plan {
    Plan::Answer(Response::error(text))
}
