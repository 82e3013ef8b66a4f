//! Type-erased replica states, messages and timers. Each value carries the functions of its
//! original type, such as comparison, hashing and printing.

use std::any::{Any, TypeId};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, PoisonError, RwLock};

use crate::model::shared::{Content, digest};
use crate::{Narrate, Shared};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::renaming::{Renamer, Renaming};

/// A replica or a durable state. Equality, hashing and printing are those of the value.
#[derive(Clone)]
pub struct AnyValue {
    digest: u64,
    /// The inside of a [`Shared`].
    content: Arc<dyn Any + Send + Sync>,
    functions: &'static Functions,
}

struct Functions {
    equals: fn(&AnyValue, &AnyValue) -> bool,
    print: fn(&AnyValue, &mut fmt::Formatter<'_>) -> fmt::Result,
    renamed: fn(&AnyValue, &Renaming) -> AnyValue,
}

impl Functions {
    const fn of<T: Any + fmt::Debug + Eq>(renamed: fn(&AnyValue, &Renaming) -> AnyValue) -> Self {
        Self {
            equals: |one, other| one.typed::<T>() == other.typed(),
            print: |value, f| value.typed::<T>().fmt(f),
            renamed,
        }
    }
}

impl AnyValue {
    pub(super) fn replica<P: Protocol>(replica: P::Replica) -> Self {
        Self::new(
            replica,
            &const {
                Functions::of::<P::Replica>(|value, by| {
                    Self::replica::<P>((renamer::<P>().replica)(value.typed(), by))
                })
            },
        )
    }

    pub(super) fn durable<P: Protocol>(durable: P::Durable) -> Self {
        Self::new(durable, Self::durable_functions::<P>())
    }

    /// See [`Self::without_digest`].
    pub(super) fn unhashed_durable<P: Protocol>(value: P::Durable) -> Self {
        let content = Arc::new(Content { digest: 0, value });
        Self { digest: 0, content, functions: Self::durable_functions::<P>() }
    }

    const fn durable_functions<P: Protocol>() -> &'static Functions {
        &const {
            Functions::of::<P::Durable>(|value, by| {
                Self::durable::<P>((renamer::<P>().durable)(value.typed(), by))
            })
        }
    }

    fn message<P: Protocol>(message: P::Message) -> Self {
        Self::new(
            message,
            &const {
                Functions::of::<P::Message>(|value, by| {
                    Self::message::<P>((renamer::<P>().message)(value.typed(), by))
                })
            },
        )
    }

    fn new<T: Any + Hash + Send + Sync>(value: T, functions: &'static Functions) -> Self {
        let Shared(content) = Shared::new(value);
        Self { digest: content.digest, content, functions }
    }

    /// The value with its own type.
    ///
    /// # Panics
    /// If it has another type.
    #[must_use]
    pub fn typed<T: Any>(&self) -> &T {
        &self.content.downcast_ref::<Content<T>>().expect(FOREIGN).value
    }

    /// The same value with the digest 0, which all values of an unhashed protocol have. Only their
    /// contents then decide whether two are equal.
    pub(super) fn without_digest(self) -> Self {
        Self { digest: 0, ..self }
    }

    /// The value of an unhashed protocol, for a change in place.
    pub(super) fn typed_mut<T: Any + Clone + Send + Sync>(&mut self) -> &mut T {
        if Arc::get_mut(&mut self.content).is_none() {
            self.content = Arc::new(Content { digest: 0, value: self.typed::<T>().clone() });
        }
        let own = Arc::get_mut(&mut self.content).and_then(|it| it.downcast_mut::<Content<T>>());
        let own = own.expect(FOREIGN);
        own.digest = 0;
        &mut own.value
    }

    pub(super) fn shared<T: Any + Send + Sync>(&self) -> Shared<T> {
        Shared(Arc::clone(&self.content).downcast().expect(FOREIGN))
    }

    pub(super) fn renamed(&self, by: &Renaming) -> Self {
        (self.functions.renamed)(self, by)
    }
}

const FOREIGN: &str = "a protocol gets only its own values";

pub(super) const fn renamer<P: Protocol>() -> Renamer<P> {
    P::RENAMER.expect("only a protocol with a renamer is renamed")
}

impl PartialEq for AnyValue {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
            && (Arc::ptr_eq(&self.content, &other.content) || (self.functions.equals)(self, other))
    }
}

impl Eq for AnyValue {}

impl Hash for AnyValue {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.digest);
    }
}

impl fmt::Debug for AnyValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (self.functions.print)(self, f)
    }
}

/// A message between replicas. Its order is that of its type, since the order of actions depends on
/// it.
#[derive(Clone)]
pub struct AnyMessage {
    pub(super) value: AnyValue,
    functions: &'static MessageFunctions,
}

struct MessageFunctions {
    compare: fn(&AnyValue, &AnyValue) -> Ordering,
    kind: fn(&AnyValue) -> &'static str,
    label: fn(&AnyValue) -> String,
}

impl AnyMessage {
    /// Erases the type of a message.
    #[must_use]
    pub fn of<P: Narrate>(message: P::Message) -> Self {
        let functions = &const {
            MessageFunctions {
                compare: |one, other| one.typed::<P::Message>().cmp(other.typed()),
                kind: |message| P::message_kind(message.typed()),
                label: |message| P::message(message.typed()),
            }
        };
        Self { value: AnyValue::message::<P>(message), functions }
    }

    /// See [`AnyValue::typed`].
    #[must_use]
    pub fn typed<T: Any>(&self) -> &T {
        self.value.typed()
    }

    pub(super) fn renamed(&self, by: &Renaming) -> Self {
        Self { value: self.value.renamed(by), functions: self.functions }
    }

    pub(super) fn kind(&self) -> &'static str {
        (self.functions.kind)(&self.value)
    }

    pub(super) fn label(&self) -> String {
        (self.functions.label)(&self.value)
    }
}

impl PartialEq for AnyMessage {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

impl Eq for AnyMessage {}

impl PartialOrd for AnyMessage {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for AnyMessage {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.value.content, &other.value.content) {
            return Ordering::Equal;
        }
        (self.functions.compare)(&self.value, &other.value)
    }
}

impl Hash for AnyMessage {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.value.hash(state);
    }
}

impl fmt::Debug for AnyMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

/// A timer. Timers are `Copy`, so each distinct one is interned for the life of the process.
#[derive(Clone, Copy)]
pub struct AnyTimer(&'static Interned);

struct Interned {
    digest: u64,
    timer: Box<dyn Timer>,
}

trait Timer: Send + Sync {
    fn value(&self) -> &dyn Any;
    fn compare(&self, other: AnyTimer) -> Ordering;
    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn renamed(&self, by: &Renaming) -> AnyTimer;
    fn kind(&self) -> &'static str;
    fn timeout(&self) -> String;
}

struct TimerOf<P: Protocol>(P::Timer);

impl<P: Narrate> Timer for TimerOf<P> {
    fn value(&self) -> &dyn Any {
        &self.0
    }

    fn compare(&self, other: AnyTimer) -> Ordering {
        self.0.cmp(&other.typed())
    }

    fn print(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }

    fn renamed(&self, by: &Renaming) -> AnyTimer {
        AnyTimer::of::<P>((renamer::<P>().timer)(&self.0, by))
    }

    fn kind(&self) -> &'static str {
        P::timer_kind(self.0)
    }

    fn timeout(&self) -> String {
        P::timeout(self.0)
    }
}

impl AnyTimer {
    /// Erases the type of a timer.
    #[must_use]
    pub fn of<P: Narrate>(timer: P::Timer) -> Self {
        let key = (digest(&timer), TypeId::of::<P>());
        Self::intern(key, &TimerOf::<P>(timer), &|| Box::new(TimerOf::<P>(timer)))
    }

    /// The timer that equals `timer`, whose digest and protocol are `key`. `boxed` makes it if it
    /// is new.
    fn intern(key: (u64, TypeId), timer: &dyn Timer, boxed: &dyn Fn() -> Box<dyn Timer>) -> Self {
        static KNOWN: RwLock<BTreeMap<(u64, TypeId), Vec<AnyTimer>>> = RwLock::new(BTreeMap::new());
        let find = |alike: &Vec<Self>| alike.iter().copied().find(|it| timer.compare(*it).is_eq());
        let known = KNOWN.read().unwrap_or_else(PoisonError::into_inner).get(&key).and_then(find);
        known.unwrap_or_else(|| {
            let mut known = KNOWN.write().unwrap_or_else(PoisonError::into_inner);
            let alike = known.entry(key).or_default();
            find(alike).unwrap_or_else(|| {
                let new = Self(Box::leak(Box::new(Interned { digest: key.0, timer: boxed() })));
                alike.push(new);
                new
            })
        })
    }

    /// See [`AnyValue::typed`].
    #[must_use]
    pub fn typed<T: Any + Copy>(self) -> T {
        *self.0.timer.value().downcast_ref().expect(FOREIGN)
    }

    pub(super) fn renamed(self, by: &Renaming) -> Self {
        self.0.timer.renamed(by)
    }

    pub(super) fn kind(self) -> &'static str {
        self.0.timer.kind()
    }

    pub(super) fn timeout(self) -> String {
        self.0.timer.timeout()
    }
}

impl PartialEq for AnyTimer {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for AnyTimer {}

impl PartialOrd for AnyTimer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for AnyTimer {
    fn cmp(&self, other: &Self) -> Ordering {
        if self == other { Ordering::Equal } else { self.0.timer.compare(*other) }
    }
}

impl Hash for AnyTimer {
    #[inline]
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.digest);
    }
}

impl fmt::Debug for AnyTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.timer.print(f)
    }
}
