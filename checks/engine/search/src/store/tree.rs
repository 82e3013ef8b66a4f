//! Tree compression of states, each of which is a row of numbers. Pairs of numbers are interned,
//! then pairs of these pairs, and so on until a row consists of two numbers.
//!
//! The compression is lossless. It follows LTSmin (Blom, Lisser, van de Pol, Weber: *A database
//! approach to distributed state-space generation*, 2011; Laarman, van de Pol, Weber: *Parallel
//! recursive state compression for free*, 2011).
//!
//! Compression is optional (`--compressed`), because it saves only a fifth of the memory and makes
//! the search take 2.2 times as long. It may pay off better for clusters with many replicas.

use super::rows::{Rows, digest};
use super::table::{Growth, MOST_ROWS, Table};

/// A tree of pairs over the columns of a row.
pub(crate) struct Tree([Source; 2]);

/// The meaning of a number.
enum Source {
    /// The content of this column.
    Column(usize),
    /// A pair of this node.
    Node(Box<Node>),
}

struct Node {
    tree: Tree,
    pairs: Rows,
    numbers: Table,
}

impl Tree {
    /// A tree for rows of `columns` columns, at least two.
    pub(crate) fn new(columns: usize) -> Self {
        Self::over(0, columns)
    }

    /// A tree for the columns from `first` to `end`.
    fn over(first: usize, end: usize) -> Self {
        let source = |first: usize, end: usize| {
            if end - first == 1 {
                return Source::Column(first);
            }
            let (pairs, numbers) = (Rows::new(2), Table::new(Growth::Usual));
            Source::Node(Box::new(Node { tree: Self::over(first, end), pairs, numbers }))
        };
        let middle = first.midpoint(end);
        Self([source(first, middle), source(middle, end)])
    }

    /// Compresses `row`.
    pub(crate) fn shorten(&mut self, row: &[u32]) -> [u32; 2] {
        self.0.each_mut().map(|source| match source {
            Source::Column(column) => row[*column],
            Source::Node(node) => node.number(row),
        })
    }

    /// Decompresses `short` into `row`.
    pub(crate) fn lengthen(&self, short: [u32; 2], row: &mut [u32]) {
        for (source, number) in self.0.iter().zip(short) {
            match source {
                Source::Column(column) => row[*column] = number,
                Source::Node(node) => node.tree.lengthen(node.pairs.pair(number as usize), row),
            }
        }
    }

    /// Whether `short` is the compressed form of `row`.
    pub(crate) fn is(&self, short: [u32; 2], row: &[u32]) -> bool {
        self.0.iter().zip(short).all(|(source, number)| match source {
            Source::Column(column) => row[*column] == number,
            Source::Node(node) => node.tree.is(node.pairs.pair(number as usize), row),
        })
    }

    pub(crate) fn bytes(&self) -> usize {
        let bytes = |source: &Source| match source {
            Source::Column(_) => 0,
            Source::Node(node) => node.tree.bytes() + node.pairs.bytes() + node.numbers.bytes(),
        };
        self.0.iter().map(bytes).sum()
    }
}

impl Node {
    /// The id of its pair for `row`.
    fn number(&mut self, row: &[u32]) -> u32 {
        let Self { tree, pairs, numbers } = self;
        let pair = tree.shorten(row);
        let new = pairs.len();
        // No node has more pairs than there are rows.
        assert!(new < MOST_ROWS, "a number for each pair");
        numbers.number_up_to(new + 1);
        if !numbers.has_room_for(1) {
            numbers.start_again(1);
            for number in 0..new {
                numbers.insert(digest(&pairs.pair(number)), number as u32, |_| false);
            }
        }
        let digest = digest(&pair);
        let is = |number: u32| pairs.is(number as usize, &pair);
        numbers.find(digest, is).unwrap_or_else(|| {
            numbers.insert(digest, new as u32, |_| false);
            pairs.push(&pair);
            new as u32
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn compression_is_lossless(
            (columns, rows) in (2..9_usize).prop_flat_map(|columns| {
                let row = prop::collection::vec(0..6_u32, columns);
                (Just(columns), prop::collection::vec(row, 1..300))
            })
        ) {
            let mut tree = Tree::new(columns);
            let shortened: Vec<_> = rows.iter().map(|row| tree.shorten(row)).collect();
            for (row, short) in rows.iter().zip(&shortened) {
                let mut again = vec![0; columns];
                tree.lengthen(*short, &mut again);
                prop_assert_eq!(&again, row);
                prop_assert_eq!(tree.shorten(row), *short);
                for (other, of_other) in rows.iter().zip(&shortened).take(20) {
                    prop_assert_eq!(tree.is(*of_other, row), other == row);
                    prop_assert_eq!(of_other == short, other == row);
                }
            }
        }
    }
}
