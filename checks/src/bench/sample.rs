//! Statistics over repetitions of a measurement.

use serde::{Deserialize, Serialize};

/// The median and the range of a repeated measurement.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sample {
    /// The median of the repetitions.
    pub median: f64,
    /// The lowest value of any repetition.
    pub min: f64,
    /// The highest value of any repetition.
    pub max: f64,
}

impl Sample {
    /// The statistics of `repetitions`. `None` if there are none, or one is not a number.
    #[must_use]
    pub fn of(repetitions: impl IntoIterator<Item = f64>) -> Option<Self> {
        let mut sorted: Vec<_> = repetitions.into_iter().collect();
        if sorted.iter().any(|value| !value.is_finite()) {
            return None;
        }
        sorted.sort_by(f64::total_cmp);
        let (min, max) = (*sorted.first()?, *sorted.last()?);
        let middle = &sorted[(sorted.len() - 1) / 2..=sorted.len() / 2];
        Some(Self { median: middle.iter().sum::<f64>() / middle.len() as f64, min, max })
    }

    /// The range as a share of the median.
    #[must_use]
    pub(crate) fn spread(&self) -> f64 {
        if self.median == 0.0 { 0.0 } else { (self.max - self.min) / self.median }
    }

    /// The median and the range, formatted with `show`. Without a range if it would look the same.
    #[must_use]
    pub fn told(&self, show: impl Fn(f64) -> String) -> String {
        let [median, min, max] = [self.median, self.min, self.max].map(show);
        if min == max { median } else { format!("{median} ({min}..{max})") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_median_does_not_depend_on_the_order() {
        let odd = Sample::of([9.0, 1.0, 2.0]).expect("three numbers");
        assert_eq!((odd.median, odd.min, odd.max, odd.spread()), (2.0, 1.0, 9.0, 4.0));
        let even = Sample::of([4.0, 1.0, 2.0, 3.0]).expect("four numbers");
        assert_eq!(even.median, 2.5);
        assert_eq!(Sample::of([]), None);
        assert_eq!(Sample::of([1.0, f64::NAN]), None);
    }

    #[test]
    fn the_range_is_shown_only_if_it_is_visible() {
        let whole = |value: f64| format!("{value:.0}");
        let told = |values: &[f64]| Sample::of(values.iter().copied()).map(|it| it.told(whole));
        assert_eq!(told(&[1.0, 1.2, 1.4]).as_deref(), Some("1"));
        assert_eq!(told(&[1.0, 2.0, 4.0]).as_deref(), Some("2 (1..4)"));
    }
}
