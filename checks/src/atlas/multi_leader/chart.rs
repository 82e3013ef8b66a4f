//! A chart is one table of `check atlas`, and compares configurations of one protocol. Each of its
//! lines is one configuration with one fault.

use super::Axis;
use super::axis::words;
use crate::atlas::only;

/// A set of configurations of one protocol, with the same questions.
#[derive(Clone, Debug)]
pub struct Chart {
    /// The heading above the chart's grids.
    pub title: &'static str,
    /// The name of the protocol, as in `check ask`.
    pub protocol: &'static str,
    /// The flags that all lines share.
    pub base: &'static str,
    /// The axes. Lines are their combinations.
    pub axes: Vec<Axis>,
    /// The faults, each of which gets a grid.
    pub faults: &'static [Fault],
}

/// A fault besides delayed, repeated and lost messages.
#[derive(Clone, Copy, Debug)]
pub struct Fault {
    /// The name in grids and for `--fault`.
    pub name: &'static str,
    /// The flags of `check ask` that allow this fault.
    pub flags: &'static str,
}

/// One configuration of a chart with one fault.
#[derive(Clone, Debug)]
pub struct Row {
    /// The name of the protocol, as in `check ask`.
    pub protocol: &'static str,
    /// The name of the fault.
    pub fault: &'static str,
    /// The values on all axes.
    pub values: Vec<&'static str>,
    /// The flags of the question.
    pub flags: Vec<String>,
}

impl Chart {
    /// The names of the flags on all axes, in the order of a line's values.
    pub(crate) fn varied(&self) -> impl Iterator<Item = &'static str> {
        self.axes.iter().flat_map(|axis| axis.flags.iter().copied())
    }

    /// The lines with one fault.
    #[must_use]
    pub fn rows(&self, fault: &Fault) -> Vec<Row> {
        let mut combinations = vec![Vec::new()];
        for axis in &self.axes {
            let longer = combinations.iter().flat_map(|values| {
                axis.choices.iter().map(move |choice| [values, choice.as_slice()].concat())
            });
            combinations = longer.collect();
        }
        combinations.into_iter().map(|values| self.row(fault, values)).collect()
    }

    /// The lines with every fault.
    pub fn all_rows(&self) -> impl Iterator<Item = Row> {
        self.faults.iter().flat_map(|fault| self.rows(fault))
    }

    fn row(&self, fault: &Fault, values: Vec<&'static str>) -> Row {
        let varied = self.varied().zip(&values).flat_map(|(flag, value)| words(flag, value));
        let base = self.base.split_whitespace().map(str::to_owned);
        let of_fault = only(fault.flags).into_iter().map(str::to_owned);
        let flags = base.chain(varied).chain(of_fault).collect();
        Row { protocol: self.protocol, fault: fault.name, values, flags }
    }
}

impl Row {
    /// The key of the line in the record: its command line.
    #[must_use]
    pub fn name(&self) -> String {
        format!("{} {}", self.protocol, self.flags.join(" "))
    }
}
