//! The latency of an update, as the number of consecutive messages before it is acknowledged.

use holdfast_cluster::Story;

use crate::describe::configuration;
use crate::report::{Outcome, cell, markdown_table};

/// Witnesses whose traces end with the acknowledgement of an update.
const ANSWERED: [&str; 2] = ["an-update-is-acknowledged", "every-update-is-acknowledged"];

/// A table with the latency of the last update in each scenario's shortest trace.
pub(super) fn delays(outcomes: &[&Outcome<'_>]) -> String {
    let rows = outcomes.iter().map(|Outcome { entry, judgement }| {
        let answered = judgement.judged.iter().find(|one| ANSWERED.contains(&one.statement.name));
        let trace = answered.and_then(|judged| judged.trace.as_ref());
        let delay =
            trace.map_or("-".to_owned(), |trace| until_the_answer(&trace.story).to_string());
        let settings = cell(&configuration(&entry.settings));
        [entry.family.to_owned(), settings, delay, format!("`{}`", entry.name)]
    });
    let heads = ["protocol", "configuration", "messages, one after the other", "scenario"];
    markdown_table(&heads, 2..3, rows)
}

/// The number of consecutive messages between the last request and the last event, which is at the same client.
/// Concurrent messages count once.
fn until_the_answer(story: &Story) -> usize {
    let mut so_far: Vec<usize> = Vec::new();
    for moment in &story.moments {
        let at = |place, steps: usize| {
            let there = story.moments.iter().zip(&so_far).take(steps);
            there.filter(|(earlier, _)| earlier.place == place).map(|(_, count)| *count).max()
        };
        let here = at(moment.place, so_far.len()).unwrap_or_default();
        let travelled = moment
            .arrow
            .as_ref()
            .map_or(0, |arrow| at(Some(arrow.from), arrow.sent_after).unwrap_or_default() + 1);
        so_far.push(here.max(travelled));
    }
    let place = story.moments.last().and_then(|last| last.place);
    let mut asked = story.moments.iter().zip(&so_far).rev();
    let asked = asked.find(|(moment, _)| moment.place == place && moment.arrow.is_none());
    so_far.last().copied().unwrap_or_default() - asked.map_or(0, |(_, count)| *count)
}

#[cfg(test)]
mod tests {
    use holdfast_cluster::{Address, Arrow, Moment};
    use holdfast_contract::vocabulary::{ClientId, ReplicaId};

    use super::*;

    const CLIENT: Address = Address::Client(ClientId(0));

    fn replica(id: u8) -> Address {
        Address::Replica(ReplicaId(id))
    }

    fn moment(arrow: Option<(Address, usize)>, place: Address) -> Moment {
        let label = String::new;
        let arrow =
            arrow.map(|(from, sent_after)| Arrow { from, to: place, label: label(), sent_after });
        let (changes, sends) = (Vec::new(), Vec::new());
        Moment { arrow, place: Some(place), headline: label(), changes, sends }
    }

    #[test]
    fn concurrent_messages_count_once() {
        let (leader, one, other) = (replica(0), replica(1), replica(2));
        let update = [
            moment(None, CLIENT),
            moment(Some((CLIENT, 1)), leader),
            moment(Some((leader, 2)), one),
            moment(Some((leader, 2)), other),
            moment(Some((one, 3)), leader),
            moment(Some((other, 4)), leader),
            moment(Some((leader, 6)), CLIENT),
        ];
        let mut story = Story { participants: Vec::new(), moments: update.to_vec(), cycle: 0 };
        assert_eq!(until_the_answer(&story), 4);
        story.moments.extend([
            moment(None, CLIENT),
            moment(Some((CLIENT, 8)), leader),
            moment(Some((leader, 9)), CLIENT),
        ]);
        assert_eq!(until_the_answer(&story), 2, "only the last request counts");
    }
}
