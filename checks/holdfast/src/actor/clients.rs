//! Translates between the requests of Holdfast's clients and the messages of an actor.

use std::fmt::{Debug, Display};
use std::str::FromStr;

use holdfast_contract::vocabulary::{
    ClientId, Key, Operation, Outcome, Reply, Request, RequestId, Value,
};
use stateright::actor::register::RegisterMsg;

/// Translates between Holdfast's clients and an actor whose messages have the type `M`.
pub trait Clients<M> {
    /// Converts a client's request into a message for the actor.
    ///
    /// # Errors
    /// If the actor has no message for the request. The error's text completes the sentence "the
    /// adapter does not support ...".
    fn request(client: ClientId, request: &Request) -> Result<M, String>;

    /// The reply that a message to `client` stands for. `None` if the client ignores the message.
    fn reply(client: ClientId, message: &M) -> Option<Reply>;

    /// The part of a message between actors that traces show.
    fn shown(message: &M) -> &dyn Debug
    where
        M: Debug,
    {
        message
    }
}

/// The [`Clients`] of actors that take no requests, and react only to their start, to timers and to
/// each other's messages.
#[derive(Debug)]
#[non_exhaustive]
pub struct NoClients;

impl<M> Clients<M> for NoClients {
    fn request(_: ClientId, _: &Request) -> Result<M, String> {
        Err("requests to a system with `NoClients`".to_owned())
    }

    fn reply(_: ClientId, _: &M) -> Option<Reply> {
        None
    }
}

/// The [`Clients`] of actors whose messages are Stateright's `RegisterMsg`. Clients write and read
/// the key `x`. A read that returns the default of the value's type has found nothing.
#[derive(Debug)]
#[non_exhaustive]
pub struct Register;

/// The factor that makes request ids unique among all clients, as an actor may expect. Request 2 of
/// client 1 has the id 201.
const CLIENTS: u64 = 100;

/// The character that encodes the number 0. Long runs write numbers, but the values of a register
/// are usually of type `char`.
const FIRST_LETTER: u32 = 'Ā' as u32;

impl<R, V, I> Clients<RegisterMsg<R, V, I>> for Register
where
    R: Copy + TryFrom<u64> + TryInto<u64>,
    V: Default + Display + FromStr + PartialEq,
    I: Debug,
{
    fn request(client: ClientId, request: &Request) -> Result<RegisterMsg<R, V, I>, String> {
        let id = request.id.0 * CLIENTS + client.0;
        let id =
            R::try_from(id).map_err(|_| format!("a type of request ids that cannot hold {id}"))?;
        match &request.operation {
            Operation::Read { key } if *key == Key::from("x") => Ok(RegisterMsg::Get(id)),
            Operation::Write { key, value } if *key == Key::from("x") => {
                let parsed = parse(&String::from_utf8_lossy(value.as_bytes()))
                    .filter(|it| found(it).as_ref() == Some(value));
                let refusal = || {
                    format!(
                        "writing {value}: it has to be a value of the register's type, and not its default"
                    )
                };
                Ok(RegisterMsg::Put(id, parsed.ok_or_else(refusal)?))
            }
            other => Err(format!(
                "the request \"{other}\": a register has only writes and reads of the key x"
            )),
        }
    }

    fn reply(client: ClientId, message: &RegisterMsg<R, V, I>) -> Option<Reply> {
        let (id, outcome) = match message {
            RegisterMsg::PutOk(id) => (*id, Outcome::Done),
            RegisterMsg::GetOk(id, value) => (*id, Outcome::Found(found(value))),
            RegisterMsg::Internal(_) | RegisterMsg::Put(..) | RegisterMsg::Get(_) => return None,
        };
        let id: u64 = id.try_into().ok()?;
        (id % CLIENTS == client.0).then(|| Reply::new(RequestId(id / CLIENTS), outcome))
    }

    fn shown(message: &RegisterMsg<R, V, I>) -> &dyn Debug
    where
        RegisterMsg<R, V, I>: Debug,
    {
        if let RegisterMsg::Internal(inner) = message { inner } else { message }
    }
}

fn parse<V: FromStr>(text: &str) -> Option<V> {
    let as_letter = || {
        char::from_u32(FIRST_LETTER + u32::from(text.parse::<u8>().ok()?))?.to_string().parse().ok()
    };
    text.parse().ok().or_else(as_letter)
}

/// The inverse of [`parse`].
fn found<V: Default + Display + FromStr + PartialEq>(value: &V) -> Option<Value> {
    let text = (*value != V::default()).then(|| value.to_string())?;
    let number = text
        .parse::<char>()
        .ok()
        .and_then(|it| u32::from(it).checked_sub(FIRST_LETTER))
        .map(|it| it.to_string());
    Some(Value::from(
        number.filter(|it| parse(it).as_ref() == Some(value)).unwrap_or(text).as_str(),
    ))
}
