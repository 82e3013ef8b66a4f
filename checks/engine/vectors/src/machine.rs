//! A type-erased wrapper around a protocol, so that the rest of this package is compiled once for
//! all protocols.

use std::any::Any;
use std::fmt::{self, Debug, Write};
use std::rc::Rc;

use holdfast_contract::protocol::{self, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, Reply, Request, Timestamp};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::json::{self, from_json, to_json};

trait Datum: Any + Debug {
    fn json(&self) -> Value;
    fn equals(&self, other: &dyn Any) -> bool;
}

impl<T: Any + Debug + PartialEq + Serialize> Datum for T {
    fn json(&self) -> Value {
        to_json(self)
    }

    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

/// A message, a timer or a durable state of some protocol.
#[derive(Clone)]
pub(crate) struct Opaque(Rc<dyn Datum>);

impl Opaque {
    fn new(value: impl Datum) -> Self {
        Self(Rc::new(value))
    }

    fn typed<T: Any>(&self) -> &T {
        (&*self.0 as &dyn Any).downcast_ref().expect("a machine only gets its own values")
    }

    pub(crate) fn json(&self) -> Value {
        self.0.json()
    }
}

impl PartialEq for Opaque {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) || self.0.equals(&*other.0 as &dyn Any)
    }
}

impl Debug for Opaque {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The names at the beginning of the `Debug` text of `value`: `Log(Append` for
/// `Log(Append { .. })`. They tell kinds of messages apart without formatting their contents.
pub(crate) fn kind(value: &dyn Debug) -> String {
    struct Names(String);
    impl Write for Names {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            let rest = text.trim_start_matches(|it: char| it.is_alphabetic() || it == '(');
            self.0 += &text[..text.len() - rest.len()];
            if rest.is_empty() { Ok(()) } else { Err(fmt::Error) }
        }
    }
    let mut names = Names(String::new());
    // The error only ends the formatting early.
    let _ = write!(names, "{value:?}");
    names.0
}

/// An input of the state machine.
#[derive(Clone, Debug)]
pub(crate) enum Input {
    Request(ClientId, Request),
    Message(ReplicaId, Opaque),
    Timeout(Opaque),
}

/// The effects of a step. Their order within a field has no meaning, so each field is sorted.
#[derive(Default)]
pub(crate) struct Effects {
    pub(crate) persist: Option<(Opaque, SyncPolicy)>,
    pub(crate) send: Vec<(ReplicaId, Opaque)>,
    pub(crate) reply: Vec<(ClientId, Reply)>,
    pub(crate) arm: Vec<Opaque>,
}

/// A configured protocol. Most methods are those of [`Protocol`].
pub(crate) trait Machine {
    fn replicas(&self) -> u8;
    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&Opaque>,
        now: Timestamp,
    ) -> (Box<dyn Any>, Effects);
    fn step(&self, me: ReplicaId, replica: &mut dyn Any, now: Timestamp, input: Input) -> Effects;
    fn synced(&self, disk: &Opaque) -> Option<Opaque>;
    fn doubting(&self, disk: &Opaque, is_short: bool, nonce: u64) -> Option<Opaque>;
    fn purpose(&self, timer: &Opaque) -> Purpose;
    /// Whether nodes pass `request` on to their replica.
    fn supports(&self, request: &Request) -> bool;
    fn message(&self, json: &Value) -> Result<Opaque, json::Error>;
    fn timer(&self, json: &Value) -> Result<Opaque, json::Error>;
}

/// A protocol whose messages, timers and durable states can be recorded.
pub trait Recordable:
    Protocol<
        Durable: Serialize,
        Message: Serialize + DeserializeOwned,
        Timer: Serialize + DeserializeOwned,
    >
{
}

impl<P> Recordable for P where
    P: Protocol<
            Durable: Serialize,
            Message: Serialize + DeserializeOwned,
            Timer: Serialize + DeserializeOwned,
        >
{
}

pub(crate) struct Typed<P> {
    pub(crate) protocol: P,
    pub(crate) supports: fn(&P, &Request) -> bool,
}

impl<P: Recordable> Machine for Typed<P> {
    fn replicas(&self) -> u8 {
        self.protocol.replicas()
    }

    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&Opaque>,
        now: Timestamp,
    ) -> (Box<dyn Any>, Effects) {
        let mut effects = protocol::Effects::none();
        let replica = self.protocol.start(me, disk.map(Opaque::typed), now, &mut effects);
        (Box::new(replica), erased(effects))
    }

    fn step(&self, me: ReplicaId, replica: &mut dyn Any, now: Timestamp, input: Input) -> Effects {
        let input = match input {
            Input::Request(from, request) => protocol::Input::Request { from, request },
            Input::Message(from, message) => {
                protocol::Input::Message { from, message: message.typed::<P::Message>().clone() }
            }
            Input::Timeout(timer) => protocol::Input::Timeout(*timer.typed()),
        };
        let (replica, mut effects) = (
            replica.downcast_mut().expect("this machine has started it"),
            protocol::Effects::none(),
        );
        self.protocol.step(me, replica, now, input, &mut effects);
        erased(effects)
    }

    fn synced(&self, disk: &Opaque) -> Option<Opaque> {
        self.protocol.synced(disk.typed()).map(Opaque::new)
    }

    fn doubting(&self, disk: &Opaque, is_short: bool, nonce: u64) -> Option<Opaque> {
        self.protocol.doubting(disk.typed(), is_short, nonce).map(Opaque::new)
    }

    fn purpose(&self, timer: &Opaque) -> Purpose {
        self.protocol.purpose(*timer.typed())
    }

    fn supports(&self, request: &Request) -> bool {
        (self.supports)(&self.protocol, request)
    }

    fn message(&self, json: &Value) -> Result<Opaque, json::Error> {
        from_json::<P::Message>(json).map(Opaque::new)
    }

    fn timer(&self, json: &Value) -> Result<Opaque, json::Error> {
        from_json::<P::Timer>(json).map(Opaque::new)
    }
}

fn erased<P: Recordable>(effects: protocol::Effects<P>) -> Effects {
    let protocol::Effects { persist, mut send, mut reply, mut arm } = effects;
    send.sort();
    reply.sort();
    arm.sort();
    arm.dedup();
    Effects {
        persist: persist.map(|it| (Opaque::new(it.durable), it.sync)),
        send: send.into_iter().map(|(to, message)| (to, Opaque::new(message))).collect(),
        reply,
        arm: arm.into_iter().map(Opaque::new).collect(),
    }
}

/// [`encode`], with its type hidden.
pub(crate) type Encode = fn(&Value) -> Result<(Value, Vec<u8>), json::Error>;

/// The `T` that `json` describes, with all the fields that it has today, and its bytes.
pub(crate) fn encode<T: Serialize + DeserializeOwned>(
    json: &Value,
) -> Result<(Value, Vec<u8>), json::Error> {
    let value = from_json::<T>(json)?;
    let bytes = postcard::to_stdvec(&value).expect("the values of protocols are plain data");
    Ok((to_json(&value), bytes))
}
