//! The states of one breadth-first level that one worker (peer) of a distributed search owns. Each
//! state is kept with the lexicographically smallest of its shortest paths.

/// States with consecutive numbers and the same distance from the initial state.
pub(super) struct Level {
    /// The id of the first state.
    pub(super) first: usize,
    len: usize,
    /// The distance from the initial state.
    steps: usize,
    /// The paths of all states, concatenated.
    paths: Vec<u16>,
}

impl Level {
    pub(super) const fn new(first: usize, steps: usize) -> Self {
        Self { first, len: 0, steps, paths: Vec::new() }
    }

    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) const fn steps(&self) -> usize {
        self.steps
    }

    /// The path to the state with number `index`.
    pub(super) fn path(&self, index: usize) -> &[u16] {
        let slot = (index - self.first) * self.steps;
        &self.paths[slot..slot + self.steps]
    }

    /// Adds a path to state `index`. New states come in order.
    pub(super) fn offer(&mut self, index: usize, path: &[u16]) {
        debug_assert_eq!(path.len(), self.steps, "all states of a level are equally far away");
        if index - self.first == self.len {
            self.len += 1;
            self.paths.extend_from_slice(path);
        } else if path < self.path(index) {
            let slot = (index - self.first) * self.steps;
            self.paths[slot..slot + self.steps].copy_from_slice(path);
        }
    }

    /// The numbers of the states in the order of their paths, which is that of a search by one
    /// process.
    pub(super) fn in_order(&self) -> Vec<u32> {
        let numbers = self.first..self.first + self.len;
        let mut numbers: Vec<_> = numbers.map(|index| index as u32).collect();
        numbers.sort_unstable_by(|one, other| {
            self.path(*one as usize).cmp(self.path(*other as usize))
        });
        numbers
    }

    pub(super) const fn bytes(&self) -> usize {
        self.paths.capacity() * size_of::<u16>()
    }
}
