//! A cache that belongs to one thread, in front of the tables that all threads share.

/// A direct-mapped cache of answers. It starts small, since most searches are.
pub struct Cache<V> {
    entries: Box<[(Question, V)]>,
    /// The number of entries that it may grow to.
    most: usize,
    /// The number of answers that were put in.
    puts: usize,
}

/// A cache key. Its three numbers are never all `u32::MAX`.
pub(crate) type Question = [u32; 3];

const NOTHING: Question = [u32::MAX; 3];

/// The number of entries at first.
const FEWEST: usize = 1 << 10;

impl<V: Copy + Default> Cache<V> {
    /// A cache with up to `most` entries.
    pub fn new(most: usize) -> Self {
        Self { entries: Self::empty(most.min(FEWEST)), most, puts: 0 }
    }

    fn empty(size: usize) -> Box<[(Question, V)]> {
        vec![(NOTHING, V::default()); size].into()
    }

    /// The answer to `question`, if it is cached.
    #[inline]
    pub fn get(&self, question: Question) -> Option<V> {
        let (asked, answer) = self.entries[self.place(question)];
        (asked == question).then_some(answer)
    }

    /// Caches an answer, in place of another one.
    pub fn put(&mut self, question: Question, answer: V) {
        self.puts += 1;
        if self.puts > self.entries.len() / 2 && self.entries.len() < self.most {
            self.entries = Self::empty(self.most.min(8 * self.entries.len()));
        }
        let place = self.place(question);
        self.entries[place] = (question, answer);
    }

    /// The answer to `question`. If it is not cached, `ask` computes it.
    #[inline]
    pub fn get_or(&mut self, question: Question, ask: impl FnOnce() -> V) -> V {
        if let Some(answer) = self.get(question) {
            return answer;
        }
        let answer = ask();
        self.put(question, answer);
        answer
    }

    /// The entry for a question: the upper bits of a multilinear hash.
    #[inline]
    fn place(&self, [first, second, third]: Question) -> usize {
        let part = |number: u32, by: u64| u64::from(number).wrapping_mul(by);
        let sum = part(first, 0x9e37_79b9_7f4a_7c15)
            .wrapping_add(part(second, 0xc2b2_ae3d_27d4_eb4f))
            .wrapping_add(part(third, 0xd6e8_feb8_6659_fd93));
        (((sum >> 32) * self.entries.len() as u64) >> 32) as usize
    }
}

/// The entry at `place`. If `all` is too short, it is filled up with `none`.
#[inline]
pub(crate) fn entry<T: Copy>(all: &mut Vec<T>, place: usize, none: T) -> &mut T {
    if all.len() <= place {
        all.resize(place + 1, none);
    }
    &mut all[place]
}
