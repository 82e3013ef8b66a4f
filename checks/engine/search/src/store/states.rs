//! Holds all states of a search, each encoded as a row of numbers, either plain or compressed.

use super::rows::Rows;
use super::tree::Tree;

/// Rows in the order in which they were added.
pub(crate) struct States {
    columns: usize,
    /// The rows themselves, or two numbers for each.
    rows: Rows,
    tree: Option<Tree>,
}

impl States {
    pub(crate) fn new(columns: usize, is_compressed: bool) -> Self {
        let tree = is_compressed.then(|| Tree::new(columns));
        let rows = Rows::new(if is_compressed { 2 } else { columns });
        Self { columns, rows, tree }
    }

    pub(crate) const fn columns(&self) -> usize {
        self.columns
    }

    pub(crate) const fn len(&self) -> usize {
        self.rows.len()
    }

    pub(crate) fn push(&mut self, row: &[u32]) {
        match &mut self.tree {
            None => self.rows.push(row),
            Some(tree) => self.rows.push(&tree.shorten(row)),
        }
    }

    /// Reads row `index` into `row`.
    pub(crate) fn read(&self, index: usize, row: &mut [u32]) {
        match &self.tree {
            None => self.rows.read(index, row),
            Some(tree) => tree.lengthen(self.rows.pair(index), row),
        }
    }

    /// Prefetches row `index` into the processor's cache.
    pub(crate) fn fetch(&self, index: u32) {
        self.rows.fetch(index as usize);
    }

    /// Whether row `index` equals `row`.
    pub(crate) fn is(&self, index: usize, row: &[u32]) -> bool {
        match &self.tree {
            None => self.rows.is(index, row),
            Some(tree) => tree.is(self.rows.pair(index), row),
        }
    }

    pub(crate) fn bytes(&self) -> usize {
        self.rows.bytes() + self.tree.as_ref().map_or(0, Tree::bytes)
    }
}
