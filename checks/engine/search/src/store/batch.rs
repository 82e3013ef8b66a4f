//! A batch of states that have been expanded, together with their successors.

use super::rows::width;

/// An expanded state.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Expanded {
    /// The number of states that it represents.
    pub(crate) weight: usize,
    /// The id of the combination of its replicas' states.
    pub(crate) combination: u32,
    /// The id of the clients' history.
    pub(crate) history: u32,
    pub(crate) has_panicked: bool,
    /// Whether all its steps are faults.
    pub(crate) is_quiescent: bool,
    /// Whether faults have ended.
    pub(crate) is_stable: bool,
    /// Whether a step is due that does not wait for others.
    pub(crate) is_busy: bool,
}

impl Expanded {
    /// A state that will be expanded.
    pub(crate) fn new(weight: usize) -> Self {
        Self { weight, is_quiescent: true, ..Self::default() }
    }
}

/// Rows in the order in which they were reached.
pub(crate) struct Batch {
    columns: usize,
    rows: Vec<u32>,
    /// The digest of each row.
    digests: Vec<u64>,
    /// For each expanded state, the number of rows up to its last successor.
    ends: Vec<usize>,
}

impl Batch {
    pub(crate) const fn new(columns: usize) -> Self {
        Self { columns, rows: Vec::new(), digests: Vec::new(), ends: Vec::new() }
    }

    pub(crate) const fn len(&self) -> usize {
        self.digests.len()
    }

    pub(crate) fn row(&self, at: usize) -> &[u32] {
        &self.rows[at * self.columns..(at + 1) * self.columns]
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &[u32]> {
        self.rows.chunks_exact(self.columns)
    }

    pub(crate) fn digests(&self) -> &[u64] {
        &self.digests
    }

    pub(crate) fn ends(&self) -> &[usize] {
        &self.ends
    }

    pub(crate) fn push(&mut self, row: &[u32], digest: u64) {
        self.rows.extend_from_slice(row);
        self.digests.push(digest);
    }

    /// Adds a copy of `before`, which has to be completed. Returns it.
    #[inline(always)]
    pub(crate) fn begin<const N: usize>(&mut self, before: &[u32]) -> &mut [u32] {
        let start = self.rows.len();
        self.rows.extend_from_slice(&before[..width::<N>(self.columns)]);
        &mut self.rows[start..]
    }

    #[inline(always)]
    pub(crate) fn row_mut<const N: usize>(&mut self, at: u32) -> &mut [u32] {
        let columns = width::<N>(self.columns);
        &mut self.rows[at as usize * columns..][..columns]
    }

    /// Updates or removes rows in order. `complete` gets each row with its position and current
    /// digest, and returns the new digest, or `None` to remove the row.
    #[inline(always)]
    pub(crate) fn complete<const N: usize>(
        &mut self,
        mut complete: impl FnMut(usize, &mut [u32], u64) -> Option<u64>,
    ) {
        let columns = width::<N>(self.columns);
        let (mut at, mut kept) = (0, 0);
        self.digests.resize(self.rows.len() / columns, 0);
        for end in &mut self.ends {
            for at in at..*end {
                let row = &mut self.rows[at * columns..][..columns];
                if let Some(digest) = complete(at, row, self.digests[at]) {
                    self.digests[kept] = digest;
                    if kept != at {
                        self.rows.copy_within(at * columns..(at + 1) * columns, kept * columns);
                    }
                    kept += 1;
                }
            }
            at = std::mem::replace(end, kept);
        }
        self.rows.truncate(kept * columns);
        self.digests.truncate(kept);
    }

    /// Ends the successors of one state.
    pub(crate) fn end_state(&mut self) {
        self.ends.push(self.rows.len() / self.columns);
    }

    /// Adds the successors of later states.
    pub(crate) fn append(&mut self, later: &Self) {
        let before = self.digests.len();
        self.rows.extend_from_slice(&later.rows);
        self.digests.extend_from_slice(&later.digests);
        self.ends.extend(later.ends.iter().map(|end| before + end));
    }

    pub(crate) fn clear(&mut self) {
        self.rows.clear();
        self.digests.clear();
        self.ends.clear();
    }
}
