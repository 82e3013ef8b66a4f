//! Performance targets of the search.

use std::fmt;

use serde::Serialize;

use super::report::Report;
use super::sample::Sample;
use super::task::Search;

/// The minimum speed of one thread, as a multiple of Stateright's breadth-first search.
const TIMES_REFERENCE: f64 = 30.0;
/// The minimum speedup of a second thread.
const SECOND_THREAD: f64 = 1.6;
/// The maximum number of bytes for a state, with the link to its parent.
const BYTES_A_STATE: f64 = 12.0;
/// The maximum number of bytes for a compressed state.
const BYTES_COMPRESSED: f64 = 12.0;
/// The maximum duration of the quick tier, in seconds.
const QUICK_TIER: f64 = 20.0;
/// The maximum duration of a small scenario, from start to verdict, in seconds.
const START: f64 = 0.05;

/// The minimum number of states for measurements of speed and memory.
const MANY_STATES: usize = 1_000_000;
/// The minimum number of states for measurements of resident memory, since caches are large, too.
const VERY_MANY_STATES: usize = 10_000_000;
/// The minimum share of processor time at which elapsed time is meaningful.
const LEAST_SHARE: f64 = 0.9;

/// A performance target with its measurement.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Bar {
    /// A description of what is measured.
    pub what: String,
    /// The measured value.
    pub found: Sample,
    /// The value that the measurement should reach.
    pub bar: f64,
    /// The unit of `found` and `bar`.
    pub unit: &'static str,
    /// Whether the target is met.
    pub verdict: Verdict,
}

/// Whether a target is met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// Every repetition meets the target.
    Met,
    /// No repetition meets the target, on an idle machine.
    Missed,
    /// Some repetitions meet the target, or the machine was busy.
    TooNoisy,
}

/// Whether a measurement should be above or below its target.
#[derive(Clone, Copy)]
enum Side {
    Above,
    Below,
}

impl Bar {
    /// The targets for which `report` has measurements.
    #[must_use]
    pub fn all(report: &Report) -> Vec<Self> {
        let mut bars = Vec::new();
        let share = report.share().map_or(1.0, |share| share.median);
        let large = report.largest(Search::BreadthFirst);
        if let Some(large) = large.filter(|large| large.states >= MANY_STATES) {
            let alone = large.row(Search::Engine { threads: 1 });
            let (times, on) = (alone.and_then(|row| row.times_reference), &large.scenario);
            let what = format!("{on}: one thread as fast as Stateright's search breadth first");
            bars.push(Self::new(times, Side::Above, TIMES_REFERENCE, "times", 1.0, &what));
        }
        for large in report.compared.iter().filter(|it| it.states >= MANY_STATES) {
            let (second, on) = (large.second_thread, &large.scenario);
            let what = format!("{on}: two threads as fast as one");
            bars.push(Self::new(second, Side::Above, SECOND_THREAD, "times", share, &what));
        }
        let large = report.largest(Search::Compressed);
        if let Some(large) = large.filter(|large| large.states >= VERY_MANY_STATES) {
            for (search, bar, how) in [
                (Search::Engine { threads: 1 }, BYTES_A_STATE, ""),
                (Search::Compressed, BYTES_COMPRESSED, ", compressed"),
            ] {
                let resident = large.row(search).and_then(|row| row.resident_a_state);
                let what = format!("{}: a state in memory{how}", large.scenario);
                bars.push(Self::new(resident, Side::Below, bar, "bytes", 1.0, &what));
            }
        }
        let tier = report.quick_tier.as_ref().map(|tier| tier.seconds);
        bars.push(Self::new(tier, Side::Below, QUICK_TIER, "s", share, "quick tier"));
        let what = "a small scenario from start to verdict";
        bars.push(Self::new(report.start, Side::Below, START, "s", share, what));
        bars.into_iter().flatten().collect()
    }

    /// Compares `found` with the target `bar`. `share` is the share of processor time, if the
    /// measurement depends on it.
    fn new(
        found: Option<Sample>,
        side: Side,
        bar: f64,
        unit: &'static str,
        share: f64,
        what: &str,
    ) -> Option<Self> {
        let found = found?;
        let is_met = |value: f64| match side {
            Side::Above => value >= bar,
            Side::Below => value <= bar,
        };
        let verdict = match [found.min, found.max].map(is_met) {
            [true, true] => Verdict::Met,
            [false, false] if share >= LEAST_SHARE => Verdict::Missed,
            [false, false] | [true, false] | [false, true] => Verdict::TooNoisy,
        };
        Some(Self { what: what.to_owned(), found, bar, unit, verdict })
    }

    /// The target, the measured value and the verdict, for a table.
    #[must_use]
    pub fn told(&self) -> [String; 3] {
        let number = |value: f64| match self.unit {
            "s" if self.bar < 1.0 => format!("{:.0} ms", value * 1e3),
            unit => format!("{value:.1} {unit}"),
        };
        [self.what.clone(), number(self.bar), self.found.told(number)]
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Met => "met",
            Self::Missed => "missed",
            Self::TooNoisy => "too noisy to tell",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verdict(values: [f64; 2], side: Side, share: f64) -> Verdict {
        let bar = Bar::new(Sample::of(values), side, 20.0, "times", share, "it");
        bar.expect("something was found").verdict
    }

    #[test]
    fn a_target_is_met_or_missed_only_by_all_repetitions() {
        assert_eq!(verdict([21.0, 22.0], Side::Above, 1.0), Verdict::Met);
        assert_eq!(verdict([18.0, 19.0], Side::Above, 1.0), Verdict::Missed);
        assert_eq!(verdict([19.0, 25.0], Side::Above, 1.0), Verdict::TooNoisy);
        assert_eq!(verdict([18.0, 19.0], Side::Below, 1.0), Verdict::Met);
        assert_eq!(verdict([21.0, 22.0], Side::Below, 1.0), Verdict::Missed);
    }

    #[test]
    fn a_busy_machine_can_meet_a_target_but_not_miss_it() {
        assert_eq!(verdict([18.0, 19.0], Side::Above, 0.5), Verdict::TooNoisy);
        assert_eq!(verdict([21.0, 22.0], Side::Above, 0.5), Verdict::Met);
    }
}
