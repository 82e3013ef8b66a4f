//! Calculates how often a read misses an update that was acknowledged before the read began, if
//! quorums do not overlap and nothing is repaired (Bailis et al. 2012, probabilistically bounded
//! staleness).
//!
//! There are two models:
//!
//! 1. Each request reaches exactly as many replicas as its quorum needs, chosen uniformly at
//!    random. This gives the formula of the literature.
//! 2. A coordinator sends each request to all replicas of the key and uses the first answers, as
//!    this protocol does. An update therefore keeps spreading after it is acknowledged. All message
//!    delays are drawn from the same exponential distribution, and nothing else takes time. Each
//!    replica is equally likely to be the coordinator, and a coordinator's own answer always comes
//!    first.

/// The probability that a read misses all of the last `updates` updates, if each request reaches
/// its own random quorum and no other replica. A read misses one update with probability C(n − w,
/// r) / C(n, r).
#[must_use]
pub fn missed_by_quorums_at_random(copies: u8, write: u8, read: u8, updates: u8) -> f64 {
    let drawn = 0..read;
    let missed = drawn.map(|drawn| {
        let lacking = copies.saturating_sub(write).saturating_sub(drawn);
        f64::from(lacking) / f64::from(copies - drawn)
    });
    missed.product::<f64>().powi(updates.into())
}

/// The probability that a read misses an update that was acknowledged `since` earlier, if requests
/// go to all replicas and message delays are exponentially distributed. The unit of `since` is the
/// mean message delay.
///
/// The result is exact: the exponential distribution is memoryless, so only the number of messages
/// in flight matters, and not their age.
#[must_use]
pub fn missed_where_all_are_asked(copies: u8, write: u8, read: u8, since: f64) -> f64 {
    let stays_under_way = (-since).exp();
    let at_acknowledgement = lacking_when_acknowledged(copies - 1, 0, write - 1);
    let mut missed = 0.0;
    for (lacked, share) in (0..).zip(at_acknowledgement) {
        for lacking in 1..=lacked {
            let share = share * binomial(lacked, lacking, stays_under_way);
            // Each replica is equally likely to coordinate the read, and the read can miss the
            // update only if its coordinator lacks it.
            let coordinator_lacks = f64::from(lacking) / f64::from(copies);
            let others = Asked {
                lacking: lacking - 1,
                holding: copies - lacking,
                missing: 0,
                finding: 0,
                wanted: read - 1,
            };
            missed += share * coordinator_lacks * others.misses();
        }
    }
    missed
}

/// For each k, the probability that k replicas still lack an update when the client gets its
/// acknowledgement. `stores` messages are carrying the update to replicas, `acknowledgements` are
/// on their way back, and the coordinator needs `wanted` more of those.
fn lacking_when_acknowledged(stores: u8, acknowledgements: u8, wanted: u8) -> Vec<f64> {
    let mut chances = vec![0.0; usize::from(stores) + 1];
    if wanted == 0 {
        chances[usize::from(stores)] = 1.0;
        return chances;
    }
    let all = f64::from(stores + acknowledgements);
    let mut add = |share: f64, then: Vec<f64>| {
        for (chance, part) in chances.iter_mut().zip(then) {
            *chance += share * part;
        }
    };
    if stores > 0 {
        let then = lacking_when_acknowledged(stores - 1, acknowledgements + 1, wanted);
        add(f64::from(stores) / all, then);
    }
    if acknowledgements > 0 {
        let then = lacking_when_acknowledged(stores, acknowledgements - 1, wanted - 1);
        add(f64::from(acknowledgements) / all, then);
    }
    chances
}

/// The binomial distribution: the probability that exactly `some` of `all` trials succeed, if each
/// succeeds with probability `chance`.
fn binomial(all: u8, some: u8, chance: f64) -> f64 {
    let choices = (0..some).map(|i| f64::from(all - i) / f64::from(i + 1)).product::<f64>();
    choices * chance.powi(some.into()) * (1.0 - chance).powi((all - some).into())
}

/// The state of a read that has not found the update yet, and whose coordinator lacks the update.
#[derive(Clone, Copy)]
struct Asked {
    /// The number of replicas that have received neither the query nor the update.
    lacking: u8,
    /// The number of replicas that have received the update, but not the query.
    holding: u8,
    /// The number of answers in flight that lack the update.
    missing: u8,
    /// The number of answers in flight that contain the update.
    finding: u8,
    /// The number of answers that the read still needs.
    wanted: u8,
}

impl Asked {
    /// The probability that the read completes without finding the update. It is summed over which
    /// message arrives next.
    fn misses(self) -> f64 {
        let Self { lacking, holding, missing, finding, wanted } = self;
        if wanted == 0 {
            return 1.0;
        }
        // Two messages are in flight to each replica that lacks the update: the update and the
        // query.
        let all = f64::from(2 * lacking + holding + missing + finding);
        let mut misses = 0.0;
        if lacking > 0 {
            let stored = Self { lacking: lacking - 1, holding: holding + 1, ..self };
            let asked = Self { lacking: lacking - 1, missing: missing + 1, ..self };
            misses += f64::from(lacking) / all * (stored.misses() + asked.misses());
        }
        if holding > 0 {
            let asked = Self { holding: holding - 1, finding: finding + 1, ..self };
            misses += f64::from(holding) / all * asked.misses();
        }
        if missing > 0 {
            let heard = Self { missing: missing - 1, wanted: wanted - 1, ..self };
            misses += f64::from(missing) / all * heard.misses();
        }
        misses
    }
}
