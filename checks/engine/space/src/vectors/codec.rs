//! Converts the erased messages, timers and disks of one protocol to and from JSON.

use std::fmt::{self, Debug, Write};

use holdfast_cluster::Narrate;
use holdfast_cluster::erased::{AnyMessage, AnyTimer, AnyValue};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::vectors::json::{self, from_json, to_json};

/// A protocol whose messages, timers and durable states can be recorded.
pub trait Recordable:
    Narrate<
        Durable: Serialize,
        Message: Serialize + DeserializeOwned,
        Timer: Serialize + DeserializeOwned,
    >
{
}

impl<P> Recordable for P where
    P: Narrate<
            Durable: Serialize,
            Message: Serialize + DeserializeOwned,
            Timer: Serialize + DeserializeOwned,
        >
{
}

pub(crate) struct Codec {
    pub(crate) message: fn(&AnyMessage) -> Value,
    pub(crate) timer: fn(AnyTimer) -> Value,
    pub(crate) disk: fn(&AnyValue) -> Value,
    pub(crate) read_message: fn(&Value) -> Result<AnyMessage, json::Error>,
    pub(crate) read_timer: fn(&Value) -> Result<AnyTimer, json::Error>,
}

impl Codec {
    pub(crate) fn of<P: Recordable>() -> Self {
        Self {
            message: |it| to_json(it.typed::<P::Message>()),
            timer: |it| to_json(&it.typed::<P::Timer>()),
            disk: |it| to_json(it.typed::<P::Durable>()),
            read_message: |json| from_json(json).map(AnyMessage::of::<P>),
            read_timer: |json| from_json(json).map(AnyTimer::of::<P>),
        }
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
