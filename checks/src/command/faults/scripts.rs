//! Builds small variations of a scenario's clients. In one variation, each request may go to any
//! replica. In the other, each update is followed by a second update.

use holdfast_cluster::{Ask, At, Client, Step};

/// Lets each request go to any replica.
pub(super) fn anywhere(clients: &[Client]) -> &'static [Client] {
    edited(clients, |step| match step {
        Step::Ask(ask, _) => vec![Step::Ask(ask, At::Any)],
        Step::OneOf(asks, _) => vec![Step::OneOf(asks, At::Any)],
        Step::Next(..) | Step::Tell(_) | Step::HearFrom(_) => vec![step],
    })
}

/// Repeats each update. A repeated write gets a different value.
pub(super) fn twice(clients: &[Client]) -> &'static [Client] {
    edited(clients, |step| match step {
        Step::Ask(Ask::Write(key, value), at) => {
            vec![step, Step::Ask(Ask::Write(key, format!("{value}0").leak()), at)]
        }
        Step::Ask(ask, _) if ask.operation().is_update() => vec![step, step],
        Step::Ask(..) | Step::OneOf(..) | Step::Next(..) | Step::Tell(_) | Step::HearFrom(_) => {
            vec![step]
        }
    })
}

/// Applies `edit` to each step. The leak is bounded, because each scenario has only a few
/// variations.
fn edited(clients: &[Client], edit: fn(Step) -> Vec<Step>) -> &'static [Client] {
    let edited = clients.iter().map(|client| {
        let script: Vec<_> = client.script.iter().copied().flat_map(edit).collect();
        Client { script: script.leak(), ..*client }
    });
    edited.collect::<Vec<_>>().leak()
}

#[cfg(test)]
mod tests {
    use holdfast_cluster::script::{client, read, write, write_anywhere};

    use super::*;

    const WRITE_THEN_READ: &[Client] = &[client(&[write("x", "1", 0), read("x", 1)])];

    #[test]
    fn only_updates_are_repeated_and_all_requests_may_go_anywhere() {
        let repeated = [write("x", "1", 0), write("x", "10", 0), read("x", 1)];
        assert_eq!(twice(WRITE_THEN_READ)[0].script, repeated);
        let moved = [write_anywhere("x", "1"), Step::Ask(Ask::Read("x"), At::Any)];
        assert_eq!(anywhere(WRITE_THEN_READ)[0].script, moved);
    }
}
