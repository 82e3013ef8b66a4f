//! Walks by priorities (PCT: Burckhardt, Kothari, Musuvathi and Nagarakatte, 2010).
//!
//! Each link and each other step gets a random priority, and the walk always takes the highest one
//! that has an effect. So a link can stay silent for long, which is unlikely in a uniform walk. At
//! random points, the one that has just been taken becomes the lowest.

use super::super::{By, Choice, Random};
use super::episode::{Cursor, UnlessStopped, mix};

pub(super) fn walk(
    cursor: &mut Cursor<'_, '_>,
    longest: usize,
    random: &mut Random,
) -> UnlessStopped<()> {
    cursor.start()?;
    let (salt, patience, mut lowered) = (random.next(), random.pick(&[4, 8, 16]), Vec::new());
    for _ in 0..longest {
        let choices = cursor.choices();
        let ranked = choices.into_iter().map(|choice @ Choice { offer, by }| {
            let source = match by {
                By::Replica(me, Some(at)) if !offer.is_fault => {
                    mix(me.into(), cursor.walker.in_flight[at].from.into())
                }
                By::Replica(..) | By::Front | By::Clocks(_) => offer.action.into(),
            };
            (
                (lowered.iter().rposition(|it| *it == source), mix(salt, source), random.next()),
                source,
                choice,
            )
        });
        let mut ranked: Vec<_> = ranked.collect();
        ranked.sort_unstable_by_key(|it| it.0);
        let Some((_, source, choice)) =
            ranked.into_iter().find(|it| cursor.walker.effect(it.2).is_some())
        else {
            break;
        };
        cursor.round.clear();
        cursor.step(choice)?;
        cursor.judge()?;
        lowered.extend(
            (choice.offer.is_fault || choice.offer.repeats || random.one_in(patience))
                .then_some(source),
        );
    }
    Ok(())
}
