//! The layout of a request in the client protocol. Programs rely on it, so it does not change with
//! the type [`Request`].

use holdfast_models::vocabulary::{Operation, Request, RequestOptions, Timed};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The read quorum by which a client forces a removal.
const FORCED: Option<u8> = Some(1);

pub(super) fn serialize<S: Serializer>(request: &Request, to: S) -> Result<S::Ok, S::Error> {
    let Request { id, token, operation, terms } = request;
    let RequestOptions { write_quorum, read_quorum, context, forced } = terms;
    let read_quorum = if *forced { FORCED } else { *read_quorum };
    (id, token, operation, write_quorum, read_quorum, context).serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Request, D::Error> {
    let (id, token, operation, write_quorum, read_quorum, context) =
        Deserialize::deserialize(from)?;
    let forced = matches!(operation, Operation::RemoveReplica(_)) && read_quorum == FORCED;
    let read_quorum = if forced { None } else { read_quorum };
    let operation = wrapped_update(&operation).map_or(operation, Timed::operation);
    Ok(Request {
        id,
        token,
        operation,
        terms: RequestOptions { write_quorum, read_quorum, context, forced },
    })
}

/// A timed update that is sent as a custom request, after a zero byte. No JSON begins with that.
fn wrapped_update(operation: &Operation) -> Option<Timed> {
    let Operation::Custom(request) = operation else { return None };
    postcard::from_bytes(request.as_bytes().strip_prefix(&[0])?).ok()
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{ClientId, Only, ReplicaId, RequestId, Until};

    use super::*;
    use crate::native::Body;

    fn ask(operation: Operation, terms: RequestOptions) -> Body {
        let request = Request { terms, ..Request::new(RequestId(1), operation) };
        Body::Ask { client: ClientId(7), request }
    }

    #[test]
    fn a_forced_removal_has_the_documented_bytes() {
        let forced = RequestOptions { forced: true, ..RequestOptions::default() };
        let body = ask(Operation::RemoveReplica(ReplicaId(2)), forced);
        let bytes = [2, 7, 1, 0, 6, 2, 0, 1, 1, 0];
        assert_eq!(postcard::to_extend(&body, Vec::new()), Ok(bytes.to_vec()));
        assert_eq!(postcard::from_bytes(&bytes), Ok(body));
    }

    #[test]
    fn a_timed_update_may_come_as_a_custom_request() {
        let bytes = [2, 7, 1, 0, 12, 8, 0, 1, b'k', 0, 3, 5, 0, 0, 0, 0, 0];
        let (key, until, only) = ("k".into(), Until::After(5), Only::Always);
        let timed = Timed { key, value: None, until, only, tells: false };
        assert_eq!(
            postcard::from_bytes(&bytes),
            Ok(ask(timed.operation(), RequestOptions::default()))
        );
    }
}
