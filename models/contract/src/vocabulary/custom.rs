//! Lets a protocol define its own types of requests and replies, which the shared types carry as
//! opaque values.
//!
//! A request of a protocol's own type is carried as JSON in `Operation::Custom`. The alternative, a
//! generic request type, would change every function signature and the type of every recorded
//! history. Reconsider the use of JSON if a node has to serve many such requests.

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Operation, Outcome, Value};

impl Operation {
    /// Wraps a request of a protocol's own type. The guarantees about registers do not cover such
    /// requests.
    ///
    /// ```
    /// use holdfast_contract::vocabulary::Operation;
    ///
    /// #[derive(Debug, PartialEq, serde::Serialize, serde::Deserialize)]
    /// enum Request {
    ///     Acquire { lock: u8 },
    /// }
    ///
    /// let operation = Operation::custom(&Request::Acquire { lock: 1 });
    /// assert_eq!(operation.as_custom(), Some(Request::Acquire { lock: 1 }));
    /// assert_eq!(operation.to_string(), "acquire lock 1");
    /// ```
    ///
    /// # Panics
    /// If `request` cannot be encoded as JSON, such as a map whose keys are tuples.
    #[must_use]
    pub fn custom(request: &impl Serialize) -> Self {
        Self::Custom(json(request))
    }

    /// Decodes a custom request. Returns `None` if the operation holds no `T`.
    #[must_use]
    pub fn as_custom<T: DeserializeOwned>(&self) -> Option<T> {
        let Self::Custom(request) = self else { return None };
        serde_json::from_slice(request.as_bytes()).ok()
    }
}

impl Outcome {
    /// An answer of a protocol's own type.
    ///
    /// # Panics
    /// If `answer` cannot be encoded as JSON, such as a map whose keys are tuples.
    #[must_use]
    pub fn custom(answer: &impl Serialize) -> Self {
        Self::Custom(json(answer))
    }

    /// Decodes a custom reply. Returns `None` if the outcome holds no `T`.
    #[must_use]
    pub fn as_custom<T: DeserializeOwned>(&self) -> Option<T> {
        let Self::Custom(answer) = self else { return None };
        serde_json::from_slice(answer.as_bytes()).ok()
    }
}

fn json(content: &impl Serialize) -> Value {
    let text = serde_json::to_vec(content).expect("requests and answers are possible in JSON");
    Value::from(&*text)
}

/// Formats JSON for a trace. For example, `{"Acquire":{"lock":1}}` becomes `acquire lock 1`.
pub(super) fn words(json: &Value) -> String {
    let text = String::from_utf8_lossy(json.as_bytes());
    let plain = text.replace(['{', '}', '"'], "").replace(':', " ").replace(',', ", ");
    let mut letters = plain.chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}
